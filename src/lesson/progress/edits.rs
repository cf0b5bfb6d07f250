//! Keeps a student's work with its exercise when the lesson is edited.
//!
//! Work is saved under the exercise's title, along with the exercise's
//! [contents](ExerciseContents). After an edit, each piece of work is paired with the exercise that
//! it [fits](super::fit) best. Work that fits none is set aside.
//!
//! Finished work counts for the new [version](ExerciseContents::version) of its exercise only if
//! that version [poses the same problem](Candidate::poses_same_problem). Otherwise the work keeps
//! its outcome and its version. This must not depend on the student's pick, or a tally would put
//! the right and the wrong answers in different rows.

use std::collections::{BTreeMap, BTreeSet};

use itertools::{Itertools, chain};
use serde::{Deserialize, Serialize};

use super::exercise::{ExerciseContents, ExercisesByTitle, twins};
use super::fit::{Candidate, best_pairs};
use super::{FirstAnswer, Help, LessonProgress, SavedAttempt};
use crate::lesson::format::Lesson;

/// Everything that a student has done in one exercise, with that exercise as they saw it.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExerciseWork {
    title: String,
    /// This is `None` for work that the first build of 0.1.0 saved.
    contents: Option<ExerciseContents>,
    answer: Option<FirstAnswer>,
    help: Option<Help>,
    solution: Option<Vec<String>>,
    attempt: Option<Vec<String>>,
    outdated_attempts: Vec<SavedAttempt>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    earlier_version: Option<EarlierVersion>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    has_twin: bool,
}

/// The version of an exercise in which the student finished it.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct EarlierVersion {
    pub(super) digits: String,
    /// The digits don't cover the [start](ExerciseContents::start), so it is recorded too.
    start: Option<u32>,
}

impl ExerciseWork {
    fn is_empty(&self) -> bool {
        let has_steps =
            self.solution.is_some() || self.attempt.is_some() || !self.outdated_attempts.is_empty();
        !has_steps && self.answer.is_none() && self.help.is_none()
    }
}

/// Progress that has been matched to one version of its lesson, and what to tell the student.
pub struct MatchedProgress {
    /// The result of [`LessonProgress::matched_to`].
    pub progress: LessonProgress,
    /// The titles of the questions whose right choice has changed since the student worked on them.
    pub questions_with_new_key: Vec<String>,
    /// The titles of the work that has just been set aside.
    unpaired_titles: Vec<String>,
    /// The titles of the exercises that are paired with none of the previous version.
    new_titles: Vec<String>,
}

impl MatchedProgress {
    /// Matches the `saved` progress to the version of the lesson that has `exercises`.
    pub fn new(saved: &LessonProgress, exercises: &ExercisesByTitle) -> Self {
        let (skipped, done): (Vec<_>, Vec<_>) =
            saved.work_in_each_exercise().into_iter().partition(ExerciseWork::is_empty);
        let pairs = pair(&done, &saved.set_aside, &skipped, exercises);
        let paired: BTreeSet<_> = pairs.values().copied().collect();
        let unpaired = chain(&done, &saved.set_aside).filter(|work| !paired.contains(work));
        let set_aside: BTreeSet<_> = unpaired.cloned().collect();
        let is_on_screen =
            |work: &ExerciseWork| work.title == saved.page && !saved.set_aside.contains(work);
        let page = pairs.iter().find(|(_, work)| is_on_screen(work)).map(|(title, _)| *title);
        let just_set_aside = set_aside.difference(&saved.set_aside);
        let mut matched = Self {
            questions_with_new_key: Vec::new(),
            unpaired_titles: just_set_aside.map(|work| work.title.clone()).collect(),
            new_titles: exercises
                .keys()
                .filter(|title| !pairs.contains_key(title))
                .cloned()
                .collect(),
            progress: LessonProgress {
                lesson: saved.lesson.clone(),
                code: saved.code,
                page: page.unwrap_or(&saved.page).clone(),
                page_number: saved.page_number,
                frame: saved.frame,
                has_reached_end: saved.has_reached_end,
                exercises: exercises.clone(),
                set_aside,
                ..LessonProgress::default()
            },
        };
        let twins = twins(exercises);
        for (title, work) in pairs.into_iter().filter(|(_, work)| !work.is_empty()) {
            matched.add_work(work.clone(), title, twins.contains(title));
        }
        matched
    }

    /// Returns the titles of the new exercises that may have replaced an exercise whose work has
    /// just been set aside. If each such exercise has kept its title, only those titles are
    /// returned.
    pub fn replacements(&self, lesson: &Lesson) -> Vec<String> {
        let is_hidden = |title: &String| {
            lesson.pages.iter().any(|page| page.hidden && page.title.as_str() == title)
        };
        let mut replaced = self.unpaired_titles.clone();
        replaced.retain(|title| !is_hidden(title));
        if replaced.iter().all(|title| self.new_titles.contains(title)) {
            replaced
        } else {
            self.new_titles.clone()
        }
    }

    /// Gives `work` to the exercise `title`, and decides which version it counts for.
    fn add_work(&mut self, mut work: ExerciseWork, title: &str, has_twin: bool) {
        let new = &self.progress.exercises[title];
        // Work without contents has only a title, so it is trusted to be for the same problem.
        let old = work.contents.take().unwrap_or_else(|| new.without_key());
        if old != *new || work.title != title {
            let before = Candidate::new(&work.title, &old, work.answer.as_ref());
            let after = Candidate::new(title, new, None);
            if new.key().is_some() && !before.choices.has_same_key_in(&after.choices) {
                self.questions_with_new_key.push(title.to_owned());
            }
            let is_same_problem = work.earlier_version.is_none()
                && before.poses_same_problem(&after, work.has_twin || has_twin);
            let regrade = |answer| before.choices.regrade(answer, &after.choices);
            let regraded = work.answer.as_ref().and_then(regrade);
            // Older progress may have a pick that is no longer offered, and can't be graded again.
            if is_same_problem && (regraded.is_some() || work.answer.is_none()) {
                work.answer = regraded;
            } else {
                let digits = old.version(&work.title, work.has_twin);
                work.earlier_version.get_or_insert(EarlierVersion { digits, start: old.start });
            }
        }
        // The work counts for the current version again if the edit has been undone.
        work.earlier_version.take_if(|EarlierVersion { digits, start }| {
            *digits == new.version(title, has_twin) && *start == new.start
        });
        self.progress.insert_work(title, work);
    }
}

impl LessonProgress {
    /// Returns this progress for the version of the lesson that has `exercises`. Each piece of work
    /// moves to its exercise's current title, and so does the student's place. Work whose exercise
    /// is gone or hidden is [set aside](Self::set_aside), and work that was set aside earlier
    /// returns if its exercise has returned.
    #[must_use]
    pub fn matched_to(&self, exercises: &ExercisesByTitle) -> Self {
        MatchedProgress::new(self, exercises).progress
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
        let twins = twins(&self.exercises);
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
            earlier_version: self.earlier_versions.get(title).cloned(),
            has_twin: twins.contains(title),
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
        let version = work.earlier_version.filter(|_| self.is_finished(title));
        self.earlier_versions.extend(version.map(|version| (title.to_owned(), version)));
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
    // If the work has no contents, only its title can be compared.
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
