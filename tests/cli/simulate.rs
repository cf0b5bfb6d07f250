//! Tests of `paxoscope simulate`, which runs a cluster on a virtual clock and prints measurements.
//! A file may give it a timetable, a list of lines such as `at 3s: crash A0`.

use std::path::Path;

use paxoscope::engine::protocol::Cluster;
use paxoscope::engine::sim::TimingSettings;
use serde_json::Value;

use crate::common::binary::{ProcessOutput, paxoscope};
use crate::common::screen::Tui;

fn arguments(flags: &str) -> Vec<&str> {
    ["simulate"].into_iter().chain(flags.split_whitespace()).collect()
}

/// Runs `simulate` with `flags` on a file with the timetable `lines`, which start at its line 2.
fn simulate_file(directory: &Path, lines: &[&str], flags: &str) -> ProcessOutput {
    let lines: Vec<String> = lines.iter().map(|line| format!("{line:?}")).collect();
    let text = format!("Scenario(format: 1, timetable: [\n{}])", lines.join(",\n"));
    std::fs::write(directory.join("timetable.ron"), text).unwrap();
    paxoscope(directory, &arguments(&format!("timetable.ron {flags}")))
}

#[test]
fn json_output_matches_the_reference_metrics() {
    let directory = tempfile::tempdir().unwrap();
    let flags = "--clients 1 --jitter 0 --service-ms 0 --disk-ms 150 --window 1 --json";
    let output = paxoscope(directory.path(), &arguments(flags));
    let report: Value = serde_json::from_str(&output.out).unwrap();
    assert_eq!(report["median_latency_ms"], 750);
    assert_eq!(report["elections"], 2);
    // The first command waits for the disk in phase 1 as well.
    assert_eq!(report["longest_gap_ms"], 900);
    assert_eq!(report["commands"], 39);
    assert_eq!(report["slots_per_command"], 1.0);
}

#[test]
fn each_interval_of_a_timetable_is_measured_separately() {
    let directory = tempfile::tempdir().unwrap();
    let lines = ["at 3s: crash A0; crash A1", "at 4s", "at 6 s: restart A0", "at 12s"];
    let output = simulate_file(directory.path(), &lines, "--json");
    let report: Value = serde_json::from_str(&output.out).unwrap();
    let has_commands: Vec<_> =
        report["parts"].as_array().unwrap().iter().map(|part| part["commands"] != 0).collect();
    assert!(matches!(has_commands[..], [true, _, false, true]), "{report}");
    let output = simulate_file(directory.path(), &lines, "--seconds 5");
    assert!(output.out.contains("0-3 s      3-4 s      4-5 s\n"), "{output:?}");
}

#[test]
fn timetable_error_has_the_line_number_and_an_example() {
    let directory = tempfile::tempdir().unwrap();
    for (line, message) in [
        ("crash L0", "as in `at 5s with back-off=at-once`"),
        ("at 3: crash L0", "expected a time in s or ms"),
        ("at 3s with backoff=adaptive", "is not a timing setting; expected one such as seed=1"),
        ("at 3s with delay=0", "a valid line is `at 5s with delay=50 jitter=10`"),
        ("at 3s: crash L7", "a valid line is `at 5s: crash leader`"),
        ("at 1s: crash L0", "list the lines in order"),
        ("at 1e9s", "expected a time from 2 to 3600 s"),
    ] {
        let output = simulate_file(directory.path(), &["at 2s", line], "");
        assert_eq!(output.code, Some(2), "{line}");
        assert!(output.err.contains("timetable.ron:3:"), "{output:?}");
        assert!(output.err.contains(message), "{output:?}");
    }
}

#[test]
fn check_warns_when_timed_actions_skip_what_was_due() {
    let directory = tempfile::tempdir().unwrap();
    let text = r#"Scenario(format: 1, actions: ["at 0ms: elect L0", "at 3s: crash L0"])"#;
    std::fs::write(directory.path().join("run.ron"), text).unwrap();
    let checked = paxoscope(directory.path(), &["check", "run.ron"]);
    assert!(checked.err.contains("run.ron: action 2 skips steps"), "{checked:?}");
}

#[test]
fn saved_run_includes_the_crash_and_passes_check() {
    let directory = tempfile::tempdir().unwrap();
    let lines = ["at 1.5s: crash leader", "at 4s"];
    let output = simulate_file(directory.path(), &lines, "--save run.ron");
    assert!(output.out.contains("Elections                      3"), "{output:?}");
    let saved = std::fs::read_to_string(directory.path().join("run.ron")).unwrap();
    assert!(saved.contains("\"at 1500ms: crash L1\""));
    let checked = paxoscope(directory.path(), &["check", "run.ron"]);
    assert_eq!(checked.code, Some(0), "{checked:?}");
    assert!(checked.err.is_empty(), "{checked:?}");
}

#[test]
fn out_of_range_values_are_rejected_with_an_explanation() {
    let directory = tempfile::tempdir().unwrap();
    for (flags, message) in [
        ("--delay-ms 0", "the delay must be from 1 to 60000 ms"),
        ("--jitter 101", "from 0 to 100"),
        ("--timeout-ms 0", "the timeout must be from 1"),
        ("--loss 0.1", "a whole percentage from 0 to 100"),
        ("--seconds nan", "expected seconds from 0 to 3600"),
        ("--disk-ms 60001", "the disk delay must be from 0 to 60000 ms"),
        ("run.ron --leaders 3", "cannot be used with"),
        ("--back-off never", "at-once, fixed, adaptive"),
    ] {
        let output = paxoscope(directory.path(), &arguments(flags));
        assert_eq!(output.code, Some(2), "{flags}");
        assert!(output.err.contains(message), "{output:?}");
    }
}

#[test]
fn existing_file_is_rejected_before_the_simulation() {
    let directory = tempfile::tempdir().unwrap();
    std::fs::write(directory.path().join("run.ron"), "").unwrap();
    // If this run started, it would fail for being too long to save.
    let flags = "--seconds 3600 --save run.ron";
    let output = paxoscope(directory.path(), &arguments(flags));
    assert!(output.err.contains("already exists"), "{output:?}");
}

#[test]
fn report_is_printed_even_if_saving_fails() {
    let directory = tempfile::tempdir().unwrap();
    let flags = "--seconds 1 --save missing/run.ron";
    let output = paxoscope(directory.path(), &arguments(flags));
    assert_eq!(output.code, Some(2));
    assert!(output.out.contains("Elections"), "{output:?}");
}

#[test]
fn unsafe_quorums_are_run_with_a_warning() {
    let directory = tempfile::tempdir().unwrap();
    for (phase1, is_safe) in [(2, false), (3, true)] {
        let options = format!("phase1_quorum: {phase1}, phase2_quorum: 1");
        let text = format!(r#"(format: 1, options: ({options}), timetable: ["at 2s"])"#);
        std::fs::write(directory.path().join("run.ron"), text).unwrap();
        for (command, result) in [("simulate", "Invariants"), ("check", "ok")] {
            let output = paxoscope(directory.path(), &[command, "run.ron"]);
            assert!(output.out.contains(result), "{output:?}");
            for part in ["warning: run.ron: ", "need not intersect"] {
                assert_eq!(output.err.contains(part), !is_safe, "{output:?}");
            }
        }
    }
}

#[test]
fn colocated_cluster_reports_one_utilization_for_all_roles() {
    let directory = tempfile::tempdir().unwrap();
    let output = paxoscope(directory.path(), &arguments("--servers 3 --seconds 2"));
    assert!(output.out.contains("Server utilization"), "{output:?}");
    assert_eq!(output.out.matches("utilization").count(), 1);
}

#[test]
fn saved_simulation_gives_the_same_figures_and_refuses_other_settings() {
    let directory = tempfile::tempdir().unwrap();
    let simulate = |flags| paxoscope(directory.path(), &arguments(flags));
    let original = simulate("--seconds 2 --loss 5 --save run.ron");
    assert_eq!(simulate("run.ron"), original);
    assert!(simulate("run.ron --loss 0").err.contains("is already timed"));
    assert!(simulate("run.ron --window 1").err.contains("`--window` can't change"));
    assert!(simulate("run.ron --seconds 1").err.contains("already lasts 2 s"));
    assert_eq!(simulate("run.ron --seconds 3").code, Some(0));
    assert!(simulate("--seconds 1 --save -").out.ends_with(")\n"));
    assert!(!simulate("--seconds 1 --save -").out.contains("Elections"));
}

#[test]
fn flag_replaces_only_its_own_setting_at_the_start_of_a_timetable() {
    let directory = tempfile::tempdir().unwrap();
    let simulate = |first_line, flags| {
        simulate_file(directory.path(), &[first_line, "at 1s with seed=3", "at 2s"], flags)
    };
    let with_flag = simulate("at 0s with seed=1 delay=50", "--seed 2");
    assert_eq!(with_flag, simulate("at 0s with seed=2 delay=50", ""));
    assert_ne!(with_flag, simulate("at 0s with seed=1 delay=50", ""));
}

#[test]
fn help_gives_the_defaults_of_the_timing_flags() {
    let help = paxoscope(Path::new("."), &arguments("--help")).out;
    for setting in TimingSettings::default().all() {
        let setting = setting.to_string();
        let (name, value) = setting.split_once('=').unwrap();
        let (_, entry) = help.split_once(&format!("  --{name}")).unwrap();
        let (_, default) = entry.split_once("[default: ").unwrap();
        assert!(default.starts_with(&format!("{value}]")), "{setting}: {help}");
    }
}

#[test]
fn crash_that_was_undone_is_not_simulated() {
    let directory = tempfile::tempdir().unwrap();
    let mut tui = Tui::sandbox(Cluster::default());
    tui.apply("elect L0; deliver all").apply("crash A1; crash A2").press("left");
    std::fs::write(directory.path().join("run.ron"), tui.saved()).unwrap();
    let output = paxoscope(directory.path(), &arguments("run.ron --seconds 2 --json"));
    let report: Value = serde_json::from_str(&output.out).unwrap();
    assert_ne!(report["commands"], 0);
}

#[test]
fn elections_that_are_under_way_at_the_start_are_counted() {
    let directory = tempfile::tempdir().unwrap();
    let text = "(format: 1, options: (start: run))";
    std::fs::write(directory.path().join("run.ron"), text).unwrap();
    let output = paxoscope(directory.path(), &arguments("run.ron --seconds 1 --json"));
    let report: Value = serde_json::from_str(&output.out).unwrap();
    assert_eq!(report["elections"], 2);
}
