//! Handlers record which branches they take, so that a step can be checked and explained. A
//! *branch* is one case in a handler, such as "the acceptor rejects the `p1a`". Figures and
//! sections are those of the PMMC paper.

use strum::{IntoStaticStr, VariantNames};

use super::ballot::{Ballot, PValue, Slot};
use super::command::CommandId;
use super::configuration::Configuration;
use super::process_id::ReplicaId;
use super::quorum::AcceptorSet;

/// Defines [`HandlerBranch`] as the union of the roles' branches.
macro_rules! define_handler_branch {
    ($($role:ident($branch:ident)),*) => {
        /// A branch of a handler that ran.
        ///
        /// It says which way the handler went, but not why: an injected bug may have altered the
        /// handler's input. For the true values, read the delivered message and the state before
        /// the step.
        #[derive(Clone, Copy, PartialEq, Eq, Debug)]
        pub enum HandlerBranch {
            $(#[doc = concat!("See [`", stringify!($branch), "`].")] $role($branch)),*
        }

        impl HandlerBranch {
            /// Returns the name of this branch, such as `acceptor.p1a_adopt`.
            pub fn qualified_name(&self) -> &'static str {
                match self {
                    $(Self::$role(branch) => branch.into()),*
                }
            }
        }

        $(impl From<$branch> for HandlerBranch {
            fn from(branch: $branch) -> Self {
                Self::$role(branch)
            }
        })*
    };
}

define_handler_branch!(
    Client(ClientBranch),
    Replica(ReplicaBranch),
    Leader(LeaderBranch),
    Scout(ScoutBranch),
    Commander(CommanderBranch),
    Acceptor(AcceptorBranch),
    GarbageCollection(GarbageCollectionBranch)
);

/// A branch of a client's handlers (section 1).
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr, VariantNames)]
#[strum(prefix = "client.", serialize_all = "snake_case")]
pub enum ClientBranch {
    /// A client sends a request to all replicas.
    Request {
        /// The requested command.
        command: CommandId,
    },
    /// A client receives a response.
    Response {
        /// The command that was performed.
        command: CommandId,
        /// Whether this is the first response for the command.
        first: bool,
    },
}

/// A branch of a replica's handlers (Figure 1).
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr, VariantNames)]
#[strum(prefix = "replica.", serialize_all = "snake_case")]
pub enum ReplicaBranch {
    /// A replica adds a command to `requests`.
    RequestQueued {
        /// The requested command.
        command: CommandId,
    },
    /// A replica receives a request that is already in `requests`.
    RequestAlreadyQueued {
        /// The requested command.
        command: CommandId,
    },
    /// A replica ignores a repeated request for a command that it is still proposing.
    RequestAlreadyProposed {
        /// The command.
        command: CommandId,
    },
    /// A replica receives a request that it has already performed, and resends the stored result.
    RequestAlreadyPerformed {
        /// The requested command.
        command: CommandId,
    },
    /// A replica answers a `get` at once, without proposing it. Only an injected bug does this.
    LocalRead {
        /// The requested command.
        command: CommandId,
    },
    /// A replica sends a proposal to all leaders.
    Propose {
        /// The slot of the proposal.
        slot: Slot,
        /// The proposed command.
        command: CommandId,
    },
    /// A replica cannot propose a new request yet, because `slot_in` is outside its window.
    WindowFull {
        /// The requested command.
        command: CommandId,
    },
    /// A replica learns a decision.
    DecisionNew {
        /// The decided slot.
        slot: Slot,
        /// The decided command.
        command: CommandId,
    },
    /// A replica receives a decision for a slot that already has one.
    DecisionKnown {
        /// The decided slot.
        slot: Slot,
        /// The command in the message.
        command: CommandId,
    },
    /// A replica applies a command to its state.
    Perform {
        /// The slot performed.
        slot: Slot,
        /// The command decided in that slot.
        command: CommandId,
    },
    /// A replica performs a reconfiguration command.
    Reconfigure {
        /// The configuration that the command installs.
        configuration: Configuration,
    },
    /// A replica skips a command that it has already performed.
    SkipDuplicate {
        /// The slot skipped.
        slot: Slot,
        /// The command decided in that slot.
        command: CommandId,
    },
    /// A replica returns a proposal to `requests` because another command took its slot.
    ProposalDisplaced {
        /// The contested slot.
        slot: Slot,
        /// The command that the replica proposed.
        proposed: CommandId,
    },
    /// A replica receives a `learn` message, in which another replica asks for a decision.
    Learn {
        /// The slot asked about.
        slot: Slot,
        /// Its decision, if the replica knows it.
        known: Option<CommandId>,
    },
}

/// A branch of a leader's handlers (Figure 7).
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr, VariantNames)]
#[strum(prefix = "leader.", serialize_all = "snake_case")]
pub enum LeaderBranch {
    /// A leader starts phase 1 for a new ballot.
    SpawnScout {
        /// The new ballot.
        ballot: Ballot,
    },
    /// A leader spawns another scout for its current ballot, to get it adopted by another
    /// configuration (set of acceptors).
    ScoutConfiguration {
        /// The leader's ballot.
        ballot: Ballot,
        /// The configuration that has yet to adopt it.
        configuration: Configuration,
    },
    /// A leader holds a proposal back, because the configuration of its slot is unknown or has yet
    /// to adopt the leader's ballot.
    ProposalDeferred {
        /// The slot of the proposal.
        slot: Slot,
        /// The proposed command.
        command: CommandId,
    },
    /// An active leader learns the configuration of a slot that it has a proposal for, and so can
    /// start phase 2.
    ProposalResumed {
        /// The slot of the proposal.
        slot: Slot,
    },
    /// A leader records a proposal.
    ProposeNew {
        /// The slot of the proposal.
        slot: Slot,
        /// The proposed command.
        command: CommandId,
    },
    /// A leader ignores a proposal because it already has one for the slot.
    ProposeSlotTaken {
        /// The slot of the proposal.
        slot: Slot,
        /// The ignored command.
        command: CommandId,
    },
    /// A leader learns that its current ballot has been adopted.
    Adopted {
        /// The adopted ballot.
        ballot: Ballot,
    },
    /// A leader updates one slot of `proposals` from `pmax`.
    Pmax {
        /// The pvalue selected for the slot.
        accepted: PValue,
        /// The leader's previous proposal for the slot, which may be the same command.
        own: Option<CommandId>,
    },
    /// A leader ignores the adoption of an earlier ballot.
    AdoptedStale {
        /// The adopted ballot.
        ballot: Ballot,
    },
    /// A leader ignores a second adoption of its ballot by one configuration.
    AdoptedTwice {
        /// The configuration that had already adopted the ballot.
        configuration: Configuration,
    },
    /// A leader ignores a late `adopted` from another configuration. The leader was already active
    /// in that ballot, and has since been preempted.
    AdoptedAfterSteppingDown,
    /// A leader becomes passive because of a higher ballot.
    Preempted {
        /// The higher ballot.
        by: Ballot,
    },
    /// A leader ignores a preemption by a ballot that is not higher than its own.
    PreemptedStale {
        /// The ballot in the message.
        by: Option<Ballot>,
    },
    /// A leader pings another leader, usually the one that preempted it.
    PingSent {
        /// The ballot of the pinged leader.
        rival: Ballot,
    },
    /// A leader receives a `learn` message, in which a replica asks for a decision.
    Learn {
        /// The slot in question.
        slot: Slot,
        /// The decision, if one of the leader's commanders reached it. The leader sends it back.
        known: Option<CommandId>,
    },
    /// A leader ignores a ping, because it is neither active, scouting nor preempted.
    PingIgnored,
    /// A leader replies to a ping.
    PingAnswered,
    /// A leader receives the reply to a ping.
    PongReceived {
        /// The ballot in the pong.
        ballot: Ballot,
        /// The ballot that preempted this leader, if any. It may have changed since the ping.
        rival: Option<Ballot>,
    },
}

/// A branch of a scout's handlers (Figure 6b).
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr, VariantNames)]
#[strum(prefix = "scout.", serialize_all = "snake_case")]
pub enum ScoutBranch {
    /// A scout counts a promise.
    P1bCounted {
        /// The scout's ballot.
        ballot: Ballot,
        /// The acceptors that it has yet to count.
        waitfor: AcceptorSet,
    },
    /// A scout has a quorum of promises, reports `adopted` and exits.
    P1bQuorum,
    /// A scout sees a higher ballot, reports `preempted` and exits.
    P1bPreempted {
        /// The scout's ballot.
        ballot: Ballot,
    },
    /// A `p1b` arrives after its scout has exited.
    P1bWithoutScout {
        /// The scout's ballot.
        ballot: Ballot,
    },
}

/// A branch of a commander's handlers (Figure 6a).
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr, VariantNames)]
#[strum(prefix = "commander.", serialize_all = "snake_case")]
pub enum CommanderBranch {
    /// A commander starts phase 2 for its pvalue.
    Spawn {
        /// The commander's pvalue.
        pvalue: PValue,
    },
    /// A commander counts a vote.
    P2bCounted {
        /// The commander's pvalue.
        pvalue: PValue,
        /// The acceptors that it has yet to count.
        waitfor: AcceptorSet,
    },
    /// A commander has a quorum of votes, sends the decision and exits.
    P2bQuorum {
        /// The commander's pvalue.
        pvalue: PValue,
    },
    /// A commander sees a higher ballot, reports `preempted` and exits.
    P2bPreempted {
        /// The commander's pvalue.
        pvalue: PValue,
    },
    /// A commander receives a reply with a ballot below its own; see [`super::OnLowerP2b`].
    P2bLower {
        /// The commander's pvalue.
        pvalue: PValue,
    },
    /// A `p2b` arrives after its commander has exited.
    P2bWithoutCommander {
        /// The commander's pvalue.
        pvalue: PValue,
    },
}

/// A branch of an acceptor's handlers (Figure 4).
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr, VariantNames)]
#[strum(prefix = "acceptor.", serialize_all = "snake_case")]
pub enum AcceptorBranch {
    /// An acceptor adopts a ballot.
    P1aAdopt {
        /// The adopted ballot.
        ballot: Ballot,
    },
    /// An acceptor keeps its ballot, which is at least as high as that of the `p1a`.
    P1aReject {
        /// The ballot in the `p1a`.
        ballot: Ballot,
    },
    /// An acceptor accepts a pvalue.
    P2aAccept {
        /// The accepted pvalue.
        pvalue: PValue,
    },
    /// An acceptor discards a pvalue because it has since accepted another for the same slot (state
    /// reduction, section 4.1).
    PValueDiscarded {
        /// The discarded pvalue.
        pvalue: PValue,
    },
    /// An acceptor rejects a pvalue.
    P2aReject {
        /// The rejected pvalue.
        pvalue: PValue,
    },
}

/// A branch of garbage collection (section 4.2), in any role.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr, VariantNames)]
#[strum(prefix = "collection.", serialize_all = "snake_case")]
pub enum GarbageCollectionBranch {
    /// A replica tells the leaders its new `slot_out`.
    ProgressSent,
    /// A leader learns a replica's `slot_out`.
    ProgressReceived {
        /// The replica.
        from: ReplicaId,
    },
    /// A leader raises its `gc_slot`, and discards its proposals for the earlier slots.
    LeaderCollects,
    /// An active leader passes its new `gc_slot` on to the acceptors.
    CollectSent,
    /// A leader ignores a proposal for a slot below its `gc_slot`.
    ProposalIgnored {
        /// The slot of the proposal.
        slot: Slot,
        /// The ignored command.
        command: CommandId,
    },
    /// An acceptor receives a `collect`, possibly for slots that it has already collected.
    CollectReceived {
        /// The slot in the message.
        gc_slot: Slot,
    },
    /// An acceptor accepts a pvalue but doesn't keep it, because the slot has been garbage
    /// collected.
    VoteNotKept,
}
