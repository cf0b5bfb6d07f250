//! Picks a timer to fire when no message in flight can make progress.
//!
//! These rules stand in for the timers of a real deployment. They see the whole cluster, so they
//! only fire a timer that helps. They never restart a node or heal the network.

use crate::protocol::{
    ClientId, CommandId, Leader, LeaderId, Message, P2aRule, Phase, Replica, ReplicaId, Slot,
};
use crate::sim::{Action, World};

use super::workload::{CommandSubmissionMode, clients_round_robin, command_to_retry, next_op};

/// Returns the action that keeps the cluster going, assuming that no live message is deliverable.
///
/// `pinger` is the leader that has just sent a ping, if any. The result is `None` if no leader can
/// reach a quorum, or if there is nothing left to do.
pub(crate) fn recovery_action(
    world: &World,
    workload: CommandSubmissionMode,
    pinger: Option<LeaderId>,
) -> Option<Action> {
    let mut leaders: Vec<LeaderId> = world.cluster().leaders().collect();
    leaders.retain(|&leader| can_complete_both_phases(world, leader));
    let is_served = |client| {
        leaders
            .iter()
            .any(|&leader| can_leader_serve_client(world, leader, client))
    };
    let mut clients = clients_round_robin(world)
        .filter(|&client| is_served(client))
        .peekable();
    let next_client = clients.peek().copied();
    let waiting = clients
        .filter_map(|client| Some((command_to_retry(world, client)?, client)))
        .min();

    if let Some((command, client)) = waiting {
        leaders.retain(|&leader| can_leader_serve_client(world, leader, client));
        let Some(leader) = current_leader(world, &leaders) else {
            return next_election_action(world, &leaders, pinger);
        };
        return leader_retry_action(world, leader)
            .or_else(|| command_retry_action(world, leader, client, command));
    }
    let repair = match current_leader(world, &leaders) {
        Some(leader) => leader_retry_action(world, leader),
        None if is_before_first_election(world) => None,
        None => next_election_action(world, &leaders, pinger),
    };
    repair
        .or_else(|| replica_catch_up_action(world))
        .or_else(|| match workload {
            CommandSubmissionMode::Continuous => {
                Some(Action::Request(next_client?, next_op(world)))
            }
            CommandSubmissionMode::Manual => None,
        })
}

pub(crate) fn can_complete_both_phases(world: &World, leader: LeaderId) -> bool {
    world.can_reach_quorum(leader, Phase::One) && world.can_reach_quorum(leader, Phase::Two)
}

fn can_leader_serve_client(world: &World, leader: LeaderId, client: ClientId) -> bool {
    replicas_linking_client_to_leader(world, client, leader)
        .next()
        .is_some()
}

fn replicas_linking_client_to_leader(
    world: &World,
    client: ClientId,
    leader: LeaderId,
) -> impl Iterator<Item = ReplicaId> {
    let replicas = world.cluster().replicas();
    replicas.filter(move |&id| world.can_reach(client, id) && world.can_reach(id, leader))
}

/// Returns the leader in `leaders` that is active or scouting with the highest ballot.
pub(crate) fn current_leader<'a>(world: &'a World, leaders: &[LeaderId]) -> Option<&'a Leader> {
    let states = leaders.iter().map(|&leader| world.leader_state(leader));
    states
        .filter(|leader| leader.is_leading())
        .max_by_key(|leader| leader.ballot_num)
}

pub(crate) fn is_before_first_election(world: &World) -> bool {
    let mut leaders = world.leaders().iter();
    leaders.all(|node| node.up && !node.state.has_scouted)
}

/// Returns the next step toward an election by one of `candidates`: a ping, its delivery to the
/// idle leaders that ignore it, and then the timeout.
///
/// The first election needs no failure detector. Nor does one that the failure detector would
/// never start, because the monitored leader answers pings although it is cut off from a quorum.
fn next_election_action(
    world: &World,
    candidates: &[LeaderId],
    pinger: Option<LeaderId>,
) -> Option<Action> {
    let mut suspicious = candidates.iter().copied();
    let candidate = suspicious.find(|&leader| pings_go_unanswered(world, leader));
    let Some(candidate) = candidate.filter(|_| !is_before_first_election(world)) else {
        return candidates.first().copied().map(Action::StartElection);
    };
    if pinger != Some(candidate) {
        return Some(Action::Ping(candidate));
    }
    let peers = world.cluster().leaders();
    let ping = peers
        .filter(|&peer| world.can_reach(candidate, peer))
        .flat_map(|peer| {
            world
                .network()
                .messages_on_link(candidate.into(), peer.into())
        })
        .find(|(envelope, _)| matches!(envelope.message, Message::Ping { .. }));
    Some(match ping {
        Some((envelope, _)) => Action::Deliver(envelope.clone()),
        None => Action::Timeout(candidate),
    })
}

fn pings_go_unanswered(world: &World, leader: LeaderId) -> bool {
    let monitored = world
        .leader_state(leader)
        .monitored_ballots(world.context());
    let answers = |peer| world.can_reach(leader, peer) && !world.leader_state(peer).is_idle();
    !monitored.is_empty() && !monitored.iter().any(|ballot| answers(ballot.leader))
}

/// Returns the retry for a scout or commander of `leader`'s current ballot that can still finish.
/// Those of a retired configuration may never do so.
pub(crate) fn leader_retry_action(world: &World, leader: &Leader) -> Option<Action> {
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
    let accepts_higher = world.context().config.p2a == P2aRule::AtLeast;
    let can_get_reply = world
        .reachable_acceptors(leader.id)
        .filter(|acceptor| commander.waitfor.contains(acceptor))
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

/// Returns the retry that moves `command` forward while `leader` has nothing to do.
fn command_retry_action(
    world: &World,
    leader: &Leader,
    client: ClientId,
    command: CommandId,
) -> Option<Action> {
    let replica = replicas_linking_client_to_leader(world, client, leader.id)
        .map(|replica| world.replica_state(replica))
        .max_by_key(|replica| replica.slot_out)?;
    let is_proposing = replica.proposals.contains_key(&replica.slot_out);
    if !is_proposing || replica.results.contains_key(&command) {
        return Some(Action::RetryRequest(client, command));
    }
    if is_decision_lost(world, leader, replica) {
        return Some(Action::StartElection(leader.id));
    }
    // A replica that lags behind a reconfiguration may be waiting for acceptors that are gone.
    let configuration = replica.configuration_of(world.context(), replica.slot_out)?;
    let can_decide = world.can_reach_quorum_of(leader.id, configuration, Phase::Two);
    (can_decide || can_learn_next_decision(world, replica))
        .then_some(Action::Resend(replica.id.into()))
}

/// Returns `true` if `leader` is done with the slot that `replica` waits for, and no replica within
/// reach knows the decision. A leader ignores a second proposal for a slot, so only a new election
/// makes it send the decision again.
pub(crate) fn is_decision_lost(world: &World, leader: &Leader, replica: &Replica) -> bool {
    let slot = replica.slot_out;
    let mut pvalues = leader.commanders.keys();
    leader.active
        && leader.proposals.contains_key(&slot)
        && can_complete_phase2(world, leader, slot)
        && !pvalues.any(|pvalue| pvalue.slot == slot && pvalue.ballot == leader.ballot_num)
        && !can_learn_next_decision(world, replica)
}

fn can_learn_next_decision(world: &World, replica: &Replica) -> bool {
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

/// Makes a replica that missed a decision ask its peers for it.
fn replica_catch_up_action(world: &World) -> Option<Action> {
    let replicas = world.cluster().replicas();
    replicas
        .map(|replica| world.replica_state(replica))
        .find(|replica| awaits_decision(replica) && can_learn_next_decision(world, replica))
        .map(|replica| Action::Resend(replica.id.into()))
}
