//! Servers: a replica, a leader and an acceptor that fail and come back together.

use crate::checker::stateright_model;
use crate::common::playback::Play as _;
use paxoscope::checker::{BreadthFirstSearch, Goal, Query, SearchLimits, SearchOutcome};
use paxoscope::protocol::{OnPreempted, ReplicaId};
use paxoscope::sim::{Invariant, State, Step};
use paxoscope::syntax::{Scenario, parse_ron};

use crate::common::random_run::{Plan, unanswered};

use super::Play;

const SERVERS: &str = "cluster: (servers: 3)";

/// L0 leads, and A0 has accepted A. R0 has it in its log.
const DECIDED: &str = "request C0 put k v; deliver C0>R0; deliver R0>L0; elect L0;
    deliver L0>A0 p1a; deliver L0>A1 p1a; deliver A0>L0 p1b; deliver A1>L0 p1b;
    deliver L0>A0 p2a; deliver L0>A1 p2a; deliver A0>L0 p2b; deliver A1>L0 p2b; deliver L0>R0 decision";

#[test]
fn a_server_that_comes_back_keeps_only_what_is_on_its_disk() {
    let mut play = Play::new(SERVERS, DECIDED);
    let before = play.state.world.clone();
    play.steps("crash S0");
    let is_up = ["R0", "L0", "A0", "R1", "L1", "A1"]
        .map(|name| play.state.world.is_up(name.parse().unwrap()));
    assert_eq!(is_up, [false, false, false, true, true, true]);
    play.steps("restart S0");

    let world = play.state.world;
    // On disk: what the acceptor promised and accepted, the leader's ballot, and the replica's log.
    assert_eq!(world.acceptors()[0], before.acceptors()[0]);
    assert_eq!(
        world.leaders()[0].state.ballot_num,
        before.leaders()[0].state.ballot_num
    );
    assert_eq!(
        world.replicas()[0].state.log,
        before.replicas()[0].state.log
    );
    // Not on disk: that the leader led, and what it wanted.
    let [leader, led] = [&world, &before].map(|world| &world.leaders()[0].state);
    assert!(led.active && !led.proposals.is_empty());
    assert!(!leader.active && leader.proposals.is_empty());
}

#[test]
fn what_is_in_flight_inside_a_server_is_lost_only_with_it() {
    let mut play = Play::new(SERVERS, "elect L0");
    for step in ["drop L0>A0", "duplicate L0>A0"] {
        let refusal = play.take(step).unwrap_err();
        assert_eq!(
            refusal,
            "this message stays inside S0: it cannot be lost or duplicated"
        );
    }
    play.steps("partition S0 | S1 S2");
    assert_eq!(
        play.take("deliver L0>A1").unwrap_err(),
        "it waits: L0 is cut off from A1; heal the network first"
    );
    play.steps("deliver L0>A0; crash S0");
    let receivers: Vec<String> = play
        .state
        .world
        .network()
        .all_copies()
        .map(|one| one.to.to_string())
        .collect();
    assert_eq!(receivers, ["A1", "A2"]);
}

#[test]
fn a_part_of_a_server_does_not_fail_alone() {
    let mut play = Play::new(SERVERS, "elect L0");
    for step in ["crash A0", "restart L0", "partition R0 | S1"] {
        let refusal = play.take(step).unwrap_err();
        assert!(
            refusal.contains("runs on S0") && refusal.ends_with("`crash S0`"),
            "{refusal}"
        );
    }
    assert_eq!(
        play.take("crash S3").unwrap_err(),
        "there is no S3: this cluster has S0 to S2"
    );
    let mut alone = Play::new("", "elect L0");
    assert_eq!(
        alone.take("crash S0").unwrap_err(),
        "there is no S0: this cluster has no servers"
    );
}

/// What students of a lab ask, played on three servers.
fn scenario(name: &str) -> Scenario {
    let path = format!("tests/scenarios/servers/{name}.ron");
    Scenario::parse(&path, &std::fs::read_to_string(&path).unwrap())
        .unwrap_or_else(|error| panic!("{error}"))
}

#[test]
fn a_leader_that_needs_only_one_promise_breaks_agreement() {
    let scenario = scenario("adopted_too_early");
    let steps: Vec<_> = scenario.run().unwrap().map(Result::unwrap).collect();
    let is_broken = |step: &Step| {
        step.after
            .monitor
            .violations()
            .iter()
            .any(|one| one.invariant == Invariant::OneCommandChosen)
    };
    assert_eq!(
        steps.iter().position(is_broken),
        Some(steps.len() - 1),
        "in the last step"
    );
}

#[test]
fn a_replica_fills_the_gap_that_it_left() {
    let scenario = scenario("gap");
    let steps: Vec<_> = scenario.run().unwrap().map(Result::unwrap).collect();
    let log = |state: &State| {
        let replica = &state.world.replica(ReplicaId(1)).unwrap().state;
        replica
            .log
            .iter()
            .map(ToString::to_string)
            .collect::<String>()
    };
    // R1 knows slot 2, but can't perform it before slot 1, and no message that arrives fills slot 1.
    let waiting = &steps[19].after;
    assert_eq!(
        (
            waiting
                .world
                .replica(ReplicaId(1))
                .unwrap()
                .state
                .decisions
                .len(),
            log(waiting)
        ),
        (1, String::new())
    );
    let question = "Decided(_, 1, _)";
    assert_eq!(shortest(waiting, question, ""), None);
    assert!(
        shortest(waiting, question, "resend").is_some(),
        "unless R1 proposes again"
    );
    assert_eq!(log(&steps.last().unwrap().after), "AB");
}

#[test]
fn leaders_duel_until_they_wait_a_little() {
    let scenario = scenario("duel");
    let start = scenario.run().unwrap().last().unwrap().unwrap().after;
    let question = r#"All([BallotNum("L0", "2.0"), Not(Chosen(_, _))])"#;
    assert!(shortest(&start, question, "").is_some());
    let mut setup = scenario.setup.clone();
    setup.config.on_preempted = OnPreempted::Wait;
    let plan = Plan {
        setup,
        steps: 4_000,
        faults: Vec::new(),
        is_fair: true,
    };
    for seed in 0..20 {
        assert_eq!(unanswered(&plan.play(seed).1.world), None, "seed {seed}");
    }
}

/// The length of the shortest way to such a state; `None` if there is none.
fn shortest(start: &State, question: &str, allow: &str) -> Option<usize> {
    let goal = Goal::Predicate(parse_ron("find", question).unwrap());
    let question = Query {
        goal,
        budget: stateright_model::faults(allow),
        limits: SearchLimits::default(),
    };
    match BreadthFirstSearch::new(start, question).run_to_completion() {
        SearchOutcome::Found { actions, .. } => Some(actions.len()),
        SearchOutcome::Exhausted => None,
        other @ SearchOutcome::LimitReached(_) => panic!("{other:?}"),
    }
}
