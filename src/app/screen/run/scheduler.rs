//! What a run does by itself: which action comes next, and when autoplay takes it.

use std::collections::VecDeque;
use std::fmt;
use std::time::Duration;

use crate::sim::Action;
use crate::timeline::{NodeId, RunTree};

/// The time between two steps at normal speed, outside timed mode.
const STEP_INTERVAL: Duration = Duration::from_secs(1);

/// Chooses the action that Space or autoplay takes next, unless the user selects another.
#[derive(Default)]
pub(super) struct Scheduler {
    /// The time that autoplay has spent in the current state, multiplied by its speed.
    pub(super) waited: Duration,
    /// The planned action, followed by the rest of a preemption if it is part of one.
    planned: VecDeque<Action>,
    /// The virtual time of the planned action. A time in the past means at once.
    due: Duration,
    /// The first node of the undo group that was undone last.
    undone_group: Option<NodeId>,
}

impl Scheduler {
    /// Plans and returns the step after the current state of `run`. It is the first of `queued`, or
    /// else the recorded step, or else the clock's choice in timed mode and `untimed_action`
    /// outside it.
    pub(super) fn plan(
        &mut self,
        run: &RunTree,
        mut queued: VecDeque<Action>,
        untimed_action: impl FnOnce() -> Option<Action>,
    ) -> Option<Action> {
        let (due, action) = if let Some(action) = queued.pop_front() {
            (None, Some(action))
        } else if let Some(node) = self.recorded_step(run) {
            (run.time_at_node(node), run.action_at_node(node).cloned())
        } else if run.clock().is_some() {
            run.next_timed_action().unzip()
        } else {
            (None, untimed_action())
        };
        self.planned = action.iter().cloned().chain(queued).collect();
        self.due = due.unwrap_or_default();
        self.waited = Duration::ZERO;
        action
    }

    /// Returns the virtual time at which to apply `action`, and the actions that stay queued after
    /// it. An action other than the planned one happens now, and cancels the rest.
    pub(super) fn time_and_queue_for(
        &self,
        action: &Action,
        run: &RunTree,
    ) -> (Option<Duration>, VecDeque<Action>) {
        let mut queued = self.planned.clone();
        if queued.pop_front().as_ref() == Some(action) {
            return (Some(self.due), queued);
        }
        (self.virtual_time(run), VecDeque::new())
    }

    /// Undoes the last step or group. A group is the user's intervention, so the run will continue
    /// as it would have without it.
    pub(super) fn undo(&mut self, run: &mut RunTree) {
        run.undo();
        let group = run.redo_node().filter(|node| run.is_in_undo_group(*node));
        self.undone_group = group.or(self.undone_group);
    }

    /// Returns how long the next step is overdue, or `None` if it isn't due yet.
    pub(super) fn next_step_overdue_by(&self, run: &RunTree) -> Option<Duration> {
        self.waited.checked_sub(self.time_to_next_step(run))
    }

    /// Returns the virtual time, including what has passed since the last step.
    pub(super) fn virtual_time(&self, run: &RunTree) -> Option<Duration> {
        Some(run.clock()?.now() + self.waited.min(self.time_to_next_step(run)))
    }

    fn time_to_next_step(&self, run: &RunTree) -> Duration {
        run.clock()
            .map_or(STEP_INTERVAL, |clock| self.due.saturating_sub(clock.now()))
    }

    /// Returns the node of the recorded step to repeat.
    fn recorded_step(&self, run: &RunTree) -> Option<NodeId> {
        let next = run.redo_node()?;
        if Some(next) != self.undone_group {
            return Some(next);
        }
        let children = run.children_of_current_node();
        children.filter(|node| !run.is_in_undo_group(*node)).last()
    }
}

/// An autoplay speed: a power of two from 1/8 to 16.
#[derive(Clone, Copy, Default)]
pub(super) struct AutoplaySpeed {
    exponent: i32,
}

impl AutoplaySpeed {
    pub(super) fn doubled(self) -> Self {
        let exponent = (self.exponent + 1).min(4);
        Self { exponent }
    }

    pub(super) fn halved(self) -> Self {
        let exponent = (self.exponent - 1).max(-3);
        Self { exponent }
    }

    pub(super) fn factor(self) -> f64 {
        2_f64.powi(self.exponent)
    }
}

impl fmt::Display for AutoplaySpeed {
    /// Writes the speed, such as `2×` or `1/4×`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let factor = 1 << self.exponent.abs();
        if self.exponent < 0 {
            write!(f, "1/{factor}×")
        } else {
            write!(f, "{factor}×")
        }
    }
}
