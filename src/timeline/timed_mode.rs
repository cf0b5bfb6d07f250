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

    /// Returns the clock of the current state, or `None` in untimed mode.
    pub fn clock(&self) -> Option<&Clock> {
        self.nodes.current().next_clock.as_deref()
    }
}
