//! Draws the tabbed *panel*. On a wide screen, it is in a *side column*, below two grids. A
//! lesson's page can also show the contents of the Code and Costs tabs.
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

use std::ops::{Range, RangeInclusive};
use std::time::Duration;

use itertools::Itertools;
use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Flex, Layout, Margin, Rect, Size};
use ratatui::style::Style;
use ratatui::text::{Line, Span, Text};
use ratatui::widgets::Widget;

use super::charts::grids;
use super::charts::grids::log_grid;
use super::charts::throughput_plot::ThroughputPlot;
use super::sequence::in_panel::{sequence_diagram_lines, step_number_span};
use super::sequence::on_page;
use super::text::{
    display_width, draw_lines, first_fitting_text, format_seconds, heading_line,
    highlight_notation, pad_to_width, rejection_style, tab_areas, tab_bar_widget,
    wrap_with_hanging_indent,
};
use super::theme::{BOLD, DIM, FAULT, HEALTHY, PLAIN};
use super::{ClickAreas, theme};
use crate::engine::narration::pseudocode::{ExecutedLine, LineStatus, executed_lines};
use crate::engine::narration::summarize_step;
use crate::engine::protocol::{LeaderId, ProcessId, Slot};
use crate::engine::sim::{
    Clock, Detail, Invariant, Measurement, Measurements, MessageCost, PlotQuantity,
    recent_process_fields,
};
use crate::engine::wording::truncate;
use crate::lesson::format::PagePanel;
use crate::lesson::{LessonFrame, pseudocode_with_lesson_links};
use crate::tui::app::{ClickTarget, InputDevice, PanelSize, PanelState, PanelTab};
use crate::tui::scene::{RunHistory, Scene, Spoiler};

/// Minimum width for showing the log grid and the vote grid side by side.
const MIN_WIDTH_FOR_TWO_GRIDS: u16 = 56;
/// The room that the tab bar needs for two spaces between its tabs.
pub(super) const FULL_TAB_BAR_WIDTH: u16 = 42;
/// Height of the vote grid, which fits three ballots.
const VOTE_GRID_ROWS: u16 = 5;
/// The number of slots whose votes the Log tab lists.
const LISTED_SLOTS: u32 = 8;

/// Draws the tab bar and the selected tab. Returns the scroll position, clamped to the contents.
pub(super) fn draw(
    history: &RunHistory<'_>,
    panel: PanelState,
    device: InputDevice,
    area: Rect,
    buf: &mut Buffer,
    clicks: &mut ClickAreas,
) -> isize {
    let mut scroll = panel.scroll();
    let [tabs, body] = Layout::vertical([Constraint::Length(1), Constraint::Fill(1)]).areas(area);
    draw_tab_bar(panel, tabs, buf, clicks);
    match TimedRunMetrics::new(history).filter(|_| panel.tab() == PanelTab::Costs) {
        Some(metrics) => metrics.render(body, buf),
        None => draw_with_overflow_count(
            &tab_lines(history, panel, &mut scroll, device, body.as_size()),
            body,
            buf,
        ),
    }
    scroll
}

/// Returns the lines of the selected tab from `scroll` on. Clamps `scroll` to the tab's length.
pub(super) fn tab_lines(
    history: &RunHistory<'_>,
    panel: PanelState,
    scroll: &mut isize,
    device: InputDevice,
    size: Size,
) -> Vec<Line<'static>> {
    let Size { width, height } = size;
    let mut lines = match panel.tab() {
        PanelTab::Events => {
            let steps = clamp_scroll_and_select_steps(history, height, scroll);
            return step_summary_lines(history, steps, width);
        }
        PanelTab::Sequence => {
            let steps = clamp_scroll_and_select_steps(history, height.saturating_sub(1), scroll);
            return sequence_diagram_lines(history, steps, width);
        }
        PanelTab::Costs => match TimedRunMetrics::new(history) {
            Some(metrics) => metrics.lines(),
            None => {
                let hint = match device {
                    InputDevice::Keyboard => "[t] plots throughput.",
                    InputDevice::Touch => "Timed mode adds a plot.",
                };
                let hint = Line::styled(hint, DIM);
                [cost_table_lines(history, height), vec![hint]].concat()
            }
        },
        PanelTab::Code if panel.size() == PanelSize::Maximized => {
            executed_then_full_code_lines(history, width)
        }
        PanelTab::Code => executed_code_lines(history, width),
        PanelTab::State => [
            process_state_lines(history, panel.inspected(), device, width),
            invariant_lines(history, width),
        ]
        .concat(),
        PanelTab::Log => log_tab_lines(history, width),
    };
    *scroll = (*scroll).clamp(0, lines.len().saturating_sub(height.into()) as isize);
    lines.split_off(*scroll as usize)
}

/// Draws the panels that a page shows in place of the cluster. The sequence diagram takes the rows
/// that the costs leave.
pub(super) fn draw_sequence_and_costs(
    history: &RunHistory<'_>,
    frame: &LessonFrame,
    area: Rect,
    buf: &mut Buffer,
) {
    let area = area.inner(Margin::new(1, 0));
    let costs = Text::from(cost_table_lines(history, area.height));
    let panels = frame.panels.iter().filter(|panel| panel.replaces_cluster());
    let heights = panels.clone().map(|&panel| {
        if panel == PagePanel::Costs {
            Constraint::Length(costs.height() as u16)
        } else {
            Constraint::Fill(1)
        }
    });
    let layout = Layout::vertical(heights).flex(Flex::Center).spacing(1);
    for (&panel, &area) in panels.zip(layout.split(area).iter()) {
        if panel == PagePanel::Costs {
            let width = Constraint::Length(costs.width() as u16);
            (&costs).render(area.centered_horizontally(width), buf);
        } else {
            on_page::draw(history, frame.first_step_of_page, area, buf);
        }
    }
}

/// Returns the height that [`draw_log_and_vote_grids`] occupies at the top of the side column
/// `area`.
pub(super) fn grids_height(scene: &Scene<'_>, area: Rect) -> u16 {
    let log_rows = grids::log_grid_height(&scene.history);
    // The safety proof is about all ballots from m to n, and not only the highest ones.
    let proof_grid = scene.votes.as_ref().filter(|grid| grid.proof.is_some());
    let vote_rows = proof_grid.map_or(0, |grid| grid.min_size().height).max(VOTE_GRID_ROWS);
    if area.width >= MIN_WIDTH_FOR_TWO_GRIDS {
        log_rows.max(vote_rows + 1) + 1
    } else {
        log_rows + vote_rows + 1
    }
}

pub(super) fn draw_log_and_vote_grids(scene: &Scene<'_>, area: Rect, buf: &mut Buffer) {
    let history = &scene.history;
    let area = Rect { height: area.height.saturating_sub(1), ..area };
    let [log, votes] = if area.width >= MIN_WIDTH_FOR_TWO_GRIDS {
        Layout::horizontal([Constraint::Fill(1); 2]).spacing(2).areas(area)
    } else {
        Layout::vertical([Constraint::Length(grids::log_grid_height(history)), Constraint::Fill(1)])
            .areas(area)
    };
    log_grid(history, log.as_size()).render(log, buf);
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

/// Returns the numbers of the steps to list in `rows` rows: mostly past ones, and a few that are
/// recorded ahead of the current step. Clamps `scroll` to the run.
fn clamp_scroll_and_select_steps(
    history: &RunHistory<'_>,
    rows: u16,
    scroll: &mut isize,
) -> RangeInclusive<u32> {
    let (rows, step_count) =
        (i64::from(rows), i64::from(history.run.with_steps().length_including_steps_ahead()));
    let clamp = |last_listed: i64| last_listed.clamp(rows.min(step_count), step_count);
    let last_listed_unscrolled = clamp(i64::from(history.run.step_number()) + rows / 4);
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

/// Returns the log grid, then the vote grids of the newest slots.
fn log_tab_lines(history: &RunHistory<'_>, width: u16) -> Vec<Line<'static>> {
    let size = Size::new(width, u16::MAX);
    let mut lines = log_grid(history, size).lines;
    let last = history.run.history().last_used_slot().map_or(0, |Slot(number)| number);
    for slot in (last.saturating_sub(LISTED_SLOTS - 1)..=last).rev() {
        if let Some(votes) = &history.vote_grid(Slot(slot))
            && !votes.rows.is_empty()
        {
            lines.extend(votes.lines(size));
        }
    }
    lines
}

fn step_summary_lines(
    history: &RunHistory<'_>,
    numbers: RangeInclusive<u32>,
    width: u16,
) -> Vec<Line<'static>> {
    if numbers.is_empty() {
        return vec![Line::styled("No steps yet.", DIM)];
    }
    let view = &history.view.with_colored_command_names();
    let current = history.run.step_number();
    let steps =
        numbers.filter_map(|number| Some((number, history.run.with_steps().step_at(number)?)));
    let lines = steps.map(|(number, step)| {
        let mut line =
            Line::from_iter([step_number_span(history.run.with_steps(), number), Span::raw(" ")]);
        let mut messages = step.sent_messages().chain(step.action.envelope());
        if let Some(rejection) =
            messages.find_map(|envelope| history.rejection(envelope, Some(step)))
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

/// Separates a line of code from the values that it ran with: `if b > ballot_num │ yes: 0.0 > 0`.
pub(super) const VALUE_SEPARATOR: &str = " │ ";
const MAX_VALUES_PER_LINE: usize = 8;
/// The rest of a line that wraps is indented by this many columns more than its start.
const CONTINUATION_INDENT: usize = 4;

fn executed_code_lines(history: &RunHistory<'_>, width: u16) -> Vec<Line<'static>> {
    let step = history.run.with_steps().last_step();
    let code = step.map_or_else(Vec::new, |step| {
        executed_lines(&history.view.with_colored_command_names(), step)
    });
    if code.is_empty() {
        return vec![Line::styled("This step ran no protocol code.", DIM)];
    }
    let column = value_column(&code);
    code.iter().flat_map(|line| annotated_code_rows(line, column, width)).collect()
}

/// Returns the lines that just ran, followed by the pseudocode of every role.
fn executed_then_full_code_lines(history: &RunHistory<'_>, width: u16) -> Vec<Line<'static>> {
    let mut lines = executed_code_lines(history, width);
    for line in pseudocode_with_lesson_links(&history.world().context().options) {
        // Every line but a heading links to a lesson's page.
        let is_heading = line.page.is_none();
        if is_heading {
            lines.extend([Line::default(), heading_line(line.text, width)]);
        } else {
            lines.push(Line::from(line.text));
        }
    }
    lines
}

/// Returns the column at which values are aligned: the end of the longest line that has values.
fn value_column(code: &[ExecutedLine]) -> u16 {
    let with_values = code.iter().filter(|line| !line.annotations.is_empty());
    with_values.map(|line| display_width(line.text)).max().unwrap_or(0)
}

fn continuation_indent(line: &ExecutedLine) -> String {
    " ".repeat(line.text.len() - line.text.trim_start().len() + CONTINUATION_INDENT)
}

/// Returns the rows of `line` without its values. What didn't run is dim.
pub(super) fn code_rows(line: &ExecutedLine, width: u16) -> Vec<Line<'static>> {
    let indent = continuation_indent(line);
    let rows =
        wrap_with_hanging_indent(&with_no_break_spaces_in_brackets(line.text), width, &indent);
    let mut is_past_condition = false;
    let styled = |row: String| match line.status {
        LineStatus::ConditionFalse if is_past_condition => Line::from(Span::styled(row, DIM)),
        LineStatus::ConditionFalse => {
            let (condition, body) =
                row.split_at(row.find(':').map_or(row.len(), |colon| colon + 1));
            is_past_condition = condition.ends_with(':');
            Line::from_iter([Span::raw(condition.to_owned()), Span::styled(body.to_owned(), DIM)])
        }
        LineStatus::Skipped => Span::styled(row, DIM).into(),
        LineStatus::Ran | LineStatus::Pending if line.is_header => Span::styled(row, BOLD).into(),
        LineStatus::Ran | LineStatus::Pending => Line::from(row),
    };
    rows.into_iter().map(styled).collect()
}

/// Returns the rows of `line`, followed by its values starting at `column`. If the values don't fit
/// there, they start right after the code, or else on a new row.
fn annotated_code_rows(line: &ExecutedLine, column: u16, width: u16) -> Vec<Line<'static>> {
    let (mut rows, indent) = (code_rows(line, width), continuation_indent(line));
    let values = line.annotations.iter().take(MAX_VALUES_PER_LINE).join("; ");
    if values.is_empty() {
        return rows;
    }
    let values_width = display_width(VALUE_SEPARATOR).saturating_add(display_width(&values));
    let inline_column = [column, display_width(line.text)]
        .into_iter()
        .find(|column| column.saturating_add(values_width) <= width);
    let column = inline_column.unwrap_or(display_width(&indent) - display_width(VALUE_SEPARATOR));
    rows.extend(inline_column.is_none().then(Line::default));
    let values = truncate(&values, width.saturating_sub(column + display_width(VALUE_SEPARATOR)));
    if let Some(row) = rows.last_mut() {
        pad_to_width(row, column);
        row.push_span(Span::styled(VALUE_SEPARATOR, DIM));
        row.extend(highlight_notation(&values, DIM));
    }
    rows
}

/// Keeps a tuple such as `⟨b, s, c⟩` from being wrapped.
pub(super) fn with_no_break_spaces_in_brackets(code: &str) -> String {
    let mut depth = 0;
    let chars = code.chars().map(|char| {
        depth += i32::from("(⟨{[".contains(char)) - i32::from(")⟩}]".contains(char));
        if char == ' ' && depth > 0 { '\u{a0}' } else { char }
    });
    chars.collect()
}

/// Maximum number of list entries shown. The newest are kept.
const MAX_LIST_ENTRIES: usize = 24;

/// Returns the upper part of the State tab: the fields of one process.
pub(super) fn process_state_lines(
    history: &RunHistory<'_>,
    inspected: Option<ProcessId>,
    device: InputDevice,
    width: u16,
) -> Vec<Line<'static>> {
    let (world, view) = (history.world(), history.view.with_colored_command_names());
    let actor = history
        .run
        .with_steps()
        .last_action()
        .and_then(|action| action.involved_processes().next());
    let inspected = inspected.filter(|process| world.cluster().contains(*process));
    let process = inspected.or(actor).unwrap_or(LeaderId(0).into());
    let wrap = |text: &str| wrap_with_hanging_indent(text, width, "  ");

    let title = match device {
        InputDevice::Keyboard => format!("{process} ([i] select node)"),
        InputDevice::Touch => format!("{process} (or tap another box)"),
    };
    let mut lines = vec![heading_line(&title, width)];
    for (field, value) in recent_process_fields(world, process, MAX_LIST_ENTRIES) {
        let value = view.notation(Detail::Full).value(&value);
        let tag = if field.is_on_disk(world, process) { " (disk)" } else { "" };
        lines.extend(
            wrap(&format!("{field}{tag}: {value}"))
                .iter()
                .map(|row| highlight_notation(row, PLAIN)),
        );
    }
    lines
}

/// Returns the invariants that the run has violated so far. Returns `None` during a question,
/// because the name of one could be the answer.
pub(super) fn violated_invariants(history: &RunHistory<'_>) -> Option<Vec<Invariant>> {
    if history.spoiler == Some(Spoiler::Answer) {
        return None;
    }
    let violated = history.run.state().monitor.ever_violated_invariants();
    Some(Invariant::ALL.into_iter().filter(|invariant| violated.contains(invariant)).collect())
}

fn invariant_lines(history: &RunHistory<'_>, width: u16) -> Vec<Line<'static>> {
    let Some(violated) = violated_invariants(history) else {
        return Vec::new();
    };
    let wrap = |text: &str| wrap_with_hanging_indent(text, width, "  ");
    let mut lines = vec![heading_line("Invariants", width)];
    for invariant in Invariant::ALL {
        let (mark, style) = if violated.contains(&invariant) {
            ("violated", FAULT.patch(BOLD))
        } else {
            ("✓", HEALTHY)
        };
        lines.push(Line::from_iter([
            Span::styled(mark, style),
            Span::styled(format!(" {invariant}"), BOLD),
            Span::styled(
                invariant
                    .label_in_paper()
                    .map_or(String::new(), |label| format!(" (the paper's {label})")),
                DIM,
            ),
        ]));
        lines.extend(
            wrap(&format!("  {}", invariant.meaning()))
                .into_iter()
                .map(|row| Line::styled(row, DIM)),
        );
    }
    lines
}

/// The virtual time that the measurements cover, and the plot too if it is wide enough.
const PLOTTED_DURATION: Duration = Duration::from_secs(20);
/// Minimum width for showing the measurements beside the plot.
const MIN_WIDTH_FOR_TWO_COLUMNS: u16 = 70;
/// The minimum number of commands and of elections to list, even in a short panel.
const MIN_LISTED_COSTS: usize = 8;
const MEASUREMENTS_WIDTH: u16 = 34;
const MAX_PLOT_ROWS: u16 = 12;
/// The limits on the plot's height when the measurements are below it.
const MIN_STACKED_PLOT_ROWS: u16 = 6;
const MAX_STACKED_PLOT_ROWS: u16 = 10;

/// Returns the costs of the newest commands and elections, for a panel of `height` rows.
pub(super) fn cost_table_lines(history: &RunHistory<'_>, height: u16) -> Vec<Line<'static>> {
    let max_entries = usize::from(height / 5).max(MIN_LISTED_COSTS);
    let costs = history.run.with_steps().costs();
    let row = |name: String, style: Style, cost: &MessageCost| {
        let delays = match (cost.message_delays_to_complete, cost.election_delays) {
            (None, _) => "-".to_owned(),
            (Some(total), 0) => total.to_string(),
            (Some(total), during_election) => {
                format!("{} + {during_election} election", total.saturating_sub(during_election))
            }
        };
        let mut line = Line::from(Span::styled(name, style));
        pad_to_width(&mut line, 12);
        line.push_span(format!("{:>9} {delays:>14}", cost.messages));
        line
    };
    let header = |name: &str| Line::styled(format!("{name:<12} messages message delays"), BOLD);
    let mut lines = vec![header("Command")];
    let commands = costs.commands.iter().rev().take(max_entries);
    lines.extend(commands.map(|(command, cost)| {
        row(history.view.command_name(*command), theme::command_colors(*command).as_text(), cost)
    }));
    lines.push(header("Election"));
    let elections = costs.elections.iter().rev().take(max_entries);
    lines.extend(
        elections.map(|(ballot, cost)| {
            row(ballot.to_string(), theme::leader_style(ballot.leader), cost)
        }),
    );
    if history.world().context().options.garbage_collection {
        lines.push(Line::styled("Not counted: progress and collect.", DIM));
    }
    lines
}

/// The throughput plot and the measurements of a timed run.
pub(super) struct TimedRunMetrics<'a> {
    clock: &'a Clock,
    now: Duration,
}

impl Widget for TimedRunMetrics<'_> {
    fn render(self, area: Rect, buf: &mut Buffer) {
        let measurements = self.measurement_rows();
        let layout = if area.width >= MIN_WIDTH_FOR_TWO_COLUMNS {
            Layout::horizontal([Constraint::Fill(1), Constraint::Length(MEASUREMENTS_WIDTH)])
                .spacing(2)
        } else {
            let spare_rows = area.height.saturating_sub(measurements.len() as u16);
            let plot_rows = spare_rows.clamp(MIN_STACKED_PLOT_ROWS, MAX_STACKED_PLOT_ROWS);
            Layout::vertical([Constraint::Length(plot_rows), Constraint::Fill(1)])
        };
        let [plot, table] = layout.areas(area);
        let [plot] = Layout::vertical([Constraint::Max(MAX_PLOT_ROWS)]).areas(plot);
        self.plot(plot.width).render(plot, buf);
        for ((name, value), row) in measurements.into_iter().zip(table.rows()) {
            name.render(row, buf);
            value.into_right_aligned_line().render(row, buf);
        }
    }
}

impl<'a> TimedRunMetrics<'a> {
    /// Returns `None` unless the run is in timed mode.
    pub(super) fn new(history: &RunHistory<'a>) -> Option<Self> {
        Some(Self { clock: history.run.clock()?, now: history.now? })
    }

    /// Draws the plot and one line of measurements in the space next to the leaders.
    pub(super) fn draw_compact(&self, area: Rect, buf: &mut Buffer) {
        let [plot, summary] =
            Layout::vertical([Constraint::Fill(1), Constraint::Length(1)]).areas(area);
        self.plot(plot.width).render(plot, buf);
        self.summary_line(summary.width).render(summary, buf);
    }

    /// Returns the measurements without the plot, for screen readers.
    fn lines(&self) -> Vec<Line<'static>> {
        let rows = self.measurement_rows().into_iter();
        rows.map(|(name, value)| Line::from(format!("{name}: {value}"))).collect()
    }

    fn time_range(&self, duration: Duration) -> Range<Duration> {
        let start = self.now.saturating_sub(duration);
        start..start + duration
    }

    fn plot(&self, width: u16) -> ThroughputPlot<'a> {
        ThroughputPlot {
            clock: self.clock,
            quantity: PlotQuantity::Throughput,
            now: self.now,
            time_range: self.time_range(ThroughputPlot::max_duration(width).min(PLOTTED_DURATION)),
        }
    }

    fn measurements(&self) -> Measurements {
        // An interval excludes its end, where the current step is. At 0 s it stays empty, because a
        // rate over a nanosecond would be absurd.
        let end = if self.now.is_zero() { self.now } else { self.now + Duration::from_nanos(1) };
        self.clock.measure(self.time_range(PLOTTED_DURATION).start..end)
    }

    fn summary_line(&self, width: u16) -> Line<'static> {
        if self.clock.is_stalled(self.now) {
            let time_without_response = self.clock.metrics().time_since_last_response(self.now);
            return Line::styled(
                format!("no response for {}", format_seconds(time_without_response)),
                FAULT,
            );
        }
        let measured = self.measurements();
        let Some(latency) = measured.median_latency else {
            // A command that was submitted before the clock started has no latency.
            return Line::styled(if measured.commands == 0 { "no response yet" } else { "" }, DIM);
        };
        let latency = format!("latency {} ms", latency.as_millis());
        let load = measured.leader_utilization * 100.0;
        let with_load = format!("{latency}, leader {load:.0}% busy");
        Line::from(first_fitting_text([with_load, latency], width))
    }

    /// Returns the measurements for the time that the plot covers, most important first.
    fn measurement_rows(&self) -> Vec<(&'static str, Span<'static>)> {
        let row = |measurement: Measurement| {
            let mut value = Span::raw(measurement.to_string());
            if measurement.name == Measurement::LONGEST_GAP && self.clock.is_stalled(self.now) {
                value.style = FAULT.patch(BOLD);
            }
            (measurement.name, value)
        };
        // The first measurement is the total number of commands, which the panel leaves out.
        let mut rows: Vec<_> = self.measurements().to_list().into_iter().skip(1).map(row).collect();
        if self.now > PLOTTED_DURATION {
            let period = format!("the last {} s", PLOTTED_DURATION.as_secs());
            rows.insert(0, ("Measured over", Span::raw(period)));
        }
        rows
    }
}
