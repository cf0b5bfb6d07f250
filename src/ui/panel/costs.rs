//! The Costs tab: messages and message delays, or in timed mode throughput and latency.

use std::time::Duration;

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Sparkline, Widget};

use crate::app::RunViewModel;
use crate::sim::{Clock, MessageCost, TimeAxisMark};
use crate::ui::text::{
    display_width, first_fitting_text, format_seconds, heading_line, pad_to_width,
};
use crate::ui::theme::{self, BOLD, DIM, FAULT, HEALTHY};

/// The virtual time that the plot covers.
const PLOT_SPAN: Duration = Duration::from_secs(10);
/// The best-case latency of a command, in message delays.
const MESSAGE_DELAYS_PER_COMMAND: f64 = 6.0;
/// Minimum width for showing the statistics beside the plot.
const MIN_WIDTH_FOR_TWO_COLUMNS: u16 = 70;
/// The minimum number of commands and of elections to list, even in a short panel.
const MIN_LISTED_COSTS: usize = 8;
const FIGURES_WIDTH: u16 = 34;
const MAX_PLOT_ROWS: u16 = 12;
/// The limits on the plot's height when the statistics are below it.
const MIN_STACKED_PLOT_ROWS: u16 = 5;
const MAX_STACKED_PLOT_ROWS: u16 = 10;
const MIN_HEIGHT_FOR_LEGEND: u16 = 6;
const MIN_WIDTH_FOR_FULL_TITLE: u16 = 30;
/// Keeps the scale of the plot finite on a network without delay.
const MIN_PLOTTED_DELAY: Duration = Duration::from_millis(1);
/// The top of the plot, as a multiple of the best-case throughput.
const PLOT_HEADROOM: f64 = 1.25;

/// Returns the costs of the newest commands and elections, for a panel of `height` rows.
pub(super) fn cost_table_lines(model: &RunViewModel<'_>, height: u16) -> Vec<Line<'static>> {
    let max_entries = usize::from(height / 5).max(MIN_LISTED_COSTS);
    let costs = model.run.costs();
    let row = |name: String, style: Style, cost: &MessageCost| {
        let delays = cost
            .message_delays
            .map_or("-".to_owned(), |delays| delays.to_string());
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
    lines.push(Line::styled("Newest first. [t] plots throughput.", DIM));
    lines
}

/// The throughput plot and the statistics of a timed run.
pub(in crate::ui) struct LiveMetrics<'a> {
    clock: &'a Clock,
    now: Duration,
    clients: u8,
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
        self.draw_throughput_plot(plot, buf);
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
            clients: model.world().cluster().clients,
        })
    }

    /// Draws the plot and one line of statistics in the space next to the leaders.
    pub(in crate::ui) fn draw_compact(&self, area: Rect, buf: &mut Buffer) {
        let [plot, summary] =
            Layout::vertical([Constraint::Fill(1), Constraint::Length(1)]).areas(area);
        self.draw_throughput_plot(plot, buf);
        self.summary_line(summary.width).render(summary, buf);
    }

    fn summary_line(&self, width: u16) -> Line<'static> {
        let metrics = self.clock.metrics();
        if metrics.is_stalled(self.now) {
            let silence = format_seconds(metrics.time_since_last_response(self.now));
            return Line::styled(format!("no response for {silence}"), FAULT);
        }
        let Some((latency, cost)) = metrics.median_latency().zip(metrics.messages_per_command())
        else {
            return Line::styled("measuring…", DIM);
        };
        let latency = format!("latency {} ms", latency.as_millis());
        let with_cost = format!("{latency}, {cost:.0} messages per command");
        Line::from(first_fitting_text([with_cost, latency], width))
    }

    /// Draws commands per second over time, on a fixed scale, with faults and elections on the
    /// axis.
    fn draw_throughput_plot(&self, area: Rect, buf: &mut Buffer) {
        let legend_rows = u16::from(area.height >= MIN_HEIGHT_FOR_LEGEND);
        let heights = [
            Constraint::Length(1),
            Constraint::Fill(1),
            Constraint::Length(1),
            Constraint::Length(legend_rows),
        ];
        let [title, bars, axis, legend] = Layout::vertical(heights).areas(area);
        let metrics = self.clock.metrics();
        let samples = metrics.throughput_samples(self.now, PLOT_SPAN, area.width.into());
        let delay = self.clock.settings().delay.max(MIN_PLOTTED_DELAY);
        let best_latency = MESSAGE_DELAYS_PER_COMMAND * delay.as_secs_f64();
        let full_scale = PLOT_HEADROOM * f64::from(self.clients) / best_latency;
        let to_bar = |rate: f64| (rate * 100.0) as u64;

        let name = if area.width >= MIN_WIDTH_FOR_FULL_TITLE {
            "Commands per second"
        } else {
            "Commands/s"
        };
        Line::styled(name, BOLD).render(title, buf);
        let current = format!("now {:.1}", samples.last().unwrap_or(&0.0));
        Line::from(current).right_aligned().render(title, buf);
        Sparkline::default()
            .data(samples.into_iter().map(to_bar))
            .max(to_bar(full_scale))
            .style(HEALTHY)
            .render(bars, buf);
        self.draw_time_axis(axis, buf);
        let start = format!("-{} s", PLOT_SPAN.as_secs());
        let room = legend.width.saturating_sub(display_width(" now"));
        let text = first_fitting_text([format!("{start}  ▴ election ✗ crash"), start], room);
        Line::styled(text, DIM).render(legend, buf);
        Line::styled("now", DIM).right_aligned().render(legend, buf);
    }

    fn draw_time_axis(&self, area: Rect, buf: &mut Buffer) {
        if area.is_empty() {
            return;
        }
        heading_line("", area.width).render(area, buf);
        let metrics = self.clock.metrics();
        let mut marks: Vec<_> = metrics.recent_marks(self.now, PLOT_SPAN).collect();
        // Faults are drawn last, over the elections.
        marks.sort_by_key(|(_, mark)| !matches!(mark, TimeAxisMark::Election(_)));
        for (time, mark) in marks {
            let age = self.now.saturating_sub(time).div_duration_f64(PLOT_SPAN);
            let x = area.right() - 1 - (age.min(1.0) * f64::from(area.width - 1)) as u16;
            let (symbol, style) = match mark {
                TimeAxisMark::Election(ballot) => ("▴", theme::leader_style(ballot.leader)),
                TimeAxisMark::Crash(_) => ("✗", FAULT),
                TimeAxisMark::Partition => ("║", FAULT),
                TimeAxisMark::Restart(_) | TimeAxisMark::Heal => ("+", HEALTHY),
            };
            buf.set_string(x, area.y, symbol, Style::reset().patch(style));
        }
    }

    fn statistics(&self) -> Vec<(&'static str, Span<'static>)> {
        let (metrics, settings) = (self.clock.metrics(), self.clock.settings());
        let mut silence = Span::raw(format_seconds(metrics.time_since_last_response(self.now)));
        if metrics.is_stalled(self.now) {
            silence.style = FAULT.patch(BOLD);
        }
        let longest_gap = format_seconds(metrics.longest_response_gap(self.now));
        let latency = metrics.median_latency();
        let latency = latency.map_or("-".to_owned(), |time| format!("{} ms", time.as_millis()));
        let cost = metrics.messages_per_command();
        let cost = cost.map_or("-".to_owned(), |count| format!("{count:.0}"));
        let (delay, jitter) = (settings.delay.as_millis(), settings.jitter.as_millis());
        let network = format!("{delay} ± {jitter} ms, {}%", settings.loss_percent);
        vec![
            ("No response for", silence),
            ("Longest gap", longest_gap.into()),
            ("Median latency", latency.into()),
            ("Messages per command", cost.into()),
            ("Elections", metrics.election_count().to_string().into()),
            ("Back-off [k]", settings.back_off.to_string().into()),
            ("Base timeout [o]", format_seconds(settings.timeout).into()),
            ("Delay, loss", network.into()),
        ]
    }
}
