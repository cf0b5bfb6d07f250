//! Plans a preemption: the steps by which another leader, the *rival*, takes over from the
//! *target*.
//!
//! The plan is built by running the real protocol on a copy of the world, so every step is an
//! ordinary action and is enabled when its turn comes.

use std::cmp::Reverse;

use itertools::Itertools;

use super::when_idle::next_client_request;
use super::world::MAX_ROUND;
use super::{Action, Envelope, Event, World};
use crate::engine::protocol::{
    AcceptorId, Ballot, Leader, LeaderId, Message, Phase, ProcessId, Scout,
};

/// Planning is abandoned once a plan has this many steps. Only an injected bug makes a plan this
/// long.
const MAX_PLAN_STEPS: usize = 1_000;

/// The reason why a leader cannot be preempted.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum CannotPreempt {
    /// The target has no ballot to lose. A crashed leader is neither active nor scouting.
    #[error("{0} is neither active nor in phase 1, so there is nothing to preempt")]
    NotLeading(LeaderId),
    /// All other leaders have crashed, or there are none.
    #[error("no other leader is up to preempt {0}")]
    NoRival(LeaderId),
    /// No other leader can complete phase 1 in its latest known configuration, because of crashes
    /// or a partition.
    #[error("no rival of {0} can reach a quorum of its acceptors")]
    NoQuorum(LeaderId),
    /// An injected bug keeps the rival from winning. This never happens in correct Paxos.
    #[error("a protocol rule is turned off, so no rival can get a ballot above {0} adopted")]
    BrokenProtocol(Ballot),
}

/// Returns the actions by which a rival completes phase 1 with a higher ballot than `target` has.
///
/// A rival that is already scouting with a higher ballot continues that election. Once the rival is
/// active, the plan gets a `p1a` or `p2a` of `target` rejected, so that `target` learns that it was
/// preempted. If `target` has nothing to send, a client first submits a command.
///
/// If no such rejection is possible, the plan ends as soon as the rival has taken over, and
/// `target` doesn't know yet. The plan is then empty if the takeover has already happened.
///
/// # Errors
///
/// Returns the reason if `target` is not leading, or if no rival can complete phase 1.
pub fn plan_preemption(world: &World, target: LeaderId) -> Result<Vec<Action>, CannotPreempt> {
    let ballot = world
        .leader(target)
        .map(|process| &process.state)
        .filter(|leader| leader.active || leader.is_scouting())
        .ok_or(CannotPreempt::NotLeading(target))?
        .ballot_num;
    let takeover = TakeoverGoal { target, ballot, rival: pick_rival(world, target)? };
    let mut world = world.clone();
    let mut plan = Vec::new();
    let mut takeover_length = None;
    while let Some(action) = takeover.next_action(&world) {
        if takeover.has_rival_won(&world) {
            takeover_length.get_or_insert(plan.len());
        }
        if plan.len() == MAX_PLAN_STEPS || world.apply(&action).is_err() {
            // With the bug `AcceptLower`, the rival wins, but no acceptor rejects the target.
            plan.truncate(takeover_length.ok_or(CannotPreempt::BrokenProtocol(ballot))?);
            break;
        }
        plan.push(action);
    }
    Ok(plan)
}

/// Picks a rival that can reach a quorum. Prefers a rival that already leads with a higher ballot
/// than `target`. Otherwise picks the one with the lowest id.
pub(crate) fn pick_rival(world: &World, target: LeaderId) -> Result<LeaderId, CannotPreempt> {
    let ballot = world.leader_state(target).ballot_num;
    let mut rivals: Vec<LeaderId> = world.cluster().leaders().collect();
    rivals.retain(|&rival| rival != target && world.is_up(rival.into()));
    if rivals.is_empty() {
        return Err(CannotPreempt::NoRival(target));
    }
    rivals.retain(|&rival| {
        let configuration = world.leader_state(rival).latest_configuration();
        world.can_reach_quorum_of(rival, configuration, Phase::One)
    });
    let rival_already_ahead = world
        .current_leader_among(rivals.iter().copied())
        .filter(|rival| rival.ballot_num > ballot);
    let rival = rival_already_ahead.map(|rival| rival.id).or(rivals.first().copied());
    rival.ok_or(CannotPreempt::NoQuorum(target))
}

/// Returns `candidates` in the order in which they should get the `p1a` of `scout`. Only the first
/// few candidates are reordered: as many as the scout needs to complete its quorum.
///
/// Among those candidates, the acceptor with the latest vote comes last, so that a single step
/// shows both its report and the effect on the leader's proposal. If several acceptors have that
/// vote, the one with the lowest id comes last. It is drawn leftmost, where its reply crosses none
/// of the `p2a` messages that follow.
pub(crate) fn in_order_to_ask(
    world: &World,
    scout: &Scout,
    candidates: impl IntoIterator<Item = AcceptorId>,
) -> impl Iterator<Item = AcceptorId> {
    let mut candidates = candidates.into_iter();
    let missing = scout.quorum(world.context()).missing_reply_count();
    let rest_of_quorum = candidates.by_ref().take(missing).sorted_by_key(|&id| {
        let latest_vote = world.acceptor_state(id).accepted.last();
        latest_vote.map(|vote| (vote, Reverse(id)))
    });
    rest_of_quorum.chain(candidates)
}

/// The goal of a plan: `rival` replaces `target`, which leads with `ballot`.
struct TakeoverGoal {
    target: LeaderId,
    ballot: Ballot,
    rival: LeaderId,
}

impl TakeoverGoal {
    /// Returns the next step toward the goal, or `None` once it is reached.
    fn next_action(&self, world: &World) -> Option<Action> {
        if self.has_rival_won(world) {
            return self.next_action_preempting_target(world);
        }
        let rival = world.leader_state(self.rival);
        let step = find_leader_internal_delivery(world, self.rival)
            .or_else(|| self.next_rival_scout_action(world));
        Some(step.unwrap_or_else(|| self.rival_election_action(rival)))
    }

    fn has_rival_won(&self, world: &World) -> bool {
        let rival = world.leader_state(self.rival);
        rival.active && rival.ballot_num > self.ballot
    }

    /// Returns the action that starts the rival's next election.
    ///
    /// A rival normally learns from a rejection which round (`seqnum`) it has to beat. If its
    /// ballot is too low but no acceptor has rejected it, it jumps to the target's round instead of
    /// trying every round on the way.
    fn rival_election_action(&self, rival: &Leader) -> Action {
        let seqnum = self.ballot.seqnum.min(MAX_ROUND);
        let is_campaigning = rival.is_scouting() && rival.preempted_by.is_none();
        if is_campaigning && rival.ballot_num.seqnum.saturating_add(1) < seqnum {
            let leader = rival.id;
            return Action::StartElectionWith(Ballot { seqnum, leader });
        }
        Action::StartElection(rival.id)
    }

    /// Returns the next step for the rival's scout, or `None` if the rival needs a new election.
    fn next_rival_scout_action(&self, world: &World) -> Option<Action> {
        let rival = world.leader_state(self.rival);
        let ballot = rival.ballot_num;
        // A preempted rival needs a new election even if its scout is still running: after a
        // reconfiguration, the rival may ignore that scout's `adopted`.
        let scout = rival.scouts.get(&ballot).filter(|_| rival.is_active_or_campaigning())?;
        let (rejecting, mut willing): (Vec<_>, Vec<_>) = scout
            .waitfor
            .iter()
            .filter(|&acceptor| world.can_exchange_messages(self.rival, acceptor))
            .partition(|&acceptor| world.promised_ballot(acceptor) > Some(ballot));
        let can_win = willing.len() >= scout.quorum(world.context()).missing_reply_count();
        let acceptor = if ballot > self.ballot && can_win {
            // Prefer an acceptor that will go on to reject the target. The best choice is an
            // acceptor that still owes the target a reply. The second best is one that would get
            // the target's next `p2a`.
            let is_awaited =
                |acceptor| self.unanswered_request_of_target(world, acceptor).is_some();
            let p2a_receivers = world.current_acceptors();
            willing.sort_by_key(|&id| (!is_awaited(id), !p2a_receivers.contains(id)));
            in_order_to_ask(world, scout, willing).next()?
        } else {
            // This ballot is too low to beat the target or to win a quorum. Get it rejected by the
            // acceptor with the highest ballot, so that the rival learns which ballot it has to
            // beat.
            let ballot_num = |&acceptor: &AcceptorId| world.promised_ballot(acceptor);
            rejecting.into_iter().rev().max_by_key(ballot_num)?
        };
        let request = Message::P1a { ballot };
        Some(next_round_trip_action(world, self.rival, acceptor, &request))
    }

    /// Returns the next step toward an acceptor's rejection of the target, or `None` if the target
    /// has been preempted or cannot be.
    fn next_action_preempting_target(&self, world: &World) -> Option<Action> {
        if let Some(delivery) = find_leader_internal_delivery(world, self.target) {
            return Some(delivery);
        }
        let target = world.leader_state(self.target);
        if !target.is_active_or_campaigning() || target.ballot_num != self.ballot {
            return None;
        }
        let steps = world
            .cluster()
            .acceptors()
            .filter(|&acceptor| world.promised_ballot(acceptor) > Some(self.ballot))
            .filter_map(|acceptor| {
                let request = self.unanswered_request_of_target(world, acceptor)?;
                Some(next_round_trip_action(world, self.target, acceptor, &request))
            });
        // Prefer to deliver a reply, then to deliver a request, and only then to retransmit.
        let step = steps.min_by_key(|step| match step {
            Action::Deliver(envelope) if envelope.to == self.target.into() => 0,
            Action::Deliver(_) => 1,
            _ => 2,
        });
        step.or_else(|| self.next_action_toward_rejected_p2a(world))
    }

    /// Returns the next step that brings the target a proposal, so that it sends a `p2a` and is
    /// rejected.
    fn next_action_toward_rejected_p2a(&self, world: &World) -> Option<Action> {
        let mut requests_and_proposals: Vec<&Envelope> = world
            .deliverable_messages()
            .filter(|envelope| self.may_lead_target_to_p2a(envelope))
            .collect();
        requests_and_proposals.sort_by_key(|envelope| envelope.to != self.target.into());
        let deliveries = requests_and_proposals.into_iter().cloned().map(Action::Deliver);
        let request =
            next_client_request(world).map(|request| Action::Submit(request.client, request.op));
        deliveries.chain(request).find(|action| self.leads_to_rejected_p2a(world, action))
    }

    fn may_lead_target_to_p2a(&self, envelope: &Envelope) -> bool {
        let is_request = matches!(envelope.message, Message::Request { .. });
        let is_proposal = matches!(envelope.message, Message::Propose { .. });
        is_request || is_proposal && envelope.to == self.target.into()
    }

    /// Returns `true` if `action` leads to a `p2a` of the target that an acceptor will reject.
    /// Finds out by delivering the resulting requests and proposals in a copy of `world`.
    fn leads_to_rejected_p2a(&self, world: &World, action: &Action) -> bool {
        let mut world = world.clone();
        let events = world.apply(action).unwrap_or_default();
        events.iter().filter_map(Event::message_in_flight).any(|envelope| {
            match (envelope.to, &envelope.message) {
                (ProcessId::Acceptor(acceptor), Message::P2a { .. }) => {
                    world.can_exchange_messages(self.target, acceptor)
                        && world.promised_ballot(acceptor) > Some(self.ballot)
                }
                _ => {
                    self.may_lead_target_to_p2a(envelope)
                        && self.leads_to_rejected_p2a(&world, &Action::Deliver(envelope.clone()))
                }
            }
        })
    }

    /// Returns a `p1a` or `p2a` of the target that `acceptor` has yet to answer. Returns `None` if
    /// the target and `acceptor` can't reach each other.
    fn unanswered_request_of_target(&self, world: &World, acceptor: AcceptorId) -> Option<Message> {
        if !world.can_exchange_messages(self.target, acceptor) {
            return None;
        }
        let leader = world.leader_state(self.target);
        let ballot = leader.ballot_num;
        if let Some(scout) = leader.scouts.get(&ballot)
            && scout.waitfor.contains(acceptor)
        {
            return Some(Message::P1a { ballot });
        }
        let (&pvalue, _) =
            leader.commanders.iter().find(|(_, commander)| commander.waitfor.contains(acceptor))?;
        Some(Message::P2a { pvalue })
    }
}

/// Returns the next step of a round trip: `leader` sends `request`, and `acceptor` replies.
///
/// A reply that was sent before the acceptor's latest promise is outdated, and is left in flight.
fn next_round_trip_action(
    world: &World,
    leader: LeaderId,
    acceptor: AcceptorId,
    request: &Message,
) -> Action {
    let promised = world.promised_ballot(acceptor);
    let is_reply = |message: &Message| {
        message.request_made_or_answered() == request.request_made_or_answered()
            && message.ballot() == promised
    };
    let network = world.network();
    let reply = network.find_on_link(acceptor, leader, is_reply);
    match reply.or_else(|| network.find_on_link(leader, acceptor, |sent| sent == request)) {
        Some(envelope) => Action::Deliver(envelope.clone()),
        None => Action::Resend(leader.into()),
    }
}

/// Returns an action that delivers a pending `adopted` or `preempted` message to `leader`.
fn find_leader_internal_delivery(world: &World, leader: LeaderId) -> Option<Action> {
    let local = world.network().find_on_link(leader, leader, Message::is_leader_internal);
    local.cloned().map(Action::Deliver)
}
