//! The pseudocode of all roles, with each line linked to the lesson page that motivates it.

use std::sync::Arc;

use crate::narration::pseudocode::LISTINGS;
use crate::protocol::ProtocolOptions;
use crate::syntax::Lesson;

use super::built_in::built_in_lessons;

/// A line of pseudocode, or the heading of a role.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LinkedCodeLine {
    /// The text, indented by two spaces per level.
    pub text: &'static str,
    /// A lesson id and a page title; `None` for a heading.
    lesson_link: Option<(&'static str, &'static str)>,
}

impl LinkedCodeLine {
    /// Returns the lesson and page number (from 1) that show what goes wrong without this line, or
    /// `None` for a heading.
    pub fn linked_page(&self) -> Option<(&'static Arc<Lesson>, usize)> {
        let (id, title) = self.lesson_link?;
        let lesson = built_in_lessons().iter().find(|lesson| lesson.id == id)?;
        let index = lesson
            .pages
            .iter()
            .position(|page| page.title.as_str() == title)?;
        Some((lesson, index + 1))
    }
}

/// Returns the pseudocode of every role as it reads under `options`, including lines that `options`
/// never executes.
pub fn pseudocode_with_lesson_links(options: &ProtocolOptions) -> Vec<LinkedCodeLine> {
    let mut lines = Vec::new();
    for listing in LISTINGS {
        let Some(title) = listing.title else { continue };
        lines.push(LinkedCodeLine {
            text: title,
            lesson_link: None,
        });
        let mut lesson_link = None;
        for line in listing.lines {
            lesson_link = line.lesson_page.or(lesson_link);
            lines.push(LinkedCodeLine {
                text: line.text(options),
                lesson_link,
            });
        }
    }
    lines
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::syntax::LessonTrack;

    #[test]
    fn every_line_links_to_a_page_of_a_course_or_implementation_lesson() {
        let is_heading = |text| LISTINGS.iter().any(|listing| listing.title == Some(text));
        let has_valid_link = |line: &LinkedCodeLine| {
            let track = line.linked_page().and_then(|(lesson, _)| lesson.track);
            matches!(track, Some(LessonTrack::Course | LessonTrack::Implement))
        };
        let mut broken = pseudocode_with_lesson_links(&ProtocolOptions::default());
        broken.retain(|line| !is_heading(line.text) && !has_valid_link(line));
        assert!(broken.is_empty(), "{broken:#?}");
    }
}
