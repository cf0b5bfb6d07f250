//! The timers that recover from lost messages. The paper assumes reliable channels instead.

use std::time::Duration;

use imbl::OrdMap;

use crate::protocol::{Ballot, ClientId, CommandId, PValue, ProcessId, Slot};
use crate::sim::schedule::retry::{
    action_to_unblock_replica, awaits_decision, leader_retry_action,
};
use crate::sim::schedule::workload::{command_to_retry, next_op};
use crate::sim::{Action, World};

/// The oldest reply that a process is waiting for. Its timer restarts when this changes.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum AwaitedReply {
    Response(CommandId),
    Decision(Slot),
    Promises(Ballot),
    Votes(PValue),
}

/// A timer for each process that is waiting for a reply.
#[derive(Clone, Debug, Default)]
pub(super) struct RetransmissionTimers {
    waiting_since: OrdMap<ProcessId, (Duration, AwaitedReply)>,
}

impl RetransmissionTimers {
    pub(super) fn is_waiting(&self, process: ProcessId) -> bool {
        self.waiting_since.contains_key(&process)
    }

    /// Cancels the timer of `process`. [`Self::sync_with_process_state`] restarts it if needed.
    pub(super) fn cancel(&mut self, process: ProcessId) {
        self.waiting_since.remove(&process);
    }

    /// Starts, restarts or cancels the timer of `process` to match its state.
    pub(super) fn sync_with_process_state(
        &mut self,
        process: ProcessId,
        now: Duration,
        world: &World,
    ) {
        let awaited = reply_awaited_by(world, process);
        let timer = self.waiting_since.get(&process);
        if awaited == timer.map(|(_, awaited)| *awaited) {
            return;
        }
        match awaited {
            Some(awaited) => _ = self.waiting_since.insert(process, (now, awaited)),
            None => self.cancel(process),
        }
    }

    /// Returns the process that has waited longest, and the time at which its timer fires.
    pub(super) fn next_expiry(&self, interval: Duration) -> Option<(Duration, ProcessId)> {
        let timers = self.waiting_since.iter();
        timers
            .map(|(&process, &(since, _))| (since + interval, process))
            .min()
    }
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
    let last_answered = state.responses.keys().next_back();
    let latest = state
        .pending
        .last()
        .filter(|&latest| Some(latest) > last_answered);
    command_to_retry(world, client).or(latest.copied())
}

/// Returns the action to take when the timer of `process` fires. It resends even if that is futile.
pub(super) fn action_on_timeout(world: &World, process: ProcessId) -> Action {
    let retry = match process {
        ProcessId::Client(client) => Some(match command_to_retry(world, client) {
            Some(command) => Action::RetryRequest(client, command),
            None => Action::Request(client, next_op(world)),
        }),
        ProcessId::Replica(id) => action_to_unblock_replica(world, world.replica_state(id)),
        ProcessId::Leader(id) => leader_retry_action(world, world.leader_state(id)),
        ProcessId::Acceptor(_) => None,
    };
    retry.unwrap_or(Action::Resend(process))
}
