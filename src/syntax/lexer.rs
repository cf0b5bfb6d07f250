//! Reading one line, word by word, with columns.

use super::error::{ActionError, quote};

/// A place in a line of the action language.
#[derive(Clone)]
pub(crate) struct Lexer<'a> {
    text: &'a str,
    offset: usize,
}

/// A word and where it stands.
#[derive(Clone, Copy)]
pub(crate) struct Token<'a> {
    pub(crate) text: &'a str,
    pub(crate) column: usize,
}

impl Token<'_> {
    /// Something else should stand here.
    pub(crate) fn unexpected(self, expected: &str) -> ActionError {
        let found = if self.text.is_empty() {
            "the line ends too early".to_owned()
        } else {
            format!("found {}", quote(self.text))
        };
        ActionError::new(self.column, format!("{found}: expected {expected}"))
    }
}

impl<'a> Lexer<'a> {
    /// The beginning of a line; a line has no control characters but tabs.
    pub(crate) fn new(text: &'a str) -> Result<Self, ActionError> {
        let lexer = Self { text, offset: 0 };
        for (byte, char) in text.char_indices() {
            if char.is_control() && char != '\t' {
                let char = char.escape_unicode();
                let what = format!(
                    "the control character {char} in an action; an action is one line of plain text"
                );
                return Err(ActionError::new(lexer.column_of(byte), what));
            }
        }
        Ok(lexer)
    }

    fn column_of(&self, byte: usize) -> usize {
        self.text[..byte].chars().count() + 1
    }

    fn skip_whitespace(&mut self) {
        self.offset = self.text.len() - self.rest().trim_start().len();
    }

    fn rest(&self) -> &'a str {
        &self.text[self.offset..]
    }

    /// Where the next word begins, or the end of the line.
    pub(crate) fn column(&mut self) -> usize {
        self.skip_whitespace();
        self.column_of(self.offset)
    }

    /// The next word, as long as its characters are like this; empty at another character or the
    /// end.
    pub(crate) fn take_while(&mut self, belongs: impl Fn(char) -> bool) -> Token<'a> {
        let column = self.column();
        let rest = self.rest();
        let end = rest.find(|char| !belongs(char)).unwrap_or(rest.len());
        self.offset += end;
        Token {
            text: &rest[..end],
            column,
        }
    }

    /// The next word up to a space; empty at the end.
    pub(crate) fn next_token(&mut self) -> Token<'a> {
        self.take_while(|char| !char.is_whitespace())
    }

    /// The next word; if there is none, what was expected.
    pub(crate) fn expect_token(&mut self, expected: &str) -> Result<Token<'a>, ActionError> {
        let word = self.next_token();
        if word.text.is_empty() {
            Err(word.unexpected(expected))
        } else {
            Ok(word)
        }
    }

    /// Steps over this text if it comes next.
    pub(crate) fn eat(&mut self, text: &str) -> bool {
        self.skip_whitespace();
        let there = self.rest().starts_with(text);
        if there {
            self.offset += text.len();
        }
        there
    }

    /// All that is left, without spaces around it.
    pub(crate) fn take_rest(&mut self) -> Token<'a> {
        let column = self.column();
        let rest = self.rest().trim_end();
        self.offset = self.text.len();
        Token { text: rest, column }
    }

    /// Nothing may follow.
    pub(crate) fn expect_end(&mut self) -> Result<(), ActionError> {
        let left = self.take_rest();
        if left.text.is_empty() {
            return Ok(());
        }
        let what = format!(
            "{} after the end of the action; remove it",
            quote(left.text)
        );
        Err(ActionError::new(left.column, what))
    }
}
