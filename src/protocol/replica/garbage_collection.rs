//! The replica's part in garbage collection (section 4.2). Its own state is never collected.

use crate::protocol::{CollectionBranch, Effects, Message, ProtocolContext, Slot};

use super::Replica;

impl Replica {
    /// Tells the leaders if the replica has moved on from `old_slot_out`.
    ///
    /// A lost report needs no retransmission, because the next one covers it.
    pub(super) fn report_progress_since(
        &self,
        ctx: &ProtocolContext,
        old_slot_out: Slot,
        effects: &mut Effects,
    ) {
        let slot_out = self.slot_out;
        if ctx.options.garbage_collection && slot_out > old_slot_out {
            effects.record_branch(CollectionBranch::ProgressSent);
            effects.broadcast(ctx.cluster.leaders(), &Message::Progress { slot_out });
        }
    }
}
