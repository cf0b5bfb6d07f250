//! Finds out who is waiting for what, and why it has not arrived.
//!
//! There is one rule: follow the wait. A client waits for a replica, a replica for a leader, and a
//! leader for its acceptors. The chain ends at a process that a timer will help, or at one whose
//! reply can't arrive. This looks at the whole cluster, as no process can. It serves to tell the
//! user, and to skip the futile retries in a run without a clock.

use std::cmp::Reverse;

use super::{Action, World};
use crate::engine::protocol::{
    Ballot, ClientId, CommandId, Leader, LeaderId, OnDuplicateRequest, PValue, Phase, ProcessId,
    Quorum, Replica, Slot,
};

/// The end of a chain of waiting processes.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Wait {
    /// The process that is waiting.
    pub waiter: ProcessId,
    /// What it is waiting for.
    pub awaited: AwaitedReply,
    /// Why that has not arrived.
    pub cause: WaitCause,
}

/// A reply that a process is waiting for.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AwaitedReply {
    /// A client's response.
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
    /// A message is still on its way, or it was lost and this retransmission replaces it.
    Delayed(Action),
    /// No leader is doing the work, but this one will time out and take over.
    NoLeader(LeaderId),
    /// The leader is still repeating phase 2 for this many earlier slots. Only with a clock.
    Reproposing(usize),
    /// It takes a reply from one of these processes. Each is down, or its link to the waiter is
    /// cut in at least one direction.
    Unreachable(Vec<ProcessId>),
    /// This leader's commander has exited without a decision, although the leader is still active.
    /// That takes a bug, or the option `lower_p2b: exit`.
    Abandoned(LeaderId),
    /// This replica has performed the command, and as in Figure 1 it responds only once.
    AlreadyAnswered(ProcessId),
}

/// What it takes to end a wait, from the quickest remedy to the slowest.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Remedy {
    Retransmission,
    Election,
    /// A client retries last, because Figure 1 gives the same command another slot each time.
    ClientRetry,
    Intervention,
}

impl Wait {
    /// Returns the wait that holds up the clients or, if none of them is waiting, any other.
    ///
    /// Messages in flight are ignored, so this is meant for a cluster that has stalled.
    pub fn find(world: &World) -> Option<Self> {
        let clients = world.cluster().clients();
        let of_clients = clients.flat_map(|client| {
            let newest = world.client(client).and_then(|it| it.state.pending.last());
            let commands = newest.into_iter();
            commands.flat_map(move |&command| follow_client(world, client, command))
        });
        // A replica that lags may be catching up, only to wait for the same thing as the others.
        let foremost = of_clients.min_by_key(|(slot, wait)| (Reverse(*slot), wait.remedy()));
        let foremost = foremost.map(|(_, wait)| wait);
        foremost.or_else(|| most_promising(follow_servers(world)))
    }

    /// Like [`Self::find`], for a timed run.
    pub(super) fn find_timed(world: &World) -> Option<Self> {
        let mut wait = Self::find(world)?;
        if wait.is_lasting() {
            return Some(wait);
        }
        if let AwaitedReply::Votes(PValue { ballot, slot, .. }) = wait.awaited {
            let pvalues = world.leader_state(ballot.leader).commanders.keys();
            let earlier = pvalues.filter(|it| it.ballot == ballot && it.slot < slot);
            if let count @ 1.. = earlier.count() {
                wait.cause = WaitCause::Reproposing(count);
            }
        }
        Some(wait)
    }

    /// Returns the wait, among those of all processes, that is closest to its end.
    pub(super) fn most_promising(world: &World) -> Option<Self> {
        let commands = pending_commands(world).into_iter();
        let of_clients =
            commands.flat_map(|(command, client)| follow_client(world, client, command));
        most_promising(of_clients.map(|(_, wait)| wait).chain(follow_servers(world)))
    }

    /// Returns `true` if no timer can help over links that work both ways, so that the schedule
    /// leaves the wait to the user.
    pub const fn is_lasting(&self) -> bool {
        matches!(self.remedy(), Remedy::Intervention)
    }

    const fn remedy(&self) -> Remedy {
        match self.cause {
            WaitCause::Delayed(Action::Resubmit(..)) => Remedy::ClientRetry,
            WaitCause::Delayed(_) | WaitCause::Reproposing(_) => Remedy::Retransmission,
            WaitCause::NoLeader(_) => Remedy::Election,
            WaitCause::Unreachable(_) | WaitCause::Abandoned(_) | WaitCause::AlreadyAnswered(_) => {
                Remedy::Intervention
            }
        }
    }

    fn new(waiter: impl Into<ProcessId>, awaited: AwaitedReply, cause: WaitCause) -> Self {
        Self { waiter: waiter.into(), awaited, cause }
    }
}

/// Returns the first of the `waits` that are closest to their end.
fn most_promising(waits: impl Iterator<Item = Wait>) -> Option<Wait> {
    waits.min_by_key(Wait::remedy)
}

/// Returns the unanswered commands with their clients, oldest first.
fn pending_commands(world: &World) -> Vec<(CommandId, ClientId)> {
    let mut commands = Vec::new();
    for (client, node) in world.cluster().clients().zip(world.clients()) {
        commands.extend(node.state.pending.iter().map(|&command| (command, client)));
    }
    commands.sort_unstable();
    commands
}

/// Follows the wait for `command` through each replica that `client` can reach, most advanced
/// first, and returns it with that replica's `slot_out`.
pub(super) fn follow_client(
    world: &World,
    client: ClientId,
    command: CommandId,
) -> Vec<(Option<Slot>, Wait)> {
    let wait = |cause| Wait::new(client, AwaitedReply::Response(command), cause);
    let mut replicas: Vec<&Replica> = world.replicas().iter().map(|it| &*it.state).collect();
    replicas.retain(|replica| world.can_reach(client, replica.id));
    if replicas.is_empty() {
        let all = world.cluster().replicas().map(ProcessId::from).collect();
        return vec![(None, wait(WaitCause::Unreachable(all)))];
    }
    replicas.sort_by_key(|replica| Reverse(replica.slot_out));
    let answers_once = world.context().options.duplicate_request == OnDuplicateRequest::Propose;
    let through = |replica: &Replica| {
        let is_performed = replica.results.contains_key(&command);
        if is_performed && answers_once {
            wait(WaitCause::AlreadyAnswered(replica.id.into()))
        } else if is_performed || !replica.proposals.contains_key(&replica.slot_out) {
            wait(WaitCause::Delayed(Action::Resubmit(client, command)))
        } else {
            follow_replica(world, replica)
        }
    };
    let replicas = replicas.into_iter();
    replicas.map(|it| (Some(it.slot_out), through(it))).collect()
}

/// Follows the waits that no client may depend on: those of leaders in their current ballot, and
/// those of replicas.
///
/// A leader's wait for a retired configuration counts only if a replica depends on it. Those slots
/// are decided, and their acceptors may be gone for good.
fn follow_servers(world: &World) -> impl Iterator<Item = Wait> {
    let current = world.current_configuration();
    let leaders = world.leaders().iter().map(|node| &node.state);
    let of_leaders =
        leaders.filter(|leader| leader.is_active_or_campaigning()).flat_map(move |leader| {
            let commanders = leader.commanders.iter();
            let votes = commanders
                .filter(move |(_, commander)| commander.configuration >= current)
                .filter_map(|(&pvalue, _)| follow_commander(world, leader, pvalue));
            let scout = leader.scouts.get(&leader.ballot_num);
            let promises = scout
                .filter(|scout| scout.configuration >= current)
                .and_then(|_| follow_scout(world, leader));
            votes.chain(promises)
        });
    let replicas = world.replicas().iter();
    let waiting = replicas.filter(|node| node.up && node.state.awaits_decision());
    of_leaders.chain(waiting.map(|node| follow_replica(world, &node.state)))
}

/// Follows the wait of `replica` for the decision of its `slot_out`.
fn follow_replica(world: &World, replica: &Replica) -> Wait {
    let slot = replica.slot_out;
    let wait = |cause| Wait::new(replica.id, AwaitedReply::Decision(slot), cause);
    let resend = wait(WaitCause::Delayed(Action::Resend(replica.id.into())));
    let informed = processes_that_know_decision(world, slot);
    if informed.iter().any(|&id| world.can_reach(replica.id, id)) {
        return resend;
    }
    let (mut near, far): (Vec<_>, Vec<_>) =
        (world.cluster().leaders()).partition(|&leader| world.can_reach(replica.id, leader));
    let is_collected = |&leader: &LeaderId| slot < world.leader_state(leader).gc_slot;
    if !replica.proposals.contains_key(&slot) || near.iter().any(is_collected) {
        return wait(WaitCause::Unreachable(informed));
    }
    let configuration = replica.configuration_of(world.context(), slot).unwrap_or_default();
    let can_decide = |leader| world.can_reach_quorum_of(leader, configuration, Phase::Two);
    near.sort_by_key(|&leader| !can_decide(leader));
    let through = |&id: &LeaderId| {
        let leader = world.leader_state(id);
        if !leader.is_active_or_campaigning() {
            let will_time_out = world.answering_rival(id).is_none();
            return will_time_out.then(|| wait(WaitCause::NoLeader(id)));
        }
        if leader.needs_proposal_for(world.context(), slot) {
            return Some(resend.clone());
        }
        follow_leader(world, leader, slot).or_else(|| Some(wait(WaitCause::Abandoned(id))))
    };
    let far = far.into_iter().map(ProcessId::from).collect();
    most_promising(near.iter().filter_map(through))
        .unwrap_or_else(|| wait(WaitCause::Unreachable(far)))
}

fn processes_that_know_decision(world: &World, slot: Slot) -> Vec<ProcessId> {
    let replicas = world.replicas().iter().map(|node| &node.state);
    let replicas = replicas.map(|replica| (ProcessId::from(replica.id), &*replica.decisions));
    let leaders = world.leaders().iter().map(|node| &node.state);
    let all = replicas.chain(leaders.map(|leader| (leader.id.into(), &leader.decisions)));
    let informed = all.filter(|(_, decisions)| decisions.contains_key(&slot));
    informed.map(|(process, _)| process).collect()
}

/// Follows the commander for `slot`, or else the scout that must finish before there can be one.
fn follow_leader(world: &World, leader: &Leader, slot: Slot) -> Option<Wait> {
    if !leader.active || leader.phase2_configuration(world.context(), slot).is_none() {
        return follow_scout(world, leader);
    }
    let mut commanders = leader.commanders.range(PValue::range_for_slot(slot));
    commanders.find_map(|(&pvalue, _)| follow_commander(world, leader, pvalue))
}

fn follow_scout(world: &World, leader: &Leader) -> Option<Wait> {
    let quorum = leader.scouts.get(&leader.ballot_num)?.quorum(world.context());
    let cause = cause_of_missing_replies(world, leader.id, quorum);
    Some(Wait::new(leader.id, AwaitedReply::Promises(leader.ballot_num), cause))
}

/// Returns `None` for the commander of an earlier ballot, on which nothing depends.
fn follow_commander(world: &World, leader: &Leader, pvalue: PValue) -> Option<Wait> {
    let quorum = leader.commanders.get(&pvalue)?.quorum(world.context());
    let cause = cause_of_missing_replies(world, leader.id, quorum);
    (pvalue.ballot == leader.ballot_num)
        .then(|| Wait::new(leader.id, AwaitedReply::Votes(pvalue), cause))
}

fn cause_of_missing_replies(world: &World, leader: LeaderId, quorum: Quorum) -> WaitCause {
    let waitfor = quorum.waitfor();
    let unreachable = waitfor.filter(|acceptor| !world.can_reach(leader, acceptor));
    // A quorum that has just been lowered is noticed only with the next reply.
    if unreachable != waitfor && quorum.waiting_for(unreachable).is_reached() {
        return WaitCause::Delayed(Action::Resend(leader.into()));
    }
    WaitCause::Unreachable(unreachable.iter().map(ProcessId::from).collect())
}
