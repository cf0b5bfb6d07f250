//! Breadth-first search over the simulator's own states and actions.
//!
//! Two things make it cheaper than the textbook algorithm, and neither changes which states it
//! visits, or in what order:
//!
//! - It has no queue of states. It remembers only how each state was first reached, and rebuilds a
//!   state by replaying actions when its turn comes.
//! - It tries deliveries to different processes in one order only, since they commute.

use std::collections::BTreeSet;
use std::hash::BuildHasher;

use foldhash::quality::FixedState;
use indexmap::IndexSet;
use rustc_hash::{FxBuildHasher, FxHashSet};

use crate::engine::protocol::MessageKind;
use crate::engine::sim::{Action, ActionKind, Envelope, Event, Predicate, State, World};

use super::query::{Budget, Query, SearchOutcome, SearchState};

/// A state in the search, and how many more actions of each kind may be taken from it.
#[derive(Clone, Debug)]
struct SearchNode {
    state: SearchState,
    budget: Budget,
}

impl SearchNode {
    /// Returns the node that `action` leads to, and the events that `action` causes. Returns `None`
    /// if `action` is not enabled.
    fn successor(&self, action: &Action) -> Option<(Self, Vec<Event>)> {
        let mut next = self.clone();
        let events = next.state.apply(action).ok()?;
        next.budget = self.budget.after_spending(action.kind());
        Some((next, events))
    }
}

/// A resumable search that finds a shortest run to a goal, or shows that there is none.
///
/// The caller runs it a little at a time with [`Self::advance`], so a user interface can stay
/// responsive without threads.
#[derive(Debug)]
pub struct BreadthFirstSearch {
    query: Query,
    /// Kinds of message that are never delivered.
    blocked_kinds: BTreeSet<MessageKind>,
    /// Whether a machine that is up may restart, which is a crash and a restart in one step.
    restarts_running_machines: bool,
    /// Whether the goal mentions messages. If it doesn't, the search never drops a message, and
    /// skips any delivery that has no effect. For such a goal, both actions are equivalent to
    /// leaving the message in flight.
    goal_observes_network: bool,
    /// Whether the goal counts sent messages. If it does, two states with different counts are
    /// distinct.
    goal_counts_messages: bool,
    /// The hashes of all states seen.
    visited: FxHashSet<u64>,
    /// The step that first reached each visited state.
    tree: SearchTree,
    /// The nodes from the root of `tree` to the one being expanded. No other states are in memory.
    path: Vec<(SearchNodeId, SearchNode)>,
    /// The actions still to try in the last node of `path`, in reverse order.
    untried_actions: Vec<Action>,
    outcome: Option<SearchOutcome>,
}

impl BreadthFirstSearch {
    /// Creates a search from `start`. No work is done until it is advanced.
    pub fn new(start: &State, query: Query) -> Self {
        let leaves = query.goal.leaf_predicates();
        let goal_counts_messages = leaves.iter().any(|leaf| matches!(leaf, Predicate::Sent(..)));
        let goal_observes_network =
            goal_counts_messages || leaves.into_iter().any(is_about_messages_in_flight);
        let mut budget = query.budget;
        if !goal_observes_network {
            budget = budget.with_limit(ActionKind::Drop, Some(0));
        }
        let root = SearchNode { state: start.into(), budget };
        let is_already_reached = query.goal.is_reached_in(start);
        let mut search = Self {
            query,
            blocked_kinds: BTreeSet::new(),
            restarts_running_machines: true,
            goal_observes_network,
            goal_counts_messages,
            visited: FxHashSet::default(),
            tree: SearchTree::default(),
            path: vec![(SearchNodeId::ROOT, root)],
            untried_actions: Vec::new(),
            outcome: is_already_reached.then(|| SearchOutcome::Found { actions: Vec::new() }),
        };
        search.visited.insert(search.fingerprint(search.current_node()));
        search
    }

    /// Restricts the search to runs that deliver no message of the given `kinds`.
    #[must_use]
    pub fn with_blocked_message_kinds(mut self, kinds: BTreeSet<MessageKind>) -> Self {
        self.blocked_kinds = kinds;
        self
    }

    /// Restricts the search to runs in which a machine restarts only after it has crashed.
    #[must_use]
    pub const fn restarting_only_crashed_machines(mut self) -> Self {
        self.restarts_running_machines = false;
        self
    }

    /// Runs the search for at most `work_units`.
    ///
    /// One unit tries one action or moves on to the next state. Returns the outcome once
    /// the search has ended, or `None` if it needs to be advanced again.
    pub fn advance(&mut self, work_units: usize) -> Option<&SearchOutcome> {
        for _ in 0..work_units {
            if self.outcome.is_some() {
                break;
            }
            self.outcome = match self.untried_actions.pop() {
                Some(action) => self.try_action(action),
                None => self.begin_next_expansion(),
            };
        }
        self.outcome.as_ref()
    }

    /// Runs the search until it ends. Without a limit, that can take unbounded time and memory.
    pub fn run_to_completion(&mut self) -> SearchOutcome {
        loop {
            if let Some(outcome) = self.advance(usize::MAX) {
                return outcome.clone();
            }
        }
    }

    /// Returns the number of distinct states seen so far.
    pub fn state_count(&self) -> usize {
        self.visited.len()
    }

    fn current_node_id(&self) -> SearchNodeId {
        let (id, _) = self.path[self.path.len() - 1];
        id
    }

    fn current_node(&self) -> &SearchNode {
        let (_, node) = &self.path[self.path.len() - 1];
        node
    }

    /// Moves on to the next node, and lists the actions to try in it.
    fn begin_next_expansion(&mut self) -> Option<SearchOutcome> {
        let Some(next) = self.tree.pop_unexpanded() else {
            return Some(SearchOutcome::Exhausted);
        };
        self.replay_to_node(next);
        let SearchNode { state, budget } = self.current_node();
        let mut actions: Vec<Action> = budget
            .allowed_action_kinds()
            .flat_map(|kind| state.world.enabled_actions_of_kind(kind))
            .filter(|action| self.may_try(action, &state.world))
            .collect();
        actions.reverse();
        self.untried_actions = actions;
        None
    }

    /// Makes `path` end at `target`, by backing up to a common ancestor and replaying from there.
    /// Consecutive nodes tend to be close relatives, so this takes only a few steps on average.
    fn replay_to_node(&mut self, mut target: SearchNodeId) {
        let mut to_replay = Vec::new();
        while self.current_node_id() != target {
            // An ancestor always has a lower id, so climb from whichever node has the higher one.
            if self.current_node_id() > target {
                self.path.pop();
            } else {
                to_replay.push(target);
                target = self.tree.parent(target);
            }
        }
        for id in to_replay.into_iter().rev() {
            let replayed = self.current_node().successor(self.tree.incoming_action(id));
            let (node, _) = replayed.expect("the action was enabled when it was first tried");
            self.path.push((id, node));
        }
    }

    fn may_try(&self, action: &Action, world: &World) -> bool {
        match action {
            Action::Deliver(envelope) => !self.blocked_kinds.contains(&envelope.message.kind()),
            Action::Restart(machine) => {
                self.restarts_running_machines || !world.is_machine_up(*machine)
            }
            _ => true,
        }
    }

    /// Applies `action` to the current node, and adds the resulting state to the tree if it is new.
    fn try_action(&mut self, action: Action) -> Option<SearchOutcome> {
        if matches!(&action, Action::Deliver(envelope) if self.was_tried_in_other_order(envelope)) {
            return None;
        }
        let (next, events) = self.current_node().successor(&action)?;
        let is_delivery = action.kind() == ActionKind::Deliver;
        if is_delivery
            && !self.goal_observes_network
            && self.step_had_no_effect(&events, &next.state)
        {
            return None;
        }
        let fingerprint = self.fingerprint(&next);
        if self.visited.contains(&fingerprint) {
            return None;
        }
        if self.query.goal.holds_in(&next.state) {
            let mut actions = self.actions_to_current_node();
            actions.push(action);
            return Some(SearchOutcome::Found { actions });
        }
        if self.query.max_states == Some(self.visited.len()) {
            return Some(SearchOutcome::LimitReached);
        }
        self.visited.insert(fingerprint);
        self.tree.add_child(self.current_node_id(), action);
        None
    }

    /// Returns `true` if delivering `envelope` now is certain to lead to a visited state.
    ///
    /// Deliveries to different processes commute, and the search tries deliveries in sorted order.
    /// So if two such messages `a < b` are both in flight, it tries "a, then b" first, and can skip
    /// "b, then a". Here `envelope` is `a`. The loop looks back along `path` for a `b`, and stops
    /// at the first step that doesn't commute with `a`. This is the sleep set method of
    /// partial-order reduction.
    fn was_tried_in_other_order(&self, envelope: &Envelope) -> bool {
        for ((_, before), (id, _)) in self.path.iter().zip(&self.path[1..]).rev() {
            let Action::Deliver(delivered) = self.tree.incoming_action(*id) else {
                return false;
            };
            if delivered.to == envelope.to || !before.state.world.network().contains(envelope) {
                return false;
            }
            if envelope < delivered {
                return true;
            }
        }
        false
    }

    /// Returns `true` if a step from the current node put nothing in flight and changed no process.
    fn step_had_no_effect(&self, events: &[Event], after: &SearchState) -> bool {
        let has_sent = events.iter().any(|event| event.message_in_flight().is_some());
        let before = &self.current_node().state;
        !has_sent && after.world.processes().eq(before.world.processes())
    }

    /// Hashes everything that can change during a search.
    ///
    /// As in TLC, the TLA+ model checker, only the 64-bit fingerprint is stored, so a collision
    /// would hide a state. With an ideal hash and a million states, a collision has a probability
    /// of 3e-8. Foldhash is built for statistical quality, but proves no such bound. We don't use
    /// `FxHasher` here, because it has only 32 bits in the browser build.
    fn fingerprint(&self, node: &SearchNode) -> u64 {
        let World {
            clients,
            replicas,
            leaders,
            acceptors,
            network,
            partition,
            next_workload_index,
            ..
        } = &node.state.world;
        let processes = (clients, replicas, leaders, acceptors);
        let environment = (network, partition, next_workload_index);
        let history = node.state.history.state_dedup_key(self.goal_counts_messages);
        FixedState::default().hash_one((processes, environment, history, node.budget))
    }

    fn actions_to_current_node(&self) -> Vec<Action> {
        self.path[1..].iter().map(|(id, _)| self.tree.incoming_action(*id).clone()).collect()
    }
}

fn is_about_messages_in_flight(leaf: &Predicate) -> bool {
    matches!(leaf, Predicate::InFlight(_) | Predicate::InFlightTo(_))
}

/// A node of a [`SearchTree`]. Nodes are ordered by when they were added.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
struct SearchNodeId(usize);

impl SearchNodeId {
    const ROOT: Self = Self(0);
}

#[derive(Debug)]
struct Edge {
    parent: SearchNodeId,
    action_index: usize,
}

/// The tree of shortest paths from the start, whose edges are actions. It takes only two machine
/// words per state. A new tree has just the root. The tree also serves as the search's queue,
/// because nodes are expanded in the order in which they were added.
#[derive(Debug, Default)]
struct SearchTree {
    /// The edge into each node except the root.
    edges: Vec<Edge>,
    /// The distinct actions of the edges. Each is stored only once, because millions of edges share
    /// a few hundred actions.
    actions: IndexSet<Action, FxBuildHasher>,
    expanded_count: usize,
}

impl SearchTree {
    fn add_child(&mut self, parent: SearchNodeId, action: Action) {
        let (action_index, _) = self.actions.insert_full(action);
        self.edges.push(Edge { parent, action_index });
    }

    /// Returns the oldest node that this method has not yet returned.
    fn pop_unexpanded(&mut self) -> Option<SearchNodeId> {
        if self.expanded_count > self.edges.len() {
            return None;
        }
        let node = SearchNodeId(self.expanded_count);
        self.expanded_count += 1;
        Some(node)
    }

    /// Returns the parent of `node`, which must not be the root.
    fn parent(&self, node: SearchNodeId) -> SearchNodeId {
        self.edges[node.0 - 1].parent
    }

    /// Returns the action that leads to `node`, which must not be the root.
    fn incoming_action(&self, node: SearchNodeId) -> &Action {
        &self.actions[self.edges[node.0 - 1].action_index]
    }
}
