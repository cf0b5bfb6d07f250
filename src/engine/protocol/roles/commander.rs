//! The commander (Figure 6a of the PMMC paper): runs phase 2 for one pvalue.

use crate::engine::protocol::ballot::{Ballot, PValue};
use crate::engine::protocol::configuration::Configuration;
use crate::engine::protocol::context::{Phase, ProtocolContext};
use crate::engine::protocol::handler_branch::CommanderBranch;
use crate::engine::protocol::message::Message;
use crate::engine::protocol::options::OnLowerP2b;
use crate::engine::protocol::process_id::{AcceptorId, LeaderId};
use crate::engine::protocol::quorum::{AcceptorSet, QuorumTally};
use crate::engine::protocol::role::{HandlerOutput, ThreadStatus};

/// The state of a commander (Figure 6a), which tries to get one pvalue accepted by a quorum.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Commander {
    /// The configuration whose acceptors the commander asks: the paper's `acceptors`.
    pub configuration: Configuration,
    /// The acceptors that have not yet voted for the pvalue.
    pub waitfor: AcceptorSet,
}

impl Commander {
    /// `process Commander(λ, acceptors, replicas, ⟨b, s, c⟩)`, up to its `for ever` loop.
    pub(super) fn spawn(
        ctx: &ProtocolContext,
        pvalue: PValue,
        configuration: Configuration,
        output: &mut HandlerOutput,
    ) -> Self {
        output.record_branch(CommanderBranch::Spawn { pvalue });
        let acceptors = ctx.acceptors_of(configuration);
        output.broadcast(acceptors.iter(), &Message::P2a { pvalue });
        Self { configuration, waitfor: acceptors }
    }

    /// `case ⟨p2b, α, b'⟩`, in the commander that `leader` spawned for `pvalue`.
    pub(super) fn on_p2b(
        &mut self,
        ctx: &ProtocolContext,
        (leader, pvalue): (LeaderId, PValue),
        acceptor: AcceptorId,
        ballot_num: Option<Ballot>,
        output: &mut HandlerOutput,
    ) -> ThreadStatus {
        if ballot_num == Some(pvalue.ballot) {
            self.waitfor.remove(acceptor);
            let waitfor = self.waitfor;
            output.record_branch(CommanderBranch::P2bCounted { pvalue, waitfor });
            // |waitfor| < |acceptors| / 2: a majority has voted.
            if self.quorum(ctx).is_reached() {
                output.record_branch(CommanderBranch::P2bQuorum { pvalue });
                let PValue { slot, command, .. } = pvalue;
                output.broadcast(ctx.cluster.replicas(), &Message::Decision { slot, command });
                return ThreadStatus::Exited;
            }
            return ThreadStatus::Running;
        }
        if ballot_num > Some(pvalue.ballot) {
            output.record_branch(CommanderBranch::P2bPreempted { pvalue });
        } else {
            // Figure 6a assumes that a rejection carries a higher ballot. But the paper's acceptor
            // also rejects a `p2a` that arrives before its `p1a`, and then its ballot is lower.
            output.record_branch(CommanderBranch::P2bLower { pvalue });
            if ctx.options.lower_p2b == OnLowerP2b::Ignore {
                return ThreadStatus::Running;
            }
        }
        output.send(leader, Message::Preempted { ballot: ballot_num });
        ThreadStatus::Exited
    }

    /// Returns the tally of votes so far. The commander needs a majority of its acceptors, unless
    /// the run sets another quorum size.
    pub fn quorum(&self, ctx: &ProtocolContext) -> QuorumTally {
        ctx.quorum_subject_to_bugs(Phase::Two, self.configuration)
            .with_replies_from_all_except(self.waitfor)
    }
}
