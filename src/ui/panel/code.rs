//! The Code tab: the pseudocode that the last step executed, annotated with variable values.

use ratatui::text::{Line, Span};

use crate::app::RunViewModel;
use crate::lesson::pseudocode_with_lesson_links;
use crate::narration::pseudocode::{ExecutedLine, executed_lines};
use crate::ui::highlight::highlight_notation;
use crate::ui::text::{
    display_width, heading_line, pad_to_width, truncate, wrap_with_hanging_indent,
};
use crate::ui::theme::{BOLD, DIM, PLAIN};

/// Column at which values start, if they fit beside the code.
const VALUE_COLUMN: u16 = 44;
const MIN_VALUE_WIDTH: u16 = 14;
const MAX_VALUES: usize = 8;
const CONTINUATION_INDENT: &str = "      ";

pub(super) fn executed_code_lines(model: &RunViewModel<'_>, width: u16) -> Vec<Line<'static>> {
    let step = model.run.last_step();
    let code = step.map_or_else(Vec::new, |step| executed_lines(model.view, step));
    if code.is_empty() {
        return vec![Line::styled("This step ran no protocol code.", DIM)];
    }
    code.iter()
        .flat_map(|line| annotated_code_rows(model, line, width))
        .collect()
}

/// Returns the lines that just ran, followed by the pseudocode of every role.
pub(super) fn executed_then_full_code_lines(
    model: &RunViewModel<'_>,
    width: u16,
) -> Vec<Line<'static>> {
    let mut lines = executed_code_lines(model, width);
    for line in pseudocode_with_lesson_links(&model.world().context().options) {
        match line.page {
            Some(_) => lines.push(Line::from(line.text)),
            None => lines.extend([Line::default(), heading_line(line.text, width)]),
        }
    }
    lines
}

/// Returns the line with its values beside it, or below it if there is no room.
fn annotated_code_rows(
    model: &RunViewModel<'_>,
    line: &ExecutedLine,
    width: u16,
) -> Vec<Line<'static>> {
    let style = if line.is_header { BOLD } else { PLAIN };
    let rows = wrap_with_hanging_indent(line.text, width, CONTINUATION_INDENT).into_iter();
    let mut rows: Vec<Line<'static>> = rows.map(|row| Span::styled(row, style).into()).collect();
    let values: Vec<String> = line
        .annotations
        .iter()
        .take(MAX_VALUES)
        .map(ToString::to_string)
        .collect();
    if values.is_empty() {
        return rows;
    }
    let mut column = VALUE_COLUMN.max(display_width(line.text) + 1);
    if column + MIN_VALUE_WIDTH > width {
        column = display_width(CONTINUATION_INDENT);
        rows.push(Line::default());
    }
    let values = truncate(&values.join("; "), width.saturating_sub(column));
    if let Some(row) = rows.last_mut() {
        pad_to_width(row, column);
        row.extend(highlight_notation(model, &values, DIM));
    }
    rows
}
