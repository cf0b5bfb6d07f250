//! Multiple-choice questions in lessons.

use crate::syntax::{FileError, Page};

use super::error_context::ErrorContext;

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
    /// Returns the choices of `page` in display order, or an empty vector if it has none.
    ///
    /// The order is shuffled deterministically, so the whole class sees the same one. Choices that
    /// name a line of a log are sorted by line number.
    ///
    /// # Errors
    ///
    /// Fails unless exactly one of at least two choices is marked `right`, and every wrong choice
    /// (in a poll, every choice) has a `why`.
    pub(super) fn from_page(
        context: &ErrorContext<'_>,
        page: &Page,
    ) -> Result<Vec<Self>, FileError> {
        check_one_correct_choice(context, page)?;
        let mut choices = Vec::new();
        for choice in &page.choices {
            let why = &choice.why.text;
            if why.is_empty() && (page.opinion || !choice.right) {
                let message = "this choice needs a `why`: the feedback shown when it is picked";
                return Err(context.error(&choice.text, message));
            }
            let feedback = if page.opinion {
                why.clone()
            } else {
                feedback_text(choice.right, why)
            };
            choices.push(Self {
                text: choice.text.text.clone(),
                feedback,
                is_correct: choice.right,
            });
        }
        let seed = stable_hash(0, &page.ask.text);
        choices.sort_by_cached_key(|choice| {
            let text = choice.text.clone();
            (log_line_number(&text), stable_hash(seed, &text), text)
        });
        Ok(choices)
    }
}

fn check_one_correct_choice(context: &ErrorContext<'_>, page: &Page) -> Result<(), FileError> {
    let count = page.choices.len();
    let correct: Vec<_> = page.choices.iter().filter(|choice| choice.right).collect();
    if count == 0 || count >= 2 && correct.len() == 1 {
        return Ok(());
    }
    let message = format!(
        "{} of {count} choices have `right: true`: expected exactly one, and at least one wrong \
         choice",
        correct.len()
    );
    let line = correct.last().map_or(&page.ask, |choice| &choice.text);
    Err(context.error(line, message))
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
