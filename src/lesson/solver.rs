//! Model checking for tasks: finding a path to a goal, or proving that there is none.

use crate::checker::{BreadthFirstSearch, Budget, Goal, Query, SearchLimits, SearchOutcome};
use crate::sim::{Action, ActionKind, ClientRequest, Predicate, State};

const MAX_SEARCH_STATES: usize = 200_000;

/// The reason a goal could not be proved unreachable.
#[derive(Debug, thiserror::Error)]
pub(super) enum UnreachabilityProofError {
    #[error("a run of length {steps} reaches it")]
    Reachable { steps: usize },
    #[error("the search was inconclusive after {MAX_SEARCH_STATES} states")]
    Inconclusive,
}

/// Returns a search for a path from `start` to `goal` of at most `max_depth` steps.
pub(super) fn new_goal_search(
    start: &State,
    goal: &Predicate,
    budget: Budget,
    max_depth: Option<usize>,
) -> BreadthFirstSearch {
    let query = Query {
        goal: Goal::Predicate(goal.clone()),
        budget,
        limits: SearchLimits {
            max_states: Some(MAX_SEARCH_STATES),
            max_depth,
        },
    };
    BreadthFirstSearch::new(start, query)
}

/// Returns a copy of `state` whose workload is the requests in `solution` not yet issued.
pub(super) fn with_solution_requests_as_workload(state: &State, solution: &[Action]) -> State {
    let commands = &state.world.context().commands;
    let mut pending = Vec::new();
    for action in solution {
        let Action::Request(client, op) = action else {
            continue;
        };
        let is_issued = commands
            .iter()
            .any(|command| command.client == Some(*client) && command.op == *op);
        if !is_issued {
            pending.push(ClientRequest {
                client: *client,
                op: op.clone(),
            });
        }
    }
    state.clone().with_workload(pending)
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
    match new_goal_search(&start, goal, budget, None).run_to_completion() {
        SearchOutcome::Exhausted => Ok(()),
        SearchOutcome::Found { actions } => Err(UnreachabilityProofError::Reachable {
            steps: actions.len(),
        }),
        SearchOutcome::LimitReached(_) => Err(UnreachabilityProofError::Inconclusive),
    }
}
