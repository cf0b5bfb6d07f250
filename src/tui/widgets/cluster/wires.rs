//! Draws the [wires](crate::tui::scene::picture) of a [lane](super#glossary) along the routes that
//! have been found for them.
//!
//! A wire normally runs through its label, and ends in an arrowhead at the receiver. If it runs
//! beside its label instead, a short horizontal line, the *tick*, connects the two.
//!
//! ```text
//!              ╰───────── Leader L0 ─────────╯
//!                ▲                 │
//!        ┏━━━━━━━┛        ╭────────┴╮
//!   p1b(0.0, [])       p1a(0.0)     ├──p1a(0.0)    a label with a tick
//!        ┃                ▼         ▼
//! ╭ Acceptor A0 ─╮ ╭ Acceptor A1 ─╮╭ Acceptor A2 ─╮
//! ```

use std::collections::BTreeMap;

use itertools::{Itertools, chain};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;
use ratatui::widgets::Borders;

use super::channel::{Route, area_between, cells_between};
use super::labels::{Direction, MessageLabel};
use super::stack::LabelSpot;
use crate::tui::scene::picture::Stroke;
use crate::tui::widgets::highlight::message_style;
use crate::tui::widgets::text::junction_symbol;
use crate::tui::widgets::theme::{DIM, command_colors};

/// The wire of one message.
#[derive(Clone, Copy)]
pub(super) struct Wire<'a> {
    label: MessageLabel<'a>,
    route: Route,
    /// The two ends of the tick, if there is one: a cell of the route, and the nearest cell of the
    /// label.
    tick: Option<(Position, Position)>,
    stroke: Stroke,
}

impl<'a> Wire<'a> {
    /// Returns the wire of the label in `spot`, or `None` if the label has no wire. `text` is the
    /// area that the label's text covers.
    pub(super) fn new(spot: &LabelSpot<'a>, text: Rect) -> Option<Self> {
        let (label, route) = (spot.message.label, spot.route?);
        let runs_under_text = route.segments().iter().any(|segment| segment.intersects(text));
        let nearest_x = route.foot.x.min(text.right().saturating_sub(1)).max(text.x);
        let tick = (Position::new(route.foot.x, text.y), Position::new(nearest_x, text.y));
        let stroke = spot.message.stroke()?;
        Some(Self { label, route, tick: (!runs_under_text).then_some(tick), stroke })
    }

    pub(super) fn segments(self) -> impl Iterator<Item = Rect> {
        chain(self.route.segments(), self.tick.map(|(from, to)| area_between(from, to)))
    }

    /// Returns `true` if the branch runs through `text`, and `text` doesn't hide the arrowhead.
    pub(super) fn passes_through(self, text: Rect) -> bool {
        text.contains(Position::new(self.route.foot.x, text.y)) && !text.contains(self.arrowhead())
    }

    /// Returns the cell next to the receiver.
    fn arrowhead(self) -> Position {
        if self.label.is_at_sender() { self.route.port } else { self.route.foot }
    }

    /// Returns the cells of the wire. A cell is listed once for each side through which the line
    /// leaves it.
    fn cells_and_sides(self) -> Vec<(Position, Borders)> {
        let start = if self.label.is_at_sender() { self.route.foot } else { self.route.port };
        let goes_down = self.label.direction == Direction::Down;
        let mut sides = vec![(start, if goes_down { Borders::TOP } else { Borders::BOTTOM })];
        let tick = self.tick.map(|(from, to)| cells_between(from, to));
        for line in chain([self.route.cells()], tick) {
            for (cell, next) in line.into_iter().tuple_windows() {
                sides.extend([(cell, side_toward(cell, next)), (next, side_toward(next, cell))]);
            }
        }
        sides
    }
}

pub(super) fn wire_style(MessageLabel { message, picture, .. }: MessageLabel<'_>) -> Style {
    if picture.is_sender_down(message) {
        return DIM;
    }
    let contents = &message.envelope.message;
    match (contents.ballot(), contents.command()) {
        (None, Some(command)) if !message.is_rejection() => {
            command_colors(command).as_text().not_bold()
        }
        _ => message_style(message.envelope, message.rejection),
    }
}

/// Draws the `wires` of one lane.
pub(super) fn draw_wires(mut wires: Vec<Wire<'_>>, buf: &mut Buffer) {
    wires.sort_by_key(|wire| {
        (wire.route.port, !wire.label.message.is_subject_of_picture, wire.stroke)
    });
    let mut cells = Vec::new();
    for fan in wires.chunk_by(|first, second| first.route.port == second.route.port) {
        // Merge the wires of a fan. A cell that several wires share gets the style of the most
        // important one.
        let mut joined: BTreeMap<Position, (Borders, &Wire<'_>)> = BTreeMap::new();
        for wire in fan {
            for (cell, side) in wire.cells_and_sides() {
                joined.entry(cell).or_insert((side, wire)).0 |= side;
            }
        }
        cells.extend(joined);
    }
    // Where two fans cross, draw the vertical line on top. A cell is taller than it is wide, so
    // interrupting the horizontal line leaves the smaller gap.
    cells.sort_by_key(|(_, (sides, _))| sides.contains(Borders::TOP));
    for (cell, (sides, wire)) in cells {
        buf[cell].reset();
        buf[cell].set_style(wire_style(wire.label));
        if cell == wire.arrowhead() {
            buf[cell].set_char(wire.label.direction.large_arrowhead());
        } else {
            buf[cell].set_symbol(symbol(wire.stroke, sides));
        }
    }
}

/// Returns the symbol of a cell in which lines from `sides` meet.
fn symbol(stroke: Stroke, sides: Borders) -> &'static str {
    match (stroke, junction_symbol(sides)) {
        (Stroke::Thin, thin) => thin,
        (Stroke::Dashed, "─") => "╍",
        (Stroke::Dashed, "│") => "╏",
        (Stroke::Dashed | Stroke::Heavy, thin) => heavy_symbol(thin),
    }
}

fn heavy_symbol(thin: &'static str) -> &'static str {
    const THIN: [&str; 11] = ["─", "│", "╭", "╮", "╰", "╯", "├", "┤", "┬", "┴", "┼"];
    const HEAVY: [&str; 11] = ["━", "┃", "┏", "┓", "┗", "┛", "┣", "┫", "┳", "┻", "╋"];
    THIN.iter().position(|symbol| *symbol == thin).map_or(thin, |index| HEAVY[index])
}

/// Returns the side of `cell` that touches `neighbor`.
const fn side_toward(cell: Position, neighbor: Position) -> Borders {
    if neighbor.x < cell.x {
        Borders::LEFT
    } else if neighbor.x > cell.x {
        Borders::RIGHT
    } else if neighbor.y < cell.y {
        Borders::TOP
    } else {
        Borders::BOTTOM
    }
}
