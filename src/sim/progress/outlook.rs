//! What may still happen in a cluster that is left alone. "May" errs on the side of yes.

use itertools::{Itertools, chain};

use crate::protocol::{
    AcceptorId, Ballot, Bug, Configuration, Leader, LeaderId, Message, OnPreempted, PValue, Phase,
    ProcessId, Quorum, Replica, Slot,
};
use crate::sim::{Clock, Envelope, History, State, World};

/// A state, with the clock that drives its timers.
pub(super) struct Outlook<'a> {
    pub(super) world: &'a World,
    history: &'a History,
    clock: Option<&'a Clock>,
    /// The first slot that no replica has performed.
    slot_out: Slot,
    /// The configuration of that slot, and the later ones that have been decided.
    pub(super) configurations: Vec<Configuration>,
}

impl<'a> Outlook<'a> {
    pub(super) fn new(state: &'a State, clock: Option<&'a Clock>) -> Self {
        let (world, history) = (&state.world, state.history());
        let (context, replica) = (world.context(), world.most_advanced_replica());
        let mut configurations = world.configurations_in_use();
        for slot in history.used_slots_in(replica.slot_out..=Slot(u32::MAX)) {
            let decided = history.decided_commands_in_slot(slot);
            let new = decided.filter(|&it| replica.earlier_slot_deciding(slot, it).is_none());
            configurations
                .extend(new.filter_map(|it| context.configuration_installed_by(slot, it)));
        }
        Self {
            world,
            history,
            clock,
            slot_out: replica.slot_out,
            configurations,
        }
    }

    pub(super) fn loss_percent(&self) -> u8 {
        self.clock.map_or(0, |clock| clock.settings().loss_percent)
    }

    pub(super) fn running_leaders(&self) -> impl Iterator<Item = &'a Leader> + Clone {
        let running = self.world.leaders().iter().filter(|node| node.up);
        running.map(|node| &*node.state)
    }

    /// Returns the proposals of `leader` for slots that have not been decided.
    pub(super) fn open_proposals(&self, leader: &Leader) -> impl Iterator<Item = PValue> {
        let ballot = leader.ballot_num;
        let proposals = leader.proposals.range(self.slot_out..);
        proposals
            .map(move |(&slot, &command)| PValue {
                slot,
                ballot,
                command,
            })
            .filter(|pvalue| self.is_open(pvalue.slot))
    }

    pub(super) fn is_command_waiting(&self) -> bool {
        self.running_leaders()
            .any(|leader| self.open_proposals(leader).next().is_some())
    }

    /// Returns `true` if a scout or commander has exited, and `leader` has yet to hear why.
    pub(super) fn has_pending_report(&self, leader: &Leader) -> bool {
        self.world
            .network()
            .find_on_link(leader.id, leader.id, Message::is_leader_internal)
            .is_some()
    }

    fn is_open(&self, slot: Slot) -> bool {
        self.history.decided_commands_in_slot(slot).next().is_none()
    }

    /// Returns the deliverable messages for `process`.
    fn inbox(&self, process: impl Into<ProcessId>) -> impl Iterator<Item = &'a Envelope> {
        let (world, to) = (self.world, process.into());
        let senders = world.cluster().processes();
        senders
            .filter(move |&from| world.can_send(from, to))
            .flat_map(move |from| world.network().messages_on_link(from, to))
    }
}

// Who will be in charge.
impl Outlook<'_> {
    /// Returns `true` if `leader` is active or in phase 1, and nothing will preempt it.
    pub(super) fn stays_in_charge(&self, leader: &Leader) -> bool {
        let is_threat = |rival| self.shares_acceptor(leader, rival) && self.may_run(rival);
        leader.is_active_or_campaigning()
            && self.preemptors(leader).next().is_none()
            && !self.running_leaders().any(is_threat)
    }

    /// Returns `true` if the p1a of `rival` can get to an acceptor that `leader` hears from.
    pub(super) fn shares_acceptor(&self, leader: &Leader, rival: &Leader) -> bool {
        let hears_rival = |it: AcceptorId| self.world.can_send(rival.id.into(), it.into());
        rival.id != leader.id && self.acceptors_heard_by(leader).any(hears_rival)
    }

    /// Returns `true` if `leader` would stay passive for as long as `rival` is in charge.
    pub(super) fn defers_to(&self, leader: &Leader, rival: LeaderId) -> bool {
        self.world.context().options.on_preempted == OnPreempted::Wait
            && self.world.can_reach(leader.id, rival)
            && self
                .clock
                .is_none_or(|clock| clock.waits_for_pongs(leader.id, rival, self.world))
    }

    /// Returns `true` if `leader` may start an election, even if no other leader starts one first.
    fn may_run(&self, leader: &Leader) -> bool {
        let keeps_trusting = |rival| {
            !self.world.leader_state(rival).is_idle()
                && self
                    .clock
                    .is_none_or(|it| !it.may_miss_pongs(leader.id, rival, self.world))
        };
        let is_content = leader.is_active_or_campaigning()
            || self
                .world
                .answering_rival(leader.id)
                .is_some_and(keeps_trusting);
        let is_deferred_to = |rival| self.defers_to(leader, rival) && keeps_trusting(rival);
        let may_be_preempted = !leader.is_idle() || self.has_pending_report(leader);
        !is_content || may_be_preempted && !self.preemptors(leader).all(is_deferred_to)
    }

    /// Returns the owners of the existing ballots that may preempt `leader`.
    fn preemptors(&self, leader: &Leader) -> impl Iterator<Item = LeaderId> {
        let acceptors = || self.acceptors_heard_by(leader);
        let promised = acceptors().filter_map(|it| self.world.promised_ballot(it));
        let messages = chain(
            self.inbox(leader.id),
            acceptors().flat_map(|it| self.inbox(it)),
        );
        let in_flight = messages
            .filter(|it| !matches!(it.message, Message::Ping { .. } | Message::Pong { .. }))
            .filter_map(|it| it.message.ballot());
        let resent = self
            .running_leaders()
            .filter(|rival| !rival.is_idle() && self.shares_acceptor(leader, rival))
            .map(|rival| rival.ballot_num);
        let known = leader.preempted_by.filter(|_| !leader.active);
        chain!(promised, in_flight, resent)
            .filter(move |&ballot| ballot > known.unwrap_or(leader.ballot_num))
            .map(|ballot| ballot.leader)
            .unique()
    }

    fn acceptors_heard_by(&self, leader: &Leader) -> impl Iterator<Item = AcceptorId> {
        let acceptors = self.world.cluster().acceptors();
        acceptors.filter(|&it| {
            self.world.is_up(it.into()) && self.world.can_send(it.into(), leader.id.into())
        })
    }
}

// Whether anything can still be decided.
impl Outlook<'_> {
    /// Returns `false` if no order of messages and timers leads to the decision of another slot.
    pub(super) fn may_decide(&self) -> bool {
        self.running_leaders().any(|leader| {
            self.may_finish_commander(leader) || self.may_lead(leader) && self.may_get_work(leader)
        })
    }

    fn may_finish_commander(&self, leader: &Leader) -> bool {
        let commanders = leader.commanders.iter();
        let mut open = commanders.filter(|(pvalue, _)| self.is_open(pvalue.slot));
        open.any(|(pvalue, commander)| {
            let quorum = commander.quorum(self.world.context());
            self.may_complete(leader, quorum, pvalue.ballot, Some(pvalue.slot))
        })
    }

    /// Returns `true` if the scout for `ballot`, or its commander for `slot`, may reach `quorum`.
    fn may_complete(
        &self,
        leader: &Leader,
        quorum: Quorum,
        ballot: Ballot,
        slot: Option<Slot>,
    ) -> bool {
        let replies = self.inbox(leader.id).filter(|envelope| {
            envelope.message.request_ballot() == Some(ballot) && envelope.message.slot() == slot
        });
        let senders = replies.map(|envelope| envelope.from).collect_vec();
        let silent = quorum.waitfor().filter(|acceptor| {
            !senders.contains(&acceptor.into()) && !self.world.can_reach(leader.id, acceptor)
        });
        // The duplicates of any one reply then stand in for all the others.
        let miscounts = self.world.context().options.has_bug(Bug::CountDuplicates);
        quorum.waiting_for(silent).is_reached()
            || miscounts
                && (!senders.is_empty() || self.acceptors_heard_by(leader).next().is_some())
    }

    /// Returns `true` if `leader` may be active at some time, with a quorum for phase 2.
    fn may_lead(&self, leader: &Leader) -> bool {
        let (world, ballot) = (self.world, leader.ballot_num);
        let reaches = |phase| {
            let mut configurations = self.configurations.iter();
            configurations.any(|&it| world.can_reach_quorum_of(leader.id, it, phase))
        };
        if !reaches(Phase::Two) {
            return false;
        }
        let scout = leader.scouts.get(&ballot);
        leader.active
            || self.has_pending_report(leader)
            || scout.is_some_and(|it| {
                self.may_complete(leader, it.quorum(world.context()), ballot, None)
            })
            || reaches(Phase::One) && (scout.is_some() || self.may_run(leader))
    }

    /// Returns `true` if `leader` has or may get a proposal for a slot that has not been decided.
    fn may_get_work(&self, leader: &Leader) -> bool {
        if self.may_hear_proposal(leader) {
            return true;
        }
        if leader.active && leader.scouts.is_empty() && self.stays_in_charge(leader) {
            return false;
        }
        // Phase 1 reports the votes for the proposals of other leaders.
        let used_slots = self.history.used_slots_in(self.slot_out..=Slot(u32::MAX));
        used_slots
            .into_iter()
            .any(|it| self.is_open(it) && self.may_report_vote(leader, it))
            || self
                .running_leaders()
                .any(|rival| self.shares_acceptor(leader, rival) && self.may_hear_proposal(rival))
    }

    fn may_report_vote(&self, leader: &Leader, slot: Slot) -> bool {
        let mut messages = self
            .acceptors_heard_by(leader)
            .flat_map(|it| self.inbox(it));
        let may_reply = |voter: AcceptorId| {
            self.world.can_reach(leader.id, voter) || self.inbox(leader.id).next().is_some()
        };
        let mut votes = self.history.votes_in_slot(slot);
        votes.any(|(_, voters)| voters.iter().any(may_reply))
            || messages.any(|it| it.message.slot() == Some(slot))
    }

    fn may_hear_proposal(&self, leader: &Leader) -> bool {
        let is_proposal = |envelope: &Envelope| matches!(envelope.message, Message::Propose { slot, .. } if self.is_open(slot));
        let running = self.world.replicas().iter().filter(|node| node.up);
        let mut replicas = running.map(|node| &node.state);
        self.open_proposals(leader).next().is_some()
            || self.inbox(leader.id).any(is_proposal)
            || replicas.any(|it| {
                self.world.can_send(it.id.into(), leader.id.into()) && self.may_propose(it)
            })
    }

    fn may_propose(&self, replica: &Replica) -> bool {
        let mut clients = self.world.cluster().clients().map(ProcessId::from);
        !replica.proposals.is_empty()
            || !replica.requests.is_empty()
            || self
                .inbox(replica.id)
                .any(|it| matches!(it.message, Message::Request { .. }))
            || clients.any(|it| self.world.is_up(it) && self.world.can_send(it, replica.id.into()))
    }
}
