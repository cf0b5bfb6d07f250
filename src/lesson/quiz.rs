//! Multiple-choice questions in lessons.

use crate::syntax::{ChoiceSpec, QuestionSpec};

/// One possible answer to a question.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct QuizChoice {
    /// The answer, in Markdown.
    pub text: String,
    /// The text shown when this answer is picked.
    pub feedback: String,
    /// Whether this is the correct answer or, in a poll, the one that the lesson continues with.
    pub is_correct: bool,
}

impl QuizChoice {
    /// Returns the choices of `question` in display order.
    ///
    /// The order is shuffled deterministically, so the whole class sees the same one. Choices that
    /// name a line of a log are sorted by line number.
    pub(super) fn all_of(question: &QuestionSpec) -> Vec<Self> {
        let new = |choice: &ChoiceSpec, is_correct| Self {
            text: choice.text.to_string(),
            feedback: if question.poll {
                choice.why.to_string()
            } else {
                feedback_text(is_correct, &choice.why)
            },
            is_correct,
        };
        let mut choices = vec![new(&question.right, true)];
        choices.extend(question.wrong.iter().map(|choice| new(choice, false)));
        let seed = stable_hash(0, &question.ask);
        choices.sort_by_cached_key(|choice| {
            let text = choice.text.clone();
            (log_line_number(&text), stable_hash(seed, &text), text)
        });
        choices
    }
}

/// Returns the number in a choice such as `Line 4: A0 accepts A`.
fn log_line_number(text: &str) -> Option<usize> {
    let (number, _) = text.strip_prefix("Line ")?.split_once(':')?;
    number.parse().ok()
}

/// Turns an author's `why` into feedback. One that starts in lowercase is a clause to be completed.
fn feedback_text(is_correct: bool, why: &str) -> String {
    match (is_correct, why) {
        (true, "") => "Correct.".to_owned(),
        (true, why) => format!("Correct. {}", capitalized(why)),
        (false, why) if why.starts_with(char::is_uppercase) => why.to_owned(),
        (false, why) => format!("No: {why}"),
    }
}

fn capitalized(text: &str) -> String {
    let mut chars = text.chars();
    match chars.next() {
        Some(first) => first.to_uppercase().chain(chars).collect(),
        None => String::new(),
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
