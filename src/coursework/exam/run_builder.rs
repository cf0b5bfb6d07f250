//! A run while a question is made of it: the cluster now, and the steps that led there.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::protocol::{
    AcceptorId, Ballot, Bug, Cluster, CommandId, LeaderId, Message, MessageKind, Op, PValue, Phase,
    ProcessId, ProtocolConfig, SharedSet, Slot,
};
use crate::sim::rng::Rng;
use crate::sim::{Action, Envelope, Event, InitialCommand, InitialProposal, Machine, Setup, World};

use super::Misconception;

/// The leader that comes last in questions about a new one.
pub(super) const NEW_LEADER: LeaderId = LeaderId(2);

/// A leader's message reaches an acceptor.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Delivery {
    pub(super) kind: MessageKind,
    pub(super) ballot: Ballot,
    pub(super) to: AcceptorId,
}

/// A run of a small cluster. Everything in it is a real step.
#[derive(Clone)]
pub(super) struct RunBuilder {
    pub(super) setup: Setup,
    pub(super) world: World,
    pub(super) actions: Vec<Action>,
    /// The mistake that its processes make, or whoever reads it.
    misconception: Option<Misconception>,
}

impl RunBuilder {
    /// The start: in slot 1 leader 0 wants A, leader 1 wants B, leader 2 wants C; in slot 2 they want D, E and F.
    pub(super) fn new(acceptors: u8, slots: u32) -> Option<Self> {
        let cluster = Cluster {
            acceptors,
            leaders: 3,
            replicas: 1,
            clients: 0,
            ..Cluster::default()
        };
        let mut proposals = Vec::new();
        for slot in 1..=slots {
            for leader in cluster.leaders() {
                proposals.push(InitialProposal {
                    leader,
                    slot: Slot(slot),
                    command: InitialCommand::New(Op::Noop),
                });
            }
        }
        let setup = Setup {
            cluster,
            proposals,
            ..Setup::default()
        };
        let world = World::new(&setup).ok()?;
        Some(Self {
            setup,
            world,
            actions: Vec::new(),
            misconception: None,
        })
    }

    /// The same run. From here on the cluster makes this mistake.
    pub(super) fn with_misconception(mut self, mistake: Misconception) -> Self {
        self.misconception = Some(mistake);
        let rules = mistake.config(self.world.cluster().acceptors);
        self.with_config(rules)
    }

    /// The same run. From here on these rules hold.
    pub(super) fn with_config(mut self, rules: ProtocolConfig) -> Self {
        Arc::make_mut(&mut self.world.context).config = rules;
        self
    }

    /// Takes a step. If it's possible: the messages that were sent.
    pub(super) fn apply(&mut self, action: Action) -> Option<Vec<Envelope>> {
        let events = self.world.apply(&action).ok()?;
        self.actions.push(action);
        let mut sent = Vec::new();
        for event in events {
            if let Event::Sent(envelope) = event {
                sent.push(envelope);
            }
        }
        Some(sent)
    }

    /// Lets a leader's message arrive, and then its answer.
    pub(super) fn deliver_with_reply(&mut self, envelope: &Envelope) -> Option<Envelope> {
        let answer = self.apply(Action::Deliver(envelope.clone()))?.pop()?;
        self.apply(Action::Deliver(answer.clone()))?;
        Some(answer)
    }

    /// The messages of this kind that acceptors can still get from leaders.
    pub(super) fn in_flight(&self, kind: MessageKind) -> Vec<&Envelope> {
        let mut found = Vec::new();
        for (envelope, _) in self.world.network().distinct() {
            if envelope.message.kind() == kind {
                found.push(envelope);
            }
        }
        found
    }

    /// Whether an acceptor has promised a higher ballot than this message has, or a lower one.
    pub(super) fn compare_promise(&self, envelope: &Envelope) -> std::cmp::Ordering {
        let ProcessId::Acceptor(id) = envelope.to else {
            return std::cmp::Ordering::Equal;
        };
        self.acceptor_state(id).0.cmp(&envelope.message.ballot())
    }

    /// Lets a leader's message reach an acceptor, and then its answer, if the leader sends it. It runs for office if it must.
    pub(super) fn deliver(&mut self, arrival: Delivery) -> Option<Envelope> {
        while !self.has_reached_ballot(arrival.ballot) {
            self.apply(Action::StartElection(arrival.ballot.leader))?;
        }
        let mut envelopes = self.in_flight(arrival.kind);
        envelopes.retain(|envelope| envelope.to == arrival.to.into());
        envelopes.retain(|envelope| envelope.message.ballot() == Some(arrival.ballot));
        let envelope = Envelope::clone(envelopes.first()?);
        self.deliver_with_reply(&envelope)
    }

    /// Plays several messages, one after the other.
    pub(super) fn deliver_all(&mut self, arrivals: &[Delivery]) {
        for arrival in arrivals {
            self.deliver(*arrival);
        }
    }

    /// Whether a leader has run for office with this ballot, or with a later one.
    fn has_reached_ballot(&self, ballot: Ballot) -> bool {
        match self.world.leader(ballot.leader) {
            Some(leader) => leader.state.has_scouted && leader.state.ballot_num >= ballot,
            None => true,
        }
    }

    /// Which messages have reached acceptors, in their order.
    pub(super) fn deliveries(&self) -> Vec<Delivery> {
        let mut arrivals = Vec::new();
        for action in &self.actions {
            if let Some(envelope) = action.message()
                && let ProcessId::Acceptor(to) = envelope.to
                && let Some(ballot) = envelope.message.ballot()
            {
                let kind = envelope.message.kind();
                arrivals.push(Delivery { kind, ballot, to });
            }
        }
        arrivals
    }

    /// An acceptor fails, and comes back without what was on its disk.
    pub(super) fn lose_disk(self, id: AcceptorId) -> Self {
        let rules = self.world.context().config.clone();
        let mut broken = rules.clone();
        broken.bugs.insert(Bug::Amnesia);
        let mut run = self.with_config(broken);
        run.apply(Action::Restart(Machine::Process(id.into())));
        run.with_config(rules)
    }

    /// What an acceptor has promised and accepted.
    pub(super) fn acceptor_state(&self, id: AcceptorId) -> (Option<Ballot>, &SharedSet<PValue>) {
        static NOTHING: std::sync::LazyLock<SharedSet<PValue>> =
            std::sync::LazyLock::new(SharedSet::new);
        match self.world.acceptor(id) {
            Some(node) => (node.state.ballot_num, &node.state.accepted),
            None => (None, &NOTHING),
        }
    }

    /// Plays by chance: leaders run for office one after another, and messages arrive in any order or never.
    pub(super) fn random_walk(mut self, rng: &mut Rng, leaders: &[u8]) -> Self {
        let elections = 2 + rng.below(leaders.len() - 1);
        let mut leaders = leaders[..elections].iter();
        let steps = usize::from(self.setup.cluster.acceptors) * (3 + rng.below(4));
        for _ in 0..steps {
            let mut envelopes = self.in_flight(MessageKind::P1a);
            envelopes.extend(self.in_flight(MessageKind::P2a));
            envelopes.retain(|envelope| self.is_variant_independent(envelope));
            let next = rng.pick(&envelopes).copied().cloned();
            if let Some(envelope) = next
                && rng.below(6) > 0
            {
                self.deliver_with_reply(&envelope);
            } else if let Some(leader) = leaders.next() {
                self.apply(Action::StartElection(LeaderId(*leader)));
            }
        }
        self
    }

    /// Whether all kinds of Paxos go on in the same way when it arrives. Some acceptors accept in a higher ballot than they promised,
    /// and some leaders don't give up when they are refused.
    fn is_variant_independent(&self, envelope: &Envelope) -> bool {
        match envelope.message {
            Message::P1a { ballot } => {
                self.compare_promise(envelope).is_lt() || !self.has_scout(ballot)
            }
            _ => self.compare_promise(envelope).is_ge(),
        }
    }

    /// Whether the leader of this ballot still needs promises.
    fn has_scout(&self, ballot: Ballot) -> bool {
        let leader = self.world.leader(ballot.leader);
        leader.is_some_and(|leader| leader.state.scouts.contains_key(&ballot))
    }

    /// The new leader runs for office, until its ballot is higher than all that these acceptors have promised. They promise it,
    /// and their answers are on their way.
    pub(super) fn collect_promises(&mut self, acceptors: &[AcceptorId]) -> Option<Vec<Envelope>> {
        let acceptors: Vec<ProcessId> = acceptors.iter().copied().map(ProcessId::from).collect();
        loop {
            let mut asked = self.apply(Action::StartElection(NEW_LEADER))?;
            asked.retain(|envelope| acceptors.contains(&envelope.to));
            let refused = asked
                .iter()
                .find(|envelope| self.compare_promise(envelope).is_gt());
            if let Some(refused) = refused {
                self.deliver_with_reply(refused)?;
                continue;
            }
            let mut promises = Vec::new();
            for envelope in asked {
                promises.push(self.apply(Action::Deliver(envelope))?.pop()?);
            }
            return Some(promises);
        }
    }

    /// What a leader proposes in its last ballot, by slot.
    pub(super) fn proposed(&self, leader: LeaderId) -> BTreeMap<Slot, CommandId> {
        let mut proposed = BTreeMap::new();
        let Some(node) = self.world.leader(leader) else {
            return proposed;
        };
        for envelope in self.in_flight(MessageKind::P2a) {
            if let Message::P2a { pvalue } = envelope.message
                && pvalue.ballot == node.state.ballot_num
            {
                proposed.insert(pvalue.slot, pvalue.command);
            }
        }
        proposed
    }

    /// Whether all that matters later is the same in another run: the acceptors' boxes, and what leaders propose.
    pub(super) fn is_equivalent_to(&self, other: &Self) -> bool {
        let cluster = &self.setup.cluster;
        let mut acceptors = cluster.acceptors();
        let mut leaders = cluster.leaders();
        acceptors.all(|id| self.acceptor_state(id) == other.acceptor_state(id))
            && leaders.all(|id| self.proposed(id) == other.proposed(id))
    }

    /// What is chosen in slot 1, for whoever makes this mistake.
    pub(super) fn chosen(&self) -> BTreeSet<CommandId> {
        let mut votes = BTreeMap::<_, BTreeSet<_>>::new();
        for id in self.setup.cluster.acceptors() {
            for pvalue in self.acceptor_state(id).1 {
                // Whoever adds up accepts takes all ballots for one.
                let ballot = match self.misconception {
                    Some(Misconception::AddsUp) => None,
                    _ => Some(pvalue.ballot),
                };
                let acceptors = votes.entry((ballot, pvalue.command)).or_default();
                acceptors.insert(id);
            }
        }
        let mut chosen = BTreeSet::new();
        if self.misconception == Some(Misconception::LastAccepted) {
            if let Some(((_, command), _)) = votes.last_key_value() {
                chosen.insert(*command);
            }
            return chosen;
        }
        let needed = self.world.context().quorum_size(Phase::Two);
        for ((_, command), acceptors) in votes {
            if acceptors.len() >= needed {
                chosen.insert(command);
            }
        }
        chosen
    }

    /// What the new leader can propose, by the acceptors that promise it.
    pub(super) fn proposals_by_quorum(&self) -> BTreeMap<Vec<AcceptorId>, CommandId> {
        let needed = self.world.context().quorum_size(Phase::One);
        let all: Vec<AcceptorId> = self.setup.cluster.acceptors().collect();
        let mut proposals = BTreeMap::new();
        for bits in 0_u32..1 << all.len() {
            if bits.count_ones() as usize != needed {
                continue;
            }
            let mut acceptors = all.clone();
            acceptors.retain(|id| bits >> id.0 & 1 == 1);
            if let Some(command) = self.proposal_after_promises(&acceptors) {
                proposals.insert(acceptors, command);
            }
        }
        proposals
    }

    /// What the new leader proposes in slot 1, if these acceptors promise it.
    fn proposal_after_promises(&self, acceptors: &[AcceptorId]) -> Option<CommandId> {
        let mut run = self.clone();
        for promise in run.collect_promises(acceptors)? {
            run.apply(Action::Deliver(promise));
        }
        run.proposed(NEW_LEADER).into_values().next()
    }
}
