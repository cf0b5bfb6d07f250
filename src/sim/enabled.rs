//! What can happen next.

use crate::protocol::{Cluster, ProcessId};

use super::{Action, Envelope, Machine, ProcessRef, World};

impl World {
    /// What can happen next, in a fixed order: deliver, drop, duplicate of each distinct message; elect, crash or
    /// restart, resend, timeout of each process; the next request of the workload. [`World::apply`] accepts more:
    /// any request, any partition, any rule.
    pub fn enabled(&self) -> Vec<Action> {
        let mut actions = Vec::new();
        self.push_message_actions(&mut actions);
        for (process, local) in self.processes() {
            push_process_actions(self.cluster(), process, local, &mut actions);
        }
        if let Some(next) = self.next_workload_request()
            && self.is_up(next.client.into())
        {
            actions.push(Action::Request(next.client, next.op.clone()));
        }
        actions
    }

    /// The messages that can arrive now.
    pub fn deliverable(&self) -> impl Iterator<Item = &Envelope> {
        let messages = self.network.all_copies();
        messages.filter(|envelope| self.can_deliver(envelope).is_ok())
    }

    fn push_message_actions(&self, actions: &mut Vec<Action>) {
        for (envelope, _) in self.network.distinct() {
            if self.can_deliver(envelope).is_ok() {
                actions.push(Action::Deliver(envelope.clone()));
            }
            if !envelope.is_local(self.cluster()) {
                actions.push(Action::Drop(envelope.clone()));
                actions.push(Action::Duplicate(envelope.clone()));
            }
        }
    }
}

/// What a process can do by itself: elect, crash or restart, resend, timeout. What a whole server does stands at its first
/// process.
fn push_process_actions(
    cluster: Cluster,
    process: ProcessId,
    local: ProcessRef<'_>,
    actions: &mut Vec<Action>,
) {
    let machine = Machine::hosting(process, cluster);
    let is_first = machine.processes().next() == Some(process);
    if !local.is_up() {
        if is_first {
            actions.push(Action::Restart(machine));
        }
        return;
    }
    if let ProcessId::Leader(leader) = process {
        actions.push(Action::StartElection(leader));
    }
    if is_first {
        actions.push(Action::Crash(machine));
    }
    if !matches!(process, ProcessId::Acceptor(_)) {
        actions.push(Action::Resend(process));
    }
    if let ProcessRef::Leader(node) = local
        && node.state.preempted_by.is_some()
    {
        actions.push(Action::Timeout(node.state.id));
    }
}
