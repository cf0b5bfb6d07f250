//! Client commands and the replicated state machine that they drive, a key-value store.

use std::collections::BTreeSet;
use std::fmt;

use super::collections::SharedMap;
use super::command_name::CommandName;
use super::process_id::{AcceptorId, ClientId};

/// The id of a command: its index in [`super::ProtocolContext::commands`], and its name. Both are
/// unique in the run, and never change. The id is displayed as the name.
///
/// It stands for the PMMC paper's pair `⟨κ, cid⟩`, in which `cid` is unique only for client `κ`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct CommandId {
    pub(super) index: u16,
    pub(super) name: CommandName,
}

impl CommandId {
    /// Sorts before the id of every command.
    pub(crate) const MIN: Self = Self { index: 0, name: CommandName::MIN };
    /// Sorts after the id of every command.
    pub(crate) const MAX: Self = Self { index: u16::MAX, name: CommandName::MIN };

    /// Returns the id that command number `index` has in a run that only uses the default names:
    /// A for 0, B for 1, and so on.
    pub const fn with_default_name(index: u16) -> Self {
        let name = CommandName::letters(index as u32);
        Self { index, name }
    }

    /// Returns the number of commands that were created before this one.
    pub const fn index(self) -> usize {
        self.index as usize
    }

    /// Returns the name.
    pub const fn name(self) -> CommandName {
        self.name
    }
}

impl fmt::Display for CommandId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.name.fmt(f)
    }
}

/// A command. Together with its [`CommandId`], it is the paper's triple `⟨κ, cid, op⟩`. Submitting
/// `put k1 v1` twice creates two commands, but resending a request creates none.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Command {
    /// The client that receives the response. `None` if the cluster has no clients.
    pub client: Option<ClientId>,
    /// The operation to perform.
    pub op: Op,
}

/// The state of the replicated key-value store.
pub type KeyValueStore = SharedMap<String, String>;

/// The maximum length of a key or value in the store, in bytes. Every state of a run keeps its own
/// copy of a value, so without a limit, repeated appends would take quadratic memory.
const MAX_STORED_BYTES: usize = 200;

/// An operation on the replicated state machine.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum Op {
    /// Sets a key.
    Put {
        /// The key to set.
        key: String,
        /// Its new value.
        value: String,
    },
    /// Reads a key.
    Get {
        /// The key to read.
        key: String,
    },
    /// Appends to a key's value. Unlike `Put`, it is not idempotent.
    Append {
        /// The key to change. A missing key counts as empty.
        key: String,
        /// The suffix to append.
        value: String,
    },
    /// Sets a key, unless the key already has a value. The lessons use this operation to sell a
    /// seat.
    Buy {
        /// The key to take, such as a seat.
        key: String,
        /// Its value, such as the buyer's name.
        value: String,
    },
    /// Does nothing, but occupies a slot.
    Noop,
    /// If decided in slot `s`, replaces the acceptors from slot `s + WINDOW` on. The new set may be
    /// larger or smaller. The application state is unchanged.
    Reconfigure(BTreeSet<AcceptorId>),
}

impl Op {
    /// Returns `put k1 <value>`, for callers that don't care about the key.
    pub(crate) fn put_to_default_key(value: String) -> Self {
        let key = "k1".to_owned();
        Self::Put { key, value }
    }

    /// Applies the operation to `app` and returns its result: `⟨next, result⟩ := op(state)`.
    pub fn perform(&self, app: &mut KeyValueStore) -> OpResult {
        match self {
            Self::Put { key, value } => store(app, key, value.clone()),
            Self::Get { key } => match app.get(key) {
                Some(value) => OpResult::Value(value.clone()),
                None => OpResult::Absent,
            },
            Self::Append { key, value } => {
                let old = app.get(key).cloned().unwrap_or_default();
                store(app, key, old + value)
            }
            Self::Buy { key, .. } if app.contains_key(key) => OpResult::SoldOut,
            Self::Buy { key, value } => match store(app, key, value.clone()) {
                OpResult::Value(_) => OpResult::Ticket,
                failure => failure,
            },
            Self::Noop | Self::Reconfigure(_) => OpResult::Done,
        }
    }
}

fn store(app: &mut KeyValueStore, key: &str, value: String) -> OpResult {
    if key.len().max(value.len()) > MAX_STORED_BYTES {
        return OpResult::TooLong;
    }
    app.insert(key.to_owned(), value.clone());
    OpResult::Value(value)
}

impl fmt::Display for Op {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Put { key, value } => write!(f, "put {key} {value}"),
            Self::Get { key } => write!(f, "get {key}"),
            Self::Append { key, value } => write!(f, "append {key} {value}"),
            Self::Buy { key, value } => write!(f, "buy {key} {value}"),
            Self::Noop => f.write_str("noop"),
            Self::Reconfigure(acceptors) => {
                f.write_str("reconfigure")?;
                acceptors.iter().try_for_each(|id| write!(f, " {id}"))
            }
        }
    }
}

/// The result of an operation, which the replica sends to the client.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum OpResult {
    /// The value of the key after the operation.
    Value(String),
    /// The key that was read does not exist.
    Absent,
    /// The operation has no value to return.
    Done,
    /// [`Op::Buy`] took the key.
    Ticket,
    /// [`Op::Buy`] found the key taken, so the store is unchanged.
    SoldOut,
    /// The key or its new value would be longer than 200 bytes, so the store is unchanged.
    TooLong,
}

impl fmt::Display for OpResult {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Value(value) => f.write_str(value),
            Self::Absent => f.write_str("none"),
            Self::Done => f.write_str("ok"),
            Self::Ticket => f.write_str("ticket"),
            Self::SoldOut => f.write_str("sold out"),
            Self::TooLong => write!(f, "error: longer than {MAX_STORED_BYTES} bytes"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn operations_return_the_value_of_their_key() {
        let mut app = KeyValueStore::new();
        let get = Op::Get { key: "k".into() };
        let put = Op::Put { key: "k".into(), value: "v".into() };
        let append = Op::Append { key: "k".into(), value: "w".into() };
        assert_eq!(get.perform(&mut app), OpResult::Absent);
        assert_eq!(put.perform(&mut app), OpResult::Value("v".into()));
        assert_eq!(append.perform(&mut app), OpResult::Value("vw".into()));
        assert_eq!(get.perform(&mut app), OpResult::Value("vw".into()));
        assert_eq!(Op::Noop.perform(&mut app), OpResult::Done);
    }

    #[test]
    fn only_the_first_buyer_of_a_seat_gets_a_ticket() {
        let mut app = KeyValueStore::new();
        let buy = |seat: &str, buyer: &str| Op::Buy { key: seat.into(), value: buyer.into() };
        assert_eq!(buy("seat1", "Ann").perform(&mut app), OpResult::Ticket);
        assert_eq!(buy("seat1", "Bob").perform(&mut app), OpResult::SoldOut);
        assert_eq!(buy("seat2", "Bob").perform(&mut app), OpResult::Ticket);
        assert_eq!(app["seat1"], "Ann");
    }

    #[test]
    fn append_beyond_the_limit_fails_and_changes_nothing() {
        let mut app = KeyValueStore::new();
        let value = "v".repeat(MAX_STORED_BYTES);
        let append = Op::Append { key: "k".into(), value: value.clone() };
        append.perform(&mut app);
        assert_eq!(append.perform(&mut app), OpResult::TooLong);
        assert_eq!(app["k"], value);
    }

    #[test]
    fn key_beyond_the_limit_is_not_stored() {
        let mut app = KeyValueStore::new();
        let put = Op::Put { key: "k".repeat(MAX_STORED_BYTES + 1), value: "v".into() };
        assert_eq!(put.perform(&mut app), OpResult::TooLong);
        assert!(app.is_empty());
    }
}
