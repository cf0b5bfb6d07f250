//! The sequence diagram as an exported figure. It is as large as it needs to be, and also lists the
//! messages that are still in flight.
//!
//! ```text
//! # L0        A0        A1
//!   │         │         │
//! 2 ●         │         │  L0 starts an election with 0.0
//! 3 ●━━━━━━━━▶│         │  p1a(0.0)
//! 4 ●━━━━━━━━━━━━━━━━━━▶│  p1a(0.0), sent in step 2
//!
//! Still in flight:
//! p1b(0.0, []) from A0 to L0, sent in step 3
//! ```

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::Color;
use ratatui::text::{Line, Span};

use super::in_panel::{
    StepMargin, caption_of_steps, is_involved_in_steps, lifeline_spacing_beside_captions,
    message_line, step_number_span,
};
use super::lifelines::{
    DiagramEntry, Lifelines, SendingTimes, arrow_style, delivered_or_dropped_message,
};
use crate::engine::protocol::ProcessId;
use crate::engine::sim::{ActionClass, Envelope, Step};
use crate::engine::timeline::RunTree;
use crate::engine::wording::{join_with_and, truncate};
use crate::tui::scene::RunView;
use crate::tui::widgets::highlight::highlight_notation;
use crate::tui::widgets::text::draw_lines;
use crate::tui::widgets::theme::{BOLD, DIM, DisplayOptions, PLAIN};

/// The maximum number of rows in a figure. The whole figure is drawn into one buffer, so this
/// limits memory use.
const MAX_ROWS: usize = 5_000;
/// The maximum width of the text beside a step. Only text with long command names or values gets
/// that wide.
const MAX_CAPTION_WIDTH: u16 = 200;
/// The number of rows above the first step. The top row has the names of the processes. The second
/// row is where an arrow starts if its message was sent before the figure's first step.
const HEADER_ROWS: u32 = 2;

/// The error for a diagram that would be too long to be of use.
#[derive(Clone, Copy, Debug, thiserror::Error)]
#[error("the diagram would have more than {MAX_ROWS} rows")]
pub struct DiagramTooLong;

/// A message, as a straight line between the centers of two cells.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Arrow {
    /// The sender's lifeline, in the row of the step that sent the message.
    pub tail: Position,
    /// The receiver's lifeline, in the row of the step that delivered the message. If that step
    /// dropped the message instead, the head is at the `⊘` just before that lifeline.
    pub head: Position,
    /// The color of the line.
    pub color: Color,
    /// Whether the message is dropped instead of delivered.
    pub is_lost: bool,
}

#[derive(Clone, Copy)]
enum ArrowRendering {
    Characters,
    Graphics,
}

/// A sequence diagram of consecutive steps, followed by a list of the messages still in flight.
pub struct SequenceFigure<'a> {
    run_view: &'a RunView<'a>,
    run: &'a RunTree,
    step_numbers: RangeInclusive<u32>,
    margin: StepMargin<'a>,
    lifelines: Lifelines<'a>,
    sending_steps: SendingSteps<'a>,
}

impl<'a> SequenceFigure<'a> {
    /// Lays out the steps from number `first_step` to the current one. The first step is number 1.
    ///
    /// # Errors
    ///
    /// Fails if the figure would have more than 5,000 rows.
    pub fn new(run_view: &'a RunView<'a>, first_step: u32) -> Result<Self, DiagramTooLong> {
        let run = run_view.run.get_or_replay();
        let step_numbers = first_step..=run.step_number();
        let sending_steps = SendingSteps::new(run_view, run);
        if step_numbers.clone().count() + sending_steps.in_flight.len() > MAX_ROWS {
            return Err(DiagramTooLong);
        }
        // Include processes even if a lesson's page hides them, because the figure has a row for
        // every step.
        let mut processes = run_view.world().cluster().processes().collect::<Vec<_>>();
        processes.retain(|process| {
            matches!(process, ProcessId::Leader(_) | ProcessId::Acceptor(_))
                || is_involved_in_steps(run_view, run, step_numbers.clone(), *process)
        });
        Ok(Self {
            run_view,
            run,
            margin: StepMargin::new(run, step_numbers.clone()),
            lifelines: Lifelines {
                run_view,
                spacing: lifeline_spacing_beside_captions(processes.len(), usize::MAX),
                processes,
            },
            step_numbers,
            sending_steps,
        })
    }

    /// Draws the figure, including its messages, in characters alone.
    pub fn render_as_text(&self, display: DisplayOptions) -> Buffer {
        self.render(display, ArrowRendering::Characters)
    }

    /// Draws the figure without its messages, and returns the messages as arrows to paint on top.
    pub fn render_with_arrows(&self, display: DisplayOptions) -> (Buffer, Vec<Arrow>) {
        let mut arrows: Vec<Arrow> =
            self.steps().filter_map(|(number, step)| self.arrow(number, step)).collect();
        if display.is_monochrome {
            for arrow in &mut arrows {
                arrow.color = Color::Reset;
            }
        }
        (self.render(display, ArrowRendering::Graphics), arrows)
    }

    fn steps(&self) -> impl Iterator<Item = (u32, &'a Step)> {
        self.step_numbers.clone().filter_map(|number| Some((number, self.run.step_at(number)?)))
    }

    fn arrow(&self, number: u32, step: &Step) -> Option<Arrow> {
        let envelope = delivered_or_dropped_message(step)?;
        let (from, to) = self.lifelines.arrow_columns(envelope)?;
        let is_lost = matches!(step.action.class(), ActionClass::Loss(_));
        let end = if is_lost { self.lifelines.loss_column(envelope)? } else { to };
        let position = |column, number: u32| {
            let x = self.margin.width() + column;
            let y = (number + HEADER_ROWS).saturating_sub(*self.step_numbers.start());
            Position::new(x as u16, y.max(HEADER_ROWS - 1) as u16)
        };
        Some(Arrow {
            tail: position(from, *self.sending_steps.by_arrival_step.get(&number)?),
            head: position(end, number),
            color: arrow_style(self.run_view, envelope, Some(step)).fg.unwrap_or_default(),
            is_lost,
        })
    }

    fn render(&self, display: DisplayOptions, rendering: ArrowRendering) -> Buffer {
        let header = self.margin.header() + &self.lifelines.header();
        let mut lines = vec![Line::styled(header.trim_end().to_owned(), BOLD)];
        let mut entries = vec![DiagramEntry::Blank];
        entries.extend(self.steps().map(|(_, step)| DiagramEntry::Step(step)));
        let mut rows = match rendering {
            ArrowRendering::Graphics => self.lifelines.rows_without_arrows(&entries),
            ArrowRendering::Characters => self.lifelines.rows(&entries),
        };
        let mut first_row = Line::raw(" ".repeat(self.margin.width()));
        first_row.extend(rows.remove(0));
        lines.push(first_row);
        for ((number, step), row) in self.steps().zip(rows) {
            lines.push(self.step_line(number, step, row, rendering));
        }
        lines.extend(self.in_flight_lines());
        let width = lines.iter().map(Line::width).max().unwrap_or_default();
        let mut buf = Buffer::empty(Rect::new(0, 0, width as u16, lines.len() as u16));
        draw_lines(lines, buf.area, &mut buf);
        display.apply_to_buffer(&mut buf);
        buf
    }

    fn step_line(
        &self,
        number: u32,
        step: &Step,
        row: Line<'static>,
        rendering: ArrowRendering,
    ) -> Line<'static> {
        let mut line = Line::from(step_number_span(self.run, number).style(DIM));
        line.push_span(Span::styled(self.margin.time(number), DIM));
        // Add "sent in step 2" unless the arrow already shows when the message was sent. A
        // graphical arrow shows that by starting in the row of the sending step, provided that the
        // figure includes that step. An arrow drawn with characters is horizontal, so a reader
        // assumes that the previous step sent the message.
        let first_evident_step = match rendering {
            ArrowRendering::Graphics => *self.step_numbers.start(),
            ArrowRendering::Characters => number - 1,
        };
        line.extend(row);
        line.extend(caption_of_steps(self.run_view, &[step], MAX_CAPTION_WIDTH));
        let sent_at = self.sending_steps.by_arrival_step.get(&number).copied();
        line.extend(sent_at.filter(|sent_at| *sent_at < first_evident_step).map(sent_in_step_span));
        line
    }

    /// Returns a line for each message that is still in flight. The messages of a broadcast share
    /// one line.
    fn in_flight_lines(&self) -> Vec<Line<'static>> {
        let mut broadcasts: BTreeMap<_, Vec<&Envelope>> = BTreeMap::new();
        for &(sent_at, envelope) in &self.sending_steps.in_flight {
            let key = (sent_at, envelope.from, &envelope.message);
            broadcasts.entry(key).or_default().push(envelope);
        }
        let mut lines = Vec::new();
        if !broadcasts.is_empty() {
            lines.extend([Line::default(), Line::styled("Still in flight:", BOLD)]);
        }
        for ((sent_at, from, _), envelopes) in broadcasts {
            let mut line = message_line(self.run_view, envelopes[0], None, MAX_CAPTION_WIDTH);
            let receivers = join_with_and(envelopes.iter().map(|envelope| envelope.to));
            let sender_and_receivers =
                truncate(&format!(" from {from} to {receivers}"), MAX_CAPTION_WIDTH);
            line.extend(highlight_notation(&sender_and_receivers, PLAIN));
            line.push_span(sent_in_step_span(sent_at));
            lines.push(line);
        }
        lines
    }
}

fn sent_in_step_span(sent_at: u32) -> Span<'static> {
    match sent_at {
        0 => Span::styled(", sent at the start", DIM),
        number => Span::styled(format!(", sent in step {number}"), DIM),
    }
}

/// The step that sent each message. Step 0 means the initial state.
struct SendingSteps<'a> {
    /// For each step that delivers or drops a message, the step that sent the message.
    by_arrival_step: BTreeMap<u32, u32>,
    /// The figure's messages that are still in flight, as `(sending step, message)`.
    in_flight: Vec<(u32, &'a Envelope)>,
}

impl<'a> SendingSteps<'a> {
    /// Scans the run up to its current step.
    fn new(run_view: &RunView<'a>, run: &'a RunTree) -> Self {
        let initial = run.step_at(1).map_or(run.world(), |step| &step.before.world);
        let mut sending_steps = SendingTimes::new(initial, 0);
        let mut by_arrival_step = BTreeMap::new();
        let steps =
            (1..=run.step_number()).filter_map(|number| Some((number, run.step_at(number)?)));
        for (number, step) in steps {
            let sent = delivered_or_dropped_message(step)
                .and_then(|envelope| sending_steps.of_oldest_copy(envelope));
            by_arrival_step.extend(sent.map(|sent| (number, sent)));
            sending_steps.record(step, number);
        }
        let in_flight = sending_steps
            .into_copies()
            .filter(|(_, envelope)| run_view.view.shows_message(envelope));
        Self { by_arrival_step, in_flight: in_flight.collect() }
    }
}
