//! Lists the actions that are enabled in a state.

use crate::protocol::{Cluster, ProcessId};
use crate::sim::{Action, ActionKind, Envelope, Machine, ProcessRef};

use super::World;

impl World {
    /// Returns the enabled actions in a fixed order: those on messages, those of each process, and
    /// the next request of the workload.
    ///
    /// [`World::apply`] accepts more than these: any request, partition, wipe or option change,
    /// for example, and a timeout of a leader that is idle rather than preempted.
    pub fn enabled_actions(&self) -> Vec<Action> {
        self.enabled_actions_where(|_| true)
    }

    /// Like [`Self::enabled_actions`], but only for the kinds of action that are `wanted`.
    pub(crate) fn enabled_actions_where(&self, wanted: impl Fn(ActionKind) -> bool) -> Vec<Action> {
        let mut actions = Vec::new();
        let mut add = |action: Action| {
            if wanted(action.kind()) {
                actions.push(action);
            }
        };
        for (envelope, _) in self.network.messages_with_copy_counts() {
            if self.is_up(envelope.to) && self.are_connected(envelope.from, envelope.to) {
                add(Action::Deliver(envelope.clone()));
            }
            let wants_fault = wanted(ActionKind::Drop) || wanted(ActionKind::Duplicate);
            if wants_fault && !envelope.is_local(self.cluster()) {
                add(Action::Drop(envelope.clone()));
                add(Action::Duplicate(envelope.clone()));
            }
        }
        for (process, state) in self.processes() {
            add_process_actions(self.cluster(), process, state, &mut add);
        }
        if let Some(next) = self.next_workload_request()
            && self.is_up(next.client.into())
        {
            add(Action::Request(next.client, next.op.clone()));
        }
        actions
    }

    /// Returns the enabled actions of `kind`, in a fixed order.
    ///
    /// The only request listed is the workload's next one. Pings and timeouts are listed only for
    /// preempted leaders. Partitions, wipes and option changes are never listed.
    pub fn enabled_actions_of_kind(&self, kind: ActionKind) -> Vec<Action> {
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
            _ => self.enabled_actions_where(|other| other == kind),
        }
    }

    /// Returns the messages that can be delivered now, once per copy.
    pub fn deliverable_messages(&self) -> impl Iterator<Item = &Envelope> {
        let messages = self.network.all_copies();
        messages.filter(|envelope| self.check_deliverable(envelope).is_ok())
    }
}

/// Calls `add` with each action of `process`. Those of a server are listed with its first process.
fn add_process_actions(
    cluster: Cluster,
    process: ProcessId,
    state: ProcessRef<'_>,
    add: &mut impl FnMut(Action),
) {
    let machine = Machine::hosting(process, cluster);
    let is_first = machine.processes().next() == Some(process);
    if !state.is_up() {
        if is_first {
            add(Action::Restart(machine));
        }
        return;
    }
    if let ProcessId::Leader(leader) = process {
        add(Action::StartElection(leader));
    }
    if is_first {
        add(Action::Crash(machine));
    }
    if !matches!(process, ProcessId::Acceptor(_)) {
        add(Action::Resend(process));
    }
    if let ProcessRef::Leader(leader) = state
        && leader.state.preempted_by.is_some()
    {
        add(Action::Timeout(leader.state.id));
    }
}
