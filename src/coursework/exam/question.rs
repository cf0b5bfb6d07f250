//! Exam questions, and the search for fair ones.

use std::collections::{BTreeMap, BTreeSet};

use crate::narration::{HideableConcept, ViewItem, ViewOptions};
use crate::protocol::{MessageKind, ProcessId};
use crate::sim::rng::Rng;
use crate::sim::{Action, Setup};
use crate::timeline::RunTree;

use super::draft::Draft;
use super::kinds::QuestionKind;
use super::misconception::Misconception;

/// A preference for questions with few or with many facts to keep track of.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[cfg_attr(feature = "terminal", derive(clap::ValueEnum))]
pub enum Difficulty {
    /// Prefer questions with few facts.
    Easy,
    /// No preference.
    #[default]
    Any,
    /// Prefer questions with many facts.
    Hard,
}

/// The run behind a question.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ExamRun {
    setup: Setup,
    /// The actions that lead to the question.
    before: Vec<Action>,
    /// The actions that then demonstrate the answer.
    after: Vec<Action>,
}

impl ExamRun {
    /// Returns the run, positioned at the question with the answer's steps ahead.
    ///
    /// # Panics
    ///
    /// Panics if the run can't be replayed, which is a bug in the generator.
    pub fn to_run_tree(&self) -> RunTree {
        let mut tree = RunTree::new(self.setup.clone()).expect("the setup has been used before");
        tree.queue_actions(self.before.clone())
            .expect("the generator applied these actions");
        tree.jump_to_end();
        tree.queue_actions(self.after.clone())
            .expect("the solver applied these actions");
        tree
    }
}

/// One possible answer to an [`ExamQuestion`].
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ExamChoice {
    /// The answer, such as `A or B`.
    pub text: String,
    /// Whether this is the correct answer.
    pub is_correct: bool,
    /// The misconceptions that lead to this answer. Empty for the correct one and for mere
    /// distractors.
    pub misconceptions: Vec<Misconception>,
}

impl ExamChoice {
    /// Returns the misconception behind this answer, if there is exactly one.
    pub fn sole_misconception(&self) -> Option<Misconception> {
        match self.misconceptions.as_slice() {
            [only] => Some(*only),
            _ => None,
        }
    }
}

/// A multiple-choice question about a reachable state of Paxos.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ExamQuestion {
    /// The subject of the question.
    pub kind: QuestionKind,
    /// The facts that the question refers to: acceptor states, deliveries or a log.
    pub lines: Vec<String>,
    /// The question itself.
    pub text: String,
    /// The possible answers, exactly one of which is correct.
    pub choices: Vec<ExamChoice>,
    /// The justification of the correct answer.
    pub explanation: String,
    /// The run behind the question. Its later steps reveal the answer.
    pub run: ExamRun,
    /// The parts of the cluster to draw; none if a drawing would convey less than `lines`.
    pub view: ViewOptions,
}

const CHOICES_PER_QUESTION: usize = 4;
/// Number of candidates from which the easiest or hardest is picked.
const CANDIDATES_TO_RANK: usize = 5;
/// Number of runs to try before drawing a new set of choices.
const MAX_ATTEMPTS: usize = 300;
/// Number of runs to try for a particular misconception; some are rarely revealed.
const MAX_TARGETED_ATTEMPTS: usize = 1000;
/// Number of runs after which a single candidate is enough.
const MAX_ATTEMPTS_FOR_RANKING: usize = 60;

impl ExamQuestion {
    /// Generates a question of `kind` that reveals `target`, or any misconception if that is `None`
    /// or no such question is found.
    ///
    /// The choices and the position of the correct one are drawn first, and runs are then sampled
    /// until one fits. This keeps any choice from being correct more often than the others.
    pub fn new(
        rng: &mut Rng,
        kind: QuestionKind,
        mut target: Option<Misconception>,
        difficulty: Difficulty,
    ) -> Self {
        loop {
            let candidates = Self::generate_candidates(rng, kind, target, difficulty).into_iter();
            let question = match difficulty {
                Difficulty::Easy | Difficulty::Any => candidates.min_by_key(Self::difficulty_score),
                Difficulty::Hard => candidates.max_by_key(Self::difficulty_score),
            };
            if let Some(question) = question {
                return question;
            }
            // No run revealed the target, so settle for any question.
            target = None;
        }
    }

    /// Returns up to [`CANDIDATES_TO_RANK`] questions; possibly none.
    fn generate_candidates(
        rng: &mut Rng,
        kind: QuestionKind,
        target: Option<Misconception>,
        difficulty: Difficulty,
    ) -> Vec<Self> {
        let count = if difficulty == Difficulty::Any {
            1
        } else {
            CANDIDATES_TO_RANK
        };
        let max_attempts = match target {
            Some(_) => MAX_TARGETED_ATTEMPTS,
            None => MAX_ATTEMPTS,
        };
        let correct_index = rng.next_below(CHOICES_PER_QUESTION);
        let mut choice_rng = Rng::new(rng.next_u64());
        let mut candidates = Vec::new();
        for attempt in 0..max_attempts {
            let is_overdue = attempt >= MAX_ATTEMPTS_FOR_RANKING;
            if candidates.len() == count || is_overdue && !candidates.is_empty() {
                break;
            }
            let mut required_index = Some(correct_index);
            if target.is_some() {
                // Many misconceptions show only with certain choices, so vary those too.
                choice_rng = Rng::new(rng.next_u64());
                required_index = required_index.filter(|_| !is_overdue);
            }
            if let Some(draft) = kind.draft_question(rng, &mut choice_rng.clone(), target) {
                candidates.extend(Self::from_draft_if_fair(
                    kind,
                    draft,
                    required_index,
                    target,
                ));
            }
        }
        candidates
    }

    /// Accepts `draft` if it is fair, reveals `target`, and has its answer at `correct_index`.
    /// `None` for either of those means any.
    fn from_draft_if_fair(
        kind: QuestionKind,
        draft: Draft,
        correct_index: Option<usize>,
        target: Option<Misconception>,
    ) -> Option<Self> {
        let mut solved = draft.run.clone();
        let correct = (draft.solve)(&mut solved);
        let actual_index = draft.choices.iter().position(|choice| *choice == correct)?;
        if draft.choices.len() != CHOICES_PER_QUESTION
            || correct_index.is_some_and(|index| index != actual_index)
        {
            return None;
        }
        if target.is_some_and(|target| !draft.can_reveal_misconception(target, &correct))
            || draft.answer_if_higher_ballots_are_accepted() != correct
        {
            return None;
        }
        let choices = choices_with_misconceptions(&draft, &correct);
        if choices
            .iter()
            .all(|choice| choice.misconceptions.is_empty())
        {
            return None;
        }
        Some(Self {
            kind,
            lines: draft.lines,
            text: draft.text,
            choices,
            explanation: draft.explanation,
            run: ExamRun {
                setup: draft.run.setup,
                after: solved.actions.split_off(draft.run.actions.len()),
                before: solved.actions,
            },
            view: view_of_processes_and_messages(&draft.visible_processes, draft.visible_messages),
        })
    }

    /// Returns the index of the correct choice.
    pub fn correct_index(&self) -> usize {
        let correct = self.choices.iter().position(|choice| choice.is_correct);
        correct.unwrap_or_default()
    }

    /// Returns the number of lines and pvalues shown, as a measure of difficulty.
    fn difficulty_score(&self) -> usize {
        self.lines.len() + self.lines.concat().matches('⟨').count()
    }
}

/// Returns the draft's choices, each with the misconceptions that lead to it.
fn choices_with_misconceptions(draft: &Draft, correct: &str) -> Vec<ExamChoice> {
    let mut mistakes: BTreeMap<String, Vec<Misconception>> = BTreeMap::new();
    for &misconception in Misconception::ALL {
        let answer = draft.answer_with_misconception(misconception);
        if answer != correct {
            mistakes.entry(answer).or_default().push(misconception);
        }
    }
    let annotate = |text: &String| ExamChoice {
        text: text.clone(),
        is_correct: text == correct,
        misconceptions: mistakes.get(text).cloned().unwrap_or_default(),
    };
    draft.choices.iter().map(annotate).collect()
}

/// Returns a view of only `processes`, and of messages of one kind.
fn view_of_processes_and_messages(
    processes: &[ProcessId],
    messages: Option<MessageKind>,
) -> ViewOptions {
    let fields = processes
        .iter()
        .copied()
        .flat_map(ViewItem::fields_of_process);
    let mut hidden_messages: BTreeSet<_> = MessageKind::ALL.iter().copied().collect();
    hidden_messages.retain(|kind| Some(*kind) != messages);
    ViewOptions {
        visible: fields
            .chain([ViewItem::Concept(HideableConcept::Ballots)])
            .collect(),
        hidden_messages,
        ..ViewOptions::default()
    }
}
