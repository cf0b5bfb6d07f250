//! A learner's saved progress in one lesson.
//!
//! Pages are identified by title, so progress survives edits to other parts of the lesson.

use std::collections::BTreeMap;

use ron::ser::PrettyConfig;
use serde::{Deserialize, Serialize};

use crate::syntax::{FileError, FormatVersion, is_valid_lesson_id, parse_ron};

const FILE_HEADER: &str = "// Progress in a Paxoscope lesson. Delete this file to start over.";

/// A learner's position in a lesson, and the actions they have taken in it.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(rename = "Progress", deny_unknown_fields)]
pub struct Progress {
    /// The version of the file format.
    pub format: FormatVersion<1>,
    /// The lesson's id.
    pub lesson: String,
    /// The title of the current page.
    pub page: String,
    /// The number of the current page, from 1. It only determines which of two windows is ahead.
    #[serde(default)]
    pub page_number: usize,
    /// Index of the current frame within its page.
    pub frame_offset: usize,
    /// Whether the learner has ever reached the last frame.
    pub is_finished: bool,
    /// The actions that solved each task, by page title.
    pub solutions: BTreeMap<String, Vec<String>>,
    /// The learner's own actions from the current frame: empty if they undid them all, and `None`
    /// if they never took any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub attempt: Option<Vec<String>>,
    /// Attempts at other frames, by [position](Self::position).
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub other_attempts: BTreeMap<(String, usize), Vec<String>>,
    /// The position that this window last loaded or saved; set by [`Self::supersede`].
    #[serde(skip)]
    pub previous_position: Option<(String, usize)>,
}

impl Progress {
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

    /// Returns the current page's title and the frame's index within that page.
    pub fn position(&self) -> (String, usize) {
        (self.page.clone(), self.frame_offset)
    }

    /// Makes this the successor of `previous`, the progress that the same window had before.
    ///
    /// The position stays as it is. Solutions and attempts are carried over.
    pub fn supersede(&mut self, previous: Self) {
        self.previous_position = Some(previous.position());
        self.add_work(previous);
    }

    /// Combines this progress with `saved`, which another window may have written.
    ///
    /// If another window has moved the saved position, the later of the two positions wins, so a
    /// stale window can't set the learner back. Otherwise this position wins, even if it is
    /// earlier.
    pub fn merge(&mut self, saved: Self) {
        let was_moved_elsewhere = self.previous_position != Some(saved.position());
        let is_saved_ahead =
            (saved.page_number, saved.frame_offset) > (self.page_number, self.frame_offset);
        if was_moved_elsewhere && is_saved_ahead {
            self.shelve_attempt();
            self.page.clone_from(&saved.page);
            self.page_number = saved.page_number;
            self.frame_offset = saved.frame_offset;
        }
        self.add_work(saved);
    }

    /// Adds the solutions and attempts of `other`, except where `self` has its own. Attempts at
    /// solved tasks are dropped.
    fn add_work(&mut self, mut other: Self) {
        self.is_finished |= other.is_finished;
        other.shelve_attempt();
        for (page, actions) in other.solutions {
            self.solutions.entry(page).or_insert(actions);
        }
        for (position, actions) in other.other_attempts {
            self.other_attempts.entry(position).or_insert(actions);
        }
        self.other_attempts
            .retain(|(page, _), actions| !actions.is_empty() && !self.solutions.contains_key(page));
        let attempt_here = self.other_attempts.remove(&self.position());
        self.attempt = self.attempt.take().or(attempt_here);
    }

    /// Moves the current attempt into [`Self::other_attempts`].
    fn shelve_attempt(&mut self) {
        if let Some(actions) = self.attempt.take() {
            self.other_attempts.insert(self.position(), actions);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at_page(number: usize) -> Progress {
        Progress {
            page: format!("Page {number}"),
            page_number: number,
            ..Progress::default()
        }
    }

    fn moved(from: usize, to: usize) -> Progress {
        let mut progress = at_page(to);
        progress.supersede(at_page(from));
        progress
    }

    #[test]
    fn stale_window_does_not_move_the_saved_position_back() {
        let mut stale = moved(1, 2);
        let actions = vec!["elect L0".to_owned()];
        stale.attempt = Some(actions.clone());
        stale.merge(at_page(8));
        assert_eq!((stale.page.as_str(), stale.page_number), ("Page 8", 8));
        assert_eq!(stale.attempt, None);
        assert_eq!(stale.other_attempts[&at_page(2).position()], actions);
    }

    #[test]
    fn most_recent_window_can_save_an_earlier_position() {
        let mut progress = moved(8, 7);
        progress.merge(at_page(8));
        assert_eq!(progress.page, "Page 7");
    }

    #[test]
    fn window_that_is_further_ahead_updates_the_saved_position() {
        let mut progress = moved(2, 9);
        progress.merge(at_page(8));
        assert_eq!(progress.page, "Page 9");
    }
}
