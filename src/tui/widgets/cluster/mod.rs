//! Draws a [`ClusterPicture`]: a box for each process, and the messages in flight between them.
//!
//! Drawing takes three steps:
//!
//! 1. [`layout`] places the boxes, and leaves rows between them for the messages.
//! 2. [`node`] draws each box.
//! 3. [`message_layer`] places and draws the messages and their wires.
//!
//! If the boxes don't fit, [`table`] draws a table for each role instead.
//!
//! # Glossary
//!
//! The [`picture`](crate::tui::scene::picture) module defines the terms for what is shown, such as
//! *box*, *label*, *tag*, *dot* and *wire*. The terms below describe where those things go. Widths
//! are measured in terminal cells.
//!
//! ```text
//! ╭ Leader L0 ──────────────────────╮                          ║
//! ╰─────────────────────────────────╯ ← hub of all three wires ║
//!  ▲ A0 p1b(0.0,[])      │ ← port                              ║                   ┐
//!  ╏  delivered          │ ← stem       ↓ bus                  ║                   │
//!  ╏                     ╰──────┬───────────────────╮          ║                   │ lane
//!  ╏ ← trail                    │ ← branch          │          ║                   │
//!  ╏                     2▾ L0 p1a(0.0)      3▾ L0 p1a(0.0)    ║                   │
//!  ╏                            ▼ ← foot    5●      ▼          ║                   ┘
//! ╭ Acceptor A0 ─────╮╭ Acceptor A1 ─────╮╭ Acceptor A2 ─────╮ ║ ╭ Acceptor A3 ─╮
//! ╰──────────────────╯╰──────────────────╯╰──────────────────╯ ║ ╰──────────────╯
//! └───── column ─────┘└─── these two wires form one fan ─────┘ ↑ wall
//! ```
//!
//! ## Where a message waits
//!
//! - A *lane* is the gap above a row of boxes, in which messages are drawn.
//! - A *column* is the part of a lane that lines up with one box. A message normally waits in the
//!   column of its receiver, but an acceptor's reply waits in the column of that acceptor.
//! - A *stack* consists of the messages that wait in one column.
//! - A *spot* is the part of a row that is reserved for one label, or for a group of dots.
//! - A *wall* is the `║` between two sides of a partition. It divides each lane that it crosses.
//! - The *hub* of a message is the box at its other end: the end at which it doesn't wait. That box
//!   has to be directly across the lane. Otherwise the message has no hub, and gets no wire.
//!
//! For the purposes of routing, a *request* is any message that comes from its hub, such as a p1a
//! or a proposal. A *reply* is any message that goes to its hub, such as a p1b.
//!
//! ## The parts of a wire
//!
//! The parts are listed from the hub to the other box, whichever way the message travels.
//!
//! - The *port* is the cell in which the wire meets its hub.
//! - The *stem* is the vertical line from the port to the bus.
//! - The *bus* is the horizontal line. A straight wire doesn't need one.
//! - The *branch* is the vertical line from the bus to the foot. The label of a waiting message is
//!   on or beside the branch.
//! - The *foot* is the cell in which the wire meets the box of its column.
//!
//! ## Groups of wires
//!
//! - A *tree* consists of the wires that have the same hub and the same direction. Each kind of
//!   rejection has a separate tree, and so does a delivered reply. The sketch shows two trees.
//! - A *fan* is one or more wires of a tree that share a port, a stem and a bus. A tree is drawn as
//!   one fan or as several.
//!
//! ## Other terms
//!
//! - The *delivered label* is the label of the message that the last step delivered, and the
//!   *trail* is the dashed wire of that message. [`delivered`] explains how both are placed.
//! - A *claim* is an attempt to add something to a lane, such as a label or the wires of a tree. It
//!   is *granted* if the addition fits. [`claims`] makes the most important claims first.

mod animation;
mod arrangement;
mod channel;
mod claims;
mod delivered;
mod dots;
mod feet;
mod fields;
mod figure;
mod labels;
mod lane;
mod lane_column;
mod layout;
mod measure;
mod message_layer;
mod node;
mod stack;
mod table;
mod wires;

use std::collections::BTreeMap;

pub(super) use figure::render_to_fit;
pub(super) use layout::{COMFORTABLE_BOX_WIDTH, MAX_BOX_WIDTH};
use layout::{ClusterLayout, GridAreas};
use node::{fill_as_crashed, process_name_span};
use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Padding, Widget};
pub(super) use table::{TableBorder, draw_tables, tables_height};

use super::ClickAreas;
use super::highlight::highlight_notation;
use super::text::{display_width, draw_lines, first_fitting_text, format_seconds, heading_line};
use super::theme::{BOLD, DIM, FAULT, HEALTHY, NEUTRAL_FILL, PLAIN, SUCCESS_FILL, rounded_block};
use crate::engine::narration::ProcessGroup;
use crate::engine::protocol::{OpResult, QuorumTally};
use crate::engine::sim::{Machine, Notation};
use crate::engine::wording::truncate;
use crate::tui::app::ClickTarget;
use crate::tui::scene::picture::{ClientView, ClusterPicture};

/// Draws the cluster as boxes if they fit, and as tables otherwise. If there is enough room, the
/// boxes leave `grid_width` cells free for the grids of logs and votes. Returns the areas in which
/// the caller can draw those grids.
pub(super) fn draw(
    picture: &ClusterPicture<'_>,
    grid_width: Option<u16>,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) -> GridAreas {
    let Some(layout) =
        ClusterLayout::new(picture, area, grid_width, measure::needed_rows_on_screen)
    else {
        draw_tables(picture, area, buf, clicks);
        return GridAreas::default();
    };
    draw_boxes(&layout, buf, clicks);
    layout.grids
}

fn draw_boxes(layout: &ClusterLayout<'_>, buf: &mut Buffer, clicks: &mut ClickAreas) {
    for node in &layout.picture.nodes {
        if let Some(place) = layout.box_and_lane(node.name.process) {
            node.render(place.box_area, buf);
            clicks.push((place.box_area, ClickTarget::Node(place.process)));
        }
    }
    for client in &layout.picture.clients {
        let place = layout.clients.iter().find(|(process, _)| *process == client.name.process);
        if let Some((_, area)) = place {
            draw_client(layout.picture, client, *area, buf);
        }
    }
    draw_partition_walls(layout, buf);
    draw_caption_row(layout, buf);
    if layout.picture.explains_roles && layout.picture.messages.is_empty() {
        draw_role_captions(layout, buf);
    }
    message_layer::draw_messages(layout, buf, clicks);
}

/// Explains each role with one sentence, drawn in the empty lane above that role's boxes.
fn draw_role_captions(layout: &ClusterLayout<'_>, buf: &mut Buffer) {
    for role in ProcessGroup::ALL {
        let caption = match role {
            ProcessGroup::Replicas => "Replicas perform the commands, in log order",
            ProcessGroup::Leaders => "Leaders put each command to a vote",
            ProcessGroup::Acceptors => "Acceptors vote, and remember their votes",
        };
        let nodes =
            layout.nodes.iter().filter(|node| ProcessGroup::of_process(node.process) == Some(role));
        let lane = nodes.map(|node| node.lane).reduce(Rect::union).unwrap_or_default();
        if let Some(row) = lane.rows().next_back()
            && display_width(caption) <= row.width
        {
            Line::from(caption).centered().render(row, buf);
        }
    }
}

/// Returns `true` if `area` is large enough to draw the cluster as boxes.
pub(super) fn fits_as_boxes(picture: &ClusterPicture<'_>, area: Rect) -> bool {
    ClusterLayout::new(picture, area, None, |_| BTreeMap::new()).is_some()
}

/// Draws a client and its latest command: in a box, or on one line if `area` has only one row.
fn draw_client(
    picture: &ClusterPicture<'_>,
    client: &ClientView<'_>,
    area: Rect,
    buf: &mut Buffer,
) {
    let notation = picture.notation;
    let status = client_status(notation, client);
    let name = client.command.map(|(command, _)| notation.command(command)).unwrap_or_default();
    let title = |role| {
        Line::from_iter([Span::styled(role, BOLD), process_name_span(client.name), Span::raw(" ")])
    };
    let mut line = title(" Client ");
    let mut inner = area.inner(Margin::new(1, 0));
    let fits_after = |line: &Line<'_>, text: &str, width: u16| {
        line.width() + usize::from(display_width(text)) + status.width() <= width.into()
    };
    let mut text = format!("{name}  ");
    if area.height > 1 {
        let title = std::mem::take(&mut line).style(Style::reset());
        let block = rounded_block().padding(Padding::horizontal(1)).title(title);
        inner = block.inner(area);
        block.render(area, buf);
    } else if !fits_after(&line, &text, inner.width) {
        line = title(" ");
    }
    if let Some((_, op)) = client.command.filter(|_| picture.shows_details) {
        let with_op = format!("{name} {}  ", notation.op(op));
        if fits_after(&line, &with_op, inner.width) {
            text = with_op;
        }
    }
    line.extend(highlight_notation(&text, PLAIN));
    let room = inner.width.saturating_sub(line.width() as u16);
    line.push_span(Span::styled(truncate(&status.content, room), status.style));
    draw_lines([line], inner, buf);
    if !client.is_up {
        fill_as_crashed(area, buf);
    }
}

/// Returns the text that follows a client's command. The result of a ticket purchase gets a colored
/// background, so that the reader of a lesson can see which client got the ticket.
fn client_status(notation: Notation, client: &ClientView<'_>) -> Span<'static> {
    if !client.is_up {
        return Span::styled("crashed", BOLD);
    }
    if client.command.is_none() {
        return Span::default();
    }
    match (client.response, client.time_waited) {
        (Some(ticket @ OpResult::Ticket), _) => Span::styled(format!(" ✓ {ticket} "), SUCCESS_FILL),
        (Some(sold_out @ OpResult::SoldOut), _) => {
            Span::styled(format!(" {sold_out} "), NEUTRAL_FILL)
        }
        (Some(result), _) => Span::styled(format!("got {}", notation.result(result)), DIM),
        (None, Some(age)) => Span::styled(format_seconds(age), DIM),
        (None, None) => Span::styled("waiting", DIM),
    }
}

fn draw_partition_walls(layout: &ClusterLayout<'_>, buf: &mut Buffer) {
    let bottom = layout.nodes.iter().map(|node| node.box_area.bottom()).max();
    for side in layout.sides.iter().skip(1) {
        for y in layout.caption.y..bottom.unwrap_or(0) {
            buf.set_string(side.area.x - 2, y, "║", FAULT);
        }
    }
}

/// Draws the row above the cluster. If the cluster is split into sides, the row says whether each
/// side has a quorum. If links are cut without splitting the cluster, the row lists those links.
/// Otherwise it names the servers, if there are any.
fn draw_caption_row(layout: &ClusterLayout<'_>, buf: &mut Buffer) {
    let row = layout.caption;
    let above = |Rect { x, width, .. }| Rect { x, width, ..row };
    if layout.sides.len() > 1 {
        for side in &layout.sides {
            if let Some(quorums) = side.view.quorums {
                quorum_label(quorums, side.area.width).centered().render(above(side.area), buf);
            }
        }
        return;
    }
    if let Some(partition) = &layout.picture.cut_links {
        let text = truncate(&format!("Links cut: {partition}"), row.width);
        Line::styled(text, FAULT).centered().render(row, buf);
        return;
    }
    for node in &layout.nodes {
        if let Machine::Server(server) = Machine::hosting(node.process, layout.picture.cluster) {
            let area = above(node.box_area).inner(Margin::new(1, 0));
            heading_line(&format!("Server {server}"), area.width).render(area, buf);
        }
    }
}

fn quorum_label([phase1, phase2]: [QuorumTally; 2], width: u16) -> Line<'static> {
    let (status, style) = match (phase1.is_reached(), phase2.is_reached()) {
        (true, true) => ("quorum", HEALTHY),
        (true, false) => ("no phase 2 quorum", FAULT),
        (false, true) => ("no phase 1 quorum", FAULT),
        (false, false) => ("no quorum", FAULT),
    };
    let (available, members) = (phase2.replies().count(), phase2.members().count());
    let count = format!("{status}: {available} of {members}");
    let texts = [format!("{count} acceptors"), count, status.to_owned()];
    Line::styled(first_fitting_text(texts, width), style.patch(BOLD))
}
