//! A question with its choices.

use std::collections::BTreeSet;

use crate::narration::{Concept, ViewItem, ViewOptions};
use crate::protocol::{MessageKind, P2aRule, ProcessId, ProtocolConfig};
use crate::sim::rng::Rng;
use crate::sim::{Action, Setup, SetupError};
use crate::timeline::RunTree;

use super::kinds::{Draft, QuestionKind};
use super::misconception::Misconception;

/// How hard a question is.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
#[allow(missing_docs)]
pub enum Difficulty {
    Easy,
    #[default]
    Any,
    Hard,
}

/// A run to show: real steps from a start.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ExamRun {
    /// The cluster and its rules.
    pub setup: Setup,
    /// The steps from the start.
    pub actions: Vec<Action>,
    /// After how many of them it's shown first. The others lie ahead.
    pub initial_step: usize,
}

impl ExamRun {
    /// The run as the player needs it: it stands where it's shown first, and [`RunTree::forward`] goes on.
    pub fn to_run_tree(&self) -> Result<RunTree, SetupError> {
        let mut session = RunTree::new(self.setup.clone())?;
        let mut at = session.current();
        for (action, number) in self.actions.iter().zip(1..) {
            if session.apply(action.clone()).is_ok() && number == self.initial_step {
                at = session.current();
            }
        }
        session.jump(at);
        Ok(session)
    }
}

/// One of a question's answers.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ExamChoice {
    /// What stands there: `A or B`.
    pub text: String,
    /// Whether it's the right one.
    pub is_correct: bool,
    /// Whoever makes one of these mistakes takes it, the likeliest first. Some wrong choices are only there so that nobody can guess.
    pub misconceptions: Vec<Misconception>,
}

impl ExamChoice {
    /// The mistake behind it, if no other leads to it.
    pub fn sole_misconception(&self) -> Option<Misconception> {
        match self.misconceptions.as_slice() {
            [only] => Some(*only),
            _ => None,
        }
    }
}

/// A question of an exam: real steps led to what it shows.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ExamQuestion {
    /// Which kind it is.
    pub kind: QuestionKind,
    /// What it shows, as text: boxes, messages or a log.
    pub lines: Vec<String>,
    /// What it asks.
    pub text: String,
    /// What one can answer. One is right.
    pub choices: Vec<ExamChoice>,
    /// Why the right answer is right.
    pub explanation: String,
    /// The run that led to what it shows. What lies ahead shows the right answer: only for whoever has answered.
    pub run: ExamRun,
    /// What one sees of the cluster: nothing, if a picture of it would say less than the lines.
    pub view: ViewOptions,
}

/// So many choices has each question.
const CHOICES_PER_QUESTION: usize = 4;
/// Of how many questions the easiest or the hardest is taken.
const CANDIDATES_TO_RANK: usize = 5;
/// How many runs are tried until something else is offered.
const MAX_ATTEMPTS: usize = 300;
/// The same while one mistake is looked for: some show seldom.
const MAX_TARGETED_ATTEMPTS: usize = 1000;
/// After so many runs, one question is enough.
const MAX_ATTEMPTS_FOR_RANKING: usize = 60;

impl ExamQuestion {
    /// A question of this kind that finds out this mistake, or any.
    ///
    /// What is offered is drawn first, and which of it is right. Then a run is looked for in which that is so. So no answer is right
    /// more often than another one.
    pub fn new(
        rng: &mut Rng,
        kind: QuestionKind,
        mut aim: Option<Misconception>,
        level: Difficulty,
    ) -> Self {
        loop {
            let mut found = Self::candidates(rng, kind, aim, level);
            found.sort_by_key(Self::difficulty);
            let question = match level {
                Difficulty::Hard => found.pop(),
                _ => found.into_iter().next(),
            };
            if let Some(question) = question {
                return question;
            }
            // Any question is better than none.
            aim = None;
        }
    }

    /// Some questions of this kind, if they are found soon: the easiest or the hardest is taken.
    fn candidates(
        rng: &mut Rng,
        kind: QuestionKind,
        aim: Option<Misconception>,
        level: Difficulty,
    ) -> Vec<Self> {
        let count = if level == Difficulty::Any {
            1
        } else {
            CANDIDATES_TO_RANK
        };
        let patience = match aim {
            Some(_) => MAX_TARGETED_ATTEMPTS,
            None => MAX_ATTEMPTS,
        };
        let place = rng.below(CHOICES_PER_QUESTION);
        let mut offers = Rng::new(rng.next_u64());
        let mut found = Vec::new();
        for run in 0..patience {
            let is_late = run >= MAX_ATTEMPTS_FOR_RANKING;
            if found.len() == count || is_late && !found.is_empty() {
                break;
            }
            let mut wanted = Some(place);
            if aim.is_some() {
                // Many mistakes show only if a certain answer is right: then each run may offer something else.
                offers = Rng::new(rng.next_u64());
                wanted = wanted.filter(|_| !is_late);
            }
            if let Some(draft) = kind.draft(rng, &mut offers.clone(), aim) {
                found.extend(Self::from_draft(kind, draft, wanted, aim));
            }
        }
        found
    }

    /// The question, if its right answer has this place, and if it finds out this mistake, or any.
    fn from_draft(
        kind: QuestionKind,
        draft: Draft,
        place: Option<usize>,
        aim: Option<Misconception>,
    ) -> Option<Self> {
        let mut solved = draft.run.clone();
        let right = (draft.solve)(&mut solved);
        let right_place = draft.choices.iter().position(|choice| *choice == right)?;
        if draft.choices.len() != CHOICES_PER_QUESTION
            || place.is_some_and(|place| place != right_place)
        {
            return None;
        }
        if let Some(aim) = aim {
            let wrong = draft.answer_under(aim);
            if wrong == right || !draft.choices.contains(&wrong) {
                return None;
            }
        }
        // Some kinds of Paxos accept in a higher ballot than was promised. The answer must be the same there.
        let mut elsewhere = draft.run.clone().with_config(ProtocolConfig {
            p2a: P2aRule::AtLeast,
            ..ProtocolConfig::default()
        });
        if (draft.solve)(&mut elsewhere) != right {
            return None;
        }
        let choices = annotate_choices(&draft, &right);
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
                actions: solved.actions,
                initial_step: draft.run.actions.len(),
            },
            view: view_showing(&draft.visible_processes, draft.visible_messages),
        })
    }

    /// The right choice.
    pub fn correct_index(&self) -> usize {
        let right = self.choices.iter().position(|choice| choice.is_correct);
        right.unwrap_or_default()
    }

    /// How many facts there are to keep in mind.
    fn difficulty(&self) -> usize {
        self.lines.len() + self.lines.concat().matches('⟨').count()
    }
}

/// The answers, and behind each wrong one the mistakes that lead to it.
fn annotate_choices(draft: &Draft, right: &str) -> Vec<ExamChoice> {
    let mut choices = Vec::new();
    for text in &draft.choices {
        choices.push(ExamChoice {
            text: text.clone(),
            is_correct: text == right,
            misconceptions: Vec::new(),
        });
    }
    for mistake in Misconception::ALL {
        let answer = draft.answer_under(*mistake);
        for choice in &mut choices {
            if choice.text == answer && !choice.is_correct {
                choice.misconceptions.push(*mistake);
            }
        }
    }
    choices
}

/// Shows the boxes of these processes, and messages of one kind.
fn view_showing(processes: &[ProcessId], messages: Option<MessageKind>) -> ViewOptions {
    let fields = processes.iter().copied().flat_map(ViewItem::fields_of);
    let mut hides: BTreeSet<_> = MessageKind::ALL.iter().copied().collect();
    hides.retain(|kind| Some(*kind) != messages);
    ViewOptions {
        visible: fields
            .chain([ViewItem::Concept(Concept::Ballots)])
            .collect(),
        hidden_messages: hides,
        ..ViewOptions::default()
    }
}
