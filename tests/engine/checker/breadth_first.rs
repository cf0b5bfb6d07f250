//! Tests of [`BreadthFirstSearch`]: state counts, shortest schedules (lists of actions) and limits.
//!
//! A budget such as `elect=2,drop` limits the actions other than deliveries; see [`parse_budget`].

use paxoscope::engine::checker::{BreadthFirstSearch, Goal, Query, SearchOutcome};
use paxoscope::engine::sim::State;
use paxoscope::engine::syntax::{Scenario, parse_ron};

use super::stateright_model::{count_quiescent_states, parse_budget, stateright_state_count};
use crate::common::playback::Playback;

/// Two leaders compete for one slot, with three acceptors and two replicas: 1,345,494 states.
const LARGE: &str = r#"(format: 1, options: (start: run, local: stepped), cluster: (clients: 0),
    actions: ["propose L0 1 put k A", "propose L1 1 put k B"])"#;

fn predicate_goal(predicate: &str) -> Goal {
    Goal::Predicate(parse_ron("find", predicate).unwrap())
}

/// Returns a goal that no state satisfies. The goal mentions messages in flight, so the search
/// can't prune any state.
fn unreachable_goal() -> Goal {
    predicate_goal("All([InFlight(p1a), Not(InFlight(p1a))])")
}

fn unbounded_query(goal: Goal, budget: &str) -> Query {
    Query { goal, budget: parse_budget(budget), max_states: None }
}

/// Returns the state after all actions of the scenario `text`.
fn final_state(text: &str) -> State {
    let scenario = Scenario::parse("test", text).unwrap_or_else(|error| panic!("{error}"));
    let mut run = Playback::new(&scenario).unwrap();
    assert!(run.by_ref().all(|step| step.is_ok()), "{text}");
    run.state().clone()
}

/// Returns the length of the schedule that `search` finds, or `None` if it is exhausted.
fn schedule_length(mut search: BreadthFirstSearch) -> Option<usize> {
    match search.run_to_completion() {
        SearchOutcome::Found { actions } => Some(actions.len()),
        SearchOutcome::Exhausted => None,
        stopped @ SearchOutcome::LimitReached => panic!("{stopped:?}"),
    }
}

/// Searches from the final state of the scenario `text`.
fn shortest_schedule_length(text: &str, budget: &str, goal: &Goal) -> Option<usize> {
    schedule_length(BreadthFirstSearch::new(
        &final_state(text),
        unbounded_query(goal.clone(), budget),
    ))
}

/// Scenarios and budgets that are small enough for a debug build.
///
/// A decision never vanishes from the cluster in these scenarios. If one did, the state counts
/// would differ, because the checker remembers past decisions and the Stateright model doesn't.
const SMALL: &[(&str, &str)] = &[
    (
        r#"(format: 1, cluster: (acceptors: 1, leaders: 1, replicas: 1),
            workload: ["C0 put k v"])"#,
        "submit,elect=2",
    ),
    (
        r#"(format: 1, cluster: (acceptors: 2, leaders: 1, replicas: 1),
            actions: ["propose L0 1 put k v"])"#,
        "elect=2,drop=2",
    ),
    (
        r#"(format: 1, cluster: (acceptors: 1, leaders: 2, replicas: 1, clients: 0),
            options: (start: run),
            actions: ["propose L0 1 put k v"])"#,
        "restart",
    ),
    (
        r#"(format: 1, cluster: (acceptors: 1, leaders: 1, replicas: 2),
            options: (window: 1),
            workload: ["C0 put k v"])"#,
        "submit,elect",
    ),
    (
        r#"(format: 1, cluster: (acceptors: 1, leaders: 2, replicas: 1),
            actions: ["propose L0 1 put k v"])"#,
        "elect=1,timeout=1,resend=1",
    ),
    (
        r"(format: 1, cluster: (acceptors: 2, leaders: 1, replicas: 1),
            options: (stable: []))",
        "crash=*,restart=*,elect=1",
    ),
    (
        r#"(format: 1, cluster: (acceptors: 3, leaders: 1, replicas: 1),
            actions: ["propose L0 1 noop"])"#,
        "elect",
    ),
    (
        r#"(format: 1, cluster: (servers: 1),
            options: (start: run),
            workload: ["C0 put k v"])"#,
        "submit,elect",
    ),
    (
        r#"(format: 1, cluster: (servers: 2, clients: 0),
            actions: ["propose L0 1 put k v"])"#,
        "elect=1,resend",
    ),
    (
        r#"(format: 1, cluster: (servers: 2, clients: 0),
            options: (local: stepped),
            actions: ["propose L0 1 noop"])"#,
        "elect,duplicate",
    ),
];

/// Scenarios and budgets that need a release build.
const MEDIUM: &[(&str, &str)] = &[
    (
        r#"(format: 1, cluster: (acceptors: 1, leaders: 2, replicas: 1, clients: 0),
            options: (start: run, local: stepped),
            actions: ["propose L0 1 put k v"])"#,
        "duplicate,crash",
    ),
    (
        r#"(format: 1, cluster: (acceptors: 1, leaders: 2, replicas: 1),
            options: (start: run, local: stepped),
            actions: ["propose L0 1 put k v", "propose L1 1 put k w"])"#,
        "duplicate,crash",
    ),
    (
        r#"(format: 1, cluster: (acceptors: 2, leaders: 2, replicas: 1, clients: 0),
            options: (start: run),
            actions: ["propose L0 1 put k v"])"#,
        "restart",
    ),
    (
        r#"(format: 1, cluster: (acceptors: 1, leaders: 1, replicas: 2),
            options: (window: 1),
            workload: ["C0 put k v", "C0 get k"])"#,
        "submit,elect",
    ),
];

fn assert_same_state_counts(configurations: &[(&str, &str)]) {
    for (text, budget) in configurations {
        let start = final_state(text);
        let mut search =
            BreadthFirstSearch::new(&start, unbounded_query(unreachable_goal(), budget));
        assert_eq!(search.run_to_completion(), SearchOutcome::Exhausted, "{text}");
        assert_eq!(
            search.state_count(),
            stateright_state_count(&start.world, budget),
            "{text} {budget}"
        );
    }
}

#[test]
fn state_counts_match_stateright() {
    assert_same_state_counts(SMALL);
}

#[test]
#[ignore = "half a minute with --release"]
fn state_counts_match_stateright_on_medium_clusters() {
    assert_same_state_counts(MEDIUM);
}

#[test]
#[ignore = "minutes with --release"]
fn state_count_matches_stateright_on_a_million_states() {
    let start = final_state(LARGE);
    let mut search = BreadthFirstSearch::new(&start, unbounded_query(unreachable_goal(), ""));
    search.run_to_completion();
    assert_eq!(
        (search.state_count(), stateright_state_count(&start.world, "")),
        (1_345_494, 1_345_494)
    );
}

#[test]
fn flexible_quorums_are_safe_only_if_they_intersect() {
    let check = |phase1_quorum: u32| {
        let text = format!(
            "(format: 1, cluster: (acceptors: 2, replicas: 1),
              options: (phase1_quorum: {phase1_quorum}, phase2_quorum: 1),
              actions: [\"propose L0 1 put k A\", \"propose L1 1 put k B\"])"
        );
        (
            final_state(&text).world.context().is_correct_paxos(),
            shortest_schedule_length(&text, "elect=2", &Goal::AgreementViolated),
        )
    };
    assert_eq!([2, 1].map(check), [(true, None), (false, Some(8))]);
}

#[test]
fn old_votes_count_when_a_ballot_is_reused() {
    let text = "(format: 1, cluster: (acceptors: 1, leaders: 1, replicas: 1, clients: 0),
        options: (bugs: [reuse_ballot]),
        actions: [\"propose L0 1 put k A\",
            \"elect L0\", \"deliver L0>A0 p1a(0.0)\", \"deliver A0>L0 p1b(0.0, [])\",
            \"deliver L0>A0 p2a(0.0, 1, A)\", \"restart L0\"])";
    // elect, p1a, p1b, then the old p2b, decision.
    assert_eq!(
        shortest_schedule_length(text, "elect", &predicate_goal("Decided(\"R0\", 1, _)")),
        Some(5)
    );
}

#[test]
fn blocked_message_kinds_are_never_delivered() {
    let text = "(format: 1, cluster: (acceptors: 1, leaders: 1), options: (start: run))";
    let start = final_state(text);
    let length_without = |kind: &str| {
        let search =
            BreadthFirstSearch::new(&start, unbounded_query(predicate_goal("Active(_)"), ""));
        schedule_length(search.with_blocked_message_kinds([kind.parse().unwrap()].into()))
    };
    assert_eq!(["p1a", "p1b", "p2a"].map(length_without), [None, None, Some(2)]);
}

/// The paper's pseudocode can end without a decision even though every message is delivered.
#[test]
fn exiting_on_a_lower_p2b_can_leave_a_slot_undecided() {
    let counts =
        |options: &str| count_quiescent_states(&final_state(&stepped_scenario(options, 1)).world);
    assert_eq!(counts("lower_p2b: exit"), (7, 3));
    assert_eq!(counts("lower_p2b: ignore"), (4, 0));
    assert_eq!(counts("p2a: at_least"), (1, 0));
}

#[test]
#[ignore = "a minute with --release"]
fn exiting_on_a_lower_p2b_can_leave_a_slot_undecided_with_two_leaders() {
    let counts =
        |options: &str| count_quiescent_states(&final_state(&stepped_scenario(options, 2)).world);
    assert_eq!(["lower_p2b: exit", "lower_p2b: ignore"].map(counts), [(132, 42), (47, 0)]);
}

fn stepped_scenario(options: &str, leaders: usize) -> String {
    let proposals = ["\"propose L0 1 put k A\"", "\"propose L1 1 put k B\""][..leaders].join(", ");
    format!(
        "(format: 1, options: (start: run, local: stepped, {options}), actions: [{proposals}],
          cluster: (acceptors: 3, leaders: {leaders}, replicas: 1, clients: 0))"
    )
}

#[test]
fn advance_returns_partway_through_expanding_a_state() {
    let start =
        final_state("(format: 1, cluster: (acceptors: 40, leaders: 40), options: (start: run))");
    let mut search = BreadthFirstSearch::new(
        &start,
        unbounded_query(Goal::AgreementViolated, "drop,duplicate,crash,elect"),
    );
    search.advance(600);
    let states = search.state_count();
    assert!(0 < states && states < 1_000, "{states}");
}

#[test]
fn search_gives_up_at_its_state_limit() {
    let start = final_state(LARGE);
    let mut query = unbounded_query(unreachable_goal(), "");
    query.max_states = Some(1000);
    let mut search = BreadthFirstSearch::new(&start, query);
    assert_eq!(search.run_to_completion(), SearchOutcome::LimitReached);
    assert_eq!(search.state_count(), 1000);
}

/// One acceptor has accepted A, and B is chosen. The next leader picks A, whose ballot is lower.
#[test]
fn pmax_lowest_needs_a_third_election_to_violate_agreement() {
    let start = final_state(
        r#"(format: 1, cluster: (replicas: 1), options: (bugs: [pmax_lowest]),
        actions: [
            "propose L0 1 put k A", "propose L1 1 put k B",
            "elect L0", "deliver L0>A0 p1a", "deliver L0>A1 p1a",
            "deliver A0>L0 p1b", "deliver A1>L0 p1b", "deliver L0>A0 p2a",
            "elect L1", "deliver L1>A1 p1a", "deliver L1>A2 p1a",
            "deliver A1>L1 p1b", "deliver A2>L1 p1b", "deliver L1>A1 p2a", "deliver L1>A2 p2a"])"#,
    );
    let one_more_election = unbounded_query(Goal::AgreementViolated, "elect=1");
    assert_eq!(schedule_length(BreadthFirstSearch::new(&start, one_more_election)), Some(7));
    let mut no_more_elections =
        BreadthFirstSearch::new(&start, unbounded_query(Goal::AgreementViolated, ""));
    assert_eq!(no_more_elections.run_to_completion(), SearchOutcome::Exhausted);
}
