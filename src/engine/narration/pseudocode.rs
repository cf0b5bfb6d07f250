//! Pseudocode for each role, adapted from Figures 1, 4, 6 and 7 of the PMMC paper. This module also
//! works out which lines a step executed.

use std::collections::BTreeMap;
use std::ptr;

use itertools::Itertools;

use super::garbage_collection;
pub use super::listing::{CodeLine, Listing, ValueAnnotation};
use super::listing::{PseudocodeTrace, header, line, listing};
use super::roles::replica::caches_results;
use super::roles::{acceptor, client, commander, leader_pseudocode, replica, scout};
pub use super::variables::{CodeOwner, Thread};
use super::variables::{parameters, variables_before};
use super::view_options::ViewOptions;
use crate::engine::protocol::{HandlerBranch, MessageKind, OnLowerP2b, ProcessId, Slot};
use crate::engine::sim::{Action, Event, ProcessRef, Step};
use crate::engine::wording::format_count;

/// All listings, in display order.
pub static LISTINGS: [&Listing; 18] = [
    &acceptor::LISTING,
    &leader_pseudocode::LISTING,
    &scout::LISTING,
    &commander::LISTING,
    &replica::LISTING,
    &DEFINITIONS,
    &STABLE_STORAGE,
    &CLIENT_TIMER,
    &REPLICA_TIMER,
    &LEADER_TIMER,
    &MISSED_P1A,
    &leader_pseudocode::FAILURE_DETECTION,
    &client::LISTING,
    &acceptor::STATE_REDUCTION,
    &replica::LOCAL_READS,
    &replica::RECONFIGURATION,
    &leader_pseudocode::RECONFIGURATION,
    &garbage_collection::LISTING,
];

/// Initial values, and the notation that the other listings use.
static DEFINITIONS: Listing = Listing {
    title: Some("Initial state and notation"),
    lines: &[
        &line("acceptor: ballot_num = none, accepted = {}"),
        &line("leader: ballot_num = (0, leader id)"),
        &line("scout(b), commander(b, s, c): waitfor = acceptors"),
        &line("replica: slot_in = slot_out = 1").with_text_if(
            |options| options.first_slot != Slot(1),
            "replica: slot_in = slot_out = the first slot",
        ),
        &line("pmax(r): per slot, the highest ballot's command"),
        &line("x <| y: all of y, and x for slots that y lacks"),
        &line("to b: only b's scout or commander gets this reply"),
    ],
};

/// State that must reach the disk before a message reveals it (paper, section 4).
static STABLE_STORAGE: Listing = Listing {
    title: Some("Stable storage (the paper leaves the details open)"),
    lines: &[
        &header("acceptor, before it replies:"),
        &line("  write ballot_num and accepted to disk"),
        &header("leader, before it sends p1a:"),
        &line("  write ballot_num to disk"),
        &header("leader, after a restart:"),
        &line("  use a ballot higher than the one on disk"),
    ],
};

// The client's retransmission timer, which section 3 of the paper describes without pseudocode.
listing!(
    CLIENT_TIMER,
    Some("Client timer (the paper describes it in prose)"),
    ON_CLIENT_TIMER = header("client, when its timer fires:"),
    RESEND_REQUEST = line("  for c without a response: resend request(c)"),
    ON_PERFORMED_REQUEST = header("replica, on request(c) that it has performed:"),
    RESEND_RESULT = line("  resend result[c] to the client")
        .with_text_if(|options| !caches_results(options), "  propose it again, as the paper does",),
);

listing!(
    REPLICA_TIMER,
    Some("Replica timer (not in the paper)"),
    ON_REPLICA_TIMER = header("replica, when its timer fires:"),
    UNDECIDED_LOOP = line("  for s in proposals, not in decisions:"),
    RESEND_PROPOSAL = line("    send propose(s, proposals[s]) to all leaders"),
    KNOWN_SLOTS = line("  known := max(slot_in, last decision)"),
    SEND_LEARN = line("  for s < known, not in decisions: send learn(s)"),
);

listing!(
    LEADER_TIMER,
    Some("Leader timer (not in the paper)"),
    ON_LEADER_TIMER = header("leader, when its timer fires:"),
    SCOUTS_RESEND = line("  each scout: resend p1a to all in waitfor"),
    COMMANDERS_RESEND = line("  each commander: resend p2a to all in waitfor"),
    LOWER_P2B_REMARK = line("    (a p2b with a lower ballot doesn't end it)").with_text_if(
        |options| options.lower_p2b == OnLowerP2b::Exit,
        "    (in the paper, any rejection ends it)",
    ),
);

// Recovery for an acceptor that missed the p1a. Without it, that acceptor would reject every p2a.
listing!(
    MISSED_P1A,
    Some("Recovery from a missed p1a (not in the paper)"),
    TO_REPEAT_P1A = header("active leader, to let an acceptor vote too:"),
    REPEAT_P1A = line("  resend p1a(ballot_num) to that acceptor"),
    MISSED_P1A_REMARK = line("    (needed if its p2b has a lower ballot)"),
);

/// Maximum number of loop iterations to annotate. An election may loop over thousands of slots.
const MAX_ANNOTATED_ITERATIONS: usize = 8;

/// One line of a handler that runs in a step. `status` says whether this particular line ran.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ExecutedLine {
    /// The line as it reads in the protocol variant in use.
    pub text: &'static str,
    /// Whether the line opens a handler or function.
    pub is_header: bool,
    /// The part of the process that the line belongs to.
    pub thread: Thread,
    /// What the step does with the line.
    pub status: LineStatus,
    /// Distinct values that the line compared or assigned. In a loop, only the first few are kept.
    pub annotations: Vec<ValueAnnotation>,
}

/// What a step does with a line of its handler.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LineStatus {
    /// The line ran. For an `if` whose body is on later lines, the condition may have been false.
    Ran,
    /// The line has the form `if condition: body`, and the condition was false.
    ConditionFalse,
    /// The step did not get to the line.
    Skipped,
    /// The step has yet to be taken.
    Pending,
}

/// Returns the lines that `step` executed, in the order in which their handlers began. If a bug
/// changed the step, the lines also say what correct Paxos would have done.
pub fn executed_lines(view: &ViewOptions, step: &Step) -> Vec<ExecutedLine> {
    let mut lines = executed_handlers(view, step);
    lines.retain(|line| line.status != LineStatus::Skipped || !line.annotations.is_empty());
    lines
}

/// The code that one process, scout or commander runs in a step.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct OwnerCode {
    /// Whose code it is.
    pub owner: CodeOwner,
    /// The owner's variables before the step, such as `ballot_num = 0.1`, if it has any to show.
    pub variables_before: Option<String>,
    /// The lines of the owner's handlers. If the step is a delivery, the first line is annotated
    /// with the handler's parameters.
    pub lines: Vec<ExecutedLine>,
}

impl OwnerCode {
    /// Returns the code of the first owner that acts in `step`, or `None` if no code runs. If a
    /// scout reports to its leader within the step, the leader's code is left out.
    pub fn executed(view: &ViewOptions, step: &Step) -> Option<Self> {
        Self::new(view, step, executed_handlers(view, step))
    }

    /// Returns the first handler that `step` is going to run, without revealing which lines will
    /// run. Returns `None` if no code is going to run.
    pub(crate) fn upcoming(view: &ViewOptions, step: &Step) -> Option<Self> {
        let lines = executed_handlers(view, step);
        let first = lines.chunk_by(|_, next| !next.is_header).next()?;
        let pending = first.iter().map(|line| ExecutedLine {
            status: LineStatus::Pending,
            annotations: Vec::new(),
            ..*line
        });
        Self::new(view, step, pending.collect())
    }

    fn new(view: &ViewOptions, step: &Step, mut lines: Vec<ExecutedLine>) -> Option<Self> {
        let header = lines.first_mut()?;
        let owner = CodeOwner { process: acting_process(step)?, thread: header.thread };
        if let Action::Deliver(envelope) = &step.action {
            let values = parameters(view, envelope);
            header.annotations.insert(0, ValueAnnotation { values, holds: None });
        }
        lines.retain(|line| line.thread == owner.thread);
        Some(Self { owner, variables_before: variables_before(view, step, owner), lines })
    }
}

fn acting_process(step: &Step) -> Option<ProcessId> {
    let executing = step.events.iter().find_map(|event| match *event {
        Event::Executed { process, .. } => Some(process),
        _ => None,
    });
    // A retransmission records no handler branches, so take its process from the action.
    executing.or_else(|| step.action.involved_processes().next())
}

fn thread_of(line: &CodeLine) -> Thread {
    let is_in = |listing: &Listing| listing.lines.iter().any(|&other| ptr::eq(other, line));
    if is_in(&scout::LISTING) {
        Thread::Scout
    } else if is_in(&commander::LISTING) {
        Thread::Commander
    } else {
        Thread::Main
    }
}

/// Like [`executed_lines`], but includes the lines that each handler skipped.
pub fn executed_handlers(view: &ViewOptions, step: &Step) -> Vec<ExecutedLine> {
    let context = step.before.world.context();
    let actual_trace = trace_step(view, step);
    let mut trace_with_bug_notes = actual_trace.clone();
    // `replay_without_bugs` also switches to majorities if the quorums don't intersect. The replay
    // can then differ even without a bug, so don't compare with it in that case.
    let can_blame_bug = context.quorums_intersect() && !view.hides_enabled_bug(context);
    let bug_free_step = step.replay_without_bugs().filter(|_| can_blame_bug);
    if let Some(bug_free_step) = &bug_free_step {
        trace_with_bug_notes.annotate_differences_from(&trace_step(view, bug_free_step));
    }
    let first_execution = |line: &&CodeLine| trace_with_bug_notes.first_execution_index(line);
    let handlers = LISTINGS
        .iter()
        .flat_map(|listing| listing.lines.chunk_by(|_, next| !next.is_header))
        .filter_map(|handler| Some((handler.iter().filter_map(first_execution).min()?, handler)))
        .sorted_by_key(|&(start, _)| start);
    let handler_lines = handlers.flat_map(|(_, handler)| handler).map(|line| {
        let has_inline_body = line.text(&context.options).contains(": ");
        let outcomes =
            actual_trace.distinct_annotations(line).into_iter().map(|values| values.holds);
        let was_always_false = outcomes.dedup().eq([Some(false)]);
        let status = match actual_trace.first_execution_index(line) {
            None => LineStatus::Skipped,
            // If a bug changed this step, the body may have run despite a false condition.
            Some(_) if has_inline_body && was_always_false && bug_free_step.is_none() => {
                LineStatus::ConditionFalse
            }
            Some(_) => LineStatus::Ran,
        };
        ExecutedLine {
            text: line.text(&context.options),
            is_header: line.is_header,
            thread: thread_of(line),
            status,
            annotations: trace_with_bug_notes.distinct_annotations(line),
        }
    });
    handler_lines.collect()
}

/// Traces the branches that ran in `step`, at most [`MAX_ANNOTATED_ITERATIONS`] of each kind.
fn trace_step<'a>(view: &'a ViewOptions, step: &'a Step) -> PseudocodeTrace<'a> {
    let mut trace = PseudocodeTrace::new(view, step);
    trace_retransmission(&mut trace);
    let mut counts = BTreeMap::new();
    for event in &step.events {
        let Event::Executed { process, branch } = *event else {
            continue;
        };
        let count = counts.entry(branch.qualified_name()).or_insert(0);
        *count += 1;
        if *count <= MAX_ANNOTATED_ITERATIONS
            && let Some(before) = step.before.world.process(process)
        {
            trace_branch(&mut trace, before, branch);
        }
    }
    trace
}

/// Traces `branch`, given the state that its process had `before` the step.
fn trace_branch(trace: &mut PseudocodeTrace<'_>, before: ProcessRef<'_>, branch: HandlerBranch) {
    match (branch, before) {
        (HandlerBranch::Client(branch), _) => client::trace_branch(trace, branch),
        (HandlerBranch::Replica(branch), ProcessRef::Replica(before)) => {
            replica::trace_branch(trace, &before.state, branch);
        }
        (HandlerBranch::Leader(branch), ProcessRef::Leader(before)) => {
            leader_pseudocode::trace_branch(trace, &before.state, branch);
        }
        (HandlerBranch::Scout(branch), ProcessRef::Leader(before)) => {
            scout::trace_branch(trace, &before.state, branch);
        }
        (HandlerBranch::Commander(branch), ProcessRef::Leader(before)) => {
            commander::trace_branch(trace, &before.state, branch);
        }
        (HandlerBranch::Acceptor(branch), ProcessRef::Acceptor(before)) => {
            acceptor::trace_branch(trace, &before.state, branch);
        }
        (HandlerBranch::GarbageCollection(branch), _) => {
            garbage_collection::trace_branch(trace, before, branch);
        }
        _ => unreachable!("a process runs only the handlers of its role"),
    }
}

/// Traces the step if it is a retransmission. Such a step records no handler branches, so the trace
/// is derived from the messages that were sent.
fn trace_retransmission(trace: &mut PseudocodeTrace<'_>) {
    let step = trace.step;
    let count = |kind| step.sent_messages().filter(|sent| sent.message.kind() == kind).count();
    let messages = |kind| format_count(count(kind), "message", "messages");
    match step.action {
        Action::Resend(ProcessId::Client(_)) => {
            trace.record_lines(&[&ON_CLIENT_TIMER]);
            trace.record_with_values(&RESEND_REQUEST, messages(MessageKind::Request));
        }
        Action::Resend(ProcessId::Replica(_)) => {
            trace.record_lines(&[&ON_REPLICA_TIMER, &UNDECIDED_LOOP, &KNOWN_SLOTS]);
            if count(MessageKind::Propose) > 0 {
                trace.record_with_values(&RESEND_PROPOSAL, messages(MessageKind::Propose));
            }
            trace.record_with_values(&SEND_LEARN, messages(MessageKind::Learn));
        }
        Action::Resend(ProcessId::Leader(_)) => {
            trace.record_lines(&[&ON_LEADER_TIMER]);
            trace.record_with_values(&SCOUTS_RESEND, messages(MessageKind::P1a));
            trace.record_with_values(&COMMANDERS_RESEND, messages(MessageKind::P2a));
        }
        Action::ResendP1a(..) => trace.record_lines(&[&TO_REPEAT_P1A, &REPEAT_P1A]),
        _ => {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_line_fits_on_a_slide() {
        for line in LISTINGS.iter().flat_map(|listing| listing.lines) {
            let variant = line.variant.map(|(_, text)| text);
            for text in variant.into_iter().chain([line.text]) {
                assert!(text.chars().count() <= 52, "{text}");
            }
        }
    }
}
