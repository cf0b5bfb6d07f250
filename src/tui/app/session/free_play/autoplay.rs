//! The state of *autoplay*, in which a run takes its steps without key presses.

use std::fmt;
use std::time::Duration;

use crate::tui::app::cycle::CycleDirection;

/// Whether autoplay is on, and how long it has waited for the next step.
///
/// Pausing doesn't reset the time waited, so that the virtual time on screen doesn't jump back.
#[derive(Clone, Default)]
pub(super) struct Autoplay {
    is_on: bool,
    /// The time waited, multiplied by the speed: one real second at 2× counts as two.
    waited: Duration,
    /// Whether autoplay has already paused because the run is nearly full.
    has_warned_of_size_limit: bool,
}

impl Autoplay {
    pub(super) const fn is_on(&self) -> bool {
        self.is_on
    }

    pub(super) const fn pause(&mut self) {
        self.is_on = false;
    }

    /// Pauses, unless this method has paused before. Returns `true` if it has paused now.
    pub(super) const fn pause_once_for_size_limit(&mut self) -> bool {
        let is_first_time = !std::mem::replace(&mut self.has_warned_of_size_limit, true);
        self.is_on &= !is_first_time;
        is_first_time
    }

    pub(super) const fn toggle(&mut self) {
        self.is_on = !self.is_on;
    }

    pub(super) const fn waited(&self) -> Duration {
        self.waited
    }

    pub(super) fn add_time_waited(&mut self, elapsed: Duration) {
        self.waited += elapsed;
    }

    pub(super) const fn restart_wait(&mut self) {
        self.waited = Duration::ZERO;
    }
}

/// An autoplay speed: a power of two from 1/8 to 16.
#[derive(Clone, Copy, Default)]
pub(crate) struct AutoplaySpeed {
    exponent: i32,
}

impl AutoplaySpeed {
    /// Returns twice or half the speed, within its limits.
    pub(crate) fn doubled_or_halved(self, direction: CycleDirection) -> Self {
        let exponent = (self.exponent + i32::from(direction.sign())).clamp(-3, 4);
        Self { exponent }
    }

    /// Returns `elapsed` multiplied by the speed.
    pub(crate) fn scale(self, elapsed: Duration) -> Duration {
        elapsed.mul_f64(2_f64.powi(self.exponent))
    }
}

impl fmt::Display for AutoplaySpeed {
    /// Writes the speed, such as `2×` or `1/4×`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let factor = 1 << self.exponent.abs();
        if self.exponent < 0 { write!(f, "1/{factor}×") } else { write!(f, "{factor}×") }
    }
}
