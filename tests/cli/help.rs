//! `--help`, shell completions, and the format reference, which must be complete and correct.

use std::path::Path;

use crate::common::binary::paxoscope;
use paxoscope::protocol::{Bug, MessageKind, ProtocolConfig};
use paxoscope::sim::{ActionKind, Invariant, MessagePattern, Predicate};
use paxoscope::syntax::{Scenario, parse_action};
use paxoscope::timeline::RunTree;

const TEXT: &str = include_str!("../../assets/file-formats.txt");

/// Returns `true` if a line of the reference starts with `name`.
fn lists(name: &str) -> bool {
    let mut lines = TEXT.lines().map(str::trim_start);
    lines.any(|line| line.split([' ', '(']).next() == Some(name))
}

#[test]
fn reference_lists_every_name_that_files_can_use() {
    let mut names: Vec<String> = ActionKind::names().map(str::to_owned).collect();
    names.extend(MessageKind::ALL.iter().map(ToString::to_string));
    names.extend(Predicate::FORMS.iter().map(|form| form.name.to_owned()));
    names.extend(
        Invariant::ALL
            .iter()
            .map(|invariant| invariant.code().to_owned()),
    );
    names.extend(Bug::ALL.iter().map(|bug| format!("+{}", bug.name())));
    // The `Debug` output names every option.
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

#[test]
fn reference_words_each_rule_as_the_screen_does() {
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
fn every_example_in_the_reference_parses() {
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

fn help(arguments: &[&str]) -> String {
    let result = paxoscope(Path::new("."), arguments);
    assert_eq!((result.code, result.err.as_str()), (Some(0), ""));
    result.out
}

#[test]
fn format_reference_is_printed_by_formats_and_by_its_help() {
    assert_eq!(help(&["formats"]), TEXT);
    assert!(help(&["help", "formats"]).contains(TEXT.trim()));
}

#[test]
fn top_level_help_groups_the_commands_and_fits_80_columns() {
    let text = help(&["--help"]);
    for (heading, command) in [
        ("Explore Paxos:", "sandbox"),
        ("Prepare course material:", "export"),
        ("Reference:", "completions"),
    ] {
        let section = text.split("\n\n").find(|part| part.starts_with(heading));
        assert!(
            section.unwrap().contains(&format!("\n  {command} ")),
            "{text}"
        );
    }
    // The last line is the data directory, which can have any length.
    for line in text.lines().rev().skip(1) {
        assert!(line.chars().count() <= 80, "{line}");
    }
}

#[test]
fn display_options_are_offered_only_where_they_apply() {
    for (command, has_mouse, has_ascii) in [
        ("sandbox", true, true),
        ("export", false, true),
        ("check", false, false),
    ] {
        let text = help(&["help", command]);
        assert_eq!(text.contains("--mouse"), has_mouse, "{text}");
        assert_eq!(text.contains("--ascii"), has_ascii, "{text}");
    }
    assert_eq!(
        paxoscope(Path::new("."), &["check", "--mouse"]).code,
        Some(2)
    );
}

#[test]
fn display_options_work_before_and_after_the_command() {
    let before = help(&["--ascii", "export", "slides/31", "--format=text"]);
    let after = help(&["export", "slides/31", "--format=text", "--ascii"]);
    assert!(before.is_ascii());
    assert_eq!(before, after);
    assert_ne!(before, help(&["export", "slides/31", "--format=text"]));
}

#[test]
fn completion_scripts_cover_commands_and_options() {
    for shell in ["bash", "zsh", "fish", "powershell"] {
        let script = help(&["completions", shell]);
        assert!(script.contains("build-paxos"), "{shell}");
        assert!(script.contains("answer-key"), "{shell}");
    }
}
