//! Tests of two shortcuts for writing textbook examples: `propose`, which hands a command directly
//! to a leader, and `elect` with an explicit ballot.

use paxoscope::engine::protocol::{CommandId, Slot};
use paxoscope::engine::sim::{State, World};
use paxoscope::engine::syntax::{Scenario, parse_actions};
use paxoscope::engine::timeline::{run_from_scenario, scenario_from_run};
use paxoscope::lesson::parse_and_validate;

use super::{apply, world_after};

const FIVE_ACCEPTORS: &str = include_str!("../../scenarios/five_acceptors.ron");

fn final_state(scenario: &Scenario) -> State {
    let mut run = run_from_scenario(scenario).unwrap();
    run.jump_to_end();
    run.state().clone()
}

fn chosen_in_slot_1(state: &State) -> Vec<String> {
    let chosen = state.history().chosen_commands_in_slot(Slot(1));
    chosen.map(|(command, _)| command.to_string()).collect()
}

fn error(world: &World, script: &str) -> String {
    parse_actions(script, world).unwrap_err().message
}

#[test]
fn five_acceptor_example_chooses_v2_although_a_majority_accepted_v1() {
    assert!(FIVE_ACCEPTORS.lines().count() <= 15);
    let mut scenario = Scenario::parse("five_acceptors.ron", FIVE_ACCEPTORS).unwrap();

    let end = final_state(&scenario);
    assert_eq!(chosen_in_slot_1(&end), ["V2"]);
    assert!(end.monitor.ever_violated_invariants().is_empty());

    scenario.actions.pop();
    let before_last_ballot = final_state(&scenario);
    let v1_voters = before_last_ballot.world.acceptors().iter().filter(|acceptor| {
        acceptor.state.accepted.iter().any(|pvalue| pvalue.command.to_string() == "V1")
    });
    assert_eq!(v1_voters.count(), 3);
    assert!(chosen_in_slot_1(&before_last_ballot).is_empty());
}

#[test]
fn multi_step_lines_are_saved_as_single_steps_and_reload() {
    let scenario = Scenario::parse("five_acceptors.ron", FIVE_ACCEPTORS).unwrap();
    let mut run = run_from_scenario(&scenario).unwrap();
    run.jump_to_end();
    let saved = scenario_from_run(&run, "saved");
    assert_eq!(saved.actions.len(), run.step_number() as usize);
    let reloaded = Scenario::parse("saved.ron", &saved.to_ron()).unwrap();
    assert_eq!(final_state(&reloaded).world, *run.world());
}

#[test]
fn elections_continue_from_a_given_ballot() {
    let mut world = world_after(r#"(format: 1, actions: ["elect L1 5.1"])"#);
    assert_eq!(world.leaders()[1].state.ballot_num.to_string(), "5.1");
    apply(&mut world, "elect L1");
    assert_eq!(world.leaders()[1].state.ballot_num.to_string(), "6.1");
}

#[test]
fn explicit_ballot_must_belong_to_the_leader_and_be_unused() {
    let world =
        world_after(r#"(format: 1, actions: ["elect L0 0.0", "elect L1 5.1", "restart L1"])"#);
    assert!(error(&world, "elect L0 5.1").contains("belongs to L1"));
    assert!(error(&world, "elect L0 0.0").contains("higher than 0.0"));
    assert!(error(&world, "elect L1 4.1").contains("higher than 5.1"));
    assert!(error(&world, "elect L1 4294967295.1").contains("at most"));
    assert!(error(&world, "elect L7 1.7").contains("L7"));
}

#[test]
fn active_leader_starts_phase_2_for_a_direct_proposal() {
    let mut world = world_after(r#"(format: 1, actions: ["elect L0; phase1 L0 A0 A1 A2"])"#);
    apply(&mut world, "propose L0 1 Put k1 v1; deliver all");
    for replica in world.replicas() {
        assert_eq!(replica.state.decisions.get(&Slot(1)), Some(&CommandId::with_default_name(0)));
    }
}

#[test]
fn invalid_proposals_are_rejected() {
    let world = world_after(r#"(format: 1, actions: ["crash L1"])"#);
    assert!(error(&world, "propose L1 1 Noop").contains("L1"));
    assert!(error(&world, "propose L0 0 Noop").contains("slot 0"));
    assert!(error(&world, "propose L0 4294967295 Noop").contains("slot 4294967295"));
    assert!(error(&world, "propose L0 1 none").contains("reserved"));

    let reconfiguring = world_after(r#"(format: 1, actions: ["reconfigure A0"])"#);
    assert!(error(&reconfiguring, "propose L0 1 Noop").contains("reconfiguration"));
}

#[test]
fn tasks_forbid_unlisted_actions_and_explicit_ballots() {
    let errors = |solution: &str| {
        let text = format!(
            r#"Lesson(format: 1, id: "x", title: "x", about: "x", pages: [
                Page(title: "x", say: "x", kind: Task(goal: Scouting(L0), allow: [elect], solution: [{solution}])),
            ])"#
        );
        let errors = parse_and_validate("x.ron", &text).err().unwrap_or_default();
        errors.iter().map(ToString::to_string).collect::<String>()
    };
    assert!(errors(r#""elect L0 5.0""#).contains("picks the ballot for you"));
    assert!(errors(r#""propose L0 1 Noop", "elect L0""#).contains("allows only \"elect\""));
}
