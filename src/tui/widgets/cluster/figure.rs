//! The cluster as an exported figure. There is no screen to fit, so the figure grows until its
//! lists and messages are written out:
//!
//! ```text
//!   ▾ L1 p2a(⟨22.1, 1, y⟩)        a row for each message's label
//!   ▾ L1 p1a(22.1)
//! ╭ Acceptor A0 ────── 20.0 ╮
//! │ accepted: [⟨19.1,1,y⟩,  │     enough rows for each list
//! │  ⟨20.0,1,x⟩]            │
//! ╰─────────────────────────╯
//! ```

use std::collections::BTreeMap;

use ratatui::buffer::Buffer;

use super::draw_boxes;
use super::lane::LaneMessage;
use super::layout::{ClusterLayout, MAX_BOX_WIDTH};
use super::measure::needed_rows_in_figure;
use super::node::MIN_PADDED_BOX_WIDTH;
use crate::tui::scene::picture::ClusterPicture;

/// The narrowest width at which a figure is laid out, unless the caller's maximum is smaller.
const MIN_WIDTH: u16 = 80;
/// The number of empty cells after a label, which separate it from its neighbor.
const LABEL_GAP: u16 = 2;

/// Draws the cluster as tall and as wide as its contents need, but at most `max_width` cells wide.
///
/// Returns `None` if even the narrowest boxes don't fit in `max_width`.
pub(in crate::tui::widgets) fn render_to_fit(
    picture: &ClusterPicture<'_>,
    max_width: u16,
) -> Option<Buffer> {
    let is_wide_enough = |width: &u16| {
        let layout = ClusterLayout::at_needed_height(picture, *width, |_| BTreeMap::new());
        layout.is_some_and(|(layout, _)| has_room_for_labels(&layout))
    };
    let widths: Vec<u16> = (MIN_WIDTH..max_width).collect();
    let narrowest_index = widths.partition_point(|width| !is_wide_enough(width));
    let width = widths.get(narrowest_index).copied().unwrap_or(max_width);
    let (layout, area) = ClusterLayout::at_needed_height(picture, width, needed_rows_in_figure)?;
    let mut buf = Buffer::empty(area);
    draw_boxes(&layout, &mut buf, &mut Vec::new());
    Some(buf)
}

fn has_room_for_labels(layout: &ClusterLayout<'_>) -> bool {
    let has_all_clients = layout.clients.len() == layout.picture.clients.len();
    let are_boxes_padded =
        layout.nodes.iter().all(|node| node.box_area.width >= MIN_PADDED_BOX_WIDTH);
    let do_labels_fit = LaneMessage::all(layout).all(|entry| {
        entry.column.label_area().width >= entry.label.full_width().saturating_add(LABEL_GAP)
            || entry.column.area.width >= MAX_BOX_WIDTH
    });
    has_all_clients && are_boxes_padded && do_labels_fit
}
