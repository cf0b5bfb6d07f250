//! The user's files: written whole or not at all, never replaced by anything else, and kept if they can't be read.
// Helpers of tests fail as tests do.

use std::fs;
use std::path::Path;
use std::process::Command;

use crate::common::binary::{Said, paxoscope, with_stdin};
use tempfile::{TempDir, tempdir};

const LESSON: &str = include_str!("../../assets/lesson-template.ron");

/// Another text than any that the program would write, though it has its words in it.
const NOTES: &str = "# My notes\nA file begins with `Scenario(`, a picture with `<svg `.\n";

fn folder() -> TempDir {
    let folder = tempdir().unwrap();
    fs::write(folder.path().join("lesson.ron"), LESSON).unwrap();
    fs::write(folder.path().join("notes"), NOTES).unwrap();
    folder
}

/// Types these lines into a program without a screen.
fn typed(folder: &Path, args: &[&str], lines: &str) -> Said {
    with_stdin(folder, &[&["--plain"], args].concat(), lines.as_bytes())
}

/// Every way to write a file that the user names: the arguments, and what is typed then.
const WRITERS: [(&[&str], &str); 2] = [
    (&["--plain", "sandbox"], "\nsave FILE\n"),
    (&["new-lesson", "FILE"], ""),
];

fn write_with(folder: &Path, (args, lines): (&[&str], &str), file: &str) -> Said {
    let args: Vec<&str> = args
        .iter()
        .map(|arg| if *arg == "FILE" { file } else { arg })
        .collect();
    with_stdin(folder, &args, lines.replace("FILE", file).as_bytes())
}

#[test]
fn no_other_file_is_replaced() {
    let folder = folder();
    for writer in WRITERS {
        let said = write_with(folder.path(), writer, "notes");
        assert!(
            (said.out + &said.err).contains("notes"),
            "{writer:?} says which file it leaves"
        );
        assert_eq!(
            fs::read_to_string(folder.path().join("notes")).unwrap(),
            NOTES,
            "{writer:?}"
        );
    }
}

/// A limit on the size of files stands for a full disk.
#[test]
fn on_a_full_disk_files_are_whole_or_not_there() {
    let folder = folder();
    for writer in WRITERS {
        let args: Vec<&str> = writer
            .0
            .iter()
            .map(|arg| if *arg == "FILE" { "out" } else { arg })
            .collect();
        let mut command = Command::new("sh");
        command.args(["-c", "trap '' XFSZ; ulimit -f 0; printf \"$0\" | \"$@\""]);
        command.arg(writer.1.replace("FILE", "out"));
        command
            .arg(env!("CARGO_BIN_EXE_paxoscope"))
            .args(args)
            .env("XDG_DATA_HOME", folder.path().join(".data"));
        let output = command.current_dir(folder.path()).output().unwrap();
        let said = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
        assert!(said.contains("File too large"), "{writer:?}: {said}");
        let out = folder.path().join("out");
        assert!(fs::read(&out).is_err(), "{writer:?}");
        let names = fs::read_dir(folder.path())
            .unwrap()
            .map(|entry| entry.unwrap().file_name());
        assert!(
            names
                .into_iter()
                .all(|name| !name.to_string_lossy().ends_with(".part")),
            "{writer:?}"
        );
        let _ = fs::remove_file(&out).or_else(|_| fs::remove_dir_all(&out));
    }
}

/// Reading or writing one would wait for somebody at its other end.
#[test]
fn a_pipe_is_another_file() {
    let folder = folder();
    assert!(
        Command::new("mkfifo")
            .arg(folder.path().join("pipe"))
            .status()
            .unwrap()
            .success()
    );
    assert!(
        typed(folder.path(), &["sandbox"], "\nsave pipe\n")
            .out
            .contains("pipe: there is such a file already")
    );
}

#[test]
fn the_exit_code_is_the_answers_also_if_nobody_reads_on() {
    let folder = folder();
    let code = |line: &str| {
        let script = format!("{{ {line}; echo $? >code; }} | head -1");
        let program = env!("CARGO_BIN_EXE_paxoscope");
        let status = Command::new("sh")
            .args(["-c", &script, program])
            .current_dir(folder.path())
            .status();
        assert!(status.unwrap().success());
        fs::read_to_string(folder.path().join("code"))
            .unwrap()
            .trim()
            .to_owned()
    };
    assert_eq!(code("\"$0\" handout past"), "0");
}

#[test]
fn a_run_opens_up_to_its_mistake() {
    let folder = folder();
    let run = "Scenario(format: 1, actions: [\"elect L0\", \"deliver L0>A0\", \"deliver L1>A0\", \"crash A2\"])";
    fs::write(folder.path().join("run.ron"), run).unwrap();
    let said = typed(folder.path(), &["sandbox", "run.ron"], "\n");
    assert!(
        said.err.contains("run.ron:1:") && said.err.contains("action 3, `deliver L1>A0`"),
        "{said:?}"
    );
    assert!(said.out.contains("A0 promised"), "{said:?}");
    let said = paxoscope(folder.path(), &["export", "run.ron", "--format=text"]);
    assert!(
        said.code == Some(2) && said.err.contains("action 3, `deliver L1>A0`"),
        "{said:?}"
    );
    assert_eq!(
        said.out,
        paxoscope(
            folder.path(),
            &["export", "run.ron", "--format=text", "--step", "2"]
        )
        .out
    );
    assert_eq!(
        paxoscope(folder.path(), &["export", "run.ron", "--step", "3"]).code,
        Some(2)
    );
}
