//! Help text for the protocol's messages, and for the fields that can be kept on stable storage.

use crate::engine::protocol::{MessageKind, StableField};

impl MessageKind {
    /// Returns a description of this kind of message, with an example.
    pub(crate) const fn help_text(self) -> &'static str {
        match self {
            Self::Request => "A client asks a replica to perform a command: `request(A)`.",
            Self::Response => "A replica returns the result to the client: `response(A, v1)`.",
            Self::Propose => "A replica asks a leader to put a command in a slot: `propose(1, A)`.",
            Self::Decision => {
                "A leader, or another replica, tells a replica which command was decided in a \
                 slot: `decision(1, A)`."
            }
            Self::Learn => {
                "A replica asks a replica or a leader for a decision that it missed: `learn(1)`."
            }
            Self::Ping => {
                "A passive leader checks that the leader it monitors is still up: `ping(0.1)`."
            }
            Self::Pong => "The monitored leader replies: `pong(0.1)`.",
            Self::P1a => "A leader asks an acceptor to promise a ballot: `p1a(0.0)`.",
            Self::P1b => {
                "The acceptor replies with its ballot and its accepted pvalues. It is a promise \
                 if the ballot matches the request, `p1b(0.0, [(0.0, 1, A)])`, and otherwise a \
                 rejection, `p1b(0.1, [], to 0.0)`."
            }
            Self::P2a => {
                "A leader asks an acceptor to accept a command for a slot: `p2a(0.0, 1, A)`."
            }
            Self::P2b => {
                "The acceptor replies with its ballot. It is a vote if the ballot matches the \
                 request, `p2b(0.0, 1)`, and otherwise a rejection, `p2b(0.1, 1, to 0.0)`."
            }
            Self::Adopted => {
                "A scout tells its leader that a majority has promised: `adopted(0.0, [(0.0, 1, \
                 A)])`. It is a separate step only with the option `local stepped`."
            }
            Self::Preempted => {
                "A scout or commander tells its leader about a higher ballot: `preempted(0.1)`. \
                 It is a separate step only with the option `local stepped`."
            }
            Self::Progress => {
                "With garbage collection, a replica tells a leader its new slot_out: `progress(2)`."
            }
            Self::Collect => {
                "An active leader tells an acceptor to discard all slots below a given one: \
                 `collect(2)`. A majority of the replicas has performed those slots. From then on, \
                 the acceptor's promises include that slot number: `p1b(0.1, [], gc 2)`."
            }
        }
    }
}

impl StableField {
    /// Returns the field's name and the role that has it, such as "an acceptor's `ballot_num`".
    pub(super) const fn name_with_owner(self) -> &'static str {
        match self {
            Self::AcceptorBallotNum => "an acceptor's ballot_num",
            Self::AcceptorAccepted => "an acceptor's pvalues",
            Self::LeaderBallotNum => "a leader's ballot_num",
            Self::ReplicaDecisions => "a replica's decisions",
            Self::ReplicaApp => "a replica's key-value state",
            Self::ReplicaSlotOut => "a replica's slot_out",
            Self::ReplicaResults => "a replica's results",
            Self::ReplicaProposals => "a replica's proposals",
        }
    }

    /// Returns the rule that this field survives a crash, as a clause without a period.
    pub(crate) const fn durability_rule(self) -> &'static str {
        match self {
            Self::AcceptorBallotNum => "an acceptor's ballot_num survives a crash",
            Self::AcceptorAccepted => "an acceptor's pvalues survive a crash",
            Self::LeaderBallotNum => "a leader's ballot_num survives a crash",
            Self::ReplicaDecisions => "a replica's decisions survive a crash",
            Self::ReplicaApp => "a replica's key-value state survives a crash",
            Self::ReplicaSlotOut => "a replica's slot_out survives a crash",
            Self::ReplicaResults => "a replica's results survive a crash",
            Self::ReplicaProposals => "a replica's proposals survive a crash",
        }
    }
}
