//! Draws the opening of the beginners' story: replicas that sell seat 1 without consensus, and the
//! buyers' requests to them.

use std::collections::BTreeSet;

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Flex, Layout, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::Widget;

use crate::app::{ClickTarget, MessageView, NodeBadge, RunViewModel};
use crate::protocol::{CommandId, Message, Replica, Slot};
use crate::sim::{Action, Envelope};
use crate::ui::ClickAreas;
use crate::ui::text::nth_row;
use crate::ui::theme::{self, BOLD, DIM, FAULT, PLAIN, VIOLATION};

use super::node::{badge_span, process_name_span};

const COMPUTER_WIDTH: u16 = 30;

pub(super) fn draw_seat_sale(
    model: &RunViewModel<'_>,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) {
    let world = model.world();
    let buyer_count = world.context().commands.len() as u16;
    let [computers, banner] =
        Layout::vertical([Constraint::Fill(1), Constraint::Length(1)]).areas(area);
    let rows = Layout::vertical(vec![buyer_count.max(3) + 2; world.replicas().len()])
        .flex(Flex::SpaceAround)
        .split(computers);
    let mut owners = BTreeSet::new();
    for (node, row) in world.replicas().iter().zip(rows.iter()) {
        let replica: &Replica = &node.state;
        let row = row.centered_horizontally(Constraint::Percentage(92));
        let widths = [Constraint::Fill(1), Constraint::Max(COMPUTER_WIDTH)];
        let [requests, frame] = Layout::horizontal(widths).areas(row);
        draw_replica_box(model, replica, frame, buf);
        clicks.push((frame, ClickTarget::Node(replica.id.into())));
        let spacing = if buyer_count == 2 { 2 } else { 1 };
        for (row, buyer) in requests.rows().skip(1).step_by(spacing).zip(0..buyer_count) {
            draw_request_arrow(model, replica, CommandId(buyer), row, buf, clicks);
        }
        owners.extend(proposed_seat_buyer(replica));
    }
    if owners.len() > 1 {
        Line::styled(" SEAT 1 IS SOLD TWICE", VIOLATION).render(banner, buf);
    }
}

/// Returns the first buyer that `replica` heard from, which is the one it proposes for slot 1.
fn proposed_seat_buyer(replica: &Replica) -> Option<CommandId> {
    replica.proposals.get(&Slot(1)).copied()
}

fn draw_replica_box(model: &RunViewModel<'_>, replica: &Replica, frame: Rect, buf: &mut Buffer) {
    let process = replica.id.into();
    let mut title = Line::from_iter([
        Span::raw(" "),
        process_name_span(model, process),
        Span::raw(" "),
    ]);
    let mut block = theme::rounded_block();
    if !model.world().is_up(process) {
        title.extend([badge_span(NodeBadge::Crashed, process), Span::raw(" ")]);
        block = block.border_style(FAULT);
    } else if model.just_acted(process) {
        block = block.border_style(PLAIN);
    }
    let block = block.title(title.style(Style::reset()));
    let inner = block.inner(frame);
    block.render(frame, buf);
    let owner = match proposed_seat_buyer(replica) {
        Some(buyer) => buyer_name_span(model, buyer),
        None => Span::raw("free "),
    };
    let seat = Line::from_iter([Span::raw("seat 1   "), owner]);
    seat.centered()
        .render(nth_row(inner, inner.height / 2), buf);
}

fn buyer_name_span(model: &RunViewModel<'_>, buyer: CommandId) -> Span<'static> {
    let name = format!(" {} ", model.view.command_name(buyer));
    Span::styled(name, theme::command_style(buyer))
}

/// Draws `first  Ann ──────▸`: the buyer, and whether the request to `replica` is in flight,
/// delivered or lost.
fn draw_request_arrow(
    model: &RunViewModel<'_>,
    replica: &Replica,
    buyer: CommandId,
    row: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) {
    let widths = [
        Constraint::Length(7),
        Constraint::Length(7),
        Constraint::Fill(1),
    ];
    let [order, name, path] = Layout::horizontal(widths).areas(row);
    buyer_name_span(model, buyer).render(name, buf);
    let length = path.width.saturating_sub(1);
    let request = Message::Request { command: buyer };
    let is_request =
        |envelope: &Envelope| envelope.to == replica.id.into() && envelope.message == request;

    let mut in_flight = model.messages_in_flight();
    if let Some(message) = in_flight.find(|message| is_request(&message.envelope)) {
        clicks.push((row, ClickTarget::Message(message.envelope.clone())));
        in_flight_arrow(model, message, length).render(path, buf);
        return;
    }
    let has_arrived = replica.requests.contains(&buyer)
        || replica.proposals.values().any(|command| *command == buyer);
    if has_arrived {
        let is_first = proposed_seat_buyer(replica) == Some(buyer);
        let (rank, style) = if is_first {
            ("first", PLAIN)
        } else {
            ("late", DIM)
        };
        let just_arrived = model
            .run
            .last_action()
            .and_then(Action::envelope)
            .is_some_and(is_request);
        let progress = model
            .animation_progress()
            .filter(|_| just_arrived)
            .unwrap_or(1.0);
        Span::styled(rank, DIM).render(order, buf);
        let drawn_length = (progress * f32::from(length)) as u16;
        Span::styled(format_arrow(drawn_length, "▸"), style).render(path, buf);
        return;
    }
    let mut steps = model.run.past_steps_newest_first();
    if steps.any(|(_, step)| matches!(&step.action, Action::Drop(dropped) if is_request(dropped))) {
        Span::styled(format_arrow(length / 2 + 6, "⊘ lost"), FAULT).render(path, buf);
    }
}

fn in_flight_arrow(model: &RunViewModel<'_>, message: &MessageView, length: u16) -> Span<'static> {
    let head = match message.digit {
        Some(digit) if model.shows_message_digits() => format!("{digit}▸"),
        _ => "▸".to_owned(),
    };
    if model.is_selected(message) {
        Span::styled(format_arrow(length, &head), BOLD)
    } else {
        Span::styled(format!(" ·  ·  ·  · {head}"), DIM)
    }
}

/// Returns a line of `length` columns that ends in `head`.
fn format_arrow(length: u16, head: &str) -> String {
    let shaft = usize::from(length).saturating_sub(head.chars().count());
    "─".repeat(shaft) + head
}
