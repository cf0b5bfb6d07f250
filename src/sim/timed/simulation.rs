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
/// use paxoscope::timeline::TimedRun;
///
/// let settings = TimingSettings {
///     jitter_percent: 0,
///     service_time: Duration::ZERO,
///     disk_delay: Duration::ZERO,
///     ..TimingSettings::default()
/// };
/// let mut simulation = Simulation::new(State::new(&Setup::default())?, settings)?;
/// simulation.run_before(Duration::from_millis(3_100))?;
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
}
