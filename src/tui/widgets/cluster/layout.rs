//! Places the boxes of the processes, and the [lanes](super#glossary) above them.
//!
//! ```text
//!      no quorum: 1 of 3   ║  quorum: 2 of 3 acceptors     the caption row
//! ╭ Leader L0 ───────────╮ ║ ╭ Leader L1 ───────────╮
//! ╰──────────────────────╯ ║ ╰──────────────────────╯
//!   1▴ A0→L0 p2b(0.0, 2)   ║                               lane rows ┐
//! ╭ Acceptor A0 ─────────╮ ║ ╭ Acceptor A1 ─────────╮                │ a RoleBand
//! │ ballot_num: 0.0      │ ║ │ ballot_num: 0.0      │      text rows │
//! ╰──────────────────────╯ ║ ╰──────────────────────╯                ┘
//! ```
//!
//! **Boxes stay in place while messages come and go.** The layout depends on the area, on which
//! processes and fields are shown, and on the partition. There are two exceptions:
//!
//! - In a task, a lane of height zero gets a row if the student sends a message through it.
//! - In free play with several leaders, the acceptors' boxes may
//!   [lend a blank row](ClusterLayout::lend_row_to_acceptors_lane) to their lane. Their top border
//!   moves up when a box needs that row for its text, and down when the row is blank again. In a
//!   typical run, it moves only once.
//!
//! Every box and lane starts at its minimum height, and grows toward a *comfortable* height that
//! suits a typical run. Spare rows are handed out from the acceptors upward, in two rounds. In the
//! first round, each box and lane gets only half of the rows that it lacks. Once all heights are
//! comfortable, the lanes get most of the remaining rows.
//!
//! On a lesson's page, each box and lane also has a *needed* height, which fits its contents at
//! every step of the page. If the rule above leaves any of them too short, the rows are handed out
//! again, in this order:
//!
//! 1. Rows for the messages that the user can choose from when a question or a task opens.
//! 2. The needed heights.
//! 3. Rows for the clients, if the picture shows them and [doesn't show
//!    details](ClusterPicture::shows_details).
//! 4. Rows for the buses of the page's wires.
//! 5. The comfortable heights, as above.
//!
//! The replicas and leaders may leave room beside them for the *grids*, which show logs and votes.

use std::collections::BTreeMap;
use std::convert::identity;

use ProcessGroup::{Acceptors, Leaders, Replicas};
use itertools::{Itertools, chain};
use ratatui::layout::Constraint::{Fill, Length};
use ratatui::layout::{Flex, Layout, Margin, Rect};

use super::node::optional_fields;
use crate::engine::narration::ProcessGroup;
use crate::engine::protocol::ProcessId;
use crate::tui::scene::picture::{ClusterPicture, ProcessBox, SideView};

/// Minimum box width that fits a pvalue. Below this, the cluster collapses into tables.
const MIN_BOX_WIDTH: u16 = 15;
/// Outside a partition, boxes don't shrink below this width to make room for the grids or a side
/// panel.
pub(in crate::tui::widgets) const COMFORTABLE_BOX_WIDTH: u16 = 26;
/// The sides of a partition make room for the grids only if their boxes stay this wide.
const MIN_PARTITIONED_BOX_WIDTH: u16 = 22;
pub(in crate::tui::widgets) const MAX_BOX_WIDTH: u16 = 44;
/// How fast a box with a list keeps growing once all heights are comfortable. It gets one extra row
/// for each full group of this many spare rows.
const SPARE_ROWS_PER_EXTRA_LIST_ROW: u16 = 8;
/// A lane grows to at most this multiple of its comfortable height.
const MAX_LANE_GROWTH_FACTOR: u16 = 3;
/// If no clients are drawn, the top lane takes leftover rows only up to this height. Without
/// clients, no wire crosses that lane, so it needs few rows.
const MAX_TOP_LANE_ROWS: u16 = 3;
/// The comfortable height of the acceptors' lane. A delivered reply takes one row. A broadcast
/// takes three: one each for its bus, its labels and its arrowheads.
const COMFORTABLE_ACCEPTOR_LANE_ROWS: u16 = 4;
/// An acceptor's box lends a row to its lane only if it keeps at least this many rows of text. With
/// fewer, the box would need the row back after its first few votes.
const MIN_TEXT_ROWS_AFTER_LENDING: u16 = 3;
const WALL_WIDTH: u16 = 3;
const GRID_MARGIN: Margin = Margin::new(1, 0);
const BORDER_ROWS: u16 = 2;
const CLIENT_BOX_ROWS: u16 = 1 + BORDER_ROWS;

/// The box of a process, and the lane of messages above it.
#[derive(Clone, Copy, Debug)]
pub(super) struct NodeBoxAndLane {
    pub(super) process: ProcessId,
    pub(super) box_area: Rect,
    pub(super) lane: Rect,
}

/// The processes on one side of a partition, and the area that they occupy.
#[derive(Clone)]
pub(super) struct PartitionSide<'a> {
    pub(super) view: &'a SideView,
    pub(super) area: Rect,
}

#[derive(Clone)]
pub(super) struct ClusterLayout<'a> {
    pub(super) picture: &'a ClusterPicture<'a>,
    pub(super) nodes: Vec<NodeBoxAndLane>,
    pub(super) clients: Vec<(ProcessId, Rect)>,
    /// The row above everything else, which names the servers or describes a partition. Its height
    /// is zero if it isn't needed.
    pub(super) caption: Rect,
    /// A cluster that is not partitioned has a single side.
    pub(super) sides: Vec<PartitionSide<'a>>,
    pub(super) grids: GridAreas,
}

/// The room that the boxes have left for the grids.
#[derive(Clone, Copy, Default)]
pub(in crate::tui::widgets) struct GridAreas {
    pub(in crate::tui::widgets) beside_replicas: Option<Rect>,
    pub(in crate::tui::widgets) beside_leaders: Option<Rect>,
    /// The area of the largest side of a partition.
    pub(in crate::tui::widgets) largest_side: Rect,
}

/// The height of the lane above a box, and the number of text rows inside the box.
#[derive(Clone, Copy, Default)]
pub(super) struct LaneAndTextRows {
    pub(super) lane: u16,
    pub(super) text: u16,
    /// How many of the `lane` rows hold messages that the user has to choose from. These rows are
    /// handed out first.
    pub(super) choices: u16,
    /// The height of the lane including rows for buses. Those extra rows are handed out after the
    /// boxes have their text rows.
    pub(super) lane_with_wires: u16,
}

impl LaneAndTextRows {
    pub(super) fn max(self, other: Self) -> Self {
        Self {
            lane: self.lane.max(other.lane),
            text: self.text.max(other.text),
            choices: self.choices.max(other.choices),
            lane_with_wires: self.lane_with_wires.max(other.lane_with_wires),
        }
    }
}

/// Returns the needed rows of each role, given a layout that has the final widths.
pub(super) type MeasureNeededRows =
    fn(&ClusterLayout<'_>) -> BTreeMap<ProcessGroup, LaneAndTextRows>;

/// The boxes of one role side by side, with the lane above them.
#[derive(Clone)]
struct RoleBand {
    role: ProcessGroup,
    processes: Vec<ProcessId>,
    lane_rows: u16,
    text_rows: u16,
    needed: LaneAndTextRows,
    comfortable: LaneAndTextRows,
    has_list: bool,
}

impl<'a> ClusterLayout<'a> {
    /// Computes the layout, or returns `None` if the boxes don't fit in `area`.
    ///
    /// `grid_width` is the width to reserve for the grids, if there is enough space.
    pub(super) fn new(
        picture: &'a ClusterPicture<'a>,
        area: Rect,
        grid_width: Option<u16>,
        measure: MeasureNeededRows,
    ) -> Option<Self> {
        let arrange =
            |bands, grid_width| Self::from_role_bands(picture, bands, area, grid_width, measure);
        let mut layout = arrange(visible_role_bands(picture), grid_width)
            .or_else(|| arrange(bands_with_replicas_beside_leaders(picture)?, None))?;
        layout.lend_row_to_acceptors_lane();
        Some(layout)
    }

    /// Computes a layout that is `width` cells wide, in which every box and lane has its needed
    /// height. Returns the layout with the area that it covers, or `None` if the boxes don't fit
    /// side by side.
    pub(super) fn at_needed_height(
        picture: &'a ClusterPicture<'a>,
        width: u16,
        measure: MeasureNeededRows,
    ) -> Option<(Self, Rect)> {
        let client_rows = u16::from(!picture.clients.is_empty()) * CLIENT_BOX_ROWS;
        let place = |role_bands: &[RoleBand]| {
            let area =
                Rect::new(0, 0, width, client_rows + height_without_clients(picture, role_bands));
            let sides = place_partition_sides(role_bands, &picture.sides, area, None)?;
            Some((Self::place(picture, role_bands, client_rows, sides, area, None), area))
        };
        let mut role_bands = visible_role_bands(picture);
        let (draft, _) = place(&role_bands)?;
        let needs = measure(&draft);
        for band in &mut role_bands {
            band.needed = band.largest_need(&needs);
        }
        SpareRows(u16::MAX).grow(&mut role_bands, HeightGoal::Needed, identity);
        place(&role_bands)
    }

    pub(super) fn box_and_lane(&self, process: ProcessId) -> Option<&NodeBoxAndLane> {
        self.nodes.iter().find(|node| node.process == process)
    }

    /// Returns the index of the side that `process` is on.
    pub(super) fn partition_side_of(&self, process: ProcessId) -> usize {
        self.sides
            .iter()
            .position(|side| side.view.processes.contains(&process))
            .unwrap_or_default()
    }

    /// Extends `rows` to the left and right within the partition's `side`, until it reaches a wall,
    /// a grid or the edge of the cluster.
    pub(super) fn widen_to_walls(&self, side: usize, rows: Rect) -> Rect {
        let columns = self.sides[side].area.outer(Margin::new(WALL_WIDTH / 2, 0));
        let across = Rect::new(self.caption.x, rows.y, self.caption.width, rows.height);
        let mut lane = columns.intersection(across);
        for grid in chain(self.grids.beside_replicas, self.grids.beside_leaders) {
            let grid = grid.outer(GRID_MARGIN);
            if grid.intersects(lane) {
                lane = without_grid_columns(lane, Some(grid));
            }
        }
        lane
    }

    /// Divides `lane` into one column per box below it. If more boxes are above the lane than
    /// below, the upper boxes get the columns instead. Acceptors always get their own columns.
    pub(super) fn lane_columns(&self, lane: Rect) -> Vec<Rect> {
        let boxes_at_y = |y: u16| -> Vec<_> {
            let row = Rect::new(lane.x, y, lane.width, 1);
            self.nodes.iter().filter(|node| node.box_area.intersects(row)).collect()
        };
        let (above, below) = (boxes_at_y(lane.y.saturating_sub(1)), boxes_at_y(lane.bottom()));
        let has_acceptors = below.iter().any(|node| matches!(node.process, ProcessId::Acceptor(_)));
        let owners = if has_acceptors || below.len() >= above.len() { below } else { above };
        let column = |node: &NodeBoxAndLane| {
            Rect::new(node.box_area.x, lane.y, node.box_area.width, lane.height)
        };
        owners.into_iter().map(column).collect()
    }

    /// Returns the boxes of `first` and `second`, if only a lane lies between their rows.
    pub(super) fn boxes_across_one_lane(
        &self,
        first: ProcessId,
        second: ProcessId,
    ) -> Option<[Rect; 2]> {
        let boxes = [self.box_area(first)?, self.box_area(second)?];
        let is_above_lane_of = |upper: Rect, lower| {
            self.box_and_lane(lower).is_some_and(|lower| upper.bottom() == lower.lane.y)
        };
        let is_adjacent = is_above_lane_of(boxes[0], second) || is_above_lane_of(boxes[1], first);
        is_adjacent.then_some(boxes)
    }

    /// Returns the box of `process`, or `None` if the process is hidden or is a client that is
    /// drawn as a single line.
    fn box_area(&self, process: ProcessId) -> Option<Rect> {
        if let Some(node) = self.box_and_lane(process) {
            return Some(node.box_area);
        }
        let &(_, area) = self.clients.iter().find(|(client, _)| *client == process)?;
        (area.height == CLIENT_BOX_ROWS).then_some(area)
    }

    /// Moves the top border of the acceptors' boxes down by one row, if leaders may race and the
    /// boxes can spare the row. In a race, replies and a broadcast share the lane, and would
    /// otherwise lose wires and arrowheads.
    fn lend_row_to_acceptors_lane(&mut self) {
        let picture = self.picture;
        let leaders = self.nodes.iter().filter(|node| matches!(node.process, ProcessId::Leader(_)));
        let may_race = picture.mode.is_free_play() && leaders.count() > 1;
        // Don't lend the row if garbage collection is on. `accepted` then keeps growing and
        // shrinking, so the border would move back and forth.
        if !may_race || picture.collects_garbage {
            return;
        }
        let nodes = self.nodes.iter_mut();
        let acceptors =
            nodes.filter(|node| matches!(node.process, ProcessId::Acceptor(_))).collect_vec();
        if !acceptors.iter().all(|acceptor| acceptor.can_lend_row(picture)) {
            return;
        }
        for NodeBoxAndLane { box_area, lane, .. } in acceptors {
            lane.height += 1;
            box_area.y += 1;
            box_area.height -= 1;
        }
    }

    fn from_role_bands(
        picture: &'a ClusterPicture<'a>,
        mut role_bands: Vec<RoleBand>,
        area: Rect,
        grid_width: Option<u16>,
        measure: MeasureNeededRows,
    ) -> Option<Self> {
        let cluster = picture.cluster;
        let grid_width = grid_width
            .filter(|width| !cluster.is_colocated && has_room_for_grids(&role_bands, area, *width));
        let place =
            |grid_width| place_partition_sides(&role_bands, &picture.sides, area, grid_width);
        let sides = place(grid_width).or_else(|| place(None))?;
        let spare_rows = area.height.checked_sub(height_without_clients(picture, &role_bands))?;
        let lay_out = |role_bands: &mut [RoleBand], spare_rows| {
            let clients = SpareRows(spare_rows).distribute(role_bands, picture);
            Self::place(picture, role_bands, clients, sides.clone(), area, grid_width)
        };
        // Try without the needed heights first. Most pages fit anyway, and their boxes then stay in
        // the same places from page to page.
        let mut default_bands = role_bands.clone();
        let default_layout = lay_out(&mut default_bands, spare_rows);
        let needs = measure(&default_layout);
        if default_bands.iter().all(|band| band.has_at_least(band.largest_need(&needs))) {
            return Some(default_layout);
        }
        for band in &mut role_bands {
            band.needed = band.largest_need(&needs);
        }
        // If no message of the page enters the top lane, that lane is only a margin, so use its row
        // elsewhere.
        let top = role_bands.first_mut().filter(|top| top.needed.lane == 0);
        let freed_rows = top.map_or(0, |top| std::mem::take(&mut top.lane_rows));
        Some(lay_out(&mut role_bands, spare_rows + freed_rows))
    }

    fn place(
        picture: &'a ClusterPicture<'a>,
        role_bands: &[RoleBand],
        client_rows: u16,
        sides: Vec<PartitionSide<'a>>,
        area: Rect,
        grid_width: Option<u16>,
    ) -> Self {
        let unused = area.height - height_without_clients(picture, role_bands) - client_rows;
        let heights = [unused / 2, caption_rows(picture), client_rows].map(Length);
        let [_, caption, client_area, roles] =
            Layout::vertical(heights.into_iter().chain([Fill(1)])).areas(area);
        let band_areas = Layout::vertical(role_bands.iter().map(RoleBand::height)).split(roles);
        let grid_area_for = |role| {
            let index = role_bands.iter().position(|band| band.role == role)?;
            place_grid(&role_bands[index].processes, &sides, band_areas[index], grid_width?)
        };
        let (log_grid, vote_grid) = (grid_area_for(Replicas), grid_area_for(Leaders));

        let mut nodes = Vec::new();
        for (role_band, band_area) in role_bands.iter().zip(band_areas.iter()) {
            let band_area = match role_band.role {
                Replicas => without_grid_columns(*band_area, log_grid),
                Leaders => without_grid_columns(*band_area, vote_grid),
                Acceptors => *band_area,
            };
            for (process, cell) in place_boxes(&role_band.processes, &sides, band_area) {
                let [lane, box_area] =
                    Layout::vertical([Length(role_band.lane_rows), Fill(1)]).areas(cell);
                nodes.push(NodeBoxAndLane { process, box_area, lane });
            }
        }
        nodes.retain(|node| picture.node(node.process).is_some());
        // The vote grid may extend up into the leaders' lane only if the log grid is right above
        // it. Otherwise replicas are above it, and their messages need that lane.
        let vote_grid = vote_grid.map(|grid| {
            let is_below_log = log_grid.is_some_and(|log| log.x == grid.x);
            let leaders = role_bands.iter().find(|band| band.role == Leaders);
            let lane_rows = leaders.filter(|_| !is_below_log).map_or(0, |band| band.lane_rows);
            Layout::vertical([Length(lane_rows), Fill(1)]).areas::<2>(grid)[1]
        });
        let largest = sides.iter().find(|side| side.view.is_largest);
        let clients: Vec<_> = picture.clients.iter().map(|client| client.name.process).collect();
        Self {
            picture,
            nodes,
            clients: place_boxes(&clients, &sides, without_grid_columns(client_area, log_grid)),
            caption,
            grids: GridAreas {
                beside_replicas: log_grid.map(|area| area.inner(GRID_MARGIN)),
                beside_leaders: vote_grid.map(|area| area.inner(GRID_MARGIN)),
                largest_side: largest.map_or(area, |side| side.area),
            },
            sides,
        }
    }
}

impl NodeBoxAndLane {
    /// Returns `true` if this acceptor's lane lacks a row, and its box would show all of its text
    /// with one row less.
    fn can_lend_row(&self, picture: &ClusterPicture<'_>) -> bool {
        let rows_left = self.box_area.height.saturating_sub(BORDER_ROWS + 1);
        let still_fits =
            |node: &ProcessBox| node.rows_for_all_text_inside(self.box_area.width) <= rows_left;
        self.lane.height < COMFORTABLE_ACCEPTOR_LANE_ROWS
            && rows_left >= MIN_TEXT_ROWS_AFTER_LENDING
            && picture.node(self.process).is_some_and(still_fits)
    }
}

impl RoleBand {
    fn new(picture: &ClusterPicture<'_>, role: ProcessGroup) -> Option<Self> {
        let has_role = |process| ProcessGroup::of_process(process) == Some(role);
        // If the processes run on servers, keep an empty place for each hidden process, so that the
        // boxes of one server stay lined up.
        let has_place = |process| picture.cluster.is_colocated || picture.node(process).is_some();
        let processes = picture
            .cluster
            .processes()
            .filter(|&process| has_role(process) && has_place(process))
            .collect();
        let nodes = picture.nodes.iter().filter(|node| has_role(node.name.process));
        let ProcessBox { name, fields, .. } = nodes.max_by_key(|node| node.fields.len())?;
        let is_optional =
            |field| picture.shows_details && optional_fields(name.process).contains(&field);
        let required = fields.iter().filter(|field| !is_optional(field.field));
        let has_list = fields.iter().any(|field| field.is_list);
        let (lane, extra_rows) = match role {
            // Most messages go to or from an acceptor, and `accepted` is the longest list.
            Acceptors => (COMFORTABLE_ACCEPTOR_LANE_ROWS, 3 * u16::from(has_list)),
            // The extra row is for the status line, which says what the leader waits for.
            Leaders => (2, 1),
            Replicas => (2, 0),
        };
        let text = fields.len() as u16 + extra_rows;
        Some(Self {
            role,
            processes,
            lane_rows: 1,
            text_rows: required.count().max(1) as u16,
            needed: LaneAndTextRows::default(),
            comfortable: LaneAndTextRows { lane, text, ..LaneAndTextRows::default() },
            has_list,
        })
    }

    /// Returns the most rows that any of this band's roles needs. A band has two roles if replicas
    /// and leaders share it.
    fn largest_need(&self, needs: &BTreeMap<ProcessGroup, LaneAndTextRows>) -> LaneAndTextRows {
        let roles = self.processes.iter().filter_map(|&process| ProcessGroup::of_process(process));
        let needs = roles.filter_map(|role| needs.get(&role).copied());
        needs.fold(LaneAndTextRows::default(), LaneAndTextRows::max)
    }

    fn has_at_least(&self, need: LaneAndTextRows) -> bool {
        self.lane_rows >= need.lane.max(need.lane_with_wires) && self.text_rows >= need.text
    }

    const fn height(&self) -> u16 {
        self.lane_rows + self.text_rows + BORDER_ROWS
    }
}

fn height_without_clients(picture: &ClusterPicture<'_>, role_bands: &[RoleBand]) -> u16 {
    caption_rows(picture) + role_bands.iter().map(RoleBand::height).sum::<u16>()
}

fn caption_rows(picture: &ClusterPicture<'_>) -> u16 {
    u16::from(picture.cluster.is_colocated || picture.cut_links.is_some())
}

/// Returns one band for each role that has a visible process.
fn visible_role_bands(picture: &ClusterPicture<'_>) -> Vec<RoleBand> {
    ProcessGroup::ALL.into_iter().filter_map(|role| RoleBand::new(picture, role)).collect()
}

/// Returns bands that put the replicas beside the leaders. This is the fallback when the area is
/// too short for one band per role.
fn bands_with_replicas_beside_leaders(picture: &ClusterPicture<'_>) -> Option<Vec<RoleBand>> {
    if picture.cluster.is_colocated {
        return None;
    }
    let replicas = RoleBand::new(picture, Replicas)?;
    let mut leaders = RoleBand::new(picture, Leaders)?;
    leaders.processes.splice(0..0, replicas.processes);
    leaders.text_rows = leaders.text_rows.max(replicas.text_rows);
    Some(chain([leaders], RoleBand::new(picture, Acceptors)).collect())
}

/// The height toward which boxes and lanes grow.
#[derive(Clone, Copy, PartialEq, Eq)]
enum HeightGoal {
    Needed,
    Comfortable,
}

/// The rows of an area that have not been given out yet.
struct SpareRows(u16);

impl SpareRows {
    /// Takes `wanted` rows, or as many as are left.
    fn take(&mut self, wanted: u16) -> u16 {
        let taken = wanted.min(self.0);
        self.0 -= taken;
        taken
    }

    /// Grows the boxes and lanes of `role_bands`, and returns the height given to the clients.
    fn distribute(&mut self, role_bands: &mut [RoleBand], picture: &ClusterPicture<'_>) -> u16 {
        let has_clients = !picture.clients.is_empty();
        for band in role_bands.iter_mut().rev() {
            band.lane_rows += self.take(band.needed.choices.saturating_sub(band.lane_rows));
        }
        let half = |lacking: u16| lacking.div_ceil(2);
        self.grow(role_bands, HeightGoal::Needed, half);
        self.grow(role_bands, HeightGoal::Needed, identity);
        let mut client_rows = 0;
        if has_clients && !picture.shows_details {
            client_rows = self.take(if self.0 >= CLIENT_BOX_ROWS { CLIENT_BOX_ROWS } else { 1 });
        }
        for band in role_bands.iter_mut().rev() {
            band.lane_rows += self.take(band.needed.lane_with_wires.saturating_sub(band.lane_rows));
        }
        let (upper, lower) = role_bands.split_at_mut(role_bands.len().saturating_sub(2));
        self.grow(lower, HeightGoal::Comfortable, half);
        client_rows += self.take((has_clients && client_rows == 0).into());
        self.grow(upper, HeightGoal::Comfortable, |lacking| lacking / 2);
        self.grow(role_bands, HeightGoal::Comfortable, identity);

        let extra_list_rows = self.0 / SPARE_ROWS_PER_EXTRA_LIST_ROW;
        if has_clients && extra_list_rows > 0 {
            client_rows += self.take(CLIENT_BOX_ROWS - client_rows);
        }
        for band in role_bands.iter_mut().filter(|band| band.has_list) {
            band.text_rows += self.take(extra_list_rows);
        }
        for _ in 0..self.0 {
            for (index, band) in role_bands.iter_mut().enumerate().rev() {
                let limit = match index {
                    0 if !has_clients => MAX_TOP_LANE_ROWS,
                    _ => MAX_LANE_GROWTH_FACTOR * band.comfortable.lane,
                };
                band.lane_rows += self.take((band.lane_rows < limit).into());
            }
        }
        client_rows
    }

    /// Grows each box and lane toward its `goal`, from the bottom up. Given the number of rows that
    /// a box or lane lacks, `portion_of` returns how many it gets.
    fn grow(&mut self, role_bands: &mut [RoleBand], goal: HeightGoal, portion_of: fn(u16) -> u16) {
        let mut heights_and_goals = Vec::new();
        for band in role_bands.iter_mut().rev() {
            let LaneAndTextRows { lane, text, .. } = match goal {
                HeightGoal::Needed => band.needed,
                HeightGoal::Comfortable => band.comfortable,
            };
            heights_and_goals.extend([(&mut band.text_rows, text), (&mut band.lane_rows, lane)]);
        }
        // Extra rows in the bottom boxes often stay blank, so change the order to: the bottom lane
        // (where most messages are), the boxes above it, and then the bottom boxes.
        if goal == HeightGoal::Comfortable
            && let Some(first_three) = heights_and_goals.get_mut(..3)
        {
            first_three.rotate_left(1);
        }
        for (rows, goal_rows) in heights_and_goals {
            *rows += self.take(portion_of(goal_rows.saturating_sub(*rows)));
        }
    }
}

/// Divides `area` among the sides of a partition, so that the narrowest box is as wide as possible.
/// On the largest side, the replicas and leaders leave `grid_width` for the grids.
fn place_partition_sides<'a>(
    role_bands: &[RoleBand],
    sides: &'a [SideView],
    area: Rect,
    grid_width: Option<u16>,
) -> Option<Vec<PartitionSide<'a>>> {
    let side_width = |index: usize, box_width: u16| {
        let band_width = |band: &RoleBand| {
            let boxes =
                processes_on_partition_side(&band.processes, &sides[index].processes).len() as u16;
            let has_grids = sides[index].is_largest && band.role != Acceptors;
            boxes * box_width + grid_width.filter(|_| has_grids).unwrap_or(0)
        };
        role_bands.iter().map(band_width).fold(box_width, u16::max)
    };
    let side_widths = |box_width| (0..sides.len()).map(move |index| side_width(index, box_width));
    let walls = WALL_WIDTH * (sides.len() as u16 - 1);
    let min_width = match grid_width {
        Some(_) if sides.len() > 1 => MIN_PARTITIONED_BOX_WIDTH,
        _ => MIN_BOX_WIDTH,
    };
    let fits = |box_width: &u16| walls + side_widths(*box_width).sum::<u16>() <= area.width;
    let box_width = (min_width..=MAX_BOX_WIDTH).take_while(fits).last()?;
    let areas =
        Layout::horizontal(side_widths(box_width).map(Fill)).spacing(WALL_WIDTH).split(area);
    let sides = sides.iter().zip(areas.iter().copied());
    Some(sides.map(|(view, area)| PartitionSide { view, area }).collect())
}

/// Returns an area for a grid, `width` cells wide, at one end of `band_area`. Returns `None` if the
/// boxes of `processes` don't leave enough room. The largest side of a partition is preferred. A
/// smaller side is used only if it has no client.
fn place_grid(
    processes: &[ProcessId],
    sides: &[PartitionSide<'_>],
    band_area: Rect,
    width: u16,
) -> Option<Rect> {
    let has_client = |side: &PartitionSide<'_>| {
        side.view.processes.iter().any(|process| matches!(process, ProcessId::Client(_)))
    };
    let has_room = |side: &PartitionSide<'_>| {
        let boxes = processes_on_partition_side(processes, &side.view.processes).len() as u16;
        // A client's messages need a column even where no box is below them.
        let columns = boxes.max(has_client(side).into());
        columns * MIN_PARTITIONED_BOX_WIDTH + width <= side.area.width
    };
    let mut outer_sides =
        [(sides.last()?, band_area.right() - width), (sides.first()?, band_area.x)];
    outer_sides.sort_by_key(|(side, _)| !side.view.is_largest);
    let can_hold_grid =
        |side: &PartitionSide<'_>| has_room(side) && (side.view.is_largest || !has_client(side));
    let (_, x) = outer_sides.into_iter().find(|(side, _)| can_hold_grid(side))?;
    Some(Rect { x, width, ..band_area })
}

/// Returns the part of `band_area` beside `grid`, which is at its left or right end.
fn without_grid_columns(band_area: Rect, grid: Option<Rect>) -> Rect {
    let Some(grid) = grid else {
        return band_area;
    };
    if grid.x <= band_area.x {
        let (x, width) = (grid.right(), band_area.right().saturating_sub(grid.right()));
        return Rect { x, width, ..band_area };
    }
    Rect { width: grid.x - band_area.x, ..band_area }
}

fn processes_on_partition_side(processes: &[ProcessId], side: &[ProcessId]) -> Vec<ProcessId> {
    processes.iter().copied().filter(|process| side.contains(process)).collect()
}

/// Places as many of `processes` as fit in `band_area`, each on its side of the partition.
fn place_boxes(
    processes: &[ProcessId],
    sides: &[PartitionSide<'_>],
    band_area: Rect,
) -> Vec<(ProcessId, Rect)> {
    let mut boxes = Vec::new();
    for side in sides {
        let row = band_area.intersection(side.area);
        let processes = processes_on_partition_side(processes, &side.view.processes);
        let count = processes.len().min((row.width / MIN_BOX_WIDTH).into());
        boxes.extend(processes.into_iter().zip(center_boxes_in_row(row, count)));
    }
    boxes
}

/// Returns `true` if the replicas and the leaders fit comfortably in `area` beside a grid that is
/// `width` cells wide.
fn has_room_for_grids(role_bands: &[RoleBand], area: Rect, width: u16) -> bool {
    let [replicas, leaders, _] = role_bands else {
        return false;
    };
    let boxes = replicas.processes.len().max(leaders.processes.len()) as u16;
    boxes * COMFORTABLE_BOX_WIDTH + width <= area.width
}

/// Centers `count` boxes of equal width in `row`.
fn center_boxes_in_row(row: Rect, count: usize) -> Vec<Rect> {
    let width_per_box = row.width / count.max(1) as u16;
    let spacing = width_per_box.saturating_sub(COMFORTABLE_BOX_WIDTH + 2).min(2);
    let width = (width_per_box - spacing).min(MAX_BOX_WIDTH);
    Layout::horizontal(vec![width; count]).flex(Flex::Center).spacing(spacing).split(row).to_vec()
}
