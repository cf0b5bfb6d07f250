//! Examines the string literals in the source text of a lesson file, to find mistakes and to locate
//! errors within a string.
//!
//! RON has two kinds of string literal. In an *ordinary* string, `"…"`, a backslash starts an
//! escape sequence. A *raw* string, `r#"…"#`, keeps backslashes and quotation marks as they are.
//! Some mistakes with either kind are valid RON, and can't be recognized once the parser has
//! decoded the string.

use super::tokens::{StringLiteral, Token, tokens, unescaped_chars};
use crate::engine::syntax::{BACKSLASH_ADVICE, FileError, TextPosition, UNCLOSED_STRING_ADVICE};

impl StringLiteral<'_> {
    /// Returns the first mistake in this literal, as a byte offset in the document and a message.
    fn first_mistake(&self) -> Option<(usize, &'static str)> {
        if let Some(hashes) = self.raw_hashes {
            // A raw string that lacks its closing `#` runs on to the end of the next raw string.
            let has_next_string = self.contents.contains(&format!("r{hashes}\""));
            return has_next_string.then_some((self.offset - 1, UNCLOSED_STRING_ADVICE));
        }
        // Look for a backslash that seems to start a word. RON would read `\neq` as a line break
        // and "eq", and `\times` as a tab and "imes".
        let starts_word = |escaped: &str| {
            let rest = escaped.strip_prefix(['n', 'r', 't']).unwrap_or_default();
            rest.starts_with(|char: char| char.is_ascii_lowercase())
        };
        let (index, _) = unescaped_chars(self.contents)
            .find(|&(index, char)| char == '\\' && starts_word(&self.contents[index + 1..]))?;
        Some((self.offset + index, BACKSLASH_ADVICE))
    }
}

/// Checks the string literals of `source`, and returns the first mistake. These mistakes can be
/// valid RON, such as `\neq` in an ordinary string, so the parser alone would miss them. `file` is
/// the name to use in the error.
pub(super) fn first_string_mistake(file: &str, source: &str) -> Option<FileError> {
    let (offset, message) =
        string_literals(source, 0).find_map(|literal| literal.first_mistake())?;
    Some(FileError::new(file, Some(TextPosition::from_byte_offset(source, offset)), message))
}

/// A place in a parsed string, identified by the word that starts there. A byte offset would not
/// carry over to the file, where the string is indented and may contain escape sequences. The word,
/// however, can be found again.
pub(crate) struct PlaceInText {
    word: String,
    /// How often `word` occurs earlier in the text.
    earlier_occurrences: usize,
}

impl PlaceInText {
    /// Returns the place at byte `offset` of `text`.
    pub(crate) fn new(text: &str, offset: usize) -> Self {
        let (before, rest) = text.split_at(offset);
        let is_typed_as_is = |char: &char| !char.is_whitespace() && !matches!(char, '"' | '\\');
        let word: String = rest.chars().take_while(is_typed_as_is).collect();
        Self { earlier_occurrences: before.matches(&word).count(), word }
    }

    /// Searches the lesson file for this place's word, and returns the word's line and column.
    /// `source` is the contents of the file, and `string` is the position of the string literal to
    /// search. Returns `None` if the word can't be found, for example because the file spells it
    /// with an escape sequence.
    pub(crate) fn position_in(&self, source: &str, string: TextPosition) -> Option<TextPosition> {
        if self.word.is_empty() {
            return None;
        }
        let literal = string_literals(source, string.byte_offset_in(source)).next()?;
        let (index, _) =
            literal.contents.match_indices(&self.word).nth(self.earlier_occurrences)?;
        Some(TextPosition::from_byte_offset(source, literal.offset + index))
    }
}

/// Returns the string literals of `source` from the byte offset `start` on.
fn string_literals(source: &str, start: usize) -> impl Iterator<Item = StringLiteral<'_>> {
    tokens(source, start).filter_map(|(token, _)| match token {
        Token::String(literal) => Some(literal),
        Token::Comment | Token::Word | Token::Other => None,
    })
}
