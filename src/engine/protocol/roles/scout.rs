//! The scout (Figure 6b of the PMMC paper): runs phase 1 for one ballot.

use crate::engine::protocol::ballot::{Ballot, PValue};
use crate::engine::protocol::collections::SharedSet;
use crate::engine::protocol::configuration::Configuration;
use crate::engine::protocol::context::{Phase, ProtocolContext};
use crate::engine::protocol::handler_branch::ScoutBranch;
use crate::engine::protocol::message::Message;
use crate::engine::protocol::process_id::{AcceptorId, LeaderId};
use crate::engine::protocol::quorum::{AcceptorSet, QuorumTally};
use crate::engine::protocol::role::{HandlerOutput, ThreadStatus};

/// The state of a scout (Figure 6b), which tries to get one ballot adopted by a quorum.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Scout {
    /// The configuration whose acceptors the scout asks: the paper's `acceptors`.
    pub configuration: Configuration,
    /// The acceptors that have not yet promised the ballot.
    pub waitfor: AcceptorSet,
    /// The union of the pvalues reported so far.
    pub pvalues: SharedSet<PValue>,
}

impl Scout {
    /// `process Scout(λ, acceptors, b)`, up to its `for ever` loop.
    pub(super) fn spawn(
        ctx: &ProtocolContext,
        ballot: Ballot,
        configuration: Configuration,
        output: &mut HandlerOutput,
    ) -> Self {
        let acceptors = ctx.acceptors_of(configuration);
        output.broadcast(acceptors.iter(), &Message::P1a { ballot });
        Self { configuration, waitfor: acceptors, pvalues: SharedSet::new() }
    }

    /// `case ⟨p1b, α, b', r⟩`, in the scout that `leader` spawned for `ballot`.
    pub(super) fn on_p1b(
        &mut self,
        ctx: &ProtocolContext,
        (leader, ballot): (LeaderId, Ballot),
        acceptor: AcceptorId,
        ballot_num: Option<Ballot>,
        accepted: &SharedSet<PValue>,
        output: &mut HandlerOutput,
    ) -> ThreadStatus {
        if ballot_num == Some(ballot) {
            self.pvalues.insert_all(accepted);
            self.waitfor.remove(acceptor);
            let waitfor = self.waitfor;
            output.record_branch(ScoutBranch::P1bCounted { ballot, waitfor });
            // |waitfor| < |acceptors| / 2: a majority has promised.
            if self.quorum(ctx).is_reached() {
                output.record_branch(ScoutBranch::P1bQuorum);
                let adopted = Message::Adopted {
                    ballot,
                    pvalues: self.pvalues.clone(),
                    configuration: self.configuration,
                };
                output.send(leader, adopted);
                return ThreadStatus::Exited;
            }
        } else {
            output.record_branch(ScoutBranch::P1bPreempted { ballot });
            output.send(leader, Message::Preempted { ballot: ballot_num });
            return ThreadStatus::Exited;
        }
        ThreadStatus::Running
    }

    /// Returns the scout's progress toward a quorum of promises. A quorum is a majority of its
    /// acceptors, unless an option or an injected bug changes the size.
    pub fn quorum(&self, ctx: &ProtocolContext) -> QuorumTally {
        ctx.quorum_subject_to_bugs(Phase::One, self.configuration)
            .with_replies_from_all_except(self.waitfor)
    }
}
