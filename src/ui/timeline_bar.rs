//! The timeline in the header: the current branch as a line, with marks and a dot at the current
//! step.

use std::ops::{Range, RangeInclusive};

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::widgets::Widget;

use crate::app::RunViewModel;
use crate::timeline::MarkKind;

use super::text::display_width;
use super::theme::{self, BOLD, DIM, FAULT};

/// Maximum number of marks examined per column. The most important one is shown.
const MAX_MARKS_PER_COLUMN: usize = 16;

pub(super) struct TimelineBar<'a>(pub(super) &'a RunViewModel<'a>);

/// The importance of a mark, highest first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum MarkPriority {
    Violation,
    Fault,
    Election,
    Chosen,
}

struct MarkLabel {
    priority: MarkPriority,
    text: String,
    style: Style,
}

/// Maps the steps `0..=last_step` to the columns `0..=last_column`.
struct StepToColumnScale {
    last_step: u64,
    last_column: u64,
}

impl Widget for TimelineBar<'_> {
    fn render(self, area: Rect, buf: &mut Buffer) {
        if area.width < 2 {
            return;
        }
        let run = self.0.run;
        let scale = StepToColumnScale {
            last_step: run.branch_length().max(1).into(),
            last_column: (area.width - 1).into(),
        };
        let mut labels: Vec<(u16, MarkLabel)> = (0..area.width - 1)
            .filter_map(|column| {
                Some((
                    column,
                    self.most_important_mark_label(scale.steps_in_column(column)?)?,
                ))
            })
            .collect();
        labels.sort_by_key(|(_, label)| label.priority);

        buf.set_string(area.x, area.y, "─".repeat(area.width.into()), DIM);
        let current = scale.column_of_step(run.step_number());
        buf.set_string(area.x + current, area.y, "●", Style::reset());
        let dot = current..current + 1;
        let mut taken = vec![dot];
        for (column, MarkLabel { text, style, .. }) in labels {
            let span = column..column + display_width(&text);
            if span.end <= area.width && !taken.iter().any(|other| ranges_touch(&span, other)) {
                buf.set_string(area.x + column, area.y, text, Style::reset().patch(style));
                taken.push(span);
            }
        }
    }
}

impl TimelineBar<'_> {
    /// Returns the label of the most important mark in `steps`.
    fn most_important_mark_label(&self, steps: RangeInclusive<u32>) -> Option<MarkLabel> {
        let marks = self.0.run.marks_in(steps).iter().take(MAX_MARKS_PER_COLUMN);
        let labels = marks.filter_map(|mark| self.mark_label(&mark.kind));
        labels.min_by_key(|label| label.priority)
    }

    fn mark_label(&self, mark: &MarkKind) -> Option<MarkLabel> {
        let (priority, text, style) = match mark {
            MarkKind::Violation => (MarkPriority::Violation, "!".to_owned(), FAULT.patch(BOLD)),
            MarkKind::Crash(_) => (MarkPriority::Fault, "✗".to_owned(), FAULT),
            MarkKind::Partition => (MarkPriority::Fault, "║".to_owned(), FAULT),
            MarkKind::Election(ballot) => (
                MarkPriority::Election,
                ballot.to_string(),
                theme::leader_style(ballot.leader),
            ),
            // A timed run chooses too many commands to mark.
            MarkKind::Chosen(_) if self.0.virtual_time().is_some() => return None,
            MarkKind::Chosen(vote) => (
                MarkPriority::Chosen,
                self.0.view.command_name(vote.command),
                theme::command_style(vote.command),
            ),
        };
        Some(MarkLabel {
            priority,
            text,
            style,
        })
    }
}

impl StepToColumnScale {
    fn column_of_step(&self, step: u32) -> u16 {
        (u64::from(step) * self.last_column / self.last_step) as u16
    }

    /// Returns the steps that map to `column`, or `None` if there are none.
    fn steps_in_column(&self, column: u16) -> Option<RangeInclusive<u32>> {
        let first_in =
            |column: u16| (u64::from(column) * self.last_step).div_ceil(self.last_column) as u32;
        let (first, next) = (first_in(column), first_in(column + 1));
        (first < next).then(|| first..=next - 1)
    }
}

/// Returns `true` if two ranges of columns overlap or have no gap between them.
const fn ranges_touch(left: &Range<u16>, right: &Range<u16>) -> bool {
    left.start <= right.end && right.start <= left.end
}
