//! What a run does by itself: which action comes next, and when autoplay takes it.

use std::collections::VecDeque;
use std::fmt;
use std::time::Duration;

use crate::sim::Action;
use crate::timeline::{NodeId, RunTree};

/// The time between two steps at normal speed, outside timed mode.
const STEP_INTERVAL: Duration = Duration::from_secs(1);

/// The state of autoplay, and the actions that are queued for it or for Space.
#[derive(Default)]
pub(super) struct Playback {
    pub(super) is_playing: bool,
    pub(super) speed: AutoplaySpeed,
    /// The remaining actions of a preemption. Any other action cancels them.
    pub(super) queued: VecDeque<Action>,
    /// The first node of the undo group that was undone last.
    undone_group: Option<NodeId>,
    /// The time since the last step, multiplied by the speed.
    waited: Duration,
}

impl Playback {
    /// Returns the action that is queued, recorded or scheduled by the clock, in that order.
    pub(super) fn scheduled_action(&self, run: &RunTree) -> Option<Action> {
        let known = self
            .queued
            .front()
            .or_else(|| run.action_at_node(self.recorded_step(run)?));
        known
            .cloned()
            .or_else(|| run.next_timed_action().map(|(_, action)| action))
    }

    /// Undoes the last step or group. A group is the user's intervention, so the run will continue
    /// as it would have without it.
    pub(super) fn undo(&mut self, run: &mut RunTree) {
        run.undo();
        let group = run.redo_node().filter(|node| run.is_in_undo_group(*node));
        self.undone_group = group.or(self.undone_group);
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

    /// Lets `elapsed` real time pass.
    pub(super) fn advance_step_timer(&mut self, elapsed: Duration) {
        self.waited += elapsed.mul_f64(self.speed.factor());
    }

    /// Starts waiting for the next step, of which `head_start` has already passed.
    pub(super) const fn reset_step_timer(&mut self, head_start: Duration) {
        self.waited = head_start;
    }

    pub(super) const fn stop(&mut self) {
        self.is_playing = false;
        self.waited = Duration::ZERO;
    }

    /// Returns how long the next step of `run` is overdue, or `None` if it isn't due yet.
    pub(super) fn next_step_overdue_by(&self, run: &RunTree) -> Option<Duration> {
        self.waited.checked_sub(self.time_to_next_step(run))
    }

    /// Returns the virtual time, including what has passed since the last step.
    pub(super) fn virtual_time(&self, run: &RunTree) -> Option<Duration> {
        Some(run.clock()?.now() + self.waited.min(self.time_to_next_step(run)))
    }

    fn time_to_next_step(&self, run: &RunTree) -> Duration {
        let Some(clock) = run.clock() else {
            return STEP_INTERVAL;
        };
        let due = match self.recorded_step(run) {
            _ if !self.queued.is_empty() => None,
            Some(node) => run.time_at_node(node),
            None => run.next_timed_action().map(|(time, _)| time),
        };
        due.unwrap_or_default().saturating_sub(clock.now())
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

    fn factor(self) -> f64 {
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
