//! Timed mode in a run tree. Each node keeps its own clock, so going back restores it.

use std::sync::Arc;

use crate::sim::{Clock, InvalidTiming, TimingSettings};

use super::run_tree::RunTree;

impl RunTree {
    /// Enables timed mode or changes its settings, or disables it if `settings` is `None`. This
    /// affects new steps from the current state; recorded steps keep their timing.
    ///
    /// See [`Clock::new`] and [`Clock::with_settings`] for the effects.
    ///
    /// # Errors
    ///
    /// Returns [`InvalidTiming`] if a setting is out of range. The tree is then unchanged.
    pub fn set_timing(&mut self, settings: Option<TimingSettings>) -> Result<(), InvalidTiming> {
        let clock = match (settings, &self.nodes.current().clock) {
            (None, _) => None,
            (Some(settings), None) => Some(Arc::new(Clock::new(settings, self.world())?)),
            (Some(settings), Some(clock)) if settings == *clock.settings() => {
                Some(Arc::clone(clock))
            }
            (Some(settings), Some(clock)) => {
                Some(Arc::new(clock.with_settings(settings, self.world())?))
            }
        };
        self.nodes.current_mut().next_clock = clock;
        Ok(())
    }

    /// Returns the number of the first step so far that jumps past a step that was due earlier.
    pub fn first_step_that_skips_time(&self) -> Option<u32> {
        let mut path = self.path_after_step(0).into_iter();
        let late = path.find(|&id| {
            let (node, parent) = (&self.nodes[id], &self.nodes[self.nodes.parent(id)]);
            let (Some(step), Some(before)) = (&node.step, &parent.next_clock) else {
                return false;
            };
            let due = before.next_action(&step.before.world);
            due.is_some_and(|(due, _)| Some(due) < self.time_at_node(id))
        });
        late.map(|id| self.step_number_of(id))
    }

    /// Returns the clock of the current state, or `None` in untimed mode.
    pub fn clock(&self) -> Option<&Clock> {
        self.nodes.current().next_clock.as_deref()
    }
}
