//! Reads a student's event log line by line, and explains lines that are not valid events.

use std::borrow::Cow;
use std::io::{BufRead, Read};

use serde::de::IgnoredAny;
use strum::VariantArray;

use super::diagnostic::{CheckResult, LogError, NoteKind};
use super::event::{EventKind, LogBallot, LogEvent, LogLine, LogPValue, LogSlot, Span};
use crate::engine::syntax::CURLY_QUOTATION_MARKS;

/// Maximum length of a line of a log, without its newline. Parsing a line can take many times its
/// size in memory.
pub const MAX_LOG_LINE_BYTES: usize = 16 << 20;
/// The garbled forms of the word `event` in a line that is read in the wrong encoding. Each is
/// paired with the name of the line's real encoding. Encodings get mixed if one program appends to
/// a log that another has started. UTF-8 that is read as UTF-16 has two forms, because the word can
/// start at an even or an odd byte.
const MISREAD_EVENT: [(&str, &str); 3] =
    [("e\0v\0e\0n\0t", "UTF-16"), ("\u{7665}\u{6e65}", "UTF-8"), ("\u{6576}\u{746e}", "UTF-8")];

pub(super) struct LogReader<R> {
    input: R,
    buffer: Vec<u8>,
    line_number: usize,
    /// The first line that looks like an event but doesn't start with `{`.
    first_skipped_event: Option<LogLine>,
}

impl<R: BufRead> LogReader<R> {
    pub(super) fn new(input: R) -> Self {
        Self { input, buffer: Vec::new(), line_number: 0, first_skipped_event: None }
    }

    /// Returns the next event, or `None` at the end of the input.
    pub(super) fn next_event(&mut self) -> Result<Option<(LogEvent, LogLine)>, LogError> {
        while self.read_line_into_buffer()? {
            let decoded = String::from_utf8_lossy(&self.buffer);
            // Logs that were joined with `cat` can have a byte order mark on any line.
            let indented = decoded.trim_start_matches('\u{feff}');
            let text = indented.trim();
            if text.is_empty() {
                continue;
            }
            let number = self.line_number;
            let line = || LogLine { number, text: text.into() };
            // Indented JSON may be other output, so it is read only if it looks like an event.
            if indented.starts_with('{') || (text.starts_with('{') && looks_like_event(text)) {
                let (line, is_utf8) = (line(), matches!(decoded, Cow::Borrowed(_)));
                // The text has U+FFFD in place of invalid bytes, so two different commands could
                // look equal in it.
                let event = if is_utf8 { parse_event(&line) } else { Err(not_utf8_error(&line)) };
                return match event {
                    Ok(event) => Ok(Some((event, line))),
                    Err(error) => check_encoding(text, number).and(Err(error)),
                };
            }
            check_encoding(text, number)?;
            if looks_like_event(text) {
                self.first_skipped_event.get_or_insert_with(line);
            }
        }
        Ok(None)
    }

    pub(super) fn first_skipped_event(&self) -> Option<&LogLine> {
        self.first_skipped_event.as_ref()
    }

    /// Returns `false` at the end of the input.
    fn read_line_into_buffer(&mut self) -> Result<bool, LogError> {
        self.buffer.clear();
        self.line_number += 1;
        let mut limited = self.input.by_ref().take(MAX_LOG_LINE_BYTES as u64 + 1);
        let length = limited.read_until(b'\n', &mut self.buffer)?;
        if length > MAX_LOG_LINE_BYTES && !self.buffer.ends_with(b"\n") {
            let (number, mebibytes) = (self.line_number, MAX_LOG_LINE_BYTES >> 20);
            let message = format!("line {number} is longer than the limit of {mebibytes} MiB");
            return Err(LogError::unusable_log(message).with_example_event(EventKind::Vote));
        }
        Ok(length > 0)
    }
}

/// Returns `true` if `text` appears to have a field named `event`. Besides JSON, this recognizes
/// the notations of logging libraries, such as `INFO {'event': 'vote'`, `msg="{\"event\":` and
/// `event=vote`.
fn looks_like_event(text: &str) -> bool {
    if text.contains('{') && text.contains("\"event\"") {
        return true;
    }
    let bare =
        text.replace(|char| "\"'\\ \t".contains(char) || CURLY_QUOTATION_MARKS.contains(&char), "");
    let is_kind =
        |value: &str| EventKind::VARIANTS.iter().any(|kind| value.starts_with(&kind.to_string()));
    bare.split("event").skip(1).filter_map(|rest| rest.strip_prefix([':', '='])).any(is_kind)
}

/// Fails if `text` holds an event that was read in the wrong encoding.
fn check_encoding(text: &str, line_number: usize) -> CheckResult {
    let Some((_, encoding)) = MISREAD_EVENT.iter().find(|(word, _)| text.contains(word)) else {
        return Ok(());
    };
    let message = format!(
        "line {line_number} is in {encoding}, but a log must be UTF-8 throughout, or UTF-16 \
         throughout with a byte order mark"
    );
    let help = "PowerShell's `>` and `>>` write UTF-16; use `| Out-File -Append -Encoding utf8 \
                run.log` instead";
    Err(LogError::unusable_log(message).with_note(NoteKind::Help, help))
}

fn not_utf8_error(line: &LogLine) -> LogError {
    let start = line.text.find(char::REPLACEMENT_CHARACTER).unwrap_or(0);
    LogError::unusable_log("this is not UTF-8 text; write the log as UTF-8")
        .with_offending_span(line.byte_range_span(start..line.text.len()))
        .with_example_event(example_kind(line))
}

/// Parses `line`, whose kind of event may be in any letter case.
fn parse_event(line: &LogLine) -> Result<LogEvent, LogError> {
    let event = serde_json::from_str(&line.text).or_else(|error| {
        let kind = line.field_span("event");
        if !kind.parse_json::<String>().is_some_and(|name| name.contains(char::is_uppercase)) {
            return Err(error);
        }
        let mut text = line.text.to_string();
        text[kind.start..kind.end].make_ascii_lowercase();
        serde_json::from_str(&text)
    });
    event.map_err(|error| unparsable_line_error(line, &error))
}

/// Returns the kind of event to show as an example, in an error about `line`.
fn example_kind(line: &LogLine) -> EventKind {
    let name = line.field_span("event").text().to_ascii_lowercase();
    serde_json::from_str(&name).unwrap_or(EventKind::Vote)
}

fn unparsable_line_error(line: &LogLine, error: &serde_json::Error) -> LogError {
    // Check the JSON syntax separately. Serde stops at the first problem, so a wrong field or type
    // (a "data" error) can hide a syntax error later in the line.
    let explanation = match serde_json::from_str::<IgnoredAny>(&line.text) {
        Err(syntax_error) => invalid_json_error(line, &syntax_error),
        Ok(_) if !error.is_data() => invalid_json_error(line, error),
        Ok(_) => invalid_event_error(line, error),
    };
    explanation.with_example_event(example_kind(line))
}

fn invalid_json_error(line: &LogLine, error: &serde_json::Error) -> LogError {
    let offending =
        line.text.char_indices().take_while(|(start, _)| *start < error.column()).last();
    let span = offending.map_or(line.full_span(), |(start, character)| {
        line.byte_range_span(start..start + character.len_utf8())
    });
    let mut explanation =
        LogError::unusable_log(format!("invalid JSON: {}", message_without_position(error)))
            .with_offending_span(span);
    if let Some(help) = line.text.chars().find_map(advice_on_lookalike) {
        explanation = explanation.with_note(NoteKind::Help, help);
    }
    if error.is_eof() {
        let help = "write each event on one line; if the program was killed while writing this \
                    line, delete it";
        explanation = explanation.with_note(NoteKind::Help, help);
    }
    explanation
}

/// Returns advice if `char` is what a word processor puts in place of a quotation mark or a space.
fn advice_on_lookalike(char: char) -> Option<String> {
    if CURLY_QUOTATION_MARKS.contains(&char) {
        Some(format!("this line has the curly quotation mark {char}, but JSON needs a straight \""))
    } else if char == '\u{a0}' {
        Some("this line has a no-break space, but JSON needs an ordinary space".to_owned())
    } else {
        None
    }
}

fn invalid_event_error(line: &LogLine, error: &serde_json::Error) -> LogError {
    for (name, value) in line.field_names_and_value_spans() {
        if let Some(expected) = expected_type_if_mismatched(&name, value) {
            return LogError::unusable_log(format!("`{name}` must be {expected}"))
                .with_offending_span(value);
        }
    }
    let message = message_without_position(error).replacen("unknown variant", "unknown event", 1);
    LogError::unusable_log(message).with_offending_span(line.full_span())
}

/// If `value` has the wrong type for field `name`, describes the right type.
fn expected_type_if_mismatched(name: &str, value: Span<'_>) -> Option<&'static str> {
    let (is_valid, expected) = match name {
        "event" | "node" | "command" => (value.parse_json::<String>().is_some(), "a string"),
        "ballot" => (value.parse_json::<LogBallot>().is_some(), "a pair of integers"),
        "acceptors" => (value.parse_json::<Vec<String>>().is_some(), "a list of strings"),
        "accepted" => (
            value.parse_json::<Vec<LogPValue>>().is_some(),
            "a list of [ballot, slot, command] triples",
        ),
        "chosen" => (
            value.parse_json::<Vec<(LogSlot, String)>>().is_some(),
            "a list of [slot, command] pairs",
        ),
        "slot" | "from_slot" | "first_slot" | "phase1_quorum" | "phase2_quorum" => {
            (value.parse_json::<LogSlot>().is_some(), "a non-negative integer")
        }
        _ => return None,
    };
    (!is_valid).then_some(expected)
}

/// Returns the message of `error` without serde's line and column. Serde counts lines from the
/// start of the event rather than from the start of the log.
fn message_without_position(error: &serde_json::Error) -> String {
    let position = format!(" at line {} column {}", error.line(), error.column());
    error.to_string().trim_end_matches(&position).to_owned()
}
