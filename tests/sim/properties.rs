//! Properties of random runs of correct Paxos: nothing panics, no invariant is violated, and every
//! action survives formatting and parsing.

use paxoscope::protocol::{
    ClientId, Cluster, LeaderStart, LocalDelivery, OnDuplicateRequest, OnLowerP2b, OnPreempted, Op,
    P2aRule, ProtocolConfig, Slot,
};
use paxoscope::sim::rng::Rng;
use paxoscope::sim::{Action, ClientRequest, Setup, State, World};
use paxoscope::syntax::{Scenario, format_action, parse_action};
use strum::VariantArray;

use crate::common::random_run::Schedule;
use crate::rounds;
use crate::common::playback::Playback;

const STEPS: usize = 2_000;

fn pick<T: Clone>(rng: &mut Rng, from: &[T]) -> T {
    rng.pick(from).expect("a non-empty slice").clone()
}

/// Returns a random cluster and protocol variant.
fn setup(rng: &mut Rng) -> Setup {
    let cluster = Cluster {
        acceptors: pick(rng, &[1, 2, 3, 3, 4, 5]),
        leaders: pick(rng, &[1, 2, 3]),
        replicas: pick(rng, &[1, 2, 3]),
        clients: pick(rng, &[1, 2]),
        ..Cluster::default()
    };
    let cluster = if rng.below(4) == 0 {
        Cluster::colocated(cluster.acceptors, cluster.clients)
    } else {
        cluster
    };
    let config = ProtocolConfig {
        on_preempted: pick(rng, OnPreempted::VARIANTS),
        p2a: pick(rng, P2aRule::VARIANTS),
        lower_p2b: pick(rng, OnLowerP2b::VARIANTS),
        first_slot: pick(rng, &[Slot(0), Slot(1)]),
        window: pick(rng, &[1, 2, 5]),
        start: pick(rng, LeaderStart::VARIANTS),
        local: pick(rng, LocalDelivery::VARIANTS),
        duplicate_request: pick(rng, OnDuplicateRequest::VARIANTS),
        ..ProtocolConfig::default()
    };
    let workload = (0..12)
        .map(|number| ClientRequest {
            client: ClientId(number % cluster.clients),
            op: op(rng, usize::from(number)),
        })
        .collect();
    Setup {
        cluster,
        config,
        workload,
        proposals: Vec::new(),
    }
}

fn op(rng: &mut Rng, number: usize) -> Op {
    let key = format!("k{}", rng.below(3));
    match number % 4 {
        0 => Op::Put {
            key,
            value: format!("v{number}"),
        },
        1 => Op::Append {
            key,
            value: "+(1,".to_owned(),
        },
        2 => Op::Get { key },
        _ => Op::Noop,
    }
}

fn assert_round_trips(action: &Action, world: &World) {
    let text = format_action(action, world);
    assert_eq!(parse_action(&text, world).as_ref(), Ok(action), "{text}");
}

fn check_random_run(seed: u64, setup: &Setup) -> State {
    let mut state = State::new(setup).expect("a valid setup");
    let mut schedule = Schedule::new(seed, Schedule::FAULTS);
    for step in 0..STEPS {
        let world = &state.world;
        let action = schedule.next(world).expect("an enabled action");
        if step % 10 == 0 {
            assert_round_trips(&action, world);
        }
        if step % 500 == 0 {
            for enabled in world.enabled() {
                assert_round_trips(&enabled, world);
                assert!(
                    world.clone().apply(&enabled).is_ok(),
                    "seed {seed}, step {step}: {enabled:?}"
                );
            }
        }
        state
            .apply(&action)
            .unwrap_or_else(|error| panic!("{action:?}: {error}"));
        assert_eq!(
            state.monitor.violations(),
            [],
            "seed {seed}, step {step}, {setup:?}"
        );
    }
    // A commander that exits on a lower ballot can leave a slot undecided forever.
    let is_decided = state.history().decided(Slot(2)).next().is_some();
    assert!(
        is_decided || setup.config.lower_p2b == OnLowerP2b::Exit,
        "seed {seed} decides too little: {setup:?}"
    );
    state
}

#[test]
fn random_runs_of_correct_variants_violate_no_invariant() {
    for seed in 0..rounds(10) {
        check_random_run(seed, &setup(&mut Rng::new(seed)));
    }
}

/// Returns `text` after one to four random replacements, deletions, copies or insertions.
fn mutated(rng: &mut Rng, text: &str) -> String {
    let mut chars: Vec<char> = text.chars().collect();
    let alphabet: Vec<char> =
        "()[]{}\"'`\\,:;.>|/*#r0179-+AZaz_ \n\t\0\u{1b}\u{feff}⟨⟩→é\u{10ffff}"
            .chars()
            .collect();
    for _ in 0..=rng.below(4) {
        let index = rng.below(chars.len().max(1));
        match rng.below(4) {
            0 if index < chars.len() => chars[index] = pick(rng, &alphabet),
            1 if index < chars.len() => drop(chars.remove(index)),
            2 if index < chars.len() => {
                let end = (index + 1 + rng.below(20)).min(chars.len());
                let piece = chars[index..end].to_vec();
                let to = rng.below(chars.len());
                chars.splice(to..to, piece);
            }
            _ => chars.insert(index.min(chars.len()), pick(rng, &alphabet)),
        }
    }
    chars.into_iter().collect()
}

#[test]
fn mutated_input_parses_or_gives_a_located_error() {
    let rng = &mut Rng::new(7);
    let scenario = include_str!("../scenarios/worked_trace.ron");
    for _ in 0..rounds(500) {
        let text = mutated(rng, scenario);
        match Scenario::parse("mutated.ron", &text) {
            Ok(scenario) => {
                let again = Scenario::parse("again.ron", &scenario.to_ron());
                assert_eq!(again.as_ref(), Ok(&scenario), "{text}");
                let steps = scenario
                    .run()
                    .expect("a valid setup")
                    .filter_map(Result::err);
                for error in steps {
                    assert!(is_printable_line(&error.to_string()), "{error}");
                }
            }
            Err(error) => {
                let lines = text.split('\n').count();
                assert!(
                    (1..=lines).contains(&error.position.line) && error.position.column > 0,
                    "{error}"
                );
                assert!(is_printable_line(&error.to_string()), "{error}");
            }
        }
    }
    let mut world = World::new(&setup(rng)).expect("a valid setup");
    let mut schedule = Schedule::new(7, Schedule::FAULTS);
    for _ in 0..rounds(1_000) {
        let action = schedule.next(&world).expect("an enabled action");
        let text = mutated(rng, &format_action(&action, &world));
        match parse_action(&text, &world) {
            Ok(parsed) => assert_round_trips(&parsed, &world),
            Err(error) => {
                assert!(is_printable_line(&error.to_string()), "{error}");
                assert!(
                    (1..=text.chars().count() + 1).contains(&error.column),
                    "{text:?}: {error}"
                );
            }
        }
        world.apply(&action).unwrap();
    }
}

fn is_printable_line(text: &str) -> bool {
    !text.is_empty() && !text.chars().any(char::is_control)
}
