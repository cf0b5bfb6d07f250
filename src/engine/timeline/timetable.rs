//! Plays timetables. A *timetable* is a list of lines such as `at 5s: crash leader`. Between the
//! lines, a virtual clock picks the steps.
//!
//! A timetable is much shorter than a saved run, which lists every step. The drawback is that a
//! change to the clock's scheduling code can change the steps that a timetable produces.

use std::time::Duration;

use super::run_tree::RunTree;
use crate::engine::sim::{
    Action, Clock, InvalidTiming, Metered, NotEnabled, RunSize, Simulation, SizeMeter, State,
    TimingSettings, World,
};
use crate::engine::syntax::{ActionError, FieldError, FieldPath, TimedLine, parse_actions};

/// The time by which a timetable must end.
pub const MAX_TIMETABLE_TIME: Duration = Duration::from_secs(3_600);

/// The reason why a line of a timetable could not be played.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum TimetableError {
    /// The line's time has passed, or is beyond [`MAX_TIMETABLE_TIME`]. The field is the current
    /// time, which is the earliest valid time for the line.
    #[error(
        "expected a time from {} to {} s; list the lines in order, as in \
         [\"at 5s: crash leader\", \"at 10s\"]",
        .0.as_secs_f64(),
        MAX_TIMETABLE_TIME.as_secs()
    )]
    TimeOutOfRange(Duration),
    /// A setting is out of range.
    #[error("{0}; an example of a valid line is `at 5s with delay=50 jitter=10`")]
    Timing(#[from] InvalidTiming),
    /// An action is malformed or not enabled.
    #[error("{0}; an example of a valid line is `at 5s: crash leader`")]
    Action(#[from] ActionError),
    /// The run reached its limit on the number of steps or commands.
    #[error("at {:.1} s: {reason}", .time.as_secs_f64())]
    TooLong {
        /// The time of the step that was refused.
        time: Duration,
        /// The limit that was reached.
        reason: NotEnabled,
    },
}

/// A run that can play a timetable. This trait is implemented by [`RunTree`], which keeps its
/// steps, and by [`Simulation`] and [`UnrecordedRun`], which don't. A timetable leads to the same
/// steps in all three.
pub trait TimedRun {
    /// Returns the current world and its clock. The clock is `None` if timed mode is off.
    fn world_and_clock(&self) -> (&World, Option<&Clock>);

    /// Changes the settings from now on, and starts the clock if there is none.
    ///
    /// # Errors
    ///
    /// Returns [`InvalidTiming`] if a setting is out of range.
    fn change_timing(&mut self, settings: TimingSettings) -> Result<(), InvalidTiming>;

    /// Applies `action` at `time`.
    ///
    /// # Errors
    ///
    /// Returns [`NotEnabled`] if `action` is not enabled or the run is at its size limit.
    fn take_step(&mut self, time: Duration, action: Action) -> Result<(), NotEnabled>;

    /// Counts the work of a timetable's line toward the limits of the file that is being opened.
    ///
    /// # Errors
    ///
    /// Returns [`NotEnabled`] if the file has reached one of those limits.
    #[doc(hidden)]
    fn count_line(&mut self) -> Result<(), NotEnabled> {
        Ok(())
    }

    /// Takes the next step if it is due before `end`, and returns its time.
    ///
    /// # Errors
    ///
    /// Returns [`TimetableError::TooLong`] if the run is at its size limit.
    fn take_step_due_before(&mut self, end: Duration) -> Result<Option<Duration>, TimetableError> {
        let (world, clock) = self.world_and_clock();
        let next = clock.and_then(|clock| clock.next_action(world));
        let Some((time, action)) = next.filter(|(time, _)| *time < end) else {
            return Ok(None);
        };
        self.take_step(time, action).map_err(|reason| TimetableError::TooLong { time, reason })?;
        Ok(Some(time))
    }

    /// Takes every step that is due before `end`.
    ///
    /// # Errors
    ///
    /// Returns [`TimetableError::TooLong`] if the run is at its size limit.
    fn run_until_just_before(&mut self, end: Duration) -> Result<(), TimetableError> {
        while self.take_step_due_before(end)?.is_some() {}
        Ok(())
    }

    /// Runs until the time of `line`, then applies the line's timing settings and actions.
    ///
    /// # Errors
    ///
    /// Returns a [`TimetableError`] if the line can't be played. The steps taken so far remain.
    fn play_line(&mut self, line: &TimedLine) -> Result<(), TimetableError> {
        let (_, clock) = self.world_and_clock();
        let now = clock.map(Clock::now).unwrap_or_default();
        let settings = clock.map(Clock::settings).cloned().unwrap_or_default();
        let time = line.time;
        if !(now..=MAX_TIMETABLE_TIME).contains(&time) {
            return Err(TimetableError::TimeOutOfRange(now));
        }
        if clock.is_none() {
            self.change_timing(settings.clone())?;
        }
        self.run_until_just_before(time)?;
        let too_long = |reason| TimetableError::TooLong { time, reason };
        if time > now {
            self.take_step(time, Action::Wait).map_err(too_long)?;
        }
        self.count_line().map_err(too_long)?;
        self.change_timing(settings.with(&line.settings))?;
        if line.actions.is_empty() {
            return Ok(());
        }
        let (world, _) = self.world_and_clock();
        for action in parse_actions(&line.actions, world)? {
            self.take_step(time, action).map_err(too_long)?;
        }
        Ok(())
    }

    /// Plays `lines`. An error's path is that of the failing line in the `timetable` field under
    /// `parent_path`.
    ///
    /// # Errors
    ///
    /// Returns a [`FieldError`] for the first line that can't be played.
    fn play_timetable(
        &mut self,
        parent_path: &FieldPath,
        lines: &[TimedLine],
    ) -> Result<(), FieldError> {
        for (index, line) in lines.iter().enumerate() {
            self.play_line(line).map_err(|error| {
                parent_path.join_field("timetable").join_index(index).error(error)
            })?;
        }
        Ok(())
    }
}

impl TimedRun for RunTree {
    fn world_and_clock(&self) -> (&World, Option<&Clock>) {
        (self.world(), self.clock())
    }

    fn change_timing(&mut self, settings: TimingSettings) -> Result<(), InvalidTiming> {
        self.set_timing(Some(settings))
    }

    fn take_step(&mut self, time: Duration, action: Action) -> Result<(), NotEnabled> {
        self.apply_at_time(time, action)
    }

    fn count_line(&mut self) -> Result<(), NotEnabled> {
        let work = RunSize::of_setting_up(self.world());
        self.meter_mut().spend(work)
    }
}

impl TimedRun for Simulation {
    fn world_and_clock(&self) -> (&World, Option<&Clock>) {
        (&self.state().world, Some(self.clock()))
    }

    fn change_timing(&mut self, settings: TimingSettings) -> Result<(), InvalidTiming> {
        self.set_timing(settings)
    }

    fn take_step(&mut self, time: Duration, action: Action) -> Result<(), NotEnabled> {
        self.apply_at(time, &action).map(drop)
    }
}

/// A [`Simulation`] that has the same size limit as a [`RunTree`]. If a timetable plays to its end
/// here, it is therefore small enough for a tree to record later.
#[derive(Clone, Debug)]
pub struct UnrecordedRun {
    simulation: Simulation,
    meter: SizeMeter,
}

impl UnrecordedRun {
    /// Starts a run in `state` at time zero, with the default timing.
    #[expect(clippy::missing_panics_doc, reason = "the default timing is valid")]
    pub fn new(state: State) -> Self {
        let simulation = Simulation::new(state, TimingSettings::default());
        Self {
            simulation: simulation.expect("the default timing is valid"),
            meter: SizeMeter::default(),
        }
    }

    /// Returns the current state.
    pub fn state(&self) -> &State {
        self.simulation.state()
    }

    /// Returns the clock, which has the metrics.
    pub fn clock(&self) -> &Clock {
        self.simulation.clock()
    }

    /// Returns the number of steps that led to the current state.
    pub const fn step_number(&self) -> u32 {
        self.meter.size().steps as u32
    }
}

impl TimedRun for UnrecordedRun {
    fn world_and_clock(&self) -> (&World, Option<&Clock>) {
        self.simulation.world_and_clock()
    }

    fn change_timing(&mut self, settings: TimingSettings) -> Result<(), InvalidTiming> {
        self.simulation.change_timing(settings)
    }

    fn take_step(&mut self, time: Duration, action: Action) -> Result<(), NotEnabled> {
        self.meter.check_room()?;
        let events = self.simulation.apply_at(time, &action)?;
        self.meter.add_unrecorded_step(RunSize::of_step(&events, &self.state().world));
        Ok(())
    }

    fn count_line(&mut self) -> Result<(), NotEnabled> {
        self.meter.spend(RunSize::of_setting_up(&self.state().world))
    }
}

impl Metered for UnrecordedRun {
    fn meter_mut(&mut self) -> &mut SizeMeter {
        &mut self.meter
    }
}
