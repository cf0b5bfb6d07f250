//! `paxoscope simulate`.

use serde_json::Value;

use crate::common::binary::paxoscope;

fn arguments(flags: &str) -> Vec<&str> {
    ["simulate"]
        .into_iter()
        .chain(flags.split_whitespace())
        .collect()
}

#[test]
fn json_output_matches_the_reference_metrics() {
    let directory = tempfile::tempdir().unwrap();
    let flags = "--clients 1 --jitter-ms 0 --slow A1 --slow a2 --json";
    let output = paxoscope(directory.path(), &arguments(flags));
    let report: Value = serde_json::from_str(&output.out).unwrap();
    assert_eq!(report["commands"], 11);
    assert_eq!(report["median_latency_ms"], 2_400);
    assert_eq!(report["elections"], 2);
    assert_eq!(report["longest_gap_ms"], 2_400);
    assert!(report["messages_per_command"].as_f64() > Some(16.0));
}

#[test]
fn saved_run_includes_the_crash_and_passes_check() {
    let directory = tempfile::tempdir().unwrap();
    let flags = "--seconds 4 --crash-leader-at 1.5 --save run.ron";
    let output = paxoscope(directory.path(), &arguments(flags));
    assert!(
        output.out.contains("Elections                      3"),
        "{output:?}"
    );
    let saved = std::fs::read_to_string(directory.path().join("run.ron")).unwrap();
    assert!(saved.contains("\"at 1500ms: crash L1\""));
    let checked = paxoscope(directory.path(), &["check", "run.ron"]);
    assert_eq!(checked.code, Some(0), "{checked:?}");
}

#[test]
fn out_of_range_values_are_rejected_with_an_explanation() {
    let directory = tempfile::tempdir().unwrap();
    for (flags, message) in [
        ("--delay-ms 0", "the delay must be from 1 to 60000 ms"),
        ("--jitter-ms 101", "up to the delay (100ms)"),
        ("--timeout-ms 0", "the timeout must be from 1"),
        ("--loss 0.1", "a whole percentage from 0 to 100"),
        ("--seconds nan", "expected seconds from 0 to 3600"),
        ("--slow A3", "this cluster has no A3"),
        ("--crash-leader-at 31", "after the end of the run"),
        ("--back-off never", "at-once, fixed, aimd"),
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
