//! Places and draws the messages in the lanes, the gaps between the rows of boxes. A message is a
//! label (its text) or a dot, and may have a wire (a line from its sender to its receiver).
//!
//! ```text
//! ╰────────────────────────╯
//!  ▲ p1b(0.0,[]) delivered ╰─────────╮
//!  ╏                         2▾ L0→A1 p1a(0.0)
//!  ╏                                 ▼
//! ╭ Acceptor A0 ───────────╮╭ Acceptor A1 ────╮
//! ```
//!
//! There are four passes, each of which takes the room that the earlier ones have left:
//!
//! 1. The waiting messages get rows, in a [`Stack`] for each column.
//! 2. The delivered message is put at its receiver. If it is important and finds no room, its place
//!    is reserved and the first pass is repeated.
//! 3. The wires are routed around the labels and dots.
//! 4. A label that has a wire to itself may drop what the wire shows.
//!
//! A step is taken at once, and animated afterward. While its message travels, the screen shows the
//! state before the step.

use itertools::{Itertools, chain};
use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Position, Rect};

use super::dots::{DotFormat, DotRow, Dots};
use super::labels::{MessageLabel, PlacedLabel};
use super::layout::ClusterLayout;
use super::router::{Route, middle, widen};
use super::stack::{LabelSpot, Stack};
use super::wires::{Wire, draw_wires, route_wires};
use crate::tui::scene::picture::{MessageView, Motion, Prominence};
use crate::tui::widgets::ClickAreas;

/// The blank columns that a delivered label leaves before the next wire if it can. Any closer, the
/// word "delivered" would seem to be about that wire's message.
const GAP_AFTER_DELIVERED: u16 = 4;
/// In an animation, a move by one row takes as long as a move by this many columns. Otherwise a
/// label would cross the lane too fast to be seen.
const COLUMN_MOVES_PER_ROW_MOVE: usize = 4;

/// The labels and dots of one screen, with their places.
pub(super) struct MessageLayer<'a> {
    layout: &'a ClusterLayout<'a>,
    spots: Vec<LabelSpot<'a>>,
    dots: Vec<(DotRow<'a>, Rect)>,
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
        layer
    }

    /// Places the waiting messages in all rows that don't touch `reserved`. Also returns the
    /// *displaced* messages: those for which `reserved` leaves no row in their column.
    fn with_waiting_messages(
        layout: &'a ClusterLayout<'a>,
        mut spots: Vec<LabelSpot<'a>>,
        reserved: Rect,
    ) -> (Self, Dots<'a>) {
        let mut layer = Self { layout, spots: Vec::new(), dots: Vec::new() };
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
            delivered.area = self.delivered_label_area(&delivered, room);
            self.spots.push(delivered);
        }
    }

    /// Returns the part of `room` that wires have to leave to the label of a delivered message.
    fn delivered_label_area(&self, spot: &LabelSpot<'_>, room: Rect) -> Rect {
        let (column, needed) = (spot.column, spot.area.intersection(room));
        let Some([_, hub]) = column.own_box_and_hub(self.layout, spot.label.message.envelope)
        else {
            return needed;
        };
        let center = middle(column.area);
        let before_next_wire = room.right().min(center + column.area.width - GAP_AFTER_DELIVERED);
        // On a slide with one leader above one acceptor, a reply has no other wire to make way for.
        let is_lone_reply = self.spots.is_empty() && middle(hub) == center;
        if !spot.is_at_sender() || is_lone_reply {
            // An arrow that has its column to itself points as close to the middle as it can.
            let has_own_arrow = column.lane.height > 2 && !self.shares_column(spot);
            let x = center.min(before_next_wire.saturating_sub(needed.width)).max(needed.x);
            return if has_own_arrow { Rect { x, ..needed } } else { needed };
        }
        // A reply claims room for the word "delivered", unless the requests that are still in
        // flight would then have no port on the hub, or no way to the next column.
        let on_wire = MessageLabel { relies_on_wire: true, ..spot.label };
        let with_tag = needed.union(Rect { width: on_wire.compact_width_with_tag(), ..needed });
        let leaves_port = with_tag.right() + 2 < hub.right();
        if leaves_port && with_tag.right() <= before_next_wire { with_tag } else { needed }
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
        self.dots.iter().map(|(_, area)| *area)
    }
}

/// Moves the `spot` of a delivered message, so that the label's arrowhead touches the receiver.
fn move_to_receiver<'a>(
    layout: &ClusterLayout<'_>,
    mut spot: LabelSpot<'a>,
) -> Option<LabelSpot<'a>> {
    let (column, rows) = (spot.column, spot.column.rows());
    let row = if spot.is_at_sender() { rows.last()? } else { rows.first()? };
    let mut area = Rect::new(column.gutter_x(), row.y, spot.label.compact_width(), 1);
    if spot.is_at_sender()
        && let Some([_, receiver]) = column.own_box_and_hub(layout, spot.label.message.envelope)
        && (!(receiver.x..receiver.right() - 1).contains(&area.x)
            || area.right() > column.lane.right())
    {
        area.x = receiver.x + 1;
    }
    spot.area = area.intersection(column.lane);
    Some(spot)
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
    pub(super) fn draw(self, buf: &mut Buffer, clicks: &mut ClickAreas) {
        let labels = self.spots.iter().map(|spot| self.place_label(spot)).collect_vec();
        let wires = self.route_wires_around(&labels);
        draw_wires(&wires, buf);
        for (dots, area) in &self.dots {
            dots.draw(*area, buf, clicks);
        }

        let mut moving_labels = Vec::new();
        for (spot, label) in self.spots.iter().zip(labels) {
            let label = self.adapt_to_wires(spot, label, &wires);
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

    /// Routes the wires, given the label that has been placed in each spot.
    fn route_wires_around(&self, labels: &[PlacedLabel]) -> Vec<Wire<'a>> {
        let occupied = self.spots.iter().zip(labels).map(|(spot, label)| {
            // A delivered label is worded again later, in the room that the wires leave.
            if spot.label.message.is_just_delivered() { *spot } else { spot.with_area(label.area) }
        });
        let occupied = occupied.filter(|spot| !spot.area.is_empty()).collect_vec();
        route_wires(self.layout, &occupied, self.dot_areas())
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

        let route = match wire_of(spot, wires) {
            Some(wire) => wire.route,
            None => self.direct_route(spot)?,
        };
        let mut path = route.cells();
        if spot.is_at_sender() {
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
