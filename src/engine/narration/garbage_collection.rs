//! Explains garbage collection (section 4.2 of the paper), in sentences and as pseudocode. It
//! covers the steps of replicas, leaders and acceptors.

use super::ViewOptions;
use super::description::{StepDescription, join_effect_and_cause};
use super::listing::{PseudocodeTrace, header, line, listing};
use super::phrases::spell_count_with_noun;
use crate::engine::protocol::{
    AcceptorId, GarbageCollectionBranch, HandlerBranch, Leader, LeaderId, ProcessId, ReplicaId,
    Slot,
};
use crate::engine::sim::{Event, ProcessRef, Step};

/// Extends `description` with any garbage collection that happened in `step`. If the step does
/// nothing but collect garbage, as when `collect` is delivered, the description is replaced.
pub(super) fn add_to_description(
    view: &ViewOptions,
    step: &Step,
    description: StepDescription,
) -> StepDescription {
    let branches = || {
        step.events.iter().filter_map(|event| match *event {
            Event::Executed { process, branch: HandlerBranch::GarbageCollection(branch) } => {
                Some((branch, process))
            }
            Event::Executed { .. } | Event::Sent(_) | Event::Lost(_) => None,
        })
    };
    if let Some(replacement) =
        branches().find_map(|(branch, id)| describe_collection_step(view, step, id, branch))
    {
        return replacement;
    }
    // The remaining case is a leader that learns of a higher `gc_slot` from a `p1b`.
    let collects =
        branches().find(|(branch, _)| *branch == GarbageCollectionBranch::LeaderCollects);
    let Some((_, ProcessId::Leader(id))) = collects else {
        return description;
    };
    let gc_slot = step.after.world.leader_state(id).gc_slot;
    description.with_sentence(&format!("It skips slots below {gc_slot}."))
}

/// Describes a step that does nothing but garbage collection. Returns `None` if `branch` is not the
/// main event of its step, as when a replica sends `progress` after performing a command.
fn describe_collection_step(
    view: &ViewOptions,
    step: &Step,
    process: ProcessId,
    branch: GarbageCollectionBranch,
) -> Option<StepDescription> {
    Some(match (branch, process) {
        (GarbageCollectionBranch::ProgressReceived { from }, ProcessId::Leader(id)) => {
            describe_progress_message(step, id, from)
        }
        (GarbageCollectionBranch::CollectReceived { gc_slot }, ProcessId::Acceptor(id)) => {
            describe_collect_message(step, id, gc_slot)
        }
        (GarbageCollectionBranch::ProposalIgnored { slot, command }, id) => StepDescription::new(
            join_effect_and_cause(
                &format!("{id} ignores {}", view.command_name(command)),
                &format!("slot {slot} is decided and collected"),
            ),
            format!("{id} ignores collected slot {slot}"),
        ),
        _ => return None,
    })
}

fn describe_progress_message(step: &Step, id: LeaderId, from: ReplicaId) -> StepDescription {
    let [before, after] = [&step.before, &step.after].map(|state| state.world.leader_state(id));
    let gc_slot = after.gc_slot;
    // This is higher than the slot in the message if a later message has overtaken it.
    let slot_out = after.slot_outs.get(&from).copied().unwrap_or_default();
    if gc_slot > before.gc_slot {
        let collects = format!("{id} collects the slots below {gc_slot}");
        let text = match step.sent_messages().next() {
            Some(_) => format!("{collects} and sends collect({gc_slot}) to the acceptors."),
            None => format!("{collects}, which a majority of replicas has performed."),
        };
        let summary = format!("{id} collects slots below {gc_slot}");
        return StepDescription::new(text, summary).about(slot_out);
    }
    let opening = format!("{id} notes that {from} has reached slot {slot_out}");
    let text = if slot_out > gc_slot {
        format!("{opening}, and waits to hear from a majority.")
    } else {
        format!("{opening}. It has nothing new to collect.")
    };
    StepDescription::new(text, format!("{id} notes the progress of {from}")).about(slot_out)
}

fn describe_collect_message(step: &Step, id: AcceptorId, gc_slot: Slot) -> StepDescription {
    let [before, after] = [&step.before, &step.after].map(|state| state.world.acceptor_state(id));
    if before.gc_slot >= gc_slot {
        return StepDescription::new(
            format!("{id} has already collected the slots below {gc_slot}."),
            format!("{id} ignores a stale collect"),
        );
    }
    let discarded = spell_count_with_noun(before.accepted.len() - after.accepted.len(), "pvalue");
    StepDescription::new(
        format!("{id} collects the slots below {gc_slot} and discards {discarded}."),
        format!("{id} collects slots below {gc_slot}"),
    )
}

listing!(
    LISTING,
    None,
    ON_PERFORMED = header("whenever slot_out has grown:"),
    SEND_PROGRESS = line("  send progress(slot_out) to all leaders"),
    ON_PROGRESS = header("on progress(s) from r:"),
    RECORD_PROGRESS = line("  slot_outs[r] := max(slot_outs[r], s)"),
    MAJORITY_SLOT = line("  g := highest slot that a majority has reached"),
    PROGRESS_CHECK = line("  if g > gc_slot:"),
    SEND_COLLECT = line("    when active: send collect(g) to the acceptors"),
    LEADER_COLLECTS = header("when progress or a p1b reveals a higher gc_slot g:"),
    DISCARD_PROPOSALS = line("  gc_slot := g; discard all proposals below g"),
    PROPOSE_CHECK = header("on propose(s, c): if s < gc_slot: ignore it"),
    ON_COLLECT = header("on collect(g):"),
    COLLECT_CHECK = line("  if g > gc_slot:"),
    DISCARD_PVALUES = line("    gc_slot := g; discard all pvalues below g"),
    DISCARD_VOTE = header("after a vote in a slot below gc_slot: discard it"),
);

/// Records the lines of pseudocode that `branch` ran. `before` is the state that the process had
/// before the step.
pub(super) fn trace_branch(
    trace: &mut PseudocodeTrace<'_>,
    before: ProcessRef<'_>,
    branch: GarbageCollectionBranch,
) {
    let after = &trace.step.after.world;
    match (branch, before) {
        (GarbageCollectionBranch::ProgressSent, ProcessRef::Replica(replica)) => {
            let slot_out = after.replica_state(replica.state.id).slot_out;
            trace.record_lines(&[&ON_PERFORMED]);
            trace.record_with_values(&SEND_PROGRESS, format!("slot_out = {slot_out}"));
        }
        (GarbageCollectionBranch::ProgressReceived { from }, ProcessRef::Leader(leader)) => {
            trace_progress_message(trace, &leader.state, from);
        }
        (GarbageCollectionBranch::CollectSent, _) => trace.record_lines(&[&SEND_COLLECT]),
        (GarbageCollectionBranch::LeaderCollects, ProcessRef::Leader(leader)) => {
            let gc_slot = after.leader_state(leader.state.id).gc_slot;
            trace.record_lines(&[&LEADER_COLLECTS]);
            trace.record_with_values(&DISCARD_PROPOSALS, format!("gc_slot := {gc_slot}"));
        }
        (GarbageCollectionBranch::ProposalIgnored { slot, .. }, ProcessRef::Leader(leader)) => {
            let values = format!("{slot} < {}", leader.state.gc_slot);
            trace.record_condition(&PROPOSE_CHECK, true, values);
        }
        (GarbageCollectionBranch::CollectReceived { gc_slot }, ProcessRef::Acceptor(acceptor)) => {
            let old = acceptor.state.gc_slot;
            trace.record_lines(&[&ON_COLLECT]);
            trace.record_slot_comparison(&COLLECT_CHECK, gc_slot, old);
            if gc_slot > old {
                trace.record_lines(&[&DISCARD_PVALUES]);
            }
        }
        (GarbageCollectionBranch::VoteNotKept, _) => trace.record_lines(&[&DISCARD_VOTE]),
        _ => unreachable!("a process runs only the handlers of its role"),
    }
}

fn trace_progress_message(trace: &mut PseudocodeTrace<'_>, before: &Leader, from: ReplicaId) {
    let slot_outs = &trace.step.after.world.leader_state(before.id).slot_outs;
    let cluster = trace.context.cluster;
    let reached = cluster.majority_slot_out(slot_outs.values().copied());
    trace.record_lines(&[&ON_PROGRESS, &MAJORITY_SLOT]);
    trace.record_with_values(&RECORD_PROGRESS, format!("{from}: {}", slot_outs[&from]));
    trace.record_slot_comparison(&PROGRESS_CHECK, reached, before.gc_slot);
}
