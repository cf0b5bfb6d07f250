//! The grids that are drawn next to the boxes, if there is no side column for them.

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Margin, Rect};
use ratatui::text::Line;
use ratatui::widgets::Widget;

use crate::app::RunViewModel;
use crate::ui::grids::{LogGridLines, VoteGrid};
use crate::ui::highlight::highlight_notation;
use crate::ui::panel::LiveMetrics;
use crate::ui::text::{draw_lines, truncate};
use crate::ui::theme::PLAIN;

/// The width of the grids for up to three acceptors.
const MIN_WIDTH: u16 = 25;
const WIDTH_PER_EXTRA_ACCEPTOR: u16 = 3;

/// Returns the number of columns that the grids need.
pub(super) fn required_grid_width(model: &RunViewModel<'_>) -> u16 {
    let acceptors = model.world().cluster().acceptors().count() as u16;
    MIN_WIDTH + WIDTH_PER_EXTRA_ACCEPTOR * acceptors.saturating_sub(3)
}

/// Draws the log grid, between the latest chosen command and the newest command.
pub(super) fn draw_log_grid(model: &RunViewModel<'_>, area: Rect, buf: &mut Buffer) {
    let area = area.inner(Margin::new(1, 0));
    let headline = model.chosen_headline().unwrap_or_default();
    let mut lines = vec![highlight_notation(model, &headline, PLAIN)];
    let grid = LogGridLines::new(model, area.width).without_chosen_row();
    lines.extend(grid.into_lines());
    lines.extend(newest_command_line(model, area.width));
    draw_lines(lines, area, buf);
}

/// Draws the vote grid or, in timed mode, the metrics.
pub(super) fn draw_votes_or_metrics(model: &RunViewModel<'_>, area: Rect, buf: &mut Buffer) {
    let area = area.inner(Margin::new(1, 0));
    if let Some(metrics) = LiveMetrics::new(model) {
        metrics.draw_compact(area, buf);
    } else if let Some(grid) = VoteGrid::for_focused_slot(model) {
        let [_, area] = Layout::vertical([Constraint::Length(1), Constraint::Fill(1)]).areas(area);
        grid.render(area, buf);
    }
}

/// Returns the newest command with its operation, such as `B = put k1 v2`.
fn newest_command_line(model: &RunViewModel<'_>, width: u16) -> Option<Line<'static>> {
    let id = model.newest_command()?;
    let operation = &model.world().context().command(id)?.op;
    let text = format!("{} = {operation}", model.view.command_name(id));
    Some(highlight_notation(model, &truncate(&text, width), PLAIN))
}
