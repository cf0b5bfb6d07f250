//! Narration of garbage collection, in any role.

use crate::narration::ViewOptions;
use crate::narration::phrases::spell_count_with_noun;
use crate::protocol::{
    AcceptorId, CollectionBranch, HandlerBranch, Leader, LeaderId, ProcessId, ReplicaId, Slot,
};
use crate::sim::{Event, Step};

use super::{StepDescription, join_effect_and_cause};

/// Replaces the `description` of a step that is all about garbage collection, and adds to that of
/// a step in which it plays a part.
pub(super) fn revise_description(
    view: &ViewOptions,
    step: &Step,
    description: StepDescription,
) -> StepDescription {
    let branches = || {
        step.events.iter().filter_map(|event| match *event {
            Event::Executed {
                process,
                branch: HandlerBranch::Collection(branch),
            } => Some((branch, process)),
            Event::Executed { .. } | Event::Sent(_) => None,
        })
    };
    if let Some(own) = branches().find_map(|(branch, id)| describe_branch(view, step, id, branch)) {
        return own;
    }
    // Otherwise a leader can only have heard of a collection in a `p1b`.
    let collects = branches().find(|(branch, _)| *branch == CollectionBranch::LeaderCollects);
    let Some((_, ProcessId::Leader(id))) = collects else {
        return description;
    };
    let gc_slot = step.after.world.leader_state(id).gc_slot;
    let StepDescription { text, summary } = description;
    let text = format!("{text} It skips slots below {gc_slot}.");
    StepDescription { text, summary }
}

/// Returns `None` for a branch that only follows another.
fn describe_branch(
    view: &ViewOptions,
    step: &Step,
    process: ProcessId,
    branch: CollectionBranch,
) -> Option<StepDescription> {
    Some(match (branch, process) {
        (CollectionBranch::ProgressReceived { from }, ProcessId::Leader(id)) => {
            describe_progress(view, step, id, from)
        }
        (CollectionBranch::CollectReceived { gc_slot }, ProcessId::Acceptor(id)) => {
            describe_collect(step, id, gc_slot)
        }
        (CollectionBranch::ProposalIgnored { slot, command }, id) => StepDescription {
            text: join_effect_and_cause(
                &format!("{id} ignores {}", view.command_name(command)),
                &format!("slot {slot} is decided and collected"),
            ),
            summary: format!("{id} ignores collected slot {slot}"),
        },
        _ => return None,
    })
}

fn describe_progress(
    view: &ViewOptions,
    step: &Step,
    id: LeaderId,
    from: ReplicaId,
) -> StepDescription {
    let [before, after] = [&step.before, &step.after].map(|state| state.world.leader_state(id));
    let gc_slot = after.gc_slot;
    if gc_slot > before.gc_slot {
        let collects = format!("{id} collects the slots below {gc_slot}");
        let text = match step.sent_messages().next() {
            Some(_) => format!("{collects} and sends collect({gc_slot}) to the acceptors."),
            None => format!("{collects}, which a majority of replicas has performed."),
        };
        return StepDescription {
            text,
            summary: format!("{id} collects slots below {gc_slot}"),
        };
    }
    let slot_out = reported_slot_out(after, from);
    let notes = format!("{id} notes that {from} has reached slot {slot_out}");
    let text = if slot_out > gc_slot {
        let replicas = step.after.world.cluster().replicas();
        let behind = replicas.filter(|&replica| reported_slot_out(after, replica) < slot_out);
        let behind = view.process_list(behind, "the others");
        format!("{notes}, and waits to hear from {behind}.")
    } else {
        format!("{notes}. It has nothing new to collect.")
    };
    StepDescription {
        text,
        summary: format!("{id} notes the progress of {from}"),
    }
}

fn reported_slot_out(leader: &Leader, replica: ReplicaId) -> Slot {
    leader.slot_outs.get(&replica).copied().unwrap_or_default()
}

fn describe_collect(step: &Step, id: AcceptorId, gc_slot: Slot) -> StepDescription {
    let [before, after] =
        [&step.before, &step.after].map(|state| &state.world.acceptors()[usize::from(id)].state);
    if before.gc_slot >= gc_slot {
        return StepDescription {
            text: format!("{id} has already collected the slots below {gc_slot}."),
            summary: format!("{id} ignores a stale collect"),
        };
    }
    let discarded = spell_count_with_noun(before.accepted.len() - after.accepted.len(), "pvalue");
    StepDescription {
        text: format!("{id} collects the slots below {gc_slot} and discards {discarded}."),
        summary: format!("{id} collects slots below {gc_slot}"),
    }
}
