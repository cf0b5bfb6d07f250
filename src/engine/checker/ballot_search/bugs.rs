//! What the model checker's ballot-by-ballot search has to try to expose each injected bug.
//!
//! Under any bug, the search tries a few elections and delayed messages. It also tries restarts if
//! a crash would lose state that should be on stable storage. With a bug on, the search never
//! claims that a goal is unreachable, so a mistake in this file can only make it miss a run.

use crate::engine::protocol::{Bug, ProtocolOptions};

/// Something that the search tries only if a bug needs it, because it adds many states to explore.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum OptionalSearchFeature {
    /// One `p2b` is delivered twice.
    DuplicateReply,
    /// Two slots are searched together.
    SecondSlot,
}

impl OptionalSearchFeature {
    /// Returns `true` if one of the enabled bugs needs this feature.
    pub(super) fn is_needed(self, options: &ProtocolOptions) -> bool {
        options.bugs.iter().any(|&bug| feature_needed_by(bug) == Some(self))
    }
}

const fn feature_needed_by(bug: Bug) -> Option<OptionalSearchFeature> {
    match bug {
        Bug::CountDuplicates => Some(OptionalSearchFeature::DuplicateReply),
        Bug::NewestLog => Some(OptionalSearchFeature::SecondSlot),
        Bug::Amnesia
        | Bug::ForgetAccepted
        | Bug::ForgetBallot
        | Bug::HideAccepted
        | Bug::PromiseForgets
        | Bug::RestampVotes
        | Bug::ScoutQuorum1
        | Bug::CommanderQuorum1
        | Bug::HalfQuorum
        | Bug::IgnorePvalues
        | Bug::PreferOwnProposal
        | Bug::PmaxLowest
        | Bug::PmaxFirst
        | Bug::AdoptLower
        | Bug::AcceptLower
        | Bug::AcceptNoRaise
        | Bug::KeepFirstAccepted
        | Bug::RejectionIsVote
        | Bug::NoTiebreak
        | Bug::ReuseBallot
        | Bug::OverwriteProposal
        | Bug::StaleP1b
        | Bug::StaleP2b
        | Bug::NoDedup
        | Bug::NoRepropose
        | Bug::LocalReads
        | Bug::ReconfigureAtOnce
        | Bug::OldQuorumSize
        | Bug::HideGcSlot => None,
    }
}
