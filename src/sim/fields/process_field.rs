//! The names of the process variables, and where each is stored.

use strum::{Display, IntoStaticStr};

use crate::protocol::{ProcessId, StableField};

/// A variable of a process. It is displayed as its name.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Display, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum ProcessField {
    /// Whether the process is running.
    Up,
    /// A client's unanswered commands.
    Pending,
    /// The results that a client has received.
    Responses,
    /// The next slot for which a replica will propose.
    SlotIn,
    /// The next slot that a replica will perform.
    SlotOut,
    /// The commands that a replica has yet to propose.
    Requests,
    /// A replica's or a leader's proposals.
    Proposals,
    /// A replica's decisions.
    Decisions,
    /// The commands that a replica has performed.
    Log,
    /// A replica's key-value state, which the paper calls `state`.
    #[strum(serialize = "state")]
    App,
    /// Whether a leader is active.
    Active,
    /// A leader's or an acceptor's ballot.
    BallotNum,
    /// Whether a leader has spawned a scout.
    Ran,
    /// The ballot that preempted a leader.
    Rival,
    /// A leader's running scouts.
    Scouts,
    /// A leader's running commanders.
    Commanders,
    /// An acceptor's accepted pvalues.
    Accepted,
    /// The slot below which a leader or an acceptor has collected garbage.
    GcSlot,
    /// The `slot_out` that each replica has reported to a leader.
    SlotOuts,
}

impl ProcessField {
    /// Returns the name used on screen and in lesson files.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Returns where `process` stores this field, or `None` if a crash always loses it.
    pub const fn stable_field(self, process: ProcessId) -> Option<StableField> {
        use ProcessId::{Acceptor, Leader, Replica};
        Some(match (process, self) {
            (Acceptor(_), Self::BallotNum) => StableField::AcceptorBallotNum,
            (Acceptor(_), Self::Accepted | Self::GcSlot) => StableField::AcceptorAccepted,
            (Leader(_), Self::BallotNum) => StableField::LeaderBallotNum,
            (Replica(_), Self::Decisions) => StableField::ReplicaDecisions,
            (Replica(_), Self::App | Self::Log) => StableField::ReplicaApp,
            (Replica(_), Self::SlotOut) => StableField::ReplicaSlotOut,
            (Replica(_), Self::Proposals | Self::SlotIn) => StableField::ReplicaProposals,
            _ => return None,
        })
    }
}
