//! Tests of reconfiguration (PMMC Figure 1): a command decided in slot `s` changes the acceptors
//! from slot `s + WINDOW`. A standby acceptor has yet to join, and a retired one has left.

use std::collections::BTreeSet;
use std::time::Duration;

use paxoscope::cli::log_check::{UnsupportedReconfiguration, export_log};
use paxoscope::engine::narration::{
    NARRATION_WIDTH, ViewOptions, narrate_step, pending_configuration_note,
};
use paxoscope::engine::protocol::{
    AcceptorId, Bug, ClientId, Cluster, LocalDelivery, OnDuplicateRequest, OnPreempted, Op,
    P2aRule, ProtocolOptions, Slot,
};
use paxoscope::engine::sim::AcceptorStatus::{Member, Retired, Standby};
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::sim::{
    AcceptorStatus, Action, CommandSubmissionMode, Invariant, Machine, MembershipChange,
    NotEnabled, OptionChange, Setup, Simulation, State, TimingSettings,
};
use paxoscope::engine::syntax::{Scenario, format_action, parse_action, parse_actions};
use paxoscope::engine::timeline::{RunTree, TimedRun, run_from_scenario, suggested_action};
use strum::VariantArray;

use super::run::{Run, load_counterexample};
use crate::common::random_run::{Schedule, pending_command};
use crate::full_case_count;

/// Returns a run with a window of 2 in which `command` has been performed in slot 1.
fn after_reconfiguration(standby: u8, command: &str) -> Run {
    let mut run = Run::new(&format!("cluster: (standby: {standby}), options: (window: 2)"));
    run.apply_and_deliver(&format!("elect L0; {command}"));
    run
}

fn statuses(run: &Run) -> Vec<AcceptorStatus> {
    let world = &run.state.world;
    world.cluster().acceptors().map(|id| world.acceptor_status(id)).collect()
}

/// Returns the indexes of the acceptors that have ever voted in `slot`.
fn voters(run: &Run, slot: u32) -> Vec<u8> {
    let ids: BTreeSet<AcceptorId> = run
        .state
        .history()
        .votes_in_slot(Slot(slot))
        .flat_map(|(_, voters)| voters.iter())
        .collect();
    ids.into_iter().map(|AcceptorId(index)| index).collect()
}

/// Follows the default schedule, [`suggested_action`], until it has nothing left to do.
fn settle(tree: &mut RunTree) {
    for _ in 0..20_000 {
        let Some(action) = suggested_action(tree, CommandSubmissionMode::Manual) else {
            return;
        };
        tree.apply(action).unwrap();
    }
    panic!("the default schedule does not end");
}

fn tree_of(fields: &str) -> RunTree {
    let scenario = Scenario::parse("test", &format!("(format: 1, {fields})")).unwrap();
    run_from_scenario(&scenario).unwrap()
}

fn apply_and_settle(tree: &mut RunTree, text: &str) {
    for action in parse_actions(text, tree.world()).unwrap() {
        tree.apply(action).unwrap();
    }
    settle(tree);
    assert_eq!(pending_command(tree.world()), None, "after {text}");
}

#[test]
fn new_configuration_takes_effect_window_slots_later() {
    let mut run = after_reconfiguration(1, "reconfigure A0 A1 A3");
    assert_eq!(run.state.world.new_configuration_start_slots(), [Slot(3)]);
    assert_eq!(statuses(&run), [Member, Member, Member, Standby]);

    run.apply_and_deliver("put k B");
    assert_eq!(statuses(&run), [Member, Member, Retired, Member]);
    run.apply_and_deliver("put k C");
    assert_eq!(voters(&run, 2), [0, 1, 2]);
    assert_eq!(voters(&run, 3), [0, 1, 3]);
    assert_eq!(run.value_at(1), Some("C"));
    assert_eq!(run.violated(), []);
}

#[test]
fn five_acceptors_need_three_votes_and_tolerate_two_crashes() {
    let mut run = after_reconfiguration(2, "reconfigure A0 A1 A2 A3 A4");
    run.apply_and_deliver("noop; crash A0; crash A1; put k C");
    assert_eq!(voters(&run, 3), [2, 3, 4]);
    assert!(run.is_answered("C"));
    run.apply_and_deliver("crash A2; put k D");
    assert_eq!(voters(&run, 4), [3, 4]);
    assert_eq!(run.state.history().chosen_commands_in_slot(Slot(4)).count(), 0);
    assert!(!run.is_answered("D"));
    assert_eq!(run.violated(), []);
}

#[test]
fn running_cluster_shrinks_without_a_standby() {
    let mut run = Run::new("cluster: (acceptors: 5), options: (window: 2)");
    run.apply_and_deliver("elect L0; noop; noop; noop; reconfigure A0 A1 A2; noop");
    assert_eq!(statuses(&run), [Member, Member, Member, Retired, Retired]);
    run.apply_and_deliver("crash A2; crash A3; crash A4; put k F; crash L0; elect L1; put k G");
    assert_eq!(voters(&run, 6), [0, 1]);
    assert_eq!(run.value_at(0), Some("G"));
    assert_eq!(run.violated(), []);
}

#[test]
fn note_names_the_start_slot_until_the_configuration_takes_effect() {
    let mut run = Run::new("cluster: (standby: 2, replicas: 1), options: (window: 2)");
    let note = |run: &Run| pending_configuration_note(&ViewOptions::default(), &run.state.world);
    run.apply_and_deliver("reconfigure A0 A1 A2 A3 A4");
    let expected = "If reconfiguration A gets slot 1, it takes effect at slot 3.";
    assert_eq!(note(&run).unwrap(), expected);
    run.apply_and_deliver("elect L0");
    let expected = "Reconfiguration A takes effect at slot 3; the log is at slot 2.";
    assert_eq!(note(&run).unwrap(), expected);
    run.apply_and_deliver("noop");
    assert_eq!(note(&run), None);
}

#[test]
fn commands_complete_after_the_retired_acceptor_crashes() {
    let mut run = after_reconfiguration(1, "reconfigure A0 A1 A3");
    // With A0 down as well, only the new configuration has a quorum.
    run.apply_and_deliver("noop; crash A2; crash A0; put k C");
    assert!(run.is_answered("C"));
    run.apply_and_deliver("crash L0; elect L1; put k D");
    assert!(run.is_answered("D"));
    assert_eq!(run.violated(), []);
}

#[test]
fn restarted_leader_works_with_a_disjoint_configuration_alone() {
    let mut run = after_reconfiguration(3, "reconfigure A3 A4 A5");
    run.apply_and_deliver("noop; crash A0; crash A1; crash A2");
    run.apply_and_deliver("restart L0; restart R0; elect L0; put k C");
    assert!(run.is_answered("C"));
    assert_eq!(run.violated(), []);
}

#[test]
fn new_leader_finishes_the_slots_of_both_configurations() {
    let mut run = after_reconfiguration(3, "reconfigure A3 A4 A5");
    run.apply_and_deliver("crash L0; append k B; append k C; elect L1");
    assert_eq!(run.value_at(0), Some("BC"));
    assert_eq!(voters(&run, 2), [0, 1, 2]);
    assert_eq!(voters(&run, 3), [3, 4, 5]);
    assert_eq!(run.violated(), []);
}

#[test]
fn duplicate_of_an_earlier_reconfiguration_is_skipped() {
    let mut run = after_reconfiguration(1, "reconfigure A0 A1 A3");
    run.apply_and_deliver("reconfigure A1 A2 A3; submit C0 A; noop; noop");
    assert_eq!(run.state.world.new_configuration_start_slots(), [Slot(3), Slot(4)]);
    assert_eq!(statuses(&run), [Retired, Member, Member, Member]);
}

#[test]
fn suggested_reconfigurations_drop_crashed_acceptors_first() {
    let suggestions = |cluster: &str, actions: &str| {
        let mut run = Run::new(&format!("cluster: ({cluster})"));
        run.apply(actions);
        MembershipChange::VARIANTS
            .iter()
            .filter_map(|&change| run.state.world.suggested_reconfiguration(change))
            .map(|op| op.to_string())
            .collect::<Vec<_>>()
    };
    let expected = ["reconfigure A0 A2 A3", "reconfigure A0 A1 A2 A3 A4", "reconfigure A2"];
    assert_eq!(suggestions("standby: 2", "crash A1"), expected);
    assert_eq!(suggestions("acceptors: 1", "noop"), [""; 0]);
}

#[test]
fn default_schedule_makes_progress_without_the_old_configuration() {
    let mut tree = tree_of("cluster: (standby: 3), options: (window: 2)");
    for text in [
        "reconfigure A3 A4 A5",
        "noop",
        "crash A0; crash A1; crash A2; put k C",
        "crash L0; put k D",
        "restart L0; crash L1; put k E",
    ] {
        apply_and_settle(&mut tree, text);
    }
}

#[test]
fn timed_mode_keeps_completing_commands_without_the_old_configuration() {
    let run = Run::new("cluster: (standby: 3), options: (duplicate_request: answer)");
    let mut simulation = Simulation::new(run.state, TimingSettings::default()).unwrap();
    let mut now = Duration::ZERO;
    for text in
        ["reconfigure A3 A4 A5", "crash A0; crash A1; crash A2", "crash L1", "restart L1; crash L0"]
    {
        for action in parse_actions(text, &simulation.state().world).unwrap() {
            simulation.apply_at(now, &action).unwrap();
        }
        let start = now;
        now += Duration::from_secs(8);
        simulation.run_until_just_before(now).unwrap();
        let completed = simulation.clock().measure(start..now).commands;
        assert!(completed >= 3, "{completed} commands after {text}");
    }
    assert!(simulation.state().monitor.ever_violated_invariants().is_empty());
}

#[test]
fn reconfiguring_immediately_violates_agreement() {
    let run = Run::from_scenario(&load_counterexample(Bug::ReconfigureAtOnce));
    assert_eq!(run.state.history().chosen_commands_in_slot(Slot(2)).count(), 2);
    assert!(run.violated().contains(&Invariant::OneConfiguration));
}

#[test]
fn invalid_reconfigurations_are_rejected_with_a_reason() {
    for (fields, given, action, reason) in [
        ("", "noop", "reconfigure", "as in `reconfigure A0 A1 A3`"),
        ("", "noop", "reconfigure A0 L1", "as in `reconfigure A0 A1 A3`"),
        ("", "noop", "reconfigure A0 A1 A3", "there is no A3"),
        ("cluster: (servers: 3)", "noop", "reconfigure A0", "servers"),
        ("options: (phase1_quorum: 3)", "noop", "reconfigure A0", "set for 3"),
        ("", "reconfigure A0", "option window 4", "the window can't change"),
        ("", "reconfigure A0", "propose L0 1 noop", "come from a replica"),
        ("", "noop", "propose L0 1 reconfigure A0", "come from a replica"),
        ("", "propose L0 6 noop", "reconfigure A0", "slot 6 may already be in use"),
        ("", "noop; option window 1", "reconfigure A0", "slot 5 may already be in use"),
    ] {
        let mut run = Run::new(fields);
        run.apply(given);
        let before = run.state.clone();
        let error = run.try_apply(action).unwrap_err();
        assert!(error.contains(reason), "{action}: {error}");
        assert_eq!(run.state, before);
    }
    let empty = Action::Submit(ClientId(0), Op::Reconfigure(BTreeSet::new()));
    let error = Run::new("").state.apply(&empty).unwrap_err();
    assert!(error.to_string().contains("at least one acceptor"));

    for (fields, reason) in [
        ("cluster: (servers: 3, standby: 1)", "only clients can be added"),
        ("cluster: (standby: 255)", "too many"),
        (r#"workload: ["C0 reconfigure A3"]"#, "there is no A3"),
    ] {
        let error = Scenario::parse("test", &format!("(format: 1, {fields})")).unwrap_err();
        assert!(error.to_string().contains(reason), "{fields}: {error}");
    }
}

#[test]
fn log_export_rejects_a_run_with_a_reconfiguration() {
    let mut tree = tree_of("cluster: (standby: 1)");
    apply_and_settle(&mut tree, "put k A");
    assert!(!export_log(&tree).unwrap().contains("A3"));
    apply_and_settle(&mut tree, "reconfigure A0 A1 A3");
    assert_eq!(export_log(&tree), Err(UnsupportedReconfiguration));
}

#[test]
fn narration_describes_the_switch_to_the_new_acceptors() {
    let mut tree = tree_of("cluster: (standby: 1), options: (window: 1)");
    apply_and_settle(&mut tree, "reconfigure A0 A1 A3");
    apply_and_settle(&mut tree, "put k B");
    let view = ViewOptions::default();
    let lines: Vec<String> =
        tree.past_steps_newest_first().map(|(_, step)| narrate_step(&view, step)).collect();
    for expected in [
        "R0 performs reconfiguration A: A0, A1 and A3 take over at slot 2.",
        "L0 learns of a new configuration and sends p1a(0.0) to A0, A1 and A3.",
    ] {
        assert!(lines.iter().any(|line| line == expected), "{lines:#?}");
        assert!(expected.chars().count() <= NARRATION_WIDTH);
    }
}

fn random_setup(rng: &mut Rng) -> Setup {
    let cluster = Cluster {
        acceptors: *rng.pick(&[1, 2, 3, 3]).unwrap(),
        standby: *rng.pick(&[0, 1, 2, 3]).unwrap(),
        leaders: *rng.pick(&[2, 3]).unwrap(),
        replicas: *rng.pick(&[2, 3]).unwrap(),
        ..Cluster::default()
    };
    let options = ProtocolOptions {
        window: *rng.pick(&[1, 2, 3]).unwrap(),
        p2a: *rng.pick(P2aRule::VARIANTS).unwrap(),
        local: *rng.pick(LocalDelivery::VARIANTS).unwrap(),
        on_preempted: *rng.pick(OnPreempted::VARIANTS).unwrap(),
        state_reduction: rng.next_below(2) == 0,
        garbage_collection: rng.next_below(2) == 0,
        duplicate_request: OnDuplicateRequest::Answer,
        ..ProtocolOptions::default()
    };
    Setup { cluster, options, ..Setup::default() }
}

fn random_reconfiguration(rng: &mut Rng, cluster: Cluster) -> Op {
    let mut acceptors: Vec<AcceptorId> = cluster.acceptors().collect();
    for _ in 0..rng.next_below(acceptors.len()) {
        acceptors.remove(rng.next_below(acceptors.len()));
    }
    Op::Reconfigure(acceptors.into_iter().collect())
}

/// Runs with all faults, turning every other request into a reconfiguration to any size. Stops at
/// the first invariant violation.
fn random_run(setup: &Setup, seed: u64) -> (State, Vec<Action>) {
    let mut rng = Rng::new(seed);
    let mut state = State::new(setup).unwrap();
    let mut schedule = Schedule::new(seed, Schedule::tolerated_kinds());
    let mut actions = Vec::new();
    while actions.len() < 1_000 && state.monitor.violations().is_empty() {
        let action = match schedule.next(&state.world).unwrap() {
            Action::Submit(..) if rng.next_below(2) == 0 => {
                Action::Submit(ClientId(0), random_reconfiguration(&mut rng, setup.cluster))
            }
            // With `lower_p2b: exit`, a commander may abandon its slot until the next election, so
            // the run might not recover.
            Action::SetOption(OptionChange::SetValue(value))
                if value.option().name == "lower_p2b" =>
            {
                continue;
            }
            action => action,
        };
        let text = format_action(&action, &state.world);
        assert_eq!(parse_action(&text, &state.world).as_ref(), Ok(&action));
        match state.apply(&action) {
            Ok(_) => actions.push(action),
            Err(error) => assert!(matches!(error, NotEnabled::InvalidReconfiguration(_))),
        }
    }
    (state, actions)
}

/// Replays `actions`, ends all faults, and follows the default schedule.
fn recover(setup: &Setup, actions: Vec<Action>) -> RunTree {
    let mut tree = RunTree::new(setup.clone()).unwrap();
    for action in actions {
        tree.apply(action).unwrap();
    }
    if tree.world().partition().is_some() {
        tree.apply(Action::Heal).unwrap();
    }
    for machine in Machine::all(setup.cluster) {
        if !tree.world().is_machine_up(machine) {
            tree.apply(Action::Restart(machine)).unwrap();
        }
    }
    // Set these options, because their other values don't guarantee progress.
    let options = "option on_preempted wait; option duplicate_request answer";
    tree.apply_line(&format!("{options}; put k last")).unwrap();
    settle(&mut tree);
    tree
}

/// Checks `runs` random runs, and that enough of them change the number of acceptors and collect
/// garbage.
fn check_random_runs(runs: u64) {
    let (mut resized, mut collected) = (0, 0);
    for seed in crate::seeds(runs) {
        let setup = random_setup(&mut Rng::new(seed));
        let (state, actions) = random_run(&setup, seed);
        assert_eq!(state.monitor.violations(), [], "seed {seed}: {setup:?}");
        let world = &state.world;
        resized +=
            u64::from(world.current_acceptors().count() != usize::from(setup.cluster.acceptors));
        collected +=
            u64::from(world.acceptors().iter().any(|acceptor| acceptor.state.gc_slot > Slot(0)));

        let tree = recover(&setup, actions);
        assert_eq!(pending_command(tree.world()), None, "seed {seed}");
        let violated = tree.state().monitor.ever_violated_invariants();
        assert!(violated.is_empty(), "seed {seed}: {violated:?}");
    }
    crate::assert_default_seeds_cover(
        resized.min(collected) >= runs.div_ceil(10),
        (resized, collected),
    );
}

#[test]
fn random_runs_with_faults_keep_all_invariants_and_recover() {
    check_random_runs(full_case_count(10));
}

#[test]
#[ignore = "takes minutes, even with --release"]
fn thousands_of_random_runs_keep_all_invariants_and_recover() {
    check_random_runs(3_000);
}

#[test]
fn random_runs_find_the_bugs_of_reconfiguration() {
    for bug in [Bug::ReconfigureAtOnce, Bug::OldQuorumSize] {
        let is_caught = (0..50).any(|seed| {
            let mut setup = random_setup(&mut Rng::new(seed));
            setup.options.bugs.insert(bug);
            let (state, _) = random_run(&setup, seed);
            !state.monitor.violations().is_empty()
        });
        assert!(is_caught, "{bug}");
    }
}

#[test]
fn reconfigurations_take_effect_in_the_order_of_their_slots() {
    let mut run = Run::new("cluster: (standby: 2, replicas: 1, leaders: 1), options: (window: 1)");
    run.apply("elect L0; deliver all; reconfigure A3; reconfigure A4");
    // The second request overtakes the first.
    run.apply("deliver C0>R0 request(B); deliver all; put k v; deliver all");
    assert_eq!([voters(&run, 2), voters(&run, 3)], [[4], [3]]);
}

#[test]
fn late_proposal_does_not_give_a_higher_slot_a_second_commander() {
    let mut run = Run::new("cluster: (standby: 1, replicas: 1, leaders: 1), options: (window: 2)");
    run.apply("elect L0; reconfigure A3; deliver all; put a 1; deliver all; put b 2; deliver all");
    run.apply("put c 3; deliver C0>R0; put d 4; deliver C0>R0");
    run.apply("deliver R0>L0 propose(5, E); deliver R0>L0 propose(4, D)");
    run.apply("resend R0; deliver R0>L0 propose(5, E)");
    assert_eq!(run.violated(), []);
}

#[test]
fn scout_ignores_a_rejection_from_outside_its_configuration() {
    let mut run = Run::new("cluster: (standby: 1, replicas: 1), options: (window: 1)");
    run.apply("elect L1; deliver L1>A2; elect L0; phase1 L0 A0 A1");
    run.apply("reconfigure A3; deliver C0>R0; deliver R0>L0; phase2 L0 A0 A1; deliver L0>R0");
    // This proposal starts a scout for A3, in the same ballot.
    run.apply("put k v; deliver C0>R0; deliver R0>L0");
    run.apply("deliver L0>A2 p1a; deliver A2>L0");
    assert!(run.state.world.leaders()[0].state.active);
}

#[test]
fn direct_proposal_for_a_high_slot_bars_a_reconfiguration_even_after_a_lower_one() {
    let mut run = Run::new("");
    run.apply("propose L0 9 A; propose L0 1 B");
    let error = run.try_apply("reconfigure A0 A1").unwrap_err();
    assert!(error.contains("slot 9"), "{error}");
}
