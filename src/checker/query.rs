//! The input and the result of a search.

use crate::protocol::{Bug, ProcessId, StableField};
use crate::sim::{
    Action, ActionKind, Event, History, NotEnabled, Predicate, State, World, violates_agreement,
};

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

/// The stored count that means "any number of times".
const UNLIMITED: u8 = u8::MAX;

/// The number of times that each kind of action may still be taken.
///
/// The default budget allows any number of deliveries, and nothing else.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Budget([u8; ActionKind::ALL.len()]);

impl Default for Budget {
    fn default() -> Self {
        Self([0; ActionKind::ALL.len()]).with_limit(ActionKind::Deliver, None)
    }
}

impl Budget {
    /// The kinds of action that a search can try. It never tries a partition, which is equivalent
    /// to delaying messages.
    pub const SEARCHED_KINDS: [ActionKind; 11] = [
        ActionKind::Deliver,
        ActionKind::Drop,
        ActionKind::Duplicate,
        ActionKind::Crash,
        ActionKind::Restart,
        ActionKind::Heal,
        ActionKind::Elect,
        ActionKind::Resend,
        ActionKind::Ping,
        ActionKind::Timeout,
        ActionKind::Request,
    ];

    /// Sets the limit for `kind`. Both `None` and 255 mean unlimited.
    #[must_use]
    pub fn with_limit(mut self, kind: ActionKind, limit: Option<u8>) -> Self {
        self.0[kind as usize] = limit.unwrap_or(UNLIMITED);
        self
    }

    /// Returns how many more actions of `kind` are allowed, or `None` if there is no limit.
    pub fn remaining_of_kind(self, kind: ActionKind) -> Option<u8> {
        Some(self.0[kind as usize]).filter(|&count| count != UNLIMITED)
    }

    /// Returns `true` if at least one more action of `kind` is allowed.
    pub fn allows(self, kind: ActionKind) -> bool {
        self.remaining_of_kind(kind) != Some(0)
    }

    /// Returns the kinds of action that a search may take next.
    pub fn allowed_action_kinds(self) -> impl Iterator<Item = ActionKind> {
        let kinds = Self::SEARCHED_KINDS.into_iter();
        kinds.filter(move |&kind| self.allows(kind))
    }

    /// Returns the budget that is left after one action of `kind`.
    #[must_use]
    pub(super) fn after_spending(self, kind: ActionKind) -> Self {
        let remaining = self
            .remaining_of_kind(kind)
            .map(|count| count.saturating_sub(1));
        self.with_limit(kind, remaining)
    }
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

/// A [`State`] without its invariant checks, which would dominate the cost of a search.
#[derive(Clone, Debug)]
pub(super) struct SearchState {
    pub(super) world: World,
    pub(super) history: History,
}

impl From<&State> for SearchState {
    fn from(state: &State) -> Self {
        Self {
            world: state.world.clone(),
            history: state.history().clone(),
        }
    }
}

impl SearchState {
    pub(super) fn apply(&mut self, action: &Action) -> Result<Vec<Event>, NotEnabled> {
        let events = self.world.apply(action)?;
        self.history.record_events(self.world.context(), &events);
        Ok(events)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn spending_uses_up_limited_kinds_only() {
        let budget = Budget::default()
            .with_limit(ActionKind::Drop, Some(1))
            .with_limit(ActionKind::Crash, None)
            .after_spending(ActionKind::Drop)
            .after_spending(ActionKind::Crash)
            .after_spending(ActionKind::Elect);
        assert!(!budget.allows(ActionKind::Drop));
        assert!(!budget.allows(ActionKind::Elect));
        assert_eq!(budget.remaining_of_kind(ActionKind::Crash), None);
    }
}
