//! The sequence diagram in the panel's Sequence tab. The other diagrams reuse its parts.
//!
//! ```text
//! # L0        A0
//! 1 ●         │  L0 starts an election with 0.0
//! 2 ●━━━━━━━━▶│  p1a(0.0)
//! 3 │◀━━━━━━━━●  p1b(0.0, [])
//! ```
//!
//! Each step has a row: a *margin* with its number, the lifelines, and a *caption*.

use std::ops::RangeInclusive;

use itertools::{Itertools, chain};
use ratatui::text::{Line, Span};

use super::lifelines::{
    DiagramEntry, Lifelines, MIN_LIFELINE_SPACING, delivered_or_dropped_message, shown_losses,
};
use crate::engine::narration::{HideableConcept, summarize_step};
use crate::engine::protocol::ProcessId;
use crate::engine::sim::{ActionClass, Detail, Envelope, Step};
use crate::engine::timeline::RunTree;
use crate::engine::wording::{join_with_and, truncate};
use crate::tui::scene::RunView;
use crate::tui::widgets::highlight::{highlight_notation, rejection_style};
use crate::tui::widgets::text::{display_width, first_fitting_text};
use crate::tui::widgets::theme::{BOLD, DIM, NEUTRAL_FILL, PLAIN};

/// The maximum distance between two lifelines in a diagram with captions, in columns.
const MAX_LIFELINE_SPACING: usize = 10;
/// The width that is reserved for the captions. The lifelines spread out only into the remaining
/// columns.
const PREFERRED_CAPTION_WIDTH: usize = 24;
const MIN_CAPTION_WIDTH: usize = "decision(1,A)".len();

/// Returns a header row of lifeline names, followed by one row for each step in `step_numbers`.
///
/// Idle processes are omitted. If the diagram doesn't fit in `width` columns, the clients are
/// omitted too, and then the replicas if necessary.
pub(crate) fn sequence_diagram_lines(
    run_view: &RunView<'_>,
    run: &RunTree,
    step_numbers: RangeInclusive<u32>,
    width: u16,
) -> Vec<Line<'static>> {
    let margin = StepMargin::new(run, step_numbers.clone());
    let width = usize::from(width).saturating_sub(margin.width());
    let mut processes = shown_processes_and_all_leaders(run_view);
    processes.retain(|process| is_involved_in_steps(run_view, run, step_numbers.clone(), *process));
    let fits = |count: usize| count * MIN_LIFELINE_SPACING + MIN_CAPTION_WIDTH <= width;
    if !fits(processes.len()) {
        processes.retain(|process| !matches!(process, ProcessId::Client(_)));
    }
    if !fits(processes.len()) {
        processes.retain(|process| !matches!(process, ProcessId::Replica(_)));
    }
    let lifelines = Lifelines {
        run_view,
        spacing: lifeline_spacing_beside_captions(processes.len(), width),
        processes,
    };
    let caption_width = width.saturating_sub(lifelines.width()) as u16;

    let mut lines = vec![Line::styled(margin.header() + &lifelines.header(), BOLD)];
    let steps = step_numbers.clone().map_while(|number| run.step_at(number));
    let entries: Vec<_> = steps.map(DiagramEntry::Step).collect();
    for ((number, entry), row) in step_numbers.zip(&entries).zip(lifelines.rows(&entries)) {
        let mut line = Line::from(step_number_span(run, number));
        line.push_span(Span::styled(margin.time(number), DIM));
        line.extend(row);
        line.extend(caption_of_steps(run_view, entry.steps(), caption_width));
        if number > run.step_number() {
            // A future step is dimmed. It loses its colors, which would be unreadable when dim.
            line = Line::styled(line.to_string(), DIM);
        }
        lines.push(line);
    }
    lines
}

/// Returns the distance between lifelines, given that `count` lifelines and the captions must share
/// `width` columns.
pub(super) fn lifeline_spacing_beside_captions(count: usize, width: usize) -> usize {
    let spacing = width.saturating_sub(PREFERRED_CAPTION_WIDTH) / count.max(1);
    spacing.clamp(MIN_LIFELINE_SPACING, MAX_LIFELINE_SPACING)
}

/// Returns the processes that the view shows, plus any hidden leaders. The leaders are included
/// because the arrow of each p1a and p2a needs a sender.
fn shown_processes_and_all_leaders(run_view: &RunView<'_>) -> Vec<ProcessId> {
    let is_shown = |process: &ProcessId| {
        run_view.view.shows_process(*process) || matches!(process, ProcessId::Leader(_))
    };
    run_view.world().cluster().processes().filter(is_shown).collect()
}

/// Returns `true` if `process` takes part in any of the steps in `step_numbers`. A process takes
/// part by acting, by being the sender or receiver of a delivered or dropped message, or by being
/// the receiver of a message that is lost as soon as it is sent.
pub(super) fn is_involved_in_steps(
    run_view: &RunView<'_>,
    run: &RunTree,
    step_numbers: RangeInclusive<u32>,
    process: ProcessId,
) -> bool {
    step_numbers.filter_map(|number| run.step_at(number)).any(|step| {
        let mut messages = chain(delivered_or_dropped_message(step), shown_losses(run_view, step));
        step.action.involved_processes().any(|id| id == process)
            || messages.any(|envelope| envelope.to == process)
    })
}

/// Returns `number`, right-aligned, and highlighted if it is the current step.
pub(crate) fn step_number_span(run: &RunTree, number: u32) -> Span<'static> {
    let width = step_number_width(run);
    let style = if number == run.step_number() { NEUTRAL_FILL } else { DIM };
    Span::styled(format!("{number:>width$}"), style)
}

fn step_number_width(run: &RunTree) -> usize {
    run.length_including_steps_ahead().to_string().len().max(2)
}

/// The columns to the left of the lifelines: the step's number and, if any step is timed, its time
/// in milliseconds.
pub(super) struct StepMargin<'a> {
    run: &'a RunTree,
    /// Includes the space before the time. Zero if there are no times.
    time_width: usize,
}

impl<'a> StepMargin<'a> {
    pub(crate) fn new(run: &'a RunTree, step_numbers: RangeInclusive<u32>) -> Self {
        let latest = step_numbers.filter_map(|number| run.time_of_step(number)).max();
        let time_width = latest.map_or(0, |time| time.as_millis().to_string().len().max(2) + 1);
        Self { run, time_width }
    }

    pub(super) fn width(&self) -> usize {
        step_number_width(self.run) + self.time_width + 1
    }

    pub(super) fn header(&self) -> String {
        let unit = if self.time_width > 0 { "ms" } else { "" };
        let (number_width, time_width) = (step_number_width(self.run), self.time_width);
        format!("{:>number_width$}{unit:>time_width$} ", "#")
    }

    /// Returns the time of step `number`, padded to fill the rest of the margin.
    pub(super) fn time(&self, number: u32) -> String {
        let time = self.run.time_of_step(number);
        let millis = time.map_or(String::new(), |time| time.as_millis().to_string());
        format!("{millis:>0$} ", self.time_width)
    }
}

/// Returns the caption of `steps`, which are either one step or the deliveries of one broadcast.
/// The caption of a delivery or a drop is the message, and that of any other step is a summary. A
/// note such as "chosen" is appended if the whole caption then still fits in `width` columns.
pub(super) fn caption_of_steps(
    run_view: &RunView<'_>,
    steps: &[&Step],
    width: u16,
) -> Line<'static> {
    let (view, Some(step)) = (run_view.view, steps.first()) else {
        return Line::default();
    };
    if let ActionClass::Loss(envelope) = step.action.class() {
        return lost_message_line(run_view, envelope, step, width);
    }
    let mut line = match delivered_or_dropped_message(step) {
        Some(envelope) => message_line(run_view, envelope, Some(step), width),
        None => highlight_notation(
            &truncate(&summarize_step(&view.with_colored_command_names(), step), width),
            PLAIN,
        ),
    };
    let makes_pvalue_chosen = |step: &&Step| step.after.monitor.newly_chosen_pvalue().is_some();
    let lost = steps.iter().flat_map(|step| shown_losses(run_view, step)).collect_vec();
    let is_rejection = step.action.envelope().is_some_and(|reply| reply.message.is_rejection());
    let note = if step.ignores_late_reply() && !is_rejection {
        Span::styled(" not needed", DIM)
    } else if steps.iter().any(makes_pvalue_chosen) && view.shows_concept(HideableConcept::Chosen) {
        Span::styled(" chosen", BOLD)
    } else if !lost.is_empty() {
        let kind = lost.iter().map(|envelope| envelope.message.kind().name()).all_equal_value();
        let receivers = join_with_and(lost.iter().map(|envelope| envelope.to).unique());
        Span::styled(format!(" ({} to {receivers} lost)", kind.unwrap_or("messages")), BOLD)
    } else {
        return line;
    };
    if line.width() + note.width() <= width.into() {
        line.push_span(note);
    }
    line
}

/// Returns the message of `envelope` and the word "lost". If both don't fit in `width` columns, the
/// message is reduced to its kind.
fn lost_message_line(
    run_view: &RunView<'_>,
    envelope: &Envelope,
    step: &Step,
    width: u16,
) -> Line<'static> {
    const NOTE: &str = " lost";
    let room = width.saturating_sub(NOTE.len() as u16);
    let shortest = run_view.view.notation(Detail::Minimal).message(&envelope.message);
    let mut line = if display_width(&shortest) <= room {
        message_line(run_view, envelope, Some(step), room)
    } else {
        Line::from(truncate(envelope.message.kind().name(), room))
    };
    line.push_span(Span::styled(NOTE, BOLD));
    line
}

/// Returns the message of `envelope`, without its sender and receiver, in at most `width` columns.
/// `step` is the step that delivers or drops the message, or `None` if it is still in flight.
pub(crate) fn message_line(
    run_view: &RunView<'_>,
    envelope: &Envelope,
    step: Option<&Step>,
    width: u16,
) -> Line<'static> {
    let view = run_view.view.with_colored_command_names();
    let texts = Detail::ON_SCREEN.map(|detail| view.notation(detail).message(&envelope.message));
    let Some(rejection) = run_view.rejection(envelope, step) else {
        return highlight_notation(&first_fitting_text(texts, width), PLAIN);
    };
    // If the full note doesn't fit, try to keep the word "late". Without color, only that word
    // distinguishes a late rejection from one that preempts the leader.
    let short_note = if rejection.is_late() { " late" } else { "" };
    let notes = [&format!(" {rejection}"), short_note, ""];
    let wordings = notes.map(|note| texts.each_ref().map(|text| format!("✗ {text}{note}")));
    Span::styled(first_fitting_text(wordings.concat(), width), rejection_style(rejection)).into()
}
