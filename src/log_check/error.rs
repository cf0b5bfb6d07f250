//! The rules that a log must obey, and the ways in which a check can fail.

use std::io;

use super::diagnostic::{LogDiagnostic, NoteKind};
use super::event::EventKind;
use super::line::Span;

/// A safety rule of Paxos, stated over logged events. See [`statement`](Self::statement).
#[derive(Clone, Copy, PartialEq, Eq, Debug, strum::VariantArray)]
#[allow(missing_docs)]
pub enum LogRule {
    PromiseNotBelowBallot,
    ReportsOnlyOwnVotes,
    ReportsOnlyChosen,
    ReportsHighestVotes,
    VoteNotBelowBallot,
    VoteWasProposed,
    OneLeaderPerBallot,
    OneCommandPerBallot,
    QuorumOfPromises,
    HighestReportedCommand,
    QuorumOfVotes,
    ApplyChosen,
    ApplyInOrder,
    ApplyOnce,
}

impl LogRule {
    /// Returns the rule in words, with the invariant or figure of PMMC that it comes from.
    pub const fn statement(self) -> &'static str {
        match self {
            Self::PromiseNotBelowBallot => {
                "an acceptor's ballot never decreases (PMMC invariant A1)"
            }
            Self::ReportsOnlyOwnVotes => {
                "a promise reports only the acceptor's own votes (PMMC figure 4)"
            }
            Self::ReportsOnlyChosen => {
                "a promise reports a command as chosen only if a quorum has voted for it in one \
                 ballot (needed for PMMC invariant R1)"
            }
            Self::ReportsHighestVotes => {
                "a promise reports the acceptor's highest vote in each slot (PMMC invariant A3)"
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
        }
    }

    /// Returns the bugs that most often break the rule, as a list without a period.
    const fn usual_causes(self) -> &'static str {
        match self {
            Self::PromiseNotBelowBallot | Self::VoteNotBelowBallot => {
                "comparing ballots wrongly, not raising the ballot on a vote, or forgetting the \
                 ballot in a restart"
            }
            Self::ReportsOnlyOwnVotes => {
                "storing a p2a that was rejected, or changing the ballot of a stored pvalue"
            }
            Self::ReportsOnlyChosen | Self::ApplyChosen => {
                "treating an accepted entry as chosen, or marking a slot as chosen without \
                 replacing the entry from an older ballot"
            }
            Self::ReportsHighestVotes => {
                "forgetting votes in a restart or on a new promise, or keeping an older vote \
                 instead of the newest"
            }
            Self::VoteWasProposed => {
                "storing the pvalue under the acceptor's ballot instead of the ballot of the p2a"
            }
            Self::OneLeaderPerBallot => {
                "leaving the leader's id out of the ballot, or proposing with a ballot that was \
                 adopted from another leader"
            }
            Self::OneCommandPerBallot => {
                "overwriting the proposal for a slot, or reusing a ballot after a restart"
            }
            Self::QuorumOfPromises => {
                "counting a duplicated p1b twice, counting a stale p1b from an earlier ballot, or \
                 counting a rejection"
            }
            Self::HighestReportedCommand => {
                "preferring the leader's own proposal, merging the p1b replies without comparing \
                 ballots slot by slot, or counting a stale or duplicated p1b"
            }
            Self::QuorumOfVotes => {
                "counting a duplicated p2b twice, counting a stale p2b from another ballot or \
                 slot, or counting a rejection"
            }
            Self::ApplyInOrder => {
                "applying a decision as soon as it arrives, or applying a duplicated decision again"
            }
            Self::ApplyOnce => "not remembering which requests have already been applied",
        }
    }

    /// Returns the id of the built-in lesson that explains the rule.
    pub const fn lesson_id(self) -> &'static str {
        match self {
            Self::PromiseNotBelowBallot | Self::ReportsHighestVotes => "stable-storage",
            Self::ReportsOnlyOwnVotes | Self::VoteNotBelowBallot | Self::VoteWasProposed => {
                "acceptors"
            }
            Self::OneLeaderPerBallot | Self::QuorumOfPromises => "leader-election",
            Self::OneCommandPerBallot | Self::QuorumOfVotes | Self::ReportsOnlyChosen => {
                "proposals"
            }
            Self::HighestReportedCommand => "preemption",
            Self::ApplyOnce => "common-bugs",
            Self::ApplyChosen | Self::ApplyInOrder => "log-gaps",
        }
    }
}

/// The reason why a log did not pass.
#[derive(Debug, thiserror::Error)]
pub enum LogError {
    /// An event breaks a rule.
    #[error("{1}")]
    Violation(LogRule, Box<LogDiagnostic>),
    /// The input is not in the log format, so there is no verdict.
    #[error("{0}")]
    Unusable(Box<LogDiagnostic>),
    /// The input could not be read.
    #[error(transparent)]
    Io(#[from] io::Error),
}

pub(super) type CheckResult = Result<(), LogError>;

/// Builder methods for the diagnostic inside the error.
impl LogError {
    pub(super) fn violation(rule: LogRule, message: impl AsRef<str>) -> Self {
        let lesson = format!("paxoscope lesson {}", rule.lesson_id());
        let diagnostic = LogDiagnostic::new(message.as_ref(), lesson);
        Self::Violation(rule, Box::new(diagnostic))
            .with_note(NoteKind::Rule, rule.statement())
            .with_note(NoteKind::UsualCauses, rule.usual_causes())
    }

    pub(super) fn unusable(message: impl AsRef<str>) -> Self {
        let handout = "paxoscope handout log-format".to_owned();
        Self::Unusable(Box::new(LogDiagnostic::new(message.as_ref(), handout)))
    }

    /// Points at the offending part of the offending line.
    pub(super) fn with_span(self, span: Span<'_>) -> Self {
        self.map_diagnostic(|diagnostic| diagnostic.set_offending_span(span))
    }

    /// Quotes an earlier line.
    pub(super) fn with_evidence(self, span: Span<'_>, label: impl AsRef<str>) -> Self {
        self.map_diagnostic(|diagnostic| diagnostic.add_evidence(span, label.as_ref()))
    }

    pub(super) fn with_note(self, kind: NoteKind, text: impl AsRef<str>) -> Self {
        self.map_diagnostic(|diagnostic| diagnostic.add_note(kind, text.as_ref()))
    }

    /// Shows a valid event of the given kind.
    pub(super) fn with_example_event(self, kind: EventKind) -> Self {
        self.with_note(NoteKind::Example, kind.example())
    }

    fn map_diagnostic(mut self, edit: impl FnOnce(&mut LogDiagnostic)) -> Self {
        if let Self::Violation(_, diagnostic) | Self::Unusable(diagnostic) = &mut self {
            edit(diagnostic);
        }
        self
    }
}
