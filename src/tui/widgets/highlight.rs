//! Syntax highlighting for the notation of Paxos, in narration and in an author's text alike.
//!
//! The narration puts a *mark*, an invisible character, on either side of each command's name. The
//! marks distinguish the command `A` from the word "A", and select the command's color.
//!
//! This module colors the marked commands, and each whole word that is a ballot (`0.1`) or a leader
//! (`L1`). A word consists of letters, digits, `_`, `#`, and dots that precede a digit. The numbers
//! in `section 4.1` and `1.5 s` are not treated as ballots, and neither is the quoted value
//! `“1.1”`.

use ratatui::style::{Modifier, Style};
use ratatui::text::{Line, Span};

use super::text::is_wide;
use super::theme;
use super::theme::CommandColors;
use super::voicing_marks::with_stand_ins;
use crate::engine::protocol::{Ballot, LeaderId};
use crate::engine::sim::{Envelope, Notation};
use crate::tui::scene::picture::Rejection;

/// A number that follows one of these words is a reference, not a ballot.
const REFERENCE_WORDS: [&str; 11] = [
    "chapter", "exercise", "lab", "step", "table", "fig.", "section", "sections", "figure",
    "figures", "§",
];
/// A number that is followed by one of these words is a quantity, not a ballot.
const UNITS: [&str; 10] = ["s", "ms", "sec", "seconds", "minutes", "hours", "MB", "GB", "per", "%"];

/// Colors the marked commands, ballots and leaders in `text`. The rest gets `style`.
pub(super) fn highlight_notation(text: &str, style: Style) -> Line<'static> {
    highlight(text, style, CommandColors::as_text)
}

/// Like [`highlight_notation`], but gives commands the colored background that means "chosen".
pub(super) fn highlight_notation_as_chosen(text: &str, style: Style) -> Line<'static> {
    highlight(text, style, CommandColors::as_fill)
}

type CommandStyle = fn(&CommandColors) -> Style;

fn highlight(text: &str, style: Style, command_style: CommandStyle) -> Line<'static> {
    let mut end = 0;
    line_with_merged_spans(split_words_and_gaps(text).map(|token| {
        let before = &text[..end];
        end += token.len();
        let is_plain = token.starts_with(|char: char| char.is_ascii_digit())
            && is_reference_or_quantity(before, &text[end..]);
        let style = if is_plain { style } else { token_style(token, style, command_style) };
        (token.trim_matches(Notation::is_mark), style)
    }))
}

/// Returns `true` if the number between `before` and `after` is a reference or a quantity, as in
/// "section 4.1" or "1.5 s".
fn is_reference_or_quantity(before: &str, after: &str) -> bool {
    let previous =
        before.split_whitespace().next_back().unwrap_or_default().trim_start_matches('(');
    let next = after.split_whitespace().next().unwrap_or_default();
    REFERENCE_WORDS.iter().any(|word| word.eq_ignore_ascii_case(previous))
        || UNITS.contains(&next.trim_end_matches(['.', ',', ';', ':', '?', '!', ')']))
}

/// Builds a line from `pieces`. Adjacent pieces with the same style are merged into one span,
/// because a line with fewer spans is faster to draw.
pub(super) fn line_with_merged_spans<'a>(
    pieces: impl IntoIterator<Item = (&'a str, Style)>,
) -> Line<'static> {
    let mut line = Line::default();
    for (text, style) in pieces {
        match line.spans.last_mut().filter(|last| last.style == style) {
            Some(last) => last.content.to_mut().push_str(text),
            None => line.push_span(Span::styled(text.to_owned(), style)),
        }
    }
    with_stand_ins(line)
}

fn token_style(token: &str, style: Style, command_style: CommandStyle) -> Style {
    // Don't color text that is in reverse video or has a colored background. In reverse video the
    // color would become the background, and on a colored background the text would be unreadable.
    if style.add_modifier.contains(Modifier::REVERSED) || style.bg.is_some() {
        return style;
    }
    if let Some(colors) = token.chars().next().and_then(theme::colors_for_command_mark) {
        return command_style(colors);
    }
    leader_for_word(token).map_or(style, |leader| style.patch(theme::leader_style(leader)))
}

/// Returns the style of a rejection's text, arrow and cross.
pub(super) const fn rejection_style(rejection: Rejection) -> Style {
    if rejection.can_preempt() { theme::FAULT } else { theme::GRAY_REJECTION }
}

/// Returns the style of the arrow or dot of `envelope`. A rejection gets its [`rejection_style`],
/// and any other message gets the color of its ballot, if it has one.
pub(super) fn message_style(envelope: &Envelope, rejection: Option<Rejection>) -> Style {
    match (rejection, envelope.message.ballot()) {
        (Some(rejection), _) => rejection_style(rejection),
        (None, Some(ballot)) => theme::leader_style(ballot.leader),
        (None, None) => theme::PLAIN,
    }
}

/// Splits `text` into its words, its marked names and the gaps between them.
fn split_words_and_gaps(mut text: &str) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        // Chinese and Japanese put no space around a name, so a change of width also ends a word.
        let char_class = |text: &str| (starts_with_word_char(text), text.starts_with(is_wide));
        let first = char_class(text);
        let is_new_token =
            |rest: &str| char_class(rest) != first || rest.starts_with(Notation::COMMAND_MARKS);
        let mut boundaries = text.char_indices().map(|(index, _)| index);
        let end = if text.starts_with('“') {
            text.find('”')
        } else if text.starts_with(Notation::COMMAND_MARKS) {
            text.find(Notation::END_MARK)
        } else {
            boundaries.find(|&index| is_new_token(&text[index..]))
        };
        let (token, rest) = text.split_at(end.unwrap_or(text.len()));
        text = rest;
        (!token.is_empty()).then_some(token)
    })
}

fn starts_with_word_char(text: &str) -> bool {
    let mut chars = text.chars();
    match chars.next() {
        Some('.') => chars.next().is_some_and(|next| next.is_ascii_digit()),
        Some('_' | '#' | '“') => true,
        first => first.is_some_and(char::is_alphanumeric),
    }
}

/// Returns the leader that `word` names, or whose ballot it is.
fn leader_for_word(word: &str) -> Option<LeaderId> {
    if let Ok(ballot) = word.parse::<Ballot>() {
        return Some(ballot.leader);
    }
    word.strip_prefix('L')?.parse().ok().map(LeaderId)
}

#[cfg(test)]
mod tests {
    use itertools::Itertools;

    use super::*;
    use crate::tui::widgets::text::{wrap_line, wrap_with_hanging_indent};
    use crate::tui::widgets::theme::PLAIN;

    fn colored_words(text: &str) -> Vec<String> {
        let spans = highlight_notation(text, theme::PLAIN).into_iter();
        let colored = spans.filter(|span| span.style != theme::PLAIN);
        colored.map(|span| span.content.into_owned()).collect()
    }

    #[test]
    fn ballots_and_leaders_are_colored_without_their_punctuation() {
        let colored = colored_words("L1's p2a(⟨0.1, 1, A⟩) preempts 0.0. Long live L1.");
        assert_eq!(colored, ["L1", "0.1", "0.0", "L1"]);
    }

    #[test]
    fn names_are_colored_in_text_without_spaces() {
        assert_eq!(colored_words("选票0.0属于L0，L1が"), ["0.0", "L0", "L1"]);
    }

    #[test]
    fn chinese_text_wraps_between_characters_but_not_before_punctuation() {
        let text = "选 L1 在第一阶段得到，选票是0.1。";
        let expected = ["选 L1 在", "第一阶段", "得到，选", "票是0.1。"];
        let rows = wrap_line(&highlight_notation(text, PLAIN), 9);
        assert_eq!(rows.iter().map(Line::to_string).collect_vec(), expected);
        assert_eq!(rows[3].spans[1].content, "0.1");
        assert_eq!(wrap_with_hanging_indent("必须得到，然后", 8, ""), ["必须得", "到，然后"]);
    }

    #[test]
    fn number_of_a_section_or_with_a_unit_is_not_a_ballot() {
        assert_eq!(colored_words("Read section 4.1 (Figure 2.0): 0.1 stalls for 1.5 s"), ["0.1"]);
        assert_eq!(colored_words("Ballot 1.0 took 1.0\u{a0}s."), ["1.0"]);
    }

    #[test]
    fn quoted_value_is_not_a_ballot() {
        assert_eq!(colored_words("put price “1.1,L0” in 0.1"), ["0.1"]);
    }

    #[test]
    fn part_of_a_word_is_not_colored() {
        assert!(colored_words("v0.1 0.1.0 XL1 L1_x").is_empty());
    }
}
