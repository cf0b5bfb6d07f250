//! Tests of colocated clusters (PMMC section 4.4), in which a replica, a leader and an acceptor
//! share each machine.

use paxoscope::engine::checker::{BreadthFirstSearch, Budget, Goal, Query, SearchOutcome};
use paxoscope::engine::protocol::OnPreempted;
use paxoscope::engine::sim::{Invariant, State};
use paxoscope::engine::syntax::parse_ron;

use super::run::{Run, load_scenario};
use crate::common::playback::Playback;
use crate::common::random_run::{RandomRunner, pending_command};

fn three_servers(actions: &str) -> Run {
    let mut run = Run::new("cluster: (servers: 3)");
    run.apply(actions);
    run
}

/// Returns the state after each action of the scenario `servers/{name}`.
fn states_of(name: &str) -> Vec<State> {
    let scenario = load_scenario(&format!("servers/{name}"));
    Playback::new(&scenario).unwrap().map(|step| step.unwrap().after).collect()
}

/// Returns `true` if deliveries alone can make `predicate` hold.
fn is_reachable(start: &State, predicate: &str) -> bool {
    let query = Query {
        goal: Goal::Predicate(parse_ron("goal", predicate).unwrap()),
        budget: Budget::default(),
        max_states: None,
    };
    match BreadthFirstSearch::new(start, query).run_to_completion() {
        SearchOutcome::Found { .. } => true,
        SearchOutcome::Exhausted => false,
        inconclusive @ SearchOutcome::LimitReached => panic!("{inconclusive:?}"),
    }
}

#[test]
fn restarted_server_keeps_only_its_stable_fields() {
    let mut run = three_servers(
        "submit C0 put k v; deliver C0>R0; deliver R0>L0; elect L0;
         deliver L0>A0 p1a; deliver L0>A1 p1a; deliver A0>L0 p1b; deliver A1>L0 p1b;
         deliver L0>A0 p2a; deliver L0>A1 p2a; deliver A0>L0 p2b; deliver A1>L0 p2b;
         deliver L0>R0 decision",
    );
    let before = run.state.world.clone();
    run.apply("crash S0");
    let is_up = ["R0", "L0", "A0", "R1", "L1", "A1"]
        .map(|name| run.state.world.is_up(name.parse().unwrap()));
    assert_eq!(is_up, [false, false, false, true, true, true]);
    run.apply("restart S0");

    let after = run.state.world;
    assert_eq!(after.acceptors()[0], before.acceptors()[0]);
    let [old, new] = [&before, &after].map(|world| &world.replicas()[0].state);
    assert_eq!(new.log, old.log);
    let [old, new] = [&before, &after].map(|world| &world.leaders()[0].state);
    assert_eq!(new.ballot_num, old.ballot_num);
    assert!(old.active && !old.proposals.is_empty());
    assert!(!new.active && new.proposals.is_empty());
}

#[test]
fn message_within_a_server_is_lost_only_when_the_server_crashes() {
    let mut run = three_servers("elect L0");
    for action in ["drop L0>A0", "duplicate L0>A0"] {
        let error = run.try_apply(action).unwrap_err();
        assert!(error.contains("S0") && error.contains("duplicate"), "{error}");
    }
    run.apply("partition S0 | S1 S2");
    let error = run.try_apply("deliver L0>A1").unwrap_err();
    assert!(error.contains("heal the network"), "{error}");

    run.apply("deliver L0>A0; crash S0");
    let in_flight = run.state.world.network().all_copies();
    let recipients: Vec<String> = in_flight.map(|envelope| envelope.to.to_string()).collect();
    assert_eq!(recipients, ["A1", "A2"]);
}

#[test]
fn faults_apply_to_whole_servers() {
    let mut run = three_servers("elect L0");
    for action in ["crash A0", "restart L0", "partition R0 | S1"] {
        let error = run.try_apply(action).unwrap_err();
        assert!(error.contains("runs on S0"), "{error}");
        assert!(error.contains("`crash S0`"), "{error}");
    }
    let error = run.try_apply("crash S3").unwrap_err();
    assert!(error.contains("this cluster has S0 to S2"), "{error}");
    let error = Run::new("").try_apply("crash S0").unwrap_err();
    assert!(error.contains("this cluster has no servers"), "{error}");
}

#[test]
fn scout_that_needs_one_promise_violates_agreement() {
    let states = states_of("adopted_too_early");
    let violates_agreement = |state: &State| {
        state
            .monitor
            .violations()
            .into_iter()
            .any(|violation| violation.invariant() == Invariant::OneCommandChosen)
    };
    let first_violation = states.iter().position(violates_agreement);
    assert_eq!(first_violation, Some(states.len() - 1));
}

#[test]
fn gap_in_the_log_is_filled_only_by_retransmission() {
    let states = states_of("gap");
    let log = |state: &State| -> String {
        let log = &state.world.replicas()[1].state.log;
        log.iter().map(ToString::to_string).collect()
    };
    // R1 knows slot 2 but cannot perform it, because its proposal for slot 1 was lost.
    let stuck = &states[19];
    assert_eq!(stuck.world.replicas()[1].state.decisions.len(), 1);
    assert_eq!(log(stuck), "");
    assert!(!is_reachable(stuck, "Decided(_, 1, _)"));
    // The rest of the scenario is one retransmission, followed by deliveries.
    assert_eq!(log(states.last().unwrap()), "AB");
}

#[test]
fn leaders_duel_unless_they_wait_after_a_preemption() {
    let scenario = load_scenario("servers/duel");
    let mut duel = Run::from_scenario(&scenario);
    // Each rejection makes a leader retry, and its new ballot gets the other leader rejected.
    duel.apply(
        "deliver L1>A1 p1a(0.1); deliver L0>A1 p1a(0.0); deliver A1>L0;
         deliver L0>A0 p1a(1.0); deliver L1>A0 p1a(0.1); deliver A0>L1;
         deliver L1>A1 p1a(2.1); deliver L0>A1 p1a(1.0); deliver A1>L0",
    );
    let leaders = duel.state.world.leaders();
    let ballots = [0, 1].map(|index| leaders[index].state.ballot_num.to_string());
    assert_eq!(ballots, ["3.0", "2.1"]);

    let mut setup = scenario.setup().unwrap();
    setup.options.on_preempted = OnPreempted::Wait;
    let runner = RandomRunner { setup, max_steps: 4_000, faults: Vec::new(), is_fair: true };
    for seed in crate::seeds(20) {
        assert_eq!(pending_command(&runner.run(seed).1.world), None, "seed {seed}");
    }
}
