//! The lessons that are compiled into the program.

use std::sync::{Arc, LazyLock};

use crate::syntax::Lesson;

/// The source of a built-in lesson.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct BuiltInLessonSource {
    /// The name by which the command line refers to the lesson.
    pub id: &'static str,
    /// The path of its file in the repository, for error messages.
    pub file: &'static str,
    /// The contents of its file.
    pub text: &'static str,
}

macro_rules! lessons {
    ($($id:literal),+ $(,)?) => {
        &[$(BuiltInLessonSource {
            id: $id,
            file: concat!("lessons/", $id, ".ron"),
            text: include_str!(concat!("../../lessons/", $id, ".ron")),
        }),+]
    };
}

/// Returns the built-in lessons in teaching order, parsing them on first use.
///
/// # Panics
///
/// Panics if one of them has a syntax error, which is a bug in Paxoscope.
pub fn built_in_lessons() -> &'static [Arc<Lesson>] {
    static LESSONS: LazyLock<Vec<Arc<Lesson>>> = LazyLock::new(|| {
        let parse = |source: &BuiltInLessonSource| {
            let lesson = Lesson::parse(source.file, source.text);
            Arc::new(lesson.expect("the tests check that every built-in lesson parses"))
        };
        built_in_sources().iter().map(parse).collect()
    });
    &LESSONS
}

/// Returns the sources of the built-in lessons, in teaching order.
pub fn built_in_sources() -> &'static [BuiltInLessonSource] {
    lessons![
        "slides",
        "introduction",
        // The main course.
        "roles",
        "acceptors",
        "leader-election",
        "proposals",
        "preemption",
        "log-gaps",
        "dueling-leaders",
        "stable-storage",
        "costs",
        "reconfiguration",
        // For implementers.
        "pseudocode-tour",
        "lost-message",
        "garbage-collection",
        "debug-from-logs",
        "colocated-roles",
        "common-bugs",
        // Going further.
        "raft",
        "lost-disk",
        "faq",
    ]
}

/// Splits a name such as `slides/5` or `mine.ron/5` into a lesson and an optional page number.
pub fn split_page_suffix(name: &str) -> (&str, Option<usize>) {
    if let Some((id, page)) = name.rsplit_once('/')
        && let Ok(page) = page.parse()
    {
        return (id, Some(page));
    }
    (name, None)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_built_in_lesson_parses_and_is_named_after_its_file() {
        for (source, lesson) in built_in_sources().iter().zip(built_in_lessons()) {
            assert_eq!(lesson.id, source.id);
        }
    }
}
