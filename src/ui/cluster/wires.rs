//! Wires across a lane: a heavy one for one message, and thin ones for a broadcast.
//!
//! A wire runs along the edge of one box, and then straight across the lane to the other:
//!
//! ```text
//! ╰─────────────────────╯
//!  ▲ A1→L0 p2b(0.0, 1) ━━━━┓
//!                          ┃
//!                         ╭ Acceptor A1 ───╮
//! ```

use std::collections::BTreeMap;

use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;
use ratatui::widgets::Borders;

use super::labels::Direction;
use super::node::MIN_PADDED_WIDTH;
use crate::app::{MessageView, RunViewModel};
use crate::sim::Envelope;
use crate::ui::text::{junction_symbol, message_style};

pub(super) struct Wire {
    /// The cells from the sender to the receiver. The first and the last are not drawn, and only
    /// give the wire its direction there.
    path: Vec<Position>,
    style: Style,
    kind: WireKind,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum WireKind {
    Thin,
    Delivered,
    /// It ends in an arrowhead, short of the receiver.
    InFlight,
}

/// Returns the column in which a wire meets the box `frame`, to the left of its waiting messages.
pub(super) fn wire_column(frame: Rect) -> u16 {
    frame.x + u16::from(frame.width >= MIN_PADDED_WIDTH)
}

impl Wire {
    /// Returns the wire of `message`, which crosses columns in the top row of the lane.
    pub(super) fn heavy(
        model: &RunViewModel<'_>,
        message: &MessageView<'_>,
        sender: Rect,
        receiver: Rect,
    ) -> Self {
        let goes_up = sender.y > receiver.y;
        let (upper, lower) = if goes_up {
            (receiver, sender)
        } else {
            (sender, receiver)
        };
        let has_label_on_top = goes_up != message.is_in_flight();
        let trunk = match wire_column(lower) {
            _ if has_label_on_top => upper.x + 1,
            column if upper.x < column && column + 1 < upper.right() => column,
            _ => center_column(upper),
        };
        let mut path = route(upper, trunk, lower);
        if goes_up {
            path.reverse();
        }
        let mut kind = WireKind::Delivered;
        if message.is_in_flight() {
            path.pop();
            kind = WireKind::InFlight;
        }
        let style = message_style(model, message.envelope);
        Self { path, style, kind }
    }

    /// Returns one branch of a fan, which ends at the label in row `y`.
    pub(super) fn thin(
        model: &RunViewModel<'_>,
        envelope: &Envelope,
        sender: Rect,
        receiver: Rect,
        y: u16,
    ) -> Self {
        let mut path = route(sender, center_column(sender), receiver);
        let end = Position::new(wire_column(receiver), y);
        let length = path
            .iter()
            .position(|cell| *cell == end)
            .map_or(0, |index| index + 1);
        path.truncate(length);
        path.push(Position::new(end.x + 1, y));
        Self {
            path,
            style: message_style(model, envelope),
            kind: WireKind::Thin,
        }
    }

    /// Returns the cells that the wire covers.
    pub(super) fn cells(&self) -> impl Iterator<Item = Position> {
        self.path.windows(3).map(|cells| cells[1])
    }

    /// Draws `wires`. During an animation, only the fraction `progress` of each has left its sender.
    pub(super) fn draw_all(wires: &[Self], progress: Option<f32>, buf: &mut Buffer) {
        let mut junctions: BTreeMap<(u16, u16), Borders> = BTreeMap::new();
        for wire in wires {
            let length = (wire.cells().count() as f32 * progress.unwrap_or(1.0)).ceil() as usize;
            for (cells, count) in wire.path.windows(3).zip(1..=length) {
                let [backward, forward] =
                    [cells[0], cells[2]].map(|neighbor| direction(cells[1], neighbor));
                let sides = junctions.entry(cells[1].into()).or_default();
                *sides |= side(backward) | side(forward);
                let cell = buf[cells[1]].set_style(wire.style);
                match wire.kind {
                    WireKind::Thin => cell.set_symbol(junction_symbol(*sides)),
                    WireKind::InFlight if count == length => {
                        cell.set_char(forward.large_arrowhead())
                    }
                    WireKind::InFlight | WireKind::Delivered => {
                        cell.set_symbol(heavy_symbol(*sides))
                    }
                };
            }
        }
    }
}

const fn center_column(frame: Rect) -> u16 {
    frame.x + frame.width / 2
}

/// Returns the cells from column `trunk` of the border of `hub`, along that border, and then across
/// the lane to the border of `branch`.
fn route(hub: Rect, trunk: u16, branch: Rect) -> Vec<Position> {
    let rows = if hub.y < branch.y {
        counting(hub.bottom() - 1, branch.y)
    } else {
        counting(hub.y, branch.bottom() - 1)
    };
    let column = wire_column(branch);
    let mut path = vec![Position::new(trunk, rows[0])];
    path.extend(
        counting(trunk, column)
            .into_iter()
            .map(|x| Position::new(x, rows[1])),
    );
    path.extend(rows[2..].iter().map(|y| Position::new(column, *y)));
    path
}

/// Counts up or down from `first` to `last`.
fn counting(first: u16, last: u16) -> Vec<u16> {
    if first <= last {
        (first..=last).collect()
    } else {
        (last..=first).rev().collect()
    }
}

const fn direction(cell: Position, neighbor: Position) -> Direction {
    if neighbor.x < cell.x {
        Direction::Left
    } else if neighbor.x > cell.x {
        Direction::Right
    } else if neighbor.y < cell.y {
        Direction::Up
    } else {
        Direction::Down
    }
}

const fn side(direction: Direction) -> Borders {
    match direction {
        Direction::Up => Borders::TOP,
        Direction::Down => Borders::BOTTOM,
        Direction::Left => Borders::LEFT,
        Direction::Right => Borders::RIGHT,
    }
}

/// A heavy wire never branches, so two sides meet in each of its cells.
const fn heavy_symbol(sides: Borders) -> &'static str {
    let (has_left, has_right) = (
        sides.contains(Borders::LEFT),
        sides.contains(Borders::RIGHT),
    );
    match (has_left, has_right, sides.contains(Borders::TOP)) {
        (true, true, _) => "━",
        (false, false, _) => "┃",
        (true, false, true) => "┛",
        (true, false, false) => "┓",
        (false, true, true) => "┗",
        (false, true, false) => "┏",
    }
}
