//! The messages in flight, stacked in the lanes between the rows of boxes.
//!
//! A message is drawn above the lower of its two ends: `▾` if that is its receiver, and `▴` if it
//! is its sender. So a request and its reply appear in the same place, and a wire to the other
//! end never has to cross a box.

use std::collections::BTreeMap;

use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::widgets::Widget;

use crate::app::{ClickTarget, MessageView, RunViewModel};
use crate::protocol::ProcessId;
use crate::sim::Envelope;
use crate::ui::ClickAreas;

use super::labels::{Arrows, label};
use super::layout::{ClusterLayout, NodeArea};
use super::wires::Wires;

const ENTERING: Arrows = Arrows {
    deliverable: '▾',
    selected: '▼',
    held: '▿',
};
const LEAVING: Arrows = Arrows {
    deliverable: '▴',
    selected: '▲',
    held: '▵',
};

/// A lane at least this high keeps its top row free for wires.
const MIN_ROWS_FOR_WIRE_ROW: u16 = 5;

/// Draws the messages. Returns their wires, which are drawn over the boxes' borders, and for each
/// process the number of messages that didn't fit above its box.
pub(super) fn draw(
    model: &RunViewModel<'_>,
    layout: &ClusterLayout,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) -> (Wires, BTreeMap<ProcessId, usize>) {
    let mut overflow = BTreeMap::new();
    let mut wires = Wires::default();
    for node in &layout.nodes {
        let mut messages: Vec<&MessageView> = model.messages.iter().collect();
        messages.retain(|message| anchor(layout, &message.envelope) == Some(node.process));
        let capacity = node.lane.height - u16::from(node.lane.height >= MIN_ROWS_FOR_WIRE_ROW);
        overflow.insert(
            node.process,
            model.keep_most_relevant(&mut messages, capacity.into()),
        );

        for (message, row) in messages.into_iter().zip(node.lane.rows().rev()) {
            let area = draw_label(model, message, node, row, buf);
            clicks.push((area, ClickTarget::Message(message.envelope.clone())));
            wires.avoid(area);
            if model.has_wire(message)
                && let Some(upper) = upper_end(layout, &message.envelope, node)
            {
                wires.connect(
                    upper.frame,
                    Position::new(row.x, row.y),
                    message.envelope.from,
                );
            }
        }
    }
    (wires, overflow)
}

fn draw_label(
    model: &RunViewModel<'_>,
    message: &MessageView,
    node: &NodeArea,
    row: Rect,
    buf: &mut Buffer,
) -> Rect {
    let arrows = if message.envelope.to == node.process {
        &ENTERING
    } else {
        &LEAVING
    };
    // The first column is for the wire.
    let line = label(model, message, node.process, arrows, row.width - 1);
    let area = Rect::new(row.x + 1, row.y, line.width() as u16, 1);
    line.render(area, buf);
    area
}

/// Returns the process above whose box a message is drawn.
fn anchor(layout: &ClusterLayout, envelope: &Envelope) -> Option<ProcessId> {
    let ends = [envelope.from, envelope.to].into_iter();
    // Of two boxes in one row, `max_by_key` returns the last: the receiver.
    let lower = ends
        .filter_map(|end| layout.node(end))
        .max_by_key(|node| node.frame.y)?;
    Some(lower.process)
}

/// Returns the message's other end, if its box is directly above the lane of `anchor`.
fn upper_end<'a>(
    layout: &'a ClusterLayout,
    envelope: &Envelope,
    anchor: &NodeArea,
) -> Option<&'a NodeArea> {
    let ends = [envelope.from, envelope.to].into_iter();
    ends.filter_map(|end| layout.node(end))
        .find(|node| node.frame.bottom() == anchor.lane.y)
}
