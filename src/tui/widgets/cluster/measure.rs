//! Measures how many rows the boxes and their [lanes](super#glossary) need.
//!
//! Each function takes a *draft*: a layout whose widths are final, but whose heights are not.

use std::collections::BTreeMap;

use itertools::Itertools;

use super::lane::LaneMessage;
use super::layout::{ClusterLayout, LaneAndTextRows};
use crate::engine::narration::ProcessGroup;
use crate::tui::scene::picture::ClusterPicture;

/// The extra rows that a lane of an exported figure gets for wires: two for buses, and one for
/// arrowheads.
const WIRE_ROWS: u16 = 3;
/// The maximum number of label rows that a lane asks for on screen. Messages without a row are
/// drawn as dots. Only the choices of a question or a task can exceed this limit.
const MAX_NEEDED_LANE_ROWS: u16 = 3;
/// The maximum number of bus rows that a lane asks for on screen. Up to this limit, it asks for one
/// row per tree.
const MAX_BUS_ROWS: usize = 2;

type NeededRowsByRole = BTreeMap<ProcessGroup, LaneAndTextRows>;

/// Returns the rows that each role needs on screen. In a lesson, they fit every step of the page.
pub(super) fn needed_rows_on_screen(draft: &ClusterLayout<'_>) -> NeededRowsByRole {
    let mut needs = needed_rows_for(draft, &draft.picture.pictures_of_all_page_steps);
    for placed_node in &draft.nodes {
        // A lane that is in use gets at least one row, even if no measured step used it: a student
        // may stray from a task's solution.
        let is_in_lane = |entry: LaneMessage<'_>| entry.column.lane.y == placed_node.lane.y;
        let is_lane_used =
            draft.picture.mode.is_free_play() || LaneMessage::all(draft).any(is_in_lane);
        if let Some(role) = ProcessGroup::of_process(placed_node.process) {
            let need = needs.entry(role).or_default();
            need.lane =
                need.lane.clamp(is_lane_used.into(), MAX_NEEDED_LANE_ROWS).max(need.choices);
        }
    }
    needs
}

/// Returns the rows that each role needs in an exported figure, which shows a single step.
pub(super) fn needed_rows_in_figure(draft: &ClusterLayout<'_>) -> NeededRowsByRole {
    let mut needs = needed_rows_for(draft, std::slice::from_ref(draft.picture));
    for need in needs.values_mut().filter(|need| need.lane > 0) {
        need.lane = need.lane.saturating_add(WIRE_ROWS);
    }
    needs
}

fn needed_rows_for<'a>(
    draft: &ClusterLayout<'a>,
    pictures: &'a [ClusterPicture<'a>],
) -> NeededRowsByRole {
    let mut needs = NeededRowsByRole::new();
    for (index, picture) in pictures.iter().enumerate() {
        let opens_exercise = index == 0 && draft.picture.is_on_exercise_page;
        let layout = ClusterLayout { picture, ..draft.clone() };
        let messages = LaneMessage::all(&layout).collect_vec();
        for placed_node in &layout.nodes {
            let (Some(role), Some(node)) =
                (ProcessGroup::of_process(placed_node.process), picture.node(placed_node.process))
            else {
                continue;
            };
            let in_lane =
                messages.iter().filter(|message| message.column.lane.y == placed_node.lane.y);
            let (delivered, waiting): (Vec<_>, Vec<&LaneMessage<'_>>) =
                in_lane.partition(|message| message.view().is_just_delivered());
            let choices =
                waiting.iter().filter(|message| opens_exercise && message.view().is_deliverable());
            // The delivered label may extend across several columns, so it needs a row of its own.
            let lane =
                tallest_stack(waiting.iter().copied()).saturating_add(delivered.len() as u16);
            let trees = waiting.iter().filter_map(|message| message.tree()).unique();
            let bus_rows = trees.take(MAX_BUS_ROWS).count() as u16;
            let need = needs.entry(role).or_default();
            *need = need.max(LaneAndTextRows {
                lane,
                lane_with_wires: lane.min(MAX_NEEDED_LANE_ROWS) + bus_rows,
                choices: tallest_stack(choices.copied()),
                text: node.rows_for_all_text(placed_node.box_area.width),
            });
        }
    }
    needs
}

/// Returns the largest number of `messages` that share a column.
fn tallest_stack<'a>(messages: impl Iterator<Item = &'a LaneMessage<'a>>) -> u16 {
    messages.counts_by(|message| message.column.area).into_values().max().unwrap_or(0) as u16
}
