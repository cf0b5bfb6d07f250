//! Picks a retransmission timer to fire in a run without a clock.
//!
//! The timers are those of timed mode, and they do the same things. But a run without a clock has
//! no "later", and each futile retry would cost the user key presses. So these rules look at the
//! whole cluster, only to skip the retries that can't help. They return `None` if none can.

use crate::protocol::{Leader, LeaderId, P2aRule, Phase, ProcessId, Replica, Slot};
use crate::sim::{Action, World};

/// Returns the leaders that can reach a quorum in both phases.
pub(crate) fn viable_leaders(world: &World) -> impl Iterator<Item = LeaderId> {
    let leaders = world.cluster().leaders();
    leaders.filter(|&leader| can_reach_both_quorums(world, leader))
}

fn can_reach_both_quorums(world: &World, leader: LeaderId) -> bool {
    world.can_reach_quorum(leader, Phase::One) && world.can_reach_quorum(leader, Phase::Two)
}

/// Returns the retry for a scout or commander of `leader`'s current ballot that can still finish.
/// Those of a retired configuration may never do so.
pub(crate) fn leader_retry_action(world: &World, leader: &Leader) -> Option<Action> {
    if !can_reach_both_quorums(world, leader.id) {
        return None;
    }
    let ballot = leader.ballot_num;
    let resend = Action::Resend(leader.id.into());
    if let Some(scout) = leader.scouts.get(&ballot)
        && world.can_reach_quorum_of(leader.id, scout.configuration, Phase::One)
    {
        return Some(resend);
    }
    let mut pvalues = leader.commanders.keys();
    let can_finish = pvalues
        .any(|pvalue| pvalue.ballot == ballot && can_complete_phase2(world, leader, pvalue.slot));
    can_finish.then_some(resend)
}

/// Repeats the p1a of an active leader for an acceptor that would keep rejecting its p2a messages.
pub(super) fn missed_p1a_action(world: &World) -> Option<Action> {
    let context = world.context();
    if context.options.p2a == P2aRule::AtLeast {
        return None;
    }
    let leaders = world.leaders().iter().map(|node| &node.state);
    let mut in_phase2 = leaders.filter(|leader| !leader.proposals.is_empty());
    in_phase2.find_map(|leader| {
        let configurations = leader.active_configurations();
        let mut acceptors = configurations.flat_map(|it| context.acceptors_of(it).iter());
        let behind = acceptors.find(|&id| {
            world.can_reach(leader.id, id) && world.promised_ballot(id) < Some(leader.ballot_num)
        })?;
        Some(Action::ResendP1a(leader.id, behind))
    })
}

/// Returns `true` if the configuration of `slot` has adopted `leader`'s ballot, and a quorum of its
/// acceptors is reachable.
fn can_complete_phase2(world: &World, leader: &Leader, slot: Slot) -> bool {
    let configuration = leader.phase2_configuration(world.context(), slot);
    configuration.is_some_and(|members| world.can_reach_quorum_of(leader.id, members, Phase::Two))
}

/// Returns the retry by which `replica` can learn the decision of its `slot_out`.
pub(super) fn action_to_unblock_replica(world: &World, replica: &Replica) -> Option<Action> {
    if can_learn_next_decision(world, replica) {
        return Some(Action::Resend(replica.id.into()));
    }
    let reachable = viable_leaders(world).filter(|&leader| world.can_reach(replica.id, leader));
    let leader = world.current_leader_among(reachable)?;
    // Only other replicas remember a collected slot, and none of them is within reach.
    if replica.slot_out < leader.gc_slot || has_abandoned_slot(world, leader, replica.slot_out) {
        return None;
    }
    // A replica that lags behind a reconfiguration may be waiting for acceptors that are gone.
    let configuration = replica.configuration_of(world.context(), replica.slot_out)?;
    let can_decide = world.can_reach_quorum_of(leader.id, configuration, Phase::Two);
    can_decide.then_some(Action::Resend(replica.id.into()))
}

/// Returns `true` if the commander of `leader` for `slot` has exited without a decision, although
/// the leader is still active. That takes a bug, or the option `lower_p2b: exit`.
pub(crate) fn has_abandoned_slot(world: &World, leader: &Leader, slot: Slot) -> bool {
    let mut pvalues = leader.commanders.keys();
    leader.active
        && leader.proposals.contains_key(&slot)
        && !leader.decisions.contains_key(&slot)
        && can_complete_phase2(world, leader, slot)
        && !pvalues.any(|pvalue| pvalue.slot == slot && pvalue.ballot == leader.ballot_num)
}

/// Returns `true` if a replica or a leader within reach knows the decision that `replica` waits for.
pub(super) fn can_learn_next_decision(world: &World, replica: &Replica) -> bool {
    let replicas = world.replicas().iter().map(|node| &node.state);
    let replicas = replicas.map(|peer| (ProcessId::from(peer.id), &peer.decisions));
    let leaders = world.leaders().iter().map(|node| &node.state);
    let leaders = leaders.map(|leader| (leader.id.into(), &leader.decisions));
    replicas.chain(leaders).any(|(peer, decisions)| {
        decisions.contains_key(&replica.slot_out) && world.can_reach(replica.id, peer)
    })
}

/// Returns `true` if `replica` has proposed for `slot_out`, or knows a decision beyond it.
pub(crate) fn awaits_decision(replica: &Replica) -> bool {
    let last_decided = replica.decisions.keys().next_back();
    let is_decided = replica.decisions.contains_key(&replica.slot_out);
    !is_decided && (replica.slot_in > replica.slot_out || last_decided > Some(&replica.slot_out))
}
