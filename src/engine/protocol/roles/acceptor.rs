//! The acceptor (Figure 4 of the PMMC paper): the fault-tolerant memory of Paxos.

use crate::engine::protocol::{
    AcceptorBranch, Ballot, GarbageCollectionBranch, HandlerOutput, Message, P2aRule, PValue,
    ProcessId, ProtocolContext, Role, SharedSet, Slot, StableField,
};

/// The state of an acceptor (Figure 4).
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Acceptor {
    /// The highest ballot adopted so far. `None` is the paper's ⊥, which is below every ballot.
    pub ballot_num: Option<Ballot>,
    /// The pvalues accepted so far. Figure 4 never removes one (invariant A3).
    pub accepted: SharedSet<PValue>,
    /// Not in Figure 4: the pvalues of all slots below this one have been garbage collected.
    pub gc_slot: Slot,
}

impl Acceptor {
    /// `case ⟨p1a, λ, b⟩`. Invariant A1: an acceptor adopts strictly increasing ballots.
    fn on_p1a(&mut self, scout: ProcessId, ballot: Ballot, output: &mut HandlerOutput) {
        if Some(ballot) > self.ballot_num {
            self.ballot_num = Some(ballot);
            output.record_branch(AcceptorBranch::P1aAdopt { ballot });
        } else {
            output.record_branch(AcceptorBranch::P1aReject { ballot });
        }
        let p1b = Message::P1b {
            ballot_num: self.ballot_num,
            accepted: self.accepted.clone(),
            gc_slot: self.gc_slot,
            request: ballot,
        };
        output.send(scout, p1b);
    }

    /// `case ⟨p2a, λ, ⟨b, s, c⟩⟩`. Invariant A2: an acceptor accepts only in its current ballot.
    fn on_p2a(
        &mut self,
        ctx: &ProtocolContext,
        commander: ProcessId,
        pvalue: PValue,
        output: &mut HandlerOutput,
    ) {
        // Not in Figure 4: with this option, a `p2a` with a higher ballot also acts as its `p1a`.
        if ctx.options.p2a == P2aRule::AtLeast {
            self.ballot_num = self.ballot_num.max(Some(pvalue.ballot));
        }
        if Some(pvalue.ballot) == self.ballot_num {
            self.accepted.insert(pvalue);
            output.record_branch(AcceptorBranch::P2aAccept { pvalue });
            self.trim_after_vote(ctx, pvalue, output);
        } else {
            output.record_branch(AcceptorBranch::P2aReject { pvalue });
        }
        let p2b = Message::P2b { ballot_num: self.ballot_num, request: pvalue };
        output.send(commander, p2b);
    }
}

impl Role for Acceptor {
    fn handle(
        &mut self,
        ctx: &ProtocolContext,
        from: ProcessId,
        message: &Message,
        output: &mut HandlerOutput,
    ) {
        match *message {
            Message::P1a { ballot } => self.on_p1a(from, ballot, output),
            Message::P2a { pvalue } => self.on_p2a(ctx, from, pvalue, output),
            Message::Collect { gc_slot } => self.on_collect(gc_slot, output),
            _ => {}
        }
    }

    fn lose_volatile_state(&mut self, ctx: &ProtocolContext) {
        if !ctx.options.survives_crash(StableField::AcceptorBallotNum) {
            self.ballot_num = None;
        }
        if !ctx.options.survives_crash(StableField::AcceptorAccepted) {
            self.accepted = SharedSet::new();
            self.gc_slot = Slot::default();
        }
    }
}

// The refinements of section 4, which keep `accepted` small.
impl Acceptor {
    fn trim_after_vote(&mut self, ctx: &ProtocolContext, vote: PValue, output: &mut HandlerOutput) {
        // A late `p2a` for a garbage-collected slot still gets its vote. Otherwise its commander
        // would never exit. The vote need not be kept, because a leader that hears of `gc_slot`
        // won't use the slot.
        if vote.slot < self.gc_slot {
            self.accepted.remove(&vote);
            output.record_branch(GarbageCollectionBranch::VoteNotKept);
        } else if ctx.options.state_reduction {
            self.discard_superseded_pvalues(vote, output);
        }
    }

    /// Garbage collection (section 4.2): discards the pvalues of all slots below `gc_slot`.
    fn on_collect(&mut self, gc_slot: Slot, output: &mut HandlerOutput) {
        output.record_branch(GarbageCollectionBranch::CollectReceived { gc_slot });
        if gc_slot > self.gc_slot {
            self.gc_slot = gc_slot;
            self.accepted.retain(|pvalue| pvalue.slot >= gc_slot);
        }
    }

    /// State reduction (section 4.1): discards the other pvalues for the slot of `new_vote`.
    /// Leaders don't need them, because `pmax` would ignore their lower ballots anyway.
    fn discard_superseded_pvalues(&mut self, new_vote: PValue, output: &mut HandlerOutput) {
        let same_slot = self.accepted.range(PValue::range_for_slot(new_vote.slot)).copied();
        let others: Vec<PValue> = same_slot.filter(|&pvalue| pvalue != new_vote).collect();
        for pvalue in others {
            self.accepted.remove(&pvalue);
            output.record_branch(AcceptorBranch::PValueDiscarded { pvalue });
        }
    }
}
