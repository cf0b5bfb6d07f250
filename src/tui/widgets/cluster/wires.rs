//! Chooses and draws *wires*: the lines that lead from the sender of a message, through its label,
//! to an arrowhead at its receiver.
//!
//! ```text
//!              ╰───────── Leader L0 ─────────╯
//!                ▲                 │
//!        ┏━━━━━━━┛        ╭────────┴───────╮
//!   p1b(0.0, [])       p1a(0.0)         p1a(0.0)
//!        ┃                ▼                ▼
//! ╭ Acceptor A0 ─╮ ╭ Acceptor A1 ─╮ ╭ Acceptor A2 ─╮
//! ```
//!
//! A message waits next to the box at one of its ends. The box at its other end is its *hub*. Wires
//! with the same hub and direction form a *tree*, for which the [`Router`] finds a place in the
//! *lane* between the boxes. The sketch has two trees. The dashed wire of a delivered message is
//! its *trail*.

use std::collections::BTreeMap;

use itertools::{Itertools, chain};
use ratatui::buffer::Buffer;
use ratatui::layout::{Position, Rect};
use ratatui::style::Style;
use ratatui::widgets::Borders;

use super::labels::{Direction, MessageLabel};
use super::layout::ClusterLayout;
use super::router::{Edge, LabelPlace, Route, Router, Tree};
use super::stack::LabelSpot;
use crate::tui::scene::picture::{Rejection, Stroke};
use crate::tui::widgets::text::{junction_symbol, message_style};
use crate::tui::widgets::theme::{DIM, command_colors};

/// In a lower lane, a wire beside two labels is too short to show which of them it belongs to.
const MIN_ROWS_TO_DETOUR: u16 = 3;
/// Two trees that share a column need a row for each bus, one for each label, and one for the
/// arrowheads.
const MIN_ROWS_TO_SHARE_COLUMNS: u16 = 5;

/// The wire of one message.
pub(super) struct Wire<'a> {
    pub(super) label: MessageLabel<'a>,
    pub(super) route: Route,
    stroke: Stroke,
    tree: TreeId,
}

/// A wire that has no route yet.
#[derive(Clone, Copy)]
struct WantedWire<'a> {
    label: MessageLabel<'a>,
    lane: Rect,
    edge: Edge,
    stroke: Stroke,
    tree: TreeId,
}

/// What the wires of one tree have in common.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct TreeId {
    hub: Rect,
    leads_to_hub: bool,
    rejection: Option<Rejection>,
    /// A message that has reached the hub has its label there, so no other can share its line.
    has_reached_hub: bool,
}

/// Returns the wires that fit, given the `labels`, each with the area that it occupies, and the areas
/// of the `dots`. They come tree by tree, and within a tree in order of importance.
pub(super) fn route_wires<'a>(
    layout: &ClusterLayout<'_>,
    labels: &[(&LabelSpot<'a>, Rect)],
    dots: impl Iterator<Item = Rect>,
) -> Vec<Wire<'a>> {
    let obstacles = chain(labels.iter().map(|(_, area)| *area), dots).collect_vec();
    let mut wanted =
        labels.iter().filter_map(|(spot, area)| WantedWire::new(layout, spot, *area)).collect_vec();
    wanted.sort_by_key(|wire| {
        (wire.lane.as_position(), !wire.label.message.is_subject_of_picture, wire.stroke)
    });
    let lanes = wanted.chunk_by(|first, second| first.lane == second.lane);
    lanes.flat_map(|wanted| route_lane(wanted[0].lane, wanted, &obstacles)).collect()
}

/// Routes the `wanted` wires of one lane, which are in order of importance.
fn route_lane<'a>(lane: Rect, wanted: &[WantedWire<'a>], obstacles: &[Rect]) -> Vec<Wire<'a>> {
    let route = |wanted: &[WantedWire<'a>]| route_trees(Router::new(lane, obstacles), wanted);
    let wires = route(wanted);
    if wires.len() == wanted.len() {
        return wires;
    }
    // These two count only if all wires then fit. A thin line that passes a label without a wire
    // would seem to be that label's too.
    for vary in [with_thin_detours, with_race_from_the_side] {
        let varied = route(&vary(wanted.to_vec()));
        if varied.len() == wanted.len() {
            return varied;
        }
    }
    let varied = route(&with_trail_last(wanted.to_vec()));
    let is_kept =
        |wire: &Wire<'_>| varied.iter().any(|new| new.label.message == wire.label.message);
    if varied.len() > wires.len() && wires.iter().all(is_kept) { varied } else { wires }
}

/// Lets the trail of a reply go around the broadcast that it has caused.
fn with_trail_last(mut wanted: Vec<WantedWire<'_>>) -> Vec<WantedWire<'_>> {
    wanted.sort_by_key(|wire| wire.tree.has_reached_hub);
    wanted
}

/// Lets even thin wires run beside other labels, if the lane is high enough.
fn with_thin_detours(mut wanted: Vec<WantedWire<'_>>) -> Vec<WantedWire<'_>> {
    for wire in &mut wanted {
        wire.edge.may_detour |= wire.lane.height >= MIN_ROWS_TO_SHARE_COLUMNS;
    }
    wanted
}

/// Lets the wires of messages that wait at one box, but have different hubs, end at their labels.
/// There is room for only one arrowhead, which would suggest who wins the race.
///
/// ```text
///      ╰───▾ L0→A1 p2a(⟨0.0, 1, B⟩)    │
///          ▾ L1→A1 p1a(0.1)────────────╯
///        ╭ Acceptor A1 ────────────╮
/// ```
fn with_race_from_the_side(mut wanted: Vec<WantedWire<'_>>) -> Vec<WantedWire<'_>> {
    let waiting = wanted.iter_mut().filter(|wire| wire.stroke != Stroke::Dashed);
    let stacks = waiting.into_group_map_by(|wire| wire.edge.leaf).into_values();
    let races = stacks.filter(|stack| !stack.iter().map(|wire| wire.tree.hub).all_equal());
    // With races at two boxes, a line from one label to the other would join them.
    for wire in races.exactly_one().unwrap_or_default() {
        wire.edge.label_place = LabelPlace::Side;
    }
    wanted
}

/// Routes one tree after another. A tree that doesn't fit gives up its thin wires, and then its
/// heavy ones.
fn route_trees<'a>(mut router: Router<'_>, wanted: &[WantedWire<'a>]) -> Vec<Wire<'a>> {
    let mut wires = Vec::new();
    for id in wanted.iter().map(|wire| wire.tree).unique() {
        let shares_hub = wanted.iter().any(|wire| wire.tree.hub == id.hub && wire.tree != id);
        let mut members = wanted.iter().filter(|wire| wire.tree == id).collect_vec();
        while let Some(least_important) = members.iter().map(|wire| wire.stroke).max() {
            let edges = members.iter().map(|wire| wire.edge).collect();
            if let Some(routes) = router.add(&Tree { hub: id.hub, edges, shares_hub }) {
                wires.extend(members.iter().zip(routes).map(|(wire, route)| wire.along(route)));
                break;
            }
            members.retain(|wire| wire.stroke != least_important);
        }
    }
    wires
}

impl<'a> WantedWire<'a> {
    /// Returns `None` if the message in `spot` gets no wire, or its hub isn't right across the lane.
    fn new(layout: &ClusterLayout<'_>, spot: &LabelSpot<'a>, label_area: Rect) -> Option<Self> {
        let message = spot.label.message;
        let stroke = layout.picture.stroke(message)?;
        let [leaf, hub] = spot.column.own_box_and_hub(layout, message.envelope)?;
        let leads_to_hub = spot.label.is_at_sender();
        let tree = TreeId {
            hub,
            leads_to_hub,
            rejection: message.rejection,
            has_reached_hub: leads_to_hub && message.is_just_delivered(),
        };
        let label_place = match stroke {
            // The label of a delivered message starts with the wire's arrowhead.
            Stroke::Dashed if leads_to_hub => LabelPlace::Port,
            Stroke::Dashed => LabelPlace::Foot,
            Stroke::Heavy | Stroke::Thin => LabelPlace::Branch,
        };
        let lane = spot.column.lane;
        let may_detour = stroke != Stroke::Thin && lane.height >= MIN_ROWS_TO_DETOUR;
        let edge = Edge { leaf, label: label_area, label_place, may_detour };
        Some(Self { label: spot.label, lane, edge, stroke, tree })
    }

    const fn along(&self, route: Route) -> Wire<'a> {
        Wire { label: self.label, route, stroke: self.stroke, tree: self.tree }
    }
}

impl Wire<'_> {
    /// Returns the cell next to the receiver.
    pub(super) const fn arrowhead(&self) -> Position {
        if self.tree.leads_to_hub { self.route.port } else { self.route.foot }
    }

    /// Returns each cell of the wire with a side through which the line leaves it.
    fn cells_and_sides(&self) -> Vec<(Position, Borders)> {
        let start = if self.tree.leads_to_hub { self.route.foot } else { self.route.port };
        let goes_down = self.label.direction == Direction::Down;
        let mut sides = vec![(start, if goes_down { Borders::TOP } else { Borders::BOTTOM })];
        for line in [self.route.cells(), self.route.tick_cells()] {
            for (cell, next) in line.into_iter().tuple_windows() {
                sides.extend([(cell, side_toward(cell, next)), (next, side_toward(next, cell))]);
            }
        }
        sides
    }

    pub(super) fn style(&self) -> Style {
        let MessageLabel { message, picture, .. } = self.label;
        if picture.is_sender_down(message) {
            return DIM;
        }
        let contents = &message.envelope.message;
        match (contents.ballot(), contents.command()) {
            (None, Some(command)) if !message.is_rejection() => {
                command_colors(command).as_text().not_bold()
            }
            _ => message_style(message.envelope, message.rejection),
        }
    }
}

/// Draws `wires`, which must be in the order in which [`route_wires`] returns them.
pub(super) fn draw_wires(wires: &[Wire<'_>], buf: &mut Buffer) {
    let mut cells = Vec::new();
    for tree in wires.chunk_by(|first, second| first.tree == second.tree) {
        // The wires of a tree join. Where they overlap, the most important one is drawn.
        let mut joined: BTreeMap<Position, (Borders, &Wire<'_>)> = BTreeMap::new();
        for wire in tree {
            for (cell, side) in wire.cells_and_sides() {
                joined.entry(cell).or_insert((side, wire)).0 |= side;
            }
        }
        cells.extend(joined);
    }
    // Where two trees cross, the vertical line is on top, because it leaves the smaller gap.
    cells.sort_by_key(|(_, (sides, _))| sides.contains(Borders::TOP));
    for (cell, (sides, wire)) in cells {
        buf[cell].reset();
        buf[cell].set_style(wire.style());
        if cell == wire.arrowhead() {
            buf[cell].set_char(wire.label.direction.large_arrowhead());
        } else {
            buf[cell].set_symbol(symbol(wire.stroke, sides));
        }
    }
}

/// Returns the symbol of a cell in which lines from `sides` meet.
fn symbol(stroke: Stroke, sides: Borders) -> &'static str {
    match (stroke, junction_symbol(sides)) {
        (Stroke::Thin, thin) => thin,
        (Stroke::Dashed, "─") => "╍",
        (Stroke::Dashed, "│") => "╏",
        (Stroke::Dashed | Stroke::Heavy, thin) => heavy_symbol(thin),
    }
}

fn heavy_symbol(thin: &'static str) -> &'static str {
    const THIN: [&str; 11] = ["─", "│", "╭", "╮", "╰", "╯", "├", "┤", "┬", "┴", "┼"];
    const HEAVY: [&str; 11] = ["━", "┃", "┏", "┓", "┗", "┛", "┣", "┫", "┳", "┻", "╋"];
    THIN.iter().position(|symbol| *symbol == thin).map_or(thin, |index| HEAVY[index])
}

/// Returns the side of `cell` that touches `neighbor`.
const fn side_toward(cell: Position, neighbor: Position) -> Borders {
    if neighbor.x < cell.x {
        Borders::LEFT
    } else if neighbor.x > cell.x {
        Borders::RIGHT
    } else if neighbor.y < cell.y {
        Borders::TOP
    } else {
        Borders::BOTTOM
    }
}
