//! A timed run that keeps only its current state.

use std::time::Duration;

use crate::sim::{Action, NotEnabled, State};

use super::clock::Clock;
use super::settings::{InvalidTiming, TimingSettings};

/// A timed run without undo. Invariants are checked after every step.
///
/// # Examples
///
/// ```
/// use std::time::Duration;
/// use paxoscope::sim::{Setup, Simulation, State, TimingSettings};
///
/// let settings = TimingSettings {
///     jitter: Duration::ZERO,
///     service_time: Duration::ZERO,
///     disk_delay: Duration::ZERO,
///     ..TimingSettings::default()
/// };
/// let mut simulation = Simulation::new(State::new(&Setup::default())?, settings)?;
/// simulation.run_until(Duration::from_secs(3))?;
/// // A command takes six message delays of 100 ms.
/// assert_eq!(simulation.clock().metrics().completed_command_count(), 5);
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Debug)]
pub struct Simulation {
    state: State,
    clock: Clock,
}

impl Simulation {
    /// Starts a run in `state` at time zero.
    ///
    /// # Errors
    ///
    /// Returns [`InvalidTiming`] if a setting is out of range.
    pub fn new(state: State, settings: TimingSettings) -> Result<Self, InvalidTiming> {
        let clock = Clock::new(settings, &state.world)?;
        Ok(Self { state, clock })
    }

    /// Continues a run from `state`, which must be the result of the last step that `clock` saw.
    pub fn resume(state: State, clock: Clock) -> Self {
        Self { state, clock }
    }

    /// Returns the current state.
    pub fn state(&self) -> &State {
        &self.state
    }

    /// Returns the clock, which has the metrics.
    pub fn clock(&self) -> &Clock {
        &self.clock
    }

    /// Changes the settings from now on, like [`Clock::with_settings`].
    ///
    /// # Errors
    ///
    /// Returns [`InvalidTiming`] if a setting is out of range.
    pub fn set_timing(&mut self, settings: TimingSettings) -> Result<(), InvalidTiming> {
        self.clock = self.clock.with_settings(settings, &self.state.world)?;
        Ok(())
    }

    /// Returns the action that is due next and its time, unless that is after `end`.
    pub fn next_action_due_by(&self, end: Duration) -> Option<(Duration, Action)> {
        let next = self.clock.next_action(&self.state.world);
        next.filter(|(time, _)| *time <= end)
    }

    /// Applies `action` at `time`, or now if that is later.
    ///
    /// # Errors
    ///
    /// Returns [`NotEnabled`] if `action` is not enabled. The run is then unchanged.
    pub fn apply_at(&mut self, time: Duration, action: &Action) -> Result<(), NotEnabled> {
        let events = self.state.apply(action)?;
        self.clock.observe(time, action, &events, &self.state.world);
        Ok(())
    }

    /// Takes every step that is due up to and including time `end`.
    ///
    /// # Errors
    ///
    /// Returns [`NotEnabled::TooManyCommands`] if the run has used up its command ids.
    pub fn run_until(&mut self, end: Duration) -> Result<(), NotEnabled> {
        while let Some((time, action)) = self.next_action_due_by(end) {
            self.apply_at(time, &action)?;
        }
        Ok(())
    }
}
