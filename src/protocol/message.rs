//! What processes say to each other (paper, sections 2 and 3).

use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;
use std::sync::Arc;

use serde::{Deserialize, Serialize};

use super::config_value::choice;
use super::{Ballot, CommandId, Field, FieldValue, OpResult, PValue, Slot};

/// A message. Scouts and commanders are part of their leader's process and have no address of their own, so what
/// answers one carries which: `p1b` the scout's ballot, `p2b` the commander's pvalue (the field `to`).
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[allow(missing_docs)]
pub enum Message {
    /// Client to replica: please perform this.
    Request { command: CommandId },
    /// Replica to client: performed, and this came out.
    Response {
        command: CommandId,
        result: OpResult,
    },
    /// Replica to leader: "Op`slot` should be `command`".
    Propose { slot: Slot, command: CommandId },
    /// Commander to replica: "Op`slot` is `command`".
    Decision { slot: Slot, command: CommandId },
    /// Replica to replica: tell me the decision of this slot if you know it.
    Learn { slot: Slot },
    /// Leader to the leader that preempted it with this ballot: are you still there?
    Ping { ballot: Ballot },
    /// The answer to a ping.
    Pong { ballot: Ballot },
    /// Scout to acceptor: prepare.
    P1a { ballot: Ballot },
    /// Acceptor to scout: the promise, or the higher ballot that forbids it; and all that was accepted.
    P1b {
        ballot_num: Option<Ballot>,
        accepted: Arc<BTreeSet<PValue>>,
        to: Ballot,
    },
    /// Commander to acceptor: accept this.
    P2a { pvalue: PValue },
    /// Acceptor to commander: its `ballot_num`; equal to the commander's, it is a vote.
    P2b {
        ballot_num: Option<Ballot>,
        to: PValue,
    },
    /// Scout to its own leader: elected, and this is what a majority had accepted.
    Adopted {
        ballot: Ballot,
        pvalues: Arc<BTreeSet<PValue>>,
    },
    /// Scout or commander to its own leader: there is a higher ballot (`None` only with `lower_p2b: exit`).
    Preempted { ballot: Option<Ballot> },
}

choice! {
    /// The kinds of messages, by the paper's names.
    MessageKind {
        /// A client asks a replica to perform a command: `request(A)`.
        Request = "request",
        /// A replica answers a client: `response(A, v1)`.
        Response = "response",
        /// A replica asks a leader to give a slot to a command: `propose(1, A)`.
        Propose = "propose",
        /// A leader, or another replica, tells a replica which command a slot has: `decision(1, A)`.
        Decision = "decision",
        /// A replica asks another one which command a slot has: `learn(1)`.
        Learn = "learn",
        /// A leader asks the one that preempted it whether it is still there: `ping(0.1)`.
        Ping = "ping",
        /// The other leader answers: `pong(0.1)`.
        Pong = "pong",
        /// A leader asks an acceptor for a promise: `p1a(0.0)`.
        P1a = "p1a",
        /// The acceptor answers with its ballot and all that it has accepted: `p1b(0.0, [(0.0, 1, A)])`. If that is the ballot
        /// that it was asked with, it has promised. Otherwise it refuses: `p1b(0.1, [], to 0.0)`.
        P1b = "p1b",
        /// A leader asks an acceptor to accept a command for a slot: `p2a(0.0, 1, A)`.
        P2a = "p2a",
        /// The acceptor answers with its ballot: `p2b(0.0, 1)`. If that is the ballot that it was asked with, it has accepted.
        /// Otherwise it refuses: `p2b(0.1, 1, to 0.0)`.
        P2b = "p2b",
        /// A scout tells its leader that a majority has promised: `adopted(0.0, [(0.0, 1, A)])`. In flight only with the rule
        /// `local stepped`.
        Adopted = "adopted",
        /// A scout or a commander tells its leader of a higher ballot: `preempted(0.1)`. In flight only with the rule
        /// `local stepped`.
        Preempted = "preempted",
    }
}

impl FromStr for MessageKind {
    /// What was expected.
    type Err = String;

    fn from_str(name: &str) -> Result<Self, String> {
        let found = Self::ALL.iter().find(|kind| kind.name() == name);
        let names = || {
            Self::ALL
                .iter()
                .map(|kind| kind.name())
                .collect::<Vec<_>>()
                .join(", ")
        };
        found.copied().ok_or_else(|| format!("one of {}", names()))
    }
}

impl Message {
    /// Which kind of message it is.
    pub const fn kind(&self) -> MessageKind {
        match self {
            Self::Request { .. } => MessageKind::Request,
            Self::Response { .. } => MessageKind::Response,
            Self::Propose { .. } => MessageKind::Propose,
            Self::Decision { .. } => MessageKind::Decision,
            Self::Learn { .. } => MessageKind::Learn,
            Self::Ping { .. } => MessageKind::Ping,
            Self::Pong { .. } => MessageKind::Pong,
            Self::P1a { .. } => MessageKind::P1a,
            Self::P1b { .. } => MessageKind::P1b,
            Self::P2a { .. } => MessageKind::P2a,
            Self::P2b { .. } => MessageKind::P2b,
            Self::Adopted { .. } => MessageKind::Adopted,
            Self::Preempted { .. } => MessageKind::Preempted,
        }
    }

    /// What it carries, in the order in which it is written. `to` is left out where it goes without saying.
    pub fn fields(&self) -> Vec<Field> {
        let answered = |to: Ballot, ballot_num: Option<Ballot>| {
            (Some(to) != ballot_num).then(|| ("to", to.into()))
        };
        match self {
            Self::Request { command } => vec![("command", (*command).into())],
            Self::Response { command, result } => {
                vec![
                    ("command", (*command).into()),
                    ("result", FieldValue::Text(result.to_string())),
                ]
            }
            Self::Propose { slot, command } | Self::Decision { slot, command } => {
                vec![("slot", (*slot).into()), ("command", (*command).into())]
            }
            Self::Learn { slot } => vec![("slot", (*slot).into())],
            Self::Ping { ballot } | Self::Pong { ballot } | Self::P1a { ballot } => {
                vec![("ballot", (*ballot).into())]
            }
            Self::P1b {
                ballot_num,
                accepted,
                to,
            } => {
                let parts = [
                    ("ballot_num", (*ballot_num).into()),
                    ("accepted", FieldValue::list(accepted.iter())),
                ];
                parts
                    .into_iter()
                    .chain(answered(*to, *ballot_num))
                    .collect()
            }
            Self::P2a {
                pvalue:
                    PValue {
                        ballot,
                        slot,
                        command,
                    },
            } => {
                vec![
                    ("ballot", (*ballot).into()),
                    ("slot", (*slot).into()),
                    ("command", (*command).into()),
                ]
            }
            Self::P2b { ballot_num, to } => {
                let parts = [
                    ("ballot_num", (*ballot_num).into()),
                    ("slot", to.slot.into()),
                ];
                parts
                    .into_iter()
                    .chain(answered(to.ballot, *ballot_num))
                    .collect()
            }
            Self::Adopted { ballot, pvalues } => {
                vec![
                    ("ballot", (*ballot).into()),
                    ("pvalues", FieldValue::list(pvalues.iter())),
                ]
            }
            Self::Preempted { ballot } => vec![("ballot", (*ballot).into())],
        }
    }

    /// The command that it speaks of.
    pub const fn command(&self) -> Option<CommandId> {
        match self {
            Self::Request { command }
            | Self::Response { command, .. }
            | Self::Propose { command, .. }
            | Self::Decision { command, .. } => Some(*command),
            Self::P2a { pvalue } | Self::P2b { to: pvalue, .. } => Some(pvalue.command),
            _ => None,
        }
    }

    /// The slot that it speaks of.
    pub const fn slot(&self) -> Option<Slot> {
        match self {
            Self::Propose { slot, .. } | Self::Decision { slot, .. } | Self::Learn { slot } => {
                Some(*slot)
            }
            Self::P2a { pvalue } | Self::P2b { to: pvalue, .. } => Some(pvalue.slot),
            _ => None,
        }
    }

    /// The ballot that it carries; an acceptor's answer carries its `ballot_num`.
    pub const fn ballot(&self) -> Option<Ballot> {
        match self {
            Self::P1a { ballot }
            | Self::Ping { ballot }
            | Self::Pong { ballot }
            | Self::Adopted { ballot, .. } => Some(*ballot),
            Self::P2a { pvalue } => Some(pvalue.ballot),
            Self::P1b { ballot_num, .. } | Self::P2b { ballot_num, .. } => *ballot_num,
            Self::Preempted { ballot } => *ballot,
            _ => None,
        }
    }

    /// The ballot of the attempt that it belongs to: an answer belongs to the one that it answers, whatever it carries.
    pub const fn request_ballot(&self) -> Option<Ballot> {
        match self {
            Self::P1b { to, .. } => Some(*to),
            Self::P2b { to, .. } => Some(to.ballot),
            Self::Preempted { .. } => None,
            _ => self.ballot(),
        }
    }

    /// Whether its sender can send it again, in most cases because it waits for an answer.
    pub const fn is_retransmittable(&self) -> bool {
        matches!(
            self,
            Self::Request { .. }
                | Self::Propose { .. }
                | Self::Learn { .. }
                | Self::Ping { .. }
                | Self::P1a { .. }
                | Self::P2a { .. }
        )
    }

    /// Whether it goes from a scout or commander to its own leader, inside one machine: never lost, never duplicated.
    pub const fn is_local(&self) -> bool {
        matches!(self, Self::Adopted { .. } | Self::Preempted { .. })
    }
}

impl fmt::Display for Message {
    /// `p1b(0.1, [(0.0, 1, A)], to 0.0)`, and with `{:#}` with the slides' brackets.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}(", self.kind().name())?;
        for (nth, (name, value)) in self.fields().into_iter().enumerate() {
            let name = if name == "to" {
                format!("{name} ")
            } else {
                String::new()
            };
            write!(f, "{}{name}", if nth > 0 { ", " } else { "" })?;
            value.fmt(f)?;
        }
        f.write_str(")")
    }
}

/// The words of a message, and the brackets of its lists. It makes no difference what else stands between them.
pub(crate) fn message_tokens(text: &str) -> impl Iterator<Item = &str> {
    let words = text
        .split([' ', ',', '(', ')', '⟨', '⟩'])
        .flat_map(|word| word.split_inclusive(['[', ']']));
    words.filter(|word| !word.is_empty())
}
