//! The arguments of a [`Predicate`](super::Predicate), and their RON syntax.

use std::fmt;
use std::str::FromStr;

use ron::value::RawValue;
use serde::de::{Error as _, Unexpected};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::protocol::{
    AcceptorId, Ballot, CommandId, LeaderId, MessageKind, ProcessId, ReplicaId, Slot,
};
use crate::sim::BallotNum;
use crate::sim::Machine;

use super::MessagePattern;

/// A specific value, or the wildcard `_`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Pattern<T> {
    /// Matches every value.
    Any,
    /// Matches only this value.
    Exact(T),
}

/// An argument that may name machines, which must exist in the cluster.
pub(super) trait MentionsMachines {
    fn mentioned_machines(&self) -> Vec<Machine> {
        Vec::new()
    }
}

impl MentionsMachines for u64 {}

impl<T: PredicateArg> MentionsMachines for Pattern<T> {
    fn mentioned_machines(&self) -> Vec<Machine> {
        if let Self::Exact(expected) = self {
            expected.as_machine().into_iter().collect()
        } else {
            Vec::new()
        }
    }
}

impl<T: PartialEq> Pattern<T> {
    pub(super) fn matches(&self, value: &T) -> bool {
        match self {
            Self::Any => true,
            Self::Exact(expected) => expected == value,
        }
    }
}

/// A type that can appear in a [`Pattern`].
pub trait PredicateArg: FromStr + fmt::Display {
    /// A description with an example, for error messages.
    const EXPECTED: &'static str;

    /// Returns the machine that this value names, if any.
    fn as_machine(&self) -> Option<Machine> {
        None
    }

    /// Serializes this value, by default as a string.
    ///
    /// # Errors
    ///
    /// Passes on the errors of `serializer`.
    fn serialize_arg<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

macro_rules! arguments {
    ($($type:ty: $expected:literal $(, names $machine:expr)?;)+) => {
        $(impl PredicateArg for $type {
            const EXPECTED: &'static str = $expected;

            $(fn as_machine(&self) -> Option<Machine> {
                let machine: fn(&Self) -> Machine = $machine;
                Some(machine(self))
            })?
        })+
    };
}

arguments! {
    LeaderId: "a leader such as \"L0\"", names |process| (*process).into();
    ReplicaId: "a replica such as \"R0\"", names |process| (*process).into();
    AcceptorId: "an acceptor such as \"A0\"", names |process| (*process).into();
    ProcessId: "a process such as \"A0\" or \"L0\"", names |process| (*process).into();
    Machine: "a process such as \"A0\" or \"L0\"", names |machine| *machine;
    Ballot: "a ballot such as \"0.0\"", names |ballot| ballot.leader.into();
    BallotNum: "a ballot such as \"0.0\", or \"0\" for none yet";
    CommandId: "a command such as \"A\"";
    MessageKind: "a kind of message such as \"p1a\"";
    MessagePattern: "a message such as \"p1a\" or \"p1a(0.0)\"";
    String: "a quoted string";
}

impl PredicateArg for Slot {
    const EXPECTED: &'static str = "a slot number";

    fn serialize_arg<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.serialize(serializer)
    }
}

impl<T: PredicateArg> Serialize for Pattern<T> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            Self::Any => serializer.serialize_unit_struct("_"),
            Self::Exact(expected) => expected.serialize_arg(serializer),
        }
    }
}

impl<'de, T: PredicateArg> Deserialize<'de> for Pattern<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let raw = <&RawValue>::deserialize(deserializer)?.trim();
        // The quotes around a name are optional.
        let text = raw.into_rust().unwrap_or_else(|_| raw.get_ron().to_owned());
        if text == "_" {
            return Ok(Self::Any);
        }
        let expected = format!("{}, or _ for any", T::EXPECTED);
        text.parse()
            .map(Self::Exact)
            .map_err(|_| D::Error::invalid_value(Unexpected::Str(&text), &expected.as_str()))
    }
}
