//! Adaptive practice: the learner's answers so far, and the question to ask next.
//!
//! Practice targets the misconceptions that the learner has yet to rule out. Once all are ruled
//! out, a mock exam follows.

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
    /// The misconceptions behind the other choices, if the answer was correct.
    avoided: Vec<Misconception>,
    /// The misconception behind the answer, if it was wrong.
    revealed: Option<Misconception>,
    /// Number of mock exam questions answered, including this one; 0 outside a mock exam.
    mock_exam_answered: usize,
    /// Number of those that were answered correctly.
    mock_exam_correct: usize,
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
        self.answers.iter().any(|answer| {
            answer.mock_exam_answered == MOCK_EXAM_LEN
                && Self::is_passing_score(answer.mock_exam_correct)
        })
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
            if answer.revealed == Some(misconception) {
                mastery.correct_needed = CORRECT_TO_MASTER_AFTER_MISTAKE;
                mastery.mistakes = mastery.mistakes.saturating_add(1);
            } else if answer.avoided.contains(&misconception) {
                mastery.correct_needed = mastery.correct_needed.saturating_sub(1);
            }
        }
        mastery
    }

    /// Returns the number of misconceptions that have been ruled out.
    pub fn mastered_count(&self) -> usize {
        let mut mastered = Misconception::ALL.to_vec();
        mastered.retain(|misconception| self.is_mastered(*misconception));
        mastered.len()
    }

    /// Returns the progress toward the mock exam, from 0 to 100.
    pub fn percent_mastered(&self) -> usize {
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
    pub fn mock_exam_position(&self) -> Option<usize> {
        let answered = match self.answers.last() {
            Some(last) if last.mock_exam_answered < MOCK_EXAM_LEN => last.mock_exam_answered,
            _ => 0,
        };
        let is_in_progress = answered > 0 || self.mastered_count() == Misconception::ALL.len();
        is_in_progress.then_some(answered)
    }

    /// Returns the number of correct answers if the last answer completed a mock exam.
    pub fn mock_exam_score(&self) -> Option<usize> {
        let last = self.answers.last()?;
        (last.mock_exam_answered == MOCK_EXAM_LEN).then_some(last.mock_exam_correct)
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
        if let Some(answered) = self.mock_exam_position() {
            let kind = QuestionKind::ALL[answered];
            return ExamQuestion::new(&mut rng, kind, None, Difficulty::Hard);
        }
        let (kind, mut target) = rng.pick(&self.weakest_topics()).copied().unwrap_or((
            QuestionKind::LeaderProposal,
            Misconception::PreferOwnProposal,
        ));
        // Summing votes is revealed only when nothing is chosen. Vary the target, so that "none"
        // is not always the answer.
        let other = Misconception::QuorumNeedsAll;
        if kind == QuestionKind::ChosenCommand && !self.is_mastered(other) && rng.below(2) == 0 {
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
    /// that detects it. The kinds of the last two questions are excluded.
    fn weakest_topics(&self) -> Vec<(QuestionKind, Misconception)> {
        let last_two = self.answers.iter().rev().take(2);
        let last_kinds: Vec<QuestionKind> = last_two.map(|answer| answer.kind).collect();
        let mut max_needed = 0;
        let mut topics = Vec::new();
        for kind in QuestionKind::ALL {
            if last_kinds.contains(kind) {
                continue;
            }
            for misconception in kind.detects() {
                let needed = self.mastery(*misconception).correct_needed;
                if needed > max_needed {
                    max_needed = needed;
                    topics.clear();
                }
                if needed == max_needed {
                    topics.push((*kind, *misconception));
                }
            }
        }
        topics
    }

    /// Records that the learner picked the choice at index `choice` for [`Self::next_question`].
    ///
    /// A correct answer counts against the misconceptions behind all the other choices.
    pub fn record_answer(&mut self, question: &ExamQuestion, choice: usize) {
        let is_correct = choice == question.correct_index();
        let (mock_exam_answered, correct_before) =
            match (self.mock_exam_position(), self.answers.last()) {
                (Some(0), _) => (1, 0),
                (Some(answered), Some(last)) => (answered + 1, last.mock_exam_correct),
                _ => (0, 0),
            };
        let mut answer = AnswerRecord {
            window_id: self.window_id,
            question_seed: self.next_seed(),
            kind: question.kind,
            avoided: Vec::new(),
            revealed: None,
            mock_exam_answered,
            mock_exam_correct: correct_before,
        };
        if is_correct {
            answer.avoided = detected_misconceptions(question);
            answer.mock_exam_correct += usize::from(mock_exam_answered > 0);
        } else if let Some(choice) = question.choices.get(choice) {
            answer.revealed = choice.misconceptions.first().copied();
        }
        self.answers.push(answer);
    }

    /// Moves past [`Self::next_question`] without affecting mastery.
    pub fn skip(&mut self, question: &ExamQuestion) {
        let last = self.answers.last();
        self.answers.push(AnswerRecord {
            window_id: self.window_id,
            question_seed: self.next_seed(),
            kind: question.kind,
            avoided: Vec::new(),
            revealed: None,
            mock_exam_answered: last.map_or(0, |last| last.mock_exam_answered),
            mock_exam_correct: last.map_or(0, |last| last.mock_exam_correct),
        });
    }
}

/// Returns the misconceptions behind the question's wrong choices.
fn detected_misconceptions(question: &ExamQuestion) -> Vec<Misconception> {
    let mut misconceptions: Vec<Misconception> = Vec::new();
    for choice in &question.choices {
        misconceptions.extend(&choice.misconceptions);
    }
    misconceptions.sort_unstable();
    misconceptions.dedup();
    misconceptions
}
