//! The lifelines and arrows of every sequence diagram: on a page, in the panel and in a figure.
//!
//! A terminal can't draw a slanted line, so a message's arrow is in the row of its delivery. If the
//! sender has acted or crashed since it sent the message, a dashed *delay line* leads from the row
//! in which the message was sent down to the arrow:
//!
//! ```text
//! L0        A0        A1
//! ●━━━━━━┳━━━━━━━━━┓  │     one broadcast, as a branching arrow
//! │      ┗━▶│╮     ┗━▶│
//! │         ✗╎        │     A0 crashes
//! │◀━━━━━━━━━╯        │     its reply still arrives
//! ●──────⊘            │     a message to A0 is dropped
//! │              ◁────●     A1's reply is still in flight
//! ```
//!
//! All delay lines of one sender share the column to the right of its lifeline. Each delay line
//! enters that column in the row in which its message was sent. Other arrows are drawn on top of
//! the column.
//!
//! A *mark* is a symbol on a lifeline, such as the `✗` above, that shows what a step does to that
//! process.

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use ratatui::style::{Modifier, Style};
use ratatui::text::Line;
use ratatui::widgets::Borders;

use crate::engine::protocol::ProcessId;
use crate::engine::sim::{ActionClass, Envelope, Step, World};
use crate::tui::scene::RunView;
use crate::tui::widgets::highlight::{line_with_merged_spans, message_style, rejection_style};
use crate::tui::widgets::text::junction_symbol;
use crate::tui::widgets::theme::{BOLD, DIM, FAULT, PLAIN};

/// The minimum distance between two lifelines, in columns.
pub(super) const MIN_LIFELINE_SPACING: usize = 3;
/// The minimum distance between lifelines at which a broadcast is drawn as a branching arrow. With
/// less room, the arrow's branches would run into the delay lines.
pub(super) const MIN_SPACING_FOR_BROADCASTS: usize = 6;
/// The distance from the point where a broadcast's arrow branches to the receiver's lifeline.
const BRANCH_LENGTH: usize = 3;
/// The greatest distance from the end of a dropped message's line to its receiver.
const MAX_GAP_AFTER_LOSS: usize = 3;

/// One row of a diagram, or the two rows of a broadcast's branching arrow.
#[derive(Clone)]
pub(super) enum DiagramEntry<'a> {
    /// Nothing but the lifelines.
    Blank,
    /// One step.
    Step(&'a Step),
    /// The deliveries of one broadcast to different receivers. There are at least two.
    Broadcast(Vec<&'a Step>),
    /// Messages that have not arrived. There is at least one.
    InFlight(Vec<&'a Envelope>),
}

impl<'a> DiagramEntry<'a> {
    pub(super) const fn height(&self) -> usize {
        match self {
            Self::Blank | Self::Step(_) | Self::InFlight(_) => 1,
            Self::Broadcast(_) => 2,
        }
    }

    pub(super) fn steps(&self) -> &[&'a Step] {
        match self {
            Self::Step(step) => std::slice::from_ref(step),
            Self::Broadcast(steps) => steps,
            Self::Blank | Self::InFlight(_) => &[],
        }
    }

    /// Returns the messages that this entry delivers, drops or shows in flight.
    pub(super) fn messages(&self) -> Vec<&'a Envelope> {
        match self {
            Self::InFlight(envelopes) => envelopes.clone(),
            Self::Blank | Self::Step(_) | Self::Broadcast(_) => {
                self.steps().iter().filter_map(|step| delivered_or_dropped_message(step)).collect()
            }
        }
    }
}

/// Returns the message that `step` delivers or drops.
pub(super) fn delivered_or_dropped_message(step: &Step) -> Option<&Envelope> {
    let is_duplication = matches!(step.action.class(), ActionClass::Duplication(_));
    step.action.envelope().filter(|_| !is_duplication)
}

/// Returns the messages that `step` sends but that are lost at once, unless the view hides them.
pub(super) fn shown_losses<'a>(
    run_view: &RunView<'_>,
    step: &'a Step,
) -> impl Iterator<Item = &'a Envelope> {
    step.lost_messages().filter(|envelope| run_view.view.shows_message(envelope))
}

/// The processes of a diagram, at equal distances.
pub(super) struct Lifelines<'a> {
    pub(super) run_view: &'a RunView<'a>,
    pub(super) processes: Vec<ProcessId>,
    /// The distance between two lifelines, which is at least [`MIN_LIFELINE_SPACING`].
    pub(super) spacing: usize,
}

impl Lifelines<'_> {
    /// Returns the width of a row, including the last delay line and a gap.
    pub(super) fn width(&self) -> usize {
        self.spacing * self.processes.len().saturating_sub(1) + MIN_LIFELINE_SPACING
    }

    /// Returns the column of the lifeline of `process`, if it has one.
    pub(super) fn column(&self, process: ProcessId) -> Option<usize> {
        let index = self.processes.iter().position(|other| *other == process)?;
        Some(index * self.spacing)
    }

    /// Returns the columns of the sender and the receiver, if an arrow can connect them.
    pub(super) fn arrow_columns(&self, envelope: &Envelope) -> Option<(usize, usize)> {
        let (from, to) = (self.column(envelope.from)?, self.column(envelope.to)?);
        (from != to).then_some((from, to))
    }

    /// Returns the column of the `⊘` that is drawn if `envelope` is dropped. The `⊘` is just before
    /// the receiver's lifeline, or on that lifeline if the message has no arrow.
    pub(super) fn loss_column(&self, envelope: &Envelope) -> Option<usize> {
        let Some((from, to)) = self.arrow_columns(envelope) else {
            return self.column(envelope.to);
        };
        let gap = MAX_GAP_AFTER_LOSS.min(self.spacing / 2);
        Some(if from < to { to - gap } else { to + gap })
    }

    /// Returns the start and end columns of the arrow for a message in flight. The arrow starts at
    /// the sender and stops halfway to the next lifeline.
    pub(super) fn in_flight_arrow_columns(&self, envelope: &Envelope) -> Option<(usize, usize)> {
        let (from, length) = (self.column(envelope.from)?, self.spacing.div_ceil(2));
        let head = match envelope.from.cmp(&envelope.to) {
            std::cmp::Ordering::Less => from + length,
            std::cmp::Ordering::Greater => from.checked_sub(length)?,
            std::cmp::Ordering::Equal => return None,
        };
        (head < self.width()).then_some((from, head))
    }

    /// Returns the world as it is before each of `entries`.
    fn worlds_before<'w>(&'w self, entries: &[DiagramEntry<'w>]) -> Vec<&'w World> {
        let first_step = entries.iter().flat_map(DiagramEntry::steps).next();
        let mut world = first_step.map_or(self.run_view.world(), |step| &step.before.world);
        let mut worlds = Vec::new();
        for entry in entries {
            worlds.push(world);
            if let Some(step) = entry.steps().last() {
                world = &step.after.world;
            }
        }
        worlds
    }

    /// Returns the names of the processes, each starting above its lifeline.
    pub(super) fn header(&self) -> String {
        let names = self.processes.iter().map(ProcessId::to_string);
        names.map(|name| format!("{name:0$}", self.spacing)).collect()
    }

    /// Returns the rows of `entries`, with the lifelines and their marks but no arrows.
    pub(super) fn rows_without_arrows(&self, entries: &[DiagramEntry<'_>]) -> Vec<Line<'static>> {
        let mut canvas = Canvas::with_marks(self, entries);
        canvas.mark_losses(entries);
        canvas.into_lines()
    }

    /// Like [`Self::rows_without_arrows`], but also draws the messages.
    pub(super) fn rows(&self, entries: &[DiagramEntry<'_>]) -> Vec<Line<'static>> {
        let mut canvas = Canvas::with_marks(self, entries);
        canvas.draw_delay_lines(entries);
        for (row, entry) in entries_with_start_rows(entries) {
            match entry {
                DiagramEntry::Blank => {}
                DiagramEntry::Step(step) => canvas.draw_arrow(row, step),
                DiagramEntry::Broadcast(steps) => canvas.draw_broadcast(row, steps),
                DiagramEntry::InFlight(envelopes) => canvas.draw_stubs(row, envelopes),
            }
        }
        canvas.mark_losses(entries);
        canvas.into_lines()
    }
}

/// Returns `(index of its first row, entry)` for each of `entries`.
pub(super) fn entries_with_start_rows<'e, 'a>(
    entries: &'e [DiagramEntry<'a>],
) -> impl Iterator<Item = (usize, &'e DiagramEntry<'a>)> {
    entries.iter().scan(0, |next_row, entry| {
        let row = *next_row;
        *next_row += entry.height();
        Some((row, entry))
    })
}

type StyledSymbol = (&'static str, Style);

/// The mark of a process that receives a message. It is omitted if an arrow shows the delivery.
const DELIVERY_MARK: &str = "•";
const LIFELINE: StyledSymbol = ("│", DIM);
const LOSS_MARK: StyledSymbol = ("⊘", FAULT.add_modifier(Modifier::BOLD));

/// The row of a step, or `None` if the step happened before the diagram's first row. `None`
/// compares as less than any row.
type StepRow = Option<usize>;

/// When each copy of each message in flight was sent, oldest copy first. `T` is a step's number or
/// its row.
pub(super) struct SendingTimes<'a, T>(BTreeMap<&'a Envelope, VecDeque<T>>);

impl<'a, T: Copy> SendingTimes<'a, T> {
    /// Starts with the messages that are in flight in `world`, as if they were sent at `time`.
    pub(super) fn new(world: &'a World, time: T) -> Self {
        let messages = world.network().messages_with_copy_counts();
        let times =
            messages.map(|(envelope, count)| (envelope, (0..count).map(|_| time).collect()));
        Self(times.collect())
    }

    /// Returns when the oldest copy of `envelope` was sent. Returns `None` if no recorded step sent
    /// it, for example because a page hides the sending step.
    pub(super) fn of_oldest_copy(&self, envelope: &Envelope) -> Option<T> {
        self.0.get(envelope)?.front().copied()
    }

    /// Records `step`, which happens at `time`. Assumes that copies of a message arrive in order.
    pub(super) fn record(&mut self, step: &'a Step, time: T) {
        if let Some(times) = step.action.envelope().and_then(|envelope| self.0.get_mut(envelope)) {
            if delivered_or_dropped_message(step).is_some() {
                times.pop_front();
            } else if let Some(&duplicated) = times.front() {
                times.push_front(duplicated);
            }
        }
        // A crash loses the messages between the processes of that machine.
        if let ActionClass::Crash(machine) | ActionClass::Restart(machine) = step.action.class() {
            self.0.retain(|envelope, _| {
                !(machine.hosts(envelope.from) && machine.hosts(envelope.to))
            });
        }
        for envelope in step.messages_put_in_flight() {
            self.0.entry(envelope).or_default().push_back(time);
        }
    }

    /// Returns every copy in flight, with the time at which it was sent.
    pub(super) fn into_copies(self) -> impl Iterator<Item = (T, &'a Envelope)> {
        let messages = self.0.into_iter();
        messages.flat_map(|(envelope, times)| times.into_iter().map(move |time| (time, envelope)))
    }
}

/// The cells of a diagram, by row and then by column.
struct Canvas<'a> {
    lifelines: &'a Lifelines<'a>,
    cells: Vec<Vec<StyledSymbol>>,
    /// The sides that a delay line touches in each cell.
    delay_lines: Vec<Vec<Borders>>,
    /// The cells in which a delay line turns into an arrow, as `(row, column)`.
    delay_line_ends: BTreeSet<(usize, usize)>,
}

impl<'a> Canvas<'a> {
    /// Draws a lifeline for each process while it is up, and marks each step.
    fn with_marks(lifelines: &'a Lifelines<'a>, entries: &[DiagramEntry<'_>]) -> Self {
        let mut cells = Vec::new();
        for (entry, world) in entries.iter().zip(lifelines.worlds_before(entries)) {
            let mut row = vec![(" ", PLAIN); lifelines.width()];
            for (index, process) in lifelines.processes.iter().enumerate() {
                if world.is_up(*process) {
                    row[index * lifelines.spacing] = LIFELINE;
                }
            }
            cells.extend(std::iter::repeat_n(row.clone(), entry.height() - 1));
            for step in entry.steps() {
                mark_step(lifelines, step, &mut row);
            }
            cells.push(row);
        }
        Self {
            lifelines,
            delay_lines: vec![vec![Borders::NONE; lifelines.width()]; cells.len()],
            delay_line_ends: BTreeSet::new(),
            cells,
        }
    }

    /// Marks the receiver of each message that is lost as soon as it is sent.
    fn mark_losses(&mut self, entries: &[DiagramEntry<'_>]) {
        for (row, entry) in entries_with_start_rows(entries) {
            let run_view = self.lifelines.run_view;
            let lost = entry.steps().iter().flat_map(|step| shown_losses(run_view, step));
            for column in lost.filter_map(|envelope| self.lifelines.column(envelope.to)) {
                self.cells[row + entry.height() - 1][column] = LOSS_MARK;
            }
        }
    }

    /// Draws a delay line for each message whose sender has acted since sending it, or is down.
    /// Without that line, the message would seem to have been sent in the row of its delivery.
    fn draw_delay_lines(&mut self, entries: &[DiagramEntry<'_>]) {
        let worlds = self.lifelines.worlds_before(entries);
        let Some(first_world) = worlds.first() else {
            return;
        };
        let mut sending_rows = SendingTimes::<StepRow>::new(first_world, None);
        let mut last_action_rows = BTreeMap::new();
        for ((row, entry), world) in entries_with_start_rows(entries).zip(worlds) {
            let arrows = entry.messages().into_iter().filter_map(|envelope| {
                let (column, _) = self.lifelines.arrow_columns(envelope)?;
                Some((envelope.from, column, sending_rows.of_oldest_copy(envelope)?))
            });
            let arrows: Vec<_> = arrows.collect();
            // The arrows of a broadcast share one trunk, so either all of them get a delay line or
            // none does.
            let is_delayed = |process| {
                let last_action = last_action_rows.get(&process).copied();
                !world.is_up(process)
                    || arrows.iter().any(|&(from, _, sent)| from == process && last_action > sent)
            };
            for &(_, column, sent) in arrows.iter().filter(|(from, ..)| is_delayed(*from)) {
                self.draw_delay_line(column + 1, sent, row);
            }
            let last_row = row + entry.height() - 1;
            for step in entry.steps() {
                sending_rows.record(step, Some(last_row));
                last_action_rows
                    .extend(step.action.actors().into_iter().map(|actor| (actor, last_row)));
            }
        }
    }

    /// Draws a delay line from row `start` down to row `end`. If `start` is `None`, the line enters
    /// from the top of the diagram.
    fn draw_delay_line(&mut self, column: usize, start: StepRow, end: usize) {
        self.delay_line_ends.insert((end, column));
        for row in start.unwrap_or(0)..=end {
            let sides = &mut self.delay_lines[row][column];
            sides.insert(if Some(row) == start { Borders::LEFT } else { Borders::TOP });
            if row < end {
                sides.insert(Borders::BOTTOM);
            }
            let symbol = match junction_symbol(*sides) {
                "│" => "╎",
                junction => junction,
            };
            self.cells[row][column] = (symbol, DIM);
        }
    }

    fn draw_arrow(&mut self, row: usize, step: &Step) {
        let Some(envelope) = delivered_or_dropped_message(step) else {
            return;
        };
        let Some((from, to)) = self.lifelines.arrow_columns(envelope) else {
            return;
        };
        let style = arrow_style(self.lifelines.run_view, envelope, Some(step));
        if let ActionClass::Loss(_) = step.action.class()
            && let Some(end) = self.lifelines.loss_column(envelope)
        {
            self.draw_shaft(row, (from, end), ("─", style));
            // Draw the mark again, because a delay line may have covered it.
            self.cells[row][end] = LOSS_MARK;
            return;
        }
        let shaft = if step.ignores_late_reply() { "─" } else { "━" };
        self.draw_shaft(row, (from, to), (shaft, style));
        self.draw_head(row, (from, to), step, style);
    }

    /// Draws a broadcast as a trunk with a branch for each receiver. A single line through all
    /// receivers would look like a message that each receiver passes on to the next.
    fn draw_broadcast(&mut self, row: usize, steps: &[&Step]) {
        let arrow_of = |step| {
            let envelope = delivered_or_dropped_message(step)?;
            Some((self.lifelines.arrow_columns(envelope)?, envelope, step))
        };
        let mut arrows: Vec<_> = steps.iter().copied().filter_map(arrow_of).collect();
        // Draw the farthest receiver first. Otherwise its trunk would cover the branches to the
        // nearer receivers.
        arrows.sort_by_key(|((from, to), ..)| std::cmp::Reverse(from.abs_diff(*to)));
        let mut trunk_directions = BTreeSet::new();
        for ((from, to), envelope, step) in arrows {
            let style = arrow_style(self.lifelines.run_view, envelope, Some(step));
            let (branch, trunk_end, corner) = if from < to {
                (to - BRANCH_LENGTH, "┓", "┗")
            } else {
                (to + BRANCH_LENGTH, "┏", "┛")
            };
            let has_farther_receiver = !trunk_directions.insert(from.cmp(&to));
            self.draw_shaft(row, (from, branch), ("━", style));
            self.cells[row][branch] = (if has_farther_receiver { "┳" } else { trunk_end }, style);
            self.cells[row + 1][branch] = (corner, style);
            self.fill_between(row + 1, (branch, to), ("━", style));
            self.draw_head(row + 1, (from, to), step, style);
        }
    }

    fn draw_stubs(&mut self, row: usize, envelopes: &[&Envelope]) {
        for envelope in envelopes {
            if let Some((from, head)) = self.lifelines.in_flight_arrow_columns(envelope) {
                let style = arrow_style(self.lifelines.run_view, envelope, None);
                self.draw_shaft(row, (from, head), ("─", style));
                self.cells[row][head] = (if from < head { "▷" } else { "◁" }, style);
            }
        }
    }

    /// Draws an arrow's line up to column `end`. The line starts at the sender's delay line if
    /// one ends in `row`, and otherwise at the sender's lifeline, in column `from`.
    fn draw_shaft(&mut self, row: usize, (from, end): (usize, usize), shaft: StyledSymbol) {
        let (delay_line, (_, style)) = (from + 1, shaft);
        let sides = self.delay_lines[row][delay_line];
        if !self.delay_line_ends.contains(&(row, delay_line)) {
            self.fill_between(row, (from, end), shaft);
            self.cells[row][from] = ("●", style);
            return;
        }
        let direction = if from < end { Borders::RIGHT } else { Borders::LEFT };
        self.fill_between(row, (delay_line, end), shaft);
        self.cells[row][delay_line] = (junction_symbol(sides | direction), style);
    }

    /// Draws an arrowhead next to the receiver's lifeline, which is in column `to`. If a delay line
    /// starts in that cell, the arrowhead is drawn on the lifeline instead, so that both are
    /// visible. The arrowhead never replaces the mark of a rejection, though.
    fn draw_head(&mut self, row: usize, (from, to): (usize, usize), step: &Step, style: Style) {
        let (head, mut column) = if from < to { ("▶", to - 1) } else { ("◀", to + 1) };
        // Erase the mark of an ordinary delivery, because the arrow already shows the delivery.
        // Keep the mark of a rejection.
        if is_delivery_without_rejection(self.lifelines.run_view, step) {
            self.cells[row][to] = LIFELINE;
            let delay_line = self.delay_lines[row][column];
            if delay_line.contains(Borders::LEFT) {
                self.cells[row][column] =
                    (junction_symbol(delay_line | Borders::LEFT | Borders::RIGHT), style);
                column = to;
            }
        }
        self.cells[row][column] = (head, style);
    }

    /// Fills the cells between two columns, but not those columns.
    fn fill_between(&mut self, row: usize, (first, second): (usize, usize), symbol: StyledSymbol) {
        let columns = first.min(second) + 1..first.max(second);
        if let Some(cells) = self.cells[row].get_mut(columns) {
            cells.fill(symbol);
        }
    }

    fn into_lines(self) -> Vec<Line<'static>> {
        self.cells.into_iter().map(line_with_merged_spans).collect()
    }
}

/// Returns `true` if `step` delivers a message, and the receiver is not shown to reject it.
fn is_delivery_without_rejection(run_view: &RunView<'_>, step: &Step) -> bool {
    matches!(step.action.class(), ActionClass::Delivery(_))
        && run_view.rejection_sent_in(step).is_none()
}

/// Puts a mark on the lifeline of each process that `step` affects.
fn mark_step(lifelines: &Lifelines<'_>, step: &Step, row: &mut [StyledSymbol]) {
    let run_view = lifelines.run_view;
    let mark = match step.action.class() {
        ActionClass::Delivery(envelope) => match run_view.rejection_sent_in(step) {
            Some(rejection) => ("✗", rejection_style(rejection).patch(BOLD)),
            None => (DELIVERY_MARK, arrow_style(run_view, envelope, Some(step))),
        },
        ActionClass::Loss(envelope) => {
            if let Some(column) = lifelines.loss_column(envelope) {
                row[column] = LOSS_MARK;
            }
            return;
        }
        ActionClass::Crash(_) => ("✗", FAULT),
        ActionClass::Restart(machine) if step.before.world.is_machine_up(machine) => ("✗", FAULT),
        ActionClass::Restart(_)
        | ActionClass::ProcessInitiative(_)
        | ActionClass::Retransmission(_)
        | ActionClass::Ping(_) => ("●", PLAIN),
        ActionClass::Duplication(_)
        | ActionClass::LinkCut
        | ActionClass::Slowdown(_)
        | ActionClass::NetworkRepair
        | ActionClass::OptionChangeOrWait => return,
    };
    let processes = match delivered_or_dropped_message(step) {
        Some(envelope) => vec![envelope.to],
        None => step.action.actors(),
    };
    for column in processes.into_iter().filter_map(|id| lifelines.column(id)) {
        row[column] = mark;
    }
}

/// Returns the style for the arrow of `envelope`. `step` is the step that delivers or drops the
/// message, or `None` if it is still in flight.
pub(super) fn arrow_style(
    run_view: &RunView<'_>,
    envelope: &Envelope,
    step: Option<&Step>,
) -> Style {
    message_style(envelope, run_view.rejection(envelope, step))
}
