//! Runs the log checker on event logs that the simulator exports, with and without injected bugs.

use paxoscope::cli::log_check::{LogError, check_log, export_log};
use paxoscope::engine::protocol::Bug;
use paxoscope::engine::sim::Setup;
use paxoscope::engine::syntax::Scenario;
use paxoscope::engine::timeline::{RunTree, run_from_scenario};
use proptest::prelude::*;
use proptest::sample::select;

use super::violation;
use crate::common::random_run::Schedule;
use crate::common::strategies::{correct_setup, schedule_seed, unsampled_cases};

const STEPS_PER_RUN: usize = 400;

fn random_run(setup: Setup, seed: u64) -> RunTree {
    let mut run = RunTree::new(setup).unwrap();
    let mut schedule = Schedule::new(seed, Schedule::FAULTS);
    for _ in 0..STEPS_PER_RUN {
        let Some(action) = schedule.next(run.world()) else {
            break;
        };
        run.apply(action).unwrap();
    }
    run
}

/// Returns `A`, `L` or `R` for the role that has `bug`. Returns `None` if a log can't show the bug,
/// because it affects only liveness, reconfigurations or reads.
fn buggy_role(bug: Bug) -> Option<char> {
    match bug {
        Bug::Amnesia
        | Bug::ForgetAccepted
        | Bug::ForgetBallot
        | Bug::HideAccepted
        | Bug::HideGcSlot
        | Bug::PromiseForgets
        | Bug::RestampVotes
        | Bug::AdoptLower
        | Bug::AcceptNoRaise
        | Bug::AcceptLower => Some('A'),
        Bug::NoDedup => Some('R'),
        Bug::KeepFirstAccepted
        | Bug::NoRepropose
        | Bug::ReconfigureAtOnce
        | Bug::OldQuorumSize
        | Bug::LocalReads => None,
        _ => Some('L'),
    }
}

fn safety_bugs() -> Vec<Bug> {
    Bug::ALL.iter().copied().filter(|bug| buggy_role(*bug).is_some()).collect()
}

fn counterexample_log(bug: Bug) -> String {
    let path = format!("assets/counterexamples/{bug}.ron");
    let scenario = Scenario::parse(&path, &std::fs::read_to_string(&path).unwrap()).unwrap();
    let mut run = run_from_scenario(&scenario).unwrap();
    run.jump_to_end();
    export_log(&run).unwrap()
}

#[test]
fn every_safety_bug_is_blamed_on_the_role_that_has_it() {
    for bug in safety_bugs() {
        let log = counterexample_log(bug);
        let (_, diagnostic) = violation(&log).unwrap_or_else(|| panic!("{bug} passes:\n{log}"));
        // Every diagnostic starts with the name of the node that broke the rule.
        assert_eq!(diagnostic.to_string().chars().next(), buggy_role(bug), "{bug}: {diagnostic}");
    }
}

#[test]
fn misspelled_acceptor_never_makes_a_counterexample_pass() {
    for bug in safety_bugs() {
        let log = counterexample_log(bug);
        for (position, _) in log.match_indices("\"A") {
            let (before, after) = log.split_at(position + 2);
            if after.starts_with(|next: char| next.is_ascii_digit()) {
                let misspelled = format!("{before}x{after}");
                assert!(check_log(misspelled.as_bytes()).is_err(), "{bug}:\n{misspelled}");
            }
        }
    }
}

proptest! {
    #![proptest_config(unsampled_cases(32))]

    #[test]
    fn random_runs_of_correct_variants_pass(
        setup in correct_setup(),
        seed in schedule_seed(),
    ) {
        let run = random_run(setup, seed);
        let log = export_log(&run).unwrap();
        match check_log(log.as_bytes()) {
            Ok(summary) => {
                let history = run.history();
                let chosen = history.used_slots().filter(|slot| history.chosen_commands_in_slot(*slot).next().is_some());
                prop_assert_eq!(summary.chosen_slots, chosen.count());
            }
            // No acceptor got as far as a promise.
            Err(LogError::Unusable(_)) if log.lines().count() == 1 => {}
            Err(error) => prop_assert!(false, "{error}\n{log}"),
        }
    }

    #[test]
    fn random_buggy_runs_are_caught_and_blamed_on_the_buggy_role(
        bug in select(safety_bugs()),
        acceptors in 3..=4_u8,
        seed in schedule_seed(),
    ) {
        let mut setup = Setup::default();
        setup.cluster.acceptors = if bug == Bug::HalfQuorum { 4 } else { acceptors };
        setup.options.bugs.insert(bug);
        let run = random_run(setup, seed);
        match violation(&export_log(&run).unwrap()) {
            Some((_, diagnostic)) => {
                let headline = diagnostic.to_string();
                prop_assert_eq!(headline.chars().next(), buggy_role(bug), "{}", headline);
            }
            None => prop_assert!(!run.state().violates_agreement()),
        }
    }
}
