//! Remarks about the state of the cluster as a whole.

use crate::protocol::{Ballot, Leader, Phase, ProcessId};
use crate::sim::World;

use super::phrases::quorum_noun;

/// Returns the reason why new commands cannot complete until a node restarts or the partition
/// heals: `There is no majority: only 1 of 3 acceptors is up.`
///
/// Messages that are already in flight may still be delivered. `None` does not promise progress.
pub fn stuck_cluster_hint(world: &World) -> Option<String> {
    if let Some(hint) = too_few_acceptors_hint(world) {
        return Some(hint);
    }
    if are_all_down(world, world.cluster().leaders()) {
        return Some("No leader is up.".to_owned());
    }
    if are_all_down(world, world.cluster().replicas()) {
        return Some("No replica is up.".to_owned());
    }
    let mut running = world.leaders().iter().filter(|leader| leader.up);
    if running.any(|leader| can_reach_quorum(world, &leader.state)) {
        return None;
    }
    let quorum = match [Phase::One, Phase::Two].map(|phase| quorum_noun(world.context(), phase)) {
        [first, second] if first == second => first,
        _ => "quorum",
    };
    Some(format!(
        "No running leader can reach a {quorum} of the acceptors."
    ))
}

/// Returns a hint if too few acceptors are up to choose any command.
pub(super) fn too_few_acceptors_hint(world: &World) -> Option<String> {
    let members = world.current_acceptors();
    let total = members.len();
    let up = members
        .into_iter()
        .filter(|&id| world.is_up(id.into()))
        .count();
    if up >= world.context().effective_quorum_size(Phase::Two) {
        return None;
    }
    let quorum = quorum_noun(world.context(), Phase::Two);
    Some(match up {
        0 => "No acceptor is up.".to_owned(),
        1 => format!("There is no {quorum}: only 1 of {total} acceptors is up."),
        _ => format!("There is no {quorum}: only {up} of {total} acceptors are up."),
    })
}

/// Returns `true` if there are such processes and none of them is up.
fn are_all_down<P: Into<ProcessId>>(world: &World, processes: impl Iterator<Item = P>) -> bool {
    let mut processes = processes.map(Into::into).peekable();
    processes.peek().is_some() && processes.all(|process| !world.is_up(process))
}

fn can_reach_quorum(world: &World, leader: &Leader) -> bool {
    let context = world.context();
    let reachable = world
        .current_acceptors()
        .into_iter()
        .filter(|&acceptor| world.can_reach(leader.id, acceptor))
        .count();
    // A running scout may already hold promises from acceptors that are now out of reach.
    let may_skip_phase_1 = leader.is_active_or_campaigning();
    reachable >= context.effective_quorum_size(Phase::Two)
        && (may_skip_phase_1 || reachable >= context.effective_quorum_size(Phase::One))
}

/// Returns a remark if a leader is active although a quorum has adopted a higher ballot:
/// `L0 still thinks it is active, but a majority has adopted ballot 0.1.`
pub fn stale_leader_remark(world: &World) -> Option<String> {
    let mut active = world
        .leaders()
        .iter()
        .filter(|leader| leader.up && leader.state.active);
    active.find_map(|leader| superseded_ballot_remark(world, &leader.state))
}

fn superseded_ballot_remark(world: &World, leader: &Leader) -> Option<String> {
    let higher: Vec<Ballot> = world
        .current_acceptors()
        .into_iter()
        .filter_map(|id| world.acceptor(id)?.state.ballot_num)
        .filter(|ballot| *ballot > leader.ballot_num)
        .collect();
    let quorum = world.context().quorum_size(Phase::One);
    if higher.len() < quorum {
        return None;
    }
    let has_quorum =
        |ballot: &&Ballot| higher.iter().filter(|other| other == ballot).count() >= quorum;
    let adopted = higher.iter().find(has_quorum);
    let id = leader.id;

    let adopted = adopted.map_or("higher ballots".to_owned(), |ballot| {
        format!("ballot {ballot}")
    });
    let quorum = quorum_noun(world.context(), Phase::One);
    Some(format!(
        "{id} still thinks it is active, but a {quorum} has adopted {adopted}."
    ))
}
