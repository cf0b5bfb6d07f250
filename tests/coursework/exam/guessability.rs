//! An adversary that guesses answers from the wording of a question and its choices alone.

use std::collections::{BTreeMap, BTreeSet};

use super::solver::PrintedQuestion;

/// A question and the index of its correct choice.
pub(super) type SolvedQuestion = (PrintedQuestion, usize);

/// For each value of a feature, the number of times that it was correct and that it was offered.
type FeatureCounts = BTreeMap<String, (usize, usize)>;

fn words(text: &str) -> BTreeSet<&str> {
    text.split_whitespace().collect()
}

const FEATURE_COUNT: usize = 7;

/// Returns the superficial features of the choice at `index`. Each is one guessing strategy.
fn features(question: &PrintedQuestion, index: usize) -> [String; FEATURE_COUNT] {
    let choices = &question.choices;
    let choice = &choices[index];
    let choice_words = words(choice);
    let shared = |other: &String| words(other).intersection(&choice_words).count();
    let same_length = choices
        .iter()
        .filter(|other| other.len() == choice.len())
        .count();
    let question_words = words(&question.text);
    // Drop the first word, which may be an acceptor's name.
    let (_, rest_of_question) = question.text.split_once(' ').unwrap();
    [
        format!("position {index}"),
        choice.clone(),
        format!("{choice} among {choices:?}"),
        format!("shares {}", choices.iter().map(shared).sum::<usize>()),
        format!("{} letters, as {same_length}", choice.len()),
        format!(
            "{} words of the question, position {index}",
            choice_words.intersection(&question_words).count()
        ),
        format!("{index} of {choices:?} after {rest_of_question}"),
    ]
}

/// Returns the choice whose value of `feature` has most often been correct.
fn guess(question: &PrintedQuestion, feature: usize, counts: &FeatureCounts) -> usize {
    let chance = |index: &usize| {
        let (correct, offered) = counts
            .get(&features(question, *index)[feature])
            .copied()
            .unwrap_or_default();
        // Smoothing gives an unseen value the prior of one in four.
        1000 * (correct + 1) / (offered + 4)
    };
    (0..question.choices.len()).max_by_key(chance).unwrap()
}

/// Trains each strategy on `training`, and returns the best number of correct guesses on `test`.
pub(super) fn best_guess_score(training: &[SolvedQuestion], test: &[SolvedQuestion]) -> usize {
    let mut best = (0, 0);
    for feature in 0..FEATURE_COUNT {
        let mut counts = FeatureCounts::new();
        for (question, correct) in training {
            for index in 0..question.choices.len() {
                let seen = counts
                    .entry(features(question, index)[feature].clone())
                    .or_default();
                seen.0 += usize::from(index == *correct);
                seen.1 += 1;
            }
        }
        let score = |questions: &[SolvedQuestion]| {
            let is_guessed = |(question, correct): &&SolvedQuestion| {
                guess(question, feature, &counts) == *correct
            };
            questions.iter().filter(is_guessed).count()
        };
        best = best.max((score(test), feature));
    }
    best.0
}
