//! The variables of each process by name, for display and comparison.

mod process_field;
mod value;

use std::fmt;

use crate::protocol::{Acceptor, Client, Leader, ProcessId, Replica};

use super::{ProcessRef, World};

pub use process_field::ProcessField;
pub use value::{FieldValue, NamedField};

/// Returns the variables of `process` in a fixed order, starting with `up`. The result is empty if
/// the process doesn't exist.
pub fn process_fields(world: &World, process: ProcessId) -> Vec<(ProcessField, FieldValue)> {
    let role_fields = match world.process(process) {
        None => return Vec::new(),
        Some(ProcessRef::Client(process)) => client_fields(&process.state),
        Some(ProcessRef::Replica(process)) => replica_fields(&process.state),
        Some(ProcessRef::Leader(process)) => leader_fields(&process.state),
        Some(ProcessRef::Acceptor(process)) => acceptor_fields(&process.state),
    };
    let mut fields = vec![(ProcessField::Up, FieldValue::Bool(world.is_up(process)))];
    fields.extend(role_fields);
    fields
}

fn acceptor_fields(state: &Acceptor) -> Vec<(ProcessField, FieldValue)> {
    vec![
        (ProcessField::BallotNum, state.ballot_num.into()),
        (
            ProcessField::Accepted,
            FieldValue::from_items(state.accepted.iter()),
        ),
    ]
}

fn leader_fields(state: &Leader) -> Vec<(ProcessField, FieldValue)> {
    let mut scouts = Vec::new();
    for (ballot, scout) in &state.scouts {
        scouts.push(FieldValue::Thread {
            asked: vec![("ballot", (*ballot).into())],
            waitfor: scout.waitfor.iter().copied().collect(),
        });
    }
    let mut commanders = Vec::new();
    for (pvalue, commander) in &state.commanders {
        commanders.push(FieldValue::Thread {
            asked: vec![
                ("ballot", pvalue.ballot.into()),
                ("slot", pvalue.slot.into()),
                ("command", pvalue.command.into()),
            ],
            waitfor: commander.waitfor.iter().copied().collect(),
        });
    }
    vec![
        (ProcessField::Active, FieldValue::Bool(state.active)),
        (ProcessField::BallotNum, state.ballot_num.into()),
        (ProcessField::Ran, FieldValue::Bool(state.has_scouted)),
        (
            ProcessField::Rival,
            state.preempted_by.map_or(FieldValue::None, Into::into),
        ),
        (
            ProcessField::Proposals,
            FieldValue::from_slot_map(&state.proposals),
        ),
        (ProcessField::Scouts, FieldValue::from_items(scouts)),
        (ProcessField::Commanders, FieldValue::from_items(commanders)),
    ]
}

fn replica_fields(state: &Replica) -> Vec<(ProcessField, FieldValue)> {
    vec![
        (ProcessField::SlotIn, state.slot_in.into()),
        (ProcessField::SlotOut, state.slot_out.into()),
        (
            ProcessField::Requests,
            FieldValue::from_items(state.requests.iter().copied()),
        ),
        (
            ProcessField::Proposals,
            FieldValue::from_slot_map(&state.proposals),
        ),
        (
            ProcessField::Decisions,
            FieldValue::from_slot_map(&state.decisions),
        ),
        (
            ProcessField::Log,
            FieldValue::from_items(state.log.iter().copied()),
        ),
        (ProcessField::App, FieldValue::Map(state.app.clone())),
    ]
}

fn client_fields(state: &Client) -> Vec<(ProcessField, FieldValue)> {
    let responses = state.responses.iter().map(|(command, result)| {
        FieldValue::Tuple(vec![
            ("command", (*command).into()),
            ("result", FieldValue::Text(result.to_string())),
        ])
    });
    vec![
        (
            ProcessField::Pending,
            FieldValue::from_items(state.pending.iter().copied()),
        ),
        (ProcessField::Responses, FieldValue::from_items(responses)),
    ]
}

/// A variable that differs between two states. It is displayed as its name: `A0.ballot_num`.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct FieldChange {
    /// The process that has the variable.
    pub process: ProcessId,
    /// The variable.
    pub field: ProcessField,
    /// The old value.
    pub before: FieldValue,
    /// The new value.
    pub after: FieldValue,
}

impl fmt::Display for FieldChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.process, self.field)
    }
}

/// Returns the variables that differ between two states of one cluster, in process order.
pub fn changed_fields(before: &World, after: &World) -> Vec<FieldChange> {
    let mut changes = Vec::new();
    for process in after.cluster().processes() {
        if before.process(process) == after.process(process) {
            continue;
        }
        let fields = process_fields(before, process).into_iter();
        for ((field, before), (_, after)) in fields.zip(process_fields(after, process)) {
            if before != after {
                changes.push(FieldChange {
                    process,
                    field,
                    before,
                    after,
                });
            }
        }
    }
    changes
}
