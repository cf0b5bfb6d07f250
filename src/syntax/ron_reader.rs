//! A RON deserializer that knows the source position of each value.
//!
//! The `ron` crate reports positions only for its own errors, but most mistakes in a lesson are
//! found later, when it is played. [`RonReader`] therefore walks structs, lists and options itself
//! and leaves every other value, as well as whitespace and comments, to `ron`. As in `toml`, a type
//! asks for its position by using a reserved name, [`SPANNED`].
//!
//! Positions are not available inside enums, tuples and maps, because `ron` reads those whole.

use std::fmt::Display;

use ron::extensions::Extensions;
use serde::de::value::BorrowedStrDeserializer;
use serde::de::{self, DeserializeSeed, IntoDeserializer, MapAccess, SeqAccess, Visitor};
use serde::{Deserialize, Deserializer};

use super::error::{format_alternatives, quote, suggestion};
use super::position::Position;

/// The name of a tuple struct that is read as `(line, column, value)` from just the value.
pub(super) const SPANNED: &str = "$Spanned";

/// Returns the RON dialect of all Paxoscope files, in which `Some(…)` may be omitted.
pub(super) fn ron_options() -> ron::Options {
    ron::Options::default().with_default_extension(Extensions::IMPLICIT_SOME)
}

/// Deserializes the single value that makes up `text`.
pub(super) fn from_str<'de, T: Deserialize<'de>>(text: &'de str) -> Result<T, ReadError> {
    let mut reader = RonReader::new(text)?;
    let value = reader.read_value(std::marker::PhantomData)?;
    if !reader.rest.is_empty() {
        return Err(reader.unexpected("the end of the file"));
    }
    Ok(value)
}

/// Returns the name of the top-level struct in `text`, such as `Lesson`, if it has one.
pub(super) fn root_struct_name(text: &str) -> Option<&str> {
    RonReader::new(text).ok()?.peek_identifier()
}

/// A deserialization error.
#[derive(Debug, thiserror::Error)]
#[error("{message}")]
pub(super) struct ReadError {
    /// `None` until the error reaches the reader, because serde's constructors take no position.
    pub(super) position: Option<Position>,
    pub(super) message: String,
}

impl ReadError {
    fn or_at(mut self, position: Position) -> Self {
        self.position.get_or_insert(position);
        self
    }
}

impl de::Error for ReadError {
    fn custom<T: Display>(message: T) -> Self {
        Self {
            position: None,
            message: message.to_string(),
        }
    }

    fn unknown_field(field: &str, expected: &'static [&'static str]) -> Self {
        Self::custom(unknown_name("field", field, expected))
    }

    fn unknown_variant(variant: &str, expected: &'static [&'static str]) -> Self {
        Self::custom(unknown_name("name", variant, expected))
    }

    fn missing_field(field: &'static str) -> Self {
        Self::custom(format!("the field `{field}` is missing"))
    }
}

fn unknown_name(kind: &str, found: &str, expected: &[&str]) -> String {
    let suggestion = suggestion(found, expected.iter().copied());
    format!("unknown {kind} {}{suggestion}", quote(found))
}

/// A cursor in a RON text. It always rests on a token or at the end, never on whitespace.
struct RonReader<'de> {
    rest: &'de str,
    position: Position,
}

impl<'de> RonReader<'de> {
    fn new(text: &'de str) -> Result<Self, ReadError> {
        let mut reader = Self {
            rest: text,
            position: Position::START,
        };
        reader.skip_with_trivia(0)?;
        Ok(reader)
    }

    /// Consumes `bytes` bytes and any whitespace and comments that follow them.
    fn skip_with_trivia(&mut self, bytes: usize) -> Result<(), ReadError> {
        self.consume(bytes);
        // `ron` skips whitespace and comments when a deserializer is created.
        let after_comments = self.ron()?.remainder();
        self.consume(self.rest.len() - after_comments.len());
        Ok(())
    }

    fn consume(&mut self, bytes: usize) {
        let (consumed, rest) = self.rest.split_at(bytes);
        self.position = self.position.after(consumed);
        self.rest = rest;
    }

    fn ron(&self) -> Result<ron::Deserializer<'de>, ReadError> {
        ron::Deserializer::from_str_with_options(self.rest, &ron_options())
            .map_err(|error| self.convert_error(&error))
    }

    /// Lets `ron` read the next value.
    fn delegate<T>(
        &mut self,
        read: impl FnOnce(&mut ron::Deserializer<'de>) -> Result<T, ron::Error>,
    ) -> Result<T, ReadError> {
        let mut ron = self.ron()?;
        let value = read(&mut ron).map_err(|error| self.convert_error(&ron.span_error(error)))?;
        self.skip_with_trivia(self.rest.len() - ron.remainder().len())?;
        Ok(value)
    }

    fn convert_error(&self, error: &ron::error::SpannedError) -> ReadError {
        let message = match &error.code {
            ron::Error::NoSuchEnumVariant {
                expected, found, ..
            } => unknown_name("name", found, expected),
            other => other.to_string(),
        };
        let relative = Position {
            line: error.span.start.line,
            column: error.span.start.col,
        };
        ReadError {
            position: Some(self.position.offset_by(relative)),
            message,
        }
    }

    /// Reads one value. Errors that have no position yet get the position of its first token.
    fn read_value<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, ReadError> {
        let start = self.position;
        seed.deserialize(self).map_err(|error| error.or_at(start))
    }

    fn peek_identifier(&self) -> Option<&'de str> {
        let is_boundary = |char: char| !char.is_alphanumeric() && char != '_';
        let identifier = self.rest.split(is_boundary).next()?;
        (!identifier.is_empty()).then_some(identifier)
    }

    fn eat(&mut self, token: char) -> Result<bool, ReadError> {
        let is_next = self.rest.starts_with(token);
        if is_next {
            self.skip_with_trivia(token.len_utf8())?;
        }
        Ok(is_next)
    }

    fn expect(&mut self, token: char) -> Result<(), ReadError> {
        if self.eat(token)? {
            return Ok(());
        }
        Err(self.unexpected(&format!("`{token}`")))
    }

    /// Consumes the comma after an element, which is optional before the `closing` bracket.
    fn end_element(&mut self, closing: char) -> Result<(), ReadError> {
        if self.eat(',')? || self.rest.starts_with(closing) {
            return Ok(());
        }
        Err(self.unexpected(&format!("`,` or `{closing}`")))
    }

    /// Consumes the name of a struct.
    ///
    /// A single name may be omitted. If `names` lists several, as in `Say|Do`, one is required.
    fn read_struct_name(&mut self, names: &str) -> Result<(), ReadError> {
        let names: Vec<&str> = names.split('|').collect();
        match self.peek_identifier() {
            Some(found) if names.contains(&found) => self.skip_with_trivia(found.len()),
            None if names.len() == 1 => Ok(()),
            Some(found) if found.starts_with(char::is_alphabetic) => {
                Err(de::Error::custom(unknown_name("name", found, &names)))
            }
            _ if names.len() == 1 => Err(self.unexpected("`(`")),
            _ => Err(self.unexpected(&format_alternatives(names))),
        }
    }

    fn unexpected(&self, expected: &str) -> ReadError {
        let found = match self.rest.split_whitespace().next() {
            Some(token) => quote(self.peek_identifier().unwrap_or(token)),
            None => "the end of the file".to_owned(),
        };
        ReadError {
            position: Some(self.position),
            message: format!("expected {expected}, found {found}"),
        }
    }
}

/// Implements `Deserializer` methods by passing them on to `ron`.
macro_rules! delegate_to_ron {
    ($($method:ident($($argument:ident: $type:ty),*))*) => {$(
        fn $method<V: Visitor<'de>>(
            self,
            $($argument: $type,)*
            visitor: V,
        ) -> Result<V::Value, ReadError> {
            self.delegate(|ron| ron.$method($($argument,)* visitor))
        }
    )*};
}

impl<'de> Deserializer<'de> for &mut RonReader<'de> {
    type Error = ReadError;

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        _fields: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, ReadError> {
        self.read_struct_name(name)?;
        self.expect('(')?;
        let value = visitor.visit_map(&mut *self)?;
        self.expect(')')?;
        Ok(value)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        self.expect('[')?;
        let value = visitor.visit_seq(&mut *self)?;
        self.expect(']')?;
        Ok(value)
    }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, ReadError> {
        match self.peek_identifier() {
            Some(keyword @ "None") => {
                self.skip_with_trivia(keyword.len())?;
                visitor.visit_none()
            }
            Some(keyword @ "Some") => {
                self.skip_with_trivia(keyword.len())?;
                self.expect('(')?;
                let value = visitor.visit_some(&mut *self)?;
                self.end_element(')')?;
                self.expect(')')?;
                Ok(value)
            }
            _ => visitor.visit_some(self),
        }
    }

    fn deserialize_tuple_struct<V: Visitor<'de>>(
        self,
        name: &'static str,
        len: usize,
        visitor: V,
    ) -> Result<V::Value, ReadError> {
        if name != SPANNED {
            return self.delegate(|ron| ron.deserialize_tuple_struct(name, len, visitor));
        }
        visitor.visit_seq(SpannedAccess {
            coordinates: [self.position.line, self.position.column].into_iter(),
            reader: self,
        })
    }

    delegate_to_ron! {
        deserialize_any() deserialize_ignored_any() deserialize_identifier() deserialize_bool()
        deserialize_i8() deserialize_i16() deserialize_i32() deserialize_i64()
        deserialize_u8() deserialize_u16() deserialize_u32() deserialize_u64()
        deserialize_f32() deserialize_f64() deserialize_char() deserialize_str()
        deserialize_string() deserialize_bytes() deserialize_byte_buf() deserialize_unit()
        deserialize_map() deserialize_tuple(len: usize)
        deserialize_unit_struct(name: &'static str)
        deserialize_newtype_struct(name: &'static str)
        deserialize_enum(name: &'static str, variants: &'static [&'static str])
    }
}

/// Reads the fields of a struct.
impl<'de> MapAccess<'de> for RonReader<'de> {
    type Error = ReadError;

    fn next_key_seed<S: DeserializeSeed<'de>>(
        &mut self,
        seed: S,
    ) -> Result<Option<S::Value>, ReadError> {
        if self.rest.starts_with(')') {
            return Ok(None);
        }
        let Some(name) = self.peek_identifier() else {
            return Err(self.unexpected("a field name or `)`"));
        };
        let key = seed
            .deserialize(BorrowedStrDeserializer::<ReadError>::new(name))
            .map_err(|error| error.or_at(self.position))?;
        self.skip_with_trivia(name.len())?;
        Ok(Some(key))
    }

    fn next_value_seed<S: DeserializeSeed<'de>>(&mut self, seed: S) -> Result<S::Value, ReadError> {
        self.expect(':')?;
        let value = self.read_value(seed)?;
        self.end_element(')')?;
        Ok(value)
    }
}

/// Reads the elements of a list.
impl<'de> SeqAccess<'de> for RonReader<'de> {
    type Error = ReadError;

    fn next_element_seed<S: DeserializeSeed<'de>>(
        &mut self,
        seed: S,
    ) -> Result<Option<S::Value>, ReadError> {
        if self.rest.starts_with(']') {
            return Ok(None);
        }
        let value = self.read_value(seed)?;
        self.end_element(']')?;
        Ok(Some(value))
    }
}

/// Yields the line, the column and then the value itself.
struct SpannedAccess<'a, 'de> {
    coordinates: std::array::IntoIter<usize, 2>,
    reader: &'a mut RonReader<'de>,
}

impl<'de> SeqAccess<'de> for SpannedAccess<'_, 'de> {
    type Error = ReadError;

    fn next_element_seed<S: DeserializeSeed<'de>>(
        &mut self,
        seed: S,
    ) -> Result<Option<S::Value>, ReadError> {
        match self.coordinates.next() {
            Some(coordinate) => seed.deserialize(coordinate.into_deserializer()).map(Some),
            None => self.reader.read_value(seed).map(Some),
        }
    }
}
