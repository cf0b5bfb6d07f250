//! Multiple-choice questions in lessons.

use crate::syntax::{ChoiceSpec, QuestionSpec};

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
    /// Returns the choices of `question` in display order.
    ///
    /// The order is shuffled deterministically, so the whole class sees the same one.
    pub(super) fn shuffled_choices(question: &QuestionSpec) -> Vec<Self> {
        let new = |choice: &ChoiceSpec, is_correct| Self {
            text: choice.text.to_string(),
            feedback: choice.why.to_string(),
            is_correct,
        };
        let mut choices = vec![new(&question.right, true)];
        choices.extend(question.wrong.iter().map(|choice| new(choice, false)));
        let seed = stable_hash(0, &question.ask);
        choices.sort_by_key(|choice| stable_hash(seed, &choice.text));
        choices
    }
}

/// FNV-1a with a final mixing step. The standard library's hashers may change between releases.
fn stable_hash(seed: u64, text: &str) -> u64 {
    let mut hash = 0xcbf2_9ce4_8422_2325 ^ seed;
    for byte in text.bytes() {
        hash = (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
    }
    (hash ^ (hash >> 29)).wrapping_mul(0x94d0_49bb_1331_11eb) ^ (hash >> 32)
}
