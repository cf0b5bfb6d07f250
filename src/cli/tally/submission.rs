//! Reads the results in a file that a student has handed in, or that a form has exported.

use std::collections::BTreeSet;
use std::path::Path;

use mail_parser::{Message, MessageParser, PartType};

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
    if lowercase_extension(path).is_some_and(|extension| extension == "eml") {
        return Ok(lines_in_email(MessageParser::default().parse(&bytes).unwrap_or_default()));
    }
    if bytes.contains(&0) && str::from_utf8(&bytes).is_err() {
        let message = "this is not a text file; unpack it, or save it as CSV or text";
        return Err(FileError::new(&display_path(path), None, message));
    }
    Ok(lines_in(&bytes))
}

/// Finds the lines in `bytes`. Their encoding needn't be UTF-8, because a line is counted by its
/// ASCII parts.
fn lines_in(bytes: &[u8]) -> Vec<ResultLine> {
    result_lines(&String::from_utf8_lossy(bytes))
}

/// Returns the lines in the body and the attachments of `email`, and in any attached emails. An
/// attachment that only repeats the body is left out.
fn lines_in_email(email: Message<'_>) -> Vec<ResultLine> {
    let mut lines = Vec::new();
    // Each email is taken out of the one that contains it, so that deep nesting needs no recursion.
    let mut emails = vec![email];
    while let Some(email) = emails.pop() {
        let lines_in_part = |index: &u32| {
            let part = email.part(*index).filter(|part| !part.is_message());
            part.map_or_else(Vec::new, |part| lines_in(part.contents()))
        };
        // An email usually has its body twice, as plain text and as HTML.
        let mut bodies = [&email.text_body, &email.html_body]
            .into_iter()
            .map(|parts| parts.iter().flat_map(lines_in_part).collect::<Vec<_>>());
        let body = bodies.find(|lines| !lines.is_empty()).unwrap_or_default();
        let in_body: BTreeSet<_> = body.iter().map(|line| &line.head).collect();
        let is_new = |file: &Vec<ResultLine>| file.iter().any(|line| !in_body.contains(&line.head));
        lines.extend(email.attachments.iter().map(lines_in_part).filter(is_new).flatten());
        lines.extend(body);
        for part in email.parts {
            if let PartType::Message(attached) = part.body {
                emails.push(attached);
            }
        }
    }
    lines
}
