//! Soundness of negative answers.
//!
//! When a search is exhausted, or the simulator rules a state out without searching, random runs
//! try to reach that state anyway. They may use faults that the search did not try.

use paxoscope::checker::{BreadthFirstSearch, Goal, Query, SearchOutcome};
use paxoscope::protocol::{Bug, CommandId, MessageKind, ProcessId, Slot};
use paxoscope::sim::rng::Rng;
use paxoscope::sim::{Action, ActionKind, Machine, State, World};
use paxoscope::syntax::{Scenario, format_action, parse_action, parse_ron};

use super::env_or;
use super::stateright_model::{Allowance, parse_allowance};
use crate::rounds;

/// Maximum length of the random prefix before the search.
const MAX_PREFIX_STEPS: usize = 40;
/// Number of random runs that try to refute each claim.
const RUNS: usize = 60;
const STEPS_PER_RUN: usize = 50;
/// A search that hits this limit makes no claim, so its time is wasted. A debug build checks more
/// claims per second with many small searches.
const MAX_STATES: usize = if cfg!(debug_assertions) {
    1_000
} else {
    20_000
};

/// Faults that a negative answer is supposed to withstand in any number.
const UNLIMITED_FAULTS: &str = "duplicate=*,crash=*,restart=*,resend=*";

fn random_scenario(rng: &mut Rng) -> Scenario {
    let acceptors = rng.pick(&[1, 2, 3]).unwrap();
    let replicas = rng.pick(&[1, 2]).unwrap();
    let bug = if rng.next_below(3) == 0 {
        rng.pick(Bug::ALL).unwrap().name()
    } else {
        ""
    };
    let local = if rng.next_below(4) == 0 {
        "stepped"
    } else {
        "instant"
    };
    let text = |bug: &str| {
        format!(
            "(format: 1, cluster: (acceptors: {acceptors}, replicas: {replicas}),
              rules: (local: {local}, bugs: [{bug}]),
              workload: [\"C0 put k A\", \"C0 put k B\"])"
        )
    };
    let is_valid = |scenario: &Scenario| State::new(&scenario.setup).is_ok();
    let with_bug = Scenario::parse("random", &text(bug)).ok().filter(is_valid);
    with_bug.unwrap_or_else(|| Scenario::parse("random", &text("")).unwrap())
}

/// Returns a state after a random prefix, and a description of that prefix.
fn random_state(rng: &mut Rng) -> (State, Vec<String>) {
    let mut state = State::new(&random_scenario(rng).setup).unwrap();
    let mut steps = vec![format!("{:?}", state.world.context().options.bugs)];
    for _ in 0..rng.next_below(MAX_PREFIX_STEPS) {
        let enabled = state.world.enabled_actions();
        let deliveries: Vec<&Action> = enabled
            .iter()
            .filter(|action| matches!(action, Action::Deliver(_)))
            .collect();
        let action = if rng.next_below(3) > 0 {
            rng.pick(&deliveries).copied()
        } else {
            rng.pick(&enabled)
        };
        let partition = parse_action("partition A0", &state.world)
            .ok()
            .filter(|_| rng.next_below(60) == 0);
        let Some(action) = partition.or(action.cloned()) else {
            continue;
        };
        let text = format_action(&action, &state.world);
        if state.apply(&action).is_ok() {
            steps.push(text);
        }
    }
    if rng.next_below(2) == 0 {
        let in_flight: Vec<_> = state.world.network().all_copies().cloned().collect();
        for envelope in in_flight {
            _ = state.apply(&Action::Drop(envelope));
        }
        steps.push("drop all".to_owned());
    }
    (state, steps)
}

/// Returns one of the goals that the "Can it happen that…?" screen offers.
fn random_goal(rng: &mut Rng) -> Goal {
    let predicates = [
        Some("Active(L0)"),
        Some("Active(L1)"),
        Some("Chosen(1, A)"),
        Some("Chosen(1, B)"),
        Some("Chosen(2, A)"),
        Some("Chosen(2, B)"),
        None,
    ];
    match rng.pick(&predicates).unwrap() {
        Some(text) => Goal::Predicate(parse_ron("goal", text).unwrap()),
        None => Goal::AgreementViolated,
    }
}

/// Tests whether a state contradicts a claim.
type IsRefuted = Box<dyn Fn(&State) -> bool>;

/// Returns the claims that the simulator makes about the future of `state` without searching.
fn static_claims(state: &State) -> Vec<(String, IsRefuted)> {
    let mut claims: Vec<(String, IsRefuted)> = Vec::new();
    if state.will_chosen_stay_chosen() {
        claims.push((
            "agreement holds from now on".to_owned(),
            Box::new(|state| state.violates_agreement()),
        ));
    }
    let commands = (0..state.world.context().commands.len() as u16).map(CommandId);
    for (command, slot) in commands.flat_map(|command| [1, 2, 3].map(|slot| (command, Slot(slot))))
    {
        if state.will_chosen_stay_chosen() && !state.may_choose(slot, command) {
            let is_chosen = move |state: &State| {
                state
                    .history()
                    .chosen_commands_in_slot(slot)
                    .any(|(chosen, _)| chosen == command)
            };
            claims.push((
                format!("{command} is never chosen in slot {slot}"),
                Box::new(is_chosen),
            ));
        }
    }
    claims
}

/// Picks a delivery or, one time in `fault_one_in`, an action of a random kind from `allowance`.
fn random_action(
    rng: &mut Rng,
    world: &World,
    allowance: &mut Allowance,
    fault_one_in: usize,
) -> Option<Action> {
    let deliverable: Vec<_> = world.deliverable_messages().collect();
    if rng.next_below(fault_one_in) > 0 && !deliverable.is_empty() {
        return rng
            .pick(&deliverable)
            .map(|envelope| Action::Deliver((*envelope).clone()));
    }
    let index = rng.next_below(allowance.len());
    let (kind, limit) = &mut allowance[index];
    let action = rng
        .pick(&world.enabled_actions_of_kind(*kind))
        .filter(|_| *limit != Some(0))?
        .clone();
    *limit = limit.map(|limit| limit - 1);
    Some(action)
}

/// Returns a random run from `start` to a state that satisfies `is_refuted`, if it finds one.
///
/// The run takes no action that `is_excluded`.
fn find_refutation(
    rng: &mut Rng,
    start: &State,
    is_refuted: impl Fn(&State) -> bool,
    allowance: &Allowance,
    is_excluded: impl Fn(&Action) -> bool,
) -> Option<Vec<String>> {
    for _ in 0..RUNS {
        let mut state = start.clone();
        let mut allowance = allowance.clone();
        let mut schedule = Vec::new();
        let fault_one_in = *rng.pick(&[3, 8, 20]).unwrap();
        for _ in 0..STEPS_PER_RUN {
            let attempt = |_| random_action(rng, &state.world, &mut allowance, fault_one_in);
            let action = (0..8).find_map(attempt);
            let Some(action) = action.filter(|action| !is_excluded(action)) else {
                continue;
            };
            state.apply(&action).unwrap();
            schedule.push(action);
            if is_refuted(&state) {
                return Some(format_schedule(start, &schedule));
            }
        }
    }
    None
}

fn crashes_or_restarts(action: &Action, machines: &[Machine]) -> bool {
    matches!(action, Action::Crash(machine) | Action::Restart(machine) if machines.contains(machine))
}

fn repeats_a_request(action: &Action) -> bool {
    match action {
        Action::Resend(process) => matches!(process, ProcessId::Client(_)),
        Action::Duplicate(envelope) => envelope.message.kind() == MessageKind::Request,
        _ => false,
    }
}

fn format_schedule(start: &State, actions: &[Action]) -> Vec<String> {
    let mut world = start.world.clone();
    let text = |action| {
        let text = format_action(action, &world);
        world.apply(action).unwrap();
        text
    };
    actions.iter().map(text).collect()
}

/// Tries to refute what the simulator rules out in `state` without a search.
fn check_static_claims(rng: &mut Rng, state: &State, context: &str) {
    let (claims, checks): (Vec<_>, Vec<_>) = static_claims(state).into_iter().unzip();
    if claims.is_empty() {
        return;
    }
    let is_refuted = |state: &State| checks.iter().any(|check| check(state));
    let allowance = parse_allowance(&format!("{UNLIMITED_FAULTS},request,elect=*"));
    // The claims assume that crashed machines stay down.
    let frozen: Vec<_> = state.world.crashed_machines().collect();
    let is_excluded = |action: &Action| crashes_or_restarts(action, &frozen);
    if let Some(run) = find_refutation(rng, state, is_refuted, &allowance, is_excluded) {
        panic!("{context}\none of {claims:?} is refuted by {run:?}");
    }
}

/// Searches for a random goal, and tries to refute the result if the search is exhausted.
///
/// Returns whether it was exhausted.
fn check_search(rng: &mut Rng, state: &State, context: &str) -> bool {
    let goal = random_goal(rng);
    let mut query = Query::new(state, goal.clone());
    query.max_states = Some(MAX_STATES);
    let mut search = BreadthFirstSearch::new(state, query);
    if search.run_to_completion() != SearchOutcome::Exhausted {
        return false;
    }

    let budget = search.query().budget;
    // Restarts are in the budget only if they lose state. Then the answer covers just the budget.
    let mut allowance = if budget.allows(ActionKind::Restart) {
        [
            ActionKind::Restart,
            ActionKind::Resend,
            ActionKind::Duplicate,
        ]
        .into_iter()
        .filter(|kind| budget.allows(*kind))
        .map(|kind| (kind, Some(1)))
        .collect()
    } else {
        parse_allowance(UNLIMITED_FAULTS)
    };
    allowance.push((ActionKind::Request, None));
    allowance.push((
        ActionKind::Elect,
        budget.remaining_of_kind(ActionKind::Elect),
    ));

    let mut frozen: Vec<_> = state.world.crashed_machines().collect();
    let caveats = search.unreachability_caveats();
    if caveats.no_replica_restarts {
        let replicas = state.world.cluster().replicas();
        frozen.extend(replicas.map(|replica| Machine::Process(replica.into())));
    }
    let is_excluded = |action: &Action| {
        crashes_or_restarts(action, &frozen)
            || (caveats.no_repeated_requests && repeats_a_request(action))
    };
    let is_refuted = |state: &State| goal.is_reached_in(state);
    if let Some(run) = find_refutation(rng, state, is_refuted, &allowance, is_excluded) {
        panic!("{context}\n{goal:?} was reported unreachable, but is reached by {run:?}");
    }
    true
}

/// Checks the claims for each seed, and returns the number of exhausted searches.
fn check_seeds(seeds: std::ops::Range<u64>) -> u64 {
    let mut exhausted = 0;
    for seed in seeds {
        let rng = &mut Rng::new(seed);
        let (state, prefix) = random_state(rng);
        let context = format!("seed {seed}, after {prefix:?}");
        check_static_claims(rng, &state, &context);
        exhausted += u64::from(check_search(rng, &state, &context));
    }
    exhausted
}

#[test]
fn goals_reported_unreachable_are_never_reached() {
    let exhausted = check_seeds(0..rounds(30));
    assert!(
        exhausted >= rounds(2),
        "only {exhausted} searches were exhausted"
    );
}

/// Set `FIRST_SEED` in the environment to check other cases.
#[test]
#[ignore = "minutes with --release"]
fn goals_reported_unreachable_are_never_reached_in_ten_thousand_cases() {
    let first = env_or("FIRST_SEED", 0);
    assert!(check_seeds(first..first + 10_000) > 0);
}
