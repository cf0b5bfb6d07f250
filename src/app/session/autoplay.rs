//! Autoplay: free play that takes its steps by itself.

use std::fmt;
use std::time::Duration;

use super::FreePlay;
use crate::app::InputError;
use crate::app::key::CycleDirection;
use crate::scene::StatusLineTopic;

/// The time between two steps at normal speed, outside timed mode.
const STEP_INTERVAL: Duration = Duration::from_secs(1);
/// Bounds the work of one tick, so that keys are answered even if autoplay falls behind.
const MAX_STEPS_PER_TICK: usize = 200;

impl FreePlay {
    /// Returns the title, with `speed` while the run plays and a note while the clock is on.
    pub(super) fn title_with_status(&self, speed: AutoplaySpeed) -> String {
        let mode = if self.is_timed() { " (timed mode)" } else { "" };
        if self.is_playing {
            format!("▸ {speed} {}{mode}", self.title)
        } else {
            format!("{}{mode}", self.title)
        }
    }

    /// Lets `elapsed` pass, and takes the autoplay steps that are due. Autoplay pauses at a caption
    /// and at a violation.
    pub(super) fn tick(&mut self, elapsed: Duration) -> Result<(), InputError> {
        if !self.is_playing {
            return Ok(());
        }
        self.waited += elapsed;
        for _ in 0..MAX_STEPS_PER_TICK {
            let Some(overdue) = self.waited.checked_sub(self.time_between_steps()) else {
                return Ok(());
            };
            let result = self.take_next_step();
            if result.is_err() || self.run.caption().is_some() || self.shows_new_violation() {
                self.is_playing = false;
                return result;
            }
            self.waited = overdue;
        }
        self.waited = Duration::ZERO;
        Ok(())
    }

    /// Returns `true` if the last step violated an invariant that the view mentions.
    fn shows_new_violation(&self) -> bool {
        let violations = self.run.state().monitor.new_violations();
        !violations.is_empty() && self.narration_on(StatusLineTopic::Violation).is_some()
    }

    /// Returns the virtual time, including what has passed since the last step.
    pub(super) fn virtual_time(&self) -> Option<Duration> {
        let last_step = self.run.clock()?.now();
        Some(last_step + self.waited.min(self.time_between_steps()))
    }

    /// Returns the time from the last step to the next one, at normal speed.
    fn time_between_steps(&self) -> Duration {
        match self.run.clock() {
            Some(clock) => self.scheduler.due_time().saturating_sub(clock.now()),
            None => STEP_INTERVAL,
        }
    }
}

/// An autoplay speed: a power of two from 1/8 to 16.
#[derive(Clone, Copy, Default)]
pub(in crate::app) struct AutoplaySpeed {
    exponent: i32,
}

impl AutoplaySpeed {
    /// Doubles or halves the speed, within its limits.
    pub(in crate::app) fn step(&mut self, direction: CycleDirection) {
        self.exponent = (self.exponent + i32::from(direction.sign())).clamp(-3, 4);
    }

    /// Returns the time at normal speed that passes during `elapsed`.
    pub(super) fn scale(self, elapsed: Duration) -> Duration {
        elapsed.mul_f64(2_f64.powi(self.exponent))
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
