//! Tells lessons, runs and logs apart, so that a subcommand that gets the wrong kind of file can
//! name the right subcommand.

use std::path::Path;

use strum::VariantArray;

use super::path::{display_path, quote_path_for_shell};
use super::read::read_text;
use crate::engine::syntax::{FileError, Scenario};
use crate::lesson::format::{Lesson, is_lesson_source};

/// A kind of file that some subcommand reads.
#[derive(Clone, Copy, PartialEq, Eq, VariantArray)]
pub(crate) enum FileKind {
    Lesson,
    Run,
    Log,
}

impl FileKind {
    fn matches(self, text: &str) -> bool {
        let is_event = |line: &str| line.starts_with('{') && line.contains("\"event\"");
        match self {
            Self::Lesson => is_lesson_source(text),
            Self::Run => Scenario::parse_summary_fields("", text).is_ok(),
            Self::Log => !is_lesson_source(text) && text.lines().any(is_event),
        }
    }
}

/// Fails if `text` is recognized as a kind of file that is not in `expected`, such as a lesson that
/// was passed to `sandbox`. The error suggests the right subcommand for `path`.
pub(crate) fn reject_wrong_kind(
    path: &Path,
    text: &str,
    expected: &[FileKind],
) -> Result<(), FileError> {
    let unexpected_kind =
        FileKind::VARIANTS.iter().find(|kind| !expected.contains(kind) && kind.matches(text));
    let (advice, subcommand) = match unexpected_kind {
        Some(FileKind::Lesson) => ("this is a lesson; open it", "lesson"),
        Some(FileKind::Run) => ("this is a run; open it", "sandbox"),
        Some(FileKind::Log) => ("this is an event log; check it", "check-log"),
        None => return Ok(()),
    };
    let argument = quote_path_for_shell(path);
    let message = format!("{advice} with `paxoscope {subcommand} {argument}`");
    Err(FileError::new(&display_path(path), None, message))
}

/// Like [`read_text`], but also fails if [`reject_wrong_kind`] does.
pub(crate) fn read_text_of_kind(path: &Path, expected: &[FileKind]) -> Result<String, FileError> {
    let text = read_text(path)?;
    reject_wrong_kind(path, &text, expected)?;
    Ok(text)
}

pub(crate) fn read_lesson(path: &Path) -> Result<Lesson, FileError> {
    Lesson::parse(&display_path(path), &read_text_of_kind(path, &[FileKind::Lesson])?)
}
