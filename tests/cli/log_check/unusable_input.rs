//! `check-log` gives no verdict on a malformed log. Its error points at the line and shows a valid
//! example.

use std::path::Path;

use paxoscope::cli::log_check::{LogError, MAX_LOG_ACCEPTORS, MAX_LOG_LINE_BYTES, check_log};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::Index;
use serde_json::json;

use super::{CLUSTER, Log};
use crate::common::binary::with_stdin;
use crate::common::strategies::cases;

/// Asserts that `check-log` exits with 2, points at the last line of `log`, and says `expected`.
#[track_caller]
fn assert_unusable(log: impl AsRef<[u8]>, expected: &str) {
    let log = log.as_ref();
    let output = with_stdin(Path::new(env!("CARGO_TARGET_TMPDIR")), &["check-log", "-"], log);
    let last_line = String::from_utf8_lossy(log).lines().count();
    assert_eq!(output.code, Some(2), "{output:?}");
    assert_eq!(output.out, "");
    for part in [expected, &format!("standard input:{last_line}:"), "example: {\"event\""] {
        assert!(output.err.contains(part), "no {part:?} in:\n{}", output.err);
    }
}

#[test]
fn malformed_event_is_rejected() {
    let cases = [
        (r#"{"event": "decide", "node": "L0", "slo"#, "if the program was killed"),
        ("{'event': 'decide'}", "invalid JSON: key must be a string"),
        (r#"{"event": "resume", "node": "R0", "slot": 1} ok"#, "invalid JSON: trailing"),
        (r#"{"event": "accept", "node": "A0"}"#, "unknown event `accept`"),
        ("{“event”: “resume”, “node”: “R0”, “slot”: 1}", "curly quotation mark “"),
        ("  {“event”: “resume”, “node”: “R0”, “slot”: 1}", "curly quotation mark “"),
        (r#"{"event": "resume", "node": "R0”, "slot": 1}"#, "curly quotation mark ”"),
        ("{\"event\":\u{a0}\"resume\"}", "no-break space"),
        (r#"{"event": "RESUME", "node": "R0"}"#, "missing field `slot`"),
        (r#"{"level": "info"}"#, "missing field `event`"),
        (r#"{"event": "resume", "node": "R0", "slot": 1, "time": 5}"#, "unknown field `time`"),
        (r#"{"event": "resume", "node": "R0"}"#, "missing field `slot`"),
        (r#"{"event": "resume", "node": "R0", "slot": 1, "slot": 2}"#, "duplicate field `slot`"),
        (r#"{"event": "resume", "node": 0, "slot": 1}"#, "`node` must be a string"),
        (r#"{"event": "resume", "node": "R0", "slot": -1}"#, "`slot` must be a non-negative"),
        (r#"{"event": "resume", "node": "R0", "slot": 0}"#, r#"add "first_slot": 0"#),
        (r#"{"event": "resume", "node": "R0", "slot": 18446744073709551615}"#, "too large"),
        (
            r#"{"event": "promise", "node": "A2", "ballot": [1, 0], "accepted": [[[0, 0], 0, "A"]]}"#,
            "slot 0 is below the first slot",
        ),
        (r#"{"event": "vote", "ballot": "1.0"}"#, "`ballot` must be a pair of integers"),
        (r#"{"event": "vote", "ballot": [1, 0, 0]}"#, "`ballot` must be a pair of integers"),
        (r#"{"event": "promise", "accepted": null}"#, "`accepted` must be a list"),
        (
            r#"{"event": "promise", "chosen": [1]}"#,
            "`chosen` must be a list of [slot, command] pairs",
        ),
        (CLUSTER, "a second `cluster` event"),
    ];
    for (line, expected) in cases {
        assert_unusable(Log::new().elect().line(line).text, expected);
    }
}

#[test]
fn unknown_acceptor_may_be_due_to_a_reconfiguration() {
    let log = Log::new().elect().choose(1, "switch to A3").promise("A3", [1, 1], &[]);
    assert_unusable(log.text, "reconfiguration is not supported");
}

#[test]
fn invalid_cluster_is_rejected() {
    let cases = [
        (r#""acceptors": []"#, "no acceptors"),
        (r#""acceptors": ["A0", "A1", "A1"]"#, "A1 is listed twice"),
        (r#""acceptors": ["A0"], "quorum": 1"#, "unknown field `quorum`"),
        (r#""acceptors": ["A0"], "phase1_quorum": 0"#, "between 1 and 1"),
        (r#""acceptors": ["A0"], "phase2_quorum": 2"#, "between 1 and 1"),
        (r#""acceptors": ["A0", "A1", "A2"], "phase2_quorum": 1"#, "need not intersect"),
    ];
    for (fields, expected) in cases {
        assert_unusable(format!(r#"{{"event": "cluster", {fields}}}"#), expected);
    }
}

#[test]
fn cluster_may_have_acceptors_up_to_the_limit() {
    let log_with = |count| {
        let acceptors: Vec<_> = (0..count).map(|index| format!("A{index}")).collect();
        Log::with_cluster(&json!({"event": "cluster", "acceptors": acceptors}).to_string())
    };
    log_with(MAX_LOG_ACCEPTORS).elect().assert_passes();
    assert_unusable(log_with(MAX_LOG_ACCEPTORS + 1).text, "1001 acceptors, but the limit is 1000");
}

#[test]
fn line_may_be_as_long_as_the_limit() {
    let log_with = |length: usize| {
        let event = r#"{"event": "resume", "node": "R0", "slot": 1}"#;
        Log::new().line(event.to_owned() + &" ".repeat(length - event.len()))
    };
    assert!(check_log(log_with(MAX_LOG_LINE_BYTES).text.as_bytes()).is_ok());
    let text = render_error(&log_with(MAX_LOG_LINE_BYTES + 1));
    assert!(text.contains("line 2 is longer than the limit of 16 MiB"), "{text}");
}

fn render_error(log: &Log) -> String {
    match check_log(log.text.as_bytes()) {
        Err(LogError::Unusable(diagnostic)) => diagnostic.render("run.log"),
        other => panic!("the log should be unusable: {other:?}"),
    }
}

#[test]
fn disjoint_quorums_error_points_at_a_quorum_size() {
    for field in ["phase1_quorum", "phase2_quorum"] {
        let cluster =
            format!(r#"{{"event": "cluster", "acceptors": ["A0", "A1", "A2"], "{field}": 1}}"#);
        let column = cluster.rfind('1').unwrap() + 1;
        let text = render_error(&Log::with_cluster(&cluster));
        assert!(text.contains(&format!("run.log:1:{column}")), "{text}");
    }
}

#[test]
fn slot_that_is_too_large_gets_no_advice_about_the_first_slot() {
    let text = render_error(&Log::new().resume(u64::MAX));
    assert!(text.contains("too large"), "{text}");
    assert!(!text.contains("first_slot"), "{text}");
}

#[test]
fn log_that_changes_its_encoding_is_rejected() {
    let utf16 = |text: &str| -> Vec<u8> {
        format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect()
    };
    let start = Log::new().elect().text;
    let event = r#"{"event": "apply", "node": "R0", "slot": 1, "command": "A"}"#;
    for (parts, expected) in [
        ([start.clone().into_bytes(), utf16(event)], "line 4 is in UTF-16"),
        ([start.trim_end().into(), utf16(event)], "line 3 is in UTF-16"),
        ([utf16(&start), event.into()], "line 4 is in UTF-8"),
        ([utf16(&start), format!("\n{event}").into()], "line 4 is in UTF-8"),
    ] {
        let directory = Path::new(env!("CARGO_TARGET_TMPDIR"));
        let output = with_stdin(directory, &["check-log", "-"], &parts.concat());
        assert_eq!(output.code, Some(2), "{output:?}");
        assert!(output.err.contains(expected), "{output:?}");
    }
}

#[test]
fn log_without_a_cluster_is_rejected() {
    let log = Log::with_cluster("starting").promise("A0", [0, 0], &[]);
    assert_unusable(log.text, "the first event must be `cluster`");
}

#[test]
fn promise_or_vote_from_an_unknown_acceptor_is_rejected() {
    let log = Log::new().elect().propose("L0", [0, 0], 1, "A");
    assert_unusable(
        log.clone().promise("a2", [0, 0], &[]).text,
        r#""a2" logs a promise, but is not"#,
    );
    assert_unusable(log.vote("A2 ", [0, 0], 1, "A").text, r#""A2 " logs a vote, but is not"#);
}

#[test]
fn log_without_events_is_rejected() {
    assert_unusable(CLUSTER, "no events after `cluster`");
    for log in ["", "hello\n"] {
        let output =
            with_stdin(Path::new(env!("CARGO_TARGET_TMPDIR")), &["check-log", "-"], log.as_bytes());
        assert_eq!(output.code, Some(2));
        assert!(output.err.contains("no events") && output.err.contains(CLUSTER), "{output:?}");
    }
}

#[test]
fn invalid_utf8_is_an_error_only_inside_an_event() {
    let log = Log::new().elect().text.into_bytes();
    assert!(check_log(&[&log[..], b"\xff\xfe\n"].concat()[..]).is_ok());
    let event = b"{\"event\": \"resume\", \"node\": \"\xff\", \"slot\": 1}";
    assert_unusable([&log[..], event].concat(), "this is not UTF-8 text");
}

#[test]
fn marks_indentation_line_endings_and_letter_case_do_not_change_the_result() {
    let clean = Log::new().elect().choose(1, "Put").decide("L0", 1, "Put").apply(1, "Put").text;
    let edits: [fn(&str) -> String; 6] = [
        |line| format!("\u{feff}{line}"),
        |line| format!("{line}\r"),
        |line| format!("  {line}"),
        |line| format!("\t\u{a0}{line}\u{a0}"),
        |line| line.replace("vote", "VOTE").replace("cluster", "CLUSTER"),
        |line| line.replace("promise", "Promise"),
    ];
    for edit in edits {
        let edited: String = clean.lines().map(|line| edit(line) + "\n").collect();
        let summary =
            check_log(edited.as_bytes()).unwrap_or_else(|error| panic!("{error}\n{edited}"));
        assert_eq!(summary, check_log(clean.as_bytes()).unwrap(), "{edited}");
    }
}

#[test]
fn line_that_resembles_an_event_makes_the_log_unusable() {
    let event = r#"{"event": "apply", "node": "R0", "slot": 1, "command": "A"}"#;
    let disguises = [
        format!("INFO: {event}"),
        format!("\u{1b}[32m{event}"),
        format!("level=info msg={event:?}"),
        format!("INFO:root:{}", event.replace('"', "'")),
        r#"12:00:01 {"event": "aply"}"#.to_owned(),
        r#"    "event": "apply","#.to_owned(),
        "INFO {node=R0, event=apply}".to_owned(),
    ];
    for line in disguises {
        let log = Log::new().elect().line(line);
        assert_unusable(log.text, "line 4 looks like an event");
    }
}

#[test]
fn other_output_may_mention_events() {
    let log = Log::new().elect().line("the event loop got a vote {slot: 1}");
    log.line("next event: timer").line(r#"  {"level": "info"}"#).assert_passes();
}

#[test]
fn log_with_a_skipped_event_is_not_accused_of_breaking_a_rule() {
    let log = Log::new().elect().line(r#"12:00:01 {"event": "vote"}"#).apply(1, "A");
    let error = check_log(log.text.as_bytes()).unwrap_err();
    assert!(matches!(error, LogError::Unusable(_)), "{error:?}");
}

/// Takes a log that breaks a rule, and replaces one of its bytes for each of the `edits`.
fn corrupted_log(edits: Vec<(Index, String)>) -> Vec<u8> {
    let log =
        Log::new().elect().choose(1, "A").promise("A0", [1, 0], &[([0, 0], 1, "A")]).apply(1, "B");
    let mut bytes = log.text.into_bytes();
    for (position, replacement) in edits {
        let position = position.index(bytes.len());
        bytes.splice(position..=position, replacement.bytes());
    }
    bytes
}

proptest! {
    #![proptest_config(cases(256))]

    #[test]
    fn corrupted_log_never_panics_or_prints_control_characters(
        edits in vec((any::<Index>(), "[\\x00-\\x7f\u{9b}é界\u{301}]{0,2}"), 1..4),
    ) {
        let outcome = check_log(&corrupted_log(edits)[..]);
        if let Err(LogError::Violation(_, diagnostic) | LogError::Unusable(diagnostic)) = outcome {
            let text = diagnostic.render("run\u{1b}.log");
            prop_assert!(!text.replace('\n', "").contains(char::is_control), "{text:?}");
        }
    }
}
