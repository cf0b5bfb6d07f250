//! How far a learner is in a lesson, as it is saved between two runs of the program. A lesson that
//! has changed since then takes of it what still fits, page by page.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::syntax::{FileError, FormatVersion, Position, is_valid_lesson_id, parse_ron};

/// How far a learner is in a lesson.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(rename = "Progress", deny_unknown_fields)]
pub struct Progress {
    /// The version of the format.
    pub format: FormatVersion<1>,
    /// The lesson's id.
    pub lesson: String,
    /// The title of the page that is shown.
    pub page: String,
    /// How many presses led on from where that page begins.
    pub press: usize,
    /// Whether the learner has ever reached the end.
    pub is_finished: bool,
    /// The steps with which each task was solved, by the title of its page.
    pub solved: BTreeMap<String, Vec<String>>,
    /// The steps of what is tried from here: empty if they were taken back, `None` if nobody has tried anything.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tried: Option<Vec<String>>,
    /// The same for other places: a page's title, and how many presses led on from where it begins.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub tried_elsewhere: BTreeMap<(String, usize), Vec<String>>,
}

impl Progress {
    /// Reads a progress file.
    pub fn parse(file: &str, text: &str) -> Result<Self, FileError> {
        let progress: Self = parse_ron(file, text)?;
        if !is_valid_lesson_id(&progress.lesson) {
            return Err(FileError::new(
                file,
                Position::default(),
                "`lesson` is no lesson's id",
            ));
        }
        Ok(progress)
    }

    /// The file's text.
    pub fn to_ron(&self) -> String {
        // Everything in it can be written.
        let text =
            ron::ser::to_string_pretty(self, ron::ser::PrettyConfig::default()).unwrap_or_default();
        format!(
            "// How far somebody is in a lesson of Paxoscope. Delete this file to begin it again.\n{text}\n"
        )
    }

    /// What is shown: a page's title, and how many presses led on from where it begins.
    pub fn position(&self) -> (String, usize) {
        (self.page.clone(), self.press)
    }

    /// Adds what was done in another window. Where both tried something, this one's steps stay. Those in a solved task go.
    pub fn merge(&mut self, mut other: Self) {
        self.is_finished |= other.is_finished;
        if let Some(steps) = other.tried.take() {
            other.tried_elsewhere.insert(other.position(), steps);
        }
        for (page, steps) in other.solved {
            self.solved.entry(page).or_insert(steps);
        }
        for (place, steps) in other.tried_elsewhere {
            self.tried_elsewhere.entry(place).or_insert(steps);
        }
        self.tried_elsewhere
            .retain(|place, steps| !steps.is_empty() && !self.solved.contains_key(&place.0));
        let tried_here = self.tried_elsewhere.remove(&self.position());
        self.tried = self.tried.take().or(tried_here);
    }
}
