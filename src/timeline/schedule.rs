//! The step that a run takes when the user does not pick one, in timed and in untimed mode.

use std::time::Duration;

use crate::protocol::{LeaderId, Message};
use crate::sim::{Action, CommandSubmissionMode, Envelope, MessageRelevance, recovery_action};

use super::message_queue::InFlightMessage;
use super::run_tree::RunTree;

/// Returns the action that the clock schedules next, and its time. Returns `None` in untimed
/// mode, or if nothing will ever happen.
pub fn next_timed_action(run: &RunTree) -> Option<(Duration, Action)> {
    run.clock()?.next_action(run.world())
}

/// Returns the next step of the default schedule, regardless of any recorded steps ahead.
///
/// The newest live message is delivered first, so that a quorum replies before the remaining
/// acceptors hear anything. Messages of slow or crashed nodes come last. When no live message is
/// deliverable, the schedule elects a leader, retransmits what was lost, or submits the next
/// command. A failed leader is replaced only after a ping and a timeout.
///
/// The schedule never restarts a node or heals the network, so it returns `None` while no
/// leader can reach a quorum, or while one that can't keeps answering pings.
pub fn suggested_action(run: &RunTree, workload: CommandSubmissionMode) -> Option<Action> {
    match newest_live_message(run) {
        Some(envelope) => Some(Action::Deliver(envelope.clone())),
        None => recovery_action(run.world(), workload, sender_of_latest_ping(run)),
    }
}

/// Returns the first live message of the latest step that sent one, preferring those whose
/// sender is up and whose link is not slow.
fn newest_live_message(run: &RunTree) -> Option<&Envelope> {
    let world = run.world();
    let is_live = |message: &InFlightMessage<'_>| {
        !world.is_held(message.envelope)
            && world.relevance_of(message.envelope) == MessageRelevance::Live
    };
    let is_prompt = |&Envelope { from, to, .. }: &Envelope| {
        world.is_up(from) && !world.is_slow(from) && !world.is_slow(to)
    };
    [true, false].into_iter().find_map(|wants_prompt| {
        let is_wanted = |message: &InFlightMessage<'_>| {
            is_prompt(message.envelope) == wants_prompt && is_live(message)
        };
        let step = run.messages_in_flight().rfind(is_wanted)?.sent_at_step;
        let first = run
            .messages_in_flight()
            .find(|message| message.sent_at_step == step && is_wanted(message))?;
        Some(first.envelope)
    })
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
