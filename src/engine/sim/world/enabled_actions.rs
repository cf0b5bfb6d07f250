//! The actions that are enabled in a state, and the reasons why others are not.

use super::World;
use crate::engine::protocol::{Ballot, ClientId, CommandId, LeaderId, ProcessId, ServerId, Slot};
use crate::engine::sim::{
    Action, ActionKind, Envelope, InvalidReconfiguration, Machine, SetupError, SizeLimit,
};

impl World {
    /// Returns the [enabled actions of each kind](Self::enabled_actions_of_kind).
    pub fn enabled_actions(&self) -> Vec<Action> {
        ActionKind::ALL.iter().flat_map(|&kind| self.enabled_actions_of_kind(kind)).collect()
    }

    /// Returns the actions of `kind` that [`World::apply`] accepts, in a fixed order.
    ///
    /// Leaves out the actions with open-ended arguments: partitions, option changes, elections with
    /// a given ballot, proposals that bypass the replicas, and client requests other than
    /// [`Self::next_workload_request`]. Also leaves out `Wipe` (erasing an acceptor's disk), which
    /// Paxos does not tolerate; `Slow` and `Wait`, which only affect timing; and `ResendP1a`.
    pub fn enabled_actions_of_kind(&self, kind: ActionKind) -> Vec<Action> {
        let cluster = self.cluster();
        let in_flight = || self.network.messages_with_copy_counts().map(|(envelope, _)| envelope);
        let deliverable = in_flight().filter(|envelope| !self.is_held(envelope));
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
            ActionKind::Submit => self
                .next_workload_request()
                .into_iter()
                .filter(|next| self.is_up(next.client.into()))
                .map(|next| Action::Submit(next.client, next.op.clone()))
                .collect(),
            ActionKind::Heal => Vec::from_iter(self.has_network_fault().then_some(Action::Heal)),
            ActionKind::Partition
            | ActionKind::Slow
            | ActionKind::Option
            | ActionKind::Propose
            | ActionKind::Wipe
            | ActionKind::Wait => Vec::new(),
        }
    }

    /// Returns the messages that can be delivered now, once per copy.
    pub fn deliverable_messages(&self) -> impl Iterator<Item = &Envelope> {
        self.network.all_copies().filter(|envelope| !self.is_held(envelope))
    }

    /// Returns the machines that are down.
    pub fn crashed_machines(&self) -> impl Iterator<Item = Machine> {
        Machine::all(self.cluster()).filter(|&machine| !self.is_machine_up(machine))
    }
}

/// The reason why an action can't be applied in a state.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum NotEnabled {
    /// The process that would take the step is down.
    #[error("{0} is down; restart it first")]
    ProcessDown(ProcessId),
    /// The machine to crash is already down.
    #[error("{0} is already down")]
    AlreadyDown(Machine),
    /// The machine to slow down is already slow.
    #[error("{0} is already slow")]
    AlreadySlow(Machine),
    /// The machine to wipe has no acceptor.
    #[error("{0} is not an acceptor")]
    NotAnAcceptor(Machine),
    /// A fault, such as a crash, targets a single process, but only its whole server can fail.
    #[error(
        "{process} runs on {server}: only the whole server can crash, restart or be partitioned, as in `crash {server}`"
    )]
    Colocated {
        /// The process that was named.
        process: ProcessId,
        /// The server that it runs on.
        server: ServerId,
    },
    /// The message is not in the network.
    #[error("{} from {} to {} is not in flight", .0.message, .0.from, .0.to)]
    NotInFlight(Box<Envelope>),
    /// The message's receiver is down.
    #[error("can't deliver: {0} is down; restart it first")]
    ReceiverDown(ProcessId),
    /// A partition separates the message's sender from its receiver.
    #[error("can't deliver: a partition separates {from} from {to}; heal the network first")]
    Partitioned {
        /// The sender.
        from: ProcessId,
        /// The receiver.
        to: ProcessId,
    },
    /// The message stays within one machine, so the network can't drop or duplicate it.
    #[error("this message stays inside {0}: it cannot be lost or duplicated")]
    LocalMessage(Machine),
    /// The command to retry does not exist.
    #[error("{0} was never requested")]
    NeverRequested(CommandId),
    /// The command to retry belongs to another client.
    #[error(
        "{command} is not a command of {client}: only the client that submitted it can retry it"
    )]
    WrongClient {
        /// The client that tried to retry it.
        client: ClientId,
        /// The command.
        command: CommandId,
    },
    /// All command ids are in use.
    #[error("a run can have at most {0} commands")]
    TooManyCommands(usize),
    /// The run has as many steps as a [`RunTree`](crate::engine::timeline::RunTree) can hold.
    #[error("this run has reached its size limit, with {0} steps in all its branches")]
    RunIsFull(usize),
    /// The run has room for more steps, but has reached another limit on its size.
    #[error("this run has reached its size limit of {0}")]
    RunIsTooLarge(SizeLimit),
    /// The runs of the file that is being opened have reached a limit on their total size.
    #[error("the runs in this file are too long in total: the limit is {0}")]
    FileIsTooLong(SizeLimit),
    /// The action names a process that doesn't exist, or sets an invalid option.
    #[error(transparent)]
    InvalidSetup(#[from] SetupError),
    /// No link is cut and no machine is slow.
    #[error("the network is not partitioned, and no node is slow")]
    NothingToHeal,
    /// A reconfiguration command names an impossible configuration.
    #[error(transparent)]
    InvalidReconfiguration(#[from] InvalidReconfiguration),
    /// The paper's WINDOW can't change after a reconfiguration is requested. Otherwise replicas
    /// could disagree on the configuration of a slot.
    #[error(
        "the window can't change once a reconfiguration has been requested: it determines \
         where a new configuration takes effect"
    )]
    WindowIsFixed,
    /// Acceptors have nothing to retransmit.
    #[error("{0} has nothing to resend, because acceptors only send replies")]
    NothingToResend(ProcessId),
    /// The leader of an [`Action::ResendP1a`] is not active. `ResendP1a` is only for repeating a
    /// `p1a` after phase 1. During phase 1, use [`Action::Resend`].
    #[error("{0} is not active; to resend the p1a of a running scout, use `resend {0}`")]
    NotActive(LeaderId),
    /// The leader has no other leader to ping or suspect.
    #[error("{0} is not monitoring another leader")]
    NoRival(LeaderId),
    /// A leader may not go back to a lower ballot or use one twice.
    #[error("can't use ballot {ballot}: {leader} needs a ballot higher than {current}")]
    BallotTooLow {
        /// The leader that was to use it.
        leader: LeaderId,
        /// The ballot that was asked for.
        ballot: Ballot,
        /// The leader's `ballot_num`.
        current: Ballot,
    },
    /// The ballot's round is too high. The field is the highest round allowed.
    #[error("the round of a ballot can be at most {0}")]
    RoundTooHigh(u32),
    /// The slot of an [`Action::Propose`] is before the first slot, or far beyond the end of the
    /// log.
    #[error("can't propose for slot {slot}: expected a slot from {first} to {last}")]
    SlotOutOfRange {
        /// The slot that was asked for.
        slot: Slot,
        /// The lowest valid slot.
        first: Slot,
        /// The highest valid slot.
        last: Slot,
    },
    /// An [`Action::Propose`] carries a reconfiguration, or comes after one was requested. The
    /// action bypasses the replicas, and only they know which configuration decides a slot.
    #[error(
        "in a run with a reconfiguration, proposals must come from a replica; use `submit` instead"
    )]
    ProposalNeedsReplica,
}
