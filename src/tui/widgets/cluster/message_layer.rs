//! Draws the messages in each [lane](super#glossary), as [labels, dots and
//! wires](crate::tui::scene::picture).
//!
//! **A message's importance decides whether it gets a label and a wire, and the positions of the
//! boxes decide where those go.** The scene has already folded distracting messages into dots,
//! regardless of the screen's size. The remaining work has four stages:
//!
//! 1. [`lane`](super::lane) gives each message a column and a hub.
//! 2. [`claims`](super::claims) adds labels and wires one at a time, the most important first. It
//!    runs stage 3 after each addition, and keeps the addition if everything still fits.
//! 3. [`arrangement`](super::arrangement) finds a place for each of those labels and wires.
//! 4. This module builds the text that fits in each spot, and draws the lane.
//!
//! [`delivered`] explains how the delivered label passes through these stages, and
//! [`animation`](super::animation) moves the labels along their wires.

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

/// Builds the text for the dots in `spot`, and returns it with its area. The dots are aligned left,
/// unless they are held at a wall on the right.
fn place_dots<'a>(spot: &DotSpot<'a>, labels: &[LabelSpot<'_>]) -> (DotRow<'a>, Rect) {
    let DotSpot { dots, area } = spot;
    // Leave out words such as "held" near the label of a lost message, because "lost held" would
    // read as one phrase.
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

/// Indents `spot` to center the `labels` in its column as one block, with their digits lined up.
/// Tags are ignored, because a label would otherwise shift when it gets the tag "next".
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

/// Builds the text of the waiting label in `spot`, which is one of the lane's `spots`.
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

    // In a task, name the receiver if this label has no wire but other waiting labels do. The
    // student needs to know where the message is going, and the label's position alone doesn't show
    // that. The label may extend into the next column to fit the name.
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

    // On a page, if the label is alone in its column and has a wire, omit the sender, the receiver
    // and the arrowhead. The wire already shows all three. Keep them in a task or in free play,
    // where the user looks for messages by their text.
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
