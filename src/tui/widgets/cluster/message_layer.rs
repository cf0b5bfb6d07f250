//! Draws the messages in the *lanes*, the gaps between the rows of boxes. A message is a *label*
//! (its text) or a *dot*, and a label may have a *wire* (a line from its sender to its receiver).
//!
//! ```text
//! ╰────────── Leader L0 ──────────╯                     the hub
//!   ▲ A0 p1b(0.0,[])     │                              a delivered label, and a port
//!   ╏  delivered         ╰──────┬───────────────╮       a bus
//!   ╏                    2▾ p1a(0.0)     3▾ p1a(0.0)    labels, each on a branch
//!   ╏                   5●      ▼               ▼       a dot, and the feet
//! ╭─ Acceptor A0 ─╮    ╭─ Acceptor A1 ─╮╭─ Acceptor A2 ─╮
//! ```
//!
//! **Importance decides what is drawn, and the boxes decide where.** The scene has already folded the
//! messages that would distract, in the same way at every size. Each lane then takes these stages:
//!
//! 1. `lane` gives each message a column and a hub.
//! 2. `claims` adds labels and wires one at a time, the most important first, and keeps those with
//!    which the next stage succeeds.
//! 3. `arrangement` finds a place for each of those labels and wires. It starts with the wires,
//!    whose routes depend on the boxes that they connect (`channel`).
//! 4. This file chooses a wording for each label and dot that fits its room, and draws the lane.
//!
//! `delivered` has the rules for the delivered message, and `animation` moves the labels.

use itertools::{Itertools, chain};
use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Rect};

use super::animation::moving_label;
use super::arrangement::Arrangement;
use super::channel::{grow_right, middle, widen};
use super::claims::arrange_by_importance;
use super::delivered;
use super::dots::{DotFormat, DotRow};
use super::labels::{Direction, MessageLabel, PlacedLabel, WireState};
use super::lane::Lane;
use super::layout::ClusterLayout;
use super::stack::{DotSpot, LabelSpot};
use super::wires::{Wire, draw_wires, wire_style};
use crate::tui::widgets::ClickAreas;

pub(super) fn draw_messages(layout: &ClusterLayout<'_>, buf: &mut Buffer, clicks: &mut ClickAreas) {
    for arrangement in Lane::all(layout).iter().filter_map(arrange_by_importance) {
        draw_lane(&arrangement, buf, clicks);
    }
}

fn draw_lane(lane: &Arrangement<'_>, buf: &mut Buffer, clicks: &mut ClickAreas) {
    let dots = lane.dots.iter().map(|spot| place_dots(spot, &lane.labels)).collect_vec();
    let spots = lane.labels.iter().map(|spot| centered(spot, &lane.labels)).collect_vec();
    let all_spots = chain(&spots, &lane.delivered).collect_vec();
    let dot_areas = dots.iter().map(|(_, area)| *area).collect_vec();
    let labels = spots.iter().map(|spot| place_label(spot, &all_spots, &dot_areas)).collect_vec();

    let wires = spots.iter().zip(&labels).filter_map(|(spot, label)| Wire::new(spot, label.area));
    let wire_areas = wires.clone().flat_map(|wire| wire.segments()).collect_vec();
    let trail = lane.delivered.and_then(|spot| Wire::new(&spot, spot.area));
    draw_wires(chain(wires, trail).collect(), buf);
    for (row, area) in &dots {
        row.draw(*area, buf, clicks);
    }
    if let Some(spot) = &lane.delivered {
        let texts = chain(labels.iter().map(|label| label.area), dot_areas).collect_vec();
        let label = delivered::place_label(spot, &texts, &wire_areas);
        if let Some((at, tag)) = delivered::place_loose_tag(spot, &label, &texts, &wire_areas) {
            buf.set_string(at.x, at.y, tag, wire_style(spot.message.label));
        }
        label.draw(buf, clicks);
    }

    let mut moving_labels = Vec::new();
    for (spot, label) in spots.iter().zip(labels) {
        let moving = moving_label(spot, &label, lane.delivered.map(|spot| spot.area.y));
        if !moving.as_ref().is_some_and(|moving| moving.replaces_resting_label) {
            label.draw(buf, clicks);
        }
        moving_labels.extend(moving);
    }
    // Moving labels come last, so that they pass over the others.
    for moving in moving_labels {
        moving.label.draw(buf, clicks);
    }
}

/// Words the dots in `spot`. They start at its left end or, if a wall on the right holds them, end
/// at its right end.
fn place_dots<'a>(spot: &DotSpot<'a>, labels: &[LabelSpot<'_>]) -> (DotRow<'a>, Rect) {
    let DotSpot { dots, area } = spot;
    // "lost held" would read as one phrase.
    let surroundings = area.outer(Margin::new(2, 1));
    let is_near_loss = labels
        .iter()
        .any(|label| label.message.view().is_just_lost() && label.area.intersects(surroundings));
    let format = if is_near_loss { DotFormat::WithoutWords } else { DotFormat::WithWords };
    let row = dots.named(area.width).unwrap_or_else(|| dots.format_to_fit(format, area.width));
    let width = row.width().min(area.width);
    let x = if dots.is_any_held_at_wall(Direction::Right) { area.right() - width } else { area.x };
    (row, Rect { x, width, ..*area })
}

/// Indents `spot`, so that the `labels` of its column are centered as a block, and their digits line
/// up. Tags don't count, or a label would shift when it becomes the next one.
fn centered<'a>(spot: &LabelSpot<'a>, labels: &[LabelSpot<'a>]) -> LabelSpot<'a> {
    let column = spot.message.column.area;
    let centered_x = |spot: &LabelSpot<'_>| {
        let width = spot.message.label.width_without_tag(spot.area.width);
        middle(column).saturating_sub(width / 2).min(spot.area.right() - width)
    };
    let block = labels.iter().filter(|other| other.message.column.area == column);
    let x = block.map(centered_x).min().unwrap_or_default().max(spot.area.x);
    LabelSpot { area: Rect { x, width: spot.area.right() - x, ..spot.area }, ..*spot }
}

/// Words the label in `spot`, one of the lane's `spots`.
fn place_label(spot: &LabelSpot<'_>, spots: &[&LabelSpot<'_>], dots: &[Rect]) -> PlacedLabel {
    let (label, column) = (spot.message.label, spot.message.column);
    let others = spots.iter().filter(|other| other.message != spot.message);
    let room_beyond_column = || {
        let wires = spots.iter().filter_map(|other| Wire::new(other, other.area));
        let areas = chain!(
            others.clone().map(|other| other.area),
            dots.iter().copied(),
            wires.flat_map(|wire| wire.segments())
        );
        grow_right(spot.area, column.lane, areas.map(widen))
    };

    // Among other messages' wires, the position of a label doesn't show where it is going. A student
    // has to know that, so the label may extend into the next column to name its receiver.
    let lacks_wire = spot.route.is_none()
        && others.clone().any(|other| other.route.is_some() && other.message.view().is_in_flight());
    if lacks_wire && label.picture.mode.is_task() && label.digit().is_some() {
        let (named, room) =
            (MessageLabel { wire: WireState::Missing, ..label }, room_beyond_column());
        // The space after the arrowhead can be left out.
        if named.essential_width() - 1 <= room.width {
            return named.place(room);
        }
    }

    // A tag such as "next" may extend into the next column too.
    let placed = label.place(if label.tag().is_empty() { spot.area } else { room_beyond_column() });

    // On a page, a label that has a wire to itself drops what the wire shows. A user who picks
    // messages looks for them by name, so their labels never change.
    let is_alone = !others.into_iter().any(|other| {
        other.message.column.area == column.area && !other.message.view().is_just_delivered()
    });
    let has_plain_wire =
        Wire::new(spot, placed.area).is_some_and(|wire| wire.passes_through(placed.area));
    if label.picture.mode.is_interactive() || !is_alone || !has_plain_wire {
        return placed;
    }
    let mut shorter = MessageLabel { wire: WireState::ShowsEnds, ..label }.place(placed.area);
    shorter.area.x = middle(column.area).saturating_sub(shorter.area.width / 2);
    shorter.area = shorter.area.clamp(placed.area);
    shorter
}
