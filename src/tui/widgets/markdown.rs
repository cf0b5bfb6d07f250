//! Breaks Markdown into styled rows, with a hanging indent for the items of a list.

use std::iter::repeat;

use itertools::{Itertools, chain};
use ratatui::text::Line;

use super::highlight::highlight_notation;
use super::text::{display_width, wrap_line};
use super::theme::{BOLD, PLAIN};
use crate::lesson::format::{Paragraph, StyledSpan, parse_markdown};

/// The marker of a list item.
const BULLET: &str = "• ";

/// Breaks `markdown` into rows of `width` columns, with `gap` blank rows
/// between its paragraphs.
pub(super) fn markdown_rows(markdown: &str, width: u16, gap: u16) -> Vec<Line<'static>> {
    let paragraphs =
        parse_markdown(markdown).into_iter().map(|paragraph| paragraph_rows(&paragraph, width));
    Itertools::intersperse(paragraphs, vec![Line::default(); gap.into()]).concat()
}

/// Returns one flag for each row that [`markdown_rows`] produces with a `gap` of 0. A flag is
/// `true` if its row is part of a code block.
pub(super) fn are_rows_code(markdown: &str, width: u16) -> Vec<bool> {
    let flags =
        |paragraph: Paragraph| vec![paragraph.is_code; paragraph_rows(&paragraph, width).len()];
    parse_markdown(markdown).into_iter().flat_map(flags).collect()
}

/// Like [`markdown_rows`] with a `gap` of 1, except that no blank row precedes a list item.
pub(super) fn markdown_rows_with_tight_lists(markdown: &str, width: u16) -> Vec<Line<'static>> {
    let mut rows = Vec::new();
    for paragraph in parse_markdown(markdown) {
        if paragraph.marker.is_empty() && !rows.is_empty() {
            rows.push(Line::default());
        }
        rows.extend(paragraph_rows(&paragraph, width));
    }
    rows
}

fn paragraph_rows(paragraph: &Paragraph, width: u16) -> Vec<Line<'static>> {
    let marker = paragraph.marker.replace("- ", BULLET);
    let indent = display_width(&marker);
    let mut rows = wrap_line(&paragraph_to_line(&paragraph.spans), width.saturating_sub(indent));
    let prefixes = chain([marker], repeat(" ".repeat(indent.into())));
    for (row, prefix) in rows.iter_mut().zip(prefixes) {
        row.spans.insert(0, prefix.into());
    }
    rows
}

/// Joins `spans` into one unwrapped line, applying bold, italics and the colors of Paxos notation.
fn paragraph_to_line(spans: &[StyledSpan]) -> Line<'static> {
    let styled = spans.iter().flat_map(|span| {
        let style = if span.is_bold { BOLD } else { PLAIN };
        let style = if span.is_italic { style.italic() } else { style };
        highlight_notation(&span.text, style)
    });
    styled.collect()
}
