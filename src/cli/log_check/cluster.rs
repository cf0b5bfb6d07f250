//! Validates the `cluster` event, which begins an event log and declares its acceptors and quorums.

use itertools::Itertools;

use super::diagnostic::{CheckResult, LogError, NoteKind, sanitize_and_quote, sanitize_node_name};
use super::event::{EventKind, LogCluster, LogLine, LogSlot, Span};

/// Maximum number of acceptors in a log's cluster. Checking a proposal visits each of them.
pub const MAX_LOG_ACCEPTORS: usize = 1_000;

pub(super) struct ClusterConfig {
    pub(super) first_slot: LogSlot,
    pub(super) phase1_quorum: usize,
    pub(super) phase2_quorum: usize,
    pub(super) line: LogLine,
}

impl ClusterConfig {
    /// Validates `cluster`, and fills in the defaults.
    pub(super) fn new(cluster: &LogCluster, line: LogLine) -> Result<Self, LogError> {
        let size = cluster.acceptors.len();
        if size > MAX_LOG_ACCEPTORS {
            let message =
                format!("the cluster has {size} acceptors, but the limit is {MAX_LOG_ACCEPTORS}");
            return Err(invalid_field_error(&line, "acceptors", &message));
        }
        if let Some(acceptor) = cluster.acceptors.iter().duplicates().next() {
            let message = format!("acceptor {} is listed twice", sanitize_node_name(acceptor));
            return Err(invalid_field_error(&line, "acceptors", &message));
        }
        if cluster.acceptors.is_empty() {
            return Err(invalid_field_error(&line, "acceptors", "the cluster has no acceptors"));
        }
        let (phase1_quorum, phase2_quorum) = validated_quorum_sizes(cluster, &line)?;
        Ok(Self { first_slot: cluster.first_slot.unwrap_or(1), phase1_quorum, phase2_quorum, line })
    }

    /// Checks that `slot` is in range. Calls `find_span` only if the slot is out of range, because
    /// `find_span` parses the whole line.
    pub(super) fn validate_slot<'a>(
        &self,
        slot: LogSlot,
        find_span: impl FnOnce() -> Span<'a>,
    ) -> CheckResult {
        let error = if slot < self.first_slot {
            let message = format!("slot {slot} is below the first slot, {}", self.first_slot);
            let help = r#"if your slots start at 0, add "first_slot": 0 to the `cluster` event"#;
            LogError::unusable_log(message).with_note(NoteKind::Help, help)
        } else if slot == LogSlot::MAX {
            LogError::unusable_log(format!("slot {slot} is too large"))
        } else {
            return Ok(());
        };
        Err(error.with_offending_span(find_span()).with_example_event(EventKind::Cluster))
    }

    /// Returns the error for a promise or vote from `node`, which is not an acceptor.
    pub(super) fn unknown_acceptor_error(
        &self,
        node: &str,
        kind: EventKind,
        line: &LogLine,
    ) -> LogError {
        LogError::unusable_log(format!(
            "{} logs a {kind}, but is not an acceptor",
            sanitize_and_quote(node)
        ))
        .with_offending_span(line.field_span("node"))
        .with_evidence(self.line.field_span("acceptors"), "the acceptors")
        .with_note(
            NoteKind::Help,
            "reconfiguration is not supported; if the set of acceptors changes, check only the \
             events before that change",
        )
        .with_example_event(kind)
    }

    pub(super) fn duplicate_cluster_error(&self, line: &LogLine) -> LogError {
        LogError::unusable_log("the log has a second `cluster` event")
            .with_offending_span(line.field_span("event"))
            .with_evidence(self.line.field_span("event"), "the first one")
            .with_note(NoteKind::Help, "log `cluster` once, and start a new file for each run")
            .with_example_event(EventKind::Cluster)
    }
}

/// Returns the quorum sizes of phases 1 and 2, each of which defaults to a majority.
fn validated_quorum_sizes(
    cluster: &LogCluster,
    line: &LogLine,
) -> Result<(usize, usize), LogError> {
    let size = cluster.acceptors.len();
    let phase1 = cluster.phase1_quorum.unwrap_or(size / 2 + 1);
    let phase2 = cluster.phase2_quorum.unwrap_or(size / 2 + 1);
    for (field, quorum) in [("phase1_quorum", phase1), ("phase2_quorum", phase2)] {
        if !(1..=size).contains(&quorum) {
            let message = format!("`{field}` must be between 1 and {size}");
            return Err(invalid_field_error(line, field, &message));
        }
    }
    if phase1 + phase2 > size {
        return Ok((phase1, phase2));
    }
    let message = format!(
        "quorums of {phase1} and {phase2} need not intersect: `phase1_quorum` + `phase2_quorum` \
         must exceed {size}"
    );
    // Highlight a quorum field that the line actually contains. It has at least one of the two,
    // because the default quorums are majorities, which always intersect.
    let field = match cluster.phase1_quorum {
        Some(_) => "phase1_quorum",
        None => "phase2_quorum",
    };
    Err(invalid_field_error(line, field, &message))
}

fn invalid_field_error(line: &LogLine, field: &str, message: &str) -> LogError {
    LogError::unusable_log(message)
        .with_offending_span(line.field_span(field))
        .with_example_event(EventKind::Cluster)
}
