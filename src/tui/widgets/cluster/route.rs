//! The *route* of a message: its path across a lane, the gap between two rows of boxes. The
//! message's wire (the heavy line in the sketch) is drawn along the route, and its label is
//! animated along it.
//!
//! A route runs vertically through the column in which the message waits, and then sideways to the
//! other process's box:
//!
//! ```text
//! ╰─────────────────────╯
//!  ▲━━━━━━━━━━━━━━━━━━━━━━━┓
//!                          ┃3 A1→L0 p2b(0.0, 1)
//!                          ┃
//!                         ╭ Acceptor A1 ───────╮
//! ```

use ratatui::layout::Position;

use super::labels::{Direction, MessageLabel};
use super::lane_column::LaneColumn;
use super::layout::ClusterLayout;
use crate::tui::scene::picture::{MessageState, WireKind};

/// In an animation, a move by one row takes as long as a move by this many columns. Otherwise a
/// label would cross the lane too fast to be seen.
const COLUMN_MOVES_PER_ROW_MOVE: usize = 4;

/// The path of a message across a lane.
pub(super) struct Route {
    /// The cells of the lane, from the sender to the receiver.
    pub(super) positions: Vec<Position>,
    /// Whether the route goes up or down.
    pub(super) direction: Direction,
    /// Whether there is a box at each end and more than one row between them, as a wire needs.
    pub(super) has_room_for_wire: bool,
}

impl Route {
    /// Returns the route of the message of `label`, or `None` if neither its sender nor its
    /// receiver has a box.
    pub(super) fn new(
        layout: &ClusterLayout<'_>,
        label: MessageLabel<'_>,
        kind: WireKind,
    ) -> Option<Self> {
        let envelope = label.message.envelope;
        let [anchor, other_end] = MessageState::Deliverable.anchor_and_other_end(envelope);
        let column = LaneColumn::at_anchor(layout, anchor, other_end)?;
        let waits_at_sender = column.process == envelope.from;
        let far_end = if waits_at_sender { envelope.to } else { envelope.from };
        let far_box =
            layout.boxes_across_one_lane(column.process, far_end).map(|[_, far_box]| far_box);

        let x = column.wire_x(kind, envelope);
        let far_x = match far_box {
            None => x,
            // The branches of a broadcast share a trunk, in the middle of their sender.
            Some(far_box) if matches!(kind, WireKind::Broadcast | WireKind::CenteredBroadcast) => {
                far_box.x + far_box.width / 2
            }
            Some(far_box) if !waits_at_sender || kind == WireKind::Unobtrusive => {
                x.clamp(far_box.x + 1, far_box.right() - 2)
            }
            // Once delivered, the label starts at the arrowhead, and needs room to the right of it.
            Some(far_box) => {
                let has_room = !label.message.is_just_delivered()
                    || x + label.compact_width() <= column.lane.right();
                let is_straight = has_room && (far_box.x..far_box.right() - 1).contains(&x);
                if is_straight { x } else { far_box.x + 1 }
            }
        };
        let rows = column.rows();
        let far_y = rows.last()?.y;

        // Collect the positions from the box at which the message waits to the far box.
        let mut positions: Vec<_> = rows.iter().map(|row| Position::new(x, row.y)).collect();
        let in_far_row = |x| Position::new(x, far_y);
        if far_x < x {
            positions.extend((far_x..x).rev().map(in_far_row));
        } else {
            positions.extend((x + 1..=far_x).map(in_far_row));
        }
        if !waits_at_sender {
            positions.reverse();
        }
        Some(Self {
            positions,
            direction: column.direction_of(envelope),
            has_room_for_wire: far_box.is_some() && rows.len() > 1,
        })
    }

    /// Returns the cell at which the route turns toward its arrowhead, unless it arrives straight.
    pub(super) fn corner(&self) -> Option<Position> {
        let arrowhead = *self.positions.last()?;
        let first_in_row = self.positions.iter().find(|cell| cell.y == arrowhead.y);
        first_in_row.copied().filter(|&cell| cell != arrowhead)
    }
}

/// Returns the cell that an animation along `positions` has reached at `progress`, from 0.0 to 1.0.
pub(super) fn position_along(positions: &[Position], progress: f32) -> Option<Position> {
    let mut position_per_tick = Vec::new();
    for row in positions.chunk_by(|first, second| first.y == second.y) {
        position_per_tick.extend(std::iter::repeat_n(row[0], COLUMN_MOVES_PER_ROW_MOVE - 1));
        position_per_tick.extend(row);
    }
    let index = (position_per_tick.len() as f32 * progress) as usize;
    position_per_tick.get(index).or(position_per_tick.last()).copied()
}
