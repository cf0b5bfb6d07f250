//! Each deliberate bug by its shortest schedule: what it takes until two commands are chosen or
//! decided for slot 1, and which invariants notice first. The same schedules hurt nobody without
//! the bug.
//!
//! Counted are the steps in which a message is handled, and restarts. Not counted are a client's
//! `request`, whose messages lie there from the beginning in the published counts; `drop`; and
//! `duplicate`, for there a network that duplicates keeps what it delivered in flight.

use std::collections::BTreeMap;
use std::path::Path;

use crate::common::playback::Play as _;
use paxoscope::protocol::{Bug, MessageKind, OnLowerP2b, ProtocolConfig, Slot, StableField};
use paxoscope::sim::{Action, Invariant, Pattern, Predicate, State, World};
use paxoscope::syntax::Scenario;

/// One schedule and what is to be seen in it.
struct Row {
    /// The scenario's name.
    name: &'static str,
    /// Counted steps until two commands are chosen for slot 1.
    chosen: Option<usize>,
    /// Counted steps until two commands are said to be decided for slot 1.
    decided: Option<usize>,
    /// The first alarms in order; those with a comma between them in the same step.
    alarms: &'static str,
}

const fn row(
    name: &'static str,
    chosen: Option<usize>,
    decided: Option<usize>,
    alarms: &'static str,
) -> Row {
    Row {
        name,
        chosen,
        decided,
        alarms,
    }
}

const ROWS: [Row; 27] = [
    row("amnesia", Some(15), Some(19), "A1,A3 D4 C2,D9 A5"),
    row("forget_accepted", Some(15), Some(19), "A3 D4 C2,D9 A5"),
    row("hide_accepted", Some(14), Some(18), "D4 C2,D9 A5"),
    row("forget_ballot", Some(16), Some(20), "A1,D6,D9 A5,C2"),
    row("scout_quorum_1", Some(12), Some(16), "D6 D9 A5,C2"),
    row("cmdr_quorum_1", None, Some(14), "D1"),
    row("half_quorum", None, Some(18), "D6 D1"),
    row("ignore_pvals", Some(14), Some(18), "C2,D9 A5"),
    row("own_first", Some(14), Some(18), "C2,D9 A5"),
    row("pmax_lowest", Some(20), Some(24), "C2,D9 A5"),
    row("pmax_first", Some(20), Some(24), "C2,D9 A5"),
    row("adopt_lower", Some(15), Some(19), "A1,D6,D9 A5,C2"),
    row("accept_lower", Some(14), Some(18), "A2,D9 C2 A5"),
    row("lower_p2b_is_vote", None, Some(18), "D1"),
    row("count_dups", None, Some(16), "D1"),
    row("no_tiebreak", Some(14), Some(18), "D7 C1 A4"),
    // The published list is C1, A4. It leaves out D7, by which no two scouts share a ballot: that
    // is broken by the restart itself, so here it is the first to notice. Both are chosen two
    // steps later here than in the schedule that does not stop for a decision.
    row("reuse_ballot", Some(17), Some(19), "D7 C1 A4"),
    row("reuse_ballot_chosen", Some(15), None, "D7 C1 A4"),
    row("reuse_ballot_set", Some(15), Some(17), "D7 C1 A4"),
    row("overwrite", Some(13), Some(17), "C1 A4"),
    row("stale_p1b", Some(18), Some(22), "C2,D6,D9 A5"),
    row("stale_p1b_set", Some(17), Some(21), "C2,D6,D9 A5"),
    // Not published. The paper's commanders have addresses of their own.
    row("stale_p2b", None, Some(20), "D1"),
    row("no_dedup", None, None, "R3"),
    // Not published either. With one log for all slots, it's slot 2 that gets two commands.
    row("pmax_most", Some(33), Some(34), "C2,D9 A5"),
    row("newest_log", None, None, "C2,D9 A5"),
    row("promise_forgets", Some(15), Some(16), "A3,D4 C2,D9 A5"),
];

/// Here the commands lie at the leaders before step 1 in the published counts; a leader that
/// restarts has forgotten them and must be told.
const WANTS_COME_FREE: [&str; 3] = ["reuse_ballot", "reuse_ballot_chosen", "reuse_ballot_set"];

fn scenario(name: &str) -> Scenario {
    let path = Path::new("tests/scenarios/bugs")
        .join(name)
        .with_extension("ron");
    let text = std::fs::read_to_string(&path).unwrap();
    Scenario::parse(name, &text).unwrap_or_else(|error| panic!("{error}"))
}

fn counts(name: &str, action: &Action) -> bool {
    match action {
        Action::Deliver(envelope) => {
            let wish = matches!(
                envelope.message.kind(),
                MessageKind::Request | MessageKind::Propose
            );
            !(wish && WANTS_COME_FREE.contains(&name))
        }
        Action::Restart(_) => true,
        _ => false,
    }
}

/// What was seen in a run.
#[derive(Default)]
struct Seen {
    steps: usize,
    chosen: Option<usize>,
    decided: Option<usize>,
    /// The step in which each invariant was first broken, the initial state being step 0.
    alarms: BTreeMap<Invariant, usize>,
}

fn play(name: &str) -> Seen {
    let scenario = scenario(name);
    let run = scenario.run().unwrap();
    let mut seen = Seen::default();
    let first = |violations: Vec<paxoscope::sim::Violation>, at: usize, seen: &mut Seen| {
        for violation in violations {
            seen.alarms.entry(violation.invariant).or_insert(at);
        }
    };
    first(run.state().monitor.violations(), 0, &mut seen);
    for (step, number) in run.zip(1..) {
        let step = step.unwrap_or_else(|error| panic!("{}", error.to_file_error(name)));
        seen.steps += usize::from(counts(name, &step.action));
        first(step.after.monitor.violations(), number, &mut seen);
        let history = step.after.history();
        if history.chosen(Slot(1)).count() > 1 {
            seen.chosen.get_or_insert(seen.steps);
        }
        if history.decided(Slot(1)).count() > 1 {
            seen.decided.get_or_insert(seen.steps);
        }
    }
    seen
}

/// The first alarms, as in a [`Row`]. Of a step only what the row names there is listed, and
/// nothing after its last.
fn first_alarms(seen: &Seen, row: &Row) -> String {
    let wanted: Vec<&str> = row.alarms.split([' ', ',']).collect();
    let place = |invariant: Invariant| wanted.iter().position(|name| *name == invariant.code());
    let mut order: Vec<_> = seen
        .alarms
        .iter()
        .map(|(id, step)| (*step, place(*id).unwrap_or(usize::MAX), *id))
        .collect();
    order.sort_unstable();
    let mut text = String::new();
    let mut last = None;
    for (step, _, invariant) in order.into_iter().take(wanted.len()) {
        text += if last.is_none() {
            ""
        } else if last == Some(step) {
            ","
        } else {
            " "
        };
        text += invariant.code();
        last = Some(step);
    }
    text
}

#[test]
fn each_bug_needs_as_many_steps_as_published_and_raises_these_alarms_first() {
    let mut wrong = Vec::new();
    for row in &ROWS {
        let seen = play(row.name);
        let found = (seen.chosen, seen.decided, first_alarms(&seen, row));
        if found != (row.chosen, row.decided, row.alarms.to_owned()) {
            wrong.push(format!("{}: {found:?} {:?}", row.name, seen.alarms));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn every_bug_that_breaks_safety_has_a_scenario() {
    let mut missing: Vec<_> = Bug::ALL
        .iter()
        .copied()
        .filter(|bug| ![Bug::NoRepropose, Bug::KeepFirstAccepted].contains(bug))
        .collect();
    for row in &ROWS {
        let played = scenario(row.name).setup.config.bugs;
        missing.retain(|bug| !played.contains(bug));
    }
    assert_eq!(missing, []);
}

/// The same rules without any bug.
fn repaired(rules: &ProtocolConfig) -> ProtocolConfig {
    ProtocolConfig {
        bugs: [].into(),
        stable: StableField::ALL.into(),
        lower_p2b: OnLowerP2b::Ignore,
        ..rules.clone()
    }
}

#[test]
fn without_the_bug_the_same_schedule_hurts_nobody() {
    let liveness = ["no_repropose", "lower_p2b_exit"];
    for name in ROWS.iter().map(|row| row.name).chain(liveness) {
        let mut scenario = scenario(name);
        scenario.setup.config = repaired(&scenario.setup.config);
        let mut run = scenario.run().unwrap();
        assert_eq!(run.state().monitor.violations(), []);
        // It ends with the first action that a correct cluster does not allow.
        let played = run
            .by_ref()
            .map_while(Result::ok)
            .map(|step| assert_eq!(step.after.monitor.violations(), [], "{name}"))
            .count();
        assert!(played > 0, "{name}");
    }
}

#[test]
fn a_command_is_performed_twice_after_13_steps_without_the_check() {
    let seen = play("no_dedup");
    assert_eq!(seen.steps, 13);
    assert_eq!(
        seen.alarms.into_iter().collect::<Vec<_>>(),
        [(Invariant::PerformedInOrder, 14)]
    );
    let scenario = scenario("no_dedup");
    let end = scenario
        .run()
        .unwrap()
        .map(Result::unwrap)
        .last()
        .unwrap()
        .after;
    assert_eq!(end.world.replicas()[1].state.app["k"], "AA");
}

/// Plays to the end, then delivers whatever is in flight until nothing is.
fn to_rest(scenario: &Scenario) -> State {
    let mut run = scenario.run().unwrap();
    for step in run.by_ref() {
        step.unwrap_or_else(|error| panic!("{error}"));
    }
    let mut state = run.state().clone();
    loop {
        let next = state.world.network().all_copies().next().cloned();
        let Some(envelope) = next else { return state };
        state.apply(&Action::Deliver(envelope)).unwrap();
    }
}

fn holds(predicate: &Predicate, state: &State) -> bool {
    predicate.holds(state)
}

fn answered(command: &str) -> Predicate {
    Predicate::Answered(Pattern::Exact(command.parse().unwrap()))
}

#[test]
fn without_proposing_again_a_displaced_command_is_never_performed() {
    assert_eq!(
        (
            play("no_repropose").steps,
            play("no_repropose").alarms.len()
        ),
        (11, 0)
    );
    let mut scenario = scenario("no_repropose");
    let state = to_rest(&scenario);
    // Nothing is in flight, and no timer of any process would propose B.
    assert!(holds(&answered("A"), &state) && !holds(&answered("B"), &state));
    let wanted = |world: &World| {
        world
            .replicas()
            .iter()
            .any(|node| !node.state.requests.is_empty() || !node.state.proposals.is_empty())
    };
    assert!(!wanted(&state.world));
    scenario.setup.config = repaired(&scenario.setup.config);
    let state = to_rest(&scenario);
    assert!(holds(&answered("A"), &state) && holds(&answered("B"), &state));
}

#[test]
fn the_published_listing_hangs_and_ignoring_lower_answers_does_not() {
    let mut scenario = scenario("lower_p2b_exit");
    assert_eq!(play("lower_p2b_exit").steps, 9);
    let state = to_rest(&scenario);
    // Everything was delivered, the leader is active, and nobody works on the slot.
    assert!(
        state.world.leaders()[0].state.active
            && state.world.leaders()[0].state.commanders.is_empty()
    );
    assert_eq!(
        (
            state.history().decided(Slot(1)).count(),
            state.monitor.violations()
        ),
        (0, Vec::new())
    );
    scenario.setup.config = ProtocolConfig {
        lower_p2b: OnLowerP2b::Ignore,
        ..scenario.setup.config
    };
    let state = to_rest(&scenario);
    assert!(holds(&answered("A"), &state));
}

#[test]
fn without_its_rule_an_acceptor_accepts_lower_ballots_but_no_higher_ones() {
    let text = r#"Scenario(format: 1, rules: (bugs: [accept_lower]), proposals: ["L0 1 put k A", "L1 1 put k B"], actions: [
        "elect L0", "deliver L0>A0 p1a(0.0)", "deliver L0>A1 p1a(0.0)", "deliver A0>L0 p1b", "deliver A1>L0 p1b",
        "elect L1", "deliver L1>A1 p1a(0.1)", "deliver L1>A2 p1a(0.1)", "deliver A1>L1 p1b", "deliver A2>L1 p1b",
        "deliver L0>A1 p2a(0.0, 1, A)", "deliver L1>A0 p2a(0.1, 1, B)",
    ])"#;
    let scenario = Scenario::parse("lower.ron", text).unwrap();
    let end = scenario
        .run()
        .unwrap()
        .map(Result::unwrap)
        .last()
        .unwrap()
        .after;
    let accepted: Vec<usize> = end
        .world
        .acceptors()
        .iter()
        .map(|acceptor| acceptor.state.accepted.len())
        .collect();
    assert_eq!(accepted, [0, 1, 0]);
}
