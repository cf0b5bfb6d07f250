//! Autoplay timing and speed.

use std::fmt;
use std::time::Duration;

/// Speeds are powers of two, from 1/8 to 16.
const SPEED_EXPONENTS: std::ops::RangeInclusive<i32> = -3..=4;

/// The state and speed of autoplay.
#[derive(Default)]
pub(super) struct Autoplay {
    pub(super) is_playing: bool,
    speed_exponent: i32,
    /// The time since the last step, multiplied by the speed.
    pub(super) waited: Duration,
}

impl Autoplay {
    /// The time between two steps at normal speed, outside timed mode.
    pub(super) const STEP_INTERVAL: Duration = Duration::from_secs(1);

    /// Doubles the speed if `change` is 1, or halves it if `change` is -1.
    pub(super) fn change_speed(&mut self, change: i32) {
        self.speed_exponent =
            (self.speed_exponent + change).clamp(*SPEED_EXPONENTS.start(), *SPEED_EXPONENTS.end());
    }

    pub(super) fn advance(&mut self, elapsed: Duration) {
        self.waited += elapsed.mul_f64(2_f64.powi(self.speed_exponent));
    }
}

impl fmt::Display for Autoplay {
    /// Writes the speed, such as `2×` or `1/4×`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let factor = 1 << self.speed_exponent.abs();
        if self.speed_exponent < 0 {
            write!(f, "1/{factor}×")
        } else {
            write!(f, "{factor}×")
        }
    }
}
