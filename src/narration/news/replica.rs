//! What replicas and their clients do: ask for commands, learn what was decided, and add it to the
//! log.

use std::collections::BTreeSet;

use crate::protocol::{ClientId, CommandId, HandlerBranch, Message, ReplicaId, Slot};

use super::phrases::{Phrases, join_with_and};
use crate::sim::Step;

pub(super) fn requested(words: Phrases<'_>, step: &Step, client: ClientId) -> String {
    let Some(HandlerBranch::ClientRequest { command }) = step.branches().next() else {
        return String::new();
    };
    let world = &step.after.world;
    let replicas = words.shown(world.cluster().replicas());
    let name = words.command(*command);
    if replicas.is_empty() {
        return format!("{client} ~ask for {name}.");
    }
    if words.view.is_plain_english() {
        return format!("{name}'s computer ~ask {replicas} to add {name}.");
    }
    let operation = match world.context().command(*command) {
        Some(command) => command.op.to_string(),
        None => String::new(),
    };
    format!("{client} ~ask {replicas} for {name}: {operation}.")
}

pub(super) fn answered(words: Phrases<'_>, step: &Step, client: ClientId) -> String {
    let Some(HandlerBranch::ClientResponse {
        command,
        first: true,
    }) = step.branches().next()
    else {
        return format!("{client} ~ignore the answer: it already has one.");
    };
    let name = words.command(*command);
    if words.view.has_command_labels() {
        return format!("The answer has reached {name}.");
    }
    let node = step.after.world.client(client);
    match node.and_then(|node| node.state.responses.get(command)) {
        Some(result) => format!("{client} has its answer to {name}: \"{result}\"."),
        None => String::new(),
    }
}

pub(super) fn acted(words: Phrases<'_>, step: &Step, id: ReplicaId) -> String {
    let Some(reason) = step.branches().next() else {
        return format!("{id} ~ignore the message.");
    };
    match *reason {
        HandlerBranch::RequestQueued {
            command, slot_out, ..
        } => requests(words, step, id, command, slot_out),
        HandlerBranch::RequestAlreadyPerformed { command } => {
            let command = words.command(command);
            format!("{id} has already performed {command}: it ~answer again.")
        }
        HandlerBranch::RequestAlreadyQueued { command } => {
            let command = words.command(command);
            format!("{id} ~ignore the request: it already keeps {command}.")
        }
        HandlerBranch::DecisionNew { slot, command } => {
            let learned = learned(words, step, id, slot, command);
            learned + &asks_for_next(words, step)
        }
        HandlerBranch::DecisionKnown {
            slot,
            command,
            known,
        } if command == known => {
            let command = words.command(command);
            format!("{id} already knows that slot {slot} is {command}.")
        }
        HandlerBranch::DecisionKnown {
            slot,
            command,
            known,
        } => {
            let command = words.command(command);
            let known = words.command(known);
            format!("{id} already has {known} in slot {slot}: it ignores {command}.")
        }
        HandlerBranch::Learn {
            slot,
            known: Some(command),
        } => {
            let command = words.command(command);
            format!("{id} ~answer that slot {slot} is {command}.")
        }
        HandlerBranch::Learn { slot, known: None } => {
            format!("{id} has no answer: it doesn't know slot {slot}.")
        }
        _ => format!("{id} ~ignore the message."),
    }
}

/// The replica got a new request.
fn requests(
    words: Phrases<'_>,
    step: &Step,
    id: ReplicaId,
    command: CommandId,
    slot_out: Slot,
) -> String {
    let proposed = proposed(step);
    let Some((slot, _)) = proposed.first() else {
        let command = words.command(command);
        return format!("{id} keeps {command}: first it must finish slot {slot_out}.");
    };
    if words.view.shows_seats() {
        let command = words.command(command);
        let seat = words.first_slot;
        if *slot > seat {
            return format!("Seat {seat} is sold at {id}: {command} comes too late.");
        }
        return format!("{id} ~sell seat {slot} to {command}.");
    }
    let mut leaders = BTreeSet::new();
    for sent in step.sent() {
        if matches!(sent.message, Message::Propose { .. }) {
            leaders.insert(sent.to);
        }
    }
    let what = words.with_slots(&proposed);
    match words.shown(leaders).as_str() {
        "" => format!("{id} wants {what}."),
        leaders => format!("{id} ~ask {leaders} to put {what}."),
    }
}

/// What the replica asked leaders for in this step.
fn proposed(step: &Step) -> Vec<(Slot, CommandId)> {
    let mut proposed = Vec::new();
    for reason in step.branches() {
        if let HandlerBranch::ReplicaPropose { slot, command } = *reason {
            proposed.push((slot, command));
        }
    }
    proposed
}

/// What a decision tells the replica, and what else it adds to its log then.
fn learned(
    words: Phrases<'_>,
    step: &Step,
    id: ReplicaId,
    slot: Slot,
    command: CommandId,
) -> String {
    let name = words.command(command);
    let mut learns = format!("{id} ~learn that slot {slot} is {name}");
    if let Some(replica) = step.after.world.replica(id)
        && replica.state.slot_out <= slot
    {
        let slot_out = replica.state.slot_out;
        return format!("{learns}, but can't add {name} before slot {slot_out}.");
    }
    learns.push('.');
    let mut also_added = Vec::new();
    for reason in step.branches() {
        match *reason {
            HandlerBranch::SkipDuplicate {
                slot: skipped,
                earlier,
                ..
            } if skipped == slot => {
                learns = format!("{name} is already in slot {earlier}, so {id} skips slot {slot}.");
            }
            HandlerBranch::Perform {
                slot: performed,
                command,
            } if performed != slot => {
                also_added.push(words.command(command));
            }
            _ => {}
        }
    }
    match also_added.len() {
        0 => learns,
        1..=3 => format!(
            "{learns} It also ~add {} to its log.",
            join_with_and(also_added)
        ),
        many => format!("{learns} It also ~add {many} more commands to its log."),
    }
}

/// The replica asks again for a command that lost its slot.
fn asks_for_next(words: Phrases<'_>, step: &Step) -> String {
    let proposed = proposed(step);
    match proposed.len() {
        0 => String::new(),
        1..=3 => format!(" It asks for {}.", words.with_slots(&proposed)),
        _ => format!(" It asks for {}.", words.commands(&proposed)),
    }
}
