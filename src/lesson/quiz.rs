//! Multiple-choice questions in lessons.

use crate::sim::rng::Rng;
use crate::syntax::{ChoiceSpec, Lesson, Page, QuestionSpec};

/// One possible answer to a question.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct QuizChoice {
    /// The answer, in Markdown.
    pub text: String,
    /// The reason why this answer is right or wrong, in Markdown.
    pub feedback: String,
    /// Whether this is the correct answer.
    pub is_correct: bool,
}

impl QuizChoice {
    /// Returns the choices of `question`, which is on the page at `index`, in display order.
    ///
    /// Among a lesson's questions with n choices, each group of n has one right answer in each
    /// position. Their order looks random, but the whole class sees the same one.
    pub(super) fn in_display_order(
        lesson: &Lesson,
        index: usize,
        question: &QuestionSpec,
    ) -> Vec<Self> {
        let count = question.wrong.len() + 1;
        let earlier = lesson.pages[..index].iter().filter_map(Page::question);
        let turn = earlier.filter(|it| it.wrong.len() + 1 == count).count();
        let seed: usize = lesson.id.bytes().map(usize::from).sum();
        let mut rng = Rng::new((seed + turn / count) as u64);
        let mut positions: Vec<usize> = (0..count).collect();
        positions.sort_by_cached_key(|_| rng.next_u64());

        let new = |choice: &ChoiceSpec, is_correct| Self {
            text: choice.text.to_string(),
            feedback: choice.why.to_string(),
            is_correct,
        };
        let mut choices: Vec<Self> = question.wrong.iter().map(|it| new(it, false)).collect();
        choices.insert(positions[turn % count], new(&question.right, true));
        choices
    }
}
