//! The leader's part in garbage collection (section 4.2).
//!
//! In the paper, replicas report their progress to leaders and acceptors alike. Here they report
//! only to leaders, and an active leader tells the acceptors what to collect.

use crate::protocol::{CollectionBranch, Effects, Message, ProtocolContext, ReplicaId, Slot};

use super::Leader;

impl Leader {
    /// Records a replica's `slot_out`, and collects the slots that a majority has performed.
    pub(super) fn on_progress(
        &mut self,
        ctx: &ProtocolContext,
        from: ReplicaId,
        slot_out: Slot,
        effects: &mut Effects,
    ) {
        effects.record_branch(CollectionBranch::ProgressReceived { from });
        let reported = self.slot_outs.entry(from).or_default();
        *reported = slot_out.max(*reported);
        let slot_outs = self.slot_outs.values().copied();
        let gc_slot = ctx.cluster.majority_slot_out(slot_outs);
        let is_news = gc_slot > self.gc_slot;
        self.collect_garbage(gc_slot, effects);
        // A lost `collect` needs no retransmission, because the next one covers it.
        if is_news && self.active {
            effects.record_branch(CollectionBranch::CollectSent);
            let acceptors = ctx.acceptors_of(self.latest_configuration());
            effects.broadcast(acceptors.iter(), &Message::Collect { gc_slot });
        }
    }

    /// Discards what the leader knows about the slots below `gc_slot`. A replica that still lacks
    /// one of their decisions has to get it from another replica.
    pub(super) fn collect_garbage(&mut self, gc_slot: Slot, effects: &mut Effects) {
        if gc_slot > self.gc_slot {
            effects.record_branch(CollectionBranch::LeaderCollects);
            self.gc_slot = gc_slot;
            self.proposals.retain(|&slot, _| slot >= gc_slot);
            self.decisions.retain(|&slot, _| slot >= gc_slot);
            self.commanders.retain(|pvalue, _| pvalue.slot >= gc_slot);
        }
    }
}
