//! The protocol of *Paxos Made Moderately Complex* (van Renesse and Altınbüken, ACM Computing
//! Surveys 47(3), 2015), as deterministic message handlers. Our comments call it "the paper" or
//! PMMC, and refer to its sections and figures by number.
//!
//! # Why Paxos is safe
//!
//! Replicas must perform the same commands in the same order, so they have to agree on one command
//! for each *slot* of their log. A leader works under a *ballot*, a number that no other leader
//! uses. Acceptors vote for *pvalues* ⟨ballot, slot, command⟩, and a command is *chosen* once a
//! majority of them has voted for it in one ballot. Three rules keep a second command from being
//! chosen for the same slot:
//!
//! 1. An acceptor that has adopted a ballot never again votes in a lower one.
//! 2. Before it asks for votes, a leader has a majority adopt its ballot (phase 1, messages p1a and
//!    p1b). Each of those acceptors reports the votes that it has cast.
//! 3. In each ballot, the leader asks for votes for only one command per slot (phase 2, messages
//!    p2a and p2b). If votes were reported for the slot, it must use the command of the vote with
//!    the highest ballot (`pmax`). Otherwise it may use any command.
//!
//! Suppose that a majority votes for `c` in ballot `b`, and take the next higher ballot that asks
//! for votes in that slot. Any two majorities overlap, so some acceptor both votes for `c` in `b`
//! and adopts the higher ballot. By rule 1 the vote comes first, and by rule 2 it is reported. No
//! reported vote has a higher ballot, so by rule 3 the leader asks for `c` too. The same holds for
//! each ballot after that: the highest vote that it hears of is from `b` or later, and all of those
//! are for `c`.
//!
//! This argument needs no timing, so messages may be lost, delayed or duplicated. It does need
//! acceptors to remember their ballot and their votes, and leaders never to use a ballot twice,
//! even after a crash. It doesn't promise that anything is ever chosen: two leaders can preempt
//! each other forever.
//!
//! # The code
//!
//! | Type          | Paper     | Invariants |
//! |---------------|-----------|------------|
//! | [`Client`]    | section 1 |            |
//! | [`Replica`]   | Figure 1  | R1 to R5   |
//! | [`Acceptor`]  | Figure 4  | A1 to A5   |
//! | [`Commander`] | Figure 6a | C1, C2     |
//! | [`Scout`]     | Figure 6b |            |
//! | [`Leader`]    | Figure 7  |            |
//!
//! Each role is a plain struct with the paper's variables. Its handlers ([`Role::handle`]) take a
//! read-only [`ProtocolContext`] and one [`Message`], update the struct, and append to
//! [`HandlerOutput`] the messages to send and the [`HandlerBranch`]es taken. There is no network,
//! clock or randomness here; the caller decides which message is delivered next. Scouts and
//! commanders are part of their leader, which passes them their replies.
//!
//! Each of the five figures has a file in `roles/`, which begins with the role's state and the
//! figure's handlers. Their comments quote the paper, and point out where the code departs from it.
//! The rest of the file is what the paper leaves to prose or to the reader, such as retransmission,
//! failure detection and garbage collection. That is more than half of `replica.rs` and of
//! `leader.rs`. The leader's part in reconfiguration is in `leader/reconfiguration.rs`.
//!
//! [`ProtocolOptions`] selects between variants of the protocol and can enable deliberate [`Bug`]s.
//! The handlers are always correct: a bug wraps a handler from outside, in `interceptors.rs`, or
//! changes a parameter. Calling [`Role::handle`] directly therefore bypasses most bugs. To see a
//! bug at work, use the simulator.
//!
//! [`Invariant`] also lists D1 to D12, which we have derived from the paper and numbered ourselves.

mod ballot;
mod bug;
mod collections;
mod command;
mod command_name;
mod configuration;
mod context;
mod decisions;
mod handler_branch;
pub(crate) mod interceptors;
mod invariant;
mod message;
mod options;
mod process_id;
mod quorum;
mod role;
mod roles;
mod stable_field;

pub use ballot::{Ballot, PValue, Slot, pmax};
pub use bug::{Bug, BugGroup};
pub use collections::{SharedList, SharedMap, SharedSet};
pub use command::{Command, CommandId, KeyValueStore, Op, OpResult};
pub use command_name::{CommandName, InvalidCommandName};
pub use configuration::Configuration;
pub use context::{Cluster, Phase, ProtocolContext};
pub use decisions::Decisions;
pub use handler_branch::{
    AcceptorBranch, ClientBranch, CommanderBranch, GarbageCollectionBranch, HandlerBranch,
    LeaderBranch, ReplicaBranch, ScoutBranch,
};
pub use invariant::Invariant;
pub use message::{Message, MessageKind, PhaseRequest};
pub use options::{
    LeaderStart, LocalDelivery, OnDuplicateRequest, OnLowerP2b, OnPreempted, OptionValue, P2aRule,
    ProtocolOption, ProtocolOptions,
};
pub use process_id::{
    AcceptorId, ClientId, LeaderId, ParseNameError, ProcessId, ReplicaId, ServerId,
};
pub use quorum::{AcceptorSet, QuorumTally};
pub use role::{HandlerOutput, Role};
pub use roles::acceptor::Acceptor;
pub use roles::client::Client;
pub use roles::commander::Commander;
pub use roles::leader::Leader;
pub use roles::replica::Replica;
pub use roles::scout::Scout;
pub use stable_field::StableField;

pub(crate) use command_name::OPERATION_NAMES;
