//! Formats the variables of a process for its box, and marks what the last step has changed.

use std::ops::Range;

use itertools::{Itertools, chain};

use crate::engine::narration::ViewOptions;
use crate::engine::protocol::{CommandId, ProcessId, Slot};
use crate::engine::sim::{
    Detail, FieldValue, Notation, ProcessField, Step, World, entries_from_slot,
    recent_process_fields,
};

/// A variable of a process, formatted for its box.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct VisibleField {
    /// The variable.
    pub field: ProcessField,
    /// Whether it is displayed as a list rather than as a single value.
    pub is_list: bool,
    /// The text of each entry, and whether the last step added or changed that entry. A single
    /// value is one entry. For a list, these are its last entries, sorted by slot and then by
    /// ballot.
    pub values: Vec<(String, bool)>,
    /// The value that the last step replaced, unless the variable is a list.
    pub previous_value: Option<String>,
    /// Text to append if there is room. An acceptor's initial ballot gets the suffix ` (none)`,
    /// because a bare `0` could be mistaken for `0.0`.
    pub suffix: &'static str,
    /// Number of entries that were left out at the front of `values`.
    pub omitted: usize,
    /// The [indices](Self::entry) of the entries that should stay in sight if the list doesn't fit.
    /// They all belong to one slot. The range is empty if the list should show its end.
    pub in_sight: Range<usize>,
    /// If `in_sight` begins before `values` does, these are the entries from there on. They need
    /// not reach all the way to `values`.
    earlier_values: Vec<(String, bool)>,
    /// Whether the process is down, and the variable was not on its disk.
    pub is_lost_in_crash: bool,
}

impl VisibleField {
    /// Returns the length of the whole list.
    pub const fn entry_count(&self) -> usize {
        self.omitted + self.values.len()
    }

    /// Returns the entry at `index` of the whole list, or `None` if it hasn't been formatted.
    pub fn entry(&self, index: usize) -> Option<&(String, bool)> {
        match index.checked_sub(self.omitted) {
            Some(index) => self.values.get(index),
            None => self.earlier_values.get(index.checked_sub(self.in_sight.start)?),
        }
    }

    /// Returns the formatted entries in order, each with its [index](Self::entry).
    pub fn entries(&self) -> impl Iterator<Item = (usize, &(String, bool))> {
        chain((self.in_sight.start..).zip(&self.earlier_values), (self.omitted..).zip(&self.values))
    }

    /// Returns the [index](Self::entry) of the last entry that was just added or changed. An entry
    /// that should stay in sight takes precedence over the others.
    pub fn last_changed_index(&self) -> Option<usize> {
        let changed = self.entries().filter(|(_, (_, is_new))| *is_new).map(|(index, _)| index);
        changed.max_by_key(|index| self.in_sight.contains(index))
    }

    /// Marks the entries for `slot` as those that should stay in sight, if the list has any. If
    /// they come before `values`, formats up to `max_entries` entries from there on.
    ///
    /// The other arguments are the same as for [`visible_fields`].
    pub(in crate::tui::scene) fn keep_slot_in_sight(
        &mut self,
        view: &ViewOptions,
        (before, after): (Option<&World>, &World),
        process: ProcessId,
        max_entries: usize,
        slot: Slot,
    ) {
        let field = self.field;
        let from_slot = |world| entries_from_slot(world, process, field, slot);
        let count = from_slot(after).take_while(|(other, _)| *other == slot).count();
        if count == 0 {
            return;
        }
        // After a duel, one slot may have more votes than can be listed. Keep its highest ballots.
        let skipped = count.saturating_sub(max_entries);
        let first = self.entry_count() - from_slot(after).count();
        self.in_sight = first + skipped..first + count;

        let missing = self.omitted.saturating_sub(self.in_sight.start).min(max_entries);
        let new = from_slot(after).skip(skipped).take(missing).collect_vec();
        let Some(&(last_slot, _)) = new.last() else {
            return;
        };
        let old = from_slot(before.unwrap_or(after)).take_while(|(other, _)| *other <= last_slot);
        let (old, notation) = (old.map(|(_, old)| old).collect_vec(), view.notation(Detail::Full));
        self.earlier_values =
            new.iter().map(|(_, entry)| format_entry(notation, entry, &old)).collect();
    }
}

/// Returns the fields of `process` that `view` shows, with at most `max_entries` entries per list.
///
/// Changes are marked relative to `before`, the world before the last step. The cost depends on
/// `max_entries`, not on the length of the lists.
pub fn visible_fields(
    view: &ViewOptions,
    before: Option<&World>,
    after: &World,
    process: ProcessId,
    max_entries: usize,
) -> Vec<VisibleField> {
    let notation = view.notation(Detail::Full);
    let [old_fields, new_fields] = [before.unwrap_or(after), after]
        .map(|world| recent_process_fields(world, process, max_entries));
    let mut fields = Vec::new();
    for (index, (field, new)) in new_fields.iter().enumerate() {
        let old = old_fields.get(index).map_or(new, |(_, old)| old);
        if !view.shows_in_box(process, *field) {
            continue;
        }
        let (is_list, omitted) = match new {
            FieldValue::List { omitted, .. } => (true, *omitted),
            _ => (false, 0),
        };
        let values = new.entries().iter().map(|entry| format_entry(notation, entry, old.entries()));
        fields.push(VisibleField {
            field: *field,
            is_list,
            values: values.collect(),
            suffix: if *new == FieldValue::Ballot(None) { " (none)" } else { "" },
            previous_value: (!is_list && old != new).then(|| notation.value(old)),
            omitted,
            in_sight: 0..0,
            earlier_values: Vec::new(),
            is_lost_in_crash: !after.is_up(process) && !field.is_on_disk(after, process),
        });
    }
    fields
}

/// Returns the text of `entry`, and `true` if it is not in `old`. A command that has replaced
/// another in its slot is written `⟨1, B → A⟩`.
fn format_entry(notation: Notation, entry: &FieldValue, old: &[FieldValue]) -> (String, bool) {
    if old.contains(entry) {
        return (notation.value(entry), false);
    }
    let replacement = old.iter().find_map(|earlier| match (earlier, entry) {
        (FieldValue::CommandInSlot(old_slot, old), FieldValue::CommandInSlot(slot, new))
            if old_slot == slot =>
        {
            Some(format_replacement(notation, *slot, *old, *new))
        }
        _ => None,
    });
    (replacement.unwrap_or_else(|| notation.value(entry)), true)
}

fn format_replacement(notation: Notation, slot: Slot, old: CommandId, new: CommandId) -> String {
    let change = format!("{} → {}", notation.command(old), notation.command(new));
    notation.tuple(&[slot.to_string(), change])
}

/// If `process` is a leader, rewrites each proposal that `step` replaced in the form `⟨1, B → A⟩`.
/// `fields` must be the leader's fields after that step, with no changes marked.
pub(in crate::tui::scene) fn mark_replaced_proposals(
    fields: &mut [VisibleField],
    view: &ViewOptions,
    step: &Step,
    process: ProcessId,
) {
    let ProcessId::Leader(id) = process else {
        return;
    };
    let Some(proposals) = fields.iter_mut().find(|field| field.field == ProcessField::Proposals)
    else {
        return;
    };
    let notation = view.notation(Detail::Full);
    let old_proposals = &step.before.world.leader_state(id).proposals;
    let new_proposals = &step.after.world.leader_state(id).proposals;
    let listed_proposals = new_proposals.iter().skip(proposals.omitted);
    for (value, (&slot, &new)) in proposals.values.iter_mut().zip(listed_proposals) {
        if let Some(&old) = old_proposals.get(&slot)
            && old != new
        {
            *value = (format_replacement(notation, slot, old, new), true);
        }
    }
}
