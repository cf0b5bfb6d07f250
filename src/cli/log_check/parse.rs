//! Reads a student's event log line by line, and explains lines that are not valid events.

use std::io::{BufRead, Read};

use serde::de::IgnoredAny;
use strum::VariantArray;

use super::diagnostic::{LogError, NoteKind};
use super::event::{EventKind, LogBallot, LogEvent, LogLine, LogPValue, LogSlot, Span};

/// Maximum length of a line of a log, without its newline. Parsing a line can take many times its
/// size in memory.
pub const MAX_LOG_LINE_BYTES: usize = 16 << 20;
const BYTE_ORDER_MARK: &[u8] = "\u{feff}".as_bytes();
/// How the word `event` appears if a UTF-16 file, in either byte order, is read as UTF-8.
const EVENT_IN_UTF16: &str = "e\0v\0e\0n\0t";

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

    /// Returns the event on the next line that starts with `{`, or `None` at the end of the input.
    pub(super) fn next_event(&mut self) -> Result<Option<(LogEvent, LogLine)>, LogError> {
        while self.read_line_into_buffer()? {
            let bytes = self.buffer.trim_ascii_end();
            let bytes = bytes.strip_prefix(BYTE_ORDER_MARK).unwrap_or(bytes);
            let line =
                LogLine { number: self.line_number, text: String::from_utf8_lossy(bytes).into() };
            if line.text.contains(EVENT_IN_UTF16) {
                return Err(utf16_error(line.number));
            }
            if line.text.starts_with('{') {
                // Parse the raw bytes, so that invalid UTF-8 is rejected. `line.text` has U+FFFD in
                // place of invalid bytes, so two different commands could look equal there.
                return match serde_json::from_slice(bytes) {
                    Ok(event) => Ok(Some((event, line))),
                    Err(error) => Err(unparsable_line_error(&line, &error)),
                };
            }
            if looks_like_event(&line.text) {
                self.first_skipped_event.get_or_insert(line);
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
    let bare = text.replace(['"', '\'', '\\', ' ', '\t'], "");
    let is_kind =
        |value: &str| EventKind::VARIANTS.iter().any(|kind| value.starts_with(&kind.to_string()));
    let names_event_kind =
        bare.split("event").skip(1).filter_map(|rest| rest.strip_prefix([':', '='])).any(is_kind);
    names_event_kind || (text.contains('{') && text.contains("\"event\""))
}

fn utf16_error(line_number: usize) -> LogError {
    let help = "PowerShell's `>` writes UTF-16; use `| Out-File -Encoding utf8 run.log` instead";
    LogError::unusable_log(format!("line {line_number} is in UTF-16, but a log must be UTF-8"))
        .with_note(NoteKind::Help, help)
}

fn unparsable_line_error(line: &LogLine, error: &serde_json::Error) -> LogError {
    let kind = line.field_span("event").parse_json().unwrap_or(EventKind::Vote);
    // Check the JSON syntax separately. Serde stops at the first problem, so a wrong field or type
    // (a "data" error) can hide a syntax error later in the line.
    let explanation = match serde_json::from_str::<IgnoredAny>(&line.text) {
        Err(syntax_error) => invalid_json_error(line, &syntax_error),
        Ok(_) if !error.is_data() => invalid_json_error(line, error),
        Ok(_) => invalid_event_error(line, error),
    };
    explanation.with_example_event(kind)
}

fn invalid_json_error(line: &LogLine, error: &serde_json::Error) -> LogError {
    let offending =
        line.text.char_indices().take_while(|(start, _)| *start < error.column()).last();
    let span = offending.map_or(line.full_span(), |(start, character)| {
        line.byte_range_span(start..start + character.len_utf8())
    });
    let explanation =
        LogError::unusable_log(format!("invalid JSON: {}", message_without_position(error)))
            .with_offending_span(span);
    if error.is_eof() {
        let help = "write each event on one line; if the program was killed while writing this \
                    line, delete it";
        return explanation.with_note(NoteKind::Help, help);
    }
    explanation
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
