//! Checks the event log of a student's Paxos implementation against the safety rules of Paxos.
//!
//! The log is JSON Lines with one [`LogEvent`] per line; `paxoscope handout log-format` documents
//! it. [`check_log`] reads it in one pass and stops at the first event that breaks a [`LogRule`].
//! Together the rules imply agreement. Each rule depends only on earlier lines, so a bug is
//! reported at the first line that shows it, even if the replicas happen to agree in the end.
//!
//! ```
//! use paxoscope::cli::log_check::{LogError, LogRule, check_log};
//!
//! let log = r#"
//! {"event": "cluster", "acceptors": ["A0", "A1", "A2"]}
//! {"event": "promise", "node": "A0", "ballot": [0, 0], "accepted": []}
//! {"event": "propose", "node": "L0", "ballot": [0, 0], "slot": 1, "command": "A"}
//! "#;
//! let Err(LogError::Violation(rule, diagnostic)) = check_log(log.as_bytes()) else {
//!     panic!("one promise is not a quorum");
//! };
//! assert_eq!(rule, LogRule::QuorumOfPromises);
//! assert_eq!(diagnostic.line_number(), Some(4));
//! ```

mod acceptor;
mod checker;
mod chosen;
mod cluster;
mod diagnostic;
mod event;
mod export;
mod leader;
mod parse;
mod proposals;
mod replica;
mod rule;

use std::io::BufRead;

use checker::Checker;
pub use checker::LogSummary;
pub use cluster::MAX_LOG_ACCEPTORS;
use diagnostic::NoteKind;
pub use diagnostic::{LogDiagnostic, LogError};
use event::EventKind;
pub use event::{
    LogBallot, LogCluster, LogEvent, LogPValue, LogPromise, LogSlot, PValueEvent, SlotEvent,
};
pub use export::{UnsupportedReconfiguration, export_log};
use parse::LogReader;
pub use parse::MAX_LOG_LINE_BYTES;
pub use rule::LogRule;

/// Checks a log, and returns its event counts if no event breaks a rule.
///
/// For a given cluster size, time and memory are linear in the size of the log, not counting the
/// cost of map lookups.
///
/// # Errors
///
/// Returns an error for the first violation, for the first line that is not in the log format, or
/// if reading fails. Nothing after that point is read.
///
/// Lines that don't start with `{` are skipped, except for indented events. A skipped line may
/// still look like an event, for example if it is an event with a timestamp in front. The error
/// then reports that line, and takes precedence over any other result.
pub fn check_log(input: impl BufRead) -> Result<LogSummary, LogError> {
    let mut reader = LogReader::new(input);
    let outcome = check_events(&mut reader);
    let Some(skipped) = reader.first_skipped_event() else {
        return outcome;
    };
    // Discard the outcome, because a skipped event can hide a violation, or make a later, correct
    // event look like a violation.
    let problem = format!(
        "line {} looks like an event, but was skipped because it doesn't start with `{{`",
        skipped.number
    );
    let error = LogError::unusable_log(problem)
        .with_offending_span(skipped.full_span())
        .with_example_event(EventKind::Apply);
    let help = "write each event as a line of JSON, without a timestamp, log level or other prefix";
    Err(error.with_note(NoteKind::Help, help))
}

fn check_events(reader: &mut LogReader<impl BufRead>) -> Result<LogSummary, LogError> {
    let mut checker = match reader.next_event()? {
        Some((LogEvent::Cluster(cluster), line)) => Checker::new(&cluster, line)?,
        Some((_, line)) => {
            let error = LogError::unusable_log("the first event must be `cluster`");
            return Err(error
                .with_offending_span(line.field_span("event"))
                .with_example_event(EventKind::Cluster));
        }
        None => {
            return Err(
                no_events_error("the log has no events").with_example_event(EventKind::Cluster)
            );
        }
    };
    while let Some((event, line)) = reader.next_event()? {
        checker.check_and_record_event(&event, &line)?;
    }
    let summary = checker.summary();
    if summary.events == 0 {
        let error = no_events_error("the log has no events after `cluster`");
        return Err(error
            .with_offending_span(checker.cluster.line.full_span())
            .with_example_event(EventKind::Promise));
    }
    Ok(summary)
}

fn no_events_error(message: &str) -> LogError {
    LogError::unusable_log(message)
        .with_note(NoteKind::Note, "only lines that start with `{` are read")
}
