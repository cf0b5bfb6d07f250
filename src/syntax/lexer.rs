//! The tokenizer of the action language.

use std::str::FromStr;

use crate::protocol::ProcessId;
use crate::sim::World;

use super::error::{ActionError, quote_user_input, unknown_name_message};

/// A piece of the input and its column, starting at 1. It is empty at the end of the input.
#[derive(Clone, Copy)]
pub(super) struct Token<'a> {
    pub(super) text: &'a str,
    pub(super) column: usize,
}

impl Token<'_> {
    /// Parses the name of a node, such as `L0` or `l0`.
    pub(super) fn parse_id_ignoring_case<T: FromStr>(self) -> Option<T> {
        self.text.to_ascii_uppercase().parse().ok()
    }

    /// Parses the name of a process that exists in `world`.
    pub(super) fn parse_process<T>(self, world: &World, expected: &str) -> Result<T, ActionError>
    where
        T: FromStr + Copy + Into<ProcessId>,
    {
        let process: T = self
            .parse_id_ignoring_case()
            .ok_or_else(|| self.unexpected_error(expected))?;
        match world.check_exists(process.into()) {
            Ok(()) => Ok(process),
            Err(error) => Err(ActionError::new(self.column, error)),
        }
    }

    /// Returns an error saying that `expected` should have come instead of this token.
    pub(super) fn unexpected_error(self, expected: &str) -> ActionError {
        if self.text.is_empty() {
            return ActionError::new(self.column, format!("expected {expected}"));
        }
        let found = quote_user_input(self.text);
        ActionError::new(
            self.column,
            format!("expected {expected}, but found {found}"),
        )
    }

    /// Returns an error saying that this token is not one of the valid `names` of its `kind`.
    pub(super) fn unknown_name_error<'n>(
        self,
        kind: &str,
        names: impl IntoIterator<Item = &'n str>,
    ) -> ActionError {
        ActionError::new(self.column, unknown_name_message(kind, self.text, names))
    }
}

/// A cursor in the text of one action.
#[derive(Clone)]
pub(super) struct Lexer<'a> {
    rest: &'a str,
    column: usize,
}

impl<'a> Lexer<'a> {
    /// Starts at the beginning of `text`, which must not contain `;` or control characters.
    pub(super) fn new(text: &'a str) -> Result<Self, ActionError> {
        for (char, column) in text.chars().zip(1..) {
            if char == ';' || char == '\n' {
                return Err(ActionError::new(column, "only one action is allowed here"));
            }
            if char.is_control() && char != '\t' {
                let message = format!("control character {}; remove it", char.escape_unicode());
                return Err(ActionError::new(column, message));
            }
        }
        Ok(Self {
            rest: text,
            column: 1,
        })
    }

    fn take_bytes(&mut self, bytes: usize) -> Token<'a> {
        let (text, rest) = self.rest.split_at(bytes);
        let column = self.column;
        self.rest = rest;
        self.column += text.chars().count();
        Token { text, column }
    }

    fn skip_whitespace(&mut self) {
        self.take_bytes(self.rest.len() - self.rest.trim_start().len());
    }

    /// Skips whitespace, then consumes the longest run of characters that satisfy `accepts`.
    pub(super) fn take_while(&mut self, accepts: impl Fn(char) -> bool) -> Token<'a> {
        self.skip_whitespace();
        let end = self.rest.find(|char| !accepts(char));
        self.take_bytes(end.unwrap_or(self.rest.len()))
    }

    /// Consumes the next whitespace-separated token.
    pub(super) fn next_token(&mut self) -> Token<'a> {
        self.take_while(|char| !char.is_whitespace())
    }

    /// Returns the next whitespace-separated token without consuming it.
    pub(super) fn peek(&self) -> Token<'a> {
        self.clone().next_token()
    }

    /// Consumes the next token, or reports that `expected` is missing.
    pub(super) fn require_next_token(&mut self, expected: &str) -> Result<Token<'a>, ActionError> {
        let token = self.next_token();
        if token.text.is_empty() {
            return Err(token.unexpected_error(expected));
        }
        Ok(token)
    }

    /// Consumes the name of a node. Does not check that the cluster has that node.
    pub(super) fn expect_id<T: FromStr>(&mut self, expected: &str) -> Result<T, ActionError> {
        let token = self.next_token();
        token
            .parse_id_ignoring_case()
            .ok_or_else(|| token.unexpected_error(expected))
    }

    /// Consumes `text` if it comes next, and returns whether it did.
    pub(super) fn eat(&mut self, text: &str) -> bool {
        self.skip_whitespace();
        let is_next = self.rest.starts_with(text);
        if is_next {
            self.take_bytes(text.len());
        }
        is_next
    }

    /// Consumes the rest of the input, without surrounding whitespace.
    pub(super) fn take_rest(&mut self) -> Token<'a> {
        self.skip_whitespace();
        self.take_bytes(self.rest.trim_end().len())
    }

    /// Returns `true` if only whitespace is left.
    pub(super) fn is_at_end(&self) -> bool {
        self.rest.trim_start().is_empty()
    }

    /// Fails unless only whitespace is left.
    pub(super) fn expect_end(&mut self) -> Result<(), ActionError> {
        if self.is_at_end() {
            return Ok(());
        }
        let rest = self.take_rest();
        let message = format!(
            "unexpected {} after the action",
            quote_user_input(rest.text)
        );
        Err(ActionError::new(rest.column, message))
    }
}
