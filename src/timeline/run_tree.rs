//! The run tree and navigation in it.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::iter;
use std::ops::RangeInclusive;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use crate::narration::ViewOptions;
use crate::protocol::PValue;
use crate::sim::{Action, History, NotEnabled, RunCosts, Setup, SetupError, State, Step, World};

use super::digit_keys::DigitKeys;
use super::mark::{MarkKind, MarksByPriority, TimelineMark};
use super::message_queue::InFlightMessage;
use super::node::{Node, NodeId, ROOT};

/// Maximum number of steps that are replayed to assign the digits of a state.
const MAX_DIGIT_REPLAY_STEPS: usize = 100;

/// The number of steps between two nodes that store their costs.
const COSTS_CHECKPOINT_INTERVAL: u32 = 32;

/// Maximum number of steps in a run, which limits it to about 300 MB.
const MAX_STEPS: u32 = 25_000;

/// Maximum number of events in a run. A typical step has three, but a single election or resend can
/// have thousands.
const MAX_EVENTS: usize = 250_000;

/// All runs tried from one initial state, and the current position among them.
///
/// The *current branch* is the path from the initial state through the current state to where
/// repeated [`Self::forward`] calls would end. Moving along it and looking up its steps take
/// constant time.
///
/// # Examples
///
/// ```
/// use paxoscope::sim::Setup;
/// use paxoscope::timeline::RunTree;
///
/// let mut run = RunTree::new(Setup::default())?;
/// run.apply_line("elect L0")?;
/// run.apply_line("deliver L0>A0")?;
/// run.back();
/// run.apply_line("drop L0>A0")?;
/// assert_eq!((run.step_number(), run.branches().len()), (2, 2));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct RunTree {
    setup: Setup,
    start: State,
    nodes: Vec<Node>,
    current_node_id: NodeId,
    /// The nodes of the current branch, indexed by step number.
    current_branch: Vec<NodeId>,
    /// The marks of the current branch.
    marks: MarksByPriority,
    /// The results of [`Self::digit_keys`] for the view that it was last called with.
    known_digit_keys: RefCell<(ViewOptions, BTreeMap<NodeId, DigitKeys>)>,
    /// Caches [`Self::costs`] for the current state.
    costs_cache: OnceLock<RunCosts>,
    /// Keyed by the first node of the branch.
    pub(super) branch_names: BTreeMap<NodeId, String>,
}

// Creating and extending runs.
impl RunTree {
    /// Creates a tree that contains only the initial state of `setup`.
    ///
    /// # Errors
    ///
    /// Returns a [`SetupError`] if `setup` doesn't describe a valid cluster.
    pub fn new(setup: Setup) -> Result<Self, SetupError> {
        let start = State::new(&setup)?;
        Ok(Self::starting_in(setup, start))
    }

    fn starting_in(setup: Setup, start: State) -> Self {
        Self {
            setup,
            nodes: vec![Node::root(&start.world)],
            start,
            current_node_id: ROOT,
            current_branch: vec![ROOT],
            marks: MarksByPriority::default(),
            known_digit_keys: RefCell::default(),
            costs_cache: OnceLock::new(),
            branch_names: BTreeMap::new(),
        }
    }

    /// Creates a tree whose only run is `steps`, positioned at its end. Use this for steps that
    /// can't be reproduced by replaying their actions; such a run can be viewed but not saved.
    ///
    /// # Errors
    ///
    /// Returns a [`SetupError`] if `setup` doesn't describe a valid cluster.
    pub fn from_steps(setup: Setup, steps: Vec<Step>) -> Result<Self, SetupError> {
        let mut tree = match steps.first() {
            Some(first) => Self::starting_in(setup, first.before.clone()),
            None => Self::new(setup)?,
        };
        for step in steps {
            tree.push_step(Duration::ZERO, Arc::new(step));
        }
        Ok(tree)
    }

    /// Applies `action` to the current state and moves to the result.
    ///
    /// If the same action was applied here before, its step is reused. Otherwise the new step
    /// starts a branch, and any steps that were ahead remain in the tree.
    ///
    /// # Errors
    ///
    /// Returns [`NotEnabled`] if `action` is not enabled or the run is full. The tree is then
    /// unchanged.
    pub fn apply(&mut self, action: Action) -> Result<(), NotEnabled> {
        self.apply_at_time(Duration::ZERO, action)
    }

    /// Like [`Self::apply`], but in timed mode first advances the clock to `time` if it is later.
    ///
    /// # Errors
    ///
    /// Returns [`NotEnabled`] if `action` is not enabled or the run is full.
    pub fn apply_at_time(&mut self, time: Duration, action: Action) -> Result<(), NotEnabled> {
        if self.move_to_existing_child(time, &action) {
            return Ok(());
        }
        if self.step_number() >= MAX_STEPS
            || self.node(self.current_node_id).event_count >= MAX_EVENTS
        {
            return Err(NotEnabled::RunIsFull(self.step_number()));
        }
        let step = self.state().step(action)?;
        self.push_step(time, Arc::new(step));
        Ok(())
    }

    /// Queues `actions` as the steps ahead of the current state, without changing the position.
    ///
    /// # Errors
    ///
    /// Returns the error of the first action that can't be applied. Those before it stay queued.
    pub fn queue_actions(&mut self, actions: Vec<Action>) -> Result<(), NotEnabled> {
        let start = self.current_node_id;
        let result = actions
            .into_iter()
            .try_for_each(|action| self.apply(action));
        self.jump(start);
        result
    }

    /// Advances along the current run of `other` up to step `until`, sharing its steps instead of
    /// recomputing them. Both runs must be identical up to this tree's current step.
    pub fn copy_steps_from(&mut self, other: &Self, until: u32) {
        let to = other.ancestor_at_step(other.current_node_id, until);
        let from = other.ancestor_at_step(to, self.step_number());
        for node in other.path_between(from, to) {
            if let Some(step) = &other.node(node).step
                && !self.move_to_existing_child(Duration::ZERO, &step.action)
            {
                self.push_step(Duration::ZERO, Arc::clone(step));
            }
        }
    }

    /// Moves to the child that `action` leads to at `time`, and returns `false` if there is none.
    fn move_to_existing_child(&mut self, time: Duration, action: &Action) -> bool {
        let timing = self
            .clock()
            .map(|clock| (clock.effective_step_time(time), clock.settings()));
        let is_same = |child: &NodeId| {
            let child = self.node(*child);
            let clock = child.clock.as_deref();
            child.action() == Some(action)
                && clock.map(|clock| (clock.now(), clock.settings())) == timing
        };
        let Some(child) = self.children_of_current_node().find(is_same) else {
            return false;
        };
        self.jump(child);
        true
    }

    fn push_step(&mut self, time: Duration, step: Arc<Step>) {
        let id = self.next_unused_node_id();
        let node = self
            .node(self.current_node_id)
            .new_child(self.current_node_id, time, step);
        self.nodes.push(node);
        self.node_mut(self.current_node_id).children.push(id);
        if self
            .step_number_of(id)
            .is_multiple_of(COSTS_CHECKPOINT_INTERVAL)
        {
            self.node_mut(id).costs_checkpoint = Some(Arc::new(self.costs_at(id)));
        }
        self.jump(id);
    }
}

// The current state and the run that led to it.
impl RunTree {
    /// Returns the setup that all runs in the tree start from.
    pub fn setup(&self) -> &Setup {
        &self.setup
    }

    /// Returns the id of the current state.
    pub fn current_node_id(&self) -> NodeId {
        self.current_node_id
    }

    /// Returns the current state.
    pub fn state(&self) -> &State {
        self.state_at_node(self.current_node_id)
    }

    /// Returns the cluster in the current state.
    pub fn world(&self) -> &World {
        &self.state().world
    }

    /// Returns the votes and decisions up to the current state.
    pub fn history(&self) -> &History {
        self.state().history()
    }

    /// Returns the distinct messages in flight, oldest first.
    ///
    /// So that long runs stay fast, stale messages other than the newest 128 are dropped from this
    /// list every 64 steps. They remain in the network, where an action can still name them.
    pub fn messages_in_flight(&self) -> impl DoubleEndedIterator<Item = InFlightMessage<'_>> {
        self.node(self.current_node_id).message_queue.oldest_first()
    }

    /// Returns the digits of the messages that `view` shows.
    ///
    /// Each state's digits are derived from those of the state before it. After a jump of more than
    /// 100 steps to a new state, the numbering starts afresh 100 steps earlier.
    pub fn digit_keys(&self, view: &ViewOptions) -> DigitKeys {
        let (known_view, known) = &mut *self.known_digit_keys.borrow_mut();
        if known_view != view {
            known_view.clone_from(view);
            known.clear();
        }
        let mut digits = DigitKeys::default();
        let mut unknown = Vec::new();
        let run = &self.current_branch[..=self.step_number() as usize];
        for &node in run.iter().rev().take(MAX_DIGIT_REPLAY_STEPS) {
            if let Some(found) = known.get(&node) {
                digits.clone_from(found);
                break;
            }
            unknown.push(node);
        }
        for node in unknown.into_iter().rev() {
            let world = &self.state_at_node(node).world;
            digits.reassign(&self.node(node).message_queue, world, view);
            known.insert(node, digits.clone());
        }
        digits
    }

    /// Returns the messages and message delays spent up to the current state.
    pub fn costs(&self) -> &RunCosts {
        self.costs_cache
            .get_or_init(|| self.costs_at(self.current_node_id))
    }

    fn costs_at(&self, node: NodeId) -> RunCosts {
        let mut checkpoint = node;
        let mut costs = loop {
            match &self.node(checkpoint).costs_checkpoint {
                Some(costs) => break RunCosts::clone(costs),
                None => checkpoint = self.node(checkpoint).parent,
            }
        };
        for (_, step) in self.steps_between(checkpoint, node) {
            costs.observe(step);
        }
        costs
    }

    /// Returns the number of steps that led to the current state.
    pub fn step_number(&self) -> u32 {
        self.step_number_of(self.current_node_id)
    }

    /// Returns the number of steps that lead to `node`, which must be from this tree.
    pub fn step_number_of(&self, node: NodeId) -> u32 {
        self.node(node).step_number
    }

    /// Returns the step that led to the current state, or `None` in the initial state.
    pub fn last_step(&self) -> Option<&Step> {
        self.node(self.current_node_id).step.as_deref()
    }

    /// Returns the action of [`Self::last_step`].
    pub fn last_action(&self) -> Option<&Action> {
        self.node(self.current_node_id).action()
    }

    /// Returns the actions that led to the current state, in order.
    pub fn actions(&self) -> Vec<Action> {
        let steps = self.steps_between(ROOT, self.current_node_id);
        steps.map(|(_, step)| step.action.clone()).collect()
    }

    /// Returns the steps that led to the current state, newest first, each with its resulting node.
    pub fn past_steps_newest_first(&self) -> impl Iterator<Item = (NodeId, &Step)> {
        let ancestors =
            iter::successors(Some(self.current_node_id), |id| Some(self.node(*id).parent));
        ancestors.map_while(|id| Some((id, self.node(id).step.as_deref()?)))
    }

    /// Returns the steps from `from` to the current state, oldest first, each with its resulting
    /// node. Returns `None` if the current run doesn't pass through `from`.
    pub fn steps_since(&self, from: NodeId) -> Option<Vec<(NodeId, &Step)>> {
        if !self.has_reached_node(from) {
            return None;
        }
        Some(self.steps_between(from, self.current_node_id).collect())
    }

    /// Returns `true` if `node` is the current state or one of its ancestors.
    pub fn has_reached_node(&self, node: NodeId) -> bool {
        self.is_on_current_branch(node) && self.step_number_of(node) <= self.step_number()
    }

    /// Returns the votes so far that completed a quorum for a new command, newest first.
    pub fn quorum_completing_votes(&self) -> impl Iterator<Item = PValue> {
        let [chosen, ..] = self.marks.lists_in(0..=self.step_number());
        chosen.iter().rev().filter_map(|mark| match mark.kind {
            MarkKind::Chosen(pvalue) => Some(pvalue),
            _ => None,
        })
    }

    /// Returns the first step so far that differs from correct Paxos, with its resulting node.
    pub fn first_faulty_step(&self) -> Option<(NodeId, &Step)> {
        let run = &self.current_branch[..=self.step_number() as usize];
        let is_correct = |node: &NodeId| !self.state_at_node(*node).monitor.has_deviated();
        let node = *run.get(run.partition_point(is_correct))?;
        Some((node, self.node(node).step.as_deref()?))
    }
}

// The current branch, including the steps ahead.
impl RunTree {
    /// Returns the number of steps on the current branch, including those ahead.
    pub fn branch_length(&self) -> u32 {
        self.step_number_of(self.branch_end())
    }

    /// Returns the last node of the current branch.
    pub fn branch_end(&self) -> NodeId {
        self.current_branch.last().copied().unwrap_or(ROOT)
    }

    /// Returns how many times [`Self::forward`] can advance.
    pub fn steps_ahead(&self) -> u32 {
        self.branch_length() - self.step_number()
    }

    /// Returns step `number` of the current branch. The first step is number 1.
    pub fn step_at(&self, number: u32) -> Option<&Step> {
        let node = self.current_branch.get(number as usize)?;
        self.node(*node).step.as_deref()
    }

    /// Returns the action that leads to `node`, or `None` for the initial state.
    pub fn action_at_node(&self, node: NodeId) -> Option<&Action> {
        self.node(node).action()
    }

    /// Returns the virtual time of the step that leads to `node`, or `None` if it is untimed. Time
    /// starts at zero whenever timed mode is turned on.
    pub fn time_at_node(&self, node: NodeId) -> Option<Duration> {
        Some(self.node(node).clock.as_ref()?.now())
    }

    /// Returns the node that [`Self::forward`] would move to.
    pub fn redo_node(&self) -> Option<NodeId> {
        self.node(self.current_node_id).redo_child
    }

    /// Returns the action that [`Self::forward`] would redo.
    pub fn next_action(&self) -> Option<&Action> {
        self.node(self.redo_node()?).action()
    }

    /// Returns the marks of the current branch, in order, including those ahead.
    pub fn marks(&self) -> Vec<TimelineMark> {
        let mut marks = self.marks.lists_in(0..=self.branch_length()).concat();
        marks.sort_by_key(|mark| mark.step);
        marks
    }

    /// Returns the earliest mark of the highest [priority](MarkKind::priority) in `steps` of the
    /// current branch. Takes logarithmic time.
    pub fn most_important_mark_in(&self, steps: RangeInclusive<u32>) -> Option<&TimelineMark> {
        let lists = self.marks.lists_in(steps);
        lists.into_iter().rev().find_map(|marks| marks.first())
    }

    /// Returns `true` if chosen commands can't change, even in the steps ahead, which may inject
    /// a bug.
    pub fn are_chosen_commands_final(&self) -> bool {
        self.state_at_node(self.branch_end())
            .are_chosen_commands_final()
    }

    /// Returns the children of the current node, in creation order.
    pub fn children_of_current_node(&self) -> impl Iterator<Item = NodeId> + '_ {
        self.node(self.current_node_id).children.iter().copied()
    }
}

// Navigation.
impl RunTree {
    /// Moves one step back. Returns `false` in the initial state.
    pub fn back(&mut self) -> bool {
        if self.current_node_id == ROOT {
            return false;
        }
        self.jump(self.node(self.current_node_id).parent);
        true
    }

    /// Moves one step forward on the current branch. Returns `false` at its end.
    pub fn forward(&mut self) -> bool {
        let Some(next) = self.redo_node() else {
            return false;
        };
        self.jump(next);
        true
    }

    /// Moves to the initial state.
    pub fn jump_to_start(&mut self) {
        self.jump(ROOT);
    }

    /// Moves to the end of the current branch.
    pub fn jump_to_end(&mut self) {
        self.jump(self.branch_end());
    }

    /// Moves to the state after step `number` of the current branch, clamped to the branch's end.
    pub fn jump_to_step(&mut self, number: u32) {
        self.jump(self.ancestor_at_step(self.branch_end(), number));
    }

    /// Moves to `target`, switching the current branch if necessary. Ignores an unknown id.
    pub fn jump(&mut self, target: NodeId) {
        if target == self.current_node_id || target >= self.next_unused_node_id() {
            return;
        }
        if !self.is_on_current_branch(target) {
            self.switch_branch(target);
        }
        self.current_node_id = target;
        self.costs_cache.take();
    }

    /// Ends the current branch at the current state, so that [`Self::forward`] does nothing. The
    /// steps that were ahead remain in the tree.
    pub fn clear_redo(&mut self) {
        self.node_mut(self.current_node_id).redo_child = None;
        self.rebuild_branch_after(self.current_node_id);
    }

    /// Makes the current branch pass through `target`.
    fn switch_branch(&mut self, target: NodeId) {
        let mut node = target;
        while !self.is_on_current_branch(node) {
            let parent = self.node(node).parent;
            self.node_mut(parent).redo_child = Some(node);
            node = parent;
        }
        self.rebuild_branch_after(node);
    }

    /// Replaces the part of the current branch after `fork` by following the redo links.
    fn rebuild_branch_after(&mut self, fork: NodeId) {
        let fork_step = self.step_number_of(fork);
        self.current_branch.truncate(fork_step as usize + 1);
        self.marks.remove_after(fork_step);
        while let Some(next) = self.node(self.branch_end()).redo_child {
            self.current_branch.push(next);
            let node = &self.nodes[next.0];
            if let Some(step) = &node.step {
                self.marks.add_step(node.step_number, step);
            }
        }
    }
}

// Access to nodes, for this module.
impl RunTree {
    pub(super) fn node(&self, id: NodeId) -> &Node {
        &self.nodes[id.0]
    }

    pub(super) fn node_mut(&mut self, id: NodeId) -> &mut Node {
        &mut self.nodes[id.0]
    }

    pub(super) fn state_at_node(&self, node: NodeId) -> &State {
        match &self.node(node).step {
            Some(step) => &step.after,
            None => &self.start,
        }
    }

    /// Returns the id that the next new node will get.
    pub(super) fn next_unused_node_id(&self) -> NodeId {
        NodeId(self.nodes.len())
    }

    pub(super) fn is_on_current_branch(&self, node: NodeId) -> bool {
        self.current_branch.get(self.step_number_of(node) as usize) == Some(&node)
    }

    /// Returns the ancestor of `node` with step number `step`, or `node` if it is not that deep.
    pub(super) fn ancestor_at_step(&self, mut node: NodeId, step: u32) -> NodeId {
        while self.step_number_of(node) > step {
            if self.is_on_current_branch(node) {
                return self.current_branch[step as usize];
            }
            node = self.node(node).parent;
        }
        node
    }

    /// Returns the nodes after `from` up to and including its descendant `to`.
    pub(super) fn path_between(&self, from: NodeId, to: NodeId) -> Vec<NodeId> {
        let mut path = Vec::new();
        let mut node = to;
        while self.step_number_of(node) > self.step_number_of(from) {
            path.push(node);
            node = self.node(node).parent;
        }
        path.reverse();
        path
    }

    /// Returns the nodes of [`Self::path_between`], each with the step that led to it.
    pub(super) fn steps_between(
        &self,
        from: NodeId,
        to: NodeId,
    ) -> impl Iterator<Item = (NodeId, &Step)> {
        let path = self.path_between(from, to).into_iter();
        path.filter_map(|node| Some((node, self.node(node).step.as_deref()?)))
    }
}
