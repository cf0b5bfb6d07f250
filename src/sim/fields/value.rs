//! A uniform representation of process variables, for display and comparison.

use std::fmt;

use crate::protocol::OpResult;
use crate::protocol::{AcceptorId, Ballot, CommandId, PValue, Slot};
use crate::sim::{BallotNum, Notation};
use crate::wording::comma_separated;

/// The value of a process variable, or an entry of one. It is displayed as in a lesson's `expect`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum FieldValue {
    /// A ballot, or `None` for the paper's ⊥.
    Ballot(Option<Ballot>),
    /// A command.
    Command(CommandId),
    /// Any other scalar, already formatted.
    Text(String),
    /// A pvalue.
    PValue(PValue),
    /// A proposal or a decision.
    InSlot(Slot, CommandId),
    /// A command with its result.
    Response(CommandId, OpResult),
    /// A key of a replica's state, with its value.
    KeyValue(String, String),
    /// The elements of a sequence, a set or a map, in ascending order.
    List {
        /// The number of elements before the first of `entries`.
        omitted: usize,
        /// The last elements.
        entries: Vec<Self>,
    },
    /// A scout or a commander.
    Thread {
        /// The scout's ballot, or the commander's pvalue.
        request: Box<Self>,
        /// The acceptors that have not replied.
        waitfor: Vec<AcceptorId>,
    },
}

impl FieldValue {
    /// Returns the entries of a list, or any other value as a single entry.
    pub fn entries(&self) -> &[Self] {
        if let Self::List { entries, .. } = self {
            entries
        } else {
            std::slice::from_ref(self)
        }
    }
}

impl Notation<'_> {
    /// Returns `value`, such as `[⟨0.1, 1, A⟩]`, or `0.1 {A0, A1}` for a scout.
    pub fn value(self, value: &FieldValue) -> String {
        match value {
            FieldValue::Ballot(ballot) => BallotNum(*ballot).to_string(),
            FieldValue::Command(command) => self.command(*command),
            FieldValue::Text(text) => text.clone(),
            FieldValue::PValue(pvalue) => self.pvalue(*pvalue),
            FieldValue::InSlot(slot, command) => {
                self.tuple(&[slot.to_string(), self.command(*command)])
            }
            FieldValue::Response(command, result) => {
                self.tuple(&[self.command(*command), self.result(result)])
            }
            FieldValue::KeyValue(key, value) => {
                format!("{} = {}", self.data(key), self.data(value))
            }
            FieldValue::List { omitted, entries } => {
                let entries: Vec<String> = entries.iter().map(|entry| self.value(entry)).collect();
                match omitted {
                    0 => format!("[{}]", self.join(&entries)),
                    _ => format!("{omitted} earlier, then [{}]", self.join(&entries)),
                }
            }
            FieldValue::Thread { request, waitfor } => {
                format!("{} {{{}}}", self.value(request), comma_separated(waitfor))
            }
        }
    }
}

impl fmt::Display for FieldValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&Notation::EXACT.value(self))
    }
}
