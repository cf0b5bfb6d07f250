//! Applies an action to a [`World`].

use std::sync::Arc;

use crate::protocol::{ClientId, Command, CommandId, LeaderId, Op, ProcessId};
use crate::sim::process::ProcessInput;
use crate::sim::setup::check_options;
use crate::sim::{Action, Envelope, Event, Machine, OptionChange, Partition};

use super::{NotEnabled, World};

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
            Action::Request(client, op) => self.submit_new_command(*client, op),
            Action::RetryRequest(client, command) => self.send_request(*client, *command),
            Action::StartElection(leader) => self.start_election(*leader),
            Action::StartElectionWith(ballot) => self.start_election_with_ballot(*ballot),
            Action::Propose(proposal) => self.propose_directly(proposal),
            Action::Deliver(envelope) => self.deliver(envelope),
            Action::Drop(envelope) => self.drop_message(envelope),
            Action::Duplicate(envelope) => self.duplicate(envelope),
            Action::Crash(machine) => self.crash(*machine),
            Action::Restart(machine) => self.restart(*machine),
            Action::Wipe(machine) => self.wipe_disk_and_restart(*machine),
            Action::Partition(partition) => self.set_partition(partition),
            Action::Slow(machine) => self.slow_down(*machine),
            Action::Heal => self.heal(),
            Action::Resend(process) => self.resend(*process),
            Action::Ping(leader) => self.ping_monitored_leaders(*leader),
            Action::Timeout(leader) => self.start_election_on_timeout(*leader),
            Action::SetOption(change) => self.set_option(*change),
            Action::Wait => Ok(Vec::new()),
        }
    }

    fn submit_new_command(&mut self, client: ClientId, op: &Op) -> ApplyResult {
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
        self.check_reconfiguration_op(op)?;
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

    fn ping_monitored_leaders(&mut self, leader: LeaderId) -> ApplyResult {
        self.require_monitoring_rival(leader)?;
        Ok(self.run_handler(leader.into(), &ProcessInput::Ping))
    }

    fn start_election_on_timeout(&mut self, leader: LeaderId) -> ApplyResult {
        self.require_monitoring_rival(leader)?;
        Ok(self.run_handler(leader.into(), &ProcessInput::StartElection))
    }

    pub(super) fn require_monitoring_rival(&self, leader: LeaderId) -> Result<(), NotEnabled> {
        self.require_up(leader.into())?;
        let monitored = self.leader_state(leader).monitored_ballots(self.context());
        if monitored.is_empty() {
            return Err(NotEnabled::NoRival(leader));
        }
        Ok(())
    }

    fn deliver(&mut self, envelope: &Envelope) -> ApplyResult {
        self.check_deliverable(envelope)?;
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
    pub fn check_deliverable(&self, envelope: &Envelope) -> Result<(), NotEnabled> {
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

    /// Returns `true` if `envelope` has to wait, because its receiver is down or its link is cut.
    pub fn is_held(&self, envelope: &Envelope) -> bool {
        !self.is_up(envelope.to) || !self.are_connected(envelope.from, envelope.to)
    }

    fn drop_message(&mut self, envelope: &Envelope) -> ApplyResult {
        self.check_droppable(envelope)?;
        self.network.remove_one(envelope);
        Ok(Vec::new())
    }

    fn duplicate(&mut self, envelope: &Envelope) -> ApplyResult {
        self.check_droppable(envelope)?;
        self.network.add(envelope.clone());
        Ok(Vec::new())
    }

    /// Checks that `envelope` can be dropped or duplicated now.
    ///
    /// # Errors
    ///
    /// Fails if the message is not in flight, or stays within one machine.
    pub fn check_droppable(&self, envelope: &Envelope) -> Result<(), NotEnabled> {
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
        self.require_whole_machine(machine)?;
        if !self.is_machine_up(machine) {
            return Err(NotEnabled::AlreadyDown(machine));
        }
        Ok(self.apply_crash_or_restart_input(machine, &ProcessInput::Crash))
    }

    fn restart(&mut self, machine: Machine) -> ApplyResult {
        self.require_whole_machine(machine)?;
        Ok(self.apply_crash_or_restart_input(machine, &ProcessInput::Restart))
    }

    fn wipe_disk_and_restart(&mut self, machine: Machine) -> ApplyResult {
        self.require_whole_machine(machine)?;
        let acceptor = machine
            .hosted_acceptor()
            .ok_or(NotEnabled::NotAnAcceptor(machine))?;
        self.acceptors[usize::from(acceptor)].state = Arc::default();
        self.restart(machine)
    }

    /// Passes `input` to every process of `machine`. Messages within the machine are lost.
    fn apply_crash_or_restart_input(
        &mut self,
        machine: Machine,
        input: &ProcessInput<'_>,
    ) -> Vec<Event> {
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
        for machine in partition.machines_with_cut_links() {
            self.require_whole_machine(machine)?;
        }
        self.partition = Some(partition.clone());
        Ok(Vec::new())
    }

    fn slow_down(&mut self, machine: Machine) -> ApplyResult {
        self.require_whole_machine(machine)?;
        if !self.slow.insert(machine) {
            return Err(NotEnabled::AlreadySlow(machine));
        }
        Ok(Vec::new())
    }

    fn heal(&mut self) -> ApplyResult {
        if !self.has_network_fault() {
            return Err(NotEnabled::NothingToHeal);
        }
        self.partition = None;
        self.slow.clear();
        Ok(Vec::new())
    }

    fn resend(&mut self, process: ProcessId) -> ApplyResult {
        self.require_up(process)?;
        match process {
            ProcessId::Acceptor(_) => Err(NotEnabled::NothingToResend(process)),
            _ => Ok(self.run_handler(process, &ProcessInput::Resend)),
        }
    }

    fn set_option(&mut self, change: OptionChange) -> ApplyResult {
        let mut options = self.context.options.clone();
        change.apply_to(&mut options);
        check_options(self.cluster(), &options)?;
        if options.window != self.context.options.window {
            self.prepare_window_change()?;
        }
        Arc::make_mut(&mut self.context).options = options;
        Ok(Vec::new())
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
        for envelope in events.iter().filter_map(Event::sent_message) {
            self.network.add(envelope.clone());
        }
        events
    }

    /// Checks that `machine` exists and is not just one process of a server.
    fn require_whole_machine(&self, machine: Machine) -> Result<(), NotEnabled> {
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
