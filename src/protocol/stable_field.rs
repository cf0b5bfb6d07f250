//! The variables that are kept in stable storage (section 4.3).

use strum::{Display, IntoStaticStr, VariantNames};

/// A variable that a correct process keeps in stable storage, so that it survives a crash.
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Display, IntoStaticStr, VariantNames,
)]
pub enum StableField {
    /// An acceptor's `ballot_num`. Losing it violates invariant A1.
    #[strum(serialize = "acceptor.ballot_num")]
    AcceptorBallotNum,
    /// An acceptor's `accepted`. Losing it violates invariant A3.
    #[strum(serialize = "acceptor.accepted")]
    AcceptorAccepted,
    /// A leader's `ballot_num`. Losing it lets the leader reuse a ballot, violating invariant C1.
    #[strum(serialize = "leader.ballot_num")]
    LeaderBallotNum,
    /// A replica's `decisions`. A replica may lose all of its fields, but not just some.
    #[strum(serialize = "replica.decisions")]
    ReplicaDecisions,
    /// A replica's application state, together with its `log`.
    #[strum(serialize = "replica.app")]
    ReplicaApp,
    /// A replica's `slot_out`.
    #[strum(serialize = "replica.slot_out")]
    ReplicaSlotOut,
    /// A replica's `results`.
    #[strum(serialize = "replica.results")]
    ReplicaResults,
}

impl StableField {
    /// All fields, in declaration order.
    pub const ALL: [Self; 7] = [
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
