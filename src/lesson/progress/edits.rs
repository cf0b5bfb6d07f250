//! Keeps a student's work with its exercise when the lesson is edited.
//!
//! An *exercise* is a question or a task. Work is saved under the exercise's title, along with the
//! exercise's [contents](ExerciseContents). After an edit, the rules in [`take_pairs_after_edit`]
//! decide which exercise in the new version is the one that the student worked on. The rules never
//! guess from similar wording, because "A slow p1a" and "A slow p2a" differ only as much as a typo
//! does.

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

    fn is_equal_except_for_text(&self, other: &Self) -> bool {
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
}

/// Says whether some saved work may belong to the exercise with the given title and contents.
type Rule<'a> = &'a dyn Fn(&ExerciseWork, &str, &ExerciseContents) -> bool;

fn is_unchanged(work: &ExerciseWork, title: &str, contents: &ExerciseContents) -> bool {
    work.title == title && work.contents.as_ref() == Some(contents)
}

/// Pairs `works` with `exercises`, as [`take_pairs`] does. `versions` are all of the lesson's
/// exercises before and after the edit.
///
/// The rule that relies mainly on the title comes last, because another exercise may now have that
/// title. That happens when "Question 1" and "Question 2" are renumbered.
fn take_pairs_after_edit<'a>(
    works: &mut Vec<ExerciseWork>,
    exercises: &mut Unpaired<'a>,
    versions: [&ExercisesByTitle; 2],
) -> Vec<(&'a String, ExerciseWork)> {
    // If several pages ask "True or false?", only their `say` tells them apart.
    let is_asked_twice = |contents: &ExerciseContents| {
        versions.iter().any(|version| {
            let mut same =
                version.values().filter(|other| other.is_equal_except_for_text(contents));
            same.nth(1).is_some()
        })
    };
    let rules: [Rule<'_>; 5] = [
        &is_unchanged,
        // Only the title has changed.
        &|work, _, contents| work.contents.as_ref() == Some(contents),
        // The exercise has been edited, but keeps its title, its `say` and part of its contents.
        &|work, title, contents| {
            let old = work.contents.as_ref().filter(|old| !old.say.is_empty());
            work.title == title
                && old.is_some_and(|old| old.say == contents.say && old.has_part_of(contents))
        },
        // Only the page's `say`, and perhaps its title, has changed.
        &|work, _, contents| {
            work.contents.as_ref().is_some_and(|old| old.is_equal_except_for_text(contents))
                && !is_asked_twice(contents)
        },
        // The exercise has been edited, but keeps its title and part of its contents.
        &|work, title, contents| {
            work.title == title
                && work.contents.as_ref().is_none_or(|old| old.has_part_of(contents))
        },
    ];
    take_pairs(works, exercises, &rules)
}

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
        pairs.extend(take_pairs(&mut earlier, &mut skipped, &[&is_unchanged]));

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

/// Applies each of `rules` in turn. Removes each pair that it finds from `works` and `exercises`,
/// and returns the pairs as a title and its work.
fn take_pairs<'a>(
    works: &mut Vec<ExerciseWork>,
    exercises: &mut Unpaired<'a>,
    rules: &[Rule<'_>],
) -> Vec<(&'a String, ExerciseWork)> {
    let mut pairs = Vec::new();
    for &rule in rules {
        for (index, title) in unique_pairs(works, exercises, rule).into_iter().rev() {
            exercises.remove(title);
            pairs.push((title, works.remove(index)));
        }
    }
    pairs
}

/// Returns the pairs that `rule` allows, each as an index into `works` and a title, ordered by
/// index. A pair is left out if the rule also allows another partner for either side.
fn unique_pairs<'a>(
    works: &[ExerciseWork],
    exercises: &Unpaired<'a>,
    rule: Rule<'_>,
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
