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

/// Headers that only a program writes. People also type or paste others, such as `From`.
const GENERATED_HEADERS: [&str; 5] =
    ["Message-ID:", "MIME-Version:", "Content-Type:", "Content-Transfer-Encoding:", "Received:"];

/// Returns `true` if `text` starts with a separator and well-formed headers.
pub(super) fn starts_like_mailbox(text: &[u8]) -> bool {
    let text = text.trim_ascii_start();
    starts_with_separator(text) && possible_headers(text).all(is_part_of_header)
}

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

/// Returns `true` if the first line of `text` is a separator.
///
/// A usual separator has a date. Without one, the next lines must show that an email follows. They
/// do if one of the [`GENERATED_HEADERS`] is among them. If the first line has at most one word
/// after "From", well-formed headers with a `From` or a `Subject` are enough.
fn starts_with_separator(text: &[u8]) -> bool {
    if !starts_with_from(text) {
        return false;
    }
    let first_line = String::from_utf8_lossy(lines(text).next().unwrap_or_default());
    let after_sender = first_line.split_whitespace().skip(2).collect_vec();
    let has_header = |names: &[&str]| {
        let starts_with_name = |(line, name): (&[u8], &&str)| {
            line.get(..name.len()).is_some_and(|start| start.eq_ignore_ascii_case(name.as_bytes()))
        };
        possible_headers(text).cartesian_product(names).any(starts_with_name)
    };
    has_date(&after_sender)
        || has_header(&GENERATED_HEADERS)
        || after_sender.is_empty()
            && has_header(&["From:", "Subject:"])
            && possible_headers(text).all(is_part_of_header)
}

fn starts_with_from(text: &[u8]) -> bool {
    text.strip_prefix(b"From").and_then(<[u8]>::first).is_some_and(u8::is_ascii_whitespace)
}

/// Returns `true` if `words` include a time and a year. Programs differ in how they write the rest
/// of a date.
fn has_date(words: &[&str]) -> bool {
    let is_number = |text: &str| text.parse::<u16>().is_ok();
    words.iter().any(|word| word.contains(':') && word.split(':').all(is_number))
        && words.iter().any(|word| word.len() == 4 && is_number(word))
}

fn lines(text: &[u8]) -> impl Iterator<Item = &[u8]> {
    text.split_inclusive(|&byte| byte == b'\n')
}

/// Returns the lines after the first one, up to a blank line, a boundary between the parts of an
/// email, or the next possible separator.
fn possible_headers(text: &[u8]) -> impl Iterator<Item = &[u8]> {
    lines(text).skip(1).take_while(|line| {
        !(line.trim_ascii().is_empty() || line.starts_with(b"--") || starts_with_from(line))
    })
}

/// Returns `true` if `line` begins a header, or is indented to continue one. An email that has been
/// imported may also have its earlier separator among its headers, in escaped form.
fn is_part_of_header(line: &[u8]) -> bool {
    let mut first_word = line.iter().take_while(|byte| byte.is_ascii_graphic());
    first_word.contains(&b':') || matches!(line, [b' ' | b'\t', ..]) || line.starts_with(b">From ")
}

/// Removes the `>` with which a mail program has escaped `line`, if it has done so.
fn unescaped(line: &[u8]) -> &[u8] {
    let marks = line.iter().take_while(|&&byte| byte == b'>').count();
    if marks > 0 && line[marks..].starts_with(b"From ") { &line[1..] } else { line }
}
