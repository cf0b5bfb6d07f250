//! The lessons that are compiled into the program. This module also links each line of pseudocode
//! to the page that explains it.

use std::sync::{Arc, OnceLock};

use super::format::{CodeLineName, Lesson, Page};
use crate::engine::narration::pseudocode::{CodeLine, LISTINGS, Listing};
use crate::engine::protocol::ProtocolOptions;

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
/// Panics if a lesson has a syntax error, which is a bug in Paxoscope.
pub fn built_in_lessons() -> &'static [Arc<Lesson>] {
    // This is not a `LazyLock`, because that would hold a pointer to the parser. The unit tests
    // would then have to compile the parser, although they never call it.
    static LESSONS: OnceLock<Vec<Arc<Lesson>>> = OnceLock::new();
    LESSONS.get_or_init(|| {
        let parse = |source: &BuiltInLessonSource| {
            let lesson = Lesson::parse(source.file, source.text);
            Arc::new(lesson.expect("the tests check that every built-in lesson parses"))
        };
        built_in_sources().iter().map(parse).collect()
    })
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
        "safety",
        "log-gaps",
        "dueling-leaders",
        "stable-storage",
        "costs",
        "reconfiguration",
        "review",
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

/// Returns `true` if `lesson` was parsed from the text of a built-in lesson.
pub(super) fn is_built_in(lesson: &Lesson) -> bool {
    built_in_sources().iter().any(|source| source.text == lesson.source())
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

/// A line of pseudocode, or the heading of a role.
#[derive(Clone, Copy, Debug)]
pub struct LinkedCodeLine {
    /// The text, indented by two spaces per level.
    pub text: &'static str,
    /// The lesson and the 1-based page number that explain this line. A line without its own
    /// explanation links to the same page as the line above. This is `None` for a heading.
    pub page: Option<(&'static Arc<Lesson>, usize)>,
}

/// Returns the pseudocode of every role, with links to the built-in lessons. `options` can change
/// the wording of a line, but never remove a line.
pub fn pseudocode_with_lesson_links(options: &ProtocolOptions) -> Vec<LinkedCodeLine> {
    let mut lines = Vec::new();
    for listing in LISTINGS {
        let Some(title) = listing.title else { continue };
        lines.push(LinkedCodeLine { text: title, page: None });
        let mut page = None;
        for line in listing.lines {
            page = page_that_explains(listing, line).or(page);
            lines.push(LinkedCodeLine { text: line.text(options), page });
        }
    }
    lines
}

fn page_that_explains(listing: &Listing, line: &CodeLine) -> Option<(&'static Arc<Lesson>, usize)> {
    let explains =
        |page: &Page| page.explained_code_lines.iter().any(|name| name.matches(listing, line));
    built_in_lessons().iter().find_map(|lesson| {
        let index = lesson.pages.iter().position(explains)?;
        Some((lesson, index + 1))
    })
}

/// Returns `true` if the pseudocode has a line called `name`.
pub(super) fn is_line_of_pseudocode(name: &CodeLineName) -> bool {
    let has_line =
        |listing: &&Listing| listing.lines.iter().any(|line| name.matches(listing, line));
    LISTINGS.iter().any(has_line)
}
