//! Decides whether an exercise is an edit of the one that a student has worked on.
//!
//! It is if the author has changed at most one of three things:
//!
//! | | A question | A task |
//! |---|---|---|
//! | What it is called | Its title | Its title |
//! | What it asks | Its `say`, its `ask` and its own setup | Its `solution` and its own setup |
//! | What counts as right | The right choice | The goal |
//!
//! Correcting a [typo](Phrase::count_typos) is no change, and neither is formatting a text with
//! Markdown. An edit to the actions of an earlier page changes what is asked only if what counts as
//! right has changed too.

use std::cmp::Reverse;

use itertools::{Itertools, iproduct};

use super::FirstAnswer;
use super::choices::Choices;
use super::exercise::{ExerciseContents, ExerciseKind, joined_actions};
use super::similarity::{Phrase, Vocabulary};
use crate::lesson::format::strip_markdown;

/// The percentage of its words that an exercise must keep if what it asks is changed, or if all its
/// choices are. Otherwise the author has replaced the exercise.
const MIN_SHARED_PERCENT: usize = 40;

/// How well some work fits an exercise. Fits are compared field by field, and the greater is
/// better.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent criteria")]
struct Fit {
    has_no_change: bool,
    asks_same: bool,
    shared_percent: usize,
    has_same_title: bool,
    shared_percent_of_title: usize,
    has_same_start: bool,
}

/// One version of an exercise, prepared for comparison with many others.
pub(super) struct Candidate<'a> {
    contents: &'a ExerciseContents,
    title: Phrase,
    /// A question's `say` and `ask`. This is empty for a task.
    question: Phrase,
    /// The page's own setup, and a task's solution.
    actions: [String; 2],
    pub(super) choices: Choices<'a>,
    title_words: Vocabulary,
    other_words: Vocabulary,
}

impl<'a> Candidate<'a> {
    /// `answer` is the student's answer to this version, if they have given one.
    pub(super) fn new(
        title: &'a str,
        contents: &'a ExerciseContents,
        answer: Option<&FirstAnswer>,
    ) -> Self {
        let (question, solution) = match &contents.kind {
            ExerciseKind::Question { ask, .. } => {
                (format!("{} {}", strip_markdown(&contents.say), strip_markdown(ask)), &[][..])
            }
            ExerciseKind::Task { solution, .. } => (String::new(), &solution[..]),
        };
        let join = |lines: &[String]| joined_actions(lines.iter().map(String::as_str));
        Self {
            contents,
            title: Phrase::new(title),
            question: Phrase::new(&question),
            actions: [join(&contents.setup), join(solution)],
            choices: Choices::new(contents, answer),
            title_words: Vocabulary::new([title]),
            other_words: Vocabulary::new(contents.texts()),
        }
    }

    /// Returns `true` if the `new` version poses the same problem, apart from typos and from which
    /// choice is right. The titles are compared only if one of the versions `has_twin`.
    pub(super) fn poses_same_problem(&self, new: &Candidate<'_>, has_twin: bool) -> bool {
        use ExerciseKind::{Question, Task};
        let phrase = |markdown| Phrase::new(&strip_markdown(markdown));
        let is_same = |old, new| phrase(old).count_typos(&phrase(new)).is_some();
        let asks_same = match (&self.contents.kind, &new.contents.kind) {
            (Question { ask, .. }, Question { ask: new_ask, .. }) => is_same(ask, new_ask),
            (Task { goal, .. }, Task { goal: new_goal, .. }) => goal == new_goal,
            (Question { .. }, Task { .. }) | (Task { .. }, Question { .. }) => false,
        };
        let ([setup, _], [new_setup, _]) = (&self.actions, &new.actions);
        asks_same
            && setup == new_setup
            && self.contents.start.is_none_or(|start| Some(start) == new.contents.start)
            && is_same(&self.contents.say, &new.contents.say)
            && self.choices.are_same_in(&new.choices)
            && (!has_twin || self.title.count_typos(&new.title).is_some())
    }

    /// Returns `true` if `fit` is with a reworded exercise, and `other` has more of this one's
    /// words than that exercise does. `other` may then be this exercise with a new title and new
    /// wording.
    fn is_closer_to(&self, other: &Candidate<'_>, fit: Fit) -> bool {
        !fit.asks_same && self.other_words.shared_percent(&other.other_words) > fit.shared_percent
    }

    /// Returns how well work in this exercise fits the `new` one, or `None` if that is another
    /// exercise.
    fn fit(&self, new: &Candidate<'_>) -> Option<Fit> {
        use ExerciseKind::{Question, Task};
        let has_same_title = self.title.count_typos(&new.title).is_some();
        let has_same_question =
            self.actions == new.actions && self.question.count_typos(&new.question).is_some();
        // Most pairs end here, before the slower comparisons.
        if !has_same_title && !has_same_question {
            return None;
        }
        let (has_same_key, has_only_new_choices) = match (&self.contents.kind, &new.contents.kind) {
            (Question { .. }, Question { .. }) => {
                (self.choices.has_same_key_in(&new.choices), !self.choices.has_any_in(&new.choices))
            }
            (Task { goal, .. }, Task { goal: new_goal, .. }) => (goal == new_goal, false),
            (Question { .. }, Task { .. }) | (Task { .. }, Question { .. }) => return None,
        };
        let starts = self.contents.start.zip(new.contents.start);
        let has_same_start = starts.is_none_or(|(old, new)| old == new);
        let asks_same = has_same_question && (has_same_start || has_same_key);
        let changes =
            [has_same_title, asks_same, has_same_key].iter().filter(|same| !**same).count();
        if changes > 1 {
            return None;
        }
        let shared_percent = self.other_words.shared_percent(&new.other_words);
        if (!asks_same || has_only_new_choices) && shared_percent < MIN_SHARED_PERCENT {
            return None;
        }
        Some(Fit {
            has_no_change: changes == 0,
            asks_same,
            shared_percent,
            has_same_title,
            shared_percent_of_title: self.title_words.shared_percent(&new.title_words),
            has_same_start,
        })
    }
}

/// Pairs the exercises of two versions, beginning with the best fits. Returns each pair as an index
/// into `olds` and an index into `news`.
///
/// A guess could give a false grade, so a doubtful pair is left out. That applies if an equally
/// good pair has a side in common with it, or if it is a rewording and an unpaired exercise is
/// closer.
pub(super) fn best_pairs(olds: &[Candidate<'_>], news: &[Candidate<'_>]) -> Vec<(usize, usize)> {
    let pairs_by_fit = iproduct!(0..olds.len(), 0..news.len())
        .filter_map(|(old, new)| Some((olds[old].fit(&news[new])?, (old, new))))
        .into_group_map();
    let (mut is_old_used, mut is_new_used) = (vec![false; olds.len()], vec![false; news.len()]);
    let mut best = Vec::new();
    for (fit, mut pairs) in pairs_by_fit.into_iter().sorted_by_key(|&(fit, _)| Reverse(fit)) {
        pairs.retain(|&(old, new)| !is_old_used[old] && !is_new_used[new]);
        let partners_of_old = pairs.iter().counts_by(|&(old, _)| old);
        let partners_of_new = pairs.iter().counts_by(|&(_, new)| new);
        for (old, new) in pairs {
            if partners_of_old[&old] == 1 && partners_of_new[&new] == 1 {
                best.push((old, new, fit));
            }
            (is_old_used[old], is_new_used[new]) = (true, true);
        }
    }
    let unpaired = || is_new_used.iter().positions(|is_used| !is_used).map(|new| &news[new]);
    best.retain(|&(old, _, fit)| !unpaired().any(|other| olds[old].is_closer_to(other, fit)));
    best.into_iter().map(|(old, new, _)| (old, new)).collect()
}
