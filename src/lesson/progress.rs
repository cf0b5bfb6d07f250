//! A learner's saved progress in one lesson.
//!
//! Pages are identified by title, so progress survives edits to other parts of the lesson.

use std::collections::{BTreeMap, BTreeSet};

use ron::ser::PrettyConfig;
use serde::{Deserialize, Serialize};

use crate::syntax::{FileError, FormatVersion, Lesson, is_valid_lesson_id, parse_ron};

const FILE_HEADER: &str = "// Progress in a Paxoscope lesson. Delete this file to start over.";

/// A learner's position in a lesson, and the actions they have taken in it.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LessonProgress {
    /// The version of the file format.
    pub format: FormatVersion<1>,
    /// The lesson's id.
    pub lesson: String,
    /// The title of the current page.
    pub page: String,
    /// The number of the current page, from 1.
    pub page_number: usize,
    /// The index of the current frame within its page.
    pub frame: usize,
    /// Whether the learner has ever reached the last frame.
    pub is_finished: bool,
    /// The actions that solved each task, by page title.
    pub solutions: BTreeMap<String, Vec<String>>,
    /// The actions taken so far in each task, by page title.
    pub attempts: BTreeMap<String, Vec<String>>,
    /// Attempts and solutions that were set aside because the lesson changed. They are never
    /// replayed or removed.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub outdated: BTreeSet<OutdatedAttempt>,
}

/// An attempt or a solution that no longer fits its lesson.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct OutdatedAttempt {
    /// The title that its page had.
    pub page: String,
    /// The learner's action lines.
    pub actions: Vec<String>,
}

impl OutdatedAttempt {
    /// Creates a record of the `actions` that the learner took on `page`.
    pub fn new(page: &str, actions: &[String]) -> Self {
        Self {
            page: page.to_owned(),
            actions: actions.to_vec(),
        }
    }
}

impl LessonProgress {
    /// Parses a progress file. `file` names it in errors.
    ///
    /// # Errors
    ///
    /// Fails if `text` is not in the format that [`Self::to_ron`] writes, or has an invalid lesson
    /// id.
    pub fn parse(file: &str, text: &str) -> Result<Self, FileError> {
        let progress: Self = parse_ron(file, text)?;
        if !is_valid_lesson_id(&progress.lesson) {
            let message = "`lesson` is not a valid lesson id";
            return Err(FileError::new(file, None, message));
        }
        Ok(progress)
    }

    /// Returns the contents of a progress file.
    pub fn to_ron(&self) -> String {
        let text = ron::ser::to_string_pretty(self, PrettyConfig::default());
        let text = text.expect("RON can represent every field");
        format!("{FILE_HEADER}\n{text}\n")
    }

    /// Returns the index of the current page in `lesson`. If no page has its title any more, the
    /// page with its number takes its place.
    pub fn page_index_in(&self, lesson: &Lesson) -> usize {
        let by_number = self.page_number.min(lesson.pages.len()).saturating_sub(1);
        let same_title = (0..lesson.pages.len())
            .filter(|&index| lesson.pages[index].title.as_str() == self.page);
        same_title
            .min_by_key(|index| index.abs_diff(by_number))
            .unwrap_or(by_number)
    }
}
