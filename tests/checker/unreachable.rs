//! What is said to be impossible is tried against the engine: timers fire, messages are doubled and lost, processes fail and
//! come back. Nothing of that may lead where a search found no way with as many elections and requests, or to what is
//! answered without a search.

use crate::checker::stateright_model::{Used, budget};
use crate::rounds;
use paxoscope::checker::{BreadthFirstSearch, Goal, Query, SearchLimits, SearchOutcome};
use paxoscope::protocol::{Bug, CommandId, Slot};
use paxoscope::sim::rng::Rng;
use paxoscope::sim::{Action, ActionKind, Machine, State, World};
use paxoscope::syntax::{Scenario, format_action, parse_action, parse_ron};

/// How many steps a run has before the question.
const MOST_STEPS: u64 = 40;
/// How many runs try to refute an answer, and how many steps each has.
const RUNS: usize = 60;
const STEPS: usize = 50;
/// Where a search stops: then it says nothing that could be refuted.
const MOST_STATES: usize = 20_000;

/// What may happen without being counted, and what only as often as the search allowed it.
const FREE: &str = "duplicate=*,crash=*,restart=*,resend=*";

fn start(rng: &mut Rng) -> Scenario {
    let acceptors = rng.pick(&[1, 2, 3]).unwrap();
    let replicas = rng.pick(&[1, 2]).unwrap();
    let bug = if rng.below(3) == 0 {
        rng.pick(Bug::ALL).unwrap().name()
    } else {
        ""
    };
    // From a copy, so that the other rounds stay as they are.
    let local = if rng.clone().below(4) == 0 {
        "stepped"
    } else {
        "instant"
    };
    let text = |bug: &str| {
        format!(
            "(format: 1, cluster: (acceptors: {acceptors}, replicas: {replicas}), rules: (local: {local}, bugs: [{bug}]),
              workload: [\"C0 put k A\", \"C0 put k B\"])"
        )
    };
    let is_possible = |scenario: &Scenario| State::new(&scenario.setup).is_ok();
    let with_bug = Scenario::parse("random", &text(bug))
        .ok()
        .filter(is_possible);
    with_bug.unwrap_or_else(|| Scenario::parse("random", &text("")).unwrap())
}

/// A state after some steps, and the steps.
fn some_state(rng: &mut Rng) -> (State, Vec<String>) {
    let mut state = State::new(&start(rng).setup).unwrap();
    let mut steps = vec![format!("{:?}", state.world.context().config.bugs)];
    for _ in 0..rng.below(MOST_STEPS as usize) {
        let enabled = state.world.enabled();
        let likely: Vec<&Action> = enabled
            .iter()
            .filter(|one| matches!(one, Action::Deliver(_)))
            .collect();
        let any = if rng.below(3) > 0 {
            rng.pick(&likely).copied()
        } else {
            rng.pick(&enabled)
        };
        let cut = parse_action("partition A0", &state.world)
            .ok()
            .filter(|_| rng.below(60) == 0);
        let Some(action) = cut.or(any.cloned()) else {
            continue;
        };
        let text = format_action(&action, &state.world);
        if state.apply(&action).is_ok() {
            steps.push(text);
        }
    }
    if rng.below(2) == 0 {
        let in_flight: Vec<_> = state.world.network().all_copies().cloned().collect();
        for envelope in in_flight {
            _ = state.apply(&Action::Drop(envelope));
        }
        steps.push("drop all".to_owned());
    }
    (state, steps)
}

/// What people ask then.
fn goal(rng: &mut Rng) -> (String, Goal) {
    let asked = *rng
        .pick(&[
            "Active(\"L0\")",
            "Active(\"L1\")",
            "Chosen(1, \"A\")",
            "Chosen(1, \"B\")",
            "Chosen(2, \"A\")",
            "Chosen(2, \"B\")",
            "",
        ])
        .unwrap();
    if asked.is_empty() {
        return ("sold twice".to_owned(), Goal::AgreementViolated);
    }
    (
        asked.to_owned(),
        Goal::Predicate(parse_ron("goal", asked).unwrap()),
    )
}

/// Whether a state is one that can't be.
type IsImpossible = Box<dyn Fn(&State) -> bool>;

/// What is answered without a search.
fn ruled_out(state: &State) -> Vec<(String, IsImpossible)> {
    let mut all: Vec<(String, IsImpossible)> = Vec::new();
    if state.is_chosen_final() {
        all.push((
            "for ever".to_owned(),
            Box::new(|state| state.violates_agreement()),
        ));
    }
    let commands = (0..state.world.context().commands.len() as u16).map(CommandId);
    for (command, slot) in commands.flat_map(|command| [1, 2, 3].map(|slot| (command, Slot(slot))))
    {
        if state.is_chosen_final() && !state.may_choose(slot, command) {
            let is_chosen =
                move |state: &State| state.history().chosen(slot).any(|(one, _)| one == command);
            all.push((
                format!("slot {slot}: nobody asks for {command}"),
                Box::new(is_chosen),
            ));
        }
    }
    all
}

/// What happens next: mostly something arrives, else each kind of action is as likely as the others. Lists no more than it
/// needs, for that takes most of the time.
fn next(rng: &mut Rng, world: &World, left: &mut Used, calm: usize) -> Option<Action> {
    let arriving: Vec<_> = world.deliverable().collect();
    if rng.below(calm) > 0 && !arriving.is_empty() {
        return rng
            .pick(&arriving)
            .map(|one| Action::Deliver((*one).clone()));
    }
    let at = rng.below(left.len());
    let (verb, times) = &mut left[at];
    let action = rng
        .pick(&world.enabled_of_kind(*verb))
        .filter(|_| *times != Some(0))?
        .clone();
    *times = times.map(|times| times - 1);
    Some(action)
}

/// A run that refutes a no, if one is found. Some machines neither fail nor come back in it.
fn refuted(
    rng: &mut Rng,
    start: &State,
    is_impossible: impl Fn(&State) -> bool,
    (allowed, unchanged): (&Used, &[Machine]),
) -> Option<Vec<String>> {
    (0..RUNS).find_map(|_| {
        let (mut state, mut left, mut done) = (start.clone(), allowed.clone(), Vec::new());
        let calm = *rng.pick(&[3, 8, 20])?;
        for _ in 0..STEPS {
            let is_left_alone = |action: &Action| {
                matches!(action, Action::Crash(machine) | Action::Restart(machine) if unchanged.contains(machine))
            };
            let drawn = (0..8).find_map(|_| next(rng, &state.world, &mut left, calm));
            let Some(action) = drawn.filter(|action| !is_left_alone(action)) else { continue };
            state.apply(&action).unwrap();
            done.push(action);
            if is_impossible(&state) {
                return Some(texts(start, &done));
            }
        }
        None
    })
}

fn texts(start: &State, actions: &[Action]) -> Vec<String> {
    let mut world = start.world.clone();
    let text = |action| {
        let text = format_action(action, &world);
        world.apply(action).unwrap();
        text
    };
    actions.iter().map(text).collect()
}

/// Whether the search said no. What is answered without one is tried, too.
fn doubted(seed: u64) -> bool {
    let rng = &mut Rng::new(seed);
    let (state, steps) = some_state(rng);
    let ruled_out = ruled_out(&state);
    let is_impossible = |state: &State| {
        ruled_out
            .iter()
            .any(|(_, is_impossible)| is_impossible(state))
    };
    // As the answer says, what is down stays down.
    let mut unchanged: Vec<Machine> = Machine::all(state.world.cluster())
        .filter(|one| !state.world.is_machine_up(*one))
        .collect();
    if !ruled_out.is_empty()
        && let Some(run) = refuted(
            rng,
            &state,
            is_impossible,
            (&budget(&format!("{FREE},request,elect=*")), &unchanged),
        )
    {
        let claims: Vec<_> = ruled_out.iter().map(|(claim, _)| claim).collect();
        panic!("seed {seed}: not all of {claims:?}\nafter {steps:?}\nbut {run:?}");
    }
    let (asked, goal) = goal(rng);
    let question = Query::new(&state, goal.clone());
    if goal.is_reached_in(&state) {
        return false;
    }
    let limits = SearchLimits {
        max_states: Some(MOST_STATES),
        ..SearchLimits::default()
    };
    let mut search = BreadthFirstSearch::new(&state, Query { limits, ..question });
    if search.run_to_completion() != SearchOutcome::Exhausted {
        return false;
    }
    let elections = if goal == Goal::AgreementViolated {
        3
    } else {
        2
    };
    let assumptions = search.assumptions();
    // An answer that names restarts means no more than it names.
    let is_named = |verb: &ActionKind| search.query().budget.allows(*verb);
    let named = [
        ActionKind::Restart,
        ActionKind::Resend,
        ActionKind::Duplicate,
    ]
    .into_iter()
    .filter(is_named)
    .map(ActionKind::name);
    let free = if is_named(&ActionKind::Restart) {
        named.collect::<Vec<_>>().join(",")
    } else {
        FREE.to_owned()
    };
    let allowed = budget(&format!("{free},request,elect={elections}"));
    if assumptions.no_replica_restarts {
        unchanged.extend(
            state
                .world
                .cluster()
                .replicas()
                .map(|replica| Machine::Process(replica.into())),
        );
    }
    if let Some(run) = refuted(
        rng,
        &state,
        |state| goal.is_reached_in(state),
        (&allowed, &unchanged),
    ) {
        panic!("seed {seed}: {asked}: {assumptions:?}\nafter {steps:?}\nbut {run:?}");
    }
    true
}

/// How often the search said no in these rounds.
fn times_no(seeds: std::ops::Range<u64>) -> usize {
    seeds.filter(|seed| doubted(*seed)).count()
}

#[test]
fn a_search_that_says_no_is_right() {
    let times = times_no(0..rounds(10)) as u64;
    assert!(times >= rounds(1), "{times}");
}

/// `NO_FIRST=10000` asks others.
#[test]
#[ignore = "minutes with --release"]
fn a_search_that_says_no_is_right_ten_thousand_times() {
    let first = std::env::var("NO_FIRST").map_or(0, |text| text.parse().unwrap());
    for rounds in (first..first + 10_000).step_by(500) {
        println!("{rounds}: {} times no", times_no(rounds..rounds + 500));
    }
}
