//! Tests that [`BallotSearch`] never rules out a reachable goal, and that the runs it finds replay.
//!
//! The search tries only *sorted* runs, which play one ballot at a time, in increasing order. The
//! steps of one ballot are a *turn*. A *question* such as `A0 0.0 A, A1 none` asks whether each
//! acceptor can have that ballot and command as its highest vote in the first slot.

// The iteration order of the visited sets is never observed.
#![allow(clippy::disallowed_types)]

use std::collections::{BTreeMap, BTreeSet, HashSet, VecDeque};

use paxoscope::engine::checker::{
    BallotSearch, Goal, ReachQuestion, ReachabilityCheck, SearchOutcome, SortedRun, Verdict,
    is_plain_paxos,
};
use paxoscope::engine::protocol::{Ballot, Bug, CommandId, MessageKind, Op, Slot};
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::sim::{
    Action, ActionKind, CommandArgument, DirectProposal, HighestPValues, Machine, Pattern,
    Predicate, State, World,
};
use paxoscope::engine::syntax::{Scenario, format_action, parse_actions, parse_reach, parse_ron};

use crate::{full_case_count, reduced_in_debug_build, scaled_case_count};

/// A search that hits this limit is inconclusive and tests nothing, so a debug build gives up
/// early.
const MAX_STEPS: usize = if cfg!(debug_assertions) { 3_000 } else { 100_000 };

/// Returns the state after `actions`, in a scenario with the RON `fields`.
pub(super) fn state_after(fields: &str, actions: &str) -> State {
    let scenario = Scenario::parse("test", &format!("(format: 1, {fields})")).unwrap();
    let mut state = State::new(&scenario.setup().unwrap()).unwrap();
    for line in actions.split_terminator(';') {
        for action in parse_actions(line, &state.world).unwrap() {
            state.apply(&action).unwrap();
        }
    }
    state
}

pub(super) fn parse_goal(start: &State, question: &str) -> Goal {
    let votes = parse_reach(question, start).unwrap();
    Goal::HighestPValues(ReachQuestion::new(&votes, &start.world).wanted)
}

/// Searches for `goal`. If a run is found, asserts that it reaches the goal and needs every step.
fn search_and_replay(start: &State, goal: &Goal, max_steps: usize) -> SearchOutcome {
    let mut search = BallotSearch::new(start, goal, max_steps).unwrap();
    let outcome = search.run_to_completion();
    if let SearchOutcome::Found { actions } = &outcome {
        let works_without = |skipped| {
            let mut state = start.clone();
            let mut others = actions.iter().enumerate().filter(|&(index, _)| index != skipped);
            others.all(|(_, action)| state.apply(action).is_ok()) && goal.is_reached_in(&state)
        };
        assert!(works_without(actions.len()), "{actions:?}");
        assert_eq!((0..actions.len()).find(|&index| works_without(index)), None);
    }
    outcome
}

#[track_caller]
fn assert_reachable(start: &State, question: &str, is_reachable: bool) {
    match search_and_replay(start, &parse_goal(start, question), usize::MAX) {
        SearchOutcome::Found { .. } => assert!(is_reachable, "{question}"),
        SearchOutcome::Exhausted => assert!(!is_reachable, "{question}"),
        SearchOutcome::LimitReached => panic!("{question} is inconclusive"),
    }
}

#[test]
fn exam_questions_get_the_textbook_verdicts() {
    let three = state_after("cluster: (leaders: 3)", "");
    assert_reachable(&three, "A0 0.0 A, A1 0.1 B, A2 0.2 C", false);
    assert_reachable(&three, "A0 0.0 A, A1 0.1 B, A2 0.2 B", true);
    assert_reachable(&three, "A0 0.0 A, A1 0.0 A, A2 5.1 B", false);
    assert_reachable(&three, "A0 0.0 A, A1 0.0 B", false);
    assert_reachable(&three, "A0 0.1 Y, A1 0.0 X, A2 none", true);
    let five = state_after("cluster: (acceptors: 5, leaders: 3)", "");
    let minorities = "A0 0.0 A, A1 0.1 B, A2 0.2 C, A3 none, A4 none";
    assert_reachable(&five, minorities, true);
}

#[test]
fn leader_may_restart_and_propose_another_command() {
    let start = state_after("cluster: (leaders: 1)", "");
    assert_reachable(&start, "A0 0.0 A, A1 1.0 B", true);
}

#[test]
fn ballot_that_the_question_does_not_name_may_be_needed() {
    // L0 can't reach A2, so its quorum includes A0, which reports a vote for A. L0 can propose B
    // only if L1 first gets A1 to vote for B in a higher ballot.
    let start = state_after(
        "",
        "propose L0 1 put k a; elect L0; phase1 L0 A0 A1; phase2 L0 A0; partition L0 | A2",
    );
    assert_reachable(&start, "A0 1.0 B, A1 1.0 B, A2 none", true);
}

#[test]
fn new_ballot_may_be_needed_just_above_one_of_which_only_a_vote_remains() {
    // A0 has reported its vote for A in 2.1. L1 can still propose B if L0 is first elected by A2 and
    // A3, in a ballot between 2.1 and 5.1, and one of them reports a vote for B.
    let start = state_after(
        "cluster: (acceptors: 4), options: (phase1_quorum: 2, phase2_quorum: 3)",
        "propose L1 1 A; elect L1 2.1; phase1 L1 A0 A1; phase2 L1 A0; \
         drop L1>A1; drop L1>A2 p1a; drop L1>A2; drop L1>A3 p1a; drop L1>A3; restart L1; \
         elect L1 5.1; phase1 L1 A0; deliver L1>A1 p1a",
    );
    let question = "A0 5.1 B";
    assert_reachable(&start, question, true);
    let verdict = ReachabilityCheck::new(&start, &parse_goal(&start, question)).run_to_completion();
    assert!(matches!(verdict, Verdict::Yes(_)), "{verdict:?}");
}

#[test]
fn lost_messages_may_be_sent_again() {
    let elected = "propose L0 1 put k a; elect L0; drop L0>A2; phase1 L0 A0 A1; drop L0>A2";
    assert_reachable(&state_after("", elected), "A2 0.0 A", true);
}

#[test]
fn old_ballot_can_still_choose_after_every_process_has_left_it() {
    let start = state_after(
        "cluster: (leaders: 1)",
        "propose L0 1 put k a; elect L0; phase1 L0 A0 A1; deliver L0>A0; restart L0; elect L0; \
         deliver L0>A0 p1a(1.0); deliver L0>A1 p1a(1.0); crash L0",
    );
    let goal = Goal::Predicate(parse_ron("goal", "Chosen(1, A)").unwrap());
    let outcome = search_and_replay(&start, &goal, MAX_STEPS);
    assert!(matches!(outcome, SearchOutcome::Found { actions } if actions.len() == 2));
}

#[test]
fn ballot_too_high_to_pick_makes_the_search_inconclusive() {
    let start = state_after("", "elect L1 1000000.1; deliver all");
    let goal = Goal::Predicate(parse_ron("goal", "Active(L0)").unwrap());
    assert_eq!(search_and_replay(&start, &goal, MAX_STEPS), SearchOutcome::LimitReached);
}

#[test]
fn goal_may_name_a_command_that_does_not_exist_yet() {
    let start = state_after("", "");
    let chosen = Goal::Predicate(parse_ron("goal", "Chosen(1, B)").unwrap());
    for goal in [chosen, parse_goal(&start, "A0 0.0 Z")] {
        let outcome = search_and_replay(&start, &goal, MAX_STEPS);
        assert!(matches!(outcome, SearchOutcome::Found { .. }), "{goal:?}");
    }
}

#[test]
fn disagreement_is_not_ruled_out_after_a_bug_a_wipe_or_garbage_collection() {
    let outcome = |fields, actions| {
        let start = state_after(&format!("cluster: (acceptors: 1), {fields}"), actions);
        search_and_replay(&start, &Goal::AgreementViolated, MAX_STEPS)
    };
    let decide = "put k a; elect L0; deliver all";
    assert_eq!(outcome("", decide), SearchOutcome::Exhausted);
    let collected = format!("{decide}; option garbage_collection false");
    for (fields, actions) in [
        ("options: (bugs: [no_dedup])", ""),
        ("options: (garbage_collection: true)", ""),
        ("options: (garbage_collection: true)", &collected),
        ("", "elect L0; deliver all; wipe A0"),
    ] {
        assert_ne!(outcome(fields, actions), SearchOutcome::Exhausted);
    }
}

#[test]
fn goal_is_not_ruled_out_if_a_bug_affected_only_the_initial_state() {
    let start = state_after(
        "options: (start: run, bugs: [no_tiebreak])",
        "option bugs -no_tiebreak; drop L0>A2; drop L1>A2; restart L0; phase1 L1 A0 A1",
    );
    let outcome = search_and_replay(&start, &parse_goal(&start, "A2 0.0 A"), MAX_STEPS / 10);
    assert_ne!(outcome, SearchOutcome::Exhausted);
}

#[test]
fn agreement_is_checked_in_old_slots_and_in_an_unused_one() {
    let decide = "put k a; put k b; elect L0; deliver all";
    let is_found = |start: &State| {
        let outcome = search_and_replay(start, &Goal::AgreementViolated, 100_000);
        matches!(outcome, SearchOutcome::Found { .. })
    };
    // The quorums don't intersect, but every acceptor has voted in slots 1 and 2.
    let quorums = "options: (phase1_quorum: 1, phase2_quorum: 2)";
    assert!(is_found(&state_after(quorums, decide)));
    assert!(is_found(&state_after("", &format!("{decide}; wipe A0; wipe A1"))));
}

/// A random state to search from, and the text that reproduces it.
struct Case {
    start: State,
    description: String,
}

/// Plays a short run with random options and faults. Every fourth seed adds a bug.
fn random_case(seed: u64, acceptors: usize, rng: &mut Rng) -> Case {
    let bugs = rng.pick(Bug::ALL).filter(|_| seed % 4 == 3);
    let bug = bugs.filter(|&&bug| bug != Bug::HalfQuorum || acceptors == 2);
    let mut options = format!("bugs: [{}]", bug.map_or("", |bug| bug.name()));
    // With four acceptors, two phase 1 quorums can be disjoint, and still intersect every phase 2
    // quorum.
    let quorums: &[_] = match acceptors {
        4 if seed.is_multiple_of(16) => &[("phase1_quorum: 2, phase2_quorum: 3", 1)],
        _ => &[("phase1_quorum: 1", 10), ("phase2_quorum: 1", 10)],
    };
    let variants = [
        ("on_preempted: rescout", 4),
        ("p2a: at_least", 4),
        ("lower_p2b: exit", 4),
        ("start: run", 4),
        ("local: stepped", 4),
        ("state_reduction: true", 4),
    ];
    for (variant, one_in) in [&variants, quorums, &[("garbage_collection: true", 20)]].concat() {
        if rng.next_below(one_in) == 0 {
            options += &format!(", {variant}");
        }
    }
    let cluster = match rng.next_below(4) {
        0 => format!("servers: {acceptors}"),
        leaders => format!("acceptors: {acceptors}, leaders: {leaders}, replicas: 1"),
    };
    let fields = format!("cluster: ({cluster}), options: ({options})");
    let mut start = state_after(&fields, "");
    let mut lines = take_random_steps(&mut start, rng.next_below(40), rng);
    if rng.next_below(2) == 0 {
        lines.extend(begin_outage(&mut start, rng));
    }
    if rng.next_below(4) == 0 {
        lines.extend(end_outages(&mut start));
    }
    let description = format!("seed {seed}: {fields}, after {}", lines.join("; "));
    Case { start, description }
}

/// Crashes a machine or cuts some links, and goes on for a while, so that some messages are lost
/// and others wait in the network. Returns the actions.
pub(super) fn begin_outage(state: &mut State, rng: &mut Rng) -> Vec<String> {
    let machines: Vec<_> = Machine::all(state.world.cluster()).collect();
    let fault = match rng.next_below(6) {
        0..=2 => format!("crash {}", rng.pick(&machines).unwrap()),
        _ if state.world.cluster().is_colocated => "partition S0".to_owned(),
        3 => "partition L0 | A0".to_owned(),
        4 => "partition A0 > L0".to_owned(),
        _ => "partition L0 > A1".to_owned(),
    };
    for action in parse_actions(&fault, &state.world).unwrap() {
        state.apply(&action).unwrap();
    }
    let mut lines = vec![fault];
    lines.extend(take_random_steps(state, rng.next_below(15), rng));
    lines
}

/// Restarts every machine that is down, and heals the network. Returns the actions.
pub(super) fn end_outages(state: &mut State) -> Vec<String> {
    let mut repairs: Vec<_> = state.world.crashed_machines().map(Action::Restart).collect();
    repairs.extend(state.world.partition().map(|_| Action::Heal));
    let mut lines = Vec::new();
    for repair in repairs {
        lines.push(format_action(&repair, &state.world));
        state.apply(&repair).unwrap();
    }
    lines
}

/// Returns actions of `kind` that the search must account for when it rules a goal out. The search
/// assumes that crashed machines stay down, so their restarts are left out.
fn candidate_actions(world: &World, kind: ActionKind) -> Vec<Action> {
    let mut actions = world.enabled_actions_of_kind(kind);
    actions.retain(
        |action| !matches!(action, Action::Restart(machine) if !world.is_machine_up(*machine)),
    );
    for leader in world.cluster().leaders() {
        if kind == ActionKind::Elect {
            let promised =
                world.acceptors().iter().filter_map(|acceptor| acceptor.state.ballot_num);
            let seqnum = promised.max().map_or(0, |highest| highest.seqnum + 1);
            actions.push(Action::StartElectionWith(Ballot { seqnum, leader }));
        }
        if kind == ActionKind::Resend {
            actions.extend(
                world.cluster().acceptors().map(|acceptor| Action::ResendP1a(leader, acceptor)),
            );
        }
        if kind == ActionKind::Propose {
            let known = world.context().command_ids().take(2).map(CommandId::name);
            let commands = known.map(CommandArgument::Named);
            for command in commands.chain([CommandArgument::New(Op::Noop)]) {
                let slot = Slot(1);
                actions.push(Action::Propose(DirectProposal { leader, slot, command }));
            }
        }
    }
    if kind == ActionKind::Submit {
        actions.extend(world.cluster().clients().map(|client| Action::Submit(client, Op::Noop)));
    }
    actions
}

/// Takes `steps` random actions, and returns those that were enabled.
///
/// A uniform choice would seldom get a vote through, so most steps deliver a message of the highest
/// ballot. A `p2a` is often followed by an election, so that only a minority votes for it.
pub(super) fn take_random_steps(state: &mut State, steps: usize, rng: &mut Rng) -> Vec<String> {
    use ActionKind::{Deliver, Drop, Duplicate, Elect, Propose, Resend, Restart, Submit};
    const ANY: &[ActionKind] =
        &[Deliver, Deliver, Drop, Drop, Duplicate, Propose, Submit, Resend, Restart];
    let mut lines = Vec::new();
    let any_action_one_in = 3 + rng.next_below(6);
    let mut follows_p2a = false;
    for _ in 0..steps {
        let ballot_of = |action: &Action| action.envelope()?.message.request_ballot();
        let mut actions = candidate_actions(&state.world, Deliver);
        let leaders = state.world.leaders().iter().filter(|leader| leader.state.has_scouted);
        let highest = leaders.map(|leader| leader.state.ballot_num).max();
        actions.retain(|action| highest.is_some() && ballot_of(action) == highest);
        let kinds = if follows_p2a && rng.next_below(2) == 0 {
            &[Elect]
        } else if rng.next_below(any_action_one_in) == 0 {
            ANY
        } else if actions.is_empty() {
            &[Elect, Propose, Propose]
        } else {
            &[][..]
        };
        if let Some(&kind) = rng.pick(kinds) {
            actions = candidate_actions(&state.world, kind);
        }
        let Some(action) = rng.pick(&actions) else {
            continue;
        };
        let message = action.envelope().map(|envelope| envelope.message.kind());
        follows_p2a = message == Some(MessageKind::P2a);
        let line = format_action(action, &state.world);
        if state.apply(action).is_ok() {
            lines.push(line);
        }
    }
    lines
}

/// Returns goals that `end` satisfies. The first goal lists the highest vote of every acceptor.
fn goals_reached_in(end: &State, start: &State) -> Vec<Goal> {
    let world = &end.world;
    let by_acceptor = world
        .cluster()
        .acceptors()
        .map(|id| (id, HighestPValues::of_acceptor(world, id)))
        .collect();
    let mut goals = vec![Goal::HighestPValues(HighestPValues { by_acceptor })];
    let mut predicates = Vec::new();
    for leader in world.cluster().leaders() {
        predicates.push(Predicate::Active(Pattern::Exact(leader)));
    }
    let commands = start.world.context().command_ids();
    for command in commands.map(|id| Pattern::Exact(id.name())) {
        let chosen = |slot| Predicate::Chosen(Pattern::Exact(Slot(slot)), command.clone());
        predicates.extend([1, 2].map(chosen));
    }
    goals.extend(predicates.into_iter().map(Goal::Predicate));
    goals.push(Goal::AgreementViolated);
    goals.retain(|goal| goal.is_reached_in(end));
    goals
}

/// Returns a variation of `goal` in which one acceptor is changed. That acceptor is either left
/// out, or gets another acceptor's ballot and a random command.
fn variation(goal: &Goal, rng: &mut Rng) -> Goal {
    let Goal::HighestPValues(mut wanted) = goal.clone() else {
        return goal.clone();
    };
    let entries = Vec::from_iter(wanted.by_acceptor.clone());
    let (&(acceptor, _), &(_, other)) = (rng.pick(&entries).unwrap(), rng.pick(&entries).unwrap());
    let command = CommandId::with_default_name(rng.next_below(3) as u16);
    match other {
        Some((ballot, _)) => wanted.by_acceptor.insert(acceptor, Some((ballot, command))),
        None => wanted.by_acceptor.remove(&acceptor),
    };
    Goal::HighestPValues(wanted)
}

/// The number of searches with each outcome.
#[derive(Default, Debug)]
struct OutcomeCounts {
    found: u64,
    exhausted: u64,
    inconclusive: u64,
}

impl OutcomeCounts {
    /// Searches for `goal` and counts the outcome. Panics if a reachable goal is ruled out.
    fn check(&mut self, case: &Case, goal: &Goal, is_reachable: bool) {
        if goal.is_reached_in(&case.start) {
            return;
        }
        // With a bug, for example, the search can't be exhaustive. All that matters then is that it
        // doesn't rule the goal out, and a short search is enough to check that.
        let can_be_exhaustive = is_plain_paxos(&case.start);
        let max_steps = if can_be_exhaustive { MAX_STEPS } else { MAX_STEPS / 10 };
        match search_and_replay(&case.start, goal, max_steps) {
            SearchOutcome::Found { .. } => self.found += 1,
            SearchOutcome::LimitReached => self.inconclusive += 1,
            SearchOutcome::Exhausted => {
                assert!(!is_reachable, "{goal:?}\n{}", case.description);
                self.exhausted += 1;
            }
        }
    }
}

#[test]
fn states_that_random_runs_reach_are_never_ruled_out() {
    let mut counts = OutcomeCounts::default();
    for seed in crate::seeds(scaled_case_count(24)) {
        let rng = &mut Rng::new(seed);
        let mut case = random_case(seed, 3 + usize::from(seed % 8 == 0), rng);
        let mut end = case.start.clone();
        let mut asked = Vec::new();
        for _ in 0..4 {
            let lines = take_random_steps(&mut end, 20, rng);
            case.description += &format!("\nthen {}", lines.join("; "));
            for goal in goals_reached_in(&end, &case.start) {
                if !asked.contains(&goal) {
                    counts.check(&case, &goal, true);
                    asked.push(goal);
                }
            }
        }
    }
    println!("{counts:?}");
    crate::assert_default_seeds_cover(counts.found > 2 * counts.inconclusive, counts);
}

/// An outage is a crash or a partition. `Verdict::No` must hold even if the outage ends, whereas
/// `Verdict::NoDuringOutages` only has to hold while it lasts.
#[test]
fn states_that_are_reached_after_an_outage_ends_are_not_ruled_out_for_good() {
    let (mut blamed, mut reached_during_outage) = (0, 0);
    for seed in crate::seeds(full_case_count(24)) {
        let rng = &mut Rng::new(seed);
        let mut start = state_after("cluster: (replicas: 1)", "");
        let mut lines = take_random_steps(&mut start, rng.next_below(20), rng);
        lines.extend(begin_outage(&mut start, rng));
        let mut end = start.clone();
        let steps = take_random_steps(&mut end, 8, rng);
        // The checker assumes that proposals come from replicas, which `propose` bypasses.
        let bypasses_outage =
            !start.world.replicas()[0].up && steps.iter().any(|line| line.starts_with("propose"));
        // A goal that is reached during the outage must not get `NoDuringOutages`.
        let outages_in = |state: &State| {
            let world = &state.world;
            let down = world.cluster().processes().filter(|process| !world.is_up(*process));
            (down.collect::<Vec<_>>(), world.partition().cloned())
        };
        if outages_in(&end) == outages_in(&start) && !bypasses_outage {
            for goal in goals_reached_in(&end, &start) {
                let verdict = ReachabilityCheck::new(&start, &goal).run_to_completion();
                let is_blamed = matches!(verdict, Verdict::NoDuringOutages(_));
                assert!(!is_blamed, "seed {seed}: {goal:?} after {lines:?}");
                reached_during_outage += 1;
            }
        }
        end_outages(&mut end);
        take_random_steps(&mut end, 25, rng);
        for goal in goals_reached_in(&end, &start) {
            let verdict = ReachabilityCheck::new(&start, &goal).run_to_completion();
            let is_ruled_out = matches!(verdict, Verdict::No(_));
            assert!(!is_ruled_out, "seed {seed}: {goal:?} after {lines:?}");
            blamed += u32::from(matches!(verdict, Verdict::NoDuringOutages(_)));
        }
    }
    crate::assert_default_seeds_cover(blamed > 2, blamed);
    crate::assert_default_seeds_cover(reached_during_outage > 2, reached_during_outage);
}

/// Returns about `max_states` states from a plain breadth-first search. Each of its runs has any
/// number of deliveries, and at most one action of each of the `kinds`.
fn unreduced_search(start: &State, kinds: &[ActionKind], max_states: usize) -> Vec<State> {
    let mut queue = VecDeque::from([(start.clone(), kinds.to_vec())]);
    let mut visited = HashSet::new();
    let mut states = Vec::new();
    while let Some((state, kinds)) = queue.pop_front().filter(|_| visited.len() < max_states) {
        for &kind in kinds.iter().chain(&[ActionKind::Deliver]) {
            let left: Vec<_> = kinds.iter().copied().filter(|&other| other != kind).collect();
            for action in candidate_actions(&state.world, kind) {
                if let Ok(step) = state.step(action)
                    && visited.insert((step.after.world.clone(), left.clone()))
                {
                    states.push(step.after.clone());
                    queue.push_back((step.after, left.clone()));
                }
            }
        }
    }
    states
}

#[test]
fn search_agrees_with_the_unreduced_search() {
    compare_with_the_unreduced_search(full_case_count(10));
}

#[test]
#[ignore = "takes minutes without --release"]
fn search_agrees_with_the_unreduced_search_on_dozens_of_cases() {
    compare_with_the_unreduced_search(24);
}

fn compare_with_the_unreduced_search(cases: u64) {
    use ActionKind::{Elect, Propose, Resend, Restart};
    let mut counts = OutcomeCounts::default();
    for seed in crate::seeds(cases) {
        let rng = &mut Rng::new(seed);
        let case = random_case(seed, 2 + rng.next_below(2), rng);
        let mut kinds = vec![Elect, Propose, Resend, Restart];
        kinds.retain(|_| rng.next_below(2) == 0);
        let states = unreduced_search(&case.start, &kinds, MAX_STEPS / 10);
        let mut goals = Vec::new();
        for goal in states.iter().flat_map(|state| goals_reached_in(state, &case.start)) {
            if !goals.contains(&goal) {
                goals.extend([variation(&goal, rng), goal]);
            }
        }
        for goal in goals {
            let is_reachable = states.iter().any(|state| goal.is_reached_in(state));
            counts.check(&case, &goal, is_reachable);
        }
    }
    println!("{counts:?}");
    crate::assert_default_seeds_cover(counts.found > 1 && counts.exhausted > 1, &counts);
}

/// Returns the fingerprints of the runs that extend `run` by one move, with `None` for a goal
/// state.
///
/// If `run` is between turns, returns those at the end of the next turn instead. Which leader
/// runs that turn depends on the previous ballot's number, which a fingerprint leaves out.
fn successor_fingerprints(run: &SortedRun) -> BTreeSet<Option<u64>> {
    let fingerprint = |run: &SortedRun| (!run.reaches_goal()).then(|| run.fingerprint());
    let mut pending = run.extensions().unwrap();
    if pending.iter().all(|next| next.turn() == run.turn()) {
        return pending.iter().map(fingerprint).collect();
    }
    let (mut visited, mut ends) = (BTreeSet::new(), BTreeSet::new());
    while let Some(run) = pending.pop() {
        if !visited.insert(fingerprint(&run)) {
            continue;
        }
        let extensions = run.extensions().unwrap();
        if run.reaches_goal() || extensions.iter().any(|next| next.turn() != run.turn()) {
            ends.insert(fingerprint(&run));
        } else {
            pending.extend(extensions);
        }
    }
    ends
}

/// Checks that the search may treat runs with equal fingerprints as duplicates. Of two such runs,
/// the one in the lower turn must have all the successors of the other. Returns the number of pairs
/// compared.
fn check_equal_fingerprints(
    start: &State,
    goal: &Goal,
    max_pairs: usize,
    description: &str,
) -> usize {
    let root = BallotSearch::new(start, goal, 0).unwrap().first_run_of_next_pass();
    let mut known: BTreeMap<u64, (Option<Ballot>, BTreeSet<Option<u64>>)> = BTreeMap::new();
    // Depth first, so that even a short check gets to states with many votes.
    let mut stack = Vec::from_iter(root);
    let mut pairs = 0;
    while let Some(run) = stack.pop().filter(|_| pairs < max_pairs) {
        if run.reaches_goal() {
            continue;
        }
        let (fingerprint, own) = (run.fingerprint(), successor_fingerprints(&run));
        let Some((turn, other)) = known.get(&fingerprint) else {
            known.insert(fingerprint, (run.turn(), own));
            stack.extend(run.extensions().unwrap().into_iter().rev());
            continue;
        };
        // A move to the same fingerprint leads nowhere new.
        let covers = |all: &BTreeSet<_>, part: &BTreeSet<_>| {
            part.difference(all).all(|&successor| successor == Some(fingerprint))
        };
        assert!(run.turn() < *turn || covers(other, &own), "{description}");
        assert!(run.turn() > *turn || covers(&own, other), "{description}");
        pairs += 1;
    }
    pairs
}

#[test]
fn runs_with_the_same_fingerprint_have_the_same_successors() {
    for (fields, actions) in [
        ("", ""),
        ("", "partition L0 | A0, L1 | A1"),
        ("options: (phase1_quorum: 1)", ""),
        // Only superseded votes mention ballot 1.0.
        ("", "elect L0 1; propose L0 1 A; deliver all; elect L0 5; deliver all"),
    ] {
        let start = state_after(fields, actions);
        let description = format!("{fields}{actions}");
        assert!(
            check_equal_fingerprints(&start, &Goal::AgreementViolated, MAX_STEPS / 5, &description)
                > 10
        );
    }
}

#[test]
fn random_runs_with_the_same_fingerprint_have_the_same_successors() {
    let mut pairs = 0;
    // These seeds once exposed bugs. They involve a ballot that only old votes mention, a command
    // that gets no vote, two commands chosen for one slot, and a scout without messages.
    let regression_seeds = [6_000_008, 7_000_409, 7_000_124, 2_404_000_009, 2_428_000_001];
    for seed in crate::seeds(scaled_case_count(12)).chain(regression_seeds) {
        let rng = &mut Rng::new(seed);
        let case = random_case(seed, 3, rng);
        let mut end = case.start.clone();
        take_random_steps(&mut end, 60, rng);
        let mut goals = goals_reached_in(&end, &case.start);
        goals.extend([variation(&goals[0], rng), Goal::AgreementViolated]);
        goals.retain(|goal| !goal.is_reached_in(&case.start));
        let Some(goal) = rng.pick(&goals) else {
            continue;
        };
        if is_plain_paxos(&case.start) {
            let description = format!("{goal:?}\n{}", case.description);
            pairs += check_equal_fingerprints(&case.start, goal, MAX_STEPS / 40, &description);
        }
    }
    println!("{pairs} pairs");
    crate::assert_default_seeds_cover(pairs > reduced_in_debug_build(100), pairs);
}
