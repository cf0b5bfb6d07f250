//! Draws *wires*: the lines from the sender of a message to its receivers. Each ends in an
//! arrowhead that touches the receiver's box.
//!
//! ```text
//! ▲━━━━━━━┓      ┏╍╍╍╍╍╍╍▲      ╭───────┼───────╮
//!         ┃      ╏              ▼       ▼       ▼
//! in flight      delivered      a broadcast
//! ```

use std::collections::BTreeMap;

use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;
use ratatui::widgets::Borders;

use super::labels::Direction;
use super::route::Route;
use crate::tui::scene::picture::WireKind;
use crate::tui::widgets::text::junction_symbol;

pub(super) struct Wire {
    pub(super) route: Route,
    pub(super) kind: WireKind,
    pub(super) style: Style,
}

impl Wire {
    /// Returns the part of each row that the wire covers.
    pub(super) fn areas(&self) -> impl Iterator<Item = Rect> {
        let rows = self.route.positions.chunk_by(|first, second| first.y == second.y);
        rows.map(|row| {
            let x = row[0].x.min(row[row.len() - 1].x);
            Rect::new(x, row[0].y, row.len() as u16, 1)
        })
    }

    pub(super) fn meets(&self, other: &Self) -> bool {
        self.areas().any(|area| other.areas().any(|other_area| area.intersects(other_area)))
    }

    /// Draws `wires`, with junctions where they meet.
    pub(super) fn draw_all(wires: &[Self], buf: &mut Buffer) {
        let mut junctions: BTreeMap<Position, Borders> = BTreeMap::new();
        for Self { route, kind, style } in wires {
            let mut entry_side =
                if route.direction == Direction::Down { Borders::TOP } else { Borders::BOTTOM };
            for (&cell, &next) in route.positions.iter().zip(&route.positions[1..]) {
                let sides = junctions.entry(cell).or_default();
                *sides |= entry_side | side_toward(cell, next);
                buf[cell].set_symbol(symbol(*kind, *sides)).set_style(*style);
                entry_side = side_toward(next, cell);
            }
            buf[route.positions[route.positions.len() - 1]]
                .set_char(route.direction.large_arrowhead())
                .set_style(*style);
        }
    }
}

/// Returns the symbol of a cell in which lines from `sides` meet. Heavy wires never branch, so they
/// need only straight pieces and corners.
fn symbol(kind: WireKind, sides: Borders) -> &'static str {
    let [horizontal, vertical] = match kind {
        WireKind::Broadcast | WireKind::CenteredBroadcast | WireKind::Unobtrusive => {
            return junction_symbol(sides);
        }
        WireKind::InFlight => ["━", "┃"],
        WireKind::Delivered => ["╍", "╏"],
    };
    match [Borders::LEFT, Borders::RIGHT, Borders::TOP].map(|side| sides.contains(side)) {
        [true, true, _] => horizontal,
        [false, false, _] => vertical,
        [true, false, true] => "┛",
        [true, false, false] => "┓",
        [false, true, true] => "┗",
        [false, true, false] => "┏",
    }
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
