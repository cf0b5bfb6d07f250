//! Decides at which steps of a run the keys `>` and `<` stop.

use crate::engine::narration::Milestone;
use crate::engine::protocol::{LeaderId, Message, PValue, ProcessId, Replica};
use crate::engine::sim::{Action, ActionClass, Envelope, State, Step};
use crate::engine::timeline::RunTree;

/// Returns `true` if `>` and `<` stop here: at a milestone, a caption, a fault or a repair.
///
/// In untimed mode, they also stop when a decision has reached the logs, at a full pipeline and at
/// a new gap. In timed mode, those three things happen all the time.
pub(super) fn is_at_stop(run: &RunTree) -> bool {
    let is_milestone = match run.last_step().and_then(Milestone::of) {
        // In timed mode, timers retransmit all the time, so stopping there would be noise.
        Some(Milestone::Retransmission(_)) => run.clock().is_none(),
        Some(_) => true,
        None => false,
    };
    if is_milestone || run.caption().is_some() || is_at_fault_or_repair(run) {
        return true;
    }
    let (Some(step), None) = (run.last_step(), run.clock()) else {
        return false;
    };
    let mut leaders = run.world().cluster().leaders();
    fills_logs(step) || opens_gap(step) || leaders.any(|id| has_just_filled_pipeline(run, id))
}

/// Returns `true` if `step` makes a replica's log grow, and no new decision can then be delivered
/// to any replica. A decision that is held, for example by a partition, doesn't count.
fn fills_logs(step: &Step) -> bool {
    let world = &step.after.world;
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

/// Returns `true` if `step` makes a replica the first to wait behind a gap: it has learned a
/// decision, but lacks the decision of an earlier slot.
fn opens_gap(step: &Step) -> bool {
    let Action::Deliver(Envelope {
        to: ProcessId::Replica(id),
        message: Message::Decision { slot, .. },
        ..
    }) = step.action
    else {
        return false;
    };
    let missing = step.after.world.replica_state(id).slot_out;
    let is_waiting = |replica: &Replica| {
        replica.slot_out == missing && replica.decisions.keys().next_back() > Some(&missing)
    };
    missing < slot && !step.before.world.replicas().iter().any(|node| is_waiting(&node.state))
}

/// Returns `true` if `leader` has several slots in phase 2, and no proposal for a further slot is
/// on its way to it. This holds only once for as long as the leader keeps several slots open.
fn has_just_filled_pipeline(run: &RunTree, leader: LeaderId) -> bool {
    let has_all_proposals = |State { world, .. }: &State| {
        !world.deliverable_messages().any(|envelope| match envelope.message {
            Message::Propose { slot, .. } if envelope.to == leader.into() => {
                !world.leader_state(leader).proposals.contains_key(&slot)
            }
            _ => false,
        })
    };
    let mut pipelining = states_newest_first(run).take_while(|state| is_pipelining(state, leader));
    pipelining.next().is_some_and(has_all_proposals) && !pipelining.any(has_all_proposals)
}

/// Returns `true` if `leader` is active, and has several slots in phase 2 for which nothing is
/// chosen yet. Phase 2 for a chosen slot is only a repetition, as after every takeover.
fn is_pipelining(state: &State, leader: LeaderId) -> bool {
    let (world, leader) = (&state.world, state.world.leader_state(leader));
    let first_unperformed = PValue::range_for_slot(world.most_advanced_replica().slot_out);
    let commanders = leader.commanders.range(*first_unperformed.start()..);
    let mut open = commanders.filter(|(pvalue, _)| {
        let mut chosen = state.history().chosen_commands_in_slot(pvalue.slot);
        pvalue.ballot == leader.ballot_num && chosen.next().is_none()
    });
    leader.active && open.nth(1).is_some()
}

fn states_newest_first(run: &RunTree) -> impl Iterator<Item = &State> {
    run.past_steps_newest_first().map(|(_, step)| &step.after)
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
