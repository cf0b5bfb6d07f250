//! Short reasons why the acceptors can't get into a given state. Finding one takes no search.
//!
//! The user's *question* says which highest vote, if any, some of the acceptors should end up with
//! in the first slot. We call these the votes that are *asked for*. Each reason shows that no
//! continuation of the run so far ends that way. The reasons assume correct Paxos, and don't depend
//! on crashes or partitions. Finding no reason proves nothing.
//!
//! # An example
//!
//! With two leaders, the first ballots are 0.0, 0.1 and 1.0. Can three acceptors end up like this?
//!
//! ```text
//! A0: A in ballot 0.0      A1: B in ballot 0.1      A2: C in ballot 1.0
//! ```
//!
//! No. A leader must propose the command of the highest vote that its phase 1 quorum reports. A0
//! would report A, and A1 would report B. So to propose C, ballot 1.0 needs a quorum that misses
//! both of them, but a majority of three can miss only one.
//!
//! # Why the votes in a range of ballots rule out other commands
//!
//! Let `f` be the number of acceptors that a phase 1 quorum can miss. Take a range of ballots, and
//! assume for now that we know every command that is ever proposed in it. Call a command *new* if
//! it is not one of those, and is asked for above the range. In the example, `f` is 1, and if the
//! range is just ballot 0.0, then B and C are new.
//!
//! Trace a new command back from a vote that is asked for above the range. That ballot's leader may
//! have copied it from a vote in a lower ballot, whose leader may have copied it too, and so on.
//! Stop at a leader that heard of no vote in or above the range. Its ballot *brings in* the
//! command. That ballot is above the range, because no ballot in the range has the command.
//!
//! **One new command.** The quorum that brings it in must miss every acceptor that votes in the
//! range. So at most `f` acceptors can vote there.
//!
//! **Several new commands.** Suppose that there are `k`, and let `b` be the highest of the ballots
//! that bring them in. An acceptor in the quorum of `b` reports its highest vote below `b`, which
//! must not be in or above the range. So the quorum must miss:
//!
//! - The `m` acceptors that are asked to end with a vote in the range. In the example, that is A0.
//! - For each of the other `k − 1` new commands, an acceptor whose highest vote below `b` is for
//!   that command. If the vote that we traced is below `b`, take its acceptor: A1 in the example.
//!   Otherwise, somewhere in the trace, a ballot above `b` copied the command from a vote below
//!   `b`. Take the acceptor that reported this vote as its highest. Either way the vote is part of
//!   the trace, so it is not below the range.
//!
//! An acceptor has only one highest vote below `b`, so none is counted twice, and `m + k − 1 ≤ f`.
//! The example is impossible because `1 + 2 − 1 > 1`.
//!
//! **No range.** With an empty range below all ballots, every command that is asked for is new, and
//! `m` is 0. So `k − 1 ≤ f`.
//!
//! **Open ballots.** Now let the range also have `u` *open* ballots, which have no known command
//! and can still get one. Each of them could bring in one new command from inside the range. But if
//! `k > u`, they can't bring in all `k`. Then `b` is still above the range, and `m + k − 1 ≤ f`.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use itertools::Itertools;

use crate::engine::protocol::{
    AcceptorId, AcceptorSet, Ballot, CommandId, Configuration, LeaderId, Message, PValue, Phase,
    QuorumTally, Slot,
};
use crate::engine::sim::{HighestPValues, State, World};

use super::ballot_search::is_plain_paxos;
use super::query::Goal;

/// Why a goal can't be reached. A field called `asked` is a pvalue from the question.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Reason {
    /// This command is chosen for this slot, and the question asks for another one.
    SlotTaken(Slot, CommandId),
    /// No replica will propose this command again: see [`Goal::command_never_proposed_again`].
    AlreadyPerformed(CommandId),
    /// This acceptor is asked to vote, but is not in the initial configuration.
    StandbyAcceptor(AcceptorId),
    /// The question asks for both of these pvalues, which have the same ballot but different
    /// commands. That would violate invariant A4.
    TwoCommandsInBallot([PValue; 2]),
    /// The ballot of `asked` already has another command.
    AlreadyProposed {
        /// The command that its leader has sent in a `p2a`.
        proposed: CommandId,
        /// The pvalue that no acceptor can accept.
        asked: PValue,
    },
    /// An acceptor has already voted, but the question gives it a lower vote or none.
    AlreadyVoted {
        /// The acceptor.
        acceptor: AcceptorId,
        /// The highest ballot in which it has voted.
        ballot: Ballot,
    },
    /// An acceptor can't cast the vote that is asked for, because it has promised a higher ballot.
    AlreadyAdopted {
        /// The acceptor.
        acceptor: AcceptorId,
        /// Its `ballot_num`, which is above the ballot of `asked`.
        adopted: Ballot,
        /// The pvalue that it can't accept.
        asked: PValue,
    },
    /// The leader of this pvalue has left its ballot, or skipped it, without proposing anything.
    BallotAbandoned(PValue),
    /// The `p2a` that an acceptor needs is not in flight, and its leader will not send it again.
    NoMoreP2a {
        /// The acceptor.
        acceptor: AcceptorId,
        /// The pvalue that it can't accept.
        asked: PValue,
    },
    /// The command of `asked` differs from one that is chosen in a lower ballot.
    Chosen {
        /// The chosen pvalue.
        chosen: PValue,
        /// The acceptors that vote for it. They are a phase 2 quorum.
        voters: AcceptorSet,
        /// The pvalue that no acceptor can accept.
        asked: PValue,
    },
    /// Every phase 1 quorum includes an acceptor that voted in `range`, and no ballot in `range`
    /// has the command of `asked`.
    EveryQuorumReports {
        /// The range, which is below the ballot of `asked`.
        range: BallotRange,
        /// The pvalue that no acceptor can accept.
        asked: PValue,
    },
    /// The question asks for all of these commands. The leader that introduces the last command
    /// would need a phase 1 quorum that leaves out a voter for each of the other commands. No
    /// quorum can leave out that many acceptors.
    TooManyCommands(BTreeSet<CommandId>),
    /// Like [`Self::TooManyCommands`], but the quorum would also have to leave out the voters in a
    /// range of ballots.
    TooManyCommandsAboveRange {
        /// The range. Only the acceptors whose last vote is in it count as its voters.
        range: BallotRange,
        /// The range's open ballots: those that have no known command and can still get one. There
        /// are fewer open ballots than `commands`.
        open_ballots: BTreeSet<Ballot>,
        /// Two or more commands that are asked for above the range. None of them occurs within the
        /// range.
        commands: BTreeSet<CommandId>,
    },
    /// The ballot of `asked` can't complete phase 1: too many acceptors have adopted higher ones.
    NoQuorumLeft {
        /// The acceptors that adopted a higher ballot without first promising this one.
        refusers: AcceptorSet,
        /// The pvalue that no acceptor can accept.
        asked: PValue,
    },
    /// The leader has already started the ballot of `asked`, and has its own, different proposal.
    /// It would switch to the command of `asked` only if phase 1 reported a vote for that command.
    /// But no lower ballot can have such a vote.
    LeaderKeepsOwnProposal {
        /// The leader's proposal.
        proposal: CommandId,
        /// The pvalue that no acceptor can accept.
        asked: PValue,
    },
}

/// A range of ballots, with their known commands and votes. These come from the run so far and from
/// the question.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct BallotRange {
    /// The lowest and the highest ballot of the range. Each of these two ballots has at least one
    /// vote, either in the run so far or in the question.
    pub ballots: RangeInclusive<Ballot>,
    /// The known commands of those ballots.
    pub commands: BTreeSet<CommandId>,
    /// The acceptors that vote in them.
    pub voters: AcceptorSet,
}

impl Reason {
    /// Returns the pvalue that can't get the votes that were asked for, if the reason names one.
    pub(super) const fn impossible_pvalue(&self) -> Option<PValue> {
        match *self {
            Self::AlreadyProposed { asked, .. }
            | Self::AlreadyAdopted { asked, .. }
            | Self::BallotAbandoned(asked)
            | Self::NoMoreP2a { asked, .. }
            | Self::Chosen { asked, .. }
            | Self::EveryQuorumReports { asked, .. }
            | Self::NoQuorumLeft { asked, .. }
            | Self::LeaderKeepsOwnProposal { asked, .. } => Some(asked),
            Self::SlotTaken(..)
            | Self::AlreadyPerformed(_)
            | Self::StandbyAcceptor(_)
            | Self::TwoCommandsInBallot(_)
            | Self::AlreadyVoted { .. }
            | Self::TooManyCommands(_)
            | Self::TooManyCommandsAboveRange { .. } => None,
        }
    }

    /// Returns the simplest reason why no run from `start` reaches `goal`, if one is known.
    pub fn find(start: &State, goal: &Goal) -> Option<Self> {
        if let Some((slot, command)) = goal.other_chosen_command(start) {
            return Some(Self::SlotTaken(slot, command));
        }
        if let Some(command) = goal.command_never_proposed_again(start) {
            return Some(Self::AlreadyPerformed(command));
        }
        let Goal::HighestPValues(wanted) = goal else {
            return None;
        };
        // The reasons below make the same assumptions as an exhaustive search: correct Paxos, with
        // no reconfiguration or garbage collection.
        if !is_plain_paxos(start) {
            return None;
        }
        let finder = ReasonFinder::new(start, wanted);
        let rules = [
            ReasonFinder::standby_acceptor,
            ReasonFinder::two_commands,
            ReasonFinder::already_voted,
            ReasonFinder::too_late_to_vote,
            ReasonFinder::chosen,
            ReasonFinder::every_quorum_reports,
            ReasonFinder::too_many_commands,
            ReasonFinder::too_many_commands_above_range,
            ReasonFinder::phase1_fails,
        ];
        rules.into_iter().find_map(|rule| rule(&finder))
    }

    /// Returns `true` if the reason could stop being true once an acceptor's disk is wiped.
    pub(crate) const fn relies_on_disks(&self) -> bool {
        match self {
            Self::AlreadyPerformed(_)
            | Self::StandbyAcceptor(_)
            | Self::TwoCommandsInBallot(_)
            | Self::AlreadyProposed { .. }
            | Self::BallotAbandoned(_)
            | Self::NoMoreP2a { .. } => false,
            Self::SlotTaken(..)
            | Self::AlreadyVoted { .. }
            | Self::AlreadyAdopted { .. }
            | Self::Chosen { .. }
            | Self::EveryQuorumReports { .. }
            | Self::TooManyCommands(_)
            | Self::TooManyCommandsAboveRange { .. }
            | Self::NoQuorumLeft { .. }
            | Self::LeaderKeepsOwnProposal { .. } => true,
        }
    }
}

/// A question, together with the proposals and votes that it implies for the first slot. Any run
/// that ends as the question asks must contain them.
struct ReasonFinder<'a> {
    start: &'a State,
    wanted: &'a HighestPValues,
    slot: Slot,
    phase1_quorum: QuorumTally,
    /// The votes that are asked for, sorted by ballot.
    asked_votes: Vec<(PValue, AcceptorId)>,
    /// The command of each ballot that is asked for, or has had a commander.
    commands: BTreeMap<Ballot, CommandId>,
    /// The acceptors that are asked to vote in each ballot, or have done so.
    voters: BTreeMap<Ballot, AcceptorSet>,
}

impl<'a> ReasonFinder<'a> {
    fn new(start: &'a State, wanted: &'a HighestPValues) -> Self {
        let (context, history) = (start.world.context(), start.history());
        let slot = context.options.first_slot;
        let mut finder = Self {
            start,
            wanted,
            slot,
            phase1_quorum: context.quorum(Phase::One, Configuration::Initial),
            asked_votes: wanted.votes(slot),
            commands: BTreeMap::new(),
            voters: BTreeMap::new(),
        };
        for pvalue in history.proposals_in_slot(slot) {
            finder.commands.insert(pvalue.ballot, pvalue.command);
        }
        for (pvalue, voters) in history.votes_in_slot(slot) {
            finder.voters.insert(pvalue.ballot, voters);
        }
        for &(pvalue, acceptor) in &finder.asked_votes {
            finder.commands.insert(pvalue.ballot, pvalue.command);
            finder.voters.entry(pvalue.ballot).or_default().insert(acceptor);
        }
        finder
    }

    const fn world(&self) -> &World {
        &self.start.world
    }

    /// Returns `true` if no phase 1 quorum can miss `count` acceptors.
    const fn is_too_many_to_miss(&self, count: usize) -> bool {
        count > self.phase1_quorum.spare_member_count()
    }

    fn standby_acceptor(&self) -> Option<Reason> {
        let standby_acceptor = self
            .asked_votes
            .iter()
            .map(|&(_, acceptor)| acceptor)
            .find(|&acceptor| !self.phase1_quorum.members().contains(acceptor))?;
        Some(Reason::StandbyAcceptor(standby_acceptor))
    }

    fn two_commands(&self) -> Option<Reason> {
        let mut pairs = self.asked_votes.iter().map(|&(pvalue, _)| pvalue).dedup().tuple_windows();
        let (one, other) = pairs.find(|(one, other)| one.ballot == other.ballot)?;
        Some(Reason::TwoCommandsInBallot([one, other]))
    }
}

// The reasons that come from the run so far.
impl ReasonFinder<'_> {
    fn already_voted(&self) -> Option<Reason> {
        self.wanted.by_acceptor.iter().find_map(|(&acceptor, wanted)| {
            let (ballot, _) = HighestPValues::of_acceptor(self.world(), acceptor)?;
            let is_higher = wanted.is_none_or(|(wanted, _)| ballot > wanted);
            is_higher.then_some(Reason::AlreadyVoted { acceptor, ballot })
        })
    }

    fn too_late_to_vote(&self) -> Option<Reason> {
        self.asked_votes
            .iter()
            .find_map(|&(asked, acceptor)| self.obstacle_to_vote(acceptor, asked))
    }

    fn obstacle_to_vote(&self, acceptor: AcceptorId, asked: PValue) -> Option<Reason> {
        if self.start.history().voters(&asked).contains(acceptor) {
            return None;
        }
        let proposed = self.command_proposed_in(asked.ballot);
        if let Some(proposed) = proposed.filter(|&proposed| proposed != asked.command) {
            return Some(Reason::AlreadyProposed { proposed, asked });
        }
        let adopted = self.world().promised_ballot(acceptor);
        if let Some(adopted) = adopted.filter(|&adopted| adopted > asked.ballot) {
            return Some(Reason::AlreadyAdopted { acceptor, adopted, asked });
        }
        if proposed.is_none() {
            return (!self.leader_may_use(asked.ballot)).then_some(Reason::BallotAbandoned(asked));
        }
        (!self.may_still_receive(acceptor, asked)).then_some(Reason::NoMoreP2a { acceptor, asked })
    }

    fn phase1_fails(&self) -> Option<Reason> {
        let mut unproposed = self
            .asked_votes
            .iter()
            .map(|&(pvalue, _)| pvalue)
            .filter(|pvalue| self.command_proposed_in(pvalue.ballot).is_none());
        unproposed.find_map(|asked| self.obstacle_to_proposal(asked))
    }

    fn obstacle_to_proposal(&self, asked: PValue) -> Option<Reason> {
        let refusers = self.refusers_of(asked.ballot);
        if self.is_too_many_to_miss(refusers.count()) {
            return Some(Reason::NoQuorumLeft { refusers, asked });
        }
        let leader = self.world().leader_state(asked.ballot.leader);
        let proposal = *leader.proposals.get(&self.slot)?;
        // The proposal is tied to this ballot only if the leader has already started a scout for
        // it. A restart would make the leader forget its proposal, but the leader would then need a
        // higher ballot.
        let is_in_ballot = leader.has_scouted && leader.ballot_num == asked.ballot;
        let must_keep_proposal =
            is_in_ballot && proposal != asked.command && !self.may_be_reported(asked);
        must_keep_proposal.then_some(Reason::LeaderKeepsOwnProposal { proposal, asked })
    }

    /// Returns `true` if the command of `asked` can have a vote in a lower ballot.
    fn may_be_reported(&self, asked: PValue) -> bool {
        self.commands.range(..asked.ballot).any(|(_, &command)| command == asked.command)
            || self.open_ballots_between(None, asked.ballot).next().is_some()
    }

    fn command_proposed_in(&self, ballot: Ballot) -> Option<CommandId> {
        self.start
            .history()
            .proposals_in_slot(self.slot)
            .find_map(|pvalue| (pvalue.ballot == ballot).then_some(pvalue.command))
    }

    /// Returns `true` if the `p2a` for `pvalue` is on its way to `acceptor`, or can be sent again.
    fn may_still_receive(&self, acceptor: AcceptorId, pvalue: PValue) -> bool {
        let (leader, network) = (pvalue.ballot.leader, self.world().network());
        let commanders = &self.world().leader_state(leader).commanders;
        let is_p2a = |message: &Message| *message == Message::P2a { pvalue };
        commanders.contains_key(&pvalue) || network.find_on_link(leader, acceptor, is_p2a).is_some()
    }

    /// Returns `true` if the owner of `ballot` is active in that ballot, or can still become active
    /// in it.
    fn leader_may_use(&self, ballot: Ballot) -> bool {
        let leader = self.world().leader_state(ballot.leader);
        if !leader.has_scouted || ballot > leader.ballot_num {
            return true;
        }
        let network = self.world().network();
        let is_adopted = |message: &Message| matches!(message, Message::Adopted { .. });
        let adopted = network.find_on_link(leader.id, leader.id, is_adopted);
        ballot == leader.ballot_num && (leader.active || leader.is_scouting() || adopted.is_some())
    }

    /// Returns the acceptors that have not promised `ballot`, and never will.
    fn refusers_of(&self, ballot: Ballot) -> AcceptorSet {
        let promised = self.start.history().acceptors_that_promised(ballot);
        self.phase1_quorum.members().filter(|acceptor| {
            self.world().promised_ballot(acceptor) > Some(ballot) && !promised.contains(acceptor)
        })
    }

    /// Returns the ballots between `low` and `high` that have no known command, and can still get
    /// one. There may be millions.
    fn open_ballots_between(
        &self,
        low: Option<Ballot>,
        high: Ballot,
    ) -> impl Iterator<Item = Ballot> {
        let has_no_known_command = |ballot: &Ballot| !self.commands.contains_key(ballot);
        let is_between = move |&ballot: &Ballot| low < Some(ballot) && ballot < high;
        let is_open = |&ballot: &Ballot| {
            self.leader_may_use(ballot)
                && !self.is_too_many_to_miss(self.refusers_of(ballot).count())
        };
        // Scan each leader's ballots from highest to lowest. Stop at the first one that is not
        // open, because that leader's lower ballots aren't open either. The exception is the
        // leader's current ballot, which is checked separately.
        let ballots_of = move |leader: LeaderId| {
            let current = self.world().leader_state(leader).ballot_num;
            let descending = (0..=high.seqnum).rev();
            let later = descending
                .map(move |seqnum| Ballot { seqnum, leader })
                .skip_while(move |&ballot| ballot >= high)
                .take_while(move |ballot| *ballot > current && is_between(ballot))
                .filter(has_no_known_command)
                .take_while(is_open);
            later.chain(Some(current).filter(|ballot| {
                is_between(ballot) && has_no_known_command(ballot) && is_open(ballot)
            }))
        };
        self.world().cluster().leaders().flat_map(ballots_of)
    }
}

// The reasons that come from the argument at the top of this file.
impl ReasonFinder<'_> {
    fn chosen(&self) -> Option<Reason> {
        let context = self.world().context();
        if !context.quorums_intersect() {
            return None;
        }
        let phase2 = context.quorum(Phase::Two, Configuration::Initial);
        let is_quorum = |voters| phase2.with_replies(voters).is_reached();
        let mut quorums = self.voters.iter().filter(|&(_, &voters)| is_quorum(voters));
        quorums.find_map(|(&ballot, &voters)| {
            let asked =
                self.conflicting_pvalues_above(&self.ballot_range(ballot..=ballot)).next()?;
            let chosen = PValue { slot: self.slot, ballot, command: self.commands[&ballot] };
            Some(Reason::Chosen { chosen, voters, asked })
        })
    }

    fn every_quorum_reports(&self) -> Option<Reason> {
        self.candidate_ranges().find_map(|ballots| {
            let has_open_ballot = self.open_ballots_in(&ballots).next().is_some();
            let range = self.ballot_range(ballots);
            let asked = self.conflicting_pvalues_above(&range).next()?;
            let is_reported = !has_open_ballot && self.is_too_many_to_miss(range.voters.count());
            is_reported.then_some(Reason::EveryQuorumReports { range, asked })
        })
    }

    fn too_many_commands(&self) -> Option<Reason> {
        let commands = self.too_many_to_bring_in(self.wanted.commands(), 0, 0)?;
        Some(Reason::TooManyCommands(commands))
    }

    fn too_many_commands_above_range(&self) -> Option<Reason> {
        self.candidate_ranges().find_map(|ballots| {
            let last_votes =
                self.asked_votes.iter().filter(|(pvalue, _)| ballots.contains(&pvalue.ballot));
            let range = BallotRange {
                voters: last_votes.map(|&(_, acceptor)| acceptor).collect(),
                ..self.ballot_range(ballots)
            };
            let later_commands: BTreeSet<_> =
                self.conflicting_pvalues_above(&range).map(|pvalue| pvalue.command).collect();
            let open_ballots: BTreeSet<_> =
                self.open_ballots_in(&range.ballots).take(later_commands.len()).collect();
            let commands = self.too_many_to_bring_in(
                later_commands,
                range.voters.count(),
                open_ballots.len(),
            )?;
            Some(Reason::TooManyCommandsAboveRange { range, open_ballots, commands })
        })
    }

    /// Returns as few of `commands` as it takes to make the question impossible, or `None` if even
    /// all of them are not enough.
    ///
    /// To bring in the last of `k` commands, a quorum must miss the range's `voter_count` voters,
    /// and one acceptor for each of the other commands. This holds only if the range's `open_count`
    /// open ballots are too few to bring in all `k`.
    fn too_many_to_bring_in(
        &self,
        commands: BTreeSet<CommandId>,
        voter_count: usize,
        open_count: usize,
    ) -> Option<BTreeSet<CommandId>> {
        let count = (2..=commands.len())
            .find(|&k| k > open_count && self.is_too_many_to_miss(voter_count + k - 1))?;
        Some(commands.into_iter().take(count).collect())
    }

    /// Returns the pvalues that are asked for above `range` and whose commands don't occur in
    /// `range`.
    fn conflicting_pvalues_above(&self, range: &BallotRange) -> impl Iterator<Item = PValue> {
        self.asked_votes.iter().map(|&(pvalue, _)| pvalue).filter(|pvalue| {
            pvalue.ballot > *range.ballots.end() && !range.commands.contains(&pvalue.command)
        })
    }

    /// Returns the ranges that begin and end at a ballot with a vote, shortest first. A range
    /// includes at most as many ballots with votes as there are acceptors. That is enough for it to
    /// contain the last vote of every acceptor.
    fn candidate_ranges(&self) -> impl Iterator<Item = RangeInclusive<Ballot>> {
        (0..self.phase1_quorum.members().count()).flat_map(|distance| {
            let ends = self.voters.keys().zip(self.voters.keys().skip(distance));
            ends.map(|(&first, &last)| first..=last)
        })
    }

    fn open_ballots_in(&self, ballots: &RangeInclusive<Ballot>) -> impl Iterator<Item = Ballot> {
        self.open_ballots_between(Some(*ballots.start()), *ballots.end())
    }

    fn ballot_range(&self, ballots: RangeInclusive<Ballot>) -> BallotRange {
        let commands = self.commands.range(ballots.clone());
        let voters = self.voters.range(ballots.clone());
        BallotRange {
            ballots,
            commands: commands.map(|(_, &command)| command).collect(),
            voters: voters.flat_map(|(_, voters)| voters.iter()).collect(),
        }
    }
}
