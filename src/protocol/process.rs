//! The processes: clients `C0…`, replicas `R0…`, leaders `L0…`, acceptors `A0…`.

use std::fmt;
use std::str::FromStr;

macro_rules! process_id {
    ($name:ident, $letter:literal, $doc:literal $(, $variant:ident)?) => {
        #[doc = $doc]
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
        pub struct $name(pub u8);

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, concat!($letter, "{}"), self.0)
            }
        }

        impl FromStr for $name {
            type Err = ();

            /// Exactly as it prints: no leading zeros, no other case.
            fn from_str(text: &str) -> Result<Self, ()> {
                let digits = text.strip_prefix($letter).ok_or(())?;
                digits.parse().ok().filter(|number: &u8| number.to_string() == digits).map(Self).ok_or(())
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

process_id!(ClientId, "C", "A client, `C0` the first.", Client);
process_id!(
    ReplicaId,
    "R",
    "A replica, `R0` the first: it keeps the log and the state machine (the slides: like a learner).",
    Replica
);
process_id!(
    LeaderId,
    "L",
    "A leader, `L0` the first: it gets elected and drives the protocol (the slides: like a proposer).",
    Leader
);
process_id!(
    AcceptorId,
    "A",
    "An acceptor, `A0` the first: it votes on leaders.",
    Acceptor
);
process_id!(
    ServerId,
    "S",
    "A server, `S0` the first: it runs `R0`, `L0` and `A0` (paper, section 4.4)."
);

/// Any process of the cluster. The order (clients, replicas, leaders, acceptors) is the fixed order of every list.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[allow(missing_docs)]
pub enum ProcessId {
    Client(ClientId),
    Replica(ReplicaId),
    Leader(LeaderId),
    Acceptor(AcceptorId),
}

impl ProcessId {
    /// Its number among the processes of its role.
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

impl FromStr for ProcessId {
    type Err = ();

    fn from_str(text: &str) -> Result<Self, ()> {
        if let Ok(client) = text.parse() {
            Ok(Self::Client(client))
        } else if let Ok(replica) = text.parse() {
            Ok(Self::Replica(replica))
        } else if let Ok(leader) = text.parse() {
            Ok(Self::Leader(leader))
        } else {
            text.parse().map(Self::Acceptor)
        }
    }
}
