//! Process identifiers.

use std::fmt;
use std::str::FromStr;

/// Declares the id type of one role: a zero-based index, displayed with a letter, as in `A0`.
macro_rules! process_id {
    ($(#[$doc:meta])* $name:ident = $letter:literal $(, ProcessId::$variant:ident)?) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
        pub struct $name(pub u8);

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, concat!($letter, "{}"), self.0)
            }
        }

        impl FromStr for $name {
            type Err = ParseNameError;

            fn from_str(text: &str) -> Result<Self, Self::Err> {
                let index = text.strip_prefix($letter).and_then(parse_canonical_number);
                index.map(Self).ok_or(ParseNameError { example: concat!($letter, "0") })
            }
        }

        impl From<$name> for usize {
            fn from(id: $name) -> usize {
                usize::from(id.0)
            }
        }

        $(impl From<$name> for ProcessId {
            fn from(id: $name) -> Self {
                Self::$variant(id)
            }
        })?
    };
}

process_id! {
    /// The id of a client: `C0`, `C1`, …
    ClientId = "C", ProcessId::Client
}
process_id! {
    /// The id of a replica (Lamport's *learner*): `R0`, `R1`, …
    ReplicaId = "R", ProcessId::Replica
}
process_id! {
    /// The id of a leader (Lamport's *proposer*): `L0`, `L1`, …
    LeaderId = "L", ProcessId::Leader
}
process_id! {
    /// The id of an acceptor: `A0`, `A1`, …
    AcceptorId = "A", ProcessId::Acceptor
}
process_id! {
    /// The id of a server in a cluster whose roles share machines: `S0` runs `R0`, `L0` and `A0`.
    ServerId = "S"
}

/// The id of any process. Ids are ordered by role, as listed here, and then by index.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub enum ProcessId {
    /// A client.
    Client(ClientId),
    /// A replica.
    Replica(ReplicaId),
    /// A leader, including its scouts and commanders.
    Leader(LeaderId),
    /// An acceptor.
    Acceptor(AcceptorId),
}

impl ProcessId {
    /// Returns the zero-based index of the process among those of its role.
    pub const fn index(self) -> u8 {
        match self {
            Self::Client(id) => id.0,
            Self::Replica(id) => id.0,
            Self::Leader(id) => id.0,
            Self::Acceptor(id) => id.0,
        }
    }
}

impl fmt::Display for ProcessId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Client(id) => id.fmt(f),
            Self::Replica(id) => id.fmt(f),
            Self::Leader(id) => id.fmt(f),
            Self::Acceptor(id) => id.fmt(f),
        }
    }
}

/// The error returned when text is not a valid process or ballot name.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error("expected a name such as `{example}`")]
pub struct ParseNameError {
    /// A valid name of the expected kind.
    pub example: &'static str,
}

/// Parses a number, but only if it is written the way it would be displayed. For example, `01` and
/// `+1` are rejected.
pub(super) fn parse_canonical_number<N: FromStr + ToString>(digits: &str) -> Option<N> {
    let number: N = digits.parse().ok()?;
    (number.to_string() == digits).then_some(number)
}

impl FromStr for ProcessId {
    type Err = ParseNameError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        match text.chars().next() {
            Some('C') => text.parse().map(Self::Client),
            Some('R') => text.parse().map(Self::Replica),
            Some('L') => text.parse().map(Self::Leader),
            _ => text.parse().map(Self::Acceptor),
        }
    }
}
