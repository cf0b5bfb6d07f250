//! Plans a takeover in which two leaders have different proposals for one slot, so that `pmax`
//! matters.
//!
//! Normally, every replica proposes the same command for a slot, and sends that proposal to every
//! leader. In this plan, each of two commands reaches only one replica and one leader, because its
//! other copies are dropped. If the cluster doesn't have two up-to-date replicas, the commands are
//! proposed to the leaders directly.

use itertools::Itertools;

use super::plan::Plan;
use crate::engine::protocol::{AcceptorId, CommandId, LeaderId, ProcessId, Slot};
use crate::engine::sim::{
    Action, CannotPreempt, CommandArgument, DirectProposal, Envelope, Step, World,
    next_client_request, pick_rival, plan_preemption,
};
use crate::engine::timeline::{RunTree, run_until_idle};

/// A takeover in which `pmax` makes the new leader, the *rival*, replace its own proposal with the
/// old leader's.
#[derive(Clone, Debug)]
pub(crate) struct RivalCommands {
    /// The slot for which both leaders have a proposal.
    pub(crate) slot: Slot,
    /// The two leaders. The first is the active leader, whose command gets a single vote, and the
    /// second is the rival.
    pub(crate) contenders: [Contender; 2],
    /// The steps of the takeover. The setup, which gives each leader its command, is applied right
    /// away. The user then steps through the single vote and the rival's phase 1.
    pub(crate) plan: Plan,
}

/// A leader, and the command that was proposed to it alone.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct Contender {
    /// The leader.
    pub(crate) leader: LeaderId,
    /// The command.
    pub(crate) command: CommandId,
}

/// The reason why two leaders can't be given rival commands.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub(crate) enum RivalCommandsError {
    /// The cluster does not become idle within the step limit.
    #[error("the cluster is too busy; let it finish its work first")]
    Busy,
    /// No leader is or becomes active.
    #[error("no leader can get elected")]
    NoLeader,
    /// No other leader can take over.
    #[error(transparent)]
    NoTakeover(#[from] CannotPreempt),
    /// The active leader can't get the first vote.
    #[error("{0} can't reach an acceptor")]
    NoVoter(LeaderId),
    /// The commands can't be proposed to the leaders, either through the replicas or directly.
    #[error("this run needs a client, two up-to-date replicas, and room for more steps")]
    NoProposals,
}

impl RivalCommands {
    /// Plans the steps from the current state of `start`. The cluster first finishes its work, and
    /// elects a leader if it has none.
    ///
    /// # Errors
    ///
    /// Fails if the cluster stays busy, or lacks a leader, a rival, a voter or a way to propose.
    pub(crate) fn plan(start: &RunTree) -> Result<Self, RivalCommandsError> {
        let idle = run_until_idle(start).ok_or(RivalCommandsError::Busy)?;
        let world = idle.world();
        let leader = world
            .current_leader()
            .filter(|leader| leader.active)
            .ok_or(RivalCommandsError::NoLeader)?
            .id;
        let rival = pick_rival(world, leader)?;
        let no_voter = RivalCommandsError::NoVoter(leader);
        let voter = pick_voter(world, leader, rival).ok_or(no_voter)?;

        let slot = first_unused_slot(&idle);
        let after_proposals =
            [propose_through_replicas, propose_directly].into_iter().find_map(|propose| {
                let run = propose(idle.clone(), slot, [leader, rival])?;
                let [first, second] =
                    [leader, rival].map(|id| Contender::for_slot(run.world(), id, slot));
                Some((run, [first?, second?]))
            });
        let (run, contenders) = after_proposals.ok_or(RivalCommandsError::NoProposals)?;
        let mut plan = Plan::immediate(run.actions().split_off(start.step_number() as usize));

        // Queue the vote, but leave the voter's p2b in flight. The old leader is then still waiting
        // for the voter, and `plan_preemption` delivers the rival's p1a to such acceptors first. As
        // a result, the rival learns of the vote.
        let mut world = run.world().clone();
        let p2a =
            world.network().find_on_link(leader, voter, |message| message.slot() == Some(slot));
        let vote = Action::Deliver(p2a.ok_or(no_voter)?.clone());
        world.apply(&vote).map_err(|_| no_voter)?;
        plan.queued.push(vote);
        let old_ballot = world.leader_state(leader).ballot_num;
        let takeover = plan_preemption(&world, leader)?.into_iter();
        plan.queued.extend(takeover.take_while(|action| {
            let rival_state = world.leader_state(rival);
            let has_won = rival_state.active && rival_state.ballot_num > old_ballot;
            !has_won && world.apply(action).is_ok()
        }));
        Ok(Self { slot, contenders, plan })
    }
}

impl Contender {
    fn for_slot(world: &World, leader: LeaderId, slot: Slot) -> Option<Self> {
        let command = *world.leader_state(leader).proposals.get(&slot)?;
        Some(Self { leader, command })
    }
}

fn first_unused_slot(run: &RunTree) -> Slot {
    let last_proposed_slots = run
        .world()
        .leaders()
        .iter()
        .filter_map(|leader| leader.state.proposals.keys().next_back().copied());
    let last = last_proposed_slots.chain(run.history().last_used_slot()).max();
    last.map_or(run.world().context().options.first_slot, Slot::next)
}

fn propose_through_replicas(
    mut run: RunTree,
    slot: Slot,
    leaders: [LeaderId; 2],
) -> Option<RunTree> {
    // A replica that lags would propose for an old slot.
    let up_to_date = run
        .world()
        .replicas()
        .iter()
        .filter(|replica| replica.up && replica.state.slot_out == slot);
    let replicas: [_; 2] = up_to_date.map(|replica| replica.state.id).next_array()?;
    for (replica, leader) in replicas.into_iter().zip(leaders) {
        let request = next_client_request(run.world())?;
        run.apply(Action::Submit(request.client, request.op)).ok()?;
        deliver_only_to(&mut run, replica.into())?;
        deliver_only_to(&mut run, leader.into())?;
    }
    Some(run)
}

fn propose_directly(mut run: RunTree, slot: Slot, leaders: [LeaderId; 2]) -> Option<RunTree> {
    for leader in leaders {
        let command = CommandArgument::New(run.world().next_default_op());
        run.apply(Action::Propose(DirectProposal { leader, slot, command })).ok()?;
    }
    Some(run)
}

/// Returns the acceptor that casts the single vote. If possible, this is the first acceptor that
/// both leaders can reach.
fn pick_voter(world: &World, leader: LeaderId, rival: LeaderId) -> Option<AcceptorId> {
    let reached_by_leader =
        world.current_acceptors().filter(|acceptor| world.can_exchange_messages(leader, acceptor));
    let reached_by_both =
        reached_by_leader.filter(|acceptor| world.can_exchange_messages(rival, acceptor));
    // If there is no such acceptor, use one that only the active leader can reach. The rival then
    // won't learn of the vote.
    reached_by_both.iter().next().or(reached_by_leader.iter().next())
}

/// Delivers the last step's broadcast to `receiver`, and drops the other copies.
fn deliver_only_to(run: &mut RunTree, receiver: ProcessId) -> Option<()> {
    let (kept, others): (Vec<_>, Vec<_>) =
        last_sent_messages(run).into_iter().partition(|envelope| envelope.to == receiver);
    for copy in others {
        // A message between two roles of one server can't be dropped. It stays in flight, and
        // arrives too late to matter.
        _ = run.apply(Action::Drop(copy));
    }
    let envelope = kept.into_iter().next()?;
    run.apply(Action::Deliver(envelope)).ok()
}

fn last_sent_messages(run: &RunTree) -> Vec<Envelope> {
    run.last_step().into_iter().flat_map(Step::messages_put_in_flight).cloned().collect()
}
