//! Recovery from lost messages and crashes. Figure 7 assumes reliable channels and no restarts.

use crate::protocol::{
    AcceptorId, Effects, LeaderBranch, Message, ProcessId, ProtocolContext, Slot, StableField,
};

use super::Leader;

impl Leader {
    /// Retransmits the `p1a` of each scout and the `p2a` of each commander to the acceptors that
    /// have not replied.
    pub fn resend(&self, effects: &mut Effects) {
        for (&ballot, scout) in &self.scouts {
            effects.broadcast(scout.waitfor.iter(), &Message::P1a { ballot });
        }
        for (&pvalue, commander) in &self.commanders {
            effects.broadcast(commander.waitfor.iter(), &Message::P2a { pvalue });
        }
    }

    /// Repeats the `p1a` of an active leader for an acceptor that missed it. The scout has exited,
    /// and until the acceptor adopts the ballot, it rejects every `p2a`, however often it is sent.
    pub fn resend_p1a(&self, acceptor: AcceptorId, effects: &mut Effects) {
        let ballot = self.ballot_num;
        effects.send(acceptor, Message::P1a { ballot });
    }

    /// Sends the decision of `slot` to the replica that asked for it, if a commander reached one.
    ///
    /// A leader ignores a second proposal for a slot. If no replica had received the decision, only
    /// a new election could bring it back otherwise.
    pub(super) fn on_learn(&self, from: ProcessId, slot: Slot, effects: &mut Effects) {
        let known = self.decisions.get(&slot).copied();
        effects.record_branch(LeaderBranch::Learn { slot, known });
        if let Some(command) = known {
            effects.send(from, Message::Decision { slot, command });
        }
    }

    /// Returns what is left of the leader after a crash (section 4.3).
    pub(super) fn stable_state(&self, ctx: &ProtocolContext) -> Self {
        let mut stable = Self::new(self.id, ctx);
        if ctx.options.survives_crash(StableField::LeaderBallotNum) {
            stable.ballot_num = self.ballot_num;
            stable.has_scouted = self.has_scouted;
        }
        stable
    }
}
