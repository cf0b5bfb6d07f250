//! The parameters of timed mode, in which a virtual clock drives the run: delays, loss and
//! timeouts.

use std::fmt;
use std::str::FromStr;
use std::time::Duration;

/// The upper limit of every duration in the settings.
const MAX_DURATION: Duration = Duration::from_secs(60);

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
    /// Retry once the preempting leader has been silent for [`TimingSettings::timeout`].
    #[default]
    Fixed,
    /// Like `Fixed`, but each preemption doubles the timeout. Each new slot that the leader decides
    /// shortens it by 10 ms, down to the base timeout.
    Adaptive,
}

impl BackOff {
    /// Returns the name shown on screen, such as "retry at once".
    pub const fn label(self) -> &'static str {
        match self {
            Self::AtOnce => "retry at once",
            Self::Fixed => "fixed back-off",
            Self::Adaptive => "adaptive back-off",
        }
    }
}

/// The cost model and the timeouts of a timed run. Durations are whole milliseconds.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct TimingSettings {
    /// The seed for jitter and loss.
    pub seed: u64,
    /// The mean one-way delay of a message.
    pub delay: Duration,
    /// The maximum deviation from the mean delay, in percent. Delays are uniformly distributed.
    pub jitter_percent: u8,
    /// The probability that a message is lost, in percent.
    pub loss_percent: u8,
    /// The time that a machine takes to receive or to send one message.
    pub service_time: Duration,
    /// The time that an acceptor takes to write to its disk before it replies. Writes overlap with
    /// each other and with other work.
    pub disk_delay: Duration,
    /// How often a passive leader pings the leaders that it monitors.
    pub ping_interval: Duration,
    /// The base timeout: how long a passive leader waits for a pong before it starts an election.
    /// It should cover a round trip plus a few ping intervals, so that one lost ping doesn't cause
    /// an election.
    pub timeout: Duration,
    /// The back-off policy for preempted leaders.
    pub back_off: BackOff,
}

impl Default for TimingSettings {
    fn default() -> Self {
        Self {
            seed: 1,
            delay: Duration::from_millis(100),
            jitter_percent: 20,
            loss_percent: 0,
            service_time: Duration::from_millis(5),
            disk_delay: Duration::from_millis(50),
            ping_interval: Duration::from_millis(300),
            timeout: Duration::from_secs(1),
            back_off: BackOff::default(),
        }
    }
}

/// One field of [`TimingSettings`] with its value. In a file, it looks like `delay=100`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TimingSetting {
    /// [`TimingSettings::seed`]
    Seed(u64),
    /// [`TimingSettings::delay`]
    Delay(Duration),
    /// [`TimingSettings::jitter_percent`]
    Jitter(u8),
    /// [`TimingSettings::loss_percent`]
    Loss(u8),
    /// [`TimingSettings::service_time`]
    Service(Duration),
    /// [`TimingSettings::disk_delay`]
    Disk(Duration),
    /// [`TimingSettings::ping_interval`]
    Ping(Duration),
    /// [`TimingSettings::timeout`]
    Timeout(Duration),
    /// [`TimingSettings::back_off`]
    BackOff(BackOff),
}

/// Text that is not a [`TimingSetting`].
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
#[error(
    "expected one such as seed=1, delay=100, jitter=20, loss=5, service=5, disk=50, ping=300, \
     timeout=1000 or back-off=at-once"
)]
pub struct ParseTimingError;

impl FromStr for TimingSetting {
    type Err = ParseTimingError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (name, value) = text.split_once('=').ok_or(ParseTimingError)?;
        let millis = value.parse().ok().map(Duration::from_millis);
        let setting = match name {
            "seed" => value.parse().ok().map(Self::Seed),
            "delay" => millis.map(Self::Delay),
            "jitter" => value.parse().ok().map(Self::Jitter),
            "loss" => value.parse().ok().map(Self::Loss),
            "service" => millis.map(Self::Service),
            "disk" => millis.map(Self::Disk),
            "ping" => millis.map(Self::Ping),
            "timeout" => millis.map(Self::Timeout),
            "back-off" => value.parse().ok().map(Self::BackOff),
            _ => None,
        };
        setting.ok_or(ParseTimingError)
    }
}

impl fmt::Display for TimingSetting {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Seed(seed) => write!(f, "seed={seed}"),
            Self::Delay(time) => write!(f, "delay={}", time.as_millis()),
            Self::Jitter(percent) => write!(f, "jitter={percent}"),
            Self::Loss(percent) => write!(f, "loss={percent}"),
            Self::Service(time) => write!(f, "service={}", time.as_millis()),
            Self::Disk(time) => write!(f, "disk={}", time.as_millis()),
            Self::Ping(time) => write!(f, "ping={}", time.as_millis()),
            Self::Timeout(time) => write!(f, "timeout={}", time.as_millis()),
            Self::BackOff(policy) => write!(f, "back-off={policy}"),
        }
    }
}

/// A timing setting that is out of range.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum InvalidTiming {
    /// A duration is too short or too long.
    #[error("the {name} must be from {} to {} ms, not {value:?}", .min.as_millis(), MAX_DURATION.as_millis())]
    Duration {
        /// The name of the setting.
        name: &'static str,
        /// The rejected value.
        value: Duration,
        /// The lowest valid value.
        min: Duration,
    },
    /// A percentage is above 100. The fields are the setting's name and the rejected value.
    #[error("the {0} must be from 0 to 100%, not {1}%")]
    Percentage(&'static str, u8),
}

impl TimingSettings {
    /// A message to or from a slow machine takes this many times as long to arrive.
    pub const SLOW_MACHINE_DELAY_FACTOR: u32 = 10;

    /// Returns every setting.
    pub const fn all(&self) -> [TimingSetting; 9] {
        [
            TimingSetting::Seed(self.seed),
            TimingSetting::Delay(self.delay),
            TimingSetting::Jitter(self.jitter_percent),
            TimingSetting::Loss(self.loss_percent),
            TimingSetting::Service(self.service_time),
            TimingSetting::Disk(self.disk_delay),
            TimingSetting::Ping(self.ping_interval),
            TimingSetting::Timeout(self.timeout),
            TimingSetting::BackOff(self.back_off),
        ]
    }

    /// Returns the settings that differ from those in `earlier`.
    pub(crate) fn changes_since(&self, earlier: &Self) -> Vec<TimingSetting> {
        let (mut changes, earlier) = (self.all().to_vec(), earlier.all());
        changes.retain(|setting| !earlier.contains(setting));
        changes
    }

    /// Returns these settings with `changes` applied.
    #[must_use]
    pub fn with(mut self, changes: &[TimingSetting]) -> Self {
        for change in changes {
            match *change {
                TimingSetting::Seed(seed) => self.seed = seed,
                TimingSetting::Delay(time) => self.delay = time,
                TimingSetting::Jitter(percent) => self.jitter_percent = percent,
                TimingSetting::Loss(percent) => self.loss_percent = percent,
                TimingSetting::Service(time) => self.service_time = time,
                TimingSetting::Disk(time) => self.disk_delay = time,
                TimingSetting::Ping(time) => self.ping_interval = time,
                TimingSetting::Timeout(time) => self.timeout = time,
                TimingSetting::BackOff(policy) => self.back_off = policy,
            }
        }
        self
    }

    /// Checks that every setting is in range.
    ///
    /// # Errors
    ///
    /// Returns [`InvalidTiming`] for the first setting that is out of range.
    pub fn validate(&self) -> Result<(), InvalidTiming> {
        let (zero, tick) = (Duration::ZERO, Duration::from_millis(1));
        for (name, value, min) in [
            ("delay", self.delay, tick),
            ("service time", self.service_time, zero),
            ("disk delay", self.disk_delay, zero),
            ("ping interval", self.ping_interval, tick),
            ("timeout", self.timeout, tick),
        ] {
            if !(min..=MAX_DURATION).contains(&value) {
                return Err(InvalidTiming::Duration { name, value, min });
            }
        }
        for (name, percent) in [("jitter", self.jitter_percent), ("loss rate", self.loss_percent)] {
            if percent > 100 {
                return Err(InvalidTiming::Percentage(name, percent));
            }
        }
        Ok(())
    }

    /// Returns how long a client or a replica waits before it retransmits: 20 message delays, or
    /// longer if disks or processors are slow.
    ///
    /// The result is at least 400 service times, so that retries can't overload a replica. Each
    /// retry costs it two service times (to receive and to respond), so even the maximum of 99
    /// clients, with one retry each, keep it busy for only half of the interval.
    pub(crate) fn retransmission_interval(&self) -> Duration {
        self.delay.max(self.disk_delay).max(self.service_time * 20) * 20
    }
}

/// Rounds down to the resolution of the clock.
pub(super) fn truncate_to_millis(duration: Duration) -> Duration {
    Duration::new(duration.as_secs(), duration.subsec_millis() * 1_000_000)
}
