//! Measures the rows that the boxes, and the lanes of messages above them, need for their contents.
//!
//! Each function takes a *draft*: a layout whose widths are final, but whose heights are not.

use std::collections::BTreeMap;

use itertools::Itertools;

use super::layout::{ClusterLayout, NodeRows};
use super::stack::LabelCell;
use crate::engine::narration::ProcessGroup;
use crate::tui::scene::picture::ClusterPicture;

/// The extra rows that a lane of an exported figure gets for wires, the lines between the boxes.
const WIRE_ROWS: u16 = 2;
/// On screen, a lane asks for no more rows than this. Messages without a row are drawn as dots.
const MAX_NEEDED_LANE_ROWS: u16 = 3;

type Needs = BTreeMap<ProcessGroup, NodeRows>;

/// Returns the rows that each role needs to fit every step of the lesson's page.
pub(super) fn needs_on_screen(draft: &ClusterLayout<'_>) -> Needs {
    let mut needs = needs_of(draft, &draft.picture.page_pictures);
    for place in &draft.nodes {
        // In a task, the student may send a message through a lane that the solution doesn't use.
        let is_in_lane = |cell: LabelCell<'_>| cell.column.lane.y == place.lane.y;
        let is_lane_used = draft.picture.is_open_ended || LabelCell::all(draft).any(is_in_lane);
        if let Some(role) = ProcessGroup::of_process(place.process) {
            let need = needs.entry(role).or_default();
            need.lane = need.lane.clamp(is_lane_used.into(), MAX_NEEDED_LANE_ROWS);
        }
    }
    needs
}

/// Returns the rows that each role needs in an exported figure, which shows a single step.
pub(super) fn needs_in_figure(draft: &ClusterLayout<'_>) -> Needs {
    let mut needs = needs_of(draft, std::slice::from_ref(draft.picture));
    for need in needs.values_mut().filter(|need| need.lane > 0) {
        need.lane = need.lane.saturating_add(WIRE_ROWS);
    }
    needs
}

fn needs_of<'a>(draft: &ClusterLayout<'a>, pictures: &'a [ClusterPicture<'a>]) -> Needs {
    let mut needs = Needs::new();
    for picture in pictures {
        let layout = ClusterLayout { picture, ..draft.clone() };
        let (delivered, waiting): (Vec<_>, Vec<_>) =
            LabelCell::all(&layout).partition(|cell| cell.label.message.is_just_delivered());
        let stacks = waiting.iter().counts_by(|cell| cell.column.area);
        for place in &layout.nodes {
            let (Some(role), Some(node)) =
                (ProcessGroup::of_process(place.process), picture.node(place.process))
            else {
                continue;
            };
            let in_lane = stacks.iter().filter(|(column, _)| column.y == place.lane.y);
            let labels = in_lane.map(|(_, &count)| count as u16).max();
            // A delivered message may reach across several columns, so it needs a row of its own.
            let has_delivered = delivered.iter().any(|cell| cell.column.lane.y == place.lane.y);
            let need = needs.entry(role).or_default();
            *need = need.max(NodeRows {
                lane: labels.unwrap_or(0).saturating_add(has_delivered.into()),
                text: node.rows_for_all_text(place.box_area.width),
            });
        }
    }
    needs
}
