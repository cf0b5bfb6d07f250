//! In timed mode, where a virtual clock picks the steps, clients keep getting responses while a
//! minority of the nodes is down.

use std::time::Duration;

use paxoscope::engine::protocol::{AcceptorId, Cluster, OnDuplicateRequest, P2aRule, ProcessId};
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::sim::{
    AcceptorStatus, Action, Machine, MembershipChange, Setup, Simulation, State, TimingSettings,
    World, next_client_request,
};
use paxoscope::engine::syntax::{FieldPath, Scenario};
use paxoscope::engine::timeline::{TimedRun, run_from_scenario};

const fn seconds(count: u64) -> Duration {
    Duration::from_secs(count)
}

fn play(fields: &str) -> Simulation {
    let mut scenario = Scenario::parse("run.ron", &format!("(format: 1, {fields})")).unwrap();
    let lines = std::mem::take(&mut scenario.timetable);
    let mut run = run_from_scenario(&scenario).unwrap();
    run.jump_to_end();
    let mut simulation = Simulation::new(run.state().clone(), TimingSettings::default()).unwrap();
    simulation.play_timetable(&FieldPath::ROOT, &lines).unwrap();
    simulation
}

/// Returns the longest time without a response between the seconds `start` and `end`.
fn longest_gap(simulation: &Simulation, start: u64, end: u64) -> Duration {
    let interval = seconds(start)..seconds(end);
    simulation.clock().measure(interval).longest_gap
}

#[test]
fn scout_of_a_retired_configuration_does_not_hold_up_a_commander() {
    let run = play(
        r#"cluster: (standby: 3), options: (duplicate_request: answer), timetable: [
            "at 2s: reconfigure A3 A4 A5",
            "at 10s: crash A0; crash A1; crash A2; crash A5",
            "at 14s: crash leader",
            "at 22s: restart A5; restart L1",
            "at 26s: crash A3",
            "at 32s",
        ]"#,
    );
    assert!(longest_gap(&run, 20, 32) < seconds(2));
}

#[test]
fn lost_request_is_resent_although_a_later_one_was_answered() {
    let run = play(
        r#"cluster: (acceptors: 1, leaders: 1, replicas: 1),
        actions: ["elect L0; deliver all", "put a 1; drop C0>R0; put b 2; deliver all"],
        timetable: ["at 4s"]"#,
    );
    let answered = &run.state().world.clients()[0].state.responses;
    assert_eq!(answered.keys().next().unwrap().to_string(), "A");
}

#[test]
fn shortening_only_the_message_delay_causes_no_stall() {
    let run = play(r#"timetable: ["at 1s with delay=10", "at 3s"]"#);
    assert!(longest_gap(&run, 2, 3) < Duration::from_millis(300));
}

#[test]
fn one_lost_ping_starts_no_election() {
    for start in (2_000..2_600).step_by(50) {
        let end = start + TimingSettings::default().ping_interval.as_millis();
        let run = play(&format!(
            r#"timetable: ["at {start}ms: partition L0 > L1", "at {end}ms: heal", "at 4s"]"#
        ));
        assert_eq!(run.clock().measure(seconds(1)..seconds(4)).elections, 0);
    }
}

/// Every four seconds, crashes or restarts an acceptor, or swaps a crashed one for another.
fn check_rolling_restart(seed: u64) {
    let mut rng = Rng::new(seed);
    let mut setup = Setup::default();
    setup.cluster.acceptors = [3, 5][rng.next_below(2)];
    setup.cluster.clients = 1 + rng.next_below(2) as u8;
    let settings = TimingSettings { seed, ..TimingSettings::default() };
    let mut simulation = Simulation::new(State::new(&setup).unwrap(), settings).unwrap();
    let acceptors: Vec<AcceptorId> = setup.cluster.acceptors().collect();
    let mut down: Vec<AcceptorId> = Vec::new();
    for time in (0..5).map(|round| seconds(4 * round)) {
        simulation.run_until_just_before(time).unwrap();
        let mut actions = Vec::new();
        let is_at_limit = down.len() == acceptors.len() / 2;
        if is_at_limit {
            actions.push(Action::Restart(down.remove(0).into()));
        }
        let victim = *rng.pick(&acceptors).unwrap();
        if !down.contains(&victim) && (!is_at_limit || rng.next_below(2) == 0) {
            down.push(victim);
            actions.push(Action::Crash(victim.into()));
        }
        for action in actions {
            simulation.apply_at(time, &action).unwrap();
        }
    }
    simulation.run_until_just_before(seconds(20)).unwrap();
    let gap = longest_gap(&simulation, 0, 20);
    assert!(gap <= seconds(2), "seed {seed}: {gap:?}");
}

#[test]
fn rolling_restart_causes_no_gap_above_two_seconds() {
    for seed in crate::seeds(crate::scaled_case_count(20)) {
        check_rolling_restart(seed);
    }
}

/// Returns a setup with colocated servers, with standby acceptors, or with neither.
pub(super) fn varied_setup(rng: &mut Rng) -> Setup {
    let mut setup = Setup::default();
    let size = [3, 3, 5][rng.next_below(3)];
    let clients = 1 + rng.next_below(2) as u8;
    setup.cluster = match rng.next_below(4) {
        0 => Cluster::new_colocated(size, clients),
        kind => Cluster {
            acceptors: size,
            standby: if kind == 1 { 0 } else { 3 },
            leaders: 2 + rng.next_below(2) as u8,
            replicas: 1 + rng.next_below(3) as u8,
            clients,
            ..Cluster::default()
        },
    };
    setup.options.duplicate_request = OnDuplicateRequest::Answer;
    setup.options.garbage_collection = rng.next_below(2) == 0;
    setup.options.window = 1 + rng.next_below(5) as u32;
    if rng.next_below(5) == 0 {
        setup.options.p2a = P2aRule::AtLeast;
    }
    setup
}

pub(super) fn random_reconfiguration(rng: &mut Rng, world: &World) -> Option<Action> {
    use MembershipChange::{Grow, Replace, Shrink};
    let op = world.suggested_reconfiguration(*rng.pick(&[Replace, Replace, Grow, Shrink])?)?;
    let client = next_client_request(world)?.client;
    (world.cluster().standby > 0).then_some(Action::Submit(client, op))
}

/// Returns `true` if a leader, an up-to-date replica and a majority of the acceptors are up. That
/// majority is needed in the current configuration, and in each one that may yet take over.
fn has_enough_nodes(world: &World) -> bool {
    let context = world.context();
    let most_advanced_replica =
        world.replicas().iter().max_by_key(|node| (node.state.slot_out, node.up)).unwrap();
    let mut coming = world.installed_configurations();
    coming.retain(|&configuration| configuration > world.current_configuration());
    let coming = coming.into_iter().map(|configuration| context.acceptors_of(configuration));
    let pending = world.clients().iter().flat_map(|node| &node.state.pending);
    let requested = pending
        .filter_map(|&command| context.reconfiguration_acceptors(command))
        .map(|acceptors| acceptors.iter().copied().collect());
    let mut needed = coming.chain(requested).chain([world.current_acceptors()]);
    most_advanced_replica.up
        && world.leaders().iter().any(|node| node.up)
        && needed.all(|all| 2 * all.filter(|id| world.is_up(id.into())).count() > all.count())
}

/// Crashes `machine` unless that leaves too few nodes.
fn crash_if_tolerated(simulation: &mut Simulation, time: Duration, machine: Machine) {
    let mut after = simulation.state().world.clone();
    let is_client = matches!(machine, Machine::Process(ProcessId::Client(_)));
    if !is_client && after.apply(&Action::Crash(machine)).is_ok() && has_enough_nodes(&after) {
        simulation.apply_at(time, &Action::Crash(machine)).unwrap();
    }
}

/// Crashes, restarts and reconfigures for a while, and then crashes as many nodes as Paxos
/// tolerates. With those nodes down for good, every client must keep getting responses.
///
/// Returns `true` if a reconfiguration has retired an acceptor.
fn check_run_with_lasting_crashes(seed: u64) -> bool {
    let mut rng = Rng::new(seed);
    let setup = varied_setup(&mut rng);
    let settings = TimingSettings {
        seed,
        loss_percent: [0, 0, 5][rng.next_below(3)],
        ..TimingSettings::default()
    };
    let mut simulation = Simulation::new(State::new(&setup).unwrap(), settings).unwrap();
    let mut machines: Vec<Machine> = Machine::all(setup.cluster).collect();
    let mut now = Duration::ZERO;
    while now < seconds(12) {
        let (world, machine) = (&simulation.state().world, *rng.pick(&machines).unwrap());
        if let Some(request) =
            random_reconfiguration(&mut rng, world).filter(|_| rng.next_below(4) == 0)
        {
            let mut after = world.clone();
            if after.apply(&request).is_ok() && has_enough_nodes(&after) {
                simulation.apply_at(now, &request).unwrap();
            }
        } else if world.is_machine_up(machine) {
            crash_if_tolerated(&mut simulation, now, machine);
        } else {
            simulation.apply_at(now, &Action::Restart(machine)).unwrap();
        }
        now += Duration::from_millis(rng.next_below(1_200) as u64);
        simulation.run_until_just_before(now).unwrap();
    }
    while !machines.is_empty() {
        let machine = machines.swap_remove(rng.next_below(machines.len()));
        crash_if_tolerated(&mut simulation, now, machine);
    }
    let world = &simulation.state().world;
    let has_retired =
        setup.cluster.acceptors().any(|id| world.acceptor_status(id) == AcceptorStatus::Retired);
    // Wait for 7 responses per client. The window is at most 5, so a stuck slot would prevent that.
    let response_counts = |simulation: &Simulation| -> Vec<usize> {
        simulation.state().world.clients().iter().map(|node| node.state.responses.len()).collect()
    };
    let (before, deadline) = (response_counts(&simulation), now + seconds(60));
    while (response_counts(&simulation).iter().zip(&before)).any(|(new, old)| new - old < 7) {
        assert!(now < deadline, "seed {seed}: service has stopped");
        now += seconds(1);
        simulation.run_until_just_before(now).unwrap();
    }
    let violated = simulation.state().monitor.ever_violated_invariants();
    assert!(violated.is_empty(), "seed {seed}: {violated:?}");
    has_retired
}

fn check_runs_with_lasting_crashes(count: u64) {
    let with_retired =
        crate::seeds(count).filter(|&seed| check_run_with_lasting_crashes(seed)).count() as u64;
    println!("{with_retired} of {count} runs shut down a retired acceptor");
    crate::assert_default_seeds_cover(with_retired > count / 8, with_retired);
}

#[test]
fn commands_keep_completing_while_a_minority_stays_down() {
    check_runs_with_lasting_crashes(crate::scaled_case_count(30));
}

#[test]
#[ignore = "takes minutes without --release"]
fn commands_keep_completing_in_a_thousand_runs() {
    check_runs_with_lasting_crashes(1_000);
    for seed in crate::seeds(1_000) {
        check_rolling_restart(seed);
    }
}
