//! The plot of throughput or latency over virtual time.
//!
//! ```text
//! Commands per second
//!    2 ┤   █                    the scale, and the bars
//!      │████     ████
//!    0 ┼────✗──┬5 s────────     the time axis, with ticks and a mark for each event
//!   0 s ▴    ▴                  the elections
//!           3 s: L1 crashes     the labels of the events
//! ```

use std::ops::Range;
use std::time::Duration;

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Sparkline, Widget};

use crate::engine::narration::summarize_option_change;
use crate::engine::sim::{Clock, PlotQuantity, TimeAxisMark, TimingSetting};
use crate::engine::wording::{format_count, truncate};
use crate::tui::widgets::text::{display_width, first_fitting_text, heading_line, nth_row};
use crate::tui::widgets::theme;
use crate::tui::widgets::theme::{BOLD, DIM, FAULT, HEALTHY, PLAIN};

/// The width of the vertical axis with its numbers.
const SCALE_WIDTH: u16 = 6;
/// The number of rows that are reserved for the title, the axis and two rows of bars. The events'
/// labels may not use these rows.
const MIN_HEIGHT_WITHOUT_LABELS: u16 = 4;
/// The minimum height at which elections get their own row. In a shorter plot, they are marked on
/// the time axis.
const MIN_HEIGHT_FOR_ELECTION_ROW: u16 = 8;
const MIN_WIDTH_FOR_LEGEND: u16 = 50;
/// The possible intervals between two ticks of the time axis, in seconds.
const TICK_INTERVALS: [u64; 9] = [1, 2, 5, 10, 20, 60, 120, 300, 1200];
const MIN_COLUMNS_PER_TICK: u16 = 10;
/// The number of bar heights that one row can show, from `▁` to `█`.
const LEVELS_PER_ROW: u16 = 8;

/// A bar chart of throughput or latency. Faults, changes of settings and elections are marked below
/// the bars.
pub(crate) struct ThroughputPlot<'a> {
    pub(crate) clock: &'a Clock,
    pub(crate) quantity: PlotQuantity,
    /// The current time. No bars are drawn past it.
    pub(crate) now: Duration,
    /// The times at the left and right edges.
    pub(crate) time_range: Range<Duration>,
}

/// The text below the axis for one event.
struct EventLabel {
    text: String,
    /// The label's position within the rows of labels. Row 0 is the bottom row, so that older
    /// labels are stacked above newer ones.
    area: Rect,
}

impl Widget for ThroughputPlot<'_> {
    fn render(self, area: Rect, buf: &mut Buffer) {
        let election_row_height = u16::from(area.height >= MIN_HEIGHT_FOR_ELECTION_ROW);
        let split_off_scale = |row| {
            Layout::horizontal([Constraint::Length(SCALE_WIDTH), Constraint::Fill(1)]).areas(row)
        };
        let spare_rows =
            area.height.saturating_sub(MIN_HEIGHT_WITHOUT_LABELS + election_row_height);
        let labels = self.place_labels(area.width, spare_rows);
        let label_height = labels.iter().map(|label| label.area.bottom()).max();
        let [title, bars, axis, election_row, label_area] = Layout::vertical([
            Constraint::Length(1),
            Constraint::Fill(1),
            Constraint::Length(1),
            Constraint::Length(election_row_height),
            Constraint::Length(label_height.unwrap_or(0)),
        ])
        .areas(area);
        let ([scale, bars], [origin, axis]) = (split_off_scale(bars), split_off_scale(axis));
        self.draw_title(title, buf);
        self.draw_bars(scale, bars, buf);
        Line::styled("0 ┼", DIM).right_aligned().render(origin, buf);
        heading_line("", axis.width).render(axis, buf);
        let [start, elections] = split_off_scale(election_row);
        let seconds = self.time_range.start.as_secs_f64().round();
        let seconds =
            first_fitting_text([format!("{seconds} s "), format!("{seconds}s")], SCALE_WIDTH);
        Line::styled(seconds, DIM).right_aligned().render(start, buf);
        let elections = if election_row_height > 0 { elections } else { axis };
        self.draw_marks(axis, elections, buf);
        self.draw_ticks(axis, buf);
        for EventLabel { text, area } in labels {
            let y = label_area.bottom().saturating_sub(area.bottom());
            let area = Rect { x: label_area.x + area.x, y, ..area };
            Line::from(text).render(area.intersection(label_area), buf);
        }
    }
}

impl ThroughputPlot<'_> {
    /// Returns the longest time span that a plot of `width` columns can show with a bar for each
    /// second. In a longer span, a bar would average over several seconds, which could hide a short
    /// outage.
    pub(crate) fn max_duration(width: u16) -> Duration {
        Duration::from_secs(width.saturating_sub(SCALE_WIDTH).max(1).into())
    }

    fn draw_title(&self, area: Rect, buf: &mut Buffer) {
        let titles = match self.quantity {
            PlotQuantity::Throughput => {
                ["Commands completed in each second", "Commands per second"]
            }
            PlotQuantity::Latency => ["Latency of the latest command, in ms", "Latency in ms"],
        };
        let title = first_fitting_text(titles.map(str::to_owned), area.width);
        Span::styled(title, BOLD).render(area, buf);
        if area.width >= MIN_WIDTH_FOR_LEGEND {
            Span::styled("▴ election", DIM).into_right_aligned_line().render(area, buf);
        }
    }

    fn draw_bars(&self, scale: Rect, area: Rect, buf: &mut Buffer) {
        let columns = u32::from(area.width);
        let time_of = |column| self.time_range.start + self.plotted_duration() * column / columns;
        // Leave out the throughput of the current second. That second isn't over, so its count
        // would look like a dip.
        let end = match self.quantity {
            PlotQuantity::Throughput => Duration::from_secs(self.now.as_secs()),
            PlotQuantity::Latency => self.now,
        };
        let heights: Vec<f64> = (0..columns)
            .map(|column| time_of(column)..time_of(column + 1))
            .take_while(|interval| interval.end <= end)
            .map(|interval| self.clock.metrics().bar_height(self.quantity, interval))
            .collect();
        let top = round_up_scale(heights.iter().copied().fold(0.0, f64::max));
        for row in scale.rows() {
            Line::styled("│", DIM).right_aligned().render(row, buf);
        }
        let labels = [format!("{top} ┤"), format!("{top}┤"), format!("{}k┤", top / 1000.0)];
        let label = first_fitting_text(labels, SCALE_WIDTH);
        Line::styled(label, DIM).right_aligned().render(nth_row(scale, 0), buf);
        // Rounding up keeps a low bar from looking like an outage.
        let levels = area.height * LEVELS_PER_ROW;
        let level_of = |height: f64| (height * f64::from(levels) / top).ceil() as u64;
        Sparkline::default()
            .data(heights.into_iter().map(level_of))
            .max(levels.into())
            .style(HEALTHY)
            .render(area, buf);
    }

    /// Draws the symbol of each event on the `axis`. Elections go in the `elections` row instead.
    fn draw_marks(&self, axis: Rect, elections: Rect, buf: &mut Buffer) {
        for (time, mark) in self.clock.metrics().marks_since(self.time_range.start) {
            let (symbol, style, row) = match mark {
                TimeAxisMark::Election(ballot) => {
                    ("▴", theme::leader_style(ballot.leader), elections)
                }
                TimeAxisMark::Crash(_) | TimeAxisMark::DiskLoss(_) => ("✗", FAULT, axis),
                TimeAxisMark::LinkCut => ("║", FAULT, axis),
                TimeAxisMark::Slowdown(_) => ("~", FAULT, axis),
                TimeAxisMark::Restart(_)
                | TimeAxisMark::LinkRepair
                | TimeAxisMark::NetworkRepair => ("+", HEALTHY, axis),
                TimeAxisMark::Reconfiguration(_)
                | TimeAxisMark::TimingChange(_)
                | TimeAxisMark::ProtocolOptionChange(_) => ("┴", PLAIN, axis),
            };
            let cell = Rect::new(row.x + self.column_of(time, row.width), row.y, 1, 1);
            Span::styled(symbol, Style::reset().patch(style)).render(cell.intersection(row), buf);
        }
    }

    /// Draws ticks on the `axis` at round times, such as `5 s`, wherever the events' marks have
    /// left room. If a mark is already at the position of a tick, the mark stays and the tick is
    /// omitted.
    fn draw_ticks(&self, axis: Rect, buf: &mut Buffer) {
        let Range { start, end } = self.time_range;
        let is_wide_enough = |&seconds: &u64| {
            self.column_of(start + Duration::from_secs(seconds), axis.width) >= MIN_COLUMNS_PER_TICK
        };
        let Some(interval) = TICK_INTERVALS.into_iter().find(is_wide_enough) else {
            return;
        };
        let is_free = |area: Rect, buf: &Buffer| {
            area.positions().all(|cell| axis.contains(cell) && buf[cell].symbol() == "─")
        };
        let seconds = start.as_secs() + 1..=end.as_secs();
        for second in seconds.filter(|second| second.is_multiple_of(interval)) {
            let x = axis.x + self.column_of(Duration::from_secs(second), axis.width);
            // End the text with a dash. Otherwise the time would seem to belong to a mark that
            // directly follows it.
            let text = format!("{second} s─");
            let tick = Rect::new(x, axis.y, 1, 1);
            let text_area = Rect::new(x + 1, axis.y, display_width(&text), 1);
            if !is_free(text_area, buf) {
                continue;
            }
            Span::styled(text, DIM).render(text_area, buf);
            if is_free(tick, buf) {
                Span::styled("┬", DIM).render(tick, buf);
            }
        }
    }

    /// Places the events' labels below their marks, in `row_count` rows of `width` columns. The
    /// newest label goes in the bottom row. If there isn't enough room, older events get no label.
    fn place_labels(&self, width: u16, row_count: u16) -> Vec<EventLabel> {
        let marks = self.clock.metrics().marks_since(self.time_range.start);
        let events = marks.filter_map(|(time, mark)| Some((time, describe_mark(mark)?)));
        let mut labels: Vec<EventLabel> = Vec::new();
        for (time, event) in events.rev() {
            let seconds = (time.as_secs_f64() * 10.0).round() / 10.0;
            let text = truncate(&format!("{seconds} s: {event}"), width);
            let text_width = display_width(&text);
            let mark_x = SCALE_WIDTH + self.column_of(time, width.saturating_sub(SCALE_WIDTH));
            let x = mark_x.min(width.saturating_sub(text_width));
            let mut places = (0..row_count).map(|y| Rect::new(x, y, text_width + 2, 1));
            let is_free = |area: &Rect| labels.iter().all(|label| !label.area.intersects(*area));
            if let Some(area) = places.find(is_free) {
                labels.push(EventLabel { text, area });
            }
        }
        labels
    }

    fn column_of(&self, time: Duration, width: u16) -> u16 {
        let fraction =
            time.saturating_sub(self.time_range.start).div_duration_f64(self.plotted_duration());
        ((fraction * f64::from(width)) as u16).min(width.saturating_sub(1))
    }

    fn plotted_duration(&self) -> Duration {
        self.time_range.end.saturating_sub(self.time_range.start)
    }
}

/// Returns the top of the scale for bars up to `peak`. It is rounded up in large steps, so that the
/// scale seldom changes.
fn round_up_scale(peak: f64) -> f64 {
    let peak = peak.max(2.0);
    let unit = 10_f64.powf(peak.log10().floor());
    let mut tops = [1.5, 2.0, 3.0, 4.0, 6.0].into_iter().map(|factor| factor * unit);
    tops.find(|&top| peak <= top).unwrap_or(10.0 * unit)
}

/// Returns the label of an event, or `None` for an election. Elections are too frequent to label.
fn describe_mark(mark: TimeAxisMark) -> Option<String> {
    Some(match mark {
        TimeAxisMark::Election(_) => return None,
        TimeAxisMark::Crash(machine) => format!("{machine} crashes"),
        TimeAxisMark::Restart(machine) => format!("{machine} restarts"),
        TimeAxisMark::DiskLoss(machine) => format!("{machine} loses its disk"),
        TimeAxisMark::LinkCut => "partition".to_owned(),
        TimeAxisMark::LinkRepair => "links restored".to_owned(),
        TimeAxisMark::Slowdown(machine) => format!("{machine} is slow"),
        TimeAxisMark::NetworkRepair => "network heals".to_owned(),
        TimeAxisMark::ProtocolOptionChange(protocol_change) => {
            summarize_option_change(protocol_change).to_lowercase()
        }
        TimeAxisMark::Reconfiguration(count) => {
            format!("reconfigure to {}", format_count(count, "acceptor", "acceptors"))
        }
        TimeAxisMark::TimingChange(timing) => describe_timing_setting(timing),
    })
}

fn describe_timing_setting(setting: TimingSetting) -> String {
    match setting {
        TimingSetting::Seed(seed) => format!("seed {seed}"),
        TimingSetting::Delay(time) => format!("message delay {} ms", time.as_millis()),
        TimingSetting::Jitter(percent) => format!("jitter {percent}%"),
        TimingSetting::Loss(percent) => format!("{percent}% of messages lost"),
        TimingSetting::Service(time) => format!("{} ms of work per message", time.as_millis()),
        TimingSetting::Disk(time) => format!("disk write {} ms", time.as_millis()),
        TimingSetting::Ping(time) => format!("ping every {} ms", time.as_millis()),
        TimingSetting::Timeout(time) => format!("timeout {} ms", time.as_millis()),
        TimingSetting::BackOff(policy) => policy.label().to_owned(),
    }
}
