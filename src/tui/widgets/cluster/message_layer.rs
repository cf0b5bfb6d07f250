//! Places and draws the messages in the lanes, the gaps between the rows of boxes. A message is a
//! label (its text) or a dot, and may have a wire (a line from its sender to its receiver).
//!
//! Messages are placed in three passes, each of which takes the room that the earlier ones have
//! left:
//!
//! ```text
//! ╰────────────────────────╯
//!  ▲ A0 p1b(0.0, []) delivered                      2. the delivered message, at its receiver
//!  ╏                         2▾ L0 p1a(0.0)         1. the waiting messages, a Stack per column
//!  ╏                                                3. the wires, where nothing is in their way
//! ╭ Acceptor A0 ───────────╮╭ Acceptor A1 ────╮
//! ```
//!
//! There is one exception: if an important delivered message finds no room, its place is reserved
//! and the first pass is repeated.
//!
//! A step is taken at once, and animated afterward. While its message travels, the screen shows the
//! state before the step.

use itertools::{Itertools, chain};
use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Position, Rect};

use super::dots::{DotFormat, DotRow, Dots};
use super::labels::{MessageLabel, PlacedLabel};
use super::layout::ClusterLayout;
use super::route::{Route, position_along};
use super::stack::{LabelSpot, Stack};
use super::wires::Wire;
use crate::engine::sim::Envelope;
use crate::tui::scene::picture::{MessageView, Motion, Prominence, WireKind, WireView};
use crate::tui::widgets::ClickAreas;
use crate::tui::widgets::text::message_style;
use crate::tui::widgets::theme::DIM;

/// The labels, dots and wires of one screen, with their places.
pub(super) struct MessageLayer<'a> {
    layout: &'a ClusterLayout<'a>,
    spots: Vec<LabelSpot<'a>>,
    dots: Vec<(DotRow<'a>, Rect)>,
    wires: Vec<Wire>,
}

/// Placing labels and dots.
impl<'a> MessageLayer<'a> {
    pub(super) fn new(layout: &'a ClusterLayout<'a>) -> Self {
        let mut waiting: Vec<_> = LabelSpot::all(layout).collect();
        // A picture lists its delivered message last.
        let delivered = waiting
            .pop_if(|spot| spot.label.message.is_just_delivered())
            .and_then(|spot| move_to_receiver(layout, spot));
        let place_waiting_around =
            |reserved| Self::with_waiting_messages(layout, waiting.clone(), reserved);
        let (mut layer, mut displaced) = place_waiting_around(Rect::ZERO);
        if let Some(spot) =
            delivered.filter(|spot| layer.room_to_the_right(spot).width < spot.area.width)
        {
            let (rearranged, displaced_by_delivery) = place_waiting_around(spot.area);
            let should_waiting_labels_make_way = match spot.label.message.prominence {
                Prominence::Highlighted => true,
                Prominence::MilestoneSubject | Prominence::ImportantDelivery => {
                    spot.column.lane.height > 1
                }
                Prominence::DeliveredByUser => rearranged.spots.len() >= layer.spots.len(),
                _ => false,
            };
            if should_waiting_labels_make_way {
                (layer, displaced) = (rearranged, displaced_by_delivery);
            }
        }
        if let Some(spot) = delivered {
            layer.add_delivered(spot, &displaced);
        }
        layer.add_wires();
        layer
    }

    /// Places the waiting messages in all rows that don't touch `reserved`. Also returns the
    /// *displaced* messages: those for which `reserved` leaves no row in their column.
    fn with_waiting_messages(
        layout: &'a ClusterLayout<'a>,
        mut spots: Vec<LabelSpot<'a>>,
        reserved: Rect,
    ) -> (Self, Dots<'a>) {
        let mut layer = Self { layout, spots: Vec::new(), dots: Vec::new(), wires: Vec::new() };
        spots.sort_by_key(|spot| spot.column.area.as_position());
        let mut displaced = Dots::default();
        for column in spots.chunk_by(|first, second| first.column.area == second.column.area) {
            let stack = Stack::new(column.to_vec(), reserved, layout.has_rows_to_spare);
            layer.spots.extend(stack.spots);
            layer.dots.extend(stack.dots);
            displaced.append(stack.dots_without_row);
        }
        (layer, displaced)
    }

    /// Adds the `delivered` message if it fits. The messages that it has `displaced` follow it as
    /// dots.
    fn add_delivered(&mut self, mut delivered: LabelSpot<'a>, displaced: &Dots<'a>) {
        let room = self.room_to_the_right(&delivered);
        if !displaced.is_empty() {
            delivered.area = room;
            self.dots.push(delivered.share_row_with(displaced, DotFormat::WithWords));
            self.spots.push(delivered);
        } else if delivered.label.fits(room.width) {
            delivered.area = delivered.area.intersection(room);
            self.spots.push(delivered);
        }
    }

    /// Returns the free part of the row of `spot`: from the spot's left edge to one blank before
    /// the next label, dots or wire. The result is empty if another message is at or next to that
    /// edge.
    fn room_to_the_right(&self, spot: &LabelSpot<'_>) -> Rect {
        let Rect { x, y, .. } = spot.area;
        if self.touches_another_message(spot, Position::new(x, y)) {
            return Rect::new(x, y, 0, 1);
        }
        let labels = self.other_spots(spot).map(|other| other.area);
        // A wire at `x` itself is the label's own.
        let wires = self.wire_areas().filter(|area| area.x > x);
        let right = chain!(labels, self.dot_areas(), wires)
            .filter(|obstacle| obstacle.y == y && obstacle.right() > x)
            .map(|obstacle| obstacle.x.saturating_sub(1))
            .fold(spot.column.lane.right(), u16::min);
        Rect::new(x, y, right.saturating_sub(x), 1)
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
        self.dots.iter().map(|(_, area)| *area)
    }

    fn wire_areas(&self) -> impl Iterator<Item = Rect> {
        self.wires.iter().flat_map(Wire::areas)
    }
}

/// Moves the `spot` of a delivered message to the end of its route, so that the label's arrowhead
/// touches the receiver.
fn move_to_receiver<'a>(
    layout: &ClusterLayout<'_>,
    mut spot: LabelSpot<'a>,
) -> Option<LabelSpot<'a>> {
    let route = Route::new(layout, spot.label, WireKind::Delivered)?;
    let end = route.positions.last()?;
    let area = Rect::new(end.x, end.y, spot.label.compact_width(), 1);
    spot.area = area.intersection(spot.column.lane);
    Some(spot)
}

/// Returns `area` with one more column on either side.
fn widen(area: Rect) -> Rect {
    area.outer(Margin::new(1, 0))
}

/// Returns `true` if one branching wire shows where both messages go, in the color of both.
fn may_share_wire(first: &Envelope, second: &Envelope) -> bool {
    let has_common_end = first.from == second.from || first.to == second.to;
    has_common_end && first.message.ballot() == second.message.ballot()
}

/// Placing wires.
impl MessageLayer<'_> {
    /// Adds the picture's wires that fit.
    fn add_wires(&mut self) {
        for view in self.layout.picture.wires() {
            for (index, wire) in self.wires_if_all_fit(&view).unwrap_or_default() {
                self.spots[index].label.wire = Some(view.kind);
                self.wires.push(wire);
            }
        }
    }

    /// Returns a wire for each message of `view` that lacks one, with the index of its spot.
    /// Returns `None` unless each has a label, a column to itself and room for its wire. Otherwise
    /// two equal messages would be drawn differently.
    fn wires_if_all_fit(&self, view: &WireView<'_>) -> Option<Vec<(usize, Wire)>> {
        let has_boxes = |message: &&&MessageView<'_>| {
            self.layout.boxes_across_one_lane(message.envelope.from, message.envelope.to).is_some()
        };
        let index_of = |&message| self.spots.iter().position(|spot| spot.label.message == message);
        let mut indices: Vec<_> =
            view.messages.iter().filter(has_boxes).map(index_of).collect::<Option<_>>()?;
        if !indices.iter().map(|&index| self.spots[index].column.area).all_unique() {
            return None;
        }
        indices.retain(|&index| self.spots[index].label.wire.is_none());

        let mut wires: Vec<(usize, Wire)> = Vec::new();
        let envelope_at = |index: usize| self.spots[index].label.message.envelope;
        for index in indices {
            let wire = self.wire_if_it_fits(&self.spots[index], view.kind)?;
            let is_tangled = wires.iter().any(|(other_index, other)| {
                wire.meets(other) && !may_share_wire(envelope_at(index), envelope_at(*other_index))
            });
            if is_tangled {
                return None;
            }
            wires.push((index, wire));
        }
        Some(wires)
    }

    /// Returns the wire of `spot`, or `None` if it doesn't fit.
    fn wire_if_it_fits(&self, spot: &LabelSpot<'_>, kind: WireKind) -> Option<Wire> {
        let message = spot.label.message;
        let route = Route::new(self.layout, spot.label, kind)?;
        let arrowhead = *route.positions.last()?;
        // A label that covers the corner of its own wire would cut the line off from its arrowhead.
        let hides_corner = kind == WireKind::Delivered
            && route.corner().is_some_and(|corner| widen(spot.area).contains(corner));
        if !route.has_room_for_wire || hides_corner || self.touches_another_message(spot, arrowhead)
        {
            return None;
        }
        let style = if self.layout.picture.is_sender_down(message) {
            DIM
        } else {
            message_style(message.envelope, message.rejected_ballot)
        };
        let wire = Wire { route, kind, style };
        let obstacles = self.obstacles(spot, kind);
        let is_blocked =
            wire.areas().any(|area| obstacles.iter().any(|obstacle| area.intersects(*obstacle)));
        (!is_blocked).then_some(wire)
    }

    /// Returns the areas that the wire of `spot` must avoid.
    fn obstacles(&self, spot: &LabelSpot<'_>, kind: WireKind) -> Vec<Rect> {
        let lane = spot.column.lane;
        // Only a thin, unobtrusive wire may be added to a lane that already has a wire.
        if kind != WireKind::Unobtrusive && self.wire_areas().any(|area| area.intersects(lane)) {
            return vec![lane];
        }
        // Wires keep a cell apart, or two arrowheads would merge into `▲▲`.
        let mut obstacles = chain(self.wire_areas().map(widen), self.dot_areas()).collect_vec();
        // In the lane's first or last row, a label would hide its wire's branches or arrowhead.
        let is_in_inner_row = spot.area.y != lane.y && spot.area.y != lane.bottom() - 1;
        let may_pass_under_own_label = kind == WireKind::Delivered || is_in_inner_row;
        if !may_pass_under_own_label {
            obstacles.push(spot.area);
        }
        let sender = spot.label.message.envelope.from;
        for other in self.other_spots(spot) {
            let Envelope { from, to, .. } = *other.label.message.envelope;
            // Right beside a branch of L0's broadcast, a message of L1 would seem to come from L0.
            let needs_gap = kind == WireKind::Broadcast && from != sender && to != sender;
            obstacles.push(if needs_gap { widen(other.area) } else { other.area });
        }
        obstacles
    }
}

/// Drawing.
impl<'a> MessageLayer<'a> {
    pub(super) fn draw(self, buf: &mut Buffer, clicks: &mut ClickAreas) {
        Wire::draw_all(&self.wires, buf);
        for (dots, area) in &self.dots {
            dots.draw(*area, buf, clicks);
        }
        let mut moving_labels = Vec::new();
        for spot in &self.spots {
            if let Some(message) = self.moving_message(spot.label.message)
                && let Some(label) = self.place_moving_label(spot, &message)
            {
                moving_labels.push(label);
                let is_whole_label_moving = message == *spot.label.message;
                if is_whole_label_moving {
                    continue;
                }
            }
            self.place_label(spot).draw(buf, clicks);
        }
        // Moving labels come last, so that they pass over the others.
        for label in moving_labels {
            label.draw(buf, clicks);
        }
    }

    /// Fits the text of a label that is at rest into its `spot`.
    fn place_label(&self, spot: &LabelSpot<'a>) -> PlacedLabel {
        let label = spot.label;
        let centered_wire =
            label.wire.filter(|&kind| spot.column.centers_wire(kind, label.message.envelope));
        // While the user picks the steps, a label stays put when its wire comes or goes.
        if let Some(kind) = centered_wire
            && !self.layout.picture.is_interactive
        {
            let mut placed = label.place(spot.area);
            let center = spot.column.wire_x(kind, label.message.envelope);
            placed.area.x = center.saturating_sub(placed.area.width / 2);
            placed.area = placed.area.clamp(spot.area);
            return placed;
        }

        // A label may spill into empty columns, up to the next wire, if it ends in a tag such as
        // "next" or its message was just delivered.
        let may_spill = !label.tag().is_empty() || label.message.is_just_delivered();
        if !may_spill || centered_wire.is_some() {
            return label.place(spot.area);
        }
        let mut room = spot.area.union(self.room_to_the_right(spot));
        let is_in_room =
            |wire: &Rect| wire.y == room.y && room.x < wire.x && wire.x <= room.right();
        let corners = self.wires.iter().filter_map(|wire| wire.route.corner());
        let corners = corners.map(|Position { x, y }| Rect::new(x, y, 1, 1));
        if let Some(wire) = chain(self.wire_areas(), corners).find(is_in_room) {
            room.width = wire.x - room.x - 1;
        }
        label.place(room)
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
        message: &MessageView<'_>,
    ) -> Option<PlacedLabel> {
        let mut label = if message == spot.label.message {
            self.place_label(spot)
        } else {
            MessageLabel { message, ..spot.label }.place(spot.area)
        };
        let resting_area = label.area;

        let kind = spot.label.wire.unwrap_or(WireKind::InFlight);
        let route =
            Route::new(self.layout, MessageLabel { message, ..spot.label }, kind)?.positions;
        let resting_point =
            Position::new(spot.column.wire_x(kind, message.envelope), resting_area.y);
        let resting_index = route.iter().position(|position| *position == resting_point)?;
        let position = match self.layout.picture.motion? {
            Motion::LeavingSender { progress } => {
                position_along(&route[..=resting_index], progress)?
            }
            Motion::ArrivingAtReceiver { progress, .. } => {
                position_along(&route[resting_index..], progress)?
            }
        };

        // The moving label is offset from the route by as many columns as the resting label.
        let x = (position.x + resting_area.x).saturating_sub(resting_point.x);
        label.area = Rect::new(x, position.y, resting_area.width, 1).clamp(spot.column.lane);
        // A reply stays in its own row rather than cover the delivered message that caused it.
        let covers_delivered = self
            .spots
            .iter()
            .any(|other| other.label.message.is_just_delivered() && other.area.y == position.y);
        if covers_delivered {
            label.area.y = resting_area.y;
        }
        Some(label)
    }
}
