//! What things cost: messages and one-way delays, of each command and each election (slides: "What are the costs to using
//! Paxos?").
//!
//! Every message takes one delay. So there is a time at each process: when the last message arrived there. What no message
//! causes, such as a request, happens at the latest of these times.

use std::collections::BTreeMap;

use crate::protocol::{Ballot, CommandId, HandlerBranch, Message, ProcessId};

use super::{Action, Envelope, Event, Step};

/// What a command or an election cost.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Cost {
    /// Messages about it. Those that stay inside a server don't count.
    pub messages: u64,
    /// From a client's request to its first response, or from the first p1a to the majority of p1b's. `None`: it isn't over.
    pub message_delays: Option<u32>,
    started_at: Option<u32>,
}

/// The costs of a run.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct Costs {
    /// What each command cost.
    pub commands: BTreeMap<CommandId, Cost>,
    /// What each election cost.
    pub elections: BTreeMap<Ballot, Cost>,
    process_clocks: BTreeMap<ProcessId, u32>,
    /// When each message in flight arrives at the earliest.
    arrival_times: BTreeMap<Envelope, u32>,
    latest_time: u32,
}

impl Costs {
    /// Takes in the next step of the run.
    pub fn observe(&mut self, step: &Step) {
        let Step { action, after, .. } = step;
        let now = match action {
            Action::Deliver(envelope) => {
                let time = self.process_clocks.entry(envelope.to).or_default();
                *time = (*time).max(
                    self.arrival_times
                        .get(envelope)
                        .copied()
                        .unwrap_or_default(),
                );
                *time
            }
            _ => self.latest_time,
        };
        self.latest_time = self.latest_time.max(now);
        if let Some(envelope) = action.message()
            && !after.world.network().contains(envelope)
        {
            self.arrival_times.remove(envelope);
        }
        for event in &step.events {
            match event {
                Event::Sent(envelope) => {
                    let is_local = envelope.is_local(after.world.cluster());
                    self.process_clocks.insert(envelope.from, now);
                    let arrival = if is_local { now } else { now + 1 };
                    self.arrival_times.insert(envelope.clone(), arrival);
                    let cost = self.cost_of(&envelope.message);
                    if let Some(cost) = cost
                        && !is_local
                    {
                        cost.messages += 1;
                    }
                }
                Event::Executed { branch: reason, .. } => self.record_start_or_finish(reason, now),
                Event::Environment(_) => {}
            }
        }
    }

    /// What a message counts for: the command or the election that it is about.
    fn cost_of(&mut self, message: &Message) -> Option<&mut Cost> {
        match message {
            Message::P1a { ballot } | Message::P1b { to: ballot, .. } => {
                Some(self.elections.entry(*ballot).or_default())
            }
            _ => Some(self.commands.entry(message.command()?).or_default()),
        }
    }

    fn record_start_or_finish(&mut self, reason: &HandlerBranch, now: u32) {
        let (cost, is_over) = match *reason {
            HandlerBranch::ClientRequest { command } => {
                (self.commands.entry(command).or_default(), false)
            }
            HandlerBranch::ClientResponse {
                command,
                first: true,
            } => (self.commands.entry(command).or_default(), true),
            HandlerBranch::SpawnScout { ballot } => {
                (self.elections.entry(ballot).or_default(), false)
            }
            HandlerBranch::Adopted { ballot, .. } => {
                (self.elections.entry(ballot).or_default(), true)
            }
            _ => return,
        };
        if is_over {
            let began = cost.started_at.unwrap_or_default();
            cost.message_delays.get_or_insert(now.saturating_sub(began));
        } else {
            // Who asks again has waited since the first time.
            cost.started_at.get_or_insert(now);
        }
    }
}
