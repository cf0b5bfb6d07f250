//! The timers that recover from lost messages. The paper assumes reliable channels instead.
//!
//! A timer depends only on the state of its own process. Three rules keep retransmissions from
//! making an overload worse:
//!
//! - A timer fires only when its machine is idle.
//! - The interval between retransmissions is scaled to the delays of the network, the disks and the
//!   processors.
//! - With [`OnDuplicateRequest::Answer`], a replica doesn't use up another slot for a client's
//!   retry.

use std::time::Duration;

use imbl::{OrdMap, OrdSet};

use crate::engine::protocol::{CommandId, OnDuplicateRequest, ProcessId};
use crate::engine::sim::{Action, AwaitedReply, World};

/// The number of retries after which a client abandons a command, if replicas respond only once.
const MAX_RETRIES: u32 = 3;

#[derive(Clone, Copy, Debug)]
struct Timer {
    /// The oldest reply that the process is waiting for. The timer restarts when this changes.
    awaited: AwaitedReply,
    started_at: Duration,
    retries: u32,
}

impl Timer {
    /// Returns the time at which the timer expires. A leader's timer is shorter, because its
    /// replies take only one round trip. A leader therefore retransmits well before the replicas
    /// and clients that depend on it.
    fn deadline(self, interval: Duration) -> Duration {
        match self.awaited {
            AwaitedReply::Response(_) | AwaitedReply::Decision(_) => self.started_at + interval,
            AwaitedReply::Promises(_) | AwaitedReply::Votes(_) => self.started_at + interval / 4,
        }
    }

    /// Returns the action that `process` takes when this timer fires. A leader's timer tracks only
    /// its first scout or commander, but the leader retransmits for all of them. Otherwise, if the
    /// first never finished, the others would never get to retransmit.
    fn action(self, process: ProcessId) -> Action {
        match (process, self.awaited) {
            (ProcessId::Client(client), AwaitedReply::Response(command)) => {
                Action::Resubmit(client, command)
            }
            _ => Action::Resend(process),
        }
    }
}

/// A timer for each process that is waiting for a reply.
#[derive(Clone, Debug, Default)]
pub(super) struct RetransmissionTimers {
    timers: OrdMap<ProcessId, Timer>,
    /// The commands that their clients have given up on.
    abandoned_commands: OrdSet<CommandId>,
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
    pub(super) fn observe_retry(&mut self, process: ProcessId, now: Duration, world: &World) {
        let Some(timer) = self.timers.get_mut(&process) else {
            return;
        };
        timer.started_at = now;
        timer.retries += 1;
        // In the paper's Figure 1, a replica responds only once, so retrying may be futile.
        if let AwaitedReply::Response(command) = timer.awaited
            && timer.retries >= MAX_RETRIES
            && world.context().options.duplicate_request == OnDuplicateRequest::Propose
        {
            self.abandoned_commands.insert(command);
        }
    }

    /// Starts, restarts or cancels the timer of `process` to match its state.
    pub(super) fn sync_with_process_state(
        &mut self,
        process: ProcessId,
        now: Duration,
        world: &World,
    ) {
        let awaited = self.reply_awaited_by(process, world);
        if awaited == self.timers.get(&process).map(|timer| timer.awaited) {
            return;
        }
        let Some(awaited) = awaited else {
            return self.cancel(process);
        };
        let timer = Timer { awaited, started_at: now, retries: 0 };
        self.timers.insert(process, timer);
    }

    /// Returns the next time at which a timer fires, and what its process does then. To save
    /// time, timers whose deadline is at or after `horizon` are ignored.
    ///
    /// A timer waits until its machine is idle. Until then the request may still be unsent, or the
    /// reply may be in the queue, and a retransmission would only add to the backlog.
    pub(super) fn next_expiry(
        &self,
        interval: Duration,
        horizon: Duration,
        busy_until: impl Fn(ProcessId) -> Duration,
    ) -> Option<(Duration, Action)> {
        let timers = self.timers.iter().filter(|(_, timer)| timer.deadline(interval) < horizon);
        let expiries = timers.map(|(&process, timer)| {
            let due = busy_until(process).max(timer.deadline(interval));
            (due, process, timer)
        });
        let (due, process, timer) = expiries.min_by_key(|&(due, ..)| due)?;
        Some((due, timer.action(process)))
    }

    fn reply_awaited_by(&self, process: ProcessId, world: &World) -> Option<AwaitedReply> {
        match process {
            ProcessId::Client(client) => {
                let oldest = world
                    .client(client)?
                    .state
                    .pending
                    .iter()
                    .copied()
                    .find(|command| !self.abandoned_commands.contains(command));
                oldest.map(AwaitedReply::Response)
            }
            ProcessId::Replica(replica) => {
                let replica = world.replica_state(replica);
                let is_waiting = world.is_up(process) && replica.awaits_decision();
                is_waiting.then_some(AwaitedReply::Decision(replica.slot_out))
            }
            ProcessId::Leader(leader) => {
                let leader = world.leader_state(leader);
                let scouts = leader.scouts.keys().copied().map(AwaitedReply::Promises);
                let commanders = leader.commanders.keys().copied().map(AwaitedReply::Votes);
                scouts.chain(commanders).next()
            }
            ProcessId::Acceptor(_) => None,
        }
    }
}
