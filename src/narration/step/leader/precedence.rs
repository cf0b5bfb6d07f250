//! Chooses the branch that describes a leader's step.

use std::cmp::Reverse;

use crate::protocol::{
    CommanderBranch, HandlerBranch, LeaderBranch, PreemptionOutcome, ScoutBranch,
};
use crate::sim::Step;

/// Returns the branch of `step` with the highest precedence.
///
/// Only the iterations of one loop can tie, so the order of a handler's lines doesn't matter.
pub(super) fn main_branch(step: &Step) -> Option<HandlerBranch> {
    let branches = step.handler_branches().copied();
    branches.min_by_key(|&branch| Reverse(NarrationPrecedence::of_branch(branch)))
}

/// The claim of a branch to describe its step, from weakest to strongest.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum NarrationPrecedence {
    /// A part of another branch's work, or a thread's report that tells the leader nothing new.
    Detail,
    /// The direct response to the step's input.
    Response,
    /// A proposal has to wait.
    Deferral,
    /// The leader starts a phase that no proposal asked for.
    NewPhase,
    /// The leader hears how its current ballot has fared.
    BallotOutcome,
}

impl NarrationPrecedence {
    const fn of_branch(branch: HandlerBranch) -> Self {
        match branch {
            HandlerBranch::Leader(branch) => Self::of_leader_branch(branch),
            HandlerBranch::Scout(ScoutBranch::P1bQuorum)
            | HandlerBranch::Commander(
                CommanderBranch::Spawn { .. } | CommanderBranch::P2bQuorum { .. },
            ) => Self::Detail,
            _ => Self::Response,
        }
    }

    const fn of_leader_branch(branch: LeaderBranch) -> Self {
        match branch {
            LeaderBranch::Pmax { .. }
            | LeaderBranch::AdoptedStale { .. }
            | LeaderBranch::PreemptedStale { .. }
            | LeaderBranch::Preempted {
                outcome: PreemptionOutcome::AlreadyKnown,
                ..
            } => Self::Detail,
            LeaderBranch::ProposeNew { .. }
            | LeaderBranch::ProposeSlotTaken { .. }
            | LeaderBranch::PingSent { .. }
            | LeaderBranch::PingIgnored
            | LeaderBranch::PingAnswered
            | LeaderBranch::PongReceived { .. } => Self::Response,
            LeaderBranch::ProposalDeferred { .. } => Self::Deferral,
            LeaderBranch::SpawnScout { .. }
            | LeaderBranch::ScoutConfiguration { .. }
            | LeaderBranch::ProposalResumed { .. } => Self::NewPhase,
            LeaderBranch::Adopted { .. }
            | LeaderBranch::AdoptedTwice { .. }
            | LeaderBranch::AdoptedAfterSteppingDown
            | LeaderBranch::Preempted { .. } => Self::BallotOutcome,
        }
    }
}
