//! The messages of one column that have no label: `2● 5●` and `+●●` are waiting, `▿●● held` can't be
//! delivered, and `⊘⊘` have just been lost. Each dot has the color of its ballot.

use itertools::{Itertools, repeat_n};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::Span;
use ratatui::widgets::Widget;

use super::labels::{Direction, Label};
use crate::app::ClickTarget;
use crate::scene::picture::MessageState;
use crate::sim::Envelope;
use crate::ui::ClickAreas;
use crate::ui::text::{clipped_column_areas, message_style};
use crate::ui::theme::{DIM, FAULT, PLAIN};

/// More dots than this can't be told apart at a glance, so they are counted.
const MAX_DOTS: usize = 6;

/// The labels that are not written out.
#[derive(Default)]
pub(super) struct Dots<'a> {
    pub(super) labels: Vec<Label<'a>>,
}

/// Dots with their wording.
pub(super) struct DotRow<'a> {
    /// Each span, with the message that a click on it picks.
    pieces: Vec<(Span<'static>, Option<&'a Envelope>)>,
}

/// The ways to write dots, from the longest to the shortest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd)]
pub(super) enum Form {
    /// `2● 5● ▿● held`
    Words,
    /// `2● 5● ▿●`
    Digits,
    /// `+●● ▿●`
    Marks,
    /// `+2 ▿●`
    Counts,
    /// `+3`
    Total,
}

/// The reasons why a message has no label.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Group {
    Waiting,
    Held,
    Lost,
}

impl Group {
    const fn of(label: &Label<'_>) -> Self {
        match label.message.state {
            MessageState::Deliverable | MessageState::JustDelivered => Self::Waiting,
            MessageState::Blocked | MessageState::Held => Self::Held,
            MessageState::JustLost => Self::Lost,
        }
    }
}

impl<'a> Dots<'a> {
    /// Returns `true` if a message is held by a wall in `direction`.
    pub(super) fn touches_wall(&self, direction: Direction) -> bool {
        let mut labels = self.labels.iter();
        labels.any(|it| it.message.state == MessageState::Blocked && it.direction == direction)
    }

    /// Returns the first form from `longest` on that fits in `width` columns, or else the total.
    pub(super) fn row(&self, longest: Form, width: u16) -> DotRow<'a> {
        let forms = [Form::Words, Form::Digits, Form::Marks, Form::Counts].into_iter();
        let forms = forms.skip_while(|form| *form != longest);
        let mut rows = forms.map(|form| self.row_in_form(form));
        let fitting = rows.find(|row| row.width() <= width);
        fitting.unwrap_or_else(|| self.row_in_form(Form::Total))
    }

    fn row_in_form(&self, form: Form) -> DotRow<'a> {
        let one_per_message = |it: &Label<'a>| repeat_n(*it, 1 + it.message.other_slots.len());
        let dots = self.labels.iter().flat_map(one_per_message);
        let mut row = DotRow { pieces: Vec::new() };
        if form == Form::Total && !self.labels.iter().map(Group::of).all_equal() {
            row.push_text(format!("+{}", dots.count()));
            return row;
        }
        let mut groups = [Group::Held, Group::Waiting, Group::Lost];
        if self.touches_wall(Direction::Right) {
            groups.reverse();
        }
        for group in groups {
            let members = dots.clone().filter(|label| Group::of(label) == group);
            let members = members.collect_vec();
            if members.is_empty() {
                continue;
            }
            if !row.pieces.is_empty() {
                // "held for L0 4●" would read as one phrase.
                row.push_text(if form == Form::Words { "  " } else { " " });
            }
            match group {
                Group::Waiting => row.push_waiting(&members, form),
                Group::Held => row.push_held(&members, form),
                Group::Lost => row.push_lost(members.len(), form),
            }
        }
        row
    }
}

impl<'a> DotRow<'a> {
    pub(super) fn width(&self) -> u16 {
        self.pieces.iter().map(|(it, _)| it.width() as u16).sum()
    }

    pub(super) fn draw(&self, area: Rect, buf: &mut Buffer, clicks: &mut ClickAreas) {
        let widths = self.pieces.iter().map(|(span, _)| span.width() as u16);
        let cells = clipped_column_areas(widths, 0, area);
        for ((span, envelope), cell) in self.pieces.iter().zip(cells) {
            span.render(cell, buf);
            clicks.extend(envelope.map(|it| (cell, ClickTarget::Message(it.clone()))));
        }
    }

    /// The messages of a shared label follow its digit, and those without a digit come last.
    fn push_waiting(&mut self, labels: &[Label<'a>], form: Form) {
        let digit_of = |label: &Label<'_>| label.digit().filter(|_| form <= Form::Digits);
        let mut labels = labels.to_vec();
        labels.sort_by_key(|label| digit_of(label).unwrap_or(u8::MAX));
        let groups = labels.chunk_by(|first, second| digit_of(first) == digit_of(second));
        for (index, group) in groups.enumerate() {
            if index > 0 {
                self.push_text(" ");
            }
            if let Some(digit) = digit_of(&group[0]) {
                self.pieces.push((Span::raw(digit.to_string()), None));
                self.push_dots(&group[..1], form);
                self.push_dots(&group[1..], form);
                continue;
            }
            if !is_counted(group.len(), form) {
                self.push_text("+");
            }
            self.push_dots(group, form);
        }
    }

    /// The arrowhead of a message that a wall holds goes on the side of that wall.
    fn push_held(&mut self, labels: &[Label<'a>], form: Form) {
        let first = labels[0];
        let mut arrowhead = first.direction.held_arrowhead(first.message.state);
        // Between two walls, no one arrowhead is right.
        if labels.iter().any(|it| {
            it.message.state == MessageState::Blocked && it.direction == first.direction.opposite()
        }) {
            arrowhead.clear();
        }
        let word = (form == Form::Words).then(|| held_word(labels));
        if first.direction == Direction::Right {
            self.push_text(word.map_or_else(String::new, |word| word + " "));
            self.push_dots(labels, form);
            self.push_text(arrowhead);
        } else {
            self.push_text(arrowhead);
            self.push_dots(labels, form);
            self.push_text(word.map_or_else(String::new, |word| format!(" {word}")));
        }
    }

    fn push_lost(&mut self, count: usize, form: Form) {
        let text = if is_counted(count, form) {
            format!("⊘{count}")
        } else {
            "⊘".repeat(count)
        };
        self.pieces.push((Span::styled(text, FAULT), None));
    }

    fn push_dots(&mut self, labels: &[Label<'a>], form: Form) {
        if is_counted(labels.len(), form) {
            // A bare number would look like the digit of a message.
            let count = Span::styled(format!("+{}", labels.len()), PLAIN);
            return self.pieces.push((count, None));
        }
        for Label { message, .. } in labels {
            let dot = Span::styled("●", message_style(message.envelope, message.rejects));
            self.pieces.push((dot, Some(message.envelope)));
        }
    }

    fn push_text(&mut self, text: impl Into<String>) {
        self.pieces.push((Span::styled(text.into(), DIM), None));
    }
}

const fn is_counted(count: usize, form: Form) -> bool {
    match form {
        Form::Words | Form::Digits | Form::Marks => count > MAX_DOTS,
        Form::Counts | Form::Total => count > 1,
    }
}

/// Returns `held`, or `held for L0` if that is the node that is down and the dots are not beside it.
fn held_word(labels: &[Label<'_>]) -> String {
    let crashed_elsewhere = |label: &Label<'_>| {
        let receiver = label.message.envelope.to;
        (label.message.state == MessageState::Held && receiver != label.beside).then_some(receiver)
    };
    match labels.iter().map(crashed_elsewhere).all_equal_value() {
        Ok(Some(receiver)) => format!("held for {receiver}"),
        Ok(None) | Err(_) => "held".to_owned(),
    }
}
