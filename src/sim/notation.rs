//! Messages, pvalues and commands as text, at several levels of detail.

use std::fmt;

use crate::protocol::{CommandId, Configuration, Message, PValue, SharedSet, Slot};

use super::BallotNum;
use super::format::format_count;

/// How much of a message is written.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Detail {
    /// The action language, which is ASCII and never abbreviates: `p2a(0.1, 1, A)`, or
    /// `p1b(0.1, [(0.0, 1, A)], to 0.0)` for a rejection.
    Exact,
    /// The slides' notation: `p2a(⟨0.1, 1, A⟩)`, `p1b(0.1, [⟨0.0, 1, A⟩])`, `p1b(0.1, 3 pvalues)`.
    Full,
    /// Without spaces: `p2a(0.1,1,A)`, `p1b(0.1,[⟨0.0,1,A⟩])`, `p1b(0.1,2 pvalues)`.
    Compact,
    /// Only what identifies the message: `p2a 0.1,1`, `p1b 0.1`. No level omits a ballot or a slot.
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
        let kind = message.kind();
        let mut arguments = self.arguments(message);
        match self.detail {
            Detail::Exact => arguments.extend(implied_arguments(message)),
            Detail::Full | Detail::Compact => {}
            Detail::Minimal => return format!("{kind} {}", self.join(&arguments)),
        }
        format!("{kind}({})", self.join(&arguments))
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

    fn arguments(self, message: &Message) -> Vec<String> {
        let ballot = || BallotNum(message.ballot()).to_string();
        let is_minimal = self.detail == Detail::Minimal;
        match message {
            Message::Request { command } => vec![self.command(*command)],
            Message::Response { command, .. } if is_minimal => vec![self.command(*command)],
            Message::Response { command, result } => {
                vec![self.command(*command), result.to_string()]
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
                    self.pvalue_list(accepted),
                    format!("gc {gc_slot}"),
                ]
            }
            Message::P1b {
                accepted: pvalues, ..
            }
            | Message::Adopted { pvalues, .. } => {
                vec![ballot(), self.pvalue_list(pvalues)]
            }
            Message::P2a { pvalue } => match self.detail {
                Detail::Exact | Detail::Compact => self.pvalue_components(*pvalue).into(),
                Detail::Full => vec![self.pvalue(*pvalue)],
                Detail::Minimal => vec![ballot(), pvalue.slot.to_string()],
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

    fn pvalue_list(self, pvalues: &SharedSet<PValue>) -> String {
        let max_listed = match self.detail {
            Detail::Exact => usize::MAX,
            Detail::Full => 2,
            Detail::Compact | Detail::Minimal => 1,
        };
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
