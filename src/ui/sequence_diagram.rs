//! The sequence diagram: a lifeline for each process, and a row for each step.
//!
//! A terminal can't draw a slanted line. So a message leaves its sender in the row in which it is
//! sent, runs down beside the sender's lifeline, and crosses over in the row in which it arrives:
//!
//! ```text
//!  # L0   A0   A1
//!  1 ●╮   │    │    L0 starts an election with 0.0
//!  2 ✗╎   │    │    L0 crashes
//!  3  ├───▸╮   │    p1a(0.0)
//!  4  ╰────────▸╮   p1a(0.0)
//! ```

use std::ops::RangeInclusive;

use ratatui::layout::Size;
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::Borders;

use super::text::{
    highlight_ballots_and_leaders, highlight_notation, junction_symbol, message_line, message_style,
};
use super::theme::{BOLD, DIM, FAULT, NEUTRAL_FILL, PLAIN};
use crate::app::RunViewModel;
use crate::narration::{HideableConcept, summarize_step};
use crate::protocol::ProcessId;
use crate::sim::{ActionClass, Envelope, State, Step, World};
use crate::timeline::RunTree;
use crate::wording::truncate;

/// The least and the greatest distance between two lifelines, in columns.
const MIN_PITCH: usize = 3;
const MAX_PITCH: usize = 10;
/// The captions get this many columns before the lifelines move further apart.
const PREFERRED_CAPTION_WIDTH: usize = 24;
const MIN_CAPTION_WIDTH: usize = 9;

/// Returns a header row of lifeline names, followed by one row for each step in `numbers`.
///
/// It omits idle processes. To fit in `width` columns, it also omits the lifelines of clients and then of replicas.
pub(super) fn sequence_diagram_lines(
    model: &RunViewModel<'_>,
    numbers: RangeInclusive<u32>,
    width: u16,
) -> Vec<Line<'static>> {
    let margin = StepMargin::new(model.run, numbers.clone());
    let width = usize::from(width).saturating_sub(margin.width());
    let mut processes = shown_processes(model);
    processes.retain(|process| takes_part(model.run, numbers.clone(), *process));
    let fits = |count: usize| count * MIN_PITCH + MIN_CAPTION_WIDTH <= width;
    if !fits(processes.len()) {
        processes.retain(|process| !matches!(process, ProcessId::Client(_)));
    }
    if !fits(processes.len()) {
        processes.retain(|process| !matches!(process, ProcessId::Replica(_)));
    }
    let lifelines = Lifelines::new(model, processes, width);
    let caption_width = width.saturating_sub(lifelines.width()) as u16;

    let mut lines = vec![Line::styled(margin.header() + &lifelines.header(), BOLD)];
    for number in numbers {
        let Some(step) = model.run.step_at(number) else {
            break;
        };
        let mut line = Line::from(step_number_span(model.run, number));
        line.push_span(Span::styled(margin.time(number), DIM));
        line.extend(lifelines.row_with_arrows(step));
        line.extend(step_caption(model, step, caption_width));
        if number > model.run.step_number() {
            // Dimmed colors would be unreadable.
            line = Line::styled(line.to_string(), DIM);
        }
        lines.push(line);
    }
    lines
}

/// Returns the diagram of a lesson's page, which fills `size`. Every displayed process has a
/// lifeline from the start, so that nothing moves while the diagram builds up.
pub(super) fn page_diagram_lines(model: &RunViewModel<'_>, size: Size) -> Vec<Line<'static>> {
    let processes = model.world().cluster().processes();
    let processes = processes.filter(|process| model.view.shows_process(*process));
    let lifelines = Lifelines::new(model, processes.collect(), size.width.into());
    let caption_width = size.width.saturating_sub(lifelines.width() as u16);
    let end = model.run.step_number() + 1;
    let first = model.frame.map_or(1, |frame| frame.first_step);
    let first = first.max((end + 1).saturating_sub(size.height.into()));

    let mut lines = vec![highlight_ballots_and_leaders(&lifelines.header(), BOLD)];
    for step in (first..end).filter_map(|number| model.run.step_at(number)) {
        let mut line = lifelines.row_with_arrows(step);
        line.extend(step_caption(model, step, caption_width));
        lines.push(line);
    }
    lines.resize(size.height.into(), lifelines.empty_row(model.world()));
    lines
}

/// Returns the processes that are displayed, and all leaders, since every p1a and p2a needs one.
pub(super) fn shown_processes(model: &RunViewModel<'_>) -> Vec<ProcessId> {
    let is_shown = |process: &ProcessId| {
        model.view.shows_process(*process) || matches!(process, ProcessId::Leader(_))
    };
    model
        .world()
        .cluster()
        .processes()
        .filter(is_shown)
        .collect()
}

/// Returns `true` if `process` acts, or its message is handled, in one of the steps in `numbers`.
pub(super) fn takes_part(run: &RunTree, numbers: RangeInclusive<u32>, process: ProcessId) -> bool {
    let mut steps = numbers.filter_map(|number| run.step_at(number));
    steps.any(|step| step.action.involved_processes().any(|id| id == process))
}

/// Returns `number`, right-aligned, and highlighted if it is the current step.
pub(super) fn step_number_span(run: &RunTree, number: u32) -> Span<'static> {
    let width = step_number_width(run);
    let style = if number == run.step_number() {
        NEUTRAL_FILL
    } else {
        DIM
    };
    Span::styled(format!("{number:>width$}"), style)
}

fn step_number_width(run: &RunTree) -> usize {
    run.branch_length().to_string().len().max(2)
}

/// The columns to the left of the lifelines: the step's number and, if any step is timed, its time
/// in milliseconds.
pub(super) struct StepMargin<'a> {
    run: &'a RunTree,
    /// Includes the space before the time. Zero if there are no times.
    time_width: usize,
}

impl<'a> StepMargin<'a> {
    pub(super) fn new(run: &'a RunTree, numbers: RangeInclusive<u32>) -> Self {
        let latest = numbers.filter_map(|number| run.time_of_step(number)).max();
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

    /// Returns the part of the margin that follows the number of step `number`.
    pub(super) fn time(&self, number: u32) -> String {
        let time = self.run.time_of_step(number);
        let millis = time.map_or(String::new(), |time| time.as_millis().to_string());
        format!("{millis:>0$} ", self.time_width)
    }
}

/// The processes of a diagram, at equal distances.
pub(super) struct Lifelines<'a> {
    model: &'a RunViewModel<'a>,
    processes: Vec<ProcessId>,
    pitch: usize,
}

type Cells = Vec<(&'static str, Style)>;

impl<'a> Lifelines<'a> {
    /// Spreads `processes` over the part of `width` columns that the captions don't need.
    pub(super) fn new(
        model: &'a RunViewModel<'a>,
        processes: Vec<ProcessId>,
        width: usize,
    ) -> Self {
        let pitch = width.saturating_sub(PREFERRED_CAPTION_WIDTH) / processes.len().max(1);
        Self {
            model,
            processes,
            pitch: pitch.clamp(MIN_PITCH, MAX_PITCH),
        }
    }

    /// Returns the width of a row, including the gap before its caption.
    pub(super) fn width(&self) -> usize {
        self.pitch * self.processes.len().saturating_sub(1) + MIN_PITCH
    }

    /// Returns the column of the lifeline of `process`, if it has one.
    pub(super) fn column(&self, process: ProcessId) -> Option<usize> {
        let index = self.processes.iter().position(|other| *other == process)?;
        Some(index * self.pitch)
    }

    /// Returns the names of the processes, each above its lifeline.
    pub(super) fn header(&self) -> String {
        let names = self.processes.iter().map(ProcessId::to_string);
        names.map(|name| format!("{name:0$}", self.pitch)).collect()
    }

    /// Returns a row with nothing but the lifelines of the processes that are up in `world`.
    pub(super) fn empty_row(&self, world: &World) -> Line<'static> {
        cells_to_line(self.lifeline_cells(world))
    }

    /// Returns the lifelines, with a mark on those of the processes that `step` happens to.
    pub(super) fn row_without_arrows(&self, step: &Step) -> Line<'static> {
        cells_to_line(self.marked_cells(step))
    }

    /// Like [`Self::row_without_arrows`], but also draws the messages.
    pub(super) fn row_with_arrows(&self, step: &Step) -> Line<'static> {
        let mut cells = self.marked_cells(step);
        let mut lanes = vec![Borders::NONE; cells.len()];
        for (index, process) in self.processes.iter().enumerate() {
            let lane = index * self.pitch + 1;
            lanes[lane] = self.lane_sides(*process, step);
            cells[lane] = (lane_symbol(lanes[lane]), DIM);
        }
        if let Some(envelope) = ending_message(step)
            && let (Some(from), Some(head)) = (self.column(envelope.from), self.column(envelope.to))
        {
            let (tail, style) = (from + 1, message_style(self.model, envelope));
            let (left, right) = (tail.min(head), tail.max(head));
            for column in (left..=right).filter(|column| *column != head) {
                // The arrow passes over the lanes that this step has nothing to do with.
                let is_joined = column == tail || lanes[column].contains(Borders::LEFT);
                let mut sides = if is_joined {
                    lanes[column]
                } else {
                    Borders::NONE
                };
                sides.set(
                    Borders::LEFT,
                    column > left || sides.contains(Borders::LEFT),
                );
                sides.set(Borders::RIGHT, column < right);
                cells[column] = (lane_symbol(sides), style);
            }
            if cells[head].0 == RECEIPT {
                cells[head] = (if tail < head { "▸" } else { "◂" }, style);
            }
        }
        cells_to_line(cells)
    }

    /// Returns the shape of the lane beside the lifeline of `sender`, in which its messages wait.
    fn lane_sides(&self, sender: ProcessId, step: &Step) -> Borders {
        let is_drawn =
            |envelope: &Envelope| envelope.from == sender && self.column(envelope.to).is_some();
        let has_messages = |state: &State| state.world.network().sent_by(sender).any(is_drawn);
        let is_waiting = has_messages(&step.after);
        let mut sides = Borders::NONE;
        sides.set(Borders::TOP, has_messages(&step.before));
        sides.set(Borders::BOTTOM, is_waiting);
        sides.set(
            Borders::LEFT,
            is_waiting && step.sent_messages().any(is_drawn),
        );
        sides
    }

    fn lifeline_cells(&self, world: &World) -> Cells {
        let mut cells = vec![(" ", PLAIN); self.width()];
        for (index, process) in self.processes.iter().enumerate() {
            if world.is_up(*process) {
                cells[index * self.pitch] = ("│", DIM);
            }
        }
        cells
    }

    fn marked_cells(&self, step: &Step) -> Cells {
        let mut cells = self.lifeline_cells(&step.before.world);
        let rejects = step
            .sent_messages()
            .any(|reply| self.model.is_marked_as_rejection(reply));
        let mark = match step.action.class() {
            ActionClass::Delivery(_) if rejects => ("✗", FAULT.patch(BOLD)),
            ActionClass::Delivery(envelope) => (RECEIPT, message_style(self.model, envelope)),
            ActionClass::Loss(_) => ("⊘", FAULT.patch(BOLD)),
            ActionClass::Crash(_) => ("✗", FAULT),
            ActionClass::Restart(machine) if step.before.world.is_machine_up(machine) => {
                ("✗", FAULT)
            }
            ActionClass::Restart(_)
            | ActionClass::Initiative(_)
            | ActionClass::Retransmission(_)
            | ActionClass::Ping(_) => ("●", PLAIN),
            ActionClass::Duplication(_)
            | ActionClass::LinkCut
            | ActionClass::Slowdown(_)
            | ActionClass::NetworkRepair
            | ActionClass::Bookkeeping => return cells,
        };
        let processes: Vec<ProcessId> = match ending_message(step) {
            Some(envelope) => vec![envelope.to],
            None => step.action.involved_processes().collect(),
        };
        for column in processes.into_iter().filter_map(|id| self.column(id)) {
            cells[column] = mark;
        }
        cells
    }
}

/// The mark of a process that receives a message. An arrowhead replaces it.
const RECEIPT: &str = "•";

/// Returns the symbol of a cell whose lines touch these `sides`. Waiting messages are dashed.
fn lane_symbol(sides: Borders) -> &'static str {
    match junction_symbol(sides) {
        _ if sides.is_empty() => " ",
        "│" => "╎",
        symbol => symbol,
    }
}

/// Returns the message that `step` delivers or drops.
pub(super) fn ending_message(step: &Step) -> Option<&Envelope> {
    let is_copied = matches!(step.action.class(), ActionClass::Duplication(_));
    step.action.envelope().filter(|_| !is_copied)
}

/// Returns the message or the summary of `step` in `width` columns. If there is room, it adds that
/// the message is lost, or that a command is now chosen.
pub(super) fn step_caption(model: &RunViewModel<'_>, step: &Step, width: u16) -> Line<'static> {
    let view = model.view;
    let mut line = match ending_message(step) {
        Some(envelope) => message_line(model, envelope, width),
        None => highlight_notation(model, &truncate(&summarize_step(view, step), width), PLAIN),
    };
    let is_chosen = step.after.monitor.newly_chosen_pvalue().is_some();
    let remark = if matches!(step.action.class(), ActionClass::Loss(_)) {
        " lost"
    } else if is_chosen && view.shows_concept(HideableConcept::Chosen) {
        " chosen"
    } else {
        ""
    };
    if line.width() + remark.len() <= width.into() {
        line.push_span(Span::styled(remark, BOLD));
    }
    line
}

fn cells_to_line(cells: Cells) -> Line<'static> {
    cells
        .into_iter()
        .map(|(symbol, style)| Span::styled(symbol, style))
        .collect()
}
