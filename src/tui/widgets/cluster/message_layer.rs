//! Places and draws the messages in the lanes, the gaps between the rows of boxes. A message is a
//! label (its text) or a dot, and may have a wire (a line from its sender to its receiver).
//!
//! ```text
//! ╰────────────────────────╯
//!  ▲ A0 p1b(0.0,[])       ╰─────────╮
//!  ╏  delivered              2▾ L0→A1 p1a(0.0)
//!  ╏                                 ▼
//! ╭ Acceptor A0 ───────────╮╭ Acceptor A1 ────╮
//! ```
//!
//! There are four passes, each of which takes the room that the earlier ones have left:
//!
//! 1. The delivered message gets a spot at its receiver: see [`delivered_spot`]. It never moves
//!    from there, but is left out if it is unimportant and a waiting message needs the room.
//! 2. The waiting messages get rows, in a [`Stack`] for each column.
//! 3. The wires are routed around the labels and dots.
//! 4. The words are fitted to the wires. The delivered label and the dots say more if there is
//!    room, and a label that has a wire to itself may drop what the wire shows.
//!
//! A step is taken at once, and animated afterward. While its message travels, the screen shows the
//! state before the step.

use itertools::{Itertools, chain};
use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Position, Rect};

use super::dots::{DotFormat, Dots};
use super::labels::{Direction, MessageLabel, PlacedLabel};
use super::layout::ClusterLayout;
use super::router::{Route, middle, widen};
use super::stack::{DotSpot, LabelInColumn, LabelSpot, Stack};
use super::wires::{Wire, draw_wires, route_wires};
use crate::tui::scene::picture::{MessageView, Motion, Prominence};
use crate::tui::widgets::ClickAreas;
use crate::tui::widgets::text::display_width;

/// The blank columns that a delivered label leaves before the next wire if it can. Any closer, the
/// word "delivered" would seem to be about that wire's message.
const GAP_AFTER_DELIVERED: u16 = 4;
/// How far "delivered" stays from other labels if it is apart from its own. Any closer, it would
/// read as their first word.
const MARGIN_AROUND_LOOSE_TAG: Margin = Margin::new(8, 0);
/// The columns at the end of a box that a wire needs to start beside a label: the box's corner, the
/// wire and a blank.
const PORT_WIDTH: u16 = 3;
/// In an animation, a move by one row takes as long as a move by this many columns. Otherwise a
/// label would cross the lane too fast to be seen.
const COLUMN_MOVES_PER_ROW_MOVE: usize = 4;

/// The labels and dots of one screen, with their places.
pub(super) struct MessageLayer<'a> {
    layout: &'a ClusterLayout<'a>,
    spots: Vec<LabelSpot<'a>>,
    dots: Vec<DotSpot<'a>>,
}

/// Placing labels and dots.
impl<'a> MessageLayer<'a> {
    pub(super) fn new(layout: &'a ClusterLayout<'a>) -> Self {
        let mut waiting = LabelInColumn::all(layout).collect_vec();
        // A picture lists its delivered message last.
        let delivered = waiting.pop_if(|entry| entry.label.message.is_just_delivered());
        let delivered = delivered.and_then(|entry| delivered_spot(layout, entry, &waiting));
        waiting.sort_by_key(|entry| entry.column.area.as_position());

        let layer = Self::arrange(layout, &waiting, delivered, Rect::ZERO);
        let Some(delivered) = delivered else {
            return layer;
        };
        let layer = layer.making_way_for(delivered, &waiting).unwrap_or(layer);
        layer.making_way_for_broadcast(delivered, &waiting).unwrap_or(layer)
    }

    /// Places the `waiting` messages, which are sorted by column, in all rows that don't touch
    /// `reserved`. Then adds the `delivered` message if it fits.
    fn arrange(
        layout: &'a ClusterLayout<'a>,
        waiting: &[LabelInColumn<'a>],
        delivered: Option<LabelSpot<'a>>,
        reserved: Rect,
    ) -> Self {
        let mut layer = Self { layout, spots: Vec::new(), dots: Vec::new() };
        let mut dots_without_row = Dots::default();
        for column in waiting.chunk_by(|first, second| first.column.area == second.column.area) {
            let stack = Stack::new(column.to_vec(), reserved, layout.has_rows_to_spare);
            layer.spots.extend(stack.spots);
            layer.dots.extend(stack.dots);
            dots_without_row.append(stack.dots_without_row);
        }
        let Some(mut delivered) = delivered else {
            return layer;
        };
        let room = layer.room_to_the_right(&delivered);
        if !dots_without_row.is_empty() {
            delivered.area = room;
            layer.dots.push(delivered.share_row_with(&dots_without_row, DotFormat::WithWords));
            layer.spots.push(delivered);
        } else if delivered.label.fits(room.width) {
            delivered.area = delivered.area.intersection(room);
            layer.spots.push(delivered);
        }
        layer
    }

    /// Moves the waiting messages out of the spot of the `delivered` one. Returns `None` if none is
    /// in its way, or if it isn't important enough.
    fn making_way_for(
        &self,
        delivered: LabelSpot<'a>,
        waiting: &[LabelInColumn<'a>],
    ) -> Option<Self> {
        if self.room_to_the_right(&delivered).width >= delivered.area.width {
            return None;
        }
        let rearranged = Self::arrange(self.layout, waiting, Some(delivered), delivered.area);
        let is_worth_it = match delivered.label.message.prominence {
            Prominence::Highlighted => true,
            Prominence::MilestoneSubject | Prominence::ImportantDelivery => {
                delivered.column.lane.height > 1
            }
            Prominence::DeliveredByUser => {
                rearranged.other_spots(&delivered).count() >= self.other_spots(&delivered).count()
            }
            _ => false,
        };
        is_worth_it.then_some(rearranged)
    }

    /// If the delivered `reply` has caused a broadcast, frees the end of its receiver's box and the
    /// lane's second row for the wires. Returns `None` unless that gains wires, and costs no label
    /// any of its contents.
    ///
    /// ```text
    ///  ┏╍╍╍╍╍╍╍╍╍╍╍╍╍╍▲ A0 p1b(0.1,[⟨0.0,1,A⟩]) │
    ///  ╏        ╭─────────────────────┬─────────╯
    ///  ╏ 1▾ p2a(⟨0.1,1,A⟩)     2▾ p2a(⟨0.1,1,A⟩)
    /// ```
    fn making_way_for_broadcast(
        &self,
        mut reply: LabelSpot<'a>,
        waiting: &[LabelInColumn<'a>],
    ) -> Option<Self> {
        let lane = reply.column.lane;
        let has_caused_broadcast = reply.label.direction == Direction::Up
            && waiting
                .iter()
                .any(|entry| entry.column.lane == lane && entry.label.message.is_just_sent);
        if !has_caused_broadcast {
            return None;
        }
        let receiver = self.layout.box_and_lane(reply.label.message.envelope.to)?.box_area;
        let width_before_port = receiver.right().saturating_sub(reply.area.x + PORT_WIDTH);
        reply.area.width = reply.area.width.min(width_before_port);
        let rearranged =
            Self::arrange(self.layout, waiting, Some(reply), Rect { height: 2, ..lane });

        let is_complete = |spot: &LabelSpot<'_>| spot.label.min_complete_width() <= spot.area.width;
        let keeps_labels = rearranged.spots.len() == self.spots.len()
            && rearranged.spots.iter().filter(|spot| spot.column.lane == lane).all(is_complete);
        if !keeps_labels {
            return None;
        }
        let [(_, old_wires), (_, wires)] = [self, &rearranged].map(Self::labels_and_wires);
        // The reply has given up its tag, so only its wire shows that it has arrived.
        (wires.len() > old_wires.len() && wire_of(&reply, &wires).is_some()).then_some(rearranged)
    }

    /// Returns `true` if another label waits in the column of `spot`.
    fn shares_column(&self, spot: &LabelSpot<'_>) -> bool {
        self.other_spots(spot).any(|other| {
            other.column.area == spot.column.area && !other.label.message.is_just_delivered()
        })
    }

    /// Returns the free part of the row of `spot`: from the spot's left edge to one blank before
    /// the next label or dots. The result is empty if another message is at or next to that
    /// edge.
    fn room_to_the_right(&self, spot: &LabelSpot<'_>) -> Rect {
        let Rect { x, y, .. } = spot.area;
        if self.touches_another_message(spot, Position::new(x, y)) {
            return Rect::new(x, y, 0, 1);
        }
        let labels = self.other_spots(spot).map(|other| other.area);
        let rest_of_row = Rect::new(x, y, spot.column.lane.right().saturating_sub(x), 1);
        cut_before(rest_of_row, chain(labels, self.dot_areas()))
    }

    /// Returns `true` if an arrowhead at `position` would seem to belong to the label or the dot of
    /// a message other than the one in `spot`.
    fn touches_another_message(&self, spot: &LabelSpot<'_>, position: Position) -> bool {
        let texts_in_row = self
            .other_spots(spot)
            .filter(|other| other.area.y == position.y)
            .map(|other| other.label.place(other.area).area);
        chain(texts_in_row, self.dot_areas()).any(|area| widen(area).contains(position))
    }

    fn other_spots(&self, spot: &LabelSpot<'_>) -> impl Iterator<Item = &LabelSpot<'a>> {
        self.spots.iter().filter(|other| other.label.message != spot.label.message)
    }

    fn dot_areas(&self) -> impl Iterator<Item = Rect> {
        self.dots.iter().map(|dots| dots.area)
    }
}

/// Returns the spot of the `delivered` message, in which the label's arrowhead touches the receiver.
///
/// The label starts at the left edge of its column, where its wire can pass the `waiting` labels.
/// If it has the column to itself, it starts near the middle, where its wire was before.
fn delivered_spot<'a>(
    layout: &ClusterLayout<'_>,
    delivered: LabelInColumn<'a>,
    waiting: &[LabelInColumn<'_>],
) -> Option<LabelSpot<'a>> {
    let LabelInColumn { label, column, .. } = delivered;
    let (rows, lane, width) = (column.rows(), column.lane, label.compact_width());
    let y = if label.is_at_sender() { rows.last()?.y } else { rows.first()?.y };
    let spot_at = |x| Some(delivered.at(Rect::new(x, y, width, 1).intersection(lane)));
    let (edge, center) = (column.gutter_x(), middle(column.area));
    let Some([_, hub]) = column.own_box_and_hub(layout, label.message.envelope) else {
        return spot_at(edge);
    };

    // On a slide with one leader above one acceptor, a reply has no other wire to make way for.
    let is_lone_reply = waiting.is_empty() && middle(hub) == center;
    if !label.is_at_sender() || is_lone_reply {
        if lane.height <= 2 || waiting.iter().any(|other| other.column.area == column.area) {
            return spot_at(edge);
        }
        let before_next_wire = lane.right().min(center + column.area.width - GAP_AFTER_DELIVERED);
        return spot_at(center.min(before_next_wire.saturating_sub(width)).max(edge));
    }

    // A reply has crossed the lane, so it has to start below the hub. If A1 has replied and the
    // request to A0 is next, that request's wire starts on the reply's left.
    let is_next_on_the_left = waiting.iter().any(|other| {
        other.label.message.is_next
            && other.label.message.envelope.from == label.message.envelope.to
            && other.column.lane == lane
            && other.column.area.x < column.area.x
    });
    let x = if is_next_on_the_left { edge.max(hub.x + PORT_WIDTH) } else { edge };
    let fits_below_hub = (hub.x..hub.right() - 1).contains(&x) && x + width <= lane.right();
    spot_at(if fits_below_hub { x } else { hub.x + 1 })
}

/// Returns the start of `row`, up to one blank before the first of the `obstacles` in it.
fn cut_before(row: Rect, obstacles: impl Iterator<Item = Rect>) -> Rect {
    let right = obstacles
        .filter(|obstacle| obstacle.intersects(Rect { width: row.width + 1, ..row }))
        .map(|obstacle| obstacle.x.saturating_sub(1))
        .fold(row.right(), u16::min);
    Rect { width: right.saturating_sub(row.x), ..row }
}

/// Routing, wording and drawing.
impl<'a> MessageLayer<'a> {
    pub(super) fn draw(mut self, buf: &mut Buffer, clicks: &mut ClickAreas) {
        let (labels, wires) = self.labels_and_wires();
        let labels = self.spots.iter().zip(labels);
        let labels =
            labels.map(|(spot, label)| self.adapt_to_wires(spot, label, &wires)).collect_vec();
        self.add_words_to_dots(&labels, &wires);

        draw_wires(&wires, buf);
        self.draw_tag_on_trail(&labels, &wires, buf);
        for dots in &self.dots {
            dots.row.draw(dots.area, buf, clicks);
        }
        let mut moving_labels = Vec::new();
        for (spot, label) in self.spots.iter().zip(labels) {
            if let Some(message) = self.moving_message(spot.label.message)
                && let Some(moving) = self.place_moving_label(spot, &label, &message, &wires)
            {
                moving_labels.push(moving);
                let is_whole_label_moving = message == *spot.label.message;
                if is_whole_label_moving {
                    continue;
                }
            }
            label.draw(buf, clicks);
        }
        // Moving labels come last, so that they pass over the others.
        for label in moving_labels {
            label.draw(buf, clicks);
        }
    }

    /// Returns the label in each spot, and the wires that fit around them.
    fn labels_and_wires(&self) -> (Vec<PlacedLabel>, Vec<Wire<'a>>) {
        let labels = self.spots.iter().map(|spot| self.place_label(spot)).collect_vec();
        let occupied = self.spots.iter().zip(&labels).map(|(spot, label)| {
            // A delivered label is worded again later, in the room that the wires leave.
            (spot, if spot.label.message.is_just_delivered() { spot.area } else { label.area })
        });
        let occupied = occupied.filter(|(_, area)| !area.is_empty()).collect_vec();
        let wires = route_wires(self.layout, &occupied, self.dot_areas());
        (labels, wires)
    }

    fn add_words_to_dots(&mut self, labels: &[PlacedLabel], wires: &[Wire<'_>]) {
        let segments = wires.iter().flat_map(|wire| wire.route.segments());
        let obstacles = chain(labels.iter().map(|label| label.area), segments).collect_vec();
        for dots in &mut self.dots {
            dots.add_words(&obstacles);
        }
    }

    /// If the delivered label has no room for "delivered", writes the word on its wire or below the
    /// label, at most one row away. Anywhere else, it would seem to be about another label.
    fn draw_tag_on_trail(&self, labels: &[PlacedLabel], wires: &[Wire<'_>], buf: &mut Buffer) {
        let (trails, others): (Vec<_>, Vec<_>) =
            wires.iter().partition(|wire| wire.label.message.is_just_delivered());
        // The delivered message has the last spot.
        let ([trail], Some(spot), Some(PlacedLabel { lacks_tag: true, .. })) =
            (&trails[..], self.spots.last(), labels.last())
        else {
            return;
        };
        let obstacles = chain!(
            labels.iter().map(|label| label.area),
            labels.iter().dropping_back(1).map(|label| label.area.outer(MARGIN_AROUND_LOOSE_TAG)),
            self.dot_areas(),
            others.iter().flat_map(|wire| wire.route.segments()),
            trail.route.segments().filter(|segment| segment.width == 1),
        )
        .collect_vec();
        let is_suitable = |area: Rect| {
            let is_on_trail = trail.route.segments().any(|segment| segment.intersects(area));
            (is_on_trail || area.x < spot.area.right())
                && area.y.abs_diff(spot.area.y) <= 1
                && area.right() <= spot.column.lane.right()
                && !obstacles.iter().any(|obstacle| obstacle.intersects(area))
        };
        let text = format!("{} ", trail.label.tag());
        let area_after = |cell: Position| Rect::new(cell.x + 2, cell.y, display_width(&text), 1);
        if let Some(area) =
            trail.route.cells().into_iter().map(area_after).find(|area| is_suitable(widen(*area)))
        {
            buf.set_string(area.x, area.y, text, trail.style());
        }
    }

    /// Fits a label into its `spot`. If it ends in a tag such as "next", it may spill to the right.
    fn place_label(&self, spot: &LabelSpot<'a>) -> PlacedLabel {
        if spot.label.tag().is_empty() {
            return spot.label.place(spot.area);
        }
        spot.label.place(spot.area.union(self.room_to_the_right(spot)))
    }

    /// Returns the final wording of the label that has been `placed` in `spot`.
    fn adapt_to_wires(
        &self,
        spot: &LabelSpot<'a>,
        placed: PlacedLabel,
        wires: &[Wire<'_>],
    ) -> PlacedLabel {
        let wire = wire_of(spot, wires);
        let on_wire = MessageLabel { relies_on_wire: wire.is_some(), ..spot.label };
        if spot.label.message.is_just_delivered() {
            let segments = wires.iter().flat_map(|wire| wire.route.segments());
            let ahead = segments
                .filter(|segment| segment.x > spot.area.x)
                .map(|segment| segment.outer(Margin::new(GAP_AFTER_DELIVERED - 1, 0)));
            return on_wire.place(spot.area.union(cut_before(self.room_to_the_right(spot), ahead)));
        }

        // A user who picks messages looks for them by name, so their labels never change.
        let Some(wire) = wire.filter(|_| !self.layout.picture.is_interactive) else {
            return placed;
        };
        let has_tick = !wire.route.tick_cells().is_empty();
        if self.shares_column(spot) || has_tick || placed.area.contains(wire.arrowhead()) {
            return placed;
        }
        let mut label = on_wire.place(placed.area);
        label.area.x = wire.route.foot.x.saturating_sub(label.area.width / 2);
        label.area = label.area.clamp(placed.area);
        label
    }

    /// Returns the message that is being animated to or from the label of `label_owner`, if any.
    ///
    /// If several messages share the label, as in `p2a slots 1–3`, only one of them moves.
    fn moving_message(&self, label_owner: &MessageView<'a>) -> Option<MessageView<'a>> {
        let unmerged =
            |envelope| MessageView { envelope, merged_slots: Vec::new(), ..*label_owner };
        match (self.layout.picture.motion?, label_owner.newly_merged_message) {
            (Motion::ArrivingAtReceiver { .. }, _) => {
                label_owner.is_next.then(|| unmerged(label_owner.envelope))
            }
            (Motion::LeavingSender { .. }, Some(envelope)) => Some(unmerged(envelope)),
            (Motion::LeavingSender { .. }, None) => {
                label_owner.is_just_sent.then(|| label_owner.clone())
            }
        }
    }

    /// Places the label of `message` on its way from its sender to `spot`, or from there to its
    /// receiver.
    fn place_moving_label(
        &self,
        spot: &LabelSpot<'a>,
        resting: &PlacedLabel,
        message: &MessageView<'_>,
        wires: &[Wire<'_>],
    ) -> Option<PlacedLabel> {
        let mut label = if message == spot.label.message {
            resting.clone()
        } else {
            MessageLabel { message, ..spot.label }.place(spot.area)
        };
        let resting_area = label.area;

        let direct = self.direct_route(spot)?;
        // In a race, a wire ends at its label, and doesn't lead on to the box.
        let crosses_lane = |route: &Route| route.foot.y == direct.foot.y;
        let route =
            wire_of(spot, wires).map(|wire| wire.route).filter(crosses_lane).unwrap_or(direct);
        let mut path = route.cells();
        if spot.label.is_at_sender() {
            path.reverse();
        }
        let resting_point = Position::new(route.foot.x, resting_area.y);
        let resting_index = path.iter().position(|position| *position == resting_point)?;
        let position = match self.layout.picture.motion? {
            Motion::LeavingSender { progress } => {
                position_along(&path[..=resting_index], progress)?
            }
            Motion::ArrivingAtReceiver { progress, .. } => {
                position_along(&path[resting_index..], progress)?
            }
        };

        // The moving label is offset from the route by as many columns as the resting label.
        let x = (position.x + resting_area.x).saturating_sub(resting_point.x);
        label.area = Rect::new(x, position.y, resting_area.width, 1).clamp(spot.column.lane);
        // A label starts one row further on rather than cover the delivered message that caused it.
        let covers_delivered = self
            .spots
            .iter()
            .any(|other| other.label.message.is_just_delivered() && other.area.y == position.y);
        if covers_delivered {
            label.area.y = resting_area.y.clamp(position.y.saturating_sub(1), position.y + 1);
        }
        Some(label)
    }

    /// Returns the route along which a label moves if it has no wire.
    fn direct_route(&self, spot: &LabelSpot<'_>) -> Option<Route> {
        let (rows, foot_x) = (spot.column.rows(), middle(spot.column.area));
        let boxes = spot.column.own_box_and_hub(self.layout, spot.label.message.envelope);
        let port_x = boxes.map_or(foot_x, |[_, hub]| middle(hub));
        let port = Position::new(port_x, rows.last()?.y);
        Some(Route::direct(port, Position::new(foot_x, rows.first()?.y)))
    }
}

fn wire_of<'w>(spot: &LabelSpot<'_>, wires: &'w [Wire<'w>]) -> Option<&'w Wire<'w>> {
    wires.iter().find(|wire| wire.label.message == spot.label.message)
}

/// Returns the cell that an animation along `positions` has reached at `progress`, from 0.0 to 1.0.
fn position_along(positions: &[Position], progress: f32) -> Option<Position> {
    let mut position_per_tick = Vec::new();
    for row in positions.chunk_by(|first, second| first.y == second.y) {
        position_per_tick.extend(std::iter::repeat_n(row[0], COLUMN_MOVES_PER_ROW_MOVE - 1));
        position_per_tick.extend(row);
    }
    let index = (position_per_tick.len() as f32 * progress) as usize;
    position_per_tick.get(index).or(position_per_tick.last()).copied()
}
