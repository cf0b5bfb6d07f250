//! Exam questions about the state of the acceptors, and the cluster in which each is decided.
//!
//! In Lamport's Paxos, a ballot is a whole number and has no owner. Such a question is decided from
//! a fresh start, with a [`Numbering`] that leaves no ballot between `n` and `n + 1`. In correct
//! Paxos, one leader owns all the ballots. That loses no run, because a leader that restarts can do
//! whatever several can: see change 3 in `ballot_search`.

use std::collections::BTreeMap;
use std::fmt;

use itertools::Itertools;

use super::ballot_search::BallotSearch;
use super::run_builder::replayed_run;
use super::summary::summarize_ballots;
use crate::engine::protocol::{
    Ballot, Bug, Cluster, LeaderId, LeaderStart, ProtocolContext, ProtocolOptions,
};
use crate::engine::sim::{Action, AskedVotes, HighestPValues, LastVotes, Setup, State, World};

/// Each further leader slows a search down, and takes room on the screen.
const MAX_RIVALS: u8 = 9;

/// Lamport's way to share the whole numbers: among `k` leaders, ballot `n` is round `n / k` of
/// leader `n mod k`.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Numbering {
    leaders: u32,
}

impl Numbering {
    /// Ballot `n` is round `n`, which only one leader uses.
    const BY_ROUND: Self = Self::among(1);

    pub(super) const fn among(leaders: u8) -> Self {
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
    /// The cluster in which to decide the question, or `None` if it is about the current run.
    pub fresh_start: Option<Setup>,
    /// What the question calls the ballots of `wanted`, or `None` if it writes them as `round.leader`.
    pub numbering: Option<Numbering>,
}

impl ReachQuestion {
    /// Returns the question that `votes` asks in `world`. A name that no command has stands for a new one.
    pub fn new(votes: &AskedVotes, world: &World) -> Self {
        match votes {
            AskedVotes::Whole(votes) => Self::with_whole_ballots(votes, world),
            AskedVotes::Dotted(votes) => Self::with_dotted_ballots(votes, world),
        }
    }

    /// Returns a question about the run that is in `world`. If it names a leader that `world` lacks,
    /// it is about a fresh start with enough leaders instead.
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
    fn with_whole_ballots(votes: &LastVotes<u32>, world: &World) -> Self {
        let start = State::new(&fresh_setup(world, 1));
        let is_correct = start.is_ok_and(|it| BallotSearch::can_rule_out(&it));
        // Many bugs show only between rivals, and the search doesn't restart a leader for them.
        let leaders = if is_correct { 1 } else { rival_count(votes) };
        // Without the leader's id, a ballot is just its round.
        let numbering = if world.context().options.has_bug(Bug::NoTiebreak) {
            Numbering::BY_ROUND
        } else {
            Numbering::among(leaders)
        };
        let to_dotted = |(number, name)| (numbering.ballot(number), name);
        let votes = votes.iter().map(|(&id, vote)| (id, vote.map(to_dotted)));
        let setup = fresh_setup(world, leaders);
        Self::from_fresh_start(&votes.collect(), setup, Some(numbering))
    }

    fn from_fresh_start(
        votes: &LastVotes<Ballot>,
        setup: Setup,
        numbering: Option<Numbering>,
    ) -> Self {
        let context = ProtocolContext::new(setup.cluster, setup.options.clone());
        Self { wanted: with_command_ids(votes, context), fresh_start: Some(setup), numbering }
    }

    /// Retells `actions`, a run that answers a question in whole numbers, so that it is easier to
    /// follow: each command gets a leader of its own, and ballot `n` is a ballot of round `n`.
    ///
    /// Returns that run and the question that it answers, or `None` if a bug prevents it.
    pub fn retold(&self, actions: &[Action]) -> Option<(Self, Vec<Action>)> {
        let (numbering, mut setup) = (self.numbering?, self.fresh_start.clone()?);
        let mut ballots = summarize_ballots(&World::new(&setup).ok()?, actions);
        // Two commands in one ballot would end up in two ballots.
        if !ballots.iter().map(|it| it.pvalue.ballot).all_unique() {
            return None;
        }
        let commands = ballots.iter().map(|it| it.pvalue.command.name());
        let commands = commands.unique().collect_vec();
        let with_own_leader = |ballot, name| Ballot {
            seqnum: numbering.number(ballot),
            leader: LeaderId(commands.iter().take_while(|&&it| it != name).count() as u8),
        };
        for pvalue in ballots.iter_mut().map(|it| &mut it.pvalue) {
            pvalue.ballot = with_own_leader(pvalue.ballot, pvalue.command.name());
        }
        let mut wanted = self.wanted.clone();
        for (ballot, command) in wanted.by_acceptor.values_mut().flatten() {
            *ballot = with_own_leader(*ballot, command.name());
        }
        setup.cluster.leaders = Cluster::default().leaders.max(commands.len() as u8);
        let actions = replayed_run(&World::new(&setup).ok()?, &ballots, &wanted)?;
        let question =
            Self { wanted, fresh_start: Some(setup), numbering: Some(Numbering::BY_ROUND) };
        Some((question, actions))
    }
}

impl fmt::Display for ReachQuestion {
    /// Writes `A0 0.0 A, A1 none`, with the ballots as the question has them.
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
pub(super) fn format_ballot(ballot: Ballot, numbering: Option<Numbering>) -> String {
    numbering.map_or(ballot.to_string(), |it| it.number(ballot).to_string())
}

/// Returns the fewest leaders among which no two ballots with different commands have the same one,
/// or two if that takes too many.
fn rival_count(votes: &LastVotes<u32>) -> u8 {
    let separates_commands = |&count: &u8| {
        let leader_of = |number| Numbering::among(count).ballot(number).leader;
        let ballots = votes.values().flatten().unique_by(|(number, _)| number);
        let proposals = ballots.map(|&(number, name)| (leader_of(number), name));
        proposals.unique().map(|(leader, _)| leader).all_unique()
    };
    (2..=MAX_RIVALS).find(separates_commands).unwrap_or(2)
}

/// Returns the start of a run with the acceptors and the options of `world`, in which nothing
/// happens to the first slot unless the search makes it happen.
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

/// Looks up the commands of `votes`, and adds the new ones to `scratch`. They are added from the
/// lowest ballot up, so that their names can't affect the order of a search.
fn with_command_ids(votes: &LastVotes<Ballot>, mut scratch: ProtocolContext) -> HighestPValues {
    let mut by_acceptor = BTreeMap::new();
    let by_ballot = votes.iter().sorted_by_key(|(_, vote)| vote.map(|it| it.0));
    for (&acceptor, vote) in by_ballot {
        let pvalue = vote.map(|(ballot, name)| (ballot, scratch.find_or_add_command(name)));
        by_acceptor.insert(acceptor, pvalue);
    }
    HighestPValues { by_acceptor }
}
