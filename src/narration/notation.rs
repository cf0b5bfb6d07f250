//! Messages and pvalues in the slides' notation.

use crate::protocol::{Message, PValue};
use crate::sim::format::{format_ballot_num, format_count};

use super::view_options::ViewOptions;

/// A full label counts pvalues instead of listing them if there are more than this.
const MAX_LISTED_PVALUES: usize = 2;

/// The level of detail of a message label.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LabelLength {
    /// `p2a(⟨0.1, 1, A⟩)`, `p1b(0.1, [⟨0.0, 1, A⟩])`, `p1b(0.1, 12 pvalues)`
    Full,
    /// `p2a(⟨0.1,1,A⟩)`, `p1b(0.1,[⟨0.0,1,A⟩])`, `p1b(0.1,2 pvalues)`
    Compact,
    /// `p2a A`, `p1b 0.1`
    Minimal,
}

impl LabelLength {
    /// All lengths, longest first.
    pub const ALL: [Self; 3] = [Self::Full, Self::Compact, Self::Minimal];

    const fn argument_separator(self) -> &'static str {
        match self {
            Self::Full => ", ",
            Self::Compact | Self::Minimal => ",",
        }
    }
}

/// Returns `message` in the slides' notation.
pub fn message_in_notation(view: &ViewOptions, message: &Message, length: LabelLength) -> String {
    let kind = message.kind();
    if length == LabelLength::Minimal {
        return format!("{kind} {}", format_main_argument(view, message));
    }
    let arguments = format_message_arguments(view, message, length);
    format!("{kind}({})", arguments.join(length.argument_separator()))
}

/// Returns `⟨0.1, 1, A⟩`.
pub(super) fn pvalue_label(view: &ViewOptions, pvalue: PValue, length: LabelLength) -> String {
    let parts = [
        pvalue.ballot.to_string(),
        pvalue.slot.to_string(),
        view.command_name(pvalue.command),
    ];
    format!("⟨{}⟩", parts.join(length.argument_separator()))
}

fn format_message_arguments(
    view: &ViewOptions,
    message: &Message,
    length: LabelLength,
) -> Vec<String> {
    match message {
        Message::Request { command } => vec![view.command_name(*command)],
        Message::Response { command, result } => {
            vec![view.command_name(*command), result.to_string()]
        }
        Message::Propose { slot, command, .. } | Message::Decision { slot, command } => {
            vec![slot.to_string(), view.command_name(*command)]
        }
        Message::Learn { slot } => vec![slot.to_string()],
        Message::P1a { .. }
        | Message::Ping { .. }
        | Message::Pong { .. }
        | Message::Preempted { .. } => vec![format_ballot_num(message.ballot())],
        Message::P1b {
            accepted: pvalues, ..
        }
        | Message::Adopted { pvalues, .. } => {
            let pvalues = format_pvalue_list(view, pvalues.iter(), length);
            vec![format_ballot_num(message.ballot()), pvalues]
        }
        Message::P2a { pvalue } => vec![pvalue_label(view, *pvalue, length)],
        Message::P2b { to, .. } => vec![format_ballot_num(message.ballot()), to.slot.to_string()],
    }
}

fn format_main_argument(view: &ViewOptions, message: &Message) -> String {
    if let Message::Learn { slot } = message {
        return slot.to_string();
    }
    // A p2b does not carry its command: the ballot tells a vote from a rejection.
    match message.command() {
        Some(command) if !matches!(message, Message::P2b { .. }) => view.command_name(command),
        _ => format_ballot_num(message.ballot()),
    }
}

fn format_pvalue_list<'a>(
    view: &ViewOptions,
    pvalues: impl ExactSizeIterator<Item = &'a PValue>,
    length: LabelLength,
) -> String {
    let max_listed = match length {
        LabelLength::Full => MAX_LISTED_PVALUES,
        LabelLength::Compact | LabelLength::Minimal => 1,
    };
    if pvalues.len() > max_listed {
        return format_count(pvalues.len(), "pvalue", "pvalues");
    }
    let labels: Vec<_> = pvalues
        .map(|pvalue| pvalue_label(view, *pvalue, length))
        .collect();
    format!("[{}]", labels.join(length.argument_separator()))
}
