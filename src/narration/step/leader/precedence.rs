//! Chooses the branch that describes a leader's step.

use std::cmp::Reverse;

use crate::protocol::{Ballot, CommanderBranch, HandlerBranch, Leader, LeaderBranch, ScoutBranch};
use crate::sim::Step;

/// Returns the branch of `step` with the highest precedence. `before` is the leader's old state.
///
/// Only the iterations of one loop can tie, so the order of a handler's lines doesn't matter.
pub(super) fn main_branch(step: &Step, before: &Leader) -> Option<HandlerBranch> {
    let branches = step.handler_branches().copied();
    branches.min_by_key(|&branch| Reverse(NarrationPrecedence::of_branch(branch, before)))
}

/// Returns `true` if `leader` has already been preempted by the ballot `by` or a higher one.
pub(super) fn is_known_preemption(leader: &Leader, by: Ballot) -> bool {
    !leader.active && leader.preempted_by >= Some(by)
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
    fn of_branch(branch: HandlerBranch, before: &Leader) -> Self {
        match branch {
            HandlerBranch::Leader(branch) => Self::of_leader_branch(branch, before),
            HandlerBranch::Collection(_)
            | HandlerBranch::Scout(ScoutBranch::P1bQuorum)
            | HandlerBranch::Commander(
                CommanderBranch::Spawn { .. } | CommanderBranch::P2bQuorum { .. },
            ) => Self::Detail,
            _ => Self::Response,
        }
    }

    fn of_leader_branch(branch: LeaderBranch, before: &Leader) -> Self {
        match branch {
            LeaderBranch::Preempted { by } if is_known_preemption(before, by) => Self::Detail,
            LeaderBranch::Pmax { .. }
            | LeaderBranch::AdoptedStale { .. }
            | LeaderBranch::PreemptedStale { .. } => Self::Detail,
            LeaderBranch::ProposeNew { .. }
            | LeaderBranch::ProposeSlotTaken { .. }
            | LeaderBranch::PingSent { .. }
            | LeaderBranch::Learn { .. }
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
