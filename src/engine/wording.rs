//! Formats counts, ages, lists and shortened text for the user to read.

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

/// Says how long ago something happened, in the largest unit that fits: `5 min ago`, `2 days ago`.
pub fn format_age(seconds: u64) -> String {
    const MINUTE: u64 = 60;
    const HOUR: u64 = 60 * MINUTE;
    const DAY: u64 = 24 * HOUR;
    match seconds {
        0..MINUTE => format!("{seconds} s ago"),
        MINUTE..HOUR => format!("{} min ago", seconds / MINUTE),
        HOUR..DAY => format!("{} h ago", seconds / HOUR),
        DAY.. => format!("{} ago", format_count(seconds / DAY, "day", "days")),
    }
}

/// Joins `items` with commas: `A0, A1, A2`.
pub fn comma_separated<T: ToString>(items: impl IntoIterator<Item = T>) -> String {
    items.into_iter().map(|item| item.to_string()).join(", ")
}

/// Shortens `text` to at most `width` columns, ending it with `…` if anything is left out. That `…`
/// remains even if `width` is 0.
pub fn truncate(text: &str, width: impl Into<usize>) -> String {
    let width = width.into();
    if text.width() <= width {
        return text.to_owned();
    }
    let (kept, _) = text.unicode_truncate(width.saturating_sub(1));
    format!("{kept}…")
}
