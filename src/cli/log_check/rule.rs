//! The rules that an event log must obey, with the texts that a diagnostic shows for each.

/// A safety rule of Paxos, expressed in terms of logged events. [`statement`](Self::statement)
/// returns the text of each rule.
#[derive(Clone, Copy, PartialEq, Eq, Debug, strum::VariantArray)]
#[allow(missing_docs)]
pub enum LogRule {
    PromiseNotBelowBallot,
    ReportWasProposed,
    ReportedAsChosenIsChosen,
    ReportsHighestVotes,
    VoteNotBelowBallot,
    VoteWasProposed,
    OneLeaderPerBallot,
    OneCommandPerBallot,
    QuorumOfPromises,
    PromisesCoverSlot,
    HighestReportedCommand,
    QuorumOfVotes,
    ApplyChosen,
    ApplyInOrder,
    ApplyOnce,
    ResumeAfterChosen,
}

impl LogRule {
    /// Returns the rule in words, with the invariant or figure of PMMC that it comes from.
    pub const fn statement(self) -> &'static str {
        match self {
            Self::PromiseNotBelowBallot => {
                "an acceptor's ballot never decreases (PMMC invariant A1)"
            }
            Self::ReportWasProposed => {
                "a promise reports only pvalues that a leader proposed, or was allowed to propose \
                 (needed for PMMC invariant C2)"
            }
            Self::ReportedAsChosenIsChosen => {
                "a promise reports a command as chosen only if a quorum has voted for it in one \
                 ballot (needed for PMMC invariant R1)"
            }
            Self::ReportsHighestVotes => {
                "in each slot, a promise reports the acceptor's highest vote, or a pvalue with a \
                 higher ballot (PMMC invariant A3)"
            }
            Self::VoteNotBelowBallot => {
                "an acceptor never votes below its current ballot (PMMC invariant A2)"
            }
            Self::VoteWasProposed => {
                "an acceptor votes only for a pvalue that a leader proposed (PMMC figure 4)"
            }
            Self::OneLeaderPerBallot => {
                "each ballot belongs to one leader (needed for PMMC invariant C1)"
            }
            Self::OneCommandPerBallot => {
                "a leader proposes one command per ballot and slot (PMMC invariant C1)"
            }
            Self::QuorumOfPromises => {
                "a leader proposes only after a quorum promises its ballot (needed for \
                 PMMC invariant C2)"
            }
            Self::PromisesCoverSlot => {
                "a promise counts only for the slots whose votes it reports (PMMC section 4.2)"
            }
            Self::HighestReportedCommand => {
                "a leader proposes the command with the highest reported ballot (needed \
                 for PMMC invariant C2)"
            }
            Self::QuorumOfVotes => {
                "a decision needs a quorum of votes in one ballot (needed for PMMC invariant R1)"
            }
            Self::ApplyChosen => {
                "a replica applies only the command chosen for the slot (PMMC invariant R1)"
            }
            Self::ApplyInOrder => {
                "a replica applies slots in order, and skips only no-ops and duplicates \
                 (PMMC invariants R2 to R4)"
            }
            Self::ApplyOnce => {
                "a command chosen in several slots is applied only in the first (PMMC figure 1)"
            }
            Self::ResumeAfterChosen => {
                "a replica resumes at a slot only if every lower slot has a chosen command (PMMC \
                 invariants R2 and R3)"
            }
        }
    }

    /// Returns the bugs that most often break the rule, as a list without a period.
    pub(super) const fn usual_causes(self) -> &'static str {
        match self {
            Self::PromiseNotBelowBallot | Self::VoteNotBelowBallot => {
                "comparing ballots incorrectly, not raising the ballot on a vote, or forgetting \
                 the ballot in a restart"
            }
            Self::ReportWasProposed => "changing the ballot or the command of a stored pvalue",
            Self::ReportedAsChosenIsChosen | Self::ApplyChosen => {
                "treating an accepted entry as chosen, or marking a slot as chosen without \
                 replacing the entry from an older ballot"
            }
            Self::ReportsHighestVotes => {
                "forgetting votes in a restart or on a new promise, or keeping an older vote \
                 instead of the newest"
            }
            Self::VoteWasProposed => {
                "storing the pvalue under the acceptor's ballot instead of the ballot of the p2a, \
                 or keeping the command of an earlier vote instead of the command of the p2a"
            }
            Self::OneLeaderPerBallot => {
                "leaving the leader's id out of the ballot, or proposing with a ballot that was \
                 adopted from another leader"
            }
            Self::OneCommandPerBallot => {
                "overwriting the proposal for a slot, keeping the leader's own proposal beside a \
                 reported one, or reusing a ballot after a restart"
            }
            Self::QuorumOfPromises => {
                "using a quorum that is too small, counting a duplicated p1b twice, counting a \
                 stale p1b from an earlier ballot, counting a rejection, or staying active after \
                 moving to a new ballot"
            }
            Self::PromisesCoverSlot => {
                "mistaking a garbage-collected slot for a free one, because the p1b has no vote \
                 for it"
            }
            Self::HighestReportedCommand => {
                "preferring the leader's own proposal, using only the last p1b, merging the p1b \
                 replies without comparing ballots slot by slot, or counting a stale or duplicated \
                 p1b"
            }
            Self::QuorumOfVotes => {
                "using a quorum that is too small, counting a duplicated p2b twice, counting a \
                 stale p2b from another ballot or slot, or counting a rejection"
            }
            Self::ApplyInOrder => {
                "applying a decision as soon as it arrives, or applying a duplicated decision again"
            }
            Self::ApplyOnce => "not remembering which requests have already been applied",
            Self::ResumeAfterChosen => {
                "resuming after the highest slot that the replica has heard of, instead of the \
                 last one that its state includes"
            }
        }
    }

    /// Returns `true` if the rule assumes that one promise covers every slot. A correct
    /// implementation that runs phase 1 separately for each slot can break such a rule.
    pub(super) const fn assumes_promise_covers_every_slot(self) -> bool {
        matches!(
            self,
            Self::PromiseNotBelowBallot | Self::VoteNotBelowBallot | Self::ReportsHighestVotes
        )
    }

    /// Returns `true` if a correct implementation is likely to break the rule first when its log
    /// mixes several runs.
    pub(super) const fn assumes_one_run(self) -> bool {
        matches!(
            self,
            Self::PromiseNotBelowBallot
                | Self::VoteNotBelowBallot
                | Self::ReportsHighestVotes
                | Self::OneCommandPerBallot
                | Self::ApplyInOrder
        )
    }

    /// Returns the id of the built-in lesson that explains the rule.
    pub const fn lesson_id(self) -> &'static str {
        match self {
            Self::PromiseNotBelowBallot | Self::ReportsHighestVotes => "stable-storage",
            Self::ReportWasProposed | Self::VoteNotBelowBallot | Self::VoteWasProposed => {
                "acceptors"
            }
            Self::OneLeaderPerBallot | Self::QuorumOfPromises => "leader-election",
            Self::OneCommandPerBallot | Self::QuorumOfVotes | Self::ReportedAsChosenIsChosen => {
                "proposals"
            }
            Self::PromisesCoverSlot => "garbage-collection",
            Self::HighestReportedCommand => "preemption",
            Self::ApplyOnce | Self::ApplyChosen | Self::ApplyInOrder | Self::ResumeAfterChosen => {
                "log-gaps"
            }
        }
    }
}
