//! Tests the verdicts that the model checker gives without a search.
//!
//! A *question* such as `A0 0.0 A, A1 none` asks whether each acceptor can have that ballot and
//! command as its highest vote in slot 1. A "no" may come with a [`Reason`], which must be true. A
//! "yes" may come with a *built* run, which is constructed directly and must reach the goal.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::{Range, RangeInclusive};

use itertools::Itertools;
use paxoscope::engine::checker::{
    BallotRange, BallotSearch, BallotSummary, Goal, Outage, ProposalOrigin, ReachabilityCheck,
    Reason, SearchOutcome, Verdict, VerdictWriter, summarize_ballots,
};
use paxoscope::engine::protocol::{
    AcceptorId, AcceptorSet, Ballot, CommandId, Configuration, LeaderId, Message, PValue, Phase,
    ProcessId, SharedSet, Slot,
};
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::sim::{Action, ActionKind, HighestPValues, State};
use paxoscope::engine::syntax::parse_actions;

use super::ballot_search::{begin_outage, end_outages, parse_goal, state_after, take_random_steps};
use crate::{full_case_count, scaled_case_count};

const SLOT: Slot = Slot(1);

/// A question, and the text that reproduces it.
struct Case {
    start: State,
    wanted: HighestPValues,
    is_initial: bool,
    description: String,
}

/// Asks about the initial state if `seed` is even, and otherwise about the end of a random run.
fn random_case(seed: u64, acceptors: RangeInclusive<usize>) -> Case {
    let rng = &mut Rng::new(seed);
    let acceptors = *rng.pick(&acceptors.collect_vec()).unwrap();
    let mut options = Vec::new();
    for (variant, one_in) in [
        ("p2a: at_least", 2),
        ("on_preempted: rescout", 6),
        ("lower_p2b: exit", 6),
        ("start: run", 6),
        ("local: stepped", 4),
        ("state_reduction: true", 6),
    ] {
        if rng.next_below(one_in) == 0 {
            options.push(variant.to_owned());
        }
    }
    if rng.next_below(3) == 0 {
        for phase in [1, 2] {
            let size = 1 + rng.next_below(acceptors);
            options.push(format!("phase{phase}_quorum: {size}"));
        }
    }
    let cluster = match rng.pick(&[0, 1, 2, 2, 2, 3, 3]).unwrap() {
        0 => format!("servers: {acceptors}"),
        leaders => format!("acceptors: {acceptors}, leaders: {leaders}, replicas: 1"),
    };
    let fields = format!("cluster: ({cluster}), options: ({})", options.join(", "));
    let mut start = state_after(&fields, "");
    let is_initial = seed.is_multiple_of(2);
    let steps = if is_initial { 0 } else { rng.next_below(50) };
    let mut lines = take_random_steps(&mut start, steps, rng);
    // A reason holds even after a crash or a partition ends, but the search assumes that the outage
    // lasts. End it, so that the two can be compared.
    if seed % 4 == 3 {
        lines.extend(begin_outage(&mut start, rng));
        lines.extend(end_outages(&mut start));
    }
    let lines = lines.join("; ");
    let wanted = random_question(&start, rng);
    Case {
        description: format!("seed {seed}: {fields}, after {lines}\n{wanted:?}"),
        start,
        wanted,
        is_initial,
    }
}

/// Returns a question about a few ballots near the highest one in use. The question seldom gives
/// one ballot two commands or takes back a vote. Otherwise most questions would fail for one of
/// those trivial reasons.
fn random_question(start: &State, rng: &mut Rng) -> HighestPValues {
    let world = &start.world;
    let highest_round =
        world.leaders().iter().map(|leader| leader.state.ballot_num.seqnum).max().unwrap();
    let mut commands = BTreeMap::new();
    for _ in 0..2 + rng.next_below(4) {
        let ballot = Ballot {
            seqnum: highest_round.saturating_sub(1) + rng.next_below(3) as u32,
            leader: LeaderId(rng.next_below(world.leaders().len()) as u8),
        };
        commands.insert(ballot, CommandId::with_default_name(rng.next_below(3) as u16));
    }
    let pvalues = Vec::from_iter(commands);
    let mut by_acceptor = BTreeMap::new();
    for acceptor in world.cluster().acceptors() {
        let current = HighestPValues::of_acceptor(world, acceptor);
        let (ballot, command) = *rng.pick(&pvalues).unwrap();
        let wanted = match rng.next_below(30) {
            0 => Some((ballot, CommandId::with_default_name(3))),
            1 => None,
            2..=4 => continue,
            5..=7 => current,
            _ => current.max(Some((ballot, command))),
        };
        by_acceptor.insert(acceptor, wanted);
    }
    HighestPValues { by_acceptor }
}

/// Checks what a reason says, by listing ballots and quorums one by one.
impl Case {
    fn goal(&self) -> Goal {
        Goal::HighestPValues(self.wanted.clone())
    }

    /// Returns two counts for `run`: the ballots that get votes but aren't in the question, and the
    /// restarts.
    fn cost(&self, run: &[Action]) -> (usize, usize) {
        let end = final_state(&self.start, run);
        let voted = end.history().votes_in_slot(SLOT);
        // Compare only ballots: a command's id depends on when the run creates it.
        let named = self.wanted.by_acceptor.values().flatten();
        let unnamed =
            voted.filter(|(pvalue, _)| named.clone().all(|&(ballot, _)| ballot != pvalue.ballot));
        (unnamed.count(), restart_count(run))
    }

    fn statements_hold(&self, reason: &Reason) -> bool {
        let world = &self.start.world;
        match *reason {
            Reason::SlotTaken(..) | Reason::AlreadyPerformed(_) | Reason::StandbyAcceptor(_) => {
                false
            }
            Reason::TwoCommandsInBallot([one, other]) => {
                let differ = one.ballot == other.ballot && one.command != other.command;
                differ && self.is_asked(one) && self.is_asked(other)
            }
            Reason::AlreadyProposed { proposed, asked } => {
                let is_proposed = self.proposed_in(asked.ballot) == Some(proposed);
                is_proposed && proposed != asked.command && self.is_asked(asked)
            }
            Reason::AlreadyVoted { acceptor, ballot } => {
                let wanted = self.wanted.by_acceptor[&acceptor];
                self.accepted_by(acceptor).any(|vote| vote.ballot == ballot)
                    && wanted.map(|(wanted_ballot, _)| wanted_ballot) < Some(ballot)
            }
            Reason::AlreadyAdopted { acceptor, adopted, asked } => {
                let is_adopted = self.ballot_num(acceptor) == Some(adopted);
                is_adopted && adopted > asked.ballot && self.has_yet_to_vote(acceptor, asked)
            }
            Reason::BallotAbandoned(asked) => {
                let leader = &world.leader(asked.ballot.leader).unwrap().state;
                self.proposed_in(asked.ballot).is_none()
                    && (leader.ballot_num >= asked.ballot && self.can_never_be_active(asked.ballot))
                    && self.is_asked(asked)
            }
            Reason::NoMoreP2a { acceptor, asked } => {
                self.has_yet_to_vote(acceptor, asked) && self.gets_no_p2a(acceptor, asked)
            }
            Reason::Chosen { chosen, voters, asked } => {
                let phase2 = world.context().quorum(Phase::Two, Configuration::Initial);
                voters.count() >= phase2.size()
                    && voters.iter().all(|voter| self.votes_of(voter).contains(&chosen))
                    && self.every_quorum_intersects(voters)
                    && (chosen.ballot < asked.ballot && chosen.command != asked.command)
                    && self.is_asked(asked)
            }
            Reason::EveryQuorumReports { ref range, asked } => {
                self.is_valid_range(range, &BTreeSet::new())
                    && self.every_quorum_intersects(range.voters)
                    && self.is_asked(asked)
                    && *range.ballots.end() < asked.ballot
                    && !range.commands.contains(&asked.command)
            }
            Reason::TooManyCommands(ref commands) => {
                commands.iter().all(|&command| self.is_asked_above(None, command))
                    && self.leaves_no_quorum(commands.len() - 1)
            }
            Reason::TooManyCommandsAboveRange { ref range, ref open_ballots, ref commands } => {
                self.too_few_are_left(range, open_ballots, commands)
            }
            Reason::NoQuorumLeft { refusers, asked } => {
                self.all_refuse(refusers, asked) && self.every_quorum_intersects(refusers)
            }
            Reason::LeaderKeepsOwnProposal { proposal, asked } => {
                self.must_propose_own(proposal, asked)
            }
        }
    }

    fn too_few_are_left(
        &self,
        range: &BallotRange,
        open_ballots: &BTreeSet<Ballot>,
        commands: &BTreeSet<CommandId>,
    ) -> bool {
        let has_last_vote_in_range = |voter| {
            let wanted = self.wanted.by_acceptor[&voter];
            wanted.is_some_and(|(ballot, _)| range.ballots.contains(&ballot))
        };
        let end = Some(*range.ballots.end());
        self.is_valid_range(range, open_ballots)
            && open_ballots.len() < commands.len()
            && range.voters.iter().all(has_last_vote_in_range)
            && commands.is_disjoint(&range.commands)
            && commands.iter().all(|&command| self.is_asked_above(end, command))
            && self.leaves_no_quorum(range.voters.count() + commands.len() - 1)
    }

    fn must_propose_own(&self, proposal: CommandId, asked: PValue) -> bool {
        let leader = &self.start.world.leader(asked.ballot.leader).unwrap().state;
        let mut lower = self.ballots_below(asked.ballot);
        (leader.has_scouted && leader.ballot_num == asked.ballot)
            && leader.proposals.get(&SLOT) == Some(&proposal)
            && (proposal != asked.command && self.is_asked(asked))
            && lower.all(|ballot| !self.can_have_command(ballot, asked.command))
    }

    fn is_valid_range(&self, range: &BallotRange, open_ballots: &BTreeSet<Ballot>) -> bool {
        let has_voted =
            |voter| self.votes_of(voter).iter().any(|vote| range.ballots.contains(&vote.ballot));
        let end = *range.ballots.end();
        let ballots = self.ballots_below(end).chain([end]);
        let mut ballots = ballots.filter(|ballot| range.ballots.contains(ballot));
        let is_known = |ballot| match self.command_of(ballot) {
            Some(command) => range.commands.contains(&command),
            None => self.can_never_be_active(ballot) != open_ballots.contains(&ballot),
        };
        range.voters.count() > 0 && range.voters.iter().all(has_voted) && ballots.all(is_known)
    }

    fn can_have_command(&self, ballot: Ballot, command: CommandId) -> bool {
        match self.command_of(ballot) {
            Some(known) => known == command,
            None => !self.can_never_be_active(ballot),
        }
    }

    /// Returns `true` if the owner of `ballot` can't become active in that ballot. To find out,
    /// starts the election, resends, and delivers all of the ballot's messages except rejections.
    fn can_never_be_active(&self, ballot: Ballot) -> bool {
        let mut world = self.start.world.clone();
        _ = world.apply(&Action::StartElectionWith(ballot));
        _ = world.apply(&Action::Resend(ballot.leader.into()));
        loop {
            let leader = &world.leader(ballot.leader).unwrap().state;
            if leader.active && leader.ballot_num == ballot {
                return false;
            }
            let next = world
                .deliverable_messages()
                .find(|envelope| {
                    envelope.message.request_ballot() == Some(ballot)
                        && !envelope.message.is_rejection()
                })
                .cloned();
            let Some(next) = next else {
                return true;
            };
            world.apply(&Action::Deliver(next)).unwrap();
        }
    }

    fn gets_no_p2a(&self, acceptor: AcceptorId, pvalue: PValue) -> bool {
        let mut world = self.start.world.clone();
        let resend = Action::Resend(pvalue.ballot.leader.into());
        world.apply(&resend).unwrap();
        let is_in_flight = world.network().all_copies().any(|envelope| {
            envelope.to == acceptor.into() && envelope.message == Message::P2a { pvalue }
        });
        !is_in_flight && self.proposed_in(pvalue.ballot).is_some()
    }

    fn all_refuse(&self, refusers: AcceptorSet, asked: PValue) -> bool {
        let promised = self.start.history().acceptors_that_promised(asked.ballot);
        let has_skipped_ballot = |acceptor| {
            self.ballot_num(acceptor) > Some(asked.ballot) && !promised.contains(acceptor)
        };
        refusers.count() > 0 && refusers.iter().all(has_skipped_ballot) && self.is_asked(asked)
    }

    fn every_quorum_intersects(&self, acceptors: AcceptorSet) -> bool {
        phase1_quorums(&self.start)
            .iter()
            .all(|quorum| quorum.iter().any(|&member| acceptors.contains(member)))
    }

    fn leaves_no_quorum(&self, missed: usize) -> bool {
        self.start.world.acceptors().len() - missed < phase1_quorums(&self.start)[0].len()
    }

    fn ballots_below(&self, end: Ballot) -> impl Iterator<Item = Ballot> {
        let leaders = self.start.world.cluster().leaders().collect_vec();
        (0..=end.seqnum)
            .cartesian_product(leaders)
            .map(|(seqnum, leader)| Ballot { seqnum, leader })
            .filter(move |&ballot| ballot < end)
    }

    /// Returns the command of `ballot` in the run so far, or else in the question.
    fn command_of(&self, ballot: Ballot) -> Option<CommandId> {
        let asked = self
            .wanted
            .by_acceptor
            .values()
            .flatten()
            .find(|&&(asked_ballot, _)| asked_ballot == ballot)
            .map(|&(_, command)| command);
        self.proposed_in(ballot).or(asked)
    }

    fn proposed_in(&self, ballot: Ballot) -> Option<CommandId> {
        self.start
            .history()
            .proposals_in_slot(SLOT)
            .find(|pvalue| pvalue.ballot == ballot)
            .map(|pvalue| pvalue.command)
    }

    fn asked_of(&self, acceptor: AcceptorId) -> Option<PValue> {
        let (ballot, command) = (*self.wanted.by_acceptor.get(&acceptor)?)?;
        Some(PValue { slot: SLOT, ballot, command })
    }

    fn is_asked(&self, pvalue: PValue) -> bool {
        self.start
            .world
            .cluster()
            .acceptors()
            .any(|acceptor| self.asked_of(acceptor) == Some(pvalue))
    }

    fn is_asked_above(&self, ballot: Option<Ballot>, command: CommandId) -> bool {
        self.wanted.by_acceptor.values().flatten().any(|&(asked_ballot, asked_command)| {
            Some(asked_ballot) > ballot && asked_command == command
        })
    }

    fn has_yet_to_vote(&self, acceptor: AcceptorId, pvalue: PValue) -> bool {
        self.asked_of(acceptor) == Some(pvalue) && !self.accepted_by(acceptor).contains(&pvalue)
    }

    fn accepted_by(&self, acceptor: AcceptorId) -> impl Iterator<Item = PValue> {
        self.start
            .history()
            .votes_in_slot(SLOT)
            .filter_map(move |(&pvalue, voters)| voters.contains(acceptor).then_some(pvalue))
    }

    /// Returns the votes that `acceptor` has cast, and the one that it is asked for.
    fn votes_of(&self, acceptor: AcceptorId) -> Vec<PValue> {
        self.accepted_by(acceptor).chain(self.asked_of(acceptor)).collect()
    }

    fn ballot_num(&self, acceptor: AcceptorId) -> Option<Ballot> {
        self.start.world.acceptor(acceptor).unwrap().state.ballot_num
    }
}

fn phase1_quorums(state: &State) -> Vec<Vec<AcceptorId>> {
    let context = state.world.context();
    let quorum = context.quorum(Phase::One, Configuration::Initial);
    quorum.members().iter().combinations(quorum.size()).collect()
}

/// Returns the name of the variant of `reason`.
fn variant_name(reason: &Reason) -> String {
    let text = format!("{reason:?}");
    text.chars().take_while(char::is_ascii_alphanumeric).collect()
}

/// Returns the run that [`ReachabilityCheck`] builds before it starts to search.
fn built_run(start: &State, goal: &Goal) -> Option<Vec<Action>> {
    let Some(Verdict::Yes(actions)) = ReachabilityCheck::new(start, goal).advance(0) else {
        return None;
    };
    Some(actions)
}

fn final_state(start: &State, actions: &[Action]) -> State {
    let mut state = start.clone();
    for action in actions {
        state.apply(action).unwrap();
    }
    state
}

fn restart_count(actions: &[Action]) -> usize {
    actions.iter().map(Action::kind).filter(|&kind| kind == ActionKind::Restart).count()
}

#[test]
fn every_statement_of_a_reason_is_true_of_the_state() {
    let mut kinds = BTreeMap::new();
    for seed in crate::seeds(full_case_count(2_000)) {
        let case = random_case(seed, 3..=5);
        if let Some(reason) = Reason::find(&case.start, &case.goal()) {
            let description = &case.description;
            assert!(case.statements_hold(&reason), "{reason:?}\n{description}");
            *kinds.entry(variant_name(&reason)).or_insert(0) += 1;
        }
    }
    println!("{kinds:?}");
    crate::assert_default_seeds_cover(kinds.len() == 12, &kinds);
}

#[test]
fn states_that_random_runs_reach_have_no_reason_against_them() {
    for seed in crate::seeds(scaled_case_count(60)) {
        let rng = &mut Rng::new(seed);
        let mut states = vec![random_case(seed, 3..=5).start];
        let mut end = states[0].clone();
        for round in 0..20 {
            match round % 10 {
                2 => begin_outage(&mut end, rng),
                6 => end_outages(&mut end),
                _ => take_random_steps(&mut end, 4, rng),
            };
            let by_acceptor = end
                .world
                .cluster()
                .acceptors()
                .map(|id| (id, HighestPValues::of_acceptor(&end.world, id)))
                .collect();
            let goal = Goal::HighestPValues(HighestPValues { by_acceptor });
            states.push(end.clone());
            for start in &states {
                assert_eq!(Reason::find(start, &goal), None, "seed {seed}: {goal:?}");
            }
        }
    }
}

/// The number of searches with each outcome. `built` is the part of `yes` that also has a built
/// run, and `explained` is the part of `no` that also has a reason.
#[derive(Default, Debug)]
struct OutcomeCounts {
    yes: u64,
    built: u64,
    no: u64,
    explained: u64,
    inconclusive: u64,
}

/// Fails if a reason or a built run contradicts the search. Also fails if too few of the goals that
/// the search rules out have a reason.
fn compare_with_search(seeds: Range<u64>, acceptors: &RangeInclusive<usize>, max_steps: usize) {
    let (mut initial, mut later) = (OutcomeCounts::default(), OutcomeCounts::default());
    for seed in seeds {
        let case = random_case(seed, acceptors.clone());
        let (start, goal, description) = (&case.start, &case.goal(), &case.description);
        let (reason, built) = (Reason::find(start, goal), built_run(start, goal));
        let outcomes = if case.is_initial { &mut initial } else { &mut later };
        let mut search = BallotSearch::new(start, goal, max_steps).unwrap();
        match search.run_to_completion() {
            SearchOutcome::Found { actions } => {
                assert_eq!(reason, None, "{description}");
                checked_summaries(&case, &actions);
                outcomes.yes += 1;
                outcomes.built += u64::from(built.is_some());
                if let Some(built) = built.filter(|_| case.is_initial) {
                    assert!(case.cost(&built) <= case.cost(&actions), "{description}");
                }
            }
            SearchOutcome::Exhausted => {
                assert_eq!(built, None, "{description}");
                outcomes.no += 1;
                outcomes.explained += u64::from(reason.is_some());
            }
            SearchOutcome::LimitReached => outcomes.inconclusive += 1,
        }
    }
    println!("initial state: {initial:?}\nrandom runs: {later:?}");
    // Always allow one miss. With fewer than 20 cases, a threshold of 95% would allow none.
    let is_nearly_all = |part: u64, all: u64| all <= part + (all / 20).max(1);
    assert!(is_nearly_all(initial.built, initial.yes), "{initial:?}");
    for outcomes in [initial, later] {
        crate::assert_default_seeds_cover(
            outcomes.yes > 0 && outcomes.no > outcomes.inconclusive,
            &outcomes,
        );
        assert!(is_nearly_all(outcomes.explained, outcomes.no), "{outcomes:?}");
    }
}

#[test]
fn reasons_and_built_runs_agree_with_the_search() {
    compare_with_search(crate::seeds(scaled_case_count(80)), &(3..=3), 3_000);
}

#[test]
#[ignore = "minutes with --release"]
fn reasons_and_built_runs_agree_with_the_search_on_thousands_of_questions() {
    compare_with_search(crate::seeds(full_case_count(3_000)), &(3..=5), 100_000);
}

#[test]
fn large_clusters_and_high_rounds_need_no_search() {
    let start = state_after("cluster: (acceptors: 9, leaders: 3)", "");
    for question in [
        "A0 1.0 A, A1 2.1 B, A2 3.2 C, A3 4.0 D, A4 5.1 E, A5 6.2 A, A6 7.0 B, A7 8.1 C, A8 9.2 D",
        "A0 999998.0 A, A1 999998.0 A, A2 999998.0 A, A3 999998.0 A, A4 1000000.2 B",
    ] {
        let goal = parse_goal(&start, question);
        let end = final_state(&start, &built_run(&start, &goal).expect(question));
        assert!(goal.is_reached_in(&end) && end.monitor.violations().is_empty());
    }
    let chosen = "A0 3.0 A, A1 3.0 A, A2 3.0 A, A3 3.0 A, A4 3.0 A, A5 1000000.1 B";
    let reason = Reason::find(&start, &parse_goal(&start, chosen));
    assert!(matches!(reason, Some(Reason::Chosen { .. })));
}

#[test]
fn outage_that_keeps_a_p2a_from_its_acceptor_is_blamed_without_a_search() {
    let crash = |machine: &str| Outage::Crash(machine.parse().unwrap());
    for (faults, outage) in [
        ("crash A6", crash("A6")),
        ("crash R1; crash A6", crash("A6")),
        ("crash L1", crash("L1")),
        ("partition L1 | A6", Outage::Partition),
    ] {
        let start = state_after("cluster: (acceptors: 7)", faults);
        let goal = parse_goal(&start, "A0 1.0 A, A1 2.0 B, A2 3.0 C, A6 4.1 A");
        let mut check = ReachabilityCheck::new(&start, &goal);
        let verdict = (0..3).find_map(|_| check.advance(0));
        assert_eq!(verdict, Some(Verdict::NoDuringOutages(vec![outage])), "{faults}");
    }
}

#[test]
fn outage_does_not_rule_out_a_vote_that_is_cast_or_on_its_way() {
    let voted = "propose L0 1 A; elect L0; phase1 L0 A0 A1; phase2 L0 A0";
    let start = state_after("", &format!("{voted}; crash L0; crash A0"));
    let verdict = ReachabilityCheck::new(&start, &parse_goal(&start, "A0 0.0 A, A1 0.0 A"))
        .run_to_completion();
    assert!(matches!(verdict, Verdict::Yes(_)), "{verdict:?}");
}

#[test]
fn each_unused_ballot_makes_room_for_one_command() {
    let start = state_after("cluster: (acceptors: 5)", "");
    let two_unused = parse_goal(&start, "A0 0.0 A, A1 1.1 A, A2 2.0 B, A3 2.1 C");
    assert!(built_run(&start, &two_unused).is_some());
    let one_unused = parse_goal(&start, "A0 0.0 A, A1 1.0 A, A2 2.0 B, A3 2.1 C");
    let reason = Reason::find(&start, &one_unused);
    assert!(
        matches!(reason, Some(Reason::TooManyCommandsAboveRange { open_ballots, .. }) if open_ballots.len() == 1)
    );
}

#[test]
fn question_with_neither_reason_nor_built_run_gets_no_verdict_without_a_search() {
    let start = state_after("cluster: (acceptors: 5)", "");
    let goal = parse_goal(&start, "A0 0.0 A, A1 0.1 B, A2 1.1 C, A3 1.1 C, A4 2.0 A");
    assert_eq!(ReachabilityCheck::new(&start, &goal).advance(0), None);
}

#[test]
fn no_reason_is_given_once_a_disk_has_been_wiped() {
    let chosen = "propose L0 1 A; elect L0; phase1 L0 A0 A1; phase2 L0 A0 A1";
    for (fault, has_reason) in [("restart A1", true), ("wipe A1", false)] {
        let start = state_after("", &format!("{chosen}; {fault}"));
        let verdict =
            ReachabilityCheck::new(&start, &parse_goal(&start, "A2 0.1 B")).run_to_completion();
        assert_eq!(matches!(verdict, Verdict::No(Some(_))), has_reason);
        assert_eq!(matches!(verdict, Verdict::Yes(_)), !has_reason);
    }
}

#[test]
fn built_run_restarts_a_leader_rather_than_use_a_ballot_that_was_not_named() {
    let start = state_after("", "");
    for (question, restarts) in [("A0 0.0 A, A1 1.0 B", 1), ("A0 0.0 A, A1 0.1 B", 0)] {
        let run = built_run(&start, &parse_goal(&start, question)).unwrap();
        assert_eq!(summarize_ballots(&start.world, &run).len(), 2);
        assert_eq!(restart_count(&run), restarts);
    }
}

#[test]
fn search_restarts_a_leader_only_if_no_other_leader_can_propose_the_command() {
    for (leaders, restarts) in [(1, 1), (2, 0)] {
        let start = state_after(&format!("cluster: (leaders: {leaders})"), "");
        let goal = parse_goal(&start, "A0 0.0 A, A1 1.0 B");
        let mut search = BallotSearch::new(&start, &goal, usize::MAX).unwrap();
        let SearchOutcome::Found { actions } = search.run_to_completion() else {
            panic!("the search found no run");
        };
        assert_eq!(restart_count(&actions), restarts);
    }
}

/// Rebuilds the summary of `pvalue` from the states that `run` passes through, without its events.
fn rebuilt_summary(start: &State, run: &[Action], pvalue: PValue) -> BallotSummary {
    let (ballot, mut state) = (pvalue.ballot, start.clone());
    let leader_in = |state: &State| state.world.leader(ballot.leader).unwrap().state.clone();
    let has_proposed = |state: &State| state.history().proposals_in_slot(SLOT).contains(&pvalue);
    let mut origin = ProposalOrigin::default();
    let (mut voters, mut last_step) = (AcceptorSet::default(), 0);
    for (index, action) in run.iter().enumerate() {
        let before = state.clone();
        state.apply(action).unwrap();
        let (old, new) = (leader_in(&before), leader_in(&state));
        let (old_proposal, new_proposal) = (old.proposals.get(&SLOT), new.proposals.get(&SLOT));
        let proposal_count = |state: &State| {
            state
                .history()
                .proposals_in_slot(SLOT)
                .filter(|pvalue| pvalue.ballot.leader == ballot.leader)
                .count()
        };
        if !has_proposed(&state) && proposal_count(&state) > proposal_count(&before) {
            origin.forgotten_command = None;
        } else if !has_proposed(&state) && old_proposal.is_some() && new_proposal.is_none() {
            origin.forgotten_command = old_proposal.copied();
        }
        let new_voters = state.history().voters(&pvalue);
        for voter in new_voters.iter() {
            if !before.history().voters(&pvalue).contains(voter) {
                voters.insert(voter);
                last_step = index;
            }
        }
        let Action::Deliver(envelope) = action else {
            continue;
        };
        let highest = |pvalues: &SharedSet<PValue>| {
            pvalues.iter().filter(|pvalue| pvalue.slot == SLOT).map(|pvalue| pvalue.ballot).max()
        };
        if let (Message::P1b { request, accepted, .. }, ProcessId::Acceptor(from)) =
            (&envelope.message, envelope.from)
            && let Some(scout) = old.scouts.get(&ballot).filter(|_| *request == ballot)
        {
            origin.heard_from = start
                .world
                .cluster()
                .acceptors()
                .filter(|&id| id == from || !scout.waitfor.contains(id))
                .collect();
            origin.highest_reported_ballot = highest(&scout.pvalues).max(highest(accepted));
        } else if let Message::Adopted { ballot: adopted, pvalues, .. } = &envelope.message
            && *adopted == ballot
        {
            origin.highest_reported_ballot = highest(pvalues);
        }
    }
    BallotSummary { pvalue, origin: (!has_proposed(start)).then_some(origin), voters, last_step }
}

/// Returns the summaries of `run`, and fails unless they can be rebuilt from its states.
fn checked_summaries(case: &Case, run: &[Action]) -> Vec<BallotSummary> {
    let end = final_state(&case.start, run);
    let voted = end.history().votes_in_slot(SLOT);
    let rebuilt = voted
        .map(|(&pvalue, _)| rebuilt_summary(&case.start, run, pvalue))
        .filter(|summary| summary.voters.count() > 0)
        .collect_vec();
    let summaries = summarize_ballots(&case.start.world, run);
    assert_eq!(summaries, rebuilt, "{}", case.description);
    summaries
}

#[test]
fn summary_of_each_ballot_can_be_rebuilt_from_the_run() {
    let mut origins = Vec::new();
    for seed in crate::seeds(scaled_case_count(200)) {
        let case = random_case(seed, 3..=5);
        if let Some(run) = built_run(&case.start, &case.goal()) {
            origins.extend(checked_summaries(&case, &run).iter().map(|summary| summary.origin));
        }
    }
    crate::assert_default_seeds_cover(
        origins.iter().flatten().any(|origin| origin.forgotten_command.is_some()),
        "a forgotten command",
    );
    assert!(origins.iter().flatten().any(|origin| origin.highest_reported_ballot.is_some()));
}

/// Returns what L0 must propose if it restarts and is elected by `quorum`.
fn proposal_after_election(state: &State, quorum: &[AcceptorId]) -> Option<CommandId> {
    let mut world = state.world.clone();
    let machine = if world.cluster().is_colocated { "S0" } else { "L0" };
    let quorum = quorum.iter().join(" ");
    let lines =
        format!("option local instant; restart {machine}; elect L0 99.0; phase1 L0 {quorum}");
    for line in lines.split(';') {
        for action in parse_actions(line, &world).unwrap() {
            world.apply(&action).unwrap();
        }
    }
    let leader = &world.leaders()[0].state;
    assert!(leader.active);
    leader.proposals.get(&SLOT).copied()
}

/// Returns the acceptors that `text` mentions.
fn acceptors_in(text: &str) -> Vec<AcceptorId> {
    text.split([' ', ',', '.']).filter_map(|word| word.parse().ok()).collect()
}

/// Reads from `sentence` what a leader must propose if it hears from `quorum`.
fn claimed_proposal<'a>(sentence: &'a str, quorum: &[AcceptorId]) -> Option<&'a str> {
    let (_, cases) = sentence.split_once("must propose ")?;
    let applies = |case: &&str| {
        !case.contains(" if ")
            || acceptors_in(case).iter().any(|acceptor| quorum.contains(acceptor))
    };
    let case = cases.split("otherwise ").find(applies).unwrap();
    case.split([' ', ',', '.']).next().filter(|word| *word != "may")
}

impl Case {
    /// Checks the `sentence` about what is chosen against the state `end`. Returns which case
    /// applied.
    fn check_what_is_chosen(&self, sentence: &str, end: &State) -> &'static str {
        let size = end.world.context().quorum(Phase::Two, Configuration::Initial).size();
        let chosen = end
            .history()
            .votes_in_slot(SLOT)
            .filter(|(_, voters)| voters.count() >= size)
            .map(|(vote, _)| vote.command.to_string())
            .unique()
            .collect_vec();
        let counts = self.wanted.by_acceptor.values().flatten().counts();
        let is_shared = counts.values().any(|&count| count >= size);
        let without_vote = self.wanted.by_acceptor.values().filter(|vote| vote.is_none()).count();
        let has_too_few_voters = end.world.acceptors().len() - without_vote < size
            && !self.start.monitor.has_deviated_from_correct_paxos();
        let (kind, expected) = match &chosen[..] {
            [] if has_too_few_voters => ("too few voters", "Nothing is chosen".to_owned()),
            [] if sentence.contains("were chosen") => ("ruled out", "Nothing is chosen".to_owned()),
            [] => ("nothing", "This run chooses nothing, but".to_owned()),
            [only] if is_shared => ("shared", format!("{only} is chosen, because")),
            [only] => ("overwritten", format!("This run chooses {only}, but")),
            _ => ("several", "breaks agreement".to_owned()),
        };
        assert!(sentence.contains(&expected), "{sentence}\n{}", self.description);
        assert!(chosen.iter().all(|command| sentence.contains(command)));
        kind
    }

    /// Checks the `sentence` about what the next leader must propose, by electing a leader with
    /// each quorum that the sentence covers. Returns which case applied.
    fn check_next_proposal(&self, sentence: Option<&String>, end: &State) -> &'static str {
        let named = self.wanted.by_acceptor.keys().copied().collect_vec();
        let mut quorums = phase1_quorums(end);
        quorums.retain(|quorum| quorum.iter().all(|acceptor| named.contains(acceptor)));
        let Some(sentence) = sentence else {
            assert!(quorums.is_empty() || !self.is_initial, "{}", self.description);
            return "no claim";
        };
        assert!(!quorums.is_empty(), "{sentence}");
        let is_about_all = !sentence.contains("hears only from");
        if is_about_all {
            quorums = phase1_quorums(end);
        }
        for quorum in quorums {
            let actual = proposal_after_election(end, &quorum).map(|command| command.to_string());
            assert_eq!(
                claimed_proposal(sentence, &quorum),
                actual.as_deref(),
                "{sentence}\n{}",
                self.description
            );
        }
        if is_about_all {
            return "all acceptors";
        }
        assert!(acceptors_in(sentence).starts_with(&named));
        "some acceptors"
    }
}

#[test]
fn conclusions_of_a_yes_are_true_of_the_state_that_its_run_ends_in() {
    let mut kinds = Vec::new();
    for seed in crate::seeds(full_case_count(700)) {
        let case = random_case(seed, 3..=5);
        let (start, goal) = (&case.start, &case.goal());
        let Some(run) = built_run(start, goal).filter(|run| !run.is_empty()) else {
            continue;
        };
        let end = final_state(start, &run);
        let writer = VerdictWriter { goal, goal_clause: "", start, question: None };
        let sentences = writer.write(&Verdict::Yes(run)).conclusions;
        kinds.push([
            case.check_what_is_chosen(&sentences[0], &end),
            case.check_next_proposal(sentences.get(1), &end),
        ]);
    }
    assert!(kinds.len() > 300, "{}", kinds.len());
    let counts = kinds.iter().flatten().counts();
    crate::assert_default_seeds_cover(counts.len() == 9, counts);
}

/// The highest vote of each acceptor, as `(round, command)`.
type HighestVotes = Vec<Option<(u32, u16)>>;

/// Searches every run of single-decree Paxos with four ballots and three commands. Returns the
/// highest votes at the end of each run, and whether that run has chosen a command.
fn outcomes_of_all_runs(acceptors: usize, quorums: [usize; 2]) -> BTreeSet<(HighestVotes, bool)> {
    let mut outcomes = BTreeSet::from([(vec![None; acceptors], false)]);
    for round in 0..4 {
        for (votes, is_chosen) in outcomes.clone() {
            let commands = votes.iter().combinations(quorums[0]).flat_map(|reported| {
                let highest = reported.into_iter().flatten().max();
                highest.map_or(0..3, |&(_, command)| command..command + 1)
            });
            for (command, voters) in commands.unique().cartesian_product((0..acceptors).powerset())
            {
                let mut votes = votes.clone();
                for &voter in &voters {
                    votes[voter] = Some((round, command));
                }
                outcomes.insert((votes, is_chosen || voters.len() >= quorums[1]));
            }
        }
    }
    outcomes
}

#[test]
fn nothing_is_said_to_be_chosen_only_if_no_run_with_those_votes_chooses() {
    let mut claims_with_a_quorum_of_voters = 0;
    // The last two pairs of quorums don't intersect.
    for (acceptors, quorums) in [(3, [2, 2]), (3, [1, 3]), (4, [2, 3]), (3, [1, 2]), (4, [2, 2])] {
        let [phase1, phase2] = quorums;
        let fields = format!(
            "cluster: (acceptors: {acceptors}, leaders: 1), \
             options: (phase1_quorum: {phase1}, phase2_quorum: {phase2})"
        );
        let start = &state_after(&fields, "");
        let outcomes = Vec::from_iter(outcomes_of_all_runs(acceptors, quorums));
        for seed in crate::seeds(scaled_case_count(200)) {
            let rng = &mut Rng::new(seed);
            let (votes, _) = rng.pick(&outcomes).unwrap();
            let listed =
                (0..acceptors).filter(|&id| id == 0 || rng.next_below(5) > 0).collect_vec();
            let mut parts = listed.iter().map(|&id| match votes[id] {
                Some((round, command)) => format!("A{id} {round}.0 v{command}"),
                None => format!("A{id} none"),
            });
            let question = parts.join(", ");
            let goal = &parse_goal(start, &question);
            let Some(run) = built_run(start, goal).filter(|run| !run.is_empty()) else {
                continue;
            };
            let writer = VerdictWriter { goal, goal_clause: "", start, question: None };
            if !writer.write(&Verdict::Yes(run)).conclusions[0].starts_with("Nothing is chosen") {
                continue;
            }
            let counterexample = outcomes.iter().find(|(other, is_chosen)| {
                *is_chosen && listed.iter().all(|&id| other[id] == votes[id])
            });
            assert_eq!(counterexample, None, "{fields}: {question}");
            claims_with_a_quorum_of_voters += usize::from(votes.iter().flatten().count() >= phase2);
        }
    }
    crate::assert_default_seeds_cover(
        claims_with_a_quorum_of_voters > 20,
        claims_with_a_quorum_of_voters,
    );
}
