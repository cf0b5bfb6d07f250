//! Keeps a student's work with its exercise when the lesson is edited.
//!
//! Work is saved under the exercise's title, along with the exercise's
//! [contents](ExerciseContents). After an edit, each piece of work is paired with the exercise that
//! it [fits](super::fit) best. Work that fits none is set aside.

use std::collections::{BTreeMap, BTreeSet};

use itertools::{Itertools, chain};
use serde::{Deserialize, Serialize};

use super::choices::Choices;
use super::exercise::{ExerciseContents, ExercisesByTitle};
use super::fit::{Candidate, best_pairs};
use super::{FirstAnswer, Help, LessonProgress, SavedAttempt};
use crate::lesson::format::Lesson;

/// Everything that a student has done in one exercise, with that exercise as they saw it.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExerciseWork {
    title: String,
    /// This is `None` for work that version 0.1.0 saved.
    contents: Option<ExerciseContents>,
    answer: Option<FirstAnswer>,
    help: Option<Help>,
    solution: Option<Vec<String>>,
    attempt: Option<Vec<String>>,
    outdated_attempts: Vec<SavedAttempt>,
}

impl ExerciseWork {
    fn is_empty(&self) -> bool {
        let has_steps =
            self.solution.is_some() || self.attempt.is_some() || !self.outdated_attempts.is_empty();
        !has_steps && self.answer.is_none() && self.help.is_none()
    }

    /// Returns this work with its answer graded by the `new` contents, or `None` if the answer
    /// can't be graded.
    fn regraded(&self, new: &ExerciseContents) -> Option<Self> {
        let old = self.contents.as_ref();
        let Some(answer) = self.answer.as_ref().filter(|_| old != Some(new)) else {
            return Some(self.clone());
        };
        let answer = Choices::new(old, Some(answer)).regrade(answer, new)?;
        Some(Self { answer: Some(answer), ..self.clone() })
    }
}

impl LessonProgress {
    /// Returns this progress for the version of the lesson that has `exercises`. Each piece of work
    /// moves to its exercise's current title, and its answer is graded by the current key. Work
    /// whose exercise is gone or hidden is [set aside](Self::set_aside), and work that was set
    /// aside earlier returns if its exercise has returned.
    #[must_use]
    pub fn matched_to(&self, exercises: &ExercisesByTitle) -> Self {
        self.match_and_count_new_exercises(exercises).0
    }

    /// Returns `true` if [matching](Self::matched_to) this progress to `lesson` sets work aside,
    /// and the lesson has a new exercise that may have taken the place of that work's exercise.
    pub fn has_work_in_replaced_exercise(&self, lesson: &Lesson) -> bool {
        let exercises = ExerciseContents::all_in(lesson);
        let (matched, new_count) = self.match_and_count_new_exercises(&exercises);
        let is_hidden = |work: &ExerciseWork| {
            lesson.pages.iter().any(|page| page.hidden && page.title.as_str() == work.title)
        };
        new_count > 0 && !matched.set_aside.difference(&self.set_aside).all(is_hidden)
    }

    fn match_and_count_new_exercises(&self, exercises: &ExercisesByTitle) -> (Self, usize) {
        let (skipped, done): (Vec<_>, Vec<_>) =
            self.work_in_each_exercise().into_iter().partition(ExerciseWork::is_empty);
        let pairs = pair(&done, &self.set_aside, &skipped, exercises);
        let mut matched = Self {
            lesson: self.lesson.clone(),
            page: self.page.clone(),
            page_number: self.page_number,
            frame: self.frame,
            has_reached_end: self.has_reached_end,
            exercises: exercises.clone(),
            ..Self::default()
        };
        matched.set_aside = chain(&done, &self.set_aside).cloned().collect();
        let mut new_count = exercises.len();
        for (title, work) in pairs {
            if let Some(regraded) = work.regraded(&exercises[title]) {
                matched.set_aside.remove(work);
                matched.insert_work(title, regraded);
                new_count -= 1;
            }
        }
        (matched, new_count)
    }

    /// Returns an entry for each exercise, even if the student has skipped it. The empty entries
    /// take part in the pairing, so that a skipped exercise can't receive another exercise's work.
    fn work_in_each_exercise(&self) -> Vec<ExerciseWork> {
        let outdated = self.outdated_attempts.iter().into_group_map_by(|attempt| &attempt.page);
        let titles: BTreeSet<&String> = chain!(
            self.exercises.keys(),
            self.answers.keys(),
            self.help.keys(),
            self.solutions.keys(),
            self.attempts.keys(),
            outdated.keys().copied(),
        )
        .collect();
        let work = |title: &String| ExerciseWork {
            title: title.clone(),
            contents: self.exercises.get(title).cloned(),
            answer: self.answers.get(title).cloned(),
            help: self.help.get(title).copied(),
            solution: self.solutions.get(title).cloned(),
            attempt: self.attempts.get(title).cloned(),
            outdated_attempts: outdated
                .get(title)
                .into_iter()
                .flatten()
                .copied()
                .cloned()
                .collect(),
        };
        titles.into_iter().map(work).collect()
    }

    fn insert_work(&mut self, title: &str, work: ExerciseWork) {
        self.answers.extend(work.answer.map(|answer| (title.to_owned(), answer)));
        self.help.extend(work.help.map(|help| (title.to_owned(), help)));
        self.solutions.extend(work.solution.map(|actions| (title.to_owned(), actions)));
        self.attempts.extend(work.attempt.map(|actions| (title.to_owned(), actions)));
        for attempt in work.outdated_attempts {
            self.outdated_attempts.insert(SavedAttempt { page: title.to_owned(), ..attempt });
        }
    }
}

/// The work that each exercise gets, by the exercise's title.
type Pairs<'a> = BTreeMap<&'a String, &'a ExerciseWork>;

/// Pairs `exercises` with the entries of those that the student had `done` or `skipped` in the
/// previous version, and with the work that was `set_aside` before that.
fn pair<'a>(
    done: &'a [ExerciseWork],
    set_aside: &'a BTreeSet<ExerciseWork>,
    skipped: &'a [ExerciseWork],
    exercises: &'a ExercisesByTitle,
) -> Pairs<'a> {
    // Work from version 0.1.0 has no contents, so only its title can be compared.
    let is_unchanged = |work: &&ExerciseWork| {
        let new = exercises.get(&work.title);
        new.is_some_and(|new| work.contents.as_ref().is_none_or(|old| old == new))
    };
    let mut pairs = Pairs::new();
    for work in chain!(done, set_aside, skipped).filter(is_unchanged) {
        pairs.entry(&work.title).or_insert(work);
    }
    let is_edited = |work: &&ExerciseWork| !is_unchanged(work);
    let mut edited = pair_edited(chain(done, skipped).filter(is_edited), exercises, &pairs);
    // Work that was set aside competes only for the exercises that have no newer work.
    if !set_aside.is_empty() {
        pairs.extend(edited.into_iter().filter(|(_, work)| !work.is_empty()));
        edited = pair_edited(chain(set_aside, skipped).filter(is_edited), exercises, &pairs);
    }
    chain(pairs, edited).collect()
}

/// Pairs `works` with the `exercises` that aren't `taken`.
fn pair_edited<'a>(
    works: impl Iterator<Item = &'a ExerciseWork>,
    exercises: &'a ExercisesByTitle,
    taken: &Pairs<'_>,
) -> Pairs<'a> {
    let prepare = |work: &'a ExerciseWork| {
        Some((work, Candidate::new(&work.title, work.contents.as_ref()?, work.answer.as_ref())))
    };
    let (works, olds): (Vec<_>, Vec<_>) = works.filter_map(prepare).unzip();
    let free = exercises.iter().filter(|(title, _)| !taken.contains_key(title));
    let (titles, news): (Vec<_>, Vec<_>) =
        free.map(|(title, new)| (title, Candidate::new(title, new, None))).unzip();
    best_pairs(&olds, &news).into_iter().map(|(old, new)| (titles[new], works[old])).collect()
}
