//! Examines the string literals in the source text of a lesson file, to find mistakes and to locate
//! errors within a string.
//!
//! RON has two kinds of string literal. In an *ordinary* string, `"…"`, a backslash starts an
//! escape sequence. A *raw* string, `r#"…"#`, keeps backslashes and quotation marks as they are.
//! Some mistakes with either kind are valid RON, and can't be recognized once the parser has
//! decoded the string.

use std::iter::from_fn;

use crate::engine::syntax::{BACKSLASH_ADVICE, FileError, TextPosition, UNCLOSED_STRING_ADVICE};

/// A string literal in a RON document.
struct StringLiteral<'a> {
    /// The byte offset of `contents` in the document.
    offset: usize,
    /// The text between the delimiters, with its escape sequences.
    contents: &'a str,
    /// For a raw string, the `#` signs in one of its delimiters. This is `None` for an ordinary
    /// string.
    raw_hashes: Option<&'a str>,
}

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

/// Returns the string literals of `source` from the byte offset `cursor` on, except for those in
/// comments. The iterator stops at a string or a comment that is never closed.
fn string_literals(source: &str, mut cursor: usize) -> impl Iterator<Item = StringLiteral<'_>> {
    from_fn(move || {
        let quote = next_quote_outside_comments(source, cursor)?;
        let before_hashes = source[..quote].trim_end_matches('#');
        let raw_hashes = before_hashes.ends_with('r').then(|| &source[before_hashes.len()..quote]);
        let offset = quote + 1;
        let rest = &source[offset..];
        let length = match raw_hashes {
            Some(hashes) => rest.find(&format!("\"{hashes}"))?,
            None => unescaped_chars(rest).find(|&(_, char)| char == '"')?.0,
        };
        cursor = offset + length + 1;
        Some(StringLiteral { offset, contents: &rest[..length], raw_hashes })
    })
}

/// Returns the byte offset of the first quotation mark at or after `cursor`, skipping comments.
fn next_quote_outside_comments(source: &str, mut cursor: usize) -> Option<usize> {
    // Block comments can be nested.
    let mut depth = 0;
    loop {
        let rest = source.as_bytes().get(cursor..)?;
        match rest {
            [b'"', ..] if depth == 0 => return Some(cursor),
            [b'/', b'/', ..] if depth == 0 => cursor += source[cursor..].find('\n')?,
            [b'/', b'*', ..] => (depth, cursor) = (depth + 1, cursor + 2),
            [b'*', b'/', ..] if depth > 0 => (depth, cursor) = (depth - 1, cursor + 2),
            _ => cursor += 1,
        }
    }
}

/// Returns the characters of `text` with their byte offsets, skipping each character that a
/// backslash escapes.
fn unescaped_chars(text: &str) -> impl Iterator<Item = (usize, char)> {
    let mut chars = text.char_indices();
    from_fn(move || {
        let (index, char) = chars.next()?;
        if char == '\\' {
            chars.next();
        }
        Some((index, char))
    })
}
