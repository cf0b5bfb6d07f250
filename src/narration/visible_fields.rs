//! The state variables displayed in a process's box, formatted as on the slides.

use crate::protocol::{Acceptor, CommandId, Leader, PValue, ProcessId, Replica, SharedMap, Slot};
use crate::sim::format::format_ballot_num;
use crate::sim::{FieldValue, NamedField, ProcessField, ProcessRef, World};

use super::view_options::ViewOptions;
use super::visibility::HideableConcept;

/// A formatted state variable.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct VisibleField {
    /// The variable.
    pub field: ProcessField,
    /// The name under which it is displayed.
    pub label: &'static str,
    /// Whether it is displayed as a list rather than as a single value.
    pub is_list: bool,
    /// Its value, or the newest entries of a list in order of slot and then ballot. The flag is
    /// `true` if the last step added or changed the entry.
    pub values: Vec<(String, bool)>,
    /// Number of older entries that were left out of `values`.
    pub omitted: usize,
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
    let formatter = FieldFormatter { view, max_entries };
    let before = before.unwrap_or(after);
    let mut fields = match (before.process(process), after.process(process)) {
        (Some(ProcessRef::Replica(old)), Some(ProcessRef::Replica(new))) => {
            formatter.format_replica_fields(&old.state, &new.state)
        }
        (Some(ProcessRef::Leader(old)), Some(ProcessRef::Leader(new))) => {
            formatter.format_leader_fields(&old.state, &new.state)
        }
        (Some(ProcessRef::Acceptor(old)), Some(ProcessRef::Acceptor(new))) => {
            formatter.format_acceptor_fields(&old.state, &new.state)
        }
        _ => Vec::new(),
    };
    fields.retain(|shown| is_field_visible(view, process, shown.field));
    fields
}

/// Returns `value` with each command in it replaced by its name in `view`.
pub fn with_command_names(view: &ViewOptions, value: FieldValue) -> FieldValue {
    let in_value = |value| with_command_names(view, value);
    let in_fields = |fields: Vec<NamedField>| {
        let fields = fields.into_iter();
        fields
            .map(|(name, value)| (name, in_value(value)))
            .collect()
    };
    match value {
        FieldValue::Command(command) => FieldValue::Text(view.command_name(command)),
        FieldValue::List(items) => FieldValue::from_items(items.into_iter().map(in_value)),
        FieldValue::Tuple(fields) => FieldValue::Tuple(in_fields(fields)),
        FieldValue::Thread { asked, waitfor } => FieldValue::Thread {
            asked: in_fields(asked),
            waitfor,
        },
        other => other,
    }
}

fn is_field_visible(view: &ViewOptions, process: ProcessId, field: ProcessField) -> bool {
    // A leader's status and proposals make little sense without `active`, so they bring it along.
    let implies_active = view.shows_concept(HideableConcept::Status)
        || view.shows_field(process, ProcessField::Proposals);
    view.shows_field(process, field) || (field == ProcessField::Active && implies_active)
}

struct FieldFormatter<'a> {
    view: &'a ViewOptions,
    max_entries: usize,
}

impl FieldFormatter<'_> {
    fn format_replica_fields(&self, old: &Replica, new: &Replica) -> Vec<VisibleField> {
        let log = new.log.iter().enumerate().map(|(index, command)| {
            let is_new = old.log.get(index) != Some(command);
            (self.view.command_name(*command), is_new)
        });
        vec![
            self.format_slot_map(ProcessField::Proposals, &old.proposals, &new.proposals),
            self.format_slot_map(ProcessField::Decisions, &old.decisions, &new.decisions),
            self.format_list_field(ProcessField::Log, log),
        ]
    }

    fn format_leader_fields(&self, old: &Leader, new: &Leader) -> Vec<VisibleField> {
        vec![
            format_scalar_field(ProcessField::Active, &old.active, &new.active),
            format_scalar_field(ProcessField::BallotNum, &old.ballot_num, &new.ballot_num),
            self.format_slot_map(ProcessField::Proposals, &old.proposals, &new.proposals),
        ]
    }

    fn format_acceptor_fields(&self, old: &Acceptor, new: &Acceptor) -> Vec<VisibleField> {
        let [old_ballot, new_ballot] = [old.ballot_num, new.ballot_num].map(format_ballot_num);
        let accepted = new
            .accepted
            .iter()
            .map(|pvalue| (self.format_pvalue(*pvalue), !old.accepted.contains(pvalue)));
        vec![
            format_scalar_field(ProcessField::BallotNum, &old_ballot, &new_ballot),
            self.format_list_field(ProcessField::Accepted, accepted),
        ]
    }

    fn format_pvalue(&self, pvalue: PValue) -> String {
        let PValue { ballot, slot, .. } = pvalue;
        let command = self.view.command_name(pvalue.command);
        format!("⟨{ballot}, {slot}, {command}⟩")
    }

    /// Formats entries as `⟨1, A⟩`, or as `⟨1, B → A⟩` if the last step replaced the command.
    fn format_slot_map(
        &self,
        field: ProcessField,
        old: &SharedMap<Slot, CommandId>,
        new: &SharedMap<Slot, CommandId>,
    ) -> VisibleField {
        let entries = new.iter().map(|(slot, command)| {
            let name = self.view.command_name(*command);
            match old.get(slot) {
                Some(replaced) if replaced != command => {
                    let replaced = self.view.command_name(*replaced);
                    (format!("⟨{slot}, {replaced} → {name}⟩"), true)
                }
                previous => (format!("⟨{slot}, {name}⟩"), previous.is_none()),
            }
        });
        self.format_list_field(field, entries)
    }

    fn format_list_field(
        &self,
        field: ProcessField,
        entries: impl DoubleEndedIterator<Item = (String, bool)> + ExactSizeIterator,
    ) -> VisibleField {
        let omitted = entries.len().saturating_sub(self.max_entries);
        let mut values: Vec<_> = entries.rev().take(self.max_entries).collect();
        values.reverse();
        VisibleField {
            field,
            label: field.name(),
            is_list: true,
            values,
            omitted,
        }
    }
}

fn format_scalar_field<T: PartialEq + ToString>(
    field: ProcessField,
    old: &T,
    new: &T,
) -> VisibleField {
    VisibleField {
        field,
        label: field.name(),
        is_list: false,
        values: vec![(new.to_string(), old != new)],
        omitted: 0,
    }
}
