//! Exam questions of the form "can the acceptors get into this state?", and the cluster in which
//! each is checked.
//!
//! A question writes its ballots in one of two ways. A *dotted* ballot is PMMC's `round.leader`. A
//! ballot can also be a whole number that names no leader, as in Lamport's Paxos.
//!
//! A question in whole numbers is checked from a *fresh start*, which is a new cluster instead of
//! the user's current run. The question's [`BallotNumbering`] maps `n` and `n + 1` to consecutive
//! ballots, so that a run can't use a ballot that has no whole number. Unless a bug is on, the new
//! cluster has only one leader. That is enough, because a leader that restarts between ballots can
//! do whatever several leaders can. The module `ballot_search` has the proof.

use std::collections::BTreeMap;
use std::fmt;

use itertools::Itertools;

use super::ballot_search::is_plain_paxos;
use super::reason::Reason;
use super::run_builder::build_run_from_summaries;
use super::summary::summarize_ballots;
use crate::engine::narration::{ViewOptions, VoteGrid};
use crate::engine::protocol::{
    Ballot, Bug, Cluster, LeaderId, LeaderStart, ProtocolContext, ProtocolOptions,
};
use crate::engine::sim::{Action, AskedVotes, HighestPValues, LastVotes, Setup, State, World};

/// The maximum number of leaders in the cluster for a question in whole numbers. Each leader slows
/// the search and takes screen space.
const MAX_LEADERS: u8 = 9;

/// Maps whole numbers to ballots, as Lamport does: among `k` leaders, ballot `n` is round `n / k`
/// of leader `n mod k`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct BallotNumbering {
    leaders: u32,
}

impl BallotNumbering {
    /// Numbers a ballot by its round alone. This works if no two ballots have the same round.
    const BY_ROUND: Self = Self::for_leader_count(1);

    pub(super) const fn for_leader_count(leaders: u8) -> Self {
        Self { leaders: leaders as u32 }
    }

    pub(super) const fn ballot(self, number: u32) -> Ballot {
        Ballot { seqnum: number / self.leaders, leader: LeaderId((number % self.leaders) as u8) }
    }

    pub(super) const fn number(self, ballot: Ballot) -> u32 {
        ballot.seqnum * self.leaders + ballot.leader.0 as u32 % self.leaders
    }
}

/// Asks whether the acceptors can get into a state.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ReachQuestion {
    /// The state that is asked for.
    pub wanted: HighestPValues,
    /// The cluster in which to check the question, or `None` if it is about the current run.
    ///
    /// A question needs its own cluster if its ballots are whole numbers, or if a ballot's leader
    /// is missing from the current run. `wanted` then makes sense only in a new [`State`] with this
    /// setup.
    pub fresh_start: Option<Setup>,
    /// How the question's whole numbers map to the ballots of `wanted`, or `None` if the question
    /// writes its ballots as `round.leader`.
    pub numbering: Option<BallotNumbering>,
}

impl ReachQuestion {
    /// Asks whether `world` can reach `votes`. Commands that `world` doesn't know are created.
    pub fn new(votes: &AskedVotes, world: &World) -> Self {
        match votes {
            AskedVotes::WithWholeNumberBallots(votes) => {
                Self::with_whole_number_ballots(votes, world)
            }
            AskedVotes::WithDottedBallots(votes) => Self::with_dotted_ballots(votes, world),
        }
    }

    /// Returns a question about the current run, whose latest state is `world`. If `votes` names a
    /// leader that `world` lacks, returns a question about a fresh start with enough leaders.
    fn with_dotted_ballots(votes: &LastVotes<Ballot>, world: &World) -> Self {
        let owners = votes.values().flatten().map(|(ballot, _)| ballot.leader.0);
        let leaders = owners.max().map_or(0, |last| last.saturating_add(1));
        if leaders > world.cluster().leaders {
            return Self::from_fresh_start(votes, fresh_setup(world, leaders), None);
        }
        Self {
            wanted: with_command_ids(votes, world.context().clone()),
            fresh_start: None,
            numbering: None,
        }
    }

    /// Returns a question about a fresh start with the acceptors, quorums and bugs of `world`.
    fn with_whole_number_ballots(votes: &LastVotes<u32>, world: &World) -> Self {
        let start = State::new(&fresh_setup(world, 1));
        let is_plain = start.is_ok_and(|start| is_plain_paxos(&start));
        // With a bug, one leader is not enough: many bugs show only when leaders compete. Also,
        // only in correct Paxos does the search restart one leader to stand in for several.
        let leaders = if is_plain { 1 } else { competing_leader_count(votes) };
        // `NoTiebreak` drops the leader's id from ballots, so only their rounds can tell them
        // apart.
        let numbering = if world.context().options.has_bug(Bug::NoTiebreak) {
            BallotNumbering::BY_ROUND
        } else {
            BallotNumbering::for_leader_count(leaders)
        };
        let to_dotted = |(number, name)| (numbering.ballot(number), name);
        let votes = votes.iter().map(|(&id, vote)| (id, vote.map(to_dotted)));
        let setup = fresh_setup(world, leaders);
        Self::from_fresh_start(&votes.collect(), setup, Some(numbering))
    }

    fn from_fresh_start(
        votes: &LastVotes<Ballot>,
        setup: Setup,
        numbering: Option<BallotNumbering>,
    ) -> Self {
        let context = ProtocolContext::new(setup.cluster, setup.options.clone());
        Self { wanted: with_command_ids(votes, context), fresh_start: Some(setup), numbering }
    }

    /// Returns the grid of votes to show when the answer is "No". The grid combines the first
    /// slot's votes in `start` with the votes that the question asks for. If `reason` names an
    /// impossible vote, its row is marked. Ballots are written in the question's notation.
    ///
    /// Returns `None` if the question adds no vote. Also returns `None` if the question needs a
    /// vote to be undone, because a grid can't show that. An example is asking for `A0 none` after
    /// A0 has voted.
    pub fn unreachable_votes(&self, start: &State, reason: Option<&Reason>) -> Option<VoteGrid> {
        if matches!(reason, Some(Reason::AlreadyVoted { .. })) {
            return None;
        }
        let view = ViewOptions::default().with_colored_command_names();
        let slot = start.world.context().options.first_slot;
        let mut grid =
            VoteGrid::with_hypothetical_votes(&view, start, slot, &self.wanted.votes(slot));
        for row in &mut grid.rows {
            let ballot = format_ballot(row.pvalue.ballot, self.numbering);
            row.label = format!("{ballot} {}", view.command_name(row.pvalue.command));
            row.is_impossible = reason.and_then(Reason::impossible_pvalue) == Some(row.pvalue);
        }
        Some(grid).filter(VoteGrid::has_hypothetical_votes)
    }

    /// Rebuilds `actions`, a run that was found for a question in whole numbers, so that it is
    /// easier to follow: each command gets a leader of its own, and ballot `n` is in round `n`.
    ///
    /// Returns the question with those new ballots, and the new run. Returns `None` if the question
    /// is dotted, or if a bug prevents the new run.
    pub(crate) fn with_leader_per_command(
        &self,
        actions: &[Action],
    ) -> Option<(Self, Vec<Action>)> {
        let (numbering, mut setup) = (self.numbering?, self.fresh_start.clone()?);
        let mut summaries = summarize_ballots(&World::new(&setup).ok()?, actions);
        // With a bug, one ballot can have two commands. Giving each command its own leader would
        // then split that ballot in two.
        if !summaries.iter().map(|summary| summary.pvalue.ballot).all_unique() {
            return None;
        }
        let commands =
            summaries.iter().map(|summary| summary.pvalue.command.name()).unique().collect_vec();
        let with_own_leader = |ballot, name| Ballot {
            seqnum: numbering.number(ballot),
            leader: LeaderId(commands.iter().take_while(|&&command| command != name).count() as u8),
        };
        for pvalue in summaries.iter_mut().map(|summary| &mut summary.pvalue) {
            pvalue.ballot = with_own_leader(pvalue.ballot, pvalue.command.name());
        }
        let mut wanted = self.wanted.clone();
        for (ballot, command) in wanted.by_acceptor.values_mut().flatten() {
            *ballot = with_own_leader(*ballot, command.name());
        }
        setup.cluster.leaders = Cluster::default().leaders.max(commands.len() as u8);
        let actions = build_run_from_summaries(&World::new(&setup).ok()?, &summaries, &wanted)?;
        let question =
            Self { wanted, fresh_start: Some(setup), numbering: Some(BallotNumbering::BY_ROUND) };
        Some((question, actions))
    }
}

impl fmt::Display for ReachQuestion {
    /// Writes `A0 0.0 A, A1 none`, with the ballots in the question's notation.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let votes = self.wanted.by_acceptor.iter().map(|(acceptor, &vote)| {
            let Some((ballot, command)) = vote else {
                return format!("{acceptor} none");
            };
            let ballot = format_ballot(ballot, self.numbering);
            format!("{acceptor} {ballot} {command}")
        });
        votes.format(", ").fmt(f)
    }
}

/// Returns `ballot` as a whole number if there is a `numbering`, and otherwise as `round.leader`.
pub(super) fn format_ballot(ballot: Ballot, numbering: Option<BallotNumbering>) -> String {
    numbering.map_or(ballot.to_string(), |numbering| numbering.number(ballot).to_string())
}

/// Returns the smallest number of leaders that keeps the commands of `votes` apart: ballots with
/// different commands must belong to different leaders. The minimum is two. Also returns two if
/// [`MAX_LEADERS`] are not enough.
fn competing_leader_count(votes: &LastVotes<u32>) -> u8 {
    let separates_commands = |&count: &u8| {
        let leader_of = |number| BallotNumbering::for_leader_count(count).ballot(number).leader;
        let ballots = votes.values().flatten().unique_by(|(number, _)| number);
        let proposals = ballots.map(|&(number, name)| (leader_of(number), name));
        proposals.unique().map(|(leader, _)| leader).all_unique()
    };
    (2..=MAX_LEADERS).find(separates_commands).unwrap_or(2)
}

/// Returns a setup with the acceptors and the options of `world`, and the given number of
/// `leaders`. The leaders start idle and garbage collection is off, so nothing happens to the first
/// slot unless the search makes it happen.
fn fresh_setup(world: &World, leaders: u8) -> Setup {
    let cluster = Cluster {
        acceptors: world.cluster().acceptors,
        standby: world.cluster().standby,
        leaders,
        ..Cluster::default()
    };
    let options = ProtocolOptions {
        start: LeaderStart::Idle,
        garbage_collection: false,
        ..world.context().options.clone()
    };
    Setup::new(cluster, options)
}

/// Replaces the command names in `votes` with ids, adding unknown commands to `scratch_context`.
/// New ids are assigned in ballot order, so that the names can't affect the order of a search.
fn with_command_ids(
    votes: &LastVotes<Ballot>,
    mut scratch_context: ProtocolContext,
) -> HighestPValues {
    let mut by_acceptor = BTreeMap::new();
    let by_ballot = votes.iter().sorted_by_key(|(_, vote)| vote.map(|(ballot, _)| ballot));
    for (&acceptor, vote) in by_ballot {
        let pvalue = vote.map(|(ballot, name)| (ballot, scratch_context.find_or_add_command(name)));
        by_acceptor.insert(acceptor, pvalue);
    }
    HighestPValues { by_acceptor }
}
