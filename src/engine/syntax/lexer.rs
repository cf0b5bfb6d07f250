//! Splits an action, such as `deliver L0>A1 p1a`, into tokens.

use std::str::FromStr;

use super::error::{ActionError, quote_user_input};
use crate::engine::protocol::ServerId;
use crate::engine::sim::{Machine, World};

/// Parses the name of a process or a server, such as `L0` or `l0`. Server `S1` hosts `L1` and `A1`,
/// so `S1` is also accepted if `T` is the id of a leader or an acceptor.
pub(super) fn parse_node_id<T: FromStr>(token: &str) -> Option<T> {
    let name = token.to_ascii_uppercase();
    name.parse().ok().or_else(|| {
        let ServerId(index) = name.parse().ok()?;
        let roles = [format!("L{index}"), format!("A{index}")];
        roles.iter().find_map(|role| role.parse().ok())
    })
}

/// Parses the name of a process or server that exists in `world`. If `token` doesn't parse, the
/// error uses `expected` to say what should have been there.
pub(super) fn parse_existing_node<T>(
    token: &str,
    world: &World,
    expected: &str,
) -> Result<T, ActionError>
where
    T: FromStr + Copy + Into<Machine>,
{
    let node: T = parse_node_id(token).ok_or_else(|| ActionError::unexpected(token, expected))?;
    world.check_exists(node).map_err(ActionError::new)?;
    Ok(node)
}

pub(super) const OPENING_BRACKETS: [char; 7] = ['(', '[', '{', '<', '⟨', '〈', '（'];
pub(super) const CLOSING_BRACKETS: [char; 7] = [')', ']', '}', '>', '⟩', '〉', '）'];

/// Splits `text` at whitespace, at brackets of any kind, at double quotes, and at punctuation such
/// as `,` and `=`.
pub(super) fn split_into_words(text: &str) -> impl Iterator<Item = &str> {
    let is_separator = |char: char| {
        char.is_whitespace()
            || OPENING_BRACKETS.contains(&char)
            || CLOSING_BRACKETS.contains(&char)
            || "\"“”,，;:=".contains(char)
    };
    text.split(is_separator).filter(|word| !word.is_empty())
}

/// A cursor in the text of one action. At the end of the input, it returns empty tokens.
#[derive(Clone)]
pub(super) struct Lexer<'a> {
    rest: &'a str,
}

impl<'a> Lexer<'a> {
    /// Starts at the beginning of `text`, which must not contain `;` or control characters.
    pub(super) fn new(text: &'a str) -> Result<Self, ActionError> {
        for char in text.chars() {
            if char == ';' || char == '\n' {
                return Err(ActionError::new("only one action is allowed here"));
            }
            if char.is_control() && char != '\t' {
                let message = format!("control character {}; remove it", char.escape_unicode());
                return Err(ActionError::new(message));
            }
        }
        Ok(Self { rest: text })
    }

    /// Skips whitespace, then consumes the longest run of characters that satisfy `accepts`.
    pub(super) fn take_while(&mut self, accepts: impl Fn(char) -> bool) -> &'a str {
        let text = self.rest();
        self.rest = text.trim_start_matches(accepts);
        &text[..text.len() - self.rest.len()]
    }

    /// Consumes the next whitespace-separated token.
    pub(super) fn next_token(&mut self) -> &'a str {
        self.take_while(|char| !char.is_whitespace())
    }

    /// Returns the next whitespace-separated token without consuming it.
    pub(super) fn peek(&self) -> &'a str {
        self.clone().next_token()
    }

    /// Consumes the next token, or reports that `expected` is missing.
    pub(super) fn expect_token(&mut self, expected: &str) -> Result<&'a str, ActionError> {
        let token = self.next_token();
        if token.is_empty() {
            return Err(ActionError::unexpected(token, expected));
        }
        Ok(token)
    }

    /// Consumes the name of a node. Does not check that the cluster has that node.
    pub(super) fn expect_node_id<T: FromStr>(&mut self, expected: &str) -> Result<T, ActionError> {
        let token = self.next_token();
        parse_node_id(token).ok_or_else(|| ActionError::unexpected(token, expected))
    }

    /// Consumes `text` if it comes next, and returns whether it did.
    pub(super) fn eat(&mut self, text: &str) -> bool {
        let Some(rest) = self.rest().strip_prefix(text) else {
            return false;
        };
        self.rest = rest;
        true
    }

    /// Returns the rest of the input, without surrounding whitespace.
    pub(super) fn rest(&self) -> &'a str {
        self.rest.trim()
    }

    /// Returns `true` if only whitespace is left.
    pub(super) fn is_at_end(&self) -> bool {
        self.rest().is_empty()
    }

    /// Fails unless only whitespace is left.
    pub(super) fn expect_end(&self) -> Result<(), ActionError> {
        if self.is_at_end() {
            return Ok(());
        }
        let rest = quote_user_input(self.rest());
        Err(ActionError::new(format!("unexpected {rest} after the action")))
    }
}
