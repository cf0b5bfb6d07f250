//! Asks random questions: random clusters, rules, deliberate bugs, runs before the search, and faults. The search must
//! give the same answer as a slow one that leaves out nothing and compares whole states. The schedules that it finds are
//! written as text, and the engine replays them.

// Nobody sees the order of the states that were seen.
#![allow(clippy::disallowed_types)]

use std::collections::HashSet;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use crate::checker::stateright_model::{Used, budget, faults, possible};
use crate::common::playback::Play as _;
use crate::rounds;
use paxoscope::checker::{BreadthFirstSearch, Goal, LimitKind, Query, SearchLimits, SearchOutcome};
use paxoscope::protocol::{
    Bug, LeaderStart, LocalDelivery, OnDuplicateRequest, OnLowerP2b, OnPreempted, P2aRule,
    StableField,
};
use paxoscope::sim::rng::Rng;
use paxoscope::sim::{Action, History, Predicate, PredicateSignature, State, World};
use paxoscope::syntax::{Scenario, SourceLine, format_action, parse_ron};
use strum::VariantArray;

/// The most states that the slow search visits. In a debug build it is slower still.
const MOST: usize = if cfg!(debug_assertions) { 250 } else { 2_000 };

/// One question about one run.
struct Case {
    scenario: Scenario,
    state: State,
    goal: Goal,
    asked: String,
    allow: String,
}

impl Case {
    fn question(&self, limits: SearchLimits) -> Query {
        Query {
            goal: self.goal.clone(),
            budget: faults(&self.allow),
            limits,
        }
    }

    fn told(&self) -> String {
        format!(
            "{} --allow {}\n{}",
            self.asked,
            self.allow,
            self.scenario.to_ron()
        )
    }
}

/// What the slow search says.
#[derive(PartialEq, Eq, Debug)]
struct Truth {
    /// How long the shortest schedule is.
    shortest: Option<usize>,
    /// Every schedule of up to so many steps was looked at; `None` is all of them.
    depth: Option<usize>,
}

/// A breadth-first search that clones and compares whole states.
fn truth(case: &Case) -> Truth {
    if case.goal.is_reached_in(&case.state) {
        return Truth {
            shortest: Some(0),
            depth: None,
        };
    }
    let mut seen: HashSet<(World, History, Used)> = HashSet::new();
    let mut level = vec![(case.state.clone(), budget(&case.allow))];
    for depth in 0.. {
        let mut next = Vec::new();
        for (state, left) in &level {
            for (action, left) in possible(&state.world, left) {
                let after = state.step(action).unwrap().after;
                if case.goal.is_reached_in(&after) {
                    return Truth {
                        shortest: Some(depth + 1),
                        depth: Some(depth),
                    };
                }
                if seen.insert((after.world.clone(), after.history().clone(), left.clone())) {
                    next.push((after, left));
                }
                if seen.len() > MOST {
                    return Truth {
                        shortest: None,
                        depth: Some(depth),
                    };
                }
            }
        }
        if next.is_empty() {
            return Truth {
                shortest: None,
                depth: None,
            };
        }
        level = next;
    }
    panic!("there are endless depths")
}

/// Asks the search.
fn doubt(case: &Case, truth: &Truth) {
    let limits = SearchLimits {
        max_depth: truth.shortest.or(truth.depth),
        ..SearchLimits::default()
    };
    let found =
        match BreadthFirstSearch::new(&case.state, case.question(limits)).run_to_completion() {
            SearchOutcome::Found { actions, .. } => Some(actions),
            SearchOutcome::Exhausted => None,
            SearchOutcome::LimitReached(LimitKind::Depth) if truth.depth.is_some() => None,
            other @ SearchOutcome::LimitReached(_) => {
                panic!("{other:?}, but {truth:?}: {}", case.told())
            }
        };
    assert_eq!(
        found.as_ref().map(Vec::len),
        truth.shortest,
        "{}",
        case.told()
    );
    if let Some(actions) = found {
        replays(case, &actions);
    }
}

/// As text, a schedule leads to what is asked for with its last step, and not before; within what is allowed.
fn replays(case: &Case, actions: &[Action]) {
    let mut scenario = case.scenario.clone();
    let (mut world, mut left) = (case.state.world.clone(), budget(&case.allow));
    for action in actions {
        scenario
            .actions
            .push(std::sync::Arc::new(SourceLine::from(format_action(
                action, &world,
            ))));
        let mut allowed = possible(&world, &left).into_iter();
        (_, left) = allowed
            .find(|(other, _)| other == action)
            .unwrap_or_else(|| panic!("{action:?} is not allowed: {}", case.told()));
        world.apply(action).unwrap();
    }
    let read =
        Scenario::parse("found", &scenario.to_ron()).unwrap_or_else(|error| panic!("{error}"));
    assert_eq!(read.actions.len(), scenario.actions.len());
    let mut run = read.run().unwrap();
    let mut held = vec![case.goal.is_reached_in(run.state())];
    while let Some(step) = run.next() {
        step.unwrap_or_else(|error| panic!("{error}: {}", case.told()));
        held.push(case.goal.is_reached_in(run.state()));
    }
    let since = &held[case.scenario.actions.len()..];
    let first = since.iter().position(|holds| *holds);
    assert_eq!(first, Some(since.len() - 1), "{actions:?} {}", case.told());
}

fn some<T: Copy>(rng: &mut Rng, all: &[T]) -> T {
    *rng.pick(all).unwrap()
}

/// So little can happen that the slow search can look at it.
fn scenario(rng: &mut Rng) -> Scenario {
    let (acceptors, leaders) = (some(rng, &[1, 2, 2, 3]), some(rng, &[1, 2, 2]));
    let (replicas, clients) = (some(rng, &[1, 1, 2]), some(rng, &[0, 1]));
    let proposals = match (rng.below(4), leaders) {
        (0, _) => "",
        (1, _) | (_, 1) => "\"L0 1 put k A\"",
        _ => "\"L0 1 put k A\", \"L1 1 put k B\"",
    };
    let workload = match (clients, rng.below(3)) {
        (0, _) => "",
        (_, 0) => "\"C0 put k A\", \"C0 put k B\"",
        (_, 1) => "\"C0 put k A\", \"C0 get k\"",
        _ => "\"C0 put k A\"",
    };
    let cluster = if acceptors == leaders && leaders == replicas {
        format!("servers: {acceptors}")
    } else {
        format!("acceptors: {acceptors}, leaders: {leaders}, replicas: {replicas}")
    };
    let text = format!(
        "(format: 1, cluster: ({cluster}, clients: {clients}),
          proposals: [{proposals}], workload: [{workload}])"
    );
    let mut scenario = Scenario::parse("random", &text).unwrap();
    let rules = &mut scenario.setup.config;
    rules.on_preempted = some(rng, OnPreempted::VARIANTS);
    rules.p2a = some(rng, P2aRule::VARIANTS);
    rules.lower_p2b = some(rng, OnLowerP2b::VARIANTS);
    rules.start = some(rng, LeaderStart::VARIANTS);
    rules.local = some(rng, LocalDelivery::VARIANTS);
    rules.duplicate_request = some(rng, OnDuplicateRequest::VARIANTS);
    rules.window = some(rng, &[1, 5]);
    if rng.below(3) == 0 {
        rules.stable = StableField::ALL
            .into_iter()
            .filter(|_| rng.below(2) == 0)
            .collect();
    }
    for _ in 0..rng.below(3) {
        let plain = scenario.setup.clone();
        scenario.setup.config.bugs.insert(some(rng, Bug::ALL));
        if World::new(&scenario.setup).is_err() {
            scenario.setup = plain;
        }
    }
    scenario
}

/// Some steps before the search, as text.
fn lead_in(rng: &mut Rng, scenario: &mut Scenario) {
    let mut world = World::new(&scenario.setup).unwrap();
    let most = some(rng, &[0, 0, 2, 5, 10, 20]);
    for _ in 0..rng.below(most + 1) {
        let enabled = world.enabled();
        let plain: Vec<&Action> = enabled
            .iter()
            .filter(|one| matches!(one, Action::Deliver(_) | Action::Request(..)))
            .collect();
        let action = if rng.below(3) > 0 {
            rng.pick(&plain).copied()
        } else {
            rng.pick(&enabled)
        };
        let text = match (action, rng.below(12)) {
            (_, 0) => rule(rng),
            (_, 1) if rng.below(3) == 0 => "partition A0 | L0".to_owned(),
            (Some(action), _) => format_action(action, &world),
            (None, _) => continue,
        };
        let mut longer = scenario.clone();
        longer
            .actions
            .push(std::sync::Arc::new(SourceLine::from(text)));
        let mut run = longer.run().unwrap();
        if run.by_ref().all(|step| step.is_ok()) {
            world = run.state().world.clone();
            drop(run);
            *scenario = longer;
        }
    }
}

fn rule(rng: &mut Rng) -> String {
    let sign = some(rng, &["+", "-"]);
    match rng.below(7) {
        0 => format!("rule on_preempted {}", some(rng, OnPreempted::VARIANTS)),
        1 => format!("rule p2a {}", some(rng, P2aRule::VARIANTS)),
        2 => format!("rule local {}", some(rng, LocalDelivery::VARIANTS)),
        3 => format!("rule window {}", 1 + rng.below(5)),
        4 => format!("rule stable {sign}{}", some(rng, &StableField::ALL).name()),
        5 => format!("rule bugs -{}", some(rng, Bug::ALL).name()),
        _ => format!("rule bugs +{}", some(rng, Bug::ALL).name()),
    }
}

/// What may happen: few things, seldom.
fn allow(rng: &mut Rng) -> String {
    let mut list = Vec::new();
    for name in [
        "drop",
        "duplicate",
        "crash",
        "restart",
        "elect",
        "elect",
        "resend",
        "timeout",
        "request",
        "request",
    ] {
        if rng.below(6) == 0 && !list.iter().any(|one: &String| one.starts_with(name)) {
            list.push(match rng.below(6) {
                0 => format!("{name}=2"),
                1 if name != "duplicate" && name != "elect" => format!("{name}=*"),
                _ => format!("{name}=1"),
            });
        }
    }
    list.join(",")
}

/// What can stand in a place of a predicate.
fn examples(place: &str) -> Vec<String> {
    let examples: &[&str] = match place {
        "acceptor" => &["_", "\"A0\""],
        "ballot" => &["_", "\"0.0\"", "\"0.1\""],
        "ballot_num" => &["_", "\"0\"", "\"0.0\"", "\"1.0\""],
        "command" | "value" => &["_", "\"A\"", "\"B\""],
        "key" => &["_", "\"k\""],
        "leader" => &["_", "\"L0\""],
        "leader_or_acceptor" => &["_", "\"L0\"", "\"A0\""],
        "leader_or_replica" => &["_", "\"L0\"", "\"R0\""],
        "message" => &["_", "p1a", "p1b", "p2a", "p2b", "decision"],
        "process" | "process_or_server" => &["_", "\"A0\"", "\"L0\""],
        "replica" => &["_", "\"R0\""],
        "slot" => &["_", "1", "2"],
        "times" => &["AtLeast(3)", "AtMost(1)", "Exactly(2)"],
        _ => panic!("no example of `{place}`: add some that a random run may have"),
    };
    examples.iter().map(|&example| example.to_owned()).collect()
}

/// The predicates without parts.
fn forms() -> impl Iterator<Item = &'static PredicateSignature> {
    Predicate::FORMS
        .iter()
        .filter(|form| !form.parameters[0].starts_with("predicate"))
}

/// A random predicate without parts: each form as often as the others.
fn atom(rng: &mut Rng) -> String {
    let forms: Vec<_> = forms().collect();
    let form = rng.pick(&forms).unwrap();
    let places: Vec<_> = form
        .parameters
        .iter()
        .map(|place| rng.pick(&examples(place)).unwrap().clone())
        .collect();
    format!("{}({})", form.name, places.join(", "))
}

fn predicate(rng: &mut Rng, depth: usize) -> String {
    if depth == 0 {
        return atom(rng);
    }
    let (one, other) = (predicate(rng, depth - 1), predicate(rng, depth - 1));
    match rng.below(10) {
        0..=2 => format!("All([{one}, {other}])"),
        3 => format!("Any([{one}, {other}])"),
        4 | 5 => format!("Not({one})"),
        _ => one,
    }
}

/// A random question.
fn case(seed: u64) -> Case {
    let mut rng = Rng::new(seed);
    let rng = &mut rng;
    let mut scenario = scenario(rng);
    lead_in(rng, &mut scenario);
    let allow = allow(rng);
    let mut run = scenario.run().unwrap();
    let kind = rng.below(4);
    let (asked, goal) = if kind == 0 {
        ("sold twice".to_owned(), Goal::AgreementViolated)
    } else {
        let text = predicate(rng, kind - 1);
        let predicate = parse_ron::<paxoscope::sim::Predicate>("find", &text).unwrap();
        (text, Goal::Predicate(predicate))
    };
    for step in run.by_ref() {
        step.unwrap();
    }
    let state = run.state().clone();
    drop(run);
    Case {
        scenario,
        state,
        goal,
        asked,
        allow,
    }
}

/// How a case ended.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum Ending {
    /// It was so before the first step.
    AtOnce,
    Found,
    /// Every state was looked at.
    NotFound,
    Stopped,
}

/// So many cases from this seed on, on all cores.
fn doubt_all<T: Send>(first: u64, cases: u64, doubted: fn(u64) -> T) -> Vec<T> {
    let next = AtomicU64::new(first);
    let work = || {
        let seeds = std::iter::repeat_with(|| next.fetch_add(1, Relaxed))
            .take_while(|seed| *seed < first + cases);
        seeds.map(doubted).collect::<Vec<_>>()
    };
    let workers = std::thread::available_parallelism().map_or(1, usize::from);
    std::thread::scope(|scope| {
        let all: Vec<_> = (0..workers).map(|_| scope.spawn(work)).collect();
        all.into_iter()
            .flat_map(|worker| worker.join().unwrap())
            .collect()
    })
}

/// Of all cases, those that were found at once, found, and searched to the end in vain.
fn counts(all: &[Ending]) -> [usize; 4] {
    let count = |ending| all.iter().filter(|one| **one == ending).count();
    [
        all.len(),
        count(Ending::AtOnce),
        count(Ending::Found),
        count(Ending::NotFound),
    ]
}

/// Asks the case of this seed.
fn doubted(seed: u64) -> Ending {
    let case = case(seed);
    let told = format!("seed {seed}: {}", case.told());
    let truth = std::panic::catch_unwind(|| truth(&case)).unwrap_or_else(|_| panic!("{told}"));
    assert!(
        std::panic::catch_unwind(|| doubt(&case, &truth)).is_ok(),
        "{truth:?} {told}"
    );
    match truth {
        Truth {
            shortest: Some(0), ..
        } => Ending::AtOnce,
        Truth {
            shortest: Some(_), ..
        } => Ending::Found,
        Truth { depth: None, .. } => Ending::NotFound,
        Truth { .. } => Ending::Stopped,
    }
}

fn number(name: &str, usual: u64) -> u64 {
    std::env::var(name).map_or(usual, |text| text.parse().unwrap())
}

#[test]
fn it_does_not_lie() {
    let [asked, at_once, found, none] = counts(&doubt_all(500, rounds(50), doubted));
    assert!(
        asked as u64 > rounds(35) && at_once < asked / 2 && found > 1 && none > 1,
        "{asked} {at_once} {found} {none}"
    );
}

/// Hundreds of cases; `DOUBT_CASES=1000` asks more, `DOUBT_FIRST` others, and `DOUBT_STATES` searches further.
#[test]
#[ignore = "minutes with --release"]
fn it_does_not_lie_in_hundreds_of_cases() {
    let all = doubt_all(
        number("DOUBT_FIRST", 1000),
        number("DOUBT_CASES", 250),
        doubted,
    );
    println!("asked, at once, found, none: {:?}", counts(&all));
}
