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

/// Headers that only a program writes.
const GENERATED_HEADERS: [&str; 5] =
    ["Message-ID:", "MIME-Version:", "Content-Type:", "Content-Transfer-Encoding:", "Received:"];
/// Headers that people also type or paste.
const FAMILIAR_HEADERS: [&str; 3] = ["From:", "To:", "Subject:"];

/// What follows a line that starts with "From".
enum Headers {
    /// Lines that include one of the [`GENERATED_HEADERS`].
    Generated,
    /// Well-formed headers that include one of the [`FAMILIAR_HEADERS`].
    Familiar,
    /// Anything else.
    Unrecognized,
}

/// Returns `true` if `text` starts with a separator, after any whitespace.
pub(super) fn starts_like_mailbox(text: &[u8]) -> bool {
    starts_with_separator(text.trim_ascii_start())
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

/// Returns `true` if the first line of `text` is a separator. Programs write that line in many
/// ways. The less the next lines look like an email, the more typical the line itself has to be.
fn starts_with_separator(text: &[u8]) -> bool {
    let Some(line) = lines(text).next().filter(|line| starts_with_from(line)) else {
        return false;
    };
    match headers_after_first_line(text) {
        Headers::Generated => true,
        // The line must end after the sender, or go on with something like a date.
        Headers::Familiar => {
            let line = String::from_utf8_lossy(line);
            let after_sender = line.split_whitespace().skip(2).join(" ");
            after_sender.is_empty() || after_sender.contains(|char: char| char.is_ascii_digit())
        }
        // The line must have a date in the standard form.
        Headers::Unrecognized => {
            MessageIterator::new(line).flatten().any(|email| email.internal_date() > 0)
        }
    }
}

fn starts_with_from(line: &[u8]) -> bool {
    line.strip_prefix(b"From").and_then(<[u8]>::first).is_some_and(u8::is_ascii_whitespace)
}

fn lines(text: &[u8]) -> impl Iterator<Item = &[u8]> {
    text.split_inclusive(|&byte| byte == b'\n')
}

/// Classifies the lines after the first one, up to a blank line, a boundary between the parts of an
/// email, or the next possible separator.
fn headers_after_first_line(text: &[u8]) -> Headers {
    let block = || {
        lines(text).skip(1).take_while(|line| {
            !(line.trim_ascii().is_empty() || line.starts_with(b"--") || starts_with_from(line))
        })
    };
    let has_any = |names: &[&str]| {
        block().cartesian_product(names).any(|(line, name)| {
            line.get(..name.len()).is_some_and(|start| start.eq_ignore_ascii_case(name.as_bytes()))
        })
    };
    if has_any(&GENERATED_HEADERS) {
        Headers::Generated
    } else if has_any(&FAMILIAR_HEADERS) && block().all(is_part_of_header) {
        Headers::Familiar
    } else {
        Headers::Unrecognized
    }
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
