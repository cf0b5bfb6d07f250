//! The plot of commands per second over virtual time.

use std::ops::Range;
use std::time::Duration;

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::{Sparkline, Widget};

use crate::sim::{BackOff, Clock, TimeAxisMark, TimingSetting};

use super::text::{display_width, first_fitting_text, heading_line, nth_row};
use super::theme::{self, BOLD, DIM, FAULT, HEALTHY, PLAIN};

/// The width of the vertical axis with its numbers.
const SCALE_WIDTH: u16 = 4;
const MIN_HEIGHT_FOR_LABELS: u16 = 6;
/// In a lower plot, elections are marked on the time axis.
const MIN_HEIGHT_FOR_ELECTION_ROW: u16 = 8;
const MIN_WIDTH_FOR_FULL_TITLE: u16 = 30;
const MIN_WIDTH_FOR_LEGEND: u16 = 50;

/// Throughput as bars, with faults, changes of settings and elections below them.
pub(super) struct ThroughputPlot<'a> {
    pub(super) clock: &'a Clock,
    /// The time up to which there are bars.
    pub(super) now: Duration,
    /// The times at the left and right edges.
    pub(super) span: Range<Duration>,
}

impl Widget for ThroughputPlot<'_> {
    fn render(self, area: Rect, buf: &mut Buffer) {
        let has_election_row = area.height >= MIN_HEIGHT_FOR_ELECTION_ROW;
        let [title, bars, axis, labels, elections] = Layout::vertical([
            Constraint::Length(1),
            Constraint::Fill(1),
            Constraint::Length(1),
            Constraint::Length((area.height >= MIN_HEIGHT_FOR_LABELS).into()),
            Constraint::Length(has_election_row.into()),
        ])
        .areas(area);
        let split = |row| {
            Layout::horizontal([Constraint::Length(SCALE_WIDTH), Constraint::Fill(1)]).areas(row)
        };
        let ([scale, bars], [origin, axis]) = (split(bars), split(axis));
        self.draw_title(title, buf);
        self.draw_bars(scale, bars, buf);
        Line::styled("0 ┼", DIM).right_aligned().render(origin, buf);
        heading_line("", axis.width).render(axis, buf);
        self.draw_elections(
            if has_election_row {
                split(elections)[1]
            } else {
                axis
            },
            buf,
        );
        self.draw_events(axis, split(labels)[1], buf);
    }
}

impl ThroughputPlot<'_> {
    fn draw_title(&self, area: Rect, buf: &mut Buffer) {
        let title = if area.width >= MIN_WIDTH_FOR_FULL_TITLE {
            "Commands per second"
        } else {
            "Commands/s"
        };
        let mut title = Line::from(Span::styled(title, BOLD));
        if area.width >= MIN_WIDTH_FOR_LEGEND {
            title.push_span(Span::styled("  ▴ election", DIM));
        }
        let policy = self.clock.settings().back_off;
        let wordings = [
            format!("back-off: {}", describe_back_off(policy)),
            format!("back-off: {policy}"),
            policy.to_string(),
        ];
        let room = area.width.saturating_sub(title.width() as u16 + 1);
        title.render(area, buf);
        Line::from(first_fitting_text(wordings, room))
            .right_aligned()
            .render(area, buf);
    }

    fn draw_bars(&self, scale: Rect, area: Rect, buf: &mut Buffer) {
        let (length, columns) = (self.length(), u32::from(area.width));
        let times = (1..=columns).map(|column| self.span.start + length * column / columns);
        let rates: Vec<f64> = times
            .take_while(|time| *time <= self.now)
            .map(|time| self.clock.metrics().throughput_at(time))
            .collect();
        let top = round_up_scale(rates.iter().copied().fold(0.0, f64::max));
        for row in scale.rows() {
            Line::styled("│", DIM).right_aligned().render(row, buf);
        }
        Line::styled(format!("{top:2} ┤"), DIM).render(nth_row(scale, 0), buf);
        Sparkline::default()
            .data(rates.into_iter().map(|rate| (rate * 100.0) as u64))
            .max(top * 100)
            .style(HEALTHY)
            .render(area, buf);
    }

    fn draw_elections(&self, row: Rect, buf: &mut Buffer) {
        for (time, mark) in self.clock.metrics().marks_since(self.span.start) {
            if let TimeAxisMark::Election(ballot) = mark {
                let style = Style::reset().patch(theme::leader_style(ballot.leader));
                Span::styled("▴", style).render(self.rest_of_row(row, time), buf);
            }
        }
    }

    /// Marks each fault and change of a setting on the `axis`, and names it in the row of `labels`.
    /// The newest is named first, and each earlier one in the room that is left.
    fn draw_events(&self, axis: Rect, labels: Rect, buf: &mut Buffer) {
        let marks = self.clock.metrics().marks_since(self.span.start);
        let events: Vec<_> = marks
            .filter_map(|(time, mark)| Some((time, event_symbol_and_label(mark)?)))
            .collect();
        let mut free = labels;
        for (time, (symbol, label)) in events.into_iter().rev() {
            let style = Style::reset().patch(symbol.style);
            symbol
                .style(style)
                .render(self.rest_of_row(axis, time), buf);
            let seconds = format!("{:.0} s", time.as_secs_f64());
            let room = self.rest_of_row(labels, time).intersection(free);
            let wordings = [format!("{seconds}: {label}"), label, seconds];
            if let Some(text) = wordings.iter().find(|it| display_width(it) <= room.width) {
                Line::from(text.as_str()).render(room, buf);
                free.width = (room.x - free.x).saturating_sub(2);
            }
        }
        let start = format!("{:.0} s", self.span.start.as_secs_f64());
        if display_width(&start) <= free.width {
            Line::styled(start, DIM).render(free, buf);
        }
    }

    /// Returns the part of `row` that begins in the column of `time`.
    fn rest_of_row(&self, row: Rect, time: Duration) -> Rect {
        let fraction = time
            .saturating_sub(self.span.start)
            .div_duration_f64(self.length());
        let column = ((fraction * f64::from(row.width)) as u16).min(row.width.saturating_sub(1));
        Rect {
            x: row.x + column,
            width: row.width - column,
            ..row
        }
    }

    fn length(&self) -> Duration {
        self.span.end.saturating_sub(self.span.start)
    }
}

/// Returns the top of the scale for rates up to `peak`. It moves in large steps, so it seldom does.
fn round_up_scale(peak: f64) -> u64 {
    let tops = [2, 4, 8, 15, 30, 60, 99];
    let top = tops.into_iter().find(|&top| peak <= top as f64);
    top.unwrap_or(peak.ceil() as u64)
}

/// Returns `None` for an election, of which there are too many to name.
fn event_symbol_and_label(mark: TimeAxisMark) -> Option<(Span<'static>, String)> {
    let (symbol, style, label) = match mark {
        TimeAxisMark::Election(_) => return None,
        TimeAxisMark::Crash(machine) => ("✗", FAULT, format!("{machine} crashes")),
        TimeAxisMark::Restart(machine) => ("+", HEALTHY, format!("{machine} restarts")),
        TimeAxisMark::LinkCut => ("║", FAULT, "partition".to_owned()),
        TimeAxisMark::Slowdown(machine) => ("~", FAULT, format!("{machine} is slow")),
        TimeAxisMark::NetworkRepair => ("+", HEALTHY, "healed".to_owned()),
        TimeAxisMark::Setting(TimingSetting::BackOff(BackOff::Fixed)) => {
            ("┴", PLAIN, "back off".to_owned())
        }
        TimeAxisMark::Setting(TimingSetting::BackOff(policy)) => {
            ("┴", PLAIN, describe_back_off(policy).to_owned())
        }
        TimeAxisMark::Setting(setting) => ("┴", PLAIN, setting.to_string()),
    };
    Some((Span::styled(symbol, style), label))
}

const fn describe_back_off(policy: BackOff) -> &'static str {
    match policy {
        BackOff::AtOnce => "retry at once",
        BackOff::Fixed => "wait for a timeout",
        BackOff::Aimd => "adaptive timeout",
    }
}
