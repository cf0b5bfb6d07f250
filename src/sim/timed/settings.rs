//! The parameters of timed mode.

use std::ops::RangeInclusive;
use std::time::Duration;

/// The longest delay, ping interval or base timeout, in milliseconds.
const MAX_MILLIS: u128 = 60_000;

/// The policy for restarting phase 1 after a preemption (section 3 of the paper).
#[derive(
    Clone,
    Copy,
    PartialEq,
    Eq,
    Debug,
    Default,
    strum::Display,
    strum::EnumString,
    strum::VariantArray,
    strum::VariantNames,
)]
#[strum(serialize_all = "kebab-case", ascii_case_insensitive)]
pub enum BackOff {
    /// Retry immediately, as in Figure 7.
    AtOnce,
    /// Retry once the rival has been silent for the base timeout.
    #[default]
    Fixed,
    /// Like `Fixed`, but each preemption doubles the timeout, and each command that the leader
    /// gets chosen takes 0.1 s off it, down to the base timeout.
    Aimd,
}

impl BackOff {
    /// Returns the next policy, wrapping around after the last one.
    #[must_use]
    pub const fn next(self) -> Self {
        match self {
            Self::AtOnce => Self::Fixed,
            Self::Fixed => Self::Aimd,
            Self::Aimd => Self::AtOnce,
        }
    }
}

/// The network model and the timeouts of a timed run. Durations are whole milliseconds.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TimingSettings {
    /// The seed for jitter and loss.
    pub seed: u64,
    /// The mean one-way delay of a message.
    pub delay: Duration,
    /// The maximum deviation from the mean delay. Delays are uniformly distributed.
    pub jitter: Duration,
    /// The probability that a message is lost, in percent.
    pub loss_percent: u8,
    /// The interval between a passive leader's pings.
    pub ping_interval: Duration,
    /// The base timeout: how long a monitored leader may be silent before it is suspected.
    pub timeout: Duration,
    /// The back-off policy for preempted leaders.
    pub back_off: BackOff,
}

impl Default for TimingSettings {
    fn default() -> Self {
        Self {
            seed: 1,
            delay: Duration::from_millis(100),
            jitter: Duration::from_millis(20),
            loss_percent: 0,
            ping_interval: Duration::from_millis(500),
            timeout: Duration::from_secs(1),
            back_off: BackOff::default(),
        }
    }
}

/// A timing setting that is out of range.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum InvalidTiming {
    /// The delay is zero, too long, or not a whole number of milliseconds.
    #[error("the delay must be from 1 to {MAX_MILLIS} ms, not {0:?}")]
    Delay(Duration),
    /// The jitter would allow negative delays.
    #[error("the jitter must be from 0 ms up to the delay ({delay:?}), not {jitter:?}")]
    Jitter {
        /// The rejected value.
        jitter: Duration,
        /// The mean delay.
        delay: Duration,
    },
    /// The loss rate is above 100%.
    #[error("the loss rate must be from 0 to 100%, not {0}%")]
    Loss(u8),
    /// The ping interval is zero, too long, or not a whole number of milliseconds.
    #[error("the ping interval must be from 1 to {MAX_MILLIS} ms, not {0:?}")]
    PingInterval(Duration),
    /// The timeout is zero, too long, or not a whole number of milliseconds.
    #[error("the timeout must be from 1 to {MAX_MILLIS} ms, not {0:?}")]
    Timeout(Duration),
}

impl TimingSettings {
    /// The factor by which a slow node multiplies the delay.
    pub const SLOWDOWN: u32 = 10;

    /// Checks that every setting is in range.
    ///
    /// # Errors
    ///
    /// Returns [`InvalidTiming`] for the first setting that is out of range.
    pub fn validate(&self) -> Result<(), InvalidTiming> {
        let Self { delay, jitter, .. } = *self;
        if !is_whole_millis_in_range(delay, 1..=MAX_MILLIS) {
            return Err(InvalidTiming::Delay(delay));
        }
        if !is_whole_millis_in_range(jitter, 0..=delay.as_millis()) {
            return Err(InvalidTiming::Jitter { jitter, delay });
        }
        if self.loss_percent > 100 {
            return Err(InvalidTiming::Loss(self.loss_percent));
        }
        if !is_whole_millis_in_range(self.ping_interval, 1..=MAX_MILLIS) {
            return Err(InvalidTiming::PingInterval(self.ping_interval));
        }
        if !is_whole_millis_in_range(self.timeout, 1..=MAX_MILLIS) {
            return Err(InvalidTiming::Timeout(self.timeout));
        }
        Ok(())
    }

    /// Returns how long a process waits for a reply before it retransmits: 20 message delays.
    pub fn retransmission_interval(&self) -> Duration {
        self.delay * 20
    }
}

fn is_whole_millis_in_range(duration: Duration, range: RangeInclusive<u128>) -> bool {
    duration == truncate_to_millis(duration) && range.contains(&duration.as_millis())
}

/// Rounds down to the resolution of the clock.
pub(super) fn truncate_to_millis(duration: Duration) -> Duration {
    Duration::new(duration.as_secs(), duration.subsec_millis() * 1_000_000)
}
