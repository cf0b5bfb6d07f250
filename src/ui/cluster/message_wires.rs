//! Wires from a box to the labels of its messages. Those of a broadcast fan out from one trunk.

use std::collections::BTreeMap;

use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;
use ratatui::widgets::Borders;

use crate::protocol::ProcessId;
use crate::ui::text::junction_symbol;
use crate::ui::theme::{self, PLAIN};

/// Offset from the left edge of a box to the point where its wires start.
const TRUNK_OFFSET: u16 = 4;

#[derive(Default)]
pub(super) struct Wires {
    /// Each wire as the cells from a box's bottom border to the first cell of a label.
    paths: Vec<Vec<Position>>,
    obstacles: Vec<Rect>,
    style: Style,
}

impl Wires {
    /// Adds a wire from the bottom of `frame` to `end`, the cell just left of a label.
    pub(super) fn add_wire(&mut self, frame: Rect, end: Position, sender: ProcessId) {
        let (trunk, top) = (frame.x + TRUNK_OFFSET, frame.bottom());
        let mut path = vec![Position::new(trunk, top - 1)];
        if trunk <= end.x {
            path.extend((trunk..=end.x).map(|x| Position::new(x, top)));
        } else {
            path.extend((end.x..=trunk).rev().map(|x| Position::new(x, top)));
        }
        path.extend((top + 1..=end.y).map(|y| Position::new(end.x, y)));
        path.push(Position::new(end.x + 1, end.y));
        self.paths.push(path);
        self.style = match sender {
            ProcessId::Leader(leader) => theme::leader_style(leader),
            _ => PLAIN,
        };
    }

    /// Removes any wire that would cross `label`.
    pub(super) fn add_obstacle(&mut self, label: Rect) {
        self.obstacles.push(label);
    }

    /// Draws the wires. During an animation, only the fraction `progress` of each is drawn.
    pub(super) fn draw(&self, progress: Option<f32>, buf: &mut Buffer) {
        let mut junctions: BTreeMap<(u16, u16), Borders> = BTreeMap::new();
        for path in self.paths.iter().filter(|path| self.avoids_obstacles(path)) {
            let length = (path.len() as f32 * progress.unwrap_or(1.0)).ceil() as usize;
            let border = &mut buf[path[0]];
            match border.symbol() {
                "─" => _ = border.set_symbol("┬"),
                "━" => _ = border.set_symbol("┯"),
                _ => {}
            }
            for cells in path.windows(3).take(length) {
                let sides = junctions.entry((cells[1].x, cells[1].y)).or_default();
                *sides |= cell_side_facing_neighbor(cells[1], cells[0])
                    | cell_side_facing_neighbor(cells[1], cells[2]);
            }
        }
        for (position, sides) in junctions {
            buf[position]
                .set_symbol(junction_symbol(sides))
                .set_style(self.style);
        }
    }

    fn avoids_obstacles(&self, path: &[Position]) -> bool {
        let is_blocked = |cell: &Position| self.obstacles.iter().any(|label| label.contains(*cell));
        !path[..path.len() - 1].iter().any(is_blocked)
    }
}

const fn cell_side_facing_neighbor(cell: Position, neighbor: Position) -> Borders {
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
