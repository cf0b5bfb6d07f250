//! Lists to choose from, with what comes of the marked line beside them, and texts that are only read.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::{Line, Span};

use crate::app::{Picker, TextViewer};

use super::bottom_panel::{draw_divider, markdown_lines, split_columns};
use super::style::BOLD;
use super::{
    ClickAreas, draw_list, draw_panel, draw_scrollable_panel, glossary, wrapped_paragraph,
};

/// Where a list ends, and what stands beside its marked line begins.
const MIN_LIST_WIDTH: u16 = 43;

/// A list of which no line is cut, and beside it what comes of its marked line.
pub(super) fn draw_full_screen_picker(
    list: &Picker,
    area: Rect,
    buffer: &mut Buffer,
    targets: &mut ClickAreas,
) {
    let width = (max_label_width(list) + 4).clamp(MIN_LIST_WIDTH, area.width);
    draw_list_and_preview(list, width, area, buffer, targets);
}

/// The columns of the longest line of a list.
fn max_label_width(list: &Picker) -> u16 {
    let entries = list.entries.iter();
    let lengths = entries.map(|entry| entry.label.chars().count());
    lengths.max().unwrap_or(0) as u16
}

/// What comes of the marked line.
fn selected_preview(list: &Picker) -> &[String] {
    match list.entries.get(list.selected) {
        Some(entry) => &entry.preview,
        None => &[],
    }
}

/// A list, and beside it what comes of its marked line.
pub(super) fn draw_picker(
    list: &Picker,
    area: Rect,
    buffer: &mut Buffer,
    targets: &mut ClickAreas,
) {
    let is_wide = area.width >= 2 * MIN_LIST_WIDTH - 10;
    let width = if is_wide && !selected_preview(list).is_empty() {
        (max_label_width(list) + 2)
            .min(area.width * 3 / 5)
            .max(MIN_LIST_WIDTH)
    } else {
        area.width
    };
    draw_list_and_preview(list, width, area, buffer, targets);
}

/// A list with so many columns, and beside it what comes of its marked line.
fn draw_list_and_preview(
    list: &Picker,
    width: u16,
    area: Rect,
    buffer: &mut Buffer,
    targets: &mut ClickAreas,
) {
    let (left, right) = split_columns(area, width);
    draw_picker_list(list, left, buffer, targets);
    if right.width == 0 {
        return;
    }
    draw_divider(left, buffer);
    let title = if list.input().is_some() {
        "enter shows it"
    } else {
        "Then"
    };
    let mut lines = Vec::new();
    for text in selected_preview(list) {
        lines.extend(markdown_lines(text));
    }
    draw_panel(title, lines, right, buffer);
}

/// The list alone.
pub(super) fn draw_picker_list(
    list: &Picker,
    area: Rect,
    buffer: &mut Buffer,
    targets: &mut ClickAreas,
) {
    let mut lines = Vec::new();
    for (entry, number) in list.entries.iter().zip(1..) {
        let text = &entry.label;
        lines.push(match number {
            // Where one types, a digit is no key.
            _ if list.input().is_some() => Line::from(text.as_str()),
            1..10 => Line::from(format!("{number} {text}")),
            _ => Line::from(format!("  {text}")),
        });
    }
    draw_list(&list.title, lines, list.selected, area, buffer, targets);
}

/// A text that takes the place of the cluster. Help explains the words of the screen below it, too.
pub(super) fn draw_text_viewer(text: &TextViewer, below: &str, area: Rect, buffer: &mut Buffer) {
    let lengths = text.lines.iter().map(|(bold, _)| bold.chars().count());
    let width = lengths.max().unwrap_or(0) + 2;
    let mut lines = Vec::new();
    for (bold, rest) in &text.lines {
        let mut line = markdown_lines(rest).into_iter().next().unwrap_or_default();
        if !bold.is_empty() {
            let bold = Span::styled(format!("{bold:<width$}"), BOLD);
            line.spans.insert(0, bold);
        }
        lines.push(line);
    }
    if text.shows_glossary {
        lines.extend(glossary::glossary_lines(below));
    }
    let rows = wrapped_paragraph(lines.clone()).line_count(area.width - 2);
    text.max_scroll
        .set((rows + 1).saturating_sub(area.height.into()));
    draw_scrollable_panel(&text.title, lines, &text.scroll, area, buffer);
}
