//! Patterns that match messages, for use in predicates.

use std::fmt;
use std::str::FromStr;

use crate::protocol::{Message, MessageKind};
use crate::sim::ParseNameError;

/// Matches either every message of a kind (`p1a`) or one with given fields (`p1a(0.0)`).
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MessagePattern {
    kind: MessageKind,
    text: String,
}

impl MessagePattern {
    /// Returns `true` if `message` matches. Spacing and punctuation are ignored.
    pub fn matches(&self, message: &Message) -> bool {
        if message.kind() != self.kind {
            return false;
        }
        let has_values = message_tokens(&self.text).nth(1).is_some();
        !has_values || message_tokens(&message.to_string()).eq(message_tokens(&self.text))
    }
}

impl fmt::Display for MessagePattern {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl FromStr for MessagePattern {
    type Err = ParseNameError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let error = ParseNameError {
            example: "p1a(0.0)",
        };
        let name = match text.split_once('(') {
            None => text,
            Some((name, fields)) if fields.trim_end().ends_with(')') => name,
            Some(_) => return Err(error),
        };
        Ok(Self {
            kind: name.trim().parse().map_err(|_| error)?,
            text: text.to_owned(),
        })
    }
}

/// Splits the text of a message into its name, its values and its square brackets, so that two
/// spellings can be compared regardless of spacing and other punctuation.
pub(crate) fn message_tokens(text: &str) -> impl Iterator<Item = &str> {
    text.split([' ', ',', '(', ')', '⟨', '⟩'])
        .flat_map(|token| token.split_inclusive(['[', ']']))
        .filter(|token| !token.is_empty())
}

#[cfg(test)]
mod tests {
    use crate::protocol::{Ballot, CommandId, LeaderId, PValue, Slot};

    use super::*;

    #[test]
    fn matching_ignores_spacing_and_brackets() {
        let ballot = Ballot {
            seqnum: 0,
            leader: LeaderId(1),
        };
        let message = Message::P2a {
            pvalue: PValue {
                ballot,
                slot: Slot(1),
                command: CommandId(0),
            },
        };
        let matches = |text: &str| {
            text.parse::<MessagePattern>()
                .map(|pattern| pattern.matches(&message))
        };
        for equivalent in [
            "p2a",
            "p2a(0.1, 1, A)",
            "p2a(⟨0.1,1,A⟩)",
            " p2a ( 0.1 , 1, A ) ",
        ] {
            assert_eq!(matches(equivalent), Ok(true), "{equivalent}");
        }
        for other in ["p2b", "p2a(0.1, 1, B)", "p2a(0.1)"] {
            assert_eq!(matches(other), Ok(false), "{other}");
        }
        for invalid in ["", "p3a", "p2a(0.1", "(p2a)"] {
            assert!(matches(invalid).is_err(), "{invalid}");
        }
    }
}
