//! The step that a run takes when the user does not pick one, in timed and in untimed mode.

use std::time::Duration;

use super::message_queue::InFlightMessage;
use super::run_tree::RunTree;
use crate::protocol::{LeaderId, Message, ProcessId};
use crate::sim::{Action, CommandSubmissionMode, Envelope, Step, recovery_action};

/// Returns the action that the clock schedules next, and its time. Returns `None` in untimed
/// mode, or if nothing will ever happen.
pub fn next_timed_action(run: &RunTree) -> Option<(Duration, Action)> {
    run.clock()?.next_action(run.world())
}

/// Returns the next step of the default schedule, regardless of any recorded steps ahead.
///
/// Every message is delivered, even one that changes nothing. Only when none is deliverable does
/// the schedule elect a leader, retransmit what was lost, or submit the next command. A failed
/// leader is replaced only after a ping and a timeout.
///
/// The schedule never restarts a node or heals the network, so it returns `None` once every
/// client is waiting for something that can't arrive.
pub fn suggested_action(run: &RunTree, workload: CommandSubmissionMode) -> Option<Action> {
    match next_message(run) {
        Some(envelope) => Some(Action::Deliver(envelope.clone())),
        None => recovery_action(run.world(), workload, sender_of_latest_ping(run)),
    }
}

/// Returns the oldest of the deliverable messages that have the least reason to wait.
fn next_message(run: &RunTree) -> Option<&Envelope> {
    let world = run.world();
    let messages = run.messages_in_flight();
    let deliverable = messages.filter(|message| !world.is_held(message.envelope));
    let next = deliverable.min_by_key(|message| {
        let Envelope { from, to, .. } = *message.envelope;
        let is_late = !world.is_up(from) || world.is_slow(from) || world.is_slow(to);
        // The schedule starts nothing while a message is deliverable, so only the user can overtake.
        let is_overtaken = !message.follows_latest_start;
        // One exchange is finished before the next begins, which keeps few messages in flight.
        let is_to_acceptor = matches!(to, ProcessId::Acceptor(_));
        let is_from_client = matches!(from, ProcessId::Client(_));
        (
            is_late,
            is_retry_at_once(run, message),
            is_overtaken,
            is_to_acceptor,
            is_from_client,
        )
    })?;
    Some(next.envelope)
}

/// Returns `true` for the p1a of a leader that answers its preemption with another election. It
/// waits for the rival's phase 2, so that the leaders take turns instead of dueling forever.
fn is_retry_at_once(run: &RunTree, message: &InFlightMessage<'_>) -> bool {
    let is_p1a = matches!(message.envelope.message, Message::P1a { .. });
    is_p1a
        && run
            .step_at(message.sent_at_step)
            .is_some_and(Step::retries_at_once)
}

/// Returns the leader that sent the latest ping, if only pings have been handled since.
fn sender_of_latest_ping(run: &RunTree) -> Option<LeaderId> {
    let is_ping = |envelope: &Envelope| matches!(envelope.message, Message::Ping { .. });
    let mut actions = run.past_steps_newest_first().map(|(_, step)| &step.action);
    match actions.find(|action| !action.envelope().is_some_and(is_ping))? {
        Action::Ping(leader) => Some(*leader),
        _ => None,
    }
}
