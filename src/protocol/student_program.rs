//! Somebody's own acceptor or leader in the place of the paper's.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::hash::{Hash, Hasher};
use std::panic::RefUnwindSafe;
use std::sync::Arc;

use super::{Acceptor, CommandId, Effects, HandlerBranch, Message, PValue, ProcessId, Slot};

/// A program that plays a role. Asked the same, it always answers the same; once it has failed, it answers nothing.
pub trait Program: Send + Sync + RefUnwindSafe {
    /// Whether it says what leaders ask for, and doesn't play the acceptors.
    fn leads(&self) -> bool;

    /// What an acceptor does with this message.
    fn handle(&self, acceptor: &Acceptor, message: &Message) -> Option<Turn>;

    /// What an elected leader asks for in a slot in which it wants this command, and these were accepted.
    fn choose(&self, wanted: Option<CommandId>, accepted: &[PValue]) -> Option<Choice>;

    /// How it failed.
    fn fault(&self) -> Option<String>;
}

/// What an acceptor did with a message.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Turn {
    /// The acceptor after it.
    pub acceptor: Acceptor,
    /// What it answers, if it does.
    pub answer: Option<Message>,
    /// What the program printed.
    pub printed: String,
}

/// What a leader asks for.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Choice {
    /// This command.
    pub command: CommandId,
    /// What the program printed.
    pub printed: String,
}

/// Such a program. It's equal only to itself.
#[derive(Clone)]
pub struct StudentProgram(pub Arc<dyn Program>);

impl PartialEq for StudentProgram {
    fn eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }
}

impl Eq for StudentProgram {}

impl Hash for StudentProgram {
    fn hash<H: Hasher>(&self, _: &mut H) {}
}

impl fmt::Debug for StudentProgram {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Own")
    }
}

impl StudentProgram {
    /// An acceptor handles a message. It has promised or accepted if it says so.
    pub(super) fn handle(
        &self,
        acceptor: &mut Acceptor,
        from: ProcessId,
        message: &Message,
        effects: &mut Effects,
    ) {
        let before = acceptor.ballot_num;
        let Some(turn) = self.0.handle(acceptor, message) else {
            return;
        };
        let ballot_num = turn.acceptor.ballot_num;
        let answer = turn.answer;
        let says = answer.as_ref().and_then(Message::ballot);
        match *message {
            Message::P1a { ballot } if says == Some(ballot) => {
                effects.record_branch(HandlerBranch::P1aAdopt { ballot, before });
            }
            Message::P1a { ballot } => {
                effects.record_branch(HandlerBranch::P1aReject { ballot, ballot_num })
            }
            Message::P2a { pvalue } if says == Some(pvalue.ballot) => {
                effects.record_branch(HandlerBranch::P2aAccept { pvalue, before });
            }
            Message::P2a { pvalue } => {
                effects.record_branch(HandlerBranch::P2aReject { pvalue, ballot_num })
            }
            _ => {}
        }
        *acceptor = turn.acceptor;
        effects.sent.extend(answer.map(|answer| (from, answer)));
    }

    /// What was accepted, as an elected leader is to see it: of each slot only what it asks for.
    pub(super) fn chosen(
        &self,
        wanted: &BTreeMap<Slot, CommandId>,
        accepted: &BTreeSet<PValue>,
    ) -> BTreeSet<PValue> {
        let mut slots: BTreeMap<Slot, Vec<PValue>> = BTreeMap::new();
        for pvalue in accepted {
            slots.entry(pvalue.slot).or_default().push(*pvalue);
        }
        let mut chosen = BTreeSet::new();
        for (slot, accepted) in slots {
            let highest = accepted[accepted.len() - 1];
            if let Some((_, choice)) = self.choice(wanted.get(&slot).copied(), accepted) {
                let command = choice.command;
                chosen.insert(PValue { command, ..highest });
            }
        }
        chosen
    }

    /// What a leader asks for, and in which order it had heard what was accepted. Reports arrive in any order: if the program
    /// doesn't take the command with the highest ballot in all of them, this is an order in which it doesn't.
    pub fn choice(
        &self,
        wanted: Option<CommandId>,
        mut accepted: Vec<PValue>,
    ) -> Option<(Vec<PValue>, Choice)> {
        accepted.sort_unstable();
        let highest = accepted.last()?.command;
        for _ in 0..2 {
            accepted.reverse();
            for _ in 0..accepted.len() {
                accepted.rotate_left(1);
                let choice = self.0.choose(wanted, &accepted)?;
                if choice.command != highest {
                    return Some((accepted, choice));
                }
            }
        }
        let choice = self.0.choose(wanted, &accepted)?;
        Some((accepted, choice))
    }
}
