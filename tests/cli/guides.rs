//! The commands in the README and the guides work as they are printed.

use std::fs;

use itertools::Itertools;
use paxoscope::app::Session as AppSession;
use tempfile::tempdir;

use crate::common::binary::paxoscope;
use crate::common::screen::Session;

/// Returns the code spans and the lines of code in `file`.
fn code_in(file: &str) -> Vec<String> {
    let text = fs::read_to_string(file).unwrap();
    let code = text.split('`').skip(1).step_by(2);
    code.flat_map(str::lines).map(str::to_owned).collect()
}

fn printed_commands(prefix: &str) -> Vec<String> {
    let guides = ["README.md", "docs/writing-lessons.md", "docs/teaching.md"];
    let code = guides.into_iter().flat_map(code_in);
    let commands = code
        .filter(|it| it.starts_with(prefix) && it != prefix)
        .unique()
        .collect_vec();
    assert!(commands.len() > 4, "{commands:?}");
    commands
}

#[test]
fn lines_for_the_prompt_can_be_pasted_whether_or_not_it_is_open() {
    for (line, keys) in printed_commands(":").iter().cartesian_product(["", ":"]) {
        let mut session = Session::of(AppSession::default_sandbox());
        session.enter(keys, line);
        assert!(!session.app.was_input_rejected(), "{}", session.text());
        if line.contains("reach") {
            let answer = session.app.notice().unwrap();
            assert!(
                answer.starts_with("Yes") || answer.starts_with("No."),
                "{answer}"
            );
        }
    }
}

#[test]
fn lines_for_the_shell_succeed() {
    let dir = tempdir().unwrap();
    let guide = fs::read_to_string("docs/writing-lessons.md").unwrap();
    let example = guide
        .split("```")
        .find_map(|it| it.strip_prefix("ron"))
        .unwrap();
    for run in ["example.ron", "run.ron", "failover.ron", "FILE"] {
        fs::write(dir.path().join(run), example).unwrap();
    }
    paxoscope(
        dir.path(),
        &["export", "run.ron", "--format", "log", "-o", "run.log"],
    );
    for line in printed_commands("paxoscope ") {
        let command = line.split(['#', '>', '|']).next().unwrap();
        let mut arguments = command.split_whitespace().skip(1).collect_vec();
        match arguments[..] {
            // The first only names a subcommand, and the second needs a terminal.
            [_] | [.., "--notes"] => continue,
            ["new-lesson", file, ..] => _ = fs::remove_file(dir.path().join(file)),
            ["slides" | "lesson" | "sandbox", ..] => arguments.push("--plain"),
            _ => {}
        }
        let output = paxoscope(dir.path(), &arguments);
        assert_eq!(output.code, Some(0), "{line}: {}", output.err);
    }
}
