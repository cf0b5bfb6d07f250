//! Locates the errors that are found after a file has been parsed.
//!
//! A deserialized value has no line or column, so a [`FieldError`] identifies it by a
//! [`FieldPath`]. When the position is needed, the file is parsed again up to that value.

use std::fmt;

use serde::Deserializer;
use serde::de::{DeserializeSeed, Error as _, IgnoredAny, MapAccess, SeqAccess, Visitor};

use super::error::{FileError, TextPosition, strip_bom};
use super::ron_file::ron_options;

/// The path from the root of a RON document to one of its values, such as `pages[3].title`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FieldPath(pub(crate) Vec<PathSegment>);

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum PathSegment {
    Field(&'static str),
    Index(usize),
}

impl FieldPath {
    /// The path of the whole document.
    pub const ROOT: Self = Self(Vec::new());

    /// Returns the path of the field `name` of the struct or enum variant at this path.
    #[must_use]
    pub fn join_field(&self, name: &'static str) -> Self {
        self.join(PathSegment::Field(name))
    }

    /// Returns the path of the element at `index` of the list at this path.
    #[must_use]
    pub fn join_index(&self, index: usize) -> Self {
        self.join(PathSegment::Index(index))
    }

    fn join(&self, segment: PathSegment) -> Self {
        Self([&self.0[..], &[segment]].concat())
    }

    /// Returns an error about the value at this path.
    pub fn error(&self, message: impl fmt::Display) -> FieldError {
        FieldError { path: self.clone(), message: message.to_string() }
    }

    /// Returns the position of this path's value in the valid RON document `text`.
    ///
    /// For a field that was omitted, this is the position of the closest enclosing value.
    pub fn position_in(&self, text: &str) -> Option<TextPosition> {
        (0..=self.0.len()).rev().find_map(|len| {
            let seed = StopAtPathVisitor(&self.0[..len]);
            let error_at_value = ron_options().from_str_seed(strip_bom(text), seed).err()?;
            Some(error_at_value.span.end.into())
        })
    }
}

/// An invalid value that is found after its file has been parsed, such as an action that can't be
/// applied. The value is identified by its path, because its line and column are no longer known.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[error("{message}")]
pub struct FieldError {
    /// The path of the value.
    pub path: FieldPath,
    /// A one-line description of the problem.
    pub message: String,
}

impl FieldError {
    /// Adds the position of the value in `text`, the contents of `file`. This parses `text` again.
    pub fn to_file_error(&self, file: &str, text: &str) -> FileError {
        FileError::new(file, self.path.position_in(text), &self.message)
    }
}

/// Skips everything before the value at a path, and fails there so that `ron` reports a position.
#[derive(Clone, Copy)]
struct StopAtPathVisitor<'a>(&'a [PathSegment]);

impl<'de> DeserializeSeed<'de> for StopAtPathVisitor<'_> {
    type Value = ();

    fn deserialize<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        if self.0.is_empty() {
            return Err(D::Error::custom("reached the value"));
        }
        deserializer.deserialize_any(self)
    }
}

impl<'de> Visitor<'de> for StopAtPathVisitor<'_> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a struct or a list")
    }

    fn visit_some<D: Deserializer<'de>>(self, deserializer: D) -> Result<(), D::Error> {
        self.deserialize(deserializer)
    }

    fn visit_map<A: MapAccess<'de>>(self, mut fields: A) -> Result<(), A::Error> {
        while let Some(key) = fields.next_key::<String>()? {
            match self.0 {
                [PathSegment::Field(name), rest @ ..] if *name == key => {
                    fields.next_value_seed(StopAtPathVisitor(rest))?;
                }
                _ => _ = fields.next_value::<IgnoredAny>()?,
            }
        }
        Ok(())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut elements: A) -> Result<(), A::Error> {
        if let [PathSegment::Index(index), rest @ ..] = self.0 {
            for _ in 0..*index {
                elements.next_element::<IgnoredAny>()?;
            }
            elements.next_element_seed(StopAtPathVisitor(rest))?;
        }
        while elements.next_element::<IgnoredAny>()?.is_some() {}
        Ok(())
    }
}
