//! Continues a run that has broken agreement until two replicas have different logs.
//!
//! Without these steps, the default schedule might give every replica the same decision first. The
//! violation would then look harmless.

use crate::engine::protocol::{CommandId, Message, ProcessId, Replica, Slot};
use crate::engine::sim::{Action, CommandConflict, Envelope, State, Step};

/// Returns the deliveries after which each command of `conflict` is in some replica's log. Returns
/// `None` if the messages in flight are not enough, for example because every replica has already
/// learned the slot.
pub(super) fn deliveries(start: &State, conflict: CommandConflict) -> Option<Vec<Step>> {
    let CommandConflict { slot, commands, .. } = conflict;
    let (mut state, mut steps) = (start.clone(), Vec::new());
    for command in commands {
        while !state.history().decided_commands_in_slot(slot).any(|decided| decided == command) {
            let vote = awaited_vote(&state, slot, command)?;
            steps.push(deliver(&mut state, vote)?);
        }
    }
    for command in commands {
        if !is_in_a_log(&state, slot, command) {
            let decision = awaited_decision(&state, slot, command)?;
            steps.push(deliver(&mut state, decision)?);
        }
    }
    Some(steps)
}

fn deliver(state: &mut State, envelope: Envelope) -> Option<Step> {
    let step = state.step(Action::Deliver(envelope)).ok()?;
    *state = step.after.clone();
    Some(step)
}

/// Returns a deliverable vote for `command` that a commander is still waiting for.
fn awaited_vote(state: &State, slot: Slot, command: CommandId) -> Option<Envelope> {
    let is_awaited = |envelope: &&Envelope| {
        let (Message::P2b { request, .. }, ProcessId::Acceptor(voter), ProcessId::Leader(leader)) =
            (&envelope.message, envelope.from, envelope.to)
        else {
            return false;
        };
        let commander = state.world.leader_state(leader).commanders.get(request);
        (request.slot, request.command) == (slot, command)
            && !envelope.message.is_rejection()
            && commander.is_some_and(|commander| commander.waitfor.contains(voter))
    };
    state.world.deliverable_messages().find(is_awaited).cloned()
}

/// Returns a deliverable decision of `command` whose receiver has `slot` next in its log.
fn awaited_decision(state: &State, slot: Slot, command: CommandId) -> Option<Envelope> {
    let is_awaited = |envelope: &&Envelope| {
        let ProcessId::Replica(replica) = envelope.to else {
            return false;
        };
        envelope.message == Message::Decision { slot, command }
            && state.world.replica_state(replica).slot_out == slot
    };
    state.world.deliverable_messages().find(is_awaited).cloned()
}

fn is_in_a_log(state: &State, slot: Slot, command: CommandId) -> bool {
    let has_command = |replica: &Replica| {
        replica.slot_out > slot && replica.decisions.get(&slot) == Some(&command)
    };
    state.world.replicas().iter().any(|replica| has_command(&replica.state))
}
