//! Builds a run that gets the acceptors into a given state, without searching orders of messages.
//!
//! A plan is a list of rounds, one for each ballot: whom its leader hears from, what it proposes,
//! and who votes. The plan is then played on the simulator, and counts only if that reaches the
//! goal. A mistake here can therefore lose a "yes", but never give a wrong one. Planning assumes
//! that nothing is down and that no election is halfway done; otherwise it may find nothing.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::iter::successors;

use itertools::Itertools;

use super::summary::BallotSummary;
use crate::engine::protocol::{
    AcceptorId, AcceptorSet, Ballot, Bug, CommandId, Configuration, Leader, LeaderId, MessageKind,
    P2aRule, PValue, Phase, ProcessId, Quorum,
};
use crate::engine::sim::{Action, CommandArgument, DirectProposal, HighestPValues, Machine, World};

/// Planning gives up after this many partial plans, which take a fraction of a second.
const MAX_PARTIAL_PLANS: usize = 40_000;

/// Returns a run from `start` to the state `wanted`, with as few ballots as it can find, and then
/// as few restarts. `None` does not mean that there is no such run.
pub(super) fn planned_run(start: &World, wanted: &HighestPValues) -> Option<Vec<Action>> {
    play(start, &Planner::new(start, wanted).cheapest_plan()?, wanted)
}

/// Returns a run from `start` in which each of `ballots` has the promises and the votes that its
/// summary lists, if that leads to the state `wanted`.
pub(super) fn replayed_run(
    start: &World,
    ballots: &[BallotSummary],
    wanted: &HighestPValues,
) -> Option<Vec<Action>> {
    let members = start.context().acceptors_of(Configuration::Initial);
    let mut rounds = Vec::new();
    for ballot in ballots {
        let heard = ballot.origin?.heard;
        rounds.push(Round {
            pvalue: ballot.pvalue,
            source: Source::Own,
            missed: members.filter(|acceptor| !heard.contains(acceptor)),
            voters: ballot.voters,
        });
    }
    play(start, &rounds, wanted)
}

fn play(start: &World, rounds: &[Round], wanted: &HighestPValues) -> Option<Vec<Action>> {
    let mut player = Player { world: start.clone(), actions: Vec::new() };
    for round in rounds {
        player.play(round);
    }
    wanted.holds_in(&player.world).then_some(player.actions)
}

/// What happens in one ballot.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Round {
    pvalue: PValue,
    source: Source,
    /// The acceptors that the leader must not hear from, because they would report another command.
    missed: AcceptorSet,
    voters: AcceptorSet,
}

/// Where the leader of a [`Round`] gets its command.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Source {
    /// This acceptor reports it.
    Report(AcceptorId),
    /// It is the leader's own proposal, so no acceptor needs to report it.
    Own,
    /// The same, but the leader first has to restart to forget another proposal.
    OwnAfterRestart,
}

/// All that later rounds can notice of the earlier ones.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Memory {
    /// The acceptors whose vote can be the highest of a quorum, from the highest vote down.
    reports: Vec<(AcceptorId, CommandId)>,
    /// The proposal of each leader that has one, as long as a quorum can report nothing.
    proposals: BTreeMap<LeaderId, CommandId>,
}

/// A plan for the first few ballots. The order of the fields makes the best one the least.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct PartialPlan {
    /// The number of rounds in ballots that the question does not name. An exam allows none.
    extra_rounds: usize,
    restarts: usize,
    ballots_left: usize,
    memory: Memory,
    rounds: Vec<Round>,
}

struct Planner<'a> {
    start: &'a World,
    phase1: Quorum,
    /// The votes that are asked for and have yet to be cast, by ballot.
    asked: Vec<(PValue, AcceptorId)>,
}

impl<'a> Planner<'a> {
    fn new(start: &'a World, wanted: &HighestPValues) -> Self {
        let mut asked = wanted.votes(start.context().options.first_slot);
        asked.retain(|&(pvalue, acceptor)| {
            !start.acceptor_state(acceptor).accepted.contains(&pvalue)
        });
        Self { start, phase1: start.context().quorum(Phase::One, Configuration::Initial), asked }
    }

    /// Dijkstra's algorithm, over the ballots in increasing order.
    fn cheapest_plan(&self) -> Option<Vec<Round>> {
        let ballots = self.useful_ballots();
        let mut queue = BTreeSet::from([PartialPlan {
            extra_rounds: 0,
            restarts: 0,
            ballots_left: ballots.len(),
            memory: self.memory_at_start(),
            rounds: Vec::new(),
        }]);
        let mut extended = BTreeSet::new();
        while extended.len() + queue.len() < MAX_PARTIAL_PLANS {
            let mut plan = queue.pop_first()?;
            let Some(&ballot) = ballots.get(ballots.len() - plan.ballots_left) else {
                return Some(plan.rounds);
            };
            if extended.insert((ballot, plan.memory.clone())) {
                plan.ballots_left -= 1;
                queue.extend(self.extensions(plan, ballot));
            }
        }
        None
    }

    /// Returns the ballots of the question, and enough unused ones below each to pass every command
    /// on, and to give every leader a turn.
    fn useful_ballots(&self) -> Vec<Ballot> {
        let cluster = self.start.cluster();
        let pvalues = || self.asked.iter().map(|(pvalue, _)| pvalue);
        let commands: BTreeSet<_> = pvalues().map(|pvalue| pvalue.command).collect();
        let promises = cluster.acceptors().map(|it| self.start.promised_ballot(it));
        let highest_promise = promises.max().flatten();
        let is_unused = |&ballot: &Ballot| {
            Some(ballot) > highest_promise
                && ballot >= self.start.leader_state(ballot.leader).ballot_num
        };
        let previous = |ballot: &Ballot| previous_ballot(*ballot, cluster.leaders);
        let mut ballots = BTreeSet::new();
        for pvalue in pvalues() {
            let below = successors(previous(&pvalue.ballot), previous);
            let below = below.take(commands.len() + usize::from(cluster.leaders));
            ballots.extend(below.filter(is_unused));
            ballots.insert(pvalue.ballot);
        }
        ballots.into_iter().collect()
    }

    fn memory_at_start(&self) -> Memory {
        let slot = self.start.context().options.first_slot;
        let votes = self.phase1.members().iter().filter_map(|acceptor| {
            let (ballot, command) = HighestPValues::of_acceptor(self.start, acceptor)?;
            Some((Reverse(ballot), (acceptor, command)))
        });
        let leaders = self.start.leaders().iter().map(|leader| &leader.state);
        let proposals = leaders.filter_map(|it| Some((it.id, *it.proposals.get(&slot)?)));
        self.without_irrelevant(Memory {
            reports: votes.sorted().map(|(_, report)| report).collect(),
            proposals: proposals.collect(),
        })
    }

    fn without_irrelevant(&self, mut memory: Memory) -> Memory {
        // This bug lets an examiner draw a state that correct Paxos can't reach.
        if self.start.context().options.has_bug(Bug::IgnorePvalues) {
            memory.reports.clear();
        }
        if memory.reports.len() > self.phase1.spare() {
            memory.reports.truncate(self.phase1.spare() + 1);
            memory.proposals.clear();
        }
        memory
    }

    /// Returns `plan` with each of the things that can usefully happen in `ballot`.
    fn extensions(&self, plan: PartialPlan, ballot: Ballot) -> Vec<PartialPlan> {
        let upcoming = &self.asked[self.asked.partition_point(|it| it.0.ballot < ballot)..];
        if let Some(&(pvalue, _)) = upcoming.first().filter(|it| it.0.ballot == ballot) {
            let in_ballot = upcoming.iter().take_while(|it| it.0 == pvalue);
            let voters = in_ballot.map(|&(_, acceptor)| acceptor).collect();
            return Vec::from_iter(self.with_round(plan, pvalue, voters));
        }
        // A ballot that the question doesn't name can only keep a command among the reports. The
        // vote must be overwritten, so it goes to the next acceptor that is to hold that command.
        let mut extensions = Vec::new();
        for &(later, acceptor) in upcoming.iter().unique_by(|it| it.0.command) {
            let mut next = plan.clone();
            next.extra_rounds += 1;
            let pvalue = PValue { ballot, ..later };
            extensions.extend(self.with_round(next, pvalue, AcceptorSet::from_iter([acceptor])));
        }
        extensions.push(plan);
        extensions
    }

    /// Adds a round, or returns `None` if no quorum lets its leader propose `pvalue`.
    fn with_round(
        &self,
        mut plan: PartialPlan,
        pvalue: PValue,
        voters: AcceptorSet,
    ) -> Option<PartialPlan> {
        let (mut memory, command) = (plan.memory, pvalue.command);
        let others = memory.reports.iter().take_while(|it| it.1 != command);
        let missed: AcceptorSet = others.map(|&(acceptor, _)| acceptor).collect();
        if missed.count() > self.phase1.spare() {
            return None;
        }
        let earlier_proposal = memory.proposals.insert(pvalue.ballot.leader, command);
        let source = match memory.reports.get(missed.count()) {
            Some(&(reporter, _)) => Source::Report(reporter),
            None if earlier_proposal.is_none_or(|it| it == command) => Source::Own,
            None => Source::OwnAfterRestart,
        };
        memory.reports.retain(|it| !voters.contains(it.0));
        let newest = voters.iter().map(|acceptor| (acceptor, command));
        memory.reports = newest.chain(memory.reports).collect();
        plan.memory = self.without_irrelevant(memory);
        plan.restarts += usize::from(source == Source::OwnAfterRestart);
        plan.rounds.push(Round { pvalue, source, missed, voters });
        Some(plan)
    }
}

fn previous_ballot(ballot: Ballot, leader_count: u8) -> Option<Ballot> {
    let (seqnum, leader) = match ballot.leader.0.checked_sub(1) {
        Some(leader) => (ballot.seqnum, LeaderId(leader)),
        None => (ballot.seqnum.checked_sub(1)?, LeaderId(leader_count - 1)),
    };
    Some(Ballot { seqnum, leader })
}

/// Plays rounds on the simulator. It skips the steps that are not enabled, which are often those
/// that the run has already taken.
struct Player {
    world: World,
    actions: Vec<Action>,
}

impl Player {
    fn play(&mut self, round: &Round) {
        let ballot = round.pvalue.ballot;
        if round.source == Source::OwnAfterRestart {
            let machine = Machine::hosting(ballot.leader.into(), self.world.cluster());
            self.apply(Action::Restart(machine));
        }
        self.start_election(ballot);
        self.complete_phase1(round);
        self.hand_over_proposal(round.pvalue);
        for voter in round.voters.iter() {
            let needs_p1a = self.world.context().options.p2a == P2aRule::Equal;
            if needs_p1a && self.world.promised_ballot(voter) < Some(ballot) {
                self.deliver(ballot.leader, voter, MessageKind::P1a, ballot);
            }
            self.deliver(ballot.leader, voter, MessageKind::P2a, ballot);
        }
    }

    fn start_election(&mut self, ballot: Ballot) {
        let leader = self.leader_of(ballot);
        if leader.has_scouted && leader.ballot_num == ballot {
            return;
        }
        let election = Action::StartElection(ballot.leader);
        let mut trial = self.world.clone();
        _ = trial.apply(&election);
        if trial.leader_state(ballot.leader).ballot_num == ballot {
            self.apply(election);
        } else {
            self.apply(Action::StartElectionWith(ballot));
        }
    }

    fn complete_phase1(&mut self, round: &Round) {
        let ballot = round.pvalue.ballot;
        let reporter = match round.source {
            Source::Report(acceptor) => Some(acceptor),
            Source::Own | Source::OwnAfterRestart => None,
        };
        // The voters come early, because they have to adopt the ballot anyway.
        let members = self.world.context().acceptors_of(Configuration::Initial);
        let acceptors = reporter.into_iter().chain(round.voters.iter());
        let acceptors = acceptors.chain(members.iter());
        for acceptor in acceptors.filter(|&it| !round.missed.contains(it)) {
            if self.leader_of(ballot).is_scouting() {
                self.deliver(ballot.leader, acceptor, MessageKind::P1a, ballot);
                self.deliver(acceptor, ballot.leader, MessageKind::P1b, ballot);
            }
        }
        self.deliver(ballot.leader, ballot.leader, MessageKind::Adopted, ballot);
    }

    fn hand_over_proposal(&mut self, pvalue: PValue) {
        let leader = self.leader_of(pvalue.ballot);
        if !leader.proposals.contains_key(&pvalue.slot) {
            self.apply(Action::Propose(DirectProposal {
                leader: leader.id,
                slot: pvalue.slot,
                command: CommandArgument::Named(pvalue.command.name()),
            }));
        }
    }

    /// Delivers the message of `ballot` that has this `kind`, and is not about a later slot.
    fn deliver(
        &mut self,
        from: impl Into<ProcessId>,
        to: impl Into<ProcessId>,
        kind: MessageKind,
        ballot: Ballot,
    ) {
        let first_slot = self.world.context().options.first_slot;
        let envelope = self.world.network().find_on_link(from, to, |message| {
            message.kind() == kind
                && message.request_ballot() == Some(ballot)
                && message.slot().is_none_or(|slot| slot == first_slot)
        });
        if let Some(envelope) = envelope.cloned() {
            self.apply(Action::Deliver(envelope));
        }
    }

    fn apply(&mut self, action: Action) {
        if self.world.apply(&action).is_ok() {
            self.actions.push(action);
        }
    }

    fn leader_of(&self, ballot: Ballot) -> &Leader {
        self.world.leader_state(ballot.leader)
    }
}
