//! Errors in files and in the actions that users type, and "did you mean" suggestions.
//!
//! Each error says where the problem is, what was found and what was expected.

use std::fmt;

use annotate_snippets::{AnnotationKind, Group, Level, Renderer, Snippet};

use crate::engine::wording::{join_with_or, truncate};

/// The width at which a [`FileError`]'s message is truncated, since it may quote arbitrary input.
const MAX_MESSAGE_WIDTH: usize = 500;

/// The width at which quoted input is truncated, so that the rest of the message stays visible.
const MAX_QUOTE_WIDTH: usize = 40;

/// An error in the text of an action, such as `deliver L0>A1 p1a`.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{message}")]
pub struct ActionError {
    /// A one-line description of the problem, which quotes the offending word.
    pub message: String,
}

impl ActionError {
    pub(crate) fn new(message: impl fmt::Display) -> Self {
        let message = message.to_string();
        Self { message }
    }

    /// Creates the error "expected …, but found …". An empty `found` means that the input ended.
    pub(super) fn unexpected(found: &str, expected: &str) -> Self {
        if found.is_empty() {
            return Self::new(format!("expected {expected}"));
        }
        let found = quote_user_input(found);
        Self::new(format!("expected {expected}, but found {found}"))
    }

    /// Creates the error for a word, `typed`, that is not one of the valid `names`. `kind` is the
    /// noun in "unknown action" or "unknown option".
    pub(super) fn unknown_name<'a>(
        kind: &str,
        typed: &str,
        names: impl IntoIterator<Item = &'a str>,
    ) -> Self {
        let message = match typed.to_ascii_lowercase().as_str() {
            "prepare" => "we call prepare `p1a`: try `elect L0; deliver L0>A0 p1a`",
            "promise" => "we call a promise `p1b`, as in `deliver A0>L0 p1b`",
            "accept" => "we call an accept request `p2a`, as in `deliver L0>A0 p2a`",
            "accepted" => "we call the accepted reply `p2b`, as in `deliver A0>L0 p2b`",
            "reach" | "save" | "preempt" if kind == "action" => &format!(
                "`{typed}` works only by itself on the command line; enter the other actions first"
            ),
            _ => &unknown_name_message(kind, typed, names),
        };
        Self::new(message)
    }
}

/// An error in a file. It displays as `FILE:line:column: message`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FileError {
    /// The name of the file, as the user gave it.
    pub file: String,
    /// The position of the problem, or `None` if it concerns the whole file.
    pub position: Option<TextPosition>,
    /// A one-line description of the problem, without the position.
    pub message: String,
}

impl FileError {
    /// Creates an error, truncating `message` if it is very long.
    pub fn new(file: &str, position: Option<TextPosition>, message: impl AsRef<str>) -> Self {
        Self {
            file: file.to_owned(),
            position,
            message: truncate(message.as_ref(), MAX_MESSAGE_WIDTH),
        }
    }

    /// Formats the error, followed by the offending line of `source` with a caret under the column.
    ///
    /// `source` is the text of the file. The excerpt is omitted if the error has no position.
    pub fn format_with_excerpt(&self, source: &str) -> String {
        let Some(TextPosition { line, column }) = self.position else {
            return self.to_string();
        };
        let Some(text) = line.checked_sub(1).and_then(|n| strip_bom(source).lines().nth(n)) else {
            return self.to_string();
        };
        let text = text.replace(|char| is_unprintable(char) && char != '\t', "\u{fffd}");
        let offset = text
            .char_indices()
            .nth(column.saturating_sub(1))
            .map_or(text.len(), |(offset, _)| offset);
        let snippet = Snippet::source(&text)
            .line_start(line)
            .annotation(AnnotationKind::Primary.span(offset..offset));
        let excerpt = Renderer::plain().render(&[Group::with_level(Level::ERROR).element(snippet)]);
        format!("{self}\n{excerpt}")
    }
}

impl fmt::Display for FileError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&escape_unprintable(&self.file))?;
        if let Some(TextPosition { line, column }) = self.position {
            write!(f, ":{line}:{column}")?;
        }
        write!(f, ": {}", self.message)
    }
}

impl std::error::Error for FileError {}

/// Removes the byte order mark that some editors put at the start of a file. A program that uses
/// this library may have left the mark in, as `fs::read_to_string` does.
pub(crate) fn strip_bom(text: &str) -> &str {
    text.strip_prefix('\u{feff}').unwrap_or(text)
}

/// Puts user input in backticks, truncated and safe to print to a terminal.
pub(crate) fn quote_user_input(text: &str) -> String {
    format!("`{}`", truncate(&escape_unprintable(text), MAX_QUOTE_WIDTH))
}

/// Returns `true` for control characters, invisible characters and bidirectional overrides.
///
/// The zero-width joiner and non-joiner are allowed, because Persian and emoji need them.
pub(crate) fn is_unprintable(char: char) -> bool {
    let is_invisible = matches!(
        char,
        '\u{ad}' | '\u{61c}' | '\u{200b}' | '\u{200e}' | '\u{200f}'
            | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{206f}'
            | '\u{feff}' | '\u{fff9}'..='\u{fffb}'
    );
    char.is_control() || is_invisible
}

/// Replaces each unprintable character with its `\u{…}` escape.
pub(crate) fn escape_unprintable(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for char in text.chars() {
        if is_unprintable(char) {
            escaped.extend(char.escape_unicode());
        } else {
            escaped.push(char);
        }
    }
    escaped
}

/// Formats `names` as `` `a`, `b` or `c` ``.
pub(super) fn format_alternatives<'a>(names: impl IntoIterator<Item = &'a str>) -> String {
    join_with_or(names.into_iter().map(|name| format!("`{name}`")))
}

/// Returns the end of an "unknown name" message: "; did you mean …?" if one of `names` is close to
/// `typed`, or else a list of all `names`.
pub(crate) fn suggestion_suffix<'a>(
    typed: &str,
    names: impl IntoIterator<Item = &'a str>,
) -> String {
    let names: Vec<&str> = names.into_iter().collect();
    match did_you_mean(typed, names.iter().copied()) {
        Some(closest) => format!("; did you mean `{closest}`?"),
        None => format!(": expected {}", format_alternatives(names)),
    }
}

/// Returns a message such as "unknown field `expct`; did you mean `expect`?"
pub(crate) fn unknown_name_message<'a>(
    kind: &str,
    typed: &str,
    names: impl IntoIterator<Item = &'a str>,
) -> String {
    format!("unknown {kind} {}{}", quote_user_input(typed), suggestion_suffix(typed, names))
}

/// A position in a file's text. Lines and columns start at 1, and columns count characters.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct TextPosition {
    /// The line number.
    pub line: usize,
    /// The column number.
    pub column: usize,
}

impl TextPosition {
    /// Returns the position of byte `offset` in `text`. If `offset` is invalid, returns the end of
    /// `text`.
    pub fn from_byte_offset(text: &str, offset: usize) -> Self {
        let before = text.get(..offset).unwrap_or(text);
        let last_line = before.rsplit('\n').next().unwrap_or_default();
        Self { line: before.matches('\n').count() + 1, column: last_line.chars().count() + 1 }
    }

    /// Returns the byte offset of this position in `text`. If `text` ends earlier, returns the
    /// length of `text`.
    pub(crate) fn byte_offset_in(self, text: &str) -> usize {
        let earlier_lines = text.split_inclusive('\n').take(self.line.saturating_sub(1));
        let start: usize = earlier_lines.map(str::len).sum();
        let earlier_chars = text[start..].chars().take(self.column.saturating_sub(1));
        start + earlier_chars.map(char::len_utf8).sum::<usize>()
    }
}

impl From<ron::error::Position> for TextPosition {
    fn from(position: ron::error::Position) -> Self {
        Self { line: position.line, column: position.col }
    }
}

/// How many characters [`did_you_mean`] compares at most. Edit distance takes quadratic time.
const MAX_COMPARED_CHARS: usize = 200;

/// The shortest prefix that [`did_you_mean`] completes: `del` suggests `deliver`, but `de` doesn't.
const MIN_PREFIX_LEN: usize = 3;

/// Returns the name that the user probably meant, ignoring case, or `None` if no name is similar.
///
/// This is the closest name by edit distance, allowing one edit for every three typed characters
/// (and at least one). If no name is that close, it is the first name that starts with `typed`.
pub(crate) fn did_you_mean<'a>(
    typed: &str,
    names: impl IntoIterator<Item = &'a str>,
) -> Option<&'a str> {
    let typed = lowercase_and_truncate(typed);
    let names: Vec<&str> = names.into_iter().collect();
    let max_edits = (typed.chars().count() / 3).max(1);
    let closest = names
        .iter()
        // A short word must match in its first letter: `set` is not a typo for `get`.
        .filter(|name| {
            typed.len() > MIN_PREFIX_LEN
                || lowercase_and_truncate(name).chars().next() == typed.chars().next()
        })
        .map(|name| (strsim::osa_distance(&typed, &lowercase_and_truncate(name)), *name))
        .filter(|(edits, _)| *edits <= max_edits)
        .min_by_key(|(edits, _)| *edits);
    if let Some((_, name)) = closest {
        return Some(name);
    }
    if typed.len() < MIN_PREFIX_LEN {
        return None;
    }
    names.into_iter().find(|name| lowercase_and_truncate(name).starts_with(&typed))
}

fn lowercase_and_truncate(text: &str) -> String {
    text.chars().flat_map(char::to_lowercase).take(MAX_COMPARED_CHARS).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    const VERBS: [&str; 3] = ["deliver", "drop", "elect"];

    #[test]
    fn typos_and_prefixes_get_a_suggestion() {
        assert_eq!(did_you_mean("delivr", VERBS), Some("deliver"));
        assert_eq!(did_you_mean("dorp", VERBS), Some("drop"));
        assert_eq!(did_you_mean("Elect", VERBS), Some("elect"));
        assert_eq!(did_you_mean("Del", VERBS), Some("deliver"));
    }

    #[test]
    fn distant_names_and_short_prefixes_get_no_suggestion() {
        for typed in ["explode", "de", ""] {
            assert_eq!(did_you_mean(typed, VERBS), None, "{typed}");
        }
        assert_eq!(did_you_mean("set", ["get"]), None);
    }
}
