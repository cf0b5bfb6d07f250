//! Checks the conclusions about performance that students should draw from timed mode, such as
//! "failover takes longer as the log grows". They must hold for many seeds, so the bounds are
//! loose.
//!
//! Each run plays a timetable, a list of lines such as `at 12s: crash leader`.

use std::time::Duration;

use paxoscope::engine::sim::{Measurements, Simulation, State, TimingSettings};
use paxoscope::engine::syntax::{FieldPath, Scenario};
use paxoscope::engine::timeline::{TimedRun, run_from_scenario};

const DUELING_CLUSTER: &str = "leaders: 3, clients: 2";

fn scenario(cluster: &str, window: u32, lines: &[&str]) -> Scenario {
    let text = format!(
        "(format: 1, cluster: ({cluster}), options: (duplicate_request: answer, window: {window}), \
         timetable: {lines:?})"
    );
    Scenario::parse("timetable.ron", &text).unwrap()
}

fn play(scenario: &Scenario, seed: u64) -> Simulation {
    let settings = TimingSettings { seed, ..TimingSettings::default() };
    let mut simulation =
        Simulation::new(State::new(&scenario.setup().unwrap()).unwrap(), settings).unwrap();
    simulation.play_timetable(&FieldPath::ROOT, &scenario.timetable).unwrap();
    let violated = simulation.state().monitor.ever_violated_invariants();
    assert!(violated.is_empty(), "seed {seed}: {violated:?}");
    simulation
}

fn measure_between(simulation: &Simulation, start: u64, end: u64) -> Measurements {
    simulation.clock().measure(Duration::from_secs(start)..Duration::from_secs(end))
}

fn duel_stalls_and_back_off_ends_it(seed: u64) {
    let lines = ["at 5s with back-off=at-once", "at 11s with back-off=fixed", "at 18s"];
    let run = play(&scenario(DUELING_CLUSTER, 5, &lines), seed);
    let [before, during, after] =
        [(1, 5), (6, 11), (14, 18)].map(|(start, end)| measure_between(&run, start, end));
    assert!(before.throughput > 2.0, "{before:?}");
    assert!(during.commands == 0 && during.elections > 10, "{during:?}");
    assert!(after.throughput > 2.0 && after.elections == 0, "{after:?}");
}

/// Whether the leaders duel depends on a race, so only some of the seeds have to stall.
#[test]
fn two_leaders_can_duel_even_with_an_empty_log() {
    let lines = ["at 0s with back-off=at-once: option garbage_collection true", "at 5s"];
    let duel = scenario("leaders: 2, clients: 2", 5, &lines);
    let stalled = (1..=8).filter(|&seed| measure_between(&play(&duel, seed), 0, 5).commands == 0);
    assert!(stalled.count() >= 3);
}

fn short_timeout_lowers_throughput_and_long_timeout_delays_failover(seed: u64) {
    let run = |settings: &str, end: &str| {
        let first = format!("at 0s with {settings}");
        play(&scenario("leaders: 3", 5, &[&first, "at 12s", end]), seed)
    };
    let crash_after = |settings| {
        let mut run = run(settings, "at 12s: crash leader");
        run.run_until_just_before(Duration::from_secs(22)).unwrap();
        [measure_between(&run, 0, 12), measure_between(&run, 11, 22)]
    };
    let short = measure_between(&run("timeout=100", "at 12s"), 0, 12);
    let [usual, usual_failover] = crash_after("timeout=1000");
    let [long, long_failover] = crash_after("timeout=5000");
    let [adaptive, _] = crash_after("timeout=100 back-off=adaptive");
    assert!(short.commands * 3 < usual.commands * 2, "{short:?}");
    assert!(short.elections > 5 * usual.elections, "{short:?}");
    assert_eq!(long.commands, usual.commands);
    let extra_gap = long_failover.longest_gap.saturating_sub(usual_failover.longest_gap);
    assert!(extra_gap > Duration::from_secs(3), "{extra_gap:?}");
    assert!(adaptive.commands > short.commands && adaptive.elections * 2 < short.elections);
}

fn disk_write_is_paid_once_per_command(seed: u64) {
    let latency = |disk: u32| {
        let first = format!("at 0s with disk={disk}");
        let run = play(&scenario("leaders: 2", 5, &[&first, "at 15s"]), seed);
        measure_between(&run, 2, 15).median_latency.unwrap()
    };
    let extra = latency(200).saturating_sub(latency(0));
    assert!((170..230).contains(&extra.as_millis()), "{extra:?}");
}

fn failover_grows_with_the_log(seed: u64) {
    let gap = |crash: u64| {
        let lines = [format!("at {crash}s: crash leader"), format!("at {}s", crash + 8)];
        let run = play(&scenario("leaders: 2", 5, &[&lines[0], &lines[1]]), seed);
        measure_between(&run, crash - 1, crash + 8).longest_gap
    };
    let (early, late) = (gap(10), gap(70));
    assert!(late > early * 2, "{early:?} and {late:?}");
}

fn garbage_collection_keeps_failover_short(seed: u64) {
    let gap = |crash: u64| {
        let lines = [
            "at 0s: option garbage_collection true",
            &format!("at {crash}s: crash leader"),
            &format!("at {}s", crash + 5),
        ];
        let run = play(&scenario("leaders: 2", 5, &lines), seed);
        measure_between(&run, crash - 1, crash + 5).longest_gap
    };
    let (early, late) = (gap(10), gap(100));
    println!("with garbage collection: {early:?} and {late:?}");
    assert!(late <= early.mul_f64(1.5), "{early:?} and {late:?}");
}

/// Checks that the throughput is close to the most that a fully busy leader can achieve. The leader
/// handles `2 * acceptors + 2` messages per command: one proposal, a p2a and a p2b for each
/// acceptor, and one decision. Each message takes it 5 ms.
fn leader_saturates_at_the_analytic_bound(seed: u64) {
    for acceptors in [3, 5, 9] {
        let cluster = format!("acceptors: {acceptors}, replicas: 1, clients: 32");
        let measured = measure_between(&play(&scenario(&cluster, 50, &["at 10s"]), seed), 4, 10);
        let bound = 1.0 / (f64::from(2 * acceptors + 2) * 0.005);
        assert!((measured.throughput / bound - 1.0).abs() < 0.1, "{bound}: {measured:?}");
        assert!(measured.leader_utilization > 0.95, "{measured:?}");
        assert!(measured.acceptor_utilization < 0.3, "{measured:?}");
    }
}

const CONCLUSIONS: [fn(u64); 6] = [
    duel_stalls_and_back_off_ends_it,
    short_timeout_lowers_throughput_and_long_timeout_delays_failover,
    disk_write_is_paid_once_per_command,
    failover_grows_with_the_log,
    garbage_collection_keeps_failover_short,
    leader_saturates_at_the_analytic_bound,
];

fn check_conclusions(seeds: impl Iterator<Item = u64>) {
    for seed in seeds {
        println!("seed {seed}");
        for check in CONCLUSIONS {
            check(seed);
        }
    }
}

#[test]
fn conclusions_hold_for_one_seed() {
    check_conclusions(1..=1);
}

#[test]
#[ignore = "takes minutes without --release"]
fn conclusions_hold_for_twenty_seeds() {
    check_conclusions(1..=20);
}

#[test]
#[ignore = "takes a minute without --release"]
fn backlog_drains_after_the_leader_of_99_clients_crashes() {
    let run = play(&scenario("clients: 99", 50, &["at 10s: crash leader", "at 70s"]), 1);
    assert!(measure_between(&run, 50, 70).throughput > 5.0);
    assert!(run.state().world.network().all_copies().count() < 1_000);
}

#[test]
fn run_tree_and_simulation_agree_on_a_timetable() {
    let lines = [
        "at 0s with delay=50 jitter=5",
        "at 1s: slow A0; partition A1 > leader",
        "at 1.5s with timeout=300: heal; crash leader",
        "at 3s",
    ];
    let scenario = scenario("leaders: 2", 5, &lines);
    let mut recorded = run_from_scenario(&scenario).unwrap();
    recorded.jump_to_end();
    let simulation = play(&scenario, TimingSettings::default().seed);
    assert_eq!(recorded.world(), &simulation.state().world);
    let whole = Duration::ZERO..Duration::from_secs(3);
    assert_eq!(recorded.clock().unwrap().measure(whole), measure_between(&simulation, 0, 3));
    assert_eq!(recorded.first_step_that_skips_time(), None);
}
