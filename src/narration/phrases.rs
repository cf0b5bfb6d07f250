//! Noun phrases and lists that sentences are built from.

use std::collections::BTreeSet;

use unicode_width::UnicodeWidthStr;

use crate::protocol::{
    Ballot, CommandId, LeaderId, Message, PValue, Phase, ProcessId, ProtocolContext, Slot,
};
use crate::sim::format::format_count;
use crate::sim::{Machine, World};

use super::notation::{LabelLength, message_in_notation, pvalue_label};
use super::view_options::{ViewOptions, Wording};
use super::visibility::HideableConcept;

/// Width that the narration of a step aims to fit, in columns.
pub const NARRATION_WIDTH: usize = 72;

/// Lists longer than this are counted instead of spelled out.
pub(super) const MAX_LISTED: usize = 3;

/// Joins `items` as in `A0, A1 and A2`. Returns an empty string if there are none.
pub fn join_with_and<T: ToString>(items: impl IntoIterator<Item = T>) -> String {
    join_with_conjunction("and", items)
}

/// Joins `items` as in `A, B or C`. Returns an empty string if there are none.
pub fn join_with_or<T: ToString>(items: impl IntoIterator<Item = T>) -> String {
    join_with_conjunction("or", items)
}

fn join_with_conjunction<T: ToString>(
    conjunction: &str,
    items: impl IntoIterator<Item = T>,
) -> String {
    let items: Vec<String> = items.into_iter().map(|item| item.to_string()).collect();
    match items.as_slice() {
        [] => String::new(),
        [only] => only.clone(),
        [first @ .., last] => format!("{} {conjunction} {last}", first.join(", ")),
    }
}

/// Returns the first of `candidates` that fits in `width` columns, or else the last.
pub fn first_that_fits(width: usize, candidates: impl IntoIterator<Item = String>) -> String {
    let mut text = String::new();
    for candidate in candidates {
        text = candidate;
        if text.width() <= width {
            break;
        }
    }
    text
}

/// Returns `majority`, or `quorum` if `phase` is configured to need another number of acceptors.
pub fn quorum_noun(context: &ProtocolContext, phase: Phase) -> &'static str {
    if context.quorum_size(phase) == usize::from(context.cluster.acceptors) / 2 + 1 {
        "majority"
    } else {
        "quorum"
    }
}

/// Returns `A0 is` or `L0 and A0 are`.
pub(super) fn machines_with_is_or_are(machines: &BTreeSet<Machine>) -> String {
    let verb = if machines.len() == 1 { "is" } else { "are" };
    format!("{} {verb}", join_with_and(machines))
}

/// Returns `count`, as a word if it is small.
pub(super) fn spell_number(count: usize) -> String {
    match ["no", "one", "two", "three", "four", "five"].get(count) {
        Some(word) => (*word).to_owned(),
        None => count.to_string(),
    }
}

/// Returns `one promise` or `two promises`.
pub(super) fn spell_count_with_noun(count: usize, noun: &str) -> String {
    let plural = if count == 1 { "" } else { "s" };
    format!("{} {noun}{plural}", spell_number(count))
}

/// Returns `1 more vote` or `2 more votes`.
pub(super) fn format_n_more(count: usize, noun: &str) -> String {
    format_count(count, &format!("more {noun}"), &format!("more {noun}s"))
}

/// Returns the leaders that `leader` pings and waits for: `L1`, `L1 and L2` or `the other leaders`.
pub(super) fn monitored_leader_names(world: &World, leader: LeaderId) -> String {
    let ballots = match world.leader(leader) {
        Some(process) => process.state.monitored_ballots(world.context()),
        None => Vec::new(),
    };
    if ballots.is_empty() || ballots.len() > MAX_LISTED {
        return "the other leaders".to_owned();
    }
    join_with_and(ballots.iter().map(|ballot| ballot.leader))
}

/// Formats commands, slots and ballots for a view.
#[derive(Clone, Copy)]
pub(super) struct PhraseFormatter<'a> {
    pub(super) view: &'a ViewOptions,
    pub(super) first_slot: Slot,
}

impl<'a> PhraseFormatter<'a> {
    pub(super) fn new(view: &'a ViewOptions, world: &World) -> Self {
        let first_slot = world.context().options.first_slot;
        Self { view, first_slot }
    }

    /// Returns the notation or the plain-English text, depending on the view.
    pub(super) fn notation_or_words<T>(self, notation: T, words: T) -> T {
        match self.view.effective_wording() {
            Wording::Notation => notation,
            Wording::Words => words,
        }
    }

    pub(super) fn shows_ballots(self) -> bool {
        self.view.shows_concept(HideableConcept::Ballots)
    }

    pub(super) fn command_name(self, command: CommandId) -> String {
        self.view.command_name(command)
    }

    /// Returns `true` if `command` is a character in the story.
    pub(super) fn is_command_story_character(self, command: CommandId) -> bool {
        self.view.framing.is_story() && usize::from(command.0) < self.view.command_labels.len()
    }

    pub(super) fn pvalue_notation(self, pvalue: PValue) -> String {
        pvalue_label(self.view, pvalue, LabelLength::Full)
    }

    pub(super) fn message_notation(self, message: &Message) -> String {
        message_in_notation(self.view, message, LabelLength::Full)
    }

    /// Returns `Bob for slot 2`. The story starts out with one slot, so it leaves that one unnamed.
    pub(super) fn proposal_phrase(self, slot: Slot, command: CommandId) -> String {
        let command = self.command_name(command);
        format!("{command}{}", self.for_slot_suffix(slot))
    }

    /// Returns ` for slot 2`, or nothing for the story's first slot.
    pub(super) fn for_slot_suffix(self, slot: Slot) -> String {
        let is_story = self.view.framing.is_story() && self.view.is_plain_english();
        if is_story && slot == self.first_slot {
            return String::new();
        }
        format!(" for slot {slot}")
    }

    /// Returns `Bob for slot 2`, `Ann and Bob for slots 1 and 2` or `12 commands`.
    pub(super) fn proposal_list(self, proposals: &[(Slot, CommandId)]) -> String {
        let commands = self.command_list(proposals.iter().map(|(_, command)| *command));
        match proposals {
            [(slot, command)] => self.proposal_phrase(*slot, *command),
            _ if proposals.len() > MAX_LISTED => commands,
            _ => {
                let slots = join_with_and(proposals.iter().map(|(slot, _)| slot));
                format!("{commands} for slots {slots}")
            }
        }
    }

    /// Returns `A`, `A, B and C` or `12 commands`.
    pub(super) fn command_list(self, commands: impl ExactSizeIterator<Item = CommandId>) -> String {
        if commands.len() > MAX_LISTED {
            return format_count(commands.len(), "command", "commands");
        }
        join_with_and(commands.map(|command| self.command_name(command)))
    }

    /// Returns ` in ballot 0.1`, or nothing if ballots are hidden.
    pub(super) fn in_ballot_suffix(self, ballot: Ballot) -> String {
        if !self.shows_ballots() {
            return String::new();
        }
        format!(" in ballot {ballot}")
    }

    /// Returns ` with ballot 0.1`, or nothing if ballots are hidden.
    pub(super) fn with_ballot_phrase(self, ballot: Ballot) -> String {
        if !self.shows_ballots() {
            return String::new();
        }
        format!(" with ballot {ballot}")
    }

    /// Returns the visible `processes` by name, or `group` if there are none or too many.
    pub(super) fn process_list<P: Into<ProcessId>>(
        self,
        processes: impl IntoIterator<Item = P>,
        group: &str,
    ) -> String {
        let mut processes: Vec<ProcessId> = processes.into_iter().map(Into::into).collect();
        processes.retain(|process| self.view.shows_process(*process));
        if processes.is_empty() || processes.len() > MAX_LISTED {
            return group.to_owned();
        }
        join_with_and(processes)
    }

    /// Returns the promise that makes an acceptor reject `rejected`: `has promised ballot 0.1`, or
    /// `has promised to follow L1` if ballots are hidden.
    pub(super) fn has_promised_clause(self, promised: Ballot, rejected: Ballot) -> String {
        if self.shows_ballots() {
            format!("has promised ballot {promised}")
        } else if promised.leader == rejected.leader {
            "has made a promise in a later election".to_owned()
        } else {
            format!("has promised to follow {}", promised.leader)
        }
    }
}

/// The pvalues of a `p1b`, reduced to what a sentence can hold.
pub(super) enum ReportedVotesSummary {
    None,
    /// All pvalues, in order of slot and then ballot.
    Few(Vec<PValue>),
    Many(usize),
}

impl ReportedVotesSummary {
    pub(super) fn new<'a>(pvalues: impl ExactSizeIterator<Item = &'a PValue>) -> Self {
        match pvalues.len() {
            0 => Self::None,
            1..=MAX_LISTED => Self::Few(pvalues.copied().collect()),
            count => Self::Many(count),
        }
    }

    /// Returns the pvalues in `message`, which are none unless it is a `p1b`.
    pub(super) fn from_p1b(message: &Message) -> Self {
        match message {
            Message::P1b { accepted, .. } => Self::new(accepted.iter()),
            _ => Self::None,
        }
    }

    pub(super) fn count(&self) -> usize {
        match self {
            Self::None => 0,
            Self::Few(pvalues) => pvalues.len(),
            Self::Many(count) => *count,
        }
    }

    /// Returns `⟨0.0, 1, A⟩` or `12 pvalues`.
    pub(super) fn format_notation(&self, phrases: PhraseFormatter<'_>) -> Option<String> {
        match self {
            Self::None => None,
            Self::Few(pvalues) if pvalues.len() <= 2 => Some(join_with_and(
                pvalues
                    .iter()
                    .map(|pvalue| phrases.pvalue_notation(*pvalue)),
            )),
            _ => Some(format_count(self.count(), "pvalue", "pvalues")),
        }
    }

    /// Returns `a vote for Ann`, `votes for Ann and Bob` or `12 votes`.
    pub(super) fn format_plain_english(&self, phrases: PhraseFormatter<'_>) -> Option<String> {
        match self {
            Self::None => None,
            Self::Many(count) => Some(format_count(count, "vote", "votes")),
            Self::Few(_) => {
                let latest = self.highest_pvalue_per_slot();
                let votes = if latest.len() == 1 { "a vote" } else { "votes" };
                let commands = phrases.command_list(latest.iter().map(|pvalue| pvalue.command));
                Some(format!("{votes} for {commands}"))
            }
        }
    }

    /// Returns the listed pvalue with the highest ballot in each slot (the paper's `pmax`).
    pub(super) fn highest_pvalue_per_slot(&self) -> Vec<PValue> {
        let Self::Few(pvalues) = self else {
            return Vec::new();
        };
        let slots = pvalues.chunk_by(|left, right| left.slot == right.slot);
        slots.filter_map(<[PValue]>::last).copied().collect()
    }
}
