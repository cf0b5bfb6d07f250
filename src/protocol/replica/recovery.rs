//! Recovery from lost messages and crashes. Figure 1 assumes reliable channels and no restarts.

use crate::protocol::{
    CommandId, Effects, Message, OnDuplicateRequest, OpResult, ProcessId, ProtocolContext,
    ReplicaBranch, Slot, StableField,
};

use super::{Replica, respond};

impl Replica {
    /// Returns `true` if the replica has proposed for `slot_out`, or knows a decision beyond it.
    pub fn awaits_decision(&self) -> bool {
        let last_decided = self.decisions.keys().next_back();
        let is_decided = self.decisions.contains_key(&self.slot_out);
        !is_decided && (self.slot_in > self.slot_out || last_decided > Some(&self.slot_out))
    }

    /// Retransmits every undecided proposal, and asks replicas and leaders for missing decisions.
    pub fn resend(&self, ctx: &ProtocolContext, effects: &mut Effects) {
        for (&slot, &command) in &self.proposals {
            if !self.decisions.contains_key(&slot) {
                self.send_proposal(ctx, slot, command, effects);
            }
        }
        let last_decided = self.decisions.keys().next_back().copied();
        let end = self.slot_in.max(last_decided.unwrap_or_default());
        for slot in (self.slot_out.0..end.0).map(Slot) {
            if !self.decisions.contains_key(&slot) {
                let others = ctx.cluster.replicas().filter(|&other| other != self.id);
                effects.broadcast(others, &Message::Learn { slot });
                effects.broadcast(ctx.cluster.leaders(), &Message::Learn { slot });
            }
        }
    }

    /// Sends the decision of `slot` to the replica that asked for it, if it is known.
    pub(super) fn on_learn(&self, from: ProcessId, slot: Slot, effects: &mut Effects) {
        let known = self.decisions.get(&slot).copied();
        effects.record_branch(ReplicaBranch::Learn { slot, known });
        if let Some(command) = known {
            effects.send(from, Message::Decision { slot, command });
        }
    }

    /// Returns the result with which a repeated request for `command` is answered, or `None` if the
    /// request is handled as in Figure 1.
    pub(super) fn saved_result(
        &self,
        ctx: &ProtocolContext,
        command: CommandId,
    ) -> Option<OpResult> {
        match ctx.options.duplicate_request {
            OnDuplicateRequest::Answer => self.results.get(&command).cloned(),
            OnDuplicateRequest::Propose => None,
        }
    }

    /// Returns `true` if a repeated request for `command` is ignored because it is being proposed.
    ///
    /// Figure 1 gives every retry a slot of its own, which adds load just when the leader is slow.
    pub(super) fn is_already_proposing(&self, ctx: &ProtocolContext, command: CommandId) -> bool {
        ctx.options.duplicate_request == OnDuplicateRequest::Answer
            && self.proposals.values().any(|&proposed| proposed == command)
    }

    /// Returns what is left of the replica after a crash (section 4.3).
    pub(super) fn into_stable_state(self, ctx: &ProtocolContext) -> Self {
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

/// Answers a repeated request, whose first response may have been lost.
pub(super) fn resend_response(
    ctx: &ProtocolContext,
    command: CommandId,
    result: OpResult,
    effects: &mut Effects,
) {
    effects.record_branch(ReplicaBranch::RequestAlreadyPerformed { command });
    respond(ctx, command, result, effects);
}
