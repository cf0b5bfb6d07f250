//! Draws the tabbed *panel*. On a wide screen, it is in the [side column](super::screens::run),
//! below two grids. A lesson's page can also show the contents of the Code and Costs tabs.
//!
//! ```text
//! Log     1   2   3                     the log grid
//! R0      A  B?   ·
//! Slot 2: accepted by ─────────────     the vote grid
//!       A0  A1  A2
//! 0.0 B  ✓   ·   ·
//! Events Sequence Code State Costs      the tab bar
//! 31 L1 keeps B for slot 2              the selected tab
//! 32 A0 accepts ⟨0.0, 2, B⟩
//! ```

pub(super) mod code_tab;
pub(super) mod costs_tab;
pub(super) mod state_tab;

use std::ops::RangeInclusive;

use itertools::{Itertools, chain};
use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Flex, Layout, Margin, Rect, Size};
use ratatui::text::{Line, Span, Text};
use ratatui::widgets::Widget;

use self::code_tab::{executed_code_lines, executed_then_full_code_lines};
use self::costs_tab::{TimedRunMetrics, cost_table_lines};
use self::state_tab::{invariant_lines, process_state_lines};
use super::ClickAreas;
use super::charts::grids;
use super::charts::grids::log_grid;
use super::charts::reports::report_table;
use super::highlight::{highlight_notation, rejection_style};
use super::sequence::in_panel::{sequence_diagram_lines, step_number_span};
use super::sequence::on_page;
use super::text::{draw_lines, heading_line, tab_areas, tab_bar_widget};
use super::theme::{BOLD, DIM, PLAIN};
use crate::engine::narration::summarize_step;
use crate::engine::protocol::Slot;
use crate::engine::timeline::RunTree;
use crate::engine::wording::truncate;
use crate::lesson::LessonFrame;
use crate::lesson::format::PagePanel;
use crate::tui::app::{ClickTarget, InputDevice, PanelSize, PanelState, PanelTab};
use crate::tui::scene::{RunView, Scene};

/// Minimum width for showing the log grid and the vote grid side by side.
const MIN_WIDTH_FOR_TWO_GRIDS: u16 = 56;
/// The width that the tab bar needs in order to put two spaces between its tabs.
pub(super) const FULL_TAB_BAR_WIDTH: u16 = 42;
/// Height of the vote grid, which fits three ballots.
const VOTE_GRID_ROWS: u16 = 5;
/// The number of slots whose votes the Log tab lists.
const LISTED_SLOTS: u32 = 8;

/// Draws the tab bar and the selected tab. Returns the scroll position, clamped to the contents.
pub(super) fn draw(
    run_view: &RunView<'_>,
    panel: PanelState,
    device: InputDevice,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) -> isize {
    let mut scroll = panel.scroll();
    let [tabs, body] = Layout::vertical([Constraint::Length(1), Constraint::Fill(1)]).areas(area);
    draw_tab_bar(panel, tabs, buf, clicks);
    match TimedRunMetrics::new(run_view).filter(|_| panel.tab() == PanelTab::Costs) {
        Some(metrics) => metrics.render(body, buf),
        None => draw_with_overflow_count(
            &tab_lines(run_view, panel, &mut scroll, device, body.as_size()),
            body,
            buf,
        ),
    }
    scroll
}

/// Returns the lines of the selected tab from `scroll` on. Clamps `scroll` to the tab's length.
pub(super) fn tab_lines(
    run_view: &RunView<'_>,
    panel: PanelState,
    scroll: &mut isize,
    device: InputDevice,
    size: Size,
) -> Vec<Line<'static>> {
    let Size { width, height } = size;
    let mut lines = match panel.tab() {
        PanelTab::Events => {
            let run = run_view.run.get_or_replay();
            let steps = clamp_scroll_and_select_steps(run, height, scroll);
            return step_summary_lines(run_view, run, steps, width);
        }
        PanelTab::Sequence => {
            let run = run_view.run.get_or_replay();
            let steps = clamp_scroll_and_select_steps(run, height.saturating_sub(1), scroll);
            return sequence_diagram_lines(run_view, run, steps, width);
        }
        PanelTab::Costs => match TimedRunMetrics::new(run_view) {
            Some(metrics) => metrics.lines(),
            None => {
                let hint = match device {
                    InputDevice::Keyboard => "[t] plots throughput.",
                    InputDevice::Touch => "Timed mode adds a plot.",
                };
                let hint = Line::styled(hint, DIM);
                [cost_table_lines(run_view, height), vec![hint]].concat()
            }
        },
        PanelTab::Code if panel.size() == PanelSize::Maximized => {
            executed_then_full_code_lines(run_view, width)
        }
        PanelTab::Code => executed_code_lines(run_view, width),
        PanelTab::State => [
            process_state_lines(run_view, panel.inspected(), device, width),
            invariant_lines(run_view, width),
        ]
        .concat(),
        PanelTab::Log => log_tab_lines(run_view, width),
    };
    *scroll = (*scroll).clamp(0, lines.len().saturating_sub(height.into()) as isize);
    lines.split_off(*scroll as usize)
}

/// Draws the panels that a page shows in place of the cluster.
pub(super) fn draw_sequence_and_costs(
    run_view: &RunView<'_>,
    frame: &LessonFrame,
    area: Rect,
    buf: &mut Buffer,
) {
    let costs = Text::from(cost_table_lines(run_view, area.height));
    for (panel, area) in sequence_and_costs_areas(frame, costs.height(), area) {
        if panel == PagePanel::Costs {
            let width = Constraint::Length(costs.width() as u16);
            (&costs).render(area.centered_horizontally(width), buf);
        } else {
            on_page::draw(run_view, frame.first_step_of_page, area, buf);
        }
    }
}

/// Returns `false` if [`draw_sequence_and_costs`] would cut off the diagram for lack of rows.
pub(super) fn sequence_fits(run_view: &RunView<'_>, frame: &LessonFrame, area: Rect) -> bool {
    let costs_height = cost_table_lines(run_view, area.height).len();
    sequence_and_costs_areas(frame, costs_height, area).into_iter().all(|(panel, area)| {
        panel == PagePanel::Costs || on_page::fits(run_view, frame.first_step_of_page, area)
    })
}

/// Divides `area` among the panels that a page shows in place of the cluster. The sequence diagram
/// gets the rows that the table of costs doesn't need.
fn sequence_and_costs_areas(
    frame: &LessonFrame,
    costs_height: usize,
    area: Rect,
) -> Vec<(PagePanel, Rect)> {
    let panels = frame.panels.iter().copied().filter(|panel| panel.replaces_cluster());
    let heights = panels.clone().map(|panel| {
        if panel == PagePanel::Costs {
            Constraint::Length(costs_height as u16)
        } else {
            Constraint::Fill(1)
        }
    });
    let layout = Layout::vertical(heights).flex(Flex::Center).spacing(1);
    panels.zip(layout.split(area.inner(Margin::new(1, 0))).iter().copied()).collect()
}

/// Returns the height that [`draw_log_and_vote_grids`] occupies at the top of the side column
/// `area`.
pub(super) fn grids_height(scene: &Scene<'_>, area: Rect) -> u16 {
    let log_rows = grids::log_grid_height(&scene.run_view);
    // For the safety proof, make room for every ballot. The proof is about all ballots from m to n,
    // not only the highest ones.
    let proof_grid = scene.votes.as_ref().filter(|grid| grid.proof.is_some());
    let vote_rows = proof_grid.map_or(0, |grid| grid.min_size().height).max(VOTE_GRID_ROWS);
    if area.width >= MIN_WIDTH_FOR_TWO_GRIDS {
        log_rows.max(vote_rows + 1) + 1
    } else {
        log_rows + vote_rows + 1
    }
}

pub(super) fn draw_log_and_vote_grids(scene: &Scene<'_>, area: Rect, buf: &mut Buffer) {
    let run_view = &scene.run_view;
    let area = Rect { height: area.height.saturating_sub(1), ..area };
    let [log, votes] = if area.width >= MIN_WIDTH_FOR_TWO_GRIDS {
        Layout::horizontal([Constraint::Fill(1); 2]).spacing(2).areas(area)
    } else {
        Layout::vertical([
            Constraint::Length(grids::log_grid_height(run_view)),
            Constraint::Fill(1),
        ])
        .areas(area)
    };
    log_grid(run_view, log.as_size()).render(log, buf);
    // The table of reports is exactly as wide as the log grid, so that both have the same slots. It
    // may also use the blank row below the grids.
    let reports = Rect::new(votes.right() - log.width, votes.y, log.width, votes.height + 1);
    if let Some(table) = report_table(scene, true, reports.as_size()) {
        return table.render(reports, buf);
    }
    match &scene.votes {
        Some(grid) => grid.render(votes, buf),
        None => {
            let heading = heading_line("Accepted by", votes.width);
            draw_lines([heading, Line::styled("No votes to show.", DIM)], votes, buf);
        }
    }
}

fn draw_tab_bar(panel: PanelState, area: Rect, buf: &mut Buffer, clicks: &mut ClickAreas) {
    let gap = if area.width >= FULL_TAB_BAR_WIDTH { 2 } else { 1 };
    let tabs = panel.tabs();
    tab_bar_widget(&tabs, &panel.tab(), gap).render(area, buf);
    let targets = tabs.iter().copied().map(ClickTarget::Tab);
    clicks.extend(tab_areas(&tabs, gap, area).zip(targets));
}

/// Returns the numbers of the steps to list in `rows` rows. Unless the list is scrolled, most of
/// them are past steps, and a few are recorded steps ahead. Clamps `scroll` so that the list stays
/// within the run.
fn clamp_scroll_and_select_steps(
    run: &RunTree,
    rows: u16,
    scroll: &mut isize,
) -> RangeInclusive<u32> {
    let (rows, step_count) = (i64::from(rows), i64::from(run.length_including_steps_ahead()));
    let clamp = |last_listed: i64| last_listed.clamp(rows.min(step_count), step_count);
    let last_listed_unscrolled = clamp(i64::from(run.step_number()) + rows / 4);
    let last_listed = clamp(last_listed_unscrolled + *scroll as i64);
    *scroll = (last_listed - last_listed_unscrolled) as isize;
    (last_listed - rows + 1).max(1) as u32..=last_listed as u32
}

/// Draws `lines`. If they don't all fit, the last row shows how many are left.
fn draw_with_overflow_count(lines: &[Line<'_>], area: Rect, buf: &mut Buffer) {
    let rows = usize::from(area.height);
    if lines.len() <= rows || rows <= 1 {
        return draw_lines(lines.iter().cloned(), area, buf);
    }
    let (shown, hidden) = lines.split_at(rows - 1);
    let count = format!("+{} more lines", hidden.len());
    let lines = shown.iter().cloned().chain([Line::styled(count, DIM)]);
    draw_lines(lines, area, buf);
}

/// Returns the log grid, then the vote grids of the newest slots. In free play, the vote grid of
/// the last step's slot comes first, even if that slot has no votes.
fn log_tab_lines(run_view: &RunView<'_>, width: u16) -> Vec<Line<'static>> {
    let size = Size::new(width, u16::MAX);
    let mut lines = log_grid(run_view, size).lines;
    let current = run_view.current_slot.filter(|_| run_view.spoiler.is_none());
    let last = run_view.run.history().last_used_slot().map_or(0, |Slot(number)| number);
    let newest = (last.saturating_sub(LISTED_SLOTS - 1)..=last).rev().map(Slot);
    for slot in chain(current, newest).unique() {
        if let Some(votes) = &run_view.vote_grid(slot)
            && (Some(slot) == current || !votes.rows.is_empty())
        {
            lines.extend(votes.lines(size));
        }
    }
    lines
}

fn step_summary_lines(
    run_view: &RunView<'_>,
    run: &RunTree,
    numbers: RangeInclusive<u32>,
    width: u16,
) -> Vec<Line<'static>> {
    if numbers.is_empty() {
        return vec![Line::styled("No steps yet.", DIM)];
    }
    let view = &run_view.view.with_colored_command_names();
    let current = run.step_number();
    let steps = numbers.filter_map(|number| Some((number, run.step_at(number)?)));
    let lines = steps.map(|(number, step)| {
        let mut line = Line::from_iter([step_number_span(run, number), Span::raw(" ")]);
        let mut messages = step.sent_messages().chain(step.action.envelope());
        if let Some(rejection) =
            messages.find_map(|envelope| run_view.rejection(envelope, Some(step)))
        {
            line.push_span(Span::styled("✗ ", rejection_style(rejection)));
        }
        let summary =
            truncate(&summarize_step(view, step), width.saturating_sub(line.width() as u16));
        line.extend(match number.cmp(&current) {
            std::cmp::Ordering::Less => highlight_notation(&summary, PLAIN),
            std::cmp::Ordering::Equal => highlight_notation(&summary, BOLD),
            std::cmp::Ordering::Greater => Span::styled(summary, DIM).into(),
        });
        line
    });
    lines.collect()
}
