//! Picks the next step of a run when the user does not.
//!
//! In timed mode, a virtual clock picks the step. Otherwise it comes from the *default schedule*,
//! which is the fixed set of rules in [`suggested_action()`].

use std::time::Duration;

use super::run_tree::RunTree;
use crate::engine::protocol::{LeaderId, Message};
use crate::engine::sim::{
    Action, CommandSubmissionMode, Envelope, ProgressVerdict, action_when_nothing_is_deliverable,
    election_step_if_leaderless,
};

/// Limits [`run_until_idle`], because dueling leaders never become idle.
const MAX_STEPS_UNTIL_IDLE: usize = 500;

/// Returns the action that the clock schedules next, and its time. Returns `None` in untimed
/// mode, or if nothing will ever happen.
pub fn next_timed_action(run: &RunTree) -> Option<(Duration, Action)> {
    run.clock()?.next_action(run.world())
}

/// Returns the next step of the default schedule. Undone steps don't affect the result.
///
/// The messages from one process to another form a *link*, and stay in order. Each link belongs to
/// one of the classes below, and earlier classes are served first. Within a class, the oldest
/// message goes first.
///
/// 1. Links between the acceptors and a leader in phase 1, replies before requests. Among the
///    acceptors that will make up the leader's quorum, the one with the latest vote gets its `p1a`
///    last. A single step then shows both its report and the effect on the leader's proposal.
/// 2. Links that carry a rejection.
/// 3. Other links to leaders, replicas and clients, and from a leader that has been replaced but
///    is still active.
/// 4. Other links to acceptors.
/// 5. Links with messages that are left over from an election. These are the links that still carry
///    a `p1a` and, while the winner is in phase 2, the links between the acceptors and the other
///    leaders.
/// 6. Links to or from a node that the user has slowed down, again in the order above.
/// 7. Links whose sender has crashed.
///
/// In a duel between leaders, classes 2 and 5 are not used, and any link that carries a `p1a` or a
/// `p1b` is in class 1. As a result, all acceptors first adopt the new ballot, and then all of them
/// reject the old one. Only older messages on the same links are delivered in between.
///
/// Every message is delivered, even one that changes nothing. Only when none is deliverable does
/// the schedule elect a leader, retransmit what was lost, or submit the next command. A failed
/// leader is replaced only after a ping and a timeout.
///
/// As an exception, an election starts even if messages from crashed senders (class 7) are still in
/// flight. The new leader therefore finds the votes as they were at the time of the crash.
///
/// The schedule never restarts a node or heals the network, so a cluster can get
/// [stuck](ProgressVerdict::Stuck), which means that it can't decide any new command. In a stuck
/// cluster, the schedule only delivers the messages in flight, unless a leader can still finish a
/// slot that it has begun.
///
/// Returns `None` if a stuck cluster has nothing left to do, or if every client is waiting for
/// something that can't arrive.
pub fn suggested_action(run: &RunTree, submission_mode: CommandSubmissionMode) -> Option<Action> {
    let (world, queue) = (run.world(), &run.nodes.current().message_queue);
    let next_message = queue.next_to_deliver(world);
    let action_instead_of_delivery = match next_message {
        None => {
            action_when_nothing_is_deliverable(world, submission_mode, sender_of_latest_ping(run))
        }
        Some(envelope) if world.is_up(envelope.from) => None,
        Some(_) => election_step_if_leaderless(world, sender_of_latest_ping(run)),
    };
    action_instead_of_delivery
        .filter(|action| !is_futile(run, action))
        .or_else(|| next_message.cloned().map(Action::Deliver))
}

/// Returns a copy of `run` that has followed the schedule to its end, without new commands. Returns
/// `None` if that takes too many steps, or if the run [is full](RunTree::is_full).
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

/// Returns `true` if `action` can't help the cluster make progress. There are two cases:
///
/// - The cluster is stuck and can't finish any open slot, so no action helps.
/// - `action` is a resend, and the log has stopped at a slot that a resend can't decide. Either the
///   slot's commander has exited, or a bug makes acceptors refuse to vote in that slot.
fn is_futile(run: &RunTree, action: &Action) -> bool {
    let progress = ProgressVerdict::of(run.state(), None);
    let has_stalled_slot =
        progress.structural_blocker().is_some_and(|blocker| blocker.stalled_slot().is_some());
    let is_hopeless =
        progress.is_stuck() && !ProgressVerdict::may_finish_open_slot(run.state(), None);
    is_hopeless || has_stalled_slot && matches!(action, Action::Resend(_))
}

/// Returns the leader that sent the latest ping. Returns `None` if any later step did something
/// other than deliver, drop or duplicate a ping.
fn sender_of_latest_ping(run: &RunTree) -> Option<LeaderId> {
    let is_ping = |envelope: &Envelope| matches!(envelope.message, Message::Ping { .. });
    let mut actions = run.past_steps_newest_first().map(|(_, step)| &step.action);
    match actions.find(|action| !action.envelope().is_some_and(is_ping))? {
        Action::Ping(leader) => Some(*leader),
        _ => None,
    }
}
