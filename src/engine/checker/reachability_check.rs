//! Decides whether a goal is reachable, trying the cheapest methods first. It looks for a
//! [`Reason`] that rules the goal out, and then tries to build a run without searching. If both
//! fail, it runs a [`BallotSearch`], or falls back on a [`BreadthFirstSearch`] if the ballot search
//! does not apply.

use itertools::Itertools;

use crate::engine::protocol::{
    AcceptorSet, CommandId, Configuration, LeaderId, Phase, QuorumTally,
};
use crate::engine::sim::{Action, ActionKind, Machine, State, next_client_request};

use super::ballot_search::{BallotSearch, is_plain_paxos};
use super::bfs::BreadthFirstSearch;
use super::query::{Budget, Goal, Query, SearchOutcome};
use super::reason::Reason;
use super::run_builder::build_run;

/// The amount of work after which a [`BallotSearch`] gives up: a few seconds' worth.
const MAX_WORK_UNITS: usize = 440_000;
/// The number of states after which a breadth-first search gives up.
const MAX_STATES: usize = 40_000;

/// The model checker's conclusion on whether a goal can be reached from a given state.
///
/// A negative verdict covers every order of messages, and any number of elections, lost messages
/// and restarts. It assumes that the options stay as they are and that no disk is wiped. For a goal
/// beyond the first slot, it also assumes that the acceptors are not reconfigured.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Verdict {
    /// This run reaches the goal. It is empty if the start already does.
    Yes(Vec<Action>),
    /// No run reaches the goal, even if every [`Outage`] ends. Holds a short explanation, if one
    /// was found.
    No(Option<Reason>),
    /// No run reaches the goal as long as all these outages last.
    NoDuringOutages(Vec<Outage>),
    /// The search found a run, but had to give this leader a proposal directly. No running replica
    /// could have sent that proposal at that point, so the run proves nothing.
    InconclusiveWithoutReplica(LeaderId),
    /// The search saw this many states, but not all. See [`ReachabilityCheck`] for its limits.
    Inconclusive(usize),
}

/// A fault that lasts until it is repaired.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Outage {
    /// This machine is down.
    Crash(Machine),
    /// The network is partitioned.
    Partition,
}

/// A resumable computation of a [`Verdict`].
///
/// The check creates the commands that it needs, and ignores the workload of the starting state.
///
/// The check's [`BallotSearch`] gives up after a few seconds' worth of work, and rules a goal out
/// only in [plain Paxos](is_plain_paxos).
///
/// If [`BallotSearch::new`] returns `None`, the check falls back on a small breadth-first search.
/// That search tries only deliveries, two elections and one client request, and visits at most
/// 40,000 states. A goal that needs a fault, such as "A0 is down", is then
/// [`Verdict::Inconclusive`]. For such a goal, use a [`BreadthFirstSearch`] with a suitable
/// [`Budget`].
#[derive(Debug)]
pub struct ReachabilityCheck {
    start: State,
    goal: Goal,
    stage: Stage,
}

#[derive(Debug)]
enum Stage {
    Done(Verdict),
    ByBallot(Box<BallotSearch>),
    /// The fallback where [`BallotSearch`] does not apply. Its budget is too small to prove a "no".
    BreadthFirst(Box<BreadthFirstSearch>),
    /// The goal can't be reached while the current outages, if any, last. This stage finds out
    /// which of them are the cause.
    DiagnosingOutages(Box<OutageDiagnosis>),
}

impl ReachabilityCheck {
    /// Asks whether a run from `start` can reach `goal`.
    pub fn new(start: &State, goal: &Goal) -> Self {
        Self { start: start.clone(), goal: goal.clone(), stage: first_stage(start, goal) }
    }

    /// Runs the check for about [`work_units`](BallotSearch::advance). Returns the verdict, or
    /// `None` if the check needs to be advanced again.
    pub fn advance(&mut self, work_units: usize) -> Option<Verdict> {
        let outcome = match &mut self.stage {
            Stage::Done(verdict) => return Some(verdict.clone()),
            Stage::DiagnosingOutages(diagnosis) => {
                return diagnosis.advance(&self.goal, work_units);
            }
            Stage::BreadthFirst(search) => search.advance(work_units)?.clone(),
            Stage::ByBallot(search) => match search.advance(work_units)? {
                SearchOutcome::Exhausted => {
                    self.stage =
                        Stage::DiagnosingOutages(Box::new(OutageDiagnosis::new(&self.start)));
                    return None;
                }
                outcome => outcome,
            },
        };
        let SearchOutcome::Found { actions } = outcome else {
            return Some(Verdict::Inconclusive(self.state_count()));
        };
        let unreachable_leader = leader_without_replica(&self.start, &actions);
        Some(unreachable_leader.map_or(Verdict::Yes(actions), Verdict::InconclusiveWithoutReplica))
    }

    /// Returns the number of states that the current search has seen, or 0 if none is running.
    pub fn state_count(&self) -> usize {
        match &self.stage {
            Stage::Done(_) => 0,
            Stage::ByBallot(search) => search.state_count(),
            Stage::BreadthFirst(search) => search.state_count(),
            Stage::DiagnosingOutages(diagnosis) => {
                diagnosis.search.as_ref().map_or(0, BallotSearch::state_count)
            }
        }
    }

    /// Works until the verdict is known.
    pub fn run_to_completion(&mut self) -> Verdict {
        loop {
            if let Some(verdict) = self.advance(usize::MAX) {
                return verdict;
            }
        }
    }
}

fn first_stage(start: &State, goal: &Goal) -> Stage {
    if goal.is_reached_in(start) {
        return Stage::Done(Verdict::Yes(Vec::new()));
    }
    if let Some(reason) = Reason::find(start, goal) {
        return Stage::Done(Verdict::No(Some(reason)));
    }
    if is_blocked_by_outages(start, goal) {
        return Stage::DiagnosingOutages(Box::new(OutageDiagnosis::new(start)));
    }
    if let Some(actions) = directly_built_run(start, goal) {
        return Stage::Done(Verdict::Yes(actions));
    }
    match BallotSearch::new(start, goal, MAX_WORK_UNITS) {
        Some(search) => Stage::ByBallot(Box::new(search)),
        None => Stage::BreadthFirst(Box::new(fallback_search(start, goal))),
    }
}

/// Returns `true` if a quick check, without a search, shows that the outages rule out `goal`.
fn is_blocked_by_outages(start: &State, goal: &Goal) -> bool {
    goal.needs_undeliverable_proposal(start)
        || (is_plain_paxos(start) && goal.needs_undeliverable_p2a(start))
}

fn directly_built_run(start: &State, goal: &Goal) -> Option<Vec<Action>> {
    let Goal::HighestPValues(wanted) = goal else {
        return None;
    };
    build_run(&start.world, wanted)
        .filter(|actions| leader_without_replica(start, actions).is_none())
}

fn fallback_search(start: &State, goal: &Goal) -> BreadthFirstSearch {
    let workload = Vec::from_iter(next_client_request(&start.world));
    let query = Query {
        goal: goal.clone(),
        budget: Budget::default()
            .with_limit(ActionKind::Elect, Some(2))
            .with_limit(ActionKind::Submit, None),
        max_states: Some(MAX_STATES),
    };
    BreadthFirstSearch::new(&start.clone().with_workload(workload), query)
}

/// Looks for a direct proposal in `actions` that no running replica could have sent at that point.
/// Returns the leader that gets it.
pub(crate) fn leader_without_replica(start: &State, actions: &[Action]) -> Option<LeaderId> {
    let mut world = start.world.clone();
    for action in actions {
        if let Action::Propose(proposal) = action
            && !world.can_get_proposals(proposal.leader)
        {
            return Some(proposal.leader);
        }
        world.apply(action).ok()?;
    }
    None
}

/// Finds the outages that make the goal unreachable. It repairs one outage at a time, and blames
/// that outage if the goal might be reachable after the repair.
///
/// It is enough to try each repair before the first step of the search. A later repair would only
/// lose more messages, and the search gets the same effect by not delivering them.
#[derive(Debug)]
struct OutageDiagnosis {
    /// The starting state, after repairing each outage that has turned out to be irrelevant. The
    /// goal is still unreachable from this state.
    state: State,
    blocking_outages: Vec<Outage>,
    untested_outages: Vec<Outage>,
    /// The search from `state` with the last of `untested_outages` repaired.
    search: Option<BallotSearch>,
}

impl OutageDiagnosis {
    fn new(start: &State) -> Self {
        let crashes = start.world.crashed_machines().map(Outage::Crash);
        let partition = start.world.partition().map(|_| Outage::Partition);
        Self {
            state: start.clone(),
            blocking_outages: Vec::new(),
            untested_outages: crashes.chain(partition).collect(),
            search: None,
        }
    }

    fn advance(&mut self, goal: &Goal, work_units: usize) -> Option<Verdict> {
        let Some(&outage) = self.untested_outages.last() else {
            return Some(self.verdict());
        };
        let repaired = after_repair(&self.state, outage);
        match self.search_from(&repaired, goal, work_units)? {
            SearchOutcome::Exhausted => self.state = repaired,
            SearchOutcome::Found { .. } => self.blocking_outages.push(outage),
            // The remaining searches would take as long, so blame all untested outages.
            // "Unreachable while all these outages last" is true even if some of them are
            // irrelevant.
            SearchOutcome::LimitReached => {
                self.blocking_outages.extend(self.untested_outages.drain(..).rev());
            }
        }
        self.untested_outages.pop();
        self.search = None;
        None
    }

    fn search_from(
        &mut self,
        state: &State,
        goal: &Goal,
        work_units: usize,
    ) -> Option<SearchOutcome> {
        if self.search.is_none() {
            if is_blocked_by_outages(state, goal) {
                return Some(SearchOutcome::Exhausted);
            }
            if let Some(actions) = directly_built_run(state, goal) {
                return Some(SearchOutcome::Found { actions });
            }
            self.search = BallotSearch::new(state, goal, MAX_WORK_UNITS);
        }
        match &mut self.search {
            Some(search) => search.advance(work_units),
            None => Some(SearchOutcome::LimitReached),
        }
    }

    fn verdict(&self) -> Verdict {
        if self.blocking_outages.is_empty() {
            return Verdict::No(None);
        }
        Verdict::NoDuringOutages(self.blocking_outages.iter().rev().copied().collect())
    }
}

fn after_repair(state: &State, outage: Outage) -> State {
    let repair = match outage {
        Outage::Crash(machine) => Action::Restart(machine),
        Outage::Partition => Action::Heal,
    };
    let mut repaired = state.clone();
    _ = repaired.apply(&repair);
    repaired
}

/// What a new leader may propose for the first slot, depending on which acceptors it hears from.
/// The leader's ballot is assumed to be higher than every ballot with a vote.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct NextProposal {
    /// The acceptors from which the leader is assumed to get its quorum.
    pub quorum: QuorumTally,
    /// Each case means: if the leader hears from any of these acceptors, it must propose this
    /// command. The first case that matches applies.
    pub cases: Vec<(AcceptorSet, CommandId)>,
    /// The command that it must propose if no case applies, or `None` if it may then propose any.
    pub otherwise: Option<CommandId>,
}

impl NextProposal {
    /// Returns what may be proposed once a run from `start` has reached `goal`.
    ///
    /// Returns `None` unless the goal gives the highest pvalues of at least a phase 1 quorum, all
    /// those acceptors can reply, and the run is plain Paxos.
    pub fn after(start: &State, goal: &Goal) -> Option<Self> {
        let (Goal::HighestPValues(wanted), world) = (goal, &start.world) else {
            return None;
        };
        let phase1_quorum = world.context().quorum(Phase::One, Configuration::Initial);
        let named_acceptors =
            phase1_quorum.members().filter(|acceptor| wanted.by_acceptor.contains_key(&acceptor));
        let applies = named_acceptors.count() >= phase1_quorum.size()
            && named_acceptors.iter().all(|acceptor| world.is_up(acceptor.into()))
            && world.partition().is_none()
            && is_plain_paxos(start);
        if !applies {
            return None;
        }
        let slot = world.context().options.first_slot;
        // If a command is chosen, every higher ballot must propose it, even if that ballot's leader
        // hears from acceptors that the goal doesn't mention.
        if let Some(chosen) = wanted.vote_shared_by(start.history().quorum_for_slot(slot), slot)
            && world.context().quorums_intersect()
        {
            return Some(Self {
                quorum: phase1_quorum,
                cases: Vec::new(),
                otherwise: Some(chosen.command),
            });
        }
        let quorum = QuorumTally::new(named_acceptors, phase1_quorum.size());
        let votes = wanted.votes(slot);
        // If a quorum can leave out `f` acceptors, its highest vote is among the `f + 1` highest
        // votes.
        let highest = votes.iter().rev().take(quorum.spare_member_count() + 1);
        let mut cases = Vec::new();
        for (command, votes) in &highest.chunk_by(|(pvalue, _)| pvalue.command) {
            cases.push((votes.map(|&(_, acceptor)| acceptor).collect(), command));
        }
        let every_quorum_has_a_voter = votes.len() > quorum.spare_member_count();
        let otherwise = cases.pop_if(|_| every_quorum_has_a_voter).map(|(_, command)| command);
        Some(Self { quorum, cases, otherwise })
    }
}
