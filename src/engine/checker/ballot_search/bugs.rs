//! What the search by ballot has to try in order to expose each injected bug.
//!
//! Under any bug, the search tries a few elections and delayed messages. It also tries restarts if
//! a field is missing from stable storage. With a bug on, it never calls a goal unreachable, so a
//! mistake in this file can only make it miss a run.

use crate::engine::protocol::{Bug, ProtocolOptions};

/// Something that the search tries only if a bug needs it, because it multiplies the states.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum OptionalSearchFeature {
    /// One reply is delivered twice.
    DuplicateReply,
    /// Two slots are searched together.
    SecondSlot,
}

impl OptionalSearchFeature {
    /// Returns `true` if one of the enabled bugs needs this.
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
