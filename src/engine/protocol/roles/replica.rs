//! The replica (Figure 1 of the PMMC paper): proposes client commands and performs decided ones in
//! slot order.

use crate::engine::protocol::{
    CommandId, Configuration, Decisions, GarbageCollectionBranch, HandlerOutput, KeyValueStore,
    Message, OnDuplicateRequest, OpResult, ProcessId, ProtocolContext, ReplicaBranch, ReplicaId,
    Role, SharedList, SharedMap, Slot, StableField,
};

/// The state of a replica. The variables of Figure 1 come first, followed by our own fields.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Replica {
    /// The application state: the paper's `state`.
    pub app: KeyValueStore,
    /// The next slot in which the replica has not yet proposed a command.
    pub slot_in: Slot,
    /// The next slot to perform. All earlier slots are in `decisions` (invariant R2).
    pub slot_out: Slot,
    /// The commands that have been requested but not yet proposed, oldest first.
    pub requests: Vec<CommandId>,
    /// The outstanding proposals, by slot.
    pub proposals: SharedMap<Slot, CommandId>,
    /// The decisions learned so far, by slot.
    pub decisions: Decisions,

    /// The replica's id.
    pub id: ReplicaId,
    /// The commands performed so far, in order. It is used to check invariant R3.
    pub log: SharedList<CommandId>,
    /// The result of each performed command, for responding to a repeated request.
    pub results: SharedMap<CommandId, OpResult>,
}

impl Replica {
    /// `case ⟨request, c⟩`
    fn on_request(
        &mut self,
        ctx: &ProtocolContext,
        command: CommandId,
        output: &mut HandlerOutput,
    ) {
        let is_new = !self.requests.contains(&command);
        if is_new {
            self.requests.push(command);
            output.record_branch(ReplicaBranch::RequestQueued { command });
        } else {
            output.record_branch(ReplicaBranch::RequestAlreadyQueued { command });
        }
        self.propose(ctx, output);
        if is_new && !self.requests.is_empty() {
            output.record_branch(ReplicaBranch::WindowFull { command });
        }
    }

    /// `case ⟨decision, s, c⟩`.
    fn on_decision(
        &mut self,
        ctx: &ProtocolContext,
        slot: Slot,
        command: CommandId,
        output: &mut HandlerOutput,
    ) {
        if self.decisions.contains_key(&slot) {
            // By invariant R1, `command` equals the stored decision. The simulator checks that.
            output.record_branch(ReplicaBranch::DecisionKnown { slot, command });
        } else {
            self.decisions.insert(slot, command);
            output.record_branch(ReplicaBranch::DecisionNew { slot, command });
        }
        while let Some(&decided) = self.decisions.get(&self.slot_out) {
            let slot = self.slot_out;
            if let Some(proposed) = self.proposals.remove(&slot)
                && proposed != decided
                && !self.requests.contains(&proposed)
                && !self.skips_reproposal_of(ctx, proposed)
            {
                self.requests.push(proposed);
                output.record_branch(ReplicaBranch::ProposalDisplaced { slot, proposed });
            }
            self.perform(ctx, decided, output);
        }
        self.propose(ctx, output);
    }

    /// `function propose()`. Invariant R5: a replica proposes only within its window.
    fn propose(&mut self, ctx: &ProtocolContext, output: &mut HandlerOutput) {
        while self.slot_in < self.slot_out.plus(ctx.options.window) && !self.requests.is_empty() {
            let slot = self.slot_in;
            if !self.decisions.contains_key(&slot) {
                let command = self.requests.remove(0);
                self.proposals.insert(slot, command);
                output.record_branch(ReplicaBranch::Propose { slot, command });
                self.send_proposal(ctx, slot, command, output);
            }
            self.slot_in = slot.next();
        }
    }

    /// `∀λ ∈ leaders : send(λ, ⟨propose, slot_in, c⟩)`
    fn send_proposal(
        &self,
        ctx: &ProtocolContext,
        slot: Slot,
        command: CommandId,
        output: &mut HandlerOutput,
    ) {
        // Figure 1 looks for a reconfiguration in slot `slot_in − WINDOW` before it proposes. Here,
        // looking up the slot's configuration takes the place of that test.
        if let Some(configuration) = self.configuration_of(ctx, slot) {
            let propose = Message::Propose { slot, command, configuration };
            output.broadcast(ctx.cluster.leaders(), &propose);
        }
    }

    /// `function perform(c)`. Invariant R3: a command that is decided twice is executed once.
    fn perform(&mut self, ctx: &ProtocolContext, command: CommandId, output: &mut HandlerOutput) {
        let slot = self.slot_out;
        if self.earlier_slot_deciding(slot, command).is_some() {
            output.record_branch(ReplicaBranch::SkipDuplicate { slot, command });
        } else {
            output.record_branch(ReplicaBranch::Perform { slot, command });
            // Figure 1 sends no response for a reconfiguration command. We do, so that the client
            // stops retrying.
            self.execute(ctx, command, output);
            record_reconfigure_branch(ctx, slot, command, output);
        }
        self.slot_out = slot.next();
    }

    /// Returns the first slot in which `command` was decided, if that is before `slot`. This is
    /// Figure 1's test `∃s : s < slot ∧ ⟨s, c⟩ ∈ decisions`.
    pub(crate) fn earlier_slot_deciding(&self, slot: Slot, command: CommandId) -> Option<Slot> {
        let first = self.decisions.first_slot_of(command)?;
        (first < slot).then_some(first)
    }

    /// `⟨next, result⟩ := op(state); state := next; send(κ, ⟨response, cid, result⟩)`
    pub(crate) fn execute(
        &mut self,
        ctx: &ProtocolContext,
        id: CommandId,
        output: &mut HandlerOutput,
    ) {
        if let Some(command) = ctx.command(id) {
            let result = command.op.perform(&mut self.app);
            self.log.push(id);
            self.results.insert(id, result.clone());
            respond(ctx, id, result, output);
        }
    }

    /// `var slot_in := 1, slot_out := 1, requests := ∅, proposals := ∅, decisions := ∅`
    pub fn new(id: ReplicaId, ctx: &ProtocolContext) -> Self {
        Self {
            id,
            slot_in: ctx.options.first_slot,
            slot_out: ctx.options.first_slot,
            ..Self::default()
        }
    }
}

/// Sends `result` to the client of `command`, if it has one.
pub(crate) fn respond(
    ctx: &ProtocolContext,
    command: CommandId,
    result: OpResult,
    output: &mut HandlerOutput,
) {
    if let Some(client) = ctx.command(command).and_then(|command| command.client) {
        output.send(client, Message::Response { command, result });
    }
}

impl Role for Replica {
    fn handle(
        &mut self,
        ctx: &ProtocolContext,
        from: ProcessId,
        message: &Message,
        output: &mut HandlerOutput,
    ) {
        match *message {
            Message::Request { command } => match self.result_to_resend(ctx, command) {
                Some(result) => resend_response(ctx, command, result, output),
                None if self.ignores_repeated_request(ctx, command) => {
                    output.record_branch(ReplicaBranch::RequestAlreadyProposed { command });
                }
                None => self.on_request(ctx, command, output),
            },
            Message::Decision { slot, command } => {
                let old_slot_out = self.slot_out;
                self.on_decision(ctx, slot, command, output);
                self.report_progress_since(ctx, old_slot_out, output);
            }
            Message::Learn { slot } => self.on_learn(from, slot, output),
            _ => {}
        }
    }

    fn lose_volatile_state(&mut self, ctx: &ProtocolContext) {
        *self = std::mem::take(self).into_stable_state(ctx);
    }
}

// Recovery from lost messages and crashes. Figure 1 assumes reliable channels and no restarts.
impl Replica {
    /// Returns `true` if the replica lacks the decision of `slot_out`, although it has proposed for
    /// that slot or knows a later decision.
    pub fn awaits_decision(&self) -> bool {
        let last_decided = self.decisions.keys().next_back();
        let is_decided = self.decisions.contains_key(&self.slot_out);
        !is_decided && (self.slot_in > self.slot_out || last_decided > Some(&self.slot_out))
    }

    /// Retransmits every undecided proposal, and asks replicas and leaders for missing decisions.
    pub fn resend(&self, ctx: &ProtocolContext, output: &mut HandlerOutput) {
        for (&slot, &command) in &self.proposals {
            if !self.decisions.contains_key(&slot) {
                self.send_proposal(ctx, slot, command, output);
            }
        }
        let last_decided = self.decisions.keys().next_back().copied();
        let end = self.slot_in.max(last_decided.unwrap_or_default());
        for slot in (self.slot_out.0..end.0).map(Slot) {
            if !self.decisions.contains_key(&slot) {
                let others = ctx.cluster.replicas().filter(|&other| other != self.id);
                output.broadcast(others, &Message::Learn { slot });
                output.broadcast(ctx.cluster.leaders(), &Message::Learn { slot });
            }
        }
    }

    /// Sends the decision of `slot` to the replica that asked for it, if it is known.
    fn on_learn(&self, from: ProcessId, slot: Slot, output: &mut HandlerOutput) {
        let known = self.decisions.get(&slot).copied();
        output.record_branch(ReplicaBranch::Learn { slot, known });
        if let Some(command) = known {
            output.send(from, Message::Decision { slot, command });
        }
    }

    /// Returns the result to send back for a repeated request for `command`, or `None` if the
    /// request is handled as in Figure 1.
    fn result_to_resend(&self, ctx: &ProtocolContext, command: CommandId) -> Option<OpResult> {
        match ctx.options.duplicate_request {
            OnDuplicateRequest::Answer => self.results.get(&command).cloned(),
            OnDuplicateRequest::Propose => None,
        }
    }

    /// Returns `true` if a repeated request for `command` is ignored because the replica is still
    /// proposing that command.
    ///
    /// Figure 1 gives every retry a slot of its own, which adds load just when the leader is slow.
    fn ignores_repeated_request(&self, ctx: &ProtocolContext, command: CommandId) -> bool {
        ctx.options.duplicate_request == OnDuplicateRequest::Answer
            && self.proposals.values().any(|&proposed| proposed == command)
    }

    /// Returns `true` if the replica should not propose `command` again after another command has
    /// taken its slot. The reason is that `command` is already decided in a different slot.
    ///
    /// For example, a lagging replica proposes A for slot 1. It then learns that slot 2 holds A and
    /// slot 1 holds B. Figure 1 would propose A again, and get it decided twice.
    fn skips_reproposal_of(&self, ctx: &ProtocolContext, command: CommandId) -> bool {
        ctx.options.duplicate_request == OnDuplicateRequest::Answer
            && self.decisions.first_slot_of(command).is_some()
    }

    /// Returns what is left of the replica after a crash (section 4.3).
    fn into_stable_state(self, ctx: &ProtocolContext) -> Self {
        let is_stable = |field| ctx.options.survives_crash(field);
        let mut stable = Self::new(self.id, ctx);
        if is_stable(StableField::ReplicaDecisions) {
            stable.decisions = self.decisions;
        }
        if is_stable(StableField::ReplicaApp) {
            stable.app = self.app;
            stable.log = self.log;
        }
        if is_stable(StableField::ReplicaSlotOut) {
            stable.slot_out = self.slot_out;
        }
        if is_stable(StableField::ReplicaResults) {
            stable.results = self.results;
        }
        if is_stable(StableField::ReplicaProposals) {
            stable.proposals = self.proposals;
            stable.slot_in = self.slot_in;
        } else {
            stable.slot_in = stable.slot_out;
        }
        stable
    }
}

/// Responds to a repeated request, whose first response may have been lost.
fn resend_response(
    ctx: &ProtocolContext,
    command: CommandId,
    result: OpResult,
    output: &mut HandlerOutput,
) {
    output.record_branch(ReplicaBranch::RequestAlreadyPerformed { command });
    respond(ctx, command, result, output);
}

// The replica's part in garbage collection (section 4.2). Its own state is never collected.
impl Replica {
    /// Sends `progress` to the leaders if `slot_out` has advanced beyond `old_slot_out`.
    ///
    /// A lost report needs no retransmission, because the next one covers it.
    fn report_progress_since(
        &self,
        ctx: &ProtocolContext,
        old_slot_out: Slot,
        output: &mut HandlerOutput,
    ) {
        let slot_out = self.slot_out;
        if ctx.options.garbage_collection && slot_out > old_slot_out {
            output.record_branch(GarbageCollectionBranch::ProgressSent);
            output.broadcast(ctx.cluster.leaders(), &Message::Progress { slot_out });
        }
    }
}

// The replica's part in reconfiguration.
//
// Figure 1 keeps the current configuration in the variable `leaders`. Here it is derived from
// `decisions`, so that a retransmitted proposal gets the configuration of its own slot.
impl Replica {
    /// Returns the configurations that the performed commands have installed, in order.
    pub fn installed_configurations(&self, ctx: &ProtocolContext) -> Vec<Configuration> {
        // If a reconfiguration is decided in two slots, only the first slot counts. Otherwise the
        // duplicate could undo a reconfiguration that was decided in between.
        let installed_by = |&command: &CommandId| {
            let slot = self.earlier_slot_deciding(self.slot_out, command)?;
            ctx.configuration_installed_by(slot, command)
        };
        let mut installed: Vec<_> =
            ctx.reconfigurations().iter().filter_map(installed_by).collect();
        installed.sort_by_key(|configuration| configuration.first_slot());
        installed
    }

    /// Returns the configuration that decides `slot`. Returns `None` if the answer still depends on
    /// a command that the replica has yet to perform.
    pub fn configuration_of(&self, ctx: &ProtocolContext, slot: Slot) -> Option<Configuration> {
        if ctx.has_reconfiguration_request() && slot >= self.slot_out.plus(ctx.options.window) {
            return None;
        }
        let latest = self
            .installed_configurations(ctx)
            .into_iter()
            .rfind(|configuration| configuration.first_slot() <= slot);
        Some(latest.unwrap_or_default())
    }
}

/// Records [`ReplicaBranch::Reconfigure`] if performing `command` in `slot` installs a
/// configuration.
fn record_reconfigure_branch(
    ctx: &ProtocolContext,
    slot: Slot,
    command: CommandId,
    output: &mut HandlerOutput,
) {
    if let Some(configuration) = ctx.configuration_installed_by(slot, command) {
        output.record_branch(ReplicaBranch::Reconfigure { configuration });
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::protocol::{ClientId, Cluster, ProtocolOptions};

    #[test]
    fn request_waits_when_the_rest_of_the_window_is_decided() {
        let options = ProtocolOptions { window: 2, ..ProtocolOptions::default() };
        let ctx = ProtocolContext::new(Cluster::default(), options);
        let mut replica = Replica::new(ReplicaId(0), &ctx);
        let request = |command| Message::Request { command: CommandId::with_default_name(command) };
        let decision =
            Message::Decision { slot: Slot(2), command: CommandId::with_default_name(1) };
        let mut output = HandlerOutput::default();
        for message in [request(0), decision, request(2)] {
            output = HandlerOutput::default();
            replica.handle(&ctx, ClientId(0).into(), &message, &mut output);
        }
        let command = CommandId::with_default_name(2);
        let queued = ReplicaBranch::RequestQueued { command };
        let window_full = ReplicaBranch::WindowFull { command };
        assert_eq!(output.branches, [queued.into(), window_full.into()]);
        assert_eq!(replica.requests, [CommandId::with_default_name(2)]);
        assert_eq!(replica.slot_in, Slot(3));
    }
}
