//! Applies an action to a [`World`].

use std::sync::Arc;

use itertools::Itertools;

use super::{NotEnabled, World};
use crate::engine::protocol::{
    AcceptorId, Ballot, ClientId, Command, CommandId, Configuration, HandlerBranch, HandlerOutput,
    LeaderId, LeaderStart, Message, Op, ProcessId, ReplicaBranch, ReplicaId, Slot, StableField,
};
use crate::engine::sim::setup::check_options;
use crate::engine::sim::{
    Action, CommandArgument, DirectProposal, Envelope, Event, Machine, OptionChange, Partition,
    Setup,
};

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
            Action::Submit(client, op) => self.submit_new_command(*client, op),
            Action::Resubmit(client, command) => self.send_request(*client, *command),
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
            Action::ResendP1a(leader, acceptor) => self.resend_p1a(*leader, *acceptor),
            Action::Ping(leader) => self.ping_monitored_leaders(*leader),
            Action::Timeout(leader) => self.start_election_on_timeout(*leader),
            Action::SetOption(change) => self.set_option(*change),
            Action::Wait => Ok(Vec::new()),
        }
    }

    fn submit_new_command(&mut self, client: ClientId, op: &Op) -> ApplyResult {
        self.require_up(client.into())?;
        self.require_valid_new_command(op)?;
        // The workload is the list of requests that a breadth-first search may submit, in order.
        if let Some(next) = self.next_workload_request()
            && next.client == client
            && next.op == *op
        {
            self.next_workload_index += 1;
        }
        let command = self.add_command(Command { client: Some(client), op: op.clone() });
        self.send_request(client, command)
    }

    fn require_valid_new_command(&self, op: &Op) -> Result<(), NotEnabled> {
        self.check_reconfiguration_op(op)?;
        self.require_room_for_command()
    }

    fn require_room_for_command(&self) -> Result<(), NotEnabled> {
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
        let output = self.clients[usize::from(client)]
            .run(|client, output| client.request(&self.context, command, output));
        Ok(self.send(client.into(), output))
    }

    fn start_election(&mut self, leader: LeaderId) -> ApplyResult {
        self.require_up(leader.into())?;
        Ok(self.start_next_election(leader))
    }

    pub(super) fn start_next_election(&mut self, leader: LeaderId) -> Vec<Event> {
        let output = self.leaders[usize::from(leader)]
            .run(|leader, output| leader.start_next_election(&self.context, output));
        self.send(leader.into(), output)
    }

    fn ping_monitored_leaders(&mut self, leader: LeaderId) -> ApplyResult {
        self.require_monitoring_rival(leader)?;
        let output = self.leaders[usize::from(leader)]
            .run(|leader, output| leader.ping(&self.context, output));
        Ok(self.send(leader.into(), output))
    }

    fn start_election_on_timeout(&mut self, leader: LeaderId) -> ApplyResult {
        self.require_monitoring_rival(leader)?;
        Ok(self.start_next_election(leader))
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
        Ok(self.receive(envelope.from, envelope.to, &envelope.message))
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
        if !self.is_link_intact(envelope.from, envelope.to) {
            return Err(NotEnabled::Partitioned { from: envelope.from, to: envelope.to });
        }
        Ok(())
    }

    /// Returns `true` if `envelope`, which is in flight, has to wait because its receiver is down
    /// or its link is cut.
    pub fn is_held(&self, envelope: &Envelope) -> bool {
        !self.can_send(envelope.from, envelope.to)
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
    /// Fails if the message is not in flight, or its sender and receiver are on the same machine.
    pub fn check_droppable(&self, envelope: &Envelope) -> Result<(), NotEnabled> {
        if !self.network.contains(envelope) {
            return Err(NotEnabled::NotInFlight(Box::new(envelope.clone())));
        }
        if envelope.is_local(self.cluster()) {
            return Err(NotEnabled::LocalMessage(Machine::hosting(envelope.to, self.cluster())));
        }
        Ok(())
    }

    fn crash(&mut self, machine: Machine) -> ApplyResult {
        self.require_can_fail_alone(machine)?;
        if !self.is_machine_up(machine) {
            return Err(NotEnabled::AlreadyDown(machine));
        }
        self.erase_volatile_state(machine, false);
        Ok(Vec::new())
    }

    fn restart(&mut self, machine: Machine) -> ApplyResult {
        self.require_can_fail_alone(machine)?;
        self.erase_volatile_state(machine, true);
        // If the machine hosts a leader, `processes` lists it last.
        Ok(match machine.processes().last() {
            Some(ProcessId::Leader(leader)) if self.context.options.start == LeaderStart::Run => {
                self.start_next_election(leader)
            }
            _ => Vec::new(),
        })
    }

    fn wipe_disk_and_restart(&mut self, machine: Machine) -> ApplyResult {
        self.require_can_fail_alone(machine)?;
        let acceptor = machine.hosted_acceptor().ok_or(NotEnabled::NotAnAcceptor(machine))?;
        self.acceptors[usize::from(acceptor)].state = Arc::default();
        self.restart(machine)
    }

    /// Erases all that `machine` doesn't keep in stable storage, including its messages to itself.
    fn erase_volatile_state(&mut self, machine: Machine, is_up_afterward: bool) {
        let cluster = self.cluster();
        self.network.retain(|envelope| !(envelope.is_local(cluster) && machine.hosts(envelope.to)));
        for process in machine.processes() {
            let (ctx, index) = (&self.context, usize::from(process.index()));
            match process {
                ProcessId::Client(_) => self.clients[index].reset(ctx, is_up_afterward),
                ProcessId::Replica(_) => self.replicas[index].reset(ctx, is_up_afterward),
                ProcessId::Leader(_) => self.leaders[index].reset(ctx, is_up_afterward),
                ProcessId::Acceptor(_) => self.acceptors[index].reset(ctx, is_up_afterward),
            }
        }
    }

    fn set_partition(&mut self, partition: &Partition) -> ApplyResult {
        for machine in partition.machines_with_cut_links() {
            self.require_can_fail_alone(machine)?;
        }
        self.partition = Some(partition.clone());
        Ok(Vec::new())
    }

    fn slow_down(&mut self, machine: Machine) -> ApplyResult {
        self.require_can_fail_alone(machine)?;
        if !self.slow_machines.insert(machine) {
            return Err(NotEnabled::AlreadySlow(machine));
        }
        Ok(Vec::new())
    }

    fn heal(&mut self) -> ApplyResult {
        if !self.has_network_fault() {
            return Err(NotEnabled::NothingToHeal);
        }
        self.partition = None;
        self.slow_machines.clear();
        Ok(Vec::new())
    }

    fn resend(&mut self, process: ProcessId) -> ApplyResult {
        self.require_up(process)?;
        let (ctx, index) = (&self.context, usize::from(process.index()));
        let output = match process {
            ProcessId::Client(_) => {
                self.clients[index].run(|client, output| client.resend(ctx, output))
            }
            ProcessId::Replica(_) => {
                self.replicas[index].run(|replica, output| replica.resend(ctx, output))
            }
            ProcessId::Leader(_) => self.leaders[index].run(|leader, output| leader.resend(output)),
            ProcessId::Acceptor(_) => return Err(NotEnabled::NothingToResend(process)),
        };
        Ok(self.send(process, output))
    }

    fn resend_p1a(&mut self, leader: LeaderId, acceptor: AcceptorId) -> ApplyResult {
        self.require_up(leader.into())?;
        self.check_exists(acceptor)?;
        if !self.leader_state(leader).active {
            return Err(NotEnabled::NotActive(leader));
        }
        let output = self.leaders[usize::from(leader)]
            .run(|leader, output| leader.resend_p1a(acceptor, output));
        Ok(self.send(leader.into(), output))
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

    /// Lets process `to` handle `message`.
    pub(super) fn receive(
        &mut self,
        from: ProcessId,
        to: ProcessId,
        message: &Message,
    ) -> Vec<Event> {
        let (ctx, index) = (&self.context, usize::from(to.index()));
        let output = match to {
            ProcessId::Client(_) => self.clients[index].receive(ctx, from, message),
            ProcessId::Replica(_) => self.replicas[index].receive(ctx, from, message),
            ProcessId::Leader(_) => self.leaders[index].receive(ctx, from, message),
            ProcessId::Acceptor(_) => self.acceptors[index].receive(ctx, from, message),
        };
        self.send(to, output)
    }

    /// Sends the messages in `output`, which a handler of `process` has produced. Returns the
    /// events: the branches that the handler took, and then the messages.
    ///
    /// A message is lost if its receiver is down or its link is cut at the time of sending. Once a
    /// message between machines is in flight, a crash or a partition only delays it.
    pub(super) fn send(&mut self, process: ProcessId, output: HandlerOutput) -> Vec<Event> {
        let executed = |branch| Event::Executed { process, branch };
        let mut events: Vec<_> = output.branches.into_iter().map(executed).collect();
        for (to, message) in output.sent {
            let envelope = Envelope { from: process, to, message };
            if self.can_send(process, to) {
                self.network.add(envelope.clone());
                events.push(Event::Sent(envelope));
            } else {
                events.push(Event::Lost(envelope));
            }
        }
        events
    }

    /// Checks that `machine` exists and can fail on its own: `A0` can't if it runs on the server
    /// `S0`.
    fn require_can_fail_alone(&self, machine: Machine) -> Result<(), NotEnabled> {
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
        if self.is_up(process) { Ok(()) } else { Err(NotEnabled::ProcessDown(process)) }
    }
}

// Actions that let the author of an example pick a leader's ballot or proposal directly.
//
// They stand in for steps that the protocol could take on its own, such as failed elections or a
// replica's `propose`, so they preserve the invariants.

/// The highest round (a ballot's `seqnum`) that can be picked. It leaves room for all later
/// elections of a run.
pub(crate) const MAX_ROUND: u32 = 1_000_000;

/// How far a direct proposal may skip ahead of the slots that the existing commands could fill. The
/// gap is limited because replicas send `learn` messages for every empty slot.
const MAX_SLOT_GAP: u32 = 100;

impl World {
    fn start_election_with_ballot(&mut self, picked: Ballot) -> ApplyResult {
        self.require_up(picked.leader.into())?;
        let leader = self.leader_state(picked.leader);
        // This differs from `picked` only with the bug `NoTiebreak`.
        let ballot = self.context.ballot_subject_to_bugs(picked);
        // Invariant D7: a leader's ballots increase.
        if leader.has_scouted && ballot <= leader.ballot_num {
            let current = leader.ballot_num;
            return Err(NotEnabled::BallotTooLow { leader: leader.id, ballot, current });
        }
        if ballot.seqnum > MAX_ROUND {
            return Err(NotEnabled::RoundTooHigh(MAX_ROUND));
        }
        let output = self.leaders[usize::from(picked.leader)]
            .run(|leader, output| leader.start_phase1(&self.context, ballot, output));
        Ok(self.send(picked.leader.into(), output))
    }

    fn propose_directly(&mut self, proposal: &DirectProposal) -> ApplyResult {
        self.require_up(proposal.leader.into())?;
        let is_reconfiguration =
            matches!(proposal.command, CommandArgument::New(Op::Reconfigure(_)));
        if is_reconfiguration || self.context.has_reconfiguration_request() {
            return Err(NotEnabled::ProposalNeedsReplica);
        }
        self.require_slot_in_range(proposal.slot)?;
        let message = Message::Propose {
            slot: proposal.slot,
            command: self.find_or_add_command(&proposal.command)?,
            configuration: Configuration::Initial,
        };
        // A reconfiguration must not change the acceptors of a slot that already has a proposal.
        // The paper's `WINDOW` ensures that for replicas' proposals. A direct proposal can lie
        // outside the window, so its slot has to be protected explicitly.
        self.bar_new_configurations_through(proposal.slot);
        // A leader ignores which replica a proposal comes from, so R0 serves as the sender.
        Ok(self.receive(ReplicaId(0).into(), proposal.leader.into(), &message))
    }

    fn require_slot_in_range(&self, slot: Slot) -> Result<(), NotEnabled> {
        let first = self.context.options.first_slot;
        let last = Slot(first.0 + self.context.commands.len() as u32 + MAX_SLOT_GAP);
        if !(first..=last).contains(&slot) {
            return Err(NotEnabled::SlotOutOfRange { slot, first, last });
        }
        Ok(())
    }

    /// Returns the id of `command`. A new command is registered, and belongs to the first client.
    fn find_or_add_command(&mut self, command: &CommandArgument) -> Result<CommandId, NotEnabled> {
        match *command {
            CommandArgument::New(ref op) => {
                self.require_valid_new_command(op)?;
                let client = self.cluster().clients().next();
                let op = op.clone();
                Ok(self.add_command(Command { client, op }))
            }
            CommandArgument::Named(name) => {
                if let Some(id) = self.context.command_named(name) {
                    return Ok(id);
                }
                self.require_room_for_command()?;
                Ok(Arc::make_mut(&mut self.context).find_or_add_command(name))
            }
        }
    }
}

// Compares a step with the one that correct Paxos would take.
impl World {
    /// Returns `true` if this initial world differs from that of correct Paxos. With the option
    /// `start: run`, the leaders start elections before the first step, and a bug can affect those.
    pub(crate) fn start_deviates_from_correct_paxos(&self) -> bool {
        let options = self.with_correct_paxos_options().context.options.clone();
        let correct_world = Self::new(&Setup::new(self.cluster(), options));
        !correct_world.is_ok_and(|correct_world| correct_world.processes().eq(self.processes()))
    }

    /// Returns `true` if `action` would have had a different effect on this world in correct Paxos.
    /// The actual effect consists of the messages sent in `events` and the processes' states in
    /// `after`. It doesn't count as a deviation if a bug only takes another branch, or sends the
    /// same messages in another order. A disk wipe is outside Paxos's fault model, so it is
    /// compared with a plain restart.
    pub(crate) fn step_deviates_from_correct_paxos(
        &self,
        action: &Action,
        events: &[Event],
        after: &Self,
    ) -> bool {
        let is_within_fault_model = action.substitute_if_outside_fault_model().is_none();
        if self.context.is_correct_paxos() && is_within_fault_model {
            return false;
        }
        let mut correct_world = self.with_correct_paxos_options();
        let Ok(correct_events) = correct_world.apply(&action.with_wipe_as_restart()) else {
            return false;
        };
        visible_effects(&correct_events) != visible_effects(events)
            || !correct_world.processes().eq(after.processes())
    }

    /// Returns a copy with no bugs, the default fields in stable storage, and intersecting quorums.
    pub(crate) fn with_correct_paxos_options(&self) -> Self {
        let mut world = self.clone();
        let context = Arc::make_mut(&mut world.context);
        context.options.bugs.clear();
        context.options.stable.extend(StableField::STORED_BY_DEFAULT);
        // All that can still be wrong is that the quorums don't intersect. If so, use majorities.
        if !context.is_correct_paxos() {
            (context.options.phase1_quorum, context.options.phase2_quorum) = (None, None);
        }
        world
    }
}

/// Returns the messages that `events` send, sorted, and the configurations that they install. A
/// replica derives its configurations from its decisions, so its stored state doesn't show them.
fn visible_effects(events: &[Event]) -> (Vec<&Envelope>, Vec<&HandlerBranch>) {
    let messages = events.iter().filter_map(Event::sent_message).sorted();
    let reconfigurations = events.iter().filter_map(Event::handler_branch).filter(|branch| {
        matches!(branch, HandlerBranch::Replica(ReplicaBranch::Reconfigure { .. }))
    });
    (messages.collect(), reconfigurations.collect())
}
