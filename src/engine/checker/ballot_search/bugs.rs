//! What the search has to try in order to expose each bug.
//!
//! Under any bug, it tries a few elections and late messages, and restarts if a field is missing
//! from stable storage. It never rules a goal out, so a wrong entry here can only lose a run.

use crate::engine::protocol::{Bug, ProtocolOptions};

/// Something that the search tries only if a bug needs it, because it multiplies the states.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Extra {
    /// One reply is delivered twice.
    Duplicate,
    /// Two slots are searched together.
    SecondSlot,
}

impl Extra {
    /// Returns `true` if one of the enabled bugs needs this.
    pub(super) fn is_needed(self, options: &ProtocolOptions) -> bool {
        options.bugs.iter().any(|&bug| extra_for(bug) == Some(self))
    }
}

const fn extra_for(bug: Bug) -> Option<Extra> {
    match bug {
        Bug::CountDuplicates => Some(Extra::Duplicate),
        Bug::NewestLog => Some(Extra::SecondSlot),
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
