//! The grids that are drawn next to the boxes, if there is no side column for them.

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Margin, Rect};
use ratatui::widgets::Widget;

use crate::app::RunViewModel;
use crate::ui::grids::{LogGridLines, VoteGrid};
use crate::ui::panel::LiveMetrics;

/// The width of the grids for up to three acceptors.
const MIN_WIDTH: u16 = 25;
const WIDTH_PER_EXTRA_ACCEPTOR: u16 = 3;

/// Returns the number of columns that the grids need.
pub(super) fn required_grid_width(model: &RunViewModel<'_>) -> u16 {
    let acceptors = model.world().cluster().acceptors().count() as u16;
    MIN_WIDTH + WIDTH_PER_EXTRA_ACCEPTOR * acceptors.saturating_sub(3)
}

pub(super) fn draw_log_grid(model: &RunViewModel<'_>, area: Rect, buf: &mut Buffer) {
    let area = area.inner(Margin::new(1, 0));
    LogGridLines::new(model, area.width).render(area, buf);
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
