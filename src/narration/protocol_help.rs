//! Help text for the protocol's messages, bugs and stable fields.

use crate::protocol::{Bug, MessageKind, StableField};
use crate::sim::Invariant;

impl MessageKind {
    /// Returns a description of this kind of message, with an example.
    pub const fn help_text(self) -> &'static str {
        match self {
            Self::Request => "A client asks a replica to perform a command: `request(A)`.",
            Self::Response => "A replica returns the result to the client: `response(A, v1)`.",
            Self::Propose => "A replica asks a leader to put a command in a slot: `propose(1, A)`.",
            Self::Decision => {
                "A leader, or another replica, tells a replica which command was decided in a \
                 slot: `decision(1, A)`."
            }
            Self::Learn => {
                "A replica asks another replica for a decision that it missed: `learn(1)`."
            }
            Self::Ping => {
                "A passive leader checks that the leader it monitors is still up: `ping(0.1)`."
            }
            Self::Pong => "The monitored leader replies: `pong(0.1)`.",
            Self::P1a => "A leader asks an acceptor to promise a ballot: `p1a(0.0)`.",
            Self::P1b => {
                "The acceptor replies with its ballot and its accepted pvalues. It is a promise \
                 if the ballot matches the request, `p1b(0.0, [(0.0, 1, A)])`, and otherwise a \
                 rejection, `p1b(0.1, [], to 0.0)`."
            }
            Self::P2a => {
                "A leader asks an acceptor to accept a command for a slot: `p2a(0.0, 1, A)`."
            }
            Self::P2b => {
                "The acceptor replies with its ballot. It is a vote if the ballot matches the \
                 request, `p2b(0.0, 1)`, and otherwise a rejection, `p2b(0.1, 1, to 0.0)`."
            }
            Self::Adopted => {
                "A scout tells its leader that a majority has promised: `adopted(0.0, [(0.0, 1, \
                 A)])`. It is a separate step only with the option `local stepped`."
            }
            Self::Preempted => {
                "A scout or commander tells its leader about a higher ballot: `preempted(0.1)`. \
                 It is a separate step only with the option `local stepped`."
            }
        }
    }
}

impl Bug {
    /// Returns a sentence that describes the faulty behavior.
    pub const fn help_text(self) -> &'static str {
        match self {
            Self::Amnesia => "An acceptor loses all of its state in a crash.",
            Self::ForgetAccepted => "An acceptor loses its accepted pvalues in a crash.",
            Self::ForgetBallot => "An acceptor loses its ballot_num in a crash.",
            Self::HideAccepted => "An acceptor reports no pvalues in its p1b.",
            Self::PromiseForgets => "An acceptor discards its pvalues when it adopts a ballot.",
            Self::ScoutQuorum1 => "A scout needs only one promise.",
            Self::CommanderQuorum1 => "A commander needs only one vote.",
            Self::HalfQuorum => "Exactly half of the acceptors count as a majority.",
            Self::IgnorePvalues => "A new leader ignores the reported pvalues.",
            Self::PreferOwnProposal => "A new leader prefers its own proposals to reported ones.",
            Self::PmaxLowest => "A new leader picks the pvalue with the lowest ballot.",
            Self::PmaxFirst => "A new leader picks the first pvalue reported.",
            Self::PmaxMostReported => "A new leader picks the most reported command.",
            Self::NewestLog => {
                "A new leader takes every slot from the acceptor with the newest pvalue."
            }
            Self::AdoptLower => "An acceptor adopts lower ballots.",
            Self::AcceptLower => "An acceptor accepts pvalues from lower ballots.",
            Self::AcceptNoRaise => "An acceptor accepts a higher ballot without adopting it.",
            Self::KeepFirstAccepted => "An acceptor never accepts a second command for a slot.",
            Self::RejectionIsVote => "A commander counts rejections as votes.",
            Self::CountDuplicates => "A commander counts duplicate votes.",
            Self::NoTiebreak => "Ballots do not include the leader's id.",
            Self::ReuseBallot => "A leader reuses its first ballot after a crash.",
            Self::OverwriteProposal => "A leader lets a later proposal replace the first.",
            Self::StaleP1b => "A scout counts replies to earlier scouts.",
            Self::StaleP2b => "A commander counts replies to earlier commanders.",
            Self::NoDedup => "A replica performs a command each time it is decided.",
            Self::ReconfigureAtOnce => "A replica switches to a new configuration at once.",
            Self::NoRepropose => "A replica drops a command that lost its slot.",
        }
    }

    /// Returns the invariants that this bug violates most directly; none if it only affects
    /// liveness.
    pub const fn violated_invariants(self) -> &'static [Invariant] {
        match self {
            Self::Amnesia => &[Invariant::BallotNeverDecreases, Invariant::AcceptedIsKept],
            Self::ForgetAccepted | Self::PromiseForgets => &[Invariant::AcceptedIsKept],
            Self::ForgetBallot | Self::AdoptLower => &[Invariant::BallotNeverDecreases],
            Self::HideAccepted => &[Invariant::PromiseReportsVotes],
            Self::ScoutQuorum1 => &[Invariant::LeaderHasMajority, Invariant::ProposalsAreSafe],
            Self::CommanderQuorum1
            | Self::RejectionIsVote
            | Self::CountDuplicates
            | Self::StaleP2b => &[Invariant::DecidedIsChosen],
            Self::HalfQuorum => &[Invariant::LeaderHasMajority],
            Self::IgnorePvalues
            | Self::PreferOwnProposal
            | Self::PmaxLowest
            | Self::PmaxFirst
            | Self::PmaxMostReported
            | Self::NewestLog => &[Invariant::LeadersKeepChosen, Invariant::ProposalsAreSafe],
            Self::AcceptLower | Self::AcceptNoRaise => &[Invariant::AcceptsOnlyPromised],
            Self::KeepFirstAccepted | Self::NoRepropose => &[],
            Self::NoTiebreak => &[Invariant::BallotsUsedOnce],
            Self::ReuseBallot => &[Invariant::BallotsUsedOnce, Invariant::OneCommander],
            Self::OverwriteProposal => &[Invariant::OneCommander],
            Self::StaleP1b => &[Invariant::LeadersKeepChosen],
            Self::NoDedup => &[Invariant::PerformedInOrder],
            Self::ReconfigureAtOnce => &[Invariant::OneConfiguration],
        }
    }

    /// Returns the rule of Paxos that this bug removes, as a clause without a period.
    pub const fn violated_rule(self) -> &'static str {
        match self {
            Self::Amnesia => "an acceptor's state survives a crash",
            Self::ForgetAccepted => StableField::AcceptorAccepted.durability_rule(),
            Self::ForgetBallot => StableField::AcceptorBallotNum.durability_rule(),
            Self::HideAccepted => "a promise reports the accepted pvalues",
            Self::PromiseForgets => "adopting a ballot keeps the accepted pvalues",
            Self::ScoutQuorum1 => "a majority must promise",
            Self::CommanderQuorum1 => "a majority must accept in one ballot",
            Self::HalfQuorum => "a majority is more than half",
            Self::IgnorePvalues => "a new leader re-proposes reported commands",
            Self::PreferOwnProposal => "reported commands override a leader's own",
            Self::PmaxLowest => "the highest reported ballot wins",
            Self::PmaxFirst => "the highest ballot wins, not the first reply",
            Self::PmaxMostReported => "the highest ballot wins, not the most reports",
            Self::NewestLog => "pmax is taken separately for each slot",
            Self::AdoptLower => "an acceptor never adopts a lower ballot",
            Self::AcceptLower => "an acceptor never accepts below its promise",
            Self::AcceptNoRaise => "an acceptor accepts only in a ballot it has adopted",
            Self::KeepFirstAccepted => "an acceptor may vote again in a higher ballot",
            Self::RejectionIsVote => "a rejection is not a vote",
            Self::CountDuplicates => "each acceptor's vote counts once",
            Self::NoTiebreak => "no two leaders share a ballot",
            Self::ReuseBallot => StableField::LeaderBallotNum.durability_rule(),
            Self::OverwriteProposal => "a leader keeps its first proposal for a slot",
            Self::StaleP1b => "a scout counts only replies to itself",
            Self::StaleP2b => "a commander counts only replies to itself",
            Self::NoDedup => "a command is performed once",
            Self::ReconfigureAtOnce => "a new configuration takes effect WINDOW slots later",
            Self::NoRepropose => "a command that lost its slot is proposed again",
        }
    }
}

impl StableField {
    /// Returns the field with its owner: `an acceptor's ballot_num`.
    pub(super) const fn name_with_owner(self) -> &'static str {
        match self {
            Self::AcceptorBallotNum => "an acceptor's ballot_num",
            Self::AcceptorAccepted => "an acceptor's pvalues",
            Self::LeaderBallotNum => "a leader's ballot_num",
            Self::ReplicaDecisions => "a replica's decisions",
            Self::ReplicaApp => "a replica's key-value state",
            Self::ReplicaSlotOut => "a replica's slot_out",
            Self::ReplicaResults => "a replica's results",
            Self::ReplicaProposals => "a replica's proposals",
        }
    }

    /// Returns the rule that this field survives a crash, as a clause without a period.
    pub const fn durability_rule(self) -> &'static str {
        match self {
            Self::AcceptorBallotNum => "an acceptor's ballot_num survives a crash",
            Self::AcceptorAccepted => "an acceptor's pvalues survive a crash",
            Self::LeaderBallotNum => "a leader's ballot_num survives a crash",
            Self::ReplicaDecisions => "a replica's decisions survive a crash",
            Self::ReplicaApp => "a replica's key-value state survives a crash",
            Self::ReplicaSlotOut => "a replica's slot_out survives a crash",
            Self::ReplicaResults => "a replica's results survive a crash",
            Self::ReplicaProposals => "a replica's proposals survive a crash",
        }
    }
}
