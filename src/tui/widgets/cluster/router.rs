//! Orthogonal edge routing across a *lane*, the gap between two rows of boxes. This is plain
//! geometry: rectangles go in, and paths come out.
//!
//! ```text
//!         ╰─────── the hub ───────╯
//!                     │ port
//!        ╭────────────┴────╮ bus
//!        │ branch          │ an obstacle
//!     a label              ├─a label, with a tick
//!        │ foot            │
//! ╭── a leaf ──╮       ╭───── a leaf ─────╮
//! ```
//!
//! A *tree* connects one box, its *hub*, to some *leaves* on the other side of the lane. Each of
//! its *edges* has a label, which has been placed already. The edges share a port and a bus.
//!
//! Each tree takes the first port and bus with which none of its routes can be misread:
//!
//! - A route passes under no obstacle, except for the labels of its own branch.
//! - Its *vertices* (its ends, bends and junctions) keep a blank column from obstacles and from
//!   other trees. So two trees can meet only in a plain crossing. [`LabelPlace::Port`] has the one
//!   exception.
//! - It doesn't run through the foot of another branch of its tree.
//! - Two trees of one hub don't even cross.

use itertools::{Itertools, chain, iproduct};
use ratatui::layout::{Margin, Position, Rect};

/// The rows to try for a bus, counted from 0 at the hub. Row 0 comes last, because a bus there
/// runs along the hub's border.
const BUS_DEPTHS: [u16; 3] = [1, 2, 0];
/// A port moves by up to this many columns to line up with a branch, which saves two bends.
const SNAP_DISTANCE: u16 = 2;

/// The connections that are wanted from one box.
pub(super) struct Tree {
    pub(super) hub: Rect,
    pub(super) edges: Vec<Edge>,
    /// Whether the hub has other trees, for which this one should leave room.
    pub(super) shares_hub: bool,
}

/// A connection from the hub to `leaf`, by way of `label`. Boxes are at least three columns wide,
/// and labels are not empty.
#[derive(Clone, Copy)]
pub(super) struct Edge {
    pub(super) leaf: Rect,
    pub(super) label: Rect,
    pub(super) label_place: LabelPlace,
    /// Whether the branch may run beside obstacles that block the way to the middle of the leaf.
    pub(super) may_detour: bool,
}

/// Where a route has to meet its label.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum LabelPlace {
    /// The branch runs under the label, or has a tick to it.
    Branch,
    /// The label's first cell is the port, and holds the arrowhead. The foot is then only the tail
    /// of a line, and may be right beside an obstacle.
    Port,
    /// The label's first cell is the foot.
    Foot,
    /// The route turns into the label's row, and ends at the label instead of the leaf.
    Side,
}

/// The path of an edge: from the port to the bus, along the bus, and along a branch to the foot.
#[derive(Clone, Copy, Debug)]
pub(super) struct Route {
    /// The cell next to the hub.
    pub(super) port: Position,
    bus_y: u16,
    /// The cell next to the leaf or, with [`LabelPlace::Side`], an end of the label.
    pub(super) foot: Position,
    /// If the branch runs beside the label, the cell of the label to which a tick leads.
    tick_end: Option<Position>,
}

/// Routes the trees of one lane, first come, first served.
pub(super) struct Router<'a> {
    lane: Rect,
    obstacles: &'a [Rect],
    /// The routes so far, each with its hub.
    routed: Vec<(Rect, Route)>,
}

impl<'a> Router<'a> {
    /// Returns a router for an empty `lane`. The `obstacles` include the labels of all edges.
    pub(super) const fn new(lane: Rect, obstacles: &'a [Rect]) -> Self {
        Self { lane, obstacles, routed: Vec::new() }
    }

    /// Adds `tree`, and returns a route for each of its edges. Returns `None`, and adds nothing,
    /// unless they all fit.
    pub(super) fn add(&mut self, tree: &Tree) -> Option<Vec<Route>> {
        // The last row is left to the feet.
        let bus_depths = BUS_DEPTHS.into_iter().filter(|depth| depth + 1 < self.lane.height);
        let routes = iproduct!(self.port_xs(tree), bus_depths)
            .find_map(|(port_x, bus_depth)| self.route_tree(tree, port_x, bus_depth))?;
        self.routed.extend(routes.iter().map(|route| (tree.hub, *route)));
        Some(routes)
    }

    /// Returns the routes of `tree` through the given port and bus, if they all fit.
    fn route_tree(&self, tree: &Tree, port_x: u16, bus_depth: u16) -> Option<Vec<Route>> {
        let is_hub_above = tree.hub.y < self.lane.y;
        let y_at =
            |depth| if is_hub_above { self.lane.y + depth } else { self.lane.bottom() - 1 - depth };
        let (port, bus_y) = (Position::new(port_x, y_at(0)), y_at(bus_depth));
        let route_to = |foot_x| {
            let foot = Position::new(foot_x, y_at(self.lane.height - 1));
            Route { port, bus_y, foot, tick_end: None }
        };

        let branch_rows = area_between(Position::new(port_x, bus_y), route_to(port_x).foot);
        let mut routes: Vec<Route> = Vec::new();
        for edge in &tree.edges {
            // Edges to the same leaf share a branch.
            let foot_xs = match routes.iter().find(|route| faces(edge.leaf, route.foot.x)) {
                Some(earlier) => vec![earlier.foot.x],
                None => self.foot_xs(tree, edge, branch_rows),
            };
            let mut candidates = foot_xs.into_iter().filter_map(|x| route_to(x).attached_to(edge));
            routes.push(candidates.find(|route| {
                self.avoids_obstacles(route, tree, edge) && self.avoids_other_trees(route, tree)
            })?);
        }
        // A route to the side of a label in the last row would erase the arrowheads in its way.
        let covers_foot = iproduct!(&routes, &routes)
            .any(|(route, other)| route.foot != other.foot && route.cells().contains(&other.foot));
        (!covers_foot).then_some(routes)
    }

    /// Returns the places to try for the port of `tree`, the best first.
    fn port_xs(&self, tree: &Tree) -> Vec<u16> {
        if let Some(edge) = tree.edges.iter().find(|edge| edge.label_place == LabelPlace::Port) {
            return vec![edge.label.x];
        }
        let feet = tree.edges.iter().flat_map(|edge| self.foot_xs(tree, edge, self.lane));
        let in_line_with_foot = feet.filter(|&x| faces(tree.hub, x)).collect_vec();
        let snapped = tree.standard_port_xs().map(|x| {
            let near = in_line_with_foot.iter().find(|foot_x| foot_x.abs_diff(x) <= SNAP_DISTANCE);
            *near.unwrap_or(&x)
        });
        // A straight line is the best way to a single leaf, but would make a fan lopsided.
        let has_one_leaf = tree.edges.iter().map(|edge| edge.leaf).all_equal();
        if has_one_leaf { chain(in_line_with_foot, snapped).collect() } else { snapped.into() }
    }

    /// Returns the places to try for the foot of `edge`, the best first, if its branch crosses `rows`.
    fn foot_xs(&self, tree: &Tree, edge: &Edge, rows: Rect) -> Vec<u16> {
        let mut xs = match edge.label_place {
            LabelPlace::Branch => self.middle_or_detours(tree, edge, rows),
            LabelPlace::Port => {
                chain([edge.label.x], self.middle_or_detours(tree, edge, rows)).collect()
            }
            LabelPlace::Foot => vec![edge.label.x],
            LabelPlace::Side => vec![middle(edge.leaf)],
        };
        xs.retain(|&x| faces(edge.leaf, x));
        xs
    }

    /// Returns the middle of the leaf or, if `edge` has to detour, both sides of what is in its way.
    fn middle_or_detours(&self, tree: &Tree, edge: &Edge, rows: Rect) -> Vec<u16> {
        let (leaf, center) = (edge.leaf, middle(edge.leaf));
        let center_line = Rect { x: center, width: 1, ..rows };
        let in_the_way = self.obstacles.iter().filter(|area| area.intersects(center_line));
        if !edge.may_detour || in_the_way.clone().all(|area| tree.may_pass_under(edge, *area)) {
            return vec![center];
        }
        let block = in_the_way.copied().fold(center_line, Rect::union);
        let mut sides = vec![
            block.x.saturating_sub(2).max(leaf.x + 1),
            (block.right() + 1).min(leaf.right() - 2),
        ];
        sides.retain(|x| !(block.x..block.right()).contains(x));
        // The side toward the hub comes first. If the hub is right across, that leaves a choice.
        // Other hubs are toward the middle of the lane, so the inner side is left to them.
        let is_right_first = if faces(leaf, middle(tree.hub)) {
            center > middle(self.lane)
        } else {
            tree.hub.x > leaf.x
        };
        if is_right_first {
            sides.reverse();
        }
        sides
    }

    fn avoids_obstacles(&self, route: &Route, tree: &Tree, edge: &Edge) -> bool {
        let mut foreign = self.obstacles.iter().filter(|area| !tree.may_pass_under(edge, **area));
        let is_tail = |vertex| edge.label_place == LabelPlace::Port && vertex == route.foot;
        let is_clear =
            |&area: &Rect| !route.intersects(area) && route.vertices_near(area).all(is_tail);
        self.lane.contains(route.port) && foreign.all(is_clear)
    }

    fn avoids_other_trees(&self, route: &Route, tree: &Tree) -> bool {
        self.routed.iter().all(|(hub, other)| {
            let do_touch = route.has_vertex_near(other) || other.has_vertex_near(route);
            let do_cross = other.segments().any(|segment| route.intersects(segment));
            let may_cross = *hub != tree.hub;
            !do_touch && (may_cross || !do_cross)
        })
    }
}

impl Tree {
    /// Returns five places along the hub, the best first: its middle or, if the hub has other trees,
    /// the side toward this tree's leaves.
    fn standard_port_xs(&self) -> [u16; 5] {
        let (hub, center) = (self.hub, middle(self.hub));
        let (left, right) = (center - hub.width / 4, center + hub.width / 4);
        let mut xs = [center, left, right, hub.x + 1, hub.right() - 2];
        if self.shares_hub {
            let leaves = self.edges.iter().map(|edge| edge.leaf).reduce(Rect::union);
            let best = leaves.map_or(center, middle).clamp(left, right);
            xs.sort_by_key(|x| x.abs_diff(best));
        }
        xs
    }

    /// Returns `true` if `obstacle` is the label of `edge`, or another label along its branch.
    fn may_pass_under(&self, edge: &Edge, obstacle: Rect) -> bool {
        let is_along_branch =
            |other: &Edge| other.label_place == LabelPlace::Branch && other.leaf == edge.leaf;
        obstacle == edge.label
            || self.edges.iter().any(|other| other.label == obstacle && is_along_branch(other))
    }
}

impl Route {
    /// Returns a route that ignores all obstacles, with its bus in the row of `port`.
    pub(super) const fn direct(port: Position, foot: Position) -> Self {
        Self { port, bus_y: port.y, foot, tick_end: None }
    }

    /// Returns the route with a tick if it needs one, or `None` if it misses the label of `edge`.
    fn attached_to(self, edge: &Edge) -> Option<Self> {
        let label = edge.label;
        let [_, _, branch_start, _] = self.corners();
        let is_straight = self.port.x == self.foot.x;
        match edge.label_place {
            LabelPlace::Foot => (self.foot == label.as_position()).then_some(self),
            LabelPlace::Side => {
                let foot = Position::new(nearest_x(label, self.port.x), label.y);
                let has_room_to_turn = foot.x.abs_diff(self.port.x) > 1;
                has_room_to_turn.then_some(Self { bus_y: label.y, foot, ..self })
            }
            LabelPlace::Port => {
                let hides_bend = !is_straight && widen(label).contains(branch_start);
                (!hides_bend).then_some(self)
            }
            LabelPlace::Branch => {
                let is_beyond_bus =
                    label.y.abs_diff(self.port.y) > self.bus_y.abs_diff(self.port.y);
                let nearest_x = nearest_x(label, self.foot.x);
                let tick_end =
                    (nearest_x != self.foot.x).then(|| Position::new(nearest_x, label.y));
                (is_straight || is_beyond_bus).then_some(Self { tick_end, ..self })
            }
        }
    }

    /// Returns the cells from the port to the foot.
    pub(super) fn cells(&self) -> Vec<Position> {
        let legs = self.corners().into_iter().tuple_windows();
        legs.flat_map(|(from, to)| cells_between(from, to)).dedup().collect()
    }

    /// Returns the cells from the branch to the label, or none if the route has no tick.
    pub(super) fn tick_cells(&self) -> Vec<Position> {
        self.tick().map_or_else(Vec::new, |(from, to)| cells_between(from, to))
    }

    /// Returns the straight pieces of the route.
    pub(super) fn segments(&self) -> impl Iterator<Item = Rect> {
        let legs = self.corners().into_iter().tuple_windows();
        chain(legs, self.tick()).map(|(from, to)| area_between(from, to))
    }

    /// Returns the port, both ends of the bus, and the foot. Some may be the same cell.
    const fn corners(&self) -> [Position; 4] {
        let Self { port, foot, .. } = *self;
        // A straight route has no bends, so other routes may cross it in the row of the bus.
        let y = if port.x == foot.x { port.y } else { self.bus_y };
        [port, Position::new(port.x, y), Position::new(foot.x, y), foot]
    }

    fn tick(&self) -> Option<(Position, Position)> {
        self.tick_end.map(|end| (Position::new(self.foot.x, end.y), end))
    }

    fn intersects(&self, area: Rect) -> bool {
        self.segments().any(|segment| segment.intersects(area))
    }

    fn has_vertex_near(&self, other: &Self) -> bool {
        other.segments().any(|segment| self.vertices_near(segment).next().is_some())
    }

    fn vertices_near(&self, area: Rect) -> impl Iterator<Item = Position> {
        let junction = self.tick().map(|(junction, _)| junction);
        chain(self.corners(), junction).filter(move |vertex| widen(area).contains(*vertex))
    }
}

/// Returns the `x` of the middle of `area`.
pub(super) const fn middle(area: Rect) -> u16 {
    area.x + area.width / 2
}

/// Returns the column of `area` that is nearest to `x`.
fn nearest_x(area: Rect, x: u16) -> u16 {
    x.min(area.right() - 1).max(area.x)
}

/// Returns `area` with one more column on either side.
pub(super) fn widen(area: Rect) -> Rect {
    area.outer(Margin::new(1, 0))
}

/// Returns `true` if a vertical line at `x` meets the box at `area` between its corners.
const fn faces(area: Rect, x: u16) -> bool {
    area.x < x && x + 1 < area.right()
}

fn area_between(from: Position, to: Position) -> Rect {
    Rect::new(from.x, from.y, 1, 1).union(Rect::new(to.x, to.y, 1, 1))
}

/// Returns the cells of a horizontal or vertical line, including both ends.
fn cells_between(from: Position, to: Position) -> Vec<Position> {
    let mut cells = area_between(from, to).positions().collect_vec();
    if to < from {
        cells.reverse();
    }
    cells
}

#[cfg(test)]
mod tests {
    use super::*;

    const LANE: Rect = Rect::new(0, 3, 60, 5);

    const fn hub(column: u16) -> Rect {
        Rect::new(20 * column, 0, 20, 3)
    }

    /// Returns an edge to the leaf in `column`, with a centered label in `row` of the lane.
    const fn edge(column: u16, row: u16, label_place: LabelPlace) -> Edge {
        let leaf = Rect::new(20 * column, LANE.bottom(), 20, 3);
        Edge {
            leaf,
            label: Rect::new(leaf.x + 6, LANE.y + row, 8, 1),
            label_place,
            may_detour: false,
        }
    }

    /// Returns the `x` of the port and of the foot of each route, tree by tree.
    fn route(trees: &[(Rect, &[Edge])]) -> Vec<Vec<(u16, u16)>> {
        let labels =
            trees.iter().flat_map(|(_, edges)| *edges).map(|edge| edge.label).collect_vec();
        let mut router = Router::new(LANE, &labels);
        let add = |&(hub, edges): &(Rect, &[Edge])| {
            let shares_hub = trees.iter().filter(|(other, _)| *other == hub).count() > 1;
            let found = router.add(&Tree { hub, edges: edges.to_vec(), shares_hub });
            found.into_iter().flatten().map(|route| (route.port.x, route.foot.x)).collect()
        };
        trees.iter().map(add).collect()
    }

    #[test]
    fn tree_fans_out_from_the_middle_of_its_hub_to_the_middle_of_each_leaf() {
        let edges = [0, 1, 2].map(|column| edge(column, 3, LabelPlace::Branch));
        let expected = [[(30, 10), (30, 30), (30, 50)]];
        assert_eq!(route(&[(hub(1), &edges)]), expected);
        assert_eq!(route(&[(Rect { x: 20 + SNAP_DISTANCE, ..hub(1) }, &edges)]), expected);
    }

    #[test]
    fn trees_of_one_hub_start_from_their_own_sides_and_never_cross() {
        let [left, center, right] = [0, 1, 2].map(|column| edge(column, 3, LabelPlace::Branch));
        assert_eq!(route(&[(hub(1), &[left]), (hub(1), &[right])]), [[(25, 10)], [(35, 50)]]);
        assert_eq!(route(&[(hub(1), &[center]), (hub(1), &[left, right])])[1], []);
        assert_eq!(route(&[(hub(1), &[center]), (hub(0), &[left, right])])[1].len(), 2);
    }

    #[test]
    fn branch_runs_beside_a_foreign_label_only_if_its_edge_allows_that() {
        let in_one_column = |may_detour| {
            let [upper, lower] =
                [2, 3].map(|row| Edge { may_detour, ..edge(1, row, LabelPlace::Branch) });
            route(&[(hub(0), &[upper]), (hub(2), &[lower])])
        };
        assert_eq!(in_one_column(true), [[(10, 24)], [(50, 35)]]);
        assert_eq!(in_one_column(false), [[], []]);
    }

    #[test]
    fn route_can_end_in_the_first_cell_of_its_label() {
        assert_eq!(route(&[(hub(0), &[edge(1, 4, LabelPlace::Foot)])]), [[(10, 26)]]);
        assert_eq!(route(&[(hub(1), &[edge(1, 0, LabelPlace::Port)])]), [[(26, 26)]]);
    }

    #[test]
    fn route_from_the_side_never_runs_through_the_foot_of_another_branch() {
        let with_side_label_in = |row| {
            route(&[(hub(2), &[edge(0, row, LabelPlace::Side), edge(1, 3, LabelPlace::Branch)])])
        };
        assert_eq!(with_side_label_in(1), [[(50, 13), (50, 30)]]);
        assert_eq!(with_side_label_in(4), [[]]);
    }

    #[test]
    fn cells_lead_from_the_port_to_the_foot_without_a_gap() {
        let cells = Route::direct(Position::new(2, 1), Position::new(0, 0)).cells();
        assert_eq!(cells, [(2, 1), (1, 1), (0, 1), (0, 0)].map(Position::from));
    }
}
