//! Syntax highlighting for the notation of Paxos, in narration and in an author's text alike.
//!
//! A word is colored if all of it is a ballot (`0.1`), a leader (`L1`) or the name of a command.
//! A word consists of letters, digits, `_`, `#`, no-break spaces, and dots that precede a digit.
//! So a quantity such as `1.5 s`, joined to its unit by a no-break space, is never a ballot.
//! Neither is a key or a value that the notation has quoted: `“1.1”` is one word.

use ratatui::style::{Modifier, Style};
use ratatui::text::{Line, Span};

use crate::app::RunViewModel;
use crate::protocol::{Ballot, CommandId, LeaderId};
use crate::sim::Envelope;

use super::theme;

/// Colors the commands, ballots and leaders that `text` mentions. The rest gets `style`.
pub(super) fn highlight_notation(
    model: &RunViewModel<'_>,
    text: &str,
    style: Style,
) -> Line<'static> {
    // A command's background would hide reverse video.
    let is_reversed = style.add_modifier.contains(Modifier::REVERSED);
    let spans = split_words_and_gaps(text).map(|token| match command_for_word(model, token) {
        Some(command) if !is_reversed => {
            Span::styled(token.to_owned(), theme::command_style(command))
        }
        Some(_) | None => leader_colored_span(token, style),
    });
    spans.collect()
}

/// Returns the style of a line that stands for `envelope`: red, or the color of its ballot.
pub(super) fn message_style(model: &RunViewModel<'_>, envelope: &Envelope) -> Style {
    match envelope.message.ballot() {
        _ if model.is_marked_as_rejection(envelope) => theme::FAULT,
        Some(ballot) => theme::leader_style(ballot.leader),
        None => theme::PLAIN,
    }
}

/// Colors only ballots and leaders. In an author's prose, "A" may be an article.
pub(super) fn highlight_ballots_and_leaders(text: &str, style: Style) -> Line<'static> {
    split_words_and_gaps(text)
        .map(|token| leader_colored_span(token, style))
        .collect()
}

fn leader_colored_span(token: &str, style: Style) -> Span<'static> {
    // Reversed, a color would turn into a background. On a fill, it would be unreadable.
    let allows_color = !style.add_modifier.contains(Modifier::REVERSED) && style.bg.is_none();
    let style = match leader_for_word(token) {
        Some(leader) if allows_color => style.patch(theme::leader_style(leader)),
        _ => style,
    };
    Span::styled(token.to_owned(), style)
}

/// Splits `text` into its words and the gaps between them.
fn split_words_and_gaps(mut text: &str) -> impl Iterator<Item = &str> {
    std::iter::from_fn(move || {
        let is_word = starts_with_word_char(text);
        let mut boundaries = text.char_indices().map(|(index, _)| index);
        let end = if text.starts_with('“') {
            text.find('”')
        } else {
            boundaries.find(|index| starts_with_word_char(&text[*index..]) != is_word)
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
        Some('_' | '#' | '“' | '\u{a0}') => true,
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

fn command_for_word(model: &RunViewModel<'_>, word: &str) -> Option<CommandId> {
    let labels = &model.view.command_labels;
    if let Some(index) = labels.iter().position(|label| label == word) {
        return Some(CommandId(index as u16));
    }
    let command: CommandId = word.parse().ok()?;
    let exists = model.world().context().command(command).is_some();
    (exists && model.view.command_name(command) == word).then_some(command)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn colored_words(text: &str) -> Vec<String> {
        let spans = highlight_ballots_and_leaders(text, theme::PLAIN).into_iter();
        let colored = spans.filter(|span| span.style != theme::PLAIN);
        colored.map(|span| span.content.into_owned()).collect()
    }

    #[test]
    fn ballots_and_leaders_are_colored_without_their_punctuation() {
        let colored = colored_words("L1's p2a(⟨0.1, 1, A⟩) preempts 0.0. Long live L1.");
        assert_eq!(colored, ["L1", "0.1", "0.0", "L1"]);
    }

    #[test]
    fn number_joined_to_its_unit_is_not_a_ballot() {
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
