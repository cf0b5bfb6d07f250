//! The cluster on paper, where the boxes and lanes grow to fit their contents.

use ratatui::buffer::Buffer;

use crate::app::{MessageView, RunViewModel};
use crate::sim::Detail;
use crate::ui::text::display_width;

use super::draw_boxes;
use super::layout::{ClusterLayout, MAX_BOX_WIDTH, NodeBoxAndLane, NodeRows};
use super::message_lanes::{lower_endpoint, rows_for_messages};
use super::node::{MIN_PADDED_WIDTH, NodeBox};

/// The width of a small cluster, in columns.
const MIN_WIDTH: u16 = 80;
/// The columns of a lane that the message itself does not use, as in `  ▾ L0→A0 `.
const LABEL_PREFIX_WIDTH: u16 = 10;

/// Draws the cluster as tall as its contents, and as wide as they need, up to `max_width` columns.
///
/// Returns `None` if even the narrowest boxes don't fit in `max_width`.
pub(in crate::ui) fn render_to_fit(model: &RunViewModel<'_>, max_width: u16) -> Option<Buffer> {
    let rows_of = |layout: &ClusterLayout, node: &NodeBoxAndLane| NodeRows {
        lane: rows_for_messages(messages_above(model, layout, node).count()),
        text: NodeBox::rows_for_all_text(model, node.process, node.frame.width),
    };
    let is_wide_enough = |width: &u16| {
        let layout = ClusterLayout::with_rows(model, *width, |_, _| NodeRows::default());
        layout.is_some_and(|(layout, _)| has_room_for_labels(model, &layout))
    };
    let widths: Vec<u16> = (MIN_WIDTH..max_width).collect();
    let narrowest = widths.partition_point(|width| !is_wide_enough(width));
    let width = widths.get(narrowest).copied().unwrap_or(max_width);
    let (layout, area) = ClusterLayout::with_rows(model, width, rows_of)?;
    let mut buf = Buffer::empty(area);
    draw_boxes(model, &layout, &mut buf, &mut Vec::new());
    Some(buf)
}

fn has_room_for_labels(model: &RunViewModel<'_>, layout: &ClusterLayout) -> bool {
    let label_width = |message: &MessageView| {
        let text = model
            .view
            .notation(Detail::Full)
            .message(&message.envelope.message);
        let copies = if message.copies > 1 { " ×2" } else { "" };
        LABEL_PREFIX_WIDTH.saturating_add(display_width(&(text + copies)))
    };
    let has_all_clients =
        !model.shows_clients() || layout.clients.len() == model.world().clients().len();
    has_all_clients
        && layout.nodes.iter().all(|node| {
            let widest = messages_above(model, layout, node).map(label_width).max();
            node.frame.width >= widest.unwrap_or(0).clamp(MIN_PADDED_WIDTH, MAX_BOX_WIDTH)
        })
}

fn messages_above<'a>(
    model: &'a RunViewModel<'_>,
    layout: &'a ClusterLayout,
    node: &'a NodeBoxAndLane,
) -> impl Iterator<Item = &'a MessageView> {
    let messages = model.messages().iter();
    messages.filter(|message| lower_endpoint(layout, &message.envelope) == Some(node.process))
}
