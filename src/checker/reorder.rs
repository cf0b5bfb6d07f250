//! Makes schedules readable: puts their steps in an order that is easy to follow.

use std::mem::{Discriminant, discriminant};

use crate::protocol::{CommandId, LeaderId, MessageKind, ProcessId};
use crate::sim::{Action, State};

use super::query::Goal;

/// How often a schedule is replayed at most to find a better order.
const MAX_REPLAYS: usize = 3_000;

/// Steps that follow each other, and the place where they could stand instead.
struct BlockMove {
    length: usize,
    from: usize,
    to: usize,
}

/// Puts the steps in an order in which the reader has to think of something new as seldom as possible: what belongs to one
/// ballot stays together, phase by phase. To do so it moves steps that follow each other to another place, as long as that
/// helps.
pub(super) fn reorder_for_reading(start: &State, goal: &Goal, actions: &[Action]) -> Vec<Action> {
    let all_moves = block_moves(actions.len());
    let mut best: Vec<&Action> = actions.iter().collect();
    let mut replays = 0;
    let mut is_better = true;
    while is_better {
        is_better = false;
        for part in &all_moves {
            let moved = apply_move(&best, part);
            if replays == MAX_REPLAYS || reading_cost(&moved) >= reading_cost(&best) {
                continue;
            }
            replays += 1;
            if crashes_and_restarts(&moved) == crashes_and_restarts(&best)
                && goal.is_reached_by(&moved, start)
            {
                best = moved;
                is_better = true;
            }
        }
    }
    best.into_iter().cloned().collect()
}

/// All ways to move some of so many steps.
fn block_moves(count: usize) -> Vec<BlockMove> {
    let mut all = Vec::new();
    for length in 1..=count / 2 {
        for from in 0..=count - length {
            for to in 0..=count - length {
                all.push(BlockMove { length, from, to });
            }
        }
    }
    all
}

/// The steps after a move.
fn apply_move<'a>(actions: &[&'a Action], part: &BlockMove) -> Vec<&'a Action> {
    let steps = part.from..part.from + part.length;
    let mut order = actions.to_vec();
    order.drain(steps.clone());
    order.splice(part.to..part.to, actions[steps].iter().copied());
    order
}

/// What fails and comes back. In another order it would be other faults.
fn crashes_and_restarts<'a>(actions: &[&'a Action]) -> Vec<&'a Action> {
    let mut faults = actions.to_vec();
    faults.retain(|action| matches!(action, Action::Crash(_) | Action::Restart(_)));
    faults
}

/// How hard a schedule is to follow.
fn reading_cost(actions: &[&Action]) -> usize {
    let pairs = actions.windows(2);
    pairs
        .map(|pair| context_switch_cost(pair[0], pair[1]))
        .sum()
}

/// How much a reader has to think of anew from one step to the next: another ballot or command, another phase.
fn context_switch_cost(before: &Action, after: &Action) -> usize {
    let mut distance = match (ballot_owner(before), ballot_owner(after)) {
        (Some(one), Some(other)) if one != other => 100,
        (Some(_), None) | (None, Some(_)) => 60,
        _ => 0,
    };
    if let (Some(one), Some(other)) = (command(before), command(after))
        && one != other
    {
        distance += 40;
    }
    if kind(before) != kind(after) {
        distance += 10;
    } else if receiver_and_sender(before) > receiver_and_sender(after) {
        distance += 1;
    }
    distance
}

/// The leader whose ballot an action belongs to.
fn ballot_owner(action: &Action) -> Option<LeaderId> {
    match action {
        Action::StartElection(leader) | Action::Timeout(leader) | Action::Ping(leader) => {
            Some(*leader)
        }
        _ => Some(action.message()?.message.request_ballot()?.leader),
    }
}

/// The command that an action is about.
fn command(action: &Action) -> Option<CommandId> {
    match action {
        Action::RetryRequest(_, command) => Some(*command),
        _ => action.message()?.message.command(),
    }
}

/// What is done, and with which kind of message.
fn kind(action: &Action) -> (Discriminant<Action>, Option<MessageKind>) {
    let message = action.message().map(|envelope| envelope.message.kind());
    (discriminant(action), message)
}

/// The receiver of a message, and its sender.
fn receiver_and_sender(action: &Action) -> Option<(ProcessId, ProcessId)> {
    let envelope = action.message()?;
    Some((envelope.to, envelope.from))
}
