//! Draws messages as [dots](crate::tui::scene::picture). A message is a dot if it is folded, or if
//! there is no room for its label. Each dot has the color of its ballot:
//!
//! ```text
//! 2● 5●       waiting, each after the digit key that delivers it
//! 3● L0 p1a   waiting alone, with words that say what it is
//! +●●         waiting, without digits
//! ▿●● held    can't be delivered
//! held ●●▹║   held at the wall of a partition
//! ```
//!
//! A delivered or lost message gets no dot, because a dot would seem to be in flight.

use itertools::{Itertools, repeat_n};
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::Span;
use ratatui::widgets::Widget;

use super::labels::{Direction, MessageLabel};
use crate::engine::sim::Envelope;
use crate::tui::app::ClickTarget;
use crate::tui::scene::picture::MessageState;
use crate::tui::widgets::ClickAreas;
use crate::tui::widgets::highlight::message_style;
use crate::tui::widgets::text::{clipped_column_areas, display_width};
use crate::tui::widgets::theme::{BOLD, DIM, KEYCAP, PLAIN};

/// The maximum number of dots in a group. A larger group is written as a number, because it can't
/// be counted at a glance.
const MAX_DOTS: usize = 6;

/// The messages to draw as dots.
pub(super) struct Dots<'a> {
    labels: Vec<MessageLabel<'a>>,
    /// Whether "next" may follow a *bare* dot, which is a dot without a description. `2● next` has
    /// a bare dot, but `2● p2a next` does not.
    may_tag_bare_dot: bool,
}

/// [`Dots`] that have been written in one of the formats.
pub(super) struct DotRow<'a> {
    /// The spans, each with the message to pick when the span is clicked.
    pieces: Vec<(Span<'static>, Option<&'a Envelope>)>,
}

/// The ways to write dots, from the longest to the shortest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd)]
pub(super) enum DotFormat {
    /// `▿● held  2● 5●`
    WithWords,
    /// `▿● 2● 5●`
    WithoutWords,
    /// `+3`
    CountOnly,
}

impl<'a> Dots<'a> {
    pub(super) fn new(mut labels: Vec<MessageLabel<'a>>) -> Self {
        labels.retain(|label| label.message.is_in_flight());
        Self { labels, may_tag_bare_dot: true }
    }

    /// Returns these dots for a row that also has a label. In free play, a bare dot then gets no
    /// "next", because `5▾ p2a(⟨0.1,1,A⟩) 2● next` would read as one message.
    pub(super) fn beside_label(self) -> Self {
        let is_free_play = self.labels.iter().any(|label| label.picture.mode.is_free_play());
        Self { may_tag_bare_dot: !is_free_play, ..self }
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.labels.is_empty()
    }

    /// If the dots stand for exactly two labels, splits them into one [`Dots`] per label.
    pub(super) fn split_pair(&self) -> Option<[Self; 2]> {
        self.labels.iter().map(|label| Self { labels: vec![*label], ..*self }).collect_array()
    }

    pub(super) fn width_without_words(&self) -> u16 {
        self.format(DotFormat::WithoutWords).width()
    }

    /// Returns `true` if a message is held by a wall in `direction`.
    pub(super) fn is_any_held_at_wall(&self, direction: Direction) -> bool {
        self.labels.iter().any(|label| is_at_wall(label, direction))
    }

    /// Writes the dots in `longest_format`, or in a shorter format if needed to fit in `width`
    /// cells. If nothing fits, writes only their count.
    pub(super) fn format_to_fit(&self, longest_format: DotFormat, width: u16) -> DotRow<'a> {
        use DotFormat::{CountOnly, WithWords, WithoutWords};
        [WithWords, WithoutWords]
            .into_iter()
            .skip_while(|format| *format != longest_format)
            .map(|format| self.format(format))
            .find(|row| row.width() <= width)
            .unwrap_or_else(|| self.format(CountOnly))
    }

    /// Returns the dots followed by a description, as in `3● L0 p1a`. Returns `None` unless the
    /// dots stand for a single label that can be delivered, and the result fits in `width` cells.
    pub(super) fn named(&self, width: u16) -> Option<DotRow<'a>> {
        let lone =
            self.labels.iter().exactly_one().ok().filter(|label| label.message.is_deliverable())?;
        let mut row = self.format(DotFormat::WithoutWords);
        let fits = |words: &String| row.width() + display_width(words) <= width;
        let words = lone.words_for_dot(self.may_tag_bare_dot).into_iter().find(fits)?;
        let (last_dot, _) = row.pieces.last_mut()?;
        last_dot.content.to_mut().push_str(&words);
        Some(row)
    }

    fn format(&self, format: DotFormat) -> DotRow<'a> {
        // A label such as `p2a slots 1–3` stands for several messages, and each gets a dot.
        let one_per_message =
            |label: &MessageLabel<'a>| repeat_n(*label, 1 + label.message.merged_slots.len());
        let dots = self.labels.iter().flat_map(one_per_message);
        let mut row = DotRow { pieces: Vec::new() };
        if format == DotFormat::CountOnly
            && !self.labels.iter().map(|label| label.message.is_held()).all_equal()
        {
            row.push_text(format!("+{}", dots.count()));
            return row;
        }
        // Held dots normally come first. If any are held at a wall on the right, they come last, so
        // that they are next to that wall.
        let do_held_dots_come_first = !self.is_any_held_at_wall(Direction::Right);
        for is_held in [do_held_dots_come_first, !do_held_dots_come_first] {
            let group = dots.clone().filter(|label| label.message.is_held() == is_held);
            let group = group.collect_vec();
            if group.is_empty() {
                continue;
            }
            if !row.pieces.is_empty() {
                // Put two spaces next to words. With only one, "held for L0 4●" would read as one
                // phrase.
                row.push_text(if format == DotFormat::WithWords { "  " } else { " " });
            }
            if is_held {
                row.push_held(&group, format);
            } else {
                row.push_waiting(&group, format, self.may_tag_bare_dot);
            }
        }
        row
    }
}

impl<'a> DotRow<'a> {
    pub(super) fn width(&self) -> u16 {
        self.pieces.iter().map(|(span, _)| span.width() as u16).sum()
    }

    pub(super) fn draw(&self, area: Rect, buf: &mut Buffer, clicks: &mut ClickAreas) {
        let widths = self.pieces.iter().map(|(span, _)| span.width() as u16);
        let cells = clipped_column_areas(widths, 0, area);
        for ((span, envelope), cell) in self.pieces.iter().zip(cells) {
            span.render(cell, buf);
            if let Some(envelope) = *envelope {
                clicks.push((cell, ClickTarget::Message(envelope.clone())));
            }
        }
    }

    /// Writes `2● 5●●● +●●`: the dots of each digit, and then those that have none.
    fn push_waiting(&mut self, labels: &[MessageLabel<'a>], format: DotFormat, may_tag: bool) {
        let digit_of =
            |label: &MessageLabel<'_>| label.digit().filter(|_| format <= DotFormat::WithoutWords);
        let (mut with_digit, without_digit): (Vec<MessageLabel<'a>>, Vec<_>) =
            labels.iter().partition(|label| digit_of(label).is_some());
        // Put the next message last. Between two digits, the word "next" could belong to either.
        with_digit.sort_by_key(|label| (label.message.is_next, label.digit()));
        let groups = with_digit.chunk_by(|first, second| first.digit() == second.digit());
        for (index, group) in groups.enumerate() {
            if index > 0 {
                self.push_text(" ");
            }
            let style = if group[0].picture.mode.is_task() { KEYCAP } else { PLAIN };
            if let Some(digit) = group[0].digit() {
                let keycap = Span::styled(digit.to_string(), style);
                self.pieces.push((keycap, Some(group[0].message.envelope)));
            }
            // The message that the digit delivers keeps its dot, even if the rest become `+7`.
            self.push_dots(&group[..1], format);
            self.push_dots(&group[1..], format);
            if may_tag && group[0].message.is_next && format == DotFormat::WithWords {
                self.pieces.push((Span::styled(" next", BOLD), None));
            }
        }
        if without_digit.is_empty() {
            return;
        }
        if !with_digit.is_empty() {
            self.push_text(" ");
        }
        if !shows_as_number(without_digit.len(), format) {
            self.push_text("+");
        }
        self.push_dots(&without_digit, format);
    }

    /// Writes `▿●● held`. At a wall on the right, writes `held ●●▹`, so that the arrowhead touches
    /// the wall.
    fn push_held(&mut self, labels: &[MessageLabel<'a>], format: DotFormat) {
        let MessageLabel { direction, message, .. } = labels[0];
        let is_between_walls = labels.iter().any(|label| is_at_wall(label, direction.opposite()));
        let arrowhead =
            if is_between_walls { String::new() } else { direction.held_arrowhead(message.state) };
        let (before, after) = match (direction, format) {
            (Direction::Right, DotFormat::WithWords) => {
                (format!("{} ", held_note(labels)), arrowhead)
            }
            (Direction::Right, _) => (String::new(), arrowhead),
            (_, DotFormat::WithWords) => (arrowhead, format!(" {}", held_note(labels))),
            (_, _) => (arrowhead, String::new()),
        };
        self.push_text(before);
        self.push_dots(labels, format);
        self.push_text(after);
    }

    fn push_dots(&mut self, labels: &[MessageLabel<'a>], format: DotFormat) {
        if shows_as_number(labels.len(), format) {
            // Write a plus sign, because a bare number would look like the digit of a message.
            let count = Span::styled(format!("+{}", labels.len()), PLAIN);
            self.pieces.push((count, None));
            return;
        }
        for MessageLabel { message, .. } in labels {
            let dot = Span::styled("●", message_style(message.envelope, message.rejection));
            self.pieces.push((dot, Some(message.envelope)));
        }
    }

    fn push_text(&mut self, text: impl Into<String>) {
        self.pieces.push((Span::styled(text.into(), DIM), None));
    }
}

fn is_at_wall(label: &MessageLabel<'_>, direction: Direction) -> bool {
    label.message.state == MessageState::LinkCut && label.direction == direction
}

/// Returns `true` if `count` dots are written as a number, such as `+7`.
const fn shows_as_number(count: usize, format: DotFormat) -> bool {
    match format {
        DotFormat::WithWords | DotFormat::WithoutWords => count > MAX_DOTS,
        DotFormat::CountOnly => count > 1,
    }
}

/// Returns the note for held dots, which is normally `held`. If all `labels` go to the same crashed
/// process but are drawn at another process's box, the note names the receiver: `held for L0`.
fn held_note(labels: &[MessageLabel<'_>]) -> String {
    let crashed_receiver_elsewhere = |label: &MessageLabel<'_>| {
        let receiver = label.message.envelope.to;
        (label.message.state == MessageState::ReceiverDown && receiver != label.anchor)
            .then_some(receiver)
    };
    match labels.iter().map(crashed_receiver_elsewhere).all_equal_value() {
        Ok(Some(receiver)) => format!("held for {receiver}"),
        Ok(None) | Err(_) => "held".to_owned(),
    }
}
