//! Formats counts, lists and shortened text for the user to read.

use std::fmt;

use itertools::Itertools;
use unicode_truncate::UnicodeTruncateStr;
use unicode_width::UnicodeWidthStr;

/// Formats a count with its noun and thousands separators: `1 step`, `12,345 steps`.
pub fn format_count(number: impl fmt::Display, singular: &str, plural: &str) -> String {
    let digits = number.to_string();
    let unit = if digits == "1" { singular } else { plural };
    let mut text = String::new();
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            text.push(',');
        }
        text.push(digit);
    }
    format!("{text} {unit}")
}

/// Joins `items` with commas: `A0, A1, A2`.
pub fn comma_separated<T: ToString>(items: impl IntoIterator<Item = T>) -> String {
    items.into_iter().map(|item| item.to_string()).join(", ")
}

/// Joins `items` as in `A0, A1 and A2`. Returns an empty string if there are none.
pub fn join_with_and<T: ToString>(items: impl IntoIterator<Item = T>) -> String {
    join_with("and", items)
}

/// Joins `items` as in `A0, A1 or A2`. Returns an empty string if there are none.
pub(crate) fn join_with_or<T: ToString>(items: impl IntoIterator<Item = T>) -> String {
    join_with("or", items)
}

fn join_with<T: ToString>(conjunction: &str, items: impl IntoIterator<Item = T>) -> String {
    let items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    match items.as_slice() {
        [] => String::new(),
        [only] => only.clone(),
        [first @ .., last] => format!("{} {conjunction} {last}", first.join(", ")),
    }
}

/// Returns the first of `candidates` that fits in `width` columns, or else the last.
pub(crate) fn first_that_fits(
    width: usize,
    candidates: impl IntoIterator<Item = String>,
) -> String {
    let mut text = String::new();
    for candidate in candidates {
        text = candidate;
        if text.width() <= width {
            break;
        }
    }
    text
}

/// Shortens `text` to at most `width` columns, ending it with `…` if anything is left out. The `…`
/// is added even if `width` is 0.
pub fn truncate(text: &str, width: impl Into<usize>) -> String {
    let width = width.into();
    if text.width() <= width {
        return text.to_owned();
    }
    let (kept, _) = text.unicode_truncate(width.saturating_sub(1));
    format!("{kept}…")
}
