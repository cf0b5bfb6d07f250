//! The timers that recover from lost messages. The paper assumes reliable channels instead.
//!
//! A timer depends only on the state of its own process. Three rules keep retransmissions from
//! feeding an overload: a timer fires only when its machine is idle, the interval grows with the
//! costs, and a replica that answers duplicate requests gives a retry no slot of its own.

use std::time::Duration;

use imbl::OrdMap;

use crate::protocol::{Ballot, ClientId, CommandId, OnDuplicateRequest, PValue, ProcessId, Slot};
use crate::sim::schedule::retry::awaits_decision;
use crate::sim::schedule::workload::next_op;
use crate::sim::{Action, World};

/// The number of retries after which a process tries something else, if there is anything.
const MAX_RETRIES: u32 = 2;

/// The oldest reply that a process is waiting for. Its timer restarts when this changes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum AwaitedReply {
    Response(CommandId),
    Decision(Slot),
    Promises(Ballot),
    Votes(PValue),
}

#[derive(Clone, Copy, Debug)]
struct Timer {
    awaited: AwaitedReply,
    started: Duration,
    retries: u32,
}

impl Timer {
    /// Returns the action that `process` takes when this timer fires.
    fn action(self, process: ProcessId, world: &World) -> Action {
        let gives_up = self.retries >= MAX_RETRIES;
        match (process, self.awaited) {
            // In Figure 1 a replica responds only once, so retrying may be futile.
            (ProcessId::Client(client), _) if gives_up && !answers_duplicates(world) => {
                Action::Request(client, next_op(world))
            }
            (ProcessId::Client(client), AwaitedReply::Response(command)) => {
                Action::RetryRequest(client, command)
            }
            // An acceptor that missed the p1a never accepts the p2a, however often it is sent.
            (ProcessId::Leader(leader), AwaitedReply::Votes(_)) if gives_up => {
                Action::StartElection(leader)
            }
            _ => Action::Resend(process),
        }
    }
}

/// A timer for each process that is waiting for a reply.
#[derive(Clone, Debug, Default)]
pub(super) struct RetransmissionTimers {
    timers: OrdMap<ProcessId, Timer>,
}

impl RetransmissionTimers {
    pub(super) fn is_waiting(&self, process: ProcessId) -> bool {
        self.timers.contains_key(&process)
    }

    /// Cancels the timer of `process`. [`Self::sync_with_process_state`] restarts it if needed.
    pub(super) fn cancel(&mut self, process: ProcessId) {
        self.timers.remove(&process);
    }

    /// Restarts the timer of `process` after a retransmission.
    pub(super) fn observe_retry(&mut self, process: ProcessId, now: Duration) {
        if let Some(timer) = self.timers.get_mut(&process) {
            timer.started = now;
            timer.retries += 1;
        }
    }

    /// Starts, restarts or cancels the timer of `process` to match its state.
    pub(super) fn sync_with_process_state(
        &mut self,
        process: ProcessId,
        now: Duration,
        world: &World,
    ) {
        let awaited = reply_awaited_by(world, process);
        if awaited == self.timers.get(&process).map(|timer| timer.awaited) {
            return;
        }
        let Some(awaited) = awaited else {
            return self.cancel(process);
        };
        let timer = Timer {
            awaited,
            started: now,
            retries: 0,
        };
        self.timers.insert(process, timer);
    }

    /// Returns the next time at which a timer fires, and what its process does then.
    ///
    /// A timer waits until its machine is idle. Until then the request may still be unsent, or the
    /// reply may be in the queue, and a retransmission would only add to the backlog.
    pub(super) fn next_expiry(
        &self,
        interval: Duration,
        busy_until: impl Fn(ProcessId) -> Duration,
        world: &World,
    ) -> Option<(Duration, Action)> {
        let expiries = self.timers.iter().map(|(&process, timer)| {
            let due = busy_until(process).max(timer.started + interval);
            (due, process, timer)
        });
        let (due, process, timer) = expiries.min_by_key(|&(due, ..)| due)?;
        Some((due, timer.action(process, world)))
    }
}

fn answers_duplicates(world: &World) -> bool {
    world.context().options.duplicate_request == OnDuplicateRequest::Answer
}

fn reply_awaited_by(world: &World, process: ProcessId) -> Option<AwaitedReply> {
    match process {
        ProcessId::Client(client) => awaited_command(world, client).map(AwaitedReply::Response),
        ProcessId::Replica(replica) => {
            let replica = world.replica_state(replica);
            let is_waiting = world.is_up(process) && awaits_decision(replica);
            is_waiting.then_some(AwaitedReply::Decision(replica.slot_out))
        }
        ProcessId::Leader(leader) => {
            let leader = world.leader_state(leader);
            if !leader.is_active_or_campaigning() {
                return None;
            }
            if leader.is_scouting() {
                return Some(AwaitedReply::Promises(leader.ballot_num));
            }
            let mut pvalues = leader.commanders.keys().copied();
            let oldest = pvalues.find(|pvalue| pvalue.ballot == leader.ballot_num);
            oldest.map(AwaitedReply::Votes)
        }
        ProcessId::Acceptor(_) => None,
    }
}

/// Returns the outstanding command of `client`, ignoring any that it has abandoned.
fn awaited_command(world: &World, client: ClientId) -> Option<CommandId> {
    let state = &world.client(client)?.state;
    if answers_duplicates(world) {
        return state.pending.first().copied();
    }
    let last_answered = state.responses.keys().next_back();
    let latest = state.pending.last();
    latest
        .filter(|&latest| Some(latest) > last_answered)
        .copied()
}
