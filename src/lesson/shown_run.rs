//! Gives access to the run on screen. If the screen shows a lesson's plot, the run's steps are
//! recorded only on demand.
//!
//! A plot covers thousands of steps of about 13 KB each, but drawing it requires only the last
//! state and the clock. Panels, experiments, saved files and some menus need the steps too. The
//! first time that one of them asks, the timetable is played again to record the steps. The steps
//! are kept until the lesson moves to another frame.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use super::timed_part::TimedPart;
use crate::engine::sim::{Clock, History, State, World};
use crate::engine::timeline::{RunTree, UnrecordedRun};

/// The maximum duration of the animation of one [`TimedPart`]. A shorter part plays in real time,
/// and a longer part is sped up.
const MAX_PLAYING_TIME: Duration = Duration::from_secs(5);

/// The run that is on screen, at its current step.
///
/// All methods are cheap except [`Self::get_or_replay`], which may have to replay a plot's run.
#[derive(Clone, Copy, Debug)]
pub enum ShownRun<'a> {
    /// An ordinary run, with all its steps in memory.
    Recorded(&'a RunTree),
    /// The timed simulation behind a lesson's plot. Its steps are recorded only on demand.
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

    /// Returns the run with all its steps.
    ///
    /// For a plot, the first call records the steps, which can take a second and 200 MB. Code that
    /// opens or draws a page with a plot must therefore not call this method.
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

/// The simulation behind a plot, positioned at some time within one [`TimedPart`].
#[derive(Debug)]
pub struct PlottedRun {
    part: Arc<TimedPart>,
    /// The virtual time that the animation has reached. The steps and timetable lines before this
    /// time have been played. This is `None` once the whole part has been played.
    played_until: Option<Duration>,
    current: UnrecordedRun,
    /// Every step up to the end of `part`, recorded on first use. Whenever `current` moves, this
    /// run jumps to the same step.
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

    /// Returns `true` if [`ShownRun::get_or_replay`] has recorded the steps.
    pub fn has_steps(&self) -> bool {
        self.recorded.get().is_some()
    }

    /// Returns `true` if the run has yet to reach the end of its part.
    pub const fn is_playing(&self) -> bool {
        self.played_until.is_some()
    }

    /// Goes back to the start of the part, so that the plot can grow while the class watches. Does
    /// nothing for a plot's first part, because the page would then open with an empty plot.
    pub fn start_playing(&mut self) {
        if let Some(previous) = self.part.previous() {
            self.played_until = Some(self.part.interval.start);
            self.move_to(previous.run().clone());
        }
    }

    /// Advances the animation by `elapsed`, which is measured in real time.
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
