//! The time diagram, as in textbooks: a line for each process, and arrows between them. Steps that
//! belong together are one row: a leader that asks two acceptors has one arrow with two heads.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Paragraph, Widget};

use crate::app::RunViewModel;
use crate::narration::{Concept, ViewOptions, action_label, message_text};
use crate::protocol::ProcessId;
use crate::sim::{Action, Envelope, Step, World};
use crate::timeline::RunTree;

use super::style::{BOLD, DIM, RED, SELECTED, command_color, highlight_commands_and_ballots};
use super::{draw_title_border, panel_inner_area, truncate};

/// The columns of a step's number.
const NUMBER: usize = 6;

/// The columns for the words at the right.
const WORDS: usize = 32;

/// The least columns from one process's line to the next.
const LEAST_PITCH: usize = 3;

/// Draws the diagram; the names and the step where one is stay in sight.
pub(super) fn draw(picture: &RunViewModel<'_>, area: Rect, buffer: &mut Buffer) {
    let inner = panel_inner_area(area);
    let run = (picture.run, picture.view.clone());
    let diagram = SequenceDiagram::numbered_run(run, inner.width.into());
    let turns = diagram.turns();
    let here = picture.run.step_number();
    let first_step = here.saturating_sub(u32::from(inner.height) / 2);
    let first_row = turns.partition_point(|turn| turn.number <= first_step);
    let last_first_row = (turns.len() + 1).saturating_sub(inner.height.into());
    draw_title_border("The run so far, and what lies ahead", "", area, buffer);
    let mut lines = vec![diagram.numbered_names()];
    for turn in &turns[first_row.min(last_first_row)..] {
        lines.push(diagram.numbered(turn));
    }
    Paragraph::new(lines).render(inner, buffer);
}

/// The diagram in so many columns: the names, and a row for each turn.
pub(super) fn lines(run: (&RunTree, ViewOptions), width: usize) -> Vec<Line<'static>> {
    let diagram = SequenceDiagram::numbered_run(run, width);
    let mut lines = vec![diagram.numbered_names()];
    for turn in diagram.turns() {
        lines.push(diagram.numbered(&turn));
    }
    lines
}

/// Steps that are drawn in one row.
#[derive(Default)]
pub(super) struct DiagramRow<'a> {
    /// The number of the last one.
    pub(super) number: u32,
    pub(super) steps: Vec<&'a Step>,
}

/// A run, and where each process has its line.
pub(super) struct SequenceDiagram<'a> {
    session: &'a RunTree,
    view: ViewOptions,
    lines: Vec<(ProcessId, usize)>,
    width: usize,
    /// The columns for the words.
    words: usize,
}

/// A row while it is drawn: a sign for each column.
type RowCells = Vec<(&'static str, Style)>;

fn line_of(cells: RowCells) -> Line<'static> {
    let mut line = Line::default();
    for (sign, style) in cells {
        line.push_span(Span::styled(sign, style));
    }
    line
}

impl<'a> SequenceDiagram<'a> {
    fn numbered_run(run: (&'a RunTree, ViewOptions), width: usize) -> Self {
        Self::new(run, width.saturating_sub(NUMBER), WORDS)
    }

    /// A line for each process that is in sight or does something; where there is no room, clients
    /// and replicas have none. Of so many columns, the words take at least `words`.
    pub(super) fn new(
        (session, view): (&'a RunTree, ViewOptions),
        columns: usize,
        words: usize,
    ) -> Self {
        let mut actors = Vec::new();
        for (_, step) in session.nearby_steps() {
            actors.extend(step.action.involved_processes());
        }
        let mut processes: Vec<ProcessId> = session.world().cluster().processes().collect();
        processes.retain(|process| match process {
            ProcessId::Client(_) | ProcessId::Replica(_) => actors.contains(process),
            _ => view.shows_process(*process),
        });
        if columns < words + LEAST_PITCH * processes.len() {
            processes
                .retain(|process| matches!(process, ProcessId::Leader(_) | ProcessId::Acceptor(_)));
        }
        let pitch = (columns.saturating_sub(words) / processes.len().max(1)).clamp(LEAST_PITCH, 10);
        let width = pitch * processes.len();
        let lines = processes.into_iter().zip((0..).step_by(pitch)).collect();
        Self {
            session,
            view,
            lines,
            width,
            words: columns.saturating_sub(width + 1),
        }
    }

    /// The column of a process's line.
    pub(super) fn column(&self, process: ProcessId) -> Option<usize> {
        let mut lines = self.lines.iter();
        let (_, column) = lines.find(|(other, _)| *other == process)?;
        Some(*column)
    }

    /// The names of the processes, each above its line.
    pub(super) fn names(&self) -> String {
        let mut names = String::new();
        for (process, column) in &self.lines {
            names = format!("{names:<column$}{process}");
        }
        format!("{names:<width$}", width = self.width)
    }

    fn numbered_names(&self) -> Line<'static> {
        Line::styled(format!("{:NUMBER$}{}", "", self.names()), BOLD)
    }

    fn numbered(&self, turn: &DiagramRow<'_>) -> Line<'static> {
        let (sign, style) = if turn.number == self.session.step_number() {
            ("→", SELECTED)
        } else {
            (" ", Style::new())
        };
        let mut line = Line::default();
        line.push_span(Span::styled(format!("{sign}{:>4}", turn.number), style));
        line.push_span(" ");
        let mut steps = turn.steps.iter();
        let is_chosen = steps.any(|step| step.after.monitor.newly_chosen().is_some());
        let rest = match turn.steps.as_slice() {
            [step] if matches!(step.action, Action::SetOption(_)) => {
                self.cut_line(&self.said(step))
            }
            _ if is_chosen && self.view.shows(Concept::Chosen) => self.row(turn, " chosen"),
            _ => self.row(turn, ""),
        };
        line.spans.extend(rest.spans);
        line
    }

    /// The steps in rows. A row ends at the step where one is.
    pub(super) fn turns(&self) -> Vec<DiagramRow<'a>> {
        let mut turns: Vec<DiagramRow<'a>> = Vec::new();
        for (number, step) in self.session.nearby_steps() {
            if let Some(turn) = turns.last_mut()
                && turn.number != self.session.step_number()
                && self.continues(turn, step)
            {
                turn.number = number;
                turn.steps.push(step);
                continue;
            }
            turns.push(DiagramRow {
                number,
                steps: vec![step],
            });
        }
        turns
    }

    /// Whether a step belongs to this turn.
    fn continues(&self, turn: &DiagramRow<'_>, step: &Step) -> bool {
        let mut earlier = turn.steps.iter();
        earlier.all(|earlier| self.belong_together(earlier, step))
    }

    /// Whether one process says the same to several, or several to one. An election belongs to the
    /// first questions that it sends.
    fn belong_together(&self, earlier: &Step, step: &Step) -> bool {
        let Some(envelope) = step.action.message() else {
            return false;
        };
        if matches!(earlier.action, Action::StartElection(_)) {
            return earlier.sent().any(|sent| sent == envelope);
        }
        let Some(other) = earlier.action.message() else {
            return false;
        };
        let has_one_end = (other.from == envelope.from) != (other.to == envelope.to);
        has_one_end
            && other.message.request_ballot() == envelope.message.request_ballot()
            && self.said(earlier) == self.said(step)
    }

    /// The lines of the processes, and the arrows between them.
    pub(super) fn arrows(&self, turn: &DiagramRow<'_>) -> Line<'static> {
        let Some(first) = turn.steps.first() else {
            return Line::default();
        };
        let mut cells = self.lifelines(&first.before.world);
        for step in &turn.steps {
            match &step.action {
                Action::Deliver(envelope) => {
                    self.arrow(&mut cells, envelope, head(step));
                }
                Action::Drop(envelope) => self.arrow(&mut cells, envelope, Some("✕")),
                action => {
                    let sign = if matches!(action, Action::Crash(_)) {
                        "✕"
                    } else {
                        "●"
                    };
                    for column in action
                        .involved_processes()
                        .filter_map(|party| self.column(party))
                    {
                        cells[column] = (sign, BOLD);
                    }
                }
            }
        }
        line_of(cells)
    }

    /// The lines of the processes that are up.
    fn lifelines(&self, world: &World) -> RowCells {
        let mut cells = vec![(" ", Style::new()); self.width];
        for (process, column) in &self.lines {
            if world.is_up(*process) {
                cells[*column] = ("│", DIM);
            }
        }
        cells
    }

    /// A row in which nothing happens, after this turn.
    pub(super) fn pause(&self, turn: &DiagramRow<'_>) -> Line<'static> {
        match turn.steps.last() {
            Some(last) => line_of(self.lifelines(&last.after.world)),
            None => Line::default(),
        }
    }

    /// From the sender to the receiver, in the colour of the command. `head` takes the place of
    /// the usual one.
    fn arrow(&self, cells: &mut RowCells, envelope: &Envelope, head: Option<&'static str>) {
        let (Some(from), Some(to)) = (self.column(envelope.from), self.column(envelope.to)) else {
            return;
        };
        let style = match envelope.message.command() {
            Some(command) => Style::new().fg(command_color(command)),
            None => Style::new(),
        };
        for cell in cells.iter_mut().take(from.max(to)).skip(from.min(to) + 1) {
            match cell.0 {
                // A process that it passes takes no part in it.
                "│" => cell.0 = "┼",
                " " => *cell = ("─", style),
                _ => {}
            }
        }
        if cells[from].0 != "●" {
            cells[from] = ("•", style);
        }
        if from == to {
            return;
        }
        let (place, usual) = if from < to {
            (to - 1, "▸")
        } else {
            (to + 1, "◂")
        };
        cells[place] = match head {
            Some(sign) => (sign, RED),
            None => (usual, style),
        };
    }

    /// A dashed line across the diagram, and what is different from there on.
    pub(super) fn cut_line(&self, words: &str) -> Line<'static> {
        let columns = self.width + 1 + self.words;
        let room = columns.saturating_sub(words.chars().count() + 1);
        let dashes = "╌".repeat(self.width.min(room));
        Line::styled(truncate(&format!("{dashes} {words}"), columns), RED)
    }

    /// The arrows, what was said or done in a few words, and what comes of it.
    pub(super) fn row(&self, turn: &DiagramRow<'_>, result: &'static str) -> Line<'static> {
        let mut line = self.arrows(turn);
        line.push_span(" ");
        if let Some(last) = turn.steps.last() {
            let words = highlight_commands_and_ballots(&self.said(last), &self.view, Style::new());
            line.spans.extend(words.spans);
        }
        line.push_span(Span::styled(result, BOLD));
        line
    }

    /// What a message says, as far as there is room.
    fn message(&self, step: &Step, envelope: &Envelope) -> String {
        let world = &step.before.world;
        let words = message_text(&self.view, world, envelope);
        truncate(&words, self.words)
    }

    fn said(&self, step: &Step) -> String {
        match &step.action {
            Action::Deliver(envelope) => self.message(step, envelope),
            Action::Drop(envelope) => format!("lost: {}", self.message(step, envelope)),
            action => {
                let words = action_label(&self.view, &step.before.world, action);
                match action.involved_processes().next() {
                    // Where there is little room, the sign on its line has to say who does it.
                    Some(party) if words.chars().count() > self.words => {
                        words.replacen(&format!("{party} "), "", 1)
                    }
                    _ => words,
                }
            }
        }
    }
}

/// The head of an arrow that is refused: because of a newer promise, or of a deliberate bug.
fn head(step: &Step) -> Option<&'static str> {
    let mut sent = step.sent();
    let refuses = sent.any(|answer| answer.message.ballot() > answer.message.request_ballot());
    let is_bug = changes_nothing(step) && step.replay_without_bugs().is_some();
    if refuses || is_bug { Some("✗") } else { None }
}

fn changes_nothing(step: &Step) -> bool {
    step.sent().next().is_none()
        && step
            .before
            .world
            .processes()
            .eq(step.after.world.processes())
}
