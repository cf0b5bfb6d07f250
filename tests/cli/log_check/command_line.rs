//! The output and exit codes of `check-log`, `export --format log` and `handout log-format`.

use std::fs;
use std::io::Write;
use std::process::{Command, Stdio};

use tempfile::tempdir;

use super::Log;
use crate::common::binary::{paxoscope, with_stdin};

#[test]
fn clean_log_prints_one_line_and_exits_0() {
    let directory = tempdir().unwrap();
    fs::write(directory.path().join("run.log"), Log::new().elect().text).unwrap();
    let output = paxoscope(directory.path(), &["check-log", "run.log"]);
    assert_eq!((output.code, output.out.lines().count()), (Some(0), 1));
    assert!(output.out.starts_with("run.log: no violation found in 2 promise"), "{output:?}");
}

#[test]
fn every_file_is_checked_and_a_violation_decides_the_exit_code() {
    let directory = tempdir().unwrap();
    fs::write(directory.path().join("good"), Log::new().elect().text).unwrap();
    fs::write(directory.path().join("bad"), Log::new().apply(1, "A").text).unwrap();
    let check = |files: &[&str]| paxoscope(directory.path(), &[&["check-log"], files].concat());
    assert_eq!(check(&["good", "good"]).code, Some(0));
    assert_eq!(check(&["missing", "good"]).code, Some(2));
    let output = check(&["missing", "bad", "good"]);
    assert_eq!(output.code, Some(1));
    assert!(output.out.contains("--> bad:2:"), "{output:?}");
    assert_eq!(
        output.out.lines().last(),
        Some("3 logs: 1 passed, 1 broke a rule, 1 could not be checked")
    );
}

#[test]
fn missing_file_or_a_directory_exits_2() {
    let directory = tempdir().unwrap();
    for path in ["missing.log", "."] {
        let output = paxoscope(directory.path(), &["check-log", path]);
        assert_eq!(output.code, Some(2));
        assert!(output.err.contains(path), "{output:?}");
    }
}

#[test]
fn closed_stdout_does_not_change_the_exit_code() {
    for (log, code) in [(Log::new().elect(), 0), (Log::new().decide("L0", 1, "A"), 1)] {
        let mut child = Command::new(env!("CARGO_BIN_EXE_paxoscope"))
            .args(["check-log", "-"])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        drop(child.stdout.take());
        child.stdin.take().unwrap().write_all(log.text.as_bytes()).unwrap();
        assert_eq!(child.wait().unwrap().code(), Some(code));
    }
}

#[test]
fn exported_counterexample_exits_1_unless_it_stops_before_the_bug() {
    let directory = tempdir().unwrap();
    let scenario = concat!(env!("CARGO_MANIFEST_DIR"), "/assets/counterexamples/pmax_lowest.ron");
    let check = |extra: &[&str]| {
        let export = paxoscope(
            directory.path(),
            &[&["export", scenario, "--format", "log"], extra].concat(),
        );
        assert_eq!(export.code, Some(0), "{export:?}");
        with_stdin(directory.path(), &["check-log", "-"], export.out.as_bytes())
    };
    let output = check(&[]);
    assert_eq!(output.code, Some(1));
    assert!(output.out.starts_with("error: L2 proposes \"A\""), "{output:?}");
    assert_eq!(check(&["--step", "10"]).code, Some(0));
}

#[test]
fn handout_prints_the_format_page() {
    let output = paxoscope(tempdir().unwrap().path(), &["handout", "log-format"]);
    assert_eq!(output.out, fs::read_to_string("assets/handout/log-format.md").unwrap());
}

#[test]
fn run_with_a_reconfiguration_is_not_exported() {
    let scenario =
        concat!(env!("CARGO_MANIFEST_DIR"), "/assets/counterexamples/reconfigure_at_once.ron");
    let output = paxoscope(tempdir().unwrap().path(), &["export", scenario, "--format", "log"]);
    assert_eq!((output.code, output.out.as_str()), (Some(2), ""));
    assert!(output.err.contains("a fixed set of acceptors"), "{output:?}");
}
