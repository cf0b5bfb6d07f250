//! The variables that are kept in stable storage (section 4.3 of the PMMC paper).

use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize};
use strum::{Display, EnumString, IntoStaticStr, VariantArray, VariantNames};

/// A variable that a process can keep in stable storage, so that it survives a crash.
///
/// A replica that loses all of its variables can safely start over. Losing only some of them, such
/// as `slot_out` but not the application state, can make it perform a command twice or not at all.
#[derive(
    Clone,
    Copy,
    PartialEq,
    Eq,
    PartialOrd,
    Ord,
    Hash,
    Debug,
    Display,
    EnumString,
    IntoStaticStr,
    Serialize,
    VariantArray,
    VariantNames,
)]
#[serde(into = "&str")]
pub enum StableField {
    /// An acceptor's `ballot_num`. Losing it violates invariant A1: an acceptor adopts only
    /// increasing ballots.
    #[strum(serialize = "acceptor.ballot_num")]
    AcceptorBallotNum,
    /// An acceptor's `accepted`, together with its `gc_slot`. Losing it violates invariant A3: an
    /// acceptor keeps the pvalues that it has accepted.
    #[strum(serialize = "acceptor.accepted")]
    AcceptorAccepted,
    /// A leader's `ballot_num`. Losing it lets the leader reuse a ballot, violating invariant C1: a
    /// ballot has at most one command and one commander per slot.
    #[strum(serialize = "leader.ballot_num")]
    LeaderBallotNum,
    /// A replica's `decisions`. Losing it while `slot_out` survives violates invariant R2: a
    /// replica has the decision of every slot below `slot_out`.
    #[strum(serialize = "replica.decisions")]
    ReplicaDecisions,
    /// A replica's application state, together with its `log`.
    #[strum(serialize = "replica.app")]
    ReplicaApp,
    /// A replica's `slot_out`.
    #[strum(serialize = "replica.slot_out")]
    ReplicaSlotOut,
    /// A replica's `results`, from which it answers a repeated request.
    #[strum(serialize = "replica.results")]
    ReplicaResults,
    /// A replica's `proposals`, together with its `slot_in`. Safety does not require it.
    #[strum(serialize = "replica.proposals")]
    ReplicaProposals,
}

impl StableField {
    /// All fields, in declaration order.
    pub const ALL: &[Self] = <Self as VariantArray>::VARIANTS;

    /// The fields that correct Paxos keeps in stable storage.
    pub const STORED_BY_DEFAULT: [Self; 7] = [
        Self::AcceptorBallotNum,
        Self::AcceptorAccepted,
        Self::LeaderBallotNum,
        Self::ReplicaDecisions,
        Self::ReplicaApp,
        Self::ReplicaSlotOut,
        Self::ReplicaResults,
    ];

    /// Returns the field's name, such as `acceptor.ballot_num`.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

// A name contains a dot, so it is serialized as a string and not as an identifier.
impl<'de> Deserialize<'de> for StableField {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let name = String::deserialize(deserializer)?;
        let unknown = |_| D::Error::unknown_variant(&name, <Self as VariantNames>::VARIANTS);
        name.parse().map_err(unknown)
    }
}
