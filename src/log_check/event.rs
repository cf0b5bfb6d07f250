//! The events of the log format.

use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

/// A slot number in a log.
pub type LogSlot = u64;

/// A ballot in a log: two integers, compared left to right.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub struct LogBallot(pub i64, pub i64);

impl fmt::Display for LogBallot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "[{}, {}]", self.0, self.1)
    }
}

/// A pvalue in a log: ballot, slot and command.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub struct LogPValue(pub LogBallot, pub LogSlot, pub Arc<str>);

/// The configuration that the first event of a log declares.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LogCluster {
    /// Names of the acceptors.
    pub acceptors: Vec<String>,
    /// The lowest slot number. `None` means 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub first_slot: Option<LogSlot>,
    /// Number of promises that a leader needs. `None` means a majority.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub phase1_quorum: Option<usize>,
    /// Number of votes that choose a command. `None` means a majority.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub phase2_quorum: Option<usize>,
}

/// One line of a log. `node` is the name of the process that logged it.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(tag = "event", rename_all = "lowercase", deny_unknown_fields)]
#[allow(missing_docs)]
pub enum LogEvent {
    /// The configuration. It is the first event, and appears only once.
    Cluster(LogCluster),
    /// An acceptor sends a p1b that adopts `ballot`. In a slot that it knows to be decided, it may
    /// report the `chosen` command instead of its vote. With `from_slot`, the promise neither
    /// reports nor counts for lower slots.
    Promise {
        node: String,
        ballot: LogBallot,
        accepted: Vec<LogPValue>,
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        chosen: Vec<(LogSlot, Arc<str>)>,
        #[serde(skip_serializing_if = "Option::is_none")]
        from_slot: Option<LogSlot>,
    },
    /// A leader sends a p2a.
    Propose {
        node: String,
        ballot: LogBallot,
        slot: LogSlot,
        command: Arc<str>,
    },
    /// An acceptor sends a p2b that accepts the pvalue.
    Vote {
        node: String,
        ballot: LogBallot,
        slot: LogSlot,
        command: Arc<str>,
    },
    /// A leader concludes that `command` is chosen for `slot`.
    Decide {
        node: String,
        slot: LogSlot,
        command: Arc<str>,
    },
    /// A replica applies `command` to its state machine.
    Apply {
        node: String,
        slot: LogSlot,
        command: Arc<str>,
    },
    /// A replica restarts or installs a snapshot, and continues applying at `slot`.
    Resume { node: String, slot: LogSlot },
}

impl LogEvent {
    /// Returns the slot that the event is about, or `None` for `cluster` and `promise`.
    pub fn slot(&self) -> Option<LogSlot> {
        match self {
            Self::Cluster(_) | Self::Promise { .. } => None,
            Self::Propose { slot, .. }
            | Self::Vote { slot, .. }
            | Self::Decide { slot, .. }
            | Self::Apply { slot, .. }
            | Self::Resume { slot, .. } => Some(*slot),
        }
    }
}

/// Prints the event as one line of JSON, without a newline.
impl fmt::Display for LogEvent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&serde_json::to_string(self).map_err(|_| fmt::Error)?)
    }
}

/// The command that may be skipped, and applied in any number of slots.
pub(super) const NOOP: &str = "noop";

/// The value of a line's `event` field.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize, strum::Display, strum::VariantArray)]
#[serde(rename_all = "lowercase")]
#[strum(serialize_all = "lowercase")]
pub(super) enum EventKind {
    Cluster,
    Promise,
    Propose,
    Vote,
    Decide,
    Apply,
    Resume,
}

impl EventKind {
    /// Returns a valid line of this kind.
    pub(super) const fn example(self) -> &'static str {
        match self {
            Self::Cluster => r#"{"event": "cluster", "acceptors": ["A0", "A1", "A2"]}"#,
            Self::Promise => {
                r#"{"event": "promise", "node": "A0", "ballot": [1, 0], "accepted": [[[0, 1], 1, "A"]]}"#
            }
            Self::Propose => {
                r#"{"event": "propose", "node": "L0", "ballot": [1, 0], "slot": 1, "command": "A"}"#
            }
            Self::Vote => {
                r#"{"event": "vote", "node": "A0", "ballot": [1, 0], "slot": 1, "command": "A"}"#
            }
            Self::Decide => r#"{"event": "decide", "node": "L0", "slot": 1, "command": "A"}"#,
            Self::Apply => r#"{"event": "apply", "node": "R0", "slot": 1, "command": "A"}"#,
            Self::Resume => r#"{"event": "resume", "node": "R0", "slot": 1}"#,
        }
    }
}

#[cfg(test)]
mod tests {
    use strum::VariantArray;

    use super::*;

    #[test]
    fn every_example_is_a_valid_event_of_its_kind() {
        for kind in EventKind::VARIANTS {
            let event: LogEvent = serde_json::from_str(kind.example()).unwrap();
            assert_eq!(
                serde_json::to_value(event).unwrap()["event"],
                kind.to_string()
            );
        }
    }
}
