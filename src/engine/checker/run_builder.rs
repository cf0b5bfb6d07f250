//! Builds a run that gets the acceptors into a given state, without exploring message orderings.
//!
//! It first finds an *outline*, which says for each ballot whom its leader hears from, what it
//! proposes, and who votes. The outline is then played on the simulator, and is discarded unless it
//! reaches the wanted state. A mistake here can therefore miss a run, but never return a wrong one.
//! It may also miss a run if, in the starting state, a machine is down or an election is under way.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::iter::successors;

use itertools::Itertools;

use super::summary::BallotSummary;
use crate::engine::protocol::{
    AcceptorId, AcceptorSet, Ballot, Bug, CommandId, Configuration, Leader, LeaderId, MessageKind,
    P2aRule, PValue, Phase, ProcessId, QuorumTally,
};
use crate::engine::sim::{Action, CommandArgument, DirectProposal, HighestPValues, Machine, World};

/// The search gives up after this many partial outlines, which take a fraction of a second.
const MAX_PARTIAL_OUTLINES: usize = 40_000;

/// Returns a run from `start` to the state `wanted`. It prefers runs with fewer ballots, and among
/// those, runs with fewer restarts. `None` does not mean that there is no such run.
pub(super) fn build_run(start: &World, wanted: &HighestPValues) -> Option<Vec<Action>> {
    play_outline(start, &OutlineSearch::new(start, wanted).cheapest_outline()?, wanted)
}

/// Returns a run from `start` with the promises and votes listed in `summaries`. Returns `None`
/// unless that run ends in the state `wanted`.
pub(super) fn build_run_from_summaries(
    start: &World,
    summaries: &[BallotSummary],
    wanted: &HighestPValues,
) -> Option<Vec<Action>> {
    let members = start.context().acceptors_of(Configuration::Initial);
    let mut ballots = Vec::new();
    for summary in summaries {
        let heard = summary.origin?.heard_from;
        ballots.push(BallotOutline {
            pvalue: summary.pvalue,
            // The summary determines the whole quorum, so there is no need to say which acceptor
            // reports the command.
            source: CommandSource::Own,
            excluded_acceptors: members.filter(|acceptor| !heard.contains(acceptor)),
            voters: summary.voters,
        });
    }
    play_outline(start, &ballots, wanted)
}

fn play_outline(
    start: &World,
    ballots: &[BallotOutline],
    wanted: &HighestPValues,
) -> Option<Vec<Action>> {
    let mut builder = RunBuilder { world: start.clone(), actions: Vec::new() };
    for ballot in ballots {
        builder.play_ballot(ballot);
    }
    wanted.holds_in(&builder.world).then_some(builder.actions)
}

/// What happens in one ballot.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct BallotOutline {
    pvalue: PValue,
    source: CommandSource,
    /// The acceptors that the leader must not hear from, because they would report another command.
    excluded_acceptors: AcceptorSet,
    voters: AcceptorSet,
}

/// Where the leader of a ballot gets its command.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum CommandSource {
    /// This acceptor reports the command in its `p1b`.
    Report(AcceptorId),
    /// It is the leader's own proposal, so no acceptor needs to report it.
    Own,
    /// Like `Own`, but the leader must first restart to forget an earlier, different proposal.
    OwnAfterRestart,
}

/// The state after some ballots, reduced to the parts that can affect later ballots.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct StateBetweenBallots {
    /// The last votes that acceptors would report in a `p1b`, highest ballot first. A vote is left
    /// out if every phase 1 quorum would report one of the votes that are listed before it.
    reports: Vec<(AcceptorId, CommandId)>,
    /// The proposal of each leader that has one. The map is empty once every quorum reports a vote,
    /// because a reported command overrides a leader's own proposal.
    proposals: BTreeMap<LeaderId, CommandId>,
}

/// An outline of the first few ballots. The derived order sorts the cheapest first.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
struct PartialOutline {
    /// How many of `ballots` do not occur in the wanted votes. This cost comes first, because an
    /// exam question usually allows only the ballots that it mentions.
    extra_ballot_count: usize,
    restarts: usize,
    /// How many of [`OutlineSearch::useful_ballots`] have yet to be used or skipped.
    ballots_left: usize,
    state: StateBetweenBallots,
    ballots: Vec<BallotOutline>,
}

struct OutlineSearch<'a> {
    start: &'a World,
    phase1_quorum: QuorumTally,
    /// The wanted votes that have yet to be cast, sorted by ballot.
    wanted_votes: Vec<(PValue, AcceptorId)>,
}

impl<'a> OutlineSearch<'a> {
    fn new(start: &'a World, wanted: &HighestPValues) -> Self {
        let mut wanted_votes = wanted.votes(start.context().options.first_slot);
        wanted_votes.retain(|&(pvalue, acceptor)| {
            !start.acceptor_state(acceptor).accepted.contains(&pvalue)
        });
        Self {
            start,
            phase1_quorum: start.context().quorum(Phase::One, Configuration::Initial),
            wanted_votes,
        }
    }

    /// Finds the cheapest outline with Dijkstra's algorithm, going through the ballots in
    /// increasing order. Returns `None` if there is no outline, or if the search reaches its limit.
    fn cheapest_outline(&self) -> Option<Vec<BallotOutline>> {
        let ballots = self.useful_ballots();
        let mut queue = BTreeSet::from([PartialOutline {
            extra_ballot_count: 0,
            restarts: 0,
            ballots_left: ballots.len(),
            state: self.start_state(),
            ballots: Vec::new(),
        }]);
        let mut visited = BTreeSet::new();
        while visited.len() + queue.len() < MAX_PARTIAL_OUTLINES {
            let mut outline = queue.pop_first()?;
            let Some(&ballot) = ballots.get(ballots.len() - outline.ballots_left) else {
                return Some(outline.ballots);
            };
            if visited.insert((ballot, outline.state.clone())) {
                outline.ballots_left -= 1;
                queue.extend(self.extensions(outline, ballot));
            }
        }
        None
    }

    /// Returns the ballots of the wanted votes, and the unused ballots just below each of them.
    /// Below each wanted ballot, it considers one ballot per command and one per leader. That is
    /// enough for every command to be proposed again and for every leader to run.
    fn useful_ballots(&self) -> Vec<Ballot> {
        let cluster = self.start.cluster();
        let pvalues = || self.wanted_votes.iter().map(|(pvalue, _)| pvalue);
        let commands: BTreeSet<_> = pvalues().map(|pvalue| pvalue.command).collect();
        let highest_promise = cluster
            .acceptors()
            .map(|acceptor| self.start.promised_ballot(acceptor))
            .max()
            .flatten();
        let is_unused = |&ballot: &Ballot| {
            Some(ballot) > highest_promise
                && ballot >= self.start.leader_state(ballot.leader).ballot_num
        };
        let previous = |ballot: &Ballot| previous_ballot(*ballot, cluster.leaders);
        let mut ballots = BTreeSet::new();
        for pvalue in pvalues() {
            let below = successors(previous(&pvalue.ballot), previous)
                .take(commands.len() + usize::from(cluster.leaders));
            ballots.extend(below.filter(is_unused));
            ballots.insert(pvalue.ballot);
        }
        ballots.into_iter().collect()
    }

    fn start_state(&self) -> StateBetweenBallots {
        let slot = self.start.context().options.first_slot;
        let votes = self.phase1_quorum.members().iter().filter_map(|acceptor| {
            let (ballot, command) = HighestPValues::of_acceptor(self.start, acceptor)?;
            Some((Reverse(ballot), (acceptor, command)))
        });
        let leaders = self.start.leaders().iter().map(|leader| &leader.state);
        let proposals =
            leaders.filter_map(|leader| Some((leader.id, *leader.proposals.get(&slot)?)));
        self.without_irrelevant_parts(StateBetweenBallots {
            reports: votes.sorted().map(|(_, report)| report).collect(),
            proposals: proposals.collect(),
        })
    }

    /// Removes the parts of `state` that can't affect a later ballot. A quorum misses at most
    /// `spare_member_count()` acceptors, so it always hears one of the highest
    /// `spare_member_count() + 1` reports.
    fn without_irrelevant_parts(&self, mut state: StateBetweenBallots) -> StateBetweenBallots {
        // With this bug, leaders ignore the reports. An instructor can use it to show a state that
        // correct Paxos can't reach.
        if self.start.context().options.has_bug(Bug::IgnorePvalues) {
            state.reports.clear();
        }
        if state.reports.len() > self.phase1_quorum.spare_member_count() {
            state.reports.truncate(self.phase1_quorum.spare_member_count() + 1);
            state.proposals.clear();
        }
        state
    }

    /// Returns a copy of `outline` for each useful way to use or skip `ballot`.
    fn extensions(&self, outline: PartialOutline, ballot: Ballot) -> Vec<PartialOutline> {
        let remaining_votes = &self.wanted_votes
            [self.wanted_votes.partition_point(|(vote, _)| vote.ballot < ballot)..];
        if let Some(&(pvalue, _)) =
            remaining_votes.first().filter(|(vote, _)| vote.ballot == ballot)
        {
            let in_ballot = remaining_votes.iter().take_while(|(vote, _)| *vote == pvalue);
            let voters = in_ballot.map(|&(_, acceptor)| acceptor).collect();
            return Vec::from_iter(self.with_ballot(outline, pvalue, voters));
        }
        // The wanted state has no vote in this ballot, so a vote here only serves to pass a command
        // on to a later leader. The voter must vote again later, or this would remain its last
        // vote. We pick the next acceptor that has to vote for the same command anyway.
        let mut extensions = Vec::new();
        for &(later, acceptor) in remaining_votes.iter().unique_by(|(vote, _)| vote.command) {
            let mut next = outline.clone();
            next.extra_ballot_count += 1;
            let pvalue = PValue { ballot, ..later };
            extensions.extend(self.with_ballot(next, pvalue, AcceptorSet::from_iter([acceptor])));
        }
        extensions.push(outline);
        extensions
    }

    /// Extends `outline` with a ballot in which `voters` accept `pvalue`. Returns `None` if every
    /// phase 1 quorum would force the leader to propose another command.
    fn with_ballot(
        &self,
        mut outline: PartialOutline,
        pvalue: PValue,
        voters: AcceptorSet,
    ) -> Option<PartialOutline> {
        let (mut state, command) = (outline.state, pvalue.command);
        let others = state.reports.iter().take_while(|(_, reported)| *reported != command);
        let excluded_acceptors: AcceptorSet = others.map(|&(acceptor, _)| acceptor).collect();
        if excluded_acceptors.count() > self.phase1_quorum.spare_member_count() {
            return None;
        }
        let earlier_proposal = state.proposals.insert(pvalue.ballot.leader, command);
        let source = match state.reports.get(excluded_acceptors.count()) {
            Some(&(reporter, _)) => CommandSource::Report(reporter),
            None if earlier_proposal.is_none_or(|earlier| earlier == command) => CommandSource::Own,
            None => CommandSource::OwnAfterRestart,
        };
        state.reports.retain(|&(acceptor, _)| !voters.contains(acceptor));
        let newest = voters.iter().map(|acceptor| (acceptor, command));
        state.reports = newest.chain(state.reports).collect();
        outline.state = self.without_irrelevant_parts(state);
        outline.restarts += usize::from(source == CommandSource::OwnAfterRestart);
        outline.ballots.push(BallotOutline { pvalue, source, excluded_acceptors, voters });
        Some(outline)
    }
}

fn previous_ballot(ballot: Ballot, leader_count: u8) -> Option<Ballot> {
    let (seqnum, leader) = match ballot.leader.0.checked_sub(1) {
        Some(leader) => (ballot.seqnum, LeaderId(leader)),
        None => (ballot.seqnum.checked_sub(1)?, LeaderId(leader_count - 1)),
    };
    Some(Ballot { seqnum, leader })
}

/// Plays an outline on the simulator, and records the actions. It skips an action that is not
/// enabled, such as a delivery that has already happened.
struct RunBuilder {
    world: World,
    actions: Vec<Action>,
}

impl RunBuilder {
    fn play_ballot(&mut self, outline: &BallotOutline) {
        let ballot = outline.pvalue.ballot;
        if outline.source == CommandSource::OwnAfterRestart {
            let machine = Machine::hosting(ballot.leader.into(), self.world.cluster());
            self.apply_if_enabled(Action::Restart(machine));
        }
        self.start_election(ballot);
        self.complete_phase1(outline);
        self.propose_directly(outline.pvalue);
        for voter in outline.voters.iter() {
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
            self.apply_if_enabled(election);
        } else {
            self.apply_if_enabled(Action::StartElectionWith(ballot));
        }
    }

    fn complete_phase1(&mut self, outline: &BallotOutline) {
        let ballot = outline.pvalue.ballot;
        let reporter = match outline.source {
            CommandSource::Report(acceptor) => Some(acceptor),
            CommandSource::Own | CommandSource::OwnAfterRestart => None,
        };
        // After the reporter, fill the quorum with voters, which have to adopt the ballot anyway.
        let members = self.world.context().acceptors_of(Configuration::Initial);
        let acceptors = reporter.into_iter().chain(outline.voters.iter()).chain(members.iter());
        for acceptor in acceptors.filter(|&acceptor| !outline.excluded_acceptors.contains(acceptor))
        {
            if self.leader_of(ballot).is_scouting() {
                self.deliver(ballot.leader, acceptor, MessageKind::P1a, ballot);
                self.deliver(acceptor, ballot.leader, MessageKind::P1b, ballot);
            }
        }
        self.deliver(ballot.leader, ballot.leader, MessageKind::Adopted, ballot);
    }

    fn propose_directly(&mut self, pvalue: PValue) {
        let leader = self.leader_of(pvalue.ballot);
        if !leader.proposals.contains_key(&pvalue.slot) {
            self.apply_if_enabled(Action::Propose(DirectProposal {
                leader: leader.id,
                slot: pvalue.slot,
                command: CommandArgument::Named(pvalue.command.name()),
            }));
        }
    }

    /// Delivers the message of this `kind` for `ballot`, if it is in flight. Messages about any
    /// slot but the first are left alone.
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
            self.apply_if_enabled(Action::Deliver(envelope));
        }
    }

    fn apply_if_enabled(&mut self, action: Action) {
        if self.world.apply(&action).is_ok() {
            self.actions.push(action);
        }
    }

    fn leader_of(&self, ballot: Ballot) -> &Leader {
        self.world.leader_state(ballot.leader)
    }
}
