//! Injects a bug, and has the model checker find a run that violates agreement.
//!
//! Run it with `cargo run --release --example counterexample --no-default-features`.

use std::error::Error;

use paxoscope::engine::checker::{BallotSearch, Goal, SearchOutcome};
use paxoscope::engine::narration::{ViewOptions, describe_violation};
use paxoscope::engine::syntax::{Scenario, format_action};
use paxoscope::engine::timeline::run_from_scenario;

/// Two leaders compete for slot 1. The bug makes a new leader ignore previously accepted pvalues.
const SCENARIO: &str = r#"Scenario(
    format: 1,
    cluster: (acceptors: 3, leaders: 2, replicas: 1),
    options: (bugs: [ignore_pvalues]),
    actions: ["propose L0 1 Put k1 red", "propose L1 1 Put k1 blue"],
)"#;

/// The search gives up after this much work.
const MAX_STEPS: usize = 100_000;

fn main() -> Result<(), Box<dyn Error>> {
    let scenario = Scenario::parse("example", SCENARIO)?;
    let mut run = run_from_scenario(&scenario)?;
    run.jump_to_end();
    let mut state = run.state().clone();

    let mut search = BallotSearch::new(&state, &Goal::AgreementViolated, MAX_STEPS)
        .ok_or("the search does not support this run")?;
    let SearchOutcome::Found { actions } = search.run_to_completion() else {
        return Err("the search found no run that violates agreement".into());
    };

    println!("Found a counterexample after {} states:", search.state_count());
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
