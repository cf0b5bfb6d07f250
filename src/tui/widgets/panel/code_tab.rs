//! The panel's Code tab: the lines of pseudocode that the last step ran, beside their values.

use itertools::Itertools;
use ratatui::text::{Line, Span};

use crate::engine::narration::pseudocode::{ExecutedLine, LineStatus, executed_lines};
use crate::engine::wording::truncate;
use crate::lesson::pseudocode_with_lesson_links;
use crate::tui::scene::RunView;
use crate::tui::widgets::highlight::highlight_notation;
use crate::tui::widgets::text::{
    display_width, heading_line, pad_to_width, wrap_with_hanging_indent,
};
use crate::tui::widgets::theme::{BOLD, DIM};

/// Separates a line of code from the values that it ran with: `if b > ballot_num │ yes: 0.0 > 0`.
pub(crate) const VALUE_SEPARATOR: &str = " │ ";
const MAX_VALUES_PER_LINE: usize = 8;
/// The extra indentation, in columns, of the continuation rows of a wrapped line.
const CONTINUATION_INDENT: usize = 4;

pub(super) fn executed_code_lines(run_view: &RunView<'_>, width: u16) -> Vec<Line<'static>> {
    let step = run_view.run.get_or_replay().last_step();
    let code = step.map_or_else(Vec::new, |step| {
        executed_lines(&run_view.view.with_colored_command_names(), step)
    });
    if code.is_empty() {
        return vec![Line::styled("This step ran no protocol code.", DIM)];
    }
    let column = value_column(&code);
    code.iter().flat_map(|line| annotated_code_rows(line, column, width)).collect()
}

/// Returns the lines that just ran, followed by the pseudocode of every role.
pub(super) fn executed_then_full_code_lines(
    run_view: &RunView<'_>,
    width: u16,
) -> Vec<Line<'static>> {
    let mut lines = executed_code_lines(run_view, width);
    for line in pseudocode_with_lesson_links(&run_view.world().context().options) {
        // Every line of code links to a lesson's page, so a line without a link is a heading.
        let is_heading = line.page.is_none();
        if is_heading {
            lines.extend([Line::default(), heading_line(line.text, width)]);
        } else {
            lines.push(Line::from(line.text));
        }
    }
    lines
}

/// Returns the column at which values are aligned: the end of the longest line that has values.
fn value_column(code: &[ExecutedLine]) -> u16 {
    let with_values = code.iter().filter(|line| !line.annotations.is_empty());
    with_values.map(|line| display_width(line.text)).max().unwrap_or(0)
}

fn continuation_indent(line: &ExecutedLine) -> String {
    " ".repeat(line.text.len() - line.text.trim_start().len() + CONTINUATION_INDENT)
}

/// Returns the rows of `line` without its values. Code that didn't run is dimmed.
pub(crate) fn code_rows(line: &ExecutedLine, width: u16) -> Vec<Line<'static>> {
    let indent = continuation_indent(line);
    let rows =
        wrap_with_hanging_indent(&with_no_break_spaces_in_brackets(line.text), width, &indent);
    let mut is_past_condition = false;
    let styled = |row: String| match line.status {
        LineStatus::ConditionFalse if is_past_condition => Line::from(Span::styled(row, DIM)),
        LineStatus::ConditionFalse => {
            let (condition, body) =
                row.split_at(row.find(':').map_or(row.len(), |colon| colon + 1));
            is_past_condition = condition.ends_with(':');
            Line::from_iter([Span::raw(condition.to_owned()), Span::styled(body.to_owned(), DIM)])
        }
        LineStatus::Skipped => Span::styled(row, DIM).into(),
        LineStatus::Ran | LineStatus::Pending if line.is_header => Span::styled(row, BOLD).into(),
        LineStatus::Ran | LineStatus::Pending => Line::from(row),
    };
    rows.into_iter().map(styled).collect()
}

/// Returns the rows of `line`, followed by its values. The values start at `column` if they fit
/// there. The second choice is right after the code, and the last resort is a new row.
fn annotated_code_rows(line: &ExecutedLine, column: u16, width: u16) -> Vec<Line<'static>> {
    let (mut rows, indent) = (code_rows(line, width), continuation_indent(line));
    let values = line.annotations.iter().take(MAX_VALUES_PER_LINE).join("; ");
    if values.is_empty() {
        return rows;
    }
    let values_width = display_width(VALUE_SEPARATOR).saturating_add(display_width(&values));
    let inline_column = [column, display_width(line.text)]
        .into_iter()
        .find(|column| column.saturating_add(values_width) <= width);
    let column = inline_column.unwrap_or(display_width(&indent) - display_width(VALUE_SEPARATOR));
    rows.extend(inline_column.is_none().then(Line::default));
    let values = truncate(&values, width.saturating_sub(column + display_width(VALUE_SEPARATOR)));
    if let Some(row) = rows.last_mut() {
        pad_to_width(row, column);
        row.push_span(Span::styled(VALUE_SEPARATOR, DIM));
        row.extend(highlight_notation(&values, DIM));
    }
    rows
}

/// Keeps a tuple such as `⟨b, s, c⟩` from being wrapped.
pub(crate) fn with_no_break_spaces_in_brackets(code: &str) -> String {
    let mut depth = 0;
    let chars = code.chars().map(|char| {
        depth += i32::from("(⟨{[".contains(char)) - i32::from(")⟩}]".contains(char));
        if char == ' ' && depth > 0 { '\u{a0}' } else { char }
    });
    chars.collect()
}
