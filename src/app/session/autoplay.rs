//! Playing by itself: autoplay in a sandbox, and the playback of a lesson's timed part.

use std::fmt;
use std::time::Duration;

use super::Session;

/// The time between two steps at normal speed, outside timed mode.
pub(super) const STEP_INTERVAL: Duration = Duration::from_secs(1);

/// The timer that paces a run while it plays.
#[derive(Default)]
pub(in crate::app) struct Autoplay {
    pub(super) is_playing: bool,
    /// The time spent playing in the current state, multiplied by the speed.
    pub(super) waited: Duration,
    pub(super) speed: AutoplaySpeed,
}

impl Autoplay {
    pub(super) fn add_elapsed_time(&mut self, elapsed: Duration) {
        self.waited += elapsed.mul_f64(self.speed.factor());
    }

    pub(in crate::app) const fn toggle(&mut self) {
        self.is_playing = !self.is_playing;
    }

    /// Doubles the speed. Returns a notice unless the header shows the speed.
    pub(in crate::app) fn speed_up(&mut self) -> Option<String> {
        self.set_speed(self.speed.doubled())
    }

    pub(in crate::app) fn slow_down(&mut self) -> Option<String> {
        self.set_speed(self.speed.halved())
    }

    fn set_speed(&mut self, speed: AutoplaySpeed) -> Option<String> {
        self.speed = speed;
        let notice = format!("Autoplay speed: {speed}. Press g to play.");
        (!self.is_playing).then_some(notice)
    }

    /// Returns `title`, preceded by the speed while the run plays.
    pub(super) fn title_with_speed(&self, title: &str) -> String {
        if self.is_playing {
            format!("▸ {} {title}", self.speed)
        } else {
            title.to_owned()
        }
    }
}

/// An autoplay speed: a power of two from 1/8 to 16.
#[derive(Clone, Copy, Default)]
pub(super) struct AutoplaySpeed {
    exponent: i32,
}

impl AutoplaySpeed {
    fn doubled(self) -> Self {
        let exponent = (self.exponent + 1).min(4);
        Self { exponent }
    }

    fn halved(self) -> Self {
        let exponent = (self.exponent - 1).max(-3);
        Self { exponent }
    }

    fn factor(self) -> f64 {
        2_f64.powi(self.exponent)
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
