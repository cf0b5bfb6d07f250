//! Applies an action to a [`World`].

use std::sync::Arc;

use crate::protocol::{
    Ballot, ClientId, Command, CommandId, LeaderId, Op, OptionChange, ProcessId, ServerId, Slot,
};
use crate::sim::process::ProcessInput;
use crate::sim::setup::check_config;
use crate::sim::{
    Action, Envelope, EnvironmentEvent, Event, InvalidReconfiguration, Machine, Partition,
    SetupError,
};

use super::World;

/// The reason why an action can't be applied in a state.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
pub enum NotEnabled {
    /// The process that would take the step is down.
    #[error("{0} is crashed; restart it first")]
    ProcessDown(ProcessId),
    /// The machine to crash is already down.
    #[error("{0} is already crashed")]
    AlreadyDown(Machine),
    /// The machine to wipe has no acceptor.
    #[error("{0} is not an acceptor")]
    NotAnAcceptor(Machine),
    /// A fault names one process of a server instead of the whole server.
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
    #[error("can't deliver: {0} is crashed; restart it first")]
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
    /// The run has reached the size limit of a [`RunTree`](crate::timeline::RunTree).
    #[error(
        "this run is full after {0} steps, and all of them are kept: go back or start a new run"
    )]
    RunIsFull(u32),
    /// The action names a process that doesn't exist, or sets an invalid option.
    #[error(transparent)]
    InvalidSetup(#[from] SetupError),
    /// There is no partition to heal.
    #[error("the network is not partitioned")]
    NotPartitioned,
    /// A reconfiguration command names an impossible configuration.
    #[error(transparent)]
    InvalidReconfiguration(#[from] InvalidReconfiguration),
    /// Replicas that used different windows could disagree on the configuration of a slot.
    #[error(
        "the window can't change after the first command in a cluster with standby acceptors: it \
         determines where a new configuration takes effect"
    )]
    WindowIsFixed,
    /// Acceptors have nothing to retransmit.
    #[error("acceptors only reply: {0} has nothing to resend")]
    NothingToResend(ProcessId),
    /// The leader has no other leader to ping or suspect.
    #[error("{0} is not monitoring another leader")]
    NoRival(LeaderId),
    /// A leader may not go back to a lower ballot or use one twice.
    #[error("can't use ballot {ballot}: {} needs one higher than {current}", .ballot.leader)]
    BallotTooLow {
        /// The ballot that was asked for.
        ballot: Ballot,
        /// The leader's `ballot_num`.
        current: Ballot,
    },
    /// The ballot's round exceeds this limit.
    #[error("the round of a ballot can be at most {0}")]
    RoundTooHigh(u32),
    /// A direct proposal is before the first slot, or far beyond the end of the log.
    #[error("can't propose for slot {slot}: expected a slot from {first} to {last}")]
    SlotOutOfRange {
        /// The slot that was asked for.
        slot: Slot,
        /// The lowest valid slot.
        first: Slot,
        /// The highest valid slot.
        last: Slot,
    },
    /// Only a replica knows which configuration decides a slot.
    #[error("with standby acceptors, proposals must come from a replica; use `request` instead")]
    ProposalNeedsReplica,
}

/// The limit on commands per run, set by the range of [`CommandId`].
const MAX_COMMANDS: usize = u16::MAX as usize;

pub(super) type ApplyResult = Result<Vec<Event>, NotEnabled>;

impl World {
    /// Applies `action` and returns its events in order.
    ///
    /// # Errors
    ///
    /// Returns [`NotEnabled`] if `action` can't be applied. The world is then unchanged.
    pub fn apply(&mut self, action: &Action) -> ApplyResult {
        match action {
            Action::Request(client, op) => self.request(*client, op),
            Action::RetryRequest(client, command) => self.send_request(*client, *command),
            Action::StartElection(leader) => self.start_election(*leader),
            Action::StartElectionWith(ballot) => self.start_election_with(*ballot),
            Action::Propose(proposal) => self.propose(proposal),
            Action::Deliver(envelope) => self.deliver(envelope),
            Action::Drop(envelope) => self.drop_message(envelope),
            Action::Duplicate(envelope) => self.duplicate(envelope),
            Action::Crash(machine) => self.crash(*machine),
            Action::Restart(machine) => self.restart(*machine),
            Action::Wipe(machine) => self.wipe(*machine),
            Action::Partition(partition) => self.set_partition(partition),
            Action::Heal => self.heal(),
            Action::Resend(process) => self.resend(*process),
            Action::Ping(leader) => self.ping(*leader),
            Action::Timeout(leader) => self.timeout(*leader),
            Action::SetOption(change) => self.set_option(*change),
        }
    }

    fn request(&mut self, client: ClientId, op: &Op) -> ApplyResult {
        self.require_up(client.into())?;
        self.require_valid_new_command(op)?;
        if let Some(next) = self.next_workload_request()
            && next.client == client
            && next.op == *op
        {
            self.requests_issued += 1;
        }
        let command = self.add_command(Command {
            client: Some(client),
            op: op.clone(),
        });
        self.send_request(client, command)
    }

    pub(super) fn require_valid_new_command(&self, op: &Op) -> Result<(), NotEnabled> {
        self.check_op(op)?;
        if self.context.commands.len() >= MAX_COMMANDS {
            return Err(NotEnabled::TooManyCommands(MAX_COMMANDS));
        }
        Ok(())
    }

    fn send_request(&mut self, client: ClientId, command: CommandId) -> ApplyResult {
        self.require_up(client.into())?;
        match self.context.command(command) {
            None => return Err(NotEnabled::NeverRequested(command)),
            // The response would go to the original client, so this one would wait forever.
            Some(known) if known.client != Some(client) => {
                return Err(NotEnabled::WrongClient { client, command });
            }
            Some(_) => {}
        }
        Ok(self.run_handler(client.into(), &ProcessInput::Request(command)))
    }

    fn start_election(&mut self, leader: LeaderId) -> ApplyResult {
        self.require_up(leader.into())?;
        Ok(self.run_handler(leader.into(), &ProcessInput::StartElection))
    }

    fn ping(&mut self, leader: LeaderId) -> ApplyResult {
        self.require_rival(leader)?;
        Ok(self.run_handler(leader.into(), &ProcessInput::Ping))
    }

    fn timeout(&mut self, leader: LeaderId) -> ApplyResult {
        self.require_rival(leader)?;
        Ok(self.run_handler(leader.into(), &ProcessInput::StartElection))
    }

    fn require_rival(&self, leader: LeaderId) -> Result<(), NotEnabled> {
        self.require_up(leader.into())?;
        let monitored = self.leader_state(leader).monitored_ballots(self.context());
        if monitored.is_empty() {
            return Err(NotEnabled::NoRival(leader));
        }
        Ok(())
    }

    fn deliver(&mut self, envelope: &Envelope) -> ApplyResult {
        self.can_deliver(envelope)?;
        self.network.remove_one(envelope);
        let input = ProcessInput::Receive {
            from: envelope.from,
            message: &envelope.message,
        };
        Ok(self.run_handler(envelope.to, &input))
    }

    /// Checks that `envelope` can be delivered now.
    ///
    /// # Errors
    ///
    /// Fails if the message is not in flight, its receiver is down, or its link is cut.
    pub fn can_deliver(&self, envelope: &Envelope) -> Result<(), NotEnabled> {
        if !self.network.contains(envelope) {
            return Err(NotEnabled::NotInFlight(Box::new(envelope.clone())));
        }
        if !self.is_up(envelope.to) {
            return Err(NotEnabled::ReceiverDown(envelope.to));
        }
        if !self.are_connected(envelope.from, envelope.to) {
            return Err(NotEnabled::Partitioned {
                from: envelope.from,
                to: envelope.to,
            });
        }
        Ok(())
    }

    fn drop_message(&mut self, envelope: &Envelope) -> ApplyResult {
        self.can_drop(envelope)?;
        self.network.remove_one(envelope);
        Ok(vec![Event::Environment(EnvironmentEvent::Drop)])
    }

    fn duplicate(&mut self, envelope: &Envelope) -> ApplyResult {
        self.can_drop(envelope)?;
        self.network.add(envelope.clone());
        Ok(vec![Event::Environment(EnvironmentEvent::Duplicate)])
    }

    /// Checks that `envelope` can be dropped or duplicated now.
    ///
    /// # Errors
    ///
    /// Fails if the message is not in flight, or stays within one machine.
    pub fn can_drop(&self, envelope: &Envelope) -> Result<(), NotEnabled> {
        if !self.network.contains(envelope) {
            return Err(NotEnabled::NotInFlight(Box::new(envelope.clone())));
        }
        if envelope.is_local(self.cluster()) {
            return Err(NotEnabled::LocalMessage(Machine::hosting(
                envelope.to,
                self.cluster(),
            )));
        }
        Ok(())
    }

    fn crash(&mut self, machine: Machine) -> ApplyResult {
        self.require_machine(machine)?;
        if !self.is_machine_up(machine) {
            return Err(NotEnabled::AlreadyDown(machine));
        }
        Ok(self.crash_or_restart(machine, &ProcessInput::Crash))
    }

    fn restart(&mut self, machine: Machine) -> ApplyResult {
        self.require_machine(machine)?;
        Ok(self.crash_or_restart(machine, &ProcessInput::Restart))
    }

    fn wipe(&mut self, machine: Machine) -> ApplyResult {
        self.require_machine(machine)?;
        let acceptor = machine
            .acceptor()
            .ok_or(NotEnabled::NotAnAcceptor(machine))?;
        self.acceptors[usize::from(acceptor)].state = Arc::default();
        self.restart(machine)
    }

    /// Passes `input` to every process of `machine`. Messages within the machine are lost.
    fn crash_or_restart(&mut self, machine: Machine, input: &ProcessInput<'_>) -> Vec<Event> {
        let cluster = self.cluster();
        self.network
            .retain(|envelope| !(envelope.is_local(cluster) && machine.hosts(envelope.to)));
        let mut events = Vec::new();
        for process in machine.processes() {
            events.extend(self.run_handler(process, input));
        }
        events
    }

    fn set_partition(&mut self, partition: &Partition) -> ApplyResult {
        for machine in partition.machines() {
            self.require_machine(machine)?;
        }
        self.partition = Some(partition.clone());
        Ok(vec![Event::Environment(EnvironmentEvent::Partition)])
    }

    fn heal(&mut self) -> ApplyResult {
        if self.partition.take().is_none() {
            return Err(NotEnabled::NotPartitioned);
        }
        Ok(vec![Event::Environment(EnvironmentEvent::Heal)])
    }

    fn resend(&mut self, process: ProcessId) -> ApplyResult {
        self.require_up(process)?;
        match process {
            ProcessId::Acceptor(_) => Err(NotEnabled::NothingToResend(process)),
            _ => Ok(self.run_handler(process, &ProcessInput::Resend)),
        }
    }

    fn set_option(&mut self, change: OptionChange) -> ApplyResult {
        let mut config = self.context.config.clone();
        config.apply(change);
        check_config(self.cluster(), &config)?;
        let has_fixed_window =
            self.cluster().is_reconfigurable() && !self.context.commands.is_empty();
        if has_fixed_window && config.window != self.context.config.window {
            return Err(NotEnabled::WindowIsFixed);
        }
        Arc::make_mut(&mut self.context).config = config;
        Ok(vec![Event::Environment(EnvironmentEvent::OptionChanged)])
    }

    /// Lets `process` handle `input`, and puts the messages that it sends in flight.
    pub(super) fn run_handler(
        &mut self,
        process: ProcessId,
        input: &ProcessInput<'_>,
    ) -> Vec<Event> {
        let ctx = &self.context;
        let index = usize::from(process.index());
        let events = match process {
            ProcessId::Client(_) => self.clients[index].handle(ctx, process, input),
            ProcessId::Replica(_) => self.replicas[index].handle(ctx, process, input),
            ProcessId::Leader(_) => self.leaders[index].handle(ctx, process, input),
            ProcessId::Acceptor(_) => self.acceptors[index].handle(ctx, process, input),
        };
        for envelope in events.iter().filter_map(Event::sent) {
            self.network.add(envelope.clone());
        }
        events
    }

    /// Checks that `machine` exists and is not just one process of a server.
    fn require_machine(&self, machine: Machine) -> Result<(), NotEnabled> {
        self.check_exists(machine)?;
        if let Machine::Process(process) = machine
            && let Machine::Server(server) = Machine::hosting(process, self.cluster())
        {
            return Err(NotEnabled::Colocated { process, server });
        }
        Ok(())
    }

    pub(super) fn require_up(&self, process: ProcessId) -> Result<(), NotEnabled> {
        self.check_exists(process)?;
        if self.is_up(process) {
            Ok(())
        } else {
            Err(NotEnabled::ProcessDown(process))
        }
    }
}
