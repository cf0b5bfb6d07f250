//! The Costs tab: messages and message delays, or in timed mode throughput and latency.

use std::ops::Range;
use std::time::Duration;

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::Widget;

use crate::app::RunViewModel;
use crate::sim::{Clock, Figure, Measurements, MessageCost, PlotQuantity};
use crate::ui::text::{first_fitting_text, format_seconds, pad_to_width};
use crate::ui::theme::{self, BOLD, DIM, FAULT};
use crate::ui::throughput_plot::ThroughputPlot;

/// The virtual time that the plot and the figures cover.
const PLOT_SPAN: Duration = Duration::from_secs(20);
/// Minimum width for showing the statistics beside the plot.
const MIN_WIDTH_FOR_TWO_COLUMNS: u16 = 70;
/// The minimum number of commands and of elections to list, even in a short panel.
const MIN_LISTED_COSTS: usize = 8;
const FIGURES_WIDTH: u16 = 34;
const MAX_PLOT_ROWS: u16 = 12;
/// The limits on the plot's height when the statistics are below it.
const MIN_STACKED_PLOT_ROWS: u16 = 6;
const MAX_STACKED_PLOT_ROWS: u16 = 10;

/// Returns the costs of the newest commands and elections, for a panel of `height` rows.
pub(in crate::ui) fn cost_table_lines(model: &RunViewModel<'_>, height: u16) -> Vec<Line<'static>> {
    let max_entries = usize::from(height / 5).max(MIN_LISTED_COSTS);
    let costs = model.run.costs();
    let row = |name: String, style: Style, cost: &MessageCost| {
        let delays = match (cost.message_delays, cost.election_delays) {
            (None, _) => "-".to_owned(),
            (Some(all), 0) => all.to_string(),
            (Some(all), waited) => format!("{} + {waited} election", all.saturating_sub(waited)),
        };
        let mut line = Line::from(Span::styled(name, style));
        pad_to_width(&mut line, 12);
        line.push_span(format!("{:>9}{delays:>15}", cost.messages));
        line
    };
    let header = |name: &str| Line::styled(format!("{name:<12} messages message delays"), BOLD);
    let mut lines = vec![header("Command")];
    let commands = costs.commands.iter().rev().take(max_entries);
    lines.extend(commands.map(|(command, cost)| {
        row(
            model.view.command_name(*command),
            theme::command_style(*command),
            cost,
        )
    }));
    lines.push(header("Election"));
    let elections = costs.elections.iter().rev().take(max_entries);
    lines.extend(
        elections.map(|(ballot, cost)| {
            row(ballot.to_string(), theme::leader_style(ballot.leader), cost)
        }),
    );
    lines
}

/// The throughput plot and the statistics of a timed run.
pub(in crate::ui) struct LiveMetrics<'a> {
    clock: &'a Clock,
    now: Duration,
}

impl Widget for LiveMetrics<'_> {
    fn render(self, area: Rect, buf: &mut Buffer) {
        let figures = self.statistics();
        let layout = if area.width >= MIN_WIDTH_FOR_TWO_COLUMNS {
            Layout::horizontal([Constraint::Fill(1), Constraint::Length(FIGURES_WIDTH)]).spacing(2)
        } else {
            let spare_rows = area.height.saturating_sub(figures.len() as u16);
            let plot_rows = spare_rows.clamp(MIN_STACKED_PLOT_ROWS, MAX_STACKED_PLOT_ROWS);
            Layout::vertical([Constraint::Length(plot_rows), Constraint::Fill(1)])
        };
        let [plot, table] = layout.areas(area);
        let [plot] = Layout::vertical([Constraint::Max(MAX_PLOT_ROWS)]).areas(plot);
        self.plot().render(plot, buf);
        for ((name, value), row) in figures.into_iter().zip(table.rows()) {
            name.render(row, buf);
            value.into_right_aligned_line().render(row, buf);
        }
    }
}

impl<'a> LiveMetrics<'a> {
    /// Returns `None` unless the run is in timed mode.
    pub(in crate::ui) fn new(model: &RunViewModel<'a>) -> Option<Self> {
        Some(Self {
            clock: model.run.clock()?,
            now: model.virtual_time()?,
        })
    }

    /// Draws the plot and one line of statistics in the space next to the leaders.
    pub(in crate::ui) fn draw_compact(&self, area: Rect, buf: &mut Buffer) {
        let [plot, summary] =
            Layout::vertical([Constraint::Fill(1), Constraint::Length(1)]).areas(area);
        self.plot().render(plot, buf);
        self.summary_line(summary.width).render(summary, buf);
    }

    /// Returns the statistics without the plot, for line mode.
    pub(super) fn lines(&self) -> Vec<Line<'static>> {
        let policy = (
            "Back-off",
            self.clock.settings().back_off.to_string().into(),
        );
        let rows = self.statistics().into_iter().chain([policy]);
        rows.map(|(name, value)| Line::from(format!("{name}: {value}")))
            .collect()
    }

    fn span(&self) -> Range<Duration> {
        let start = self.now.saturating_sub(PLOT_SPAN);
        start..start + PLOT_SPAN
    }

    fn plot(&self) -> ThroughputPlot<'a> {
        ThroughputPlot {
            clock: self.clock,
            quantity: PlotQuantity::Throughput,
            now: self.now,
            span: self.span(),
        }
    }

    fn measurements(&self) -> Measurements {
        self.clock.measure(self.span().start..self.now)
    }

    fn summary_line(&self, width: u16) -> Line<'static> {
        if self.clock.is_stalled(self.now) {
            let silence = self.clock.metrics().time_since_last_response(self.now);
            return Line::styled(
                format!("no response for {}", format_seconds(silence)),
                FAULT,
            );
        }
        let measured = self.measurements();
        let Some(latency) = measured.median_latency else {
            return Line::styled("no response yet", DIM);
        };
        let latency = format!("latency {} ms", latency.as_millis());
        let load = measured.leader_utilization * 100.0;
        let with_load = format!("{latency}, leader {load:.0}% busy");
        Line::from(first_fitting_text([with_load, latency], width))
    }

    /// Returns the figures for the time that the plot covers, most important first.
    fn statistics(&self) -> Vec<(&'static str, Span<'static>)> {
        let row = |figure: Figure| {
            let mut value = Span::raw(figure.to_string());
            if figure.name == Figure::LONGEST_GAP && self.clock.is_stalled(self.now) {
                value.style = FAULT.patch(BOLD);
            }
            (figure.name, value)
        };
        let without_count = self.measurements().figures().into_iter().skip(1);
        without_count.map(row).collect()
    }
}
