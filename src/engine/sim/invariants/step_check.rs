//! Checks the invariants that constrain a step rather than a state: for example, that an acceptor's
//! `ballot_num` never decreases, and that the response to a `get` is not stale.

use super::Violation;
use crate::engine::protocol::{
    AcceptorBranch, ClientBranch, ClientId, CommandId, HandlerBranch, KeyValueStore, Op, OpResult,
    ProcessId, ProtocolContext, Replica, SharedMap, SharedSet, Slot, StableField,
};
use crate::engine::sim::{Event, World};

/// Returns the violations committed by the step from `before` to `after`.
pub(super) fn check_step(before: &World, after: &World, events: &[Event]) -> Vec<Violation> {
    let mut violations = Vec::new();
    for (old, new) in before.replicas().iter().zip(after.replicas()) {
        violations.extend(check_slot_out_never_decreases(&old.state, &new.state, after.context()));
        violations.extend(check_within_window(&old.state, &new.state, after.context()));
    }
    for (old, new) in before.leaders().iter().zip(after.leaders()) {
        let (leader, from, to) = (new.state.id, old.state.ballot_num, new.state.ballot_num);
        if to < from {
            violations.push(Violation::BallotDecreased { leader, from, to });
        }
        let gc_slots = [old.state.gc_slot, new.state.gc_slot];
        violations.extend(check_only_performed_slots_collected(leader.into(), gc_slots, after));
    }
    let acceptors = before.acceptors().iter().zip(after.acceptors());
    for (acceptor, (old, new)) in after.cluster().acceptors().zip(acceptors) {
        let (from, to) = (old.state.ballot_num, new.state.ballot_num);
        if to < from {
            violations.push(Violation::PromiseDecreased { acceptor, from, to });
        }
        let gc_slots = [old.state.gc_slot, new.state.gc_slot];
        violations.extend(check_only_performed_slots_collected(acceptor.into(), gc_slots, after));
    }
    violations.extend(events.iter().filter_map(|event| check_accepts_only_promised(event, after)));
    violations
}

fn check_slot_out_never_decreases(
    old: &Replica,
    new: &Replica,
    ctx: &ProtocolContext,
) -> Option<Violation> {
    // A replica without stable storage may start over: it learns the decisions again.
    if new.slot_out >= old.slot_out || !ctx.options.survives_crash(StableField::ReplicaSlotOut) {
        return None;
    }
    Some(Violation::SlotOutDecreased { replica: new.id, from: old.slot_out, to: new.slot_out })
}

fn check_within_window(old: &Replica, new: &Replica, ctx: &ProtocolContext) -> Option<Violation> {
    let Replica { id, slot_in, slot_out, .. } = *new;
    let window = ctx.options.window;
    if slot_in <= old.slot_in || slot_in.0 <= slot_out.0.saturating_add(window) {
        return None;
    }
    Some(Violation::OutsideWindow { replica: id, slot: Slot(slot_in.0 - 1), slot_out })
}

fn check_only_performed_slots_collected(
    process: ProcessId,
    [old_gc_slot, gc_slot]: [Slot; 2],
    after: &World,
) -> Option<Violation> {
    if gc_slot <= old_gc_slot {
        return None;
    }
    let slot_outs = after.replicas().iter().map(|replica| replica.state.slot_out);
    let slot = after.cluster().majority_slot_out(slot_outs);
    (slot < gc_slot).then_some(Violation::CollectedTooEarly { process, slot })
}

fn check_accepts_only_promised(event: &Event, after: &World) -> Option<Violation> {
    let Event::Executed {
        process: ProcessId::Acceptor(id),
        branch: HandlerBranch::Acceptor(AcceptorBranch::P2aAccept { pvalue }),
    } = *event
    else {
        return None;
    };
    let current = after.acceptor(id)?.state.ballot_num;
    if current == Some(pvalue.ballot) {
        return None;
    }
    Some(Violation::VoteInOtherBallot { acceptor: id, vote: pvalue, ballot_num: current })
}

/// Tracks the order of the clients' requests and responses, in order to detect stale reads.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct PrecedingWrites {
    /// The commands that have had a response. They are tracked here because a client forgets its
    /// responses when it restarts.
    completed: SharedSet<CommandId>,
    /// For each `get`, the last write to its key that had completed when the `get` was submitted.
    by_read: SharedMap<CommandId, CommandId>,
}

impl PrecedingWrites {
    /// Records the write that precedes a new `get`, or checks the first response to a `get`.
    pub(super) fn record_and_check_step(
        &mut self,
        before: &World,
        events: &[Event],
        after: &World,
    ) -> Option<Violation> {
        let Event::Executed {
            process: ProcessId::Client(client),
            branch: HandlerBranch::Client(branch),
        } = *events.first()?
        else {
            return None;
        };
        match branch {
            ClientBranch::Request { command } if before.context().command(command).is_none() => {
                self.by_read
                    .insert(command, last_completed_write(after, &self.completed, command)?);
                None
            }
            ClientBranch::Response { command, first: true } => {
                self.completed.insert(command);
                check_read_is_fresh(after, client, command, *self.by_read.get(&command)?)
            }
            ClientBranch::Request { .. } | ClientBranch::Response { .. } => None,
        }
    }
}

/// If `read` is a `get`, returns the last write to its key among the `completed` commands.
fn last_completed_write(
    world: &World,
    completed: &SharedSet<CommandId>,
    read: CommandId,
) -> Option<CommandId> {
    let context = world.context();
    let Op::Get { key } = &context.command(read)?.op else {
        return None;
    };
    world.most_advanced_replica().log.iter().copied().rfind(|&command| {
        written_key(context, command) == Some(key) && completed.contains(&command)
    })
}

fn written_key(context: &ProtocolContext, command: CommandId) -> Option<&String> {
    match &context.command(command)?.op {
        Op::Put { key, .. } | Op::Append { key, .. } | Op::Buy { key, .. } => Some(key),
        Op::Get { .. } | Op::Noop | Op::Reconfigure(_) => None,
    }
}

/// Checks that the result of `read` is not stale. `write` completed before `read` was submitted, so
/// the result is stale if the key had that value only before `write`.
fn check_read_is_fresh(
    world: &World,
    client: ClientId,
    read: CommandId,
    write: CommandId,
) -> Option<Violation> {
    let result = world.client(client)?.state.responses.get(&read)?;
    let log = world.most_advanced_replica().log.to_vec();
    let results = results_along_log(world.context(), &log, read)?;
    let write_position = log.iter().position(|&command| command == write)?;
    let (earlier, since) = results.split_at(write_position + 1);
    (earlier.contains(result) && !since.contains(result)).then(|| Violation::StaleRead {
        client,
        read,
        result: result.clone(),
        write,
    })
}

/// Returns the result that `read` would have in the initial state, and after each command of `log`.
fn results_along_log(
    context: &ProtocolContext,
    log: &[CommandId],
    read: CommandId,
) -> Option<Vec<OpResult>> {
    let get = &context.command(read)?.op;
    let mut app = KeyValueStore::new();
    let mut results = vec![get.perform(&mut app)];
    for &command in log {
        context.command(command)?.op.perform(&mut app);
        results.push(get.perform(&mut app));
    }
    Some(results)
}
