//! What a leader or replica does when its retransmission timer fires, with or without a clock.
//!
//! Some losses can be repaired only by a new election. A real system would find that out by trying;
//! these rules inspect the whole cluster instead. They return `None` if no retry can help.

use crate::protocol::{Leader, LeaderId, Message, P2aRule, Phase, Replica, Slot};
use crate::sim::{Action, World};

/// Returns the leaders that can reach a quorum in both phases.
pub(super) fn viable_leaders(world: &World) -> impl Iterator<Item = LeaderId> {
    let leaders = world.cluster().leaders();
    leaders.filter(|&leader| can_reach_both_quorums(world, leader))
}

fn can_reach_both_quorums(world: &World, leader: LeaderId) -> bool {
    world.can_reach_quorum(leader, Phase::One) && world.can_reach_quorum(leader, Phase::Two)
}

/// Returns the one of `leaders` that is active or scouting with the highest ballot.
pub(super) fn highest_leading(
    world: &World,
    leaders: impl Iterator<Item = LeaderId>,
) -> Option<&Leader> {
    leaders
        .map(|leader| world.leader_state(leader))
        .filter(|leader| leader.is_active_or_campaigning())
        .max_by_key(|leader| leader.ballot_num)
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
    let (_, commander) = leader.commanders.iter().find(|(pvalue, _)| {
        pvalue.ballot == ballot && can_complete_phase2(world, leader, pvalue.slot)
    })?;
    // An acceptor that missed the p1a neither accepts nor rejects a p2a, however often it is sent.
    let accepts_higher = world.context().options.p2a == P2aRule::AtLeast;
    let can_get_reply = world
        .reachable_acceptors(leader.id)
        .filter(|&acceptor| commander.waitfor.contains(acceptor))
        .any(|acceptor| accepts_higher || world.promised_ballot(acceptor) >= Some(ballot));
    Some(if can_get_reply {
        resend
    } else {
        Action::StartElection(leader.id)
    })
}

/// Returns `true` if the configuration of `slot` has adopted `leader`'s ballot, and a quorum of its
/// acceptors is reachable.
fn can_complete_phase2(world: &World, leader: &Leader, slot: Slot) -> bool {
    let configuration = leader.phase2_configuration(world.context(), slot);
    configuration.is_some_and(|members| world.can_reach_quorum_of(leader.id, members, Phase::Two))
}

/// Returns the retry by which `replica` can learn the decision of its `slot_out`.
pub(crate) fn action_to_unblock_replica(world: &World, replica: &Replica) -> Option<Action> {
    if reachable_peer_knows_next_decision(world, replica) {
        return Some(Action::Resend(replica.id.into()));
    }
    let reachable = viable_leaders(world).filter(|&leader| world.can_reach(replica.id, leader));
    let leader = highest_leading(world, reachable)?;
    if is_decision_lost(world, leader, replica) {
        return Some(Action::StartElection(leader.id));
    }
    // A replica that lags behind a reconfiguration may be waiting for acceptors that are gone.
    let configuration = replica.configuration_of(world.context(), replica.slot_out)?;
    let can_decide = world.can_reach_quorum_of(leader.id, configuration, Phase::Two);
    can_decide.then_some(Action::Resend(replica.id.into()))
}

/// Returns `true` if `leader` is done with the slot that `replica` waits for, and its decision is
/// not on its way. A leader ignores a second proposal for a slot, so only a new election makes it
/// send the decision again.
fn is_decision_lost(world: &World, leader: &Leader, replica: &Replica) -> bool {
    let slot = replica.slot_out;
    let is_decision = |message: &Message| {
        matches!(message, Message::Decision { .. }) && message.slot() == Some(slot)
    };
    let in_flight = world
        .network()
        .find_on_link(leader.id, replica.id, is_decision);
    let mut pvalues = leader.commanders.keys();
    leader.active
        && leader.proposals.contains_key(&slot)
        && can_complete_phase2(world, leader, slot)
        && !pvalues.any(|pvalue| pvalue.slot == slot && pvalue.ballot == leader.ballot_num)
        && in_flight.is_none()
}

/// Returns `true` if a peer within reach knows the decision that `replica` waits for.
pub(super) fn reachable_peer_knows_next_decision(world: &World, replica: &Replica) -> bool {
    let mut peers = world.cluster().replicas();
    peers.any(|peer| {
        let decisions = &world.replica_state(peer).decisions;
        peer != replica.id
            && world.can_reach(replica.id, peer)
            && decisions.contains_key(&replica.slot_out)
    })
}

/// Returns `true` if `replica` has proposed for `slot_out`, or knows a decision beyond it.
pub(crate) fn awaits_decision(replica: &Replica) -> bool {
    let last_decided = replica.decisions.keys().next_back();
    let is_decided = replica.decisions.contains_key(&replica.slot_out);
    !is_decided && (replica.slot_in > replica.slot_out || last_decided > Some(&replica.slot_out))
}
