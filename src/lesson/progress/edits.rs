//! Keeps a student's work with its exercise when the lesson is edited.
//!
//! An *exercise* is a question or a task. Work is saved under the exercise's title, along with the
//! exercise's [contents](ExerciseContents). After an edit, [`take_pairs_after_edit`] decides which
//! exercise in the new version is the one that the student worked on. It never guesses from similar
//! wording, because "A slow p1a" and "A slow p2a" differ only as much as a typo does.

use std::collections::{BTreeMap, BTreeSet};

use itertools::{Itertools, chain};
use serde::{Deserialize, Serialize};

use super::{FirstAnswer, Help, LessonProgress, SavedAttempt, without_final_punctuation};
use crate::engine::sim::Setup;
use crate::engine::syntax::{format_cluster_and_options, format_predicate};
use crate::lesson::format::{Lesson, LessonText, Page, PageKind, PageStart};

/// The contents of each exercise in one version of a lesson, by title.
pub type ExercisesByTitle = BTreeMap<String, ExerciseContents>;

/// What identifies an exercise, apart from its title.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExerciseContents {
    /// The page's text.
    say: String,
    /// The cluster and options, if the page starts a run, and the actions that prepare the page.
    /// Several questions may ask "Is this state possible?", and differ only in these.
    setup: Vec<String>,
    kind: ExerciseKind,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
enum ExerciseKind {
    /// `choices` doesn't say which one is right, so that the author can correct the answer key.
    Question {
        ask: String,
        choices: BTreeSet<String>,
    },
    Task {
        goal: String,
        solution: Vec<String>,
    },
}

impl ExerciseContents {
    /// Returns the contents of every exercise in `lesson`, including those on hidden pages.
    pub fn all_in(lesson: &Lesson) -> ExercisesByTitle {
        let entry = |page: &Page| Some((page.title.to_string(), Self::of_page(page)?));
        lesson.pages.iter().filter_map(entry).collect()
    }

    fn of_page(page: &Page) -> Option<Self> {
        let kind = match &page.kind {
            // A link leaves out the words of a hidden question, so nothing identifies it.
            PageKind::Question(question) if page.hidden && question.ask.is_empty() => return None,
            PageKind::Question(question) => ExerciseKind::Question {
                ask: question.ask.to_string(),
                choices: chain([&question.right], &question.wrong)
                    .map(|choice| without_final_punctuation(&choice.text).to_owned())
                    .collect(),
            },
            PageKind::Task(task) => ExerciseKind::Task {
                goal: format_predicate(&task.goal),
                solution: task.solution.iter().map(LessonText::to_string).collect(),
            },
            PageKind::Text | PageKind::Demo { .. } | PageKind::Walkthrough { .. } => return None,
        };
        let mut setup = Vec::new();
        if let PageStart::NewRun(run) = &page.start {
            setup.push(format_cluster_and_options(&Setup::new(run.cluster, run.options.clone())));
            setup.extend(run.setup.iter().map(LessonText::to_string));
        }
        setup.extend(page.setup.iter().map(LessonText::to_string));
        Some(Self { say: page.say.to_string(), setup, kind })
    }

    fn is_equal_except_for_say(&self, other: &Self) -> bool {
        self.setup == other.setup && self.kind == other.kind
    }

    /// Returns `true` if two questions share their `ask` or a choice, or if two tasks share their
    /// text, their goal or their solution.
    fn has_part_of(&self, other: &Self) -> bool {
        use ExerciseKind::{Question, Task};
        match (&self.kind, &other.kind) {
            (Question { ask, choices }, Question { ask: other_ask, choices: other_choices }) => {
                ask == other_ask || !choices.is_disjoint(other_choices)
            }
            (Task { goal, solution }, Task { goal: other_goal, solution: other_solution }) => {
                self.say == other.say || goal == other_goal || solution == other_solution
            }
            (Question { .. }, Task { .. }) | (Task { .. }, Question { .. }) => false,
        }
    }
}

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

    /// Returns `true` if the student saw these `contents`, perhaps with another `say`.
    fn matches_except_for_say(&self, contents: &ExerciseContents) -> bool {
        self.contents.as_ref().is_some_and(|old| old.is_equal_except_for_say(contents))
    }
}

/// Says whether some saved work may belong to the exercise with the given title and contents.
type Rule = fn(&ExerciseWork, &str, &ExerciseContents) -> bool;

/// The title and the contents are unchanged. Work from version 0.1.0 needs only the same title.
const IS_UNCHANGED: Rule = |work, title, contents| {
    work.title == title && work.contents.as_ref().is_none_or(|old| old == contents)
};

/// The rules for an exercise that is unchanged, or has only a new title or only a new `say`. They
/// are tried in this order.
const SIMPLE_EDITS: [Rule; 3] = [
    IS_UNCHANGED,
    // Only the title has changed.
    |work, _, contents| work.contents.as_ref() == Some(contents),
    // Only the page's `say` has changed.
    |work, title, contents| work.title == title && work.matches_except_for_say(contents),
];

/// After any other edit, work may belong to an exercise with the same contents apart from its
/// `say`, or to one that keeps the title and part of the contents. If those are two different
/// exercises, as can happen when "Question 1" and "Question 2" are renumbered, neither gets the
/// work.
const OTHER_EDITS: Rule = |work, title, contents| {
    let keeps_a_part = || work.contents.as_ref().is_some_and(|old| old.has_part_of(contents));
    work.matches_except_for_say(contents) || work.title == title && keeps_a_part()
};

impl LessonProgress {
    /// Returns this progress for the version of the lesson that has `exercises`. Each piece of work
    /// moves to its exercise's current title, or is [set aside](Self::set_aside) if that exercise
    /// is gone. Work that was set aside earlier returns if its exercise has returned.
    #[must_use]
    pub fn matched_to(&self, exercises: &ExercisesByTitle) -> Self {
        let mut unpaired: Unpaired<'_> = exercises.iter().collect();
        let mut current = self.work_in_each_exercise();
        let mut earlier = self.set_aside.iter().cloned().collect();
        let versions = [&self.exercises, exercises];
        let mut pairs = take_pairs_after_edit(&mut current, &mut unpaired, versions);
        pairs.extend(take_pairs_after_edit(&mut earlier, &mut unpaired, versions));
        // Restore set-aside work to an unchanged exercise that was paired only with an empty entry.
        // That happens if the author undoes an edit over several versions of the lesson.
        let skipped = pairs.iter().filter(|(_, work)| work.is_empty());
        let mut skipped = skipped.map(|&(title, _)| (title, &exercises[title])).collect();
        let restored = unique_pairs(&earlier, &skipped, IS_UNCHANGED);
        pairs.extend(take_pairs(&mut earlier, &mut skipped, restored));

        let mut matched = Self {
            lesson: self.lesson.clone(),
            page: self.page.clone(),
            page_number: self.page_number,
            frame: self.frame,
            has_reached_end: self.has_reached_end,
            exercises: exercises.clone(),
            set_aside: chain(current, earlier).filter(|work| !work.is_empty()).collect(),
            ..Self::default()
        };
        for (title, work) in pairs {
            matched.insert_work(title, work);
        }
        matched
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

/// The exercises that have no work paired with them yet, by title.
type Unpaired<'a> = BTreeMap<&'a String, &'a ExerciseContents>;

/// Pairs `works` with `exercises`, and removes the pairs from both. `versions` holds all of the
/// lesson's exercises before and after the edit.
fn take_pairs_after_edit<'a>(
    works: &mut Vec<ExerciseWork>,
    exercises: &mut Unpaired<'a>,
    versions: [&ExercisesByTitle; 2],
) -> Vec<(&'a String, ExerciseWork)> {
    let mut pairs = Vec::new();
    for rule in SIMPLE_EDITS {
        let found = unique_pairs(works, exercises, rule);
        pairs.extend(take_pairs(works, exercises, found));
    }
    // If several pages differ only in their `say`, as in a true-or-false quiz, then a page with a
    // new title and a new `say` is a new exercise.
    let is_one_of_several = |contents: &ExerciseContents| {
        versions.iter().any(|version| {
            version.values().filter(|other| other.is_equal_except_for_say(contents)).count() > 1
        })
    };
    let mut found = unique_pairs(works, exercises, OTHER_EDITS);
    found.retain(|&(index, title)| {
        works[index].title == *title || !is_one_of_several(exercises[title])
    });
    pairs.extend(take_pairs(works, exercises, found));
    pairs
}

/// Removes `pairs`, which come from [`unique_pairs`], from `works` and `exercises`. Returns each
/// pair as a title and its work.
fn take_pairs<'a>(
    works: &mut Vec<ExerciseWork>,
    exercises: &mut Unpaired<'a>,
    pairs: Vec<(usize, &'a String)>,
) -> Vec<(&'a String, ExerciseWork)> {
    let take = |(index, title): (usize, &'a String)| {
        exercises.remove(title);
        (title, works.remove(index))
    };
    pairs.into_iter().rev().map(take).collect()
}

/// Returns the pairs that `rule` allows, each as an index into `works` and a title, ordered by
/// index. A pair is left out if the rule also allows another partner for either side.
fn unique_pairs<'a>(
    works: &[ExerciseWork],
    exercises: &Unpaired<'a>,
    rule: Rule,
) -> Vec<(usize, &'a String)> {
    let mut pairs: Vec<(usize, &String)> = works
        .iter()
        .enumerate()
        .cartesian_product(exercises)
        .filter(|((_, work), (title, contents))| rule(work, title, contents))
        .map(|((index, _), (title, _))| (index, *title))
        .collect();
    let partners_of_work = pairs.iter().map(|&(index, _)| index).counts();
    let partners_of_exercise = pairs.iter().map(|&(_, title)| title).counts();
    pairs.retain(|(index, title)| partners_of_work[index] == 1 && partners_of_exercise[title] == 1);
    pairs
}
