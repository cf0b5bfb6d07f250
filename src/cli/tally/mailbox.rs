//! Splits a mailbox in the mbox format into its emails.
//!
//! ```text
//! From ann@example.edu Sun Jan  3 13:12:05 2027     a separator
//! Subject: Homework                                 the email's headers
//!
//! From what I saw, page 6 was hard.                 its body
//! ```
//!
//! A line of a body that starts with "From " should be escaped with a `>`, but some mail programs
//! don't do that. The reader of mail-parser would drop such a line and split the email there, so
//! this module finds the separators itself.

use itertools::Itertools;
use mail_parser::mailbox::mbox::MessageIterator;

/// Headers that only a program writes. People also type or paste others, such as `From`.
const GENERATED_HEADERS: [&str; 5] =
    ["Message-ID", "MIME-Version", "Content-Type", "Content-Transfer-Encoding", "Received"];

/// Returns the emails in `mailbox`. Any text before the first separator counts as an email too.
pub(super) fn emails_in(mailbox: &[u8]) -> Vec<Vec<u8>> {
    let (mut emails, mut email) = (Vec::new(), Vec::new());
    let mut rest = mailbox;
    for line in lines(mailbox) {
        if starts_with_separator(rest) {
            emails.push(std::mem::take(&mut email));
        } else {
            email.extend_from_slice(unescaped(line));
        }
        rest = &rest[line.len()..];
    }
    emails.push(email);
    emails.retain(|email| !email.trim_ascii().is_empty());
    emails
}

/// Returns `true` if the first line of `text` starts with the word "From", and begins an email.
///
/// A usual separator has a date. Without one, the next lines must show that an email follows. They
/// do if one of the [`GENERATED_HEADERS`] is among them. If the first line names at most a sender,
/// a complete block of headers with a `From` or a `Subject` is enough.
pub(super) fn starts_with_separator(text: &[u8]) -> bool {
    if !text.strip_prefix(b"From").and_then(<[u8]>::first).is_some_and(u8::is_ascii_whitespace) {
        return false;
    }
    let mut lines = lines(text).peekable();
    let first_line = lines.next().unwrap_or_default();
    let headers = lines.peeking_take_while(|line| is_part_of_header(line)).collect_vec();
    let has_any = |names: &[&str]| {
        let mut found = headers.iter().filter_map(|line| header_name(line));
        found.any(|found| names.iter().any(|name| found.eq_ignore_ascii_case(name.as_bytes())))
    };
    let has_date =
        MessageIterator::new(first_line).flatten().any(|email| email.internal_date() > 0);
    let is_short = String::from_utf8_lossy(first_line).split_whitespace().count() <= 2;
    let is_complete = lines.next().is_none_or(|line| line.trim_ascii().is_empty());
    has_date
        || has_any(&GENERATED_HEADERS)
        || is_short && is_complete && has_any(&["From", "Subject"])
}

fn lines(text: &[u8]) -> impl Iterator<Item = &[u8]> {
    text.split_inclusive(|&byte| byte == b'\n')
}

/// Returns `true` if `line` begins a header, or is indented to continue one.
fn is_part_of_header(line: &[u8]) -> bool {
    header_name(line).is_some() || matches!(line, [b' ' | b'\t', ..])
}

/// Returns the name of the header that `line` begins, if it begins one.
fn header_name(line: &[u8]) -> Option<&[u8]> {
    let (name, _) = line.split_at(line.iter().position(|&byte| byte == b':')?);
    (name.first()?.is_ascii_alphabetic() && name.iter().all(u8::is_ascii_graphic)).then_some(name)
}

/// Removes the `>` with which a mail program has escaped `line`, if it has done so.
fn unescaped(line: &[u8]) -> &[u8] {
    let marks = line.iter().take_while(|&&byte| byte == b'>').count();
    if marks > 0 && line[marks..].starts_with(b"From ") { &line[1..] } else { line }
}
