//! Process identifiers.

use std::fmt;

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
