//! A learner's saved progress in one lesson.
//!
//! Pages are identified by title, so progress survives edits to other parts of the lesson.

use std::collections::{BTreeMap, BTreeSet};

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
    /// The learner's unfinished tasks and experiments, by the frame that they start from.
    pub attempts: BTreeMap<FramePosition, Vec<String>>,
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

    /// Replaces the attempt that starts at `position`. One without actions is no attempt.
    pub fn set_attempt(&mut self, position: FramePosition, actions: Vec<String>) {
        if actions.is_empty() {
            self.attempts.remove(&position);
        } else {
            self.attempts.insert(position, actions);
        }
    }

    /// Returns the three-way merge of this progress with `saved`, the contents of its file.
    ///
    /// `base` is what this window last loaded or saved. Whatever `saved` still has in common with
    /// it is replaced, so the learner can go back or discard an attempt. The rest is another
    /// window's work, and is kept. Of two new positions, the later one wins.
    #[must_use]
    pub fn merged_with(&self, saved: Self, base: Option<&Self>) -> Self {
        let mut merged = self.clone();
        let was_moved_elsewhere = base.is_none_or(|base| base.position != saved.position);
        let order = |progress: &Self| (progress.page_number, progress.position.offset);
        if was_moved_elsewhere && order(&saved) > order(self) {
            merged.position = saved.position;
            merged.page_number = saved.page_number;
        }
        merged.is_finished |= saved.is_finished;
        merged.outdated.extend(saved.outdated);
        let base_solutions = base.map(|base| &base.solutions);
        merge_action_lines(&mut merged.solutions, saved.solutions, base_solutions);
        let base_attempts = base.map(|base| &base.attempts);
        merge_action_lines(&mut merged.attempts, saved.attempts, base_attempts);
        merged
    }
}

/// Adds to `ours` what another window has changed from `base` to `theirs`.
///
/// A list that continues the other one wins. If the two diverge, ours wins only if it has changed.
fn merge_action_lines<K: Ord>(
    ours: &mut BTreeMap<K, Vec<String>>,
    theirs: BTreeMap<K, Vec<String>>,
    base: Option<&BTreeMap<K, Vec<String>>>,
) {
    for (key, their_lines) in theirs {
        let base_lines = base.and_then(|base| base.get(&key));
        if base_lines == Some(&their_lines) {
            continue;
        }
        let our_lines = ours.entry(key).or_default();
        let is_stale = base_lines == Some(our_lines) && !our_lines.starts_with(&their_lines);
        if is_stale || their_lines.starts_with(our_lines) {
            *our_lines = their_lines;
        }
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

    fn with_attempt(page: usize, action: &str) -> LessonProgress {
        let mut progress = at_page(page);
        progress.set_attempt(progress.position.clone(), vec![action.to_owned()]);
        progress
    }

    /// Merges three versions of an attempt and of a solution, with one action per letter.
    fn merged_lines(base: &str, ours: &str, theirs: &str) -> String {
        let [base, ours, theirs] = [base, ours, theirs].map(|letters| {
            let lines: Vec<String> = letters.chars().map(String::from).collect();
            let mut progress = at_page(2);
            progress.solutions.insert("Task".to_owned(), lines.clone());
            progress.set_attempt(progress.position.clone(), lines);
            progress
        });
        let merged = ours.merged_with(theirs, Some(&base));
        assert_eq!(merged.solutions["Task"], merged.attempts[&merged.position]);
        merged.solutions["Task"].concat()
    }

    #[test]
    fn stale_window_keeps_the_steps_that_another_window_added_or_replaced() {
        assert_eq!(merged_lines("ab", "ab", "abc"), "abc");
        assert_eq!(merged_lines("ab", "ab", "ax"), "ax");
    }

    #[test]
    fn longer_attempt_wins_unless_this_window_undid_its_steps() {
        assert_eq!(merged_lines("a", "ab", "abc"), "abc");
        assert_eq!(merged_lines("ab", "ab", "a"), "ab");
        assert_eq!(merged_lines("ab", "a", "ab"), "a");
    }

    #[test]
    fn latest_edit_wins_if_two_attempts_diverge() {
        assert_eq!(merged_lines("a", "ab", "ax"), "ab");
    }

    #[test]
    fn stale_window_does_not_move_the_saved_position_back() {
        let stale = with_attempt(2, "elect L0");
        let merged = stale.merged_with(at_page(8), Some(&at_page(1)));
        assert_eq!(
            (merged.position.page.as_str(), merged.page_number),
            ("Page 8", 8)
        );
        assert_eq!(merged.attempts, stale.attempts);
    }

    #[test]
    fn most_recent_window_can_save_an_earlier_position() {
        let merged = at_page(7).merged_with(at_page(8), Some(&at_page(8)));
        assert_eq!(merged.position.page, "Page 7");
    }

    #[test]
    fn window_that_is_further_ahead_updates_the_saved_position() {
        let merged = at_page(9).merged_with(at_page(8), Some(&at_page(2)));
        assert_eq!(merged.position.page, "Page 9");
    }

    #[test]
    fn discarding_an_attempt_does_not_discard_that_of_another_window() {
        let (ours, theirs) = (with_attempt(2, "elect L0"), with_attempt(2, "elect L1"));
        let discarded = at_page(2);
        assert_eq!(discarded.merged_with(ours.clone(), Some(&ours)), discarded);
        assert_eq!(discarded.merged_with(theirs.clone(), Some(&ours)), theirs);
    }
}
