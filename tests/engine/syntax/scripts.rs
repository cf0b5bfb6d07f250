//! Parsing of input that expands to several actions, such as `elect L0; phase1 L0 A0 A1`.

use paxoscope::engine::protocol::{Bug, ClientId};
use paxoscope::engine::sim::{Action, Setup, State, World};
use paxoscope::engine::syntax::{format_action, format_steps, parse_actions};

use super::{apply, world_after};
use crate::common::random_run::Schedule;

/// Returns a new cluster in which L0 has proposals for slots 1 and 2.
fn world_with_proposals() -> World {
    world_after(r#"(format: 1, actions: ["propose L0 1 put k1 v1", "propose L0 2 put k2 v2"])"#)
}

/// Applies `script` and returns the canonical text of the actions that it expands to.
#[track_caller]
fn expand(world: &mut World, script: &str) -> Vec<String> {
    let mut lines = Vec::new();
    for action in parse_actions(script, world).unwrap() {
        lines.push(format_action(&action, world));
        world.apply(&action).unwrap();
    }
    lines
}

#[test]
fn later_statements_see_the_effects_of_earlier_ones() {
    for script in [
        "elect L0; deliver L0>A0; deliver A0>L0",
        "elect L0\r\n\r\ndeliver L0>A0;\ndeliver A0>L0\n",
    ] {
        assert_eq!(
            expand(&mut world_with_proposals(), script),
            ["elect L0", "deliver L0>A0 p1a(0.0)", "deliver A0>L0 p1b(0.0, [])"]
        );
    }
}

#[test]
fn one_bad_statement_rejects_the_whole_input() {
    let world = world_with_proposals();
    let malformed = parse_actions("elect L0; crash X1", &world).unwrap_err();
    assert!(malformed.message.starts_with("in `crash X1`: "), "{malformed}");

    let not_enabled = parse_actions("crash L0; elect L0", &world).unwrap_err();
    assert!(not_enabled.message.starts_with("in `elect L0`: "), "{not_enabled}");
}

#[test]
fn input_without_a_statement_is_an_error() {
    for script in ["", " ; \n"] {
        assert!(parse_actions(script, &world_with_proposals()).is_err());
    }
}

#[test]
fn request_without_a_client_uses_one_that_is_up() {
    let world = world_after(r#"(format: 1, cluster: (clients: 2), actions: ["crash C0"])"#);
    let actions = parse_actions("Get k1", &world).unwrap();
    assert!(matches!(actions[..], [Action::Submit(ClientId(1), _)]));
}

#[test]
fn deliver_all_runs_until_the_network_is_empty() {
    let mut world = world_with_proposals();
    apply(&mut world, "elect L0; Deliver ALL");
    assert_eq!(world.deliverable_messages().count(), 0);
    assert_eq!(world.replicas()[0].state.decisions.len(), 2);
}

#[test]
fn phase1_delivers_the_latest_p1a_and_then_the_replies() {
    let mut world = world_with_proposals();
    apply(&mut world, "elect L0; elect L0");
    assert_eq!(
        expand(&mut world, "phase1 L0 A2 a0"),
        [
            "deliver L0>A2 p1a(1.0)",
            "deliver L0>A0 p1a(1.0)",
            "deliver A2>L0 p1b(1.0, [])",
            "deliver A0>L0 p1b(1.0, [])",
        ]
    );
    assert!(world.leaders()[0].state.active);
}

#[test]
fn phase2_covers_all_slots_unless_one_is_given() {
    let mut world = world_with_proposals();
    apply(&mut world, "elect L0; phase1 L0 A0 A1");
    assert_eq!(
        expand(&mut world, "phase2 L0 2 A0"),
        ["deliver L0>A0 p2a(0.0, 2, B)", "deliver A0>L0 p2b(0.0, 2)"]
    );
    assert_eq!(
        expand(&mut world, "phase2 L0 A1"),
        [
            "deliver L0>A1 p2a(0.0, 1, A)",
            "deliver L0>A1 p2a(0.0, 2, B)",
            "deliver A1>L0 p2b(0.0, 1)",
            "deliver A1>L0 p2b(0.0, 2)",
        ]
    );
}

#[test]
fn invalid_phase_shortcuts_report_their_cause() {
    let mut world = world_with_proposals();
    apply(&mut world, "elect L0; crash A2");
    let scripts = [
        "phase1",
        "phase1 L0",
        "phase1 L7 A0",
        "phase1 L0 A0 A7",
        "phase1 L0 R0",
        "phase1 L1 A0",
        "phase1 L0 A0 A0",
        "phase1 L0 A2",
        "phase2 L0 A0",
        "phase2 L0 3 A0",
        "phase3 L0 A0",
    ];
    let describe = |script| {
        let error = parse_actions(script, &world).unwrap_err();
        format!("{script:?}\n    {error}\n")
    };
    insta::assert_snapshot!(scripts.map(describe).concat());
}

/// Takes the steps of `script` from `start`, and formats them again. Returns `None` if `script` is
/// not possible in that state.
fn reformat(start: &State, script: &str) -> Option<Vec<String>> {
    let mut state = start.clone();
    let mut steps = Vec::new();
    for action in parse_actions(script, &state.world).ok()? {
        let step = state.step(action).unwrap();
        state = step.after.clone();
        steps.push(step);
    }
    Some(format_steps(&steps.iter().collect::<Vec<_>>()))
}

#[test]
fn steps_of_any_shorthand_are_formatted_as_one_line() {
    let scripts = ["deliver all", "phase1 L0 A2 A0", "phase2 L0 A0 A1 A2", "phase2 L1 A1"];
    for seed in crate::seeds(20) {
        let mut setup = Setup::default();
        // With this bug, an acceptor doesn't answer every request.
        setup.options.bugs.extend(seed.is_multiple_of(2).then_some(Bug::KeepFirstAccepted));
        let mut state = State::new(&setup).unwrap();
        let mut schedule = Schedule::new(seed, Schedule::tolerated_kinds());
        for _ in 0..150 {
            state.apply(&schedule.next(&state.world).unwrap()).unwrap();
            for lines in scripts.iter().filter_map(|script| reformat(&state, script)) {
                assert_eq!(lines.len(), 1, "seed {seed}: {lines:?}");
            }
        }
    }
}
