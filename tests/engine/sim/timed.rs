//! Tests of timed mode, in which a virtual clock picks the steps: exact measurements, failure
//! detection, and safety and liveness under random faults.

use std::collections::BTreeSet;
use std::time::Duration;

use paxoscope::engine::narration::timed_stall_reason;
use paxoscope::engine::protocol::{AcceptorId, Cluster, LeaderId, OnDuplicateRequest, OnPreempted};
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::sim::{
    Action, BackOff, Machine, Partition, PlotQuantity, Setup, Simulation, State, TimeAxisMark,
    TimingSetting, TimingSettings, World,
};
use paxoscope::engine::syntax::{Scenario, parse_action};
use paxoscope::engine::timeline::{
    RunTree, TimedRun, next_timed_action, run_from_scenario, scenario_from_run,
};

use super::preemption::{random_setup, reconfigurable_setup, reconfiguration};

const L0: LeaderId = LeaderId(0);
const L1: LeaderId = LeaderId(1);

const fn ms(millis: u64) -> Duration {
    Duration::from_millis(millis)
}

fn setup(acceptors: u8, leaders: u8) -> Setup {
    let mut setup = Setup::default();
    setup.cluster.acceptors = acceptors;
    setup.cluster.leaders = leaders;
    setup.options.duplicate_request = OnDuplicateRequest::Answer;
    setup
}

/// Returns settings in which only the network takes time, exactly 100 ms per message.
fn exact_delays() -> TimingSettings {
    TimingSettings {
        jitter_percent: 0,
        service_time: Duration::ZERO,
        disk_delay: Duration::ZERO,
        ..TimingSettings::default()
    }
}

fn settings_with(back_off: BackOff, timeout: Duration) -> TimingSettings {
    TimingSettings { back_off, timeout, ..TimingSettings::default() }
}

fn next_action_due_by(simulation: &Simulation, end: Duration) -> Option<(Duration, Action)> {
    let next = simulation.clock().next_action(&simulation.state().world);
    next.filter(|(time, _)| *time <= end)
}

fn simulate(setup: &Setup, settings: TimingSettings, end: Duration) -> Simulation {
    let mut simulation = Simulation::new(State::new(setup).unwrap(), settings).unwrap();
    simulation.run_until_just_before(end).unwrap();
    simulation
}

fn election_count(simulation: &Simulation) -> u32 {
    simulation.clock().measure(ms(0)..ms(60_000)).elections
}

fn timed_run(settings: TimingSettings) -> RunTree {
    let mut run = RunTree::new(setup(3, 2)).unwrap();
    run.set_timing(Some(settings)).unwrap();
    run
}

fn advance(run: &mut RunTree, end: Duration) {
    while let Some((time, action)) = next_timed_action(run)
        && time <= end
    {
        run.apply_at_time(time, action).unwrap();
    }
}

#[test]
fn latency_is_six_message_delays_through_the_fastest_quorum() {
    // `gap` is the longest time without a response. With a slow majority, that is the wait for the
    // first response, which includes a slow election.
    for (acceptors, slow, latency, gap, commands) in [
        (3, 0..0, 600, 600, 49),
        (5, 0..0, 600, 600, 49),
        (3, 2..3, 600, 600, 49),
        (3, 1..3, 2_400, 4_200, 11),
    ] {
        let state = State::new(&setup(acceptors, 2)).unwrap();
        let mut simulation = Simulation::new(state, exact_delays()).unwrap();
        for id in slow {
            simulation.apply_at(ms(0), &Action::Slow(AcceptorId(id).into())).unwrap();
        }
        simulation.run_until_just_before(ms(30_000)).unwrap();
        let measured = simulation.clock().measure(ms(0)..ms(30_000));
        assert_eq!(measured.median_latency, Some(ms(latency)));
        assert_eq!(measured.longest_gap, ms(gap));
        assert_eq!((measured.commands, measured.elections), (commands, 2));
    }
}

#[test]
fn same_seed_gives_the_same_run() {
    let actions = |seed| {
        let mut run =
            timed_run(TimingSettings { seed, loss_percent: 10, ..TimingSettings::default() });
        advance(&mut run, ms(3_000));
        run.actions()
    };
    assert_eq!(actions(7), actions(7));
    assert_ne!(actions(7), actions(8));
}

#[test]
fn crashed_leader_is_replaced_only_when_the_countdown_expires() {
    let mut run = timed_run(exact_delays());
    advance(&mut run, ms(3_000));
    run.apply(Action::Crash(L1.into())).unwrap();
    advance(&mut run, ms(3_500));
    let detector = run.clock().unwrap().failure_detector_of_leader(L0).unwrap();
    assert_eq!((detector.rival, detector.timeout), (Some(L1), ms(1_000)));
    assert!(detector.unanswered_pings > 0);

    advance(&mut run, detector.deadline.saturating_sub(ms(1)));
    assert_eq!(next_timed_action(&run), Some((detector.deadline, Action::Timeout(L0))));
    advance(&mut run, ms(7_000));
    let metrics = run.clock().unwrap().metrics();
    let marks: Vec<_> = metrics.marks_since(ms(2_000)).map(|(_, mark)| mark).collect();
    assert!(matches!(marks[..], [TimeAxisMark::Crash(_), TimeAxisMark::Election(_)]));
}

#[test]
fn long_timeout_is_named_as_the_reason_for_a_stall() {
    let mut simulation =
        simulate(&setup(3, 2), settings_with(BackOff::Fixed, ms(5_000)), ms(3_000));
    let stall_reason = |simulation: &Simulation, now| {
        timed_stall_reason(simulation.state(), simulation.clock(), now)
    };
    assert_eq!(stall_reason(&simulation, ms(3_000)), None);
    simulation.apply_at(ms(3_000), &Action::Crash(L1.into())).unwrap();
    simulation.run_until_just_before(ms(6_000)).unwrap();
    let expected = "R0 needs slot 5's decision, but no leader takes over until a timeout.";
    assert_eq!(stall_reason(&simulation, ms(6_000)).as_deref(), Some(expected));
}

#[test]
fn each_plot_bar_measures_the_commands_completed_in_its_interval() {
    let mut simulation = simulate(&setup(3, 2), exact_delays(), ms(3_100));
    for slow in [1, 2] {
        let action = Action::Slow(AcceptorId(slow).into());
        simulation.apply_at(ms(3_100), &action).unwrap();
    }
    simulation.run_until_just_before(ms(12_000)).unwrap();
    let metrics = simulation.clock().metrics();
    let bars = |quantity, width: u64| -> Vec<f64> {
        let starts = (0..12_000).step_by(width as usize);
        starts.map(|start| metrics.bar_height(quantity, ms(start)..ms(start + width))).collect()
    };
    // Commands complete every 600 ms up to 3 s, and then every 2.4 s.
    let per_second = [1, 2, 1, 1, 0, 1, 0, 1, 0, 0, 1, 0].map(f64::from);
    assert_eq!(bars(PlotQuantity::Throughput, 1_000), per_second);
    assert_eq!(bars(PlotQuantity::Throughput, 500), per_second.map(|bar| [bar; 2]).concat());
    assert_eq!(bars(PlotQuantity::Throughput, 4_000), [1.25, 0.5, 0.25]);
    assert_eq!(bars(PlotQuantity::Latency, 4_000), [600.0, 2_400.0, 2_400.0]);
}

#[test]
fn quickly_restarted_leader_is_replaced_although_it_is_up() {
    let mut simulation = simulate(&setup(3, 2), exact_delays(), ms(3_000));
    simulation.apply_at(ms(3_000), &Action::Restart(L1.into())).unwrap();
    simulation.run_until_just_before(ms(8_000)).unwrap();
    assert!(!simulation.clock().is_stalled(ms(8_000)));
    assert_eq!(election_count(&simulation), 3);
}

#[test]
fn restarted_leader_does_not_disturb_an_active_one() {
    let mut simulation = simulate(&setup(3, 2), exact_delays(), ms(1_000));
    simulation.apply_at(ms(1_000), &Action::Restart(L0.into())).unwrap();
    simulation.run_until_just_before(ms(5_000)).unwrap();
    assert_eq!(simulation.clock().failure_detector_of_leader(L0).unwrap().rival, None);
    assert_eq!(election_count(&simulation), 2);
}

#[test]
fn leader_is_replaced_after_the_retired_acceptors_are_shut_down() {
    let mut setup = setup(3, 2);
    setup.cluster.standby = 3;
    let mut simulation = simulate(&setup, TimingSettings::default(), ms(0));
    let mut apply_at = |time, line| {
        simulation.run_until_just_before(time).unwrap();
        let action = parse_action(line, &simulation.state().world).unwrap();
        simulation.apply_at(time, &action).unwrap();
    };
    apply_at(ms(500), "reconfigure A3 A4 A5");
    for line in ["crash A0", "crash A1", "crash A2", "restart L0", "crash L1"] {
        apply_at(ms(6_000), line);
    }
    apply_at(ms(10_000), "restart L1");
    apply_at(ms(12_000), "crash L0");
    simulation.run_until_just_before(ms(18_000)).unwrap();
    assert!(!simulation.clock().is_stalled(ms(18_000)));
}

fn timeout_of_l0(simulation: &Simulation) -> Duration {
    let detector = simulation.clock().failure_detector_of_leader(L0);
    detector.expect("L0 is passive").timeout
}

/// An active leader has no failure detector, so its timeout shows only once it is preempted.
fn timeout_after_preempting_l0(mut simulation: Simulation) -> Duration {
    let now = simulation.clock().now();
    for line in ["restart L1", "elect L1 99.1"] {
        let action = parse_action(line, &simulation.state().world).unwrap();
        simulation.apply_at(now, &action).unwrap();
    }
    simulation.run_until_just_before(now + ms(1_000)).unwrap();
    timeout_of_l0(&simulation)
}

#[test]
fn adaptive_timeout_doubles_on_preemption_and_shrinks_with_each_command() {
    let settings = TimingSettings { back_off: BackOff::Adaptive, ..exact_delays() };
    let mut simulation = simulate(&setup(3, 2), settings, ms(1_200));
    assert_eq!(timeout_of_l0(&simulation), ms(2_000));
    simulation.apply_at(ms(1_200), &Action::Crash(L1.into())).unwrap();
    while simulation.clock().measure(ms(0)..ms(10_000)).commands < 5 {
        let (time, action) = next_action_due_by(&simulation, ms(10_000)).unwrap();
        simulation.apply_at(time, &action).unwrap();
    }
    let shrunk = timeout_after_preempting_l0(simulation.clone()) / 2;
    assert!((ms(1_950)..ms(2_000)).contains(&shrunk), "{shrunk:?}");
    simulation.run_until_just_before(ms(70_000)).unwrap();
    assert_eq!(timeout_after_preempting_l0(simulation) / 2, ms(1_000));
}

#[test]
fn going_back_restores_the_clock_and_replays_the_same_steps() {
    let mut run = timed_run(TimingSettings::default());
    advance(&mut run, ms(1_000));
    let (middle, clock) = (run.current_node_id(), format!("{:?}", run.clock()));
    advance(&mut run, ms(2_000));
    let end = run.current_node_id();
    run.jump(middle);
    assert_eq!(format!("{:?}", run.clock()), clock);
    advance(&mut run, ms(2_000));
    assert_eq!(run.current_node_id(), end);
}

#[test]
fn delivering_early_does_not_advance_the_clock() {
    let mut run = timed_run(exact_delays());
    advance(&mut run, ms(0));
    let envelope = run.messages_in_flight().next().unwrap().envelope.clone();
    assert_eq!(run.clock().unwrap().arrival_time(&envelope), Some(ms(100)));
    run.apply(Action::Deliver(envelope.clone())).unwrap();
    let clock = run.clock().unwrap();
    assert_eq!((clock.now(), clock.arrival_time(&envelope)), (ms(0), None));
}

#[test]
fn changing_a_setting_keeps_the_metrics_and_marks_the_change() {
    let mut run = timed_run(TimingSettings::default());
    advance(&mut run, ms(2_000));
    let before = run.clock().unwrap().measure(ms(0)..ms(2_000));
    run.set_timing(Some(settings_with(BackOff::Adaptive, ms(1_000)))).unwrap();
    let clock = run.clock().unwrap();
    assert!(before.commands > 0);
    assert_eq!(clock.measure(ms(0)..ms(2_000)), before);
    let mark = TimeAxisMark::TimingChange(TimingSetting::BackOff(BackOff::Adaptive));
    assert_eq!(clock.metrics().marks_since(ms(0)).last(), Some((clock.now(), mark)));
}

#[test]
fn measurements_of_an_interval_do_not_change_as_the_run_goes_on() {
    let mut simulation = simulate(&setup(3, 2), TimingSettings::default(), ms(2_999));
    let early = simulation.clock().measure(ms(1_000)..ms(3_000));
    simulation.run_until_just_before(ms(5_000)).unwrap();
    assert_eq!(simulation.clock().measure(ms(1_000)..ms(3_000)), early);
}

#[test]
fn saved_run_reopens_with_the_clocks_of_all_branches() {
    let mut run = RunTree::new(setup(3, 2)).unwrap();
    run.apply_line("elect L0").unwrap();
    run.set_timing(Some(TimingSettings::default())).unwrap();
    advance(&mut run, ms(900));
    let fork = run.current_node_id();
    let eager = settings_with(BackOff::AtOnce, ms(300));
    for settings in [Some(eager), None, Some(TimingSettings::default())] {
        run.jump(fork);
        run.set_timing(settings).unwrap();
        run.apply_at_time(ms(901), Action::Crash(L0.into())).unwrap();
        advance(&mut run, ms(2_500));
    }
    let text = scenario_from_run(&run, "").to_ron();
    let scenario = Scenario::parse("saved.ron", &text).unwrap();
    let mut reopened = run_from_scenario(&scenario).unwrap();
    let clocks = |run: &mut RunTree| -> BTreeSet<String> {
        let ends = run.branches().into_iter().map(|branch| branch.end);
        let clock_at = |end| {
            run.jump(end);
            format!("{:?}", run.clock())
        };
        ends.map(clock_at).collect()
    };
    assert_eq!(clocks(&mut run).len(), 3);
    assert_eq!(clocks(&mut reopened), clocks(&mut run));
}

#[test]
fn malformed_timestamp_is_rejected_and_changes_nothing() {
    let mut run = RunTree::new(Setup::default()).unwrap();
    for (line, message) in [
        ("at noon: elect L0", "`at 1250ms: crash L0`"),
        ("at 5ms with speed=2: elect L0", "is not a timing setting"),
        ("at 5ms with delay=0: elect L0", "the delay must be from 1"),
        ("at 5ms: heal", "not partitioned"),
    ] {
        let error = run.apply_line(line).unwrap_err().to_string();
        assert!(error.contains(message), "{error}");
        assert!(run.clock().is_none());
    }
}

fn random_fault(rng: &mut Rng, world: &World) -> Option<Action> {
    let machines: Vec<Machine> = Machine::all(world.cluster()).collect();
    let machine = *rng.pick(&machines)?;
    if world.cluster().standby > 0 && rng.next_below(3) == 0 {
        return reconfiguration(world);
    }
    Some(match rng.next_below(5) {
        0 => {
            let (left, right) = machines.iter().partition(|_| rng.next_below(2) == 0);
            Action::Partition(match rng.next_below(3) {
                0 => Partition::one_way(&left, &right)?,
                _ => Partition::new([left, right])?,
            })
        }
        1 if world.has_network_fault() => Action::Heal,
        1 => Action::Slow(machine),
        2 | 3 if world.is_machine_up(machine) => Action::Crash(machine),
        _ => Action::Restart(machine),
    })
}

fn repairs(world: &World, cluster: Cluster) -> Vec<Action> {
    let crashed = Machine::all(cluster).filter(|&machine| !world.is_machine_up(machine));
    let heal = world.has_network_fault().then_some(Action::Heal);
    crashed.map(Action::Restart).chain(heal).collect()
}

/// Injects faults and reconfigurations for 8 s and repairs everything. Then every client must be
/// answered again.
fn check_faulty_run(seed: u64) {
    let mut rng = Rng::new(seed);
    let mut setup = match seed % 7 {
        0..3 => reconfigurable_setup(seed),
        _ => random_setup(seed),
    };
    if !seed.is_multiple_of(4) {
        setup.options.duplicate_request = OnDuplicateRequest::Answer;
    }
    let reliable_network = TimingSettings {
        seed,
        back_off: *rng.pick(&[BackOff::Fixed, BackOff::Adaptive]).unwrap(),
        ..TimingSettings::default()
    };
    let lossy_network = TimingSettings {
        loss_percent: rng.next_below(25) as u8,
        jitter_percent: rng.next_below(100) as u8,
        ..reliable_network.clone()
    };
    // With `Rescout`, preempted leaders retry at once and may duel forever.
    let must_recover = setup.options.on_preempted == OnPreempted::Wait;
    let mut simulation = simulate(&setup, lossy_network, ms(0));
    let mut now = ms(0);
    while now < ms(8_000) {
        now += ms(rng.next_below(1_500) as u64);
        simulation.run_until_just_before(now).unwrap();
        if let Some(fault) = random_fault(&mut rng, &simulation.state().world) {
            simulation.apply_at(now, &fault).unwrap();
        }
    }
    simulation.set_timing(reliable_network).unwrap();
    for repair in repairs(&simulation.state().world, setup.cluster) {
        simulation.apply_at(now, &repair).unwrap();
    }
    if must_recover {
        assert!(answers_all_clients_again(&mut simulation, now), "seed {seed}: no progress");
    }
    let violated = simulation.state().monitor.ever_violated_invariants();
    assert!(violated.is_empty(), "seed {seed}: {violated:?}");
}

/// Runs `simulation` from the time `start` until every client has a response to a new command.
/// Returns `false` if the cluster goes 30 s without any response, or takes more than 120 s in all.
/// A backlog of reconfigurations can take more than 30 s, even though responses keep arriving.
fn answers_all_clients_again(simulation: &mut Simulation, start: Duration) -> bool {
    let response_count = |simulation: &Simulation| -> usize {
        let clients = simulation.state().world.clients();
        clients.iter().map(|client| client.state.responses.len()).sum()
    };
    let first_new = simulation.state().world.context().commands.len();
    let mut latest_response = start;
    while !has_answered_all_clients_since(&simulation.state().world, first_new) {
        let deadline = (latest_response + ms(30_000)).min(start + ms(120_000));
        let Some((time, action)) = next_action_due_by(simulation, deadline) else {
            return false;
        };
        let count_before = response_count(simulation);
        simulation.apply_at(time, &action).unwrap();
        if response_count(simulation) > count_before {
            latest_response = time;
        }
    }
    true
}

fn has_answered_all_clients_since(world: &World, first_command: usize) -> bool {
    world.clients().iter().all(|client| {
        let newest = client.state.responses.keys().next_back();
        newest.is_some_and(|command| command.index() >= first_command)
    })
}

#[test]
fn faulty_runs_stay_safe_and_recover() {
    for seed in crate::seeds(crate::scaled_case_count(30)) {
        check_faulty_run(seed);
    }
}

#[test]
#[ignore = "takes minutes without --release"]
fn a_thousand_faulty_runs_stay_safe_and_recover() {
    for seed in crate::seeds(1_000) {
        check_faulty_run(seed);
    }
}
