//! What was ever voted, commanded and decided: folded from events beside the world, and no part of its equality. It
//! only grows, and survives every crash; but what a leader found out goes with it.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::Hash;
use std::ops::RangeInclusive;
use std::sync::Arc;

use crate::protocol::{
    AcceptorId, Ballot, CommandId, Configuration, Context, HandlerBranch, LeaderId, Message,
    MessageKind, PValue, Phase, ProcessId, Slot,
};

use super::{EnvironmentEvent, Event, World};

/// A set of acceptors, as one bit each: a cluster has fewer than 128.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct AcceptorSet(u128);

impl AcceptorSet {
    fn insert(&mut self, acceptor: AcceptorId) {
        self.0 |= 1_u128.checked_shl(acceptor.0.into()).unwrap_or(0);
    }

    /// Whether this acceptor is one of them.
    pub fn contains(self, acceptor: AcceptorId) -> bool {
        self.0.checked_shr(acceptor.0.into()).unwrap_or(0) & 1 == 1
    }

    /// How many they are.
    pub fn count(self) -> usize {
        self.0.count_ones() as usize
    }

    /// The acceptors, in order.
    pub fn iter(self) -> impl Iterator<Item = AcceptorId> {
        (0..128)
            .map(AcceptorId)
            .filter(move |acceptor| self.contains(*acceptor))
    }
}

/// The run's memory. What grows with each slot is shared between states as long as it is the same.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct History {
    quorum_size: usize,
    /// The acceptors that ever accepted each pvalue.
    votes: Arc<BTreeMap<PValue, AcceptorSet>>,
    /// How many commanders were ever started for each pvalue.
    commanders: Arc<BTreeMap<PValue, u32>>,
    /// How many scouts were ever started for each ballot.
    scouts: BTreeMap<Ballot, u32>,
    /// Commands that were ever said to be decided, by slot.
    decided: Arc<BTreeSet<(Slot, CommandId)>>,
    /// The pvalues whose commanders found a majority and told every replica, by slot, as far as their leaders remember.
    told: Arc<BTreeSet<PValue>>,
    /// The acceptors that ever answered a `p1a` of each ballot with a promise.
    promises: BTreeMap<Ballot, AcceptorSet>,
    /// The highest slot ever proposed for each configuration.
    configurations: Arc<BTreeMap<Configuration, Slot>>,
    /// Whether state reduction has ever made an acceptor discard a pvalue.
    has_discarded_pvalues: bool,
    /// How many messages of each kind were ever sent.
    sent: [u64; MessageKind::ALL.len()],
}

impl History {
    /// Before the first step of such a cluster.
    pub fn new(context: &Context) -> Self {
        Self {
            quorum_size: context.quorum_size(Phase::Two),
            ..Self::default()
        }
    }

    /// Takes in what lies there before the first step: leaders may run for office already.
    pub(super) fn record_initial_state(&mut self, world: &World) {
        for leader in world.leaders() {
            for ballot in leader.state.scouts.keys() {
                *self.scouts.entry(*ballot).or_default() += 1;
            }
        }
        for envelope in world.network().all_copies() {
            self.record_sent(&envelope.message);
        }
    }

    /// Takes in what happened in a step.
    pub fn record_events(&mut self, events: &[Event]) {
        for event in events {
            match event {
                Event::Executed {
                    process,
                    branch: reason,
                } => self.record_branch(*process, reason),
                Event::Sent(envelope) => self.record_sent(&envelope.message),
                Event::Environment(EnvironmentEvent::Crash(ProcessId::Leader(leader))) => {
                    self.forgot(*leader)
                }
                Event::Environment(_) => {}
            }
        }
    }

    /// This leader knows no more which of its commanders found a majority.
    fn forgot(&mut self, leader: LeaderId) {
        Arc::make_mut(&mut self.told).retain(|pvalue| pvalue.ballot.leader != leader);
    }

    fn record_sent(&mut self, message: &Message) {
        self.sent[message.kind() as usize] += 1;
        if let Message::Propose {
            slot,
            configuration,
            ..
        } = *message
            && self.configurations.get(&configuration) < Some(&slot)
        {
            Arc::make_mut(&mut self.configurations).insert(configuration, slot);
        }
        if let Message::Decision { slot, command } = message {
            Arc::make_mut(&mut self.decided).insert((*slot, *command));
        }
    }

    fn record_branch(&mut self, process: ProcessId, reason: &HandlerBranch) {
        match (process, *reason) {
            (ProcessId::Acceptor(acceptor), HandlerBranch::P2aAccept { pvalue, .. }) => {
                let votes = Arc::make_mut(&mut self.votes);
                votes.entry(pvalue).or_default().insert(acceptor);
            }
            (ProcessId::Acceptor(acceptor), HandlerBranch::P1aAdopt { ballot, .. }) => {
                self.promises.entry(ballot).or_default().insert(acceptor);
            }
            (_, HandlerBranch::PValueDiscarded { .. }) => self.has_discarded_pvalues = true,
            (_, HandlerBranch::SpawnCommander { pvalue }) => {
                let commanders = Arc::make_mut(&mut self.commanders);
                *commanders.entry(pvalue).or_default() += 1;
            }
            (_, HandlerBranch::P2bQuorum { pvalue, .. }) => {
                Arc::make_mut(&mut self.told).insert(pvalue);
            }
            (_, HandlerBranch::SpawnScout { ballot }) => {
                *self.scouts.entry(ballot).or_default() += 1
            }
            _ => {}
        }
    }

    /// What a search can be asked about the past. Only some questions are about how many messages were sent.
    pub(crate) fn search_key(&self, with_sent: bool) -> impl Hash {
        (&self.votes, &self.decided, with_sent.then_some(&self.sent))
    }

    /// The acceptors that ever accepted this pvalue.
    pub fn voters(&self, pvalue: &PValue) -> AcceptorSet {
        self.votes.get(pvalue).copied().unwrap_or_default()
    }

    /// What this acceptor ever accepted.
    pub(super) fn votes_of(&self, acceptor: AcceptorId) -> impl Iterator<Item = &PValue> {
        let votes = self.votes.iter();
        votes.filter_map(move |(vote, voters)| voters.contains(acceptor).then_some(vote))
    }

    /// The votes in one slot, by ballot.
    pub fn votes_in_slot(&self, slot: Slot) -> impl Iterator<Item = (&PValue, AcceptorSet)> {
        let votes = self.votes.range(pvalues_in_slot(slot));
        votes.map(|(pvalue, voters)| (pvalue, *voters))
    }

    /// What a majority ever accepted for this slot under one ballot, with the lowest such ballot of each command: the
    /// slot is chosen, whether or not anybody knows it.
    pub fn chosen(&self, slot: Slot) -> impl Iterator<Item = (CommandId, Ballot)> {
        let mut lowest = BTreeMap::new();
        for (pvalue, voters) in self.votes_in_slot(slot) {
            if voters.count() >= self.quorum_size {
                lowest.entry(pvalue.command).or_insert(pvalue.ballot);
            }
        }
        lowest.into_iter()
    }

    /// Whether this vote's command is chosen for its slot, under any ballot.
    pub(super) fn is_command_chosen(&self, vote: PValue) -> bool {
        let mut chosen = self.chosen(vote.slot);
        chosen.any(|(command, _)| command == vote.command)
    }

    /// Whether a majority ever accepted this very pvalue.
    pub fn is_chosen(&self, pvalue: &PValue) -> bool {
        self.voters(pvalue).count() >= self.quorum_size
    }

    /// The commanders that were ever started for this slot, by ballot, with how many of each.
    pub fn commanders_in_slot(&self, slot: Slot) -> impl Iterator<Item = (&PValue, u32)> {
        let commanders = self.commanders.range(pvalues_in_slot(slot));
        commanders.map(|(pvalue, count)| (pvalue, *count))
    }

    /// How many scouts and commanders were ever started, but for equal ones.
    pub(super) fn size(&self) -> usize {
        self.scouts.len() + self.commanders.len()
    }

    /// Returns the configurations to which replicas have assigned `slot`, by proposing in it or in a
    /// later slot. Invariant D10 says that there is at most one.
    pub fn configurations_of(&self, slot: Slot) -> impl Iterator<Item = Configuration> {
        self.configurations
            .iter()
            .filter(move |(configuration, last)| {
                (configuration.first_slot()..=**last).contains(&slot)
            })
            .map(|(configuration, _)| *configuration)
    }

    /// Returns `true` if state reduction has ever made an acceptor discard a pvalue.
    pub(super) fn has_discarded_pvalues(&self) -> bool {
        self.has_discarded_pvalues
    }

    /// How many scouts were ever started with this ballot.
    pub fn scouts(&self, ballot: Ballot) -> u32 {
        self.scouts.get(&ballot).copied().unwrap_or(0)
    }

    /// The commands that were ever said to be decided for this slot.
    pub fn decided(&self, slot: Slot) -> impl Iterator<Item = CommandId> {
        let commands = (slot, CommandId(0))..=(slot, CommandId(u16::MAX));
        self.decided.range(commands).map(|(_, command)| *command)
    }

    /// The acceptors that ever promised this ballot.
    pub fn promises(&self, ballot: Ballot) -> AcceptorSet {
        self.promises.get(&ballot).copied().unwrap_or_default()
    }

    /// How many messages of this kind were ever sent.
    pub fn sent(&self, kind: MessageKind) -> u64 {
        self.sent[kind as usize]
    }

    /// Every slot in which anything was ever commanded, voted or decided.
    pub fn slots(&self) -> impl DoubleEndedIterator<Item = Slot> {
        let asked = self.commanders.keys().chain(self.votes.keys());
        let mut slots: BTreeSet<Slot> = asked.map(|pvalue| pvalue.slot).collect();
        slots.extend(self.decided.iter().map(|(slot, _)| *slot));
        slots.into_iter()
    }
}

/// Every pvalue of a slot.
pub(super) fn pvalues_in_slot(slot: Slot) -> RangeInclusive<PValue> {
    let bound = |seqnum, leader, command| PValue {
        slot,
        ballot: Ballot {
            seqnum,
            leader: LeaderId(leader),
        },
        command: CommandId(command),
    };
    bound(0, 0, 0)..=bound(u32::MAX, u8::MAX, u16::MAX)
}
