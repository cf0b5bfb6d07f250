//! The words and the signs of the screens, explained.

use ratatui::text::{Line, Span};

use crate::protocol::MessageKind;

use super::style::BOLD;

/// The words of the screens, in the order in which they matter.
const TERMS: [(&str, &str); 19] = [
    (
        "slot",
        "a numbered line of the list. Everybody must have the same there.",
    ),
    (
        "log",
        "the commands that a replica has performed, in order.",
    ),
    ("decisions", "what a replica knows to be decided, by slot."),
    ("slot_in", "the slot for which a replica asks next."),
    (
        "slot_out",
        "the slot that a replica performs next: it needs the decision of this one first.",
    ),
    ("proposals", "what a replica or a leader wants in a slot."),
    (
        "leader",
        "asks the acceptors for a command in each slot. L0, L1 …",
    ),
    (
        "acceptor",
        "promises, and accepts what leaders ask for. A0, A1 …",
    ),
    ("replica", "keeps the log and answers the clients. R0, R1 …"),
    (
        "ballot",
        "the number of an election; acceptors obey the higher one. 0.1 is L1's first, 1.1 a later one.",
    ),
    (
        "ballot_num",
        "the highest ballot that an acceptor has promised, or that a leader uses.",
    ),
    ("accepted", "what an acceptor accepted."),
    (
        "active",
        "whether a leader leads: a majority has promised, and no refusal or restart has stopped it since.",
    ),
    (
        "election",
        "a leader asks all acceptors to promise its ballot.",
    ),
    (
        "promise",
        "to accept only in this ballot, until a higher one is promised.",
    ),
    (
        "chosen",
        "enough acceptors, usually a majority, accepted the same command in the same ballot.",
    ),
    ("preempted", "stopped by a higher ballot."),
    (
        "accepted by",
        "what leaders asked for, and which acceptors have accepted it.",
    ),
    (
        "timer",
        "it fires when no answer has come for a while: the process asks again.",
    ),
];

/// The words that are on a screen, and its signs.
pub(super) fn glossary_lines(screen: &str) -> Vec<Line<'static>> {
    let kinds = MessageKind::ALL.iter();
    let messages = kinds.map(|kind| (kind.name(), kind.help()));
    let mut lines = vec![
        Line::default(),
        Line::styled("The words of this screen", BOLD),
    ];
    for (word, about) in TERMS.into_iter().chain(messages) {
        if screen.contains(word) {
            let word = Span::styled(format!("{word:<12}"), BOLD);
            lines.push(Line::from_iter([word, Span::raw(about.replace('`', ""))]));
        }
    }
    if lines.len() == 2 {
        return Vec::new();
    }
    lines.push(Line::default());
    lines.push(Line::styled("Its signs", BOLD));
    lines.extend(LEGEND.map(Line::from));
    lines
}

const LEGEND: [&str; 4] = [
    "Thick lines: who did something in the last step. Coloured lines: whose accepts chose this command. Red ones: whose accepts chose two.",
    "A message waits at its receiver. Its digit delivers it. A line leads from the sender to the next one, and to all others that it tells the same. While you play, what has come too late to change anything isn't shown. +2: so many have no room here.",
    "Each leader has a colour, and so have its ballots: 0.1 is one of L1.",
    "A name on a colour is a command. B → A: A has taken the place of B. A red line: this must never happen in Paxos.",
];
