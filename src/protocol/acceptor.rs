//! The acceptor (paper, Fig. 4; slides "Acceptors"): votes on leaders, remembers what it accepted.

use std::collections::BTreeSet;
use std::sync::Arc;

use super::{
    Ballot, Context, Effects, HandlerBranch, LeaderId, Message, P2aRule, PValue, ProcessId, Role,
    StableField,
};

/// An acceptor's state: two variables.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Acceptor {
    /// The highest ballot that it promised; `None` (printed `0`) before the first.
    pub ballot_num: Option<Ballot>,
    /// Every pvalue that it ever accepted.
    pub accepted: Arc<BTreeSet<PValue>>,
    /// Under which number somebody's own program knows it, with all that it remembers.
    pub number: u32,
}

impl Role for Acceptor {
    /// One step: handles one message from a leader's scout or commander.
    fn handle(&mut self, ctx: &Context, from: ProcessId, message: &Message, effects: &mut Effects) {
        match (message, from) {
            (Message::P1a { ballot }, ProcessId::Leader(leader)) => {
                self.on_p1a(leader, *ballot, effects);
            }
            (Message::P2a { pvalue }, ProcessId::Leader(leader)) => {
                self.on_p2a(ctx, leader, *pvalue, effects);
            }
            _ => {}
        }
    }

    /// A crash: what is not in stable storage is gone.
    fn lose_volatile_state(&mut self, ctx: &Context) {
        if !ctx.config.is_stable(StableField::AcceptorBallotNum) {
            self.ballot_num = None;
        }
        if !ctx.config.is_stable(StableField::AcceptorAccepted) {
            self.accepted = Arc::default();
        }
    }
}

impl Acceptor {
    /// A scout asks for a promise. The answer always comes and always tells the truth.
    fn on_p1a(&mut self, scout: LeaderId, ballot: Ballot, effects: &mut Effects) {
        let before = self.ballot_num;
        // Invariant A1: ballot_num only grows. A vote for a lower ballot is no longer possible after the answer (D4).
        if Some(ballot) > self.ballot_num {
            self.ballot_num = Some(ballot);
            effects.record_branch(HandlerBranch::P1aAdopt { ballot, before });
        } else {
            effects.record_branch(HandlerBranch::P1aReject {
                ballot,
                ballot_num: before,
            });
        }
        let accepted = Arc::clone(&self.accepted);
        effects.send(
            scout,
            Message::P1b {
                ballot_num: self.ballot_num,
                accepted,
                to: ballot,
            },
        );
    }

    /// A commander asks for a vote.
    fn on_p2a(
        &mut self,
        ctx: &Context,
        commander: LeaderId,
        pvalue: PValue,
        effects: &mut Effects,
    ) {
        let before = self.ballot_num;
        if self.may_accept(ctx, pvalue.ballot) {
            // With the rule `at_least` a vote is a promise, too.
            self.ballot_num = Some(pvalue.ballot);
            // Invariant A3: what was accepted is never removed.
            if !self.accepted.contains(&pvalue) {
                Arc::make_mut(&mut self.accepted).insert(pvalue);
            }
            effects.record_branch(HandlerBranch::P2aAccept { pvalue, before });
        } else {
            effects.record_branch(HandlerBranch::P2aReject {
                pvalue,
                ballot_num: before,
            });
        }
        effects.send(
            commander,
            Message::P2b {
                ballot_num: self.ballot_num,
                to: pvalue,
            },
        );
    }

    /// Invariant A2: only values of the current ballot are accepted.
    fn may_accept(&self, ctx: &Context, ballot: Ballot) -> bool {
        match ctx.config.p2a {
            P2aRule::Equal => Some(ballot) == self.ballot_num,
            P2aRule::AtLeast => Some(ballot) >= self.ballot_num,
        }
    }
}
