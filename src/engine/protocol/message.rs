//! The messages that processes exchange (sections 2 to 4 of the PMMC paper).

use serde::{Deserialize, Serialize};
use strum::{Display, EnumDiscriminants, EnumString, IntoStaticStr, VariantArray};

use super::ballot::{Ballot, PValue, Slot};
use super::collections::SharedSet;
use super::command::{CommandId, OpResult};
use super::configuration::Configuration;

/// A protocol message. The sender and recipient are not part of it.
///
/// Unlike in the paper, scouts and commanders share their leader's address. So `p1b` and `p2b` have
/// an extra field, `request`, which echoes the `p1a` or `p2a`. The leader uses it to pass the reply
/// to the right scout or commander.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, EnumDiscriminants)]
#[strum_discriminants(
    name(MessageKind),
    doc = "The kind of a [`Message`], without its fields.",
    derive(PartialOrd, Ord, Hash, Serialize, Deserialize),
    derive(Display, EnumString, IntoStaticStr, VariantArray),
    serde(rename_all = "lowercase"),
    strum(serialize_all = "lowercase")
)]
pub enum Message {
    /// From a client to a replica: perform a command.
    Request {
        /// The command to perform.
        command: CommandId,
    },
    /// From a replica to a client: a command has been performed.
    Response {
        /// The command that was performed.
        command: CommandId,
        /// Its result.
        result: OpResult,
    },
    /// From a replica to a leader: try to get a command decided in a slot.
    Propose {
        /// The slot to fill.
        slot: Slot,
        /// The proposed command.
        command: CommandId,
        /// The set of acceptors that decides the slot. The paper needs no such field, because each
        /// of its leaders serves only one set.
        configuration: Configuration,
    },
    /// From a commander to a replica: a slot has been decided. It is also the reply to `learn`.
    Decision {
        /// The decided slot.
        slot: Slot,
        /// The decided command.
        command: CommandId,
    },
    /// From a replica to another replica or a leader: resend a decision. Not in the paper.
    Learn {
        /// The slot whose decision the sender is missing.
        slot: Slot,
    },
    /// From a passive leader to the leader that it monitors (section 3).
    Ping {
        /// The ballot of the monitored leader.
        ballot: Ballot,
    },
    /// The reply to a `ping`.
    Pong {
        /// The ballot in the `ping`.
        ballot: Ballot,
    },
    /// From a scout to an acceptor: adopt a ballot. Lamport's *prepare* request.
    P1a {
        /// The scout's ballot.
        ballot: Ballot,
    },
    /// From an acceptor to a scout: a promise if `ballot_num` is `request`, otherwise a rejection.
    P1b {
        /// The acceptor's ballot after handling the `p1a`.
        ballot_num: Option<Ballot>,
        /// The pvalues that the acceptor has accepted.
        accepted: SharedSet<PValue>,
        /// The slot below which the acceptor has discarded all pvalues (section 4.2).
        gc_slot: Slot,
        /// The ballot of the `p1a`.
        request: Ballot,
    },
    /// From a commander to an acceptor: accept a pvalue. Lamport's *accept* request.
    P2a {
        /// The commander's pvalue.
        pvalue: PValue,
    },
    /// From an acceptor to a commander: a vote if `ballot_num` is the ballot of `request`,
    /// otherwise a rejection.
    P2b {
        /// The acceptor's ballot after handling the `p2a`.
        ballot_num: Option<Ballot>,
        /// The pvalue of the `p2a`.
        request: PValue,
    },
    /// From a scout to its leader: a quorum has adopted the ballot.
    Adopted {
        /// The scout's ballot.
        ballot: Ballot,
        /// The union of the pvalues that the quorum reported.
        pvalues: SharedSet<PValue>,
        /// The configuration that the quorum belongs to.
        configuration: Configuration,
    },
    /// From a scout or commander to its leader: an acceptor has adopted another ballot.
    Preempted {
        /// The acceptor's ballot. It can be `None` (⊥) only if commanders also give up on seeing a
        /// lower ballot: see [`super::OnLowerP2b::Exit`].
        ballot: Option<Ballot>,
    },
    /// From a replica to a leader: the slots below `slot_out` have been performed (section 4.2).
    Progress {
        /// The replica's `slot_out`.
        slot_out: Slot,
    },
    /// From a leader to an acceptor: discard the pvalues of slots below `gc_slot` (section 4.2).
    Collect {
        /// The slot that a majority of the replicas has reached.
        gc_slot: Slot,
    },
}

/// What a scout or a commander asks of the acceptors.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum PhaseRequest {
    /// Adopt this ballot.
    P1a(Ballot),
    /// Accept this pvalue.
    P2a(PValue),
}

impl MessageKind {
    /// All kinds, in declaration order.
    pub const ALL: &[Self] = Self::VARIANTS;

    /// Returns the paper's name for this kind of message, such as `p1a`.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

impl Message {
    /// Returns the kind of this message.
    pub fn kind(&self) -> MessageKind {
        self.into()
    }

    /// Returns the message's command, if it refers to exactly one.
    pub const fn command(&self) -> Option<CommandId> {
        match self {
            Self::Request { command }
            | Self::Response { command, .. }
            | Self::Propose { command, .. }
            | Self::Decision { command, .. } => Some(*command),
            Self::P2a { pvalue } | Self::P2b { request: pvalue, .. } => Some(pvalue.command),
            _ => None,
        }
    }

    /// Returns the message's slot, if it refers to exactly one.
    pub const fn slot(&self) -> Option<Slot> {
        match self {
            Self::Propose { slot, .. } | Self::Decision { slot, .. } | Self::Learn { slot } => {
                Some(*slot)
            }
            Self::P2a { pvalue } | Self::P2b { request: pvalue, .. } => Some(pvalue.slot),
            _ => None,
        }
    }

    /// Returns the configuration that the message names, if any.
    pub const fn configuration(&self) -> Option<Configuration> {
        match self {
            Self::Propose { configuration, .. } | Self::Adopted { configuration, .. } => {
                Some(*configuration)
            }
            _ => None,
        }
    }

    /// Returns the ballot that the message carries, if any. For an acceptor's reply, this is the
    /// acceptor's `ballot_num`.
    pub const fn ballot(&self) -> Option<Ballot> {
        match self {
            Self::P1a { ballot }
            | Self::Ping { ballot }
            | Self::Pong { ballot }
            | Self::Adopted { ballot, .. } => Some(*ballot),
            Self::P2a { pvalue } => Some(pvalue.ballot),
            Self::P1b { ballot_num, .. } | Self::P2b { ballot_num, .. } => *ballot_num,
            Self::Preempted { ballot } => *ballot,
            _ => None,
        }
    }

    /// Returns the pvalues in a `p1b` or an `adopted`.
    pub(crate) const fn reported_pvalues(&self) -> Option<&SharedSet<PValue>> {
        match self {
            Self::P1b { accepted: pvalues, .. } | Self::Adopted { pvalues, .. } => Some(pvalues),
            _ => None,
        }
    }

    /// Returns the request that the message makes or replies to, if it belongs to phase 1 or 2.
    pub const fn request_made_or_answered(&self) -> Option<PhaseRequest> {
        match *self {
            Self::P1a { ballot } | Self::P1b { request: ballot, .. } => {
                Some(PhaseRequest::P1a(ballot))
            }
            Self::P2a { pvalue } | Self::P2b { request: pvalue, .. } => {
                Some(PhaseRequest::P2a(pvalue))
            }
            _ => None,
        }
    }

    /// Like [`Self::ballot`], but for a `p1b` or `p2b`, returns the ballot of the `p1a` or `p2a`
    /// that it replies to. Returns `None` for `preempted`.
    pub const fn request_ballot(&self) -> Option<Ballot> {
        match self {
            Self::P1b { request: ballot, .. } => Some(*ballot),
            Self::P2b { request: pvalue, .. } => Some(pvalue.ballot),
            Self::Preempted { .. } => None,
            _ => self.ballot(),
        }
    }

    /// Returns `true` if this is an acceptor's reply with a ballot other than that of the request.
    /// The acceptor's ballot is usually higher, but can be lower if a `p2a` overtakes its `p1a`.
    pub fn is_rejection(&self) -> bool {
        matches!(self, Self::P1b { .. } | Self::P2b { .. })
            && self.ballot() != self.request_ballot()
    }

    /// Returns `true` if the message stays within a leader's process, where it cannot be lost or
    /// duplicated.
    pub const fn is_leader_internal(&self) -> bool {
        matches!(self, Self::Adopted { .. } | Self::Preempted { .. })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::engine::protocol::LeaderId;

    #[test]
    fn preempted_is_no_rejection_although_it_carries_a_rivals_ballot() {
        let ballot = Some(Ballot::initial(LeaderId(1)));
        assert!(!Message::Preempted { ballot }.is_rejection());
    }
}
