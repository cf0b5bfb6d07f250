//! Autoplay: whether a run takes steps by itself, and how fast.

use std::fmt;
use std::time::Duration;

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
