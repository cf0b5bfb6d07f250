//! The board: who accepted what in a slot, ballot by ballot.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::Widget;

use crate::narration::{Concept, ViewOptions, VoteRow, VoteTable};
use crate::protocol::AcceptorId;

use super::style::{BOLD, DIM, command_style, highlight_commands_and_ballots};
use super::{draw_title_border, panel_inner_area, truncate, wrapped_paragraph};
use crate::app::RunViewModel;

/// The columns for the word `chosen`, and around it.
const CHOSEN: u16 = 9;

/// The columns that a board takes beside the text in so many columns.
pub(super) fn width(picture: &RunViewModel<'_>, board: &VoteTable, columns: u16) -> u16 {
    let acceptors = picture.state().world.acceptors().len() as u16;
    let names = (0..acceptors as u8).map(|id| AcceptorId(id).to_string());
    let longest = names.map(|name| name.chars().count()).max().unwrap_or(0);
    // Where there is room, it's what one points at.
    let cell = columns.saturating_sub(60) / (2 * acceptors);
    let cell = cell.clamp(4, 8).max(longest as u16 + 1);
    name_width(board, &picture.view) + CHOSEN + cell * acceptors
}

/// The columns for the longest ballot and command. Names in files have any length.
fn name_width(board: &VoteTable, view: &ViewOptions) -> u16 {
    let names = board.rows.iter().map(|row| name(row, view));
    let longest = names.map(|name| name.chars().count()).max().unwrap_or(0);
    (longest as u16 + 1).clamp(10, 20)
}

/// Draws the board in an area that has at least its [`width`].
pub(super) fn draw(picture: &RunViewModel<'_>, board: &VoteTable, area: Rect, buffer: &mut Buffer) {
    draw_title_border(
        &format!("Slot {}: accepted by", board.slot),
        "",
        area,
        buffer,
    );
    let view = &picture.view;
    let acceptors = board.rows.first().map_or(0, |row| row.accepted_by.len());
    let width = name_width(board, view);
    let free = area.width.saturating_sub(width + CHOSEN);
    let cell = (usize::from(free) / acceptors.max(1)).max(1);
    let mut names = Line::styled(" ".repeat(width.into()), BOLD);
    for id in 0..acceptors as u8 {
        names.push_span(format!("{:^1$} ", AcceptorId(id).to_string(), cell - 1));
    }
    let mut lines = vec![names];
    let height = usize::from(area.height);
    for row in board.rows.iter().take(height.saturating_sub(2).max(1)) {
        lines.push(line(row, width.into(), cell, view));
    }
    let mut inner = panel_inner_area(area);
    inner.width = area.width - 1;
    wrapped_paragraph(lines).render(inner, buffer);
}

/// `0.0 Ann`
fn name(row: &VoteRow, view: &ViewOptions) -> String {
    let name = view.command_name(row.pvalue.command);
    if view.shows(Concept::Ballots) {
        format!("{} {name}", row.pvalue.ballot)
    } else {
        name
    }
}

/// `0.0 Ann    ✓   ·   ✓   chosen`
fn line(row: &VoteRow, width: usize, cell: usize, view: &ViewOptions) -> Line<'static> {
    let name = truncate(&name(row, view), width - 1);
    let mut line = highlight_commands_and_ballots(&format!("{name:<width$}"), view, Style::new());
    for has_accepted in &row.accepted_by {
        let (sign, style) = if *has_accepted {
            ("✓", command_style(row.pvalue.command))
        } else {
            ("·", DIM)
        };
        line.push_span(Span::styled(format!("{sign:^0$}", cell - 1), style));
        line.push_span(" ");
    }
    if row.is_chosen && view.shows(Concept::Chosen) {
        line.push_span(" chosen");
    }
    line
}
