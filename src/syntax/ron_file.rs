//! Loading a RON file: one way for scenarios, lessons and whatever is saved, so that their errors
//! look alike.

use std::cell::RefCell;
use std::fmt;

use ron::extensions::Extensions;
use ron::value::RawValue;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use super::error::{FileError, Position, is_unprintable, quote, suggestion};
use super::markdown;

/// Reads a RON file. What is wrong is told with line and column, what was expected and the nearest
/// name.
pub fn parse_ron<T: DeserializeOwned>(file: &str, text: &str) -> Result<T, FileError> {
    let text = strip_bom(text);
    for (byte, char) in text.char_indices() {
        if is_unprintable(char) && !matches!(char, '\n' | '\r' | '\t') {
            let char = char.escape_unicode();
            let what = format!("the invisible character {char} in the text; take it out");
            return Err(FileError::new(
                file,
                Position::from_byte_offset(text, byte),
                what,
            ));
        }
    }
    let outer = READING.replace(Some(Reading::new(text)));
    let parsed = ron_options().from_str(text);
    READING.set(outer);
    parsed.map_err(|error| to_file_error(file, &error))
}

/// The version of a file's format: only the newest one can be read.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub struct FormatVersion<const NEWEST: u32>;

impl<const NEWEST: u32> Serialize for FormatVersion<NEWEST> {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_u32(NEWEST)
    }
}

impl<'de, const NEWEST: u32> Deserialize<'de> for FormatVersion<NEWEST> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let Spanned {
            value: found,
            position: at,
        } = Spanned::<u32>::deserialize(deserializer)?;
        if found == NEWEST {
            return Ok(Self);
        }
        let mut what = format!("the file has format {found}: expected format {NEWEST}");
        if found > NEWEST {
            what.push_str("; a newer paxoscope can read it");
        }
        Err(error_at(at, &what))
    }
}

pub(super) fn ron_options() -> ron::Options {
    ron::Options::default().with_default_extension(Extensions::IMPLICIT_SOME)
}

/// Some editors begin a file with an invisible byte order mark.
fn strip_bom(text: &str) -> &str {
    text.strip_prefix('\u{feff}').unwrap_or(text)
}

/// A value of a RON file with its place, for what can be wrong with it that RON does not see.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default, Serialize)]
#[serde(transparent)]
#[allow(missing_docs)]
pub struct Spanned<T> {
    pub value: T,
    #[serde(skip)]
    pub position: Position,
}

/// A text in memory, and the place in it that was asked for last: the next one is near, however
/// long the lines are.
struct Reading {
    address: usize,
    text: String,
    last_byte: usize,
    last: Position,
}

thread_local! {
    /// The text that `parse_ron` is reading. A value asks it for its place, because serde hands
    /// nothing down to a value.
    static READING: RefCell<Option<Reading>> = const { RefCell::new(None) };
}

impl Reading {
    fn new(text: &str) -> Self {
        Self {
            address: text.as_ptr().addr(),
            text: text.to_owned(),
            last_byte: 0,
            last: Position { line: 1, column: 1 },
        }
    }

    fn place(&mut self, part: &str) -> Option<Position> {
        let byte = part.as_ptr().addr().checked_sub(self.address)?;
        let is_after = byte >= self.last_byte;
        let between = if is_after {
            self.text.get(self.last_byte..byte)?
        } else {
            self.text.get(byte..self.last_byte)?
        };
        let lines = between.matches('\n').count();
        let columns = between.chars().count();
        let Position { line, column } = self.last;
        self.last_byte = byte;
        self.last = Position {
            line: if is_after { line + lines } else { line - lines },
            column: if lines > 0 {
                let line = self.text[..byte].rsplit('\n').next().unwrap_or_default();
                line.chars().count() + 1
            } else if is_after {
                column + columns
            } else {
                column - columns
            },
        };
        Some(self.last)
    }
}

/// Where this part of the text that is being read begins.
pub(super) fn place_of(part: &str) -> Position {
    READING.with_borrow_mut(|reading| match reading {
        Some(reading) => reading.place(part).unwrap_or_default(),
        None => Position::default(),
    })
}

impl<'de, T: DeserializeOwned> Deserialize<'de> for Spanned<T> {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = <&RawValue>::deserialize(deserializer)?.trim().get_ron();
        Ok(Self {
            value: parse_part(text)?,
            position: place_of(text),
        })
    }
}

/// Reads a part of the text that is being read by itself.
pub(super) fn parse_part<T: DeserializeOwned, E: serde::de::Error>(text: &str) -> Result<T, E> {
    ron_options()
        .from_str(text)
        .map_err(|error| match &error.code {
            // A part of the value has told its place already.
            ron::Error::Message(message) if message.starts_with(MARK) => E::custom(message),
            _ => error_in(text, &to_file_error("", &error)),
        })
}

impl<T> From<T> for Spanned<T> {
    fn from(value: T) -> Self {
        Self {
            value,
            position: Position::default(),
        }
    }
}

/// Stands around the place that a part of a file puts before its error: RON itself would only tell
/// where the value ends. No file has this character in it.
const MARK: char = '\u{1}';

/// An error at this place of the file.
pub(super) fn error_at<E: serde::de::Error>(
    Position { line, column }: Position,
    clause: &str,
) -> E {
    E::custom(format!("{MARK}{line}:{column}{MARK}{clause}"))
}

/// An error in this part of the file, which was read by itself.
pub(super) fn error_in<E: serde::de::Error>(part: &str, error: &FileError) -> E {
    error_at(
        place_of(&part[error.position.byte_offset(part)..]),
        &error.message,
    )
}

/// Takes the place out of such an error.
fn located(message: &str) -> Option<(Position, &str)> {
    let (place, clause) = message.strip_prefix(MARK)?.split_once(MARK)?;
    let (line, column) = place.split_once(':')?;
    let position = Position {
        line: line.parse().ok()?,
        column: column.parse().ok()?,
    };
    Some((position, clause))
}

/// The name of the file's value, such as `Lesson`, if it has another one than a scenario's.
pub(super) fn root_struct_name(text: &str) -> Option<String> {
    #[derive(Deserialize)]
    struct Scenario {}
    let error = ron_options().from_str::<Scenario>(strip_bom(text)).err()?;
    match error.code {
        ron::Error::ExpectedDifferentStructName { found, .. } => Some(found),
        _ => None,
    }
}

/// A line of text with its place in a file. Equal texts are equal lines, wherever they stand.
#[derive(Clone, Debug, Default, Serialize)]
#[serde(transparent)]
pub struct SourceLine {
    /// The text.
    pub text: String,
    /// Where it stands; nowhere if it was made in memory.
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
    fn from(
        Spanned {
            value: text,
            position: at,
        }: Spanned<String>,
    ) -> Self {
        Self { text, position: at }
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

/// Authors may break a text where they like; paragraphs and lists keep their lines.
impl<'de> Deserialize<'de> for SourceLine {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let Spanned {
            value,
            position: at,
        } = Spanned::<String>::deserialize(deserializer)?;
        let text = markdown::unwrap_lines(&value);
        if text
            .chars()
            .any(|char| is_unprintable(char) && char != '\n')
        {
            let text = quote(&text);
            let what = format!("control characters in {text}: expected plain text");
            return Err(error_at(at, &what));
        }
        if let Some(mark) = markdown::unclosed_delimiter(&text) {
            let text = quote(&text);
            let what = format!("{mark} is opened in {text} and not closed: expected it once more");
            return Err(error_at(at, &what));
        }
        Ok(Self { text, position: at })
    }
}

/// RON's error with its place. Of an unknown name it's said what was probably meant.
fn to_file_error(file: &str, error: &ron::error::SpannedError) -> FileError {
    if let ron::Error::Message(message) = &error.code
        && let Some((at, clause)) = located(message)
    {
        return FileError::new(file, at, clause);
    }
    let what = match &error.code {
        ron::Error::NoSuchStructField {
            expected, found, ..
        }
        | ron::Error::NoSuchEnumVariant {
            expected, found, ..
        } => {
            let names = suggestion(found, expected.iter().copied());
            format!("unknown name {}{names}", quote(found))
        }
        ron::Error::MissingStructField { field, .. } => format!("the field `{field}` is missing"),
        other => other.to_string(),
    };
    let start = &error.span.start;
    let position = Position {
        line: start.line,
        column: start.col,
    };
    FileError::new(file, position, what)
}
