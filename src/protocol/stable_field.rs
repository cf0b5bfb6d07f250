//! What survives a crash (paper, section 4).

use std::fmt;

use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// Declares the fields, each with its name, and the rule that it is in stable storage.
macro_rules! stable_fields {
    ($($field:ident $name:literal $rule:literal,)+) => {
        /// A field that survives a crash. Files name it with a string: its name has a dot in it.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        #[allow(missing_docs)]
        pub enum StableField { $($field),+ }

        impl StableField {
            /// All fields that can be in stable storage.
            pub const ALL: [Self; Self::NAMES.len()] = [$(Self::$field),+];

            const NAMES: &[&str] = &[$($name),+];

            /// The field's name: whose it is, and the paper's name.
            pub const fn name(self) -> &'static str {
                match self { $(Self::$field => $name),+ }
            }

            /// The rule that it is in stable storage, in words.
            pub const fn rule(self) -> &'static str {
                match self { $(Self::$field => $rule),+ }
            }
        }
    };
}

stable_fields! {
    AcceptorBallotNum "acceptor.ballot_num" "an acceptor's ballot_num survives a crash",
    AcceptorAccepted "acceptor.accepted" "what an acceptor accepted survives a crash",
    LeaderBallotNum "leader.ballot_num" "a leader's ballot_num survives a crash",
    ReplicaDecisions "replica.decisions" "a replica's decisions survive a crash",
    ReplicaApp "replica.app" "a replica's app survives a crash",
    ReplicaSlotOut "replica.slot_out" "a replica's slot_out survives a crash",
    ReplicaResults "replica.results" "a replica's results survive a crash",
}

impl fmt::Display for StableField {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl Serialize for StableField {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(self.name())
    }
}

impl<'de> Deserialize<'de> for StableField {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let name = String::deserialize(deserializer)?;
        let named = Self::ALL.into_iter().find(|field| field.name() == name);
        named.ok_or_else(|| D::Error::unknown_variant(&name, Self::NAMES))
    }
}
