//! A learner's saved progress in one lesson.
//!
//! Pages are identified by title, so progress survives edits to other parts of the lesson.

use std::collections::BTreeMap;

use ron::ser::PrettyConfig;
use serde::{Deserialize, Serialize};

use crate::syntax::{FileError, FormatVersion, is_valid_lesson_id, parse_ron};

const FILE_HEADER: &str = "// Progress in a Paxoscope lesson. Delete this file to start over.";

/// Identifies a frame of a lesson.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct FramePosition {
    /// The title of the frame's page.
    pub page: String,
    /// Index of the frame within that page.
    pub offset: usize,
}

/// A learner's position in a lesson, and the actions they have taken in it.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LessonProgress {
    /// The version of the file format.
    pub format: FormatVersion<1>,
    /// The lesson's id.
    pub lesson: String,
    /// The current frame.
    pub position: FramePosition,
    /// The number of the current page, from 1. It only determines which of two windows is ahead.
    pub page_number: usize,
    /// Whether the learner has ever reached the last frame.
    pub is_finished: bool,
    /// The actions that solved each task, by page title.
    pub solutions: BTreeMap<String, Vec<String>>,
    /// The learner's own actions, by the frame that they start from. An empty list means that the
    /// learner undid them all.
    pub attempts: BTreeMap<FramePosition, Vec<String>>,
    /// The position that this window last loaded or saved; set by [`Self::carry_over_from`].
    #[serde(skip)]
    pub previous_position: Option<FramePosition>,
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

    /// Makes this the successor of `previous`, the progress that the same window had before.
    ///
    /// The position stays as it is. Solutions and attempts are carried over.
    pub fn carry_over_from(&mut self, previous: Self) {
        self.previous_position = Some(previous.position.clone());
        self.merge_solutions_and_attempts(previous);
    }

    /// Combines this progress with `saved`, which another window may have written.
    ///
    /// If another window has moved the saved position, the later of the two positions wins, so a
    /// stale window can't set the learner back. Otherwise this position wins, even if it is
    /// earlier.
    pub fn merge(&mut self, saved: Self) {
        let was_moved_elsewhere = self.previous_position.as_ref() != Some(&saved.position);
        let order = |progress: &Self| (progress.page_number, progress.position.offset);
        if was_moved_elsewhere && order(&saved) > order(self) {
            self.position.clone_from(&saved.position);
            self.page_number = saved.page_number;
        }
        self.merge_solutions_and_attempts(saved);
    }

    /// Adds the solutions and attempts of `other`, except where `self` has its own.
    ///
    /// Attempts that are empty or belong to a solved task are dropped, except for the current one.
    fn merge_solutions_and_attempts(&mut self, other: Self) {
        self.is_finished |= other.is_finished;
        for (page, actions) in other.solutions {
            self.solutions.entry(page).or_insert(actions);
        }
        let current_attempt = self.attempts.remove_entry(&self.position);
        for (position, actions) in other.attempts {
            self.attempts.entry(position).or_insert(actions);
        }
        self.attempts.retain(|position, actions| {
            !actions.is_empty() && !self.solutions.contains_key(&position.page)
        });
        self.attempts.extend(current_attempt);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at_page(number: usize) -> LessonProgress {
        LessonProgress {
            position: FramePosition {
                page: format!("Page {number}"),
                offset: 0,
            },
            page_number: number,
            ..LessonProgress::default()
        }
    }

    fn moved(from: usize, to: usize) -> LessonProgress {
        let mut progress = at_page(to);
        progress.carry_over_from(at_page(from));
        progress
    }

    #[test]
    fn stale_window_does_not_move_the_saved_position_back() {
        let mut stale = moved(1, 2);
        let actions = vec!["elect L0".to_owned()];
        stale.attempts.insert(at_page(2).position, actions.clone());
        stale.merge(at_page(8));
        assert_eq!(
            (stale.position.page.as_str(), stale.page_number),
            ("Page 8", 8)
        );
        assert_eq!(stale.attempts, [(at_page(2).position, actions)].into());
    }

    #[test]
    fn most_recent_window_can_save_an_earlier_position() {
        let mut progress = moved(8, 7);
        progress.merge(at_page(8));
        assert_eq!(progress.position.page, "Page 7");
    }

    #[test]
    fn window_that_is_further_ahead_updates_the_saved_position() {
        let mut progress = moved(2, 9);
        progress.merge(at_page(8));
        assert_eq!(progress.position.page, "Page 9");
    }
}
