//! Picks the next action when no message is deliverable: a retransmission, a step toward an
//! election, or a new command. Timed mode, in which a virtual clock picks the actions, doesn't use
//! these rules.
//!
//! In timed mode, a timer fires even if its retry can't succeed. A user who steps through a run
//! would have to press keys for each such retry. So here a timer fires only if it can end a
//! [`WaitForReply`] or replace a missing leader. Nothing here restarts a machine or heals the
//! network.
//!
//! A real leader times out even if its rival is still running. [`SkippedTimeout`] detects that
//! difference, so that the screen can point it out.

use super::diagnosis::root_waits_of_client;
use super::{Action, AwaitedReply, ClientRequest, Envelope, WaitCause, WaitForReply, World};
use crate::engine::protocol::{
    ClientId, Leader, LeaderId, Message, OnLowerP2b, P2aRule, PValue, Phase,
};

/// Returns the action that keeps the cluster going, assuming that no message is deliverable.
///
/// Returns `None` if there is nothing left to do, or if every wait
/// [needs intervention](WaitForReply::needs_intervention).
pub(crate) fn action_when_nothing_is_deliverable(
    world: &World,
    submission_mode: CommandSubmissionMode,
    leader_that_just_pinged: Option<LeaderId>,
) -> Option<Action> {
    let wait = WaitForReply::quickest_to_end(world);
    // Resend a missed `p1a` only after the retransmissions that don't depend on it. Otherwise a
    // lost `p2a` would seem to require another phase 1.
    let can_p1a_wait = wait.as_ref().is_some_and(|wait| ends_by_retransmission_alone(world, wait));
    if !can_p1a_wait && let Some(action) = resend_of_missed_p1a(world) {
        return Some(action);
    }
    let retry_or_election = match wait.map(|wait| wait.cause) {
        Some(WaitCause::LateOrLost(retry)) => Some(retry),
        Some(WaitCause::AwaitingTakeoverBy(leader)) => {
            Some(next_action_toward_election(world, leader, leader_that_just_pinged))
        }
        _ => election_step_if_leaderless(world, leader_that_just_pinged),
    };
    if retry_or_election.is_some() {
        return retry_or_election;
    }
    if submission_mode == CommandSubmissionMode::Manual {
        return None;
    }
    let client = clients_in_turn_order(world).find(|&client| can_submit(world, client))?;
    Some(Action::Submit(client, world.next_default_op()))
}

/// Returns the next step toward an election, or `None` if there is no [`next_candidate`].
pub(crate) fn election_step_if_leaderless(
    world: &World,
    leader_that_just_pinged: Option<LeaderId>,
) -> Option<Action> {
    let candidate = next_candidate(world)?;
    Some(next_action_toward_election(world, candidate, leader_that_just_pinged))
}

/// Returns `true` if a retransmission is enough to end `wait`, without first resending a missed
/// `p1a`.
fn ends_by_retransmission_alone(world: &World, wait: &WaitForReply) -> bool {
    // With `Exit`, one rejection by an acceptor that missed the `p1a` would make a commander exit.
    // With a bug, the other acceptors may never reply, and the retransmissions would then go on
    // forever.
    let options = &world.context().options;
    if options.lower_p2b == OnLowerP2b::Exit || !options.bugs.is_empty() {
        return false;
    }
    if !matches!(wait.cause, WaitCause::LateOrLost(_)) {
        return false;
    }
    match wait.awaited {
        AwaitedReply::Votes(pvalue) => has_quorum_without_missed_p1a(world, pvalue),
        AwaitedReply::Promises(_) | AwaitedReply::Decision(_) | AwaitedReply::Response(_) => true,
    }
}

/// Returns `true` if the commander of `pvalue` can reach a quorum even if the acceptors that missed
/// the `p1a` don't count. The replies of the other acceptors will then either complete that quorum
/// or preempt the leader.
fn has_quorum_without_missed_p1a(world: &World, pvalue: PValue) -> bool {
    let leader = pvalue.ballot.leader;
    let Some(commander) = world.leader_state(leader).commanders.get(&pvalue) else {
        return false;
    };
    let of_no_help = commander.waitfor.filter(|id| {
        !world.can_exchange_messages(leader, id) || world.promised_ballot(id) < Some(pvalue.ballot)
    });
    // A change of the options may have shrunk the quorum to the votes already counted. The
    // commander still needs one more vote, because it checks its quorum only when a vote arrives.
    let can_get_reply = of_no_help != commander.waitfor;
    let quorum = commander.quorum(world.context());
    can_get_reply && quorum.with_replies_from_all_except(of_no_help).is_reached()
}

/// Returns the action that repeats an active leader's `p1a` for an acceptor that missed it. Under
/// [`P2aRule::Equal`], that acceptor would reject every `p2a` of the ballot.
fn resend_of_missed_p1a(world: &World) -> Option<Action> {
    let context = world.context();
    if context.options.p2a == P2aRule::AtLeast {
        return None;
    }
    let leaders = world.leaders().iter().map(|process| &process.state);
    // Only a leader that has had something to propose sends `p2a` messages. A leader without
    // proposals still counts if they may have been garbage collected.
    let has_garbage_collected = |leader: &Leader| leader.gc_slot > context.options.first_slot;
    let mut in_phase2 =
        leaders.filter(|leader| !leader.proposals.is_empty() || has_garbage_collected(leader));
    in_phase2.find_map(|leader| {
        let mut acceptors = leader
            .active_configurations()
            .flat_map(|configuration| context.acceptors_of(configuration).iter());
        let lagging_acceptor = acceptors.find(|&id| {
            world.can_exchange_messages(leader.id, id)
                && world.promised_ballot(id) < Some(leader.ballot_num)
        })?;
        Some(Action::ResendP1a(leader.id, lagging_acceptor))
    })
}

/// Returns the leader that should start an election. Returns `None` if some leader is already
/// active or in phase 1, and can reach a quorum. It doesn't matter whether any command is waiting.
fn next_candidate(world: &World) -> Option<LeaderId> {
    if world.current_leader_among(leaders_reaching_quorum(world)).is_some() {
        return None;
    }
    leaders_reaching_quorum(world)
        .find(|&leader| world.monitored_leader_that_replies(leader).is_none())
}

/// Returns the leaders that can reach enough acceptors to win an election.
fn leaders_reaching_quorum(world: &World) -> impl Iterator<Item = LeaderId> {
    let configuration = world.current_configuration();
    let leaders = world.cluster().leaders();
    leaders.filter(move |&leader| world.can_reach_quorum_of(leader, configuration, Phase::One))
}

/// A timeout that would fire in timed mode, but that [`next_candidate`] skips because the cluster
/// already has a leader. Without that rule, two leaders that can't hear each other could take turns
/// forever.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct SkippedTimeout {
    /// The passive leader that would time out.
    pub(crate) leader: LeaderId,
    /// A leader that it monitors, and from which it gets no reply.
    pub(crate) rival: LeaderId,
    /// Whether `leader` can reach enough acceptors to win an election.
    pub(crate) can_reach_quorum: bool,
}

impl SkippedTimeout {
    /// Returns a skipped timeout, if there is one. Prefers a leader that can reach a quorum.
    pub(crate) fn find(world: &World) -> Option<Self> {
        let in_charge = world.current_leader_among(leaders_reaching_quorum(world))?;
        let running = world.leaders().iter().filter(|process| process.up);
        running
            .map(|process| &*process.state)
            .filter(|leader| would_time_out(world, leader))
            .map(|leader| Self {
                leader: leader.id,
                rival: leader.preempted_by.map_or(in_charge.id, |ballot| ballot.leader),
                can_reach_quorum: leaders_reaching_quorum(world).any(|id| id == leader.id),
            })
            .min_by_key(|timeout| !timeout.can_reach_quorum)
    }
}

/// Returns `true` if `leader` is passive and gets no reply to its pings. Returns `false` if that
/// may change before its timer fires.
fn would_time_out(world: &World, leader: &Leader) -> bool {
    if leader.active
        || leader.is_scouting()
        || world.monitored_leader_that_replies(leader.id).is_some()
    {
        return false;
    }
    // A pong restarts the timer. An `adopted` or a `preempted` may change whom its receiver pings,
    // and whether that receiver replies to pings.
    let may_affect_timer = |envelope: &Envelope| match envelope.message {
        Message::Pong { .. } => envelope.to == leader.id.into(),
        Message::Adopted { .. } | Message::Preempted { .. } => true,
        _ => false,
    };
    !may_find_rival_that_replies(world, leader)
        && !world.deliverable_messages().any(may_affect_timer)
}

/// Returns `true` if a rejection may still make `leader` ping another rival, which would reply.
/// Only a scout or a commander that is still running can receive such a rejection.
fn may_find_rival_that_replies(world: &World, leader: &Leader) -> bool {
    if leader.scouts.is_empty() && leader.commanders.is_empty() {
        return false;
    }
    let mut others = world.cluster().leaders().filter(|&other| other != leader.id);
    others.any(|other| {
        world.can_exchange_messages(leader.id, other)
            && Some(world.leader_state(other).ballot_num) > leader.preempted_by
    })
}

/// Returns `true` if `client` is ready for a new command. A client submits one command at a time.
/// It gives up on a command if the response was lost and won't be sent again.
fn can_submit(world: &World, client: ClientId) -> bool {
    let is_response_lost_for_good = |&command| {
        root_waits_of_client(world, client, command)
            .into_iter()
            .any(|(_, wait)| matches!(wait.cause, WaitCause::AlreadyResponded(_)))
    };
    world.client(client).is_some_and(|process| {
        process.up && process.state.pending.iter().all(is_response_lost_for_good)
    })
}

pub(crate) fn is_before_first_election(world: &World) -> bool {
    world.leaders().iter().all(|process| process.up && !process.state.has_scouted)
}

/// Returns the next step toward an election by `candidate`: a ping that goes unanswered, and then
/// the timeout.
fn next_action_toward_election(
    world: &World,
    candidate: LeaderId,
    leader_that_just_pinged: Option<LeaderId>,
) -> Action {
    if ElectionReason::find(world, candidate).is_some() {
        return Action::StartElection(candidate);
    }
    if leader_that_just_pinged != Some(candidate) {
        return Action::Ping(candidate);
    }
    Action::Timeout(candidate)
}

/// The reason why a leader starts an election without first pinging a rival and timing out.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ElectionReason {
    /// No leader has started an election yet.
    First,
    /// The cluster's only leader is neither active nor in phase 1.
    OnlyLeader,
}

impl ElectionReason {
    /// Returns the reason why `leader` should start an election without pinging first, if any.
    pub fn find(world: &World, leader: LeaderId) -> Option<Self> {
        let state = &world.leader(leader)?.state;
        if is_before_first_election(world) {
            return Some(Self::First);
        }
        let is_alone = world.cluster().leaders == 1 && !state.is_active_or_campaigning();
        is_alone.then_some(Self::OnlyLeader)
    }
}

/// Whether clients submit new commands automatically when the cluster is idle.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum CommandSubmissionMode {
    /// A client submits a new command once it is no longer waiting for a response.
    Continuous,
    /// Only the caller submits commands.
    Manual,
}

/// Returns the next automatically generated request: `put k1 v1`, `put k1 v2` and so on, from the
/// clients in turn. Prefers a client that is not waiting for a response. Returns `None` if no
/// client is up.
pub fn next_client_request(world: &World) -> Option<ClientRequest> {
    let running = clients_in_turn_order(world).filter(|&client| world.is_up(client.into()));
    let client = running.min_by_key(|&client| !can_submit(world, client))?;
    let op = world.next_default_op();
    Some(ClientRequest { client, op })
}

/// Returns all clients, starting with the one whose turn it is.
pub(crate) fn clients_in_turn_order(world: &World) -> impl Iterator<Item = ClientId> + use<> {
    let count = world.clients().len();
    let submitted = world.context().commands.len();
    (0..count).map(move |offset| ClientId(((submitted + offset) % count) as u8))
}
