//! The name of a command, such as `A`, `v1` or `42`.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// The maximum length of a name. It is small because every copy of a command's id holds the name.
const MAX_BYTES: usize = 14;

/// The names of the [operations](super::Op). A command can't have one of these as its name.
pub(crate) const OPERATION_NAMES: [&str; 6] =
    ["put", "get", "append", "buy", "noop", "reconfigure"];

/// The words that have a meaning in a lesson's assertion or in a query to the model checker.
const KEYWORDS: [&str; 7] = ["none", "nothing", "null", "nil", "accepted", "and", "has"];

/// One short, case-sensitive word that identifies a command on screen, in actions and in files.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct CommandName([u8; MAX_BYTES]);

/// The reason why a word can't be a [`CommandName`].
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum InvalidCommandName {
    /// It has no letter or digit, or has a character other than letters, digits, `_`, `-` and `'`.
    #[error("a command's name is one word of letters and digits, such as `A` or `v1`")]
    NotAWord,
    /// It is longer than 14 bytes.
    #[error("a command's name can have at most {MAX_BYTES} bytes; use a short one, such as `v1`")]
    TooLong,
    /// It would be read as an operation, an acceptor, a server or a keyword.
    #[error("that word is reserved, so it can't name a command; use another, such as `v1`")]
    Reserved,
}

impl CommandName {
    /// Sorts before every name.
    pub(super) const MIN: Self = Self([0; MAX_BYTES]);

    /// Returns the name of a spreadsheet's column `index`: `A` for 0, then `B`, …, `Z`, `AA`, …
    pub(super) const fn letters(index: u32) -> Self {
        let Self(mut bytes) = match index {
            0..26 => Self::MIN,
            _ => Self::letters(index / 26 - 1),
        };
        let mut end = 0;
        while bytes[end] != 0 {
            end += 1;
        }
        bytes[end] = b'A' + (index % 26) as u8;
        Self(bytes)
    }

    /// Returns the name as text.
    pub fn as_str(&self) -> &str {
        let padded = str::from_utf8(&self.0).unwrap_or_default();
        padded.trim_end_matches('\0')
    }
}

/// Returns `true` if a parser would take `word` for something other than a command's name: an
/// operation (`get`), a keyword (`none`), an acceptor (`A1`) or a server (`S1`).
pub(super) fn is_reserved(word: &str) -> bool {
    let is_keyword =
        OPERATION_NAMES.iter().chain(&KEYWORDS).any(|keyword| keyword.eq_ignore_ascii_case(word));
    let machine_index = word.strip_prefix(['A', 'a', 'S', 's']).map(str::parse::<u8>);
    is_keyword || matches!(machine_index, Some(Ok(_)))
}

impl FromStr for CommandName {
    type Err = InvalidCommandName;

    fn from_str(word: &str) -> Result<Self, Self::Err> {
        let is_allowed = |char: char| char.is_alphanumeric() || "_-'".contains(char);
        if !word.contains(char::is_alphanumeric) || !word.chars().all(is_allowed) {
            return Err(InvalidCommandName::NotAWord);
        }
        if word.len() > MAX_BYTES {
            return Err(InvalidCommandName::TooLong);
        }
        if is_reserved(word) {
            return Err(InvalidCommandName::Reserved);
        }
        let mut name = Self::MIN;
        name.0[..word.len()].copy_from_slice(word.as_bytes());
        Ok(name)
    }
}

impl TryFrom<String> for CommandName {
    type Error = InvalidCommandName;

    fn try_from(word: String) -> Result<Self, Self::Error> {
        word.parse()
    }
}

impl From<CommandName> for String {
    fn from(name: CommandName) -> Self {
        name.as_str().to_owned()
    }
}

impl fmt::Display for CommandName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.as_str().fmt(f)
    }
}

impl fmt::Debug for CommandName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.as_str().fmt(f)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn letters_count_like_the_columns_of_a_spreadsheet() {
        let names = [
            (0, "A"),
            (25, "Z"),
            (26, "AA"),
            (51, "AZ"),
            (52, "BA"),
            (701, "ZZ"),
            (702, "AAA"),
            (65_535, "CRXP"),
        ];
        for (index, name) in names {
            assert_eq!(name.parse(), Ok(CommandName::letters(index)));
        }
    }

    #[test]
    fn name_is_one_short_word() {
        for word in ["a", "42", "v'", "-1", "красный", "fourteen_bytes"] {
            assert_eq!(word.parse::<CommandName>().unwrap().as_str(), word);
        }
        for word in ["", "_", "a b", "1.0", "a\0", "fifteen_letters", "GET", "None", "a1"] {
            assert!(word.parse::<CommandName>().is_err(), "{word}");
        }
    }
}
