//! Gives rows to a *stack*: the messages that wait in one column of a lane, next to one box.
//!
//! ```text
//!   4▾ L1 p1a(0.1)              a label
//!   1▾ L0 p2a(⟨0.0, 1, A⟩)      a label
//!   7● +●●                      dots, for the messages that got no row
//! ╭ Acceptor A0 ───────────╮
//! ```
//!
//! A label's digit (the key that delivers it) and its *own row* follow from the run, not from the
//! screen, so a label stays put while it waits. Labels that have no row of their own get the rows
//! that are left. Where the rows run out, [`Prominence`] decides which labels are written.

use itertools::Itertools;
use ratatui::layout::Constraint::Fill;
use ratatui::layout::{Layout, Margin, Rect};
use rustc_hash::FxHashMap;

use super::dots::{DotFormat, DotRow, Dots};
use super::labels::{Direction, MessageLabel};
use super::lane_column::LaneColumn;
use super::layout::ClusterLayout;
use crate::tui::scene::picture::{MessageView, Prominence};

/// In a narrower column, dots can't share a row with a label.
const MIN_SHARED_WIDTH: u16 = 19;
/// The blank columns between a label and the dots in its row.
const DOT_GAP: u16 = 1;

/// A label in its cell of a lane.
#[derive(Clone, Copy)]
pub(super) struct LabelCell<'a> {
    pub(super) label: MessageLabel<'a>,
    pub(super) column: LaneColumn,
    pub(super) area: Rect,
    /// The rank of its message by age, from 0 for the oldest.
    order: usize,
}

/// The labels and the dots of one column.
#[derive(Default)]
pub(super) struct Stack<'a> {
    pub(super) cells: Vec<LabelCell<'a>>,
    pub(super) dots: Option<(DotRow<'a>, Rect)>,
    /// The dots of a column that has no row left at all.
    pub(super) displaced: Dots<'a>,
}

impl<'a> LabelCell<'a> {
    /// Returns a cell for each label. Until it gets a row, a cell covers its whole column. A
    /// message is left out if neither its sender nor its receiver has a box.
    pub(super) fn all(layout: &ClusterLayout<'a>) -> impl Iterator<Item = Self> {
        // Hundreds of messages may wait on one link, so its column is cached.
        let mut columns = FxHashMap::default();
        let messages = layout.picture.messages.iter().filter(|message| message.has_label());
        messages.enumerate().filter_map(move |(order, message)| {
            let link = columns.entry((message.envelope.from, message.envelope.to, message.state));
            let column = (*link.or_insert_with(|| LaneColumn::of(layout, message)))?;
            let label = MessageLabel {
                message,
                anchor: column.process,
                direction: column.direction_of(message.envelope),
                picture: layout.picture,
                wire: None,
            };
            let area = column.label_area();
            Some(Self { label, column, area, order })
        })
    }

    /// Puts `dots` at the end of the cell, in the room that the label can spare.
    pub(super) fn share_row_with(
        &mut self,
        dots: &Dots<'a>,
        longest: DotFormat,
    ) -> (DotRow<'a>, Rect) {
        // A blank column keeps the dots from seeming to belong to the next label.
        let needed = self.label.compact_width() + 2 * DOT_GAP;
        let row = dots.format_to_fit(longest, self.area.width.saturating_sub(needed));
        let has_margin = self.label.min_width() + row.width() + 2 * DOT_GAP <= self.area.width;
        let end = self.area.right() - u16::from(has_margin && !dots.touches_wall(Direction::Right));
        let x = end.saturating_sub(row.width()).max(self.area.x);
        let area = Rect::new(x, self.area.y, end - x, 1);
        self.area.width = (x - self.area.x).saturating_sub(DOT_GAP);
        (row, area)
    }
}

impl<'a> Stack<'a> {
    /// Lays out the `waiting` messages of one column, in the rows that don't touch `reserved`.
    pub(super) fn new(mut waiting: Vec<LabelCell<'a>>, reserved: Rect, is_spacious: bool) -> Self {
        let Some(column) = waiting.first().map(|cell| cell.column) else {
            return Self::default();
        };
        let rows = column.rows_in_filling_order();
        let own_row = |cell: &LabelCell<'_>| {
            let message = cell.label.message;
            // Where most messages are dots, a label gives up its own row to make way for them.
            let row = message.row.filter(|_| is_spacious || !message.is_in_crowd)?;
            rows.get(usize::from(row))
        };
        let mut free = rows.clone();
        free.retain(|row| !row.outer(Margin::new(1, 0)).intersects(reserved));
        if let [row] = free[..]
            && let Some(cells) = pair_in_one_row(&waiting, row)
        {
            return Self { cells, ..Self::default() };
        }

        waiting.sort_by_key(|cell| {
            let MessageView { prominence, digit, .. } = *cell.label.message;
            (prominence, own_row(cell).is_none(), digit.is_none())
        });
        let is_written =
            |cell: &LabelCell<'_>| is_spacious || cell.label.message.prominence < Prominence::Minor;
        let mut label_count = waiting.partition_point(is_written).min(free.len());
        let is_narrow = column.label_area().width < MIN_SHARED_WIDTH;
        let dots_need_a_row =
            is_narrow && label_count == free.len() && (2..waiting.len()).contains(&label_count);
        if dots_need_a_row {
            label_count -= 1;
        }
        let dots = Dots::new(waiting.drain(label_count..).map(|cell| cell.label).collect());

        // Labels whose own row is free are placed first, and then the others by age.
        waiting.sort_by_key(|cell| {
            let has_row = own_row(cell).is_some_and(|row| free.contains(row));
            (!has_row, cell.order)
        });
        for cell in &mut waiting {
            let index = free.iter().position(|row| Some(row) == own_row(cell));
            // The dots go next to the box. Keep a "lost" label away, or they would seem lost too.
            let avoids_dots = cell.label.message.is_just_lost() && !dots.is_empty();
            cell.area = free.remove(index.unwrap_or(if avoids_dots { free.len() - 1 } else { 0 }));
        }

        let mut stack = Self { cells: waiting, ..Self::default() };
        if !dots.is_empty() {
            let nearest_row = column.rows().into_iter().find(|row| free.contains(row));
            stack.add_dots(dots, nearest_row);
        }
        stack
    }

    /// Puts `dots` in `free_row`, or else beside the label that can spare the most room.
    fn add_dots(&mut self, dots: Dots<'a>, free_row: Option<Rect>) {
        if let Some(mut area) = free_row {
            let row = dots.format_to_fit(self.longest_format_in(area), area.width);
            let width = row.width().min(area.width);
            if dots.touches_wall(Direction::Right) {
                area.x = area.right() - width;
            }
            self.dots = Some((row, Rect { width, ..area }));
            return;
        }
        let need =
            |cell: &&LabelCell<'_>| (cell.label.is_highlighted(), cell.label.compact_width());
        let Some(index) = self.cells.iter().position_min_by_key(need) else {
            self.displaced = dots;
            return;
        };
        let longest = self.longest_format_in(self.cells[index].area);
        self.dots = Some(self.cells[index].share_row_with(&dots, longest));
    }

    /// Returns the longest format for dots in `row`. Near a lost message, they omit the word
    /// "held", because "lost held" would read as one phrase.
    fn longest_format_in(&self, row: Rect) -> DotFormat {
        let mut nearby = self.cells.iter().filter(|cell| cell.area.y.abs_diff(row.y) <= 1);
        if nearby.any(|cell| cell.label.message.is_just_lost()) {
            DotFormat::Digits
        } else {
            DotFormat::Words
        }
    }
}

/// Returns the two `waiting` messages side by side, if there are no others and both fit in `row`.
fn pair_in_one_row<'a>(waiting: &[LabelCell<'a>], row: Rect) -> Option<Vec<LabelCell<'a>>> {
    let mut pair: [LabelCell<'a>; 2] = waiting.try_into().ok()?;
    let widths = pair.map(|cell| cell.label.min_width());
    let areas: [Rect; 2] = Layout::horizontal(widths.map(Fill)).spacing(1).areas(row);
    for ((cell, width), area) in pair.iter_mut().zip(widths).zip(areas) {
        if area.width < width || cell.label.message.prominence == Prominence::Minor {
            return None;
        }
        cell.area = area;
    }
    Some(pair.into())
}
