//! A trace of the path that a handler took.

use strum::{IntoStaticStr, VariantNames};

use super::ballot::{Ballot, PValue, Slot};
use super::command::CommandId;
use super::configuration::Configuration;
use super::process::AcceptorId;

/// The progress of a scout or commander toward a quorum, after it has counted a reply.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct QuorumProgress {
    /// Whether the reply shrank `waitfor`. A duplicate does not.
    pub is_new: bool,
    /// The paper's `|waitfor|`.
    pub waitfor_len: u8,
    /// The number of further replies needed for a quorum.
    pub still_needed: u8,
}

/// A branch of a handler that ran, with the values that it saw.
///
/// Observers use these records to check invariants and to explain a step.
#[derive(Clone, Copy, PartialEq, Eq, Debug, IntoStaticStr, VariantNames)]
pub enum HandlerBranch {
    /// A client sends a request to all replicas.
    #[strum(serialize = "client.request")]
    ClientRequest {
        /// The requested command.
        command: CommandId,
    },
    /// A client receives a response.
    #[strum(serialize = "client.response")]
    ClientResponse {
        /// The command that was performed.
        command: CommandId,
        /// Whether this is the first response for the command.
        first: bool,
    },
    /// A replica adds a command to `requests`.
    #[strum(serialize = "replica.request.new")]
    RequestQueued {
        /// The requested command.
        command: CommandId,
    },
    /// A replica receives a request that is already in `requests`.
    #[strum(serialize = "replica.request.known")]
    RequestAlreadyQueued {
        /// The requested command.
        command: CommandId,
    },
    /// A replica answers a repeated request from its stored results.
    #[strum(serialize = "replica.request.performed")]
    RequestAlreadyPerformed {
        /// The requested command.
        command: CommandId,
    },
    /// A replica sends a proposal to all leaders.
    #[strum(serialize = "replica.propose")]
    ReplicaPropose {
        /// The slot of the proposal.
        slot: Slot,
        /// The proposed command.
        command: CommandId,
    },
    /// A replica learns a decision.
    #[strum(serialize = "replica.decision.new")]
    DecisionNew {
        /// The decided slot.
        slot: Slot,
        /// The decided command.
        command: CommandId,
    },
    /// A replica receives a decision for a slot that already has one.
    #[strum(serialize = "replica.decision.known")]
    DecisionKnown {
        /// The decided slot.
        slot: Slot,
        /// The command in the message.
        command: CommandId,
        /// The command in `decisions`. It differs only if agreement is violated.
        known: CommandId,
    },
    /// A replica applies a command to its state.
    #[strum(serialize = "replica.perform")]
    Perform {
        /// The slot performed.
        slot: Slot,
        /// The command decided in that slot.
        command: CommandId,
    },
    /// A replica performs a reconfiguration command.
    #[strum(serialize = "replica.reconfigure")]
    Reconfigure {
        /// The configuration that the command installs.
        configuration: Configuration,
    },
    /// A replica skips a command that it has already performed.
    #[strum(serialize = "replica.skip")]
    SkipDuplicate {
        /// The slot skipped.
        slot: Slot,
        /// The command decided in that slot.
        command: CommandId,
        /// The first slot in which the command was decided.
        earlier: Slot,
    },
    /// A replica returns a proposal to `requests` because another command took its slot.
    #[strum(serialize = "replica.displaced")]
    ProposalDisplaced {
        /// The contested slot.
        slot: Slot,
        /// The command that the replica proposed.
        command: CommandId,
        /// The command that was decided.
        by: CommandId,
    },
    /// A replica is asked for a decision by another replica.
    #[strum(serialize = "replica.learn")]
    Learn {
        /// The slot asked about.
        slot: Slot,
        /// Its decision, if the replica knows it.
        known: Option<CommandId>,
    },
    /// A leader starts phase 1 for a new ballot.
    #[strum(serialize = "leader.elect")]
    SpawnScout {
        /// The new ballot.
        ballot: Ballot,
    },
    /// A leader starts phase 1 for its current ballot in another configuration.
    #[strum(serialize = "leader.scout_configuration")]
    ScoutConfiguration {
        /// The leader's ballot.
        ballot: Ballot,
        /// The configuration that has yet to adopt it.
        configuration: Configuration,
    },
    /// An active leader records a proposal whose configuration has yet to adopt its ballot.
    #[strum(serialize = "leader.defer")]
    ProposalDeferred {
        /// The slot of the proposal.
        slot: Slot,
        /// The proposed command.
        command: CommandId,
    },
    /// A leader records a proposal.
    #[strum(serialize = "leader.propose.new")]
    ProposeNew {
        /// The slot of the proposal.
        slot: Slot,
        /// The proposed command.
        command: CommandId,
        /// Whether the leader is active.
        active: bool,
    },
    /// A leader ignores a proposal because it already has one for the slot.
    #[strum(serialize = "leader.propose.known")]
    ProposeSlotTaken {
        /// The slot of the proposal.
        slot: Slot,
        /// The ignored command.
        command: CommandId,
        /// The command in `proposals`.
        kept: CommandId,
    },
    /// A leader learns that its current ballot has been adopted.
    #[strum(serialize = "leader.adopted")]
    Adopted {
        /// The adopted ballot.
        ballot: Ballot,
    },
    /// A leader updates one slot of `proposals` from `pmax`.
    #[strum(serialize = "leader.pmax")]
    Pmax {
        /// The pvalue selected for the slot.
        accepted: PValue,
        /// The leader's previous proposal for the slot, which may be the same command.
        own: Option<CommandId>,
    },
    /// A leader ignores an adoption that comes too late, usually that of an earlier ballot.
    #[strum(serialize = "leader.adopted.stale")]
    AdoptedStale {
        /// The adopted ballot.
        ballot: Ballot,
        /// The leader's current ballot.
        ballot_num: Ballot,
    },
    /// A leader becomes passive because of a higher ballot.
    #[strum(serialize = "leader.preempted")]
    Preempted {
        /// The higher ballot.
        by: Option<Ballot>,
        /// The leader's current ballot.
        ballot_num: Ballot,
    },
    /// A leader ignores a preemption by a ballot that is not higher than its own.
    #[strum(serialize = "leader.preempted.stale")]
    PreemptedStale {
        /// The ballot in the message.
        by: Option<Ballot>,
        /// The leader's current ballot.
        ballot_num: Ballot,
    },
    /// A leader pings the leader that it monitors.
    #[strum(serialize = "leader.ping")]
    PingSent {
        /// The ballot of the monitored leader.
        rival: Ballot,
    },
    /// An idle leader does not reply to a ping.
    #[strum(serialize = "leader.ping.ignore")]
    PingIgnored {
        /// The ballot in the ping.
        ballot: Ballot,
    },
    /// A leader replies to a ping.
    #[strum(serialize = "leader.ping.answer")]
    PingAnswered {
        /// The ballot in the ping.
        ballot: Ballot,
    },
    /// A leader receives the reply to a ping.
    #[strum(serialize = "leader.pong")]
    PongReceived {
        /// The ballot in the pong.
        ballot: Ballot,
        /// The ballot of the leader that it monitors now, if any.
        rival: Option<Ballot>,
    },
    /// A leader starts phase 2 for a proposal.
    #[strum(serialize = "leader.spawn_commander")]
    SpawnCommander {
        /// The commander's pvalue.
        pvalue: PValue,
    },
    /// A scout counts a promise.
    #[strum(serialize = "scout.p1b.count")]
    P1bCounted {
        /// The scout's ballot.
        ballot: Ballot,
        /// The acceptor that replied.
        from: AcceptorId,
        /// The ballot in the reply. It differs from `ballot` only under a bug.
        ballot_num: Option<Ballot>,
        /// The progress toward a quorum.
        count: QuorumProgress,
    },
    /// A scout has a quorum of promises, reports `adopted` and exits.
    #[strum(serialize = "scout.p1b.majority")]
    P1bQuorum {
        /// The scout's ballot.
        ballot: Ballot,
    },
    /// A scout sees a higher ballot, reports `preempted` and exits.
    #[strum(serialize = "scout.p1b.preempted")]
    P1bPreempted {
        /// The scout's ballot.
        ballot: Ballot,
        /// The acceptor that replied.
        from: AcceptorId,
        /// The higher ballot.
        by: Option<Ballot>,
    },
    /// A `p1b` arrives after its scout has exited.
    #[strum(serialize = "scout.gone")]
    P1bWithoutScout {
        /// The scout's ballot.
        ballot: Ballot,
        /// The acceptor that replied.
        from: AcceptorId,
    },
    /// A commander counts a vote.
    #[strum(serialize = "commander.p2b.count")]
    P2bCounted {
        /// The commander's pvalue.
        pvalue: PValue,
        /// The acceptor that replied.
        from: AcceptorId,
        /// The ballot in the reply. It differs from the pvalue's only under a bug.
        ballot_num: Option<Ballot>,
        /// The progress toward a quorum.
        count: QuorumProgress,
    },
    /// A commander has a quorum of votes, sends the decision and exits.
    #[strum(serialize = "commander.p2b.majority")]
    P2bQuorum {
        /// The commander's pvalue.
        pvalue: PValue,
    },
    /// A commander sees a higher ballot, reports `preempted` and exits.
    #[strum(serialize = "commander.p2b.preempted")]
    P2bPreempted {
        /// The commander's pvalue.
        pvalue: PValue,
        /// The acceptor that replied.
        from: AcceptorId,
        /// The higher ballot.
        by: Option<Ballot>,
    },
    /// A commander receives a reply with a ballot below its own.
    #[strum(serialize = "commander.p2b.lower")]
    P2bLower {
        /// The commander's pvalue.
        pvalue: PValue,
        /// The acceptor that replied.
        from: AcceptorId,
        /// The lower ballot.
        ballot_num: Option<Ballot>,
        /// Whether the commander exits; see [`super::OnLowerP2b`].
        exits: bool,
    },
    /// A `p2b` arrives after its commander has exited.
    #[strum(serialize = "commander.gone")]
    P2bWithoutCommander {
        /// The commander's pvalue.
        pvalue: PValue,
        /// The acceptor that replied.
        from: AcceptorId,
    },
    /// An acceptor adopts a ballot.
    #[strum(serialize = "acceptor.p1a.adopt")]
    P1aAdopt {
        /// The adopted ballot.
        ballot: Ballot,
        /// The previous `ballot_num`.
        before: Option<Ballot>,
    },
    /// An acceptor keeps its ballot, which is at least as high as that of the `p1a`.
    #[strum(serialize = "acceptor.p1a.refuse")]
    P1aReject {
        /// The ballot in the `p1a`.
        ballot: Ballot,
        /// The acceptor's ballot.
        ballot_num: Option<Ballot>,
    },
    /// An acceptor accepts a pvalue.
    #[strum(serialize = "acceptor.p2a.accept")]
    P2aAccept {
        /// The accepted pvalue.
        pvalue: PValue,
        /// The previous `ballot_num`.
        before: Option<Ballot>,
    },
    /// An acceptor discards a pvalue because it has accepted a later one for the same slot.
    #[strum(serialize = "acceptor.discard")]
    PValueDiscarded {
        /// The discarded pvalue.
        pvalue: PValue,
    },
    /// An acceptor rejects a pvalue.
    #[strum(serialize = "acceptor.p2a.refuse")]
    P2aReject {
        /// The rejected pvalue.
        pvalue: PValue,
        /// The acceptor's ballot.
        ballot_num: Option<Ballot>,
    },
}

impl HandlerBranch {
    /// The ids of all branches.
    pub const IDS: &[&str] = Self::VARIANTS;

    /// Returns the id of this branch, in the form `role.event.outcome`.
    pub fn stable_name(&self) -> &'static str {
        self.into()
    }
}
