//! Breadth-first search over the simulator's own states and actions.

use std::collections::{BTreeSet, VecDeque};
use std::hash::BuildHasher;

use indexmap::IndexMap;
use rustc_hash::FxBuildHasher;

use crate::protocol::MessageKind;
use crate::sim::{Action, ActionKind, Event, Machine, Predicate, State, World};

use super::budget::Budget;
use super::query::{Assumptions, LimitKind, Query, SearchOutcome};
use super::reorder::reorder_for_reading;

/// A state in the search, with the budget that is left on the path to it.
#[derive(Clone, Debug)]
struct SearchNode {
    state: State,
    budget: Budget,
    depth: usize,
}

/// The step by which a state was first reached.
#[derive(Debug)]
struct Predecessor {
    /// The index of the previous state in `visited`.
    index: usize,
    action: Action,
}

/// A resumable search that finds a shortest schedule to a goal, or shows that there is none.
///
/// The caller runs it in slices with [`Self::advance`], so a user interface can stay responsive
/// without threads.
#[derive(Debug)]
pub struct BreadthFirstSearch {
    start: State,
    query: Query,
    /// Kinds of message that are never delivered.
    blocked_kinds: BTreeSet<MessageKind>,
    /// Whether the goal mentions messages. If it does not, leaving a message in flight is
    /// equivalent to dropping it or to a delivery without effect, so both are pruned.
    goal_observes_network: bool,
    /// Whether the goal counts sent messages, which makes the counts part of a state's identity.
    goal_counts_messages: bool,
    /// The fingerprints of all states seen, in the order in which they are expanded.
    visited: IndexMap<u64, Option<Predecessor>, FxBuildHasher>,
    frontier: VecDeque<SearchNode>,
    /// The node being expanded.
    current: SearchNode,
    /// The actions still to try in `current`, in reverse order.
    untried_actions: Vec<Action>,
    /// The number of nodes taken from the frontier, including `current`.
    expanded_count: usize,
    outcome: Option<SearchOutcome>,
}

impl BreadthFirstSearch {
    /// Creates a search from `start`. No work is done until it is advanced.
    pub fn new(start: &State, mut query: Query) -> Self {
        let requests = u8::try_from(query.max_requests(start)).ok();
        query.budget = query.budget.with(ActionKind::Request, requests);
        let root = SearchNode {
            state: start.clone(),
            budget: query.budget,
            depth: 0,
        };
        let atoms = query.goal.atoms();
        let goal_counts_messages = atoms.iter().any(|atom| matches!(atom, Predicate::Sent(..)));
        let goal_observes_network =
            goal_counts_messages || atoms.into_iter().any(is_in_flight_predicate);
        let is_already_reached = query.goal.is_reached_in(start);
        let mut search = Self {
            start: start.clone(),
            query,
            blocked_kinds: BTreeSet::new(),
            goal_observes_network,
            goal_counts_messages,
            visited: IndexMap::default(),
            frontier: VecDeque::new(),
            current: root.clone(),
            untried_actions: Vec::new(),
            expanded_count: 0,
            outcome: is_already_reached.then(|| SearchOutcome::Found {
                actions: Vec::new(),
            }),
        };
        search.visited.insert(search.fingerprint(&root), None);
        search.frontier.push_back(root);
        search
    }

    /// Restricts the search to schedules that deliver no message of the given `kinds`.
    #[must_use]
    pub fn with_blocked_kinds(mut self, kinds: BTreeSet<MessageKind>) -> Self {
        self.blocked_kinds = kinds;
        self
    }

    /// Runs the search for at most `steps` units of work.
    ///
    /// One unit tries one action or takes one state from the frontier. Returns the outcome once
    /// the search has ended, or `None` if it needs to be advanced again.
    pub fn advance(&mut self, steps: usize) -> Option<&SearchOutcome> {
        for _ in 0..steps {
            if self.outcome.is_some() {
                break;
            }
            self.outcome = match self.untried_actions.pop() {
                Some(action) => self.try_action(action),
                None => self.expand_next(),
            };
        }
        self.outcome.as_ref()
    }

    /// Runs the search until it ends. Without limits, that can take unbounded time and memory.
    pub fn run_to_completion(&mut self) -> SearchOutcome {
        loop {
            if let Some(outcome) = self.advance(usize::MAX) {
                return outcome.clone();
            }
        }
    }

    /// Returns the query, with its request budget capped at the size of the remaining workload.
    pub fn query(&self) -> &Query {
        &self.query
    }

    /// Returns the number of distinct states seen so far.
    pub fn state_count(&self) -> usize {
        self.visited.len()
    }

    /// Returns the length, in actions, up to which every schedule has been checked.
    pub fn completed_depth(&self) -> usize {
        self.current.depth
    }

    /// Returns the caveats that apply if the outcome is [`SearchOutcome::Exhausted`].
    pub fn assumptions(&self) -> Assumptions {
        self.query.assumptions(&self.start)
    }

    /// Takes the next node from the frontier and lists the actions to try in it.
    fn expand_next(&mut self) -> Option<SearchOutcome> {
        let Some(next) = self.frontier.pop_front() else {
            return Some(SearchOutcome::Exhausted);
        };
        self.current = next;
        if self.query.limits.max_depth == Some(self.current.depth) {
            return Some(SearchOutcome::LimitReached(LimitKind::Depth));
        }
        self.expanded_count += 1;
        let world = &self.current.state.world;
        let mut actions = world.enabled();
        // Restarting a running machine crashes and restarts it in one step.
        let running = Machine::all(world.cluster()).filter(|&machine| world.is_machine_up(machine));
        actions.extend(running.map(Action::Restart));
        actions.retain(|action| self.is_allowed(action));
        actions.reverse();
        self.untried_actions = actions;
        None
    }

    fn is_allowed(&self, action: &Action) -> bool {
        let initial = self.query.budget;
        let remaining = self.current.budget;
        match action {
            Action::Deliver(envelope) => !self.blocked_kinds.contains(&envelope.message.kind()),
            Action::Drop(_) => self.goal_observes_network && remaining.allows(ActionKind::Drop),
            Action::Restart(_) if self.is_exempt_from_budget(action) => {
                initial.allows(ActionKind::Crash) || initial.allows(ActionKind::Restart)
            }
            _ => remaining.allows(action.kind()),
        }
    }

    /// Returns `true` for a delivery, and for the restart of a machine that is down.
    fn is_exempt_from_budget(&self, action: &Action) -> bool {
        match action {
            Action::Deliver(_) => true,
            Action::Restart(machine) => !self.current.state.world.is_machine_up(*machine),
            _ => false,
        }
    }

    /// Applies `action` to the current node, and queues the resulting state if it is new.
    fn try_action(&mut self, action: Action) -> Option<SearchOutcome> {
        let mut next = self.current.clone();
        let events = next.state.apply_unmonitored(&action).ok()?;
        let is_delivery = action.kind() == ActionKind::Deliver;
        if is_delivery && !self.goal_observes_network && self.had_no_effect(&events, &next.state) {
            return None;
        }
        next.depth += 1;
        if !self.is_exempt_from_budget(&action) {
            next.budget = next.budget.spend(action.kind());
        }
        let fingerprint = self.fingerprint(&next);
        if self.visited.contains_key(&fingerprint) {
            return None;
        }
        let index = self.expanded_count - 1;
        let predecessor = Predecessor { index, action };
        if self.query.goal.is_reached_in(&next.state) {
            let schedule = self.schedule_ending_with(&predecessor);
            let actions = reorder_for_reading(&self.start, &self.query.goal, &schedule);
            return Some(SearchOutcome::Found { actions });
        }
        if self.query.limits.max_states == Some(self.visited.len()) {
            return Some(SearchOutcome::LimitReached(LimitKind::States));
        }
        self.visited.insert(fingerprint, Some(predecessor));
        self.frontier.push_back(next);
        None
    }

    /// Returns `true` if a step from the current node sent nothing and changed no process.
    fn had_no_effect(&self, events: &[Event], after: &State) -> bool {
        let has_sent = events.iter().any(|event| matches!(event, Event::Sent(_)));
        let before = &self.current.state;
        !has_sent && after.world.processes().eq(before.world.processes())
    }

    /// Hashes everything that can change during a search.
    ///
    /// As in TLC, only the 64-bit fingerprint is stored. With a million states, the chance that a
    /// collision hides one of them is on the order of one in ten million.
    fn fingerprint(&self, node: &SearchNode) -> u64 {
        let World {
            clients,
            replicas,
            leaders,
            acceptors,
            network,
            requests_issued,
            ..
        } = &node.state.world;
        let processes = (clients, replicas, leaders, acceptors);
        let history = node.state.history().search_key(self.goal_counts_messages);
        FxBuildHasher.hash_one((processes, network, requests_issued, history, node.budget))
    }

    /// Reconstructs a schedule by following predecessors back to the start state.
    fn schedule_ending_with(&self, last: &Predecessor) -> Vec<Action> {
        let steps = std::iter::successors(Some(last), |step| self.visited[step.index].as_ref());
        let mut schedule: Vec<Action> = steps.map(|step| step.action.clone()).collect();
        schedule.reverse();
        schedule
    }
}

fn is_in_flight_predicate(atom: &Predicate) -> bool {
    matches!(atom, Predicate::InFlight(_) | Predicate::InFlightTo(_))
}
