//! Adaptive practice: the learner's answers so far, and the question to ask next.
//!
//! Practice targets the misconceptions that the learner has yet to rule out. Once all are ruled
//! out, a mock exam follows.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::sim::rng::Rng;

use super::kinds::QuestionKind;
use super::misconception::Misconception;
use super::question::{Difficulty, ExamQuestion};

/// Number of correct answers that rule out a misconception.
const CORRECT_TO_MASTER: u8 = 2;
/// Number of correct answers that rule out a misconception that the learner has shown.
const CORRECT_TO_MASTER_AFTER_MISTAKE: u8 = 3;
/// Number of wrong answers allowed in a passed mock exam.
const MAX_WRONG_TO_PASS: usize = 1;

const MOCK_EXAM_LEN: usize = QuestionKind::ALL.len();

/// A learner's answers. Mastery and the next question are derived from them.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct PracticeHistory {
    seed: u64,
    /// Distinguishes this window from others, which may be asking the same question.
    #[serde(skip)]
    pub window_id: u64,
    answers: Vec<AnswerRecord>,
}

/// An answered or skipped question.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
struct AnswerRecord {
    window_id: u64,
    question_seed: u64,
    kind: QuestionKind,
    is_in_mock_exam: bool,
    outcome: AnswerOutcome,
}

#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
enum AnswerOutcome {
    /// The answer avoided these misconceptions, which are behind the other choices.
    Correct(BTreeSet<Misconception>),
    /// The answer revealed this misconception, unless it was a mere distractor.
    Wrong(Option<Misconception>),
    Skipped,
}

impl AnswerRecord {
    /// Returns whether the answer was correct, or `None` if it doesn't count toward a mock exam.
    fn was_correct_in_mock_exam(&self) -> Option<bool> {
        let counts = self.is_in_mock_exam && self.outcome != AnswerOutcome::Skipped;
        counts.then_some(matches!(self.outcome, AnswerOutcome::Correct(_)))
    }
}

/// A learner's standing with respect to one [`Misconception`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Mastery {
    /// Number of correct answers still needed to rule it out.
    pub correct_needed: u8,
    /// Number of answers that revealed it.
    pub mistakes: u8,
}

impl PracticeHistory {
    /// Creates an empty history. `seed` determines the questions.
    pub const fn new(seed: u64) -> Self {
        Self {
            seed,
            window_id: seed,
            answers: Vec::new(),
        }
    }

    /// Parses the output of [`Self::to_ron`], or returns `None` if `text` is anything else.
    pub fn parse(text: &str) -> Option<Self> {
        ron::from_str(text).ok()
    }

    /// Returns the text to save.
    pub fn to_ron(&self) -> String {
        ron::to_string(self).expect("RON can represent every field")
    }

    /// Adds the answers from another window, placing them before those that only `self` has.
    pub fn merge(&mut self, other: Self) {
        let own_answers = std::mem::replace(&mut self.answers, other.answers);
        for answer in own_answers {
            if !self.answers.contains(&answer) {
                self.answers.push(answer);
            }
        }
    }

    /// Returns the number of questions answered or skipped.
    pub const fn answer_count(&self) -> usize {
        self.answers.len()
    }

    /// Returns `true` if the learner has ever passed a mock exam.
    pub fn has_passed_mock_exam(&self) -> bool {
        self.mock_exam_scores()
            .into_iter()
            .any(Self::is_passing_score)
    }

    /// Returns `true` if enough correct answers have ruled out `misconception`.
    pub fn is_mastered(&self, misconception: Misconception) -> bool {
        self.mastery(misconception).correct_needed == 0
    }

    /// Returns the learner's standing with respect to `misconception`.
    pub fn mastery(&self, misconception: Misconception) -> Mastery {
        let mut mastery = Mastery {
            correct_needed: CORRECT_TO_MASTER,
            mistakes: 0,
        };
        for answer in &self.answers {
            match &answer.outcome {
                AnswerOutcome::Wrong(Some(revealed)) if *revealed == misconception => {
                    mastery.correct_needed = CORRECT_TO_MASTER_AFTER_MISTAKE;
                    mastery.mistakes = mastery.mistakes.saturating_add(1);
                }
                AnswerOutcome::Correct(avoided) if avoided.contains(&misconception) => {
                    mastery.correct_needed = mastery.correct_needed.saturating_sub(1);
                }
                _ => {}
            }
        }
        mastery
    }

    /// Returns the number of misconceptions that have been ruled out.
    pub fn mastered_misconception_count(&self) -> usize {
        let all = Misconception::ALL.iter();
        all.filter(|misconception| self.is_mastered(**misconception))
            .count()
    }

    /// Returns the percentage of the correct answers needed for the mock exam that have been given.
    pub fn percent_to_mock_exam(&self) -> usize {
        let mut required = 0;
        let mut earned = 0;
        for misconception in Misconception::ALL {
            let mastery = self.mastery(*misconception);
            let goal = match mastery.mistakes {
                0 => CORRECT_TO_MASTER,
                _ => CORRECT_TO_MASTER_AFTER_MISTAKE,
            };
            required += usize::from(goal);
            earned += usize::from(goal - mastery.correct_needed);
        }
        100 * earned / required
    }

    /// Returns the number of questions answered in the current mock exam, or `None` during
    /// practice.
    pub fn mock_exam_answered_count(&self) -> Option<usize> {
        let answered = self.mock_answer_correctness().len() % MOCK_EXAM_LEN;
        let is_in_progress =
            answered > 0 || self.mastered_misconception_count() == Misconception::ALL.len();
        is_in_progress.then_some(answered)
    }

    /// Returns the number of correct answers if the last answer completed a mock exam.
    pub fn just_finished_exam_score(&self) -> Option<usize> {
        let last_counts = self.answers.last()?.was_correct_in_mock_exam().is_some();
        if !last_counts
            || !self
                .mock_answer_correctness()
                .len()
                .is_multiple_of(MOCK_EXAM_LEN)
        {
            return None;
        }
        self.mock_exam_scores().pop()
    }

    /// Returns, for every answer in every mock exam so far, whether it was correct.
    fn mock_answer_correctness(&self) -> Vec<bool> {
        self.answers
            .iter()
            .filter_map(AnswerRecord::was_correct_in_mock_exam)
            .collect()
    }

    /// Returns the number of correct answers in each completed mock exam.
    fn mock_exam_scores(&self) -> Vec<usize> {
        let score = |exam: &[bool]| exam.iter().filter(|is_correct| **is_correct).count();
        self.mock_answer_correctness()
            .chunks_exact(MOCK_EXAM_LEN)
            .map(score)
            .collect()
    }

    /// Returns `true` if `correct` correct answers are enough to pass a mock exam.
    pub const fn is_passing_score(correct: usize) -> bool {
        correct + MAX_WRONG_TO_PASS >= MOCK_EXAM_LEN
    }

    const fn next_seed(&self) -> u64 {
        self.seed.wrapping_add(self.answers.len() as u64)
    }

    /// Generates the next question, which stays the same until it is answered or skipped.
    ///
    /// This takes several milliseconds, so keep the result.
    pub fn next_question(&self) -> ExamQuestion {
        let mut rng = Rng::new(self.next_seed());
        if let Some(answered) = self.mock_exam_answered_count() {
            let kind = QuestionKind::ALL[answered];
            return ExamQuestion::new(&mut rng, kind, None, Difficulty::Hard);
        }
        let topics = self.weakest_topics();
        let (kind, mut target) = topics[rng.next_below(topics.len())];
        // Summing votes is revealed only when nothing is chosen. Vary the target, so that "none"
        // is not always the answer.
        let other = Misconception::QuorumNeedsAll;
        if kind == QuestionKind::ChosenCommand && !self.is_mastered(other) && rng.next_below(2) == 0
        {
            target = other;
        }
        let difficulty = if self.mastery(target).mistakes > 1 {
            Difficulty::Easy
        } else {
            Difficulty::Hard
        };
        ExamQuestion::new(&mut rng, kind, Some(target), difficulty)
    }

    /// Returns the misconceptions that need the most correct answers, each with a kind of question
    /// that detects it. The kinds of the last two questions are excluded. Never empty.
    fn weakest_topics(&self) -> Vec<(QuestionKind, Misconception)> {
        let last_two = self.answers.iter().rev().take(2);
        let last_kinds: Vec<QuestionKind> = last_two.map(|answer| answer.kind).collect();
        let mut topics = Vec::new();
        for &kind in QuestionKind::ALL
            .iter()
            .filter(|kind| !last_kinds.contains(kind))
        {
            topics.extend(
                kind.detectable_misconceptions()
                    .iter()
                    .map(|&misconception| (kind, misconception)),
            );
        }
        let needed = |&(_, misconception): &_| self.mastery(misconception).correct_needed;
        let max_needed = topics.iter().map(needed).max();
        topics.retain(|topic| Some(needed(topic)) == max_needed);
        topics
    }

    /// Records that the learner picked the choice at index `choice` for [`Self::next_question`].
    ///
    /// A correct answer counts against the misconceptions behind all the other choices.
    pub fn record_answer(&mut self, question: &ExamQuestion, choice: usize) {
        let outcome = if choice == question.correct_index() {
            let avoided = question
                .choices
                .iter()
                .flat_map(|other| &other.misconceptions);
            AnswerOutcome::Correct(avoided.copied().collect())
        } else {
            let picked = question.choices.get(choice);
            AnswerOutcome::Wrong(picked.and_then(|picked| picked.misconceptions.first().copied()))
        };
        self.record(question, outcome);
    }

    /// Moves past [`Self::next_question`] without affecting mastery or the mock exam.
    pub fn skip(&mut self, question: &ExamQuestion) {
        self.record(question, AnswerOutcome::Skipped);
    }

    fn record(&mut self, question: &ExamQuestion, outcome: AnswerOutcome) {
        self.answers.push(AnswerRecord {
            window_id: self.window_id,
            question_seed: self.next_seed(),
            kind: question.kind,
            is_in_mock_exam: self.mock_exam_answered_count().is_some(),
            outcome,
        });
    }
}
