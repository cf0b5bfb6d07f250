//! Draws the messages, and lines from the sender to the one that comes next, and to all others that it tells the same.

use ratatui::buffer::Buffer;
use ratatui::layout::{Layout, Margin, Rect};
use ratatui::style::{Modifier, Style};
use ratatui::text::Span;
use ratatui::widgets::{Clear, Widget};

use crate::app::{ClickTarget, RunViewModel};
use crate::protocol::ProcessId;
use crate::sim::Envelope;

use super::super::style::{BOLD, DIM, SELECTED, highlight_commands_and_ballots, leader_style};
use super::super::{ClickAreas, dim_line};
use super::box_layout::{BoxEdge, BoxLayout, BoxSide, place_of};
use super::connectors::{Connector, lines};
use super::message_labels::{self, DeliveryStatus, says_same};
use super::message_layout::{HEAD, MessageAnchor, MessageLayout, PlacedMessage};

/// Draws all messages.
pub(super) fn draw(
    picture: &RunViewModel<'_>,
    places: &[BoxLayout],
    buffer: &mut Buffer,
    targets: &mut ClickAreas,
) {
    let messages = message_labels::all(picture);
    let placement = MessageLayout::new(picture, &messages, places);
    draw_lines(picture, places, &placement.placed, buffer);
    for placed in &placement.placed {
        placed.draw(picture, buffer);
        if placed.is_in_flight() {
            let target = ClickTarget::Message(placed.message.envelope.clone());
            targets.push((placed.area, target));
        }
    }
    for place in places {
        for side in [BoxSide::Above, BoxSide::Below] {
            let door = place.door(side);
            draw_left_out(&placement.left_out_at(door), door, buffer);
        }
    }
}

/// How many messages have no room, at the end of the frame.
fn draw_left_out(left_out: &str, door: BoxEdge<'_>, buffer: &mut Buffer) {
    let x = door.place.frame.right() - 1 - left_out.len() as u16;
    buffer.set_string(x, door.edge(), left_out, DIM);
}

impl PlacedMessage<'_> {
    const fn is_in_flight(&self) -> bool {
        matches!(self.message.fate, DeliveryStatus::InFlight(_))
    }

    fn is_marked(&self, picture: &RunViewModel<'_>) -> bool {
        picture.selected_message() == Some(&self.message.envelope)
    }

    fn draw(&self, picture: &RunViewModel<'_>, buffer: &mut Buffer) {
        if self.spot == MessageAnchor::InFrame {
            return dim_line(self.lines[0].as_str()).render(self.area, buffer);
        }
        // A line may end here.
        Clear.render(self.area, buffer);
        let [head, text] = Layout::horizontal([HEAD, self.area.width - HEAD]).areas(self.area);
        let style = self.style(picture);
        for (line, row) in self.lines.iter().zip(text.rows()) {
            highlight_commands_and_ballots(line, &picture.view, style).render(row, buffer);
        }
        self.colour_sender(text, buffer);
        self.draw_head(picture, Rect { height: 1, ..head }, buffer);
    }

    fn style(&self, picture: &RunViewModel<'_>) -> Style {
        if self.is_marked(picture) {
            SELECTED
        } else {
            Style::new()
        }
    }

    /// Its digit and its arrowhead.
    fn draw_head(&self, picture: &RunViewModel<'_>, area: Rect, buffer: &mut Buffer) {
        let [digit, arrowhead, _] = Layout::horizontal([1, 1, 1]).areas(area);
        let number = picture.digit_key_for(&self.message.envelope);
        Span::styled(number, BOLD).render(digit, buffer);
        Span::styled(self.arrowhead(picture), BOLD).render(arrowhead, buffer);
        buffer.set_style(area, self.style(picture));
    }

    /// A leader's name has the colour of its box.
    fn colour_sender(&self, text: Rect, buffer: &mut Buffer) {
        let ProcessId::Leader(leader) = self.message.envelope.from else {
            return;
        };
        let name = self.message.envelope.from.to_string();
        if self.lines[0].starts_with(&name) {
            let name = Rect {
                width: name.len() as u16,
                height: 1,
                ..text
            };
            buffer.set_style(name, leader_style(leader.0));
        }
    }

    fn arrowhead(&self, picture: &RunViewModel<'_>) -> &'static str {
        let envelope = &self.message.envelope;
        if matches!(self.message.fate, DeliveryStatus::Lost) {
            return "✕";
        }
        if !self.place.shown.runs(envelope.to) {
            return "▸";
        }
        let goes_up = self.spot == MessageAnchor::Network(BoxSide::Below);
        match (goes_up, self.is_marked(picture)) {
            (true, true) => "▲",
            (true, false) => "▴",
            (false, true) => "▼",
            (false, false) => "▾",
        }
    }

    /// Whether a line leads to it: it comes next, or if nothing does, the last step sent it.
    fn has_line(&self, picture: &RunViewModel<'_>) -> bool {
        let DeliveryStatus::InFlight(message) = &self.message.fate else {
            return false;
        };
        if picture.selected_message().is_some() {
            return self.is_marked(picture);
        }
        picture.shows_last_step && message.sent_at_step == picture.run.step_number()
    }
}

/// Draws a line from the sender to each message that should have one, and to the others that say the same.
fn draw_lines(
    picture: &RunViewModel<'_>,
    places: &[BoxLayout],
    messages: &[PlacedMessage<'_>],
    buffer: &mut Buffer,
) {
    let mut obstacles: Vec<Rect> = messages.iter().map(|message| message.area).collect();
    for place in places {
        obstacles.push(place.frame.inner(Margin::new(1, 1)));
    }
    let mut drawn: Vec<&Envelope> = Vec::new();
    for first in messages {
        let envelope = &first.message.envelope;
        if !first.has_line(picture) || drawn.iter().any(|other| says_same(other, envelope)) {
            continue;
        }
        let Some(sender) = place_of(envelope.from, places) else {
            continue;
        };
        if sender.frame == first.place.frame {
            // A server asks itself.
            continue;
        }
        drawn.push(envelope);
        let door = sender.door_towards(Some(first.place));
        let lines = lines(door, &areas_of_same(first, messages), &obstacles, buffer);
        for line in &lines {
            obstacles.extend(line.areas());
        }
        draw_branches(picture, envelope.from, &lines, buffer);
    }
}

/// The places of all messages that say the same as this one, which is the first.
fn areas_of_same(first: &PlacedMessage<'_>, messages: &[PlacedMessage<'_>]) -> Vec<Rect> {
    let mut areas = vec![first.area];
    for other in messages {
        let is_same = says_same(&other.message.envelope, &first.message.envelope);
        if is_same && other.is_in_flight() && other.area != first.area {
            areas.push(other.area);
        }
    }
    areas
}

/// Draws the lines of a question. The first one has the sender's colour if it leads to the message that comes next.
fn draw_branches(
    picture: &RunViewModel<'_>,
    from: ProcessId,
    lines: &[Connector],
    buffer: &mut Buffer,
) {
    let [first, others @ ..] = lines else {
        return;
    };
    for line in others {
        line.draw(DIM, buffer);
    }
    let style = match from {
        _ if picture.selected_message().is_none() => DIM,
        ProcessId::Leader(leader) => leader_style(leader.0).remove_modifier(Modifier::DIM),
        _ => Style::new().remove_modifier(Modifier::DIM),
    };
    // Where they share cells, it's the bright one.
    first.draw(style, buffer);
    let Some((_, progress)) = picture.animated_message() else {
        return;
    };
    // A message that flies is a dot on its line.
    let path = first.path();
    let at = progress.clamp(0.0, 1.0) * f32::from(path.len() as u16);
    if let Some(position) = path.get(at as usize) {
        let cell = &mut buffer[*position];
        cell.set_symbol("●").set_style(style.patch(BOLD));
    }
}
