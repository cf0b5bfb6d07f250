//! How numbers and sentences are written, and ballots that may not be there.

use std::fmt;

use crate::protocol::Ballot;

/// `1 step`, `12,345 steps`
pub fn pluralize(number: impl fmt::Display, one: &str, many: &str) -> String {
    let digits = number.to_string();
    let unit = if digits == "1" { one } else { many };
    let mut text = String::new();
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    format!("{text} {unit}")
}

/// `a majority must accept` as a sentence: `A majority must accept.` A name such as `srv.3` stays as it is.
pub fn sentence(words: &str) -> String {
    let first_word = words.split(' ').next().unwrap_or_default();
    let is_name = !first_word.chars().all(char::is_alphabetic);
    let mut letters = words.chars();
    match letters.next() {
        Some(first) if !is_name => format!("{}{}.", first.to_uppercase(), letters.as_str()),
        _ => format!("{words}."),
    }
}

/// A ballot, `0.1`; before the first one it is `0`, as on the slides.
pub fn ballot_num(ballot: Option<Ballot>) -> String {
    ballot.map_or_else(|| "0".to_owned(), |ballot| ballot.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sentence_does_not_change_the_name_that_it_begins_with() {
        assert_eq!(
            [sentence("srv.3 knows it"), sentence("nobody knows it")],
            ["srv.3 knows it.", "Nobody knows it."]
        );
    }
}
