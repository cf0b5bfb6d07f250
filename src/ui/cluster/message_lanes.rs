//! The messages in flight, stacked in the lanes between the rows of boxes.
//!
//! A message is drawn above the lower of its two ends: `▾` if that is its receiver, and `▴` if it
//! is its sender. So a request and its reply appear in the same place, and a wire to the other
//! end never has to cross a box. If a leader's lane is full, its messages to and from a replica may
//! move below that replica.

use std::collections::BTreeMap;

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::widgets::Widget;

use crate::app::{ClickTarget, MessageView, RunViewModel};
use crate::protocol::ProcessId;
use crate::sim::Envelope;
use crate::ui::ClickAreas;

use super::layout::{ClusterLayout, NodeBoxAndLane};
use super::message_labels::{ArrowSymbols, message_label};
use super::message_wires::Wires;

const ENTERING: ArrowSymbols = ArrowSymbols {
    deliverable: '▾',
    selected: '▼',
    held: '▿',
};
const LEAVING: ArrowSymbols = ArrowSymbols {
    deliverable: '▴',
    selected: '▲',
    held: '▵',
};

/// Minimum lane height for reserving the top row for wires.
const MIN_ROWS_FOR_WIRE_ROW: u16 = 5;

/// Minimum width needed to draw an overflowing message below its other end.
const MIN_SPILL_WIDTH: u16 = 20;

/// Draws the messages. Returns their wires, which are drawn over the boxes' borders, and for each
/// process the number of messages that didn't fit above its box.
pub(super) fn draw_message_lanes(
    model: &RunViewModel<'_>,
    layout: &ClusterLayout,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) -> (Wires, BTreeMap<ProcessId, usize>) {
    let mut lanes = MessageLanePainter {
        model,
        layout,
        labels: Vec::new(),
        wires: Wires::default(),
    };
    let mut left_over = Vec::new();
    for node in &layout.nodes {
        let capacity = node.lane.height - u16::from(node.lane.height >= MIN_ROWS_FOR_WIRE_ROW);
        let is_here = |envelope: &Envelope| lower_endpoint(layout, envelope) == Some(node.process);
        let (messages, others) = model.shown_and_overflow_messages(capacity.into(), is_here);
        left_over.extend(others.into_iter().map(|message| (message, node)));
        for (message, row) in messages.into_iter().zip(node.lane.rows().rev()) {
            lanes.draw_message(message, node, node.process, row, buf);
        }
    }

    let mut overflow = BTreeMap::new();
    for (message, node) in left_over {
        match lanes.free_row_below_upper_endpoint(message, node) {
            Some((other_end, row)) => lanes.draw_message(message, node, other_end, row, buf),
            None => *overflow.entry(node.process).or_default() += 1,
        }
    }
    for (area, envelope) in lanes.labels {
        lanes.wires.add_obstacle(area);
        clicks.push((area, ClickTarget::Message(envelope)));
    }
    (lanes.wires, overflow)
}

/// Returns the height of a lane that holds `count` messages.
pub(super) fn rows_for_messages(count: usize) -> u16 {
    let rows = count as u16;
    rows + u16::from(rows >= MIN_ROWS_FOR_WIRE_ROW)
}

/// The labels and wires drawn so far.
struct MessageLanePainter<'a> {
    model: &'a RunViewModel<'a>,
    layout: &'a ClusterLayout,
    labels: Vec<(Rect, Envelope)>,
    wires: Wires,
}

impl MessageLanePainter<'_> {
    /// Draws `message`, whose lower end is `lower`, in a `row` next to the box of `nearest`.
    fn draw_message(
        &mut self,
        message: &MessageView,
        lower: &NodeBoxAndLane,
        nearest: ProcessId,
        row: Rect,
        buf: &mut Buffer,
    ) {
        let envelope = &message.envelope;
        let arrows = if envelope.to == lower.process {
            &ENTERING
        } else {
            &LEAVING
        };
        // The first column is for the wire.
        let line = message_label(self.model, message, nearest, arrows, row.width - 1);
        let area = Rect::new(row.x + 1, row.y, line.width() as u16, 1);
        line.render(area, buf);
        self.labels.push((area, envelope.clone()));
        if self.model.should_draw_message_wire(message)
            && let Some(upper) = endpoint_box_above_lane(self.layout, envelope, lower)
        {
            self.wires
                .add_wire(upper.frame, row.as_position(), envelope.from);
        }
    }

    /// Returns the upper end of `message`, and a free row below its box.
    fn free_row_below_upper_endpoint(
        &self,
        message: &MessageView,
        lower: &NodeBoxAndLane,
    ) -> Option<(ProcessId, Rect)> {
        let upper = endpoint_box_above_lane(self.layout, &message.envelope, lower)?;
        // Above an acceptor, a label would seem to belong to that acceptor.
        if !matches!(upper.process, ProcessId::Replica(_)) {
            return None;
        }
        let free_part = |y: u16| {
            let row = Rect::new(upper.frame.x, y, upper.frame.width, 1);
            let taken = self.labels.iter().filter(|(area, _)| area.intersects(row));
            let x = taken
                .map(|(area, _)| area.right() + 1)
                .max()
                .unwrap_or(row.x);
            Rect::new(x, y, row.right().saturating_sub(x), 1)
        };
        let mut rows = (lower.lane.top()..lower.lane.bottom()).map(free_part);
        let row = rows.find(|row| row.width >= MIN_SPILL_WIDTH)?;
        Some((upper.process, row))
    }
}

/// Returns the process above whose box a message is drawn.
pub(super) fn lower_endpoint(layout: &ClusterLayout, envelope: &Envelope) -> Option<ProcessId> {
    let ends = [envelope.from, envelope.to].into_iter();
    // Of two boxes in one row, `max_by_key` returns the last: the receiver.
    let lower = ends
        .filter_map(|end| layout.node_area(end))
        .max_by_key(|node| node.frame.y)?;
    Some(lower.process)
}

/// Returns the message's other end, if its box is directly above the lane of `anchor`.
fn endpoint_box_above_lane<'a>(
    layout: &'a ClusterLayout,
    envelope: &Envelope,
    anchor: &NodeBoxAndLane,
) -> Option<&'a NodeBoxAndLane> {
    let ends = [envelope.from, envelope.to].into_iter();
    ends.filter_map(|end| layout.node_area(end))
        .find(|node| node.frame.bottom() == anchor.lane.y)
}
