//! Messages as people write them: `p1a`, `p1a(0.0)`.

use std::fmt;
use std::str::FromStr;

use crate::protocol::{Message, MessageKind};

use super::message_tokens;

/// Which messages are meant: all of a kind, `p1a`, or those that read like this one, `p1a(0.0)`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MessagePattern {
    kind: MessageKind,
    text: String,
}

impl MessagePattern {
    /// Whether this message is meant.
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
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let (name, values) = text.split_once('(').unwrap_or((text, ")"));
        let kind = name.trim().parse().map_err(|_| ())?;
        if values.trim_end().ends_with(')') {
            Ok(Self {
                kind,
                text: text.to_owned(),
            })
        } else {
            Err(())
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::protocol::{Ballot, CommandId, LeaderId, PValue, Slot};

    use super::*;

    #[test]
    fn a_message_is_found_however_it_is_written() {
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
        let fits = |written: &str| {
            written
                .parse::<MessagePattern>()
                .map(|pattern| pattern.matches(&message))
        };
        for same in [
            "p2a",
            "p2a(0.1, 1, A)",
            "p2a(⟨0.1,1,A⟩)",
            " p2a ( 0.1 , 1, A ) ",
        ] {
            assert_eq!(fits(same), Ok(true), "{same}");
        }
        for other in ["p2b", "p2a(0.1, 1, B)", "p2a(0.1)"] {
            assert_eq!(fits(other), Ok(false), "{other}");
        }
        for none in ["", "p3a", "p2a(0.1", "(p2a)"] {
            assert_eq!(fits(none), Err(()), "{none}");
        }
    }
}
