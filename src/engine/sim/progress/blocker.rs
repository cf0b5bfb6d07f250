//! Finds what may keep a new command from being decided, including risks that depend on unlucky
//! timing.
//!
//! A new command needs a running leader, quorums that the leader can reach, a replica that can
//! reach the leader, and a client that can reach the replica.

use itertools::{Itertools, iproduct};

use super::possibilities::PossibleFutures;
use crate::engine::protocol::{
    AcceptorId, Bug, Configuration, Leader, LeaderId, OnLowerP2b, PValue, Phase, QuorumTally,
    Replica, ReplicaId, Slot, StableField,
};
use crate::engine::sim::World;

/// A reason why a command might not be decided if a client submitted it now or later.
///
/// A blocker can exist even in an idle cluster. For why work in progress is stuck, see
/// [`WaitForReply`](crate::engine::sim::WaitForReply).
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum NewCommandBlocker {
    /// The network loses this percentage of all messages.
    Loss(u8),
    /// Every leader is down.
    NoLeader,
    /// This leader can't complete this phase. The tally shows the best case, in which every
    /// acceptor that the leader can reach has replied.
    NoQuorum(LeaderId, Phase, QuorumTally),
    /// This leader can reach enough acceptors, but can't reach a replica.
    NoReplica(LeaderId),
    /// This replica lacks old decisions, and can't reach any replica that has them. Their slots
    /// were garbage collected or belong to an earlier configuration.
    ReplicaBehind(ReplicaId),
    /// This replica could get a command decided, but can't reach a client.
    NoClient(ReplicaId),
    /// This leader is active, but its commander for this slot has exited without a decision.
    CommanderExited(LeaderId, Slot),
    /// A quorum for this slot needs this acceptor, but a bug keeps the acceptor from changing its
    /// vote.
    VoteRefused(AcceptorId, Slot),
    /// The first leader could get a command decided, but won't take over as long as the second
    /// leader replies to its pings. The third field says what blocks the second leader.
    DefersToBlockedLeader(LeaderId, LeaderId, Box<Self>),
    /// These leaders may keep preempting each other.
    CompetingLeaders(LeaderId, LeaderId),
    /// A rule that progress depends on is turned off. The cause is a bug, a field that is missing
    /// from stable storage, or the option `lower_p2b: exit`, which makes a commander exit when a
    /// `p2b` has a lower ballot.
    LivenessRuleDisabled,
}

impl NewCommandBlocker {
    /// Returns the blocker to report. If all leaders are blocked, picks the blocker of the leader
    /// that comes closest to deciding.
    ///
    /// Returns `None` if every leader that may end up in charge can get a new command decided.
    pub(super) fn find(futures: &PossibleFutures<'_>) -> Option<Self> {
        let loss = futures.loss_percent();
        if loss == 100 {
            return Some(Self::Loss(100));
        }
        let (unblocked, blocked): (Vec<_>, Vec<_>) = futures
            .running_leaders()
            .map(|leader| match check_leader(futures, leader) {
                Ok(()) => Ok(leader),
                Err(blocker) => Err((leader, blocker)),
            })
            .partition_result();
        if unblocked.is_empty() {
            let least_blocked = blocked.into_iter().rev().max_by_key(|(leader, blocker)| {
                let ballot = leader.is_active_or_campaigning().then_some(leader.ballot_num);
                (blocker.closeness_to_deciding(), ballot)
            });
            return Some(least_blocked.map_or(Self::NoLeader, |(_, blocker)| blocker));
        }
        let deferral_risk = iproduct!(&unblocked, &blocked)
            .filter(|(leader, (rival, _))| futures.world.can_exchange_messages(leader.id, rival.id))
            // Prefer to blame a rival that answers the leader's pings. A rival that has just
            // restarted ignores them.
            .max_by_key(|(leader, (rival, _))| {
                (answers_pings_of(futures.world, rival, leader), rival.is_active_or_campaigning())
            })
            .map(|(leader, (rival, why))| {
                Self::DefersToBlockedLeader(leader.id, rival.id, why.clone().into())
            });
        let duel_risk = iproduct!(&unblocked, futures.running_leaders())
            .find(|(leader, rival)| {
                futures.can_be_preempted_by(leader, rival) && !futures.defers_to(rival, leader.id)
            })
            .map(|(leader, rival)| Self::CompetingLeaders(leader.id, rival.id));
        let has_stable_leader = || unblocked.iter().any(|leader| futures.stays_in_charge(leader));
        let risk = deferral_risk.or(duel_risk).filter(|_| !has_stable_leader());
        risk.or(is_liveness_rule_disabled(futures.world).then_some(Self::LivenessRuleDisabled))
            .or((loss > 0).then_some(Self::Loss(loss)))
    }

    /// Returns `true` if a stall would take bad luck: an unfortunate order of messages, or lost
    /// messages.
    pub(crate) const fn is_matter_of_luck(&self) -> bool {
        matches!(self, Self::CompetingLeaders(..) | Self::LivenessRuleDisabled | Self::Loss(..100))
    }

    /// Returns the slot at which the log has stopped, although later slots may still be decided.
    pub fn stalled_slot(&self) -> Option<Slot> {
        match self {
            Self::CommanderExited(_, slot) | Self::VoteRefused(_, slot) => Some(*slot),
            Self::DefersToBlockedLeader(.., cause) => cause.stalled_slot(),
            Self::Loss(_)
            | Self::NoLeader
            | Self::NoQuorum(..)
            | Self::NoReplica(_)
            | Self::ReplicaBehind(_)
            | Self::NoClient(_)
            | Self::CompetingLeaders(..)
            | Self::LivenessRuleDisabled => None,
        }
    }

    /// Returns a rank for this blocker. The more of a new command's requirements are met, the
    /// higher the rank.
    const fn closeness_to_deciding(&self) -> u8 {
        match self {
            Self::Loss(_) | Self::NoLeader => 0,
            Self::NoQuorum(_, Phase::Two, _) => 1,
            Self::NoQuorum(_, Phase::One, _) => 2,
            Self::NoReplica(_) => 3,
            Self::ReplicaBehind(_) | Self::NoClient(_) => 4,
            Self::CommanderExited(..)
            | Self::VoteRefused(..)
            | Self::DefersToBlockedLeader(..)
            | Self::CompetingLeaders(..)
            | Self::LivenessRuleDisabled => 5,
        }
    }
}

/// Returns `true` if `leader` pings `rival`, and `rival` replies to the pings that reach it.
fn answers_pings_of(world: &World, rival: &Leader, leader: &Leader) -> bool {
    let monitored = leader.monitored_ballots(world.context());
    !rival.is_idle() && monitored.iter().any(|ballot| ballot.leader == rival.id)
}

fn is_liveness_rule_disabled(world: &World) -> bool {
    let options = &world.context().options;
    let is_liveness_bug = |bug: &Bug| bug.violated_invariants().is_empty();
    // With `NoTiebreak`, every ballot names `L0`, so a preempted leader may ping the wrong rival.
    // A leader that forgets its `ballot_num` may be preempted by its own earlier ballot, and then
    // answers its own pings forever.
    options.lower_p2b == OnLowerP2b::Exit
        || options.has_bug(Bug::NoTiebreak)
        || !options.survives_crash(StableField::LeaderBallotNum)
        || options.bugs.iter().any(is_liveness_bug)
}

/// Checks that `leader` could get a new command decided if it were in charge.
fn check_leader(futures: &PossibleFutures<'_>, leader: &Leader) -> Result<(), NewCommandBlocker> {
    let world = futures.world;
    for &configuration in &futures.configurations {
        check_quorums(futures, leader, configuration)?;
    }
    world
        .cluster()
        .replicas()
        .filter(|&replica| world.can_exchange_messages(replica, leader.id))
        .map(|replica| check_replica(world, world.replica_state(replica)))
        .find_or_first(Result::is_ok)
        .unwrap_or(Err(NewCommandBlocker::NoReplica(leader.id)))?;
    futures
        .undecided_proposals(leader)
        .try_for_each(|pvalue| check_proposal(futures, leader, pvalue))?;
    // A pending reconfiguration may be decided before the new command, so the leader must also be
    // able to reach the new acceptors.
    futures
        .requested_configurations()
        .try_for_each(|configuration| check_quorums(futures, leader, configuration))
}

/// Checks that `leader` can reach enough acceptors of `configuration`.
fn check_quorums(
    futures: &PossibleFutures<'_>,
    leader: &Leader,
    configuration: Configuration,
) -> Result<(), NewCommandBlocker> {
    let world = futures.world;
    let [promises, votes] = [Phase::One, Phase::Two]
        .map(|phase| world.tally_reachable_acceptors(leader.id, configuration, phase));
    if !votes.is_reached() {
        return Err(NewCommandBlocker::NoQuorum(leader.id, Phase::Two, votes));
    }
    // Phase 1 may need more acceptors than phase 2 (flexible quorums). A leader that is already
    // active needs no phase 1 quorum, as long as nothing preempts it.
    let is_adopted = leader.active_configurations().contains(&configuration);
    if !(promises.is_reached() || is_adopted && futures.stays_in_charge(leader)) {
        return Err(NewCommandBlocker::NoQuorum(leader.id, Phase::One, promises));
    }
    Ok(())
}

/// Checks that `replica` can catch up with the log and can reach a client.
fn check_replica(world: &World, replica: &Replica) -> Result<(), NewCommandBlocker> {
    // No leader repeats phase 2 for a slot that was garbage collected, and the acceptors of an
    // earlier configuration may be gone for good. So assume that the decisions of those slots must
    // come from a replica, unless `replica` already has them.
    let leader_gc_slots = world.leaders().iter().map(|leader| leader.state.gc_slot);
    let acceptor_gc_slots = world.acceptors().iter().map(|acceptor| acceptor.state.gc_slot);
    let first_slot = world.current_configuration().first_slot();
    let first_slot_leaders_can_repeat =
        leader_gc_slots.chain(acceptor_gc_slots).fold(first_slot, Slot::max);
    // `peer` may be `replica` itself.
    let can_catch_up = world.replicas().iter().any(|peer| {
        peer.state.slot_out >= first_slot_leaders_can_repeat
            && world.can_exchange_messages(replica.id, peer.state.id)
    });
    if !can_catch_up {
        return Err(NewCommandBlocker::ReplicaBehind(replica.id));
    }
    if !world.cluster().clients().any(|client| world.can_exchange_messages(client, replica.id)) {
        return Err(NewCommandBlocker::NoClient(replica.id));
    }
    // In this case, the replica has lost `slot_out` in a crash but kept `decisions`. It performs
    // the kept decisions only when a new decision arrives. Until then, they may fill its window and
    // keep it from proposing.
    if replica.decisions.contains_key(&replica.slot_out) {
        return Err(NewCommandBlocker::LivenessRuleDisabled);
    }
    Ok(())
}

/// Checks that `leader` can get a decision for the slot of its proposal `pvalue`.
fn check_proposal(
    futures: &PossibleFutures<'_>,
    leader: &Leader,
    pvalue: PValue,
) -> Result<(), NewCommandBlocker> {
    let world = futures.world;
    let (context, slot) = (world.context(), pvalue.slot);
    let Some(configuration) = leader.phase2_configuration(context, slot) else {
        return Ok(());
    };
    // A missing commander doesn't matter if the leader is about to handle an `adopted`, which
    // spawns commanders, or a `preempted`, which may end its ballot.
    if leader.active
        && !leader.commanders.contains_key(&pvalue)
        && !futures.has_adopted_or_preempted_in_flight(leader)
    {
        return Err(NewCommandBlocker::CommanderExited(leader.id, slot));
    }
    if !context.options.has_bug(Bug::KeepFirstAccepted) {
        return Ok(());
    }
    let tally = world.tally_reachable_acceptors(leader.id, configuration, Phase::Two);
    let votes_of =
        |acceptor| world.acceptor_state(acceptor).accepted.range(PValue::range_for_slot(slot));
    // A leader that has yet to be elected will propose what `pmax` finds.
    let highest_vote = tally.replies().iter().flat_map(votes_of).max_by_key(|vote| vote.ballot);
    let command = highest_vote.filter(|_| !leader.active).unwrap_or(&pvalue).command;
    let refusing_acceptors =
        tally.replies().filter(|acceptor| votes_of(acceptor).any(|vote| vote.command != command));
    match refusing_acceptors.iter().next() {
        Some(acceptor) if tally.replies().count() - refusing_acceptors.count() < tally.size() => {
            Err(NewCommandBlocker::VoteRefused(acceptor, slot))
        }
        Some(_) | None => Ok(()),
    }
}
