//! Draws the *key bar*, the bottom row of the screen. Each `[key] label` in it is a *hint*. While
//! the user types, the input field takes the left part of the row, unless the field is drawn in a
//! popup.
//!
//! ```text
//! [Space] step  [←] back  [f] faults         [?] help  [q] home
//! : crash A                           [Enter] run  [Esc] cancel
//! ```

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Margin, Position, Rect};
use ratatui::text::{Line, Span};
use ratatui::widgets::{Paragraph, Widget};

use super::text::{clipped_column_areas, display_width};
use super::theme::{BOLD, DIM, PLAIN, SELECTED};
use super::voicing_marks::with_stand_ins;
use super::{ClickAreas, OverlayPlace};
use crate::tui::app::{
    App, AppCommand, ClickTarget, KeyAvailability, KeyHint, Menu, Move, Overlay, TextInput,
};

/// The usual number of columns between two hints.
const USUAL_GAP: u16 = 2;
const MAX_GAP: u16 = 3;
/// The minimum row width at which hints stay at least [`USUAL_GAP`] apart. In a narrower row, they
/// may be a single column apart.
const MIN_WIDTH_FOR_USUAL_GAP: u16 = 98;

pub(super) fn draw(app: &App, area: Rect, buf: &mut Buffer, clicks: &mut ClickAreas) {
    let mut area = area.inner(Margin::new(1, 0));
    let mut hints = app.key_hints();
    if let Some(overlay) = app.overlay()
        && let Some(input) = overlay.text_input()
        && OverlayPlace::of(app) != Some(OverlayPlace::Popup)
    {
        // Leave out the hint for ↑ and ↓, to make room for the input field.
        hints.retain(|hint| hint.command != AppCommand::Move(Move::Up));
        let input_area;
        [input_area, area] = split_off_hint_area(area, &hints);
        draw_input(overlay, input, input_area, buf);
    }
    draw_hint_row(app, hints, area, buf, clicks);
}

/// Draws as many `hints` as fit in one row. Help, quit and cancel are always shown, right-aligned.
pub(super) fn draw_hint_row(
    app: &App,
    mut hints: Vec<KeyHint>,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) {
    for hint in &mut hints {
        hint.keys = app.spell_keys(&hint.keys);
    }
    let is_narrow = area.width < MIN_WIDTH_FOR_USUAL_GAP;
    let (right, mut left): (Vec<_>, Vec<_>) = hints.into_iter().partition(is_always_shown);
    let [left_area, right_area] = split_off_hint_area(area, &right);
    let min_gap = if is_narrow { 1 } else { USUAL_GAP };
    while left.len() > 1 && total_hints_width(&left, min_gap) > left_area.width {
        let last_irrelevant_index =
            left.iter().rposition(|hint| hint.availability == KeyAvailability::Irrelevant);
        left.remove(last_irrelevant_index.unwrap_or(left.len() - 1));
    }
    let gap = (min_gap..=MAX_GAP)
        .rfind(|gap| total_hints_width(&left, *gap) + gap - 1 <= left_area.width);
    draw_hints(&left, gap.unwrap_or(min_gap), left_area, buf, clicks);
    draw_hints(&right, USUAL_GAP, right_area, buf, clicks);
}

const fn is_always_shown(hint: &KeyHint) -> bool {
    matches!(hint.command, AppCommand::Open(Menu::Help) | AppCommand::Quit | AppCommand::Cancel)
}

/// Splits `row` into a free area and, at its right end, the area for `hints`.
fn split_off_hint_area(row: Rect, hints: &[KeyHint]) -> [Rect; 2] {
    let width = total_hints_width(hints, USUAL_GAP);
    // Leave no gap if the hints fill the whole row, because the gap would cut off their last
    // letter. This can happen to "[Esc] cancel" beside an input field.
    let has_gap = 0 < width && width < row.width;
    Layout::horizontal([Constraint::Fill(1), Constraint::Length(width)])
        .spacing(u16::from(has_gap))
        .areas(row)
}

/// Returns `[key] label`.
pub(super) fn hint_line(hint: &KeyHint) -> Line<'static> {
    let is_available = hint.availability == KeyAvailability::Available;
    let (key_style, label_style) = if is_available { (BOLD, PLAIN) } else { (DIM, DIM) };
    Line::from_iter([
        Span::styled("[", DIM),
        Span::styled(hint.keys.clone(), key_style),
        Span::styled("] ", DIM),
        Span::styled(hint.label.clone(), label_style),
    ])
}

fn draw_hints(hints: &[KeyHint], gap: u16, area: Rect, buf: &mut Buffer, clicks: &mut ClickAreas) {
    let areas = clipped_column_areas(hints.iter().map(hint_width), gap, area);
    for (hint, area) in hints.iter().zip(areas) {
        hint_line(hint).render(area, buf);
        if let Some(key) = hint.key_sent_on_click() {
            clicks.push((area, ClickTarget::Key(key)));
        }
    }
}

/// Returns the width of [`hint_line`]. This function is called often, so it avoids building the
/// line.
fn hint_width(hint: &KeyHint) -> u16 {
    display_width(&hint.keys) + "[] ".len() as u16 + display_width(&hint.label)
}

fn total_hints_width(hints: &[KeyHint], gap: u16) -> u16 {
    hints.iter().map(|hint| hint_width(hint) + gap).sum::<u16>().saturating_sub(gap)
}

/// Draws the text field `input` of `overlay`, with its prompt and its cursor.
pub(super) fn draw_input(overlay: &Overlay, input: &TextInput, area: Rect, buf: &mut Buffer) {
    let (prompt, placeholder) = match overlay {
        Overlay::CommandLine(line) => (line.prompt(), line.default_input().unwrap_or_default()),
        _ => ("/ ".to_owned(), "type to filter, arrows to select".to_owned()),
    };
    let [prompt_area, field] =
        Layout::horizontal([Constraint::Length(display_width(&prompt)), Constraint::Fill(1)])
            .areas(area);
    Span::styled(prompt, BOLD).render(prompt_area, buf);
    let cursor = u16::try_from(input.cursor_column()).unwrap_or(u16::MAX);
    let scroll = cursor.saturating_sub(field.width - 1);
    let text = match input.text() {
        "" => Span::styled(placeholder, DIM),
        typed => Span::raw(typed),
    };
    Paragraph::new(with_stand_ins(text)).scroll((0, scroll)).render(field, buf);
    buf[Position::new(field.x + cursor - scroll, field.y)].set_style(SELECTED);
}
