//! The parts that sentences are made of: names, numbers, lists, and verbs in the right tense.

use crate::narration::{Concept, ViewOptions};
use crate::protocol::{Ballot, CommandId, LeaderId, PValue, ProcessId, SharedSet, Slot, pmax};
use crate::sim::World;

/// Whether something happened or would happen.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) enum Tense {
    Past,
    Present,
}

/// Puts the verbs that are marked with `~` into this tense: `L1 ~ask A0` becomes `L1 asked A0` or
/// `L1 asks A0`. Names such as `srv~a` stay as they are.
pub(super) fn in_tense(tense: Tense, text: &str) -> String {
    let mut words = Vec::new();
    for word in text.split(' ') {
        let Some(marked) = word.strip_prefix('~') else {
            words.push(word.to_owned());
            continue;
        };
        let verb = marked.trim_end_matches(|char: char| !char.is_ascii_lowercase());
        let punctuation = &marked[verb.len()..];
        words.push(conjugated(tense, verb) + punctuation);
    }
    words.join(" ")
}

fn conjugated(tense: Tense, verb: &str) -> String {
    match (tense, verb) {
        (Tense::Past, "come") => "came".to_owned(),
        (Tense::Past, "give") => "gave".to_owned(),
        (Tense::Past, "forget") => "forgot".to_owned(),
        (Tense::Past, "have") => "had".to_owned(),
        (Tense::Past, "hear") => "heard".to_owned(),
        (Tense::Past, "sell") => "sold".to_owned(),
        (Tense::Past, "stop") => "stopped".to_owned(),
        (Tense::Past, "take") => "took".to_owned(),
        (Tense::Past, "tell") => "told".to_owned(),
        (Tense::Past, _) if verb.ends_with('e') => format!("{verb}d"),
        (Tense::Past, _) => format!("{verb}ed"),
        (Tense::Present, "have") => "has".to_owned(),
        (Tense::Present, _) => format!("{verb}s"),
    }
}

/// `A0, A1 and A2`; empty if there is nothing to list.
pub fn join_with_and<T: ToString>(items: impl IntoIterator<Item = T>) -> String {
    let items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    match items.as_slice() {
        [] => String::new(),
        [only] => only.clone(),
        [first @ .., last] => format!("{} and {last}", first.join(", ")),
    }
}

/// Small numbers as words: `two`, but `4`.
pub(super) fn number(count: usize) -> String {
    match count {
        0 => "no".to_owned(),
        1 => "one".to_owned(),
        2 => "two".to_owned(),
        3 => "three".to_owned(),
        _ => count.to_string(),
    }
}

/// `one promise`, `two promises`.
pub(super) fn counted(count: usize, noun: &str) -> String {
    let plural = if count == 1 { "" } else { "s" };
    format!("{} {noun}{plural}", number(count))
}

/// More slots than this are counted, not listed.
const MOST_SLOTS: usize = 3;

/// How a view names commands, slots and ballots.
#[derive(Clone, Copy)]
pub(super) struct Phrases<'a> {
    pub(super) view: &'a ViewOptions,
    pub(super) first_slot: Slot,
    /// Only then what a process does is what it must do.
    pub(super) has_all_rules: bool,
}

impl<'a> Phrases<'a> {
    pub(super) fn new(view: &'a ViewOptions, world: &World) -> Self {
        let context = world.context();
        Self {
            view,
            first_slot: context.config.first_slot,
            has_all_rules: context.is_correct_paxos(),
        }
    }

    pub(super) fn command(self, command: CommandId) -> String {
        self.view.command_name(command)
    }

    /// ` in slot 2`; nothing for the first slot.
    pub(super) fn in_slot(self, slot: Slot) -> String {
        if slot == self.first_slot {
            String::new()
        } else {
            format!(" in slot {slot}")
        }
    }

    /// ` in 0.1`; nothing if ballots aren't shown.
    pub(super) fn in_ballot(self, ballot: Ballot) -> String {
        if self.view.shows(Concept::Ballots) {
            format!(" in {ballot}")
        } else {
            String::new()
        }
    }

    /// The processes that are shown, as a list.
    pub(super) fn shown<P: Into<ProcessId>>(
        self,
        processes: impl IntoIterator<Item = P>,
    ) -> String {
        let mut processes: Vec<ProcessId> = processes.into_iter().map(Into::into).collect();
        processes.retain(|process| self.view.shows_process(*process));
        join_with_and(processes)
    }

    /// `Ann`, `Bob in slot 2`, `Ann in slot 1 and Bob in slot 2`, `commands in 8 slots`.
    pub(super) fn commands(self, entries: &[(Slot, CommandId)]) -> String {
        match entries {
            [(slot, command)] => self.command(*command) + &self.in_slot(*slot),
            _ if entries.len() > MOST_SLOTS => format!("commands in {} slots", entries.len()),
            _ => self.with_slots(entries),
        }
    }

    /// What counts for a new leader of what an acceptor accepted, in the same words; empty if it
    /// is nothing.
    pub(super) fn accepted(self, pvalues: &SharedSet<PValue>) -> String {
        let mut entries = Vec::new();
        for pvalue in latest(pvalues) {
            entries.push((pvalue.slot, pvalue.command));
        }
        self.commands(&entries)
    }

    /// `Ann in slot 1 and Bob in slot 2`, also for the first slot.
    pub(super) fn with_slots(self, entries: &[(Slot, CommandId)]) -> String {
        let mut commands = Vec::new();
        for (slot, command) in entries {
            commands.push(format!("{} in slot {slot}", self.command(*command)));
        }
        join_with_and(commands)
    }

    /// Why an acceptor refuses this leader: `it has promised 0.1`, or without ballots
    /// `it has promised to obey L1`.
    pub(super) fn has_promised(self, who: &str, ballot: Ballot, refused: LeaderId) -> String {
        if self.view.shows(Concept::Ballots) {
            format!("{who} has promised {ballot}")
        } else if ballot.leader == refused {
            format!("{who} has promised to obey a later election of {refused}")
        } else {
            format!("{who} has promised to obey {}", ballot.leader)
        }
    }
}

/// Of each slot the pvalue that counts for a new leader.
pub(super) fn latest(pvalues: &SharedSet<PValue>) -> Vec<PValue> {
    pmax(pvalues).into_values().collect()
}
