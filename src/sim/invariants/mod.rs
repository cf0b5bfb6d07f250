//! The monitor that checks each [`Invariant`], and the ways in which one can be violated.

mod incremental_check;
mod monitor;
mod read_check;
mod state_check;
mod step_check;
#[cfg(test)]
mod tests;

use crate::protocol::{
    AcceptorId, AcceptorSet, Ballot, ClientId, CommandId, Configuration, LeaderId, OpResult,
    PValue, ProcessId, ReplicaId, Slot,
};

pub use crate::protocol::Invariant;
pub use monitor::Monitor;
pub(crate) use state_check::{violates_agreement, violates_agreement_in};

/// A counterexample to an [`Invariant`].
///
/// [`describe_violation`](crate::narration::describe_violation) puts it into words.
#[derive(Clone, PartialEq, Eq, Debug)]
#[expect(missing_docs, reason = "the comment on each variant covers its fields")]
pub enum Violation {
    /// Agreement itself is violated.
    Conflict(CommandConflict),
    /// A replica has no decision for a slot below its `slot_out`.
    MissingDecision { replica: ReplicaId, slot: Slot },
    /// A replica's state is not the result of performing its decisions in order.
    WrongLog {
        replica: ReplicaId,
        performed: Vec<CommandId>,
        expected: Vec<CommandId>,
    },
    /// A step lowered a replica's `slot_out`.
    SlotOutDecreased {
        replica: ReplicaId,
        from: Slot,
        to: Slot,
    },
    /// A replica moved past a slot that is too far ahead of its `slot_out`.
    OutsideWindow {
        replica: ReplicaId,
        slot: Slot,
        slot_out: Slot,
    },
    /// A step lowered an acceptor's `ballot_num`.
    PromiseDecreased {
        acceptor: AcceptorId,
        from: Option<Ballot>,
        to: Option<Ballot>,
    },
    /// An acceptor accepted a pvalue whose ballot is not its `ballot_num`.
    VoteInOtherBallot {
        acceptor: AcceptorId,
        vote: PValue,
        ballot_num: Option<Ballot>,
    },
    /// An acceptor no longer has a pvalue that it accepted.
    LostVote { acceptor: AcceptorId, vote: PValue },
    /// Two accepted pvalues differ only in their command.
    TwoVotesInBallot([PValue; 2]),
    /// A command is chosen, and another was accepted in a higher ballot.
    VoteAgainstChosen {
        chosen: CommandId,
        vote: PValue,
        voters: AcceptorSet,
    },
    /// More than one commander was started for a pvalue.
    RepeatedCommander(PValue),
    /// Commanders were started for two pvalues that differ only in their command.
    TwoProposalsInBallot([PValue; 2]),
    /// A command is chosen, and another was proposed in a higher ballot.
    ProposalAgainstChosen { chosen: CommandId, proposal: PValue },
    /// A decision was sent for a command that is not chosen.
    DecidedButNotChosen { slot: Slot, command: CommandId },
    /// A decision was sent for a command that no client requested.
    DecidedButNotRequested { slot: Slot, command: CommandId },
    /// A `p1b` in flight has a higher ballot than its sender's `ballot_num`.
    BrokenPromise {
        acceptor: AcceptorId,
        promised: Option<Ballot>,
        ballot_num: Option<Ballot>,
    },
    /// A `p1b` reports a pvalue that its sender never accepted.
    InventedReport {
        acceptor: AcceptorId,
        pvalue: PValue,
    },
    /// A `p1b` leaves out a vote in a lower ballot.
    UnreportedVote { acceptor: AcceptorId, vote: PValue },
    /// A `p2b` reports a vote that was never cast.
    InventedVote {
        acceptor: AcceptorId,
        pvalue: PValue,
    },
    /// Too few acceptors are at or above the ballot of an active leader.
    ActiveWithoutQuorum {
        leader: LeaderId,
        ballot: Ballot,
        promises: usize,
        needed: usize,
    },
    /// A step lowered a leader's `ballot_num`.
    BallotDecreased {
        leader: LeaderId,
        from: Ballot,
        to: Ballot,
    },
    /// A leader uses another leader's ballot.
    ForeignBallot { leader: LeaderId, ballot: Ballot },
    /// More than one scout was started for a ballot.
    ReusedBallot(Ballot),
    /// A scout or commander has a ballot above its leader's.
    BallotAhead {
        leader: LeaderId,
        ahead: Ballot,
        ballot_num: Ballot,
    },
    /// A command was proposed while another can be chosen in a lower ballot.
    UnsafeProposal { lower: PValue, higher: PValue },
    /// Replicas have assigned a slot to different configurations.
    TwoConfigurations {
        slot: Slot,
        configurations: [Configuration; 2],
    },
    /// A process has collected a slot that no majority of the replicas has performed.
    CollectedTooEarly { process: ProcessId, slot: Slot },
    /// A client's `read` returned a value from before `write`, which had already completed.
    StaleRead {
        client: ClientId,
        read: CommandId,
        result: OpResult,
        write: CommandId,
    },
}

impl Violation {
    /// Returns the invariant that is violated.
    pub const fn invariant(&self) -> Invariant {
        match self {
            Self::Conflict(conflict) => conflict.invariant(),
            Self::MissingDecision { .. } => Invariant::NoGaps,
            Self::WrongLog { .. } => Invariant::PerformedInOrder,
            Self::SlotOutDecreased { .. } => Invariant::SlotOutGrows,
            Self::OutsideWindow { .. } => Invariant::WithinWindow,
            Self::PromiseDecreased { .. } => Invariant::BallotNeverDecreases,
            Self::VoteInOtherBallot { .. } => Invariant::AcceptsOnlyPromised,
            Self::LostVote { .. } => Invariant::AcceptedIsKept,
            Self::TwoVotesInBallot(_) => Invariant::OneCommandPerBallot,
            Self::VoteAgainstChosen { .. } => Invariant::ChosenStaysChosen,
            Self::RepeatedCommander(_) | Self::TwoProposalsInBallot(_) => Invariant::OneCommander,
            Self::ProposalAgainstChosen { .. } => Invariant::LeadersKeepChosen,
            Self::DecidedButNotChosen { .. } => Invariant::DecidedIsChosen,
            Self::DecidedButNotRequested { .. } => Invariant::DecidedWasRequested,
            Self::BrokenPromise { .. }
            | Self::InventedReport { .. }
            | Self::UnreportedVote { .. } => Invariant::PromiseReportsVotes,
            Self::InventedVote { .. } => Invariant::ReportedVotesAreReal,
            Self::ActiveWithoutQuorum { .. } => Invariant::LeaderHasMajority,
            Self::BallotDecreased { .. } | Self::ForeignBallot { .. } | Self::ReusedBallot(_) => {
                Invariant::BallotsUsedOnce
            }
            Self::BallotAhead { .. } => Invariant::NoBallotAhead,
            Self::UnsafeProposal { .. } => Invariant::ProposalsAreSafe,
            Self::TwoConfigurations { .. } => Invariant::OneConfiguration,
            Self::CollectedTooEarly { .. } => Invariant::CollectedIsPerformed,
            Self::StaleRead { .. } => Invariant::ReadsAreFresh,
        }
    }
}

/// Two different commands in one slot.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CommandConflict {
    /// The slot.
    pub slot: Slot,
    /// The commands.
    pub commands: [CommandId; 2],
    /// How far the commands have got.
    pub kind: ConflictKind,
}

/// The sense in which both commands of a [`CommandConflict`] hold its slot.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ConflictKind {
    /// A quorum accepted each command.
    Chosen,
    /// A decision was sent for each command.
    Decided,
    /// These replicas have learned the two commands, in order.
    Learned([ReplicaId; 2]),
}

impl CommandConflict {
    /// Returns the invariant that is violated.
    pub const fn invariant(self) -> Invariant {
        match self.kind {
            ConflictKind::Chosen | ConflictKind::Decided => Invariant::OneCommandChosen,
            ConflictKind::Learned(_) => Invariant::SameDecisions,
        }
    }
}
