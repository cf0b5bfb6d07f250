//! `--help` and shell completions.

use std::path::Path;

use crate::common::binary::paxoscope;

fn help(arguments: &[&str]) -> String {
    let result = paxoscope(Path::new("."), arguments);
    assert_eq!((result.code, result.err.as_str()), (Some(0), ""));
    result.out
}

#[test]
fn format_reference_is_printed_by_formats_and_by_its_help() {
    let reference = help(&["formats"]);
    assert!(reference.contains("# Actions"));
    assert!(help(&["help", "formats"]).contains(reference.trim()));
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
        assert!(script.contains("check-log"), "{shell}");
        assert!(script.contains("no-answers"), "{shell}");
    }
}
