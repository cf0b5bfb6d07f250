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
    display_width, draw_lines, first_fitting_text, format_seconds, nth_row, pad_to_width,
};
use crate::ui::theme::{self, BOLD, DIM, FAULT, HEALTHY, PLAIN};

/// The virtual time that the plot covers.
const PLOT_SPAN: Duration = Duration::from_secs(10);
/// The best-case latency of a command, in message delays.
const MESSAGE_DELAYS_PER_COMMAND: f64 = 6.0;
/// Minimum width for showing the statistics beside the plot.
const MIN_WIDTH_FOR_TWO_COLUMNS: u16 = 70;
/// The number of commands, and of elections, that even a short panel lists.
const MIN_LISTED_COSTS: usize = 8;
const FIGURES_WIDTH: u16 = 34;
const MAX_PLOT_ROWS: u16 = 12;
/// The limits on the plot's height when the statistics are below it.
const MIN_STACKED_PLOT_ROWS: u16 = 5;
const MAX_STACKED_PLOT_ROWS: u16 = 10;
const MIN_HEIGHT_FOR_LEGEND: u16 = 6;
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

pub(super) fn draw_metrics(model: &RunViewModel<'_>, area: Rect, buf: &mut Buffer) {
    let (Some(clock), Some(now)) = (model.run.clock(), model.virtual_time()) else {
        return;
    };
    let figures = metric_rows(clock, now);
    let [plot, table] = if area.width >= MIN_WIDTH_FOR_TWO_COLUMNS {
        Layout::horizontal([Constraint::Fill(1), Constraint::Length(FIGURES_WIDTH)])
            .spacing(2)
            .areas(area)
    } else {
        let plot_rows = area
            .height
            .saturating_sub(figures.len() as u16)
            .clamp(MIN_STACKED_PLOT_ROWS, MAX_STACKED_PLOT_ROWS);
        Layout::vertical([Constraint::Length(plot_rows), Constraint::Fill(1)]).areas(area)
    };
    let [plot] = Layout::vertical([Constraint::Max(MAX_PLOT_ROWS)]).areas(plot);
    draw_throughput_plot(model, clock, now, plot, buf);
    for ((name, value), row) in figures.into_iter().zip(table.rows()) {
        Line::from(name).render(row, buf);
        Line::from(value).right_aligned().render(row, buf);
    }
}

/// Draws the plot and one line of statistics in the space next to the leaders.
pub(in crate::ui) fn draw_compact_metrics(model: &RunViewModel<'_>, area: Rect, buf: &mut Buffer) {
    let (Some(clock), Some(now)) = (model.run.clock(), model.virtual_time()) else {
        return;
    };
    let [plot, figures] =
        Layout::vertical([Constraint::Fill(1), Constraint::Length(1)]).areas(area);
    draw_throughput_plot(model, clock, now, plot, buf);
    let metrics = clock.metrics();
    let line = if metrics.is_stalled(now) {
        Line::styled(
            format!(
                "no response for {}",
                format_seconds(metrics.time_since_last_response(now))
            ),
            FAULT,
        )
    } else if let (Some(latency), Some(cost)) =
        (metrics.median_latency(), metrics.messages_per_command())
    {
        let latency = format!("latency {} ms", latency.as_millis());
        let texts = [
            format!("{latency}, {cost:.0} messages per command"),
            latency,
        ];
        Line::from(first_fitting_text(texts, figures.width))
    } else {
        Line::styled("measuring…", DIM)
    };
    line.render(figures, buf);
}

/// Draws commands per second over time, on a fixed scale, with faults and elections on the axis.
fn draw_throughput_plot(
    model: &RunViewModel<'_>,
    clock: &Clock,
    now: Duration,
    area: Rect,
    buf: &mut Buffer,
) {
    let legend_rows = u16::from(area.height >= MIN_HEIGHT_FOR_LEGEND);
    let heights = [
        Constraint::Length(1),
        Constraint::Fill(1),
        Constraint::Length(1),
        Constraint::Length(legend_rows),
    ];
    let [title, bars, axis, legend] = Layout::vertical(heights).areas(area);
    let samples = clock
        .metrics()
        .throughput_samples(now, PLOT_SPAN, area.width.into());
    let best_latency = MESSAGE_DELAYS_PER_COMMAND * clock.settings().delay.as_secs_f64().max(0.001);
    let full_scale = PLOT_HEADROOM * f64::from(model.world().cluster().clients) / best_latency;
    let to_bar = |rate: f64| (rate * 100.0) as u64;

    let name = if area.width >= 30 {
        "Commands per second"
    } else {
        "Commands/s"
    };
    Line::styled(name, BOLD).render(title, buf);
    Line::from(format!("now {:.1}", samples.last().unwrap_or(&0.0)))
        .right_aligned()
        .render(title, buf);
    Sparkline::default()
        .data(samples.into_iter().map(to_bar))
        .max(to_bar(full_scale))
        .style(HEALTHY)
        .render(bars, buf);
    draw_time_axis(clock, now, axis, buf);
    let start = format!("-{} s", PLOT_SPAN.as_secs());
    let room = legend.width.saturating_sub(display_width(" now"));
    let text = first_fitting_text([format!("{start}  ▴ election ✗ crash"), start], room);
    draw_lines([Line::styled(text, DIM)], legend, buf);
    Line::from(Span::styled("now", DIM))
        .right_aligned()
        .render(nth_row(legend, 0), buf);
}

fn draw_time_axis(clock: &Clock, now: Duration, area: Rect, buf: &mut Buffer) {
    if area.is_empty() {
        return;
    }
    buf.set_string(area.x, area.y, "─".repeat(area.width.into()), DIM);
    let mut marks: Vec<_> = clock.metrics().recent_marks(now, PLOT_SPAN).collect();
    // Faults are drawn last, over the elections.
    marks.sort_by_key(|(_, mark)| !matches!(mark, TimeAxisMark::Election(_)));
    for (time, mark) in marks {
        let age = now
            .saturating_sub(time)
            .div_duration_f64(PLOT_SPAN)
            .min(1.0);
        let x = area.right() - 1 - (age * f64::from(area.width - 1)) as u16;
        let (symbol, style) = match mark {
            TimeAxisMark::Election(ballot) => ("▴", theme::leader_style(ballot.leader)),
            TimeAxisMark::Crash(_) => ("✗", FAULT),
            TimeAxisMark::Partition => ("║", FAULT),
            TimeAxisMark::Restart(_) | TimeAxisMark::Heal => ("+", HEALTHY),
        };
        buf.set_string(x, area.y, symbol, Style::reset().patch(style));
    }
}

fn metric_rows(clock: &Clock, now: Duration) -> Vec<(&'static str, Span<'static>)> {
    let (metrics, settings) = (clock.metrics(), clock.settings());
    let silence_style = if metrics.is_stalled(now) {
        FAULT.patch(BOLD)
    } else {
        PLAIN
    };
    let cost = metrics
        .messages_per_command()
        .map_or("-".to_owned(), |count| format!("{count:.0}"));
    let network = format!(
        "{} ± {} ms, {}%",
        settings.delay.as_millis(),
        settings.jitter.as_millis(),
        settings.loss_percent
    );
    vec![
        (
            "No response for",
            Span::styled(
                format_seconds(metrics.time_since_last_response(now)),
                silence_style,
            ),
        ),
        (
            "Longest gap",
            format_seconds(metrics.longest_response_gap(now)).into(),
        ),
        (
            "Median latency",
            format_millis(metrics.median_latency()).into(),
        ),
        ("Messages per command", cost.into()),
        ("Elections", metrics.election_count().to_string().into()),
        ("Back-off [k]", settings.back_off.to_string().into()),
        ("Base timeout [o]", format_seconds(settings.timeout).into()),
        ("Delay, loss", network.into()),
    ]
}

fn format_millis(duration: Option<Duration>) -> String {
    duration.map_or("-".to_owned(), |duration| {
        format!("{} ms", duration.as_millis())
    })
}
