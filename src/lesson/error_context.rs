//! The part of a lesson that an error is about.

use crate::syntax::{FileError, Lesson, SourceLine};

/// A part of a lesson, with the name by which errors call it.
#[derive(Clone)]
pub(super) struct ErrorContext<'a> {
    pub(super) lesson: &'a Lesson,
    pub(super) description: String,
}

impl<'a> ErrorContext<'a> {
    /// `page 4 (A late p1a)`
    pub(super) fn for_page(lesson: &'a Lesson, index: usize) -> Self {
        let title: String = lesson.pages[index].title.text.chars().take(60).collect();
        Self {
            lesson,
            description: format!("page {} ({title})", index + 1),
        }
    }

    /// A part of this part: `page 4 (A late p1a), future "lost"`.
    pub(super) fn nested(&self, name: &str) -> Self {
        Self {
            lesson: self.lesson,
            description: format!("{}, {name}", self.description),
        }
    }

    /// What is wrong, at a line of the lesson's file.
    pub(super) fn error(&self, line: &SourceLine, what: &str) -> FileError {
        FileError::new(
            &self.lesson.file,
            line.position,
            format!("{}: {what}", self.description),
        )
    }
}
