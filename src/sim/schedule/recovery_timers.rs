//! Picks the timer to fire in a run without a clock, when no message in flight can make progress.
//!
//! It picks only a timer that helps, and never restarts a node or heals the network.

use crate::protocol::{ClientId, CommandId, LeaderId, ReplicaId};
use crate::sim::{Action, World};

use super::retry::{
    action_to_unblock_replica, awaits_decision, can_learn_next_decision, leader_retry_action,
    missed_p1a_action, viable_leaders,
};
use super::workload::{CommandSubmissionMode, clients_in_turn_order, command_to_retry, next_op};

/// Returns the action that keeps the cluster going, assuming that no message is deliverable.
///
/// `pinger` is the leader that has just sent a ping, if any. The result is `None` if there is
/// nothing left to do, or if the cluster is stuck as it would be in timed mode.
pub(crate) fn recovery_action(
    world: &World,
    workload: CommandSubmissionMode,
    pinger: Option<LeaderId>,
) -> Option<Action> {
    if let Some(action) = missed_p1a_action(world) {
        return Some(action);
    }
    let mut leaders: Vec<LeaderId> = viable_leaders(world).collect();
    let is_served = |client| {
        let mut servers = leaders.clone();
        servers.retain(|&leader| can_leader_serve_client(world, leader, client));
        servers.into_iter().any(|leader| will_lead(world, leader))
    };
    let mut clients = clients_in_turn_order(world)
        .filter(|&client| is_served(client))
        .peekable();
    let next_client = clients.peek().copied();
    let waiting = clients
        .filter_map(|client| Some((command_to_retry(world, client)?, client)))
        .min();

    if let Some((command, client)) = waiting {
        leaders.retain(|&leader| can_leader_serve_client(world, leader, client));
        let Some(leader) = world.current_leader_among(leaders.iter().copied()) else {
            return next_action_toward_election(world, &leaders, pinger);
        };
        return leader_retry_action(world, leader)
            .or_else(|| command_retry_action(world, leader.id, client, command));
    }
    let repair = match world.current_leader_among(leaders.iter().copied()) {
        Some(leader) => leader_retry_action(world, leader),
        None if is_before_first_election(world) => None,
        None => next_action_toward_election(world, &leaders, pinger),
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

/// Returns `true` if `leader` leads, or will start an election because nobody answers its pings.
pub(crate) fn will_lead(world: &World, leader: LeaderId) -> bool {
    world.leader_state(leader).is_active_or_campaigning()
        || answering_rival(world, leader).is_none()
}

/// Returns a leader that `leader` monitors, and that answers its pings.
pub(crate) fn answering_rival(world: &World, leader: LeaderId) -> Option<LeaderId> {
    let monitored = world
        .leader_state(leader)
        .monitored_ballots(world.context());
    let mut rivals = monitored.into_iter().map(|ballot| ballot.leader);
    rivals.find(|&rival| world.can_reach(leader, rival) && !world.leader_state(rival).is_idle())
}

pub(crate) fn can_leader_serve_client(world: &World, leader: LeaderId, client: ClientId) -> bool {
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

pub(crate) fn is_before_first_election(world: &World) -> bool {
    let mut leaders = world.leaders().iter();
    leaders.all(|node| node.up && !node.state.has_scouted)
}

/// Returns the next step toward an election by one of `candidates`: a ping that goes
/// unanswered, and then the timeout.
///
/// The first election needs no failure detector, and a lone leader has none.
fn next_action_toward_election(
    world: &World,
    candidates: &[LeaderId],
    pinger: Option<LeaderId>,
) -> Option<Action> {
    let mut candidates = candidates.iter().copied();
    let candidate = candidates.find(|&leader| will_lead(world, leader))?;
    if is_before_first_election(world) || world.cluster().leaders == 1 {
        return Some(Action::StartElection(candidate));
    }
    if pinger != Some(candidate) {
        return Some(Action::Ping(candidate));
    }
    Some(Action::Timeout(candidate))
}

/// Returns the retry that moves `command` forward while `leader` has nothing to do.
fn command_retry_action(
    world: &World,
    leader: LeaderId,
    client: ClientId,
    command: CommandId,
) -> Option<Action> {
    let replica = replicas_linking_client_to_leader(world, client, leader)
        .map(|replica| world.replica_state(replica))
        .max_by_key(|replica| replica.slot_out)?;
    let is_proposing = replica.proposals.contains_key(&replica.slot_out);
    if !is_proposing || replica.results.contains_key(&command) {
        return Some(Action::RetryRequest(client, command));
    }
    action_to_unblock_replica(world, replica)
}

/// Makes a replica that missed a decision ask its peers for it.
fn replica_catch_up_action(world: &World) -> Option<Action> {
    let replicas = world.cluster().replicas();
    replicas
        .map(|replica| world.replica_state(replica))
        .find(|replica| awaits_decision(replica) && can_learn_next_decision(world, replica))
        .map(|replica| Action::Resend(replica.id.into()))
}
