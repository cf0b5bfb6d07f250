//! A line with a virtual time: a step of a saved timed run, or an event of an experiment.
//!
//! ```text
//! at 93ms: deliver L0>A1 p1a(0.0)
//! at 5s with back-off=at-once timeout=500
//! at 20s: crash leader
//! ```

use std::fmt;
use std::str::FromStr;
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::sim::{ParseTimingError, TimingSetting};

use super::error::quote_user_input;

/// A time, the settings that change at that time, and the actions that follow.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct TimedLine {
    /// The virtual time.
    pub time: Duration,
    /// The settings that change. The others keep their values.
    pub settings: Vec<TimingSetting>,
    /// The text of the actions, which may be empty.
    pub actions: String,
}

/// The reason why a line is not a [`TimedLine`].
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum TimedLineError {
    /// The word `at`, the time or the colon is missing or malformed.
    #[error(
        "expected a time in s or ms, then settings or actions, as in \
         `at 5s with back-off=at-once` or `at 1250ms: crash L0`"
    )]
    Malformed,
    /// A word after `with` is not a known setting with a valid value.
    #[error("{0} is not a timing setting; {1}")]
    InvalidSetting(String, ParseTimingError),
}

impl TimedLine {
    /// The word that a timed line begins with.
    pub const PREFIX: &str = "at ";
}

impl FromStr for TimedLine {
    type Err = TimedLineError;

    fn from_str(line: &str) -> Result<Self, Self::Err> {
        let rest = line
            .strip_prefix(Self::PREFIX)
            .ok_or(TimedLineError::Malformed)?;
        let (timing, actions) = rest.split_once(':').unwrap_or((rest, ""));
        let (time, settings) = timing.split_once(" with ").unwrap_or((timing, ""));
        let parse_setting = |word: &str| {
            word.parse()
                .map_err(|error| TimedLineError::InvalidSetting(quote_user_input(word), error))
        };
        Ok(Self {
            time: parse_time(time.trim()).ok_or(TimedLineError::Malformed)?,
            settings: settings
                .split_whitespace()
                .map(parse_setting)
                .collect::<Result<_, _>>()?,
            actions: actions.trim().to_owned(),
        })
    }
}

/// Parses `1250ms`, `5 s` or `2.5s`.
fn parse_time(text: &str) -> Option<Duration> {
    if let Some(millis) = text.strip_suffix("ms") {
        return millis.trim_end().parse().ok().map(Duration::from_millis);
    }
    let seconds: f64 = text.strip_suffix('s')?.trim_end().parse().ok()?;
    (seconds >= 0.0).then(|| Duration::from_millis((seconds * 1_000.0).round() as u64))
}

impl fmt::Display for TimedLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}ms", Self::PREFIX, self.time.as_millis())?;
        if !self.settings.is_empty() {
            f.write_str(" with")?;
        }
        for setting in &self.settings {
            write!(f, " {setting}")?;
        }
        if !self.actions.is_empty() {
            write!(f, ": {}", self.actions)?;
        }
        Ok(())
    }
}

impl TryFrom<String> for TimedLine {
    type Error = TimedLineError;

    fn try_from(line: String) -> Result<Self, Self::Error> {
        line.parse()
    }
}

impl From<TimedLine> for String {
    fn from(line: TimedLine) -> Self {
        line.to_string()
    }
}
