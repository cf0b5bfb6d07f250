//! The lessons that are part of the program.

use std::sync::{Arc, LazyLock};

use crate::syntax::Lesson;

/// A lesson file that is part of the program.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct BuiltInLesson {
    /// What it is called on the command line.
    pub id: &'static str,
    /// The file's name in errors.
    pub file: &'static str,
    /// The whole file.
    pub text: &'static str,
}

macro_rules! lessons {
    ($($id:literal),+ $(,)?) => {
        &[$(BuiltInLesson {
            id: $id,
            file: concat!("lessons/", $id, ".ron"),
            text: include_str!(concat!("../../lessons/", $id, ".ron")),
        }),+]
    };
}

/// All lessons that are part of the program, in the order of the course.
pub fn built_in_lessons() -> &'static [Arc<Lesson>] {
    static COURSE: LazyLock<Vec<Arc<Lesson>>> = LazyLock::new(|| {
        let mut course = Vec::new();
        for lesson in built_in_sources() {
            if let Ok(lesson) = Lesson::parse(lesson.file, lesson.text) {
                course.push(Arc::new(lesson));
            }
        }
        course
    });
    &COURSE
}

/// The built-in lessons, in the order in which they are taught.
pub fn built_in_sources() -> &'static [BuiltInLesson] {
    lessons![
        "lecture",
        "slides",
        "one-seat",
        "past",
        "two-pasts",
        "every-seat",
        "duel",
        "hole",
        "acceptor-disks",
        "costs",
        "write-in-python",
        "roles",
        "whole-program",
        "lost-message",
        "debug-from-logs",
        "one-server",
        "twelve-bugs",
        "raft",
        "phones",
        "what-if",
    ]
}

/// `past/5` is the fifth page of `past`, and `mine.ron/5` that of a file.
pub fn split_page_suffix(name: &str) -> (&str, Option<usize>) {
    if let Some((id, page)) = name.rsplit_once('/')
        && let Ok(page) = page.parse()
    {
        return (id, Some(page));
    }
    (name, None)
}
