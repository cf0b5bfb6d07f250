//! The picture of a lesson's timed experiment: the plot, the figures and the leaders.

use ratatui::buffer::Buffer;
use ratatui::layout::Constraint::{Fill, Length, Max};
use ratatui::layout::{Layout, Margin, Rect};
use ratatui::text::Line;
use ratatui::widgets::Widget;

use crate::app::RunViewModel;
use crate::lesson::TimedPart;
use crate::ui::ClickAreas;
use crate::ui::text::first_fitting_text;
use crate::ui::theme::BOLD;
use crate::ui::throughput_plot::ThroughputPlot;

use super::draw_boxes;
use super::layout::ClusterLayout;

/// Room for two fields and the countdown.
const LEADER_ROWS: u16 = 5;
/// In a lower area, the plot takes the room of the leaders.
const MIN_HEIGHT_FOR_LEADERS: u16 = 13;
const MAX_PLOT_ROWS: u16 = 18;

pub(super) fn draw(
    model: &RunViewModel<'_>,
    part: &TimedPart,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) {
    let (Some(clock), Some(figures)) = (model.run.clock(), model.timed_part_figures()) else {
        return;
    };
    let leader_rows = if area.height >= MIN_HEIGHT_FOR_LEADERS {
        LEADER_ROWS
    } else {
        0
    };
    let [plot, summary, leaders, _] =
        Layout::vertical([Max(MAX_PLOT_ROWS), Length(1), Length(leader_rows), Fill(1)]).areas(area);
    let [plot, summary] = [plot, summary].map(|area| area.inner(Margin::new(1, 0)));
    // An experiment on the page may run past the end of the plot, which then scrolls.
    let end = part.experiment_end.max(clock.now());
    ThroughputPlot {
        clock,
        quantity: part.plot,
        now: clock.now(),
        span: end.saturating_sub(part.experiment_end)..end,
    }
    .render(plot, buf);
    let wordings = (1..=figures.len())
        .rev()
        .map(|count| figures[..count].join("   "));
    Line::styled(first_fitting_text(wordings, summary.width), BOLD).render(summary, buf);
    if let Some(layout) = ClusterLayout::new(model, leaders, None) {
        draw_boxes(model, &layout, buf, clicks);
    }
}
