//! Plays the counterexample of each injectable bug, and checks when agreement fails and which
//! invariants are violated first.
//!
//! Only deliveries and restarts count as steps here, so the numbers can be checked by counting
//! those lines in the scenario file. The counterexamples need not be the shortest possible.

use std::collections::BTreeMap;

use paxoscope::engine::protocol::{Bug, OnLowerP2b, Slot, StableField};
use paxoscope::engine::sim::{Action, Invariant, State};
use paxoscope::engine::syntax::Scenario;

use super::run::{Run, load_counterexample, load_scenario};
use crate::common::playback::Playback;

/// The expected outcome of a bug's counterexample, or of a variant in `tests/scenarios/bugs`.
struct Row {
    name: &'static str,
    /// The number of steps until two commands are chosen in slot 1.
    steps_until_two_chosen: Option<usize>,
    /// The number of steps until two commands are decided in slot 1.
    steps_until_two_decided: Option<usize>,
    /// The [`Invariant::code`]s of the first violations, in order. Commas join those of one step.
    violations: &'static str,
}

const fn row(
    name: &'static str,
    steps_until_two_chosen: Option<usize>,
    steps_until_two_decided: Option<usize>,
    violations: &'static str,
) -> Row {
    Row { name, steps_until_two_chosen, steps_until_two_decided, violations }
}

const ROWS: &[Row] = &[
    row("amnesia", Some(15), Some(19), "A1,A3 D4 C2,D9 A5"),
    row("forget_accepted", Some(15), Some(19), "A3 D4 C2,D9 A5"),
    row("hide_accepted", Some(14), Some(18), "D4 C2,D9 A5"),
    row("restamp_votes", Some(21), Some(23), "A3 D4 C2,D9 A5"),
    row("forget_ballot", Some(16), Some(20), "A1,D6,D9 A5,C2"),
    row("scout_quorum1", Some(12), Some(16), "D6 D9 A5,C2"),
    row("commander_quorum1", None, Some(14), "D1"),
    row("half_quorum", None, Some(18), "D6 D1"),
    row("ignore_pvalues", Some(14), Some(18), "C2,D9 A5"),
    row("prefer_own_proposal", Some(14), Some(18), "C2,D9 A5"),
    row("pmax_lowest", Some(20), Some(24), "C2,D9 A5"),
    row("pmax_first", Some(20), Some(24), "C2,D9 A5"),
    row("adopt_lower", Some(15), Some(19), "A1,D6,D9 A5,C2"),
    row("accept_lower", Some(14), Some(18), "A2,D9 C2 A5"),
    row("accept_no_raise", Some(20), Some(24), "A2 A3 D4 C2,D9 A5"),
    row("rejection_is_vote", None, Some(18), "D1"),
    row("count_duplicates", None, Some(16), "D1"),
    row("count_duplicates_scout", None, None, "D6"),
    row("no_tiebreak", Some(14), Some(18), "D7 C1 A4"),
    // This run spends two more steps on deciding the first command before the second is chosen.
    row("reuse_ballot", Some(19), Some(21), "D7 C1 A4"),
    row("reuse_ballot_chosen", Some(17), None, "D7 C1 A4"),
    row("reuse_ballot_set", Some(17), Some(19), "D7 C1 A4"),
    row("overwrite_proposal", Some(13), Some(17), "C1 A4"),
    row("stale_p1b", Some(18), Some(22), "C2,D6,D9 A5"),
    row("stale_p1b_set", Some(17), Some(21), "C2,D6,D9 A5"),
    row("stale_p2b", None, Some(20), "D1"),
    row("hide_gc_slot", Some(17), Some(19), "D4 C2,D9 A5"),
    row("local_reads", None, None, "D12"),
    row("no_dedup", None, None, "R3"),
    // In the next three, agreement is violated in slot 2, not slot 1.
    row("reconfigure_at_once", None, None, "D10 C2,D9 A5,D2"),
    row("old_quorum_size", None, None, "D6 D1"),
    row("newest_log", None, None, "C2,D9 A5"),
    row("promise_forgets", Some(15), Some(16), "A3,D4 C2,D9 A5"),
];

fn scenario(name: &str) -> Scenario {
    match Bug::ALL.iter().find(|bug| bug.name() == name) {
        Some(&bug) => load_counterexample(bug),
        None => load_scenario(&format!("bugs/{name}")),
    }
}

fn without_bugs(mut scenario: Scenario) -> Scenario {
    let options = &mut scenario.options;
    options.bugs.clear();
    options.stable = StableField::STORED_BY_DEFAULT.into();
    options.lower_p2b = OnLowerP2b::Ignore;
    scenario
}

/// The observed outcome of a scenario; compare [`Row`].
#[derive(Default)]
struct Outcome {
    steps: usize,
    steps_until_two_chosen: Option<usize>,
    steps_until_two_decided: Option<usize>,
    /// For each invariant, the number of the action that first violated it. The initial state
    /// counts as 0.
    violations: BTreeMap<Invariant, usize>,
}

impl Outcome {
    fn of(name: &str) -> Self {
        let scenario = scenario(name);
        let playback = Playback::new(&scenario).unwrap();
        let mut outcome = Self::default();
        outcome.observe(playback.state(), 0);
        for (step, number) in playback.zip(1..) {
            let step = step.unwrap_or_else(|error| panic!("{name}: {error}"));
            outcome.steps +=
                usize::from(matches!(step.action, Action::Deliver(_) | Action::Restart(_)));
            outcome.observe(&step.after, number);
        }
        outcome
    }

    fn observe(&mut self, state: &State, number: usize) {
        for violation in state.monitor.violations() {
            self.violations.entry(violation.invariant()).or_insert(number);
        }
        if state.history().chosen_commands_in_slot(Slot(1)).count() > 1 {
            self.steps_until_two_chosen.get_or_insert(self.steps);
        }
        if state.history().decided_commands_in_slot(Slot(1)).count() > 1 {
            self.steps_until_two_decided.get_or_insert(self.steps);
        }
    }

    /// Formats the earliest violations in the notation of `expected`. Includes only as many
    /// violations as `expected` lists.
    fn first_violations(&self, expected: &str) -> String {
        let codes: Vec<&str> = expected.split([' ', ',']).collect();
        let mut violations: Vec<_> = self.violations.iter().collect();
        // Within a step, the order is arbitrary, so follow that of `expected`.
        violations.sort_by_key(|(invariant, step)| {
            let index = codes.iter().position(|code| *code == invariant.code());
            (**step, index.unwrap_or(usize::MAX))
        });
        violations.truncate(codes.len());
        let steps =
            violations.chunk_by(|(_, step), (_, next_step)| step == next_step).map(|step| {
                let codes: Vec<_> = step.iter().map(|(invariant, _)| invariant.code()).collect();
                codes.join(",")
            });
        steps.collect::<Vec<_>>().join(" ")
    }
}

#[test]
fn counterexamples_have_the_expected_lengths_and_first_violations() {
    let mut mismatches = Vec::new();
    for row in ROWS {
        let outcome = Outcome::of(row.name);
        let violations = outcome.first_violations(row.violations);
        let actual =
            (outcome.steps_until_two_chosen, outcome.steps_until_two_decided, violations.as_str());
        if actual != (row.steps_until_two_chosen, row.steps_until_two_decided, row.violations) {
            mismatches.push(format!("{}: {actual:?} {:?}", row.name, outcome.violations));
        }
    }
    assert!(mismatches.is_empty(), "{}", mismatches.join("\n"));
}

#[test]
fn every_safety_bug_has_a_counterexample() {
    let mut uncovered = Bug::ALL.to_vec();
    for row in ROWS {
        let options = scenario(row.name).options;
        uncovered.retain(|&bug| !options.has_bug(bug));
    }
    let liveness_bugs = [Bug::KeepFirstAccepted, Bug::NoRepropose];
    assert_eq!(uncovered, liveness_bugs);
}

#[test]
fn each_bug_violates_the_invariants_that_it_declares() {
    for bug in Bug::ALL {
        let listed = bug.violated_invariants();
        let has_counterexample = ROWS.iter().any(|row| row.name == bug.name());
        assert_eq!(!listed.is_empty(), has_counterexample, "{bug}");
        let rows = ROWS.iter().filter(|row| row.name.starts_with(bug.name()));
        let violated: Vec<Invariant> =
            rows.flat_map(|row| Outcome::of(row.name).violations.into_keys()).collect();
        for invariant in listed {
            assert!(violated.contains(invariant), "{bug}: {invariant}");
        }
    }
}

#[test]
fn counterexamples_violate_no_invariant_without_their_bug() {
    let liveness_scenarios = ["no_repropose", "lower_p2b_exit"];
    for name in ROWS.iter().map(|row| row.name).chain(liveness_scenarios) {
        let scenario = without_bugs(scenario(name));
        let playback = Playback::new(&scenario).unwrap();
        assert_eq!(playback.state().monitor.violations(), [], "{name}");
        // Playback stops at the first action that correct Paxos does not enable.
        let steps: Vec<_> = playback.map_while(Result::ok).collect();
        assert!(!steps.is_empty(), "{name}");
        for step in steps {
            assert_eq!(step.after.monitor.violations(), [], "{name}");
        }
    }
}

#[test]
fn no_dedup_performs_a_command_twice() {
    let outcome = Outcome::of("no_dedup");
    assert_eq!(outcome.steps, 13);
    assert_eq!(outcome.violations, [(Invariant::PerformedInOrder, 14)].into());
    let run = Run::from_scenario(&scenario("no_dedup"));
    assert_eq!(run.value_at(1), Some("AA"));
}

fn run_to_quiescence(scenario: &Scenario) -> Run {
    let mut run = Run::from_scenario(scenario);
    run.deliver_all();
    run
}

#[test]
fn no_repropose_never_performs_a_displaced_command() {
    assert_eq!(Outcome::of("no_repropose").steps, 13);
    let run = run_to_quiescence(&scenario("no_repropose"));
    assert!(run.is_answered("A") && !run.is_answered("B"));
    assert_eq!(run.violated(), []);
    // No replica remembers B, so none of their timers would propose it.
    for replica in run.state.world.replicas() {
        assert!(replica.state.requests.is_empty() && replica.state.proposals.is_empty());
    }

    let run = run_to_quiescence(&without_bugs(scenario("no_repropose")));
    assert!(run.is_answered("A") && run.is_answered("B"));
}

#[test]
fn commander_that_exits_on_a_lower_p2b_leaves_its_slot_undecided() {
    assert_eq!(Outcome::of("lower_p2b_exit").steps, 9);
    let run = run_to_quiescence(&scenario("lower_p2b_exit"));
    let leader = &run.state.world.leaders()[0].state;
    assert!(leader.active && leader.commanders.is_empty());
    assert_eq!(run.state.history().decided_commands_in_slot(Slot(1)).count(), 0);
    assert_eq!(run.violated(), []);

    let run = run_to_quiescence(&without_bugs(scenario("lower_p2b_exit")));
    assert!(run.is_answered("A"));
}

#[test]
fn accept_lower_accepts_lower_ballots_but_not_higher_ones() {
    let mut run = Run::new(
        r#"options: (bugs: [accept_lower]), actions: ["propose L0 1 put k A", "propose L1 1 put k B"]"#,
    );
    run.apply(
        "elect L0; deliver L0>A0 p1a; deliver L0>A1 p1a; deliver A0>L0 p1b; deliver A1>L0 p1b;
         elect L1; deliver L1>A1 p1a; deliver L1>A2 p1a; deliver A1>L1 p1b; deliver A2>L1 p1b;
         deliver L0>A1 p2a(0.0, 1, A); deliver L1>A0 p2a(0.1, 1, B)",
    );
    let accepted: Vec<usize> =
        run.state.world.acceptors().iter().map(|acceptor| acceptor.state.accepted.len()).collect();
    assert_eq!(accepted, [0, 1, 0]);
}

#[test]
fn enabled_bug_is_a_deviation_only_once_it_has_an_effect() {
    let mut run = Run::new("options: (bugs: [forget_ballot])");
    run.apply("elect L0; deliver L0>A0; restart A1");
    assert!(!run.state.monitor.has_deviated_from_correct_paxos());
    run.apply("restart A0");
    assert!(run.state.monitor.has_deviated_from_correct_paxos());
    run.apply("option bugs -forget_ballot; deliver L0>A1");
    assert!(run.state.monitor.has_deviated_from_correct_paxos());
}

#[test]
fn initial_state_deviates_only_if_a_bug_has_changed_it() {
    let deviates = |bug: &Bug| {
        let fields = format!("cluster: (acceptors: 4), options: (start: run, bugs: [{bug}])");
        Run::new(&fields).state.monitor.has_deviated_from_correct_paxos()
    };
    let bugs: Vec<Bug> = Bug::ALL.iter().copied().filter(deviates).collect();
    assert_eq!(bugs, [Bug::NoTiebreak]);
}
