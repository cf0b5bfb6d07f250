//! The run on screen, which under a plot has no steps until something asks for them.
//!
//! A plot covers thousands of steps of about 13 KB each, but drawing it takes only the last state
//! and the clock. Panels, experiments, saved files and some menus need the steps too. They are then
//! recorded by playing the timetable again, and are kept until the lesson moves on or back.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use super::timed_part::TimedPart;
use crate::engine::sim::{Clock, History, State, World};
use crate::engine::timeline::{RunTree, UnrecordedRun};

/// A part plays in real time, or faster if it would otherwise take longer than this.
const MAX_PLAYING_TIME: Duration = Duration::from_secs(5);

/// A run at the state that is on screen. Only [`Self::get_or_replay`] can be expensive.
#[derive(Clone, Copy, Debug)]
pub enum ShownRun<'a> {
    /// A run that has its steps.
    Recorded(&'a RunTree),
    /// The run of a lesson's plot.
    Plotted(&'a PlottedRun),
}

impl<'a> ShownRun<'a> {
    /// Returns the current state.
    pub fn state(self) -> &'a State {
        match self {
            Self::Recorded(run) => run.state(),
            Self::Plotted(plot) => plot.current.state(),
        }
    }

    /// Returns the cluster in the current state.
    pub fn world(self) -> &'a World {
        &self.state().world
    }

    /// Returns the votes and decisions up to the current state.
    pub fn history(self) -> &'a History {
        self.state().history()
    }

    /// Returns the clock of the current state, or `None` in untimed mode.
    pub fn clock(self) -> Option<&'a Clock> {
        match self {
            Self::Recorded(run) => run.clock(),
            Self::Plotted(plot) => Some(plot.current.clock()),
        }
    }

    /// Returns the number of steps that led to the current state.
    pub fn step_number(self) -> u32 {
        match self {
            Self::Recorded(run) => run.step_number(),
            Self::Plotted(plot) => plot.current.step_number(),
        }
    }

    /// Returns the run with all its steps. For a plot, the first call records them, which can take
    /// a second and 200 MB. So turning or drawing a plot's page must not call this.
    pub fn get_or_replay(self) -> &'a RunTree {
        match self {
            Self::Recorded(run) => run,
            Self::Plotted(plot) => plot.recorded.get_or_init(|| plot.record()),
        }
    }
}

impl<'a> From<&'a RunTree> for ShownRun<'a> {
    fn from(run: &'a RunTree) -> Self {
        Self::Recorded(run)
    }
}

/// The run of a plot, at some time within one [`TimedPart`].
#[derive(Debug)]
pub struct PlottedRun {
    part: Arc<TimedPart>,
    /// The steps and the lines of the timetable before this time have been played. It is `None`
    /// once the whole part has.
    played_until: Option<Duration>,
    current: UnrecordedRun,
    /// All steps to the end of `part`, positioned at `current`.
    recorded: OnceLock<RunTree>,
}

impl PlottedRun {
    /// Returns the run at the end of `part`.
    pub fn at_end_of(part: &Arc<TimedPart>) -> Self {
        Self {
            part: Arc::clone(part),
            played_until: None,
            current: part.run().clone(),
            recorded: OnceLock::new(),
        }
    }

    /// Returns `true` if something has asked for the steps.
    pub fn has_steps(&self) -> bool {
        self.recorded.get().is_some()
    }

    /// Returns `true` if the run has yet to reach the end of its part.
    pub const fn is_playing(&self) -> bool {
        self.played_until.is_some()
    }

    /// Goes back to the start of the part, so that the plot can grow while the class watches.
    /// A plot's first part stays as it is, because the page would open with an empty plot.
    pub fn start_playing(&mut self) {
        if let Some(previous) = self.part.previous() {
            self.played_until = Some(self.part.interval.start);
            self.move_to(previous.run().clone());
        }
    }

    /// Plays the steps that fall due while `elapsed` passes in real time.
    pub fn advance(&mut self, elapsed: Duration) {
        let Some(start) = self.played_until else {
            return;
        };
        let length = self.part.interval.end.saturating_sub(self.part.interval.start);
        let speed = length.div_duration_f64(MAX_PLAYING_TIME).max(1.0);
        let end = start + elapsed.mul_f64(speed);
        let mut run = self.current.clone();
        if end >= self.part.interval.end || self.part.play_interval(&mut run, start..end).is_err() {
            return self.skip_to_end();
        }
        self.played_until = Some(end);
        self.move_to(run);
    }

    /// Goes to the end of the part.
    pub fn skip_to_end(&mut self) {
        self.played_until = None;
        self.move_to(self.part.run().clone());
    }

    fn move_to(&mut self, run: UnrecordedRun) {
        if let Some(recorded) = self.recorded.get_mut() {
            recorded.jump_to_step(run.step_number());
        }
        self.current = run;
    }

    fn record(&self) -> RunTree {
        let mut run = self.part.record();
        run.jump_to_step(self.current.step_number());
        run
    }
}
