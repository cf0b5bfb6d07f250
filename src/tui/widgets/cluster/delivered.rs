//! Places the [delivered label](super#glossary), which shows the message that the last step
//! delivered. Several modules take part in that, so this header describes the whole process.
//!
//! The label starts with an arrowhead that points at the receiver, and is always in the lane's row
//! that is nearest the receiver:
//!
//! ```text
//! ╰──────── Leader L0 ────────╯     ╰──────── Leader L0 ────────╯
//!     ▲ A0 p1b(0.0,[])   ╰──                ╏
//!     ╏  delivered                          ▼ L0 p1a(0.0) delivered
//! ╭─────── Acceptor A0 ───────╮     ╭─────── Acceptor A0 ───────╮
//!     a reply, at its hub               a request, in its column
//! ```
//!
//! Within that row, the label adapts to the wires of the waiting messages, so that those wires can
//! stay in place from step to step. It first reserves a small width, then gets a position, and
//! finally grows into the room that is left.
//!
//! # 1. Reserving a width
//!
//! [`claims`](super::claims) reserves the width in up to three rounds. Each claim that is granted
//! can only increase the width.
//!
//! 1. An [important](is_important) delivery goes first, after only the selected and highlighted
//!    labels. It claims the width of a short label, and then the width of its complete contents. A
//!    new broadcast may come between those two claims.
//! 2. After the waiting labels, every delivery claims enough for its shortest wording, such as
//!    `▲A0 p1b`. The delivery also makes the claims of round 1 if the user chose the message, or if
//!    a lesson or a milestone is about that message.
//! 3. After the wires, an important delivery claims the width of its whole compact notation.
//!
//! If none of these claims is granted, the message isn't drawn at all. The trail is claimed
//! separately, together with the other wires, so the label may appear without a trail.
//!
//! # 2. Choosing a position
//!
//! This step is repeated for every claim in the lane, so a later claim can still move the label.
//!
//! **A request** is placed before the wires are routed, by [`DeliveredLabel::new`]. Its label
//! starts at the left edge of its column, or [nearer the middle](x_in_column) if nothing waits
//! there. [`feet`](super::feet) then puts the foot of the trail on the label's arrowhead, and the
//! foot of any other tree in that column at the right edge.
//!
//! **A reply** is placed together with the wires. [`channel`](super::channel) treats its label as a
//! port that is as wide as the reserved width:
//!
//! 1. `feet` puts the foot of the trail in the middle of the sender's column, or at an edge to
//!    leave room for other messages. A label without a trail gets a placeholder foot.
//! 2. The foot determines where the label would normally start. If the foot is directly across from
//!    the hub, the label starts in line with the foot. Otherwise it starts at the hub's left or
//!    right port.
//! 3. The other ports are placed as if the label weren't there. `insert_label` then puts the label
//!    between its two neighbors, and shifts it left if its compact notation needs the room. The
//!    neighbors move only if the gap between them is narrower than the reserved width.
//! 4. `slide_foot_for_label` moves the foot in line with the label if it can, which straightens the
//!    trail. It may also move the foot of another fan out of the label's way.
//! 5. `preferred_depth` keeps the buses of the waiting messages from running through the label, and
//!    chooses the row in which the trail turns.
//!
//! **A reply without a hub** stays at the left edge of its sender's column, and has no trail.
//!
//! In all three cases, [`stack`](super::stack) then fits the waiting labels and dots around the
//! label.
//!
//! # 3. Writing the text
//!
//! Once everything else has its final place, [`place_label`] extends the label to the right, and
//! picks the longest wording that fits. If there is no room for the tag "delivered",
//! [`place_loose_tag`] tries to put that word next to the trail, as in the left sketch.

use itertools::{Itertools, chain};
use ratatui::layout::{Margin, Position, Rect};

use super::channel::{TreeKind, grow_right, middle, widen};
use super::labels::{MessageLabel, PlacedLabel, WireState};
use super::lane::{Course, Lane, LaneMessage};
use super::stack::LabelSpot;
use crate::tui::scene::picture::Prominence;
use crate::tui::widgets::text::display_width;

/// The number of empty cells that the label leaves before the next wire, if possible. With a
/// smaller gap, the word "delivered" would seem to describe that wire's message.
const GAP_BEFORE_WIRE: u16 = 4;
/// The minimum distance between other labels and a "delivered" tag that is drawn outside its own
/// label. If the tag were closer, it would look like the first word of another label.
const MARGIN_AROUND_LOOSE_TAG: Margin = Margin::new(8, 0);

/// Returns `true` if the delivered label gets its room before the labels of ordinary waiting
/// messages.
///
/// It does if its prominence is `Highlighted`. In a lane with several rows, it also does if a
/// lesson's script delivered the message, or if the delivery was a milestone.
pub(super) fn is_important(delivered: &LaneMessage<'_>) -> bool {
    let prominence = delivered.view().prominence;
    prominence == Prominence::Highlighted
        || prominence <= Prominence::ImportantDelivery && delivered.column.lane.height > 1
}

/// The delivered label, with the width that has been reserved for it.
#[derive(Clone, Copy)]
pub(super) struct DeliveredLabel<'a> {
    pub(super) message: LaneMessage<'a>,
    pub(super) width: u16,
    /// The reserved area, or `None` if the label is at its hub. In that case, `channel` places the
    /// label together with the ports.
    pub(super) area_in_column: Option<Rect>,
}

impl<'a> DeliveredLabel<'a> {
    /// Reserves `width` cells for the label, and places it unless it belongs at its hub. Returns
    /// `None` if `lane` has no delivered message, or no room for its label.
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

    /// Returns the [`TreeKind`] that tells `channel` to place this label at its hub.
    pub(super) fn tree_kind(self, has_trail: bool) -> TreeKind {
        let preferred_width = self.message.label.compact_width();
        TreeKind::Delivered { min_width: self.width, preferred_width, has_trail }
    }
}

/// Returns the `x` at which the label of `message` starts in its column.
///
/// That is normally the left edge, where the trail can pass the waiting labels. The label starts in
/// the middle instead if the message has a hub, nothing waits in the column, and the lane has more
/// than two rows. The middle is where the wire was before the delivery. From there, the label
/// shifts left as far as needed to end before the next column's wire.
fn x_in_column(lane: &Lane<'_>, message: &LaneMessage<'_>) -> u16 {
    let column = message.column.area;
    let [left_edge, _] = message.column.edges();
    if message.hub.is_none() || lane.area.height <= 2 || lane.has_stack_in(message.column) {
        return left_edge;
    }
    let before_next_wire = lane.area.right().min(middle(column) + column.width - GAP_BEFORE_WIRE);
    before_next_wire.saturating_sub(message.label.compact_width()).clamp(left_edge, middle(column))
}

/// Builds the text of the delivered label. The label may extend to the right of `spot`, up to the
/// lane's other `texts` and `wires`.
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
    // The contents may end one cell before a wire. Optional parts, such as the tag, have to leave a
    // wider gap.
    let room_for_contents = grown_up_to_wires(1).width.min(label.compact_width());
    let width = grown_up_to_wires(GAP_BEFORE_WIRE).width.max(room_for_contents);
    label.place(Rect { width, ..spot.area })
}

/// Returns the position and the text of the tag "delivered", if the tag didn't fit in `label`.
///
/// The tag goes on or beside the trail, at most one row away from the label. Anywhere else, it
/// would seem to describe another label. Returns `None` if the tag doesn't fit within that range.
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
