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
//! There is one exception: if a prominent delivered message finds no room, the first pass is
//! repeated around it.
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
use super::stack::{LabelCell, Stack};
use super::wires::Wire;
use crate::engine::sim::Envelope;
use crate::tui::scene::picture::{MessageView, Motion, Prominence, WireKind, WireView};
use crate::tui::widgets::ClickAreas;
use crate::tui::widgets::text::message_style;
use crate::tui::widgets::theme::DIM;

/// The labels, dots and wires of one screen, with their places.
pub(super) struct MessageLayer<'a> {
    layout: &'a ClusterLayout<'a>,
    cells: Vec<LabelCell<'a>>,
    dots: Vec<(DotRow<'a>, Rect)>,
    wires: Vec<Wire>,
}

/// Placing labels and dots.
impl<'a> MessageLayer<'a> {
    pub(super) fn new(layout: &'a ClusterLayout<'a>) -> Self {
        let mut waiting: Vec<_> = LabelCell::all(layout).collect();
        // A picture lists its delivered message last.
        let delivered = waiting
            .pop_if(|cell| cell.label.message.is_just_delivered())
            .and_then(|cell| move_to_receiver(layout, cell));
        let stack = |reserved| Self::of_waiting(layout, waiting.clone(), reserved);
        let (mut layer, mut displaced) = stack(Rect::ZERO);
        if let Some(cell) =
            delivered.filter(|cell| layer.room_to_the_right(cell).width < cell.area.width)
        {
            let (rearranged, displaced_by_delivery) = stack(cell.area);
            let makes_way = match cell.label.message.prominence {
                Prominence::Highlighted => true,
                Prominence::Featured => cell.column.lane.height > 1,
                Prominence::Picked => rearranged.cells.len() >= layer.cells.len(),
                _ => false,
            };
            if makes_way {
                (layer, displaced) = (rearranged, displaced_by_delivery);
            }
        }
        if let Some(cell) = delivered {
            layer.add_delivered(cell, &displaced);
        }
        layer.add_wires();
        layer
    }

    /// Places the waiting messages in all rows that don't touch `reserved`. Also returns the
    /// *displaced* messages, whose column has no other row.
    fn of_waiting(
        layout: &'a ClusterLayout<'a>,
        mut cells: Vec<LabelCell<'a>>,
        reserved: Rect,
    ) -> (Self, Dots<'a>) {
        let mut layer = Self { layout, cells: Vec::new(), dots: Vec::new(), wires: Vec::new() };
        cells.sort_by_key(|cell| cell.column.area.as_position());
        let mut displaced = Dots::default();
        for column in cells.chunk_by(|first, second| first.column.area == second.column.area) {
            let stack = Stack::new(column.to_vec(), reserved, layout.is_spacious);
            layer.cells.extend(stack.cells);
            layer.dots.extend(stack.dots);
            displaced.append(stack.displaced);
        }
        (layer, displaced)
    }

    /// Adds the `delivered` message if it fits. The messages that it has `displaced` follow it as
    /// dots.
    fn add_delivered(&mut self, mut delivered: LabelCell<'a>, displaced: &Dots<'a>) {
        let room = self.room_to_the_right(&delivered);
        if !displaced.is_empty() {
            delivered.area = room;
            self.dots.push(delivered.share_row_with(displaced, DotFormat::Words));
            self.cells.push(delivered);
        } else if delivered.label.fits(room.width) {
            delivered.area = delivered.area.intersection(room);
            self.cells.push(delivered);
        }
    }

    /// Returns the row of `cell`, from its left edge up to a blank before the next label, dots or
    /// wire. It is empty if that edge is taken, or touches another label.
    fn room_to_the_right(&self, cell: &LabelCell<'_>) -> Rect {
        let Rect { x, y, .. } = cell.area;
        if self.touches_another_message(cell, Position::new(x, y)) {
            return Rect::new(x, y, 0, 1);
        }
        let labels = self.other_cells(cell).map(|other| other.area);
        // A wire at `x` itself is the label's own.
        let wires = self.wire_areas().filter(|area| area.x > x);
        let right = chain!(labels, self.dot_areas(), wires)
            .filter(|obstacle| obstacle.y == y && obstacle.right() > x)
            .map(|obstacle| obstacle.x.saturating_sub(1))
            .fold(cell.column.lane.right(), u16::min);
        Rect::new(x, y, right.saturating_sub(x), 1)
    }

    /// Returns `true` if an arrowhead at `position` would seem to belong to the label or the dot of
    /// a message other than the one in `cell`.
    fn touches_another_message(&self, cell: &LabelCell<'_>, position: Position) -> bool {
        let texts_in_row = self
            .other_cells(cell)
            .filter(|other| other.area.y == position.y)
            .map(|other| other.label.place(other.area).area);
        chain(texts_in_row, self.dot_areas()).any(|area| widen(area).contains(position))
    }

    fn other_cells(&self, cell: &LabelCell<'_>) -> impl Iterator<Item = &LabelCell<'a>> {
        self.cells.iter().filter(|other| other.label.message != cell.label.message)
    }

    fn dot_areas(&self) -> impl Iterator<Item = Rect> {
        self.dots.iter().map(|(_, area)| *area)
    }

    fn wire_areas(&self) -> impl Iterator<Item = Rect> {
        self.wires.iter().flat_map(Wire::areas)
    }
}

/// Moves the `cell` of a delivered message to the end of its route, so that the label's arrowhead
/// touches the receiver.
fn move_to_receiver<'a>(
    layout: &ClusterLayout<'_>,
    mut cell: LabelCell<'a>,
) -> Option<LabelCell<'a>> {
    let route = Route::new(layout, cell.label, WireKind::Trail)?;
    let end = route.cells.last()?;
    let area = Rect::new(end.x, end.y, cell.label.compact_width(), 1);
    cell.area = area.intersection(cell.column.lane);
    Some(cell)
}

/// Returns `area` with one more column on either side.
fn widen(area: Rect) -> Rect {
    area.outer(Margin::new(1, 0))
}

/// Placing wires.
impl MessageLayer<'_> {
    /// Adds each wire that the picture asks for, if all its branches fit.
    fn add_wires(&mut self) {
        let picture = self.layout.picture;
        for WireView { kind, mut messages } in picture.wires() {
            messages.retain(|message| picture.node(message.envelope.to).is_some());
            let branches = messages.into_iter().map(|message| {
                let index = self.cells.iter().position(|cell| cell.label.message == message)?;
                Some((index, self.try_branch(&self.cells[index], kind)?))
            });
            for (index, wire) in branches.collect::<Option<Vec<_>>>().unwrap_or_default() {
                self.cells[index].label.wire = Some(kind);
                self.wires.push(wire);
            }
        }
    }

    /// Returns the wire of `cell`, or `None` if it doesn't fit.
    fn try_branch(&self, cell: &LabelCell<'_>, kind: WireKind) -> Option<Wire> {
        let message = cell.label.message;
        let route = Route::new(self.layout, cell.label, kind)?;
        let arrowhead = *route.cells.last()?;
        // A label that covers the corner of its own wire would cut the line off from its arrowhead.
        let hides_corner = kind == WireKind::Trail
            && route.corner().is_some_and(|corner| widen(cell.area).contains(corner));
        if !route.can_be_wire || hides_corner || self.touches_another_message(cell, arrowhead) {
            return None;
        }
        let style = if self.layout.picture.is_sender_down(message) {
            DIM
        } else {
            message_style(message.envelope, message.rejects)
        };
        let wire = Wire { route, kind, style };
        let obstacles = self.obstacles(cell, kind);
        let is_blocked =
            wire.areas().any(|area| obstacles.iter().any(|obstacle| area.intersects(*obstacle)));
        (!is_blocked).then_some(wire)
    }

    /// Returns the areas that the wire of `cell` must avoid.
    fn obstacles(&self, cell: &LabelCell<'_>, kind: WireKind) -> Vec<Rect> {
        let lane = cell.column.lane;
        // A lane has only one wire that draws attention.
        if kind != WireKind::Background && self.wire_areas().any(|area| area.intersects(lane)) {
            return vec![lane];
        }
        let mut obstacles = chain(self.wire_areas(), self.dot_areas()).collect_vec();
        let may_pass_under_own_label = match kind {
            WireKind::Trail => true,
            // In the lane's first or last row, the label would hide the branches or the arrowhead.
            WireKind::CenteredFan => cell.area.y != lane.y && cell.area.y != lane.bottom() - 1,
            WireKind::Focus | WireKind::Fan | WireKind::Background => false,
        };
        if !may_pass_under_own_label {
            obstacles.push(cell.area);
        }
        let sender = cell.label.message.envelope.from;
        for other in self.other_cells(cell) {
            let Envelope { from, to, .. } = *other.label.message.envelope;
            // Right beside a branch of L0's broadcast, a message of L1 would seem to come from L0.
            let needs_gap = kind == WireKind::Fan && from != sender && to != sender;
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
        for cell in &self.cells {
            if let Some(message) = self.moving_message(cell.label.message)
                && let Some(label) = self.place_moving_label(cell, &message)
            {
                moving_labels.push(label);
                let is_whole_label_moving = message == *cell.label.message;
                if is_whole_label_moving {
                    continue;
                }
            }
            self.place_label(cell).draw(buf, clicks);
        }
        // Moving labels come last, so that they pass over the others.
        for label in moving_labels {
            label.draw(buf, clicks);
        }
    }

    /// Fits the text of a label that is at rest into its `cell`.
    fn place_label(&self, cell: &LabelCell<'a>) -> PlacedLabel {
        let label = cell.label;
        if label.wire == Some(WireKind::CenteredFan) {
            let mut placed = label.place(cell.area);
            let center = cell.column.wire_x(WireKind::CenteredFan);
            placed.area.x = center.saturating_sub(placed.area.width / 2);
            placed.area = placed.area.clamp(cell.area);
            return placed;
        }

        // A label that is tagged or delivered may spill into empty columns, up to the next wire.
        let may_spill = !label.tag().is_empty() || label.message.is_just_delivered();
        if !may_spill {
            return label.place(cell.area);
        }
        let mut room = cell.area.union(self.room_to_the_right(cell));
        let is_in_room =
            |wire: &Rect| wire.y == room.y && room.x < wire.x && wire.x <= room.right();
        let corners = self.wires.iter().filter_map(|wire| wire.route.corner());
        let corners = corners.map(|Position { x, y }| Rect::new(x, y, 1, 1));
        if let Some(wire) = chain(self.wire_areas(), corners).find(is_in_room) {
            room.width = wire.x - room.x - 1;
        }
        label.place(room)
    }

    /// Returns the message that is being animated to or from the label of `owner`, if any.
    ///
    /// Of a merged label such as `p2a slots 1–3`, only the one message that leaves or joins it
    /// moves.
    fn moving_message(&self, owner: &MessageView<'a>) -> Option<MessageView<'a>> {
        let single = |envelope| MessageView { envelope, other_slots: Vec::new(), ..*owner };
        match (self.layout.picture.motion?, owner.newcomer) {
            (Motion::Arriving { .. }, _) => owner.is_next.then(|| single(owner.envelope)),
            (Motion::Leaving { .. }, Some(envelope)) => Some(single(envelope)),
            (Motion::Leaving { .. }, None) => owner.is_new.then(|| owner.clone()),
        }
    }

    /// Places the label of `message` on its way from its sender to `cell`, or from there to its
    /// receiver.
    fn place_moving_label(
        &self,
        cell: &LabelCell<'a>,
        message: &MessageView<'_>,
    ) -> Option<PlacedLabel> {
        let mut label = if message == cell.label.message {
            self.place_label(cell)
        } else {
            MessageLabel { message, ..cell.label }.place(cell.area)
        };
        let at_rest = label.area;

        let kind = cell.label.wire.unwrap_or(WireKind::Focus);
        let route = Route::new(self.layout, MessageLabel { message, ..cell.label }, kind)?.cells;
        let waypoint = Position::new(cell.column.wire_x(kind), at_rest.y);
        let waypoint_index = route.iter().position(|position| *position == waypoint)?;
        let position = match self.layout.picture.motion? {
            Motion::Leaving { progress } => position_along(&route[..=waypoint_index], progress)?,
            Motion::Arriving { progress, .. } => {
                position_along(&route[waypoint_index..], progress)?
            }
        };

        // The label keeps the distance from the route that it has at rest.
        let x = (position.x + at_rest.x).saturating_sub(waypoint.x);
        label.area = Rect::new(x, position.y, at_rest.width, 1).clamp(cell.column.lane);
        // A reply stays in its own row rather than cover the delivered message that caused it.
        let covers_delivered = self
            .cells
            .iter()
            .any(|other| other.label.message.is_just_delivered() && other.area.y == position.y);
        if covers_delivered {
            label.area.y = at_rest.y;
        }
        Some(label)
    }
}
