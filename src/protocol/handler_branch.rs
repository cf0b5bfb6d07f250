//! Why a process did what it did: which rule fired, with the values that its guard saw.

use super::{AcceptorId, Ballot, CommandId, PValue, Slot};

/// How an answer counted.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Tally {
    /// Whether it is the first of its acceptor: answers are counted by acceptor.
    pub is_new: bool,
    /// How many acceptors have not answered: the paper's `|waitfor|`.
    pub waitfor_len: u8,
    /// How many more make a majority.
    pub still_needed: u8,
}

/// Declares the reasons, each with the id of its rule and the values that its guard saw.
macro_rules! reasons {
    ($($(#[$doc:meta])* $name:ident $rule:literal { $($values:tt)* })+) => {
        /// One executed rule. Small and `Copy`, so that a search pays nothing for it; `tell` turns it into
        /// a sentence. The process that executed it is known from where the reason is kept.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        #[allow(missing_docs)]
        pub enum HandlerBranch { $($(#[$doc])* $name { $($values)* }),+ }

        impl HandlerBranch {
            /// The ids of all rules.
            pub const RULES: &[&str] = &[$($rule),+];

            /// The rule's id: one of a closed list, `role.event.branch`.
            pub const fn rule(&self) -> &'static str {
                match self { $(Self::$name { .. } => $rule),+ }
            }
        }
    };
}

reasons! {
    ClientRequest "client.request" { command: CommandId }
    ClientResponse "client.response" { command: CommandId, first: bool }
    RequestQueued "replica.request.new" {
        command: CommandId,
        /// The next slot without a decision.
        slot_in: Slot,
        slot_out: Slot,
        /// Whether it has to wait until `slot_out` moves on.
        window_full: bool,
    }
    RequestAlreadyQueued "replica.request.known" { command: CommandId }
    /// With the rule `duplicate_request: answer`.
    RequestAlreadyPerformed "replica.request.performed" { command: CommandId }
    ReplicaPropose "replica.propose" { slot: Slot, command: CommandId }
    DecisionNew "replica.decision.new" { slot: Slot, command: CommandId }
    DecisionKnown "replica.decision.known" { slot: Slot, command: CommandId, known: CommandId }
    Perform "replica.perform" { slot: Slot, command: CommandId }
    SkipDuplicate "replica.skip" { slot: Slot, command: CommandId, earlier: Slot }
    /// Another command has the slot of this one, which the replica proposes again.
    ProposalDisplaced "replica.displaced" { slot: Slot, command: CommandId, by: CommandId }
    Learn "replica.learn" { slot: Slot, known: Option<CommandId> }
    SpawnScout "leader.elect" { ballot: Ballot }
    ProposeNew "leader.propose.new" { slot: Slot, command: CommandId, active: bool }
    ProposeSlotTaken "leader.propose.known" { slot: Slot, command: CommandId, kept: CommandId }
    Adopted "leader.adopted" { ballot: Ballot }
    /// In one slot, what was accepted takes the place of what the leader wanted, if it wanted anything; it may be the same.
    Pmax "leader.pmax" { accepted: PValue, own: Option<CommandId> }
    AdoptedStale "leader.adopted.stale" { ballot: Ballot, ballot_num: Ballot }
    Preempted "leader.preempted" { by: Option<Ballot>, ballot_num: Ballot }
    PreemptedStale "leader.preempted.stale" { by: Option<Ballot>, ballot_num: Ballot }
    PingSent "leader.ping" { rival: Ballot }
    PingAnswered "leader.ping.answer" { ballot: Ballot }
    PongReceived "leader.pong" { ballot: Ballot, rival: Option<Ballot> }
    SpawnCommander "leader.spawn_commander" { pvalue: PValue }
    P1bCounted "scout.p1b.count" {
        ballot: Ballot,
        from: AcceptorId,
        /// What the answer carries; only a broken rule counts another than its own.
        ballot_num: Option<Ballot>,
        count: Tally,
    }
    P1bQuorum "scout.p1b.majority" { ballot: Ballot }
    P1bPreempted "scout.p1b.preempted" { ballot: Ballot, from: AcceptorId, by: Option<Ballot> }
    P1bWithoutScout "scout.gone" { ballot: Ballot, from: AcceptorId }
    P2bCounted "commander.p2b.count" {
        pvalue: PValue,
        from: AcceptorId,
        /// What the answer carries; only a broken rule counts another than its own.
        ballot_num: Option<Ballot>,
        count: Tally,
    }
    P2bQuorum "commander.p2b.majority" { pvalue: PValue }
    P2bPreempted "commander.p2b.preempted" { pvalue: PValue, from: AcceptorId, by: Option<Ballot> }
    P2bLower "commander.p2b.lower" {
        pvalue: PValue,
        from: AcceptorId,
        ballot_num: Option<Ballot>,
        /// Whether the commander is done: the sources differ.
        exits: bool,
    }
    P2bWithoutCommander "commander.gone" { pvalue: PValue, from: AcceptorId }
    P1aAdopt "acceptor.p1a.adopt" { ballot: Ballot, before: Option<Ballot> }
    P1aReject "acceptor.p1a.refuse" { ballot: Ballot, ballot_num: Option<Ballot> }
    P2aAccept "acceptor.p2a.accept" { pvalue: PValue, before: Option<Ballot> }
    P2aReject "acceptor.p2a.refuse" { pvalue: PValue, ballot_num: Option<Ballot> }
}
