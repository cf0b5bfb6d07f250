//! Searches in tasks: a path to a goal from anywhere, and the proof that there is none.

use crate::checker::{BreadthFirstSearch, Budget, Goal, Query, SearchLimits, SearchOutcome};
use crate::sim::{Action, ActionKind, ClientRequest, Predicate, State};

/// How many states are searched for a proof.
const MAX_SEARCH_STATES: usize = 200_000;

/// A search for any path to the goal, of so many steps at most.
pub(super) fn search_for_goal(
    here: &State,
    goal: Goal,
    faults: Budget,
    solution: &[Action],
    depth: Option<usize>,
) -> BreadthFirstSearch {
    let question = Query {
        goal,
        budget: faults,
        limits: SearchLimits {
            max_states: Some(MAX_SEARCH_STATES),
            max_depth: depth,
        },
    };
    BreadthFirstSearch::new(&with_pending_requests(here, solution), question)
}

/// The same state, with those requests of the solution ahead that weren't made yet.
fn with_pending_requests(state: &State, solution: &[Action]) -> State {
    let known = &state.world.context().commands;
    let mut ahead = Vec::new();
    for action in solution {
        let Action::Request(client, op) = action else {
            continue;
        };
        let mut known = known.iter();
        if !known.any(|known| known.client == Some(*client) && known.op == *op) {
            ahead.push(ClientRequest {
                client: *client,
                op: op.clone(),
            });
        }
    }
    state.clone().with_workload(ahead)
}

/// Proves that this can't be reached from here, whichever messages arrive, or are lost if they can
/// be.
pub(super) fn prove_unreachable(
    start: &State,
    goal: &Predicate,
    can_drop: bool,
) -> Result<(), String> {
    let drops = if can_drop { None } else { Some(0) };
    let faults = Budget::default().with(ActionKind::Drop, drops);
    let mut search = search_for_goal(start, Goal::Predicate(goal.clone()), faults, &[], None);
    match search.run_to_completion() {
        SearchOutcome::Exhausted => Ok(()),
        SearchOutcome::Found { actions } => {
            Err(format!("it can be reached, in {} steps", actions.len()))
        }
        SearchOutcome::LimitReached(_) => Err(format!(
            "whether it can be reached isn't known after {MAX_SEARCH_STATES} states"
        )),
    }
}
