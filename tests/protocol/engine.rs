//! Every branch of every handler, from a table; and every rule's id is given by some step.

// Helpers of tests are tests too, which clippy does not see.

use std::collections::BTreeSet;
use std::fmt::Write;
use std::sync::Arc;

use crate::common::playback::Play as _;
use paxoscope::narration::pseudocode::LISTINGS;
use paxoscope::narration::{ViewOptions, narrate};
use paxoscope::protocol::HandlerBranch;
use paxoscope::sim::{Event, FieldChange, FieldValue, Step, changed_fields};
use paxoscope::syntax::{Scenario, SourceLine, format_message};

const TABLE: &str = include_str!("engine_table.txt");

/// What people do to the cluster. No process runs a rule then.
const STEPS: [&str; 8] = [
    "drop",
    "duplicate",
    "crash",
    "restart",
    "partition",
    "heal",
    "resend",
    "rule",
];

/// One case of the table.
struct Case {
    name: String,
    scenario: Scenario,
    /// `rules:`, `sent:` and `state:` lines as they stand.
    expected: String,
}

fn cases() -> Vec<Case> {
    let blocks = TABLE
        .split("\n\n")
        .map(str::trim)
        .filter(|block| block.starts_with("case: "));
    blocks.map(case).collect()
}

fn case(block: &str) -> Case {
    let of = |key: &str| {
        block
            .lines()
            .filter_map(|line| line.strip_prefix(key))
            .collect::<Vec<_>>()
    };
    let (name, fields) = (of("case: ").concat(), of("scenario: ").concat());
    let file = Scenario::parse(&name, &format!("(format: 1, {fields})"))
        .unwrap_or_else(|error| panic!("{error}"));
    let actions = of("given: ")
        .into_iter()
        .chain(of("when: "))
        .map(|text| Arc::new(SourceLine::from(text)))
        .collect();
    let keys = ["rules: ", "sent: ", "state: "];
    let outcome = block
        .lines()
        .filter(|line| keys.iter().any(|key| line.starts_with(key)));
    let expected = outcome.map(|line| line.to_owned() + "\n").collect();
    Case {
        name,
        scenario: Scenario { actions, ..file },
        expected,
    }
}

fn last_step(case: &Case) -> Step {
    let steps = case.scenario.run().expect("a world");
    let last = steps
        .map(|step| step.unwrap_or_else(|error| panic!("{}: {error}", case.name)))
        .last();
    last.expect("a step")
}

fn rules(step: &Step) -> Vec<&'static str> {
    step.events.iter().filter_map(Event::id).collect()
}

/// What a step did, as the table writes it.
fn outcome(step: &Step) -> String {
    let mut text = format!("rules: {}\n", rules(step).join(" "));
    for envelope in step.sent() {
        let message = format_message(envelope, &step.after.world);
        writeln!(text, "sent: {}>{} {message}", envelope.from, envelope.to).expect("memory");
    }
    for change in changed_fields(&step.before.world, &step.after.world) {
        writeln!(text, "state: {}", change_text(&change)).expect("memory");
    }
    text
}

/// `A0.ballot_num was 0, is 0.0`, `R0.proposals gains (1, A)`.
fn change_text(change: &FieldChange) -> String {
    let entries = |value: &FieldValue| match value {
        FieldValue::List(items) => Some(items.iter().map(ToString::to_string).collect::<Vec<_>>()),
        FieldValue::Map(entries) => Some(
            entries
                .iter()
                .map(|(key, value)| format!("{key} = {value}"))
                .collect(),
        ),
        _ => None,
    };
    let (Some(was), Some(is)) = (entries(&change.before), entries(&change.after)) else {
        return format!("{change} was {}, is {}", change.before, change.after);
    };
    if ["scouts", "commanders"].contains(&change.field) {
        // `0.1 {A0, A1}`
        let at_work: Vec<_> = is
            .iter()
            .map(|one| one.replace(" {", " waiting for ").replace('}', ""))
            .collect();
        return format!(
            "{change}: {}",
            if is.is_empty() {
                "none left".to_owned()
            } else {
                at_work.join("; ")
            }
        );
    }
    let not_in = |some: &[String], other: &[String]| {
        some.iter()
            .filter(|one| !other.contains(one))
            .cloned()
            .collect::<Vec<_>>()
            .join(", ")
    };
    let told = [("loses", not_in(&was, &is)), ("gains", not_in(&is, &was))];
    let told: Vec<_> = told
        .iter()
        .filter(|(_, all)| !all.is_empty())
        .map(|(verb, all)| format!("{verb} {all}"))
        .collect();
    format!("{change} {}", told.join(", "))
}

#[test]
fn every_branch_does_what_the_table_says() {
    let mut wrong = String::new();
    for case in cases() {
        let step = last_step(&case);
        let found = outcome(&step);
        if found != case.expected {
            writeln!(
                wrong,
                "{}\nexpected:\n{}found:\n{found}",
                case.name, case.expected
            )
            .expect("memory");
        }
        let amnesia = case.name.starts_with("amnesia");
        let violations = step.after.monitor.violations();
        assert_eq!(
            violations.is_empty(),
            !amnesia,
            "{}: {violations:?}",
            case.name
        );
    }
    assert!(wrong.is_empty(), "{wrong}");
}

#[test]
fn every_rule_is_given_by_some_step() {
    let given: BTreeSet<String> = cases()
        .iter()
        .flat_map(|case| rules(&last_step(case)))
        .map(str::to_owned)
        .collect();
    let of_processes = HandlerBranch::IDS.iter().map(ToString::to_string);
    assert_eq!(
        given,
        of_processes
            .chain(STEPS.map(|step| format!("world.{step}")))
            .collect()
    );
}

#[test]
fn every_rule_has_its_lines_of_pseudo_code() {
    let lines = || LISTINGS.iter().flat_map(|listing| listing.lines);
    let unexplained = HandlerBranch::IDS
        .iter()
        .filter(|rule| !lines().any(|line| line.is_run_by(rule)));
    assert_eq!(unexplained.collect::<Vec<_>>(), Vec::<&&str>::new());
}

#[test]
fn who_answers_is_not_said_to_ignore() {
    for case in cases() {
        let step = last_step(&case);
        let told = narrate(&ViewOptions::default(), &step);
        assert!(
            !told.contains("ignored the message") || step.sent().next().is_none(),
            "{}: {told}",
            case.name
        );
    }
}
