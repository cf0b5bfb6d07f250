//! What may still happen in a cluster if nothing else fails and nothing is repaired.
//!
//! When in doubt, the `may_*` methods return `true`, so only a result of `false` is certain.
//!
//! A slot is *open* until a decision has been sent for it. A leader's *rivals* are the other
//! leaders. A leader is *campaigning* while it is in phase 1 and has not been preempted, and *idle*
//! if it has begun no election since it last started.

use itertools::{Itertools, chain};

use crate::engine::protocol::{
    AcceptorId, Ballot, Bug, Configuration, Leader, LeaderId, Message, OnPreempted, PValue, Phase,
    ProcessId, QuorumTally, Slot,
};
use crate::engine::sim::{Clock, Envelope, History, State, World};

/// Queries about the possible futures of one state. Only timed mode has a `clock`.
pub(super) struct PossibleFutures<'a> {
    pub(super) world: &'a World,
    history: &'a History,
    clock: Option<&'a Clock>,
    /// The first slot that no replica has performed.
    slot_out: Slot,
    /// The configurations (sets of acceptors) that are or will be in use: the one for `slot_out`,
    /// and one for each reconfiguration that is decided but not yet in effect.
    pub(super) configurations: Vec<Configuration>,
}

impl<'a> PossibleFutures<'a> {
    pub(super) fn new(state: &'a State, clock: Option<&'a Clock>) -> Self {
        let (world, history) = (&state.world, state.history());
        let (context, replica) = (world.context(), world.most_advanced_replica());
        let mut configurations = world.current_and_upcoming_configurations();
        for slot in history.used_slots_in(replica.slot_out..=Slot(u32::MAX)) {
            let decided = history.decided_commands_in_slot(slot);
            let first_decided_here =
                decided.filter(|&command| replica.earlier_slot_deciding(slot, command).is_none());
            configurations.extend(
                first_decided_here
                    .filter_map(|command| context.configuration_installed_by(slot, command)),
            );
        }
        Self { world, history, clock, slot_out: replica.slot_out, configurations }
    }

    /// Returns the configurations that clients have requested but no replica has installed yet.
    /// Their slots are not known, so only their acceptors are meaningful.
    pub(super) fn requested_configurations(&self) -> impl Iterator<Item = Configuration> {
        let replica = self.world.most_advanced_replica();
        let context = self.world.context();
        // Look at all reconfigurations that were ever submitted, and not at the clients' pending
        // requests. A client that crashes forgets its request, but a replica may still propose it.
        context.reconfigurations().iter().filter_map(move |&command| {
            let configuration = context.configuration_installed_by(self.slot_out, command)?;
            replica.earlier_slot_deciding(self.slot_out, command).is_none().then_some(configuration)
        })
    }

    pub(super) fn loss_percent(&self) -> u8 {
        self.clock.map_or(0, |clock| clock.settings().loss_percent)
    }

    pub(super) fn running_leaders(&self) -> impl Iterator<Item = &'a Leader> + Clone {
        self.world.leaders().iter().filter(|process| process.up).map(|process| &*process.state)
    }

    pub(super) fn undecided_proposals(&self, leader: &Leader) -> impl Iterator<Item = PValue> {
        let ballot = leader.ballot_num;
        leader
            .proposals
            .range(self.slot_out..)
            .map(move |(&slot, &command)| PValue { slot, ballot, command })
            .filter(|pvalue| self.is_open(pvalue.slot))
    }

    /// Returns the first open slot for which a running leader has a proposal.
    pub(super) fn first_open_slot(&self) -> Option<Slot> {
        self.running_leaders()
            .filter_map(|leader| self.undecided_proposals(leader).next())
            .map(|pvalue| pvalue.slot)
            .min()
    }

    pub(super) fn has_adopted_or_preempted_in_flight(&self, leader: &Leader) -> bool {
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
        world
            .cluster()
            .processes()
            .filter(move |&from| world.can_send(from, to))
            .flat_map(move |from| world.network().messages_on_link(from, to))
    }
}

// Who will be in charge.
impl PossibleFutures<'_> {
    /// Returns `true` if `leader` is active or in phase 1, and nothing will preempt it.
    pub(super) fn stays_in_charge(&self, leader: &Leader) -> bool {
        let is_threat = |rival| {
            self.can_be_preempted_by(leader, rival) && self.may_start_election_unprovoked(rival)
        };
        leader.is_active_or_campaigning()
            && self.potential_preemptors(leader).next().is_none()
            && !self.running_leaders().any(is_threat)
    }

    /// Returns `true` if the p1a of `rival` can get to an acceptor that `leader` hears from.
    pub(super) fn can_be_preempted_by(&self, leader: &Leader, rival: &Leader) -> bool {
        let hears_rival =
            |acceptor: AcceptorId| self.world.can_send(rival.id.into(), acceptor.into());
        rival.id != leader.id && self.acceptors_heard_by(leader).any(hears_rival)
    }

    /// Returns `true` if `leader` would stay passive for as long as `rival` is in charge.
    pub(super) fn defers_to(&self, leader: &Leader, rival: LeaderId) -> bool {
        self.world.context().options.on_preempted == OnPreempted::Wait
            && self.world.can_exchange_messages(leader.id, rival)
            && self
                .clock
                .is_none_or(|clock| clock.would_wait_if_preempted_by(leader.id, rival, self.world))
    }

    /// Returns `true` if `leader` may start an election even if no rival starts a new one first.
    fn may_start_election_unprovoked(&self, leader: &Leader) -> bool {
        let keeps_trusting = |rival| {
            !self.world.leader_state(rival).is_idle()
                && self.clock.is_none_or(|clock| {
                    !clock.may_time_out_despite_pongs(leader.id, rival, self.world)
                })
        };
        let leads_or_trusts_rival = leader.is_active_or_campaigning()
            || self.world.monitored_leader_that_replies(leader.id).is_some_and(keeps_trusting);
        let would_wait_for = |rival| self.defers_to(leader, rival) && keeps_trusting(rival);
        let may_be_preempted = !leader.is_idle() || self.has_adopted_or_preempted_in_flight(leader);
        !leads_or_trusts_rival
            || may_be_preempted && !self.potential_preemptors(leader).all(would_wait_for)
    }

    /// Returns the owners of the existing ballots that may preempt `leader`.
    fn potential_preemptors(&self, leader: &Leader) -> impl Iterator<Item = LeaderId> {
        let acceptors = || self.acceptors_heard_by(leader);
        let promised = acceptors().filter_map(|acceptor| self.world.promised_ballot(acceptor));
        let messages =
            chain(self.inbox(leader.id), acceptors().flat_map(|acceptor| self.inbox(acceptor)));
        let in_flight = messages
            .filter(|envelope| {
                !matches!(envelope.message, Message::Ping { .. } | Message::Pong { .. })
            })
            .filter_map(|envelope| envelope.message.ballot());
        let rival_ballots = self
            .running_leaders()
            .filter(|rival| !rival.is_idle() && self.can_be_preempted_by(leader, rival))
            .map(|rival| rival.ballot_num);
        let known_preemption = leader.preempted_by.filter(|_| !leader.active);
        chain!(promised, in_flight, rival_ballots)
            .filter(move |&ballot| ballot > known_preemption.unwrap_or(leader.ballot_num))
            .map(|ballot| ballot.leader)
            .unique()
    }

    fn acceptors_heard_by(&self, leader: &Leader) -> impl Iterator<Item = AcceptorId> {
        self.world.cluster().acceptors().filter(|&acceptor| {
            self.world.is_up(acceptor.into())
                && self.world.can_send(acceptor.into(), leader.id.into())
        })
    }
}

// What can still be decided.
impl<'a> PossibleFutures<'a> {
    /// Returns `false` if a new command can't be decided under any order of messages and timers.
    pub(super) fn may_decide_new_command(&self) -> bool {
        // A reconfiguration that is still in phase 2 may bring in acceptors that are reachable.
        let context = self.world.context();
        let reconfigures =
            |pvalue: &PValue| context.reconfiguration_acceptors(pvalue.command).is_some();
        let may_decide = |leader| {
            self.may_lead(leader) && self.may_get_new_command(leader)
                || self.finishable_pvalues(leader).any(reconfigures)
        };
        self.loss_percent() < 100 && self.running_leaders().any(may_decide)
    }

    pub(super) fn may_finish_open_slot(&self) -> bool {
        let may_finish = |leader| {
            self.may_lead(leader) && self.may_propose_in_open_slot(leader)
                || self.finishable_pvalues(leader).next().is_some()
        };
        self.loss_percent() < 100 && self.running_leaders().any(may_finish)
    }

    /// Returns the pvalue of each commander of `leader` that may still decide an open slot.
    fn finishable_pvalues(&self, leader: &'a Leader) -> impl Iterator<Item = &'a PValue> {
        leader.commanders.iter().filter_map(|(pvalue, commander)| {
            let quorum = commander.quorum(self.world.context());
            let may_finish = self.is_open(pvalue.slot)
                && self.may_collect_enough_replies(
                    leader,
                    quorum,
                    pvalue.ballot,
                    Some(pvalue.slot),
                );
            may_finish.then_some(pvalue)
        })
    }

    /// Returns `true` if `leader` has a proposal for an open slot, or may get one from a replica or
    /// in a `p1b`.
    fn may_propose_in_open_slot(&self, leader: &Leader) -> bool {
        let reachable_replicas = self
            .world
            .replicas()
            .iter()
            .map(|process| &process.state)
            .filter(|replica| self.world.can_exchange_messages(replica.id, leader.id));
        let mut slots =
            reachable_replicas.flat_map(|replica| replica.proposals.keys().copied()).collect_vec();
        if !(leader.active && self.stays_in_charge(leader)) {
            slots.extend(self.history.used_slots_in(self.slot_out..=Slot(u32::MAX)));
        }
        self.undecided_proposals(leader).next().is_some()
            || slots.iter().any(|slot| self.is_open(*slot))
    }

    /// Returns `true` if `leader` may still get the replies that `quorum` lacks in `ballot`.
    /// `quorum` is the tally of the commander for `slot`, or of the scout if `slot` is `None`.
    fn may_collect_enough_replies(
        &self,
        leader: &Leader,
        quorum: QuorumTally,
        ballot: Ballot,
        slot: Option<Slot>,
    ) -> bool {
        let replies = self.inbox(leader.id).filter(|envelope| {
            envelope.message.request_ballot() == Some(ballot) && envelope.message.slot() == slot
        });
        let senders = replies.map(|envelope| envelope.from).collect_vec();
        let silent = quorum.waitfor().filter(|acceptor| {
            !senders.contains(&acceptor.into())
                && !self.world.can_exchange_messages(leader.id, acceptor)
        });
        quorum.with_replies_from_all_except(silent).is_reached()
    }

    /// Returns `true` if `leader` is or may become active, and is connected to a phase 2 quorum.
    fn may_lead(&self, leader: &Leader) -> bool {
        let (world, ballot) = (self.world, leader.ballot_num);
        // With this bug, a reply that is already in flight can count as a vote for a new command,
        // even if its sender is down.
        if world.context().options.has_bug(Bug::StaleP2b)
            && self.inbox(leader.id).any(|envelope| matches!(envelope.message, Message::P2b { .. }))
        {
            return true;
        }
        // With this bug, the repeated replies of a single acceptor add up to a quorum.
        if world.context().options.has_bug(Bug::CountDuplicates) {
            return self.acceptors_heard_by(leader).next().is_some();
        }
        // With this bug, a replica that has yet to perform a reconfiguration still proposes to the
        // old acceptors, which may decide a new command.
        let first_slot = world.current_configuration().first_slot();
        if world.context().options.has_bug(Bug::ReconfigureAtOnce)
            && world.replicas().iter().any(|replica| replica.state.slot_out < first_slot)
        {
            return true;
        }
        let is_connected_to_quorum = |phase| {
            self.configurations
                .iter()
                .any(|&configuration| world.can_reach_quorum_of(leader.id, configuration, phase))
        };
        if !is_connected_to_quorum(Phase::Two) {
            return false;
        }
        // With this bug, a reply to an earlier ballot counts as a promise.
        let may_use_stale_reply = world.context().options.has_bug(Bug::StaleP1b)
            && self.has_p1b_from_unreachable_acceptor(leader);
        let may_complete_phase_1 = is_connected_to_quorum(Phase::One) || may_use_stale_reply;
        let scout = leader.scouts.get(&ballot);
        leader.active
            || self.has_adopted_or_preempted_in_flight(leader)
            || scout.is_some_and(|scout| {
                self.may_collect_enough_replies(leader, scout.quorum(world.context()), ballot, None)
            })
            || may_complete_phase_1
                && (scout.is_some() || self.may_start_election_unprovoked(leader))
    }

    /// Returns `true` if a `p1b` can still reach `leader` although its sender couldn't answer a new
    /// `p1a`.
    fn has_p1b_from_unreachable_acceptor(&self, leader: &Leader) -> bool {
        self.inbox(leader.id).any(|envelope| {
            matches!(envelope.message, Message::P1b { .. })
                && !self.world.can_exchange_messages(leader.id, envelope.from)
        })
    }

    /// Returns `true` if a new command may get to `leader`, from a replica or in a `p1b`.
    fn may_get_new_command(&self, leader: &Leader) -> bool {
        if self.has_path_from_client(leader) {
            return true;
        }
        if leader.active && leader.scouts.is_empty() && self.stays_in_charge(leader) {
            return false;
        }
        // Phase 1 can report a command that a rival has proposed. That rival may in turn have
        // learned the command in its own phase 1, from a third leader.
        let preemptors_of = |leader| {
            self.running_leaders().filter(move |rival| self.can_be_preempted_by(leader, rival))
        };
        let mut sources =
            preemptors_of(leader).flat_map(|rival| chain([rival], preemptors_of(rival)));
        sources.any(|source| self.has_path_from_client(source))
    }

    /// Returns `true` if a request can get from a client to a replica, and the replica's proposal
    /// can get to `leader`.
    fn has_path_from_client(&self, leader: &Leader) -> bool {
        let world = self.world;
        let hears_client = |replica: ProcessId| {
            world
                .cluster()
                .clients()
                .map(ProcessId::from)
                .any(|client| world.is_up(client) && world.can_send(client, replica))
        };
        world
            .cluster()
            .replicas()
            .map(ProcessId::from)
            .any(|replica| hears_client(replica) && world.can_send(replica, leader.id.into()))
    }
}
