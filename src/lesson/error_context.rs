//! Prefixes an error with the part of the lesson that it concerns.

use std::fmt::Display;

use crate::syntax::{Alternative, FileError, Lesson, SourceLine};

const MAX_TITLE_CHARS: usize = 60;

/// A part of a lesson as errors name it, such as `page 4 (A late p1a), alternative "lost"`.
pub(super) struct ErrorContext<'a> {
    file: &'a str,
    description: String,
}

impl<'a> ErrorContext<'a> {
    /// Returns the context of the actions that run before the first page.
    pub(super) fn for_setup(lesson: &'a Lesson) -> Self {
        Self {
            file: &lesson.file,
            description: "`setup`".to_owned(),
        }
    }

    /// Returns the context of the page at `index`.
    pub(super) fn for_page(lesson: &'a Lesson, index: usize) -> Self {
        let title = lesson.pages[index].title.text.chars();
        let title: String = title.take(MAX_TITLE_CHARS).collect();
        Self {
            file: &lesson.file,
            description: format!("page {} ({title})", index + 1),
        }
    }

    /// Narrows this context to the field called `name`.
    pub(super) fn field(&self, name: &str) -> Self {
        self.nested(&format!("`{name}`"))
    }

    /// Narrows this context to one of a page's alternatives.
    pub(super) fn alternative(&self, alternative: &Alternative) -> Self {
        self.nested(&format!("alternative \"{}\"", alternative.name))
    }

    fn nested(&self, name: &str) -> Self {
        Self {
            file: self.file,
            description: format!("{}, {name}", self.description),
        }
    }

    /// Returns an error that points at `line`.
    pub(super) fn error(&self, line: &SourceLine, message: impl Display) -> FileError {
        let message = format!("{}: {message}", self.description);
        FileError::new(self.file, line.position, message)
    }
}
