//! The cost of each command and election, in messages and one-way message delays.
//!
//! Delays are counted with logical clocks. A message arrives one time unit after it is sent, and
//! advances its receiver's clock to that time. Any action other than a delivery, such as submitting
//! a command, happens at the highest time on any clock.

use std::sync::Arc;

use imbl::OrdMap;

use super::action::Action;
use super::network::Envelope;
use super::process::Event;
use super::step::Step;
use super::world::World;
use crate::engine::protocol::{
    Ballot, ClientBranch, CommandId, CommanderBranch, HandlerBranch, LeaderBranch, Message,
    MessageKind, PhaseRequest, ProcessId, Slot,
};

/// The cost of one command or election.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct MessageCost {
    /// The number of messages sent between machines. If a new leader repeats phase 2 for a command
    /// that is already chosen, those messages are charged to its election, not to the command.
    pub messages: u64,
    /// The latency in message delays, or `None` while unfinished. A command lasts from the client's
    /// first request, or from a direct proposal to a leader, to the first response. An election
    /// lasts from the `p1a` to the adoption.
    pub message_delays_to_complete: Option<u32>,
    /// How many of a command's message delays its proposal spent waiting for an election.
    pub election_delays: u32,
    started_at: Option<u32>,
    /// The time at which the command's proposal first reached a leader.
    proposed_at: Option<u32>,
}

impl MessageCost {
    /// Keeps only the first start time, so that a client's retry doesn't restart the count.
    fn record_start_time(&mut self, now: u32) {
        self.started_at.get_or_insert(now);
    }

    fn record_wait_for_election(&mut self, now: u32) {
        if let (None, Some(proposed_at)) = (self.message_delays_to_complete, self.proposed_at) {
            self.election_delays = now.saturating_sub(proposed_at);
        }
    }

    fn record_finish_time(&mut self, now: u32) {
        let elapsed = now.saturating_sub(self.started_at.unwrap_or(0));
        self.message_delays_to_complete.get_or_insert(elapsed);
    }
}

/// The costs of a run so far. Cloning is cheap.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct RunCosts {
    /// The cost of each command.
    pub commands: OrdMap<CommandId, MessageCost>,
    /// The cost of each ballot's election.
    pub elections: OrdMap<Ballot, MessageCost>,
    process_clocks: OrdMap<ProcessId, u32>,
    /// For each message in flight, the time at which its latest copy can arrive.
    arrival_times: OrdMap<Arc<Envelope>, u32>,
    latest_time: u32,
}

impl RunCosts {
    /// Returns the costs of the initial state `world`. With the option `start: run`, the leaders
    /// have already sent their `p1a` messages.
    pub fn new(world: &World) -> Self {
        let mut costs = Self::default();
        for envelope in world.network().all_copies() {
            let network_hops = u32::from(!envelope.is_local(world.cluster()));
            costs.arrival_times.insert(Arc::new(envelope.clone()), network_hops);
            if let Message::P1a { ballot } = envelope.message {
                costs.election_cost_mut(ballot).messages += u64::from(network_hops);
            }
        }
        costs
    }

    /// Adds the costs of `step`, which must be the next step of the run.
    pub fn observe(&mut self, step: &Step) {
        let world = &step.after.world;
        let now = self.logical_time_of_action(&step.action);
        self.latest_time = self.latest_time.max(now);
        if let Action::Deliver(envelope) = &step.action {
            self.process_clocks.insert(envelope.to, now);
        }
        if let Some(envelope) = step.action.envelope()
            && !world.network().contains(envelope)
        {
            self.arrival_times.remove(envelope);
        }
        for event in &step.events {
            match event {
                Event::Sent(envelope) => {
                    let arrival = self.record_sent(envelope, step, now);
                    self.arrival_times.insert(Arc::new(envelope.clone()), arrival);
                }
                Event::Lost(envelope) => _ = self.record_sent(envelope, step, now),
                Event::Executed { branch, .. } => self.record_times(branch, step, now),
            }
        }
    }

    fn logical_time_of_action(&self, action: &Action) -> u32 {
        let Action::Deliver(envelope) = action else {
            return self.latest_time;
        };
        let receiver_clock = self.process_clocks.get(&envelope.to);
        let arrival = self.arrival_times.get(envelope);
        receiver_clock.max(arrival).copied().unwrap_or(0)
    }

    /// Counts `envelope`, and returns the earliest time at which it could arrive.
    fn record_sent(&mut self, envelope: &Envelope, step: &Step, now: u32) -> u32 {
        let network_hops = u32::from(!envelope.is_local(step.after.world.cluster()));
        self.process_clocks.insert(envelope.from, now);
        if let Some(cost) = self.cost_for_message_mut(&envelope.message, step) {
            cost.messages += u64::from(network_hops);
        }
        now + network_hops
    }

    /// Returns the cost of the command or election for which `step` sent `message`.
    fn cost_for_message_mut(&mut self, message: &Message, step: &Step) -> Option<&mut MessageCost> {
        // A decision belongs to the commander whose p2b was just delivered.
        let cause = match (message, step.action.envelope()) {
            (Message::Decision { .. }, Some(delivered)) => &delivered.message,
            _ => message,
        };
        match cause.request_made_or_answered() {
            Some(PhaseRequest::P1a(ballot)) => Some(self.election_cost_mut(ballot)),
            Some(PhaseRequest::P2a(pvalue)) if step.before.history().is_reproposal(pvalue) => {
                Some(self.election_cost_mut(pvalue.ballot))
            }
            Some(PhaseRequest::P2a(_)) | None => Some(self.command_cost_mut(message.command()?)),
        }
    }

    fn record_times(&mut self, branch: &HandlerBranch, step: &Step, now: u32) {
        match *branch {
            HandlerBranch::Client(ClientBranch::Request { command }) => {
                self.command_cost_mut(command).record_start_time(now);
            }
            HandlerBranch::Client(ClientBranch::Response { command, .. }) => {
                self.command_cost_mut(command).record_finish_time(now);
            }
            HandlerBranch::Leader(LeaderBranch::ProposeNew { command, .. }) => {
                let cost = self.command_cost_mut(command);
                cost.record_start_time(now);
                cost.proposed_at.get_or_insert(now);
            }
            // When a leader becomes active, each command that it proposes counts as having waited
            // for the election. The exception is a slot whose decision is already in flight or
            // known to a replica.
            HandlerBranch::Commander(CommanderBranch::Spawn { pvalue })
                if step.handler_branches().any(is_adoption)
                    && !is_decision_known_or_in_flight(&step.before.world, pvalue.slot) =>
            {
                self.command_cost_mut(pvalue.command).record_wait_for_election(now);
            }
            HandlerBranch::Leader(LeaderBranch::SpawnScout { ballot }) => {
                self.election_cost_mut(ballot).record_start_time(now);
            }
            HandlerBranch::Leader(LeaderBranch::Adopted { ballot, .. }) => {
                self.election_cost_mut(ballot).record_finish_time(now);
            }
            _ => {}
        }
    }

    fn command_cost_mut(&mut self, command: CommandId) -> &mut MessageCost {
        self.commands.entry(command).or_default()
    }

    fn election_cost_mut(&mut self, ballot: Ballot) -> &mut MessageCost {
        self.elections.entry(ballot).or_default()
    }
}

fn is_decision_known_or_in_flight(world: &World, slot: Slot) -> bool {
    let mut messages = world.network().all_copies().map(|envelope| &envelope.message);
    let is_decision = |message: &Message| message.kind() == MessageKind::Decision;
    world.is_decided_at_a_replica(slot)
        || messages.any(|message| is_decision(message) && message.slot() == Some(slot))
}

const fn is_adoption(branch: &HandlerBranch) -> bool {
    matches!(branch, HandlerBranch::Leader(LeaderBranch::Adopted { .. }))
}
