//! Text helpers: highlighting, truncation, Markdown and headings.

use std::time::Duration;

use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};
use ratatui::text::{Line, Span, Text};
use ratatui::widgets::{Paragraph, Widget, Wrap};
use unicode_width::{UnicodeWidthChar, UnicodeWidthStr};

use crate::app::RunViewModel;
use crate::protocol::{Ballot, CommandId, LeaderId};
use crate::syntax::{Emphasis, parse_markdown};

use super::theme::{self, BOLD, DIM, PLAIN};

/// Colors the commands, ballots and leaders that `text` mentions. The rest gets `style`.
pub(super) fn highlight(model: &RunViewModel<'_>, text: &str, style: Style) -> Line<'static> {
    Line::from(highlight_words(text, style, |word| {
        find_command(model, word)
    }))
}

/// Colors only ballots and leaders. In an author's prose, "A" may be an article.
pub(super) fn highlight_prose(text: &str, style: Style) -> Vec<Span<'static>> {
    highlight_words(text, style, |_| None)
}

fn highlight_words(
    text: &str,
    style: Style,
    find_command: impl Fn(&str) -> Option<CommandId>,
) -> Vec<Span<'static>> {
    // Reversed, a color would turn into a background. Dimmed, it would be unreadable.
    let allows_color = !style
        .add_modifier
        .intersects(Modifier::REVERSED | Modifier::DIM);
    let mut spans = Vec::new();
    let mut rest = text;
    while !rest.is_empty() {
        let (token, after) = rest.split_at(token_len(rest));
        // "1.0 s" is a duration, not a ballot.
        let is_duration = after.starts_with(" s") && token_len(&after[1..]) == 1;
        let leader = find_leader(token).filter(|_| !is_duration);
        let token_style = match (find_command(token), leader) {
            (Some(command), _) => theme::command(command),
            (_, Some(leader)) if allows_color => style.patch(theme::leader(leader)),
            _ => style,
        };
        spans.push(Span::styled(token.to_owned(), token_style));
        rest = after;
    }
    spans
}

/// Returns the length in bytes of the word, or of the gap between words, that `text` starts with.
fn token_len(text: &str) -> usize {
    let is_word = |symbol: char| symbol.is_alphanumeric() || "_#".contains(symbol);
    let starts_with_word = text.starts_with(is_word);
    let end = text.find(|symbol| is_word(symbol) != starts_with_word);
    let end = end.unwrap_or(text.len());
    // The dot of a ballot is part of the word.
    match text[end..].strip_prefix('.') {
        Some(rest)
            if starts_with_word && rest.starts_with(|digit: char| digit.is_ascii_digit()) =>
        {
            end + 1 + rest.find(|symbol| !is_word(symbol)).unwrap_or(rest.len())
        }
        _ => end,
    }
}

fn find_leader(word: &str) -> Option<LeaderId> {
    if let Ok(ballot) = word.parse::<Ballot>() {
        return Some(ballot.leader);
    }
    word.strip_prefix('L')?.parse().ok().map(LeaderId)
}

fn find_command(model: &RunViewModel<'_>, word: &str) -> Option<CommandId> {
    let labels = &model.view.command_labels;
    if let Some(index) = labels.iter().position(|label| label == word) {
        return Some(CommandId(index as u16));
    }
    let command: CommandId = word.parse().ok()?;
    let exists = model.world().context().command(command).is_some();
    (exists && model.view.command_name(command) == word).then_some(command)
}

/// Formats a duration as `0.7 s`.
pub(super) fn format_seconds(duration: Duration) -> String {
    format!("{:.1} s", duration.as_secs_f64())
}

/// Returns the width of `text` in terminal columns.
pub(super) fn columns(text: &str) -> u16 {
    u16::try_from(text.width()).unwrap_or(u16::MAX)
}

/// Shortens `text` to at most `width` columns, ending it with `…` if anything is left out.
pub(super) fn truncate(text: &str, width: u16) -> String {
    if columns(text) <= width {
        return text.to_owned();
    }
    let mut room = usize::from(width.saturating_sub(1));
    let mut kept = String::new();
    for symbol in text.chars() {
        let Some(left) = room.checked_sub(symbol.width().unwrap_or(0)) else {
            break;
        };
        room = left;
        kept.push(symbol);
    }
    kept + "…"
}

/// Returns the first of `candidates` that fits in `width` columns, or else the last, truncated.
pub(super) fn first_fitting(candidates: impl IntoIterator<Item = String>, width: u16) -> String {
    let mut last = String::new();
    for candidate in candidates {
        if columns(&candidate) <= width {
            return candidate;
        }
        last = candidate;
    }
    truncate(&last, width)
}

/// Appends spaces to `line` until it is `width` columns wide.
pub(super) fn pad_to(line: &mut Line<'_>, width: u16) {
    let missing = usize::from(width).saturating_sub(line.width());
    line.push_span(" ".repeat(missing));
}

/// Returns a section heading: a title followed by a horizontal rule, `width` columns in total.
pub(super) fn heading(title: &str, width: u16) -> Line<'static> {
    if title.is_empty() {
        return Line::styled("─".repeat(width.into()), DIM);
    }
    let title = truncate(title, width);
    let rule = "─".repeat(width.saturating_sub(columns(&title) + 1).into());
    Line::from_iter([
        Span::styled(title, BOLD),
        Span::styled(format!(" {rule}"), DIM),
    ])
}

/// Converts the Markdown subset of lessons into lines.
pub(super) fn markdown_lines(markdown: &str) -> Vec<Line<'static>> {
    let mut lines = Vec::new();
    for paragraph in parse_markdown(markdown) {
        let mut line = Line::from(if paragraph.is_list_item { "- " } else { "" });
        for span in paragraph.spans {
            let style = match span.style {
                Emphasis::Plain => PLAIN,
                _ => BOLD,
            };
            line.extend(highlight_prose(&span.text, style));
        }
        lines.push(line);
    }
    lines
}

pub(super) fn wrapped<'a>(text: impl Into<Text<'a>>) -> Paragraph<'a> {
    Paragraph::new(text).wrap(Wrap { trim: false })
}

/// Returns the number of rows that `paragraph` takes in `width` columns.
pub(super) fn wrapped_height(paragraph: &Paragraph<'_>, width: u16) -> u16 {
    u16::try_from(paragraph.line_count(width)).unwrap_or(u16::MAX)
}

/// Draws one line per row of `area`, without wrapping.
pub(super) fn draw_lines<'a>(
    lines: impl IntoIterator<Item = Line<'a>>,
    area: Rect,
    buf: &mut Buffer,
) {
    for (line, row) in lines.into_iter().zip(area.rows()) {
        line.render(row, buf);
    }
}

/// Returns row `index` of `area`. The result is empty if `area` has no such row.
pub(super) fn nth_row(area: Rect, index: u16) -> Rect {
    Rect::new(area.x, area.y + index, area.width, 1).intersection(area)
}

/// Returns the text of `buf`, without trailing spaces or trailing empty lines.
pub fn buffer_to_string(buf: &Buffer) -> String {
    let width = usize::from(buf.area.width).max(1);
    let mut text = String::new();
    for cells in buf.content.chunks(width) {
        let row: String = cells.iter().map(Cell::symbol).collect();
        text += row.trim_end();
        text.push('\n');
    }
    text.trim_end().to_owned()
}
