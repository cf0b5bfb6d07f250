//! Plans a takeover in which the two leaders want different commands, so that `pmax` matters.
//!
//! Left alone, every replica proposes the same command for a slot, and to every leader. Here each
//! of two commands reaches only one replica and one leader, because its other copies are dropped.

use std::cmp::Reverse;

use itertools::Itertools;

use super::run_tree::RunTree;
use super::suggested_action::suggested_action;
use crate::protocol::{
    AcceptorId, CommandId, HandlerBranch, LeaderBranch, LeaderId, Phase, ProcessId, Slot,
};
use crate::sim::{
    Action, CommandSubmissionMode, Envelope, Step, World, next_client_request, pick_rival,
    plan_preemption,
};

/// Bounds the wait for an idle cluster, which a duel puts off forever.
const MAX_STEPS_UNTIL_IDLE: usize = 500;

/// The steps by which a rival that wants one command is made to propose another.
#[derive(Clone, Debug)]
pub struct RivalCommands {
    /// The slot that both leaders want.
    pub slot: Slot,
    /// The active leader, whose command one acceptor votes for, and then its rival.
    pub contenders: [Contender; 2],
    /// The actions, of which the last one completes the rival's phase 1.
    pub actions: Vec<Action>,
}

/// A leader, and the command that only it hears of.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Contender {
    /// The leader.
    pub leader: LeaderId,
    /// The command.
    pub command: CommandId,
    /// The number of the step that drops the first copy of the command. Up to there, the steps may
    /// be those of an ordinary run.
    pub first_drop_step: u32,
}

impl RivalCommands {
    /// Plans the steps from the current state of `start`. The cluster first finishes its work, and
    /// elects a leader if it has none.
    ///
    /// Returns `None` if the cluster never becomes idle, if it lacks a second leader or replica or
    /// a quorum, or if a bug keeps the rival from finding the vote.
    pub fn plan(start: &RunTree) -> Option<Self> {
        let mut run = start.clone();
        run_until_idle(&mut run)?;
        let world = run.world().clone();
        let leader = world.current_leader().filter(|leader| leader.active)?.id;
        let rival = pick_rival(&world, leader).ok()?;
        let (replica, other_replica) = most_advanced_replicas(&world)?;
        let voter = last_to_promise(&world, leader, rival)?;

        let first = submit_to_one_leader(&mut run, replica, leader)?;
        // The p2b stays in flight. Otherwise the rival would prefer the acceptors that have yet to vote.
        let p2a = last_sent_messages(&run)
            .into_iter()
            .find(|it| it.to == voter.into())?;
        run.apply(Action::Deliver(p2a)).ok()?;
        let second = submit_to_one_leader(&mut run, other_replica, rival)?;
        for action in plan_preemption(run.world(), leader).ok()? {
            run.apply(action).ok()?;
            if let Some(slot) = slot_of_replacement(run.last_step()?, second.command, first.command)
            {
                return Some(Self {
                    slot,
                    contenders: [first, second],
                    actions: run.actions().split_off(start.step_number() as usize),
                });
            }
        }
        None
    }
}

fn run_until_idle(run: &mut RunTree) -> Option<()> {
    for _ in 0..MAX_STEPS_UNTIL_IDLE {
        match suggested_action(run, CommandSubmissionMode::Manual) {
            Some(action) => run.apply(action).ok()?,
            None => return Some(()),
        }
    }
    None
}

/// Returns the acceptor that will complete the phase 1 of `rival`, so that its report is on screen
/// together with its effect.
fn last_to_promise(world: &World, leader: LeaderId, rival: LeaderId) -> Option<AcceptorId> {
    let quorum = world.current_quorum(Phase::One);
    let mut reachable = quorum
        .members()
        .iter()
        .filter(|&it| world.can_reach(leader, it) && world.can_reach(rival, it));
    reachable.nth(quorum.size().checked_sub(1)?)
}

/// Returns the two running replicas that have performed the most. One that lags would propose for
/// an old slot.
fn most_advanced_replicas(world: &World) -> Option<(ProcessId, ProcessId)> {
    let running = world.replicas().iter().filter(|node| node.up);
    let sorted = running.sorted_by_key(|node| Reverse(node.state.slot_out));
    sorted.map(|node| node.state.id.into()).next_tuple()
}

/// Submits a new command, and lets it travel to `leader` by way of `replica` alone.
fn submit_to_one_leader(
    run: &mut RunTree,
    replica: ProcessId,
    leader: LeaderId,
) -> Option<Contender> {
    let request = next_client_request(run.world())?;
    run.apply(Action::Submit(request.client, request.op)).ok()?;
    let first_drop_step = run.step_number() + 1;
    deliver_only_to(run, replica)?;
    let proposal = deliver_only_to(run, leader.into())?;
    Some(Contender {
        leader,
        command: proposal.message.command()?,
        first_drop_step,
    })
}

/// Drops the copies of the last step's broadcast, except for the one that it delivers and returns.
fn deliver_only_to(run: &mut RunTree, receiver: ProcessId) -> Option<Envelope> {
    let (kept, others): (Vec<_>, Vec<_>) = last_sent_messages(run)
        .into_iter()
        .partition(|envelope| envelope.to == receiver);
    for copy in others {
        // A copy within one server can't be dropped. It stays in flight, and comes too late.
        _ = run.apply(Action::Drop(copy));
    }
    let envelope = kept.into_iter().next()?;
    run.apply(Action::Deliver(envelope.clone())).ok()?;
    Some(envelope)
}

fn last_sent_messages(run: &RunTree) -> Vec<Envelope> {
    let step = run.last_step().into_iter();
    step.flat_map(Step::messages_put_in_flight)
        .cloned()
        .collect()
}

/// Returns the slot in which `step` makes a leader propose `reported` instead of `wanted`, if any.
fn slot_of_replacement(step: &Step, wanted: CommandId, reported: CommandId) -> Option<Slot> {
    step.handler_branches().find_map(|branch| {
        let HandlerBranch::Leader(LeaderBranch::Pmax { accepted, own }) = *branch else {
            return None;
        };
        (own == Some(wanted) && accepted.command == reported).then_some(accepted.slot)
    })
}
