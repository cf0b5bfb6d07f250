//! Loads RON files. Lessons, scenarios and saved data share this loader and its error format.

use std::fmt;

use serde::de::{DeserializeOwned, Error as _};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::error::{FileError, is_unprintable, quote};
use super::position::Position;
use super::{markdown, ron_reader};

/// Deserializes the RON document `text`. `file` is the name to use in error messages.
///
/// # Errors
///
/// Returns a [`FileError`] with a line and column if `text` contains an unprintable character, is
/// not valid RON, or does not match `T`. For a misspelled name it suggests the closest valid one.
pub fn parse_ron<T: DeserializeOwned>(file: &str, text: &str) -> Result<T, FileError> {
    let text = strip_bom(text);
    let is_forbidden = |char| is_unprintable(char) && !matches!(char, '\n' | '\r' | '\t');
    if let Some((offset, char)) = text.char_indices().find(|(_, char)| is_forbidden(*char)) {
        let position = Position::from_byte_offset(text, offset);
        let message = format!("invisible character {}; remove it", char.escape_unicode());
        return Err(FileError::new(file, position, message));
    }
    ron_reader::from_str(text)
        .map_err(|error| FileError::new(file, error.position.unwrap_or_default(), error.message))
}

/// Returns the name of the top-level struct in `text`, such as `Lesson`, if it has one.
pub(super) fn root_struct_name(text: &str) -> Option<&str> {
    ron_reader::root_struct_name(strip_bom(text))
}

/// Removes the byte order mark that some editors put at the start of a file.
fn strip_bom(text: &str) -> &str {
    text.strip_prefix('\u{feff}').unwrap_or(text)
}

/// The `format` field of a file. It is written as `SUPPORTED`, and any other version is rejected.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct FormatVersion<const SUPPORTED: u32>;

impl<const SUPPORTED: u32> Serialize for FormatVersion<SUPPORTED> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_u32(SUPPORTED)
    }
}

impl<'de, const SUPPORTED: u32> Deserialize<'de> for FormatVersion<SUPPORTED> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let found = u32::deserialize(deserializer)?;
        if found == SUPPORTED {
            return Ok(Self);
        }
        let mut message = format!("unsupported format {found}: expected format {SUPPORTED}");
        if found > SUPPORTED {
            message.push_str("; upgrade Paxoscope to read this file");
        }
        Err(D::Error::custom(message))
    }
}

/// A value and its position in a file, for errors that are detected after parsing.
///
/// Only [`parse_ron`] can deserialize it, and not inside an enum, a tuple or a map.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize)]
#[serde(transparent)]
pub struct Spanned<T> {
    /// The deserialized value.
    pub value: T,
    /// The position of the value's first character.
    #[serde(skip)]
    pub position: Position,
}

impl<'de, T: Deserialize<'de>> Deserialize<'de> for Spanned<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        // The name must equal `ron_reader::SPANNED`; serde accepts only a literal here.
        #[derive(Deserialize)]
        #[serde(rename = "$Spanned")]
        struct Parts<T>(usize, usize, T);

        let Parts(line, column, value) = Parts::deserialize(deserializer)?;
        let position = Position { line, column };
        Ok(Self { value, position })
    }
}

impl<T> From<T> for Spanned<T> {
    fn from(value: T) -> Self {
        Self {
            value,
            position: Position::default(),
        }
    }
}

/// A string and its position in a file. Equality ignores the position.
///
/// Deserializing joins wrapped lines, leaving one line per paragraph or list item, and rejects
/// unclosed Markdown delimiters. The restrictions of [`Spanned`] apply.
#[derive(Clone, Debug, Default, Serialize)]
#[serde(transparent)]
pub struct SourceLine {
    /// The contents of the string.
    pub text: String,
    /// The position of the opening quote.
    #[serde(skip)]
    pub position: Position,
}

impl PartialEq for SourceLine {
    fn eq(&self, other: &Self) -> bool {
        self.text == other.text
    }
}

impl Eq for SourceLine {}

impl From<Spanned<String>> for SourceLine {
    fn from(spanned: Spanned<String>) -> Self {
        Self {
            text: spanned.value,
            position: spanned.position,
        }
    }
}

impl<S: Into<String>> From<S> for SourceLine {
    fn from(text: S) -> Self {
        Self {
            text: text.into(),
            position: Position::default(),
        }
    }
}

impl fmt::Display for SourceLine {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl<'de> Deserialize<'de> for SourceLine {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let Spanned { value, position } = Spanned::<String>::deserialize(deserializer)?;
        let text = markdown::unwrap_lines(&value);
        if text.contains(|char| is_unprintable(char) && char != '\n') {
            let message = format!("{} contains a control character; remove it", quote(&text));
            return Err(D::Error::custom(message));
        }
        if let Some(delimiter) = markdown::unclosed_delimiter(&text) {
            let message = format!("{delimiter} is never closed in {}", quote(&text));
            return Err(D::Error::custom(message));
        }
        Ok(Self { text, position })
    }
}
