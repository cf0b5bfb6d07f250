//! The random code that identifies a student's work in a lesson, and the last line of a result,
//! which gives that code:
//!
//! ```text
//! Result 7f3a9c21e4, made 2027-01-08T13:12:05Z.
//! ```

use std::fmt;
use std::str::FromStr;

use jiff::Timestamp;
use serde::{Deserialize, Serialize};

/// A random code for a student's work in one lesson. It says nothing about the student or the
/// computer. `paxoscope tally` counts only one result with each code.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub struct ResultCode(u64);

/// The error for a text that is not a [`ResultCode`].
#[derive(Debug, thiserror::Error)]
#[error("expected a code of ten hexadecimal digits, such as 7f3a9c21e4")]
pub struct ParseCodeError;

impl ResultCode {
    /// The number of hexadecimal digits in a code.
    pub const DIGITS: usize = 10;

    /// Creates a code from a random number.
    pub const fn from_random_bits(bits: u64) -> Self {
        Self(bits % (1 << (4 * Self::DIGITS)))
    }

    /// Returns the last line of a result that is shown or printed at `unix_time`, with its newline.
    pub fn result_line(self, unix_time: u64) -> String {
        let time = Timestamp::from_second(unix_time as i64).unwrap_or_default();
        // The period keeps the time from becoming part of the next lesson's id if a course system
        // removes the line breaks.
        format!("Result {self}, made {time}.\n")
    }
}

impl fmt::Display for ResultCode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:01$x}", self.0, Self::DIGITS)
    }
}

impl FromStr for ResultCode {
    type Err = ParseCodeError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let bits = u64::from_str_radix(text, 16).ok().filter(|_| text.len() == Self::DIGITS);
        bits.map(Self).ok_or(ParseCodeError)
    }
}

impl TryFrom<String> for ResultCode {
    type Error = ParseCodeError;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        text.parse()
    }
}

impl From<ResultCode> for String {
    fn from(code: ResultCode) -> Self {
        code.to_string()
    }
}
