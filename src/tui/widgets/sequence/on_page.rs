//! The sequence diagram of a lesson's [page](crate::lesson::LessonFrame). It shows the page's
//! steps, and below them the messages that are still in flight.
//!
//! ```text
//! Leader L0    Acceptor A0  Acceptor A1
//!     │ p1a(0.0)    │            │   ╮
//!     ●━━━━━━━━━━┳━━━━━━━━━━━━┓  │   │
//!     │          ┗━▶│         ┗━▶│   │ phase 1
//!     │ p1b(0.0, [])│            │   │
//!     │◀━━━━━━━━━━━━●            │   ╯
//! ```
//!
//! A broadcast is drawn as one branching arrow. If the labels don't fit above the arrows, they go
//! to the right of the lifelines, like the captions in the [panel's diagram](super::in_panel). A
//! *late reply* is a p1b or a p2b that its leader no longer waits for.

use itertools::Itertools;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::Widget;

use super::in_panel::{caption_of_steps, lifeline_spacing_beside_captions, message_line};
use super::lifelines::{
    DiagramEntry, Lifelines, MIN_SPACING_FOR_BROADCASTS, entries_with_start_rows,
};
use crate::engine::protocol::{Ballot, Phase, PhaseRequest, ProcessId};
use crate::engine::sim::{ActionClass, Envelope, Step};
use crate::tui::scene::{RunView, displayed_messages};
use crate::tui::widgets::highlight::highlight_notation;
use crate::tui::widgets::text::{draw_lines, role_name};
use crate::tui::widgets::theme::{BOLD, DIM, NEUTRAL_FILL, PLAIN, leader_fill};
use crate::tui::widgets::voicing_marks::with_stand_ins;

/// The minimum height at which the labels go above the arrows. This height is enough for all the
/// steps that decide one command. On a shorter screen, the diagram would begin with labels above
/// the arrows and then have to switch to captions after a few steps.
const MIN_HEIGHT_FOR_LABELS_ABOVE_ARROWS: u16 = 16;
/// The minimum height for a blank row above each label.
const MIN_HEIGHT_FOR_GAPS: u16 = 22;
/// The minimum width for the brackets that mark the phases, and for the roles beside the names.
const MIN_WIDTH_FOR_BRACKETS: u16 = 72;
/// The columns before the first lifeline and after the last one, with and without the brackets.
const MARGINS_WITH_BRACKETS: (u16, u16) = (5, 13);
const MARGINS_WITHOUT_BRACKETS: (u16, u16) = (2, 4);
const BRACKET_WIDTH: u16 = 9;
/// The maximum number of steps to lay out, which bounds the work per redraw in a long run. No
/// screen has room for more steps.
const MAX_STEPS: u32 = 500;

/// Draws the steps from `first_step` on. Every displayed process has a lifeline, even if it hasn't
/// taken part in a step yet.
pub(crate) fn draw(run_view: &RunView<'_>, first_step: u32, area: Rect, buf: &mut Buffer) {
    match LabeledDiagram::new(run_view, first_step, displayed_processes(run_view), area) {
        Some(diagram) => diagram.draw(buf),
        None => draw_with_captions(run_view, first_step, area, buf),
    }
}

/// Returns `true` if `area` has enough rows for the diagram, so that [`draw`] doesn't have to leave
/// out its first steps. Even then, a diagram has at most [`MAX_STEPS`] steps.
pub(crate) fn fits(run_view: &RunView<'_>, first_step: u32, area: Rect) -> bool {
    if LabeledDiagram::new(run_view, first_step, displayed_processes(run_view), area).is_some() {
        return true;
    }
    let height = usize::from(area.height.saturating_sub(1));
    let entries = page_entries(&lifelines_beside_captions(run_view, area), first_step, height / 2);
    total_height(&entries) <= height
}

fn displayed_processes(run_view: &RunView<'_>) -> Vec<ProcessId> {
    let processes = run_view.world().cluster().processes();
    processes.filter(|process| run_view.view.shows_process(*process)).collect()
}

fn lifelines_beside_captions<'a>(run_view: &'a RunView<'a>, area: Rect) -> Lifelines<'a> {
    let processes = displayed_processes(run_view);
    let spacing = lifeline_spacing_beside_captions(processes.len(), area.width.into());
    Lifelines { run_view, processes, spacing }
}

/// Returns the page's steps, followed by at most `max_in_flight_entries` entries of messages in
/// flight. Consecutive deliveries of one broadcast are merged into a single entry.
fn page_entries<'a>(
    lifelines: &Lifelines<'a>,
    first_step: u32,
    max_in_flight_entries: usize,
) -> Vec<DiagramEntry<'a>> {
    let run_view = lifelines.run_view;
    let last = run_view.run.step_number();
    let first_step = first_step.max(last.saturating_sub(MAX_STEPS));
    let steps =
        (first_step..=last).filter_map(|number| run_view.run.get_or_replay().step_at(number));
    let is_shown = |step: &&Step| {
        let message = step.action.envelope();
        message.is_none_or(|message| run_view.view.shows_message(message))
    };
    let past = steps.filter(is_shown).map(DiagramEntry::Step);
    let mut entries: Vec<DiagramEntry<'_>> = Vec::new();
    for entry in past.chain(in_flight_entries(run_view, max_in_flight_entries)) {
        // If the list ends with late replies to this entry's sender, insert the entry above them.
        // Otherwise a p1b that arrives after the quorum would seem to cause the p2a below it.
        let late_replies = entries
            .iter()
            .rev()
            .take_while(|earlier| is_late_reply_to_sender(run_view, &entry, earlier));
        let index = entries.len() - late_replies.count();
        match (entries[..index].last_mut(), &entry) {
            (Some(last), DiagramEntry::Step(step))
                if continues_broadcast(lifelines, last, step) =>
            {
                *last = DiagramEntry::Broadcast([last.steps(), entry.steps()].concat());
            }
            _ => entries.insert(index, entry),
        }
    }
    entries
}

/// Returns `true` if `reply` goes to the sender of `entry`, and comes too late to matter.
fn is_late_reply_to_sender(
    run_view: &RunView<'_>,
    entry: &DiagramEntry<'_>,
    reply: &DiagramEntry<'_>,
) -> bool {
    let sender = entry.messages().first().map(|envelope| envelope.from);
    has_only_late_replies(run_view, reply)
        && reply.messages().iter().all(|envelope| Some(envelope.to) == sender)
}

fn has_only_late_replies(run_view: &RunView<'_>, entry: &DiagramEntry<'_>) -> bool {
    match entry {
        DiagramEntry::Step(step) => step.ignores_late_reply(),
        DiagramEntry::InFlight(replies) => {
            replies.iter().all(|reply| run_view.world().is_late_reply(reply))
        }
        DiagramEntry::Blank | DiagramEntry::Broadcast(_) => false,
    }
}

/// Returns `true` if `step` delivers the same message as `entry` to another receiver, so that both
/// can be drawn as one broadcast.
fn continues_broadcast(lifelines: &Lifelines<'_>, entry: &DiagramEntry<'_>, step: &Step) -> bool {
    let is_same_broadcast = |earlier: &&Step| match (earlier.action.class(), step.action.class()) {
        (ActionClass::Delivery(first), ActionClass::Delivery(second)) => {
            (first.from, &first.message) == (second.from, &second.message)
                && first.to != second.to
                && lifelines.arrow_columns(first).and(lifelines.arrow_columns(second)).is_some()
        }
        _ => false,
    };
    let steps = entry.steps();
    lifelines.spacing >= MIN_SPACING_FOR_BROADCASTS
        && !steps.is_empty()
        && steps.iter().all(is_same_broadcast)
}

/// Returns the messages in flight as entries. Consecutive equal messages share one entry. If that
/// makes more than `max_entries` entries, the last entry holds all the remaining messages.
fn in_flight_entries<'a>(run_view: &RunView<'a>, max_entries: usize) -> Vec<DiagramEntry<'a>> {
    let envelopes: Vec<_> =
        displayed_messages(run_view.run.get_or_replay(), run_view.view).collect();
    let groups = envelopes.chunk_by(|first, second| first.message == second.message);
    let mut groups: Vec<_> = groups.map(Vec::from).collect();
    if groups.len() > max_entries {
        let rest = groups.split_off(max_entries.saturating_sub(1));
        groups.push(rest.concat());
    }
    groups.into_iter().map(DiagramEntry::InFlight).collect()
}

/// Returns the text of `entry`, in at most `width` columns.
fn entry_text(run_view: &RunView<'_>, entry: &DiagramEntry<'_>, width: u16) -> Line<'static> {
    match entry {
        DiagramEntry::Blank => Line::default(),
        DiagramEntry::Step(_) | DiagramEntry::Broadcast(_) => {
            caption_of_steps(run_view, entry.steps(), width)
        }
        DiagramEntry::InFlight(envelopes) => in_flight_text(run_view, envelopes, width),
    }
}

fn in_flight_text(run_view: &RunView<'_>, group: &[&Envelope], width: u16) -> Line<'static> {
    const NOTE: &str = " in flight";
    if group.iter().any(|other| other.message != group[0].message) {
        return Line::styled(format!("+{} more{NOTE}", group.len()), DIM);
    }
    let mut line = message_line(run_view, group[0], None, width.saturating_sub(NOTE.len() as u16));
    line.push_span(Span::styled(NOTE, DIM));
    // The arrow of a message in flight stops short of its receiver, so the text names the receiver.
    if group.iter().all(|other| other.to == group[0].to) {
        let receiver = Span::styled(format!(" to {}", group[0].to), DIM);
        if line.width() + receiver.width() <= width.into() {
            line.push_span(receiver);
        }
    }
    line
}

/// Draws the captions to the right of the lifelines, and only the newest steps that fit.
fn draw_with_captions(run_view: &RunView<'_>, first_step: u32, area: Rect, buf: &mut Buffer) {
    let lifelines = lifelines_beside_captions(run_view, area);
    let entries = newest_entries(&lifelines, first_step, area.height.saturating_sub(1).into());
    let mut rows = lifelines.rows(&entries);
    let caption_width = usize::from(area.width).saturating_sub(lifelines.width()) as u16;
    for (row, entry) in entries_with_start_rows(&entries) {
        rows[row].extend(entry_text(run_view, entry, caption_width));
    }
    rows.insert(0, highlight_notation(&lifelines.header(), BOLD));
    draw_lines(rows, area, buf);
}

/// Returns the newest entries, padded to fill `height` rows. The messages in flight get at most
/// half of the rows.
fn newest_entries<'a>(
    lifelines: &Lifelines<'a>,
    first_step: u32,
    height: usize,
) -> Vec<DiagramEntry<'a>> {
    let mut entries = page_entries(lifelines, first_step, height / 2);
    let excess = total_height(&entries).saturating_sub(height);
    let scrolled_off = entries_with_start_rows(&entries).filter(|(row, _)| *row < excess);
    entries.drain(..scrolled_off.count());
    pad_to_height(&mut entries, height);
    entries
}

fn total_height(entries: &[DiagramEntry<'_>]) -> usize {
    entries.iter().map(DiagramEntry::height).sum()
}

fn pad_to_height(entries: &mut Vec<DiagramEntry<'_>>, height: usize) {
    let missing = height.saturating_sub(total_height(entries));
    entries.extend(std::iter::repeat_n(DiagramEntry::Blank, missing));
}

/// A diagram that spreads its lifelines over the whole width, and puts the labels at the arrows.
struct LabeledDiagram<'a> {
    lifelines: Lifelines<'a>,
    area: Rect,
    /// The part of `area` that starts at the first lifeline, below the names.
    body: Rect,
    /// The entries, including the blank entries that make room for the labels and the gaps.
    entries: Vec<DiagramEntry<'a>>,
    /// The labels, as `(column, row, text)` within `body`.
    labels: Vec<(u16, u16, Line<'static>)>,
    brackets: Vec<PhaseBracket>,
}

/// The rows of the body that belong to one phase of one ballot.
struct PhaseBracket {
    phase: (Phase, Ballot),
    top: u16,
    bottom: u16,
}

impl<'a> LabeledDiagram<'a> {
    /// Returns `None` if the diagram doesn't fit in `area`.
    fn new(
        run_view: &'a RunView<'a>,
        first_step: u32,
        processes: Vec<ProcessId>,
        area: Rect,
    ) -> Option<Self> {
        let (left, right) = if area.width >= MIN_WIDTH_FOR_BRACKETS {
            MARGINS_WITH_BRACKETS
        } else {
            MARGINS_WITHOUT_BRACKETS
        };
        let lifelines_width = usize::from(area.width.checked_sub(left + right)?);
        let spacing = lifelines_width.checked_div(processes.len().checked_sub(1)?)?;
        if spacing < MIN_SPACING_FOR_BROADCASTS || area.height < MIN_HEIGHT_FOR_LABELS_ABOVE_ARROWS
        {
            return None;
        }
        let mut diagram = Self {
            lifelines: Lifelines { run_view, processes, spacing },
            area,
            body: Rect::new(area.x + left, area.y + 1, area.width - left, area.height - 1),
            entries: Vec::new(),
            labels: Vec::new(),
            brackets: Vec::new(),
        };
        for entry in page_entries(&diagram.lifelines, first_step, usize::MAX) {
            diagram.push(entry);
            if diagram.next_row() > diagram.body.height {
                return None;
            }
        }
        pad_to_height(&mut diagram.entries, diagram.body.height.into());
        Some(diagram)
    }

    fn next_row(&self) -> u16 {
        total_height(&self.entries) as u16
    }

    /// Appends `entry` and its label. If the entry belongs to a phase, extends that phase's bracket
    /// to cover it.
    fn push(&mut self, entry: DiagramEntry<'a>) {
        let arrows = self.arrow_ends(&entry);
        let is_late_arrival =
            matches!(entry, DiagramEntry::Step(step) if step.ignores_late_reply());
        let mut top = self.next_row();
        match arrows.iter().map(|(tail, head)| *tail.min(head)).min() {
            None => {
                let label = self.label(&entry);
                let column = self.column_beside_processes(&entry, label.width());
                self.push_label(label, column);
            }
            // A late reply is unimportant, so its label shares the arrow's row instead of taking an
            // extra row above it.
            Some(_) if is_late_arrival => {
                let (label, (tail, head)) = (self.label(&entry), arrows[0]);
                let column = tail.saturating_sub(label.width() + 2).max(head + 3);
                self.push_label(label, column);
            }
            Some(_) if self.shares_previous_label(&entry) => {}
            Some(left_end) => {
                if self.area.height >= MIN_HEIGHT_FOR_GAPS {
                    self.entries.push(DiagramEntry::Blank);
                    top += 1;
                }
                self.push_label(self.label(&entry), left_end + 1);
                self.entries.push(DiagramEntry::Blank);
            }
        }
        let phase = self.phase_of(&entry);
        self.entries.push(entry);
        if let Some(phase) = phase {
            self.extend_bracket(phase, top);
        }
    }

    /// Returns the columns of the tail and the head of each arrow of `entry`.
    fn arrow_ends(&self, entry: &DiagramEntry<'_>) -> Vec<(usize, usize)> {
        let ends = |envelope| match entry {
            DiagramEntry::InFlight(_) => self.lifelines.in_flight_arrow_columns(envelope),
            DiagramEntry::Blank | DiagramEntry::Step(_) | DiagramEntry::Broadcast(_) => {
                self.lifelines.arrow_columns(envelope)
            }
        };
        entry.messages().into_iter().filter_map(ends).collect()
    }

    /// Returns the column for a label that is `width` columns wide. The label goes to the right of
    /// the processes involved in `entry` or, if there is no room, to their left. Either way, the
    /// label avoids covering their marks, such as the `✗` of a crash.
    fn column_beside_processes(&self, entry: &DiagramEntry<'_>, width: usize) -> usize {
        let processes = entry.steps().iter().flat_map(|step| step.action.involved_processes());
        let columns = processes.filter_map(|process| self.lifelines.column(process));
        let (first, last) = columns.minmax().into_option().unwrap_or_default();
        if last + 1 + width <= self.label_room().into() {
            return last + 1;
        }
        first.saturating_sub(width)
    }

    /// Returns `true` if `entry` and the entry above it deliver equal messages to one receiver.
    fn shares_previous_label(&self, entry: &DiagramEntry<'_>) -> bool {
        let (Some(DiagramEntry::Step(last)), DiagramEntry::Step(step)) =
            (self.entries.last(), entry)
        else {
            return false;
        };
        match (last.action.class(), step.action.class()) {
            (ActionClass::Delivery(first), ActionClass::Delivery(second)) => {
                (first.to, &first.message) == (second.to, &second.message)
                    && self.lifelines.arrow_columns(first).is_some()
            }
            _ => false,
        }
    }

    /// Returns the text of `entry`, with a space on each side. The text is bold, except for a
    /// message in flight or a late reply.
    fn label(&self, entry: &DiagramEntry<'_>) -> Line<'static> {
        let run_view = self.lifelines.run_view;
        let mut label = entry_text(run_view, entry, self.label_room().saturating_sub(3));
        if !entry.steps().is_empty() && !has_only_late_replies(run_view, entry) {
            for span in &mut label.spans {
                span.style = span.style.patch(BOLD);
            }
        }
        label.spans.insert(0, Span::raw(" "));
        label.push_span(" ");
        label
    }

    /// Puts `label` in the next row, at `column` or as close to it as the brackets allow.
    fn push_label(&mut self, label: Line<'static>, column: usize) {
        let last_column = self.label_room().saturating_sub(label.width() as u16);
        let column = last_column.min(column as u16);
        self.labels.push((column, self.next_row(), label));
    }

    /// Returns the number of columns of the body before the brackets.
    const fn label_room(&self) -> u16 {
        if self.fits_brackets_and_roles() {
            self.body.width - BRACKET_WIDTH
        } else {
            self.body.width
        }
    }

    /// Returns the phase and the ballot that `entry` belongs to. Returns `None` for a late reply,
    /// and for anything other than a message of phase 1 or phase 2.
    fn phase_of(&self, entry: &DiagramEntry<'_>) -> Option<(Phase, Ballot)> {
        let envelope = *entry.messages().first()?;
        if has_only_late_replies(self.lifelines.run_view, entry) {
            return None;
        }
        Some(match envelope.message.request_made_or_answered()? {
            PhaseRequest::P1a(ballot) => (Phase::One, ballot),
            PhaseRequest::P2a(pvalue) => (Phase::Two, pvalue.ballot),
        })
    }

    /// Makes the bracket of `phase` reach the last entry, which starts in row `top`.
    fn extend_bracket(&mut self, phase: (Phase, Ballot), top: u16) {
        let bottom = self.next_row() - 1;
        match self.brackets.last_mut() {
            Some(last) if last.phase == phase => last.bottom = bottom,
            _ => self.brackets.push(PhaseBracket { phase, top, bottom }),
        }
    }

    const fn fits_brackets_and_roles(&self) -> bool {
        self.area.width >= MIN_WIDTH_FOR_BRACKETS
    }

    fn draw(self, buf: &mut Buffer) {
        self.draw_names(buf);
        draw_lines(self.lifelines.rows(&self.entries), self.body, buf);
        for (column, row, label) in &self.labels {
            let (x, y) = (self.body.x + column, self.body.y + row);
            let area = Rect::new(x, y, label.width() as u16, 1).intersection(self.body);
            buf.set_style(area, Style::reset());
            with_stand_ins(label.clone()).render(area, buf);
        }
        if self.fits_brackets_and_roles() {
            for bracket in &self.brackets {
                self.draw_bracket(bracket, buf);
            }
        }
    }

    /// Centers each name above its lifeline. If there is room, every name is preceded by its role,
    /// as in "Leader L0".
    fn draw_names(&self, buf: &mut Buffer) {
        let Lifelines { processes, spacing, .. } = &self.lifelines;
        let with_role = |process: &ProcessId| format!("{} {process}", role_name(*process));
        let longest = processes.iter().map(|id| with_role(id).len()).max();
        let spare = spacing.saturating_sub(longest.unwrap_or(0));
        for (index, process) in processes.iter().enumerate() {
            let name = match spare {
                1..=2 if self.fits_brackets_and_roles() => with_role(process),
                3.. if self.fits_brackets_and_roles() => format!(" {} ", with_role(process)),
                _ => format!(" {process} "),
            };
            let style = match process {
                ProcessId::Leader(leader) => leader_fill(*leader),
                ProcessId::Client(_) | ProcessId::Replica(_) | ProcessId::Acceptor(_) => {
                    NEUTRAL_FILL
                }
            };
            let center = self.body.x + (index * spacing) as u16;
            let x = center.saturating_sub(name.len() as u16 / 2);
            buf.set_string(x.max(self.area.x), self.area.y, name, style);
        }
    }

    fn draw_bracket(
        &self,
        &PhaseBracket { phase: (phase, _), top, bottom }: &PhaseBracket,
        buf: &mut Buffer,
    ) {
        let x = self.area.right() - BRACKET_WIDTH;
        for row in top..=bottom {
            let symbol = match row {
                _ if row == top => "╮",
                _ if row == bottom => "╯",
                _ => "│",
            };
            buf.set_string(x, self.body.y + row, symbol, PLAIN);
        }
        let name = match phase {
            Phase::One => "phase 1",
            Phase::Two => "phase 2",
        };
        buf.set_string(x + 2, self.body.y + top.midpoint(bottom), name, BOLD);
    }
}
