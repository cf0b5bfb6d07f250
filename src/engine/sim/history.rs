//! The votes, commanders and decisions of a run so far.
//!
//! These are history variables in Lamport's sense: no process can read them, and they survive every
//! crash. Invariants, predicates and the grids on screen use them to talk about the past.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::Hash;
use std::ops::RangeInclusive;

use super::{Envelope, Event, World};
use crate::engine::protocol::{
    AcceptorBranch, AcceptorId, AcceptorSet, Ballot, CommandId, CommanderBranch, Configuration,
    HandlerBranch, LeaderBranch, Message, MessageKind, PValue, Phase, ProcessId, ProtocolContext,
    QuorumTally, ReplicaBranch, ReplicaId, SharedMap, SharedSet, Slot,
};

/// All the promises, phase 2 proposals, votes, decisions and skipped slots of a run.
///
/// Cloning is cheap, and a query about one slot takes logarithmic time.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct History {
    /// The phase 2 quorum of the initial configuration (set of acceptors).
    initial_quorum: QuorumTally,
    /// The phase 2 quorum of each later configuration that a proposal has named.
    later_quorums: SharedMap<Configuration, QuorumTally>,
    /// The acceptors that have accepted each pvalue.
    votes: SharedMap<PValue, AcceptorSet>,
    /// The number of commanders spawned for each pvalue.
    commander_counts: SharedMap<PValue, u32>,
    /// The number of scouts spawned for each ballot.
    scout_counts: SharedMap<Ballot, u32>,
    /// The ballots with which a leader has completed phase 1.
    winning_ballots: SharedSet<Ballot>,
    /// The contents of all `decision` messages sent.
    decided_commands: SharedSet<(Slot, CommandId)>,
    /// The pvalues whose commanders have counted a quorum of votes.
    decided_pvalues: SharedSet<PValue>,
    /// The acceptors that have replied to the `p1a` of each ballot with a promise.
    promises: SharedMap<Ballot, AcceptorSet>,
    /// For each configuration, the highest slot that a `propose` message has assigned to it.
    highest_proposed_slots: SharedMap<Configuration, Slot>,
    /// The slots that each replica has skipped as duplicates of an earlier slot.
    skipped_slots: SharedSet<(ReplicaId, Slot)>,
    /// Whether an acceptor has ever discarded a pvalue to keep only the highest of its slot (the
    /// paper's state reduction).
    has_discarded_pvalues: bool,
    /// The number of messages sent, indexed by kind.
    sent_counts: [u64; MessageKind::ALL.len()],
}

impl History {
    /// Creates the history of a run that starts in `world`, where leaders may be in phase 1
    /// already.
    pub fn new(world: &World) -> Self {
        let mut history = Self {
            initial_quorum: world.context().quorum(Phase::Two, Configuration::Initial),
            ..Self::default()
        };
        for leader in world.leaders() {
            for ballot in leader.state.scouts.keys() {
                *history.scout_counts.entry(*ballot).or_default() += 1;
            }
        }
        for envelope in world.network().all_copies() {
            history.record_sent(world.context(), envelope);
        }
        history
    }

    /// Records the events of one step.
    pub(crate) fn record_events(&mut self, context: &ProtocolContext, events: &[Event]) {
        for event in events {
            match event {
                Event::Executed { process, branch } => self.record_branch_effects(*process, branch),
                Event::Sent(envelope) | Event::Lost(envelope) => {
                    self.record_sent(context, envelope);
                }
            }
        }
    }

    fn record_sent(&mut self, context: &ProtocolContext, envelope: &Envelope) {
        let message = &envelope.message;
        self.sent_counts[message.kind() as usize] += 1;
        if let Message::P1b { ballot_num, request: ballot, .. } = *message
            && let ProcessId::Acceptor(acceptor) = envelope.from
            && ballot_num == Some(ballot)
        {
            self.promises.entry(ballot).or_default().insert(acceptor);
        }
        if let Message::Propose { slot, configuration, .. } = *message
            && self.highest_proposed_slots.get(&configuration) < Some(&slot)
        {
            self.highest_proposed_slots.insert(configuration, slot);
            if configuration != Configuration::Initial {
                let quorum = context.quorum(Phase::Two, configuration);
                self.later_quorums.insert(configuration, quorum);
            }
        }
        if let Message::Decision { slot, command } = message {
            self.decided_commands.insert((*slot, *command));
        }
    }

    fn record_branch_effects(&mut self, process: ProcessId, branch: &HandlerBranch) {
        match (process, *branch) {
            (
                ProcessId::Acceptor(acceptor),
                HandlerBranch::Acceptor(AcceptorBranch::P2aAccept { pvalue }),
            ) => {
                self.votes.entry(pvalue).or_default().insert(acceptor);
            }
            (_, HandlerBranch::Acceptor(AcceptorBranch::PValueDiscarded { .. })) => {
                self.has_discarded_pvalues = true;
            }
            (_, HandlerBranch::Commander(CommanderBranch::Spawn { pvalue })) => {
                *self.commander_counts.entry(pvalue).or_default() += 1;
            }
            (_, HandlerBranch::Commander(CommanderBranch::P2bQuorum { pvalue })) => {
                self.decided_pvalues.insert(pvalue);
            }
            (_, HandlerBranch::Leader(LeaderBranch::SpawnScout { ballot })) => {
                *self.scout_counts.entry(ballot).or_default() += 1;
            }
            (_, HandlerBranch::Leader(LeaderBranch::Adopted { ballot })) => {
                self.winning_ballots.insert(ballot);
            }
            (
                ProcessId::Replica(replica),
                HandlerBranch::Replica(ReplicaBranch::SkipDuplicate { slot, .. }),
            ) => {
                self.skipped_slots.insert((replica, slot));
            }
            // A replica that lost its `slot_out` processes the slot again. If a bug has been turned
            // on since, the replica may now perform the command that it skipped before.
            (
                ProcessId::Replica(replica),
                HandlerBranch::Replica(ReplicaBranch::Perform { slot, .. }),
            ) => {
                self.skipped_slots.remove(&(replica, slot));
            }
            _ => {}
        }
    }

    /// Returns the part of the history that a predicate can test. The model checker hashes it to
    /// recognize the states that it has already visited.
    pub(crate) fn state_dedup_key(&self, include_message_counts: bool) -> impl Hash {
        (&self.votes, &self.decided_commands, include_message_counts.then_some(&self.sent_counts))
    }

    /// Returns the acceptors that have ever accepted `pvalue`.
    pub fn voters(&self, pvalue: &PValue) -> AcceptorSet {
        self.votes.get(pvalue).copied().unwrap_or_default()
    }

    /// Returns every pvalue that `acceptor` has ever accepted.
    pub(super) fn votes_of(&self, acceptor: AcceptorId) -> impl Iterator<Item = &PValue> {
        self.votes
            .iter()
            .filter_map(move |(vote, voters)| voters.contains(acceptor).then_some(vote))
    }

    /// Returns the accepted pvalues of `slot` in ballot order, each with its voters.
    pub fn votes_in_slot(&self, slot: Slot) -> impl Iterator<Item = (&PValue, AcceptorSet)> {
        self.votes.range(PValue::range_for_slot(slot)).map(|(pvalue, voters)| (pvalue, *voters))
    }

    /// Returns the commands chosen for `slot`, each with the lowest ballot that chose it.
    ///
    /// A command is chosen once a quorum has accepted it in one ballot, even if no process knows
    /// that yet. There is more than one only if agreement is violated.
    pub fn chosen_commands_in_slot(&self, slot: Slot) -> impl Iterator<Item = (CommandId, Ballot)> {
        let mut lowest = BTreeMap::new();
        for (pvalue, voters) in self.votes_in_slot(slot) {
            if self.includes_quorum(voters, slot) {
                lowest.entry(pvalue.command).or_insert(pvalue.ballot);
            }
        }
        lowest.into_iter()
    }

    /// Returns `true` if the command of `vote` is chosen for its slot, in any ballot.
    pub(super) fn is_command_chosen_for_slot(&self, vote: PValue) -> bool {
        self.chosen_commands_in_slot(vote.slot).any(|(command, _)| command == vote.command)
    }

    /// Returns `true` if the command of `pvalue` was already chosen for its slot in a lower ballot.
    pub(crate) fn is_reproposal(&self, pvalue: PValue) -> bool {
        self.votes_in_slot(pvalue.slot)
            .take_while(|(vote, _)| vote.ballot < pvalue.ballot)
            .any(|(vote, _)| vote.command == pvalue.command && self.is_pvalue_chosen(vote))
    }

    /// Returns `true` if a quorum has accepted exactly `pvalue`.
    pub(crate) fn is_pvalue_chosen(&self, pvalue: &PValue) -> bool {
        self.includes_quorum(self.voters(pvalue), pvalue.slot)
    }

    /// Returns `true` if a leader has ever completed phase 1 with `ballot`.
    pub(crate) fn has_ballot_won(&self, ballot: Ballot) -> bool {
        self.winning_ballots.contains(&ballot)
    }

    /// Returns `true` if the commander of `pvalue` has counted a quorum and sent its decision.
    pub(crate) fn has_commander_decided(&self, pvalue: &PValue) -> bool {
        self.decided_pvalues.contains(pvalue)
    }

    /// Returns the phase 2 quorum for `slot`. It comes from the configuration that the replicas
    /// have assigned to that slot.
    pub(crate) fn quorum_for_slot(&self, slot: Slot) -> QuorumTally {
        self.quorum_of(self.configurations_for_slot(slot).next().unwrap_or_default())
    }

    fn quorum_of(&self, configuration: Configuration) -> QuorumTally {
        let later = self.later_quorums.get(&configuration);
        later.copied().unwrap_or(self.initial_quorum)
    }

    /// Returns `true` if the votes of `voters` choose a command for `slot`.
    fn includes_quorum(&self, voters: AcceptorSet, slot: Slot) -> bool {
        let is_reached = |quorum: QuorumTally| quorum.with_replies(voters).is_reached();
        if self.later_quorums.is_empty() {
            return is_reached(self.initial_quorum);
        }
        // `others` is empty unless invariant D10 (one configuration per slot) is violated.
        let mut others = self.configurations_for_slot(slot).skip(1);
        is_reached(self.quorum_for_slot(slot))
            || others.any(|configuration| is_reached(self.quorum_of(configuration)))
    }

    /// Like [`Self::proposals_in_slot`], but pairs each pvalue with the number of commanders that
    /// were spawned for it.
    pub(crate) fn commander_counts_in_slot(
        &self,
        slot: Slot,
    ) -> impl Iterator<Item = (&PValue, u32)> {
        self.commander_counts
            .range(PValue::range_for_slot(slot))
            .map(|(pvalue, count)| (pvalue, *count))
    }

    /// Returns the pvalues of `slot` for which commanders were spawned, in ballot order.
    pub fn proposals_in_slot(&self, slot: Slot) -> impl Iterator<Item = PValue> {
        self.commander_counts_in_slot(slot).map(|(pvalue, _)| *pvalue)
    }

    /// Returns the configurations to which replicas have assigned `slot`. A configuration extends
    /// from its `first_slot` to the highest slot in any `propose` message that named it. Invariant
    /// D10 allows only one configuration per slot.
    pub(crate) fn configurations_for_slot(
        &self,
        slot: Slot,
    ) -> impl Iterator<Item = Configuration> {
        self.highest_proposed_slots
            .iter()
            .filter(move |(configuration, last)| {
                (configuration.first_slot()..=**last).contains(&slot)
            })
            .map(|(configuration, _)| *configuration)
    }

    /// Returns `true` if `replica` skipped `slot` as a duplicate the last time that it processed
    /// that slot.
    pub(crate) fn has_skipped(&self, replica: ReplicaId, slot: Slot) -> bool {
        self.skipped_slots.contains(&(replica, slot))
    }

    /// Returns `true` if state reduction has ever made an acceptor discard a pvalue.
    pub(super) fn has_discarded_pvalues(&self) -> bool {
        self.has_discarded_pvalues
    }

    /// Returns the number of scouts spawned for `ballot`.
    pub(crate) fn scout_count_for_ballot(&self, ballot: Ballot) -> u32 {
        self.scout_counts.get(&ballot).copied().unwrap_or(0)
    }

    /// Returns the commands that `decision` messages have announced for `slot`.
    pub fn decided_commands_in_slot(&self, slot: Slot) -> impl Iterator<Item = CommandId> {
        let commands = (slot, CommandId::MIN)..=(slot, CommandId::MAX);
        self.decided_commands.range(commands).map(|(_, command)| *command)
    }

    /// Returns the acceptors that have replied to the `p1a` of `ballot` with a promise. This
    /// includes an acceptor that had already adopted the ballot from a `p2a`.
    pub fn acceptors_that_promised(&self, ballot: Ballot) -> AcceptorSet {
        self.promises.get(&ballot).copied().unwrap_or_default()
    }

    /// Returns the number of messages of `kind` sent so far.
    pub fn sent_count(&self, kind: MessageKind) -> u64 {
        self.sent_counts[kind as usize]
    }

    /// Returns every slot that has had a commander, a vote or a decision, in order.
    ///
    /// This takes time proportional to the number of slots.
    pub fn used_slots(&self) -> impl DoubleEndedIterator<Item = Slot> {
        self.used_slots_in(Slot(0)..=Slot(u32::MAX)).into_iter()
    }

    pub(super) fn used_slots_in(&self, slots: RangeInclusive<Slot>) -> BTreeSet<Slot> {
        if slots.is_empty() {
            return BTreeSet::new();
        }
        let (first, last) = slots.into_inner();
        let pvalues = *PValue::range_for_slot(first).start()..=*PValue::range_for_slot(last).end();
        let decisions = (first, CommandId::MIN)..=(last, CommandId::MAX);
        let with_commander =
            self.commander_counts.range(pvalues.clone()).map(|(pvalue, _)| pvalue.slot);
        let voted = self.votes.range(pvalues).map(|(pvalue, _)| pvalue.slot);
        let decided = self.decided_commands.range(decisions).map(|(slot, _)| *slot);
        with_commander.chain(voted).chain(decided).collect()
    }

    /// Returns the highest of [`Self::used_slots`], in logarithmic time.
    pub fn last_used_slot(&self) -> Option<Slot> {
        let with_commander = self.commander_counts.last_key_value().map(|(pvalue, _)| pvalue.slot);
        let decided = self.decided_commands.last().map(|(slot, _)| *slot);
        with_commander.max(self.last_voted_slot()).max(decided)
    }

    /// Returns the highest slot in which an acceptor has voted.
    pub fn last_voted_slot(&self) -> Option<Slot> {
        self.votes.last_key_value().map(|(pvalue, _)| pvalue.slot)
    }

    /// Returns the slots that have gained a commander, a vote or a decision since `earlier`. Also
    /// returns the used slots that have been assigned to a configuration since then.
    pub(super) fn slots_changed_since<'a>(
        &'a self,
        earlier: &'a Self,
    ) -> impl Iterator<Item = Slot> {
        let with_commander = self.commander_counts.keys_changed_since(&earlier.commander_counts);
        let voted = self.votes.keys_changed_since(&earlier.votes);
        let decided =
            self.decided_commands.difference(&earlier.decided_commands).map(|(slot, _)| *slot);
        let extended_configurations =
            self.highest_proposed_slots.keys_changed_since(&earlier.highest_proposed_slots);
        let newly_assigned_slots = extended_configurations.flat_map(|configuration| {
            let previous_last = earlier.highest_proposed_slots.get(configuration);
            let first = previous_last.map_or(configuration.first_slot(), |slot| slot.next());
            self.used_slots_in(first..=self.highest_proposed_slots[configuration])
        });
        with_commander
            .chain(voted)
            .map(|pvalue| pvalue.slot)
            .chain(decided)
            .chain(newly_assigned_slots)
    }

    /// Returns the votes that were cast for the first time since `earlier`, each with its acceptor.
    pub(super) fn new_votes_since<'a>(
        &'a self,
        earlier: &'a Self,
    ) -> impl Iterator<Item = (AcceptorId, &'a PValue)> {
        self.votes.keys_changed_since(&earlier.votes).flat_map(|vote| {
            let earlier_voters = earlier.voters(vote);
            let new_voters =
                self.voters(vote).iter().filter(move |id| !earlier_voters.contains(*id));
            new_voters.map(move |id| (id, vote))
        })
    }
}
