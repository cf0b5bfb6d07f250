//! Counts and lists in English, for the messages of every layer.

use std::fmt;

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
    let items = items.into_iter().map(|item| item.to_string());
    items.collect::<Vec<_>>().join(", ")
}
