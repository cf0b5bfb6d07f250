//! Remarks about the state of the cluster as a whole.

use std::time::Duration;

use crate::protocol::{Ballot, CommandId, Configuration, Leader, Phase, ProcessId, Slot};
use crate::sim::format::format_count;
use crate::sim::{Clock, Stall, World};

use super::status::is_waiting_for_decision;
use super::view_options::ViewOptions;

/// Returns the reason why new commands cannot complete until the user intervenes:
/// `There is no majority: only 1 of 3 acceptors is up.`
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
        return Stall::find_lasting(world).map(describe_stall);
    }
    let quorum = match [Phase::One, Phase::Two].map(|phase| world.current_quorum(phase).noun()) {
        [first, second] if first == second => first,
        _ => "quorum",
    };
    Some(format!(
        "No running leader can reach a {quorum} of the acceptors."
    ))
}

/// Returns the reason why a timed run completes no commands at `now`, lasting or not.
pub fn timed_stall_hint(world: &World, clock: &Clock, now: Duration) -> Option<String> {
    stuck_cluster_hint(world).or_else(|| Stall::find_passing(world, clock, now).map(describe_stall))
}

fn describe_stall(stall: Stall) -> String {
    match stall {
        Stall::UnsuspectedWithoutQuorum(leader) => {
            format!("{leader} can't reach a quorum, but it answers pings, so nobody replaces it.")
        }
        Stall::UnsuspectedWithoutClients(leader) => {
            format!("No command can reach {leader}, but it answers pings, so nobody replaces it.")
        }
        Stall::AbandonedSlot(leader, slot) => {
            format!(
                "{leader}'s commander gave up on slot {slot}. Only an election can decide it now."
            )
        }
        Stall::Duel { elections, span } => format!(
            "The leaders are dueling: {elections} elections in {:.0} s, and no command completed.",
            span.as_secs_f64()
        ),
        Stall::Reproposing(leader, slots) => {
            let slots = format_count(slots, "old slot", "old slots");
            format!("{leader} has taken over and is re-proposing {slots}. New commands must wait.")
        }
        Stall::AwaitingTimeout(leader) => {
            format!("No leader is in charge until {leader}'s timeout expires.")
        }
    }
}

/// Explains why a schedule has no next step.
pub fn no_next_step_reason(world: &World) -> String {
    stuck_cluster_hint(world)
        .or_else(|| waiting_replica_hint(world))
        .unwrap_or_else(|| "Nothing is left to do.".to_owned())
}

/// Names a replica that waits for a decision, whose slot may belong to a retired configuration.
fn waiting_replica_hint(world: &World) -> Option<String> {
    let running = world.replicas().iter().filter(|replica| replica.up);
    let mut states = running.map(|replica| &replica.state);
    let replica = states.find(|replica| is_waiting_for_decision(replica))?;
    let (context, slot) = (world.context(), replica.slot_out);
    let quorum = context.effective_quorum(Phase::Two, replica.configuration_of(context, slot)?);
    let up = quorum.with_replies_where(|id| world.is_up(id.into()));
    let obstacle = if up.is_reached() {
        "no scheduled step would help"
    } else {
        "too few of that slot's acceptors are up"
    };
    Some(format!(
        "{} is waiting for slot {slot}, but {obstacle}.",
        replica.id
    ))
}

/// Returns a hint if too few acceptors are up to choose any command.
pub(super) fn too_few_acceptors_hint(world: &World) -> Option<String> {
    let configuration = world.current_configuration();
    let needed = world.context().effective_quorum(Phase::Two, configuration);
    let needed = needed.with_replies_where(|id| world.is_up(id.into()));
    if needed.is_reached() {
        return None;
    }
    let (up, total) = (needed.replies().count(), needed.members().count());
    let quorum = world.current_quorum(Phase::Two).noun();
    Some(match up {
        0 => "No acceptor is up.".to_owned(),
        _ if up == total => {
            "Every acceptor is up, but a bug makes the leader wait for more.".to_owned()
        }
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
    let can_complete =
        |phase| world.can_reach_quorum_of(leader.id, world.current_configuration(), phase);
    // A running scout may already hold promises from acceptors that are now out of reach.
    can_complete(Phase::Two) && (leader.is_active_or_campaigning() || can_complete(Phase::One))
}

/// Returns the slot at which the next reconfiguration will take effect, from when a replica proposes
/// it until it does: `Reconfiguration B takes effect at slot 7; the log is at slot 3.`
pub fn pending_configuration_remark(view: &ViewOptions, world: &World) -> Option<String> {
    let (context, replica) = (world.context(), world.most_advanced_replica());
    if let Some(&Configuration::Installed {
        first_slot,
        command,
    }) = world.configurations_in_use().get(1)
    {
        let (name, slot_out) = (view.command_name(command), replica.slot_out);
        return Some(format!(
            "Reconfiguration {name} takes effect at slot {first_slot}; the log is at slot {slot_out}."
        ));
    }
    let is_new_reconfiguration = |(_, command): &(&Slot, &CommandId)| {
        context.reconfiguration_acceptors(**command).is_some()
            && !replica.results.contains_key(*command)
    };
    let (&slot, &command) = replica.proposals.iter().find(is_new_reconfiguration)?;
    let (name, first_slot) = (
        view.command_name(command),
        slot.plus(context.reconfiguration_delay()),
    );
    Some(format!(
        "If reconfiguration {name} gets slot {slot}, it takes effect at slot {first_slot}."
    ))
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
    let quorum = world.current_quorum(Phase::One);
    let is_higher = |id| world.promised_ballot(id) > Some(leader.ballot_num);
    let higher = quorum.with_replies_where(is_higher);
    if !higher.is_reached() {
        return None;
    }
    let has_quorum = |&ballot: &Ballot| {
        let has_adopted = |id| world.promised_ballot(id) == Some(ballot);
        quorum.with_replies_where(has_adopted).is_reached()
    };
    let acceptors = higher.replies().iter();
    let mut ballots = acceptors.filter_map(|id| world.promised_ballot(id));
    let adopted = match ballots.find(has_quorum) {
        Some(ballot) => format!("ballot {ballot}"),
        None => "higher ballots".to_owned(),
    };
    let (id, quorum) = (leader.id, quorum.noun());
    Some(format!(
        "{id} still thinks it is active, but a {quorum} has adopted {adopted}."
    ))
}
