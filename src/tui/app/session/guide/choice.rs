//! Which numbered choice the student has selected, and its grade.
//!
//! Three kinds of [`LessonFrame`] have choices: a question, its answer, and the result at the end
//! of a lesson. The result's choices lead back to the questions and tasks.

use std::collections::BTreeSet;

use crate::lesson::format::{escape_markdown, join_markdown, strip_inline_markdown};
use crate::lesson::{FrameKind, LessonFrame, QuizChoice};

/// The feedback quotes a choice of up to this many characters. It refers to a longer choice by
/// number.
const MAX_QUOTED_CHARACTERS: usize = 24;

/// An answer to pick from.
#[derive(Clone)]
pub struct ChoiceRow {
    /// The 1-based number of the choice.
    pub number: usize,
    /// The text, in Markdown.
    pub text: String,
    /// Whether it is highlighted.
    pub is_selected: bool,
    /// Its grade, or `None` while the student isn't meant to know.
    pub grade: Option<Grade>,
}

/// How the student did. It is displayed as one word, in lower case.
#[derive(Clone, Copy, PartialEq, Eq, Debug, strum::Display)]
#[strum(serialize_all = "lowercase")]
pub enum Grade {
    /// The correct answer.
    Right,
    /// Any other answer.
    Wrong,
    /// A move in a task that has put the goal out of reach.
    Mistake,
    /// A task whose goal is reached.
    Solved,
    /// A finished task whose goal is deliberately unreachable.
    #[strum(to_string = "done")]
    EndOfImpossibleTask,
}

/// What the student has done with the choices, which are identified by index.
///
/// A choice is graded only once it has been picked, or once the frame reveals the answer.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ChoiceState {
    Untouched,
    /// Selected with the arrow keys, but not given as the answer.
    Highlighted(usize),
    /// Given as the answer.
    Picked(usize),
}

impl ChoiceState {
    /// Returns the selected choice. If `frame` reveals the answer, the default is the correct
    /// choice.
    pub(super) fn selected(self, frame: &LessonFrame) -> Option<usize> {
        match self {
            Self::Highlighted(index) | Self::Picked(index) => Some(index),
            Self::Untouched => revealed_choice(frame),
        }
    }

    /// Returns a row for each of `texts`, which are the choices on `frame`. The student's earlier
    /// `wrong_picks` stay marked as wrong.
    pub(super) fn rows(
        self,
        frame: &LessonFrame,
        texts: Vec<String>,
        wrong_picks: &BTreeSet<usize>,
    ) -> Vec<ChoiceRow> {
        let row = |(index, text)| ChoiceRow {
            number: index + 1,
            text,
            is_selected: self.selected(frame) == Some(index),
            grade: if wrong_picks.contains(&index) {
                Some(Grade::Wrong)
            } else {
                self.grade(frame, index)
            },
        };
        texts.into_iter().enumerate().map(row).collect()
    }

    /// Returns the feedback on the selected choice, or `None` if that choice has no grade yet.
    ///
    /// The feedback begins by saying whether the choice is correct. That sentence is left out if
    /// the student picked the choice, because a banner then shows
    /// [its grade](Self::grade_of_answer).
    pub(super) fn explanation(self, frame: &LessonFrame) -> Option<String> {
        let index = self.selected(frame)?;
        let choice = quiz_choices(frame).get(index)?;
        let reason = &choice.feedback;
        // Quote a short choice, because "choice 4" is ambiguous if the choices are themselves
        // numbers. Refer to a long choice by its number, because quoting it would push the other
        // choices off the screen.
        let text = strip_inline_markdown(&choice.text);
        let name = if text.chars().count() <= MAX_QUOTED_CHARACTERS {
            format!("“{}”", escape_markdown(text.trim_end_matches('.')))
        } else {
            format!("choice {}", index + 1)
        };
        Some(match self.grade(frame, index)? {
            _ if self.is_picked() => reason.clone(),
            Grade::Right => join_markdown(&format!("**The answer is {name}.**"), reason),
            _ => join_markdown(&format!("**The answer is not {name}.**"), reason),
        })
    }

    /// Returns the grade of the student's answer, or `None` if they have only revealed the correct
    /// answer or are browsing the choices.
    pub(super) fn grade_of_answer(self, frame: &LessonFrame) -> Option<Grade> {
        match self {
            Self::Untouched | Self::Highlighted(_) => None,
            Self::Picked(index) => self.grade(frame, index),
        }
    }

    fn grade(self, frame: &LessonFrame, index: usize) -> Option<Grade> {
        let revealed = revealed_choice(frame);
        if revealed == Some(index) {
            return Some(Grade::Right);
        }
        let is_graded = revealed.is_some() || self.is_picked();
        (is_graded && self.selected(frame) == Some(index)).then_some(Grade::Wrong)
    }

    const fn is_picked(self) -> bool {
        matches!(self, Self::Picked(_))
    }
}

/// Returns the choices of a question or of its answer. Any other frame has none.
pub(super) fn quiz_choices(frame: &LessonFrame) -> &[QuizChoice] {
    match &frame.kind {
        FrameKind::Question(choices) | FrameKind::Answer(choices) => choices,
        FrameKind::Read | FrameKind::Task(_) | FrameKind::TaskSolved | FrameKind::StudentResult => {
            &[]
        }
    }
}

/// Returns the correct choice, if `frame` shows the answer to a question.
pub(super) fn revealed_choice(frame: &LessonFrame) -> Option<usize> {
    let correct = quiz_choices(frame).iter().position(|choice| choice.is_correct);
    correct.filter(|_| !frame.is_awaiting_answer())
}
