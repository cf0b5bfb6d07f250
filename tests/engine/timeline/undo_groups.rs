//! Groups of steps that are undone as one.

use paxoscope::engine::timeline::{RunTree, run_from_scenario, scenario_from_run};

use super::run_after;

/// An election, followed by two crashes in one group.
fn run_with_group() -> RunTree {
    let mut run = run_after("elect L0, crash A0, crash A1");
    run.group_steps_since(1);
    run
}

#[test]
fn group_is_undone_and_redone_as_a_whole() {
    let mut run = run_with_group();
    run.undo();
    assert_eq!(run.step_number(), 1);
    run.redo();
    assert_eq!(run.step_number(), 3);
}

#[test]
fn groups_survive_saving() {
    let saved = scenario_from_run(&run_with_group(), "");
    let mut loaded = run_from_scenario(&saved).unwrap();
    assert_eq!(scenario_from_run(&loaded, ""), saved);
    loaded.undo();
    assert_eq!(loaded.step_number(), 1);
}
