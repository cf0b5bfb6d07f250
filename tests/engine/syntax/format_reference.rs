//! The reference that `paxoscope formats` prints must list every name that a scenario or lesson
//! file can use, and its examples must work.

use std::path::Path;

use paxoscope::engine::protocol::{Bug, MessageKind, ProtocolOptions};
use paxoscope::engine::sim::{ActionKind, Invariant, MessagePattern, Predicate};
use paxoscope::engine::syntax::{Scenario, parse_action, parse_actions};
use paxoscope::engine::timeline::run_from_scenario;

use super::world_after;
use crate::common::binary::paxoscope;

fn reference() -> String {
    paxoscope(Path::new("."), &["formats"]).out
}

/// Returns the passages in backticks, with line breaks removed.
fn examples(text: &str) -> Vec<String> {
    let quoted = text.split('`').skip(1).step_by(2);
    let join_lines = |example: &str| example.split_whitespace().collect::<Vec<_>>().join(" ");
    quoted.map(join_lines).collect()
}

#[test]
fn format_reference_lists_every_name() {
    let reference = reference();
    let entries: Vec<&str> =
        reference.lines().filter_map(|line| line.split([' ', '(']).next()).collect();
    let options = serde_json::to_value(ProtocolOptions::default()).unwrap();
    let names = ActionKind::all_names()
        .chain(MessageKind::ALL.iter().map(|kind| kind.name()))
        .chain(Bug::ALL.iter().map(|bug| bug.name()))
        .chain(Predicate::SIGNATURES.iter().map(|predicate| predicate.name))
        .chain(Invariant::ALL.iter().map(|invariant| invariant.code()));
    let options = options.as_object().unwrap().keys().cloned();
    for name in names.map(str::to_owned).chain(options) {
        assert!(entries.contains(&name.as_str()), "no entry for `{name}`");
    }
}

#[test]
fn example_scenario_runs() {
    let reference = reference();
    let start = reference.find("Scenario(").unwrap();
    let end = reference.find("\ncluster ").unwrap();
    let scenario = Scenario::parse("reference", &reference[start..end]).unwrap();
    run_from_scenario(&scenario).unwrap();
}

#[test]
fn example_timetable_runs() {
    let reference = reference();
    let section = &reference[reference.find("# Timetables").unwrap()..];
    let example = section.find("Scenario(").unwrap()..section.find("\nEach line starts").unwrap();
    let scenario = Scenario::parse("reference", &section[example]).unwrap();
    run_from_scenario(&scenario).unwrap();
}

#[test]
fn every_kind_of_action_has_an_example_that_parses() {
    let scouting = world_after(r#"(format: 1, actions: ["Put k1 v1", "elect L0"])"#);
    let active =
        world_after(r#"(format: 1, actions: ["propose L0 1 Noop; elect L0; phase1 L0 A0 A1"])"#);
    let examples = examples(&reference());
    for verb in ActionKind::all_names().chain(["phase1", "phase2"]) {
        let uses_verb = |example: &&String| example.split(' ').next() == Some(verb);
        assert!(examples.iter().any(|example| uses_verb(&example)), "no example of `{verb}`");
        for example in examples.iter().filter(uses_verb) {
            let parses = parse_action(example, &scouting).is_ok()
                || parse_actions(example, &scouting).is_ok()
                || parse_actions(example, &active).is_ok();
            assert!(parses, "{example}");
        }
    }
}

#[test]
fn every_message_has_an_example_that_parses() {
    let examples = examples(&reference());
    for kind in MessageKind::ALL {
        let prefix = format!("{}(", kind.name());
        let of_kind: Vec<&String> =
            examples.iter().filter(|text| text.starts_with(&prefix)).collect();
        assert!(!of_kind.is_empty(), "no example of `{kind}`");
        for example in of_kind {
            assert!(example.parse::<MessagePattern>().is_ok(), "{example}");
        }
    }
}
