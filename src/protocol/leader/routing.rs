//! Takes each message to its handler in the leader, or in one of its scouts or commanders.
//!
//! In the paper, scouts and commanders are threads with addresses of their own. Here they are part
//! of their leader's state, and a reply finds its thread by the request that it echoes.

use crate::protocol::role::ThreadStatus;
use crate::protocol::{
    AcceptorId, Ballot, CollectionBranch, CommanderBranch, Effects, Message, PValue, ProcessId,
    ProtocolContext, Role, ScoutBranch, SharedSet,
};

use super::Leader;

impl Role for Leader {
    fn handle(
        &mut self,
        ctx: &ProtocolContext,
        from: ProcessId,
        message: &Message,
        effects: &mut Effects,
    ) {
        match *message {
            Message::Propose {
                slot,
                command,
                configuration,
            } => {
                self.learn_configuration(ctx, configuration, slot, effects);
                // Invariant C1: a collected slot is missing from `proposals`, but it is not free.
                if slot < self.gc_slot {
                    effects.record_branch(CollectionBranch::ProposalIgnored { slot, command });
                } else {
                    self.on_propose(ctx, slot, command, effects);
                }
            }
            Message::Adopted {
                ballot,
                ref pvalues,
                configuration,
            } => self.on_adopted(ctx, ballot, pvalues, configuration, effects),
            Message::Preempted { ballot } => self.on_preempted(ctx, ballot, effects),
            Message::P1b {
                ballot_num,
                ref accepted,
                gc_slot,
                to,
            } => {
                // Invariant C2: the pvalues that a `p1b` leaves out may have been chosen.
                self.collect_garbage(gc_slot, effects);
                if let ProcessId::Acceptor(from) = from {
                    self.route_p1b(ctx, to, from, ballot_num, accepted, effects);
                }
            }
            Message::P2b { ballot_num, to } => {
                if let ProcessId::Acceptor(from) = from {
                    self.route_p2b(ctx, to, from, ballot_num, effects);
                }
            }
            Message::Learn { slot } => self.on_learn(from, slot, effects),
            Message::Progress { slot_out } => {
                if let ProcessId::Replica(from) = from {
                    self.on_progress(ctx, from, slot_out, effects);
                }
            }
            Message::Ping { ballot } => self.on_ping(from, ballot, effects),
            Message::Pong { ballot } => self.on_pong(ballot, effects),
            _ => {}
        }
    }

    fn lose_volatile_state(&mut self, ctx: &ProtocolContext) {
        *self = self.stable_state(ctx);
    }
}

impl Leader {
    /// A `p1b` counts only for the scout whose `p1a` it answers: the one for `ballot`, unless that
    /// has been replaced by a scout that asks other acceptors.
    fn route_p1b(
        &mut self,
        ctx: &ProtocolContext,
        ballot: Ballot,
        from: AcceptorId,
        ballot_num: Option<Ballot>,
        accepted: &SharedSet<PValue>,
        effects: &mut Effects,
    ) {
        let scout = self.scouts.get_mut(&ballot);
        let scout = scout.filter(|scout| ctx.acceptors_of(scout.configuration).contains(from));
        let Some(scout) = scout else {
            effects.record_branch(ScoutBranch::P1bWithoutScout { ballot });
            return;
        };
        let status = scout.on_p1b(ctx, (self.id, ballot), from, ballot_num, accepted, effects);
        if status == ThreadStatus::Exited {
            self.scouts.remove(&ballot);
        }
    }

    /// A `p2b` counts only for the commander whose `p2a` it answers: the one for `pvalue`.
    fn route_p2b(
        &mut self,
        ctx: &ProtocolContext,
        pvalue: PValue,
        from: AcceptorId,
        ballot_num: Option<Ballot>,
        effects: &mut Effects,
    ) {
        let Some(commander) = self.commanders.get_mut(&pvalue) else {
            effects.record_branch(CommanderBranch::P2bWithoutCommander { pvalue });
            return;
        };
        let status = commander.on_p2b(ctx, (self.id, pvalue), from, ballot_num, effects);
        if status == ThreadStatus::Exited {
            if commander.quorum(ctx).is_reached() {
                self.decisions.insert(pvalue.slot, pvalue.command);
            }
            self.commanders.remove(&pvalue);
        }
    }
}
