//! The variables (*fields*) of each process, as a list of names and values. Every display of a
//! process's state reads this list, and so do the assertions in lessons.

use std::{fmt, iter};

use strum::{Display, IntoStaticStr};

use super::{BallotNum, Notation, ProcessRef, World};
use crate::engine::protocol::{
    Acceptor, AcceptorId, Ballot, Client, CommandId, Leader, OpResult, PValue, ProcessId, Replica,
    SharedMap, Slot, StableField,
};
use crate::engine::wording::comma_separated;

/// Returns the variables of `process` in a fixed order, starting with `up`. The result is empty if
/// the process doesn't exist.
pub fn process_fields(world: &World, process: ProcessId) -> Vec<(ProcessField, FieldValue)> {
    recent_process_fields(world, process, usize::MAX)
}

/// Returns the same fields as [`process_fields`], but cuts each list to its last `max_entries`
/// entries. The cost depends on `max_entries`, not on the length of the lists.
pub(crate) fn recent_process_fields(
    world: &World,
    process: ProcessId,
    max_entries: usize,
) -> Vec<(ProcessField, FieldValue)> {
    let reader =
        FieldReader { max_entries, collects_garbage: world.context().options.garbage_collection };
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

/// Returns the entries of `field` from slot `first` on, each with its slot. The result is empty
/// unless that field of `process` is a list of votes, proposals or decisions.
pub(crate) fn entries_from_slot<'a>(
    world: &'a World,
    process: ProcessId,
    field: ProcessField,
    first: Slot,
) -> Box<dyn Iterator<Item = (Slot, FieldValue)> + 'a> {
    let commands: &SharedMap<Slot, CommandId> = match (world.process(process), field) {
        (Some(ProcessRef::Acceptor(node)), ProcessField::Accepted) => {
            let votes = node.state.accepted.range(*PValue::range_for_slot(first).start()..);
            return Box::new(votes.map(|&vote| (vote.slot, FieldValue::PValue(vote))));
        }
        (Some(ProcessRef::Leader(node)), ProcessField::Proposals) => &node.state.proposals,
        (Some(ProcessRef::Replica(node)), ProcessField::Proposals) => &node.state.proposals,
        (Some(ProcessRef::Replica(node)), ProcessField::Decisions) => &node.state.decisions,
        _ => return Box::new(iter::empty()),
    };
    let entries = commands.range(first..);
    Box::new(entries.map(|(&slot, &command)| (slot, FieldValue::CommandInSlot(slot, command))))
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
            (ProcessField::BallotNum, FieldValue::Ballot(state.ballot_num)),
            (ProcessField::Accepted, self.list(accepted)),
        ];
        if self.has_gc_fields(state.gc_slot) {
            fields.push((ProcessField::GcSlot, text(&state.gc_slot)));
        }
        fields
    }

    fn leader_fields(self, state: &Leader) -> Vec<(ProcessField, FieldValue)> {
        let scouts = state.scouts.iter().map(|(ballot, scout)| FieldValue::Thread {
            request: Box::new(FieldValue::Ballot(Some(*ballot))),
            waitfor: scout.waitfor.iter().collect(),
        });
        let commanders = state.commanders.iter().map(|(pvalue, commander)| FieldValue::Thread {
            request: Box::new(FieldValue::PValue(*pvalue)),
            waitfor: commander.waitfor.iter().collect(),
        });
        let preempted_by = state.preempted_by.map_or(text(&"none"), |ballot| text(&ballot));
        let mut fields = vec![
            (ProcessField::Active, text(&state.active)),
            (ProcessField::BallotNum, FieldValue::Ballot(Some(state.ballot_num))),
            (ProcessField::HasScouted, text(&state.has_scouted)),
            (ProcessField::PreemptedBy, preempted_by),
            (ProcessField::Proposals, self.list_by_slot(&state.proposals)),
            (ProcessField::Scouts, self.list(scouts)),
            (ProcessField::Commanders, self.list(commanders)),
        ];
        if self.has_gc_fields(state.gc_slot) {
            let slot_outs =
                state.slot_outs.iter().map(|(id, slot)| FieldValue::Text(format!("{id}: {slot}")));
            fields.push((ProcessField::GcSlot, text(&state.gc_slot)));
            fields.push((ProcessField::SlotOuts, self.list(slot_outs)));
        }
        fields
    }

    /// Returns `true` if garbage collection is on, or has already raised `gc_slot`.
    fn has_gc_fields(self, gc_slot: Slot) -> bool {
        self.collects_garbage || gc_slot > Slot(0)
    }

    fn replica_fields(self, state: &Replica) -> Vec<(ProcessField, FieldValue)> {
        let requests = state.requests.iter().copied().map(FieldValue::Command);
        let log = state.log.iter().copied().map(FieldValue::Command);
        let pairs =
            state.app.iter().map(|(key, value)| FieldValue::KeyValue(key.clone(), value.clone()));
        vec![
            (ProcessField::SlotIn, text(&state.slot_in)),
            (ProcessField::SlotOut, text(&state.slot_out)),
            (ProcessField::Requests, self.list(requests)),
            (ProcessField::Proposals, self.list_by_slot(&state.proposals)),
            (ProcessField::Decisions, self.list_by_slot(&state.decisions)),
            (ProcessField::Log, self.list(log)),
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

    fn list_by_slot(self, commands: &SharedMap<Slot, CommandId>) -> FieldValue {
        self.list(commands.iter().map(|(slot, command)| FieldValue::CommandInSlot(*slot, *command)))
    }

    /// Returns a list of the last `max_entries` values of `all`.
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

/// A variable of a process. It is displayed as its name.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Display, IntoStaticStr)]
#[strum(serialize_all = "snake_case")]
pub enum ProcessField {
    /// Whether the process is running.
    Up,
    /// A client's unanswered commands.
    Pending,
    /// The results that a client has received.
    Responses,
    /// The next slot for which a replica will propose.
    SlotIn,
    /// The next slot that a replica will perform.
    SlotOut,
    /// The commands that a replica has yet to propose.
    Requests,
    /// A replica's or a leader's proposals.
    Proposals,
    /// A replica's decisions.
    Decisions,
    /// The commands that a replica has performed.
    Log,
    /// A replica's key-value state, which the paper calls `state`.
    #[strum(serialize = "state")]
    App,
    /// Whether a leader is active.
    Active,
    /// A leader's or an acceptor's ballot.
    BallotNum,
    /// Whether a leader has started an election.
    #[strum(serialize = "ran")]
    HasScouted,
    /// The ballot that preempted a leader.
    #[strum(serialize = "rival")]
    PreemptedBy,
    /// A leader's running scouts.
    Scouts,
    /// A leader's running commanders.
    Commanders,
    /// An acceptor's accepted pvalues.
    Accepted,
    /// The slot below which a leader or an acceptor has collected garbage.
    GcSlot,
    /// The `slot_out` that each replica has reported to a leader.
    SlotOuts,
}

impl ProcessField {
    /// Returns the name used on screen and in lesson files.
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Returns `true` if this field of `process` survives a crash.
    pub fn is_on_disk(self, world: &World, process: ProcessId) -> bool {
        self.stable_field(process)
            .is_some_and(|field| world.context().options.survives_crash(field))
    }

    /// Returns the part of stable storage that can hold this field of `process`, if there is one.
    pub const fn stable_field(self, process: ProcessId) -> Option<StableField> {
        use ProcessId::{Acceptor, Leader, Replica};
        Some(match (process, self) {
            (Acceptor(_), Self::BallotNum) => StableField::AcceptorBallotNum,
            (Acceptor(_), Self::Accepted | Self::GcSlot) => StableField::AcceptorAccepted,
            (Leader(_), Self::BallotNum) => StableField::LeaderBallotNum,
            (Replica(_), Self::Decisions) => StableField::ReplicaDecisions,
            (Replica(_), Self::App | Self::Log) => StableField::ReplicaApp,
            (Replica(_), Self::SlotOut) => StableField::ReplicaSlotOut,
            (Replica(_), Self::Proposals | Self::SlotIn) => StableField::ReplicaProposals,
            _ => return None,
        })
    }
}

/// The value of a process variable, or one entry of a list. `Display` uses the same syntax as the
/// assertions in lesson files.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum FieldValue {
    /// A ballot, or `None` for the paper's ⊥.
    Ballot(Option<Ballot>),
    /// A command.
    Command(CommandId),
    /// Any other scalar, already formatted.
    Text(String),
    /// A pvalue.
    PValue(PValue),
    /// A proposal or a decision.
    CommandInSlot(Slot, CommandId),
    /// A command with its result.
    Response(CommandId, OpResult),
    /// A key of a replica's state, with its value.
    KeyValue(String, String),
    /// The elements of a sequence, a set or a map, in the collection's own order.
    List {
        /// How many elements are left out at the front. [`process_fields`] leaves out none.
        omitted: usize,
        /// The remaining elements.
        entries: Vec<Self>,
    },
    /// A scout or a commander.
    Thread {
        /// The scout's ballot, or the commander's pvalue.
        request: Box<Self>,
        /// The acceptors that have not replied.
        waitfor: Vec<AcceptorId>,
    },
}

impl FieldValue {
    /// Returns the entries of a list, or any other value as a single entry.
    pub fn entries(&self) -> &[Self] {
        if let Self::List { entries, .. } = self { entries } else { std::slice::from_ref(self) }
    }
}

impl Notation {
    /// Returns `value` as text, such as `[⟨0.1, 1, A⟩]`, or `0.1 {A0, A1}` for a scout.
    pub fn value(self, value: &FieldValue) -> String {
        match value {
            FieldValue::Ballot(ballot) => BallotNum(*ballot).to_string(),
            FieldValue::Command(command) => self.command(*command),
            FieldValue::Text(text) => text.clone(),
            FieldValue::PValue(pvalue) => self.pvalue(*pvalue),
            FieldValue::CommandInSlot(slot, command) => {
                self.tuple(&[slot.to_string(), self.command(*command)])
            }
            FieldValue::Response(command, result) => {
                self.tuple(&[self.command(*command), self.result(result)])
            }
            FieldValue::KeyValue(key, value) => {
                format!("{} = {}", self.key_or_value(key), self.key_or_value(value))
            }
            FieldValue::List { omitted, entries } => {
                let entries: Vec<String> = entries.iter().map(|entry| self.value(entry)).collect();
                match omitted {
                    0 => format!("[{}]", self.join(&entries)),
                    _ => format!("{omitted} not listed, then [{}]", self.join(&entries)),
                }
            }
            FieldValue::Thread { request, waitfor } => {
                format!("{} {{{}}}", self.value(request), comma_separated(waitfor))
            }
        }
    }
}

impl fmt::Display for FieldValue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&Notation::EXACT.value(self))
    }
}
