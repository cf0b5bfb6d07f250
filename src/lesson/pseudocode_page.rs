//! The whole program on one page: the pseudo-code of every role, each line with the page of the
//! course that shows its reason.

use std::sync::Arc;

use crate::narration::pseudocode::LISTINGS;
use crate::protocol::ProtocolConfig;
use crate::syntax::Lesson;

use super::built_in_lessons;

/// A line of the program.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct LinkedCodeLine {
    /// The line, indented by two spaces a level.
    pub text: &'static str,
    /// The id of a lesson and the title of its page, where one sees what goes wrong without the
    /// line; `None` for a role's name.
    lesson_link: Option<(&'static str, &'static str)>,
}

impl LinkedCodeLine {
    /// The lesson and the number of its page, from 1, where one sees what goes wrong without the
    /// line; `None` for a role's name.
    pub fn linked_page(&self) -> Option<(&'static Arc<Lesson>, usize)> {
        let (id, title) = self.lesson_link?;
        let lesson = built_in_lessons()
            .iter()
            .find(|lesson| lesson.id.text == id)?;
        let index = lesson
            .pages
            .iter()
            .position(|page| page.title.text == title)?;
        Some((lesson, index + 1))
    }
}

/// All lines, role by role, as they read under these rules. A line that doesn't run under them is
/// there, too.
pub fn linked_pseudocode(rules: &ProtocolConfig) -> Vec<LinkedCodeLine> {
    let mut program = Vec::new();
    for listing in LISTINGS.iter().filter(|listing| !listing.title.is_empty()) {
        program.push(LinkedCodeLine {
            text: listing.title,
            lesson_link: None,
        });
        let mut reason = None;
        for line in listing.lines {
            reason = line.lesson_page.or(reason);
            program.push(LinkedCodeLine {
                text: line.text(rules),
                lesson_link: reason,
            });
        }
    }
    program
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_reason_is_a_page_of_the_course() {
        for line in linked_pseudocode(&ProtocolConfig::default()) {
            assert!(
                line.lesson_link.is_none() || line.linked_page().is_some(),
                "{line:?}"
            );
        }
    }
}
