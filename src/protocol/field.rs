//! What messages and processes hold, as lists of names and values. Texts and comparisons are made from these lists.

use std::collections::BTreeMap;
use std::fmt;

use super::{AcceptorId, Ballot, CommandId, PValue, Slot};

/// A value by the name that it has in the paper or on the slides.
pub type Field = (&'static str, FieldValue);

/// A value of a message or a process. It displays as in files, `(0.1, 1, A)`, and with `{:#}` as on the slides, `⟨0.1, 1, A⟩`.
#[derive(Clone, PartialEq, Eq, Debug)]
#[allow(missing_docs)]
pub enum FieldValue {
    None,
    Bool(bool),
    Slot(Slot),
    /// `None` before the first one.
    Ballot(Option<Ballot>),
    Command(CommandId),
    Text(String),
    /// Values that belong together, such as a pvalue.
    Tuple(Vec<Field>),
    List(Vec<Self>),
    /// Keys and values of the state machine.
    Map(BTreeMap<String, String>),
    /// A scout or a commander.
    Thread {
        asked: Vec<Field>,
        /// The acceptors that have not answered.
        waitfor: Vec<AcceptorId>,
    },
}

impl FieldValue {
    /// A list of such values.
    pub fn list<T: Into<Self>>(items: impl IntoIterator<Item = T>) -> Self {
        Self::List(items.into_iter().map(Into::into).collect())
    }

    /// A list of names.
    pub fn text_list<T: ToString>(items: impl IntoIterator<Item = T>) -> Self {
        Self::list(items.into_iter().map(|item| Self::Text(item.to_string())))
    }

    /// What is wanted or known in each slot.
    pub fn by_slot(entries: &BTreeMap<Slot, CommandId>) -> Self {
        let entry = |(slot, command): (&Slot, &CommandId)| {
            Self::Tuple(vec![
                ("slot", (*slot).into()),
                ("command", (*command).into()),
            ])
        };
        Self::list(entries.iter().map(entry))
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
    fn from(
        PValue {
            ballot,
            slot,
            command,
        }: &PValue,
    ) -> Self {
        Self::Tuple(vec![
            ("ballot", (*ballot).into()),
            ("slot", (*slot).into()),
            ("command", (*command).into()),
        ])
    }
}

impl fmt::Display for PValue {
    /// `(0.1, 1, A)`, and with `{:#}` as on the slides: `⟨0.1, 1, A⟩`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        FieldValue::from(self).fmt(f)
    }
}

impl fmt::Display for FieldValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let is_shown = f.alternate();
        match self {
            Self::None => f.write_str("none"),
            Self::Bool(flag) => flag.fmt(f),
            Self::Slot(slot) => slot.fmt(f),
            Self::Ballot(Some(ballot)) => ballot.fmt(f),
            Self::Ballot(None) => f.write_str("0"),
            Self::Command(command) => command.fmt(f),
            Self::Text(text) => f.write_str(text),
            Self::Tuple(fields) => {
                let (open, close) = if is_shown { ("⟨", "⟩") } else { ("(", ")") };
                f.write_str(open)?;
                write_comma_separated(f, fields.iter().map(|(_, value)| value))?;
                f.write_str(close)
            }
            Self::List(items) => {
                f.write_str("[")?;
                write_comma_separated(f, items)?;
                f.write_str("]")
            }
            // `0.1 {A0, A1}`, `(0.1, 1, A) {A0}`
            Self::Thread { asked, waitfor, .. } => {
                match asked.as_slice() {
                    [(_, only)] => only.fmt(f)?,
                    several => Self::Tuple(several.to_vec()).fmt(f)?,
                }
                let waitfor: Vec<_> = waitfor.iter().map(ToString::to_string).collect();
                write!(f, " {{{}}}", waitfor.join(", "))
            }
            Self::Map(entries) => {
                let entries: Vec<_> = entries
                    .iter()
                    .map(|(key, value)| format!("{key} = {value}"))
                    .collect();
                write!(f, "[{}]", entries.join(", "))
            }
        }
    }
}

/// Values with commas between them.
fn write_comma_separated<'a>(
    f: &mut fmt::Formatter<'_>,
    values: impl IntoIterator<Item = &'a FieldValue>,
) -> fmt::Result {
    for (nth, value) in values.into_iter().enumerate() {
        f.write_str(if nth > 0 { ", " } else { "" })?;
        fmt::Display::fmt(value, f)?;
    }
    Ok(())
}
