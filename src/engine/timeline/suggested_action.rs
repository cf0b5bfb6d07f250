//! Picks the next step of a run when the user does not.
//!
//! In timed mode, a virtual clock picks it. Otherwise the *default schedule* does: the fixed rules
//! of [`suggested_action()`].

use std::time::Duration;

use super::run_tree::RunTree;
use crate::engine::protocol::{LeaderId, Message};
use crate::engine::sim::{
    Action, CommandSubmissionMode, Envelope, Progress, recovery_action, takeover_action,
};

/// Limits [`run_until_idle`], because dueling leaders never become idle.
const MAX_STEPS_UNTIL_IDLE: usize = 500;

/// Returns the action that the clock schedules next, and its time. Returns `None` in untimed
/// mode, or if nothing will ever happen.
pub fn next_timed_action(run: &RunTree) -> Option<(Duration, Action)> {
    run.clock()?.next_action(run.world())
}

/// Returns the next step of the default schedule, regardless of any recorded steps ahead.
///
/// Messages are delivered in this order, and oldest first within each class, so no message
/// overtakes another on its link:
///
/// 1. Messages between the acceptors and a leader in phase 1, replies before requests.
/// 2. Other messages to leaders, replicas and clients.
/// 3. Other messages to acceptors.
/// 4. Messages to or from a slow node, again in the order above.
/// 5. Messages whose sender has crashed.
///
/// Every message is delivered, even one that changes nothing. Only when none is deliverable does
/// the schedule elect a leader, retransmit what was lost, or submit the next command. A failed
/// leader is replaced only after a ping and a timeout.
///
/// That ping and timeout come before class 5, so that the new leader finds the votes as they were
/// at the crash.
///
/// The schedule never restarts a node or heals the network. In a cluster that is
/// [stuck](Progress::Stuck), it only delivers what is in flight, unless a leader can still finish
/// an open slot. The result is `None` when a stuck cluster has nothing left to do, or when every
/// client is waiting for something that can't arrive.
pub fn suggested_action(run: &RunTree, submission_mode: CommandSubmissionMode) -> Option<Action> {
    let (world, queue) = (run.world(), &run.nodes.current().message_queue);
    let next = queue.next_to_deliver(world);
    let non_delivery = match next {
        None => recovery_action(world, submission_mode, sender_of_latest_ping(run)),
        Some(envelope) if world.is_up(envelope.from) => None,
        Some(_) => takeover_action(world, sender_of_latest_ping(run)),
    };
    non_delivery
        .filter(|action| !is_futile(run, action))
        .or_else(|| next.cloned().map(Action::Deliver))
}

/// Returns a copy of `run` that has followed the schedule to its end, without new commands. Returns
/// `None` if that takes too many steps.
pub fn run_until_idle(run: &RunTree) -> Option<RunTree> {
    let mut run = run.clone();
    for _ in 0..MAX_STEPS_UNTIL_IDLE {
        match suggested_action(&run, CommandSubmissionMode::Manual) {
            Some(action) => run.apply(action).ok()?,
            None => return Some(run),
        }
    }
    None
}

/// Returns `true` if `action` can't help: either the cluster is stuck and can't finish an open
/// slot, or `action` is a resend while the log is blocked at one slot, for example by a bug that
/// makes an acceptor refuse to vote.
fn is_futile(run: &RunTree, action: &Action) -> bool {
    let progress = Progress::of(run.state(), None);
    let has_stalled_slot =
        progress.structural_blocker().is_some_and(|blocker| blocker.stalled_slot().is_some());
    let is_hopeless = progress.is_stuck() && !Progress::may_finish_open_slot(run.state(), None);
    is_hopeless || has_stalled_slot && matches!(action, Action::Resend(_))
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
