//! Builds the run behind a question, and queries its state.

use std::cmp::Ordering;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::protocol::{
    Acceptor, AcceptorId, Ballot, Cluster, CommandId, LeaderId, Message, MessageKind, Op, PValue,
    Phase, ProcessId, ProtocolOptions, Slot,
};
use crate::sim::rng::Rng;
use crate::sim::{Action, DirectProposal, Envelope, Event, NewOrExistingCommand, Setup, World};

use super::misconception::Misconception;

/// The leader that questions call the new leader.
pub(super) const NEW_LEADER: LeaderId = LeaderId(2);

/// The order in which leaders start elections in runs that leave out [`NEW_LEADER`].
pub(super) const EARLIER_ELECTIONS: [u8; 3] = [0, 1, 0];
/// The order in which leaders start elections in all other runs.
pub(super) const ALL_ELECTIONS: [u8; 4] = [0, 1, 2, 0];

/// While requests are in flight, one step in this many starts an election instead of delivering.
const ELECTION_ONE_IN: usize = 6;

/// The delivery of a `p1a` or `p2a`, identified without its command, which depends on the run.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct AcceptorDeliveryKey {
    pub(super) kind: MessageKind,
    pub(super) ballot: Ballot,
    pub(super) to: AcceptorId,
}

/// A small simulated cluster, and the actions that have been applied to it.
#[derive(Clone)]
pub(super) struct RunBuilder {
    pub(super) setup: Setup,
    pub(super) world: World,
    pub(super) actions: Vec<Action>,
    /// The misconception that the processes, or the reader of the run, currently follow.
    misconception: Option<Misconception>,
}

impl RunBuilder {
    /// Creates a cluster in which three leaders have competing proposals: A, B and C for slot 1,
    /// and D, E and F for slot 2.
    pub(super) fn new(acceptors: u8, slots: u32) -> Self {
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
                proposals.push(DirectProposal {
                    leader,
                    slot: Slot(slot),
                    command: NewOrExistingCommand::New(Op::Noop),
                });
            }
        }
        let setup = Setup {
            cluster,
            proposals,
            ..Setup::default()
        };
        Self {
            world: World::new(&setup).expect("the generators use only valid clusters"),
            setup,
            actions: Vec::new(),
            misconception: None,
        }
    }

    /// Makes the rest of the run follow `misconception`.
    pub(super) fn with_misconception(mut self, misconception: Misconception) -> Self {
        self.misconception = Some(misconception);
        let options = misconception.protocol_config(self.setup.cluster.acceptors);
        self.continue_with_config(options)
    }

    /// Makes the rest of the run use `options`.
    pub(super) fn continue_with_config(mut self, options: ProtocolOptions) -> Self {
        Arc::make_mut(&mut self.world.context).options = options;
        self
    }

    /// Applies `action` and returns the messages that it sent, or `None` if it is not enabled.
    pub(super) fn apply(&mut self, action: Action) -> Option<Vec<Envelope>> {
        let events = self.world.apply(&action).ok()?;
        self.actions.push(action);
        let sent = events.into_iter().filter_map(|event| match event {
            Event::Sent(envelope) => Some(envelope),
            _ => None,
        });
        Some(sent.collect())
    }

    /// Delivers `request` to its acceptor and the reply to its leader. Returns the reply.
    pub(super) fn deliver_with_reply(&mut self, request: &Envelope) -> Option<Envelope> {
        let reply = self.apply(Action::Deliver(request.clone()))?.pop()?;
        self.apply(Action::Deliver(reply.clone()))?;
        Some(reply)
    }

    /// Performs `delivery` and delivers its reply, first starting elections until the leader has
    /// reached the ballot. Returns the reply, or `None` if the leader never sent the request.
    pub(super) fn round_trip_electing_if_needed(
        &mut self,
        delivery: AcceptorDeliveryKey,
    ) -> Option<Envelope> {
        while !self.leader_has_reached_ballot(delivery.ballot) {
            self.apply(Action::StartElection(delivery.ballot.leader))?;
        }
        let request = self
            .messages_in_flight(delivery.kind)
            .into_iter()
            .find(|request| {
                request.to == delivery.to.into()
                    && request.message.ballot() == Some(delivery.ballot)
            })?;
        self.deliver_with_reply(&request)
    }

    /// Performs `deliveries` in order, skipping those whose request was never sent.
    pub(super) fn perform_round_trips(&mut self, deliveries: &[AcceptorDeliveryKey]) {
        for delivery in deliveries {
            self.round_trip_electing_if_needed(*delivery);
        }
    }

    /// Restarts acceptor `id` with an empty disk.
    pub(super) fn lose_disk(mut self, id: AcceptorId) -> Self {
        self.apply(Action::Wipe(id.into()));
        self
    }

    /// Extends the run at random: a prefix of `leaders` start elections in turn, and their requests
    /// are delivered in any order or not at all.
    pub(super) fn random_walk(mut self, rng: &mut Rng, leaders: &[u8]) -> Self {
        let elections = 2 + rng.next_below(leaders.len() - 1);
        let mut leaders = leaders[..elections].iter();
        let steps = usize::from(self.setup.cluster.acceptors) * (3 + rng.next_below(4));
        for _ in 0..steps {
            let mut requests = self.acceptor_requests_in_flight();
            requests.retain(|request| self.is_delivery_variant_independent(request));
            if let Some(request) = rng.pick(&requests)
                && rng.next_below(ELECTION_ONE_IN) > 0
            {
                self.deliver_with_reply(request);
            } else if let Some(leader) = leaders.next() {
                self.apply(Action::StartElection(LeaderId(*leader)));
            }
        }
        self
    }

    /// Has [`NEW_LEADER`] start elections until all of `acceptors` promise its ballot.
    ///
    /// Returns their `p1b` messages, which are still in flight.
    pub(super) fn run_elections_until_promised(
        &mut self,
        acceptors: &[AcceptorId],
    ) -> Option<Vec<Envelope>> {
        loop {
            let mut requests = self.apply(Action::StartElection(NEW_LEADER))?;
            requests.retain(|request| acceptors.iter().any(|id| request.to == (*id).into()));
            let is_too_low = |request: &&Envelope| self.compare_promise_to_request(request).is_gt();
            if let Some(request) = requests.iter().find(is_too_low) {
                // The rejection tells the leader which ballot to exceed.
                self.deliver_with_reply(request)?;
                continue;
            }
            let deliver = |request| self.apply(Action::Deliver(request))?.pop();
            return requests.into_iter().map(deliver).collect();
        }
    }

    pub(super) fn acceptor_ids(&self) -> Vec<AcceptorId> {
        self.setup.cluster.acceptors().collect()
    }

    pub(super) fn acceptor(&self, id: AcceptorId) -> &Acceptor {
        let process = self.world.acceptor(id);
        &process.expect("the id is from this cluster").state
    }

    /// Returns the size of a true majority, whatever the current misconception.
    pub(super) fn majority_size(&self) -> usize {
        usize::from(self.setup.cluster.acceptors) / 2 + 1
    }

    pub(super) fn messages_in_flight(&self, kind: MessageKind) -> Vec<Envelope> {
        let envelopes = self
            .world
            .network()
            .messages_with_copy_counts()
            .map(|(envelope, _)| envelope);
        let of_kind = envelopes.filter(|envelope| envelope.message.kind() == kind);
        of_kind.cloned().collect()
    }

    /// Returns the `p1a` messages in flight, followed by the `p2a` messages.
    pub(super) fn acceptor_requests_in_flight(&self) -> Vec<Envelope> {
        let mut requests = self.messages_in_flight(MessageKind::P1a);
        requests.extend(self.messages_in_flight(MessageKind::P2a));
        requests
    }

    /// Compares the receiving acceptor's `ballot_num` with the ballot of `request`.
    pub(super) fn compare_promise_to_request(&self, request: &Envelope) -> Ordering {
        let ProcessId::Acceptor(id) = request.to else {
            return Ordering::Equal;
        };
        self.acceptor(id).ballot_num.cmp(&request.message.ballot())
    }

    /// Returns the deliveries to acceptors so far, in order.
    pub(super) fn past_deliveries_to_acceptors(&self) -> Vec<AcceptorDeliveryKey> {
        let mut deliveries = Vec::new();
        for action in &self.actions {
            if let Some(envelope) = action.envelope()
                && let ProcessId::Acceptor(to) = envelope.to
                && let Some(ballot) = envelope.message.ballot()
            {
                let kind = envelope.message.kind();
                deliveries.push(AcceptorDeliveryKey { kind, ballot, to });
            }
        }
        deliveries
    }

    /// Returns the commands in the undelivered `p2a` messages of `leader`'s current ballot.
    pub(super) fn p2a_commands_in_flight(&self, leader: LeaderId) -> BTreeMap<Slot, CommandId> {
        let ballot = self
            .world
            .leader(leader)
            .map(|leader| leader.state.ballot_num);
        let mut proposed = BTreeMap::new();
        for request in self.messages_in_flight(MessageKind::P2a) {
            if let Message::P2a { pvalue } = request.message
                && Some(pvalue.ballot) == ballot
            {
                proposed.insert(pvalue.slot, pvalue.command);
            }
        }
        proposed
    }

    /// Returns `true` if both runs have the same acceptor states and the same proposals in flight.
    pub(super) fn is_equivalent_to(&self, other: &Self) -> bool {
        let cluster = &self.setup.cluster;
        let mut acceptors = cluster.acceptors();
        let mut leaders = cluster.leaders();
        acceptors.all(|id| self.acceptor(id) == other.acceptor(id))
            && leaders.all(|id| self.p2a_commands_in_flight(id) == other.p2a_commands_in_flight(id))
    }

    /// Returns the pvalue with the most votes, and its voters. The higher ballot wins a tie.
    pub(super) fn most_voted_pvalue(&self) -> Option<(PValue, Vec<AcceptorId>)> {
        let votes = self.voters_by_pvalue().into_iter();
        votes.max_by_key(|(_, voters)| voters.len())
    }

    /// Returns the commands that count as chosen under the current misconception. Meaningful only
    /// for runs with a single slot.
    pub(super) fn chosen_commands(&self) -> BTreeSet<CommandId> {
        let votes = self.voters_by_pvalue();
        if self.misconception == Some(Misconception::LatestVoteWins) {
            let latest = votes.keys().next_back();
            return latest.map(|pvalue| pvalue.command).into_iter().collect();
        }
        let ignores_ballots = self.misconception == Some(Misconception::SumVotesAcrossBallots);
        let mut tallies = BTreeMap::<_, BTreeSet<_>>::new();
        for (pvalue, voters) in votes {
            let ballot = (!ignores_ballots).then_some(pvalue.ballot);
            let tally = tallies.entry((ballot, pvalue.command)).or_default();
            tally.extend(voters);
        }
        let quorum_size = self.world.context().quorum_size(Phase::Two);
        tallies.retain(|_, voters| voters.len() >= quorum_size);
        tallies.into_keys().map(|(_, command)| command).collect()
    }

    /// Returns, for each phase 1 quorum, the command that [`NEW_LEADER`] would send for slot 1.
    pub(super) fn proposals_by_quorum(&self) -> BTreeMap<Vec<AcceptorId>, CommandId> {
        let quorum_size = self.world.context().quorum_size(Phase::One);
        let mut proposals = BTreeMap::new();
        for members in 0_u32..1 << self.setup.cluster.acceptors {
            if members.count_ones() as usize != quorum_size {
                continue;
            }
            let mut quorum = self.acceptor_ids();
            quorum.retain(|id| members >> id.0 & 1 == 1);
            if let Some(command) = self.proposal_after_promises(&quorum) {
                proposals.insert(quorum, command);
            }
        }
        proposals
    }

    fn proposal_after_promises(&self, quorum: &[AcceptorId]) -> Option<CommandId> {
        let mut run = self.clone();
        for promise in run.run_elections_until_promised(quorum)? {
            run.apply(Action::Deliver(promise));
        }
        run.p2a_commands_in_flight(NEW_LEADER).into_values().next()
    }

    /// Returns the acceptors that have accepted each pvalue.
    fn voters_by_pvalue(&self) -> BTreeMap<PValue, Vec<AcceptorId>> {
        let mut votes = BTreeMap::<_, Vec<_>>::new();
        for id in self.setup.cluster.acceptors() {
            for pvalue in &self.acceptor(id).accepted {
                votes.entry(*pvalue).or_default().push(id);
            }
        }
        votes
    }

    /// Returns `true` if the ballot's leader has started phase 1 for it or for a higher ballot.
    fn leader_has_reached_ballot(&self, ballot: Ballot) -> bool {
        let leader = self.world.leader(ballot.leader);
        leader.is_none_or(|leader| leader.state.has_scouted && leader.state.ballot_num >= ballot)
    }

    /// Returns `true` if delivering `request` has the same effect in all textbook variants of
    /// Paxos.
    ///
    /// They differ on whether an acceptor accepts a ballot above its promise, and on whether a
    /// scout gives up after a rejection.
    fn is_delivery_variant_independent(&self, request: &Envelope) -> bool {
        let promise = self.compare_promise_to_request(request);
        match request.message {
            Message::P1a { ballot } => promise.is_lt() || !self.has_scout_for(ballot),
            _ => promise.is_ge(),
        }
    }

    fn has_scout_for(&self, ballot: Ballot) -> bool {
        let leader = self.world.leader(ballot.leader);
        leader.is_some_and(|leader| leader.state.scouts.contains_key(&ballot))
    }
}
