//! Tracks which commands the votes in an event log have chosen.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::diagnostic::{LogError, NoteKind, sanitize_and_quote};
use super::event::{LogLine, LogSlot, is_noop};

/// The command that is chosen for each slot. The rules for acceptors and leaders ensure that a slot
/// has at most one.
#[derive(Default)]
pub(super) struct ChosenCommands {
    /// Each slot's command, and the line of the vote that completed its quorum.
    by_slot: BTreeMap<LogSlot, (Arc<str>, LogLine)>,
    /// The lowest slot in which each command other than the no-op is chosen.
    lowest_slot: BTreeMap<Arc<str>, LogSlot>,
    /// The slots that a replica may skip, because they hold a no-op or a duplicate of an earlier
    /// command. Adjacent slots are merged into ranges, so that skipping many slots takes one
    /// lookup. The key is a range's start, and the value is its exclusive end.
    skippable_ranges: BTreeMap<LogSlot, LogSlot>,
}

impl ChosenCommands {
    pub(super) fn len(&self) -> usize {
        self.by_slot.len()
    }

    pub(super) fn get(&self, slot: LogSlot) -> Option<&str> {
        self.by_slot.get(&slot).map(|(command, _)| &**command)
    }

    pub(super) fn lowest_slot_of(&self, command: &str) -> Option<LogSlot> {
        self.lowest_slot.get(command).copied()
    }

    /// Returns the first slot at or after `slot` that a replica must not skip.
    pub(super) fn next_unskippable_slot(&self, slot: LogSlot) -> LogSlot {
        self.skippable_ranges.range(..=slot).next_back().map_or(slot, |(_, end)| slot.max(*end))
    }

    pub(super) fn insert_if_absent(
        &mut self,
        slot: LogSlot,
        command: &Arc<str>,
        vote_line: &LogLine,
    ) {
        if self.by_slot.contains_key(&slot) {
            return;
        }
        self.by_slot.insert(slot, (Arc::clone(command), vote_line.clone()));
        if is_noop(command) {
            self.mark_skippable(slot);
            return;
        }
        let lowest = self.lowest_slot.entry(Arc::clone(command)).or_insert(slot);
        if *lowest != slot {
            let duplicate = slot.max(*lowest);
            *lowest = slot.min(*lowest);
            self.mark_skippable(duplicate);
        }
    }

    /// Adds evidence to `error`, showing which command is chosen for `slot`. If no command is
    /// chosen, adds a note that says so, and help in case a vote is missing from the log.
    pub(super) fn add_evidence_to_error(&self, slot: LogSlot, error: LogError) -> LogError {
        let Some((command, vote_line)) = self.by_slot.get(&slot) else {
            let note = format!("no command has a quorum of votes for slot {slot} yet");
            let help = "if an acceptor acknowledged the entry without a p2b, such as in a reply to \
                        a heartbeat, log that as a `vote`";
            return error.with_note(NoteKind::Note, note).with_note(NoteKind::Help, help);
        };
        let command = sanitize_and_quote(command);
        let label = format!("this vote completed the quorum for {command} in slot {slot}");
        error.with_evidence(vote_line.field_span("command"), label)
    }

    /// Adds `slot` to `skippable_ranges`, and joins it with the ranges on either side.
    fn mark_skippable(&mut self, slot: LogSlot) {
        let end = self.skippable_ranges.remove(&(slot + 1)).unwrap_or(slot + 1);
        let start = match self.skippable_ranges.range(..slot).next_back() {
            Some((&start, &previous_end)) if previous_end == slot => start,
            _ => slot,
        };
        self.skippable_ranges.insert(start, end);
    }
}
