//! Picks the step that Space and autoplay take.
//!
//! If the run has recorded steps ahead, as it does after going back, the next of them is picked.
//! Otherwise the step comes from the clock (in timed mode) or from [`suggested_action`].
//!
//! The exception is an undone *change*: a crash, or anything else that the user did to the run. The
//! steps of one change form an *undo group*. Whoever undoes a crash doesn't want Space to repeat
//! it, so the run goes on as it would have without the crash.

use std::time::Duration;

use crate::engine::sim::{Action, CommandSubmissionMode};
use crate::engine::timeline::{NodeId, RunTree, next_timed_action, suggested_action};

/// The next step and its time, as [`Self::pick_next_step`] last picked them.
pub(super) struct Scheduler {
    submission_mode: CommandSubmissionMode,
    next_action: Option<Action>,
    due: Option<Duration>,
    /// Where in the run's tree the most recently undone change begins.
    undone_change: Option<NodeId>,
}

impl Scheduler {
    pub(super) const fn new(submission_mode: CommandSubmissionMode) -> Self {
        Self { submission_mode, next_action: None, due: None, undone_change: None }
    }

    /// Returns the action that Space or autoplay takes next.
    pub(super) const fn next_action(&self) -> Option<&Action> {
        self.next_action.as_ref()
    }

    /// Returns the virtual time of the next action. A time in the past means at once.
    pub(super) fn due_time(&self) -> Duration {
        self.due.unwrap_or_default()
    }

    /// Returns `true` if `action` repeats the recorded step after the current state of `run`.
    pub(super) fn is_recorded_step(&self, run: &RunTree, action: &Action) -> bool {
        self.next_recorded_node(run).and_then(|node| run.action_at_node(node)) == Some(action)
    }

    /// Undoes the last step, or the whole change that it belongs to.
    pub(super) fn undo(&mut self, run: &mut RunTree) {
        run.undo();
        if let Some(node) = run.redo_node()
            && run.is_in_undo_group(node)
        {
            self.undone_change = Some(node);
        }
    }

    /// Returns the first step of the change that was undone last, if it is on this branch.
    pub(super) fn start_of_undone_change(&self, run: &RunTree) -> Option<u32> {
        let node = self.undone_change?;
        let step = run.step_number_of(node);
        (run.node_at_step(step) == Some(node)).then_some(step)
    }

    /// Restores what [`Self::start_of_undone_change`] returned.
    pub(super) fn restore_undone_change(&mut self, run: &RunTree, step: Option<u32>) {
        self.undone_change = step.and_then(|step| run.node_at_step(step));
    }

    /// Picks the next step from the current state of `run`.
    pub(super) fn pick_next_step(&mut self, run: &RunTree) {
        (self.due, self.next_action) = if let Some(node) = self.next_recorded_node(run) {
            (run.time_at_node(node), run.action_at_node(node).cloned())
        } else if run.clock().is_some() {
            next_timed_action(run).unzip()
        } else {
            (None, suggested_action(run, self.submission_mode))
        };
    }

    /// Returns the node of the recorded step to repeat, bypassing an undone change.
    fn next_recorded_node(&self, run: &RunTree) -> Option<NodeId> {
        let next = run.redo_node()?;
        if Some(next) != self.undone_change {
            return Some(next);
        }
        run.children_of_current_node().filter(|node| !run.is_in_undo_group(*node)).last()
    }
}
