//! Finds the [column](super#glossary) in which a message is drawn.
//!
//! A message normally waits in the column of its
//! [anchor](crate::engine::timeline::anchor_in_flight). A message that a partition holds back waits
//! next to the wall instead:
//!
//! ```text
//!  1▾ L0 p1a(0.0)                 held ●▹ ║
//! ╭ Acceptor A0 ─────╮╭ Acceptor A1 ─────╮║ ╭ Acceptor A2 ─────╮
//! ```

use std::cmp::Ordering;

use ratatui::layout::Rect;

use super::labels::Direction;
use super::layout::{ClusterLayout, NodeBoxAndLane};
use super::node::MIN_PADDED_BOX_WIDTH;
use crate::engine::protocol::ProcessId;
use crate::engine::sim::Envelope;
use crate::tui::scene::picture::{MessageState, MessageView};

/// The column of a lane in which a message waits.
#[derive(Clone, Copy)]
pub(super) struct LaneColumn {
    /// The process at which the message waits: either its sender or its receiver.
    pub(super) process: ProcessId,
    /// The area, which is as high as the lane and as wide as a box. The areas of two columns are
    /// either equal or disjoint.
    pub(super) area: Rect,
    /// The whole lane, up to the walls of a partition.
    pub(super) lane: Rect,
    placement: Placement,
}

/// What a column is next to.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Placement {
    AboveBox,
    BelowBox,
    /// The column is next to the wall that holds the message back. The wall is in this direction.
    AtWall(Direction),
}

impl LaneColumn {
    /// Returns the column of `message`, or `None` if neither of its ends has a box.
    pub(super) fn of(layout: &ClusterLayout<'_>, message: &MessageView<'_>) -> Option<Self> {
        let [anchor, other_end] = MessageState::Deliverable.anchor_and_other_end(message.envelope);
        let usual_column = Self::at_anchor(layout, anchor, other_end);
        if message.state != MessageState::LinkCut {
            return usual_column;
        }

        let [anchor, other_end] = message.state.anchor_and_other_end(message.envelope);
        let column = Self::at_anchor(layout, anchor, other_end)?;
        let side = layout.partition_side_of(anchor);
        let lane = layout.widen_to_walls(side, column.area);
        let columns = layout.lane_columns(lane);
        let (direction, area) = match layout.partition_side_of(other_end).cmp(&side) {
            Ordering::Less => (Direction::Left, columns.first()),
            Ordering::Greater => (Direction::Right, columns.last()),
            // The cut links don't split the cluster into sides, so there is no wall. The message
            // stays where it was before its link was cut.
            Ordering::Equal => return usual_column,
        };
        Some(Self {
            process: anchor,
            area: area.copied().unwrap_or(lane),
            lane,
            placement: Placement::AtWall(direction),
        })
    }

    /// Returns the column of `anchor` in the lane that leads to `other_end`. If `anchor` has no
    /// box, or no column in that lane, returns the column of `other_end`.
    fn at_anchor(
        layout: &ClusterLayout<'_>,
        anchor: ProcessId,
        other_end: ProcessId,
    ) -> Option<Self> {
        let near = layout.box_and_lane(anchor).or(layout.box_and_lane(other_end))?;
        // Ignore the other box if it is in the same row as `near`: no lane lies between them.
        let far = layout.box_and_lane(other_end).filter(|far| far.box_area.y != near.box_area.y);

        // The layout stores each lane with the box below it, so use the lower of the two boxes.
        let lower = match far {
            Some(far) if far.box_area.y > near.box_area.y => far,
            _ => near,
        };
        let lane = layout.widen_to_walls(layout.partition_side_of(near.process), lower.lane);

        // A lane's columns line up with either the boxes above it or the boxes below it.
        let columns = layout.lane_columns(lane);
        let has_column =
            |node: &NodeBoxAndLane| columns.iter().any(|area| area.x == node.box_area.x);
        let owner = match far {
            Some(far) if !has_column(near) && has_column(far) => far,
            _ => near,
        };
        let closest = columns.iter().min_by_key(|area| area.x.abs_diff(owner.box_area.x))?;
        Some(Self {
            process: owner.process,
            area: *closest,
            lane,
            placement: if owner.box_area.y < lane.y {
                Placement::BelowBox
            } else {
                Placement::AboveBox
            },
        })
    }

    /// Returns the direction in which `envelope` will leave this column.
    pub(super) fn direction_of(self, envelope: &Envelope) -> Direction {
        let toward_box = match self.placement {
            Placement::AtWall(direction) => return direction,
            Placement::AboveBox => Direction::Down,
            Placement::BelowBox => Direction::Up,
        };
        if envelope.to == self.process { toward_box } else { toward_box.opposite() }
    }

    /// Returns the hub of `envelope`, or `None` if it has none.
    pub(super) fn hub(self, layout: &ClusterLayout<'_>, envelope: &Envelope) -> Option<Rect> {
        let other_end = if self.process == envelope.from { envelope.to } else { envelope.from };
        let [own_box, hub] = layout.boxes_across_one_lane(self.process, other_end)?;
        // A box beyond a partition's wall can't be a hub. Each side's wires are routed separately,
        // so a wire that crossed the wall could overwrite another.
        if hub.right() <= self.lane.x || self.lane.right() <= hub.x {
            return None;
        }
        // A message has no hub if it waits in the column of some other box. That can happen at a
        // wall, or if the lane's columns line up with a row that has more boxes.
        (own_box.x == self.area.x && own_box.width >= self.area.width).then_some(hub)
    }

    /// Returns the leftmost and the rightmost `x` at which a wire can meet the column's box.
    pub(super) const fn edges(self) -> [u16; 2] {
        [self.area.x + 1, self.area.right() - 2]
    }

    /// Returns the `x` of the empty cell before each label. This cell keeps the labels of
    /// neighboring columns from running together.
    fn gutter_x(self) -> u16 {
        let padding = u16::from(self.area.width >= MIN_PADDED_BOX_WIDTH);
        self.area.x + padding
    }

    /// Returns the room for labels: from this column's [`Self::gutter_x`] to the next column's, or
    /// to the wall.
    pub(super) fn label_area(self) -> Rect {
        let left = self.gutter_x() + 1;
        let right = if self.placement == Placement::AtWall(Direction::Right) {
            self.lane.right()
        } else {
            self.gutter_x() + self.area.width
        };
        let width = right.saturating_sub(left);
        Rect::new(left, self.lane.y, width, self.lane.height).intersection(self.lane)
    }

    /// Returns the rows of [`Self::label_area`], starting next to the box.
    pub(super) fn rows(self) -> Vec<Rect> {
        let mut rows: Vec<Rect> = self.label_area().rows().collect();
        if self.placement != Placement::BelowBox {
            rows.reverse();
        }
        rows
    }

    /// Returns the rows in the order in which labels fill them. The inner rows come first. Then
    /// comes the row next to the box, which is better left for arrowheads. The farthest rows come
    /// last, because buses need them.
    pub(super) fn rows_in_filling_order(self) -> Vec<Rect> {
        let mut rows = self.rows();
        // Above the acceptors, keep two rows for buses if the lane is tall enough. Only acceptors
        // reply immediately, so their lane needs one bus for requests and another for replies.
        let is_at_acceptor = matches!(self.process, ProcessId::Acceptor(_));
        let bus_rows = if is_at_acceptor && rows.len() > 3 { 2 } else { 1 };
        if rows.len() > bus_rows {
            let before_buses = rows.len() - bus_rows;
            rows[..before_buses].rotate_left(1);
        }
        rows
    }
}
