//! Random runs under every rule: nothing panics, no invariant is ever violated, every action can be said and is
//! understood again.

// Helpers of tests are tests too, which clippy does not see.

use crate::common::playback::Play as _;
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

const STEPS: usize = 2_000;

fn pick<T: Clone>(random: &mut Rng, from: &[T]) -> T {
    random.pick(from).expect("something to pick").clone()
}

/// A cluster and rules of its own for every seed.
fn setup(random: &mut Rng) -> Setup {
    let cluster = Cluster {
        acceptors: pick(random, &[1, 2, 3, 3, 4, 5]),
        leaders: pick(random, &[1, 2, 3]),
        replicas: pick(random, &[1, 2, 3]),
        clients: pick(random, &[1, 2]),
        ..Cluster::default()
    };
    let cluster = if random.below(4) == 0 {
        Cluster::colocated(cluster.acceptors, cluster.clients)
    } else {
        cluster
    };
    let rules = ProtocolConfig {
        on_preempted: pick(random, OnPreempted::VARIANTS),
        p2a: pick(random, P2aRule::VARIANTS),
        lower_p2b: pick(random, OnLowerP2b::VARIANTS),
        first_slot: pick(random, &[Slot(0), Slot(1)]),
        window: pick(random, &[1, 2, 5]),
        start: pick(random, LeaderStart::VARIANTS),
        local: pick(random, LocalDelivery::VARIANTS),
        duplicate_request: pick(random, OnDuplicateRequest::VARIANTS),
        ..ProtocolConfig::default()
    };
    let workload = (0..12)
        .map(|number| ClientRequest {
            client: ClientId(number % cluster.clients),
            op: op(random, usize::from(number)),
        })
        .collect();
    Setup {
        cluster,
        config: rules,
        workload,
        proposals: Vec::new(),
    }
}

fn op(random: &mut Rng, number: usize) -> Op {
    let key = format!("k{}", random.below(3));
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

/// The action's text, parsed against the same world, is the action.
fn round_trip(action: &Action, world: &World) {
    let text = format_action(action, world);
    assert_eq!(parse_action(&text, world).as_ref(), Ok(action), "{text}");
}

fn play(seed: u64, setup: &Setup) -> State {
    let mut state = State::new(setup).expect("a sound setup");
    let mut schedule = Schedule::new(seed, Schedule::FAULTS);
    for step in 0..STEPS {
        let world = &state.world;
        let action = schedule.next(world).expect("something to do");
        if step % 10 == 0 {
            round_trip(&action, world);
        }
        if step % 500 == 0 {
            for enabled in world.enabled() {
                round_trip(&enabled, world);
                assert!(
                    world.clone().apply(&enabled).is_ok(),
                    "seed {seed}, step {step}: {enabled:?}"
                );
            }
        }
        state
            .apply(&action)
            .unwrap_or_else(|refusal| panic!("{action:?}: {refusal}"));
        assert_eq!(
            state.monitor.violations(),
            [],
            "seed {seed}, step {step}, {setup:?}"
        );
    }
    // A commander that gives up can leave a slot open for ever.
    let is_decided = state.history().decided(Slot(2)).next().is_some();
    assert!(
        is_decided || setup.config.lower_p2b == OnLowerP2b::Exit,
        "seed {seed} decides too little: {setup:?}"
    );
    state
}

#[test]
fn random_runs_hold() {
    for seed in 0..rounds(10) {
        play(seed, &setup(&mut Rng::new(seed)));
    }
}

/// One to four characters of the text replaced, removed, doubled or moved.
fn mutated(random: &mut Rng, text: &str) -> String {
    let mut chars: Vec<char> = text.chars().collect();
    let strange: Vec<char> = "()[]{}\"'`\\,:;.>|/*#r0179-+AZaz_ \n\t\0\u{1b}\u{feff}⟨⟩→é\u{10ffff}"
        .chars()
        .collect();
    for _ in 0..=random.below(4) {
        let at = random.below(chars.len().max(1));
        match random.below(4) {
            0 if at < chars.len() => chars[at] = pick(random, &strange),
            1 if at < chars.len() => drop(chars.remove(at)),
            2 if at < chars.len() => {
                let end = (at + 1 + random.below(20)).min(chars.len());
                let piece = chars[at..end].to_vec();
                let to = random.below(chars.len());
                chars.splice(to..to, piece);
            }
            _ => chars.insert(at.min(chars.len()), pick(random, &strange)),
        }
    }
    chars.into_iter().collect()
}

#[test]
fn no_text_makes_it_panic() {
    let random = &mut Rng::new(7);
    let scenario = include_str!("../scenarios/worked_trace.ron");
    for _ in 0..rounds(500) {
        let text = mutated(random, scenario);
        match Scenario::parse("mutated.ron", &text) {
            Ok(scenario) => {
                let again = Scenario::parse("again.ron", &scenario.to_ron());
                assert_eq!(again.as_ref(), Ok(&scenario), "{text}");
                let steps = scenario
                    .run()
                    .expect("a sound setup")
                    .filter_map(Result::err);
                for error in steps {
                    assert!(sentence(&error.to_string()), "{error}");
                }
            }
            Err(error) => {
                let lines = text.split('\n').count();
                assert!(
                    (1..=lines).contains(&error.position.line) && error.position.column > 0,
                    "{error}"
                );
                assert!(sentence(&error.to_string()), "{error}");
            }
        }
    }
    let mut world = World::new(&setup(random)).expect("a sound setup");
    let mut schedule = Schedule::new(7, Schedule::FAULTS);
    for _ in 0..rounds(1_000) {
        let action = schedule.next(&world).expect("something to do");
        let text = mutated(random, &format_action(&action, &world));
        match parse_action(&text, &world) {
            Ok(understood) => round_trip(&understood, &world),
            Err(error) => {
                assert!(sentence(&error.to_string()), "{error}");
                assert!(
                    (1..=text.chars().count() + 1).contains(&error.column),
                    "{text:?}: {error}"
                );
            }
        }
        world.apply(&action).unwrap();
    }
}

/// One line that a terminal can be given.
fn sentence(text: &str) -> bool {
    !text.is_empty() && !text.chars().any(char::is_control)
}
