//! The prefix that gives a step of a saved run its time.
//!
//! ```text
//! at 0ms with seed=1 delay=100 jitter=20 loss=0 ping=500 timeout=1000 back-off=fixed: elect L0
//! at 93ms: deliver L0>A1 p1a(0.0)
//! ```

use std::fmt;
use std::time::Duration;

use crate::sim::TimingSettings;

use super::error::quote_user_input;

/// The time of a step, and the settings that take effect with it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StepTiming {
    /// The virtual time of the step.
    pub time: Duration,
    /// The new settings, or `None` if they are those of the previous step.
    pub settings: Option<TimingSettings>,
}

/// The reason why a line that begins with `at` has no valid timestamp.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum StepTimingError {
    /// The time, the word `with` or the colon is missing or malformed.
    #[error("expected a time in milliseconds and a colon, as in `at 1250ms: crash L0`")]
    Malformed,
    /// A word after `with` is not a known setting with a valid value.
    #[error(
        "{0} is not a timing setting; expected one like seed=1, delay=100, jitter=20, loss=5, \
         ping=500, timeout=1000 or back-off=aimd"
    )]
    InvalidSetting(String),
}

impl StepTiming {
    /// Splits `line` into its timestamp, if it has one, and its action. Settings that a `with`
    /// clause leaves out have their default values.
    ///
    /// # Errors
    ///
    /// Returns a [`StepTimingError`] if `line` begins with `at`, but not with a valid timestamp.
    pub fn split_from_line(line: &str) -> Result<(Option<Self>, &str), StepTimingError> {
        let Some(rest) = line.strip_prefix("at ") else {
            return Ok((None, line));
        };
        let (prefix, action) = rest.split_once(':').ok_or(StepTimingError::Malformed)?;
        let mut words = prefix.split_whitespace();
        let time = words
            .next()
            .and_then(|word| parse_millis(word.strip_suffix("ms")?));
        let time = time.ok_or(StepTimingError::Malformed)?;
        let settings = match words.next() {
            None => None,
            Some("with") => Some(parse_timing_settings(words)?),
            Some(_) => return Err(StepTimingError::Malformed),
        };
        Ok((Some(Self { time, settings }), action.trim_start()))
    }
}

fn parse_timing_settings<'a>(
    words: impl Iterator<Item = &'a str>,
) -> Result<TimingSettings, StepTimingError> {
    let mut settings = TimingSettings::default();
    for word in words {
        apply_setting(&mut settings, word)
            .ok_or_else(|| StepTimingError::InvalidSetting(quote_user_input(word)))?;
    }
    Ok(settings)
}

fn apply_setting(settings: &mut TimingSettings, word: &str) -> Option<()> {
    let (name, value) = word.split_once('=')?;
    match name {
        "seed" => settings.seed = value.parse().ok()?,
        "delay" => settings.delay = parse_millis(value)?,
        "jitter" => settings.jitter = parse_millis(value)?,
        "loss" => settings.loss_percent = value.parse().ok()?,
        "ping" => settings.ping_interval = parse_millis(value)?,
        "timeout" => settings.timeout = parse_millis(value)?,
        "back-off" => settings.back_off = value.parse().ok()?,
        _ => return None,
    }
    Some(())
}

fn parse_millis(number: &str) -> Option<Duration> {
    number.parse().ok().map(Duration::from_millis)
}

/// Writes the prefix, including the colon.
impl fmt::Display for StepTiming {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "at {}ms", self.time.as_millis())?;
        if let Some(settings) = &self.settings {
            write!(
                f,
                " with seed={} delay={} jitter={} loss={} ping={} timeout={} back-off={}",
                settings.seed,
                settings.delay.as_millis(),
                settings.jitter.as_millis(),
                settings.loss_percent,
                settings.ping_interval.as_millis(),
                settings.timeout.as_millis(),
                settings.back_off,
            )?;
        }
        f.write_str(":")
    }
}
