//! Noun phrases and lists that sentences are built from.

use std::collections::BTreeSet;

use itertools::Itertools;

use super::view_options::ViewOptions;
use crate::engine::protocol::{Ballot, CommandId, LeaderId, Message, PValue, ProcessId, Slot};
use crate::engine::sim::{BallotNum, Detail, Machine, World};
use crate::engine::wording::{format_count, join_with_and};

/// The number of columns that the narration of a step should fit in.
pub const NARRATION_WIDTH: usize = 72;

/// Lists longer than this are counted instead of spelled out.
pub(super) const MAX_LISTED: usize = 3;

/// Formats an acceptor's `ballot_num`. The initial value, ⊥, is written `0`, as in the lecture.
pub(super) fn format_ballot_num(ballot: Option<Ballot>) -> String {
    BallotNum(ballot).to_string()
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

/// Returns `slot 1`, `slots 1 and 2` or `slots 1–3 and 5`, or a count such as `7 slots` if the list
/// would be too long.
pub(super) fn slot_list(slots: impl IntoIterator<Item = Slot>) -> String {
    let slots = slots.into_iter().sorted().dedup().collect_vec();
    short_slot_list(&slots).unwrap_or_else(|| format_count(slots.len(), "slot", "slots"))
}

/// Like [`slot_list`], but returns `None` instead of a count. `slots` must be in ascending order.
fn short_slot_list(slots: &[Slot]) -> Option<String> {
    let ranges = slots.chunk_by(|slot, next| slot.next() == *next);
    let items = ranges.flat_map(|range| match range {
        [first, _, .., last] => vec![format!("{first}–{last}")],
        one_or_two => one_or_two.iter().map(Slot::to_string).collect(),
    });
    match (slots, items.collect_vec()) {
        ([only], _) => Some(format!("slot {only}")),
        (_, items) if items.len() > MAX_LISTED => None,
        (_, items) => Some(format!("slots {}", join_with_and(items))),
    }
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

// Phrases that depend on what the view shows.
impl ViewOptions {
    pub(crate) fn pvalue_notation(&self, pvalue: PValue) -> String {
        self.notation(Detail::Full).pvalue(pvalue)
    }

    /// Compares two votes in the same slot, as in `B (0.1) beats A (0.0)`.
    pub(crate) fn vote_comparison(&self, winner: PValue, loser: PValue) -> String {
        let vote = |vote: PValue| format!("{} ({})", self.command_name(vote.command), vote.ballot);
        format!("{} beats {}", vote(winner), vote(loser))
    }

    pub(super) fn message_notation(&self, message: &Message) -> String {
        self.notation(Detail::Full).message(message)
    }

    /// Lists what a `p1b` reports, as in `⟨0.0, 2, B⟩ and gc_slot 2`. If the list would be longer
    /// than `max_listed`, the pvalues are counted instead: `12 pvalues`.
    ///
    /// Returns `None` if `message` is not a `p1b`, or reports nothing.
    pub(super) fn format_p1b_report(&self, message: &Message, max_listed: usize) -> Option<String> {
        let Message::P1b { accepted, gc_slot, .. } = message else {
            return None;
        };
        let gc_slot_text = (*gc_slot > Slot(0)).then(|| format!("gc_slot {gc_slot}"));
        let room = max_listed.saturating_sub(gc_slot_text.iter().len());
        let mut items = if accepted.len() > room {
            vec![format_count(accepted.len(), "pvalue", "pvalues")]
        } else {
            accepted.iter().map(|&pvalue| self.pvalue_notation(pvalue)).collect()
        };
        items.extend(gc_slot_text);
        (!items.is_empty()).then(|| join_with_and(items))
    }

    /// Returns ways to write `proposals`, from longest to shortest:
    /// `A for slot 1 and B for slot 2`, `⟨1, A⟩ and ⟨2, B⟩`, `2 commands for slots 1 and 2`, and
    /// `2 commands up to slot 2`. A single proposal has only the first form.
    pub(super) fn proposal_lists_longest_first(
        &self,
        proposals: &[(Slot, CommandId)],
    ) -> impl Iterator<Item = String> + use<> {
        let notation = self.notation(Detail::Full);
        let in_words = |&(slot, command)| format!("{} for slot {slot}", self.command_name(command));
        let as_tuple = |&(slot, command): &(Slot, _)| {
            notation.tuple(&[slot.to_string(), self.command_name(command)])
        };
        let mut wordings = vec![join_with_and(proposals.iter().map(in_words))];
        if let [_, .., (last_slot, _)] = proposals {
            let count = proposals.len();
            wordings.push(join_with_and(proposals.iter().map(as_tuple)));
            let slots = short_slot_list(&proposals.iter().map(|&(slot, _)| slot).collect_vec());
            wordings.extend(slots.map(|slots| format!("{count} commands for {slots}")));
            wordings.push(format!("{count} commands up to slot {last_slot}"));
        }
        wordings.into_iter()
    }

    /// Returns `A`, `A, B and C` or `12 commands`.
    pub(super) fn command_list(
        &self,
        commands: impl ExactSizeIterator<Item = CommandId>,
    ) -> String {
        if commands.len() > MAX_LISTED {
            return format_count(commands.len(), "command", "commands");
        }
        join_with_and(commands.map(|command| self.command_name(command)))
    }

    /// Returns `A0, A1 and A3`, or a count, such as `5 acceptors`, if the view hides any of them or
    /// there are too many to list.
    pub(super) fn acceptor_list<P: Into<ProcessId>>(
        &self,
        acceptors: impl IntoIterator<Item = P>,
    ) -> String {
        let acceptors: Vec<P> = acceptors.into_iter().collect();
        let count = format_count(acceptors.len(), "acceptor", "acceptors");
        self.process_list(acceptors, &count)
    }

    /// Lists `processes` by name. Returns `fallback` if there are none or too many. Also returns
    /// `fallback` if the view hides any of them, because a list of only the visible ones would seem
    /// complete.
    pub(super) fn process_list<P: Into<ProcessId>>(
        &self,
        processes: impl IntoIterator<Item = P>,
        fallback: &str,
    ) -> String {
        let processes: Vec<ProcessId> = processes.into_iter().map(Into::into).collect();
        let is_any_hidden = processes.iter().any(|process| !self.shows_process(*process));
        if is_any_hidden || processes.is_empty() || processes.len() > MAX_LISTED {
            return fallback.to_owned();
        }
        join_with_and(processes)
    }
}
