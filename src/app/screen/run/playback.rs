//! Running by itself: autoplay and timed mode.

use std::time::Duration;

use crate::app::{AppEvent, InputError, UpdateResult};
use crate::sim::TimingSettings;

use super::autoplay::Autoplay;
use super::task::TaskAttempt;
use super::{RunMode, RunScreen};

/// Bounds the work of one autoplay tick, so that keys are answered even if it falls behind.
const MAX_STEPS_PER_TICK: usize = 200;

impl RunScreen {
    /// Returns `true` if the screen changes without a key press.
    pub(in crate::app) fn is_busy(&self) -> bool {
        self.autoplay.is_playing || self.attempt().is_some_and(TaskAttempt::is_searching)
    }

    /// Lets `elapsed` pass: continues a task's search, and takes the autoplay steps that are due.
    pub(in crate::app) fn tick(&mut self, elapsed: Duration) -> UpdateResult {
        if let RunMode::Task(attempt) = &mut self.mode {
            attempt.advance_search(&self.run);
        }
        if !self.autoplay.is_playing {
            return Ok(None);
        }
        self.autoplay.advance(elapsed);
        for _ in 0..MAX_STEPS_PER_TICK {
            let Some(left) = self.autoplay.waited.checked_sub(self.time_to_next_step()) else {
                return Ok(None);
            };
            let Some(action) = self.next_action.clone() else {
                self.autoplay.is_playing = false;
                break;
            };
            let result = self.take(&action);
            self.autoplay.waited = left;
            if result.is_err() || self.shows_new_violation() {
                self.autoplay.is_playing = false;
                self.autoplay.waited = Duration::ZERO;
                return result;
            }
        }
        self.autoplay.waited = Duration::ZERO;
        Ok(None)
    }

    /// A restricted view doesn't mention every invariant, and must not pause for no visible reason.
    fn shows_new_violation(&self) -> bool {
        let violations = self.run.state().monitor.new_violations();
        !violations.is_empty() && self.view_model().new_violation().is_some()
    }

    /// Returns the virtual time, including what has passed since the last step.
    pub(super) fn now(&self) -> Option<Duration> {
        Some(self.run.clock()?.now() + self.autoplay.waited.min(self.time_to_next_step()))
    }

    fn time_to_next_step(&self) -> Duration {
        let Some(clock) = self.run.clock() else {
            return Autoplay::STEP_INTERVAL;
        };
        let due = match self.run.next_action_skipping_undone() {
            _ if !self.queued.is_empty() => None,
            Some(_) => self.run.time_at_step(self.run.step_number() + 1),
            None => self.run.next_timed().map(|(time, _)| time),
        };
        due.unwrap_or_default().saturating_sub(clock.now())
    }

    pub(super) fn change_speed(&mut self, change: i32) -> UpdateResult {
        self.autoplay.change_speed(change);
        if self.autoplay.is_playing {
            return Ok(None);
        }
        Ok(Some(AppEvent::Notify(format!(
            "Autoplay speed: {}. Press g to play.",
            self.autoplay
        ))))
    }

    pub(super) fn toggle_timed_mode(&mut self) -> UpdateResult {
        let timing = self.run.clock().is_none().then(|| self.timing.clone());
        self.autoplay.is_playing = timing.is_some();
        self.set_timing(timing)
    }

    pub(super) fn next_back_off(&mut self) -> UpdateResult {
        let Some(clock) = self.run.clock() else {
            return Err(InputError::NotTimed);
        };
        self.timing = clock.settings().clone();
        self.timing.back_off = self.timing.back_off.next();
        self.set_timing(Some(self.timing.clone()))?;
        Ok(Some(AppEvent::Notify(format!(
            "Back-off policy: {}. The metrics start over.",
            self.timing.back_off
        ))))
    }

    pub(super) fn set_timing(&mut self, timing: Option<TimingSettings>) -> UpdateResult {
        self.run.set_timing(timing)?;
        self.navigate(|_| {})
    }
}
