//! Follows a question's choices through an edit, in order to tell whether its key has changed, and
//! to grade a saved answer again.

use itertools::Itertools;

use super::FirstAnswer;
use super::exercise::{ExerciseContents, ExerciseKind};
use super::similarity::Phrase;
use crate::lesson::format::strip_inline_markdown;

fn phrase_of(choice: &str) -> Phrase {
    Phrase::new(&strip_inline_markdown(choice))
}

/// The choices of one version of a question. A task has none.
pub(super) struct Choices<'a> {
    all: Vec<(&'a str, Phrase)>,
    /// The right choice. In older progress, it is known only if the student has picked it.
    key: Option<&'a str>,
    /// The student's pick, if it was wrong and the key is unknown.
    wrong_pick: Option<&'a str>,
}

impl<'a> Choices<'a> {
    /// `answer` is the student's answer to this version, if they have given one.
    pub(super) fn new(contents: &'a ExerciseContents, answer: Option<&FirstAnswer>) -> Self {
        let all = match &contents.kind {
            ExerciseKind::Question { choices, .. } => {
                choices.iter().map(|text| (text.as_str(), phrase_of(text))).collect()
            }
            ExerciseKind::Task { .. } => Vec::new(),
        };
        let choices = Self { all, key: contents.key(), wrong_pick: None };
        match answer.filter(|_| choices.key.is_none()) {
            Some(FirstAnswer::Picked { text, was_right: true }) => {
                Self { key: choices.closest_to(text), ..choices }
            }
            Some(FirstAnswer::Picked { text, was_right: false }) => {
                Self { wrong_pick: choices.closest_to(text), ..choices }
            }
            Some(FirstAnswer::AfterReveal) | None => choices,
        }
    }

    /// Returns the choice that is closest to `text`, among those that differ from it only by typos.
    /// Returns `None` if there is none, or if two are equally close.
    fn closest_to(&self, text: &str) -> Option<&'a str> {
        let same = self.all.iter().map(|&(other, _)| other).find(|other| *other == text);
        same.or_else(|| {
            let phrase = phrase_of(text);
            let with_typos = self.all.iter().filter_map(|(other, other_phrase)| {
                Some((*other, other_phrase.count_typos(&phrase)?))
            });
            let closest = with_typos.min_set_by_key(|&(_, typos)| typos);
            closest.into_iter().exactly_one().ok().map(|(other, _)| other)
        })
    }

    /// Returns what `choice`, which is one of these choices, is in the `other` version. Each of the
    /// two must be closest to the other, because "The leader" and "The leaders" may both be
    /// offered.
    fn counterpart<'b>(&self, choice: &str, other: &Choices<'b>) -> Option<&'b str> {
        other.closest_to(choice).filter(|candidate| self.closest_to(candidate) == Some(choice))
    }

    /// Returns `true` if the right choice is still right in the `new` version, as far as is known.
    pub(super) fn has_same_key_in(&self, new: &Choices<'_>) -> bool {
        let new_key = new.key.and_then(|key| new.counterpart(key, self));
        new_key.is_some_and(|key| {
            self.key.is_none_or(|old| old == key) && self.wrong_pick != Some(key)
        })
    }

    /// Returns `true` if the `new` version still offers any of these choices.
    pub(super) fn has_any_in(&self, new: &Choices<'_>) -> bool {
        self.all.iter().any(|(choice, _)| self.counterpart(choice, new).is_some())
    }

    /// Returns `true` if the `new` version offers these choices, and no others.
    pub(super) fn are_same_in(&self, new: &Choices<'_>) -> bool {
        self.all.len() == new.all.len()
            && self.all.iter().all(|(choice, _)| self.counterpart(choice, new).is_some())
    }

    /// Returns `answer` with the spelling and the grade that it has in the `new` version. Returns
    /// `None` if the pick is not offered in both versions.
    pub(super) fn regrade(&self, answer: &FirstAnswer, new: &Choices<'_>) -> Option<FirstAnswer> {
        let FirstAnswer::Picked { text, was_right } = answer else {
            return Some(answer.clone());
        };
        let text = self.counterpart(self.closest_to(text)?, new)?;
        // Keep the grade if the key is the same, because a wrong choice may have the key's text.
        let was_right = if self.has_same_key_in(new) { *was_right } else { new.key == Some(text) };
        Some(FirstAnswer::Picked { text: text.to_owned(), was_right })
    }
}
