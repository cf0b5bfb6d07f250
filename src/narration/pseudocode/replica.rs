//! The replica's pseudocode (Figure 1), and the lines that each of its branches executes.

use crate::protocol::{
    CommandId, OnDuplicateRequest, ProtocolOptions, Replica, ReplicaBranch, Slot,
};
use crate::wording::comma_separated;

use super::listing::{header, line, listing};
use super::trace::Trace;

listing!(
    LISTING,
    Some("Replica (we add learn and cached responses)"),
    ON_REQUEST = header("on request(c):"),
    REQUEST_CHECK = line("  if c not in requests: requests += c").with_variant_text(
        caches_results,
        "  if c was performed: resend its response; return",
    ),
    QUEUE_REQUEST = line("  propose()").with_variant_text(
        caches_results,
        "  if c is not pending: requests += c; propose()",
    ),
    ON_DECISION = header("on decision(s, c):"),
    DECISION_CHECK = line("  if s not in decisions: decisions[s] := c"),
    PERFORM_LOOP = line("  while slot_out in decisions:"),
    DISPLACED_CHECK = line("    if proposals[slot_out] is another command:"),
    REQUEUE = line("      requests += that command"),
    CALL_PERFORM = line("    perform(decisions[slot_out])"),
    CALL_PROPOSE = line("  propose()"),
    PERFORM = header("perform(c):"),
    DUPLICATE_CHECK = line("  if an earlier slot has c: skip it"),
    APPLY = line("  else: result[c] := apply(c); send it to client"),
    NEXT_SLOT_OUT = line("  slot_out += 1"),
    PROPOSE = header("propose():"),
    WINDOW_CHECK = line("  while requests and slot_in < slot_out + WINDOW:"),
    UNDECIDED_CHECK = line("    if slot_in not in decisions:"),
    ASSIGN_SLOT = line("      proposals[slot_in] := pop(requests)"),
    SEND_PROPOSAL = line("      send propose(slot_in, c) to all leaders"),
    NEXT_SLOT_IN = line("    slot_in += 1"),
    ON_LEARN = header("on learn(s): if s in decisions: reply with decision"),
);

listing!(
    RECONFIGURATION,
    None,
    ON_RECONFIGURATION = header("if c is a reconfiguration, decided in slot s:"),
    NEW_CONFIGURATION = line("  from slot s + WINDOW: acceptors := c's acceptors"),
);

// No correct replica runs this line.
listing!(
    LOCAL_READS,
    None,
    ANSWER_READ = header("if c is a get: send apply(c) to its client; return"),
);

pub(super) fn caches_results(options: &ProtocolOptions) -> bool {
    options.duplicate_request == OnDuplicateRequest::Answer
}

pub(super) fn trace_branch(trace: &mut Trace<'_>, before: &Replica, branch: ReplicaBranch) {
    let after = trace.step.after.world.replica_state(before.id);
    let view = trace.view;
    let name = |command| view.command_name(command);
    match branch {
        ReplicaBranch::RequestQueued { command } => {
            trace_unanswered_request(trace, command, true);
            trace.record_lines(&[&PROPOSE, &WINDOW_CHECK]);
        }
        ReplicaBranch::RequestAlreadyQueued { command }
        | ReplicaBranch::RequestAlreadyProposed { command } => {
            trace_unanswered_request(trace, command, false);
        }
        ReplicaBranch::RequestAlreadyPerformed { command } => {
            let values = format!("{} was performed", name(command));
            trace.record_lines(&[&ON_REQUEST]);
            trace.record_condition(&REQUEST_CHECK, true, values);
        }
        ReplicaBranch::LocalRead { command } => {
            let values = format!("{} at slot_out {}", name(command), before.slot_out);
            trace.record_condition(&ANSWER_READ, true, values);
        }
        ReplicaBranch::Propose { slot, command } => {
            trace.record_lines(&[&PROPOSE, &WINDOW_CHECK, &SEND_PROPOSAL, &NEXT_SLOT_IN]);
            trace.record_condition(&UNDECIDED_CHECK, true, trace.slot_entry(slot, None));
            trace.record_with_values(&ASSIGN_SLOT, format!("slot {slot} := {}", name(command)));
        }
        ReplicaBranch::WindowFull { .. } => {
            let Replica {
                slot_in, slot_out, ..
            } = after;
            let window = trace.context.options.window;
            let values = format!("{slot_in} < {slot_out} + {window}");
            trace.record_condition(&WINDOW_CHECK, false, values);
        }
        ReplicaBranch::DecisionNew { slot, command } => {
            let values = format!("slot {slot} := {}", name(command));
            trace.record_lines(&[&ON_DECISION, &CALL_PROPOSE]);
            trace.record_condition(&DECISION_CHECK, true, values);
        }
        ReplicaBranch::DecisionKnown { slot, .. } => {
            let known = before.decisions.get(&slot).copied();
            trace.record_lines(&[&ON_DECISION, &CALL_PROPOSE]);
            trace.record_condition(&DECISION_CHECK, false, trace.slot_entry(slot, known));
        }
        ReplicaBranch::ProposalDisplaced { slot, proposed } => {
            let decided = after.decisions[&slot];
            let values = format!("slot {slot}: {} ≠ {}", name(proposed), name(decided));
            trace.record_lines(&[&PERFORM_LOOP, &REQUEUE]);
            trace.record_condition(&DISPLACED_CHECK, true, values);
        }
        ReplicaBranch::Perform { slot, command } => {
            trace_perform_call(trace, after, slot, command);
            trace.record_lines(&[&APPLY]);
        }
        ReplicaBranch::SkipDuplicate { slot, command } => {
            trace_perform_call(trace, after, slot, command);
        }
        ReplicaBranch::Reconfigure { configuration } => {
            let slot = configuration.first_slot();
            let acceptors = comma_separated(trace.context.acceptors_of(configuration).iter());
            trace.record_lines(&[&ON_RECONFIGURATION]);
            trace.record_with_values(&NEW_CONFIGURATION, format!("slot {slot}: {acceptors}"));
        }
        ReplicaBranch::Learn { slot, known } => {
            trace.record_condition(&ON_LEARN, known.is_some(), trace.slot_entry(slot, known));
        }
    }
}

fn trace_unanswered_request(trace: &mut Trace<'_>, command: CommandId, is_new: bool) {
    let (holds, state) = match (caches_results(&trace.context.options), is_new) {
        (true, _) => (false, "not performed"),
        (false, true) => (true, "is new"),
        (false, false) => (false, "is queued"),
    };
    let name = trace.view.command_name(command);
    trace.record_lines(&[&ON_REQUEST, &QUEUE_REQUEST]);
    trace.record_condition(&REQUEST_CHECK, holds, format!("{name} {state}"));
}

fn trace_perform_call(trace: &mut Trace<'_>, after: &Replica, slot: Slot, command: CommandId) {
    trace.record_condition(&PERFORM_LOOP, true, trace.slot_entry(slot, Some(command)));
    trace.record_lines(&[&CALL_PERFORM, &PERFORM, &NEXT_SLOT_OUT]);
    if let Some(earlier) = after.earlier_slot_deciding(slot, command) {
        trace.record_condition(&DUPLICATE_CHECK, true, format!("in slot {earlier}"));
    }
}
