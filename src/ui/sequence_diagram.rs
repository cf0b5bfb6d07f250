//! The sequence diagram: a lifeline for each process, and an arrow for each delivery.

use std::ops::RangeInclusive;

use ratatui::style::Style;
use ratatui::text::{Line, Span};

use crate::app::RunViewModel;
use crate::narration::{HideableConcept, summarize_step};
use crate::protocol::ProcessId;
use crate::sim::{Action, ActionClass, Detail, Envelope, Step, World};
use crate::timeline::RunTree;

use super::highlight::highlight_notation;
use super::text::{display_width, first_fitting_text, truncate};
use super::theme::{self, BOLD, DIM, FAULT, PLAIN, SELECTED};

const MIN_PITCH: usize = 3;
const MAX_PITCH: usize = 10;
/// The captions get this many columns before the lifelines move further apart.
const PREFERRED_CAPTION_WIDTH: usize = 24;
const MIN_CAPTION_WIDTH: usize = 9;

/// Returns a header row of lifeline names, followed by one row for each step in `numbers`.
pub(super) fn sequence_diagram_lines(
    model: &RunViewModel<'_>,
    numbers: RangeInclusive<u32>,
    width: u16,
) -> Vec<Line<'static>> {
    let number_width = step_number_span(model.run, 0).width() + 1;
    let diagram = SequenceDiagram::new(
        model,
        usize::from(width).saturating_sub(number_width),
        PREFERRED_CAPTION_WIDTH,
    );
    let mut lines = vec![Line::styled(
        format!("{:number_width$}{}", "", diagram.lifeline_header()),
        BOLD,
    )];
    for number in numbers {
        let Some(step) = model.run.step_at(number) else {
            break;
        };
        let is_chosen = step.after.monitor.newly_chosen_pvalue().is_some()
            && model.view.shows_concept(HideableConcept::Chosen);
        let mut line = Line::from_iter([step_number_span(model.run, number), Span::raw(" ")]);
        line.extend(diagram.line_for_steps(&[step], if is_chosen { " chosen" } else { "" }));
        if number > model.run.step_number() {
            // Dimmed colors would be unreadable.
            line = Line::styled(line.to_string(), DIM);
        }
        lines.push(line);
    }
    lines
}

/// Returns `number`, right-aligned, and highlighted if it is the current step.
pub(super) fn step_number_span(run: &RunTree, number: u32) -> Span<'static> {
    let width = run.branch_length().to_string().len().max(2);
    let style = if number == run.step_number() {
        SELECTED
    } else {
        DIM
    };
    Span::styled(format!("{number:>width$}"), style)
}

/// The layout of a sequence diagram: the lifeline columns, and the caption area to their right.
pub(super) struct SequenceDiagram<'a> {
    model: &'a RunViewModel<'a>,
    lifelines: Vec<(ProcessId, usize)>,
    width: usize,
    caption_width: u16,
}

type StyledSymbolRow = Vec<(&'static str, Style)>;

impl<'a> SequenceDiagram<'a> {
    /// Fits the diagram into `width` columns, omitting clients and then replicas if necessary.
    pub(super) fn new(model: &'a RunViewModel<'a>, width: usize, caption_width: usize) -> Self {
        let mut processes: Vec<ProcessId> = model.world().cluster().processes().collect();
        processes.retain(|process| {
            model.view.shows_process(*process) || matches!(process, ProcessId::Leader(_))
        });
        let fits = |count: usize| count * MIN_PITCH + MIN_CAPTION_WIDTH <= width;
        if !fits(processes.len()) {
            processes.retain(|process| !matches!(process, ProcessId::Client(_)));
        }
        if !fits(processes.len()) {
            processes.retain(|process| !matches!(process, ProcessId::Replica(_)));
        }
        let pitch = (width.saturating_sub(caption_width) / processes.len().max(1))
            .clamp(MIN_PITCH, MAX_PITCH);
        let lifelines_width = pitch * processes.len().saturating_sub(1) + 2;
        Self {
            model,
            lifelines: processes.into_iter().zip((0..).step_by(pitch)).collect(),
            width: lifelines_width,
            caption_width: width.saturating_sub(lifelines_width + 1) as u16,
        }
    }

    /// Returns the column of the lifeline of `process`.
    pub(super) fn lifeline_column(&self, process: ProcessId) -> Option<usize> {
        let lifeline = self.lifelines.iter().find(|(other, _)| *other == process);
        lifeline.map(|(_, column)| *column)
    }

    /// Returns the names of the processes, each above its lifeline.
    pub(super) fn lifeline_header(&self) -> String {
        let mut names = String::new();
        for (process, column) in &self.lifelines {
            names = format!("{names:<column$}{process}");
        }
        names
    }

    /// Returns the arrows of `steps`, the caption of the last one, and `remark` if it fits.
    pub(super) fn line_for_steps(&self, steps: &[&Step], remark: &'static str) -> Line<'static> {
        let (Some(first), Some(last)) = (steps.first(), steps.last()) else {
            return Line::default();
        };
        let mut cells = self.lifeline_cells(&first.before.world);
        for step in steps {
            self.draw_step(step, &mut cells);
        }
        let mut line = cells_to_line(cells);
        line.push_span(" ");
        let caption = self.step_caption(last, self.caption_width);
        line.extend(highlight_notation(self.model, &caption, PLAIN));
        if display_width(&caption) + display_width(remark) <= self.caption_width {
            line.push_span(Span::styled(remark, BOLD));
        }
        line
    }

    fn lifeline_cells(&self, world: &World) -> StyledSymbolRow {
        let mut cells = vec![(" ", PLAIN); self.width];
        for (_, column) in self
            .lifelines
            .iter()
            .filter(|(process, _)| world.is_up(*process))
        {
            cells[*column] = ("│", DIM);
        }
        cells
    }

    fn draw_step(&self, step: &Step, cells: &mut StyledSymbolRow) {
        let mark = match step.action.class() {
            ActionClass::Delivery(envelope) => {
                return self.draw_arrow(envelope, step_sends_rejection(step).then_some("!"), cells);
            }
            ActionClass::Loss(envelope) => return self.draw_arrow(envelope, Some("⊘"), cells),
            ActionClass::Crash(_) => ("✗", FAULT),
            ActionClass::Restart(machine) if step.before.world.is_machine_up(machine) => {
                ("✗", FAULT)
            }
            ActionClass::Restart(_)
            | ActionClass::Initiative(_)
            | ActionClass::Retransmission(_)
            | ActionClass::Ping(_)
            | ActionClass::Duplication(_) => ("●", PLAIN),
            ActionClass::NetworkFault | ActionClass::NetworkRepair | ActionClass::Bookkeeping => {
                return;
            }
        };
        for column in step
            .action
            .involved_processes()
            .filter_map(|process| self.lifeline_column(process))
        {
            cells[column] = mark;
        }
    }

    /// Draws an arrow from the sender to the receiver. `failure` replaces its head.
    fn draw_arrow(
        &self,
        envelope: &Envelope,
        failure: Option<&'static str>,
        cells: &mut StyledSymbolRow,
    ) {
        let style = match (envelope.from, envelope.to) {
            (ProcessId::Leader(leader), _) | (_, ProcessId::Leader(leader)) => {
                theme::leader_style(leader)
            }
            _ => PLAIN,
        };
        let (from, to) = match (
            self.lifeline_column(envelope.from),
            self.lifeline_column(envelope.to),
        ) {
            (Some(from), Some(to)) if from != to => (from, to),
            (from, to) => {
                if let Some(column) = to.or(from) {
                    cells[column] = ("•", style);
                }
                return;
            }
        };
        for cell in &mut cells[from.min(to) + 1..from.max(to)] {
            if matches!(cell.0, " " | "│") {
                *cell = ("─", style);
            }
        }
        if cells[from].0 != "●" {
            cells[from] = ("•", style);
        }
        let (column, head) = if from < to {
            (to - 1, "▸")
        } else {
            (to + 1, "◂")
        };
        cells[column] = failure.map_or((head, style), |symbol| (symbol, FAULT.patch(BOLD)));
    }

    fn step_caption(&self, step: &Step, width: u16) -> String {
        let view = &self.model.view;
        let (Action::Deliver(envelope) | Action::Drop(envelope)) = &step.action else {
            return truncate(&summarize_step(view, step), width);
        };
        let label = |detail| view.notation(detail).message(&envelope.message);
        first_fitting_text(Detail::ON_SCREEN.map(label), width)
    }
}

fn cells_to_line(cells: StyledSymbolRow) -> Line<'static> {
    cells
        .into_iter()
        .map(|(symbol, style)| Span::styled(symbol, style))
        .collect()
}

/// Returns `true` if the receiver answered with a ballot higher than that of the request.
fn step_sends_rejection(step: &Step) -> bool {
    step.sent_messages()
        .any(|reply| reply.message.ballot() > reply.message.request_ballot())
}
