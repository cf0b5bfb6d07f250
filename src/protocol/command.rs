//! Commands and the state machine that they drive: a key-value store (slides: `A = "Put k1 v1"`).

use std::collections::BTreeMap;
use std::fmt::{self, Write};
use std::str::FromStr;

use super::ClientId;

/// A command's place in the table of the run's commands, in order of first request. It prints as a letter:
/// `A, B, … Z, AA, AB, …`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct CommandId(pub u16);

impl fmt::Display for CommandId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut letters = [0_u8; 4];
        let mut at = letters.len();
        let mut rest = u32::from(self.0) + 1;
        while rest > 0 {
            at -= 1;
            letters[at] = b'A' + ((rest - 1) % 26) as u8;
            rest = (rest - 1) / 26;
        }
        for letter in &letters[at..] {
            f.write_char(char::from(*letter))?;
        }
        Ok(())
    }
}

impl FromStr for CommandId {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        let mut number = 0_u32;
        for letter in text.bytes() {
            if !letter.is_ascii_uppercase() {
                return Err(());
            }
            let digit = u32::from(letter - b'A') + 1;
            number = number.saturating_mul(26).saturating_add(digit);
        }
        let id = number.checked_sub(1).ok_or(())?;
        u16::try_from(id).map(Self).map_err(|_| ())
    }
}

/// What a command does to the key-value store.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[allow(missing_docs)]
pub enum Op {
    Put { key: String, value: String },
    Get { key: String },
    Append { key: String, value: String },
    Noop,
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Put { key, value } => write!(f, "put {key} {value}"),
            Self::Get { key } => write!(f, "get {key}"),
            Self::Append { key, value } => write!(f, "append {key} {value}"),
            Self::Noop => f.write_str("noop"),
        }
    }
}

/// A command: its client, and what it does. Two requests for the same operation are two commands; the paper's `cid` is the
/// command's place in the table.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Command {
    /// The client that gets the response; `None` for a proposal that was laid at a leader in a cluster without clients.
    pub client: Option<ClientId>,
    /// What it does.
    pub op: Op,
}

/// What performing a command gives back to its client.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum OpResult {
    /// The value that the key has after the operation.
    Value(String),
    /// `get` of a key that was never put.
    Absent,
    /// `noop` has nothing to say.
    Done,
}

impl fmt::Display for OpResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Value(value) => f.write_str(value),
            Self::Absent => f.write_str("none"),
            Self::Done => f.write_str("ok"),
        }
    }
}

/// The replicated state machine's state: keys and values.
pub type AppState = BTreeMap<String, String>;

impl Op {
    /// Applies the operation to the state and says what it gives back.
    pub fn perform(&self, app: &mut AppState) -> OpResult {
        match self {
            Self::Put { key, value } => {
                app.insert(key.clone(), value.clone());
                OpResult::Value(value.clone())
            }
            Self::Get { key } => match app.get(key) {
                Some(value) => OpResult::Value(value.clone()),
                None => OpResult::Absent,
            },
            Self::Append { key, value } => {
                let whole = app.entry(key.clone()).or_default();
                whole.push_str(value);
                OpResult::Value(whole.clone())
            }
            Self::Noop => OpResult::Done,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn commands_are_named_like_columns() {
        let names = [
            (0, "A"),
            (25, "Z"),
            (26, "AA"),
            (51, "AZ"),
            (52, "BA"),
            (701, "ZZ"),
            (702, "AAA"),
            (u16::MAX, "CRXP"),
        ];
        for (id, name) in names {
            assert_eq!(CommandId(id).to_string(), name);
            assert_eq!(name.parse(), Ok(CommandId(id)));
        }
        for no_name in ["", "a", "A1", "CRXQ", "ZZZZZ", "ZZZZZZZZZ"] {
            assert!(no_name.parse::<CommandId>().is_err(), "{no_name}");
        }
    }

    #[test]
    fn the_state_machine_is_a_key_value_store() {
        let mut app = AppState::new();
        let key = || "k1".to_owned();
        assert_eq!(Op::Get { key: key() }.perform(&mut app), OpResult::Absent);
        assert_eq!(
            Op::Put {
                key: key(),
                value: "v".into()
            }
            .perform(&mut app),
            OpResult::Value("v".into())
        );
        assert_eq!(
            Op::Append {
                key: key(),
                value: "w".into()
            }
            .perform(&mut app),
            OpResult::Value("vw".into())
        );
        assert_eq!(
            Op::Get { key: key() }.perform(&mut app),
            OpResult::Value("vw".into())
        );
        assert_eq!(Op::Noop.perform(&mut app), OpResult::Done);
    }
}
