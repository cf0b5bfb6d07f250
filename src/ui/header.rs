//! The header line: the title, the timeline, and whether the invariants hold.

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Margin, Rect};
use ratatui::text::{Line, Span};
use ratatui::widgets::Widget;

use crate::app::{App, RunViewModel};
use crate::narration::SafetyStatus;

use super::highlight::{highlight_ballots_and_leaders, highlight_notation};
use super::text::{display_width, truncate};
use super::theme::{BOLD, DIM, FAULT, HEALTHY, PLAIN, SELECTED, VIOLATION};
use super::timeline_bar::TimelineBar;

const MIN_WIDTH_FOR_HEADLINE: u16 = 110;

pub(super) struct Header<'a> {
    pub(super) app: &'a App,
    pub(super) model: &'a RunViewModel<'a>,
}

impl Widget for Header<'_> {
    fn render(self, area: Rect, buf: &mut Buffer) {
        let Self { app, model } = self;
        if app.text_panel().is_some() {
            draw_lesson_header(app, model, area.inner(Margin::new(1, 0)), buf);
            return;
        }
        match SafetyStatus::from_state(model.state()) {
            status @ SafetyStatus::AgreementViolated(_) => {
                draw_violation_header(model, status, area, buf);
            }
            status => draw_run_header(app, model, status, area, buf),
        }
    }
}

fn draw_violation_header(
    model: &RunViewModel<'_>,
    status: SafetyStatus,
    area: Rect,
    buf: &mut Buffer,
) {
    let inner = area.inner(Margin::new(1, 0));
    let position = format_step_position(model);
    let text = truncate(
        &status.label(model.view),
        inner.width - display_width(&position) - 1,
    );
    buf.set_style(area, VIOLATION);
    Line::from(text).render(inner, buf);
    Line::from(position).right_aligned().render(inner, buf);
}

fn draw_run_header(
    app: &App,
    model: &RunViewModel<'_>,
    status: SafetyStatus,
    area: Rect,
    buf: &mut Buffer,
) {
    let inner = area.inner(Margin::new(1, 0));
    let title = Span::styled(truncate(&app.heading().title, area.width / 3), BOLD);
    let mut right = Line::from(Span::styled(format_step_position(model), BOLD));
    if let Some(headline) = model
        .chosen_headline()
        .filter(|_| area.width >= MIN_WIDTH_FOR_HEADLINE)
    {
        right.push_span("   ");
        right.extend(highlight_notation(model, &headline, PLAIN));
    }
    right.extend(warning_spans(app, model));
    right.push_span("   ");
    right.push_span(match status {
        SafetyStatus::Holds => Span::styled("✓ invariants hold", HEALTHY),
        violated => Span::styled(
            truncate(&violated.label(model.view), area.width * 2 / 5),
            FAULT.patch(BOLD),
        ),
    });
    let widths = [
        Constraint::Length(title.width() as u16),
        Constraint::Fill(1),
        Constraint::Length(right.width() as u16),
    ];
    let [left_area, timeline_area, right_area] = Layout::horizontal(widths).spacing(1).areas(inner);
    title.render(left_area, buf);
    TimelineBar(model).render(timeline_area, buf);
    right.render(right_area, buf);
}

/// Draws the title and, right-aligned, as much of the status and position as fits.
fn draw_lesson_header(app: &App, model: &RunViewModel<'_>, area: Rect, buf: &mut Buffer) {
    let heading = app.heading();
    let title = highlight_ballots_and_leaders(&truncate(&heading.title, area.width), BOLD);
    let mut room = usize::from(area.width).saturating_sub(title.width());
    title.render(area, buf);

    let spaced = |text: &str| match text {
        "" => String::new(),
        text => format!("  {text}"),
    };
    let headline = model
        .chosen_headline()
        .map(|text| highlight_notation(model, &format!("  {text} "), PLAIN));
    let mut if_room = |part: Line<'static>| {
        room = room.checked_sub(part.width())?;
        Some(part)
    };
    // The most important part claims its room first.
    let position = if_room(Line::from(spaced(&heading.position)));
    let warnings = if_room(Line::from(warning_spans(app, model)));
    let headline = headline.and_then(&mut if_room);
    let lesson = if_room(Line::from(Span::styled(spaced(&heading.lesson), DIM)));
    let parts = [warnings, headline, lesson, position];
    let right: Line<'_> = parts.into_iter().flatten().flatten().collect();
    right.right_aligned().render(area, buf);
}

fn format_step_position(model: &RunViewModel<'_>) -> String {
    let (step, last) = (model.run.step_number(), model.run.branch_length());
    let time = model
        .virtual_time()
        .map(|now| format!("{:.2} s  ", now.as_secs_f64()))
        .unwrap_or_default();
    if step == last {
        format!("{time}step {step}")
    } else {
        format!("{time}step {step} of {last}")
    }
}

/// Returns the warning labels for enabled bugs and save errors.
fn warning_spans(app: &App, model: &RunViewModel<'_>) -> Vec<Span<'static>> {
    let mut spans = Vec::new();
    let context = model.world().context();
    if !context.is_correct_paxos() {
        let text = match context.options.bugs.len() {
            1 => "bug enabled".to_owned(),
            count @ 2.. => format!("{count} bugs enabled"),
            _ if !context.quorums_intersect() => "unsafe quorums".to_owned(),
            _ => "modified protocol".to_owned(),
        };
        spans.extend([Span::raw("  "), Span::styled(text, FAULT.patch(BOLD))]);
    }
    if app.save_error.is_some() {
        spans.extend([Span::raw("  "), Span::styled(" not saved ", SELECTED)]);
    }
    spans
}
