//! The tabbed panel, and the grids above it in the side column.

mod code;
mod costs;
mod events;
mod state;

use std::ops::RangeInclusive;

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Flex, Layout, Rect, Size};
use ratatui::text::Line;
use ratatui::widgets::{StatefulWidget, Widget};

use crate::app::PanelState;
use crate::app::{ClickTarget, PanelSize, PanelTab, RunViewModel};
use crate::narration::VoteTable;
use crate::protocol::Slot;
use crate::syntax::PagePanel;

use super::grids::{self, LogGridLines, VoteGrid};
use super::sequence_diagram::{page_diagram_lines, sequence_diagram_lines};
use super::text::{clipped_column_areas, display_width, draw_lines, heading_line, tab_bar_widget};
use super::theme::DIM;
use super::{ClickAreas, RenderState};

pub(super) use costs::{LiveMetrics, cost_table_lines};

/// Minimum width for showing the log grid and the vote grid side by side.
const MIN_WIDTH_FOR_TWO_GRIDS: u16 = 56;
const MIN_WIDTH_FOR_SPACED_TABS: u16 = 42;
const MAX_PAGE_PANEL_WIDTH: u16 = 72;
/// Height of the vote grid, which fits three ballots.
const VOTE_GRID_ROWS: u16 = 5;
/// The number of slots whose votes the Log tab lists.
const LISTED_SLOTS: u32 = 8;

/// The tab bar and the selected tab.
pub(super) struct TabbedPanel<'a> {
    model: &'a RunViewModel<'a>,
    panel: PanelState,
}

impl<'a> TabbedPanel<'a> {
    pub(super) const fn new(model: &'a RunViewModel<'a>, panel: PanelState) -> Self {
        Self { model, panel }
    }

    /// Draws the selected tab, and clamps `scroll` to its contents.
    fn draw_selected_tab(&self, area: Rect, buf: &mut Buffer, scroll: &mut isize) {
        match LiveMetrics::new(self.model).filter(|_| self.panel.tab == PanelTab::Costs) {
            Some(metrics) => metrics.render(area, buf),
            None => draw_with_overflow_count(&self.tab_lines(area.as_size(), scroll), area, buf),
        }
    }

    /// Returns the lines of the selected tab from `scroll` on, and clamps `scroll` to them.
    pub(super) fn tab_lines(&self, size: Size, scroll: &mut isize) -> Vec<Line<'static>> {
        let (model, Size { width, height }) = (self.model, size);
        let mut lines = match self.panel.tab {
            PanelTab::Events => {
                let steps = clamp_scroll_and_select_steps(model, height, scroll);
                return events::step_summary_lines(model, steps, width);
            }
            PanelTab::Sequence => {
                let steps = clamp_scroll_and_select_steps(model, height.saturating_sub(1), scroll);
                return sequence_diagram_lines(model, steps, width);
            }
            PanelTab::Costs => match LiveMetrics::new(model) {
                Some(metrics) => metrics.lines(),
                None => {
                    let hint = Line::styled("Newest first. [t] plots throughput.", DIM);
                    [cost_table_lines(model, height), vec![hint]].concat()
                }
            },
            PanelTab::Code if self.panel.size == PanelSize::Maximized => {
                code::executed_then_full_code_lines(model, width)
            }
            PanelTab::Code => code::executed_code_lines(model, width),
            PanelTab::State => state::state_tab_lines(model, self.panel.inspected, width),
            PanelTab::Log => log_tab_lines(model, width),
        };
        *scroll = (*scroll).clamp(0, lines.len().saturating_sub(height.into()) as isize);
        lines.split_off(*scroll as usize)
    }
}

impl StatefulWidget for TabbedPanel<'_> {
    type State = RenderState;

    fn render(self, area: Rect, buf: &mut Buffer, state: &mut RenderState) {
        let [tabs, body] =
            Layout::vertical([Constraint::Length(1), Constraint::Fill(1)]).areas(area);
        draw_tab_bar(self.panel, tabs, buf, &mut state.clicks);
        state.panel = self.panel;
        self.draw_selected_tab(body, buf, &mut state.panel.scroll);
    }
}

/// Draws the panels that a page shows in place of the cluster. The sequence diagram takes the rows
/// that the costs leave.
pub(super) fn draw_page_panels(model: &RunViewModel<'_>, area: Rect, buf: &mut Buffer) {
    let area = area.centered_horizontally(Constraint::Max(MAX_PAGE_PANEL_WIDTH));
    let (panels, costs) = (model.page_panels(), cost_table_lines(model, area.height));
    let heights = panels.iter().map(|panel| match panel {
        PagePanel::Sequence => Constraint::Fill(1),
        PagePanel::Costs => Constraint::Length(costs.len() as u16),
    });
    let layout = Layout::vertical(heights).flex(Flex::Center).spacing(1);
    for (panel, &area) in panels.iter().zip(layout.split(area).iter()) {
        match panel {
            PagePanel::Sequence => draw_lines(page_diagram_lines(model, area.as_size()), area, buf),
            PagePanel::Costs => draw_lines(costs.clone(), area, buf),
        }
    }
}

/// Returns the height that [`draw_log_and_vote_grids`] occupies at the top of the side column
/// `area`.
pub(super) fn grids_height(model: &RunViewModel<'_>, area: Rect) -> u16 {
    let log_rows = grids::log_grid_height(model);
    if area.width >= MIN_WIDTH_FOR_TWO_GRIDS {
        log_rows.max(VOTE_GRID_ROWS + 1) + 1
    } else {
        log_rows + VOTE_GRID_ROWS + 1
    }
}

pub(super) fn draw_log_and_vote_grids(model: &RunViewModel<'_>, area: Rect, buf: &mut Buffer) {
    let area = Rect {
        height: area.height.saturating_sub(1),
        ..area
    };
    let [log, votes] = if area.width >= MIN_WIDTH_FOR_TWO_GRIDS {
        Layout::horizontal([Constraint::Fill(1); 2])
            .spacing(2)
            .areas(area)
    } else {
        Layout::vertical([
            Constraint::Length(grids::log_grid_height(model)),
            Constraint::Fill(1),
        ])
        .areas(area)
    };
    LogGridLines::new(model, log.width).render(log, buf);
    match VoteGrid::for_focused_slot(model) {
        Some(grid) => grid.render(votes, buf),
        None => {
            let heading = heading_line("Accepted by", votes.width);
            draw_lines(
                [heading, Line::styled("No votes to show.", DIM)],
                votes,
                buf,
            );
        }
    }
}

fn draw_tab_bar(panel: PanelState, area: Rect, buf: &mut Buffer, clicks: &mut ClickAreas) {
    let gap = if area.width >= MIN_WIDTH_FOR_SPACED_TABS {
        2
    } else {
        1
    };
    let tabs = panel.tabs();
    tab_bar_widget(&tabs, &panel.tab, gap).render(area, buf);
    let widths = tabs.iter().map(|tab| display_width(&tab.to_string()));
    let targets = tabs.iter().copied().map(ClickTarget::Tab);
    clicks.extend(clipped_column_areas(widths, gap, area).zip(targets));
}

/// Returns the numbers of the steps to list in `rows` rows: mostly past ones, and a few ahead.
/// Clamps `scroll` to the run.
fn clamp_scroll_and_select_steps(
    model: &RunViewModel<'_>,
    rows: u16,
    scroll: &mut isize,
) -> RangeInclusive<u32> {
    let (rows, length) = (i64::from(rows), i64::from(model.run.branch_length()));
    let clamp = |last: i64| last.clamp(rows.min(length), length);
    let default_last = clamp(i64::from(model.run.step_number()) + rows / 4);
    let last = clamp(default_last + *scroll as i64);
    *scroll = (last - default_last) as isize;
    (last - rows + 1).max(1) as u32..=last as u32
}

/// Draws `lines`. If they don't all fit, the last row shows how many are left.
fn draw_with_overflow_count(lines: &[Line<'_>], area: Rect, buf: &mut Buffer) {
    let rows = usize::from(area.height);
    if lines.len() <= rows || rows <= 1 {
        return draw_lines(lines.iter().cloned(), area, buf);
    }
    let (shown, hidden) = lines.split_at(rows - 1);
    let count = format!("+{} lines: [m] maximize, then ↑↓", hidden.len());
    let lines = shown.iter().cloned().chain([Line::styled(count, DIM)]);
    draw_lines(lines, area, buf);
}

/// Returns the log grid, then the vote grids of the newest slots.
fn log_tab_lines(model: &RunViewModel<'_>, width: u16) -> Vec<Line<'static>> {
    let size = Size::new(width, u16::MAX);
    let mut lines: Vec<_> = LogGridLines::new(model, width).into_lines().collect();
    let last = model.run.history().last_slot().map_or(0, |slot| slot.0);
    for slot in (last.saturating_sub(LISTED_SLOTS - 1)..=last).rev() {
        let table = VoteTable::new(model.state(), Slot(slot));
        if !table.rows.is_empty() && model.shows_votes() {
            lines.extend(VoteGrid { model, table }.lines(size));
        }
    }
    lines
}
