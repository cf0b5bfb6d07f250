//! Playback: the animation from the start of a lesson's timed part to its end.

use std::time::Duration;

use super::Session;

/// A part plays in real time, or faster if it would otherwise take longer than this.
const MAX_PLAYBACK_TIME: Duration = Duration::from_secs(5);

impl Session {
    /// Rewinds to the start of the frame's timed part, if it has one that adds to the plot.
    pub(in crate::app) fn start_playback(&mut self) {
        let Some(part) = self.frame().and_then(|frame| frame.timed_part.clone()) else {
            return;
        };
        if let Some(step) = part.first_step() {
            self.run.jump_to_step(step);
            self.playback_time = Some(part.interval.start);
        }
    }

    /// Lets `elapsed` pass, and moves to the last recorded step that is due.
    pub(in crate::app) fn tick_playback(&mut self, elapsed: Duration) {
        let part = self.frame().and_then(|frame| frame.timed_part.as_ref());
        let (Some(earlier), Some(part)) = (self.playback_time, part) else {
            return;
        };
        let length = part.interval.end.saturating_sub(part.interval.start);
        let speed = length.div_duration_f64(MAX_PLAYBACK_TIME).max(1.0);
        let now = earlier + elapsed.mul_f64(speed);
        while let Some(next) = self.run.redo_node()
            && self.run.time_at_node(next) <= Some(now)
        {
            self.run.forward();
        }
        self.playback_time = (self.run.steps_ahead() > 0).then_some(now);
    }
}
