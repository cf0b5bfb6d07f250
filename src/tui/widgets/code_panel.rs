//! Draws the pseudocode of a lesson's page as a debugger would.
//!
//! ```text
//! ┌ Code of A0 ────────────────── before: ballot_num = 0.1 ┐   the owner, and its variables
//! ▌ on p1a(b):                             │ b = 0.0       │   a bar: this line ran
//! │   if b > ballot_num: ballot_num := b   │ no: 0.0 < 0.1 │
//! └────────────────────────────────────────────────────────┘
//! ```
//!
//! If there is no room for the column of values, as on a phone, the values go below their line of
//! code.

use itertools::{Itertools, chain};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Block, Widget};

use super::highlight::highlight_notation;
use super::panel::code_tab::{VALUE_SEPARATOR, code_rows, with_no_break_spaces_in_brackets};
use super::text::{display_width, pad_to_width, wrap_line};
use super::theme::{BOLD, DIM, HEALTHY, PLAIN};
use super::voicing_marks::with_stand_ins;
use crate::engine::narration::pseudocode::{ExecutedLine, LineStatus, OwnerCode};

const BORDER_ROWS: u16 = 2;
/// The width of the border and the space at the left of each row.
const LEFT_MARGIN: u16 = 2;
const MIN_VALUE_COLUMN_WIDTH: u16 = 18;
/// The indentation of values that are drawn below their line of code.
const VALUE_INDENT: &str = "     ";

/// The pseudocode of one or more message handlers, laid out for a given width.
pub(super) struct CodePanel {
    frame: Block<'static>,
    /// Each row, and whether it belongs to a line that ran.
    rows: Vec<(Line<'static>, bool)>,
}

impl CodePanel {
    /// Lays out the first handler of `code`, and as many further handlers as fit in `max_height`
    /// rows.
    pub(super) fn new(code: &OwnerCode, width: u16, max_height: u16) -> Self {
        let mut handlers = code.lines.chunk_by(|_, next| !next.is_header);
        let mut line_count = handlers.next().map_or(0, <[_]>::len);
        let mut panel = Self::with_lines(code, &code.lines[..line_count], width);
        for handler in handlers {
            line_count += handler.len();
            let longer = Self::with_lines(code, &code.lines[..line_count], width);
            if longer.height() > max_height {
                break;
            }
            panel = longer;
        }
        panel
    }

    fn with_lines(code: &OwnerCode, lines: &[ExecutedLine], width: u16) -> Self {
        let inner_width = width.saturating_sub(LEFT_MARGIN + 1);
        let title = format!(" Code of {} ", code.owner);
        let mut frame =
            Block::bordered().border_style(DIM).title(highlight_notation(&title, BOLD.not_dim()));
        let mut rows = Vec::new();
        if let Some(variables) = &code.variables_before {
            let text = format!("before: {variables}");
            let padded = highlight_notation(&format!(" {text} "), PLAIN.not_dim());
            if usize::from(display_width(&title)) + padded.width() <= inner_width.into() {
                frame = frame.title(padded.right_aligned());
            } else {
                rows.extend(wrap_values(&text, inner_width).into_iter().map(|row| (row, false)));
            }
        }
        let code_width = lines.iter().map(|line| display_width(line.text)).max().unwrap_or(0);
        for line in lines {
            let has_run = line.status == LineStatus::Ran;
            rows.extend(
                rows_of(line, code_width, inner_width).into_iter().map(|row| (row, has_run)),
            );
        }
        Self { frame, rows }
    }

    pub(super) const fn height(&self) -> u16 {
        self.rows.len() as u16 + BORDER_ROWS
    }
}

impl Widget for CodePanel {
    fn render(self, area: Rect, buf: &mut Buffer) {
        let area = Rect { height: self.height().min(area.height), ..area };
        let inner = self.frame.inner(area);
        self.frame.render(area, buf);
        for ((mut line, has_run), row) in self.rows.into_iter().zip(inner.rows()) {
            line.spans.insert(0, Span::raw(" "));
            with_stand_ins(line).render(row, buf);
            if has_run {
                buf.set_string(area.x, row.y, "▌", HEALTHY.not_dim());
            }
        }
    }
}

/// Returns the rows that show `line` and its values in `width` columns. `code_width` is the width
/// of the panel's longest line of code, which determines where the column of values starts.
fn rows_of(line: &ExecutedLine, code_width: u16, width: u16) -> Vec<Line<'static>> {
    let code = code_rows(line, width);
    let room_after = |indent| width.saturating_sub(indent + display_width(VALUE_SEPARATOR));
    let values_in = |room| {
        line.annotations.iter().flat_map(move |values| wrap_values(&values.to_string(), room))
    };
    let join = |mut left: Line<'static>, values: Line<'static>| {
        left.push_span(Span::styled(VALUE_SEPARATOR, DIM));
        left.extend(values);
        left
    };
    if room_after(code_width) < MIN_VALUE_COLUMN_WIDTH {
        let values = values_in(room_after(display_width(VALUE_INDENT)));
        return chain(code, values.map(|values| join(VALUE_INDENT.into(), values))).collect();
    }
    let pairs = code.into_iter().zip_longest(values_in(room_after(code_width)));
    pairs
        .map(|pair| {
            let (mut code, values) = pair.or_default();
            pad_to_width(&mut code, code_width);
            join(code, values)
        })
        .collect()
}

/// Wraps `text`, keeping each `name = value` together if it fits in a row.
fn wrap_values(text: &str, width: u16) -> Vec<Line<'static>> {
    let text = with_no_break_spaces_in_brackets(text);
    let mut rows: Vec<String> = Vec::new();
    for item in text.split_inclusive(", ") {
        match rows.last_mut() {
            Some(row)
                if display_width(row).saturating_add(display_width(item.trim_end())) <= width =>
            {
                *row += item;
            }
            Some(_) | None => rows.push(item.to_owned()),
        }
    }
    let styled = |row: &String| highlight_notation(&row.trim_end().replace('\u{a0}', " "), BOLD);
    rows.iter().flat_map(|row| wrap_line(&styled(row), width.max(1))).collect()
}
