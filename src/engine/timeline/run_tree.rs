//! Records the steps of a run and of its branches, and moves back and forth among them.
//!
//! A *node* here is a state in the tree, not a machine. In *timed mode*, each step also has a time
//! on a virtual [`Clock`].

use std::sync::Arc;
use std::time::Duration;

use indexmap::IndexMap;
use rustc_hash::FxBuildHasher;

use super::cursor_tree::{ROOT, Tree, TreeNodeId};
use super::digits::Digits;
use super::jump_targets::{JumpTarget, JumpTargetKind, jump_targets_of};
use super::message_queue::{InFlightMessage, MessageQueue};
use super::rows::LabelRows;
use crate::engine::narration::ViewOptions;
use crate::engine::protocol::PValue;
use crate::engine::sim::{
    Action, Clock, Envelope, History, InvalidTiming, Metered, NotEnabled, RunCosts, RunSize, Setup,
    SetupError, SizeMeter, State, Step, TimingSettings, World,
};
use crate::engine::syntax::{TimedLine, format_action};

/// Every this many steps, a node caches its [`RunCosts`], so that [`RunTree::costs`] doesn't have
/// to go through the whole run.
const COSTS_CHECKPOINT_INTERVAL: u32 = 32;

/// All runs that have been tried from one initial state, and the current position among them.
///
/// A *run* is a cluster's setup and the steps taken since, such as deliveries, timeouts and faults.
/// Each run is a path that starts at the root of the tree. The *current run* is the path to the
/// current state.
///
/// Going back and applying a different action starts a new *branch*, and the old steps stay in the
/// tree. The *current branch* is the current run plus the steps *ahead*, which are the steps that
/// [`Self::forward`] would redo. Moving along the current branch and looking up its steps take
/// constant time.
///
/// An *undo group* is a series of steps that [`Self::undo`] and [`Self::redo`] treat as one. It
/// holds one *change* that the user made to the run, such as a crash or the four deliveries of
/// `phase1 L0 A0 A1`.
///
/// # Examples
///
/// ```
/// use paxoscope::engine::sim::Setup;
/// use paxoscope::engine::timeline::RunTree;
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
    setup: Arc<Setup>,
    start: State,
    pub(super) nodes: Tree<Node>,
    meter: SizeMeter,
    /// The caption of each step that has one, in the order in which the captions were first
    /// written.
    pub(super) captions: IndexMap<TreeNodeId, String, FxBuildHasher>,
    /// The first step of the most recently undone change. It is remembered so that a
    /// [replay](super::annotations) can bypass that change. This field is cleared when the step is
    /// no longer ahead.
    pub(super) undone_change: Option<TreeNodeId>,
    /// A change of timing that no step has recorded yet, for example from [`Self::set_timing`]. It
    /// overrides the clock for new steps from one node.
    pub(super) pending_timing: Option<PendingTiming>,
    /// See [`Self::limit_digits_to`].
    view_for_digits: Option<Arc<ViewOptions>>,
    /// Counts the changes to the captions and to `pending_timing`. It is part of
    /// [`Self::revision`].
    pub(super) edit_count: u64,
}

/// The clock to use for a new step from `node`. If `clock` is `None`, that step is untimed.
#[derive(Clone, Debug)]
pub(super) struct PendingTiming {
    node: TreeNodeId,
    clock: Option<Arc<Clock>>,
}

impl RunTree {
    /// Creates a tree that contains only the initial state of `setup`.
    ///
    /// # Errors
    ///
    /// Returns a [`SetupError`] if `setup` doesn't describe a valid cluster.
    pub fn new(setup: Setup) -> Result<Self, SetupError> {
        let start = State::new(&setup)?;
        let root = Node::root(&start.world);
        Ok(Self::from_root(Arc::new(setup), start, root))
    }

    fn from_root(setup: Arc<Setup>, start: State, root: Node) -> Self {
        Self {
            setup,
            nodes: Tree::new(root),
            start,
            meter: SizeMeter::default(),
            captions: IndexMap::default(),
            undone_change: None,
            pending_timing: None,
            view_for_digits: None,
            edit_count: 0,
        }
    }

    /// Applies `action` to the current state and moves to the result.
    ///
    /// If `action` is the next step ahead, this works like [`Self::forward`], and the later steps
    /// stay ahead. Otherwise the new step becomes the end of the current branch, and the steps that
    /// were ahead remain in the tree as another branch. If the same step was taken from this state
    /// before, the tree reuses its node. In timed mode, a recorded step counts as the same only if
    /// its time and its timing settings match too.
    ///
    /// # Errors
    ///
    /// Returns [`NotEnabled`] if `action` is not enabled or the tree [is full](Self::is_full). The
    /// tree is then unchanged.
    pub fn apply(&mut self, action: Action) -> Result<(), NotEnabled> {
        self.apply_at_time(Duration::ZERO, action)
    }

    /// Like [`Self::apply`], but in timed mode the step happens at `time`. If that time has already
    /// passed, the step happens now.
    ///
    /// # Errors
    ///
    /// Returns [`NotEnabled`] if `action` is not enabled or the tree [is full](Self::is_full).
    pub fn apply_at_time(&mut self, time: Duration, action: Action) -> Result<(), NotEnabled> {
        if self.move_to_existing_child(time, &action) {
            return self.meter.spend(self.nodes.current().size());
        }
        self.meter.check_room()?;
        let step = self.state().step(action)?;
        self.push_step(time, Arc::new(step));
        Ok(())
    }

    /// Returns `true` if the tree has reached its size limit and accepts no new steps.
    pub fn is_full(&self) -> bool {
        self.meter.check_room().is_err()
    }

    /// Returns `true` if the tree has used up four fifths of any part of its size limit.
    #[doc(hidden)]
    pub fn is_nearly_full(&self) -> bool {
        self.meter.size().first_reached(RunSize::MAX_PER_RUN.percent(80)).is_some()
    }

    /// Returns a number that grows with every change to the tree, or to the position in it.
    pub(crate) fn revision(&self) -> u64 {
        self.nodes.revision() + self.edit_count
    }

    /// Like [`Self::revision`], but moving through the recorded steps doesn't count.
    pub(crate) fn content_revision(&self) -> u64 {
        self.step_count_in_all_branches() as u64 + self.edit_count
    }

    /// Returns the number of steps in all branches.
    pub fn step_count_in_all_branches(&self) -> usize {
        self.nodes.node_count() - 1
    }

    /// Extends this run with the steps of the current run of `other`, up to step number `until`.
    /// The steps are shared instead of being recomputed. Both runs must be identical up to this
    /// tree's current step.
    pub(crate) fn copy_steps_from(&mut self, other: &Self, until: u32) {
        let end = other.nodes.ancestor_at(other.current_node_id(), until);
        for node in other.nodes.path_deeper_than(self.step_number(), end) {
            if let Some(step) = &other.nodes[node].step
                && !self.move_to_existing_child(Duration::ZERO, &step.action)
            {
                self.push_step(Duration::ZERO, Arc::clone(step));
            }
        }
    }

    /// Returns a new tree that has only the current run: no steps ahead, no other branches and no
    /// captions. Its [clock](Self::clock) is the same.
    #[must_use]
    pub fn with_only_current_run(&self) -> Self {
        let mut run =
            Self::from_root(Arc::clone(&self.setup), self.start.clone(), self.nodes[ROOT].clone());
        for node in self.path_after_step(0) {
            run.push_node(self.nodes[node].clone());
        }
        let clock = self.shared_clock().cloned();
        run.pending_timing = Some(PendingTiming { node: run.current_node_id(), clock });
        run
    }

    /// If the tree already has a step from the current state with this `action`, this `time` and
    /// the current timing settings, moves to that step and returns `true`.
    fn move_to_existing_child(&mut self, time: Duration, action: &Action) -> bool {
        let time = self.clock().map(|clock| clock.effective_step_time(time));
        let is_same = |&child: &TreeNodeId| {
            self.action_at_node(child) == Some(action)
                && self.has_current_timing(child)
                && self.time_at_node(child) == time
        };
        let Some(child) = self.children_of_current_node().find(is_same) else {
            return false;
        };
        let is_ahead = self.redo_node() == Some(child);
        self.jump(child);
        if !is_ahead {
            self.nodes.clear_redo();
        }
        true
    }

    fn push_step(&mut self, time: Duration, step: Arc<Step>) {
        let number = self.step_number() + 1;
        let (clock, view) = (self.shared_clock().cloned(), self.view_for_digits.as_deref());
        let child = self.nodes.current().new_child(number, time, step, clock, view);
        self.push_node(child);
        if number.is_multiple_of(COSTS_CHECKPOINT_INTERVAL) {
            self.nodes.current_mut().costs_checkpoint = Some(Arc::new(self.costs()));
        }
    }

    /// Adds `child` after the current state, counts it toward the size limit, and moves to it.
    fn push_node(&mut self, child: Node) {
        self.meter.add_step(child.size());
        let child = self.nodes.push_child(child);
        self.jump(child);
    }

    /// Returns the setup that all runs in the tree start from.
    pub fn setup(&self) -> &Setup {
        &self.setup
    }

    /// Returns the id of the current state.
    pub fn current_node_id(&self) -> TreeNodeId {
        self.nodes.cursor()
    }

    /// Returns the current state.
    pub fn state(&self) -> &State {
        self.state_at_node(self.current_node_id())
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
    pub fn messages_in_flight(&self) -> impl DoubleEndedIterator<Item = InFlightMessage<'_>> {
        self.nodes.current().message_queue.oldest_first()
    }

    /// Returns the digits, 1 to 9, that the user can press to deliver messages in flight.
    #[doc(hidden)]
    pub fn digits(&self) -> &Digits {
        &self.nodes.current().message_queue.digits
    }

    /// Returns the row on screen of each message that has a [digit](Self::digits).
    pub(crate) fn label_rows(&self) -> &LabelRows {
        &self.nodes.current().message_queue.rows
    }

    /// Gives new [digits](Self::digits), starting at 1, to the deliverable messages that satisfy
    /// `is_shown`. New steps from this state inherit the new digits.
    pub(crate) fn reassign_digits(&mut self, is_shown: impl Fn(&Envelope) -> bool) {
        let mut queue = self.nodes.current().message_queue.clone();
        queue.reassign_digits(self.world(), is_shown);
        self.nodes.current_mut().message_queue = queue;
    }

    /// Gives an unused [digit](Self::digits) to each deliverable message that should have one but
    /// doesn't. The other messages keep their digits.
    pub(crate) fn assign_free_digits(&mut self) {
        let mut queue = self.nodes.current().message_queue.clone();
        queue.assign_free_digits(self.world());
        self.nodes.current_mut().message_queue = queue;
    }

    /// From the next step on, gives digits only to the messages that `view` shows. `None` removes
    /// this limit. Without the limit, a hidden message could take over the digit of a visible one.
    pub(crate) fn limit_digits_to(&mut self, view: Option<&ViewOptions>) {
        self.view_for_digits = view.cloned().map(Arc::new);
    }

    /// Returns what the run has cost so far, in messages and in message delays.
    pub fn costs(&self) -> RunCosts {
        let checkpoint = self.nodes.ancestors(self.current_node_id()).find_map(|node| {
            let costs = self.nodes[node].costs_checkpoint.as_deref()?;
            Some((self.step_number_of(node), costs.clone()))
        });
        let (step_number, mut costs) = checkpoint.unwrap_or_default();
        for step in self.steps_after_step_number(step_number) {
            costs.observe(step);
        }
        costs
    }

    /// Returns the number of steps that led to the current state.
    pub fn step_number(&self) -> u32 {
        self.step_number_of(self.current_node_id())
    }

    /// Returns the number of steps that lead to `node`, which must be from this tree.
    pub fn step_number_of(&self, node: TreeNodeId) -> u32 {
        self.nodes.depth(node)
    }

    /// Returns the step that led to the current state, or `None` in the initial state.
    pub fn last_step(&self) -> Option<&Step> {
        self.nodes.current().step.as_deref()
    }

    /// Returns the action of [`Self::last_step`].
    pub fn last_action(&self) -> Option<&Action> {
        self.nodes.current().action()
    }

    /// Returns the actions that led to the current state, in order.
    pub fn actions(&self) -> Vec<Action> {
        self.steps_after_step_number(0).map(|step| step.action.clone()).collect()
    }

    /// Returns the steps that led to the current state, newest first, each with its resulting node.
    pub fn past_steps_newest_first(&self) -> impl Iterator<Item = (TreeNodeId, &Step)> {
        self.nodes
            .ancestors(self.current_node_id())
            .map_while(|id| Some((id, self.nodes[id].step.as_deref()?)))
    }

    /// Returns the steps from `from` to the current state, oldest first. Returns `None` if the
    /// current run doesn't pass through `from`.
    pub fn steps_since_node(&self, from: TreeNodeId) -> Option<Vec<&Step>> {
        let step = self.step_number_of(from);
        let is_reached = self.nodes.is_on_current_branch(from) && step <= self.step_number();
        is_reached.then(|| self.steps_after_step_number(step).collect())
    }

    /// Returns the steps from the initial state to `node`, which must be from this tree.
    pub fn steps_to_node(&self, node: TreeNodeId) -> Vec<&Step> {
        self.nodes
            .path_deeper_than(0, node)
            .into_iter()
            .filter_map(|node| self.nodes[node].step.as_deref())
            .collect()
    }

    fn steps_after_step_number(&self, step: u32) -> impl Iterator<Item = &Step> {
        self.path_after_step(step).into_iter().filter_map(|node| self.nodes[node].step.as_deref())
    }

    /// Returns the nodes after step number `step`, up to the current one.
    pub(super) fn path_after_step(&self, step: u32) -> Vec<TreeNodeId> {
        self.nodes.path_deeper_than(step, self.current_node_id())
    }

    /// Returns the vote that completed the quorum for each chosen slot and command, newest first.
    pub fn quorum_completing_votes(&self) -> impl Iterator<Item = PValue> {
        self.nodes.current().jump_targets.iter().rev().filter_map(|target| match target.kind {
            JumpTargetKind::Chosen(pvalue) => Some(pvalue),
            _ => None,
        })
    }

    /// Returns the number of steps on the current branch, including those ahead.
    pub fn length_including_steps_ahead(&self) -> u32 {
        self.step_number_of(self.branch_end())
    }

    /// Returns the last node of the current branch.
    pub fn branch_end(&self) -> TreeNodeId {
        self.nodes.current_branch().last().copied().unwrap_or(ROOT)
    }

    /// Returns how many times [`Self::forward`] can advance.
    pub fn steps_ahead(&self) -> u32 {
        self.length_including_steps_ahead() - self.step_number()
    }

    /// Returns step `number` of the current branch. The first step is number 1.
    pub fn step_at(&self, number: u32) -> Option<&Step> {
        self.nodes[self.node_at_step(number)?].step.as_deref()
    }

    /// Returns the node after `step` steps of the current branch, if the branch is that long.
    pub fn node_at_step(&self, step: u32) -> Option<TreeNodeId> {
        self.nodes.current_branch().get(step as usize).copied()
    }

    /// Returns the virtual time of step `number` of the current branch, or `None` if it is untimed.
    pub fn time_of_step(&self, number: u32) -> Option<Duration> {
        self.time_at_node(self.node_at_step(number)?)
    }

    /// Returns the action that leads to `node`, or `None` for the initial state.
    pub fn action_at_node(&self, node: TreeNodeId) -> Option<&Action> {
        self.nodes[node].action()
    }

    /// Returns the virtual time of the step that leads to `node`, or `None` if that step is
    /// untimed. If timed mode is turned on after an untimed step, the clock starts at zero.
    pub fn time_at_node(&self, node: TreeNodeId) -> Option<Duration> {
        Some(self.nodes[node].clock_after_step.as_ref()?.now())
    }

    /// Returns the node that [`Self::forward`] would move to.
    pub(crate) fn redo_node(&self) -> Option<TreeNodeId> {
        self.nodes.redo_child(self.current_node_id())
    }

    /// Returns the action that [`Self::forward`] would redo.
    pub fn next_action(&self) -> Option<&Action> {
        self.nodes[self.redo_node()?].action()
    }

    /// Returns the notable events of the current branch, such as elections and crashes, in order.
    /// This includes the steps ahead.
    #[doc(hidden)]
    pub fn jump_targets(&self) -> Vec<JumpTarget> {
        self.nodes[self.branch_end()].jump_targets.iter().copied().collect()
    }

    /// Returns the children of the current node, in creation order.
    pub fn children_of_current_node(&self) -> impl Iterator<Item = TreeNodeId> + '_ {
        self.nodes.children(self.current_node_id()).iter().copied()
    }

    /// Moves one step back. Returns `false` in the initial state.
    pub fn back(&mut self) -> bool {
        if self.current_node_id() == ROOT {
            return false;
        }
        self.jump(self.nodes.parent(self.current_node_id()));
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

    /// Moves to the end of the current branch.
    pub fn jump_to_end(&mut self) {
        self.jump(self.branch_end());
    }

    /// Moves to the state after step `number` of the current branch, clamped to the branch's end.
    pub fn jump_to_step(&mut self, number: u32) {
        self.jump(self.node_at_step(number).unwrap_or_else(|| self.branch_end()));
    }

    /// Moves to `target`, switching the current branch if necessary. Ignores an unknown id.
    pub fn jump(&mut self, target: TreeNodeId) {
        self.nodes.jump(target);
        let (current, end) = (self.current_node_id(), self.branch_end());
        // If the user has undone a change such as a crash, the next step continues without it.
        // Forget the undone change once the user redoes it or moves to another branch.
        self.undone_change.take_if(|&mut node| !self.nodes.is_ahead_of_cursor(node));
        // Suppose that the user turns on timed mode at step 5, and then jumps elsewhere before
        // taking a step. Discard that change, because the recorded steps have their own timing. But
        // keep it if step 5 is the end of the branch, because it still applies to the next new
        // step.
        self.pending_timing.take_if(|timing| timing.node != current && timing.node != end);
    }

    /// Ends the current branch at the current state, so that [`Self::forward`] does nothing. The
    /// steps that were ahead remain in the tree, and the [clock](Self::clock) stays as it is.
    pub fn clear_redo(&mut self) {
        let clock = self.shared_clock().cloned();
        self.nodes.clear_redo();
        self.undone_change = None;
        self.pending_timing = Some(PendingTiming { node: self.current_node_id(), clock });
    }

    fn state_at_node(&self, node: TreeNodeId) -> &State {
        match &self.nodes[node].step {
            Some(step) => &step.after,
            None => &self.start,
        }
    }
}

impl Metered for RunTree {
    fn meter_mut(&mut self) -> &mut SizeMeter {
        &mut self.meter
    }
}

/// The position of a step in its undo group. A change by the user forms a group, even if the change
/// is a single step such as a crash. Ordinary steps are `Ungrouped`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum UndoGroupPosition {
    Ungrouped,
    First,
    Continuation,
}

/// A state in the tree. It holds the step that led there, and data derived from the run so far.
#[derive(Clone, Debug)]
pub(super) struct Node {
    /// `None` for the root.
    pub(super) step: Option<Arc<Step>>,
    /// The step's line in a saved run, such as `deliver L0>A1 p1a(0.0)`. The line is cached because
    /// formatting it may require a scan of all messages from the same sender to the same receiver.
    /// That is too slow to repeat on every save.
    pub(super) line: Arc<str>,
    pub(super) undo_position: UndoGroupPosition,
    /// The notable events since the root.
    jump_targets: imbl::Vector<JumpTarget>,
    /// The costs since the root. Only some nodes store them, to save memory.
    costs_checkpoint: Option<Arc<RunCosts>>,
    /// The clock that the step was taken with. This is the parent's `clock_after_step`, unless the
    /// timing was changed just before this step.
    clock_before_step: Option<Arc<Clock>>,
    /// `None` if the step is untimed.
    pub(super) clock_after_step: Option<Arc<Clock>>,
    pub(super) message_queue: MessageQueue,
}

impl Node {
    pub(super) fn root(world: &World) -> Self {
        Self {
            step: None,
            line: Arc::default(),
            undo_position: UndoGroupPosition::Ungrouped,
            jump_targets: imbl::Vector::new(),
            costs_checkpoint: Some(Arc::new(RunCosts::new(world))),
            clock_before_step: None,
            clock_after_step: None,
            message_queue: MessageQueue::new(world),
        }
    }

    /// Creates the child for `step`, which happens at `time` and is step `number` of its run.
    fn new_child(
        &self,
        number: u32,
        time: Duration,
        step: Arc<Step>,
        clock_before_step: Option<Arc<Clock>>,
        view_for_digits: Option<&ViewOptions>,
    ) -> Self {
        let is_shown =
            |envelope: &Envelope| view_for_digits.is_none_or(|view| view.shows_message(envelope));
        let mut line = format_action(&step.action, &step.before.world);
        let mut clock = clock_before_step.clone();
        if let Some(clock) = clock.as_mut().map(Arc::make_mut) {
            clock.observe(time, &step.action, &step.events, &step.after.world);
            line = self.timed_line_of_child(clock, line).to_string();
        }
        let mut jump_targets = self.jump_targets.clone();
        jump_targets.extend(jump_targets_of(number, &step));
        Self {
            line: line.into(),
            undo_position: UndoGroupPosition::Ungrouped,
            jump_targets,
            costs_checkpoint: None,
            clock_before_step,
            message_queue: self.message_queue.after_step(number, &step, is_shown),
            clock_after_step: clock,
            step: Some(step),
        }
    }

    /// Prefixes `action_text` with the time on `clock` and the settings that have changed. The
    /// first timed step lists every setting, so that a saved run doesn't depend on the defaults.
    fn timed_line_of_child(&self, clock: &Clock, action_text: String) -> TimedLine {
        let settings = match &self.clock_after_step {
            Some(earlier) => clock.settings().changes_since(earlier.settings()),
            None => clock.settings().all().to_vec(),
        };
        TimedLine { time: clock.now(), settings, actions: action_text }
    }

    /// Returns the size of the step that leads to this node.
    fn size(&self) -> RunSize {
        let of_step = |step: &Step| RunSize::of_step(&step.events, &step.after.world);
        let size = self.step.as_deref().map(of_step).unwrap_or_default();
        RunSize { saved_bytes: self.line.len(), ..size }
    }

    pub(super) fn action(&self) -> Option<&Action> {
        self.step.as_ref().map(|step| &step.action)
    }
}

// Timed mode in a run tree. Each node keeps its own clock, so going back restores it.
impl RunTree {
    /// Enables timed mode or changes its settings, or disables it if `settings` is `None`.
    ///
    /// The new settings apply to new steps from the current state. Recorded steps keep their
    /// timing. If there are steps ahead, the new settings therefore last only if a new step is
    /// taken from this state. Moving to another state first discards them.
    ///
    /// See [`Clock::new`] and [`Clock::with_settings`] for the effects.
    ///
    /// # Errors
    ///
    /// Returns [`InvalidTiming`] if a setting is out of range. The tree is then unchanged.
    pub fn set_timing(&mut self, settings: Option<TimingSettings>) -> Result<(), InvalidTiming> {
        if settings.as_ref() == self.clock().map(Clock::settings) {
            return Ok(());
        }
        let clock = match (settings, &self.nodes.current().clock_after_step) {
            (None, _) => None,
            (Some(settings), None) => Some(Arc::new(Clock::new(settings, self.world())?)),
            (Some(settings), Some(clock)) if settings == *clock.settings() => {
                Some(Arc::clone(clock))
            }
            (Some(settings), Some(clock)) => {
                Some(Arc::new(clock.with_settings(settings, self.world())?))
            }
        };
        self.pending_timing = Some(PendingTiming { node: self.current_node_id(), clock });
        self.edit_count += 1;
        Ok(())
    }

    /// Returns the number of the first step that moved the clock past a scheduled action. An
    /// example is a crash at 90 ms while a delivery was still due at 50 ms.
    #[doc(hidden)]
    pub fn first_step_that_skips_time(&self) -> Option<u32> {
        let late_node = self.path_after_step(0).into_iter().find(|&id| {
            let node = &self.nodes[id];
            let (Some(step), Some(clock)) = (&node.step, &node.clock_before_step) else {
                return false;
            };
            let due = clock.next_action(&step.before.world);
            due.is_some_and(|(due, _)| Some(due) < self.time_at_node(id))
        });
        late_node.map(|id| self.step_number_of(id))
    }

    /// Returns `true` if timed mode is on, or if any step of the current branch is timed.
    pub(crate) fn is_timed_anywhere(&self) -> bool {
        let is_timed = |&node: &TreeNodeId| self.time_at_node(node).is_some();
        self.clock().is_some() || self.nodes.current_branch().iter().any(is_timed)
    }

    /// Returns the clock of the current state, or `None` in untimed mode.
    pub fn clock(&self) -> Option<&Clock> {
        self.shared_clock().map(Arc::as_ref)
    }

    fn shared_clock(&self) -> Option<&Arc<Clock>> {
        match (&self.pending_timing, self.redo_node()) {
            (Some(timing), _) if timing.node == self.current_node_id() => timing.clock.as_ref(),
            (_, Some(next)) => self.nodes[next].clock_before_step.as_ref(),
            (_, None) => self.nodes.current().clock_after_step.as_ref(),
        }
    }

    /// Returns `true` if the step that leads to `node` was taken with the current timing settings.
    /// An untimed step matches if timed mode is now off.
    pub(super) fn has_current_timing(&self, node: TreeNodeId) -> bool {
        let clock = self.nodes[node].clock_before_step.as_deref();
        clock.map(Clock::settings) == self.clock().map(Clock::settings)
    }
}
