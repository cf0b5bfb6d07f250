//! A uniform representation of process variables, for display and comparison.

use std::fmt;

use crate::protocol::{AcceptorId, Ballot, CommandId, KeyValueStore, PValue, SharedMap, Slot};
use crate::sim::BallotNum;

/// The name and value of one component of a tuple.
pub type NamedField = (&'static str, FieldValue);

/// The value of a process variable.
///
/// Tuples are displayed as `(0.1, 1, A)`, or as `⟨0.1, 1, A⟩` with the `#` flag.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum FieldValue {
    /// An optional value that is absent.
    None,
    /// A flag.
    Bool(bool),
    /// A slot number.
    Slot(Slot),
    /// A ballot, or `None` for the paper's ⊥.
    Ballot(Option<Ballot>),
    /// A command.
    Command(CommandId),
    /// Any other scalar, already formatted.
    Text(String),
    /// Named components, such as those of a pvalue.
    Tuple(Vec<NamedField>),
    /// The elements of a sequence or a set.
    List(Vec<Self>),
    /// The contents of the key-value store.
    Map(KeyValueStore),
    /// A scout or a commander.
    Thread {
        /// The scout's ballot, or the components of the commander's pvalue.
        asked: Vec<NamedField>,
        /// The acceptors that have not replied.
        waitfor: Vec<AcceptorId>,
    },
}

impl FieldValue {
    /// Creates a list of `items`.
    pub fn from_items<T: Into<Self>>(items: impl IntoIterator<Item = T>) -> Self {
        Self::List(items.into_iter().map(Into::into).collect())
    }

    /// Creates a list of `(slot, command)` tuples.
    pub fn from_slot_map(entries: &SharedMap<Slot, CommandId>) -> Self {
        Self::from_items(entries.iter().map(|(&slot, &command)| {
            Self::Tuple(vec![("slot", slot.into()), ("command", command.into())])
        }))
    }
}

impl From<Slot> for FieldValue {
    fn from(slot: Slot) -> Self {
        Self::Slot(slot)
    }
}

impl From<CommandId> for FieldValue {
    fn from(command: CommandId) -> Self {
        Self::Command(command)
    }
}

impl From<Option<Ballot>> for FieldValue {
    fn from(ballot: Option<Ballot>) -> Self {
        Self::Ballot(ballot)
    }
}

impl From<Ballot> for FieldValue {
    fn from(ballot: Ballot) -> Self {
        Self::Ballot(Some(ballot))
    }
}

impl From<&PValue> for FieldValue {
    fn from(pvalue: &PValue) -> Self {
        Self::Tuple(vec![
            ("ballot", pvalue.ballot.into()),
            ("slot", pvalue.slot.into()),
            ("command", pvalue.command.into()),
        ])
    }
}

impl fmt::Display for FieldValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::None => f.write_str("none"),
            Self::Bool(flag) => flag.fmt(f),
            Self::Slot(slot) => slot.fmt(f),
            Self::Ballot(ballot) => BallotNum(*ballot).fmt(f),
            Self::Command(command) => command.fmt(f),
            Self::Text(text) => f.write_str(text),
            Self::Tuple(fields) => write_tuple(f, fields),
            Self::List(items) => write_list(f, "[", items, "]"),
            Self::Map(entries) => {
                let entries = entries
                    .iter()
                    .map(|(key, value)| format!("{key} = {value}"));
                write_list(f, "[", entries, "]")
            }
            // `0.1 {A0, A1}` for a scout, `(0.1, 1, A) {A0}` for a commander.
            Self::Thread { asked, waitfor } => {
                match asked.as_slice() {
                    [(_, ballot)] => ballot.fmt(f)?,
                    pvalue => write_tuple(f, pvalue)?,
                }
                write_list(f, " {", waitfor, "}")
            }
        }
    }
}

fn write_tuple(f: &mut fmt::Formatter<'_>, fields: &[NamedField]) -> fmt::Result {
    let (open, close) = if f.alternate() {
        ("⟨", "⟩")
    } else {
        ("(", ")")
    };
    write_list(f, open, fields.iter().map(|(_, value)| value), close)
}

fn write_list(
    f: &mut fmt::Formatter<'_>,
    open: &str,
    items: impl IntoIterator<Item = impl fmt::Display>,
    close: &str,
) -> fmt::Result {
    f.write_str(open)?;
    for (index, item) in items.into_iter().enumerate() {
        if index > 0 {
            f.write_str(", ")?;
        }
        item.fmt(f)?;
    }
    f.write_str(close)
}
