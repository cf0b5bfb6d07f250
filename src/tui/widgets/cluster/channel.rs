//! Finds the routes of the wires that cross a [lane](super#glossary). Circuit designers call this
//! *channel routing*. This module is pure geometry: it works with rectangles, and knows nothing
//! about messages.
//!
//! ```text
//!              ╰────────────── the hub ──────────────╯
//!                    ▲ left port            │ right port
//!      ╭─────────────╯           ╭──────────┴──────╮
//!      │                         │                 │
//!      │                         ▼                 ▼
//! ╭─────────╮               ╭─────────╮       ╭─────────╮
//!   a reply                    two requests in one fan
//! ```
//!
//! **A route depends on the two boxes that it connects,** so that a wire stays in place while other
//! messages come and go. If the foot is directly across from the hub, the wire is straight.
//! Otherwise the wire uses the hub's left or right port, whichever is on the side of the foot.
//!
//! There are two exceptions. First, the wires of a fan share one port, normally that of the
//! rightmost wire, so some of them move when a delivery splits the fan. Second, a wire moves if
//! something else needs the same cells.
//!
//! The caller has already placed the feet. The rest takes four steps:
//!
//! 1. [`fans`] groups the wires into fans, and sorts the fans of each hub by their feet. The ports
//!    keep that order, so that the wires of one hub rarely cross.
//! 2. [`place_ports`] moves ports apart if they collide.
//! 3. [`insert_label`] puts the label of a delivered reply in the gap between two ports. See
//!    [`delivered`](super::delivered) for an overview of how that label is placed.
//! 4. [`bus_depths`] gives each bus its usual row, or the next free row if that one is taken.

use itertools::{Itertools, chain};
use ratatui::layout::{Margin, Position, Rect};

/// The maximum distance from the middle of a hub to its left or right port. This puts the two ports
/// far enough apart to fit the label of a one-pvalue p1b between them.
const MAX_PORT_OFFSET: u16 = 13;
/// The minimum distance from a hub's corner to its left or right port. A port at a corner would
/// seem to belong to the next box.
const PORT_INSET: u16 = 3;
/// A port moves by up to this many cells to line up with a foot, which saves two bends.
const SNAP_DISTANCE: u16 = 2;
/// The number of empty cells to put between two ports that collide, if the hub is wide enough.
const PORT_GAP: u16 = 3;
/// Two boxes are neighbors if the gap between them is narrower than this. No box fits in such a
/// gap.
const MAX_GAP_BETWEEN_NEIGHBORS: u16 = 8;
/// The maximum number of crossings in a lane. Two leaders that each have a fan to three acceptors
/// need three crossings.
const MAX_CROSSINGS: usize = 3;

/// A tree to route, given by its hub and its feet.
pub(super) struct Tree {
    pub(super) hub: Rect,
    /// Whether the hub is the only box in its row.
    pub(super) is_hub_alone: bool,
    pub(super) kind: TreeKind,
    /// The feet of the wires, from left to right.
    pub(super) feet: Vec<Foot>,
}

/// What the wires of a tree carry, which determines how they are grouped into fans.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum TreeKind {
    /// Messages to the hub. Each wire normally has its own port and arrowhead, so that the user can
    /// count the replies. A plan that [merges fans](Plan::merges_fans) lets the wires share them.
    Replies,
    /// Messages from the hub. Wires to neighboring boxes normally share a fan, unless another tree
    /// of the same hub has a foot between them.
    Requests,
    /// Requests that the hub has just sent. They always form one fan, even if it crosses another
    /// tree.
    NewBroadcast,
    /// One reply that has just been delivered. Its port is the first cell of its label. The label
    /// needs at least `min_width` cells, and may shift left to get `preferred_width` cells.
    Delivered { min_width: u16, preferred_width: u16, has_trail: bool },
}

/// The position of a wire's foot.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct Foot {
    pub(super) x: u16,
    /// The column that the foot is in.
    pub(super) column: Rect,
    /// Whether the foot may move within its column, to straighten the trail or to avoid the
    /// delivered label.
    pub(super) may_slide: bool,
}

/// The choices that apply to all the wires of a lane. If the usual plan doesn't fit, the caller
/// tries a more compact one.
#[derive(Clone, Copy, Default)]
pub(super) struct Plan {
    /// The usual number of rows between a bus and its hub.
    pub(super) bus_depth: u16,
    /// Whether to save rows by using fewer fans. Replies from the same side of their hub then share
    /// an arrowhead, and requests share a stem even if their boxes are not neighbors.
    pub(super) merges_fans: bool,
}

/// The result of routing one lane.
#[derive(Default)]
pub(super) struct Channel {
    pub(super) routes: Vec<Route>,
    /// The area of the label of a [delivered reply](TreeKind::Delivered).
    pub(super) label: Option<Rect>,
}

/// The path of one wire, from its port to its foot.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct Route {
    /// The index of the wire's tree among the trees of the lane.
    pub(super) tree: usize,
    /// The cell next to the hub.
    pub(super) port: Position,
    pub(super) bus_y: u16,
    /// The cell next to the other box.
    pub(super) foot: Position,
}

/// A fan, with the current position of its port.
struct Fan<'t> {
    tree: &'t Tree,
    /// The index of `tree` among the trees of the lane.
    tree_index: usize,
    /// The feet, from left to right. There is at least one.
    feet: Vec<Foot>,
    port_x: u16,
}

/// Routes all `trees`, or returns `None` if they don't fit in `lane`.
pub(super) fn route(lane: Rect, trees: &[Tree], plan: Plan) -> Option<Channel> {
    let mut channel = Channel::default();
    // Route the fans of the hubs above the lane separately from those of the hubs below it. The
    // lane between replicas and leaders can have both: proposals come from above, and decisions
    // from below.
    let (above, below): (Vec<_>, Vec<_>) =
        fans(trees, plan).into_iter().partition(|fan| fan.tree.hub.y < lane.y);
    let rows = lane.top()..lane.bottom();
    for (mut fans, rows) in [(above, rows.clone().collect_vec()), (below, rows.rev().collect_vec())]
    {
        let delivered =
            fans.iter().position(Fan::ends_in_label).map(|index| (index, fans.remove(index)));
        place_ports(&mut fans);
        if let Some((index, delivered)) = delivered {
            insert_label(&mut fans, index, delivered, lane, plan);
        }
        if !fans.iter().all(|fan| faces(fan.tree.hub, fan.port_x) && fan.port_end() <= lane.right())
        {
            return None;
        }
        if let Some(label) = fans.iter().find_map(Fan::label) {
            for fan in &mut fans {
                fan.slide_foot_for_label(label, plan.bus_depth);
            }
            channel.label = Some(Rect { y: *rows.first()?, ..label });
        }
        for (fan, depth) in bus_depths(&fans, plan.bus_depth) {
            // Reject this plan if a bus with several branches can't have its usual row. In a deeper
            // row, the bus would push all its labels toward their boxes. It is better to try the
            // next plan, which puts the buses right next to the hubs.
            if plan.bus_depth > 0 && depth > plan.bus_depth && fan.feet.len() > 1 {
                return None;
            }
            channel.routes.extend(fan.routes(&rows, depth)?);
        }
    }
    are_easy_to_follow(&channel.routes).then_some(channel)
}

/// Returns the fans of `trees`, each at its usual port. Later steps may move the ports, but must
/// keep them in the order returned here.
fn fans(trees: &[Tree], plan: Plan) -> Vec<Fan<'_>> {
    let mut parts = Vec::new();
    for (index, tree) in trees.iter().enumerate() {
        let feet_per_part =
            if tree.kind == TreeKind::NewBroadcast { tree.feet.len().max(1) } else { 1 };
        parts.extend(
            tree.feet.chunks(feet_per_part).map(|feet| Fan::new(tree, index, feet.to_vec())),
        );
    }
    // If the delivered label has no trail, set it aside while the fans are joined, so that it
    // doesn't split a fan. This is possible only if the buses don't run in the label's row.
    let (labels_above_buses, mut parts): (Vec<_>, Vec<_>) =
        parts.into_iter().partition(|part| !part.has_wires() && plan.bus_depth > 0);
    parts.sort_by_key(Fan::sort_key);
    let joined = parts.into_iter().coalesce(|left, right| {
        if left.can_join(&right, plan) {
            Ok(Fan::new(left.tree, left.tree_index, [left.feet, right.feet].concat()))
        } else {
            Err((left, right))
        }
    });
    chain(labels_above_buses, joined).sorted_by_key(Fan::sort_key).collect()
}

/// Moves the ports of `fans` apart where they collide, or where their buses would overlap.
///
/// A straight wire keeps its port if possible. If two fans have the same usual port, the inner fan
/// moves its port toward the middle of the hub. The inner fan is the one whose feet are nearer the
/// hub.
fn place_ports(fans: &mut [Fan<'_>]) {
    for index in 1..fans.len() {
        let (left, right) = (&fans[index - 1], &fans[index]);
        let is_right_one_inner = right.outer_feet().1 <= right.tree.hub.x;
        if left.tree.hub == right.tree.hub && (left.is_straight() || is_right_one_inner) {
            fans[index].port_x = right.port_x.max(left.port_end() + PORT_GAP);
        }
    }
    // Keep each port to the left of the next fan's feet if possible, so that both buses fit in one
    // row.
    for index in 1..fans.len() {
        let (left, (next_foot, _)) = (&fans[index - 1], fans[index].outer_feet());
        let before_next_foot = next_foot.saturating_sub(1 + PORT_GAP);
        if left.outer_feet().1 < next_foot && faces(left.tree.hub, before_next_foot) {
            fans[index - 1].port_x = left.port_x.min(before_next_foot);
        }
    }
    push_ports_left(fans, PORT_GAP);
    push_ports_right(fans);
}

/// Inserts the fan of the `delivered` reply into `fans` at `index`, and chooses the `x` of its
/// label.
///
/// The label starts at its usual port, and shifts left as far as needed to get its preferred width.
/// If the gap between the neighboring ports is narrower than the label's minimum width, those ports
/// are pushed aside.
fn insert_label<'t>(
    fans: &mut Vec<Fan<'t>>,
    index: usize,
    mut delivered: Fan<'t>,
    lane: Rect,
    plan: Plan,
) {
    let TreeKind::Delivered { min_width, preferred_width, .. } = delivered.tree.kind else {
        return;
    };
    let (hub, foot) = (delivered.tree.hub, delivered.feet[0]);
    // Keep the label from extending past its hub, where it would seem to belong to the next box.
    // Make an exception if the trail is straight, so that it can stay straight. If the trail comes
    // from the right, the label also has to end before the trail's bend.
    let right_limit = if delivered.is_straight() {
        lane.right()
    } else if foot.x > delivered.port_x {
        hub.right().min(foot.x - 1)
    } else {
        hub.right()
    };
    let gap_start = fans[..index].last().map_or(0, |left| left.port_end() + 1);
    let left_end = |fan: &Fan<'_>| if plan.bus_depth == 0 { fan.span().x } else { fan.port_x };
    let gap_end = fans.get(index).map_or(right_limit, |right| right_limit.min(left_end(right) - 1));
    // If the label can have both a straight trail and its preferred width, don't shift it so far
    // left that the trail has to bend.
    let straight_x = if foot.may_slide { foot.column.x + 1 } else { foot.x };
    let is_room_at_straight_x = faces(hub, straight_x) && straight_x + preferred_width <= gap_end;
    let leftmost_x = if is_room_at_straight_x { straight_x } else { hub.x + 1 };

    let preferred_x = delivered.port_x.min(gap_end.saturating_sub(preferred_width));
    let rightmost_x = right_limit.saturating_sub(min_width);
    delivered.port_x = preferred_x.max(leftmost_x).max(gap_start).min(rightmost_x);
    fans.insert(index, delivered);
    push_ports_right(&mut fans[index..]);
    push_ports_left(fans, 1);
    push_ports_right(fans);
}

/// Moves ports to the left until each is within its hub and `gap` cells before the next one.
fn push_ports_left(fans: &mut [Fan<'_>], gap: u16) {
    let mut next_port_x = u16::MAX;
    for fan in fans.iter_mut().rev() {
        // Let a straight wire come closer to the next port. Two wires that are close together look
        // better than a wire with a small kink.
        let gap = if fan.is_straight() { 1 } else { gap };
        let before_next_port = next_port_x.saturating_sub(fan.port_width() + gap);
        fan.port_x = fan.port_x.min(before_next_port).min(fan.tree.hub.right() - 2);
        next_port_x = fan.port_x;
    }
}

/// Moves ports to the right until each is within its hub and one cell past the previous one.
fn push_ports_right(fans: &mut [Fan<'_>]) {
    let mut first_free_x = 0;
    for fan in fans {
        fan.port_x = fan.port_x.max(first_free_x).max(fan.tree.hub.x + 1);
        first_free_x = fan.port_end() + 1;
    }
}

/// Returns each fan that has wires, with the *depth* of its bus: the number of rows between the bus
/// and the hub.
///
/// A bus normally gets the depth that [`Fan::preferred_depth`] returns. Buses are placed starting
/// with the one nearest the hubs. If a bus overlaps one that is already placed, it goes at least
/// one row deeper.
fn bus_depths<'f, 't>(fans: &'f [Fan<'t>], usual_depth: u16) -> Vec<(&'f Fan<'t>, u16)> {
    let mut remaining = fans.iter().filter(|fan| fan.has_wires()).collect_vec();
    let mut depths: Vec<(&Fan<'_>, u16)> = Vec::new();
    while let Some(index) = outermost(&remaining) {
        let fan = remaining.remove(index);
        let in_the_way = depths.iter().filter(|(other, _)| fan.overlaps_bus_of(other));
        let depth = in_the_way
            .map(|(_, depth)| depth + 1)
            .fold(fan.preferred_depth(fans, usual_depth), u16::max);
        depths.push((fan, if fan.is_straight() { 0 } else { depth }));
    }
    depths
}

/// Returns the index of the fan whose bus should be nearest the hubs.
///
/// The nearest bus crosses the stem of every other port that it passes, so the fan whose bus passes
/// the fewest ports wins. A port also counts if it is one cell beyond an end of the bus.
///
/// The trail of a delivered reply is favored, because its bus can share the nearest row with the
/// delivered label. The trail wins a tie, and the ports of other hubs don't count against it.
fn outermost(fans: &[&Fan<'_>]) -> Option<usize> {
    fans.iter().position_min_by_key(|fan| {
        let passed =
            fans.iter().filter(|other| widen(fan.span()).contains((other.port_x, 0).into()));
        let to_avoid =
            passed.filter(|other| other.tree.hub == fan.tree.hub || !fan.ends_in_label());
        (to_avoid.count(), !fan.ends_in_label())
    })
}

/// Returns `true` if different fans touch only where they cross, and cross only a few times.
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

/// Returns the `x` of the left port of `hub`, and that of its right port.
fn side_ports(hub: Rect) -> (u16, u16) {
    let left = middle(hub).saturating_sub(MAX_PORT_OFFSET).max(hub.x + PORT_INSET);
    let right = (middle(hub) + MAX_PORT_OFFSET).min(hub.right().saturating_sub(PORT_INSET + 1));
    (left, right)
}

impl<'t> Fan<'t> {
    /// Returns a fan with these `feet`, at its usual port.
    ///
    /// The usual port is that of the rightmost wire. That wire usually stays on screen the longest,
    /// because acceptors tend to get their messages from left to right.
    ///
    /// There is one exception, which makes the picture look balanced. If the hub is alone in its
    /// row and the fan extends past both ends of the hub, the port is in the middle.
    fn new(tree: &'t Tree, tree_index: usize, feet: Vec<Foot>) -> Self {
        let mut fan = Self { tree, tree_index, feet, port_x: 0 };
        let (hub, (first, last)) = (tree.hub, fan.outer_feet());
        let is_centered = tree.is_hub_alone && first < hub.x && hub.right() <= last;
        let (left_port, right_port) = side_ports(hub);
        let x = if is_centered {
            middle(hub)
        } else if first == last && faces(hub, last) {
            last
        } else {
            last.min(right_port).max(left_port)
        };
        let mut feet = fan.feet.iter().map(|foot| foot.x);
        fan.port_x =
            feet.find(|&foot| faces(hub, foot) && foot.abs_diff(x) <= SNAP_DISTANCE).unwrap_or(x);
        fan
    }

    /// Returns a key that sorts fans by hub, and then from left to right. The position of a fan is
    /// the `x` of its port, clamped to the range of its feet.
    fn sort_key(&self) -> (Position, u16) {
        let (first, last) = self.outer_feet();
        (self.tree.hub.as_position(), self.port_x.clamp(first, last))
    }

    /// Returns `true` if this fan should be merged with its neighbor on the `right`.
    fn can_join(&self, right: &Self, plan: Plan) -> bool {
        let (Some(last), Some(first)) = (self.feet.last(), right.feet.first()) else {
            return false;
        };
        let is_close = match self.tree.kind {
            TreeKind::Replies => plan.merges_fans && self.port_x == right.port_x,
            TreeKind::Requests => {
                plan.merges_fans || first.column.x < last.column.right() + MAX_GAP_BETWEEN_NEIGHBORS
            }
            TreeKind::NewBroadcast | TreeKind::Delivered { .. } => false,
        };
        self.tree_index == right.tree_index && is_close
    }

    /// Moves one foot of this fan within its column, to suit the position of the delivered `label`.
    ///
    /// If this fan is the label's own trail, the foot moves in line with the port, which makes the
    /// trail straight.
    ///
    /// For any other fan, a foot moves only if the label blocks it and the plan puts the buses in
    /// the label's row. Moving the foot can let the bus stay in that row. The first choice is to
    /// line the foot up with the fan's port. If the label is left of the port, the second choice is
    /// just past the label's right end.
    ///
    /// In both cases, if these positions are outside the foot's column, the foot goes to the middle
    /// of the column.
    fn slide_foot_for_label(&mut self, label: Rect, usual_depth: u16) {
        let is_own_label = self.ends_in_label();
        let is_blocked =
            |foot: &Foot| usual_depth == 0 && widen(label).contains((foot.x, 0).into());
        let (foot, past_label) = if label.x < self.port_x {
            (self.feet.first_mut(), Some(label.right() + 1))
        } else {
            (self.feet.last_mut(), None)
        };
        if let Some(foot) = foot.filter(|foot| foot.may_slide && (is_own_label || is_blocked(foot)))
        {
            let mut places = chain([self.port_x], past_label);
            foot.x = places.find(|&x| faces(foot.column, x)).unwrap_or(middle(foot.column));
        }
    }

    /// Returns the depth for this fan's bus, assuming that no other bus is in the way. A bus that
    /// would run through the delivered label gets a depth of at least 1.
    fn preferred_depth(&self, fans: &[Self], usual_depth: u16) -> u16 {
        let Some(label) = fans.iter().find_map(Self::label) else {
            return usual_depth;
        };
        if !self.ends_in_label() {
            let passes_label = widen(self.span()).intersects(label);
            return usual_depth.max(passes_label.into());
        }
        // This fan is the trail. If the label would hide the trail's bend, turn in the row after
        // the label. Otherwise, turn in the label's own row if another bus needs the usual row.
        let is_bend_under_label =
            widen(label).contains((self.feet[0].x, 0).into()) && label.x < self.feet[0].x;
        let is_row_needed =
            fans.iter().any(|fan| !fan.ends_in_label() && self.overlaps_bus_of(fan));
        if is_bend_under_label {
            1
        } else if is_row_needed {
            0
        } else {
            usual_depth
        }
    }

    /// Returns the route of each wire. `rows` lists the rows of the lane, starting next to the hub.
    /// Returns `None` if a bus at `depth` doesn't fit before the last row, which is for the feet.
    fn routes(&self, rows: &[u16], depth: u16) -> Option<impl Iterator<Item = Route>> {
        let (&foot_y, bus_rows) = rows.split_last()?;
        let bus_y = *bus_rows.get(usize::from(depth))?;
        let (tree, port) = (self.tree_index, Position::new(self.port_x, rows[0]));
        Some(self.feet.iter().map(move |foot| Route {
            tree,
            port,
            bus_y,
            foot: Position::new(foot.x, foot_y),
        }))
    }

    /// Returns the `x` of the first foot and that of the last one.
    fn outer_feet(&self) -> (u16, u16) {
        self.feet.iter().map(|foot| foot.x).minmax().into_option().unwrap_or_default()
    }

    fn is_straight(&self) -> bool {
        self.feet.iter().all(|foot| foot.x == self.port_x)
    }

    /// Returns the horizontal extent of the bus, as a rectangle with `y` set to 0.
    fn span(&self) -> Rect {
        let (first, last) = self.outer_feet();
        area_between((first.min(self.port_x), 0).into(), (last.max(self.port_x), 0).into())
    }

    /// Returns `true` if this fan and the bus of `other` are too close to share a row.
    fn overlaps_bus_of(&self, other: &Self) -> bool {
        !other.is_straight() && widen(self.span()).intersects(other.span())
    }

    const fn has_wires(&self) -> bool {
        !matches!(self.tree.kind, TreeKind::Delivered { has_trail: false, .. })
    }

    const fn ends_in_label(&self) -> bool {
        matches!(self.tree.kind, TreeKind::Delivered { .. })
    }

    /// If this fan ends in the delivered label, returns the horizontal extent of that label, as a
    /// rectangle with `y` set to 0.
    fn label(&self) -> Option<Rect> {
        self.ends_in_label().then(|| Rect::new(self.port_x, 0, self.port_width(), 1))
    }

    const fn port_width(&self) -> u16 {
        match self.tree.kind {
            TreeKind::Delivered { min_width, .. } => min_width,
            TreeKind::Replies | TreeKind::Requests | TreeKind::NewBroadcast => 1,
        }
    }

    /// Returns the `x` just past the port, or just past the label if the fan ends in one.
    const fn port_end(&self) -> u16 {
        self.port_x + self.port_width()
    }
}

impl Route {
    /// Returns the cells from the port to the foot.
    pub(super) fn cells(&self) -> Vec<Position> {
        let legs = self.corners().into_iter().tuple_windows();
        legs.flat_map(|(from, to)| cells_between(from, to)).dedup().collect()
    }

    /// Returns the stem, the bus and the branch.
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

/// Extends `area` to the right, up to the first of the `obstacles` or the end of the `lane`.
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
    use TreeKind::{NewBroadcast, Replies, Requests};

    /// Three hubs of 20 cells are above this lane. The lane's columns have their middles at 10, 30
    /// and 50. The middle hub has its left and right ports at 23 and 36.
    const LANE: Rect = Rect::new(0, 3, 60, 5);

    fn tree(hub: u16, feet: &[u16], kind: TreeKind) -> Tree {
        let column = |x: u16| Rect { x: x - x % 20, width: 20, ..LANE };
        let feet = feet.iter().map(|&x| Foot { x, column: column(x), may_slide: false }).collect();
        Tree { hub: Rect::new(20 * hub, 0, 20, 3), is_hub_alone: false, kind, feet }
    }

    /// Returns `(port, depth of the bus, foot)` for each route, sorted by foot.
    fn routes_with(plan: Plan, trees: &[Tree]) -> Option<Vec<(u16, u16, u16)>> {
        let routes = route(LANE, trees, plan)?.routes.into_iter().sorted_by_key(|route| route.foot);
        Some(routes.map(|route| (route.port.x, route.bus_y - LANE.y, route.foot.x)).collect())
    }

    fn routes(trees: &[Tree]) -> Option<Vec<(u16, u16, u16)>> {
        routes_with(Plan::default(), trees)
    }

    #[test]
    fn each_reply_takes_the_port_on_its_own_side_whatever_else_is_waiting() {
        let expected = [(23, 0, 10), (30, 0, 30), (36, 0, 50)];
        for subset in expected.into_iter().powerset() {
            let feet = subset.iter().map(|(_, _, foot)| *foot).collect_vec();
            assert_eq!(routes(&[tree(1, &feet, Replies)]), Some(subset));
        }
    }

    #[test]
    fn fan_takes_the_port_of_its_last_wire_unless_its_hub_is_alone_in_the_middle() {
        let port_of = |tree| routes(&[tree]).map(|all| all[0].0);
        for feet in [&[10, 30, 50][..], &[30, 50], &[50]] {
            assert_eq!(port_of(tree(1, feet, Requests)), Some(36));
        }
        assert_eq!(
            port_of(Tree { is_hub_alone: true, ..tree(1, &[10, 32, 50], Requests) }),
            Some(32)
        );
    }

    #[test]
    fn requests_split_around_a_tree_in_their_middle_but_a_new_broadcast_does_not() {
        let around = |kind| routes(&[tree(1, &[10, 50], kind), tree(1, &[31], Replies)]);
        assert_eq!(around(Requests), Some(vec![(23, 0, 10), (31, 0, 31), (36, 0, 50)]));
        assert_eq!(around(NewBroadcast), Some(vec![(36, 0, 10), (31, 0, 31), (36, 0, 50)]));
    }

    #[test]
    fn outer_wire_keeps_its_port_and_its_row_when_an_inner_one_is_added() {
        let to_the_right = [tree(0, &[50], Requests), tree(0, &[30], Replies)];
        assert_eq!(routes(&to_the_right[..1]), Some(vec![(16, 0, 50)]));
        assert_eq!(routes(&to_the_right), Some(vec![(12, 1, 30), (16, 0, 50)]));
        let to_the_left = [tree(2, &[10], Requests), tree(2, &[30], Replies)];
        assert_eq!(routes(&to_the_left[..1]), Some(vec![(43, 0, 10)]));
        assert_eq!(routes(&to_the_left), Some(vec![(43, 0, 10), (47, 1, 30)]));
    }

    #[test]
    fn replies_from_one_side_share_an_arrowhead_only_if_the_plan_merges_them() {
        let trees = [tree(0, &[6, 30, 50], Replies)];
        assert_eq!(routes(&trees), Some(vec![(6, 0, 6), (12, 1, 30), (16, 0, 50)]));
        let merged = routes_with(Plan { merges_fans: true, ..Plan::default() }, &trees);
        assert_eq!(merged, Some(vec![(6, 0, 6), (16, 0, 30), (16, 0, 50)]));
    }

    #[test]
    fn label_pushes_a_port_aside_only_if_its_minimum_width_does_not_fit() {
        let beside_label = |min_width| {
            let label = TreeKind::Delivered { min_width, preferred_width: 30, has_trail: true };
            routes(&[tree(1, &[2], label), tree(1, &[50], Requests)])
        };
        assert_eq!(beside_label(14), Some(vec![(21, 0, 2), (36, 0, 50)]));
        assert_eq!(beside_label(16), Some(vec![(21, 0, 2), (38, 0, 50)]));
        assert_eq!(beside_label(17), None);
    }

    #[test]
    fn cells_lead_from_the_port_to_the_foot_without_a_gap() {
        let route = Route { tree: 0, port: (2, 1).into(), bus_y: 1, foot: (0, 0).into() };
        assert_eq!(route.cells(), [(2, 1), (1, 1), (0, 1), (0, 0)].map(Position::from));
    }
}
