//! Makes the plot on a lesson's page grow while the class watches. Each key press adds a
//! [`TimedPart`], an interval of a timed run, whose recorded steps are played back here.

use std::time::Duration;

use crate::engine::timeline::RunTree;
use crate::lesson::TimedPart;

/// A timed part plays in real time, or faster if it would otherwise take longer than this.
const MAX_PLAYBACK_TIME: Duration = Duration::from_secs(5);

/// A timed part that is playing. `run` is at the last step that happened by `now`.
pub(super) struct Playback {
    run: RunTree,
    /// The virtual time on screen.
    now: Duration,
    /// Virtual seconds per real second.
    speed: f64,
}

impl Playback {
    /// Rewinds to the start of `part`. Returns `None` for a plot's first part, which isn't
    /// animated.
    pub(super) fn start(part: &TimedPart) -> Option<Self> {
        let first_step = part.last_step_of_previous_part()?;
        let mut run = part.run().clone();
        run.jump_to_step(first_step);
        let length = part.interval.end.saturating_sub(part.interval.start);
        Some(Self {
            run,
            now: part.interval.start,
            speed: length.div_duration_f64(MAX_PLAYBACK_TIME).max(1.0),
        })
    }

    pub(super) const fn run(&self) -> &RunTree {
        &self.run
    }

    pub(super) fn is_over(&self) -> bool {
        self.run.steps_ahead() == 0
    }

    /// Plays the recorded steps that fall due within `elapsed`.
    pub(super) fn advance(&mut self, elapsed: Duration) {
        self.now += elapsed.mul_f64(self.speed);
        while let Some(next) = self.run.redo_node()
            && self.run.time_at_node(next) <= Some(self.now)
        {
            self.run.forward();
        }
    }
}
