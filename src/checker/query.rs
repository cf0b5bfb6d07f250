//! The input and the result of a search.

use crate::protocol::{Bug, ProcessId, StableField};
use crate::sim::{Action, ActionKind, Event, Predicate, State, World, violates_agreement};

use super::budget::Budget;
use super::search_state::SearchState;

/// The kind of state that a search looks for.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Goal {
    /// A state in which the predicate holds.
    Predicate(Predicate),
    /// A state in which two different commands are chosen or decided for one slot.
    AgreementViolated,
}

impl Goal {
    /// Returns `true` if `state` satisfies the goal.
    pub fn is_reached_in(&self, state: &State) -> bool {
        self.holds_in(&state.into())
    }

    pub(super) fn holds_in(&self, SearchState { world, history }: &SearchState) -> bool {
        match self {
            Self::Predicate(predicate) => predicate.holds_in(world, history),
            Self::AgreementViolated => violates_agreement(world, history),
        }
    }

    /// Returns the leaves of the goal's predicate, below any `Not`, `All` and `Any`.
    pub(super) fn leaf_predicates(&self) -> Vec<&Predicate> {
        match self {
            Self::Predicate(predicate) => leaf_predicates(predicate),
            Self::AgreementViolated => Vec::new(),
        }
    }

    /// Returns `true` if all of `schedule` can be applied to `start` and ends in a goal state.
    pub(super) fn is_reached_by_schedule(&self, schedule: &[&Action], start: &State) -> bool {
        let mut state = SearchState::from(start);
        schedule.iter().all(|action| state.apply(action).is_ok()) && self.holds_in(&state)
    }

    /// Returns `true` if reaching the goal may require two commands to be chosen.
    fn needs_competing_commands(&self) -> bool {
        let is_chosen_or_decided =
            |atom: &&Predicate| matches!(atom, Predicate::Chosen(..) | Predicate::Decided(..));
        *self == Self::AgreementViolated
            || self
                .leaf_predicates()
                .into_iter()
                .filter(is_chosen_or_decided)
                .count()
                > 1
    }

    /// Returns `true` if the goal mentions only ballots and the status of leaders.
    fn mentions_only_leader_state(&self) -> bool {
        *self != Self::AgreementViolated
            && self
                .leaf_predicates()
                .into_iter()
                .all(is_leader_state_predicate)
    }

    /// Returns `true` if the goal may depend on retransmitting a message lost before `start`.
    ///
    /// The search itself never needs to lose a message and then resend it, and a retransmission
    /// cannot violate agreement.
    fn may_need_resend(&self, start: &State) -> bool {
        let mut processes = start.world.cluster().processes();
        *self != Self::AgreementViolated
            && processes.any(|process| has_lost_message_to_resend(&start.world, process))
    }
}

fn leaf_predicates(predicate: &Predicate) -> Vec<&Predicate> {
    match predicate {
        Predicate::Not(inner) => leaf_predicates(inner),
        Predicate::All(parts) | Predicate::Any(parts) => {
            parts.iter().flat_map(leaf_predicates).collect()
        }
        _ => vec![predicate],
    }
}

fn is_leader_state_predicate(atom: &Predicate) -> bool {
    matches!(
        atom,
        Predicate::Active(_) | Predicate::Scouting(_) | Predicate::BallotNum(..)
    )
}

/// Returns `true` if `process` would retransmit a message that is no longer in flight.
fn has_lost_message_to_resend(world: &World, process: ProcessId) -> bool {
    let Ok(events) = world.clone().apply(&Action::Resend(process)) else {
        return false;
    };
    events
        .iter()
        .any(|event| matches!(event, Event::Sent(sent) if !world.network().contains(sent)))
}

/// A reachability question: can `goal` be reached within `budget`?
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Query {
    /// The states to look for.
    pub goal: Goal,
    /// The number of times that each kind of action may be taken.
    pub budget: Budget,
    /// The number of distinct states after which the search gives up, or `None` for no limit.
    pub max_states: Option<usize>,
}

impl Query {
    /// Creates a query with no limit on states, and a budget suited to `goal` and `start`.
    ///
    /// The budget allows the remaining workload and two or three elections. If some state is not in
    /// stable storage, it adds one restart, and another for each machine that is down. It also adds
    /// one duplicate for [`Bug::CountDuplicates`], and one resend if a message has been lost.
    pub fn new(start: &State, goal: Goal) -> Self {
        let options = &start.world.context().options;
        // Some bugs need a third election before they violate agreement.
        let elections = if goal.needs_competing_commands() {
            3
        } else {
            2
        };
        let mut budget = Budget::default()
            .with_limit(ActionKind::Request, None)
            .with_limit(ActionKind::Elect, Some(elections));
        if !StableField::REQUIRED
            .iter()
            .all(|&field| options.survives_crash(field))
        {
            let restarts = 1 + start.world.crashed_machines().count();
            budget = budget.with_limit(ActionKind::Restart, u8::try_from(restarts).ok());
        }
        if options.has_bug(Bug::CountDuplicates) {
            budget = budget.with_limit(ActionKind::Duplicate, Some(1));
        }
        if goal.may_need_resend(start) {
            budget = budget.with_limit(ActionKind::Resend, Some(1));
        }
        Self {
            goal,
            budget,
            max_states: None,
        }
    }

    /// Returns the number of requests that both the budget and the remaining workload allow.
    pub(super) fn max_requests(&self, start: &State) -> usize {
        let workload = start.world.remaining_workload().len();
        match self.budget.remaining_of_kind(ActionKind::Request) {
            Some(limit) => workload.min(limit.into()),
            None => workload,
        }
    }

    pub(super) fn unreachability_caveats(&self, start: &State) -> UnreachabilityCaveats {
        let mut clients = start.world.clients().iter();
        let has_pending_request = clients.any(|client| !client.state.pending.is_empty());
        let has_requests = has_pending_request || self.max_requests(start) > 0;
        let replicas_matter = has_requests && !self.goal.mentions_only_leader_state();
        UnreachabilityCaveats {
            no_replica_restarts: replicas_matter && !self.budget.allows(ActionKind::Restart),
            no_repeated_requests: replicas_matter && !self.budget.allows(ActionKind::Resend),
        }
    }
}

/// Events outside the budget that could make the goal of an exhausted search reachable.
///
/// A replica that restarts or receives a request twice may propose the command for another slot.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct UnreachabilityCaveats {
    /// The result holds only if no replica restarts.
    pub no_replica_restarts: bool,
    /// The result holds only if no replica receives the same request twice.
    pub no_repeated_requests: bool,
}

/// The result of a search.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SearchOutcome {
    /// The goal is reachable.
    Found {
        /// A schedule that ends in a goal state. It is empty if the start state is one.
        actions: Vec<Action>,
    },
    /// Every state reachable within the budget was visited, and none satisfies the goal.
    Exhausted,
    /// The search gave up at [`Query::max_states`], so the result is inconclusive.
    LimitReached,
}
