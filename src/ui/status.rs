//! The narration below the cluster: what happened last, and what happens next.

use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Rect};
use ratatui::text::{Line, Span};
use ratatui::widgets::{Clear, Widget};

use crate::app::{App, Intent, KeyHint, RunViewModel, StatusKind, StatusLine};

use super::highlight::{highlight, highlight_prose};
use super::key_bar::hint_line;
use super::layout::ScreenLayout;
use super::text::{columns, nth_row, truncate};
use super::theme::{self, BOLD, DIM, PLAIN, VIOLATION};

const LABEL_WIDTH: u16 = "Last: ".len() as u16;

pub(super) fn draw(app: &App, model: &RunViewModel<'_>, layout: &ScreenLayout, buf: &mut Buffer) {
    let lines = app.status_lines(Some(model));
    let reserved = layout.status;
    // The answer to a key may borrow rows from the text panel, or the upper row of the key bar.
    let borrowed = match layout.text.height {
        0 => layout.keys.y - reserved.bottom() + layout.keys.height - 1,
        height => height.min(3),
    };
    let width = reserved.width.saturating_sub(2);
    let shows_labels = model.is_interactive();
    let rows = allot_rows(&lines, width, shows_labels, reserved.height, borrowed);

    let height: u16 = rows.iter().sum();
    if height > reserved.height {
        let full_width = if layout.text.is_empty() {
            layout.keys.width
        } else {
            reserved.width
        };
        Clear.render(
            Rect::new(
                reserved.x,
                reserved.bottom(),
                full_width,
                height - reserved.height,
            ),
            buf,
        );
    }
    let area = Rect {
        height: height.max(reserved.height),
        ..reserved
    }
    .inner(Margin::new(1, 0));
    let mut last_width = 0;
    let wrapped = lines
        .iter()
        .zip(rows)
        .flat_map(|(line, rows)| format_line(model, line, width, shows_labels, rows));
    for (line, row) in wrapped.zip(area.rows()) {
        last_width = if row.bottom() == area.bottom() {
            line.width() as u16
        } else {
            0
        };
        line.render(row, buf);
    }
    if app.overlay().is_none() && layout.text.is_empty() {
        let fits = |hint: &String| last_width + columns(hint) + 2 <= area.width;
        if let Some(hint) = corner_hints(model, layout).into_iter().find(fits) {
            Line::from(Span::styled(hint, DIM))
                .right_aligned()
                .render(nth_row(area, area.height - 1), buf);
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
fn corner_hints(model: &RunViewModel<'_>, layout: &ScreenLayout) -> Vec<String> {
    let key = |hint: KeyHint| hint_line(&hint).to_string();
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
/// Notices and explanations have priority and may use `borrowed` rows beyond the `reserved` ones.
/// Every other line then gets one row, in order of importance, and long lines share the rest.
fn allot_rows(
    lines: &[StatusLine],
    width: u16,
    shows_labels: bool,
    reserved: u16,
    borrowed: u16,
) -> Vec<u16> {
    let needed = |line: &StatusLine| wrap(line, width, shows_labels).len() as u16;
    let mut order: Vec<usize> = (0..lines.len()).collect();
    order.sort_by_key(|index| importance(lines[*index].kind));
    let mut rows = vec![0; lines.len()];
    for is_first_pass in [true, false] {
        for index in order.iter().copied() {
            let line = &lines[index];
            let is_urgent = matches!(
                line.kind,
                StatusKind::Notice | StatusKind::Explanation | StatusKind::Violation
            );
            let limit = reserved + if is_urgent { borrowed } else { 0 };
            let free = limit.saturating_sub(rows.iter().sum());
            let wanted = if is_first_pass && !is_urgent {
                1
            } else {
                needed(line)
            };
            rows[index] += wanted.saturating_sub(rows[index]).min(free);
        }
    }
    rows
}

const fn importance(kind: StatusKind) -> u8 {
    match kind {
        StatusKind::Notice => 0,
        StatusKind::Explanation | StatusKind::Violation => 1,
        StatusKind::Last | StatusKind::Chosen(_) => 2,
        StatusKind::Note => 3,
        StatusKind::Next => 4,
        StatusKind::Reminder => 5,
    }
}

fn text_width(line: &StatusLine, width: u16, shows_labels: bool) -> u16 {
    let has_label = shows_labels && !line.kind.label().is_empty();
    width.saturating_sub(if has_label { LABEL_WIDTH } else { 0 })
}

fn wrap(line: &StatusLine, width: u16, shows_labels: bool) -> Vec<String> {
    let rows = textwrap::wrap(
        &line.text,
        usize::from(text_width(line, width, shows_labels)).max(1),
    );
    rows.into_iter().map(String::from).collect()
}

/// Formats `line` in at most `max_rows` rows.
fn format_line(
    model: &RunViewModel<'_>,
    line: &StatusLine,
    width: u16,
    shows_labels: bool,
    max_rows: u16,
) -> Vec<Line<'static>> {
    let mut rows = wrap(line, width, shows_labels);
    let text_width = text_width(line, width, shows_labels);
    if rows.len() > max_rows.into() {
        let rest = rows
            .split_off(usize::from(max_rows).saturating_sub(1))
            .join(" ");
        rows.push(whole_sentences(&rest, text_width));
        rows.truncate(max_rows.into());
    }
    let label_width = usize::from(width - text_width);
    let labels = [line.kind.label()].into_iter().chain(std::iter::repeat(""));
    let rows = rows.into_iter().zip(labels).map(|(text, label)| {
        let mut row = Line::from(Span::styled(
            format!("{label:<label_width$.label_width$}"),
            DIM,
        ));
        row.extend(styled_text(model, line.kind, &text));
        row
    });
    rows.collect()
}

pub(super) fn styled_text(model: &RunViewModel<'_>, kind: StatusKind, text: &str) -> Line<'static> {
    match kind {
        StatusKind::Violation => Span::styled(text.to_owned(), VIOLATION).into(),
        StatusKind::Chosen(command) => {
            Span::styled(text.to_owned(), theme::command(command)).into()
        }
        StatusKind::Last => highlight(model, text, BOLD),
        StatusKind::Next | StatusKind::Note | StatusKind::Reminder => highlight(model, text, PLAIN),
        StatusKind::Notice => highlight_prose(text, BOLD),
        StatusKind::Explanation => highlight_prose(text, PLAIN),
    }
}

/// Returns as many whole sentences of `text` as fit in `width`, truncating the first if none fits.
fn whole_sentences(text: &str, width: u16) -> String {
    let prefixes = text.match_indices(". ").map(|(end, _)| &text[..=end]);
    let longest = prefixes
        .take_while(|prefix| columns(prefix) <= width)
        .last();
    longest.map_or_else(|| truncate(text, width), str::to_owned)
}
