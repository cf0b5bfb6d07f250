//! `--help` and shell completions.

use std::path::Path;

use crate::common::binary::paxoscope;

fn stdout_of(arguments: &[&str]) -> String {
    let result = paxoscope(Path::new("."), arguments);
    assert_eq!((result.code, result.err.as_str()), (Some(0), ""));
    result.out
}

#[test]
fn format_reference_is_printed_by_formats_and_by_its_help() {
    let reference = stdout_of(&["formats"]);
    assert!(reference.contains("# Actions"));
    assert!(stdout_of(&["help", "formats"]).contains(reference.trim()));
}

#[test]
fn help_of_lesson_says_how_to_hand_in_a_result() {
    assert!(stdout_of(&["lesson", "--help"]).contains("To hand in a result"));
}

#[test]
fn top_level_help_fits_80_columns() {
    let text = stdout_of(&["--help"]);
    // The last line is the data directory, which can have any length.
    for line in text.lines().rev().skip(1) {
        assert!(line.chars().count() <= 80, "{line}");
    }
}

#[test]
fn display_options_work_before_and_after_the_subcommand() {
    let before = stdout_of(&["--ascii", "export", "slides/31", "--format=text"]);
    let after = stdout_of(&["export", "slides/31", "--format=text", "--ascii"]);
    assert!(before.is_ascii());
    assert_eq!(before, after);
    assert_ne!(before, stdout_of(&["export", "slides/31", "--format=text"]));
}

#[test]
fn help_lists_only_the_display_options_that_a_subcommand_uses() {
    for (subcommand, expected) in [
        ("sandbox", &["--plain", "--ascii", "--mouse"][..]),
        ("slides", &["--plain", "--ascii", "--mouse"]),
        ("lesson", &["--plain", "--ascii", "--mouse"]),
        ("export", &["--ascii"]),
        ("simulate", &[]),
        ("check", &[]),
    ] {
        let text = stdout_of(&[subcommand, "--help"]);
        let mut listed = vec!["--plain", "--ascii", "--mouse"];
        listed.retain(|flag| text.contains(flag));
        assert_eq!(listed, expected, "{text}");
    }
}

#[test]
fn completion_scripts_cover_subcommands_and_options() {
    for shell in ["bash", "zsh", "fish", "powershell"] {
        let script = stdout_of(&["completions", shell]);
        assert!(script.contains("check-log"), "{shell}");
        assert!(script.contains("no-answers"), "{shell}");
    }
}

#[test]
fn list_of_lessons_has_the_titles_and_groups_of_the_menu_in_80_columns() {
    let list = paxoscope(tempfile::tempdir().unwrap().path(), &["lesson"]).out;
    assert!(
        list.contains("Why computers need to agree\nMain course, part 1: the protocol\n  roles "),
        "{list}"
    );
    assert_eq!(list.matches("Main course").count(), 4);
    assert!(list.lines().all(|line| line.len() <= 80), "{list}");
}
