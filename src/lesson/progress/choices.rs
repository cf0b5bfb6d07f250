//! Follows a question's choices through an edit, in order to tell whether its key has changed, and
//! to grade a saved answer again.

use itertools::Itertools;

use super::FirstAnswer;
use super::exercise::{ExerciseContents, ExerciseKind};
use super::similarity::{Phrase, Vocabulary, without_final_punctuation};

/// The choices of one version of a question, and the student's pick.
pub(super) struct Choices<'a>(Vec<Choice<'a>>);

struct Choice<'a> {
    text: &'a str,
    phrase: Phrase<'a>,
    /// This is `false` for a pick that an earlier edit has reworded or removed.
    is_offered: bool,
    /// Whether this is the right choice. Older progress has no key, so several choices may be it.
    may_be_key: bool,
}

impl<'a> Choices<'a> {
    /// Lists the choices in `contents`, if it is a question, and the one that `answer` has picked.
    pub(super) fn new(
        contents: Option<&'a ExerciseContents>,
        answer: Option<&'a FirstAnswer>,
    ) -> Self {
        let choice = |text, is_offered, may_be_key| Choice {
            text,
            phrase: Phrase::new(&[text]),
            is_offered,
            may_be_key,
        };
        let key = contents.and_then(ExerciseContents::key);
        let mut all = Vec::new();
        if let Some(ExerciseKind::Question { choices, .. }) = contents.map(|old| &old.kind) {
            let may_be_key = |text: &str| key.is_none_or(|key| key == text);
            all.extend(choices.iter().map(|text| choice(text.as_str(), true, may_be_key(text))));
        }
        if let Some(FirstAnswer::Picked { text, was_right }) = answer {
            let listed = if key.is_some() { text } else { without_final_punctuation(text) };
            let is_offered = all.extract_if(.., |other| other.text == listed).count() > 0;
            let is_key = is_offered && *was_right;
            for other in &mut all {
                other.may_be_key &= !is_key;
            }
            all.push(choice(text, is_offered, is_key));
        }
        Self(all)
    }

    /// Returns the choice that is closest to `choice`, among those that differ from it only by
    /// typos. Returns `None` if there is none, or if two are equally close.
    fn closest_to<'s>(&'s self, choice: &Choice<'_>) -> Option<&'s Choice<'a>> {
        let same = self.0.iter().find(|other| other.text == choice.text);
        same.or_else(|| {
            let with_typos =
                |other: &'s Choice<'a>| Some((other, other.phrase.count_typos(&choice.phrase)?));
            let closest = self.0.iter().filter_map(with_typos).min_set_by_key(|&(_, typos)| typos);
            closest.into_iter().exactly_one().ok().map(|(other, _)| other)
        })
    }

    /// Returns what `choice`, which is one of these choices, is in the `other` version. Each of the
    /// two must be closest to the other, because "The leader" and "The leaders" may both be
    /// offered.
    fn counterpart<'b>(
        &self,
        choice: &Choice<'_>,
        other: &'b Choices<'b>,
    ) -> Option<&'b Choice<'b>> {
        let candidate = other.closest_to(choice)?;
        (self.closest_to(candidate)?.text == choice.text).then_some(candidate)
    }

    fn possible_keys(&self) -> impl Iterator<Item = &Choice<'a>> {
        self.0.iter().filter(|choice| choice.may_be_key)
    }

    /// Returns `true` if the right choice is still right in the `new` version.
    pub(super) fn has_same_key_in(&self, new: &Choices<'_>) -> bool {
        let mut old_keys = self.possible_keys();
        old_keys.any(|key| self.counterpart(key, new).is_some_and(|choice| choice.may_be_key))
    }

    /// Returns `true` if the `new` version still offers any of these choices.
    pub(super) fn has_any_in(&self, new: &Choices<'_>) -> bool {
        self.0.iter().any(|choice| self.counterpart(choice, new).is_some())
    }

    /// Returns `true` if the words of `pick` are now in a choice with the opposite grade, as when
    /// "Yes" was right, and "Yes, sometimes" is now wrong. A word doesn't count if all the
    /// reworded choices had it.
    fn suggests_other_grade(&self, pick: &str, was_right: bool, new: &Choices<'_>) -> bool {
        let gone = self.0.iter().filter(|choice| self.counterpart(choice, new).is_none());
        let all = gone.map(|choice| Vocabulary::new([choice.text])).collect_vec();
        let words = Vocabulary::new([pick]).without_common_words(&all);
        let likeness = |is_right: bool| {
            let reworded = new.0.iter().filter(|choice| {
                choice.may_be_key == is_right && new.counterpart(choice, self).is_none()
            });
            reworded
                .map(|choice| words.shared_percent(&Vocabulary::new([choice.text])))
                .max()
                .unwrap_or(0)
        };
        likeness(!was_right) > likeness(was_right)
    }

    /// Returns `true` if `pick` may be a `new` choice with the grade `is_right`. Older progress
    /// kept a pick's spelling when a typo was corrected, and doesn't say which choice was right.
    fn may_be_respelled_as(&self, pick: &Choice<'_>, is_right: bool, new: &Choices<'_>) -> bool {
        let is_key_unknown = self.possible_keys().count() > 1;
        let lookalike = new.closest_to(pick).filter(|choice| choice.may_be_key == is_right);
        is_key_unknown && !pick.is_offered && lookalike.is_some()
    }

    /// Grades `answer`, with which these choices were listed, by the `new` contents. Returns `None`
    /// if the pick is gone, and its grade is in doubt.
    pub(super) fn regrade(
        &self,
        answer: &FirstAnswer,
        new: &ExerciseContents,
    ) -> Option<FirstAnswer> {
        let (FirstAnswer::Picked { text, was_right }, Some(key)) = (answer, new.key()) else {
            return Some(answer.clone());
        };
        let (pick, new) = (self.0.last()?, Choices::new(Some(new), None));
        let is_key_new = new.possible_keys().all(|key| new.counterpart(key, self).is_none());
        let is_key_gone = self.possible_keys().all(|key| self.counterpart(key, &new).is_none());
        let is_key_reworded = is_key_new && is_key_gone;
        let keeps_grade = is_key_reworded || self.has_same_key_in(&new);
        let text = match self.counterpart(pick, &new) {
            Some(choice) => choice.text,
            None if is_key_reworded && self.suggests_other_grade(text, *was_right, &new) => {
                return None;
            }
            None if self.may_be_respelled_as(pick, !was_right, &new) => return None,
            None if keeps_grade && *was_right => key,
            None if keeps_grade => text,
            // The key has moved. The answer is wrong if it was the old key, or if the student had
            // the new key to choose from too.
            None if *was_right || pick.is_offered && !is_key_new => text,
            None => return None,
        };
        Some(FirstAnswer::Picked { text: text.to_owned(), was_right: text == key })
    }
}
