//! Failure detection (section 3): a passive leader pings its rival instead of competing with it.
//!
//! The timers belong to the caller, which decides when to ping and when to give up.

use crate::protocol::{Ballot, Effects, LeaderBranch, Message, ProcessId, ProtocolContext};

use super::Leader;

impl Leader {
    /// Returns `true` if phase 1 of `ballot_num` is in progress.
    pub fn is_scouting(&self) -> bool {
        self.scouts.contains_key(&self.ballot_num)
    }

    /// Returns `true` if the leader is active, or is scouting and has not been preempted.
    ///
    /// A scout can outlive a preemption forever if its acceptors have been retired.
    pub fn is_active_or_campaigning(&self) -> bool {
        self.active || (self.is_scouting() && self.preempted_by.is_none())
    }

    /// Returns `true` if the leader neither leads nor knows a rival, because it has not run for
    /// office since it started or restarted.
    pub fn is_idle(&self) -> bool {
        !self.is_active_or_campaigning() && self.preempted_by.is_none()
    }

    /// Returns the highest known ballot of each leader that this one monitors.
    ///
    /// A preempted leader monitors its rival. An idle one monitors all its peers, of which it knows
    /// only the initial ballots.
    pub fn monitored_ballots(&self, ctx: &ProtocolContext) -> Vec<Ballot> {
        if !self.is_idle() {
            return self.preempted_by.into_iter().collect();
        }
        let peers = ctx.cluster.leaders().filter(|&peer| peer != self.id);
        peers.map(Ballot::initial).collect()
    }

    /// Pings the leaders that this one monitors.
    pub fn ping(&self, ctx: &ProtocolContext, effects: &mut Effects) {
        for rival in self.monitored_ballots(ctx) {
            effects.record_branch(LeaderBranch::PingSent { rival });
            effects.send(rival.leader, Message::Ping { ballot: rival });
        }
    }

    pub(super) fn on_ping(&self, from: ProcessId, ballot: Ballot, effects: &mut Effects) {
        // If idle leaders replied, two passive leaders could wait for each other forever.
        if self.is_idle() {
            effects.record_branch(LeaderBranch::PingIgnored);
            return;
        }
        effects.record_branch(LeaderBranch::PingAnswered);
        effects.send(from, Message::Pong { ballot });
    }

    /// A pong only postpones a timeout, so the leader's state does not change.
    pub(super) fn on_pong(&self, ballot: Ballot, effects: &mut Effects) {
        let rival = self.preempted_by;
        effects.record_branch(LeaderBranch::PongReceived { ballot, rival });
    }
}
