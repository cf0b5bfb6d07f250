//! Decides at which steps of a run the keys `>` and `<` stop.

use crate::engine::narration::Milestone;
use crate::engine::protocol::{Message, ProcessId};
use crate::engine::sim::{Action, ActionClass, Envelope};
use crate::engine::timeline::RunTree;

/// Returns `true` if `>` and `<` stop here: at a milestone, a caption, a fault, a repair, or when a
/// decision has reached the logs.
pub(super) fn is_at_stop(run: &RunTree) -> bool {
    let is_milestone = match run.last_step().and_then(Milestone::of) {
        // In timed mode, timers retransmit all the time, so stopping there would be noise.
        Some(Milestone::Retransmission(_)) => run.clock().is_none(),
        Some(_) => true,
        None => false,
    };
    is_milestone
        || run.caption().is_some()
        || is_at_fault_or_repair(run)
        || has_just_filled_logs(run)
}

/// Returns `true` if the last step made a replica's log grow, and no new decision can now be
/// delivered to any replica. A decision that is held, for example by a partition, doesn't count.
/// Always returns `false` in timed mode, where commands overlap.
fn has_just_filled_logs(run: &RunTree) -> bool {
    let (Some(step), None) = (run.last_step(), run.clock()) else {
        return false;
    };
    let world = run.world();
    let mut replicas = step.before.world.replicas().iter().zip(world.replicas());
    let has_log_grown =
        replicas.any(|(before, after)| after.state.slot_out > before.state.slot_out);
    let is_new_decision = |envelope: &Envelope| match (&envelope.message, envelope.to) {
        (Message::Decision { slot, .. }, ProcessId::Replica(id)) => {
            !world.replica_state(id).decisions.contains_key(slot)
        }
        _ => false,
    };
    has_log_grown && !world.deliverable_messages().any(is_new_decision)
}

/// Returns `true` if the last step is a fault or a repair, or changes an option such as a bug.
fn is_at_fault_or_repair(run: &RunTree) -> bool {
    let Some(action) = run.last_action() else {
        return false;
    };
    match action.class() {
        ActionClass::Crash(_)
        | ActionClass::Restart(_)
        | ActionClass::LinkCut
        | ActionClass::Slowdown(_)
        | ActionClass::NetworkRepair
        | ActionClass::Duplication(_) => true,
        // In timed mode, the network also loses messages at random. Count only the losses that the
        // user caused.
        ActionClass::Loss(_) => {
            let node = run.current_node_id();
            run.time_at_node(node).is_none() || run.is_in_undo_group(node)
        }
        ActionClass::OptionChangeOrWait => *action != Action::Wait,
        ActionClass::ProcessInitiative(_)
        | ActionClass::Retransmission(_)
        | ActionClass::Ping(_)
        | ActionClass::Delivery(_) => false,
    }
}
