//! The strings of a lesson file.

use std::fmt;
use std::ops::Deref;

use serde::de::Error as _;
use serde::{Deserialize, Deserializer};

use super::error::{is_unprintable, quote_user_input};
use super::markdown;

/// A string from a lesson file: safe to print, and without unclosed Markdown delimiters.
///
/// Lines that are wrapped in the file are joined, leaving one per paragraph or list item.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct LessonText(String);

impl LessonText {
    /// Returns the text as a string slice.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl Deref for LessonText {
    type Target = str;

    fn deref(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for LessonText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl<'de> Deserialize<'de> for LessonText {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = markdown::join_wrapped_lines(&String::deserialize(deserializer)?);
        if text.contains(|char| is_unprintable(char) && char != '\n') {
            let message = format!(
                "{} contains a control character; remove it",
                quote_user_input(&text)
            );
            return Err(D::Error::custom(message));
        }
        if let Some(delimiter) = markdown::unclosed_delimiter_name(&text) {
            let message = format!("{delimiter} is never closed in {}", quote_user_input(&text));
            return Err(D::Error::custom(message));
        }
        Ok(Self(text))
    }
}
