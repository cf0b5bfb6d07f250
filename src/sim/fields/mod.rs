//! The variables of each process by name. The boxes, the State tab, line mode and a lesson's
//! assertions all read this one list.

mod process_field;
mod value;

use crate::protocol::{Acceptor, Client, CommandId, Leader, ProcessId, Replica, SharedMap, Slot};

use super::{ProcessRef, World};

pub use process_field::ProcessField;
pub use value::FieldValue;

/// Returns the variables of `process` in a fixed order, starting with `up`. The result is empty if
/// the process doesn't exist.
pub fn process_fields(world: &World, process: ProcessId) -> Vec<(ProcessField, FieldValue)> {
    recent_process_fields(world, process, usize::MAX)
}

/// Like [`process_fields`], but with only the last `max_entries` entries of each list. The cost
/// depends on `max_entries`, not on the length of the lists.
pub fn recent_process_fields(
    world: &World,
    process: ProcessId,
    max_entries: usize,
) -> Vec<(ProcessField, FieldValue)> {
    let reader = FieldReader {
        max_entries,
        collects_garbage: world.context().options.garbage_collection,
    };
    let role_fields = match world.process(process) {
        None => return Vec::new(),
        Some(ProcessRef::Client(process)) => reader.client_fields(&process.state),
        Some(ProcessRef::Replica(process)) => reader.replica_fields(&process.state),
        Some(ProcessRef::Leader(process)) => reader.leader_fields(&process.state),
        Some(ProcessRef::Acceptor(process)) => reader.acceptor_fields(&process.state),
    };
    let mut fields = vec![(ProcessField::Up, text(&world.is_up(process)))];
    fields.extend(role_fields);
    fields
}

#[derive(Clone, Copy)]
struct FieldReader {
    max_entries: usize,
    collects_garbage: bool,
}

impl FieldReader {
    fn acceptor_fields(self, state: &Acceptor) -> Vec<(ProcessField, FieldValue)> {
        let accepted = state.accepted.iter().copied().map(FieldValue::PValue);
        let mut fields = vec![
            (
                ProcessField::BallotNum,
                FieldValue::Ballot(state.ballot_num),
            ),
            (ProcessField::Accepted, self.list(accepted)),
        ];
        if self.has_gc_fields(state.gc_slot) {
            fields.push((ProcessField::GcSlot, text(&state.gc_slot)));
        }
        fields
    }

    fn leader_fields(self, state: &Leader) -> Vec<(ProcessField, FieldValue)> {
        let scouts = state
            .scouts
            .iter()
            .map(|(ballot, scout)| FieldValue::Thread {
                request: Box::new(FieldValue::Ballot(Some(*ballot))),
                waitfor: scout.waitfor.iter().collect(),
            });
        let commanders = state
            .commanders
            .iter()
            .map(|(pvalue, commander)| FieldValue::Thread {
                request: Box::new(FieldValue::PValue(*pvalue)),
                waitfor: commander.waitfor.iter().collect(),
            });
        let rival = state.preempted_by.map_or(text(&"none"), |by| text(&by));
        let mut fields = vec![
            (ProcessField::Active, text(&state.active)),
            (
                ProcessField::BallotNum,
                FieldValue::Ballot(Some(state.ballot_num)),
            ),
            (ProcessField::Ran, text(&state.has_scouted)),
            (ProcessField::Rival, rival),
            (ProcessField::Proposals, self.slots(&state.proposals)),
            (ProcessField::Scouts, self.list(scouts)),
            (ProcessField::Commanders, self.list(commanders)),
        ];
        if self.has_gc_fields(state.gc_slot) {
            let slot_outs = state.slot_outs.iter();
            let slot_outs = slot_outs.map(|(id, slot)| FieldValue::Text(format!("{id}: {slot}")));
            fields.push((ProcessField::GcSlot, text(&state.gc_slot)));
            fields.push((ProcessField::SlotOuts, self.list(slot_outs)));
        }
        fields
    }

    /// The variables of garbage collection exist only once it is in use. They come last.
    fn has_gc_fields(self, gc_slot: Slot) -> bool {
        self.collects_garbage || gc_slot > Slot(0)
    }

    fn replica_fields(self, state: &Replica) -> Vec<(ProcessField, FieldValue)> {
        let commands =
            |commands: &[CommandId]| self.list(commands.iter().copied().map(FieldValue::Command));
        let pairs = state
            .app
            .iter()
            .map(|(key, value)| FieldValue::KeyValue(key.clone(), value.clone()));
        vec![
            (ProcessField::SlotIn, text(&state.slot_in)),
            (ProcessField::SlotOut, text(&state.slot_out)),
            (ProcessField::Requests, commands(&state.requests)),
            (ProcessField::Proposals, self.slots(&state.proposals)),
            (ProcessField::Decisions, self.slots(&state.decisions)),
            (ProcessField::Log, commands(&state.log)),
            (ProcessField::App, self.list(pairs)),
        ]
    }

    fn client_fields(self, state: &Client) -> Vec<(ProcessField, FieldValue)> {
        let pending = state.pending.iter().copied().map(FieldValue::Command);
        let responses = state
            .responses
            .iter()
            .map(|(command, result)| FieldValue::Response(*command, result.clone()));
        vec![
            (ProcessField::Pending, self.list(pending)),
            (ProcessField::Responses, self.list(responses)),
        ]
    }

    fn slots(self, commands: &SharedMap<Slot, CommandId>) -> FieldValue {
        self.list(
            commands
                .iter()
                .map(|(slot, command)| FieldValue::InSlot(*slot, *command)),
        )
    }

    fn list(
        self,
        all: impl DoubleEndedIterator<Item = FieldValue> + ExactSizeIterator,
    ) -> FieldValue {
        let omitted = all.len().saturating_sub(self.max_entries);
        let mut entries: Vec<FieldValue> = all.rev().take(self.max_entries).collect();
        entries.reverse();
        FieldValue::List { omitted, entries }
    }
}

fn text(value: &impl ToString) -> FieldValue {
    FieldValue::Text(value.to_string())
}
