//! The commands that a quorum has voted for.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::diagnostic::{NoteKind, quote_command};
use super::error::LogError;
use super::event::{LogSlot, NOOP};
use super::line::LogLine;

/// The chosen command of each slot. The rules for acceptors and leaders ensure there is only one.
#[derive(Default)]
pub(super) struct ChosenCommands {
    /// Each command comes with the vote that completed its quorum.
    by_slot: BTreeMap<LogSlot, (Arc<str>, LogLine)>,
    /// The lowest slot in which each command other than the no-op is chosen.
    lowest_slot: BTreeMap<Arc<str>, LogSlot>,
    /// Maximal ranges of slots that hold no-ops or duplicates, as start and exclusive end. A
    /// replica that skips a long range after every restart then costs one lookup each time.
    skippable: BTreeMap<LogSlot, LogSlot>,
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

    /// Returns the first slot from `slot` on that a replica may not skip.
    pub(super) fn next_unskippable_slot(&self, slot: LogSlot) -> LogSlot {
        let range = self.skippable.range(..=slot).next_back();
        range.map_or(slot, |(_, end)| slot.max(*end))
    }

    pub(super) fn insert_if_absent(&mut self, slot: LogSlot, command: &Arc<str>, vote: &LogLine) {
        if self.by_slot.contains_key(&slot) {
            return;
        }
        self.by_slot
            .insert(slot, (Arc::clone(command), vote.clone()));
        if &**command == NOOP {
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

    /// Adds to `error` what is chosen for `slot`.
    pub(super) fn add_evidence_to_error(&self, slot: LogSlot, error: LogError) -> LogError {
        let Some((command, vote)) = self.by_slot.get(&slot) else {
            return error.with_note(
                NoteKind::Note,
                format!("no command has a quorum of votes for slot {slot} yet"),
            );
        };
        let command = quote_command(command);
        let label = format!("this vote completed the quorum for {command} in slot {slot}");
        error.with_evidence(vote.field_span("command"), label)
    }

    fn mark_skippable(&mut self, slot: LogSlot) {
        let end = self.skippable.remove(&(slot + 1)).unwrap_or(slot + 1);
        let start = match self.skippable.range(..slot).next_back() {
            Some((&start, &previous_end)) if previous_end == slot => start,
            _ => slot,
        };
        self.skippable.insert(start, end);
    }
}
