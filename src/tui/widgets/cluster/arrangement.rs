//! Decides where the given labels and wires of a [lane](super#glossary) go, or reports that they
//! don't fit.
//!
//! The wires are placed first: [`feet`](super::feet) places their feet, and [`channel`] routes them
//! from there to their hubs. [`stack`](super::stack) then puts the labels and the dots in the room
//! that is left.
//!
//! The contents don't fit in any of these cases:
//!
//! - The delivered label would be cut off (`delivered`).
//! - A column would need three feet (`feet`).
//! - In a lane with fewer than three rows, a solid wire would pass a label that doesn't belong to
//!   its tree (`feet`).
//! - A hub is too narrow for its ports, or the lane has too few rows for its buses (`channel`).
//! - Two fans would touch without simply crossing, or there would be too many crossings
//!   (`channel`).
//! - A label has no row in which it is readable and touches its wire, or the dots have no room
//!   (`stack`).
//! - A wire would touch the delivered label, or the arrowhead of another fan.

use indexmap::IndexMap;
use itertools::{Itertools, chain, iproduct};
use ratatui::layout::Rect;

use super::channel::{self, Plan, Route, area_between, faces, widen};
use super::delivered::DeliveredLabel;
use super::feet::Feet;
use super::lane::{Course, Lane, LaneMessage, TreeId};
use super::stack::{DotSpot, LabelSpot, Obstacles, Stack, WantedLabel};
use crate::tui::scene::picture::Stroke;

/// In a lane with at least this many rows, the usual plan leaves the row next to the hubs free of
/// buses. That keeps the buses apart from the borders of the boxes, and leaves room for the
/// delivered label.
const MIN_ROWS_FOR_GAP_BEFORE_BUSES: u16 = 4;

/// The labels and wires to draw in a lane. Any message in flight that has no label is a dot.
#[derive(Clone, Default)]
pub(super) struct Contents<'a> {
    labels: Vec<WantedLabel<'a>>,
    /// The width reserved for the delivered label, or `None` if that label isn't drawn.
    delivered_width: Option<u16>,
    /// The trees to draw, each with the least important [`Stroke`] to include. For example, with
    /// `Heavy`, the tree's dashed and heavy wires are drawn, but its thin wires are not.
    trees: IndexMap<TreeId, Stroke>,
}

/// The [`Contents`] of a lane, with their places.
pub(super) struct Arrangement<'a> {
    pub(super) labels: Vec<LabelSpot<'a>>,
    pub(super) delivered: Option<LabelSpot<'a>>,
    pub(super) dots: Vec<DotSpot<'a>>,
}

impl<'a> Contents<'a> {
    pub(super) fn add_label(&mut self, label: WantedLabel<'a>) {
        if !self.labels.iter().any(|known| known.message == label.message) {
            self.labels.push(label);
        }
    }

    pub(super) fn widen_delivered_label(&mut self, width: u16) {
        self.delivered_width = self.delivered_width.max(Some(width));
    }

    pub(super) fn add_wires(&mut self, tree: TreeId, stroke: Stroke) {
        let weakest = self.trees.entry(tree).or_insert(stroke);
        *weakest = stroke.max(*weakest);
    }

    /// Returns the plans to try for the wires, starting with the usual one. If the usual plan
    /// leaves a free row next to the hubs, the next plan moves the buses into that row. The same
    /// plans are then repeated with merged fans.
    pub(super) fn plans(&self, lane: &Lane<'_>) -> impl Iterator<Item = Plan> + use<> {
        let has_wires = !self.trees.is_empty();
        let has_gap = has_wires && lane.area.height >= MIN_ROWS_FOR_GAP_BEFORE_BUSES;
        let bus_depths = (0..=u16::from(has_gap)).rev();
        iproduct!([false, has_wires].into_iter().dedup(), bus_depths)
            .map(|(merges_fans, bus_depth)| Plan { bus_depth, merges_fans })
    }

    fn labels_in(&self, column: Rect) -> impl Iterator<Item = &WantedLabel<'a>> {
        self.labels.iter().filter(move |label| label.message.column.area == column)
    }

    /// Returns the index of the tree of `message`, if it has a wire.
    fn tree_of(&self, message: &LaneMessage<'_>) -> Option<usize> {
        let (index, _, weakest) = self.trees.get_full(&message.tree()?)?;
        (message.stroke()? <= *weakest).then_some(index)
    }

    fn route_of(&self, message: &LaneMessage<'_>, routes: &[Route]) -> Option<Route> {
        let tree = self.tree_of(message)?;
        let is_own = |route: &Route| route.tree == tree && faces(message.column.area, route.foot.x);
        routes.iter().copied().find(is_own)
    }
}

impl<'a> Arrangement<'a> {
    /// Places all of `contents` in `lane`, or returns `None` if anything doesn't fit with this
    /// `plan`.
    pub(super) fn new(lane: &Lane<'a>, contents: &Contents<'a>, plan: Plan) -> Option<Self> {
        let delivered = match contents.delivered_width {
            Some(width) => Some(DeliveredLabel::new(lane, width)?),
            None => None,
        };
        let waiting = contents.labels.iter().map(|label| label.message);
        let messages = chain(waiting, delivered.map(|label| label.message));
        let messages = messages.map(|message| (message, contents.tree_of(&message))).collect();
        let trees = Feet { messages, delivered }.trees(contents.trees.keys())?;
        let channel = channel::route(lane.area, &trees, plan)?;
        let route_of = |message: &LaneMessage<'_>| contents.route_of(message, &channel.routes);

        let delivered = delivered.and_then(|label| {
            let (message, area) = (label.message, label.area_in_column.or(channel.label)?);
            Some(LabelSpot { message, area, route: route_of(&message) })
        });
        let obstacles =
            Obstacles { routes: &channel.routes, delivered: delivered.map(|spot| spot.area) };
        let mut arrangement = Self { labels: Vec::new(), delivered, dots: Vec::new() };
        for messages in &lane.stacks {
            let labels = contents.labels_in(messages[0].column.area);
            let labels = labels.map(|label| (*label, route_of(&label.message))).collect_vec();
            let stack = Stack::new(messages, &labels, &obstacles, lane.is_quiet)?;
            arrangement.labels.extend(stack.labels);
            arrangement.dots.extend(stack.dots);
        }
        let is_clear = !arrangement.spots().any(|spot| is_arrowhead_touched(spot, &channel.routes));
        is_clear.then_some(arrangement)
    }

    /// Returns the spots of all labels, including the delivered one.
    pub(super) fn spots(&self) -> impl Iterator<Item = &LabelSpot<'a>> {
        chain(&self.labels, &self.delivered)
    }

    /// Returns `true` if each waiting label of `earlier` still has the same route.
    pub(super) fn keeps_wires_of(&self, earlier: &Self) -> bool {
        let is_kept = |old: &LabelSpot<'_>| {
            self.labels.iter().any(|new| new.message == old.message && new.route == old.route)
        };
        earlier.labels.iter().all(is_kept)
    }

    /// Returns `true` if each waiting label of `earlier` is still in the same row.
    pub(super) fn keeps_rows_of(&self, earlier: &Self) -> bool {
        earlier.labels.iter().all(|old| {
            let is_kept =
                |new: &LabelSpot<'_>| new.message == old.message && new.area.y == old.area.y;
            self.labels.iter().any(is_kept)
        })
    }
}

/// Returns `true` if `spot` is the delivered label and another wire touches it, or if `spot` is a
/// waiting reply and another fan touches its arrowhead.
fn is_arrowhead_touched(spot: &LabelSpot<'_>, routes: &[Route]) -> bool {
    let (area, own_port) = match spot.route {
        _ if spot.message.view().is_just_delivered() => (spot.area, None),
        Some(Route { port, .. }) if spot.message.course() == Course::ToHub => {
            (area_between(port, port), Some(port))
        }
        Some(_) | None => return false,
    };
    let others =
        routes.iter().filter(|route| Some(**route) != spot.route && Some(route.port) != own_port);
    others.flat_map(Route::segments).any(|segment| widen(segment).intersects(area))
}
