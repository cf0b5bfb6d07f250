//! The timeline in the header: the current branch as a line, with marks and a dot at the current
//! step.

use std::cmp::Reverse;
use std::ops::{Range, RangeInclusive};

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Style;
use ratatui::text::Span;
use ratatui::widgets::Widget;

use crate::app::RunViewModel;
use crate::timeline::MarkKind;

use super::text::display_width;
use super::theme::{self, BOLD, DIM, FAULT};

pub(super) struct TimelineBar<'a>(pub(super) &'a RunViewModel<'a>);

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
        let mut marks: Vec<_> = (0..area.width)
            .filter_map(|column| run.most_important_mark_in(scale.steps_in_column(column)?))
            .collect();
        marks.sort_by_key(|mark| Reverse(mark.kind.priority()));

        buf.set_string(area.x, area.y, "─".repeat(area.width.into()), DIM);
        let current = scale.column_of_step(run.step_number());
        buf.set_string(area.x + current, area.y, "●", Style::reset());
        let dot = current..current + 1;
        let mut taken = vec![dot];
        for mark in marks {
            let Some(label) = self.mark_label(mark.kind) else {
                continue;
            };
            let width = display_width(&label.content);
            let Some(last_start) = area.width.checked_sub(width) else {
                continue;
            };
            let start = scale.column_of_step(mark.step).min(last_start);
            let columns = start..start + width;
            if !taken.iter().any(|other| ranges_touch(&columns, other)) {
                let style = Style::reset().patch(label.style);
                buf.set_string(area.x + start, area.y, label.content, style);
                taken.push(columns);
            }
        }
    }
}

impl TimelineBar<'_> {
    fn mark_label(&self, mark: MarkKind) -> Option<Span<'static>> {
        Some(match mark {
            MarkKind::Violation => Span::styled("!", FAULT.patch(BOLD)),
            MarkKind::Crash(_) => Span::styled("✗", FAULT),
            MarkKind::NetworkFault => Span::styled("║", FAULT),
            MarkKind::Election(ballot) => {
                Span::styled(ballot.to_string(), theme::leader_style(ballot.leader))
            }
            // A timed run chooses too many commands to mark.
            MarkKind::Chosen(_) if self.0.virtual_time().is_some() => return None,
            MarkKind::Chosen(vote) => Span::styled(
                self.0.view.command_name(vote.command),
                theme::command_style(vote.command),
            ),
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
