//! The replica (paper, Fig. 1; slides "Roles in PMMC"): keeps the log of commands and the state machine.

use std::collections::BTreeMap;

use super::{
    AppState, Bug, CommandId, Context, Effects, HandlerBranch, Message, OnDuplicateRequest,
    OpResult, ProcessId, ReplicaId, Role, Slot, StableField,
};

/// A replica's state.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Replica {
    /// Its name.
    pub id: ReplicaId,
    /// The next slot for which it has no proposal and knows no decision.
    pub slot_in: Slot,
    /// The next slot whose decision it needs before it can perform more.
    pub slot_out: Slot,
    /// Requested, not proposed yet; first in, first out.
    pub requests: Vec<CommandId>,
    /// What it proposed, per slot, and has not seen decided.
    pub proposals: BTreeMap<Slot, CommandId>,
    /// What was decided, as far as it learned.
    pub decisions: BTreeMap<Slot, CommandId>,
    /// What it performed, in order.
    pub log: Vec<CommandId>,
    /// The state machine's state.
    pub app: AppState,
    /// What each performed command gave back.
    pub results: BTreeMap<CommandId, OpResult>,
}

impl Replica {
    /// A replica that knows nothing yet.
    pub fn new(id: ReplicaId, ctx: &Context) -> Self {
        Self {
            id,
            slot_in: ctx.config.first_slot,
            slot_out: ctx.config.first_slot,
            ..Self::default()
        }
    }
}

impl Role for Replica {
    /// One step: handles one message.
    fn handle(&mut self, ctx: &Context, from: ProcessId, message: &Message, effects: &mut Effects) {
        match (message, from) {
            (Message::Request { command }, _) => self.on_request(ctx, *command, effects),
            (Message::Decision { slot, command }, _) => {
                self.on_decision(ctx, *slot, *command, effects);
            }
            (Message::Learn { slot }, _) => self.on_learn(from, *slot, effects),
            _ => {}
        }
    }

    /// Proposes again what it proposed and has not seen decided, and asks the other replicas for decisions it missed.
    fn resend(&self, ctx: &Context, effects: &mut Effects) {
        for (&slot, &command) in &self.proposals {
            if !self.decisions.contains_key(&slot) {
                effects.broadcast(ctx.cluster.leaders(), &Message::Propose { slot, command });
            }
        }
        let last_decided = self
            .decisions
            .keys()
            .next_back()
            .copied()
            .unwrap_or_default();
        let is_missed = |slot: &Slot| !self.decisions.contains_key(slot);
        for slot in (self.slot_out.0..self.slot_in.max(last_decided).0)
            .map(Slot)
            .filter(is_missed)
        {
            effects.broadcast(self.other_replicas(ctx), &Message::Learn { slot });
        }
    }

    /// A crash: requests, proposals and `slot_in` are gone, unless a rule keeps proposals; the rest survives as far as it is in stable storage.
    fn lose_volatile_state(&mut self, ctx: &Context) {
        let stable = |field| ctx.config.is_stable(field);
        let fresh = Self::new(self.id, ctx);
        let old = std::mem::replace(self, fresh);
        if stable(StableField::ReplicaDecisions) {
            self.decisions = old.decisions;
        }
        if stable(StableField::ReplicaApp) {
            self.app = old.app;
            self.log = old.log;
        }
        if stable(StableField::ReplicaSlotOut) {
            self.slot_out = old.slot_out;
        }
        if stable(StableField::ReplicaResults) {
            self.results = old.results;
        }
        self.slot_in = self.slot_out;
        if ctx.config.keeps_proposals {
            self.proposals = old.proposals;
            self.slot_in = old.slot_in;
        }
    }
}

impl Replica {
    /// A client wants this command performed.
    fn on_request(&mut self, ctx: &Context, command: CommandId, effects: &mut Effects) {
        if ctx.config.duplicate_request == OnDuplicateRequest::Answer
            && self.results.contains_key(&command)
        {
            effects.record_branch(HandlerBranch::RequestAlreadyPerformed { command });
            self.respond(ctx, command, effects);
            return;
        }
        if self.requests.contains(&command) {
            effects.record_branch(HandlerBranch::RequestAlreadyQueued { command });
        } else {
            self.requests.push(command);
            let slot_in = self.next_undecided_slot(ctx);
            let window_full = !self.is_within_window(ctx, slot_in);
            effects.record_branch(HandlerBranch::RequestQueued {
                command,
                slot_in,
                slot_out: self.slot_out,
                window_full,
            });
        }
        self.propose(ctx, effects);
    }

    /// A slot's command was decided.
    fn on_decision(
        &mut self,
        ctx: &Context,
        slot: Slot,
        command: CommandId,
        effects: &mut Effects,
    ) {
        // Invariant R1: a slot has one decision, so the one known stays.
        if let Some(&known) = self.decisions.get(&slot) {
            effects.record_branch(HandlerBranch::DecisionKnown {
                slot,
                command,
                known,
            });
        } else {
            self.decisions.insert(slot, command);
            effects.record_branch(HandlerBranch::DecisionNew { slot, command });
        }
        while let Some(&decided) = self.decisions.get(&self.slot_out) {
            self.requeue_if_displaced(ctx, decided, effects);
            self.perform(ctx, decided, effects);
        }
        self.propose(ctx, effects);
    }

    /// If another command took `slot_out`, what this replica wanted there needs a new slot.
    fn requeue_if_displaced(&mut self, ctx: &Context, decided: CommandId, effects: &mut Effects) {
        let Some(proposed) = self.proposals.remove(&self.slot_out) else {
            return;
        };
        let is_lost = ctx.config.has_bug(Bug::NoRepropose);
        if proposed == decided || self.requests.contains(&proposed) || is_lost {
            return;
        }
        // Liveness: without this the displaced command would never be performed.
        self.requests.push(proposed);
        effects.record_branch(HandlerBranch::ProposalDisplaced {
            slot: self.slot_out,
            command: proposed,
            by: decided,
        });
    }

    /// Performs the command of `slot_out`, once: decided in two slots, it changes the state in the first only.
    fn perform(&mut self, ctx: &Context, command: CommandId, effects: &mut Effects) {
        let slot = self.slot_out;
        self.slot_out = slot.next();
        // Invariant R3: the state is that of every decided command applied once.
        if let Some(earlier) = self.earlier_slot_of(slot, command)
            && !ctx.config.has_bug(Bug::NoDedup)
        {
            effects.record_branch(HandlerBranch::SkipDuplicate {
                slot,
                command,
                earlier,
            });
            return;
        }
        let Some(known) = ctx.command(command) else {
            return;
        };
        let result = known.op.perform(&mut self.app);
        self.log.push(command);
        self.results.insert(command, result);
        effects.record_branch(HandlerBranch::Perform { slot, command });
        self.respond(ctx, command, effects);
    }

    fn earlier_slot_of(&self, slot: Slot, command: CommandId) -> Option<Slot> {
        self.decisions
            .range(..slot)
            .find(|(_, decided)| **decided == command)
            .map(|(earlier, _)| *earlier)
    }

    fn respond(&self, ctx: &Context, command: CommandId, effects: &mut Effects) {
        let client = ctx.command(command).and_then(|known| known.client);
        if let (Some(client), Some(result)) = (client, self.results.get(&command)) {
            effects.send(
                client,
                Message::Response {
                    command,
                    result: result.clone(),
                },
            );
        }
    }

    /// Moves requests to free slots, as long as the window allows (paper, Fig. 1: `propose()`).
    fn propose(&mut self, ctx: &Context, effects: &mut Effects) {
        while !self.requests.is_empty() && self.is_within_window(ctx, self.slot_in) {
            if !self.decisions.contains_key(&self.slot_in) {
                let command = self.requests.remove(0);
                self.proposals.insert(self.slot_in, command);
                effects.record_branch(HandlerBranch::ReplicaPropose {
                    slot: self.slot_in,
                    command,
                });
                let propose = Message::Propose {
                    slot: self.slot_in,
                    command,
                };
                effects.broadcast(ctx.cluster.leaders(), &propose);
            }
            self.slot_in = self.slot_in.next();
        }
    }

    /// Invariant R5: no proposal for a slot beyond the window.
    fn is_within_window(&self, ctx: &Context, slot: Slot) -> bool {
        slot.0 < self.slot_out.0.saturating_add(ctx.config.window)
    }

    /// Where `propose` goes on: the next slot without a decision, or the one where the window ends.
    fn next_undecided_slot(&self, ctx: &Context) -> Slot {
        let mut slot = self.slot_in;
        while self.is_within_window(ctx, slot) && self.decisions.contains_key(&slot) {
            slot = slot.next();
        }
        slot
    }

    /// Another replica missed a decision.
    fn on_learn(&self, from: ProcessId, slot: Slot, effects: &mut Effects) {
        let known = self.decisions.get(&slot).copied();
        effects.record_branch(HandlerBranch::Learn { slot, known });
        if let Some(command) = known {
            effects.send(from, Message::Decision { slot, command });
        }
    }

    fn other_replicas(&self, ctx: &Context) -> impl Iterator<Item = ReplicaId> {
        ctx.cluster.replicas().filter(|replica| *replica != self.id)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::{ClientId, Cluster, ProtocolConfig};

    #[test]
    fn a_request_waits_where_only_decided_slots_are_left_within_the_window() {
        let rules = ProtocolConfig {
            window: 2,
            ..ProtocolConfig::default()
        };
        let ctx = Context {
            cluster: Cluster::default(),
            config: rules,
            commands: Vec::new(),
            own: None,
        };
        let mut replica = Replica::new(ReplicaId(0), &ctx);
        let request = |command| Message::Request {
            command: CommandId(command),
        };
        let decision = Message::Decision {
            slot: Slot(2),
            command: CommandId(1),
        };
        let mut effects = Effects::default();
        for message in [request(0), decision, request(2)] {
            effects = Effects::default();
            replica.handle(&ctx, ClientId(0).into(), &message, &mut effects);
        }
        let waits = HandlerBranch::RequestQueued {
            command: CommandId(2),
            slot_in: Slot(3),
            slot_out: Slot(1),
            window_full: true,
        };
        assert_eq!(effects.branches, [waits]);
        assert_eq!(replica.slot_in, Slot(3));
    }
}
