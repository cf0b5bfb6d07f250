//! Lists the actions that are enabled in a state.

use crate::protocol::ProcessId;
use crate::sim::{Action, ActionKind, Envelope, Machine};

use super::World;

impl World {
    /// Returns the [enabled actions of each kind](Self::enabled_actions_of_kind).
    pub fn enabled_actions(&self) -> Vec<Action> {
        let kinds = ActionKind::ALL.iter();
        kinds
            .flat_map(|&kind| self.enabled_actions_of_kind(kind))
            .collect()
    }

    /// Returns the actions of `kind` that [`World::apply`] accepts, in a fixed order.
    ///
    /// Actions whose arguments are open-ended are left out: partitions, option changes, picked
    /// ballots and proposals, and all requests but the workload's next one. So are wipes, which
    /// Paxos does not tolerate, and the actions that only affect timing.
    pub fn enabled_actions_of_kind(&self, kind: ActionKind) -> Vec<Action> {
        let cluster = self.cluster();
        let in_flight = || self.network.messages_with_copy_counts().map(|(it, _)| it);
        let deliverable = in_flight().filter(|envelope| self.check_deliverable(envelope).is_ok());
        let droppable = in_flight().filter(|envelope| self.check_droppable(envelope).is_ok());
        let leaders = cluster.leaders();
        let is_monitoring = |leader: &_| self.require_monitoring_rival(*leader).is_ok();
        match kind {
            ActionKind::Deliver => deliverable.cloned().map(Action::Deliver).collect(),
            ActionKind::Drop => droppable.cloned().map(Action::Drop).collect(),
            ActionKind::Duplicate => droppable.cloned().map(Action::Duplicate).collect(),
            ActionKind::Crash => Machine::all(cluster)
                .filter(|&machine| self.is_machine_up(machine))
                .map(Action::Crash)
                .collect(),
            ActionKind::Restart => Machine::all(cluster).map(Action::Restart).collect(),
            ActionKind::Elect => leaders
                .filter(|&leader| self.is_up(leader.into()))
                .map(Action::StartElection)
                .collect(),
            ActionKind::Ping => leaders.filter(is_monitoring).map(Action::Ping).collect(),
            ActionKind::Timeout => leaders.filter(is_monitoring).map(Action::Timeout).collect(),
            ActionKind::Resend => cluster
                .processes()
                .filter(|&id| self.is_up(id) && !matches!(id, ProcessId::Acceptor(_)))
                .map(Action::Resend)
                .collect(),
            ActionKind::Request => self
                .next_workload_request()
                .into_iter()
                .filter(|next| self.is_up(next.client.into()))
                .map(|next| Action::Request(next.client, next.op.clone()))
                .collect(),
            ActionKind::Heal => Vec::from_iter(self.has_network_fault().then_some(Action::Heal)),
            ActionKind::Partition
            | ActionKind::Slow
            | ActionKind::Rule
            | ActionKind::Propose
            | ActionKind::Wipe
            | ActionKind::Wait => Vec::new(),
        }
    }

    /// Returns the messages that can be delivered now, once per copy.
    pub fn deliverable_messages(&self) -> impl Iterator<Item = &Envelope> {
        let messages = self.network.all_copies();
        messages.filter(|envelope| self.check_deliverable(envelope).is_ok())
    }

    /// Returns the machines that are down.
    pub fn crashed_machines(&self) -> impl Iterator<Item = Machine> {
        Machine::all(self.cluster()).filter(|&machine| !self.is_machine_up(machine))
    }
}
