//! Places the labels and dots of one [stack](super#glossary) in the rows of its column. The wires
//! and the delivered label have already been placed.
//!
//! ```text
//!              ╭────────────
//!     1▾ L0 p2a(⟨0.0, 1, A⟩)    a label, on the branch of its wire
//!   7● +●●     ▼                dots, for the messages without a label
//! ╭ Acceptor A0 ───────────╮
//! ```
//!
//! The run assigns a row to some messages, so that their labels stay in place from step to step. A
//! label gets its assigned row if that row is free, and otherwise the first free row.

use itertools::{Itertools, chain};
use ratatui::layout::Constraint::Fill;
use ratatui::layout::{Layout, Position, Rect};

use super::channel::{Route, free_parts, middle, widen};
use super::dots::{DotFormat, Dots};
use super::labels::Direction;
use super::lane::LaneMessage;

/// The width that a column's labels lose if there are wires at both edges of the column.
const WIDTH_OF_EDGE_WIRES: u16 = 5;
/// The width of dots that are reduced to a count, such as `▿+9`.
const MIN_DOTS_WIDTH: u16 = 3;
/// The number of empty cells between a label and the dots in its row.
const DOT_GAP: u16 = 1;

/// A message that is a candidate for a label.
#[derive(Clone, Copy)]
pub(super) struct WantedLabel<'a> {
    pub(super) message: LaneMessage<'a>,
    /// The minimum width that the wires have to leave for the label.
    min_width: u16,
}

/// A label that has a place.
#[derive(Clone, Copy)]
pub(super) struct LabelSpot<'a> {
    pub(super) message: LaneMessage<'a>,
    /// The part of a row that is reserved for the label.
    pub(super) area: Rect,
    /// The route of the message's wire, or `None` if it has no wire.
    pub(super) route: Option<Route>,
}

/// Dots that have a place.
pub(super) struct DotSpot<'a> {
    pub(super) dots: Dots<'a>,
    /// The part of a row that is reserved for the dots.
    pub(super) area: Rect,
}

/// The parts of a lane that are placed before the stacks, and that the stacks have to avoid.
pub(super) struct Obstacles<'r> {
    pub(super) routes: &'r [Route],
    /// The label of the delivered message.
    pub(super) delivered: Option<Rect>,
}

/// The labels and the dots of one column.
pub(super) struct Stack<'a> {
    pub(super) labels: Vec<LabelSpot<'a>>,
    pub(super) dots: Vec<DotSpot<'a>>,
}

impl<'a> WantedLabel<'a> {
    pub(super) fn new(message: LaneMessage<'a>) -> Self {
        let (label, column_width) = (message.label, message.column.label_area().width);
        let complete_width = label.min_complete_width();
        // Outside free play, require room for the complete contents if the column is wide enough,
        // because a lesson's text may refer to the pvalues in a p1b.
        let min_width = if complete_width <= column_width && !label.picture.mode.is_free_play() {
            complete_width
        } else {
            // The space after the arrowhead can be left out too.
            let essential_width = label.essential_width().min(column_width).saturating_sub(1);
            complete_width
                .min(column_width.saturating_sub(WIDTH_OF_EDGE_WIRES))
                .max(essential_width)
        };
        Self { message, min_width: min_width.max(label.min_uncut_width().min(column_width)) }
    }
}

impl<'a> Stack<'a> {
    /// Places each of the `labels` on its route, and turns the rest of the column's `messages` into
    /// dots. Returns `None` if they don't all fit.
    pub(super) fn new(
        messages: &[LaneMessage<'a>],
        labels: &[(WantedLabel<'a>, Option<Route>)],
        obstacles: &Obstacles<'_>,
        is_lane_quiet: bool,
    ) -> Option<Self> {
        let has_label =
            |message: &LaneMessage<'_>| labels.iter().any(|(label, _)| label.message == *message);
        let unlabeled = messages.iter().filter(|message| !has_label(message));
        let dots = Dots::new(unlabeled.map(|message| message.label).collect());
        if dots.is_empty() {
            let spots = one_per_row(labels, obstacles).or_else(|| side_by_side(labels, obstacles));
            return Some(Self { labels: spots?, dots: Vec::new() });
        }
        let spots = one_per_row(labels, obstacles)?;
        let Some(area) = room_in_own_row(messages, &dots, &spots, obstacles) else {
            return Self::with_dots_beside_label(spots, dots.beside_label(), obstacles);
        };
        let column = messages[0].column.area;
        let row = Rect { y: area.y, height: 1, ..column };
        let has_delivered_label = obstacles.delivered.is_some_and(|label| label.intersects(row));
        let dots = if has_delivered_label { dots.beside_label() } else { dots };
        if is_lane_quiet && let Some(dots) = one_dot_per_half(&dots, area, column, obstacles) {
            return Some(Self { labels: spots, dots });
        }
        Some(Self { labels: spots, dots: vec![DotSpot { dots, area }] })
    }

    /// Puts `dots` at the end of a label's row. Picks the row with the shortest label, and avoids
    /// the highlighted or next label if possible.
    ///
    /// Returns `None` if there isn't room for both. However, a column's only label may be cut off
    /// if the lane has no wires.
    fn with_dots_beside_label(
        mut labels: Vec<LabelSpot<'a>>,
        dots: Dots<'a>,
        obstacles: &Obstacles<'_>,
    ) -> Option<Self> {
        let has_no_alternative = labels.len() == 1 && obstacles.routes.is_empty();
        let hosts = labels.iter_mut().filter(|spot| spot.width_past_wire() > MIN_DOTS_WIDTH);
        let host = hosts.min_by_key(|LabelSpot { message, .. }| {
            (message.label.is_highlighted(), message.view().is_next, message.label.compact_width())
        })?;
        let (label, row) = (host.message.label, host.area);
        let spare_width = row.width.saturating_sub(label.compact_width() + DOT_GAP);
        let spare_width = spare_width.min(host.width_past_wire() - DOT_GAP);
        let width = dots.format_to_fit(DotFormat::WithWords, spare_width).width().min(row.width);
        // Leave a space after the dots if possible, so that they don't seem to belong to the next
        // column's label.
        let has_margin = width < spare_width && !dots.is_any_held_at_wall(Direction::Right);
        let area = Rect { x: row.right() - width - u16::from(has_margin), width, ..row };
        host.area.width = (area.x - row.x).saturating_sub(DOT_GAP);
        let does_label_fit = has_no_alternative || label.fits(host.area.width);
        does_label_fit.then_some(Self { labels, dots: vec![DotSpot { dots, area }] })
    }
}

impl LabelSpot<'_> {
    /// Returns the number of cells at the end of the spot that its own wire doesn't use.
    fn width_past_wire(&self) -> u16 {
        let segments = self.route.iter().flat_map(Route::segments);
        let in_row =
            segments.filter(|segment| (segment.y..segment.bottom()).contains(&self.area.y));
        self.area.right().saturating_sub(in_row.map(Rect::right).fold(self.area.x, u16::max))
    }
}

/// Gives each label a row, or returns `None` if a label has no room. Labels that fit in their
/// assigned row are placed first, and then the others. Within each group, older messages go first.
fn one_per_row<'a>(
    labels: &[(WantedLabel<'a>, Option<Route>)],
    obstacles: &Obstacles<'_>,
) -> Option<Vec<LabelSpot<'a>>> {
    let choices = labels.iter().map(|&(label, route)| {
        let rows = label.message.column.rows_in_filling_order();
        // If other messages share the label's bus, keep the label out of the bus's row. A label in
        // that row would look like the source of those messages.
        let shared_bus = route.filter(|route| {
            let branches = obstacles.routes.iter().filter(|other| other.port == route.port);
            let labels_on_branch = labels.iter().filter(|(_, other)| *other == Some(*route));
            branches.count() > 1 || labels_on_branch.count() > 1
        });
        let is_off_bus = |room: &Rect| shared_bus.is_none_or(|route| route.bus_y != room.y);
        let rooms = rows
            .iter()
            .map(|row| obstacles.room_for(label, route, *row).filter(is_off_bus))
            .collect_vec();
        let assigned =
            label.message.view().assigned_row.and_then(|row| *rooms.get(usize::from(row))?);
        (label.message, route, assigned, rooms)
    });
    let choices =
        choices.sorted_by_key(|(message, _, assigned, _)| (assigned.is_none(), message.age_rank));
    let mut spots: Vec<LabelSpot<'a>> = Vec::new();
    for (message, route, assigned, rooms) in choices {
        let is_free = |room: &Rect| spots.iter().all(|spot| spot.area.y != room.y);
        let area = chain([assigned], rooms).flatten().find(is_free)?;
        spots.push(LabelSpot { message, area, route });
    }
    Some(spots)
}

/// Puts two short labels without wires in one row, the older one first.
fn side_by_side<'a>(
    labels: &[(WantedLabel<'a>, Option<Route>)],
    obstacles: &Obstacles<'_>,
) -> Option<Vec<LabelSpot<'a>>> {
    let &[(first, None), (second, None)] = labels else {
        return None;
    };
    let row = one_per_row(&labels[..1], obstacles)?.pop()?.area;
    let mut pair = [first.message, second.message];
    pair.sort_by_key(|message| message.age_rank);
    let widths = pair.map(|message| message.label.essential_width());
    let areas: [Rect; 2] = Layout::horizontal(widths.map(Fill)).spacing(1).areas(row);
    let spot = |index: usize| {
        let (message, area) = (pair[index], areas[index]);
        (widths[index] <= area.width).then_some(LabelSpot { message, area, route: None })
    };
    Some(vec![spot(0)?, spot(1)?])
}

/// Returns an area for `dots` in a row that has no label, as near the box as possible. The leftmost
/// area is preferred, unless a message is held at a wall on the right.
///
/// The search stops at the first row with a bus, because dots beyond a bus would seem to wait at
/// the hub.
fn room_in_own_row(
    messages: &[LaneMessage<'_>],
    dots: &Dots<'_>,
    labels: &[LabelSpot<'_>],
    obstacles: &Obstacles<'_>,
) -> Option<Rect> {
    let at_right_wall = messages.iter().find(|message| message.label.direction == Direction::Right);
    let column = at_right_wall.unwrap_or(&messages[0]).column;
    let buses = obstacles.routes.iter().map(|route| route.segments()[1]);
    let rows = column.rows().into_iter();
    let rows = rows.take_while(|row| !buses.clone().any(|bus| bus.intersects(*row)));
    let mut rooms = Vec::new();
    for row in rows.filter(|row| labels.iter().all(|spot| spot.area.y != row.y)) {
        let mut parts = obstacles.parts_for_dots(row);
        if at_right_wall.is_some() {
            parts.reverse();
        }
        rooms.extend(parts);
    }
    let first_with = |width| rooms.iter().copied().find(|room: &Rect| room.width >= width);
    let room_for_count = first_with(MIN_DOTS_WIDTH)?;
    Some(first_with(dots.width_without_words()).unwrap_or(room_for_count))
}

/// If `dots` stands for exactly two labels, splits the row of `room` at the middle of `column`, and
/// gives each label's dots one half. Returns `None` unless both halves have room for a description,
/// such as `L0 p1a`.
fn one_dot_per_half<'a>(
    dots: &Dots<'a>,
    room: Rect,
    column: Rect,
    obstacles: &Obstacles<'_>,
) -> Option<Vec<DotSpot<'a>>> {
    let row = Rect { width: column.right().saturating_sub(room.x), ..room };
    let center = widen(Rect { x: middle(column), width: 1, ..row });
    let halves =
        obstacles.parts_for_dots(row).into_iter().flat_map(|part| free_parts(part, [center]));
    let spots = dots.split_pair()?.into_iter().zip(halves.collect_array::<2>()?);
    spots.map(|(dots, area)| dots.named(area.width).map(|_| DotSpot { dots, area })).collect()
}

impl Obstacles<'_> {
    /// Returns a part of `row` that is wide enough for `label`, is clear of other wires, and
    /// touches the label's own `route` if it has one.
    fn room_for(&self, label: WantedLabel<'_>, route: Option<Route>, row: Rect) -> Option<Rect> {
        // Keep one cell between the label and other wires, because an adjacent wire would seem to
        // belong to the label. The branch of a delivered reply is an exception, because it is
        // dashed. But keep the gap even from that branch if this row has the label's own bus, since
        // the bus may cross the branch.
        let is_on_own_bus = route.is_some_and(|route| route.bus_y == row.y);
        let mut obstacles = Vec::from_iter(self.delivered.map(widen));
        for other in self.routes.iter().filter(|other| Some(**other) != route) {
            let [stem, bus, branch] = other.segments();
            let is_trail = self.delivered.is_some_and(|label| label.contains(other.port));
            obstacles.extend([
                widen(stem),
                widen(bus),
                if is_trail && !is_on_own_bus { branch } else { widen(branch) },
            ]);
        }
        let is_wide_enough = |part: &Rect| part.width >= label.min_width;
        let Some(route) = route else {
            return free_parts(row, obstacles).into_iter().find(is_wide_enough);
        };

        let [stem, _, branch] = route.segments();
        let junction = Position::new(route.foot.x, row.y);
        if !branch.contains(junction) || row.y == route.port.y {
            return None;
        }
        obstacles.push(widen(stem));
        if label.message.column.edges().contains(&route.foot.x) {
            obstacles.push(branch);
        }
        let mut parts = free_parts(row, obstacles).into_iter().filter(is_wide_enough);
        parts.find(|part| widen(*part).contains(junction))
    }

    /// Returns the parts of `row` that are at least one cell away from the wires and the delivered
    /// label. A wire at the column's left edge is outside `row`, so it doesn't shift the dots.
    fn parts_for_dots(&self, row: Rect) -> Vec<Rect> {
        let areas = chain(self.routes.iter().flat_map(Route::segments), self.delivered);
        free_parts(row, areas.filter(|area| area.intersects(row)).map(widen))
    }
}
