//! What is wrong with a text: where, what was found, what was expected, and what to do about it.

use std::fmt;

use super::did_you_mean::did_you_mean;

/// A place in a text, both counted from 1, in characters. `0:0` is no place: the text was made in
/// memory.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
#[allow(missing_docs)]
pub struct Position {
    pub line: usize,
    pub column: usize,
}

impl Position {
    /// The place of this byte of the text.
    pub fn from_byte_offset(text: &str, byte: usize) -> Self {
        let before = text.get(..byte).unwrap_or(text);
        let line = before.rsplit('\n').next().unwrap_or_default();
        Self {
            line: before.matches('\n').count() + 1,
            column: line.chars().count() + 1,
        }
    }

    /// The byte of the text that stands at this place; its end, if none does.
    pub(crate) fn byte_offset(self, text: &str) -> usize {
        let lines_before = self.line.saturating_sub(1);
        let mut lines = text.split_inclusive('\n');
        let before: usize = lines.by_ref().take(lines_before).map(str::len).sum();
        let line = lines.next().unwrap_or_default();
        match line.char_indices().nth(self.column.saturating_sub(1)) {
            Some((byte, _)) => before + byte,
            None => before + line.len(),
        }
    }
}

/// Why a line is no action.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{message}")]
pub struct ActionError {
    /// Where in the line, in characters, the first being 1.
    pub column: usize,
    /// What was found, and what was expected there: one sentence, without the column.
    pub message: String,
}

impl ActionError {
    pub(crate) fn new(column: usize, what: impl Into<String>) -> Self {
        Self {
            column,
            message: what.into(),
        }
    }
}

/// The most characters of what is said to be wrong.
const MAX_MESSAGE_CHARS: usize = 500;

/// What is wrong with a file, and where. It displays as one sentence that begins
/// `FILE:line:column`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FileError {
    /// The file's name, as its user knows it.
    pub file: String,
    /// Where.
    pub position: Position,
    /// What is wrong, and what was expected: a sentence without the place.
    pub message: String,
}

impl FileError {
    /// An error at this place. What it quotes can be of any length: it is cut.
    pub fn new(file: &str, position: Position, what: impl Into<String>) -> Self {
        let mut what = what.into();
        if let Some((byte, _)) = what.char_indices().nth(MAX_MESSAGE_CHARS) {
            what.truncate(byte);
            what.push_str("...");
        }
        Self {
            file: file.to_owned(),
            position,
            message: what,
        }
    }
}

impl fmt::Display for FileError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Position { line, column } = self.position;
        f.write_str(&escape_unprintable(&self.file))?;
        if line > 0 {
            write!(f, ":{line}:{column}")?;
        }
        write!(f, ": {}", self.message)
    }
}

impl std::error::Error for FileError {}

/// The most characters of a text that an error quotes: what was expected stands behind it, on the
/// same line if it can.
const MAX_QUOTE_CHARS: usize = 40;

/// A piece of a user's text in backticks, short and harmless to a terminal.
pub(crate) fn quote(text: &str) -> String {
    let mut quoted = escape_unprintable(&text.chars().take(MAX_QUOTE_CHARS).collect::<String>());
    if text.chars().nth(MAX_QUOTE_CHARS).is_some() {
        quoted.push_str("...");
    }
    format!("`{quoted}`")
}

/// Whether a character is none to be shown as it is: it steers the terminal, hides, or turns the
/// text around. Persian and 👩‍💻 need the two joiners.
pub(crate) fn is_unprintable(char: char) -> bool {
    let is_invisible = matches!(
        char,
        '\u{ad}' | '\u{61c}' | '\u{200b}' | '\u{200e}' | '\u{200f}'
            | '\u{2028}'..='\u{202e}' | '\u{2060}'..='\u{206f}'
            | '\u{feff}' | '\u{fff9}'..='\u{fffb}'
    );
    char.is_control() || is_invisible
}

/// The text with every such character written out.
pub(crate) fn escape_unprintable(text: &str) -> String {
    escape_if(text, is_unprintable)
}

/// The text with every character written out that is strange.
pub(crate) fn escape_if(text: &str, is_strange: impl Fn(char) -> bool) -> String {
    let mut out = String::with_capacity(text.len());
    for char in text.chars() {
        if is_strange(char) {
            out.extend(char.escape_unicode());
        } else {
            out.push(char);
        }
    }
    out
}

/// Names in backticks with commas: `` `a`, `b` or `c` ``.
pub(crate) fn format_alternatives<'a>(names: impl IntoIterator<Item = &'a str>) -> String {
    let quoted: Vec<String> = names.into_iter().map(|name| format!("`{name}`")).collect();
    match quoted.as_slice() {
        [] => "nothing".to_owned(),
        [only] => only.clone(),
        [first @ .., last] => format!("{} or {last}", first.join(", ")),
    }
}

/// The end of a sentence about an unknown name: the one that was probably meant, or all that there
/// are.
pub(crate) fn suggestion<'a>(typed: &str, names: impl IntoIterator<Item = &'a str>) -> String {
    let names: Vec<&str> = names.into_iter().collect();
    match did_you_mean(typed, names.iter().copied()) {
        Some(near) => format!("; did you mean `{near}`?"),
        None => format!(": expected {}", format_alternatives(names)),
    }
}
