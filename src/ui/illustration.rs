//! The middle of the screen: the cluster with its grids, a plot, or the panels of a page.

use ratatui::buffer::Buffer;
use ratatui::layout::Constraint::{Fill, Length, Max};
use ratatui::layout::{Layout, Margin, Rect};
use ratatui::text::Line;
use ratatui::widgets::Widget;

use super::grids::log_grid;
use super::panel::{LiveMetrics, draw_page_panels};
use super::text::first_fitting_text;
use super::theme::BOLD;
use super::throughput_plot::ThroughputPlot;
use super::{ClickAreas, cluster};
use crate::lesson::TimedPart;
use crate::scene::{Illustration, Scene};

pub(super) fn draw(scene: &Scene<'_>, area: Rect, buf: &mut Buffer, clicks: &mut ClickAreas) {
    match scene.illustration {
        Illustration::Plot(part) => draw_timed_part(scene, part, area, buf, clicks),
        Illustration::Panels(frame) => draw_page_panels(&scene.history, frame, area, buf),
        Illustration::Cluster => _ = cluster::draw(&scene.picture, None, area, buf, clicks),
    }
}

/// The width of the grids for up to three acceptors.
const MIN_WIDTH: u16 = 25;
const WIDTH_PER_EXTRA_ACCEPTOR: u16 = 3;

/// Draws the cluster, and the grids that have room. If only one has, the votes matter most.
pub(super) fn draw_with_grids(
    scene: &Scene<'_>,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) {
    let acceptors = scene.picture.cluster.acceptors().count() as u16;
    let width = MIN_WIDTH + WIDTH_PER_EXTRA_ACCEPTOR * acceptors.saturating_sub(3);
    let grids = cluster::draw(&scene.picture, Some(width), area, buf, clicks);
    let (upper, lower) = (grids.beside_replicas, grids.beside_leaders);
    if let Some(lower) = lower {
        let gap = u16::from(upper.is_some_and(|upper| upper.bottom() == lower.y));
        draw_votes_or_metrics(scene, lower, gap, buf);
    }
    let Some(upper) = upper else {
        return;
    };
    if let (None, Some(votes)) = (lower, &scene.votes) {
        return votes.render(upper, buf);
    }
    // On a smaller side of a partition, the logs would seem to be what that side knows.
    if grids.largest_side.intersects(upper) {
        log_grid(&scene.history, upper.as_size()).render(upper, buf);
    }
}

/// Draws the vote grid below `gap` blank rows or, in timed mode, the metrics.
fn draw_votes_or_metrics(scene: &Scene<'_>, area: Rect, gap: u16, buf: &mut Buffer) {
    if let Some(metrics) = LiveMetrics::new(&scene.history) {
        metrics.draw_compact(area, buf);
    } else if let Some(grid) = &scene.votes {
        let [_, area] = Layout::vertical([Length(gap), Fill(1)]).areas(area);
        grid.render(area, buf);
    }
}

/// Room for two fields and the countdown.
const LEADER_ROWS: u16 = 5;
/// In a lower area, the plot takes the room of the leaders.
const MIN_HEIGHT_FOR_LEADERS: u16 = 13;
const MAX_PLOT_ROWS: u16 = 18;

fn draw_timed_part(
    scene: &Scene<'_>,
    part: &TimedPart,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) {
    let Some(clock) = scene.history.run.clock() else {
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
    let end = part.timetable_end.max(clock.now());
    ThroughputPlot {
        clock,
        quantity: part.plot,
        now: clock.now(),
        span: end.saturating_sub(part.timetable_end)..end,
    }
    .render(plot, buf);
    let figures = part.caption(clock);
    let wordings = (1..=figures.len())
        .rev()
        .map(|count| figures[..count].join("   "));
    Line::styled(first_fitting_text(wordings, summary.width), BOLD).render(summary, buf);
    if cluster::fits_as_boxes(&scene.picture, leaders) {
        cluster::draw(&scene.picture, None, leaders, buf, clicks);
    }
}
