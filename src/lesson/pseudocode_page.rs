//! The pseudocode of all roles, with each line linked to the lesson page that motivates it.

use std::sync::Arc;

use crate::narration::pseudocode::{CodeLine, LISTINGS, Listing};
use crate::protocol::ProtocolOptions;
use crate::syntax::{CodeLineName, Lesson, Page};

use super::built_in::built_in_lessons;

/// A line of pseudocode, or the heading of a role.
#[derive(Clone, Copy, Debug)]
pub struct LinkedCodeLine {
    /// The text, indented by two spaces per level.
    pub text: &'static str,
    /// The lesson and page number (from 1) that show what goes wrong without this line, or `None`
    /// for a heading.
    pub page: Option<(&'static Arc<Lesson>, usize)>,
}

/// Returns the pseudocode of every role as it reads under `options`, including lines that `options`
/// never executes. A line that no page explains shares the page of the line above it.
pub fn pseudocode_with_lesson_links(options: &ProtocolOptions) -> Vec<LinkedCodeLine> {
    let mut lines = Vec::new();
    for listing in LISTINGS {
        let Some(title) = listing.title else { continue };
        lines.push(LinkedCodeLine {
            text: title,
            page: None,
        });
        let mut page = None;
        for line in listing.lines {
            page = page_that_explains(listing, line).or(page);
            lines.push(LinkedCodeLine {
                text: line.text(options),
                page,
            });
        }
    }
    lines
}

fn page_that_explains(listing: &Listing, line: &CodeLine) -> Option<(&'static Arc<Lesson>, usize)> {
    let explains = |page: &Page| page.explains.iter().any(|name| name.matches(listing, line));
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

#[cfg(test)]
mod tests {
    use super::*;
    use crate::syntax::LessonTrack;

    #[test]
    fn every_line_links_to_a_page_of_a_course_or_implementation_lesson() {
        let is_heading = |text| LISTINGS.iter().any(|listing| listing.title == Some(text));
        let has_valid_link = |line: &LinkedCodeLine| {
            let track = line.page.and_then(|(lesson, _)| lesson.track);
            matches!(track, Some(LessonTrack::Course | LessonTrack::Implement))
        };
        let mut broken = pseudocode_with_lesson_links(&ProtocolOptions::default());
        broken.retain(|line| !is_heading(line.text) && !has_valid_link(line));
        let texts: Vec<&str> = broken.iter().map(|line| line.text).collect();
        assert!(texts.is_empty(), "no page `explains` {texts:#?}");
    }
}
