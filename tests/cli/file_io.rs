//! File I/O: writes are atomic, and the user's files are never overwritten.

use std::fs;
use std::path::Path;
#[cfg(unix)]
use std::process::Command;

use crate::common::binary::{ProcessOutput, paxoscope, with_stdin};
use tempfile::{TempDir, tempdir};

const LESSON: &str = include_str!("../../assets/lesson-template.ron");

/// A user's file that merely mentions Paxoscope's formats.
const NOTES: &str = "# My notes\nA file begins with `Scenario(`, a picture with `<svg `.\n";

fn populated_dir() -> TempDir {
    let dir = tempdir().unwrap();
    fs::write(dir.path().join("lesson.ron"), LESSON).unwrap();
    fs::write(dir.path().join("notes.ron"), NOTES).unwrap();
    dir
}

/// Runs a subcommand with `--plain`, which reads `lines` from standard input.
fn run_plain(dir: &Path, args: &[&str], lines: &str) -> ProcessOutput {
    with_stdin(dir, &[&["--plain"], args].concat(), lines.as_bytes())
}

/// The ways to write to a file of the user's choice. Each entry holds the program's arguments and
/// its standard input, with `FILE` in place of the file's name.
const WRITERS: [(&[&str], &str); 2] =
    [(&["--plain", "sandbox"], "\nsave FILE\n"), (&["new-lesson", "FILE"], "")];

fn write_with(dir: &Path, (args, lines): (&[&str], &str), file: &str) -> ProcessOutput {
    let args: Vec<&str> = args.iter().map(|arg| if *arg == "FILE" { file } else { arg }).collect();
    with_stdin(dir, &args, lines.replace("FILE", file).as_bytes())
}

#[test]
fn existing_files_are_never_overwritten() {
    let dir = populated_dir();
    for writer in WRITERS {
        let result = write_with(dir.path(), writer, "notes.ron");
        assert!(
            (result.out + &result.err).contains("notes.ron"),
            "{writer:?} should name the existing file"
        );
        assert_eq!(fs::read_to_string(dir.path().join("notes.ron")).unwrap(), NOTES, "{writer:?}");
    }
}

/// A file size limit of zero simulates the full disk.
#[cfg(unix)]
#[test]
fn full_disk_leaves_no_partial_files() {
    let dir = populated_dir();
    for writer in WRITERS {
        let (args, lines) = writer;
        let args: Vec<&str> =
            args.iter().map(|arg| if *arg == "FILE" { "out.ron" } else { arg }).collect();
        let mut command = Command::new("sh");
        command.args(["-c", "trap '' XFSZ; ulimit -f 0; printf \"$0\" | \"$@\""]);
        command.arg(lines.replace("FILE", "out.ron"));
        command
            .arg(env!("CARGO_BIN_EXE_paxoscope"))
            .args(args)
            .env("XDG_DATA_HOME", dir.path().join(".data"));
        let output = command.current_dir(dir.path()).output().unwrap();
        let result = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert!(result.contains("File too large"), "{writer:?}: {result}");
        let out = dir.path().join("out.ron");
        assert!(fs::read(&out).is_err(), "{writer:?}");
        let names = fs::read_dir(dir.path()).unwrap().map(|entry| entry.unwrap().file_name());
        assert!(
            names.into_iter().all(|name| !name.to_string_lossy().ends_with(".part")),
            "{writer:?}"
        );
        let _ = fs::remove_file(&out).or_else(|_| fs::remove_dir_all(&out));
    }
}

/// Opening a pipe would block until another process opens its other end.
#[cfg(unix)]
#[test]
fn saving_to_a_named_pipe_is_rejected() {
    let dir = populated_dir();
    assert!(Command::new("mkfifo").arg(dir.path().join("pipe.ron")).status().unwrap().success());
    assert!(
        run_plain(dir.path(), &["sandbox"], "\nsave pipe.ron\n")
            .out
            .contains("pipe.ron: the file already exists")
    );
}

#[cfg(unix)]
#[test]
fn exit_code_is_kept_when_stdout_closes_early() {
    let dir = populated_dir();
    let code = |line: &str| {
        let script = format!("{{ {line}; echo $? >code; }} | head -1");
        let program = env!("CARGO_BIN_EXE_paxoscope");
        let status =
            Command::new("sh").args(["-c", &script, program]).current_dir(dir.path()).status();
        assert!(status.unwrap().success());
        fs::read_to_string(dir.path().join("code")).unwrap().trim().to_owned()
    };
    assert_eq!(code("\"$0\" handout slides"), "0");
    // The missing file comes after more output than a pipe can hold.
    fs::write(dir.path().join("ok.ron"), "(format: 1, actions: [])").unwrap();
    let files = "ok.ron ".repeat(4000);
    assert_eq!(code(&format!("\"$0\" check {files} missing.ron")), "2");
}

#[test]
fn loading_a_scenario_stops_at_the_first_invalid_action() {
    let dir = populated_dir();
    let run = "Scenario(format: 1, actions: [\"elect L0\", \"deliver L0>A0\", \"deliver L1>A0\", \"crash A2\"])";
    fs::write(dir.path().join("run.ron"), run).unwrap();
    let result = run_plain(dir.path(), &["sandbox", "run.ron"], "\n");
    assert!(
        result.err.contains("run.ron:1:") && result.err.contains("action 3, `deliver L1>A0`"),
        "{result:?}"
    );
    assert!(result.out.contains("A0 adopts"), "{result:?}");
    let result = paxoscope(dir.path(), &["export", "run.ron", "-o", "figure.svg"]);
    assert!(
        result.code == Some(2) && result.err.contains("action 3, `deliver L1>A0`"),
        "{result:?}"
    );
    assert!(!dir.path().join("figure.svg").exists());
}

#[test]
fn export_defaults_to_the_saved_step_or_else_the_last() {
    let dir = tempdir().unwrap();
    let export = |position: &str, flags: &[&str]| {
        let run = format!(r#"Scenario(format: 1, actions: ["elect L0", "crash A2"], {position})"#);
        fs::write(dir.path().join("run.ron"), run).unwrap();
        let args = [&["export", "run.ron", "--format=text"], flags].concat();
        let result = paxoscope(dir.path(), &args);
        assert_eq!(result.code, Some(0), "{result:?}");
        result.out
    };
    let at_step = |step| export("", &["--step", step]);
    assert_ne!(at_step("0"), at_step("2"));
    assert_eq!(export("at: (run: 0, step: 0)", &[]), at_step("0"));
    assert_eq!(export("at: (run: 0, step: 1)", &[]), at_step("1"));
    assert_eq!(export("", &[]), at_step("2"));
}

#[test]
fn saved_run_is_listed_however_its_file_is_formatted() {
    for (fields, listed_as) in [
        ("title:\n\"Split vote\"", "Split vote"),
        ("title: \"Split vote\", names: [\n\"x\"]", "Split vote"),
        ("cluster: (acceptors: 5)", "5 acceptors"),
    ] {
        let dir = tempdir().unwrap();
        let runs = dir.path().join(".data/paxoscope/runs");
        fs::create_dir_all(&runs).unwrap();
        let text = format!("(format: 1, {fields}, actions: [\"elect L0\"], at: (run: 0, step: 1))");
        fs::write(runs.join("run.ron"), text).unwrap();
        let output = with_stdin(dir.path(), &["--plain", "sandbox"], b"j\n");
        assert!(output.out.contains(listed_as), "{}", output.out);
    }
}

#[test]
fn lesson_in_the_data_directory_is_listed_whatever_the_case_of_its_extension() {
    let dir = tempdir().unwrap();
    let lessons = dir.path().join(".data/paxoscope/lessons");
    fs::create_dir_all(&lessons).unwrap();
    fs::write(lessons.join("WEEK5.RON"), LESSON).unwrap();
    let list = paxoscope(dir.path(), &["lesson"]).out;
    assert!(list.contains("My lesson"), "{list}");
}

#[test]
fn run_is_saved_under_its_name_whatever_the_case_of_its_extension() {
    let dir = tempdir().unwrap();
    let output = run_plain(dir.path(), &["sandbox"], "S\nMine.RON\n").out;
    assert!(output.contains("Mine.RON.\n") && dir.path().join("Mine.RON").exists(), "{output}");
    // An empty name stands for the file that the run was opened from.
    let output = run_plain(dir.path(), &["sandbox", "Mine.RON"], "S\nenter\n").out;
    assert!(output.contains("Mine.RON") && output.contains("Replace"), "{output}");
}
