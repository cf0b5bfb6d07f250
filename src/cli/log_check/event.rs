//! The events that a student's Paxos logs for `check-log`, one JSON object per line. Also finds the
//! parts of a line that a diagnostic highlights.

use std::fmt;
use std::ops::Range;
use std::rc::Rc;
use std::sync::Arc;

use serde::de::{DeserializeOwned, IgnoredAny};
use serde::{Deserialize, Serialize};

/// A slot number in a log.
pub type LogSlot = u64;

/// A ballot in a log: two integers, compared left to right.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Serialize, Deserialize)]
pub struct LogBallot(pub i64, pub i64);

impl fmt::Display for LogBallot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self(first, second) = self;
        write!(f, "[{first}, {second}]")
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
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize, strum::EnumDiscriminants)]
#[serde(tag = "event", rename_all = "lowercase", deny_unknown_fields)]
#[strum_discriminants(
    name(EventKind),
    vis(pub(super)),
    derive(Deserialize, strum::Display, strum::VariantArray),
    serde(rename_all = "lowercase"),
    strum(serialize_all = "lowercase")
)]
#[allow(missing_docs)]
pub enum LogEvent {
    /// The configuration. It is the first event, and appears only once.
    Cluster(LogCluster),
    /// An acceptor sends a p1b that adopts `ballot`.
    Promise(LogPromise),
    /// A leader sends a p2a.
    Propose(PValueEvent),
    /// An acceptor tells a leader that it has accepted the pvalue, usually in a p2b.
    Vote(PValueEvent),
    /// A leader concludes that `command` is chosen for `slot`.
    Decide(SlotEvent),
    /// A replica applies `command` to its state machine.
    Apply(SlotEvent),
    /// A replica restarts or installs a snapshot, and continues applying at `slot`.
    Resume { node: String, slot: LogSlot },
}

/// The fields of a `promise` event.
///
/// `accepted` lists the pvalues in the p1b: the acceptor's votes, and any entries that it has
/// copied from other servers. If the acceptor knows that a slot is decided, it may list the command
/// under `chosen` instead.
///
/// An acceptor that has discarded old slots sets `from_slot`. The promise reports no votes for
/// lower slots. In those slots, it counts toward a quorum only if the proposed command is already
/// chosen.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[allow(missing_docs)]
pub struct LogPromise {
    pub node: String,
    pub ballot: LogBallot,
    pub accepted: Vec<LogPValue>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub chosen: Vec<(LogSlot, Arc<str>)>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from_slot: Option<LogSlot>,
}

/// The fields of a `propose` or `vote` event.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[allow(missing_docs)]
pub struct PValueEvent {
    pub node: String,
    pub ballot: LogBallot,
    pub slot: LogSlot,
    pub command: Arc<str>,
}

/// The fields of a `decide` or `apply` event.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
#[allow(missing_docs)]
pub struct SlotEvent {
    pub node: String,
    pub slot: LogSlot,
    pub command: Arc<str>,
}

impl PValueEvent {
    pub(super) fn to_pvalue(&self) -> LogPValue {
        LogPValue(self.ballot, self.slot, Arc::clone(&self.command))
    }
}

impl LogEvent {
    /// Returns the event's slot, or `None` for `cluster` and `promise`.
    pub fn slot(&self) -> Option<LogSlot> {
        match self {
            Self::Cluster(_) | Self::Promise(_) => None,
            Self::Propose(event) | Self::Vote(event) => Some(event.slot),
            Self::Decide(event) | Self::Apply(event) => Some(event.slot),
            Self::Resume { slot, .. } => Some(*slot),
        }
    }
}

/// Prints the event as one line of JSON, without a newline.
impl fmt::Display for LogEvent {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&serde_json::to_string(self).map_err(|_| fmt::Error)?)
    }
}

/// Returns `true` if `command` is the no-op. Unlike other commands, a replica may skip it, or apply
/// it in several slots.
pub(super) fn is_noop(command: &str) -> bool {
    command.eq_ignore_ascii_case("noop")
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

/// A line that is kept so that a later diagnostic can quote it. Cloning is cheap.
#[derive(Clone, Debug)]
pub(super) struct LogLine {
    /// The line number, starting at 1. Skipped lines are counted too.
    pub(super) number: usize,
    pub(super) text: Rc<str>,
}

/// A byte range of a line, usually one JSON value. Only diagnostics need spans, so they are found
/// by parsing the line again.
#[derive(Clone, Copy)]
pub(super) struct Span<'a> {
    pub(super) line: &'a LogLine,
    pub(super) start: usize,
    pub(super) end: usize,
}

impl LogLine {
    pub(super) fn byte_range_span(&self, Range { start, end }: Range<usize>) -> Span<'_> {
        Span { line: self, start, end }
    }

    pub(super) fn full_span(&self) -> Span<'_> {
        self.byte_range_span(0..self.text.len())
    }

    /// Returns the name and the value of each field.
    pub(super) fn field_names_and_value_spans(&self) -> Vec<(String, Span<'_>)> {
        let children = self.full_span().json_children();
        children.chunks_exact(2).filter_map(|pair| Some((pair[0].parse_json()?, pair[1]))).collect()
    }

    /// Returns the value of field `name`, or the whole line if there is none.
    pub(super) fn field_span(&self, name: &str) -> Span<'_> {
        self.field_names_and_value_spans()
            .into_iter()
            .find(|(key, _)| key == name)
            .map_or(self.full_span(), |(_, value)| value)
    }

    /// Returns the name in the field `node`. It is empty for a `cluster` event.
    pub(super) fn node(&self) -> String {
        self.field_span("node").parse_json().unwrap_or_default()
    }

    /// Returns element `index` of the list in field `name`, or the whole list if it is too short.
    pub(super) fn list_element_span(&self, name: &str, index: usize) -> Span<'_> {
        let list = self.field_span(name);
        list.json_children().get(index).copied().unwrap_or(list)
    }

    /// Returns the entry with which this `promise` line reports the pvalue of `ballot` and `slot`.
    /// That is the pvalue itself in `accepted`, or else the slot's entry in `chosen`. Returns the
    /// whole `accepted` list if there is neither.
    pub(super) fn reported_pvalue_span(&self, ballot: LogBallot, slot: LogSlot) -> Span<'_> {
        let is_pvalue = |span: &Span<'_>| {
            span.parse_json().is_some_and(|LogPValue(vote_ballot, vote_slot, _)| {
                (vote_ballot, vote_slot) == (ballot, slot)
            })
        };
        let is_decision = |span: &Span<'_>| {
            span.parse_json::<(LogSlot, IgnoredAny)>().is_some_and(|(decided, _)| decided == slot)
        };
        let [accepted, chosen] = ["accepted", "chosen"].map(|name| self.field_span(name));
        let pvalue = accepted.json_children().into_iter().find(is_pvalue);
        pvalue.or_else(|| chosen.json_children().into_iter().find(is_decision)).unwrap_or(accepted)
    }
}

impl Span<'_> {
    pub(super) fn text(&self) -> &str {
        &self.line.text[self.start..self.end]
    }

    pub(super) fn parse_json<T: DeserializeOwned>(&self) -> Option<T> {
        serde_json::from_str(self.text()).ok()
    }

    /// Returns an array's elements, or an object's keys and values, alternating.
    fn json_children(self) -> Vec<Self> {
        let mut children = Vec::new();
        let mut rest = self.text().get(1..).unwrap_or_default();
        loop {
            rest = rest.trim_start_matches([',', ':', ' ', '\t', '\r']);
            let mut values = serde_json::Deserializer::from_str(rest).into_iter::<IgnoredAny>();
            let Some(Ok(_)) = values.next() else {
                return children;
            };
            let start = self.end - rest.len();
            children.push(self.line.byte_range_span(start..start + values.byte_offset()));
            rest = &rest[values.byte_offset()..];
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
            assert_eq!(serde_json::to_value(event).unwrap()["event"], kind.to_string());
        }
    }
}
