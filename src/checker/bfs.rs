//! Breadth-first search: finds a schedule, or shows that there is none. It takes the engine's own steps.

use std::collections::{BTreeSet, VecDeque};
use std::hash::BuildHasher;

use indexmap::IndexMap;
use rustc_hash::FxBuildHasher;

use crate::protocol::MessageKind;
use crate::sim::format::pluralize;
use crate::sim::{Action, ActionKind, Event, Machine, Predicate, State, World};

use super::budget::Budget;
use super::query::{LimitKind, Query, SearchOutcome};
use super::reorder::reorder_for_reading;

/// A state that was reached, and what may still happen there besides deliveries.
#[derive(Clone, Debug)]
struct SearchNode {
    state: State,
    budget: Budget,
    /// How many steps it is from the start.
    depth: usize,
}

/// A breadth-first search. It advances for as long as the caller wants, so that the caller can show its progress or drop it.
#[derive(Debug)]
pub struct BreadthFirstSearch {
    start: State,
    query: Query,
    /// Kinds of messages that never arrive.
    blocked_kinds: BTreeSet<MessageKind>,
    /// Whether the goal is about messages in flight. If not, a message need never arrive: so none has to be lost, and none
    /// arrives where nothing comes of it.
    goal_observes_network: bool,
    /// Whether the goal is about how many messages were sent.
    goal_counts_messages: bool,
    /// All states that were reached, by their hash, each with the number of the state before it and the step between them.
    visited: IndexMap<u64, (usize, Option<Action>), FxBuildHasher>,
    /// Those that weren't expanded yet.
    frontier: VecDeque<SearchNode>,
    /// The state that is being expanded, and what is still to be tried there, the last first.
    current: SearchNode,
    untried_actions: Vec<Action>,
    /// How many states were expanded.
    expanded_count: usize,
    outcome: Option<SearchOutcome>,
}

impl BreadthFirstSearch {
    /// Searches from this state.
    pub fn new(start: &State, mut question: Query) -> Self {
        let requests = u8::try_from(question.max_requests(start)).ok();
        question.budget = question.budget.with(ActionKind::Request, requests);
        let first = SearchNode {
            state: start.clone(),
            budget: question.budget,
            depth: 0,
        };
        let atoms = question.goal.atoms();
        let counts_messages = atoms.iter().any(|atom| matches!(atom, Predicate::Sent(..)));
        let sees_messages = counts_messages || atoms.into_iter().any(is_in_flight_predicate);
        let mut search = Self {
            start: start.clone(),
            query: question,
            blocked_kinds: BTreeSet::new(),
            goal_observes_network: sees_messages,
            goal_counts_messages: counts_messages,
            visited: IndexMap::default(),
            frontier: VecDeque::new(),
            current: first.clone(),
            untried_actions: Vec::new(),
            expanded_count: 0,
            outcome: None,
        };
        if search.query.goal.is_reached_in(start) {
            let actions = Vec::new();
            search.outcome = Some(SearchOutcome::Found { actions });
        }
        search.visited.insert(search.fingerprint(&first), (0, None));
        search.frontier.push_back(first);
        search
    }

    /// The same search, in which messages of these kinds never arrive.
    #[must_use]
    pub fn with_blocked_kinds(mut self, kinds: BTreeSet<MessageKind>) -> Self {
        self.blocked_kinds = kinds;
        self
    }

    /// Tries so many steps at most. Returns the verdict if the search has ended.
    pub fn advance(&mut self, steps: usize) -> Option<&SearchOutcome> {
        for _ in 0..steps {
            if self.outcome.is_some() {
                break;
            }
            self.outcome = match self.untried_actions.pop() {
                Some(action) => self.visit(action),
                None => self.expand(),
            };
        }
        self.outcome.as_ref()
    }

    /// Searches to the end.
    pub fn run_to_completion(&mut self) -> SearchOutcome {
        loop {
            if let Some(verdict) = self.advance(usize::MAX) {
                return verdict.clone();
            }
        }
    }

    /// What it is asked. At most the requests of the workload are allowed.
    pub fn query(&self) -> &Query {
        &self.query
    }

    /// How many states it has reached.
    pub fn state_count(&self) -> usize {
        self.visited.len()
    }

    /// What to say if it has found nothing: that there is nothing, or how far it got, and what it allowed. The caller says
    /// what was asked: `No: nothing leads there`, and `leads there`.
    pub fn describe_not_found(&self, nothing: &str, leads: &str) -> String {
        let faults = self.query.budget;
        if self.outcome == Some(SearchOutcome::Exhausted) {
            return format!(
                "{nothing} with {faults}{}.",
                self.query.assumptions(&self.start)
            );
        }
        let steps = pluralize(self.current.depth, "step", "steps");
        format!(
            "Not known: no run of up to {steps} {leads} with {faults}. Of longer ones only some were tried."
        )
    }

    /// Goes to the next state, and lists what can be tried there.
    fn expand(&mut self) -> Option<SearchOutcome> {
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
        for machine in Machine::all(world.cluster()) {
            if world.is_machine_up(machine) {
                actions.push(Action::Restart(machine));
            }
        }
        actions.retain(|action| self.is_allowed(action));
        actions.reverse();
        self.untried_actions = actions;
        None
    }

    /// Whether this is allowed in the state that is being expanded.
    fn is_allowed(&self, action: &Action) -> bool {
        let allowed = self.query.budget;
        let left = self.current.budget;
        match action {
            Action::Deliver(envelope) => !self.blocked_kinds.contains(&envelope.message.kind()),
            Action::Drop(_) => self.goal_observes_network && left.allows(ActionKind::Drop),
            Action::Restart(_) if self.is_exempt_from_budget(action) => {
                allowed.allows(ActionKind::Crash) || allowed.allows(ActionKind::Restart)
            }
            _ => left.allows(action.kind()),
        }
    }

    /// Whether it may happen any number of times: messages arrive, and what is down comes back.
    fn is_exempt_from_budget(&self, action: &Action) -> bool {
        match action {
            Action::Deliver(_) => true,
            Action::Restart(machine) => !self.current.state.world.is_machine_up(*machine),
            _ => false,
        }
    }

    /// Visits a state that follows the one that is being expanded.
    fn visit(&mut self, action: Action) -> Option<SearchOutcome> {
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
        let hash = self.fingerprint(&next);
        if self.visited.contains_key(&hash) {
            return None;
        }
        if self.query.goal.is_reached_in(&next.state) {
            let actions = self.schedule_to(self.expanded_count - 1, action);
            let actions = reorder_for_reading(&self.start, &self.query.goal, &actions);
            return Some(SearchOutcome::Found { actions });
        }
        if self.query.limits.max_states == Some(self.visited.len()) {
            return Some(SearchOutcome::LimitReached(LimitKind::States));
        }
        self.visited
            .insert(hash, (self.expanded_count - 1, Some(action)));
        self.frontier.push_back(next);
        None
    }

    /// Whether nothing came of a message: nobody answered, and no process changed.
    fn had_no_effect(&self, events: &[Event], after: &State) -> bool {
        let is_answered = events.iter().any(|event| matches!(event, Event::Sent(_)));
        !is_answered
            && after
                .world
                .processes()
                .eq(self.current.state.world.processes())
    }

    /// A number for all that differs between states. With a million of them, one in ten million searches confuses two.
    fn fingerprint(&self, node: &SearchNode) -> u64 {
        let World {
            clients,
            replicas,
            leaders,
            acceptors,
            network,
            requests_issued: workload_done,
            ..
        } = &node.state.world;
        let processes = (clients, replicas, leaders, acceptors);
        let past = node.state.history().search_key(self.goal_counts_messages);
        FxBuildHasher.hash_one((processes, network, workload_done, past, node.budget))
    }

    /// The schedule that leads from the start to a state, and then this step.
    fn schedule_to(&self, mut at: usize, last: Action) -> Vec<Action> {
        let mut actions = vec![last];
        while let (before, Some(action)) = &self.visited[at] {
            actions.push(action.clone());
            at = *before;
        }
        actions.reverse();
        actions
    }
}

fn is_in_flight_predicate(atom: &Predicate) -> bool {
    matches!(atom, Predicate::InFlight(_) | Predicate::InFlightTo(_))
}
