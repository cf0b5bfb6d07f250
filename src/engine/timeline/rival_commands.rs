//! Plans a takeover in which the two leaders want different commands, so that `pmax` matters.
//!
//! Left alone, every replica proposes the same command for a slot, and to every leader. Here each
//! of two commands reaches only one replica and one leader, because its other copies are dropped.
//! A cluster without two replicas to do that has the commands handed to its leaders directly.

use itertools::Itertools;

use super::plan::Plan;
use super::run_tree::RunTree;
use super::suggested_action::run_until_idle;
use crate::engine::protocol::{AcceptorId, CommandId, LeaderId, Phase, ProcessId, Slot};
use crate::engine::sim::{
    Action, CannotPreempt, CommandArgument, DirectProposal, Envelope, Step, World,
    next_client_request, pick_rival, plan_preemption,
};

/// The steps by which a rival that wants one command is made to propose another.
#[derive(Clone, Debug)]
pub struct RivalCommands {
    /// The slot that both leaders want.
    pub slot: Slot,
    /// The active leader, whose command one acceptor votes for, and then its rival.
    pub contenders: [Contender; 2],
    /// The leaders get their commands at once. The last queued step completes the rival's phase 1.
    pub plan: Plan,
}

/// A leader, and the command that only it hears of.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Contender {
    /// The leader.
    pub leader: LeaderId,
    /// The command.
    pub command: CommandId,
}

/// The reason why two leaders can't be given rival commands.
#[derive(Clone, Copy, PartialEq, Eq, Debug, thiserror::Error)]
pub enum NoRivalCommands {
    /// The messages in flight don't run out.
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
    /// Neither the replicas nor a direct proposal can bring the commands to the leaders.
    #[error("this run needs a client, two up-to-date replicas, and room for more steps")]
    NoProposals,
}

impl RivalCommands {
    /// Plans the steps from the current state of `start`. The cluster first finishes its work, and
    /// elects a leader if it has none.
    ///
    /// # Errors
    ///
    /// Returns what the cluster lacks.
    pub fn plan(start: &RunTree) -> Result<Self, NoRivalCommands> {
        let idle = run_until_idle(start).ok_or(NoRivalCommands::Busy)?;
        let world = idle.world();
        let leader = world.current_leader().filter(|leader| leader.active);
        let leader = leader.ok_or(NoRivalCommands::NoLeader)?.id;
        let rival = pick_rival(world, leader)?;
        let no_voter = NoRivalCommands::NoVoter(leader);
        let voter = last_to_promise(world, leader, rival).ok_or(no_voter)?;

        let slot = first_unused_slot(&idle);
        let mut ways = [propose_through_replicas, propose_directly].into_iter();
        let proposed = ways.find_map(|propose| {
            let run = propose(idle.clone(), slot, [leader, rival])?;
            let [first, second] = [leader, rival].map(|it| Contender::find(run.world(), it, slot));
            Some((run, [first?, second?]))
        });
        let (run, contenders) = proposed.ok_or(NoRivalCommands::NoProposals)?;
        let mut plan = Plan::immediate(run.actions().split_off(start.step_number() as usize));

        // The p2b stays in flight. Otherwise the rival would prefer the acceptors that have yet to vote.
        let mut world = run.world().clone();
        let p2a = world.network().find_on_link(leader, voter, |it| it.slot() == Some(slot));
        let vote = Action::Deliver(p2a.ok_or(no_voter)?.clone());
        world.apply(&vote).map_err(|_| no_voter)?;
        plan.queued.push(vote);
        let ballot = world.leader_state(leader).ballot_num;
        let takeover = plan_preemption(&world, leader)?.into_iter();
        plan.queued.extend(takeover.take_while(|action| {
            let rival = world.leader_state(rival);
            let has_won = rival.active && rival.ballot_num > ballot;
            !has_won && world.apply(action).is_ok()
        }));
        Ok(Self { slot, contenders, plan })
    }
}

impl Contender {
    fn find(world: &World, leader: LeaderId, slot: Slot) -> Option<Self> {
        let command = *world.leader_state(leader).proposals.get(&slot)?;
        Some(Self { leader, command })
    }
}

fn first_unused_slot(run: &RunTree) -> Slot {
    let leaders = run.world().leaders().iter();
    let proposed = leaders.filter_map(|node| node.state.proposals.keys().next_back().copied());
    let last = proposed.chain(run.history().last_slot()).max();
    last.map_or(run.world().context().options.first_slot, Slot::next)
}

fn propose_through_replicas(
    mut run: RunTree,
    slot: Slot,
    leaders: [LeaderId; 2],
) -> Option<RunTree> {
    // A replica that lags would propose for an old slot.
    let replicas = run.world().replicas().iter();
    let current = replicas.filter(|node| node.up && node.state.slot_out == slot);
    let replicas: [_; 2] = current.map(|node| node.state.id).next_array()?;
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
        let command = CommandArgument::New(run.world().next_op());
        run.apply(Action::Propose(DirectProposal { leader, slot, command })).ok()?;
    }
    Some(run)
}

/// Returns the acceptor that will complete the phase 1 of `rival`, so that its report is on screen
/// together with its effect.
fn last_to_promise(world: &World, leader: LeaderId, rival: LeaderId) -> Option<AcceptorId> {
    let quorum = world.context().effective_quorum(Phase::One, world.current_configuration());
    let reachable = quorum.members().filter(|it| world.can_reach(leader, it));
    let shared = reachable.filter(|it| world.can_reach(rival, it));
    // With quorums that don't overlap, the rival may never hear of the vote.
    shared.iter().take(quorum.size()).last().or(reachable.iter().next())
}

/// Drops the copies of the last step's broadcast, except for the one that it delivers.
fn deliver_only_to(run: &mut RunTree, receiver: ProcessId) -> Option<()> {
    let (kept, others): (Vec<_>, Vec<_>) =
        last_sent_messages(run).into_iter().partition(|envelope| envelope.to == receiver);
    for copy in others {
        // A copy within one server can't be dropped. It stays in flight, and comes too late.
        _ = run.apply(Action::Drop(copy));
    }
    let envelope = kept.into_iter().next()?;
    run.apply(Action::Deliver(envelope)).ok()
}

fn last_sent_messages(run: &RunTree) -> Vec<Envelope> {
    let step = run.last_step().into_iter();
    step.flat_map(Step::messages_put_in_flight).cloned().collect()
}
