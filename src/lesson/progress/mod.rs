//! A student's saved progress in one lesson.
//!
//! Work is saved under the title of its page. The lesson may have been edited since, so call
//! [`LessonProgress::matched_to`] before you look up a title.

mod choices;
mod code;
mod edits;
mod exercise;
mod fit;
mod result;
mod similarity;

use std::collections::{BTreeMap, BTreeSet};

use ron::ser::PrettyConfig;
use serde::{Deserialize, Serialize};

use super::format::{Lesson, is_valid_lesson_id};
use crate::engine::syntax::{FileError, FormatVersion, parse_ron, ron_options};

pub use code::{ParseCodeError, ResultCode};
pub use edits::{EarlierVersion, ExerciseWork, MatchedProgress};
pub use exercise::{ExerciseContents, ExercisesByTitle};
pub use result::ExerciseOutcome;

const FILE_HEADER: &str =
    "// Progress in a Paxoscope lesson. To start over, close it and delete this file.";

/// A student's position in a lesson, and the actions they have taken in it.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LessonProgress {
    /// The version of the file format.
    pub format: FormatVersion,
    /// The lesson's id.
    pub lesson: String,
    /// The code of the student's work. The app adds one whenever it saves work that has none.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub code: Option<ResultCode>,
    /// The title of the current page.
    pub page: String,
    /// The 1-based number of the current page.
    pub page_number: usize,
    /// The index of the current [frame](super::LessonFrame) within the page.
    pub frame: usize,
    /// Whether the student has ever reached the end of the lesson.
    pub has_reached_end: bool,
    /// The first answer to each question, by page title.
    #[serde(default)]
    pub answers: BTreeMap<String, FirstAnswer>,
    /// The most revealing help given on each page, by title. Help with a task isn't recorded once
    /// the task is solved.
    #[serde(default)]
    pub help: BTreeMap<String, Help>,
    /// The actions that solved each task, by page title.
    pub solutions: BTreeMap<String, Vec<String>>,
    /// The actions taken so far in each task, by page title. An empty list means that the student
    /// has taken back all their moves.
    pub attempts: BTreeMap<String, Vec<String>>,
    /// Attempts and solutions that can't be replayed, because their task has been edited. They
    /// still count in the result, and a later version of the lesson may be able to replay them.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub outdated_attempts: BTreeSet<SavedAttempt>,
    /// The questions and tasks of the lesson when this progress was saved.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub exercises: ExercisesByTitle,
    /// The work in questions and tasks that the lesson no longer shows. It doesn't count in the
    /// result, but is kept in case the author undoes the edit.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub set_aside: BTreeSet<ExerciseWork>,
    /// The version in which an exercise was finished, by page title, if that is not its current
    /// version.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub earlier_versions: BTreeMap<String, EarlierVersion>,
}

/// A student's first answer to a question.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub enum FirstAnswer {
    /// The student picked a choice without having seen the right one.
    Picked {
        /// The text of that choice.
        text: String,
        /// Whether that choice is the right one. [`LessonProgress::matched_to`] updates both fields
        /// after a typo or the key has been corrected.
        was_right: bool,
    },
    /// The right answer had already been shown.
    AfterReveal,
}

/// Help with a question or a task, from least to most revealing.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub enum Help {
    /// The student was told that a step in a task was a mistake.
    Correction,
    /// A hint for a task.
    Hint,
    /// The answer to a question, or a step of a task's solution.
    Solution,
}

/// A student's saved work on one task, which is either an attempt or a solution.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SavedAttempt {
    /// The title of the task's page.
    pub page: String,
    /// The student's action lines.
    pub actions: Vec<String>,
    /// Whether the actions solved the task.
    #[serde(default)]
    pub is_solution: bool,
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
        let text = ron_options()
            .to_string_pretty(self, PrettyConfig::default())
            .expect("RON can represent every field");
        format!("{FILE_HEADER}\n{text}\n")
    }

    /// Returns `true` if the student has answered, tried or had help with any question or task.
    pub fn has_work(&self) -> bool {
        let has_steps = !self.solutions.is_empty() || !self.attempts.is_empty();
        let has_older_work = !self.outdated_attempts.is_empty() || !self.set_aside.is_empty();
        has_steps || has_older_work || !self.answers.is_empty() || !self.help.is_empty()
    }

    /// Returns `true` if the student has answered the question or solved the task `title`.
    fn is_finished(&self, title: &str) -> bool {
        let solves_it = |attempt: &SavedAttempt| attempt.is_solution && attempt.page == title;
        self.answers.contains_key(title)
            || self.solutions.contains_key(title)
            || self.outdated_attempts.iter().any(solves_it)
    }

    /// Does a three-way merge, for a lesson that is open in two windows. `self` and `other` both
    /// started as `base`. All three must be [matched](Self::matched_to) to the same exercises.
    ///
    /// The current page comes from `self`. If both have answered a question, the answer in `other`
    /// counts as the student's first try. If both have worked on a task, the steps come from
    /// `self`, and the more revealing [`Help`] is kept. If both have made a code, the one in
    /// `other` is kept. If either window has restarted the lesson, the entries that it erased stay
    /// erased.
    #[must_use]
    pub fn merged_with(&self, other: Self, base: &Self) -> Self {
        // Keep the more revealing help for each page. If both windows have changed a page's help,
        // `merge` keeps the value in its first argument. Merging in both orders therefore yields
        // both values to compare.
        let mut help = merge(&self.help, &other.help, &base.help);
        for (page, other_help) in merge(&other.help, &self.help, &base.help) {
            let most = help.entry(page).or_insert(other_help);
            *most = other_help.max(*most);
        }
        // If both windows have finished an exercise, the version in `other` counts.
        let mut versions = self.earlier_versions.clone();
        versions.retain(|title, _| base.is_finished(title) || !other.is_finished(title));
        Self {
            format: self.format,
            lesson: self.lesson.clone(),
            code: match (self.code, other.code) {
                (own, other) if other == base.code => own,
                (own, other) if own == base.code => other,
                (own, other) => other.or(own),
            },
            page: self.page.clone(),
            page_number: self.page_number,
            frame: self.frame,
            has_reached_end: if self.has_reached_end == base.has_reached_end {
                other.has_reached_end
            } else {
                self.has_reached_end
            },
            answers: merge(&other.answers, &self.answers, &base.answers),
            help,
            solutions: merge(&self.solutions, &other.solutions, &base.solutions),
            attempts: merge(&self.attempts, &other.attempts, &base.attempts),
            outdated_attempts: merge_sets(
                &self.outdated_attempts,
                other.outdated_attempts,
                &base.outdated_attempts,
            ),
            earlier_versions: merge(&other.earlier_versions, &versions, &base.earlier_versions),
            exercises: other.exercises,
            set_aside: merge_sets(&self.set_aside, other.set_aside, &base.set_aside),
        }
    }

    /// Returns this progress together with the earlier work in `backup`.
    ///
    /// A version of Paxoscope that can't read the saved progress moves it to a backup, and starts
    /// over. An answer or a solution in the backup was therefore the student's first try, and
    /// the backup's code is the one that they may have handed in.
    #[must_use]
    pub fn with_backup(&self, backup: &Self) -> Self {
        let exercises =
            if backup.exercises.is_empty() { &self.exercises } else { &backup.exercises };
        let (mut later, earlier) = (self.matched_to(exercises), backup.matched_to(exercises));
        later.help.retain(|title, _| !earlier.solutions.contains_key(title));
        for (title, answer) in &mut later.answers {
            if earlier.help.contains_key(title) {
                *answer = FirstAnswer::AfterReveal;
            }
        }
        later.merged_with(earlier, &Self::default())
    }

    /// Returns the index of the current page in `lesson`, to which this progress must be matched.
    /// The page is found by its title or, if an edit has removed that title, by its saved number.
    pub fn page_index_in(&self, lesson: &Lesson) -> usize {
        let by_number = self.page_number.min(lesson.pages.len()).saturating_sub(1);
        let same_title = (0..lesson.pages.len())
            .filter(|&index| lesson.pages[index].title.as_str() == self.page);
        same_title.min_by_key(|index| index.abs_diff(by_number)).unwrap_or(by_number)
    }
}

/// Returns `other`, updated with whatever `preferred` has added, changed or removed since `base`.
fn merge<T: Clone + PartialEq>(
    preferred: &BTreeMap<String, T>,
    other: &BTreeMap<String, T>,
    base: &BTreeMap<String, T>,
) -> BTreeMap<String, T> {
    let mut merged = other.clone();
    merged.retain(|page, _| preferred.contains_key(page) || !base.contains_key(page));
    for (page, entry) in preferred {
        if base.get(page) != Some(entry) {
            merged.insert(page.clone(), entry.clone());
        }
    }
    merged
}

/// Returns `other`, updated with whatever `own` has added or removed since `base`.
fn merge_sets<T: Clone + Ord>(
    own: &BTreeSet<T>,
    mut other: BTreeSet<T>,
    base: &BTreeSet<T>,
) -> BTreeSet<T> {
    other.retain(|entry| own.contains(entry) || !base.contains(entry));
    other.extend(own.difference(base).cloned());
    other
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with_answers(answers: &[(&str, bool)]) -> LessonProgress {
        let entry = |&(page, was_right): &(&str, bool)| {
            (page.to_owned(), FirstAnswer::Picked { text: String::new(), was_right })
        };
        LessonProgress { answers: answers.iter().map(entry).collect(), ..LessonProgress::default() }
    }

    #[test]
    fn merging_keeps_the_new_answers_of_both_windows_and_the_first_answer_to_a_question() {
        let base = with_answers(&[("old", true)]);
        let own = with_answers(&[("old", true), ("own", false), ("other", false)]);
        let other = with_answers(&[("old", true), ("other", true)]);
        assert_eq!(
            own.merged_with(other, &base),
            with_answers(&[("old", true), ("own", false), ("other", true)])
        );
    }

    #[test]
    fn merging_keeps_the_most_help() {
        let with_help = |help| LessonProgress {
            help: BTreeMap::from([("task".to_owned(), help)]),
            ..LessonProgress::default()
        };
        let (hint, solution) = (with_help(Help::Hint), with_help(Help::Solution));
        let base = LessonProgress::default();
        assert_eq!(hint.merged_with(solution.clone(), &base), solution);
        assert_eq!(solution.merged_with(hint, &base), solution);
    }

    #[test]
    fn backup_has_the_first_try_and_remembers_that_an_answer_was_shown() {
        let contents = r#"(say: "", setup: [], kind: Question(ask: "", choices: []))"#;
        let contents: ExerciseContents = ron::from_str(contents).unwrap();
        let exercises = ["shown", "wrong"].map(|title| (title.to_owned(), contents.clone())).into();
        let help = BTreeMap::from([("shown".to_owned(), Help::Solution)]);
        let backup = LessonProgress { help, exercises, ..with_answers(&[("wrong", false)]) };
        let merged = with_answers(&[("shown", true), ("wrong", true)]).with_backup(&backup);
        assert_eq!(merged.answers["shown"], FirstAnswer::AfterReveal);
        assert_eq!(merged.answers["wrong"], backup.answers["wrong"]);
    }

    #[test]
    fn merging_keeps_the_stored_code_unless_a_window_has_erased_the_work() {
        let with_code = |code: Option<u64>| LessonProgress {
            code: code.map(ResultCode::from_random_bits),
            ..LessonProgress::default()
        };
        for [base, own, stored, merged] in [
            [None, Some(1), None, Some(1)],
            [None, None, Some(2), Some(2)],
            [None, Some(1), Some(2), Some(2)],
            [Some(1), None, Some(1), None],
            [Some(1), Some(1), None, None],
            [Some(1), Some(2), Some(1), Some(2)],
            [Some(1), Some(2), None, Some(2)],
        ]
        .map(|codes| codes.map(with_code))
        {
            assert_eq!(own.merged_with(stored, &base), merged);
        }
        assert_eq!(with_code(Some(1)).with_backup(&with_code(Some(2))), with_code(Some(2)));
        assert_eq!(with_code(Some(1)).with_backup(&with_code(None)), with_code(Some(1)));
    }

    #[test]
    fn merging_does_not_bring_back_what_either_window_has_erased() {
        let base = LessonProgress { has_reached_end: true, ..with_answers(&[("old", true)]) };
        let started_over = with_answers(&[("new", true)]);
        assert_eq!(base.merged_with(started_over.clone(), &base), started_over);
        assert_eq!(started_over.merged_with(base.clone(), &base), started_over);
    }
}
