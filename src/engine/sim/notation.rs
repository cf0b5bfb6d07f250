//! Writes messages and pvalues as text, at several levels of detail.

use std::fmt;
use std::str::FromStr;

use crate::engine::protocol::{
    Ballot, CommandId, Configuration, Message, Op, OpResult, PValue, ParseNameError, SharedSet,
    Slot,
};
use crate::engine::wording::format_count;

/// How much of a message is written.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Detail {
    /// As in the *action language*, which users type and files contain. It is ASCII:
    /// `p2a(0.1, 1, A)`, or `p1b(0.1, [(0.0, 1, A)], to 0.0)` for a rejection.
    Exact,
    /// As in the lecture slides: `p2a(⟨0.1, 1, A⟩)`, `p1b(0.1, [⟨0.0, 1, A⟩])`,
    /// `p1b(0.1, 3 pvalues)`.
    Full,
    /// Without spaces: `p2a(⟨0.1,1,A⟩)`, `p1b(0.1,[⟨0.0,1,A⟩])`, `p1b(0.1,2 pvalues)`.
    Compact,
    /// Only the ballot, the slot and the command: `p2a⟨0.1,1,A⟩`, `p1b(0.1)`, `response(A)`.
    Minimal,
}

impl Detail {
    /// The levels that are used on screen, longest first.
    #[doc(hidden)]
    pub const ON_SCREEN: [Self; 3] = [Self::Full, Self::Compact, Self::Minimal];
}

/// A formatter for the values of the protocol.
#[derive(Clone, Copy, Debug)]
pub struct Notation {
    /// How much to write.
    pub detail: Detail,
    /// Whether to surround each command's name with invisible marks, so that the screen can color
    /// the name.
    #[doc(hidden)]
    pub colors_command_names: bool,
}

impl Notation {
    /// The invisible characters (*marks*) that precede a command's name, so that a widget can color
    /// the command `A` but not the article "A". Successive commands cycle through the four marks,
    /// and each mark stands for a color.
    pub(crate) const COMMAND_MARKS: [char; 4] = ['\u{2061}', '\u{2062}', '\u{2063}', '\u{2064}'];
    /// The invisible character after a marked name.
    pub(crate) const END_MARK: char = '\u{2060}';

    /// The notation of the action language, which `Display` uses.
    pub const EXACT: Self = Self { detail: Detail::Exact, colors_command_names: false };

    /// Returns `true` for the characters around a marked name.
    #[doc(hidden)]
    pub fn is_mark(char: char) -> bool {
        char == Self::END_MARK || Self::COMMAND_MARKS.contains(&char)
    }

    /// Returns the name of `command`.
    pub fn command(self, command: CommandId) -> String {
        let mark = Self::COMMAND_MARKS[command.index() % Self::COMMAND_MARKS.len()];
        let mut name = String::new();
        name.extend(self.colors_command_names.then_some(mark));
        name += command.name().as_str();
        name.extend(self.colors_command_names.then_some(Self::END_MARK));
        name
    }

    /// Returns `pvalue` as text, such as `⟨0.1, 1, A⟩`.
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
        self.message_with_max_pvalues(message, max_pvalues)
    }

    /// Like [`Self::message`], but lists up to `max_pvalues` pvalues. If the message has more, only
    /// their number is written.
    #[doc(hidden)]
    pub fn message_with_max_pvalues(self, message: &Message, max_pvalues: usize) -> String {
        let kind = message.kind();
        let mut arguments = self.arguments(message, max_pvalues);
        match (self.detail, message) {
            (Detail::Exact, _) => arguments.extend(exact_only_arguments(message)),
            (Detail::Minimal, Message::P2a { pvalue }) => {
                return format!("{kind}{}", self.pvalue(*pvalue));
            }
            // Without the ellipsis, `p1b(0.1)` would suggest that the acceptor reports no votes.
            (Detail::Minimal, Message::P1b { accepted, .. }) if !accepted.is_empty() => {
                arguments.push("…".to_owned());
            }
            (Detail::Full | Detail::Compact | Detail::Minimal, _) => {}
        }
        format!("{kind}({})", self.join(&arguments))
    }

    /// Like [`Self::message`], but shortens each pvalue of a `p1b` to its command: `p1b(0.1,…A)`.
    /// Three or more pvalues are only counted.
    pub(crate) fn message_with_short_pvalues(self, message: &Message) -> String {
        match message {
            Message::P1b { accepted, gc_slot, .. } if (1..=2).contains(&accepted.len()) => {
                let shorten = |pvalue: &PValue| format!("…{}", self.command(pvalue.command));
                let mut arguments =
                    vec![self.ballot_text(message), accepted.iter().map(shorten).collect()];
                arguments.extend((*gc_slot > Slot(0)).then(|| format!("gc {gc_slot}")));
                format!("{}({})", message.kind(), self.join(&arguments))
            }
            _ => self.message_with_max_pvalues(message, 0),
        }
    }

    /// Writes `message` and the similar messages for `other_slots` as a single *bundle*, such as
    /// `p2a(0.1) slots 1–3, 5`, or `p2a(0.1,1–3,5)` with [`Detail::Minimal`].
    pub(crate) fn bundle(self, message: &Message, other_slots: &[Slot]) -> String {
        let mut slots = other_slots.to_vec();
        slots.extend(message.slot());
        slots.sort_unstable();
        let format_range = |consecutive: &[Slot]| match consecutive {
            [first, .., last] => format!("{first}–{last}"),
            _ => consecutive[0].to_string(),
        };
        let ranges: Vec<_> =
            slots.chunk_by(|slot, next| slot.next() == *next).map(format_range).collect();
        let (kind, slots) = (message.kind(), self.join(&ranges));
        let ballot = message.request_ballot().map(|_| self.ballot_text(message));
        match (ballot, self.detail == Detail::Minimal) {
            (Some(ballot), false) => format!("{kind}({ballot}) slots {slots}"),
            (Some(ballot), true) => format!("{kind}({ballot},{slots})"),
            (None, false) => format!("{kind} slots {slots}"),
            (None, true) => format!("{kind}({slots})"),
        }
    }

    /// Returns `op` as text, such as `put k1 v1` or `put price “1.1”`.
    pub fn op(self, op: &Op) -> String {
        match op {
            Op::Put { key, value } => {
                format!("put {} {}", self.key_or_value(key), self.key_or_value(value))
            }
            Op::Append { key, value } => {
                format!("append {} {}", self.key_or_value(key), self.key_or_value(value))
            }
            Op::Buy { key, value } => {
                format!("buy {} {}", self.key_or_value(key), self.key_or_value(value))
            }
            Op::Get { key } => format!("get {}", self.key_or_value(key)),
            Op::Noop | Op::Reconfigure(_) => op.to_string(),
        }
    }

    /// Returns the result of a command: `v1`, `“1.1”` or `ok`.
    pub fn result(self, result: &OpResult) -> String {
        match result {
            OpResult::Value(value) => self.key_or_value(value),
            OpResult::Absent
            | OpResult::Done
            | OpResult::Ticket
            | OpResult::SoldOut
            | OpResult::TooLong => result.to_string(),
        }
    }

    /// Returns a key or a value. On screen it is quoted if it has a capital or a period, because it
    /// could then pass for a ballot, a process or a command.
    pub(super) fn key_or_value(self, text: &str) -> String {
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
            Detail::Exact => ["(", &components, ")"].concat(),
            Detail::Full | Detail::Compact | Detail::Minimal => ["⟨", &components, "⟩"].concat(),
        }
    }

    pub(super) fn join(self, items: &[String]) -> String {
        match self.detail {
            Detail::Exact | Detail::Full => items.join(", "),
            Detail::Compact | Detail::Minimal => items.join(","),
        }
    }

    fn ballot_text(self, message: &Message) -> String {
        match message.ballot() {
            // Elsewhere we write ⊥ as `0`, but on screen `p2b(0, 1)` would look like ballot 0.1.
            None if self.detail != Detail::Exact => "none".to_owned(),
            ballot => BallotNum(ballot).to_string(),
        }
    }

    fn arguments(self, message: &Message, max_pvalues: usize) -> Vec<String> {
        let ballot = || self.ballot_text(message);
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
            Message::P1b { accepted, gc_slot, .. } if *gc_slot > Slot(0) => {
                vec![ballot(), self.pvalue_list(accepted, max_pvalues), format!("gc {gc_slot}")]
            }
            Message::P1b { accepted: pvalues, .. } | Message::Adopted { pvalues, .. } => {
                vec![ballot(), self.pvalue_list(pvalues, max_pvalues)]
            }
            Message::P2a { pvalue } => match self.detail {
                Detail::Exact => self.pvalue_components(*pvalue).into(),
                Detail::Full | Detail::Compact | Detail::Minimal => vec![self.pvalue(*pvalue)],
            },
            Message::P2b { request: pvalue, .. } => vec![ballot(), pvalue.slot.to_string()],
        }
    }

    fn pvalue_components(self, pvalue: PValue) -> [String; 3] {
        [pvalue.ballot.to_string(), pvalue.slot.to_string(), self.command(pvalue.command)]
    }

    fn pvalue_list(self, pvalues: &SharedSet<PValue>, max_listed: usize) -> String {
        if pvalues.len() > max_listed {
            return format_count(pvalues.len(), "pvalue", "pvalues");
        }
        let pvalues: Vec<String> = pvalues.iter().map(|pvalue| self.pvalue(*pvalue)).collect();
        format!("[{}]", self.join(&pvalues))
    }
}

/// Returns the arguments that appear only with [`Detail::Exact`]. These are the request's ballot in
/// a rejection, and any configuration other than the initial one.
fn exact_only_arguments(message: &Message) -> Vec<String> {
    let mut arguments = Vec::new();
    if let Some(requested) = message.request_ballot()
        && Some(requested) != message.ballot()
    {
        arguments.push(format!("to {requested}"));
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

/// Parses and displays a `ballot_num`. `None` is the paper's ⊥, written `0`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct BallotNum(pub Option<Ballot>);

impl FromStr for BallotNum {
    type Err = ParseNameError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        if text == "0" { Ok(Self(None)) } else { text.parse().map(Some).map(Self) }
    }
}

impl fmt::Display for BallotNum {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            Some(ballot) => ballot.fmt(f),
            None => f.write_str("0"),
        }
    }
}
