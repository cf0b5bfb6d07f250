//! Picks the step that Space and autoplay take.
//!
//! If the run has a [recorded step to replay](RunTree::node_to_replay), as it does after going
//! back, that step is picked. Otherwise the step comes from the clock (in timed mode) or from
//! [`suggested_action`].

use std::time::Duration;

use crate::engine::sim::{Action, CommandSubmissionMode};
use crate::engine::timeline::{RunTree, next_timed_action, suggested_action};

/// The next step and its time, as [`Self::pick_next_step`] last picked them.
#[derive(Clone)]
pub(super) struct Scheduler {
    submission_mode: CommandSubmissionMode,
    next_action: Option<Action>,
    due: Option<Duration>,
}

impl Scheduler {
    pub(super) const fn new(submission_mode: CommandSubmissionMode) -> Self {
        Self { submission_mode, next_action: None, due: None }
    }

    /// Returns the action that Space or autoplay takes next.
    pub(super) const fn next_action(&self) -> Option<&Action> {
        self.next_action.as_ref()
    }

    /// Returns the virtual time of the next action. A time in the past means at once.
    pub(super) fn due_time(&self) -> Duration {
        self.due.unwrap_or_default()
    }

    /// Picks the next step from the current state of `run`.
    pub(super) fn pick_next_step(&mut self, run: &RunTree) {
        (self.due, self.next_action) = if let Some(node) = run.node_to_replay() {
            (run.time_at_node(node), run.action_at_node(node).cloned())
        } else if run.clock().is_some() {
            next_timed_action(run).unzip()
        } else {
            (None, suggested_action(run, self.submission_mode))
        };
    }
}
