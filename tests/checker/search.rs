//! The search counts exactly as many states as Stateright's does, and finds schedules of the published length.

use crate::common::playback::Play as _;
use paxoscope::checker::{BreadthFirstSearch, Goal, LimitKind, Query, SearchLimits, SearchOutcome};
use paxoscope::protocol::ProcessId;
use paxoscope::sim::{Action, ActionKind, Setup, State};
use paxoscope::syntax::{Scenario, parse_ron};

use crate::checker::stateright_model::{BIG, by_stateright, ends, faults};

fn setup(text: &str) -> Setup {
    Scenario::parse("test", text)
        .unwrap_or_else(|error| panic!("{error}"))
        .setup
}

fn find(predicate: &str) -> Goal {
    Goal::Predicate(parse_ron("find", predicate).unwrap())
}

/// It's never reached, and is about messages: so all that can happen makes a difference.
fn never() -> Goal {
    find("All([InFlight(p1a), Not(InFlight(p1a))])")
}

fn question(goal: Goal, allow: &str) -> Query {
    Query {
        goal,
        budget: faults(allow),
        limits: SearchLimits::default(),
    }
}

/// The state after all actions of a scenario.
fn end(text: &str) -> State {
    let scenario = Scenario::parse("test", text).unwrap_or_else(|error| panic!("{error}"));
    let mut run = scenario.run().unwrap();
    assert!(run.by_ref().all(|step| step.is_ok()), "{text}");
    run.state().clone()
}

/// The length of the shortest schedule; `None` if there is none.
fn length(mut search: BreadthFirstSearch) -> Option<usize> {
    match search.run_to_completion() {
        SearchOutcome::Found { actions } => Some(actions.len()),
        SearchOutcome::Exhausted => None,
        stopped @ SearchOutcome::LimitReached(_) => panic!("{stopped:?}"),
    }
}

/// The same after the actions of a scenario.
fn shortest(text: &str, allow: &str, goal: &Goal) -> Option<usize> {
    length(BreadthFirstSearch::new(
        &end(text),
        question(goal.clone(), allow),
    ))
}

/// Configurations that are small enough to be searched in every way. No decision is lost in them: the search remembers those,
/// and Stateright doesn't.
const SMALL: &[(&str, &str)] = &[
    ("(format: 1, cluster: (acceptors: 1, leaders: 1, replicas: 1), workload: [\"C0 put k v\"])", "request,elect=2"),
    ("(format: 1, cluster: (acceptors: 2, leaders: 1, replicas: 1), proposals: [\"L0 1 put k v\"])", "elect=2,drop=2"),
    (
        "(format: 1, cluster: (acceptors: 1, leaders: 2, replicas: 1, clients: 0), rules: (start: run),
          proposals: [\"L0 1 put k v\"])",
        "restart",
    ),
    (
        "(format: 1, cluster: (acceptors: 1, leaders: 1, replicas: 2), rules: (window: 1), workload: [\"C0 put k v\"])",
        "request,elect",
    ),
    (
        "(format: 1, cluster: (acceptors: 1, leaders: 2, replicas: 1), proposals: [\"L0 1 put k v\"])",
        "elect=2,timeout=1,resend=1",
    ),
    ("(format: 1, cluster: (acceptors: 2, leaders: 1, replicas: 1), rules: (stable: []))", "crash=*,elect=1"),
    ("(format: 1, cluster: (acceptors: 3, leaders: 1, replicas: 1), proposals: [\"L0 1 noop\"])", "elect"),
    ("(format: 1, cluster: (servers: 1), rules: (start: run), workload: [\"C0 put k v\"])", "request,elect"),
    ("(format: 1, cluster: (servers: 2, clients: 0), proposals: [\"L0 1 put k v\"])", "elect=1,resend"),
    (
        "(format: 1, cluster: (servers: 2, clients: 0), rules: (local: stepped), proposals: [\"L0 1 noop\"])",
        "elect,duplicate",
    ),
];

/// The same a size larger: for the release build.
const MEDIUM: &[(&str, &str)] = &[
    (
        "(format: 1, cluster: (acceptors: 1, leaders: 2, replicas: 1, clients: 0), rules: (start: run, local: stepped),
          proposals: [\"L0 1 put k v\"])",
        "duplicate,crash",
    ),
    (
        "(format: 1, cluster: (acceptors: 1, leaders: 2, replicas: 1), rules: (start: run, local: stepped),
          proposals: [\"L0 1 put k v\", \"L1 1 put k w\"])",
        "duplicate,crash",
    ),
    (
        "(format: 1, cluster: (acceptors: 2, leaders: 2, replicas: 1, clients: 0), rules: (start: run),
          proposals: [\"L0 1 put k v\"])",
        "restart",
    ),
    (
        "(format: 1, cluster: (acceptors: 1, leaders: 1, replicas: 2), rules: (window: 1),
          workload: [\"C0 put k v\", \"C0 get k\"])",
        "request,elect",
    ),
];

fn counts(configurations: &[(&str, &str)]) {
    for (text, allow) in configurations {
        let setup = setup(text);
        let mut search =
            BreadthFirstSearch::new(&State::new(&setup).unwrap(), question(never(), allow));
        assert_eq!(
            search.run_to_completion(),
            SearchOutcome::Exhausted,
            "{text}"
        );
        assert_eq!(
            search.state_count(),
            by_stateright(&setup, allow),
            "{text} {allow}"
        );
    }
}

#[test]
fn it_counts_what_there_is() {
    counts(SMALL);
}

#[test]
#[ignore = "half a minute with --release"]
fn it_counts_what_there_is_on_larger_configurations() {
    counts(MEDIUM);
}

/// Two leaders, three acceptors, two commands for one slot: more than a million states.
#[test]
#[ignore = "minutes with --release"]
fn stateright_counts_the_same_on_a_million_states() {
    let setup = setup(BIG);
    let mut search = BreadthFirstSearch::new(&State::new(&setup).unwrap(), question(never(), ""));
    search.run_to_completion();
    assert_eq!(
        (search.state_count(), by_stateright(&setup, "")),
        (1_345_494, 1_345_494)
    );
}

/// Two leaders get two commands chosen. A shortest schedule may alternate between them; the one that is shown doesn't.
#[test]
fn a_schedule_shows_one_leader_after_the_other() {
    let text = std::fs::read_to_string("tests/scenarios/bugs/ignore_pvals.ron").unwrap();
    let (start, goal) = (State::new(&setup(&text)).unwrap(), Goal::AgreementViolated);
    let mut search = BreadthFirstSearch::new(&start, question(goal, ""));
    let SearchOutcome::Found { actions, .. } = search.run_to_completion() else {
        panic!("there is a schedule")
    };
    let leader = |action: &Action| {
        let envelope = action.message().unwrap();
        [envelope.from, envelope.to]
            .into_iter()
            .find(|process| matches!(process, ProcessId::Leader(_)))
    };
    let mut leaders: Vec<_> = actions.iter().map(leader).collect();
    leaders.dedup();
    assert_eq!((actions.len(), leaders.len()), (14, 2), "{actions:?}");
}

#[test]
fn quorums_may_be_smaller_if_they_meet() {
    let find = |promises: u32| {
        let text = format!(
            "(format: 1, cluster: (acceptors: 2, replicas: 1), rules: (phase1_quorum: {promises}, phase2_quorum: 1),
              proposals: [\"L0 1 put k A\", \"L1 1 put k B\"])"
        );
        (
            end(&text).world.context().is_correct_paxos(),
            shortest(&text, "elect=2", &Goal::AgreementViolated),
        )
    };
    assert_eq!([2, 1].map(find), [(true, None), (false, Some(8))]);
}

/// A leader that forgot its ballot runs with it again, so that votes from before the crash count for its new commander.
#[test]
fn an_answer_to_a_ballot_that_is_used_again_is_not_dead() {
    let text = "(format: 1, cluster: (acceptors: 1, leaders: 1, replicas: 1, clients: 0),
        rules: (bugs: [reuse_ballot]), proposals: [\"L0 1 put k A\"],
        actions: [\"elect L0\", \"deliver L0>A0 p1a(0.0)\", \"deliver A0>L0 p1b(0.0, [])\",
            \"deliver L0>A0 p2a(0.0, 1, A)\", \"restart L0\"])";
    // elect, p1a, p1b, then the old p2b, decision.
    assert_eq!(
        shortest(text, "elect", &find("Decided(\"R0\", 1, _)")),
        Some(5)
    );
}

/// Also messages that are in flight when the search begins.
#[test]
fn what_is_held_back_never_arrives() {
    let text = "(format: 1, cluster: (acceptors: 1, leaders: 1), rules: (start: run))";
    let start = State::new(&setup(text)).unwrap();
    let held_back = |kind: &str| {
        let search = BreadthFirstSearch::new(&start, question(find("Active(_)"), ""));
        length(search.with_blocked_kinds([kind.parse().unwrap()].into()))
    };
    assert_eq!(["p1a", "p1b", "p2a"].map(held_back), [None, None, Some(2)]);
}

/// With the rule `lower_p2b: exit`, the published listing can end without a decision although every message is delivered.
#[test]
fn a_commander_that_takes_a_late_promise_for_a_refusal_can_hang() {
    let ends = |rules: &str| ends(&setup(&ending(rules, 1)));
    assert_eq!(ends("lower_p2b: exit"), (7, 3));
    assert_eq!(ends("lower_p2b: ignore"), (4, 0));
    assert_eq!(ends("p2a: at_least"), (1, 0));
}

#[test]
#[ignore = "a minute with --release"]
fn with_two_leaders_it_can_hang_in_more_ways() {
    let ends = |rules: &str| ends(&setup(&ending(rules, 2)));
    assert_eq!(ends("lower_p2b: exit"), (108, 42));
    assert_eq!(ends("lower_p2b: ignore"), (47, 0));
}

fn ending(rules: &str, leaders: usize) -> String {
    let proposals = ["\"L0 1 put k A\"", "\"L1 1 put k B\""][..leaders].join(", ");
    format!(
        "(format: 1, rules: (start: run, local: stepped, {rules}), proposals: [{proposals}],
          cluster: (acceptors: 3, leaders: {leaders}, replicas: 1, clients: 0))"
    )
}

/// Whoever asks is answered again soon, also while a state with thousands of successors is expanded.
#[test]
fn a_search_stops_in_the_middle_of_a_large_state() {
    let setup = setup("(format: 1, cluster: (acceptors: 40, leaders: 40), rules: (start: run))");
    let mut search = BreadthFirstSearch::new(
        &State::new(&setup).unwrap(),
        question(Goal::AgreementViolated, "drop,duplicate,crash,elect"),
    );
    search.advance(600);
    let states = search.state_count();
    assert!(0 < states && states < 1_000, "{states}");
}

#[test]
fn limits_end_it_and_say_so() {
    let start = State::new(&setup(BIG)).unwrap();
    let stopped = |limits: SearchLimits| {
        let mut search = BreadthFirstSearch::new(
            &start,
            Query {
                limits,
                ..question(never(), "")
            },
        );
        (search.run_to_completion(), search.state_count())
    };
    let most_states = SearchLimits {
        max_states: Some(1000),
        ..SearchLimits::default()
    };
    assert_eq!(
        stopped(most_states),
        (SearchOutcome::LimitReached(LimitKind::States), 1000)
    );
    let most_steps = SearchLimits {
        max_depth: Some(5),
        ..SearchLimits::default()
    };
    assert_eq!(
        stopped(most_steps),
        (
            SearchOutcome::LimitReached(LimitKind::Depth),
            1 + 6 + 24 + 68 + 153 + 285
        )
    );
}

/// L0 got A accepted by one acceptor, and then L1 got B chosen. A third leader that takes the lowest ballot asks for A.
#[test]
fn a_third_election_finds_what_two_do_not() {
    let start = end(
        r#"(format: 1, cluster: (replicas: 1), rules: (bugs: [pmax_lowest]),
        proposals: ["L0 1 put k A", "L1 1 put k B"], actions: [
            "elect L0", "deliver L0>A0 p1a", "deliver L0>A1 p1a", "deliver A0>L0 p1b", "deliver A1>L0 p1b", "deliver L0>A0 p2a",
            "elect L1", "deliver L1>A1 p1a", "deliver L1>A2 p1a", "deliver A1>L1 p1b", "deliver A2>L1 p1b", "deliver L1>A1 p2a",
            "deliver L1>A2 p2a"])"#,
    );
    let asked = question(Goal::AgreementViolated, "elect=1");
    assert_eq!(length(BreadthFirstSearch::new(&start, asked)), Some(7));
    let mut two = BreadthFirstSearch::new(&start, question(Goal::AgreementViolated, ""));
    assert_eq!(two.run_to_completion(), SearchOutcome::Exhausted);
    let default_budget = Query::new(&start, Goal::AgreementViolated).budget;
    assert_eq!(default_budget.remaining(ActionKind::Elect), Some(3));
}

#[test]
fn completed_depth_counts_only_fully_checked_levels() {
    let start = State::new(&setup(BIG)).unwrap();
    let mut query = question(never(), "");
    // Levels 0 to 2 have 1 + 6 + 24 states, so this stops partway through level 3.
    query.limits.max_states = Some(40);
    let mut search = BreadthFirstSearch::new(&start, query);
    search.run_to_completion();
    assert_eq!(search.completed_depth(), 2);
}
