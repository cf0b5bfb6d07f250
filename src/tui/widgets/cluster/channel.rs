//! *Channel routing*: constructs the lines that cross a *lane*, the gap between two rows of boxes.
//! This is plain geometry: rectangles go in, and routes come out.
//!
//! ```text
//!          ╰─────────── the hub ───────────╯
//!             ▲ a delivered label    │ port
//!      ╭──────╏────────────┬─────────┴─────╮ bus
//!      │      ╏            │ branch        │
//!      │      ╏            │               │ foot
//! ╭── a leaf ───╮   ╭── a leaf ──╮   ╭── a leaf ──╮
//! ```
//!
//! A *tree* connects one box, its *hub*, to some *feet* on the other side of the lane. The caller
//! has placed those. The rest takes three stages:
//!
//! 1. [`fans`] sorts the branches of each hub by their feet. Neighbors of one tree form a *fan*.
//! 2. [`ports`] gives each fan a port. Ports keep the order of their feet, to avoid crossings.
//!    A label at a port may then [push a foot aside](FanAtPort::with_feet_clear_of).
//! 3. [`buses`] gives each fan a row in which to run sideways.

use itertools::{Itertools, chain};
use ratatui::layout::{Margin, Position, Rect};

/// A port moves by up to this many cells to line up with a foot, which saves two bends.
const SNAP_DISTANCE: u16 = 2;
/// The blank cells between two ports, if the hub is wide enough. One is the least.
const PORT_GAP: u16 = 3;
/// The fans of two leaders to three acceptors cross this often. Any more is a thicket.
const MAX_CROSSINGS: usize = 3;

/// The connections that are wanted from one box.
pub(super) struct Tree {
    pub(super) hub: Rect,
    /// From left to right.
    pub(super) feet: Vec<Foot>,
    pub(super) shape: Shape,
}

/// Where a branch meets its leaf.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Foot {
    pub(super) x: u16,
    /// The cells along which it may slide to make way for the label.
    pub(super) leeway: Rect,
}

#[derive(Clone, Copy)]
pub(super) enum Shape {
    /// It splits into several fans if another tree of its hub has a foot between its own.
    MaySplit,
    /// It stays one fan, and crosses such a tree instead.
    OneFan,
    /// Its port is the first cell of a label. It has one foot.
    EndsInLabel { width: u16, has_line: bool },
}

/// The lines of one lane.
#[derive(Default)]
pub(super) struct Channel {
    pub(super) routes: Vec<Route>,
    /// The label of the tree that [ends in one](Shape::EndsInLabel).
    pub(super) label: Option<Rect>,
}

/// The path from a port to the bus, along the bus, and along a branch to one foot.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Route {
    /// The index of its tree.
    pub(super) tree: usize,
    /// The cell next to the hub.
    pub(super) port: Position,
    pub(super) bus_y: u16,
    /// The cell next to the leaf.
    pub(super) foot: Position,
}

/// Branches of one tree that share a port and a bus.
struct Fan {
    tree: usize,
    hub: Rect,
    shape: Shape,
    feet: Vec<Foot>,
}

/// A fan with the `x` of its port.
struct FanAtPort {
    fan: Fan,
    port_x: u16,
}

/// Routes all `trees`, or returns `None` if they don't fit in `lane`. The `spare_rows` next to the
/// hubs are those that no label wants.
pub(super) fn route(lane: Rect, trees: &[Tree], spare_rows: u16) -> Option<Channel> {
    let mut channel = Channel::default();
    // Between replicas and leaders, proposals have their hubs above, and decisions below.
    let (above, below): (Vec<_>, Vec<_>) =
        fans(trees).into_iter().partition(|fan| fan.hub.y < lane.y);
    let rows = lane.top()..lane.bottom();
    for (fans, rows) in [(above, rows.clone().collect_vec()), (below, rows.rev().collect_vec())] {
        let fans = ports(lane, fans)?;
        let label = fans.iter().find_map(|fan| fan.label_in_row(*rows.first()?));
        let fans =
            fans.into_iter().map(|fan| fan.with_feet_clear_of(label, spare_rows)).collect_vec();
        channel.routes.extend(buses(&fans, &rows, spare_rows)?);
        channel.label = channel.label.or(label);
    }
    are_easy_to_follow(&channel.routes).then_some(channel)
}

/// Returns the fans of `trees`, in the order in which their ports will be.
fn fans(trees: &[Tree]) -> Vec<Fan> {
    let mut parts = Vec::new();
    for (index, Tree { hub, feet, shape }) in trees.iter().enumerate() {
        let fan_to = |feet| Fan { tree: index, hub: *hub, shape: *shape, feet };
        match shape {
            Shape::MaySplit => parts.extend(feet.iter().map(|&foot| fan_to(vec![foot]))),
            Shape::OneFan | Shape::EndsInLabel { .. } => parts.push(fan_to(feet.clone())),
        }
    }
    parts.retain(|part| !part.feet.is_empty());
    parts.sort_by_key(|part| (part.hub.y, part.hub.x, part.x_to_sort_by()));
    let mut fans: Vec<Fan> = Vec::new();
    for part in parts {
        match fans.last_mut() {
            Some(neighbor) if neighbor.tree == part.tree => neighbor.feet.extend(part.feet),
            _ => fans.push(part),
        }
    }
    fans
}

/// Puts each port where its fan [wants it](Fan::wanted_port_x). If two are in each other's way, the
/// left one gives way, because acceptors are served from the left, and the right one waits longer.
/// Returns `None` if a hub is too narrow for its ports.
fn ports(lane: Rect, fans: Vec<Fan>) -> Option<Vec<FanAtPort>> {
    let mut pushed_left: Vec<u16> = Vec::new();
    for (index, fan) in fans.iter().enumerate().rev() {
        let ending_before = |x: u16| x.saturating_sub(fan.port_width() + PORT_GAP);
        let before_next_port = pushed_left.last().copied().map(ending_before);
        // If it can also stay left of the next fan's feet, both buses fit in one row.
        let next_foot = fans.get(index + 1).map(|next| next.outer_feet().0);
        let before_next_foot = next_foot
            .filter(|&x| fan.outer_feet().1 < x)
            .map(ending_before)
            .filter(|&x| faces(fan.hub, x));
        let limits = chain!(
            [lane.right().saturating_sub(fan.port_width())],
            before_next_port,
            before_next_foot
        );
        pushed_left.push(limits.fold(fan.wanted_port_x(fans.len() == 1), u16::min));
    }
    // A port that has been pushed too far comes back, and pushes the others to the right.
    let mut first_free_x = lane.x;
    let mut port_xs = Vec::new();
    for (index, (fan, x)) in fans.iter().zip(pushed_left.into_iter().rev()).enumerate() {
        let later_ports = fans[index + 1..].iter().filter(|other| other.hub == fan.hub).count();
        let port_x = x.max(fan.leftmost_port_x(lane, later_ports as u16)).max(first_free_x);
        if !faces(fan.hub, port_x) || port_x + fan.port_width() > lane.right() {
            return None;
        }
        first_free_x = port_x + fan.port_width() + 1;
        port_xs.push(port_x);
    }
    Some(fans.into_iter().zip(port_xs).map(|(fan, port_x)| FanAtPort { fan, port_x }).collect())
}

/// Gives each bus one of the `rows`, which are counted from the hubs. Returns `None` if that takes
/// the last row, which is for the feet.
fn buses(fans: &[FanAtPort], rows: &[u16], spare_rows: u16) -> Option<Vec<Route>> {
    // A bus in row 0 runs along its hub's border, so that row stays free if it can. A bus with only
    // one branch can do without a spare row, by leading into its label from the side.
    let can_enter_label = |fan: &FanAtPort| {
        let feet = fans.iter().flat_map(|other| &other.fan.feet);
        feet.filter(|foot| fan.span().intersects(Rect { y: 0, ..foot.leeway })).count() == 1
            && fan.fan.feet.len() == 1
    };
    let with_margin = bus_depths(fans, 1);
    let is_spare =
        |&(fan, depth): &(&FanAtPort, u16)| depth < spare_rows + u16::from(can_enter_label(fan));
    let has_margin = spare_rows > 1 && with_margin.iter().all(is_spare);
    let depths = if has_margin { with_margin } else { bus_depths(fans, 0) };

    let mut routes = Vec::new();
    for (FanAtPort { fan, port_x }, depth) in depths {
        let (&foot_y, bus_rows) = rows.split_last()?;
        let bus_y = *bus_rows.get(usize::from(depth))?;
        let port = Position::new(*port_x, rows[0]);
        let feet = fan.feet.iter().map(|foot| Position::new(foot.x, foot_y));
        routes.extend(feet.map(|foot| Route { tree: fan.tree, port, bus_y, foot }));
    }
    Some(routes)
}

/// Returns each fan with the *depth* of its bus: its row, counted from 0 at the hubs. A bus takes
/// the first row from `margin` on that is past the label and the earlier buses that it overlaps.
fn bus_depths(fans: &[FanAtPort], margin: u16) -> Vec<(&FanAtPort, u16)> {
    let label = fans.iter().find_map(|fan| fan.label_in_row(0));
    let mut remaining = fans
        .iter()
        .filter(|fan| !matches!(fan.fan.shape, Shape::EndsInLabel { has_line: false, .. }))
        .collect_vec();
    let mut depths: Vec<(&FanAtPort, u16)> = Vec::new();
    while let Some(index) = outermost(&remaining) {
        let fan = remaining.remove(index);
        let overlaps = |area: Rect| widen(fan.span()).intersects(area);
        let first_depth = margin.max((!fan.ends_in_label() && label.is_some_and(overlaps)).into());
        let in_the_way =
            depths.iter().filter(|(other, _)| !other.is_straight() && overlaps(other.span()));
        let depth = in_the_way.map(|(_, depth)| depth + 1).fold(first_depth, u16::max);
        depths.push((fan, if fan.is_straight() { 0 } else { depth }));
    }
    depths
}

/// Returns the index of the fan whose bus has to be nearest the hubs: the one that passes the fewest
/// ports. A fan that ends in a label saves a row by using that label's. So it wins a tie, and would
/// rather cross the wires of another hub.
fn outermost(fans: &[&FanAtPort]) -> Option<usize> {
    fans.iter().position_min_by_key(|fan| {
        let passed =
            fans.iter().filter(|other| widen(fan.span()).contains((other.port_x, 0).into()));
        let to_avoid = passed.filter(|other| other.fan.hub == fan.fan.hub || !fan.ends_in_label());
        (to_avoid.count(), !fan.ends_in_label())
    })
}

/// Returns `true` if different fans meet only in plain crossings, and in few of those.
fn are_easy_to_follow(routes: &[Route]) -> bool {
    let mut crossings = Vec::new();
    for (first, second) in routes.iter().tuple_combinations() {
        if first.port == second.port {
            continue;
        }
        if first.has_corner_near(second) || second.has_corner_near(first) {
            return false;
        }
        let pairs = first.segments().into_iter().cartesian_product(second.segments());
        crossings.extend(pairs.map(|(one, other)| one.intersection(other)));
    }
    crossings.into_iter().filter(|cell| !cell.is_empty()).unique().count() <= MAX_CROSSINGS
}

impl Fan {
    /// Returns the `x` of the first foot and of the last.
    fn outer_feet(&self) -> (u16, u16) {
        self.feet.iter().map(|foot| foot.x).minmax().into_option().unwrap_or_default()
    }

    /// Returns the place among its feet that is nearest its port.
    fn x_to_sort_by(&self) -> u16 {
        let (first, last) = self.outer_feet();
        self.wanted_port_x(false).clamp(first, last)
    }

    /// Returns the place in the middle half of the hub that is nearest the middle of the feet. A
    /// port at a corner would seem to belong to the next box. Unless it `is_alone`, a label moves
    /// left to stay below its hub.
    fn wanted_port_x(&self, is_alone: bool) -> u16 {
        let hub = self.hub;
        let (first, last) = self.outer_feet();
        let quarter = hub.width / 4;
        let is_straight = first == last && faces(hub, first);
        let x = if is_straight {
            first
        } else {
            let x = first.midpoint(last).clamp(middle(hub) - quarter, middle(hub) + quarter);
            self.feet
                .iter()
                .map(|foot| foot.x)
                .find(|foot| foot.abs_diff(x) <= SNAP_DISTANCE)
                .unwrap_or(x)
        };
        if is_alone && is_straight {
            x
        } else {
            x.min(hub.right().saturating_sub(self.port_width()))
        }
    }

    /// Returns the left end of the hub. A label would hide the bend of its line if it began left of
    /// its foot, so it stops there if that leaves the hub room for its `later_ports`.
    fn leftmost_port_x(&self, lane: Rect, later_ports: u16) -> u16 {
        if let (Shape::EndsInLabel { width, .. }, [foot]) = (self.shape, &self.feet[..]) {
            let x = if foot.leeway.is_empty() { foot.x } else { foot.leeway.x + 1 };
            let limit = if later_ports == 0 { lane.right() } else { self.hub.right() - 1 };
            if faces(self.hub, x) && x + width + 2 * later_ports <= limit {
                return x;
            }
        }
        self.hub.x + 1
    }

    const fn port_width(&self) -> u16 {
        match self.shape {
            Shape::EndsInLabel { width, .. } => width,
            Shape::MaySplit | Shape::OneFan => 1,
        }
    }
}

impl FanAtPort {
    /// Slides the foot that is nearest the `label` to the port, or else just past the label.
    ///
    /// That makes the label's own line straight. Another fan does it only if it has fewer than two
    /// `spare_rows`, and so can't lead its bus below the label.
    fn with_feet_clear_of(mut self, label: Option<Rect>, spare_rows: u16) -> Self {
        let Some(label) = label else {
            return self;
        };
        let is_own_label = self.ends_in_label();
        let is_blocked =
            |foot: &Foot| spare_rows < 2 && widen(label).contains((foot.x, label.y).into());
        let (foot, past_label) = if label.x < self.port_x {
            (self.fan.feet.first_mut(), Some(label.right() + 1))
        } else {
            (self.fan.feet.last_mut(), None)
        };
        if let Some(foot) = foot.filter(|foot| is_own_label || is_blocked(foot)) {
            foot.x =
                chain([self.port_x], past_label).find(|&x| faces(foot.leeway, x)).unwrap_or(foot.x);
        }
        self
    }

    const fn ends_in_label(&self) -> bool {
        matches!(self.fan.shape, Shape::EndsInLabel { .. })
    }

    fn is_straight(&self) -> bool {
        self.fan.feet.iter().all(|foot| foot.x == self.port_x)
    }

    /// Returns the cells that the bus would cover in row 0.
    fn span(&self) -> Rect {
        let xs = chain(self.fan.feet.iter().map(|foot| foot.x), [self.port_x]);
        xs.map(|x| Rect::new(x, 0, 1, 1)).reduce(Rect::union).unwrap_or_default()
    }

    const fn label_in_row(&self, y: u16) -> Option<Rect> {
        match self.fan.shape {
            Shape::EndsInLabel { width, .. } => Some(Rect::new(self.port_x, y, width, 1)),
            Shape::MaySplit | Shape::OneFan => None,
        }
    }
}

impl Route {
    /// Returns the cells from the port to the foot.
    pub(super) fn cells(&self) -> Vec<Position> {
        let legs = self.corners().into_iter().tuple_windows();
        legs.flat_map(|(from, to)| cells_between(from, to)).dedup().collect()
    }

    /// Returns the *stem* from the port to the bus, the bus, and the branch.
    pub(super) fn segments(&self) -> [Rect; 3] {
        let corners = self.corners();
        [0, 1, 2].map(|index| area_between(corners[index], corners[index + 1]))
    }

    /// Returns the port, both ends of the bus, and the foot. Some may be the same cell.
    const fn corners(&self) -> [Position; 4] {
        let Self { port, bus_y, foot, .. } = *self;
        [port, Position::new(port.x, bus_y), Position::new(foot.x, bus_y), foot]
    }

    /// Returns `true` if a bend or the foot of this route touches `other`.
    fn has_corner_near(&self, other: &Self) -> bool {
        let is_near =
            |corner| other.segments().into_iter().any(|line| widen(line).contains(corner));
        let [_, bus_start, bus_end, foot] = self.corners();
        is_near(foot) || bus_start != bus_end && (is_near(bus_start) || is_near(bus_end))
    }
}

/// Returns the `x` of the middle of `area`.
pub(super) const fn middle(area: Rect) -> u16 {
    area.x + area.width / 2
}

/// Returns `area` with one more cell on its left and on its right.
pub(super) fn widen(area: Rect) -> Rect {
    area.outer(Margin::new(1, 0))
}

/// Returns `true` if a vertical line at `x` meets the box at `area` between its corners.
pub(super) const fn faces(area: Rect, x: u16) -> bool {
    area.x < x && x + 1 < area.right()
}

/// Returns the parts of `row` that none of the `obstacles` covers, from left to right.
pub(super) fn free_parts(row: Rect, obstacles: impl IntoIterator<Item = Rect>) -> Vec<Rect> {
    let in_row = obstacles.into_iter().filter(|obstacle| obstacle.intersects(row));
    let mut parts = Vec::new();
    let mut x = row.x;
    for obstacle in in_row.sorted_by_key(|obstacle| obstacle.x) {
        parts.push(Rect { x, width: obstacle.x.saturating_sub(x), ..row });
        x = x.max(obstacle.right());
    }
    parts.push(Rect { x, width: row.right().saturating_sub(x), ..row });
    parts.retain(|part| !part.is_empty());
    parts
}

/// Returns `area`, grown to the right up to the first of the `obstacles` or the end of the `lane`.
pub(super) fn grow_right(
    area: Rect,
    lane: Rect,
    obstacles: impl IntoIterator<Item = Rect>,
) -> Rect {
    let rest = Rect { x: area.right(), width: lane.right().saturating_sub(area.right()), ..area };
    let adjacent = free_parts(rest, obstacles).into_iter().find(|part| part.x == rest.x);
    adjacent.map_or(area, |part| area.union(part))
}

pub(super) fn area_between(from: Position, to: Position) -> Rect {
    Rect::new(from.x, from.y, 1, 1).union(Rect::new(to.x, to.y, 1, 1))
}

/// Returns the cells of a horizontal or vertical line, including both ends.
pub(super) fn cells_between(from: Position, to: Position) -> Vec<Position> {
    let mut cells = area_between(from, to).positions().collect_vec();
    if to < from {
        cells.reverse();
    }
    cells
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Three hubs of 20 cells are above this lane, and its columns have their middles at 10, 30 and
    /// 50.
    const LANE: Rect = Rect::new(0, 3, 60, 5);

    fn tree(hub: u16, feet: &[u16], shape: Shape) -> Tree {
        let feet = feet.iter().map(|&x| Foot { x, leeway: Rect::ZERO }).collect();
        Tree { hub: Rect::new(20 * hub, 0, 20, 3), feet, shape }
    }

    /// Returns `(port, depth of the bus, foot)` for each route, by foot.
    fn routes(trees: &[Tree]) -> Option<Vec<(u16, u16, u16)>> {
        let routes = route(LANE, trees, 1)?.routes.into_iter().sorted_by_key(|route| route.foot);
        Some(routes.map(|route| (route.port.x, route.bus_y - LANE.y, route.foot.x)).collect())
    }

    #[test]
    fn port_is_in_the_middle_half_of_its_hub_and_snaps_to_a_foot() {
        let port_of = |hub, feet| routes(&[tree(hub, feet, Shape::MaySplit)]).map(|all| all[0].0);
        assert_eq!(port_of(0, &[10, 30, 50]), Some(15));
        assert_eq!(port_of(0, &[50]), Some(15));
        assert_eq!(port_of(0, &[2]), Some(2));
        assert_eq!(port_of(1, &[10, 32, 50]), Some(32));
    }

    #[test]
    fn fan_splits_around_a_tree_in_its_middle_unless_it_has_to_stay_one() {
        let around = |shape| routes(&[tree(1, &[10, 50], shape), tree(1, &[31], Shape::MaySplit)]);
        assert_eq!(around(Shape::MaySplit), Some(vec![(25, 0, 10), (31, 0, 31), (35, 0, 50)]));
        assert_eq!(around(Shape::OneFan), Some(vec![(27, 0, 10), (31, 0, 31), (27, 0, 50)]));
    }

    #[test]
    fn outer_wire_keeps_its_port_and_its_row_when_an_inner_one_is_added() {
        let trees = [tree(0, &[50], Shape::MaySplit), tree(0, &[30], Shape::MaySplit)];
        assert_eq!(routes(&trees[..1]), Some(vec![(15, 0, 50)]));
        assert_eq!(routes(&trees), Some(vec![(11, 1, 30), (15, 0, 50)]));
    }

    #[test]
    fn label_pushes_a_port_aside_until_the_hub_is_full() {
        let beside_label = |width| {
            let trail = tree(1, &[2], Shape::EndsInLabel { width, has_line: true });
            routes(&[trail, tree(1, &[10, 50], Shape::OneFan)])
        };
        assert_eq!(beside_label(16), Some(vec![(21, 0, 2), (38, 1, 10), (38, 1, 50)]));
        assert_eq!(beside_label(17), None);
    }

    #[test]
    fn cells_lead_from_the_port_to_the_foot_without_a_gap() {
        let route = Route { tree: 0, port: (2, 1).into(), bus_y: 1, foot: (0, 0).into() };
        assert_eq!(route.cells(), [(2, 1), (1, 1), (0, 1), (0, 0)].map(Position::from));
    }
}
