//! Runs the cases in `handler_cases.txt`, which cover every branch of every handler.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::fmt::Write;

use paxoscope::engine::narration::pseudocode::executed_lines;
use paxoscope::engine::narration::{ViewOptions, narrate_step};
use paxoscope::engine::protocol::{
    AcceptorBranch, ClientBranch, CommanderBranch, GarbageCollectionBranch, HandlerBranch,
    LeaderBranch, ProcessId, ReplicaBranch, ScoutBranch,
};
use paxoscope::engine::sim::{Event, FieldValue, Step, process_fields};
use paxoscope::engine::syntax::{Scenario, format_message};
use strum::VariantNames;

use crate::common::playback::Playback;

const TABLE: &str = include_str!("handler_cases.txt");

/// One case of the table.
struct Case {
    name: String,
    scenario: Scenario,
    /// The case's `branches:`, `sent:` and `state:` lines.
    expected: String,
}

fn cases() -> Vec<Case> {
    TABLE
        .split("\n\n")
        .map(str::trim)
        .filter(|block| block.starts_with("case: "))
        .map(parse_case)
        .collect()
}

fn parse_case(block: &str) -> Case {
    let values =
        |key: &str| block.lines().filter_map(|line| line.strip_prefix(key)).collect::<Vec<_>>();
    let (name, fields) = (values("case: ").concat(), values("scenario: ").concat());
    let file = Scenario::parse(&name, &format!("(format: 1, {fields})"))
        .unwrap_or_else(|error| panic!("{error}"));
    let actions =
        values("given: ").into_iter().chain(values("when: ")).map(|text| text.into()).collect();
    let keys = ["branches:", "sent: ", "state: "];
    let outcome = block.lines().filter(|line| keys.iter().any(|key| line.starts_with(key)));
    let expected = outcome.map(|line| line.to_owned() + "\n").collect();
    Case { name, scenario: Scenario { actions, ..file }, expected }
}

fn last_step(case: &Case) -> Step {
    Playback::new(&case.scenario)
        .unwrap()
        .map(|step| step.unwrap_or_else(|error| panic!("{}: {error}", case.name)))
        .last()
        .unwrap()
}

fn branch_names(step: &Step) -> Vec<&'static str> {
    step.events.iter().filter_map(branch_name).collect()
}

fn branch_name(event: &Event) -> Option<&'static str> {
    event.handler_branch().map(HandlerBranch::qualified_name)
}

/// Formats the effects of `step` in the table's notation.
fn effects_text(step: &Step) -> String {
    let mut text = [vec!["branches:"], branch_names(step)].concat().join(" ") + "\n";
    for envelope in step.sent_messages() {
        let message = format_message(envelope, &step.after.world);
        writeln!(text, "sent: {}>{} {message}", envelope.from, envelope.to).unwrap();
    }
    for process in step.after.world.cluster().processes() {
        let [before, after] =
            [&step.before, &step.after].map(|state| process_fields(&state.world, process));
        for ((field, old), (_, new)) in before.iter().zip(&after).filter(|(old, new)| old != new) {
            let change = change_text(&format!("{process}.{field}"), old, new);
            writeln!(text, "state: {change}").unwrap();
        }
    }
    text
}

/// Formats a change like `A0.ballot_num was 0, is 0.0` or `R0.proposals gains (1, A)`.
fn change_text(name: &str, old: &FieldValue, new: &FieldValue) -> String {
    let entries = |value: &FieldValue| match value {
        FieldValue::List { entries, .. } => {
            Some(entries.iter().map(ToString::to_string).collect::<Vec<_>>())
        }
        _ => None,
    };
    let (Some(before), Some(after)) = (entries(old), entries(new)) else {
        return format!("{name} was {old}, is {new}");
    };
    if matches!(name.split_once('.'), Some((_, "scouts" | "commanders"))) {
        // Entries look like `0.1 {A0, A1}`.
        let running: Vec<_> = after
            .iter()
            .map(|entry| entry.replace(" {", " waiting for ").replace('}', ""))
            .collect();
        return format!(
            "{name}: {}",
            if after.is_empty() { "none left".to_owned() } else { running.join("; ") }
        );
    }
    let difference = |left: &[String], right: &[String]| {
        left.iter().filter(|entry| !right.contains(entry)).cloned().collect::<Vec<_>>().join(", ")
    };
    let text = [("loses", difference(&before, &after)), ("gains", difference(&after, &before))];
    let text: Vec<_> = text
        .iter()
        .filter(|(_, entries)| !entries.is_empty())
        .map(|(verb, entries)| format!("{verb} {entries}"))
        .collect();
    format!("{name} {}", text.join(", "))
}

#[test]
fn every_case_has_the_listed_effects() {
    let mut mismatches = String::new();
    for case in cases() {
        let step = last_step(&case);
        let found = effects_text(&step);
        if found != case.expected {
            writeln!(mismatches, "{}\nexpected:\n{}found:\n{found}", case.name, case.expected)
                .unwrap();
        }
        let amnesia = case.name.starts_with("amnesia");
        let violations = step.after.monitor.violations();
        assert_eq!(violations.is_empty(), !amnesia, "{}: {violations:?}", case.name);
    }
    assert!(mismatches.is_empty(), "{mismatches}");
}

#[test]
fn table_covers_every_branch() {
    let covered: BTreeSet<String> =
        cases().iter().flat_map(|case| branch_names(&last_step(case))).map(str::to_owned).collect();
    let branches = [
        ClientBranch::VARIANTS,
        ReplicaBranch::VARIANTS,
        LeaderBranch::VARIANTS,
        ScoutBranch::VARIANTS,
        CommanderBranch::VARIANTS,
        AcceptorBranch::VARIANTS,
        GarbageCollectionBranch::VARIANTS,
    ];
    let branches = branches.concat().into_iter().map(str::to_owned);
    assert_eq!(covered, branches.collect());
}

#[test]
fn every_step_that_runs_a_handler_has_pseudocode() {
    for case in cases() {
        let step = last_step(&case);
        let code = executed_lines(&ViewOptions::default(), &step);
        assert!(step.handler_branches().next().is_none() || !code.is_empty(), "{}", case.name);
    }
}

#[test]
fn narration_and_pseudocode_say_why_an_adoption_of_the_current_ballot_is_ignored() {
    let view = ViewOptions::default();
    let steps: Vec<Step> = cases().iter().map(last_step).collect();
    for (branch, narration, condition) in [
        (
            "leader.adopted_twice",
            "L0 ignores the adopted because config A has already adopted its ballot.",
            "if it has done so before: ignore it",
        ),
        (
            "leader.adopted_after_stepping_down",
            "L0 ignores the p1b because it has been preempted since it became active.",
            "if preempted since becoming active: ignore it",
        ),
    ] {
        let step = steps.iter().find(|step| branch_names(step).contains(&branch));
        let step = step.unwrap();
        assert_eq!(narrate_step(&view, step), narration);
        let lines = executed_lines(&view, step);
        let code: Vec<&str> = lines.iter().map(|line| line.text.trim()).collect();
        assert_eq!(code.last(), Some(&condition));
        assert!(!code.contains(&"if b = ballot_num:"), "{code:#?}");
    }
}

#[test]
fn narration_of_a_leader_step_does_not_depend_on_the_order_of_its_branches() {
    let view = ViewOptions::default();
    for case in cases() {
        let mut step = last_step(&case);
        let recipient = step.action.envelope().map(|envelope| envelope.to);
        if !matches!(recipient, Some(ProcessId::Leader(_))) {
            continue;
        }
        let expected = narrate_step(&view, &step);
        // The sorts are stable, so a branch that a handler takes repeatedly keeps its order.
        step.events.sort_by_key(branch_name);
        assert_eq!(narrate_step(&view, &step), expected, "{}", case.name);
        step.events.sort_by_key(|event| Reverse(branch_name(event)));
        assert_eq!(narrate_step(&view, &step), expected, "{}", case.name);
    }
}

#[test]
fn narration_never_says_ignored_when_a_message_was_sent() {
    for case in cases() {
        let step = last_step(&case);
        let text = narrate_step(&ViewOptions::default(), &step);
        assert!(
            !text.contains("ignores the message") || step.sent_messages().next().is_none(),
            "{}: {text}",
            case.name
        );
    }
}
