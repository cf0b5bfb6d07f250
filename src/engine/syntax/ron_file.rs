//! Loads RON files. Lessons, scenarios and saved data share this loader and its error format.

use ron::extensions::Extensions;
use serde::de::{DeserializeOwned, Error as _};
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::error::{FileError, TextPosition, escape_unprintable, is_unprintable, strip_bom};
use super::ron_error::{
    StructHints, advice_on_predicate_arguments, describe_error, describe_mistake_in_string,
    describe_unusual_space,
};

/// Returns the RON dialect of all Paxoscope files, in which `Some(x)` may be written as `x`, and
/// `Task((goal: …))` is written as `Task(goal: …)`.
pub(crate) fn ron_options() -> ron::Options {
    let extensions = Extensions::IMPLICIT_SOME | Extensions::UNWRAP_VARIANT_NEWTYPES;
    ron::Options::default().with_default_extension(extensions)
}

/// Deserializes the RON document `text`. `file` is the name to use in error messages.
///
/// # Errors
///
/// Returns a [`FileError`] with a line and column if `text` contains an unprintable character, is
/// not valid RON, or does not match `T`. For a misspelled name it suggests the closest valid one.
pub fn parse_ron<T: DeserializeOwned>(file: &str, text: &str) -> Result<T, FileError> {
    parse_ron_with_hints(file, text, StructHints::default())
}

/// Like [`parse_ron`], but adds `hints` to the errors that they apply to.
pub(crate) fn parse_ron_with_hints<T: DeserializeOwned>(
    file: &str,
    text: &str,
    hints: StructHints<'_>,
) -> Result<T, FileError> {
    let text = strip_bom(text);
    let is_forbidden = |char| is_unprintable(char) && !matches!(char, '\n' | '\r' | '\t');
    if let Some((offset, char)) = text.char_indices().find(|(_, char)| is_forbidden(*char)) {
        let position = TextPosition::from_byte_offset(text, offset);
        let message = format!("invisible character {}; remove it", char.escape_unicode());
        return Err(FileError::new(file, Some(position), message));
    }
    ron_options().from_str(text).map_err(|error| {
        let advice = advice_on_predicate_arguments(text, &error).unwrap_or_default();
        let mistake = describe_unusual_space(text, &error)
            .or_else(|| describe_mistake_in_string(text, &error));
        let (position, message) = mistake.unwrap_or_else(|| {
            let (position, message) = describe_error(text, error, hints);
            (position, message + &advice)
        });
        FileError::new(file, Some(position), escape_unprintable(&message))
    })
}

/// Returns `true` if the file name `name` ends in `.ron`, in any letter case.
pub(crate) fn has_ron_extension(name: &str) -> bool {
    name.rsplit_once('.').is_some_and(|(_, extension)| extension.eq_ignore_ascii_case("ron"))
}

/// Returns the name of the top-level struct in `text`, such as `Lesson`, if it has one.
pub(crate) fn root_struct_name(text: &str) -> Option<&str> {
    // A new deserializer has already skipped the leading comments.
    let value = ron::Deserializer::from_str(strip_bom(text)).ok()?.remainder();
    let name = value.split(|char: char| !char.is_alphanumeric()).next()?;
    (!name.is_empty()).then_some(name)
}

/// The `format` field of a file. It serializes as the number 1, and reading any other number fails.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct FormatVersion;

impl FormatVersion {
    const NUMBER: u32 = 1;
}

impl Serialize for FormatVersion {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_u32(Self::NUMBER)
    }
}

impl<'de> Deserialize<'de> for FormatVersion {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        match u32::deserialize(deserializer)? {
            Self::NUMBER => Ok(Self),
            found => Err(D::Error::custom(format!(
                "unsupported format {found}: this version of Paxoscope reads only `format: {}`",
                Self::NUMBER
            ))),
        }
    }
}
