//! Reads the results in a file that a student has handed in, or that a form has exported.

use std::collections::BTreeSet;
use std::path::Path;

use chardetng::{EncodingDetector, Iso2022JpDetection, Utf8Detection};
use mail_parser::{Message, MessageParser, MessagePart, MimeHeaders, PartType};

use super::parse::{ResultLine, result_lines};
use crate::cli::file_io::{display_path, lowercase_extension, read_bytes};
use crate::engine::syntax::FileError;

/// Returns the lines of the results in the file `path`.
///
/// # Errors
///
/// Fails if the file can't be read, is too large, or is not text.
pub(super) fn read_submission(path: &Path) -> Result<Vec<ResultLine>, FileError> {
    let bytes = read_bytes(path)?;
    if is_name_of_email(path) {
        return Ok(lines_in_email(parse_email(&bytes)));
    }
    if bytes.contains(&0) && str::from_utf8(&bytes).is_err() {
        let message = "this is not a text file; unpack it, or save it as CSV or text";
        return Err(FileError::new(&display_path(path), None, message));
    }
    Ok(lines_in(&bytes))
}

/// Finds the lines in `bytes`, which may be in any common encoding.
fn lines_in(bytes: &[u8]) -> Vec<ResultLine> {
    let mut detector = EncodingDetector::new(Iso2022JpDetection::Deny);
    detector.feed(bytes, true);
    let (text, ..) = detector.guess(None, Utf8Detection::Allow).decode(bytes);
    result_lines(&text)
}

fn is_name_of_email(name: &Path) -> bool {
    lowercase_extension(name).is_some_and(|extension| extension == "eml")
}

fn parse_email(bytes: &[u8]) -> Message<'_> {
    MessageParser::default().parse(bytes).unwrap_or_default()
}

/// Returns `true` if `part` is an email, according to its type or its name.
fn is_email(part: &MessagePart<'_>) -> bool {
    part.is_message() || part.attachment_name().is_some_and(|name| is_name_of_email(name.as_ref()))
}

/// Returns the lines in the body and the attachments of `email`, and in any attached emails. An
/// attachment that only repeats the body is left out.
fn lines_in_email(email: Message<'_>) -> Vec<ResultLine> {
    let mut lines = Vec::new();
    // Each email is taken out of the one that contains it, so that deep nesting needs no recursion.
    let mut emails = vec![email];
    while let Some(email) = emails.pop() {
        let lines_in_part = |index: &u32| {
            let part = email.part(*index).filter(|part| !is_email(part));
            part.map_or_else(Vec::new, |part| lines_in(part.contents()))
        };
        // An email usually has its body twice, as plain text and as HTML.
        let mut bodies = [&email.text_body, &email.html_body]
            .into_iter()
            .map(|parts| parts.iter().flat_map(lines_in_part).collect::<Vec<_>>());
        let body = bodies.find(|lines| !lines.is_empty()).unwrap_or_default();
        let in_body: BTreeSet<_> = body.iter().map(ResultLine::outcome_and_answer).collect();
        let is_new = |file: &Vec<ResultLine>| {
            file.iter().any(|line| !in_body.contains(&line.outcome_and_answer()))
        };
        lines.extend(email.attachments.iter().map(lines_in_part).filter(is_new).flatten());
        lines.extend(body);
        for part in email.parts.into_iter().filter(is_email) {
            emails.push(match part.body {
                PartType::Message(attached) => attached,
                _ => parse_email(part.contents()).into_owned(),
            });
        }
    }
    lines
}
