//! Places the boxes of the processes, and the lanes: the gaps above them, in which messages wait.
//!
//! ```text
//!      no quorum: 1 of 3   ║  quorum: 2 of 3 acceptors     the caption row
//! ╭ Leader L0 ───────────╮ ║ ╭ Leader L1 ───────────╮
//! ╰──────────────────────╯ ║ ╰──────────────────────╯
//!   1▴ p2b(0.0, 2) to L0   ║                               lane rows ┐
//! ╭ Acceptor A0 ─────────╮ ║ ╭ Acceptor A1 ─────────╮                │ a RoleRow
//! │ ballot_num: 0.0      │ ║ │ ballot_num: 0.0      │      text rows │
//! ╰──────────────────────╯ ║ ╰──────────────────────╯                ┘
//!                          └ the wall between two sides of a partition
//! ```
//!
//! **No message moves a box.** The layout depends on the area, on which processes and fields are
//! shown, and on the partition. The one exception is a task in which the student sends a message
//! through a lane that had no rows.
//!
//! Every box and lane starts at its minimum height, and grows toward a *comfortable* height that
//! suits a typical run. Spare rows are handed out from the acceptors upward, in two rounds. In the
//! first round, each box and lane gets only half of what it lacks. Once all are comfortable, the
//! lanes get most of the remaining rows.
//!
//! A lesson's page is measured as a whole: its *needed* heights fit the contents at all its steps.
//! If the rule above leaves a box or lane too short, the needed heights are served first.
//!
//! The replicas and leaders may leave room beside them for the *grids* of logs and of votes.

use std::collections::BTreeMap;
use std::convert::identity;

use ProcessGroup::{Acceptors, Leaders, Replicas};
use itertools::chain;
use ratatui::layout::Constraint::{Fill, Length};
use ratatui::layout::{Flex, Layout, Margin, Rect};

use super::node::optional_fields;
use crate::engine::narration::ProcessGroup;
use crate::engine::protocol::ProcessId;
use crate::tui::scene::picture::{ClusterPicture, NodeView, SideView};

/// Minimum box width that fits a pvalue. Below this, the cluster collapses into tables.
const MIN_BOX_WIDTH: u16 = 15;
/// Boxes never shrink below this width to make room for the grids or the side column.
pub(in crate::tui::widgets) const COMFORTABLE_BOX_WIDTH: u16 = 26;
/// The sides of a partition make room for the grids only if their boxes stay this wide.
const MIN_PARTITIONED_BOX_WIDTH: u16 = 22;
pub(in crate::tui::widgets) const MAX_BOX_WIDTH: u16 = 44;
/// From this height on, even minor messages are written out if a row is free, not drawn as dots.
const MIN_SPACIOUS_HEIGHT: u16 = 36;
/// Once all heights are comfortable, a box with a list grows by the spare rows divided by this.
const LIST_GROWTH_DIVISOR: u16 = 8;
/// A lane grows to at most this multiple of its comfortable height.
const MAX_LANE_STRETCH: u16 = 3;
/// Without clients, no line to a sender crosses the top lane, so that lane needs few rows.
const MAX_TOP_LANE_ROWS: u16 = 3;
const WALL_WIDTH: u16 = 3;
const GRID_MARGIN: Margin = Margin::new(1, 0);
const BORDER_ROWS: u16 = 2;

/// The box of a process, and the lane of messages above it.
#[derive(Clone, Copy, Debug)]
pub(super) struct NodeBoxAndLane {
    pub(super) process: ProcessId,
    pub(super) box_area: Rect,
    pub(super) lane: Rect,
}

/// The processes on one side of a partition, and the columns that they occupy.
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
    /// One row above everything else, for the labels of servers or of a partition.
    pub(super) caption: Rect,
    /// A cluster that is not partitioned has a single side.
    pub(super) sides: Vec<PartitionSide<'a>>,
    pub(super) grids: GridAreas,
    /// Whether the lanes have rows to spare.
    pub(super) is_spacious: bool,
}

/// The room that the boxes have left for the grids.
#[derive(Clone, Copy, Default)]
pub(in crate::tui::widgets) struct GridAreas {
    pub(in crate::tui::widgets) beside_replicas: Option<Rect>,
    pub(in crate::tui::widgets) beside_leaders: Option<Rect>,
    /// The columns of the largest side of a partition.
    pub(in crate::tui::widgets) largest_side: Rect,
}

/// The rows of the lane above a box, and those inside the box.
#[derive(Clone, Copy, Default)]
pub(super) struct NodeRows {
    pub(super) lane: u16,
    pub(super) text: u16,
}

impl NodeRows {
    pub(super) fn max(self, other: Self) -> Self {
        Self { lane: self.lane.max(other.lane), text: self.text.max(other.text) }
    }
}

/// Returns the needed rows of each role, given a layout that has the final widths.
pub(super) type MeasureNeeds = fn(&ClusterLayout<'_>) -> BTreeMap<ProcessGroup, NodeRows>;

/// A row of boxes.
#[derive(Clone)]
struct RoleRow {
    role: ProcessGroup,
    processes: Vec<ProcessId>,
    lane_rows: u16,
    text_rows: u16,
    needed: NodeRows,
    comfortable: NodeRows,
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
        measure: MeasureNeeds,
    ) -> Option<Self> {
        let lay_out =
            |rows, grid_width| Self::from_role_rows(picture, rows, area, grid_width, measure);
        lay_out(visible_role_rows(picture), grid_width)
            .or_else(|| lay_out(rows_with_replicas_beside_leaders(picture)?, None))
    }

    /// Computes a layout of `width` columns in which every box and lane has its needed height.
    /// Returns it with the area that it covers, or `None` if the boxes don't fit side by side.
    pub(super) fn at_needed_height(
        picture: &'a ClusterPicture<'a>,
        width: u16,
        measure: MeasureNeeds,
    ) -> Option<(Self, Rect)> {
        let clients = u16::from(!picture.clients.is_empty()) * (1 + BORDER_ROWS);
        let place = |role_rows: &[RoleRow]| {
            let area = Rect::new(0, 0, width, clients + total_height(picture, role_rows));
            let sides = place_partition_sides(role_rows, &picture.sides, area, None)?;
            Some((Self::place(picture, role_rows, clients, sides, area, None), area))
        };
        let mut role_rows = visible_role_rows(picture);
        let (draft, _) = place(&role_rows)?;
        let needs = measure(&draft);
        for row in &mut role_rows {
            row.needed = row.largest_need(&needs);
        }
        SpareRows(u16::MAX).grow(&mut role_rows, HeightGoal::Needed, identity);
        place(&role_rows)
    }

    pub(super) fn box_and_lane(&self, process: ProcessId) -> Option<&NodeBoxAndLane> {
        self.nodes.iter().find(|node| node.process == process)
    }

    /// Returns the index of the side that `process` is on.
    pub(super) fn side_of(&self, process: ProcessId) -> usize {
        self.sides
            .iter()
            .position(|side| side.view.processes.contains(&process))
            .unwrap_or_default()
    }

    /// Returns `rows`, as wide as they can be on `side`: up to a wall, a grid or the cluster's
    /// edge.
    pub(super) fn between_walls(&self, side: usize, rows: Rect) -> Rect {
        let columns = self.sides[side].area.outer(Margin::new(WALL_WIDTH / 2, 0));
        let across = Rect::new(self.caption.x, rows.y, self.caption.width, rows.height);
        let mut lane = columns.intersection(across);
        for grid in chain(self.grids.beside_replicas, self.grids.beside_leaders) {
            let grid = grid.outer(GRID_MARGIN);
            if grid.intersects(lane) {
                lane = beside_grid(lane, Some(grid));
            }
        }
        lane
    }

    /// Divides `lane` into one column per box below it. If more boxes are above the lane than
    /// below, the upper boxes get the columns instead. Acceptors always get their own columns.
    pub(super) fn columns(&self, lane: Rect) -> Vec<Rect> {
        let touching = |y: u16| -> Vec<_> {
            let row = Rect::new(lane.x, y, lane.width, 1);
            self.nodes.iter().filter(|node| node.box_area.intersects(row)).collect()
        };
        let (above, below) = (touching(lane.y.saturating_sub(1)), touching(lane.bottom()));
        let has_acceptors = below.iter().any(|node| matches!(node.process, ProcessId::Acceptor(_)));
        let owners = if has_acceptors || below.len() >= above.len() { below } else { above };
        let column = |node: &NodeBoxAndLane| {
            Rect::new(node.box_area.x, lane.y, node.box_area.width, lane.height)
        };
        owners.into_iter().map(column).collect()
    }

    /// Returns the boxes of `first` and `second`, if only a lane lies between their rows.
    pub(super) fn facing_boxes(&self, first: ProcessId, second: ProcessId) -> Option<[Rect; 2]> {
        let (first, second) = (self.box_and_lane(first)?, self.box_and_lane(second)?);
        let is_adjacent =
            first.box_area.bottom() == second.lane.y || second.box_area.bottom() == first.lane.y;
        is_adjacent.then_some([first.box_area, second.box_area])
    }

    fn from_role_rows(
        picture: &'a ClusterPicture<'a>,
        mut role_rows: Vec<RoleRow>,
        area: Rect,
        grid_width: Option<u16>,
        measure: MeasureNeeds,
    ) -> Option<Self> {
        let cluster = picture.cluster;
        let grid_width = grid_width
            .filter(|width| !cluster.is_colocated && has_room_for_grids(&role_rows, area, *width));
        let place = |room| place_partition_sides(&role_rows, &picture.sides, area, room);
        let sides = place(grid_width).or_else(|| place(None))?;
        let spare = area.height.checked_sub(total_height(picture, &role_rows))?;
        let lay_out = |role_rows: &mut [RoleRow], spare| {
            let clients = SpareRows(spare).distribute(role_rows, !picture.clients.is_empty());
            Self::place(picture, role_rows, clients, sides.clone(), area, grid_width)
        };
        // Try without the needed heights first. Most pages fit anyway, and so have their boxes in
        // the same places as the page before.
        let mut default_rows = role_rows.clone();
        let default_layout = lay_out(&mut default_rows, spare);
        let needs = measure(&default_layout);
        if default_rows.iter().all(|row| row.meets(row.largest_need(&needs))) {
            return Some(default_layout);
        }
        for row in &mut role_rows {
            row.needed = row.largest_need(&needs);
        }
        // A top lane that no message of the page enters is only a margin, so it gives up its row.
        let top = role_rows.first_mut().filter(|top| top.needed.lane == 0);
        let margin = top.map_or(0, |top| std::mem::take(&mut top.lane_rows));
        Some(lay_out(&mut role_rows, spare + margin))
    }

    fn place(
        picture: &'a ClusterPicture<'a>,
        role_rows: &[RoleRow],
        client_rows: u16,
        sides: Vec<PartitionSide<'a>>,
        area: Rect,
        grid_width: Option<u16>,
    ) -> Self {
        let unused = area.height - total_height(picture, role_rows) - client_rows;
        let heights = [unused / 2, caption_rows(picture), client_rows].map(Length);
        let [_, caption, client_band, roles] =
            Layout::vertical(heights.into_iter().chain([Fill(1)])).areas(area);
        let bands = Layout::vertical(role_rows.iter().map(RoleRow::height)).split(roles);
        let grid_beside = |role| {
            let index = role_rows.iter().position(|row| row.role == role)?;
            place_grid(&role_rows[index].processes, &sides, bands[index], grid_width?)
        };
        let (log_grid, vote_grid) = (grid_beside(Replicas), grid_beside(Leaders));

        let mut nodes = Vec::new();
        for (role_row, band) in role_rows.iter().zip(bands.iter()) {
            let band = match role_row.role {
                Replicas => beside_grid(*band, log_grid),
                Leaders => beside_grid(*band, vote_grid),
                Acceptors => *band,
            };
            for (process, cell) in place_boxes(&role_row.processes, &sides, band) {
                let [lane, box_area] =
                    Layout::vertical([Length(role_row.lane_rows), Fill(1)]).areas(cell);
                nodes.push(NodeBoxAndLane { process, box_area, lane });
            }
        }
        nodes.retain(|node| picture.node(node.process).is_some());
        // If replicas are above the vote grid, their messages need the leaders' lane, so the grid
        // starts below that lane. Under the log grid, it may use the lane's rows too.
        let vote_grid = vote_grid.map(|grid| {
            let is_below_log = log_grid.is_some_and(|log| log.x == grid.x);
            let leaders = role_rows.iter().find(|row| row.role == Leaders);
            let lane_rows = leaders.filter(|_| !is_below_log).map_or(0, |row| row.lane_rows);
            Layout::vertical([Length(lane_rows), Fill(1)]).areas::<2>(grid)[1]
        });
        let largest = sides.iter().find(|side| side.view.is_largest);
        let clients: Vec<_> = picture.clients.iter().map(|client| client.name.process).collect();
        Self {
            picture,
            nodes,
            clients: place_boxes(&clients, &sides, beside_grid(client_band, log_grid)),
            caption,
            is_spacious: is_spacious(area),
            grids: GridAreas {
                beside_replicas: log_grid.map(|area| area.inner(GRID_MARGIN)),
                beside_leaders: vote_grid.map(|area| area.inner(GRID_MARGIN)),
                largest_side: largest.map_or(area, |side| side.area),
            },
            sides,
        }
    }
}

impl RoleRow {
    fn new(picture: &ClusterPicture<'_>, role: ProcessGroup) -> Option<Self> {
        let has_role = |process| ProcessGroup::of_process(process) == Some(role);
        // Each server has a column, which stays empty where its process is hidden.
        let has_place = |process| picture.cluster.is_colocated || picture.node(process).is_some();
        let processes = picture
            .cluster
            .processes()
            .filter(|&process| has_role(process) && has_place(process))
            .collect();
        let nodes = picture.nodes.iter().filter(|node| has_role(node.name.process));
        let NodeView { name, fields, .. } = nodes.max_by_key(|node| node.fields.len())?;
        let is_flexible = picture.has_flexible_boxes;
        let is_optional = |field| is_flexible && optional_fields(name.process).contains(&field);
        let required = fields.iter().filter(|field| !is_optional(field.field));
        let has_list = fields.iter().any(|field| field.is_list);
        let (lane, extra_rows) = match role {
            // Most messages go to or from an acceptor, and `accepted` is the longest list.
            Acceptors => (4, 3 * u16::from(has_list)),
            // A leader says what it is waiting for.
            Leaders => (2, 1),
            Replicas => (2, 0),
        };
        let text = fields.len() as u16 + extra_rows;
        Some(Self {
            role,
            processes,
            lane_rows: 1,
            text_rows: required.count().max(1) as u16,
            needed: NodeRows::default(),
            comfortable: NodeRows { lane, text },
            has_list,
        })
    }

    /// Returns the largest need among this row's roles. Replicas and leaders may share a row.
    fn largest_need(&self, needs: &BTreeMap<ProcessGroup, NodeRows>) -> NodeRows {
        let roles = self.processes.iter().filter_map(|&process| ProcessGroup::of_process(process));
        let needs = roles.filter_map(|role| needs.get(&role).copied());
        needs.fold(NodeRows::default(), NodeRows::max)
    }

    const fn meets(&self, need: NodeRows) -> bool {
        self.lane_rows >= need.lane && self.text_rows >= need.text
    }

    const fn height(&self) -> u16 {
        self.lane_rows + self.text_rows + BORDER_ROWS
    }
}

pub(super) const fn is_spacious(area: Rect) -> bool {
    area.height >= MIN_SPACIOUS_HEIGHT
}

/// Returns the rows of everything but the clients.
fn total_height(picture: &ClusterPicture<'_>, role_rows: &[RoleRow]) -> u16 {
    caption_rows(picture) + role_rows.iter().map(RoleRow::height).sum::<u16>()
}

fn caption_rows(picture: &ClusterPicture<'_>) -> u16 {
    u16::from(picture.cluster.is_colocated || picture.cut_links.is_some())
}

/// Returns one role row for each role that has a visible process.
fn visible_role_rows(picture: &ClusterPicture<'_>) -> Vec<RoleRow> {
    ProcessGroup::ALL.into_iter().filter_map(|role| RoleRow::new(picture, role)).collect()
}

/// Returns the role rows for a short area, in which replicas sit next to the leaders.
fn rows_with_replicas_beside_leaders(picture: &ClusterPicture<'_>) -> Option<Vec<RoleRow>> {
    if picture.cluster.is_colocated {
        return None;
    }
    let replicas = RoleRow::new(picture, Replicas)?;
    let mut leaders = RoleRow::new(picture, Leaders)?;
    leaders.processes.splice(0..0, replicas.processes);
    leaders.text_rows = leaders.text_rows.max(replicas.text_rows);
    Some(chain([leaders], RoleRow::new(picture, Acceptors)).collect())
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

    /// Grows the boxes and lanes of `role_rows`, and returns the rows of the clients.
    fn distribute(&mut self, role_rows: &mut [RoleRow], has_clients: bool) -> u16 {
        let half = |lacking: u16| lacking.div_ceil(2);
        self.grow(role_rows, HeightGoal::Needed, half);
        self.grow(role_rows, HeightGoal::Needed, identity);
        let (upper, lower) = role_rows.split_at_mut(role_rows.len().saturating_sub(2));
        self.grow(lower, HeightGoal::Comfortable, half);
        let mut clients = self.take(has_clients.into());
        self.grow(upper, HeightGoal::Comfortable, |lacking| lacking / 2);
        self.grow(role_rows, HeightGoal::Comfortable, identity);

        let share = self.0 / LIST_GROWTH_DIVISOR;
        if has_clients && share > 0 {
            clients += self.take(BORDER_ROWS);
        }
        for row in role_rows.iter_mut().filter(|row| row.has_list) {
            row.text_rows += self.take(share);
        }
        for _ in 0..self.0 {
            for (index, row) in role_rows.iter_mut().enumerate().rev() {
                let limit = match index {
                    0 if !has_clients => MAX_TOP_LANE_ROWS,
                    _ => MAX_LANE_STRETCH * row.comfortable.lane,
                };
                row.lane_rows += self.take((row.lane_rows < limit).into());
            }
        }
        clients
    }

    /// Gives each box and lane, from the bottom up, its `share` of the rows that it lacks to reach
    /// its `goal`.
    fn grow(&mut self, role_rows: &mut [RoleRow], goal: HeightGoal, share: fn(u16) -> u16) {
        let mut parts = Vec::new();
        for row in role_rows.iter_mut().rev() {
            let NodeRows { lane, text } = match goal {
                HeightGoal::Needed => row.needed,
                HeightGoal::Comfortable => row.comfortable,
            };
            parts.extend([(&mut row.text_rows, text), (&mut row.lane_rows, lane)]);
        }
        // Extra rows in the bottom boxes often stay blank. So serve those boxes third: after their
        // lane, where most messages are, and after the boxes above that lane.
        if goal == HeightGoal::Comfortable
            && let Some(first_three) = parts.get_mut(..3)
        {
            first_three.rotate_left(1);
        }
        for (rows, goal_rows) in parts {
            *rows += self.take(share(goal_rows.saturating_sub(*rows)));
        }
    }
}

/// Divides `area` among the sides of a partition, so that the narrowest box is as wide as possible.
/// On the largest side, the replicas and leaders leave `grid_width` for the grids.
fn place_partition_sides<'a>(
    role_rows: &[RoleRow],
    sides: &'a [SideView],
    area: Rect,
    grid_width: Option<u16>,
) -> Option<Vec<PartitionSide<'a>>> {
    let side_width = |index: usize, box_width: u16| {
        let row_width = |row: &RoleRow| {
            let boxes =
                processes_on_partition_side(&row.processes, &sides[index].processes).len() as u16;
            let has_grids = sides[index].is_largest && row.role != Acceptors;
            boxes * box_width + grid_width.filter(|_| has_grids).unwrap_or(0)
        };
        role_rows.iter().map(row_width).fold(box_width, u16::max)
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

/// Returns `width` columns for a grid at one end of `band`, if the boxes of `processes` can spare
/// them. The largest side of a partition is preferred, and a smaller side must have no client.
fn place_grid(
    processes: &[ProcessId],
    sides: &[PartitionSide<'_>],
    band: Rect,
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
    let mut ends = [(sides.last()?, band.right() - width), (sides.first()?, band.x)];
    ends.sort_by_key(|(side, _)| !side.view.is_largest);
    let is_free =
        |side: &PartitionSide<'_>| has_room(side) && (side.view.is_largest || !has_client(side));
    let (_, x) = ends.into_iter().find(|(side, _)| is_free(side))?;
    Some(Rect { x, width, ..band })
}

/// Returns `band` without the columns of `grid`, which is at one of its ends.
fn beside_grid(band: Rect, grid: Option<Rect>) -> Rect {
    let Some(grid) = grid else {
        return band;
    };
    if grid.x <= band.x {
        let (x, width) = (grid.right(), band.right().saturating_sub(grid.right()));
        return Rect { x, width, ..band };
    }
    Rect { width: grid.x - band.x, ..band }
}

fn processes_on_partition_side(processes: &[ProcessId], side: &[ProcessId]) -> Vec<ProcessId> {
    processes.iter().copied().filter(|process| side.contains(process)).collect()
}

/// Places as many of `processes` as fit in `band`, each on its side of the partition.
fn place_boxes(
    processes: &[ProcessId],
    sides: &[PartitionSide<'_>],
    band: Rect,
) -> Vec<(ProcessId, Rect)> {
    let mut boxes = Vec::new();
    for side in sides {
        let row = band.intersection(side.area);
        let processes = processes_on_partition_side(processes, &side.view.processes);
        let count = processes.len().min((row.width / MIN_BOX_WIDTH).into());
        boxes.extend(processes.into_iter().zip(center_boxes_in_row(row, count)));
    }
    boxes
}

/// Returns `true` if the replicas and the leaders still fit after giving up `width` columns of
/// `area`.
fn has_room_for_grids(role_rows: &[RoleRow], area: Rect, width: u16) -> bool {
    let [replicas, leaders, _] = role_rows else {
        return false;
    };
    let boxes = replicas.processes.len().max(leaders.processes.len()) as u16;
    boxes * COMFORTABLE_BOX_WIDTH + width <= area.width
}

/// Centers `count` boxes of equal width in `row`.
fn center_boxes_in_row(row: Rect, count: usize) -> Vec<Rect> {
    let pitch = row.width / count.max(1) as u16;
    let spacing = pitch.saturating_sub(COMFORTABLE_BOX_WIDTH + 2).min(2);
    let width = (pitch - spacing).min(MAX_BOX_WIDTH);
    Layout::horizontal(vec![width; count]).flex(Flex::Center).spacing(spacing).split(row).to_vec()
}
