//! `paxoscope help formats` lists all that files can say, and what it says works.

use std::path::Path;

use crate::common::binary::paxoscope;
use paxoscope::protocol::{Bug, MessageKind, ProtocolConfig};
use paxoscope::sim::{ActionKind, Invariant, MessagePattern, Predicate};
use paxoscope::syntax::{Scenario, parse_action};
use paxoscope::timeline::RunTree;

const TEXT: &str = include_str!("../../assets/file-formats.txt");

/// Whether a line begins with this name.
fn lists(name: &str) -> bool {
    let mut lines = TEXT.lines().map(str::trim_start);
    lines.any(|line| line.split([' ', '(']).next() == Some(name))
}

#[test]
fn every_name_that_files_can_use_is_listed() {
    let mut names: Vec<String> = ActionKind::names().map(str::to_owned).collect();
    names.extend(MessageKind::ALL.iter().map(ToString::to_string));
    names.extend(Predicate::FORMS.iter().map(|form| form.name.to_owned()));
    names.extend(
        Invariant::ALL
            .iter()
            .map(|invariant| invariant.code().to_owned()),
    );
    names.extend(Bug::ALL.iter().map(|bug| format!("+{}", bug.name())));
    // Debug names all rules.
    let rules = format!("{:#?}", ProtocolConfig::default());
    for line in rules.lines() {
        if let Some((name, _)) = line.split_once(": ")
            && let Some(name) = name.strip_prefix("    ")
            && !name.starts_with(' ')
        {
            names.push(name.to_owned());
        }
    }
    for name in names {
        assert!(lists(&name), "{name}");
    }
}

/// Each rule of Paxos has one sentence, the same everywhere.
#[test]
fn the_rules_of_paxos_are_called_as_everywhere() {
    let words = TEXT.split_whitespace().collect::<Vec<_>>().join(" ");
    for bug in Bug::ALL {
        assert!(
            words.contains(bug.violated_rule()),
            "{}",
            bug.violated_rule()
        );
    }
}

#[test]
fn every_step_and_message_that_is_shown_is_understood() {
    let scenario = r#"(format: 1, actions: ["request C0 put k1 v1", "elect L0"])"#;
    let scenario = Scenario::parse("test", scenario).unwrap();
    let mut run = RunTree::from_scenario("test", &scenario).unwrap();
    run.jump_to_end();
    let words = TEXT.split_whitespace().collect::<Vec<_>>().join(" ");
    let mut steps = 0;
    let mut messages = 0;
    for shown in words.split('`').skip(1).step_by(2) {
        let name = shown.split([' ', '(']).next().unwrap();
        if shown.contains('(') && MessageKind::ALL.iter().any(|kind| kind.name() == name) {
            assert!(shown.parse::<MessagePattern>().is_ok(), "{shown}");
            messages += 1;
        } else if ActionKind::names().any(|verb| verb == name)
            && (shown.contains(' ') || name == "heal")
        {
            assert!(
                parse_action(shown, run.world()).is_ok() || shown == "deliver all",
                "{shown}"
            );
            steps += 1;
        }
    }
    assert!(steps >= ActionKind::names().count() && messages >= MessageKind::ALL.len());
}

#[test]
fn the_programs_help_names_the_list() {
    let said = paxoscope(Path::new("."), &["--help"]);
    assert!(said.out.contains("paxoscope help formats"), "{}", said.out);
    let said = paxoscope(Path::new("."), &["help", "formats"]);
    assert!(said.out.contains(TEXT.trim()), "{}", said.out);
}
