//! Model checking for tasks: finding a path to a goal, or proving that there is none.

use crate::checker::{BreadthFirstSearch, Budget, Goal, Query, SearchOutcome};
use crate::sim::{ActionKind, Predicate, State};

const MAX_SEARCH_STATES: usize = 200_000;

/// The reason a goal could not be proved unreachable.
#[derive(Debug, thiserror::Error)]
pub(super) enum UnreachabilityProofError {
    #[error("a run of length {steps} reaches it")]
    Reachable { steps: usize },
    #[error("the search was inconclusive after {MAX_SEARCH_STATES} states")]
    Inconclusive,
}

/// Returns a search for a path from `start` to `goal` within `budget`.
pub(super) fn new_goal_search(
    start: &State,
    goal: &Predicate,
    budget: Budget,
) -> BreadthFirstSearch {
    let query = Query {
        goal: Goal::Predicate(goal.clone()),
        budget,
        max_states: Some(MAX_SEARCH_STATES),
    };
    BreadthFirstSearch::new(start, query)
}

/// Proves that no sequence of deliveries, and of drops if `can_drop`, leads from `start` to `goal`.
pub(super) fn prove_unreachable(
    start: &State,
    goal: &Predicate,
    can_drop: bool,
) -> Result<(), UnreachabilityProofError> {
    let max_drops = if can_drop { None } else { Some(0) };
    let budget = Budget::default().with_limit(ActionKind::Drop, max_drops);
    let start = start.clone().with_workload(Vec::new());
    match new_goal_search(&start, goal, budget).run_to_completion() {
        SearchOutcome::Exhausted => Ok(()),
        SearchOutcome::Found { actions } => Err(UnreachabilityProofError::Reachable {
            steps: actions.len(),
        }),
        SearchOutcome::LimitReached => Err(UnreachabilityProofError::Inconclusive),
    }
}
