//! The header line: the title, the timeline, and whether the invariants hold.

use ratatui::buffer::Buffer;
use ratatui::layout::{Constraint, Layout, Margin, Rect};
use ratatui::style::Style;
use ratatui::text::{Line, Span};
use ratatui::widgets::Widget;

use crate::app::{App, RunViewModel};
use crate::narration::{SafetyStatus, safety_status};
use crate::timeline::{Mark, MarkKind};

use super::highlight::{highlight, highlight_prose};
use super::text::{columns, truncate};
use super::theme::{self, BOLD, DIM, FAULT, HEALTHY, PLAIN, SELECTED, VIOLATION};

/// Minimum width reserved for the page number next to a lesson's title.
pub(super) const MIN_POSITION_WIDTH: u16 = 13;
const MIN_WIDTH_FOR_HEADLINE: u16 = 110;
/// Maximum number of marks examined per timeline column. The most important one is shown.
const MAX_MARKS_PER_COLUMN: usize = 16;

pub(super) fn draw(app: &App, model: &RunViewModel<'_>, area: Rect, buf: &mut Buffer) {
    let inner = area.inner(Margin::new(1, 0));
    if app.screen().text_panel().is_some() {
        draw_lesson_header(app, model, inner, buf);
        return;
    }
    let status = safety_status(&model.view, model.state());
    if matches!(status, SafetyStatus::AgreementViolated(_)) {
        let position = position(model);
        let text = truncate(&status.to_string(), inner.width - columns(&position) - 1);
        buf.set_style(area, VIOLATION);
        Line::from(text).render(inner, buf);
        Line::from(position).right_aligned().render(inner, buf);
        return;
    }
    let title = Span::styled(
        truncate(&app.screen().heading().title, area.width / 3),
        BOLD,
    );
    let mut right = Line::from(Span::styled(position(model), BOLD));
    if let Some(headline) = model
        .chosen_headline()
        .filter(|_| area.width >= MIN_WIDTH_FOR_HEADLINE)
    {
        right.push_span("   ");
        right.extend(highlight(model, &headline, PLAIN));
    }
    right.extend(warnings(app, model));
    right.push_span("   ");
    right.push_span(match status {
        SafetyStatus::Holds => Span::styled("✓ invariants hold", HEALTHY),
        violated => Span::styled(
            truncate(&violated.to_string(), area.width * 2 / 5),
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
    draw_timeline(model, timeline_area, buf);
    right.render(right_area, buf);
}

/// Draws the title and, right-aligned, as much of the status and position as fits.
fn draw_lesson_header(app: &App, model: &RunViewModel<'_>, area: Rect, buf: &mut Buffer) {
    let heading = app.screen().heading();
    let title = highlight_prose(&truncate(&heading.title, area.width), BOLD);
    let mut room = usize::from(area.width).saturating_sub(title.width());
    title.render(area, buf);

    let spaced = |text: &str| match text {
        "" => String::new(),
        text => format!("  {text}"),
    };
    let headline = model
        .chosen_headline()
        .map(|text| highlight(model, &format!("  {text} "), PLAIN));
    // Each part with its place from the left, the most important first.
    let parts = [
        (3, Line::from(spaced(&heading.position))),
        (0, Line::from(warnings(app, model))),
        (1, headline.unwrap_or_default()),
        (2, Line::from(Span::styled(spaced(&heading.lesson), DIM))),
    ];
    let mut fitting = Vec::new();
    for (place, part) in parts {
        if let Some(left) = room.checked_sub(part.width()) {
            room = left;
            fitting.push((place, part));
        }
    }
    fitting.sort_by_key(|(place, _)| *place);
    let right: Line<'_> = fitting.into_iter().flat_map(|(_, part)| part).collect();
    right.right_aligned().render(area, buf);
}

fn position(model: &RunViewModel<'_>) -> String {
    let (step, last) = (model.run.step_number(), model.run.branch_length());
    let time = model
        .now()
        .map(|now| format!("{:.2} s  ", now.as_secs_f64()))
        .unwrap_or_default();
    if step == last {
        format!("{time}step {step}")
    } else {
        format!("{time}step {step} of {last}")
    }
}

/// Returns the warning labels for enabled bugs and save errors.
fn warnings(app: &App, model: &RunViewModel<'_>) -> Vec<Span<'static>> {
    let mut spans = Vec::new();
    let context = model.world().context();
    // In the story of seats, the protocol is not claimed to be Paxos.
    if !context.is_correct_paxos() && !model.view.shows_seats() {
        let text = match context.config.bugs.len() {
            1 if !model.view.is_plain_english() => "bug enabled".to_owned(),
            count @ 2.. if !model.view.is_plain_english() => format!("{count} bugs enabled"),
            _ => "unsafe variant".to_owned(),
        };
        spans.extend([Span::raw("  "), Span::styled(text, FAULT.patch(BOLD))]);
    }
    if app.save_error.is_some() {
        spans.extend([Span::raw("  "), Span::styled(" not saved ", SELECTED)]);
    }
    spans
}

/// Draws the current branch as a line with marks, and a dot at the current step.
fn draw_timeline(model: &RunViewModel<'_>, area: Rect, buf: &mut Buffer) {
    let Some(last_column) = area.width.checked_sub(1).filter(|column| *column > 0) else {
        return;
    };
    buf.set_string(area.x, area.y, "─".repeat(area.width.into()), DIM);
    let (length, columns_per_run) = (
        u64::from(model.run.branch_length().max(1)),
        u64::from(last_column),
    );
    let first_step_in = |column: u16| (u64::from(column) * length).div_ceil(columns_per_run) as u32;
    let current_column = (u64::from(model.run.step_number()) * columns_per_run / length) as u16;

    let mut candidates = Vec::new();
    for column in 0..last_column {
        let Some(last_step) = first_step_in(column + 1)
            .checked_sub(1)
            .filter(|last| *last >= first_step_in(column))
        else {
            continue;
        };
        let marks = model
            .run
            .marks_in(first_step_in(column)..=last_step)
            .iter()
            .take(MAX_MARKS_PER_COLUMN);
        let symbols = marks.filter_map(|mark| mark_symbol(model, mark));
        candidates.extend(
            symbols
                .min_by_key(|(rank, ..)| *rank)
                .map(|symbol| (symbol, column)),
        );
    }
    candidates.sort_by_key(|((rank, ..), _)| *rank);
    let current = current_column..current_column + 1;
    let mut taken = vec![current];
    for ((_, text, style), column) in candidates {
        let span = column..column + columns(&text);
        if span.end <= area.width
            && taken
                .iter()
                .all(|other| span.end < other.start || other.end < span.start)
        {
            buf.set_string(area.x + column, area.y, text, Style::reset().patch(style));
            taken.push(span);
        }
    }
    buf.set_string(area.x + current_column, area.y, "●", Style::reset());
}

/// Returns the rank, text and style of a mark. Where marks collide, the lowest rank wins.
fn mark_symbol(model: &RunViewModel<'_>, mark: &Mark) -> Option<(u8, String, Style)> {
    Some(match &mark.kind {
        MarkKind::Violation => (0, "!".to_owned(), FAULT.patch(BOLD)),
        MarkKind::Crash(_) => (1, "✗".to_owned(), FAULT),
        MarkKind::Partition => (1, "║".to_owned(), FAULT),
        MarkKind::Election(ballot) => (2, ballot.to_string(), theme::leader(ballot.leader)),
        MarkKind::Chosen(_) if model.now().is_some() => return None,
        MarkKind::Chosen(vote) => (
            3,
            model.view.command_name(vote.command),
            theme::command(vote.command),
        ),
    })
}
