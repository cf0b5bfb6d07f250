//! The variables in a process's box, formatted as on the slides.

use crate::protocol::ProcessId;
use crate::sim::{Detail, FieldValue, Notation, ProcessField, World, recent_process_fields};

use super::view_options::ViewOptions;

/// A formatted variable.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct VisibleField {
    /// The variable.
    pub field: ProcessField,
    /// Whether it is displayed as a list rather than as a single value.
    pub is_list: bool,
    /// Its value, or the last entries of a list in order of slot and then ballot. The flag is
    /// `true` if the last step added or changed the entry.
    pub values: Vec<(String, bool)>,
    /// The value that the last step replaced, unless the variable is a list.
    pub replaced: Option<String>,
    /// What to add to the value if there is room. The slides' ballot `0` looks equal to `0.0`.
    pub remark: &'static str,
    /// Number of earlier entries that were left out of `values`.
    pub omitted: usize,
}

impl VisibleField {
    /// Returns the index of the last of the values that the last step added or changed.
    pub fn last_changed_value(&self) -> Option<usize> {
        self.values.iter().rposition(|(_, is_new)| *is_new)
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
        let entries = new.entries().iter();
        let values = entries.map(|entry| format_entry(notation, entry, old.entries()));
        fields.push(VisibleField {
            field: *field,
            is_list,
            values: values.collect(),
            remark: if *new == FieldValue::Ballot(None) {
                " (none)"
            } else {
                ""
            },
            replaced: (!is_list && old != new).then(|| notation.value(old)),
            omitted,
        });
    }
    fields
}

/// Returns the text of `entry`, and whether it is missing from `old`. A command that has replaced
/// another in its slot is written `⟨1, B → A⟩`.
fn format_entry(notation: Notation<'_>, entry: &FieldValue, old: &[FieldValue]) -> (String, bool) {
    if old.contains(entry) {
        return (notation.value(entry), false);
    }
    let replacement = old.iter().find_map(|earlier| match (earlier, entry) {
        (FieldValue::InSlot(old_slot, old), FieldValue::InSlot(slot, new)) if old_slot == slot => {
            let change = format!("{} → {}", notation.command(*old), notation.command(*new));
            Some(notation.tuple(&[slot.to_string(), change]))
        }
        _ => None,
    });
    (replacement.unwrap_or_else(|| notation.value(entry)), true)
}
