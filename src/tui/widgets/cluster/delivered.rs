//! The label of the message that the last step delivered. It starts with an arrowhead that touches
//! the receiver, and its dashed wire is its *trail*.
//!
//! ```text
//! ╰──────── Leader L0 ────────╯     ╰──────── Leader L0 ────────╯
//!     ▲ A0 p1b(0.0,[])   ╰──                ╏
//!     ╏  delivered                          ▼ L0 p1a(0.0) delivered
//! ╭─────── Acceptor A0 ───────╮     ╭─────── Acceptor A0 ───────╮
//!     a reply, at its hub               a request, in its column
//! ```
//!
//! The label adapts to the wires of the waiting messages. It claims only the width that it can't do
//! without. Once everything else has a place, it grows into the room that is left.

use itertools::{Itertools, chain};
use ratatui::layout::{Margin, Position, Rect};

use super::channel::{TreeKind, grow_right, middle, widen};
use super::labels::{MessageLabel, PlacedLabel, WireState};
use super::lane::{Course, Lane, LaneMessage};
use super::stack::LabelSpot;
use crate::tui::scene::picture::Prominence;
use crate::tui::widgets::text::display_width;

/// The blank cells that the label leaves before the next wire if it can. Any closer, the word
/// "delivered" would seem to be about that wire's message.
const GAP_BEFORE_WIRE: u16 = 4;
/// How far "delivered" stays from other labels if it is apart from its own. Any closer, it would
/// read as their first word.
const MARGIN_AROUND_LOOSE_TAG: Margin = Margin::new(8, 0);

/// Returns `true` if waiting labels make way for the label of the `delivered` message.
pub(super) fn is_important(delivered: &LaneMessage<'_>) -> bool {
    let prominence = delivered.view().prominence;
    prominence == Prominence::Highlighted
        || prominence <= Prominence::ImportantDelivery && delivered.column.lane.height > 1
}

/// The label, with the width that it has reserved.
#[derive(Clone, Copy)]
pub(super) struct DeliveredLabel<'a> {
    pub(super) message: LaneMessage<'a>,
    pub(super) width: u16,
    /// `None` if the label is at its hub, where it gets its place together with the ports.
    pub(super) area_in_column: Option<Rect>,
}

impl<'a> DeliveredLabel<'a> {
    /// Returns `None` if `lane` has no delivered message, or no room for it.
    pub(super) fn new(lane: &Lane<'a>, width: u16) -> Option<Self> {
        let message = lane.delivered?;
        let rows = message.column.rows();
        let row = match (message.course(), message.hub) {
            (Course::AtHub, Some(_)) => return Some(Self { message, width, area_in_column: None }),
            (Course::AtHub, None) => rows.last()?,
            (Course::ToHub | Course::FromHub, _) => rows.first()?,
        };
        let last_x = lane.area.right().checked_sub(message.label.min_uncut_width())?;
        let x = x_in_column(lane, &message).min(last_x);
        let area = Rect::new(x, row.y, width, 1).intersection(lane.area);
        (x >= message.column.area.x).then_some(Self { message, width, area_in_column: Some(area) })
    }

    /// Describes a label at its hub to the router.
    pub(super) fn tree_kind(self, has_trail: bool) -> TreeKind {
        let preferred_width = self.message.label.compact_width();
        TreeKind::Delivered { min_width: self.width, preferred_width, has_trail }
    }
}

/// Returns the left edge of the column, where the trail can pass the waiting labels. With the column
/// to itself, the label starts as near as it can to the middle, where its wire was before.
fn x_in_column(lane: &Lane<'_>, message: &LaneMessage<'_>) -> u16 {
    let column = message.column.area;
    let [left_edge, _] = message.column.edges();
    if message.hub.is_none() || lane.area.height <= 2 || lane.has_stack_in(message.column) {
        return left_edge;
    }
    let before_next_wire = lane.area.right().min(middle(column) + column.width - GAP_BEFORE_WIRE);
    before_next_wire.saturating_sub(message.label.compact_width()).clamp(left_edge, middle(column))
}

/// Words the label in `spot`, which grows toward the lane's other `texts` and `wires`.
pub(super) fn place_label(spot: &LabelSpot<'_>, texts: &[Rect], wires: &[Rect]) -> PlacedLabel {
    let own_bend = spot.route.map(|trail| trail.segments()[2]);
    let grown_up_to_wires = |gap| {
        let wires_ahead = wires.iter().filter(|wire| wire.x > spot.area.x);
        let obstacles = chain!(
            chain(texts, &own_bend).map(|area| widen(*area)),
            wires_ahead.map(|wire| wire.outer(Margin::new(gap, 0))),
        );
        grow_right(spot.area, spot.message.column.lane, obstacles)
    };
    let wire = if spot.route.is_some() { WireState::ShowsEnds } else { WireState::NotConsidered };
    let label = MessageLabel { wire, ..spot.message.label };
    // The contents may come right up to a wire, but anything optional keeps its distance.
    let room_for_contents = grown_up_to_wires(1).width.min(label.compact_width());
    let width = grown_up_to_wires(GAP_BEFORE_WIRE).width.max(room_for_contents);
    label.place(Rect { width, ..spot.area })
}

/// If the `label` in `spot` has no room for "delivered", returns a place for that word: on the trail
/// or below the label, at most one row away. Anywhere else, it would seem to be about another label.
pub(super) fn place_loose_tag(
    spot: &LabelSpot<'_>,
    label: &PlacedLabel,
    texts: &[Rect],
    wires: &[Rect],
) -> Option<(Position, String)> {
    let trail = spot.route.filter(|_| label.lacks_tag)?;
    let [stem, bus, branch] = trail.segments();
    let obstacles = chain!(
        [label.area, stem, branch],
        texts.iter().map(|text| text.outer(MARGIN_AROUND_LOOSE_TAG)),
        wires.iter().copied(),
    )
    .collect_vec();
    let is_suitable = |area: Rect| {
        (bus.intersects(area) || area.x < label.area.right())
            && area.y.abs_diff(label.area.y) <= 1
            && area.right() <= spot.message.column.lane.right()
            && !obstacles.iter().any(|obstacle| obstacle.intersects(area))
    };
    let text = format!("{} ", spot.message.label.tag());
    let area_after = |cell: Position| Rect::new(cell.x + 2, cell.y, display_width(&text), 1);
    let area = trail.cells().into_iter().map(area_after).find(|area| is_suitable(widen(*area)))?;
    Some((area.as_position(), text))
}
