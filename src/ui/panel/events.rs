//! The Events tab: one line per step.

use std::ops::RangeInclusive;

use ratatui::text::{Line, Span};

use crate::app::RunViewModel;
use crate::narration::summarize_step;
use crate::ui::highlight::highlight_notation;
use crate::ui::sequence_diagram::step_number_span;
use crate::ui::text::truncate;
use crate::ui::theme::FAULT;
use crate::ui::theme::{BOLD, DIM, PLAIN};

pub(super) fn step_summary_lines(
    model: &RunViewModel<'_>,
    numbers: RangeInclusive<u32>,
    width: u16,
) -> Vec<Line<'static>> {
    if numbers.is_empty() {
        return vec![Line::styled("No steps yet. Press Space.", DIM)];
    }
    let current = model.run.step_number();
    let steps = numbers.filter_map(|number| Some((number, model.run.step_at(number)?)));
    let lines = steps.map(|(number, step)| {
        let mut line = Line::from_iter([step_number_span(model.run, number), Span::raw(" ")]);
        let mut messages = step.sent_messages().chain(step.action.envelope());
        if messages.any(|envelope| model.is_marked_as_rejection(envelope)) {
            line.push_span(Span::styled("✗ ", FAULT));
        }
        let summary = truncate(
            &summarize_step(model.view, step),
            width.saturating_sub(line.width() as u16),
        );
        match number.cmp(&current) {
            std::cmp::Ordering::Less => line.extend(highlight_notation(model, &summary, PLAIN)),
            std::cmp::Ordering::Equal => line.extend(highlight_notation(model, &summary, BOLD)),
            std::cmp::Ordering::Greater => line.push_span(Span::styled(summary, DIM)),
        }
        line
    });
    lines.collect()
}
