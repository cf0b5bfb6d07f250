//! The panel's Costs tab. It lists how many messages each command and election took. In timed mode,
//! it shows a plot and measurements instead.

use std::ops::Range;
use std::time::Duration;

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::Widget;

use crate::engine::sim::{Clock, Measurement, Measurements, MessageCost, PlotQuantity};
use crate::tui::scene::RunView;
use crate::tui::widgets::charts::throughput_plot::ThroughputPlot;
use crate::tui::widgets::text::{first_fitting_text, format_seconds, pad_to_width};
use crate::tui::widgets::theme;
use crate::tui::widgets::theme::{BOLD, DIM, FAULT};

/// The span of virtual time that the measurements cover. The plot covers the same span if it is
/// wide enough.
const PLOTTED_DURATION: Duration = Duration::from_secs(20);
/// Minimum width for showing the measurements beside the plot.
const MIN_WIDTH_FOR_TWO_COLUMNS: u16 = 70;
/// The lists of commands and elections each show up to this many entries, or more in a tall panel.
const MIN_LISTED_COSTS: usize = 8;
const MEASUREMENTS_WIDTH: u16 = 34;
const MAX_PLOT_ROWS: u16 = 12;
/// The limits on the plot's height when the measurements are below it.
const MIN_STACKED_PLOT_ROWS: u16 = 6;
const MAX_STACKED_PLOT_ROWS: u16 = 10;

/// Returns the costs of the newest commands and elections, for a panel of `height` rows.
pub(crate) fn cost_table_lines(run_view: &RunView<'_>, height: u16) -> Vec<Line<'static>> {
    let max_entries = usize::from(height / 5).max(MIN_LISTED_COSTS);
    let costs = run_view.run.get_or_replay().costs();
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
        row(run_view.view.command_name(*command), theme::command_colors(*command).as_text(), cost)
    }));
    lines.push(header("Election"));
    let elections = costs.elections.iter().rev().take(max_entries);
    lines.extend(
        elections.map(|(ballot, cost)| {
            row(ballot.to_string(), theme::leader_style(ballot.leader), cost)
        }),
    );
    if run_view.world().context().options.garbage_collection {
        lines.push(Line::styled("Not counted: progress and collect.", DIM));
    }
    lines
}

/// The throughput plot and the measurements of a timed run.
pub(crate) struct TimedRunMetrics<'a> {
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
    pub(crate) fn new(run_view: &RunView<'a>) -> Option<Self> {
        Some(Self { clock: run_view.run.clock()?, now: run_view.now? })
    }

    /// Draws the plot and one line of measurements in the space next to the leaders.
    pub(crate) fn draw_compact(&self, area: Rect, buf: &mut Buffer) {
        let [plot, summary] =
            Layout::vertical([Constraint::Fill(1), Constraint::Length(1)]).areas(area);
        self.plot(plot.width).render(plot, buf);
        self.summary_line(summary.width).render(summary, buf);
    }

    /// Returns the measurements without the plot, for screen readers.
    pub(super) fn lines(&self) -> Vec<Line<'static>> {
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
        // Add a nanosecond to include the current step, because an interval excludes its end. At
        // time zero, leave the interval empty, because a rate over one nanosecond is meaningless.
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
            // Commands may have completed even though there is no latency to show. Latency isn't
            // measured for a command that was submitted before the clock started.
            return Line::styled(if measured.commands == 0 { "no response yet" } else { "" }, DIM);
        };
        let latency = format!("latency {} ms", latency.as_millis());
        let load = measured.leader_utilization * 100.0;
        let with_load = format!("{latency}, leader {load:.0}% busy");
        Line::from(first_fitting_text([with_load, latency], width))
    }

    /// Returns the measurements over the last [`PLOTTED_DURATION`], most important first.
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
