//! Compares [`BreadthFirstSearch`] with a naive search that prunes nothing and compares whole
//! states. The shortest schedules (lists of actions) that they find must have the same length.

// The iteration order of the visited set is never observed.
#![allow(clippy::disallowed_types)]

use std::collections::HashSet;
use std::sync::atomic::{AtomicU64, Ordering};

use paxoscope::engine::checker::{BreadthFirstSearch, Query, SearchOutcome};
use paxoscope::engine::sim::Action;
use paxoscope::engine::syntax::{Scenario, format_action};

use super::random_case::{Case, random_case};
use super::stateright_model::{allowed_actions, parse_allowance, parse_budget};
use crate::common::playback::Playback;
use crate::full_case_count;

const MAX_NAIVE_STATES: usize = if cfg!(debug_assertions) { 250 } else { 2_000 };

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum NaiveOutcome {
    Found {
        length: usize,
    },
    Exhausted,
    /// No schedule of up to `depth` actions reaches the goal.
    GaveUp {
        depth: usize,
    },
}

fn naive_search(case: &Case) -> NaiveOutcome {
    if case.goal.is_reached_in(&case.state) {
        return NaiveOutcome::Found { length: 0 };
    }
    let mut visited = HashSet::new();
    let mut level = vec![(case.state.clone(), parse_allowance(&case.budget))];
    let mut depth = 0;
    while !level.is_empty() {
        for (state, allowance) in std::mem::take(&mut level) {
            for (action, allowance) in allowed_actions(&state.world, &allowance) {
                let next = state.step(action).unwrap().after;
                if case.goal.is_reached_in(&next) {
                    return NaiveOutcome::Found { length: depth + 1 };
                }
                if visited.insert((next.world.clone(), next.history().clone(), allowance.clone())) {
                    level.push((next, allowance));
                }
                if visited.len() > MAX_NAIVE_STATES {
                    return NaiveOutcome::GaveUp { depth };
                }
            }
        }
        depth += 1;
    }
    NaiveOutcome::Exhausted
}

fn assert_checker_agrees(case: &Case, expected: NaiveOutcome) {
    // The checker prunes, so with the same limit on states it gets at least as deep as the naive
    // search.
    let has_given_up = matches!(expected, NaiveOutcome::GaveUp { .. });
    let query = Query {
        goal: case.goal.clone(),
        budget: parse_budget(&case.budget),
        max_states: has_given_up.then_some(MAX_NAIVE_STATES + 1),
    };
    let actual = BreadthFirstSearch::new(&case.state, query).run_to_completion();
    match (expected, &actual) {
        (NaiveOutcome::Found { length }, SearchOutcome::Found { actions }) => {
            assert_eq!(actions.len(), length);
            assert_schedule_is_valid(case, actions);
        }
        (NaiveOutcome::GaveUp { depth }, SearchOutcome::Found { actions }) => {
            assert!(actions.len() > depth);
            assert_schedule_is_valid(case, actions);
        }
        (NaiveOutcome::Exhausted | NaiveOutcome::GaveUp { .. }, SearchOutcome::Exhausted)
        | (NaiveOutcome::GaveUp { .. }, SearchOutcome::LimitReached) => {}
        _ => panic!("expected {expected:?}, but the checker returned {actual:?}"),
    }
}

/// Checks that `schedule` stays within the budget, and that it reaches the goal with its last
/// action and no sooner. The schedule is first written to a scenario file and read back.
fn assert_schedule_is_valid(case: &Case, schedule: &[Action]) {
    let mut scenario = case.scenario.clone();
    let mut world = case.state.world.clone();
    let mut allowance = parse_allowance(&case.budget);
    for action in schedule {
        let line = format_action(action, &world);
        scenario.actions.push(line.into());
        (_, allowance) = allowed_actions(&world, &allowance)
            .into_iter()
            .find(|(allowed, _)| allowed == action)
            .unwrap_or_else(|| panic!("{action:?} exceeds the budget"));
        world.apply(action).unwrap();
    }

    let reloaded = Scenario::parse("found", &scenario.to_ron()).unwrap();
    assert_eq!(reloaded.actions, scenario.actions);
    let run = Playback::new(&reloaded).unwrap();
    let mut is_reached = vec![case.goal.is_reached_in(run.state())];
    is_reached.extend(run.map(|step| case.goal.is_reached_in(&step.unwrap().after)));
    let since_start = &is_reached[case.scenario.actions.len()..];
    let first_reached = since_start.iter().position(|reached| *reached);
    assert_eq!(first_reached, Some(schedule.len()), "{schedule:?}");
}

fn check_seed(seed: u64) -> NaiveOutcome {
    let case = random_case(seed);
    let check = std::panic::AssertUnwindSafe(|| {
        let expected = naive_search(&case);
        assert_checker_agrees(&case, expected);
        expected
    });
    std::panic::catch_unwind(check).unwrap_or_else(|_| panic!("seed {seed}\n{case}"))
}

/// Checks `count` consecutive seeds on all cores, and that the cases were not all trivial.
fn check_seeds(first: u64, count: u64) {
    let next_seed = AtomicU64::new(first);
    let worker = || {
        std::iter::repeat_with(|| next_seed.fetch_add(1, Ordering::Relaxed))
            .take_while(|seed| *seed < first + count)
            .map(check_seed)
            .collect::<Vec<_>>()
    };
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let outcomes: Vec<NaiveOutcome> = std::thread::scope(|scope| {
        let handles: Vec<_> = (0..threads).map(|_| scope.spawn(worker)).collect();
        handles.into_iter().flat_map(|handle| handle.join().unwrap()).collect()
    });

    let (mut trivial, mut found, mut exhausted) = (0, 0, 0);
    for outcome in outcomes {
        match outcome {
            NaiveOutcome::Found { length: 0 } => trivial += 1,
            NaiveOutcome::Found { .. } => found += 1,
            NaiveOutcome::Exhausted => exhausted += 1,
            NaiveOutcome::GaveUp { .. } => {}
        }
    }
    crate::assert_default_seeds_cover(
        trivial < count / 2 && found > 1 && exhausted > 1,
        format!(
            "of {count} cases, {trivial} were trivial, {found} found and {exhausted} exhausted"
        ),
    );
}

#[test]
fn checker_agrees_with_naive_search() {
    check_seeds(crate::first_seed() + 500, full_case_count(50));
}

#[test]
#[ignore = "minutes with --release"]
fn checker_agrees_with_naive_search_on_hundreds_of_cases() {
    check_seeds(crate::first_seed() + 1000, full_case_count(250));
}
