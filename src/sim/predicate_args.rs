//! What a predicate names: processes, ballots, slots, commands, messages.

use std::fmt;
use std::str::FromStr;

use ron::value::RawValue;
use serde::de::{Error as _, Unexpected};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::protocol::{
    AcceptorId, Ballot, CommandId, LeaderId, MessageKind, ProcessId, ReplicaId, Slot,
};

use super::{Machine, MessagePattern, ParseNameError, format};

/// One of several, or any (written `_`).
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Pattern<T> {
    /// Any will do.
    Any,
    /// This one.
    Exact(T),
}

/// What a place of a predicate names.
pub(super) trait MentionsMachines {
    /// The machines, each of which must exist.
    fn machines(&self) -> Vec<Machine> {
        Vec::new()
    }
}

impl MentionsMachines for CountBound {}

impl<T: PredicateArg> MentionsMachines for Pattern<T> {
    fn machines(&self) -> Vec<Machine> {
        if let Self::Exact(this) = self {
            this.machine().into_iter().collect()
        } else {
            Vec::new()
        }
    }
}

impl<T: PartialEq> Pattern<T> {
    pub(super) fn matches(&self, one: &T) -> bool {
        match self {
            Self::Any => true,
            Self::Exact(this) => this == one,
        }
    }
}

/// How often.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[allow(missing_docs)]
pub enum CountBound {
    AtLeast(u64),
    AtMost(u64),
    Exactly(u64),
}

/// A `ballot_num` that may be none yet, written `0`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct BallotNum(pub Option<Ballot>);

impl FromStr for BallotNum {
    type Err = ParseNameError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        if text == "0" {
            Ok(Self(None))
        } else {
            text.parse().map(Some).map(Self)
        }
    }
}

impl fmt::Display for BallotNum {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&format::ballot_num(self.0))
    }
}

impl CountBound {
    pub(super) const fn matches(self, count: u64) -> bool {
        match self {
            Self::AtLeast(least) => count >= least,
            Self::AtMost(most) => count <= most,
            Self::Exactly(exactly) => count == exactly,
        }
    }
}

/// What can stand in a place of a predicate.
pub trait PredicateArg: FromStr + fmt::Display {
    /// What is expected there, with an example.
    const EXPECTED: &'static str;

    /// The machine that it names.
    fn machine(&self) -> Option<Machine> {
        None
    }

    /// As it is written in a file: in quotes.
    fn serialize_arg<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

macro_rules! arguments {
    ($($type:ty: $expected:literal $(, names $machine:expr)?;)+) => {
        $(impl PredicateArg for $type {
            const EXPECTED: &'static str = $expected;

            $(fn machine(&self) -> Option<Machine> {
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
    String: "a text in quotes";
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
            Self::Exact(this) => this.serialize_arg(serializer),
        }
    }
}

impl<'de, T: PredicateArg> Deserialize<'de> for Pattern<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let written = <&RawValue>::deserialize(deserializer)?.trim();
        // Names need no quotes.
        let text = written
            .into_rust()
            .unwrap_or_else(|_| written.get_ron().to_owned());
        if text == "_" {
            return Ok(Self::Any);
        }
        let expected = format!("{}, or _ for any", T::EXPECTED);
        text.parse()
            .map(Self::Exact)
            .map_err(|_| D::Error::invalid_value(Unexpected::Str(&text), &expected.as_str()))
    }
}
