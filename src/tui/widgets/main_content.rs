//! Draws the middle of the screen: the cluster with its log and vote grids, a plot, or a sequence
//! diagram. A lesson's page may add a panel above and below this *main content*:
//!
//! ```text
//! slot      1       2       3                  the log panel
//! R0    │   A   │   ·   │   ·   │
//! ╭ Acceptor A0 ────── 0.0 ╮                   the main content
//! ╰────────────────────────╯
//! ┌ Code of A0 ────────────┐                   the code panel: the handlers that ran
//! ▌ on p1a(b):   │ b = 0.0 │
//! ```

use ratatui::buffer::Buffer;
use ratatui::layout::Constraint::{Fill, Length, Max};
use ratatui::layout::{Layout, Margin, Rect, Size};
use ratatui::text::Line;
use ratatui::widgets::Widget;

use super::charts::grids::log_grid;
use super::charts::reports::report_table;
use super::charts::slot_strip::SlotStrip;
use super::charts::throughput_plot::ThroughputPlot;
use super::code_panel::CodePanel;
use super::panel::costs_tab::TimedRunMetrics;
use super::panel::{draw_sequence_and_costs, sequence_fits};
use super::text::{draw_lines, first_fitting_text};
use super::theme::BOLD;
use super::{ClickAreas, cluster};
use crate::lesson::TimedPart;
use crate::tui::scene::{MainContent, Scene};

/// The number of rows to reserve for the code panel, if there is room. The rows are reserved even
/// when the code is shorter, so that the boxes above the panel don't move from step to step.
const RESERVED_CODE_ROWS: u16 = 12;
/// The number of rows to reserve between the boxes, for messages. The code panel takes these rows
/// only if its first handler would not fit otherwise.
const RESERVED_MESSAGE_ROWS: u16 = 2;
const MAX_PANEL_WIDTH: u16 = 90;

/// The code and log panels that a page draws with the cluster, laid out for a given area.
pub(super) struct CodeAndLogPanels {
    log: Vec<Line<'static>>,
    code: Option<CodePanel>,
    /// The areas of the log, the main content and the code.
    areas: [Rect; 3],
    /// Whether the log, the boxes and the first handler all fit without being cut off.
    all_fit: bool,
}

impl CodeAndLogPanels {
    /// Lays out the panels in `area`. The log gets its rows first, then the boxes and the first
    /// handler, and then any further handlers.
    pub(super) fn new(scene: &Scene<'_>, area: Rect) -> Self {
        let width = area.width.saturating_sub(2).min(MAX_PANEL_WIDTH);
        let free_rows = rows_left_by_boxes(scene, area);
        let strip = scene.slot_strip.map(|spec| SlotStrip::new(&scene.run_view, spec, width));
        let log = strip.map_or_else(Vec::new, |strip| strip.lines());
        let log_rows = log.len() as u16;
        let room_for_code = free_rows.and_then(|rows| rows.checked_sub(log_rows));

        let spare_rows = room_for_code.unwrap_or(0).saturating_sub(RESERVED_MESSAGE_ROWS);
        let reserved_code_rows =
            if scene.has_code_panel { RESERVED_CODE_ROWS.min(spare_rows) } else { 0 };
        let code = scene.code.as_ref().map(|code| CodePanel::new(code, width, reserved_code_rows));
        let code_rows = reserved_code_rows.max(code.as_ref().map_or(0, CodePanel::height));

        let rows = Layout::vertical([Length(log_rows), Fill(1), Length(code_rows)]);
        let [above, middle, below] = rows.areas(area);
        let centered = |area: Rect| area.centered_horizontally(Length(width));
        Self {
            log,
            code,
            areas: [centered(above), middle, centered(below)],
            all_fit: room_for_code.is_some_and(|room_for_code| code_rows <= room_for_code),
        }
    }

    /// Returns the total height of the panels and the cluster, given that the cluster must fit in
    /// `size`.
    pub(super) fn height_with_boxes(scene: &Scene<'_>, size: Size) -> u16 {
        let box_rows = size.height - rows_left_by_boxes(scene, size.into()).unwrap_or(0);
        let tightest = Self::new(scene, Rect::new(0, 0, size.width, box_rows));
        let code_rows = tightest.code.as_ref().map_or(0, CodePanel::height);
        box_rows + RESERVED_MESSAGE_ROWS + tightest.log.len() as u16 + code_rows
    }
}

/// Returns the number of rows in `area` that the boxes don't need, or `None` if they don't fit.
pub(super) fn rows_left_by_boxes(scene: &Scene<'_>, area: Rect) -> Option<u16> {
    let picture = &scene.picture;
    if picture.nodes.is_empty() || !matches!(scene.main_content, MainContent::Cluster) {
        return Some(area.height);
    }
    let fits = |&height: &u16| cluster::fits_as_boxes(picture, Rect { height, ..area });
    // A cluster that is too wide for boxes is drawn as tables.
    let tables = || cluster::tables_height(picture, cluster::TableBorder::Rounded);
    let needed = (0..=area.height).find(fits).unwrap_or_else(tables);
    area.height.checked_sub(needed)
}

/// Draws the main content, with the page's log panel above and its code panel below. Returns
/// `false` if the page has such panels and they don't fit.
pub(super) fn draw(
    scene: &Scene<'_>,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) -> bool {
    if !scene.has_code_or_log_panel() {
        draw_without_code_or_log(scene, area, buf, clicks);
        return true;
    }
    let panels = CodeAndLogPanels::new(scene, area);
    let [above, middle, below] = panels.areas;
    draw_lines(panels.log, above, buf);
    draw_without_code_or_log(scene, middle, buf, clicks);
    if let Some(code) = panels.code {
        code.render(below, buf);
    }
    panels.all_fit
}

/// Returns `false` if [`draw`] would cut off a sequence diagram for lack of rows.
pub(super) fn shows_every_step(scene: &Scene<'_>, area: Rect) -> bool {
    let MainContent::SequenceOrCosts(frame) = scene.main_content else {
        return true;
    };
    let [_, middle, _] = CodeAndLogPanels::new(scene, area).areas;
    sequence_fits(&scene.run_view, frame, middle)
}

pub(super) fn draw_without_code_or_log(
    scene: &Scene<'_>,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) {
    match scene.main_content {
        MainContent::Plot(part) => draw_timed_run(scene, part, area, buf, clicks),
        MainContent::SequenceOrCosts(frame) => {
            draw_sequence_and_costs(&scene.run_view, frame, area, buf);
        }
        MainContent::Cluster => _ = cluster::draw(&scene.picture, None, area, buf, clicks),
    }
}

/// The width of the grids for up to three acceptors.
const MIN_GRID_WIDTH: u16 = 25;
const WIDTH_PER_EXTRA_ACCEPTOR: u16 = 3;

/// Draws the cluster, and the log and vote grids if there is room. If only one grid fits, the vote
/// grid has priority.
pub(super) fn draw_with_grids(
    scene: &Scene<'_>,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) {
    let acceptors = scene.picture.cluster.acceptors().count() as u16;
    let width = MIN_GRID_WIDTH + WIDTH_PER_EXTRA_ACCEPTOR * acceptors.saturating_sub(3);
    let grids = cluster::draw(&scene.picture, Some(width), area, buf, clicks);
    let (upper, lower) = (grids.beside_replicas, grids.beside_leaders);
    if let (Some(upper), None, Some(_)) = (upper, lower, &scene.votes) {
        return draw_reports_or_votes(scene, false, upper, buf);
    }
    // During a partition, draw the log grid only on the largest side. Drawing it on a smaller side
    // would suggest that the nodes there know those logs.
    let log = upper.filter(|upper| grids.largest_side.intersects(*upper));
    if let Some(log) = log {
        log_grid(&scene.run_view, log.as_size()).render(log, buf);
    }
    let Some(lower) = lower else {
        return;
    };
    if let Some(metrics) = TimedRunMetrics::new(&scene.run_view) {
        return metrics.draw_compact(lower, buf);
    }
    let gap = u16::from(upper.is_some_and(|upper| upper.bottom() == lower.y));
    let [_, area] = Layout::vertical([Length(gap), Fill(1)]).areas(lower);
    draw_reports_or_votes(scene, log.is_some(), area, buf);
}

fn draw_reports_or_votes(
    scene: &Scene<'_>,
    is_beside_log_grid: bool,
    area: Rect,
    buf: &mut Buffer,
) {
    if let Some(table) = report_table(scene, is_beside_log_grid, area.as_size()) {
        table.render(area, buf);
    } else if let Some(grid) = &scene.votes {
        grid.render(area, buf);
    }
}

/// The height of the leaders' boxes below a plot. It fits two fields and the election countdown.
const LEADER_ROWS: u16 = 5;
/// The minimum height at which the leaders' boxes are drawn below a plot.
const MIN_HEIGHT_FOR_LEADERS: u16 = 13;
const MAX_PLOT_ROWS: u16 = 18;

/// Draws a lesson's timed run: the plot, a line of measurements, and the leaders' boxes.
fn draw_timed_run(
    scene: &Scene<'_>,
    part: &TimedPart,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) {
    let Some(clock) = scene.run_view.run.clock() else {
        return;
    };
    let leader_rows = if area.height >= MIN_HEIGHT_FOR_LEADERS { LEADER_ROWS } else { 0 };
    let [plot, summary, leaders, _] =
        Layout::vertical([Max(MAX_PLOT_ROWS), Length(1), Length(leader_rows), Fill(1)]).areas(area);
    let [plot, summary] = [plot, summary].map(|area| area.inner(Margin::new(1, 0)));
    // The user may continue the run past the end of the lesson's script. The plot then scrolls.
    let end = part.timetable_end.max(clock.now());
    ThroughputPlot {
        clock,
        quantity: part.plot,
        now: clock.now(),
        time_range: end.saturating_sub(part.timetable_end)..end,
    }
    .render(plot, buf);
    let caption_parts = part.caption(clock);
    let wordings = (1..=caption_parts.len()).rev().map(|count| caption_parts[..count].join("   "));
    Line::styled(first_fitting_text(wordings, summary.width), BOLD).render(summary, buf);
    if cluster::fits_as_boxes(&scene.picture, leaders) {
        cluster::draw(&scene.picture, None, leaders, buf, clicks);
    }
}
