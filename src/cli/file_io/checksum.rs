//! Recognizes a figure or a handout that nobody has edited, by a checksum on its last line.
//!
//! Later releases must recognize these files too, so the line and its checksum must never change.

use crc32fast::Hasher;

/// Appends a comment with the checksum of `markup`, which is SVG or HTML and ends with a newline.
pub(crate) fn with_checksum(markup: &str) -> String {
    format!("{markup}{}\n", checksum_comment(markup))
}

/// Returns `true` if `text` came from [`with_checksum`], and has not been edited since.
pub(super) fn has_valid_checksum(text: &str) -> bool {
    let last_line_start = text.trim_end().rfind('\n').map_or(0, |newline| newline + 1);
    let (markup, last_line) = text.split_at(last_line_start);
    last_line.trim_end() == checksum_comment(markup)
}

/// Returns a comment with the CRC-32 of `markup`. Each line ending counts as `\n`, because Git may
/// convert line endings on Windows.
fn checksum_comment(markup: &str) -> String {
    let mut hasher = Hasher::new();
    for line in markup.lines() {
        hasher.update(line.as_bytes());
        hasher.update(b"\n");
    }
    format!("<!-- Written by Paxoscope. CRC-32 of the lines above: {:08x} -->", hasher.finalize())
}
