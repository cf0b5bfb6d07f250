//! How far a learner is, and what comes next.

use serde::{Deserialize, Serialize};

use crate::sim::rng::Rng;

use super::kinds::QuestionKind;
use super::misconception::Misconception;
use super::question::{Difficulty, ExamQuestion};

/// How often a rule must be kept until it's sure, and how often after it was broken.
const CORRECT_TO_MASTER: u8 = 2;
const CORRECT_TO_MASTER_AFTER_MISTAKE: u8 = 3;
/// How many wrong answers a paper may have.
const MAX_WRONG_TO_PASS: usize = 1;

/// How many questions a paper has.
const MOCK_EXAM_LEN: usize = QuestionKind::ALL.len();

/// What a learner has answered. How sure each rule is and what is asked next follow from it, so it's all that must be saved.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct PracticeHistory {
    seed: u64,
    /// A number that no other window has: two windows may ask the same question.
    #[serde(skip)]
    pub window: u64,
    answers: Vec<AnswerRecord>,
}

/// An answer, or a question that was passed.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
struct AnswerRecord {
    /// The window in which it was given.
    window: u64,
    /// The seed of its question.
    question: u64,
    kind: QuestionKind,
    /// The rules that it keeps.
    kept: Vec<Misconception>,
    /// The rule that it breaks.
    broken: Option<Misconception>,
    /// How many questions of a paper were answered by then; 0 if none is written.
    in_paper: usize,
    /// How many of those answers were right.
    right_in_paper: usize,
}

impl PracticeHistory {
    /// Somebody who hasn't begun. Another seed gives other questions.
    pub const fn new(seed: u64) -> Self {
        Self {
            seed,
            window: seed,
            answers: Vec::new(),
        }
    }

    /// Reads what [`Self::to_ron`] wrote.
    pub fn parse(text: &str) -> Option<Self> {
        ron::from_str(text).ok()
    }

    /// As it's saved.
    pub fn to_ron(&self) -> String {
        // Everything in it can be written.
        ron::to_string(self).unwrap_or_default()
    }

    /// Adds what was answered in another window. Its answers come first.
    pub fn merge(&mut self, other: Self) {
        let own = std::mem::replace(&mut self.answers, other.answers);
        for answer in own {
            if !self.answers.contains(&answer) {
                self.answers.push(answer);
            }
        }
    }

    /// How many questions were answered.
    pub const fn answer_count(&self) -> usize {
        self.answers.len()
    }

    /// Whether a paper was good enough.
    pub fn has_passed_mock_exam(&self) -> bool {
        self.answers.iter().any(|answer| {
            answer.in_paper == MOCK_EXAM_LEN && Self::is_passing_score(answer.right_in_paper)
        })
    }

    /// Whether the rule that this mistake breaks is sure.
    pub fn is_mastered(&self, mistake: Misconception) -> bool {
        self.mastery(mistake).0 == 0
    }

    /// How often the rule must still be kept, and how often it was broken.
    pub fn mastery(&self, mistake: Misconception) -> (u8, u8) {
        let mut due = CORRECT_TO_MASTER;
        let mut broken: u8 = 0;
        for answer in &self.answers {
            if answer.broken == Some(mistake) {
                due = CORRECT_TO_MASTER_AFTER_MISTAKE;
                broken = broken.saturating_add(1);
            } else if answer.kept.contains(&mistake) {
                due = due.saturating_sub(1);
            }
        }
        (due, broken)
    }

    /// How many rules are sure.
    pub fn mastered_count(&self) -> usize {
        let mut sure = Misconception::ALL.to_vec();
        sure.retain(|mistake| self.is_mastered(*mistake));
        sure.len()
    }

    /// How much of the way to the paper is done. Each right answer leads on.
    pub fn percent_mastered(&self) -> usize {
        let mut needed = 0;
        let mut kept = 0;
        for mistake in Misconception::ALL {
            let (due, broken) = self.mastery(*mistake);
            let needed_here = if broken > 0 {
                CORRECT_TO_MASTER_AFTER_MISTAKE
            } else {
                CORRECT_TO_MASTER
            };
            needed += usize::from(needed_here);
            kept += usize::from(needed_here - due);
        }
        100 * kept / needed
    }

    /// How many questions of the paper at the end are answered, while it's written.
    pub fn mock_exam_position(&self) -> Option<usize> {
        let answered = match self.answers.last() {
            Some(last) if last.in_paper < MOCK_EXAM_LEN => last.in_paper,
            _ => 0,
        };
        let is_written = answered > 0 || self.mastered_count() == Misconception::ALL.len();
        is_written.then_some(answered)
    }

    /// How many answers of a paper were right, if its last one was just given.
    pub fn mock_exam_score(&self) -> Option<usize> {
        let last = self.answers.last()?;
        (last.in_paper == MOCK_EXAM_LEN).then_some(last.right_in_paper)
    }

    /// Whether so many right answers in a paper are enough.
    pub const fn is_passing_score(right: usize) -> bool {
        right + MAX_WRONG_TO_PASS >= MOCK_EXAM_LEN
    }

    /// The seed of the next question.
    const fn next_seed(&self) -> u64 {
        self.seed.wrapping_add(self.answers.len() as u64)
    }

    /// The next question. It stays the same until it's answered. Keep it: to make it takes some milliseconds.
    pub fn next_question(&self) -> ExamQuestion {
        let mut rng = Rng::new(self.next_seed());
        if let Some(answered) = self.mock_exam_position() {
            let kind = QuestionKind::ALL[answered];
            return ExamQuestion::new(&mut rng, kind, None, Difficulty::Hard);
        }
        let (kind, mut aim) = rng
            .pick(&self.weakest_topics())
            .copied()
            .unwrap_or((QuestionKind::Leader, Misconception::OwnValue));
        // Whoever adds up accepts is wrong only where nothing is chosen. Now and then something must be.
        let other = Misconception::AllMustAnswer;
        if kind == QuestionKind::Chosen && !self.is_mastered(other) && rng.below(2) == 0 {
            aim = other;
        }
        let level = if self.mastery(aim).0 > 1 {
            Difficulty::Easy
        } else {
            Difficulty::Hard
        };
        ExamQuestion::new(&mut rng, kind, Some(aim), level)
    }

    /// The mistakes that must be looked for most, each with a kind of question that finds it. No kind comes again so soon.
    fn weakest_topics(&self) -> Vec<(QuestionKind, Misconception)> {
        let last_two = self.answers.iter().rev().take(2);
        let last_kinds: Vec<QuestionKind> = last_two.map(|answer| answer.kind).collect();
        let mut most = 0;
        let mut found = Vec::new();
        for kind in QuestionKind::ALL {
            if last_kinds.contains(kind) {
                continue;
            }
            for mistake in kind.detects() {
                let (due, _) = self.mastery(*mistake);
                if due > most {
                    most = due;
                    found.clear();
                }
                if due == most {
                    found.push((*kind, *mistake));
                }
            }
        }
        found
    }

    /// Takes an answer to [`Self::question`]. A right one keeps all rules that the other choices break.
    pub fn record_answer(&mut self, question: &ExamQuestion, choice: usize) {
        let is_right = choice == question.correct_index();
        let (in_paper, right_before) = match (self.mock_exam_position(), self.answers.last()) {
            (Some(0), _) => (1, 0),
            (Some(answered), Some(last)) => (answered + 1, last.right_in_paper),
            _ => (0, 0),
        };
        let mut answer = AnswerRecord {
            window: self.window,
            question: self.next_seed(),
            kind: question.kind,
            kept: Vec::new(),
            broken: None,
            in_paper,
            right_in_paper: right_before,
        };
        if is_right {
            answer.kept = detected_misconceptions(question);
            answer.right_in_paper += usize::from(in_paper > 0);
        } else if let Some(choice) = question.choices.get(choice) {
            answer.broken = choice.misconceptions.first().copied();
        }
        self.answers.push(answer);
    }

    /// Goes on from [`Self::question`] without an answer: it proves nothing.
    pub fn skip(&mut self, question: &ExamQuestion) {
        let last = self.answers.last();
        self.answers.push(AnswerRecord {
            window: self.window,
            question: self.next_seed(),
            kind: question.kind,
            kept: Vec::new(),
            broken: None,
            in_paper: last.map_or(0, |last| last.in_paper),
            right_in_paper: last.map_or(0, |last| last.right_in_paper),
        });
    }
}

/// The mistakes that its wrong choices come from.
fn detected_misconceptions(question: &ExamQuestion) -> Vec<Misconception> {
    let mut mistakes: Vec<Misconception> = Vec::new();
    for choice in &question.choices {
        mistakes.extend(&choice.misconceptions);
    }
    mistakes.sort_unstable();
    mistakes.dedup();
    mistakes
}
