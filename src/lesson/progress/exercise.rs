//! Describes an *exercise*, which is a question or a task, so that it can be recognized in another
//! version of its lesson.

use std::collections::{BTreeMap, BTreeSet};

use crc32fast::Hasher;
use itertools::{Itertools, chain};
use serde::{Deserialize, Serialize};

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
    pub(super) say: String,
    /// The cluster and options, if the page starts a run, and the actions that prepare the page.
    /// Several questions may ask "Is this state possible?", and differ only in these.
    pub(super) setup: Vec<String>,
    /// A checksum of the cluster and the actions that the page inherits from earlier pages. Older
    /// progress lacks it.
    #[serde(default)]
    pub(super) start: Option<u32>,
    pub(super) kind: ExerciseKind,
}

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) enum ExerciseKind {
    Question {
        ask: String,
        choices: BTreeSet<String>,
        /// The right choice. Older progress lacks it, and has no final punctuation in `choices`.
        #[serde(default)]
        key: Option<String>,
    },
    Task {
        goal: String,
        solution: Vec<String>,
    },
}

impl ExerciseContents {
    /// Returns the contents of every exercise that `lesson` shows.
    pub fn all_in(lesson: &Lesson) -> ExercisesByTitle {
        let starts = start_checksums(lesson);
        let entry = |(number, page): (usize, &Page)| {
            Some((page.title.to_string(), Self::of_page(page, starts[number - 1])?))
        };
        lesson.shown_pages().filter_map(entry).collect()
    }

    fn of_page(page: &Page, start: u32) -> Option<Self> {
        let kind = match &page.kind {
            PageKind::Question(question) => ExerciseKind::Question {
                ask: question.ask.to_string(),
                choices: chain([&question.right], &question.wrong)
                    .map(|choice| choice.text.to_string())
                    .collect(),
                key: Some(question.right.text.to_string()),
            },
            PageKind::Task(task) => ExerciseKind::Task {
                goal: format_predicate(&task.goal),
                solution: task.solution.iter().map(LessonText::to_string).collect(),
            },
            PageKind::Text | PageKind::Demo { .. } | PageKind::Walkthrough { .. } => return None,
        };
        Some(Self { say: page.say.to_string(), setup: own_setup(page), start: Some(start), kind })
    }

    /// Returns the page's text, its `ask` and choices or its goal, and its setup.
    pub(super) fn texts(&self) -> impl Iterator<Item = &str> {
        let (prompt, choices) = match &self.kind {
            ExerciseKind::Question { ask, choices, .. } => (ask, Some(choices)),
            ExerciseKind::Task { goal, .. } => (goal, None),
        };
        chain!([&self.say, prompt], choices.into_iter().flatten(), &self.setup).map(String::as_str)
    }

    /// Returns the right choice, or `None` for a task and for a question in older progress.
    pub(super) fn key(&self) -> Option<&str> {
        match &self.kind {
            ExerciseKind::Question { key, .. } => key.as_deref(),
            ExerciseKind::Task { .. } => None,
        }
    }

    /// Returns these contents as older progress would record them, without the right choice.
    pub(super) fn without_key(&self) -> Self {
        let mut contents = self.clone();
        if let ExerciseKind::Question { key, .. } = &mut contents.kind {
            *key = None;
        }
        contents
    }

    /// Returns the exercise's *version*: six hexadecimal digits that identify it in a result,
    /// wherever its page has moved.
    ///
    /// It is a checksum of the [texts](Self::texts) and the key. It covers the `title` only if the
    /// exercise has a [twin](twins). Every release must compute the same versions, or a tally of
    /// results from two releases would have two rows for each exercise.
    pub(super) fn version(&self, title: &str, has_twin: bool) -> String {
        let texts = chain!(self.texts(), self.key(), has_twin.then_some(title));
        let digits = crc32fast::hash(texts.map(without_spaces).join("\n").as_bytes()) & 0xff_ffff;
        format!("{digits:06x}")
    }
}

/// Returns the titles of the exercises that have a *twin*, which is another exercise with the same
/// [texts](ExerciseContents::texts).
pub(super) fn twins(exercises: &ExercisesByTitle) -> BTreeSet<&String> {
    let text_of = |title: &&String| exercises[*title].texts().map(without_spaces).join("\n");
    let groups = exercises.keys().into_group_map_by(text_of).into_values();
    groups.filter(|titles| titles.len() > 1).flatten().collect()
}

fn without_spaces(text: &str) -> String {
    text.split_whitespace().collect()
}

/// Joins the `lines` of actions into a text that doesn't depend on how the actions are spaced, or
/// on how they are divided into lines.
pub(super) fn joined_actions<'a>(lines: impl IntoIterator<Item = &'a str>) -> String {
    lines.into_iter().flat_map(|line| line.split(';')).flat_map(str::split_whitespace).collect()
}

/// Returns the value of [`ExerciseContents::setup`] for `page`.
fn own_setup(page: &Page) -> Vec<String> {
    let mut lines = Vec::new();
    if let PageStart::NewRun(run) = &page.start {
        lines.push(format_cluster_and_options(&Setup::new(run.cluster, run.options.clone())));
        lines.extend(run.setup.iter().map(LessonText::to_string));
    }
    lines.extend(page.setup.iter().map(LessonText::to_string));
    lines
}

/// Returns the value of [`ExerciseContents::start`] for each page of `lesson`, in order.
fn start_checksums(lesson: &Lesson) -> Vec<u32> {
    fn extended<'a>(checksum: u32, lines: impl Iterator<Item = &'a str>) -> u32 {
        let mut hasher = Hasher::new_with_initial(checksum);
        hasher.update(joined_actions(lines).as_bytes());
        hasher.finalize()
    }

    let cluster = format_cluster_and_options(&lesson.cluster_setup());
    let mut end_of_previous =
        extended(0, chain([cluster.as_str()], lesson.setup.iter().map(LessonText::as_str)));
    let (mut starts, mut after_setups) = (Vec::new(), Vec::new());
    for (index, page) in lesson.pages.iter().enumerate() {
        let start = match page.start {
            PageStart::Previous => end_of_previous,
            PageStart::SameAs(_) | PageStart::NewRun(_) => {
                lesson.parent_page_index(index).map_or(0, |parent| after_setups[parent])
            }
        };
        let after_setup = extended(start, own_setup(page).iter().map(String::as_str));
        end_of_previous = extended(after_setup, page.actions().map(LessonText::as_str));
        starts.push(start);
        after_setups.push(after_setup);
    }
    starts
}
