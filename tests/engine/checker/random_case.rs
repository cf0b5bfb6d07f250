//! Generates small random search problems. Each has a scenario that leads to the start state, a
//! goal, and a budget, which limits the actions other than deliveries.

use std::fmt;

use paxoscope::engine::checker::Goal;
use paxoscope::engine::protocol::{
    Bug, LeaderStart, LocalDelivery, OnDuplicateRequest, OnLowerP2b, OnPreempted, P2aRule,
    StableField,
};
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::sim::{Action, Predicate, PredicateSignature, State, World};
use paxoscope::engine::syntax::{Scenario, format_action, parse_ron};
use strum::VariantArray;

use crate::common::playback::Playback;

pub(super) struct Case {
    pub(super) scenario: Scenario,
    /// The final state of `scenario`, where the search starts.
    pub(super) state: State,
    pub(super) goal: Goal,
    goal_text: String,
    /// The budget, in the syntax of `parse_allowance`.
    pub(super) budget: String,
}

impl fmt::Display for Case {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let scenario = self.scenario.to_ron();
        write!(f, "goal: {}\nbudget: {}\n{scenario}", self.goal_text, self.budget)
    }
}

fn pick<T: Copy>(rng: &mut Rng, items: &[T]) -> T {
    *rng.pick(items).unwrap()
}

/// Returns a scenario that is small enough for a naive search.
fn random_scenario(rng: &mut Rng) -> Scenario {
    let (acceptors, leaders) = (pick(rng, &[1, 2, 2, 3]), pick(rng, &[1, 2, 2]));
    let (replicas, clients) = (pick(rng, &[1, 1, 2]), pick(rng, &[0, 1]));
    let proposals = match (rng.next_below(4), leaders) {
        (0, _) => "",
        (1, _) | (_, 1) => "\"propose L0 1 put k A\"",
        _ => "\"propose L0 1 put k A\", \"propose L1 1 put k B\"",
    };
    let workload = match (clients, rng.next_below(3)) {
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
          actions: [{proposals}], workload: [{workload}])"
    );
    let mut scenario = Scenario::parse("random", &text).unwrap();
    let options = &mut scenario.options;
    options.on_preempted = pick(rng, OnPreempted::VARIANTS);
    options.p2a = pick(rng, P2aRule::VARIANTS);
    options.lower_p2b = pick(rng, OnLowerP2b::VARIANTS);
    options.start = pick(rng, LeaderStart::VARIANTS);
    options.local = pick(rng, LocalDelivery::VARIANTS);
    options.duplicate_request = pick(rng, OnDuplicateRequest::VARIANTS);
    options.window = pick(rng, &[1, 5]);
    if rng.next_below(3) == 0 {
        options.stable =
            StableField::ALL.iter().copied().filter(|_| rng.next_below(2) == 0).collect();
    }
    for _ in 0..rng.next_below(3) {
        let without_bug = scenario.options.clone();
        scenario.options.bugs.insert(pick(rng, Bug::ALL));
        if World::new(&scenario.setup().unwrap()).is_err() {
            scenario.options = without_bug;
        }
    }
    scenario
}

/// Appends up to 20 random actions to `scenario`.
fn append_random_actions(rng: &mut Rng, scenario: &mut Scenario) {
    let mut start = Playback::new(scenario).unwrap();
    assert!(start.by_ref().all(|step| step.is_ok()));
    let mut world = start.state().world.clone();
    let max_steps = pick(rng, &[0, 0, 2, 5, 10, 20]);
    for _ in 0..rng.next_below(max_steps + 1) {
        let enabled = world.enabled_actions();
        let fault_free: Vec<&Action> = enabled
            .iter()
            .filter(|action| matches!(action, Action::Deliver(_) | Action::Submit(..)))
            .collect();
        let action =
            if rng.next_below(3) > 0 { rng.pick(&fault_free).copied() } else { rng.pick(&enabled) };
        let text = match (action, rng.next_below(12)) {
            (_, 0) => random_option_change(rng),
            (_, 1) if rng.next_below(3) == 0 => "partition A0 | L0".to_owned(),
            (Some(action), _) => format_action(action, &world),
            (None, _) => continue,
        };
        let mut longer = scenario.clone();
        longer.actions.push(text.into());
        let mut run = Playback::new(&longer).unwrap();
        if run.by_ref().all(|step| step.is_ok()) {
            world = run.state().world.clone();
            drop(run);
            *scenario = longer;
        }
    }
}

fn random_option_change(rng: &mut Rng) -> String {
    let sign = pick(rng, &["+", "-"]);
    match rng.next_below(7) {
        0 => format!("option on_preempted {}", pick(rng, OnPreempted::VARIANTS)),
        1 => format!("option p2a {}", pick(rng, P2aRule::VARIANTS)),
        2 => format!("option local {}", pick(rng, LocalDelivery::VARIANTS)),
        3 => format!("option window {}", 1 + rng.next_below(5)),
        4 => format!("option stable {sign}{}", pick(rng, StableField::ALL).name()),
        5 => format!("option bugs -{}", pick(rng, Bug::ALL).name()),
        _ => format!("option bugs +{}", pick(rng, Bug::ALL).name()),
    }
}

/// Returns a budget that allows only a few kinds of action, usually once each.
fn random_budget(rng: &mut Rng) -> String {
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
        "submit",
        "submit",
    ] {
        if rng.next_below(6) == 0 && !list.iter().any(|item: &String| item.starts_with(name)) {
            list.push(match rng.next_below(6) {
                0 => format!("{name}=2"),
                1 if name != "duplicate" && name != "elect" => format!("{name}=*"),
                _ => format!("{name}=1"),
            });
        }
    }
    list.join(",")
}

/// Returns values for a predicate's `parameter` that are likely to occur in a random run.
fn example_arguments(parameter: &str) -> Vec<String> {
    let examples: &[&str] = match parameter {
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
        "times" => &["3", "1", "2"],
        _ => panic!("add example arguments for `{parameter}`"),
    };
    examples.iter().map(|&example| example.to_owned()).collect()
}

fn atomic_signatures() -> impl Iterator<Item = &'static PredicateSignature> {
    Predicate::SIGNATURES
        .iter()
        .filter(|signature| !signature.parameters[0].starts_with("predicate"))
}

fn random_atom(rng: &mut Rng) -> String {
    let signatures: Vec<_> = atomic_signatures().collect();
    let signature = rng.pick(&signatures).unwrap();
    let arguments: Vec<_> = signature
        .parameters
        .iter()
        .map(|parameter| rng.pick(&example_arguments(parameter)).unwrap().clone())
        .collect();
    format!("{}({})", signature.name, arguments.join(", "))
}

fn random_predicate(rng: &mut Rng, depth: usize) -> String {
    if depth == 0 {
        return random_atom(rng);
    }
    let (one, other) = (random_predicate(rng, depth - 1), random_predicate(rng, depth - 1));
    match rng.next_below(10) {
        0..=2 => format!("All([{one}, {other}])"),
        3 => format!("Any([{one}, {other}])"),
        4 | 5 => format!("Not({one})"),
        _ => one,
    }
}

pub(super) fn random_case(seed: u64) -> Case {
    let mut rng = Rng::new(seed);
    let rng = &mut rng;
    let mut scenario = random_scenario(rng);
    append_random_actions(rng, &mut scenario);
    let budget = random_budget(rng);
    let mut run = Playback::new(&scenario).unwrap();
    let goal_depth = rng.next_below(4);
    let (goal_text, goal) = if goal_depth == 0 {
        ("agreement is violated".to_owned(), Goal::AgreementViolated)
    } else {
        let text = random_predicate(rng, goal_depth - 1);
        let predicate = parse_ron::<Predicate>("find", &text).unwrap();
        (text, Goal::Predicate(predicate))
    };
    for step in run.by_ref() {
        step.unwrap();
    }
    let state = run.state().clone();
    drop(run);
    Case { scenario, state, goal, goal_text, budget }
}
