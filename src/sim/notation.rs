//! Messages, pvalues and commands as text, at several levels of detail.

use std::fmt;

use crate::protocol::{CommandId, Configuration, Message, PValue, SharedSet, Slot};
use crate::protocol::{Op, OpResult};

use super::BallotNum;
use crate::wording::format_count;

/// How much of a message is written.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Detail {
    /// The action language, which is ASCII and never abbreviates: `p2a(0.1, 1, A)`, or
    /// `p1b(0.1, [(0.0, 1, A)], to 0.0)` for a rejection.
    Exact,
    /// The slides' notation: `p2a(⟨0.1, 1, A⟩)`, `p1b(0.1, [⟨0.0, 1, A⟩])`, `p1b(0.1, 3 pvalues)`.
    Full,
    /// Without spaces: `p2a(⟨0.1,1,A⟩)`, `p1b(0.1,[⟨0.0,1,A⟩])`, `p1b(0.1,2 pvalues)`.
    Compact,
    /// Only the ballot, the slot and the command: `p2a⟨0.1,1,A⟩`, `p1b(0.1)`, `response(A)`.
    Minimal,
}

impl Detail {
    /// The levels that are used on screen, longest first.
    pub const ON_SCREEN: [Self; 3] = [Self::Full, Self::Compact, Self::Minimal];
}

/// A formatter for the values of the protocol.
#[derive(Clone, Copy, Debug)]
pub struct Notation<'a> {
    /// How much to write.
    pub detail: Detail,
    /// The names of the first commands. Later commands keep their letters.
    pub command_labels: &'a [String],
}

impl Notation<'_> {
    /// The notation of the action language, which `Display` uses.
    pub const EXACT: Self = Self {
        detail: Detail::Exact,
        command_labels: &[],
    };

    /// Returns the label of `command`, or its letter if it has none.
    pub fn command(self, command: CommandId) -> String {
        match self.command_labels.get(usize::from(command.0)) {
            Some(label) => label.clone(),
            None => command.to_string(),
        }
    }

    /// Returns `⟨0.1, 1, A⟩`.
    pub fn pvalue(self, pvalue: PValue) -> String {
        self.tuple(&self.pvalue_components(pvalue))
    }

    /// Returns `message` without its sender and receiver. See [`Detail`] for examples.
    pub fn message(self, message: &Message) -> String {
        let max_pvalues = match self.detail {
            Detail::Exact => usize::MAX,
            Detail::Full => 2,
            Detail::Compact | Detail::Minimal => 1,
        };
        self.message_listing(message, max_pvalues)
    }

    /// Like [`Self::message`], but lists up to `max_pvalues` of a `p1b` before it only counts them.
    pub fn message_listing(self, message: &Message, max_pvalues: usize) -> String {
        let kind = message.kind();
        let mut arguments = self.arguments(message, max_pvalues);
        match (self.detail, message) {
            (Detail::Exact, _) => arguments.extend(implied_arguments(message)),
            (Detail::Minimal, Message::P2a { pvalue }) => {
                return format!("{kind}{}", self.pvalue(*pvalue));
            }
            (Detail::Full | Detail::Compact | Detail::Minimal, _) => {}
        }
        format!("{kind}({})", self.join(&arguments))
    }

    /// Returns `put k1 v1`, or `put price “1.1”`.
    pub fn op(self, op: &Op) -> String {
        match op {
            Op::Put { key, value } => format!("put {} {}", self.data(key), self.data(value)),
            Op::Append { key, value } => format!("append {} {}", self.data(key), self.data(value)),
            Op::Get { key } => format!("get {}", self.data(key)),
            Op::Noop | Op::Reconfigure(_) => op.to_string(),
        }
    }

    /// Returns the result of a command: `v1`, `“1.1”` or `ok`.
    pub fn result(self, result: &OpResult) -> String {
        match result {
            OpResult::Value(value) => self.data(value),
            OpResult::Absent | OpResult::Done | OpResult::TooLong => result.to_string(),
        }
    }

    /// Returns a key or a value. On screen it is quoted if it has a capital or a period, because it
    /// could then pass for a ballot, a node or a command.
    pub(super) fn data(self, text: &str) -> String {
        let resembles_notation =
            text.contains(|char: char| char.is_ascii_uppercase() || char == '.');
        if resembles_notation && self.detail != Detail::Exact {
            return format!("“{text}”");
        }
        text.to_owned()
    }

    /// Returns `components` in angle brackets or, in the action language, in parentheses.
    pub(crate) fn tuple(self, components: &[String]) -> String {
        let components = self.join(components);
        match self.detail {
            Detail::Exact => format!("({components})"),
            Detail::Full | Detail::Compact | Detail::Minimal => format!("⟨{components}⟩"),
        }
    }

    pub(super) fn join(self, items: &[String]) -> String {
        match self.detail {
            Detail::Exact | Detail::Full => items.join(", "),
            Detail::Compact | Detail::Minimal => items.join(","),
        }
    }

    fn arguments(self, message: &Message, max_pvalues: usize) -> Vec<String> {
        let ballot = || match message.ballot() {
            // `p2b(0, 1)` would read like ballot 0.1.
            None if self.detail != Detail::Exact => "none".to_owned(),
            ballot => BallotNum(ballot).to_string(),
        };
        let is_minimal = self.detail == Detail::Minimal;
        match message {
            Message::Request { command } => vec![self.command(*command)],
            Message::Response { command, .. } if is_minimal => vec![self.command(*command)],
            Message::Response { command, result } => {
                vec![self.command(*command), self.result(result)]
            }
            Message::Propose { slot, command, .. } | Message::Decision { slot, command } => {
                vec![slot.to_string(), self.command(*command)]
            }
            Message::Learn { slot }
            | Message::Progress { slot_out: slot }
            | Message::Collect { gc_slot: slot } => vec![slot.to_string()],
            Message::P1a { .. }
            | Message::Ping { .. }
            | Message::Pong { .. }
            | Message::Preempted { .. } => vec![ballot()],
            Message::P1b { .. } | Message::Adopted { .. } if is_minimal => vec![ballot()],
            Message::P1b {
                accepted, gc_slot, ..
            } if *gc_slot > Slot(0) => {
                vec![
                    ballot(),
                    self.pvalue_list(accepted, max_pvalues),
                    format!("gc {gc_slot}"),
                ]
            }
            Message::P1b {
                accepted: pvalues, ..
            }
            | Message::Adopted { pvalues, .. } => {
                vec![ballot(), self.pvalue_list(pvalues, max_pvalues)]
            }
            Message::P2a { pvalue } => match self.detail {
                Detail::Exact => self.pvalue_components(*pvalue).into(),
                Detail::Full | Detail::Compact | Detail::Minimal => vec![self.pvalue(*pvalue)],
            },
            Message::P2b { to, .. } => vec![ballot(), to.slot.to_string()],
        }
    }

    fn pvalue_components(self, pvalue: PValue) -> [String; 3] {
        [
            pvalue.ballot.to_string(),
            pvalue.slot.to_string(),
            self.command(pvalue.command),
        ]
    }

    fn pvalue_list(self, pvalues: &SharedSet<PValue>, max_listed: usize) -> String {
        if pvalues.len() > max_listed {
            return format_count(pvalues.len(), "pvalue", "pvalues");
        }
        let pvalues: Vec<String> = pvalues.iter().map(|pvalue| self.pvalue(*pvalue)).collect();
        format!("[{}]", self.join(&pvalues))
    }
}

/// Returns the arguments that the slides leave out: the ballot that a rejection answers, and a
/// configuration other than the first.
fn implied_arguments(message: &Message) -> Vec<String> {
    let mut arguments = Vec::new();
    if let Some(to) = message.request_ballot()
        && Some(to) != message.ballot()
    {
        arguments.push(format!("to {to}"));
    }
    if let Some(installed @ Configuration::Installed { .. }) = message.configuration() {
        arguments.push(installed.to_string());
    }
    arguments
}

impl fmt::Display for PValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&Notation::EXACT.pvalue(*self))
    }
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&Notation::EXACT.message(self))
    }
}
