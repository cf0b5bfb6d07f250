//! Reorders a schedule so that it is easier to follow.
//!
//! Breadth-first search interleaves independent actions arbitrarily. People prefer to see one
//! leader at a time, phase by phase.

use std::mem::{Discriminant, discriminant};

use crate::protocol::{CommandId, LeaderId, MessageKind, ProcessId};
use crate::sim::{Action, State};

use super::query::Goal;

/// Maximum number of candidate orders that are replayed.
const MAX_REPLAYS: usize = 3_000;

// The cost of each kind of difference between consecutive actions.
const OTHER_LEADER_COST: usize = 100;
const TO_OR_FROM_LEADER_COST: usize = 60;
const OTHER_COMMAND_COST: usize = 40;
const OTHER_KIND_COST: usize = 10;
const DESCENDING_PROCESS_COST: usize = 1;

/// Moves `length` consecutive actions so that they start at index `to` instead of `from`.
struct BlockMove {
    length: usize,
    from: usize,
    to: usize,
}

/// Returns a permutation of `schedule` that still reaches `goal` and is at least as easy to read.
///
/// This is hill climbing: it keeps any block move that lowers the reading cost.
pub(super) fn reorder_for_reading(start: &State, goal: &Goal, schedule: &[Action]) -> Vec<Action> {
    let moves = possible_block_moves(schedule.len());
    let mut best: Vec<&Action> = schedule.iter().collect();
    let mut replays = 0;
    let mut has_improved = true;
    while has_improved {
        has_improved = false;
        for block_move in &moves {
            let candidate = apply_move(&best, block_move);
            if replays == MAX_REPLAYS
                || readability_penalty(&candidate) >= readability_penalty(&best)
            {
                continue;
            }
            replays += 1;
            if goal.is_reached_by_schedule(&candidate, start) {
                best = candidate;
                has_improved = true;
            }
        }
    }
    best.into_iter().cloned().collect()
}

fn possible_block_moves(schedule_len: usize) -> Vec<BlockMove> {
    let mut moves = Vec::new();
    for length in 1..=schedule_len / 2 {
        for from in 0..=schedule_len - length {
            for to in 0..=schedule_len - length {
                moves.push(BlockMove { length, from, to });
            }
        }
    }
    moves
}

fn apply_move<'a>(schedule: &[&'a Action], block_move: &BlockMove) -> Vec<&'a Action> {
    let BlockMove { length, from, to } = *block_move;
    let mut result = schedule.to_vec();
    let block: Vec<&Action> = result.drain(from..from + length).collect();
    result.splice(to..to, block);
    result
}

fn readability_penalty(schedule: &[&Action]) -> usize {
    schedule
        .windows(2)
        .map(|pair| context_switch_penalty(pair[0], pair[1]))
        .sum()
}

fn context_switch_penalty(previous: &Action, next: &Action) -> usize {
    let mut cost = match (leader_of_action(previous), leader_of_action(next)) {
        (Some(before), Some(after)) if before != after => OTHER_LEADER_COST,
        (Some(_), None) | (None, Some(_)) => TO_OR_FROM_LEADER_COST,
        _ => 0,
    };
    if let (Some(before), Some(after)) = (command_of_action(previous), command_of_action(next))
        && before != after
    {
        cost += OTHER_COMMAND_COST;
    }
    if action_and_message_kind(previous) != action_and_message_kind(next) {
        cost += OTHER_KIND_COST;
    } else if receiver_and_sender(previous) > receiver_and_sender(next) {
        cost += DESCENDING_PROCESS_COST;
    }
    cost
}

/// Returns the leader whose ballot `action` concerns, if any.
fn leader_of_action(action: &Action) -> Option<LeaderId> {
    match action {
        Action::StartElection(leader) | Action::Timeout(leader) | Action::Ping(leader) => {
            Some(*leader)
        }
        _ => Some(action.envelope()?.message.request_ballot()?.leader),
    }
}

fn command_of_action(action: &Action) -> Option<CommandId> {
    match action {
        Action::RetryRequest(_, command) => Some(*command),
        _ => action.envelope()?.message.command(),
    }
}

fn action_and_message_kind(action: &Action) -> (Discriminant<Action>, Option<MessageKind>) {
    let message = action.envelope().map(|envelope| envelope.message.kind());
    (discriminant(action), message)
}

fn receiver_and_sender(action: &Action) -> Option<(ProcessId, ProcessId)> {
    let envelope = action.envelope()?;
    Some((envelope.to, envelope.from))
}
