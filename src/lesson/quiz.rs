//! What a question can be answered, and what is said to each answer.

use crate::syntax::{FileError, Page};

use super::error_context::ErrorContext;

/// What a question can be answered.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct QuizChoice {
    /// The answer.
    pub text: String,
    /// What is said to it.
    pub feedback: String,
    /// Whether it's right; of an opinion, whether the lesson goes on with it.
    pub is_correct: bool,
}

impl QuizChoice {
    /// What the question of a page can be answered, in the order in which it's shown; nothing if
    /// it asks none.
    pub(super) fn from_page(part: &ErrorContext<'_>, page: &Page) -> Result<Vec<Self>, FileError> {
        let count = page.choices.len();
        let right: Vec<_> = page.choices.iter().filter(|choice| choice.right).collect();
        if count > 0 && (count < 2 || right.len() != 1) {
            let what = format!(
                "{} of {count} choices say `right: true`: expected exactly one, and at least one \
                 wrong choice",
                right.len()
            );
            let line = match right.last() {
                Some(right) => &right.text,
                None => &page.ask,
            };
            return Err(part.error(line, &what));
        }
        let mut all = Vec::new();
        for choice in &page.choices {
            let why = &choice.why.text;
            if why.is_empty() && (page.opinion || !choice.right) {
                let what = "the `why` is missing: what is said to whoever chooses this";
                return Err(part.error(&choice.text, what));
            }
            all.push(Self {
                text: choice.text.text.clone(),
                feedback: if page.opinion {
                    why.clone()
                } else {
                    feedback_text(choice.right, why)
                },
                is_correct: choice.right,
            });
        }
        // The order tells nothing about which one is right, and is the same for the whole class.
        // Lines of a log stay in theirs.
        let seed = stable_hash(0, &page.ask.text);
        all.sort_by_cached_key(|choice| {
            let text = choice.text.clone();
            (log_line_number(&text), stable_hash(seed, &text), text)
        });
        Ok(all)
    }
}

/// The number in `Line 4: A0 accepts Ann`.
fn log_line_number(text: &str) -> Option<usize> {
    let (number, _) = text.strip_prefix("Line ")?.split_once(':')?;
    number.parse().ok()
}

/// What is said to an answer. Authors write whole sentences, or clauses that go on after a colon.
fn feedback_text(is_right: bool, why: &str) -> String {
    match (is_right, why) {
        (true, "") => "This is right.".to_owned(),
        (true, why) => format!("This is right. {}", capitalized(why)),
        (false, why) if why.starts_with(char::is_uppercase) => why.to_owned(),
        (false, why) => format!("No: {why}"),
    }
}

fn capitalized(text: &str) -> String {
    let mut letters = text.chars();
    match letters.next() {
        Some(first) => first.to_uppercase().chain(letters).collect(),
        None => String::new(),
    }
}

/// FNV-1a and a last stir, by hand: the order of choices must be the same for years, on every
/// machine.
fn stable_hash(seed: u64, text: &str) -> u64 {
    let mut hash = 0xcbf2_9ce4_8422_2325 ^ seed;
    for byte in text.bytes() {
        hash = (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3);
    }
    (hash ^ (hash >> 29)).wrapping_mul(0x94d0_49bb_1331_11eb) ^ (hash >> 32)
}
