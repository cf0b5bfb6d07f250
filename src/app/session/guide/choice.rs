//! The learner's choice on a frame with numbered choices: a question, its answer, or the lesson's
//! result, whose choices lead back to its questions and tasks.

use crate::lesson::{FrameKind, LessonFrame, QuizChoice};

/// An answer to pick from.
pub struct ChoiceRow {
    /// The text, in Markdown.
    pub text: String,
    /// Whether it is highlighted.
    pub is_selected: bool,
    /// Its mark, or `None` while the learner isn't meant to know.
    pub verdict: Option<Verdict>,
}

/// Whether an answer is right. It is displayed as `correct` or `wrong`.
#[derive(Clone, Copy, PartialEq, Eq, Debug, strum::Display)]
#[strum(serialize_all = "lowercase")]
pub enum Verdict {
    /// The correct answer.
    Correct,
    /// Any other answer.
    Wrong,
}

/// The learner's choice, by index.
///
/// A choice is judged only once it has been picked, or once the frame shows the answer.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Choice {
    Untouched,
    /// Selected with the arrow keys, but not given as the answer.
    Highlighted(usize),
    /// Given as the answer.
    Picked(usize),
}

impl Choice {
    /// Returns the choice that is selected on `frame`. An answer starts with the correct one.
    pub(super) fn selected(self, frame: &LessonFrame) -> Option<usize> {
        match self {
            Self::Highlighted(index) | Self::Picked(index) => Some(index),
            Self::Untouched => revealed_choice(frame),
        }
    }

    /// Returns the rows for `texts`, which are the choices on `frame`.
    pub(super) fn rows(self, frame: &LessonFrame, texts: Vec<String>) -> Vec<ChoiceRow> {
        let row = |(index, text)| ChoiceRow {
            text,
            is_selected: self.selected(frame) == Some(index),
            verdict: self.verdict(frame, index),
        };
        texts.into_iter().enumerate().map(row).collect()
    }

    /// Returns the explanation of the selected choice, once it has been picked or the answer is out.
    pub(super) fn feedback(self, frame: &LessonFrame) -> Option<String> {
        let index = self.selected(frame)?;
        let reason = &quiz_choices(frame).get(index)?.feedback;
        match revealed_choice(frame) {
            Some(correct) if correct == index && self.is_picked() => {
                Some(format!("Correct. {reason}"))
            }
            Some(correct) if correct == index => {
                Some(format!("The answer is choice {}. {reason}", index + 1))
            }
            Some(_) => Some(format!("**Wrong.** {reason}")),
            // The learner tries again, and needs the question for that.
            None if self.is_picked() => {
                let question = &frame.page_spec().question()?.ask;
                Some(format!("{question}\n**Wrong.** {reason}"))
            }
            None => None,
        }
    }

    fn verdict(self, frame: &LessonFrame, index: usize) -> Option<Verdict> {
        let revealed = revealed_choice(frame);
        if revealed == Some(index) {
            return Some(Verdict::Correct);
        }
        let is_judged = revealed.is_some() || self.is_picked();
        (is_judged && self.selected(frame) == Some(index)).then_some(Verdict::Wrong)
    }

    const fn is_picked(self) -> bool {
        matches!(self, Self::Picked(_))
    }
}

/// Returns the choices of a question or of its answer. Any other frame has none.
pub(super) fn quiz_choices(frame: &LessonFrame) -> &[QuizChoice] {
    match &frame.kind {
        FrameKind::Question(choices) | FrameKind::Answer(choices) => choices,
        FrameKind::Read | FrameKind::Task(_) | FrameKind::TaskSolved | FrameKind::Result => &[],
    }
}

/// Returns the correct choice, if `frame` shows the answer to a question.
pub(super) fn revealed_choice(frame: &LessonFrame) -> Option<usize> {
    let correct = quiz_choices(frame)
        .iter()
        .position(|choice| choice.is_correct);
    correct.filter(|_| !frame.is_awaiting_answer())
}
