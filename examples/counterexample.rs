//! Injects a bug, and has the model checker find a shortest run that violates agreement.
//!
//! Run it with `cargo run --release --example counterexample --no-default-features`.

use std::error::Error;

use paxoscope::checker::{BreadthFirstSearch, Budget, Goal, Query, SearchOutcome};
use paxoscope::narration::{ViewOptions, describe_violation};
use paxoscope::sim::ActionKind;
use paxoscope::syntax::{Scenario, format_action};
use paxoscope::timeline::run_from_scenario;

/// Two leaders compete for slot 1. The bug makes a new leader ignore previously accepted pvalues.
const SCENARIO: &str = r#"Scenario(
    format: 1,
    cluster: (acceptors: 3, leaders: 2, replicas: 1),
    rules: (bugs: [ignore_pvalues]),
    actions: ["propose L0 1 Put k1 red", "propose L1 1 Put k1 blue"],
)"#;

fn main() -> Result<(), Box<dyn Error>> {
    let scenario = Scenario::parse("example", SCENARIO)?;
    let mut run = run_from_scenario(&scenario)?;
    run.jump_to_end();
    let mut state = run.state().clone();

    // Allow two elections and any order of delivery, but no faults.
    let query = Query {
        goal: Goal::AgreementViolated,
        budget: Budget::default().with_limit(ActionKind::Elect, Some(2)),
        max_states: None,
    };
    let mut search = BreadthFirstSearch::new(&state, query);
    let SearchOutcome::Found { actions } = search.run_to_completion() else {
        return Err("no run within the budget violates agreement".into());
    };

    println!(
        "Found a counterexample after {} states:",
        search.state_count()
    );
    for (action, number) in actions.iter().zip(1..) {
        println!("{number:>3}. {}", format_action(action, &state.world));
        state.apply(action)?;
        for violation in state.monitor.new_violations() {
            println!(
                "     violates {}: {}",
                violation.invariant().code(),
                describe_violation(&ViewOptions::default(), &state.world, &violation)
            );
        }
    }
    assert!(state.violates_agreement());
    Ok(())
}
