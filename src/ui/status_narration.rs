//! The narration below the cluster: what happened last, and what happens next.

use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Rect};
use ratatui::text::{Line, Span};
use ratatui::widgets::{Clear, Widget};

use crate::app::{App, Intent, KeyHint, RunViewModel, StatusLine, StatusLineTopic};

use super::highlight::{highlight_ballots_and_leaders, highlight_notation};
use super::key_bar::single_hint_line;
use super::layout::ScreenLayout;
use super::text::{display_width, draw_lines, nth_row, truncate, wrap_with_hanging_indent};
use super::theme::{self, BOLD, DIM, PLAIN, VIOLATION};

const LABEL_WIDTH: u16 = "Last: ".len() as u16;
/// Maximum number of rows that an urgent line takes from the text panel.
const MAX_ROWS_FROM_TEXT: u16 = 3;

/// A status line, broken into rows.
struct WrappedStatusLine {
    kind: StatusLineTopic,
    /// The label of the first row, or an empty string.
    label: &'static str,
    rows: Vec<String>,
    text_width: u16,
}

/// Draws the narration in `layout.status`. An urgent line may extend below it.
pub(super) fn draw(app: &App, model: &RunViewModel<'_>, layout: &ScreenLayout, buf: &mut Buffer) {
    let mut area = layout.status.inner(Margin::new(1, 0));
    let lines = app.status_lines(Some(model));
    let lines: Vec<_> = lines
        .iter()
        .map(|line| WrappedStatusLine::new(model, line, area.width))
        .collect();
    let below = status_overflow_area(layout);
    let heights = allocate_status_rows(&lines, area.height, below.height);
    let lines = lines.into_iter().zip(heights);
    let rows: Vec<_> = lines
        .flat_map(|(line, height)| line.into_rows(model, height))
        .collect();

    let borrowed = (rows.len() as u16).saturating_sub(area.height);
    Clear.render(
        Rect {
            height: borrowed,
            ..below
        },
        buf,
    );
    area.height += borrowed;
    let bottom_row = rows.get(usize::from(area.height) - 1);
    let free_width = area
        .width
        .saturating_sub(bottom_row.map_or(0, Line::width) as u16);
    draw_lines(rows, area, buf);

    if app.overlay().is_none() && layout.text.is_empty() {
        let fits = |hint: &String| display_width(hint) + 2 <= free_width;
        if let Some(hint) = corner_hint_candidates(model, layout).into_iter().find(fits) {
            Line::from(Span::styled(hint, DIM))
                .right_aligned()
                .render(nth_row(area, area.height - 1), buf);
        }
    }
}

/// Returns the rows below the narration that an urgent line may cover: the top of the text panel,
/// or else everything above the last row of the key bar.
fn status_overflow_area(layout: &ScreenLayout) -> Rect {
    let y = layout.status.bottom();
    if layout.text.is_empty() {
        let height = layout.keys.bottom() - 1 - y;
        Rect {
            y,
            height,
            ..layout.keys
        }
    } else {
        let height = layout.text.height.min(MAX_ROWS_FROM_TEXT);
        Rect {
            height,
            ..layout.text
        }
    }
}

/// Draws the notice on a screen that has no narration.
pub(super) fn draw_notice(notice: Option<&str>, area: Rect, buf: &mut Buffer) {
    if let Some(notice) = notice {
        Clear.render(area, buf);
        Line::styled(truncate(notice, area.width.saturating_sub(2)), BOLD)
            .render(area.inner(Margin::new(1, 0)), buf);
    }
}

/// Returns the number of hidden stale messages, and the keys of a panel that has no side column,
/// in each wording from the longest to the shortest.
fn corner_hint_candidates(model: &RunViewModel<'_>, layout: &ScreenLayout) -> Vec<String> {
    let key = |hint: KeyHint| single_hint_line(&hint).to_string();
    if layout.bottom_panel.is_some() {
        let next = key(KeyHint::labeled(Intent::NextPanel, "next"));
        let close = key(KeyHint::labeled(Intent::Cancel, "close"));
        return vec![format!("{next}  {close}")];
    }
    let panel_key = match layout.side_column {
        None => format!("  {}", key(KeyHint::new(Intent::NextPanel))),
        Some(_) => String::new(),
    };
    let count = match model.hidden_stale_count() {
        0 => return vec![panel_key.trim_start().to_owned()],
        100.. => "99+".to_owned(),
        count => count.to_string(),
    };
    vec![
        format!("stale messages hidden: {count}{panel_key}"),
        format!("stale: {count}{panel_key}"),
    ]
}

/// Returns the number of rows allocated to each line.
///
/// Urgent lines have priority and may use `borrowable` rows beyond the `reserved` ones. Every other
/// line then gets one row, in order of importance, and long lines share the rest.
fn allocate_status_rows(lines: &[WrappedStatusLine], reserved: u16, borrowable: u16) -> Vec<u16> {
    let mut order: Vec<usize> = (0..lines.len()).collect();
    order.sort_by_key(|index| priority_rank(lines[*index].kind));
    let mut heights = vec![0; lines.len()];
    for max_ordinary_height in [1, u16::MAX] {
        for index in order.iter().copied() {
            let needed = lines[index].rows.len() as u16;
            let (wanted, limit) = if is_urgent(lines[index].kind) {
                (needed, reserved + borrowable)
            } else {
                (needed.min(max_ordinary_height), reserved)
            };
            let free = limit.saturating_sub(heights.iter().sum());
            heights[index] = wanted.min(heights[index] + free);
        }
    }
    heights
}

const fn is_urgent(kind: StatusLineTopic) -> bool {
    matches!(
        kind,
        StatusLineTopic::Notice | StatusLineTopic::Explanation | StatusLineTopic::Violation
    )
}

const fn priority_rank(kind: StatusLineTopic) -> u8 {
    match kind {
        StatusLineTopic::Notice => 0,
        StatusLineTopic::Explanation | StatusLineTopic::Violation => 1,
        StatusLineTopic::Last | StatusLineTopic::Chosen(_) => 2,
        StatusLineTopic::Note => 3,
        StatusLineTopic::Next => 4,
        StatusLineTopic::Reminder => 5,
    }
}

impl WrappedStatusLine {
    fn new(model: &RunViewModel<'_>, line: &StatusLine, width: u16) -> Self {
        let label = if model.is_interactive() {
            line.kind.label()
        } else {
            ""
        };
        let text_width = width.saturating_sub(label_width(label));
        let rows = wrap_with_hanging_indent(&line.text, text_width, "");
        Self {
            kind: line.kind,
            label,
            rows,
            text_width,
        }
    }

    /// Returns at most `height` styled rows.
    fn into_rows(mut self, model: &RunViewModel<'_>, height: u16) -> Vec<Line<'static>> {
        let Some(last) = usize::from(height).checked_sub(1) else {
            return Vec::new();
        };
        if self.rows.len() > height.into() {
            let rest = self.rows.split_off(last).join(" ");
            self.rows
                .push(truncate_at_sentence_end(&rest, self.text_width));
        }
        let labels = [self.label].into_iter().chain(std::iter::repeat(""));
        let width = usize::from(label_width(self.label));
        let rows = self.rows.iter().zip(labels).map(|(text, label)| {
            let mut row = Line::from(Span::styled(format!("{label:<width$}"), DIM));
            row.extend(style_status_text(model, self.kind, text));
            row
        });
        rows.collect()
    }
}

const fn label_width(label: &str) -> u16 {
    if label.is_empty() { 0 } else { LABEL_WIDTH }
}

pub(super) fn style_status_text(
    model: &RunViewModel<'_>,
    kind: StatusLineTopic,
    text: &str,
) -> Line<'static> {
    match kind {
        StatusLineTopic::Violation => Span::styled(text.to_owned(), VIOLATION).into(),
        StatusLineTopic::Chosen(command) => {
            Span::styled(text.to_owned(), theme::command_style(command)).into()
        }
        StatusLineTopic::Last => highlight_notation(model, text, BOLD),
        StatusLineTopic::Next | StatusLineTopic::Note | StatusLineTopic::Reminder => {
            highlight_notation(model, text, PLAIN)
        }
        StatusLineTopic::Notice => highlight_ballots_and_leaders(text, BOLD),
        StatusLineTopic::Explanation => highlight_ballots_and_leaders(text, PLAIN),
    }
}

/// Returns as many whole sentences of `text` as fit in `width`, truncating the first if none fits.
fn truncate_at_sentence_end(text: &str, width: u16) -> String {
    let prefixes = text.match_indices(". ").map(|(end, _)| &text[..=end]);
    let longest = prefixes
        .take_while(|prefix| display_width(prefix) <= width)
        .last();
    longest.map_or_else(|| truncate(text, width), str::to_owned)
}
