//! Lists the actions that are enabled in a state.

use crate::protocol::{Cluster, ProcessId};

use super::{Action, ActionKind, Envelope, Machine, ProcessRef, World};

impl World {
    /// Returns the enabled actions in a fixed order: those on messages, those of each process, and
    /// the next request of the workload.
    ///
    /// [`World::apply`] accepts more than these: any request, partition or option change, for
    /// example.
    pub fn enabled(&self) -> Vec<Action> {
        let mut actions = Vec::new();
        self.push_message_actions(&mut actions);
        for (process, state) in self.processes() {
            push_process_actions(self.cluster(), process, state, &mut actions);
        }
        if let Some(next) = self.next_workload_request()
            && self.is_up(next.client.into())
        {
            actions.push(Action::Request(next.client, next.op.clone()));
        }
        actions
    }

    /// Returns the enabled actions of `kind`, in a fixed order.
    ///
    /// The only request listed is the workload's next one. Partitions and option changes are never
    /// listed, because there are too many.
    pub fn enabled_of_kind(&self, kind: ActionKind) -> Vec<Action> {
        match kind {
            ActionKind::Heal if self.partition.is_some() => vec![Action::Heal],
            ActionKind::Ping => {
                let mut leaders: Vec<_> = self.leaders.iter().collect();
                leaders.retain(|leader| leader.up && leader.state.preempted_by.is_some());
                let pings = leaders.iter().map(|leader| Action::Ping(leader.state.id));
                pings.collect()
            }
            // Includes the machines that are up.
            ActionKind::Restart => Machine::all(self.cluster()).map(Action::Restart).collect(),
            _ => {
                let mut actions = self.enabled();
                actions.retain(|action| action.kind() == kind);
                actions
            }
        }
    }

    /// Returns the messages that can be delivered now, once per copy.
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

/// Appends the actions of one process. Those of a server are listed with its first process.
fn push_process_actions(
    cluster: Cluster,
    process: ProcessId,
    state: ProcessRef<'_>,
    actions: &mut Vec<Action>,
) {
    let machine = Machine::hosting(process, cluster);
    let is_first = machine.processes().next() == Some(process);
    if !state.is_up() {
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
    if let ProcessRef::Leader(leader) = state
        && leader.state.preempted_by.is_some()
    {
        actions.push(Action::Timeout(leader.state.id));
    }
}
