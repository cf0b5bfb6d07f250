//! Exhaustive searches that check every invariant in every step, not only agreement.

use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash, Hasher};

use paxoscope::engine::protocol::Bug;
use paxoscope::engine::sim::{Action, OptionChange, SetChange, State, Violation};
use paxoscope::engine::syntax::Scenario;
use paxoscope::engine::timeline::run_from_scenario;

use super::stateright_model::{allowed_actions, parse_allowance};

/// A search from the end of a scenario.
struct Case {
    scenario: &'static str,
    /// The actions allowed besides deliveries; see [`parse_allowance`].
    allowance: &'static str,
    /// A bug that the search must expose once enabled, to show that the search is large enough.
    bug: Bug,
}

const SMALL: [Case; 2] = [
    // A is about to be decided and garbage collected, while L1 wants its slot for B.
    Case {
        scenario: r#"cluster: (acceptors: 1, replicas: 1, clients: 0),
            options: (garbage_collection: true),
            actions: ["propose L0 1 put k A", "propose L1 1 put k B",
                "elect L0; phase1 L0 A0; elect L1"]"#,
        allowance: "",
        bug: Bug::HideGcSlot,
    },
    // One acceptor becomes two, and a command follows.
    Case {
        scenario: r#"cluster: (acceptors: 1, standby: 1, leaders: 1, replicas: 1),
            options: (window: 1, garbage_collection: true),
            actions: ["elect L0; phase1 L0 A0; reconfigure A0 A1; put k B"]"#,
        allowance: "",
        bug: Bug::OldQuorumSize,
    },
];

const LARGE: [Case; 4] = [
    // Two of three acceptors have chosen A, and a rival starts its election.
    Case {
        scenario: r#"cluster: (replicas: 1, clients: 0), options: (garbage_collection: true),
            actions: ["propose L0 1 put k A", "propose L1 1 put k B",
                "elect L0; phase1 L0 A0 A1 A2; phase2 L0 A0 A1; drop L0>A2; elect L1"]"#,
        allowance: "",
        bug: Bug::HideGcSlot,
    },
    // Garbage collection needs progress reports from both replicas, and any process may restart.
    Case {
        scenario: r#"cluster: (acceptors: 1, clients: 0), options: (garbage_collection: true),
            actions: ["propose L0 1 put k A", "propose L1 1 put k B",
                "elect L0; phase1 L0 A0"]"#,
        allowance: "elect,restart",
        bug: Bug::HideGcSlot,
    },
    // Three acceptors become five, and a command follows.
    Case {
        scenario: r#"cluster: (standby: 2, leaders: 1, replicas: 1), options: (window: 1),
            actions: ["elect L0; phase1 L0 A0 A1 A2; reconfigure A0 A1 A2 A3 A4; deliver C0>R0",
                "put k B"]"#,
        allowance: "",
        bug: Bug::OldQuorumSize,
    },
    // Two acceptors become one, without a standby, while the replicas disagree about slot 2.
    Case {
        scenario: r#"cluster: (acceptors: 2, leaders: 1), options: (window: 2),
            actions: ["elect L0; phase1 L0 A0 A1; reconfigure A1; drop C0>R1; deliver C0>R0",
                "deliver R0>L0; put k B; drop C0>R1; put k C; drop C0>R0 request(C)"]"#,
        allowance: "",
        bug: Bug::ReconfigureAtOnce,
    },
];

/// Returns the number of reachable states, or the violations of the first step that has any.
fn explore(start: State, allowance: &str) -> Result<usize, Vec<Violation>> {
    let mut visited = BTreeSet::new();
    let mut stack = vec![(start, parse_allowance(allowance))];
    while let Some((state, allowance)) = stack.pop() {
        for (action, left) in allowed_actions(&state.world, &allowance) {
            let mut next = state.clone();
            next.apply(&action).unwrap();
            let violations = next.monitor.violations();
            if !violations.is_empty() {
                return Err(violations);
            }
            let mut hasher = DefaultHasher::new();
            (&next.world, next.history(), &left).hash(&mut hasher);
            if visited.insert(hasher.finish()) {
                stack.push((next, left));
            }
        }
    }
    Ok(visited.len())
}

fn assert_only_the_bug_violates_invariants(case: &Case) {
    let scenario = Scenario::parse("test", &format!("(format: 1, {})", case.scenario));
    let mut run = run_from_scenario(&scenario.unwrap()).unwrap();
    run.jump_to_end();
    let mut start = run.state().clone();
    let states = explore(start.clone(), case.allowance);
    assert!(states.is_ok(), "{}: {states:?}", case.scenario);
    println!("{states:?} states");

    let enable_bug = OptionChange::Bugs(SetChange::Add(case.bug));
    start.apply(&Action::SetOption(enable_bug)).unwrap();
    assert!(explore(start, case.allowance).is_err(), "{}", case.bug);
}

#[test]
fn garbage_collection_and_reconfiguration_keep_all_invariants_in_small_searches() {
    for case in &SMALL {
        assert_only_the_bug_violates_invariants(case);
    }
}

#[test]
#[ignore = "takes minutes without --release"]
fn garbage_collection_and_reconfiguration_keep_all_invariants_in_large_searches() {
    for case in &LARGE {
        assert_only_the_bug_violates_invariants(case);
    }
}
