//! Pseudocode for each role, adapted from the paper's Figures 1, 4, 6 and 7.
//!
//! Each line knows which handler branches execute it, how it reads in other protocol variants,
//! which values to display next to it, and which lesson page explains it.

mod annotations;
mod listings;

use std::fmt;

use crate::protocol::{HandlerBranch, ProtocolConfig};
use crate::sim::Step;

pub use listings::LISTINGS;
pub(super) use listings::{CLIENT_TIMER, ELECTION_TIMEOUT, LEADER_TIMER, REPLICA_TIMER};

/// The pseudocode of one role or timer.
#[derive(Debug)]
pub struct Listing {
    /// Heading on the pseudocode page. A listing without one is left off that page.
    pub title: &'static str,
    /// The lines, indented by two spaces per level.
    pub lines: &'static [CodeLine],
}

/// Alternative texts of a line, each with the condition under which it applies.
type Variants = &'static [(fn(&ProtocolConfig) -> bool, &'static str)];

/// Returns the values to display next to a line, if the branch provides any.
type Annotator = fn(&Step, HandlerBranch) -> Option<Annotation>;

/// A line of pseudocode.
#[derive(Clone, Copy, Debug)]
pub struct CodeLine {
    text: &'static str,
    /// Ids of the branches that execute the line. An id that ends in a dot is a prefix.
    branch_ids: &'static [&'static str],
    variants: Variants,
    /// A branch that annotates the line also counts as executing it.
    annotator: Annotator,
    /// The id of a lesson and the title of its page that shows why the line is needed. `None`
    /// means the same page as for the previous line.
    pub lesson_page: Option<(&'static str, &'static str)>,
}

/// The values that an executed line compared or assigned.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Annotation {
    /// The values as text: `0.1 > 0.0`.
    pub values: String,
    /// Whether the line's condition held, or `None` if the values are not a condition.
    pub holds: Option<bool>,
}

impl fmt::Display for Annotation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let holds = match self.holds {
            Some(true) => "yes: ",
            Some(false) => "no: ",
            None => "",
        };
        write!(f, "{holds}{}", self.values)
    }
}

impl CodeLine {
    /// Returns the text of the line in the protocol variant that `config` selects.
    pub fn text(&self, config: &ProtocolConfig) -> &'static str {
        let variant = self.variants.iter().find(|(applies, _)| applies(config));
        variant.map_or(self.text, |(_, text)| text)
    }

    /// Returns `true` if the handler branch with id `branch_id` executes this line.
    pub fn is_run_by(&self, branch_id: &str) -> bool {
        let mut ids = self.branch_ids.iter();
        ids.any(|id| branch_id == *id || (id.ends_with('.') && branch_id.starts_with(id)))
    }

    /// Returns the values that `branch`, which ran in `step`, used on this line.
    pub fn annotation(&self, step: &Step, branch: HandlerBranch) -> Option<Annotation> {
        (self.annotator)(step, branch)
    }

    const fn explained_in(self, lesson: &'static str, page: &'static str) -> Self {
        Self {
            lesson_page: Some((lesson, page)),
            ..self
        }
    }

    const fn with_variants(self, variants: Variants) -> Self {
        Self { variants, ..self }
    }

    const fn annotated(self, annotator: Annotator) -> Self {
        Self { annotator, ..self }
    }
}

const fn line(text: &'static str, branch_ids: &'static [&'static str]) -> CodeLine {
    CodeLine {
        text,
        branch_ids,
        variants: &[],
        annotator: |_, _| None,
        lesson_page: None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_line_fits_on_a_slide() {
        for line in LISTINGS.iter().flat_map(|listing| listing.lines) {
            let variants = line.variants.iter().map(|(_, text)| *text);
            for text in variants.chain([line.text]) {
                assert!(text.chars().count() <= 52, "{text}");
            }
        }
    }
}
