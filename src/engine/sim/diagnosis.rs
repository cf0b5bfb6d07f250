//! Explains a stall: finds out who is waiting for which reply, and why it has not arrived.
//!
//! A client waits for a replica, a replica for a leader, and a leader for its acceptors. The *root
//! wait* is where that chain ends: at a process that needs a retransmission or an election, or
//! whose reply can't arrive. Unlike a process, this module sees the whole cluster.
//!
//! The root wait, a [`WaitForReply`], is shown to the user. In a run without a virtual clock, it
//! also determines which retransmission or election happens when the cluster is idle.

use std::cmp::Reverse;

use super::{Action, World};
use crate::engine::protocol::{
    Ballot, ClientId, CommandId, Leader, LeaderId, OnDuplicateRequest, PValue, Phase, ProcessId,
    QuorumTally, Replica, Slot,
};

/// A root wait: the last process in a chain of waiting processes, and the reply that it lacks.
///
/// This explains why work in progress is stuck. To find out whether a future command would get
/// stuck, see [`NewCommandBlocker`](super::NewCommandBlocker).
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct WaitForReply {
    /// The process that is waiting.
    pub waiter: ProcessId,
    /// What it is waiting for.
    pub awaited: AwaitedReply,
    /// Why the reply has not arrived.
    pub cause: WaitCause,
}

/// A reply that a process is waiting for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AwaitedReply {
    /// The response to a client's command.
    Response(CommandId),
    /// The decision for a replica's `slot_out`.
    Decision(Slot),
    /// A scout's quorum of promises.
    Promises(Ballot),
    /// A commander's quorum of votes.
    Votes(PValue),
}

/// The reason why an [`AwaitedReply`] has not arrived.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum WaitCause {
    /// A message is still on its way, or was lost. The action retransmits it.
    LateOrLost(Action),
    /// This leader is passive, but will time out and take over.
    AwaitingTakeoverBy(LeaderId),
    /// The leader is still in phase 2 for this many earlier slots, which is typical after a
    /// takeover. This is reported only in timed mode.
    Reproposing(usize),
    /// The reply has to come from one of these processes. Each is down, or its link to the waiter
    /// is cut in at least one direction.
    Unreachable(Vec<ProcessId>),
    /// This leader's commander has exited without a decision, although the leader is still active.
    /// This can happen with a bug, with `local: stepped`, or if the option `lower_p2b` makes a
    /// commander exit on a `p2b` with a lower ballot than its own.
    CommanderExited(LeaderId),
    /// This replica has performed the command, and won't respond again (the paper's Figure 1).
    AlreadyResponded(ProcessId),
}

/// What will end a wait, from the quickest to the slowest.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum EndedBy {
    Retransmission,
    Election,
    /// A client's retry ranks last among the timers, because in the paper's Figure 1 each retry
    /// uses up a slot.
    ClientRetry,
    /// The user probably has to step in, for example by restarting a machine.
    Intervention,
}

impl WaitForReply {
    /// Returns the wait that holds up the clients. If no client is waiting, returns the wait of a
    /// replica or a leader.
    ///
    /// Messages in flight are ignored, so this is meant for a cluster that has stalled.
    pub fn find(world: &World) -> Option<Self> {
        let client_waits = world.cluster().clients().flat_map(|client| {
            let newest_command =
                world.client(client).and_then(|process| process.state.pending.last());
            newest_command
                .into_iter()
                .flat_map(move |&command| root_waits_of_client(world, client, command))
        });
        // Prefer the most advanced replica. A lagging replica may have a wait that ends sooner, but
        // once it has caught up, it will be held up like the others.
        client_waits
            .min_by_key(|(slot_out, wait)| (Reverse(*slot_out), wait.ended_by()))
            .map(|(_, wait)| wait)
            .or_else(|| quickest_of(root_waits_of_leaders_and_replicas(world)))
    }

    /// Like [`Self::find`], but also detects [`WaitCause::Reproposing`].
    pub(super) fn find_in_timed_run(world: &World) -> Option<Self> {
        let mut wait = Self::find(world)?;
        if wait.needs_intervention() {
            return Some(wait);
        }
        if let AwaitedReply::Votes(PValue { ballot, slot, .. }) = wait.awaited
            && let ProcessId::Leader(leader) = wait.waiter
        {
            let earlier_commanders = world
                .leader_state(leader)
                .commanders
                .keys()
                .filter(|pvalue| pvalue.ballot == ballot && pvalue.slot < slot);
            if let count @ 1.. = earlier_commanders.count() {
                wait.cause = WaitCause::Reproposing(count);
            }
        }
        Some(wait)
    }

    /// Looks at the waits of all processes, and returns the one that is quickest to end (see
    /// [`EndedBy`]).
    pub(super) fn quickest_to_end(world: &World) -> Option<Self> {
        let client_waits = pending_commands(world)
            .into_iter()
            .flat_map(|(command, client)| root_waits_of_client(world, client, command))
            .map(|(_, wait)| wait);
        quickest_of(client_waits.chain(root_waits_of_leaders_and_replicas(world)))
    }

    /// Returns `true` if the user probably has to step in to end this wait, for example to heal a
    /// link that is cut in one or both directions.
    pub const fn needs_intervention(&self) -> bool {
        matches!(self.ended_by(), EndedBy::Intervention)
    }

    const fn ended_by(&self) -> EndedBy {
        match self.cause {
            WaitCause::LateOrLost(Action::Resubmit(..)) => EndedBy::ClientRetry,
            WaitCause::LateOrLost(_) | WaitCause::Reproposing(_) => EndedBy::Retransmission,
            WaitCause::AwaitingTakeoverBy(_) => EndedBy::Election,
            WaitCause::Unreachable(_)
            | WaitCause::CommanderExited(_)
            | WaitCause::AlreadyResponded(_) => EndedBy::Intervention,
        }
    }

    fn new(waiter: impl Into<ProcessId>, awaited: AwaitedReply, cause: WaitCause) -> Self {
        Self { waiter: waiter.into(), awaited, cause }
    }
}

/// Returns the wait that is quickest to end. In a tie, the first one wins.
fn quickest_of(waits: impl Iterator<Item = WaitForReply>) -> Option<WaitForReply> {
    waits.min_by_key(WaitForReply::ended_by)
}

/// Returns the unanswered commands with their clients, oldest first.
fn pending_commands(world: &World) -> Vec<(CommandId, ClientId)> {
    let mut commands = Vec::new();
    for (client, process) in world.cluster().clients().zip(world.clients()) {
        commands.extend(process.state.pending.iter().map(|&command| (command, client)));
    }
    commands.sort_unstable();
    commands
}

/// Returns one pair for each replica that `client` can reach, starting with the most advanced
/// replica. A pair holds the replica's `slot_out`, and the root wait that holds up `command` at
/// that replica. If no replica is reachable, returns one pair without a slot.
pub(super) fn root_waits_of_client(
    world: &World,
    client: ClientId,
    command: CommandId,
) -> Vec<(Option<Slot>, WaitForReply)> {
    let wait = |cause| WaitForReply::new(client, AwaitedReply::Response(command), cause);
    let mut replicas: Vec<&Replica> =
        world.replicas().iter().map(|process| &*process.state).collect();
    replicas.retain(|replica| world.can_exchange_messages(client, replica.id));
    if replicas.is_empty() {
        let all = world.cluster().replicas().map(ProcessId::from).collect();
        return vec![(None, wait(WaitCause::Unreachable(all)))];
    }
    replicas.sort_by_key(|replica| Reverse(replica.slot_out));
    let responds_once = world.context().options.duplicate_request == OnDuplicateRequest::Propose;
    let wait_via = |replica: &Replica| {
        let is_performed = replica.results.contains_key(&command);
        if is_performed && responds_once {
            wait(WaitCause::AlreadyResponded(replica.id.into()))
        } else if is_performed || !replica.proposals.contains_key(&replica.slot_out) {
            wait(WaitCause::LateOrLost(Action::Resubmit(client, command)))
        } else {
            root_wait_of_replica(world, replica)
        }
    };
    replicas.into_iter().map(|replica| (Some(replica.slot_out), wait_via(replica))).collect()
}

/// Returns the root waits of replicas, and of leaders in their current ballot, whether or not a
/// client depends on them.
///
/// A leader's waits for an old configuration are left out, because its slots are all decided and
/// its acceptors may be gone for good. Such a wait can still appear as the root wait of a replica.
fn root_waits_of_leaders_and_replicas(world: &World) -> impl Iterator<Item = WaitForReply> {
    let current = world.current_configuration();
    let leader_waits = world
        .leaders()
        .iter()
        .map(|process| &process.state)
        .filter(|leader| leader.is_active_or_campaigning())
        .flat_map(move |leader| {
            let votes = leader
                .commanders
                .iter()
                .filter(move |(_, commander)| commander.configuration >= current)
                .filter_map(|(&pvalue, _)| wait_of_commander(world, leader, pvalue));
            let scout = leader.scouts.get(&leader.ballot_num);
            let promises = scout
                .filter(|scout| scout.configuration >= current)
                .and_then(|_| wait_of_scout(world, leader));
            votes.chain(promises)
        });
    let waiting_replicas =
        world.replicas().iter().filter(|process| process.up && process.state.awaits_decision());
    leader_waits.chain(waiting_replicas.map(|process| root_wait_of_replica(world, &process.state)))
}

/// Returns the root wait that keeps `replica` from learning the decision for its `slot_out`.
fn root_wait_of_replica(world: &World, replica: &Replica) -> WaitForReply {
    let slot = replica.slot_out;
    let wait = |cause| WaitForReply::new(replica.id, AwaitedReply::Decision(slot), cause);
    let resend = wait(WaitCause::LateOrLost(Action::Resend(replica.id.into())));
    let decision_holders = processes_that_know_decision(world, slot);
    if decision_holders.iter().any(|&id| world.can_exchange_messages(replica.id, id)) {
        return resend;
    }
    let (mut reachable, unreachable): (Vec<_>, Vec<_>) = world
        .cluster()
        .leaders()
        .partition(|&leader| world.can_exchange_messages(replica.id, leader));
    let has_garbage_collected = |&leader: &LeaderId| slot < world.leader_state(leader).gc_slot;
    if !replica.proposals.contains_key(&slot) || reachable.iter().any(has_garbage_collected) {
        return wait(WaitCause::Unreachable(decision_holders));
    }
    let configuration = replica.configuration_of(world.context(), slot).unwrap_or_default();
    let can_decide = |leader| world.can_reach_quorum_of(leader, configuration, Phase::Two);
    reachable.sort_by_key(|&leader| !can_decide(leader));
    let wait_via = |&id: &LeaderId| {
        let leader = world.leader_state(id);
        if !leader.is_active_or_campaigning() {
            let will_time_out = world.monitored_leader_that_replies(id).is_none();
            return will_time_out.then(|| wait(WaitCause::AwaitingTakeoverBy(id)));
        }
        if leader.needs_proposal_for(world.context(), slot) {
            return Some(resend.clone());
        }
        wait_of_leader(world, leader, slot).or_else(|| Some(wait(WaitCause::CommanderExited(id))))
    };
    let unreachable = unreachable.into_iter().map(ProcessId::from).collect();
    quickest_of(reachable.iter().filter_map(wait_via))
        .unwrap_or_else(|| wait(WaitCause::Unreachable(unreachable)))
}

fn processes_that_know_decision(world: &World, slot: Slot) -> Vec<ProcessId> {
    let replicas = world
        .replicas()
        .iter()
        .map(|replica| (ProcessId::from(replica.state.id), &*replica.state.decisions));
    let leaders =
        world.leaders().iter().map(|leader| (leader.state.id.into(), &leader.state.decisions));
    replicas
        .chain(leaders)
        .filter(|(_, decisions)| decisions.contains_key(&slot))
        .map(|(process, _)| process)
        .collect()
}

/// Returns the wait of the commander for `slot` or, if phase 2 can't start yet, of the scout.
fn wait_of_leader(world: &World, leader: &Leader, slot: Slot) -> Option<WaitForReply> {
    if !leader.active || leader.phase2_configuration(world.context(), slot).is_none() {
        return wait_of_scout(world, leader);
    }
    leader
        .commanders
        .range(PValue::range_for_slot(slot))
        .find_map(|(&pvalue, _)| wait_of_commander(world, leader, pvalue))
}

fn wait_of_scout(world: &World, leader: &Leader) -> Option<WaitForReply> {
    let quorum = leader.scouts.get(&leader.ballot_num)?.quorum(world.context());
    let cause = cause_of_missing_replies(world, leader.id, quorum);
    Some(WaitForReply::new(leader.id, AwaitedReply::Promises(leader.ballot_num), cause))
}

/// Returns the wait of the commander for `pvalue`. Returns `None` if that commander belongs to an
/// earlier ballot, because nothing depends on it then.
fn wait_of_commander(world: &World, leader: &Leader, pvalue: PValue) -> Option<WaitForReply> {
    let quorum = leader.commanders.get(&pvalue)?.quorum(world.context());
    let cause = cause_of_missing_replies(world, leader.id, quorum);
    (pvalue.ballot == leader.ballot_num)
        .then(|| WaitForReply::new(leader.id, AwaitedReply::Votes(pvalue), cause))
}

fn cause_of_missing_replies(world: &World, leader: LeaderId, quorum: QuorumTally) -> WaitCause {
    let waitfor = quorum.waitfor();
    let unreachable = waitfor.filter(|acceptor| !world.can_exchange_messages(leader, acceptor));
    // A bug that was just enabled may have shrunk the quorum so far that the replies already
    // received suffice. The leader still needs one more reply, because it checks the quorum only
    // when a reply arrives.
    let can_get_reply = unreachable != waitfor;
    if can_get_reply && quorum.with_replies_from_all_except(unreachable).is_reached() {
        return WaitCause::LateOrLost(Action::Resend(leader.into()));
    }
    WaitCause::Unreachable(unreachable.iter().map(ProcessId::from).collect())
}
