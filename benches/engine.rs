//! The speed of the simulator, the model checker and the `RunTree`, which records a run's steps.
//!
//! The `long_run` benchmarks take the length of the run as their argument. Except for loading and
//! saving, their times should grow at most with the logarithm of that length.

#![allow(clippy::unwrap_used)]

use divan::counter::ItemsCount;
use divan::{Bencher, black_box};
use paxoscope::engine::checker::{BreadthFirstSearch, Budget, Goal, Query};
use paxoscope::engine::protocol::{ClientId, LeaderId, Op};
use paxoscope::engine::sim::{Action, ActionKind, Setup, State};

fn main() {
    divan::main();
}

fn put() -> Action {
    let op = Op::Put { key: "k1".into(), value: "v1".into() };
    Action::Submit(ClientId(0), op)
}

/// Actions per second in a short run: alone, with invariant checks, and with each step recorded.
mod short_run {
    use super::{Action, Bencher, ItemsCount, LeaderId, Setup, State, black_box, put};

    const REQUESTS: usize = 20;

    /// Returns a schedule that elects a leader and completes the requests one at a time.
    fn schedule(start: &State) -> Vec<Action> {
        let mut world = start.world.clone();
        let mut schedule = Vec::new();
        let requests = std::iter::repeat_with(put).take(REQUESTS);
        for first in [Action::StartElection(LeaderId(0))].into_iter().chain(requests) {
            let mut next = Some(first);
            while let Some(action) = next {
                world.apply(&action).unwrap();
                schedule.push(action);
                next = world.deliverable_messages().next().cloned().map(Action::Deliver);
            }
        }
        schedule
    }

    fn replay(bencher: Bencher<'_, '_>, apply: fn(&mut State, &Action)) {
        let start = State::new(&Setup::default()).unwrap();
        let schedule = schedule(&start);
        bencher.counter(ItemsCount::new(schedule.len())).bench(|| {
            let mut state = start.clone();
            for action in &schedule {
                apply(&mut state, action);
            }
            state
        });
    }

    #[divan::bench]
    fn world_only(bencher: Bencher<'_, '_>) {
        replay(bencher, |state, action| {
            black_box(state.world.apply(action).unwrap());
        });
    }

    #[divan::bench]
    fn with_invariants(bencher: Bencher<'_, '_>) {
        replay(bencher, |state, action| {
            black_box(state.apply(action).unwrap());
        });
    }

    #[divan::bench]
    fn with_invariants_and_steps(bencher: Bencher<'_, '_>) {
        replay(bencher, |state, action| {
            *state = state.step(action.clone()).unwrap().after;
        });
    }
}

/// States per second of a breadth-first search with two requests and two elections.
#[divan::bench(sample_count = 5)]
fn model_checker(bencher: Bencher<'_, '_>) {
    const STATES: usize = 50_000;
    let mut start = State::new(&Setup::default()).unwrap();
    start.apply(&put()).unwrap();
    start.apply(&put()).unwrap();
    let query = Query {
        goal: Goal::AgreementViolated,
        budget: Budget::default().with_limit(ActionKind::Elect, Some(2)),
        max_states: Some(STATES),
    };
    bencher
        .counter(ItemsCount::new(STATES))
        .bench(|| BreadthFirstSearch::new(&start, query.clone()).run_to_completion());
}

mod long_run {
    use paxoscope::engine::sim::CommandSubmissionMode;
    use paxoscope::engine::timeline::{
        RunTree, run_from_scenario, scenario_from_run, suggested_action,
    };

    use super::{Action, Bencher, ItemsCount, LeaderId, Setup, black_box};

    const LENGTHS: [u32; 4] = [100, 1_000, 10_000, 20_000];

    /// The steps at which another leader takes over and proposes every earlier slot again.
    const ELECTIONS: [(u32, LeaderId); 3] =
        [(500, LeaderId(1)), (3_000, LeaderId(0)), (12_000, LeaderId(1))];

    /// Steps differ in cost, so each sample takes enough of them to complete several commands.
    const STEPS_PER_SAMPLE: u32 = 60;

    fn take_step(run: &mut RunTree) {
        let election = ELECTIONS.iter().find(|(step, _)| *step == run.step_number());
        let action = match election {
            Some(&(_, leader)) => Action::StartElection(leader),
            None => suggested_action(run, CommandSubmissionMode::Continuous).unwrap(),
        };
        run.apply(action).unwrap();
    }

    fn run_of_length(length: u32) -> RunTree {
        let mut run = RunTree::new(Setup::default()).unwrap();
        while run.step_number() < length {
            take_step(&mut run);
        }
        run
    }

    /// Asks the tree for everything that one screen of the sandbox shows.
    fn query_for_redraw(run: &RunTree) {
        black_box((run.state(), run.last_step(), run.length_including_steps_ahead()));
        black_box(run.quorum_completing_votes().next());
        black_box((run.costs(), run.state().monitor.violations()));
        black_box(run.messages_in_flight().collect::<Vec<_>>());
        if let Some(slot) = run.history().last_used_slot() {
            black_box(run.history().chosen_commands_in_slot(slot).collect::<Vec<_>>());
            black_box(run.history().votes_in_slot(slot).collect::<Vec<_>>());
        }
    }

    /// Picks the next action and applies it. Divan's "items" are steps.
    #[divan::bench(args = LENGTHS, sample_count = 20)]
    fn step(bencher: Bencher<'_, '_>, length: u32) {
        let run = run_of_length(length - 1);
        let fresh_copy = || {
            let mut copy = run.clone();
            // A clone has no spare capacity, so its first step would reallocate.
            take_step(&mut copy);
            copy
        };
        bencher
            .counter(ItemsCount::new(STEPS_PER_SAMPLE))
            .with_inputs(fresh_copy)
            .bench_local_refs(|run| {
                for _ in 0..STEPS_PER_SAMPLE {
                    take_step(run);
                }
            });
    }

    #[divan::bench(args = LENGTHS)]
    fn redraw_queries(bencher: Bencher<'_, '_>, length: u32) {
        let run = run_of_length(length);
        bencher.bench_local(|| query_for_redraw(&run));
    }

    #[divan::bench(args = LENGTHS)]
    fn back_and_forward(bencher: Bencher<'_, '_>, length: u32) {
        let mut run = run_of_length(length);
        bencher.bench_local(|| (run.back(), run.forward()));
    }

    #[divan::bench(args = LENGTHS)]
    fn jump_to_middle_and_end(bencher: Bencher<'_, '_>, length: u32) {
        let mut run = run_of_length(length);
        bencher.bench_local(|| {
            run.jump_to_step(black_box(length / 2));
            run.jump_to_end();
        });
    }

    /// Replays a saved run, and prepares its first screen.
    #[divan::bench(args = LENGTHS, sample_count = 3)]
    fn load(bencher: Bencher<'_, '_>, length: u32) {
        let scenario = scenario_from_run(&run_of_length(length), "");
        bencher.bench_local(|| run_from_scenario(&scenario).inspect(query_for_redraw));
    }

    /// The part of saving that can't move to a background thread. It copies a pointer per step.
    #[divan::bench(args = LENGTHS, sample_count = 20)]
    fn snapshot_for_saving(bencher: Bencher<'_, '_>, length: u32) {
        let run = run_of_length(length);
        bencher.bench_local(|| scenario_from_run(&run, ""));
    }
}
