//! Tests of `check-log`, which checks the JSON event log of any Paxos implementation.

mod agreement;
mod command_line;
mod copies;
mod documents;
mod rules;
mod simulated_runs;
mod unusable_input;

use paxoscope::cli::log_check::{LogDiagnostic, LogError, LogRule, check_log};
use serde_json::{Value, json};

const CLUSTER: &str = r#"{"event": "cluster", "acceptors": ["A0", "A1", "A2"]}"#;

type Ballot = [i64; 2];

/// Builds a log one event at a time.
#[derive(Clone)]
struct Log {
    text: String,
}

impl Log {
    fn new() -> Self {
        Self::with_cluster(CLUSTER)
    }

    fn with_cluster(cluster: &str) -> Self {
        Self { text: format!("{cluster}\n") }
    }

    fn line(self, line: impl std::fmt::Display) -> Self {
        Self { text: format!("{}{line}\n", self.text) }
    }

    fn promise(self, node: &str, ballot: Ballot, accepted: &[(Ballot, u64, &str)]) -> Self {
        self.line(json!({"event": "promise", "node": node, "ballot": ballot, "accepted": accepted}))
    }

    fn propose(self, node: &str, ballot: Ballot, slot: u64, command: &str) -> Self {
        self.line(pvalue_event("propose", node, ballot, slot, command))
    }

    fn vote(self, node: &str, ballot: Ballot, slot: u64, command: &str) -> Self {
        self.line(pvalue_event("vote", node, ballot, slot, command))
    }

    fn decide(self, node: &str, slot: u64, command: &str) -> Self {
        self.line(json!({"event": "decide", "node": node, "slot": slot, "command": command}))
    }

    fn apply(self, slot: u64, command: &str) -> Self {
        self.line(json!({"event": "apply", "node": "R0", "slot": slot, "command": command}))
    }

    fn resume(self, slot: u64) -> Self {
        self.line(json!({"event": "resume", "node": "R0", "slot": slot}))
    }

    /// A0 and A1 promise ballot [0, 0].
    fn elect(self) -> Self {
        self.promise("A0", [0, 0], &[]).promise("A1", [0, 0], &[])
    }

    /// L0 proposes `command` in ballot [0, 0], and A0 and A1 vote for it.
    fn choose(self, slot: u64, command: &str) -> Self {
        self.propose("L0", [0, 0], slot, command).vote("A0", [0, 0], slot, command).vote(
            "A1",
            [0, 0],
            slot,
            command,
        )
    }

    #[track_caller]
    fn assert_passes(&self) {
        match check_log(self.text.as_bytes()) {
            Ok(_) => {}
            Err(error) => panic!("{error}\n{}", self.text),
        }
    }

    /// Asserts that the last line is the first to break a rule, and returns the diagnostic.
    #[track_caller]
    fn assert_breaks(&self, expected: LogRule) -> String {
        let (rule, diagnostic) = violation(&self.text).expect("the log should have a violation");
        let text = diagnostic.render("run.log");
        assert_eq!(rule, expected, "{text}");
        assert_eq!(diagnostic.line_number(), Some(self.text.lines().count()), "{text}");
        text
    }
}

fn pvalue_event(kind: &str, node: &str, ballot: Ballot, slot: u64, command: &str) -> Value {
    json!({"event": kind, "node": node, "ballot": ballot, "slot": slot, "command": command})
}

fn violation(log: &str) -> Option<(LogRule, LogDiagnostic)> {
    match check_log(log.as_bytes()) {
        Err(LogError::Violation(rule, diagnostic)) => Some((rule, *diagnostic)),
        _ => None,
    }
}
