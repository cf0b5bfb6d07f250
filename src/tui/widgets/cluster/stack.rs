//! Gives rows to a *stack*: the messages that wait next to one process's box, in one column of a
//! lane (the gap between two rows of boxes).
//!
//! ```text
//!   4▾ L1 p1a(0.1)              a label
//!   1▾ L0 p2a(⟨0.0, 1, A⟩)      a label
//!   7● +●●                      dots, for the messages that got no row
//! ╭ Acceptor A0 ───────────╮
//! ```
//!
//! The run assigns some messages a digit (the key that delivers them) and a row, so that their
//! labels stay put from step to step. The other labels get the remaining rows. If there are too few
//! rows, the messages that stand out least (see [`Prominence`]) become dots.

use itertools::Itertools;
use ratatui::layout::Constraint::Fill;
use ratatui::layout::{Layout, Margin, Rect};
use rustc_hash::FxHashMap;

use super::dots::{DotFormat, DotRow, Dots};
use super::labels::{Direction, MessageLabel};
use super::lane_column::LaneColumn;
use super::layout::ClusterLayout;
use super::router::middle;
use crate::tui::scene::picture::{MessageView, Prominence};

const MIN_WIDTH_FOR_DOTS_BESIDE_LABEL: u16 = 19;
/// The blank columns between a label and the dots in its row.
const DOT_GAP: u16 = 1;

/// A label that has a column, but no row yet.
#[derive(Clone, Copy)]
pub(super) struct LabelInColumn<'a> {
    pub(super) label: MessageLabel<'a>,
    pub(super) column: LaneColumn,
    /// The rank of its message by age, from 0 for the oldest.
    age_rank: usize,
}

/// A label that has a row.
#[derive(Clone, Copy)]
pub(super) struct LabelSpot<'a> {
    pub(super) label: MessageLabel<'a>,
    pub(super) column: LaneColumn,
    /// The part of the row that is set aside for the label, whose text starts at its left edge.
    pub(super) area: Rect,
}

/// Dots that have a place.
pub(super) struct DotSpot<'a> {
    pub(super) row: DotRow<'a>,
    pub(super) area: Rect,
    /// The same dots with words, the longest first. Words get only the room that the wires leave.
    longer_rows: Vec<DotRow<'a>>,
}

/// The labels and the dots of one column.
#[derive(Default)]
pub(super) struct Stack<'a> {
    pub(super) spots: Vec<LabelSpot<'a>>,
    pub(super) dots: Option<DotSpot<'a>>,
    /// The dots of a column that has no row left at all.
    pub(super) dots_without_row: Dots<'a>,
}

impl<'a> LabelInColumn<'a> {
    /// Returns all labels. A message is left out if neither its sender nor its receiver has a box.
    pub(super) fn all(layout: &ClusterLayout<'a>) -> impl Iterator<Item = Self> {
        // Hundreds of messages may wait on one link, so its column is cached.
        let mut columns = FxHashMap::default();
        let messages = layout.picture.messages.iter().filter(|message| message.has_own_label());
        messages.enumerate().filter_map(move |(age_rank, message)| {
            let cached_column =
                columns.entry((message.envelope.from, message.envelope.to, message.state));
            let column = (*cached_column.or_insert_with(|| LaneColumn::of(layout, message)))?;
            let label = MessageLabel {
                message,
                anchor: column.process,
                direction: column.direction_of(message.envelope),
                picture: layout.picture,
                relies_on_wire: false,
            };
            Some(Self { label, column, age_rank })
        })
    }

    pub(super) const fn at(self, area: Rect) -> LabelSpot<'a> {
        LabelSpot { label: self.label, column: self.column, area }
    }
}

impl<'a> LabelSpot<'a> {
    /// Puts `dots` at the end of the spot, in the room that the label can spare.
    pub(super) fn share_row_with(
        &mut self,
        dots: &Dots<'a>,
        longest_format: DotFormat,
    ) -> DotSpot<'a> {
        // A blank column keeps the dots from seeming to belong to the next label.
        let needed = self.label.compact_width() + 2 * DOT_GAP;
        let row = dots.format_to_fit(longest_format, self.area.width.saturating_sub(needed));
        let has_margin =
            self.label.essential_width() + row.width() + 2 * DOT_GAP <= self.area.width;
        let end = self.area.right()
            - u16::from(has_margin && !dots.is_any_held_at_wall(Direction::Right));
        let x = end.saturating_sub(row.width()).max(self.area.x);
        let area = Rect::new(x, self.area.y, end - x, 1);
        self.area.width = (x - self.area.x).saturating_sub(DOT_GAP);
        DotSpot { row, area, longer_rows: Vec::new() }
    }
}

impl<'a> DotSpot<'a> {
    /// Places `dots` in a `free_row`: at its start or, if a wall on the right holds them, at its end.
    fn in_own_row(dots: &Dots<'a>, longest_format: DotFormat, free_row: Rect) -> Self {
        if dots.is_any_held_at_wall(Direction::Right) {
            let row = dots.format_to_fit(longest_format, free_row.width);
            let width = row.width().min(free_row.width);
            let area = Rect { x: free_row.right() - width, width, ..free_row };
            return Self { row, area, longer_rows: Vec::new() };
        }
        let row = dots.format_to_fit(DotFormat::WithoutWords, free_row.width);
        let area = Rect { width: row.width().min(free_row.width), ..free_row };
        let mut longer_rows = dots.wordings(longest_format);
        longer_rows.retain(|row| row.width() <= free_row.width);
        Self { row, area, longer_rows }
    }

    /// Adds as many words as fit, with a blank column before the first of the `obstacles`.
    pub(super) fn add_words(&mut self, obstacles: &[Rect]) {
        let fits = |row: &DotRow<'_>| {
            let with_gap = Rect { width: row.width() + DOT_GAP, ..self.area };
            !obstacles.iter().any(|obstacle| obstacle.intersects(with_gap))
        };
        if let Some(row) = std::mem::take(&mut self.longer_rows).into_iter().find(fits) {
            self.area.width = row.width();
            self.row = row;
        }
    }
}

impl<'a> Stack<'a> {
    /// Lays out the `waiting` messages of one column, in the rows that don't touch `reserved`.
    pub(super) fn new(
        mut waiting: Vec<LabelInColumn<'a>>,
        reserved: Rect,
        has_rows_to_spare: bool,
    ) -> Self {
        let Some(column) = waiting.first().map(|entry| entry.column) else {
            return Self::default();
        };
        let rows = column.rows_in_filling_order();
        let assigned_row = |entry: &LabelInColumn<'_>| {
            let message = entry.label.message;
            // In a crowded lane, most messages are dots. Ignore the assigned rows there, to leave
            // the dots room.
            let row = message.assigned_row.filter(|_| has_rows_to_spare || !message.is_in_crowd)?;
            rows.get(usize::from(row))
        };
        let mut free_rows = rows.clone();
        free_rows.retain(|row| !row.outer(Margin::new(1, 0)).intersects(reserved));
        if let [row] = free_rows[..]
            && let Some(spots) = pair_in_one_row(&waiting, row)
        {
            return Self { spots, ..Self::default() };
        }

        waiting.sort_by_key(|entry| {
            let MessageView { prominence, digit, .. } = *entry.label.message;
            (prominence, assigned_row(entry).is_none(), digit.is_none())
        });
        let may_get_label = |entry: &LabelInColumn<'_>| {
            has_rows_to_spare || entry.label.message.prominence < Prominence::PreferablyDot
        };
        let mut label_count = waiting.partition_point(may_get_label).min(free_rows.len());
        let is_narrow = column.label_area().width < MIN_WIDTH_FOR_DOTS_BESIDE_LABEL;
        let dots_need_a_row = is_narrow
            && label_count == free_rows.len()
            && (2..waiting.len()).contains(&label_count);
        if dots_need_a_row {
            label_count -= 1;
        }
        let dots = Dots::new(waiting.drain(label_count..).map(|entry| entry.label).collect());

        // Labels whose assigned row is free are placed first, and then the others by age.
        waiting.sort_by_key(|entry| {
            let has_row = assigned_row(entry).is_some_and(|row| free_rows.contains(row));
            (!has_row, entry.age_rank)
        });
        let mut stack = Self::default();
        for entry in waiting {
            let index = free_rows.iter().position(|row| Some(row) == assigned_row(&entry));
            // The dots go next to the box. Put a "lost" label far from them, so that they don't
            // seem lost too.
            let avoids_dots = entry.label.message.is_just_lost() && !dots.is_empty();
            let fallback = if avoids_dots { free_rows.len() - 1 } else { 0 };
            stack.spots.push(entry.at(free_rows.remove(index.unwrap_or(fallback))));
        }
        if !dots.is_empty() {
            let mut dot_rows = column.rows();
            // Above two labels, folded messages would block the only row in which wires can turn.
            if !is_narrow && label_count > 1 && stack.spots[0].label.message.is_in_crowd {
                dot_rows.pop();
            }
            stack.add_dots(dots, dot_rows.into_iter().find(|row| free_rows.contains(row)));
        }
        stack.center_labels(middle(column.area));
        stack
    }

    /// Centers the labels on `center` as a block, so that their digits line up. Tags don't count, or
    /// a label would shift when it becomes the next one.
    fn center_labels(&mut self, center: u16) {
        let centered_x = |spot: &LabelSpot<'_>| {
            let width = spot.label.width_without_tag(spot.area.width);
            center.saturating_sub(width / 2).min(spot.area.right() - width)
        };
        let block_x = self.spots.iter().map(centered_x).min().unwrap_or_default();
        for spot in &mut self.spots {
            let indent = block_x.saturating_sub(spot.area.x);
            spot.area.x += indent;
            spot.area.width -= indent;
        }
    }

    /// Puts `dots` in `free_row`, or else beside the label that can spare the most room.
    fn add_dots(&mut self, dots: Dots<'a>, free_row: Option<Rect>) {
        if let Some(row) = free_row {
            self.dots = Some(DotSpot::in_own_row(&dots, self.longest_format_in(row), row));
            return;
        }
        let claim_to_room = |spot: &&LabelSpot<'_>| {
            (spot.label.is_highlighted(), spot.label.message.is_next, spot.label.compact_width())
        };
        let Some(index) = self.spots.iter().position_min_by_key(claim_to_room) else {
            self.dots_without_row = dots;
            return;
        };
        let longest_format = self.longest_format_in(self.spots[index].area);
        self.dots = Some(self.spots[index].share_row_with(&dots, longest_format));
    }

    /// Returns the longest format for dots in `row`. Near a lost message, they omit the word
    /// "held", because "lost held" would read as one phrase.
    fn longest_format_in(&self, row: Rect) -> DotFormat {
        let mut nearby = self.spots.iter().filter(|spot| spot.area.y.abs_diff(row.y) <= 1);
        if nearby.any(|spot| spot.label.message.is_just_lost()) {
            DotFormat::WithoutWords
        } else {
            DotFormat::WithWords
        }
    }
}

/// Returns the two `waiting` messages side by side, if there are no others and both fit in `row`.
fn pair_in_one_row<'a>(waiting: &[LabelInColumn<'a>], row: Rect) -> Option<Vec<LabelSpot<'a>>> {
    let pair: [LabelInColumn<'a>; 2] = waiting.try_into().ok()?;
    let widths = pair.map(|entry| entry.label.essential_width());
    let areas: [Rect; 2] = Layout::horizontal(widths.map(Fill)).spacing(1).areas(row);
    let spots = pair.into_iter().zip(areas).map(|(entry, area)| entry.at(area)).collect_vec();
    let is_spelled_out = |spot: &LabelSpot<'_>| {
        spot.label.essential_width() <= spot.area.width
            && spot.label.message.prominence != Prominence::PreferablyDot
    };
    spots.iter().all(is_spelled_out).then_some(spots)
}
