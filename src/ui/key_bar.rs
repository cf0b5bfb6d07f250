//! The key bar, and the input field that replaces it while the user types.

use ratatui::buffer::Buffer;
use ratatui::layout::{Margin, Position, Rect};
use ratatui::text::{Line, Span};
use ratatui::widgets::{Paragraph, Widget};

use crate::app::{App, Availability, ClickTarget, Intent, KeyHint, Overlay, TextInput};

use super::ClickAreas;
use super::text::{columns, nth_row};
use super::theme::{BOLD, DIM, PLAIN, SELECTED};

const MAX_GAP: u16 = 3;

pub(super) fn draw(app: &App, area: Rect, buf: &mut Buffer, clicks: &mut ClickAreas) {
    let area = area.inner(Margin::new(1, 0));
    let rows = app.key_hints();
    let last_row = nth_row(area, area.height - 1);
    if let Some(overlay) = app.overlay()
        && let Some(input) = overlay.input()
    {
        let mut hints = rows.concat();
        hints.retain(|hint| matches!(hint.intent, Intent::Confirm | Intent::Cancel));
        let hints_width = total_width(&hints, 2);
        let input_area = Rect {
            width: area.width - hints_width - 1,
            ..last_row
        };
        draw_input(overlay, input, input_area, buf);
        draw_row(
            hints,
            Rect {
                x: input_area.right() + 1,
                width: hints_width,
                ..last_row
            },
            buf,
            clicks,
        );
        return;
    }
    for (hints, row) in rows.into_iter().rev().zip(area.rows().rev()) {
        draw_row(hints, row, buf, clicks);
    }
}

/// Draws the panel's key hints in the last row of the side column.
pub(super) fn draw_panel_keys(area: Rect, buf: &mut Buffer, clicks: &mut ClickAreas) {
    let hints = [Intent::NextPanel, Intent::Maximize, Intent::Jump].map(KeyHint::new);
    draw_row(hints.into(), area, buf, clicks);
}

/// Returns `[key] label`.
pub(super) fn hint_line(hint: &KeyHint) -> Line<'static> {
    let is_available = hint.availability == Availability::Available;
    let (key_style, label_style) = if is_available {
        (BOLD, PLAIN)
    } else {
        (DIM, DIM)
    };
    Line::from_iter([
        Span::styled("[", DIM),
        Span::styled(hint.keys.clone(), key_style),
        Span::styled("] ", DIM),
        Span::styled(hint.label.clone(), label_style),
    ])
}

/// Draws as many hints as fit. Help, Quit and Cancel are always shown, right-aligned.
fn draw_row(hints: Vec<KeyHint>, area: Rect, buf: &mut Buffer, clicks: &mut ClickAreas) {
    let is_way_out =
        |hint: &KeyHint| matches!(hint.intent, Intent::Help | Intent::Quit | Intent::Cancel);
    let (right, mut left): (Vec<_>, Vec<_>) = hints.into_iter().partition(is_way_out);
    let right_width = total_width(&right, 2);
    let room = area
        .width
        .saturating_sub(right_width + u16::from(!right.is_empty()));
    // Only the narrowest screen squeezes the hints.
    let min_gap = if area.width < 100 { 1 } else { 2 };
    while left.len() > 1 && total_width(&left, min_gap) > room {
        let irrelevant = left
            .iter()
            .rposition(|hint| hint.availability == Availability::Irrelevant);
        left.remove(irrelevant.unwrap_or(left.len() - 1));
    }
    let gap = (min_gap..=MAX_GAP).rfind(|gap| total_width(&left, *gap) + gap - 1 <= room);
    draw_hints(
        &left,
        gap.unwrap_or(min_gap),
        Rect {
            width: room,
            ..area
        },
        buf,
        clicks,
    );
    let x = area.right().saturating_sub(right_width);
    draw_hints(
        &right,
        2,
        Rect {
            x,
            width: right_width,
            ..area
        }
        .intersection(area),
        buf,
        clicks,
    );
}

fn draw_hints(hints: &[KeyHint], gap: u16, area: Rect, buf: &mut Buffer, clicks: &mut ClickAreas) {
    let mut x = area.x;
    for hint in hints {
        let line = hint_line(hint);
        let hint_area = Rect {
            x,
            width: line.width() as u16,
            ..area
        }
        .intersection(area);
        x += hint_area.width + gap;
        line.render(hint_area, buf);
        clicks.extend(hint.key().map(|key| (hint_area, ClickTarget::Key(key))));
    }
}

fn total_width(hints: &[KeyHint], gap: u16) -> u16 {
    let widths = hints
        .iter()
        .map(|hint| hint_line(hint).width() as u16 + gap);
    widths.sum::<u16>().saturating_sub(gap)
}

fn draw_input(overlay: &Overlay, input: &TextInput, area: Rect, buf: &mut Buffer) {
    let (prompt, placeholder) = match overlay {
        Overlay::CommandLine(line) => (": ", line.suggestion().unwrap_or_default()),
        _ => ("/ ", "type to filter, ↑↓ to select"),
    };
    Span::styled(prompt, BOLD).render(area, buf);
    let field = Rect {
        x: area.x + columns(prompt),
        width: area.width - columns(prompt),
        ..area
    };
    let cursor = u16::try_from(input.cursor()).unwrap_or(u16::MAX);
    let scroll = cursor.saturating_sub(field.width - 1);
    let text = match input.text() {
        "" => Span::styled(placeholder, DIM),
        typed => Span::raw(typed),
    };
    Paragraph::new(text).scroll((0, scroll)).render(field, buf);
    buf[Position::new(field.x + cursor - scroll, field.y)].set_style(SELECTED);
}
