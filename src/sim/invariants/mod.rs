//! The invariants of Paxos (paper, sections 2 and 3), and the monitor that checks them.

mod incremental_check;
mod monitor;
mod state_check;
mod step_check;

use std::fmt;

use crate::protocol::{
    AcceptorId, Ballot, CommandId, Configuration, LeaderId, PValue, ReplicaId, Slot,
};

use super::AcceptorSet;

pub use monitor::Monitor;
pub(crate) use state_check::violates_agreement;

/// Generates [`Invariant`] from a table of variants, codes, names and meanings.
macro_rules! invariants {
    ($($variant:ident $code:literal $name:literal $meaning:literal,)+) => {
        /// A safety property that is checked after every step.
        #[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
        pub enum Invariant { $(#[doc = concat!($code, ": ", $meaning, ".")] $variant),+ }

        impl Invariant {
            /// All invariants, in the order of their codes.
            pub const ALL: [Self; [$($code),+].len()] = [$(Self::$variant),+];

            /// Returns the code. Those with R, A and C are the paper's, and those with D are
            /// derived from them.
            pub const fn code(self) -> &'static str {
                match self { $(Self::$variant => $code),+ }
            }

            /// Returns the name used in files and on the command line.
            pub const fn name(self) -> &'static str {
                match self { $(Self::$variant => $name),+ }
            }

            /// Returns the property as a clause, without a capital or a period.
            pub const fn meaning(self) -> &'static str {
                match self { $(Self::$variant => $meaning),+ }
            }
        }
    };
}

invariants! {
    SameDecisions "R1" "same_decisions"
        "no two replicas know different decisions for a slot",
    NoGaps "R2" "no_gaps"
        "a replica knows the decision of every slot below its slot_out",
    PerformedInOrder "R3" "performed_in_order"
        "a replica performs all its decided commands in order, each once",
    SlotOutGrows "R4" "slot_out_grows"
        "a replica's slot_out never decreases",
    WithinWindow "R5" "within_window"
        "a replica proposes only for slots below slot_out + WINDOW",
    BallotNeverDecreases "A1" "ballot_never_decreases"
        "an acceptor's ballot_num never decreases",
    AcceptsOnlyPromised "A2" "accepts_only_promised"
        "an acceptor accepts only in its current ballot_num",
    AcceptedIsKept "A3" "accepted_is_kept"
        "an acceptor keeps each vote, unless state reduction supersedes it",
    OneCommandPerBallot "A4" "one_command_per_ballot"
        "in one ballot all acceptors accept the same command for a slot",
    ChosenStaysChosen "A5" "chosen_stays_chosen"
        "above a chosen command's ballot only that command is accepted",
    OneCommander "C1" "one_commander"
        "at most one commander is ever started for a ballot and slot",
    LeadersKeepChosen "C2" "leaders_keep_chosen"
        "above a chosen command's ballot leaders propose only that command",
    DecidedIsChosen "D1" "decided_is_chosen"
        "a decided command was chosen by a majority",
    OneCommandChosen "D2" "one_command_chosen"
        "at most one command is chosen for a slot, and at most one decided",
    DecidedWasRequested "D3" "decided_was_requested"
        "only requested commands are decided",
    PromiseReportsVotes "D4" "promise_reports_votes"
        "a p1b reports everything its acceptor accepted, and the promise is kept",
    ReportedVotesAreReal "D5" "reported_votes_are_real"
        "a p2b reports a vote only if its acceptor accepted the pvalue",
    LeaderHasMajority "D6" "leader_has_majority"
        "a majority of acceptors is at or above an active leader's ballot",
    BallotsUsedOnce "D7" "ballots_used_once"
        "a leader's ballots are its own, grow, and are used once",
    NoBallotAhead "D8" "no_ballot_ahead"
        "scout and commander ballots never exceed their leader's ballot",
    ProposalsAreSafe "D9" "proposals_are_safe"
        "no leader proposes a command while a lower ballot can choose another",
    OneConfiguration "D10" "one_configuration"
        "all replicas assign a slot to the same configuration",
}

/// Formats the name with spaces: `one command chosen`.
impl fmt::Display for Invariant {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.name().replace('_', " "))
    }
}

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
