//! Making one action happen.

use std::sync::Arc;

use crate::protocol::{
    ClientId, Command, CommandId, Effects, LeaderId, Op, OptionChange, ProcessId, ServerId,
};

use super::process::{collect_events, handle_input};
use super::world::check_config;
use super::{
    Action, Envelope, EnvironmentEvent, Event, Machine, Partition, ProcessInput, SetupError, World,
};

/// Why an action is not enabled. The world is as it was.
#[derive(Clone, PartialEq, Eq, Debug, thiserror::Error)]
#[allow(missing_docs)]
pub enum NotEnabled {
    #[error("{0} is crashed; restart it first")]
    ProcessDown(ProcessId),
    #[error("{0} is already crashed")]
    AlreadyDown(Machine),
    #[error(
        "{process} runs on {server}: only the whole server can fail, come back or be cut off, as in `crash {server}`"
    )]
    Colocated {
        process: ProcessId,
        server: ServerId,
    },
    #[error("{} from {} to {} is not in flight", .0.message, .0.from, .0.to)]
    NotInFlight(Box<Envelope>),
    #[error("it waits: {0} is crashed; restart it first")]
    ReceiverDown(ProcessId),
    #[error("it waits: {from} is cut off from {to}; heal the network first")]
    Partitioned { from: ProcessId, to: ProcessId },
    #[error("this message stays inside {0}: it cannot be lost or duplicated")]
    LocalMessage(Machine),
    #[error("{0} was never requested")]
    NeverRequested(CommandId),
    #[error("{command} is not a command of {client}: only who asked for it can ask again")]
    WrongClient {
        client: ClientId,
        command: CommandId,
    },
    #[error("a run can have at most {0} commands")]
    TooManyCommands(usize),
    #[error(
        "this run is full after {steps} steps, with {commands} commands: go back some steps, or begin another run"
    )]
    RunIsFull { steps: u32, commands: usize },
    #[error(transparent)]
    InvalidSetup(#[from] SetupError),
    #[error("the network is not partitioned")]
    NotPartitioned,
    #[error("acceptors only answer: {0} has nothing to send again")]
    NothingToResend(ProcessId),
    #[error("{0} is not monitoring another leader")]
    NoRival(LeaderId),
}

/// The most commands that a run can have: as many as there are command ids.
const MAX_COMMANDS: usize = u16::MAX as usize;

type ApplyResult = Result<Vec<Event>, NotEnabled>;

impl World {
    /// Makes one action happen and tells what happened, in order. An action that is not enabled is refused with why,
    /// and changes nothing.
    pub fn apply(&mut self, action: &Action) -> ApplyResult {
        match action {
            Action::Request(client, op) => self.request(*client, op),
            Action::RetryRequest(client, command) => self.send_request(*client, *command),
            Action::StartElection(leader) => self.start_election(*leader),
            Action::Deliver(envelope) => self.deliver(envelope),
            Action::Drop(envelope) => self.drop_message(envelope),
            Action::Duplicate(envelope) => self.duplicate(envelope),
            Action::Crash(machine) => self.crash(*machine),
            Action::Restart(machine) => self.restart(*machine),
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
        if self.context.commands.len() >= MAX_COMMANDS {
            return Err(NotEnabled::TooManyCommands(MAX_COMMANDS));
        }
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

    fn send_request(&mut self, client: ClientId, command: CommandId) -> ApplyResult {
        self.require_up(client.into())?;
        match self.context.command(command) {
            None => return Err(NotEnabled::NeverRequested(command)),
            // Replicas would answer the other client, and this one would wait for ever.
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

    /// Whether this message could be delivered now, and if not, why.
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

    /// Whether this message could be lost or duplicated now, and if not, why.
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

    /// All processes of a machine go down, or come back. What was in flight inside it is lost.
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
        let mut rules = self.context.config.clone();
        rules.apply(change);
        check_config(self.cluster(), &rules)?;
        Arc::make_mut(&mut self.context).config = rules;
        Ok(vec![Event::Environment(EnvironmentEvent::OptionChanged)])
    }

    /// One process handles one input; all that it sends is put in flight.
    pub(super) fn run_handler(
        &mut self,
        process: ProcessId,
        input: &ProcessInput<'_>,
    ) -> Vec<Event> {
        let ctx = &self.context;
        let at = usize::from(process.index());
        let mut effects = Effects::default();
        match process {
            ProcessId::Client(_) => handle_input(&mut self.clients[at], ctx, input, &mut effects),
            ProcessId::Replica(_) => handle_input(&mut self.replicas[at], ctx, input, &mut effects),
            ProcessId::Leader(_) => handle_input(&mut self.leaders[at], ctx, input, &mut effects),
            ProcessId::Acceptor(_) => {
                handle_input(&mut self.acceptors[at], ctx, input, &mut effects)
            }
        }
        let events = collect_events(process, input, effects);
        for event in &events {
            if let Event::Sent(envelope) = event {
                self.network.add(envelope.clone());
            }
        }
        events
    }

    /// Refuses a machine that isn't there, and a process that doesn't run alone.
    fn require_machine(&self, machine: Machine) -> Result<(), NotEnabled> {
        self.check_exists(machine)?;
        if let Machine::Process(process) = machine
            && let Machine::Server(server) = Machine::hosting(process, self.cluster())
        {
            return Err(NotEnabled::Colocated { process, server });
        }
        Ok(())
    }

    fn require_up(&self, process: ProcessId) -> Result<(), NotEnabled> {
        self.check_exists(process)?;
        if self.is_up(process) {
            Ok(())
        } else {
            Err(NotEnabled::ProcessDown(process))
        }
    }
}
