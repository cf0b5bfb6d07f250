//! `paxoscope test` with real Python files. Without Python, these tests are reported as ignored.

#![allow(clippy::unwrap_used, clippy::panic)]

use std::fs::{self, File};
use std::io::{BufRead, BufReader, Write};
use std::process::{Command, Stdio};
use std::thread;
use std::time::{Duration, SystemTime};

use libtest_mimic::{Arguments, Trial};
use tempfile::TempDir;

const ACCEPTORS: &str = include_str!("acceptors.py");
const LEADERS: &str = include_str!("leaders.py");
const ACCEPTOR_TEMPLATE: &str = include_str!("../../../assets/student/acceptor.py");
const LEADER_TEMPLATE: &str = include_str!("../../../assets/student/leader.py");
const CORRECT_LEADER: &str = "def choose(wanted, accepted):\n    return max(accepted)[1]\n";

/// The programs of `acceptors.py` and `leaders.py` that are tested by default. The rest are ignored
/// to keep `cargo test` quick.
const QUICK_PROGRAMS: [&str; 10] = [
    "AcceptsOneCommandInASlot",
    "ForgetsTheBallotOfACommand",
    "HasSixteenBuckets",
    "KeepsADictionary",
    "PromisesHigherRoundsOnly",
    "ReportsOnlyOnce",
    "VotesWithoutRaisingItsPromise",
    "compares_text",
    "most_frequent",
    "sorted_by_ballot",
];

macro_rules! trials {
    ($($test:ident),* $(,)?) => { vec![$(trial(stringify!($test), $test)),*] };
}

fn main() {
    let mut trials = trials![
        both_templates_fail,
        a_counterexample_shows_the_line_and_the_printed_text,
        every_defined_role_is_tested,
        a_missing_role_is_an_error,
        a_silent_refusal_passes_with_a_remark,
        ordinary_python_passes,
        an_error_names_its_cause_and_line,
        an_error_in_an_imported_file_names_that_file,
        an_endless_loop_is_reported_with_its_line,
        state_shared_between_acceptors_is_an_error,
        a_slow_program_gets_no_verdict,
        a_custom_driver_is_tested_like_python,
        a_broken_driver_is_reported,
        an_older_file_moved_into_place_is_tested_again,
    ];
    trials.extend(program_trials(ACCEPTORS, "class ", "Acceptor"));
    trials.extend(program_trials(LEADERS, "def ", "choose"));
    if python().is_none() {
        eprintln!("Python was not found, so the tests that need it are skipped.");
        trials = trials
            .into_iter()
            .map(|trial| trial.with_ignored_flag(true))
            .collect();
    }
    // Windows finds `py` in its own directory, whatever PATH says.
    if cfg!(unix) {
        trials.extend(trials![a_missing_python_is_not_blamed_on_the_file]);
    }
    libtest_mimic::run(&Arguments::from_args(), trials).exit();
}

fn trial(name: &str, test: impl FnOnce() + Send + 'static) -> Trial {
    Trial::test(name, || {
        test();
        Ok(())
    })
}

fn python() -> Option<&'static str> {
    ["python3", "python", "py"].into_iter().find(|name| {
        let version = Command::new(name).arg("--version").output();
        version.is_ok_and(|output| output.stdout.starts_with(b"Python 3"))
    })
}

/// Returns a test for each definition in `source`, which is tested under the name `entry_point`.
fn program_trials(source: &'static str, keyword: &str, entry_point: &'static str) -> Vec<Trial> {
    let lines = source.lines().zip(source.lines().skip(1));
    let programs = lines.filter_map(|(line, docstring)| {
        let name = line.strip_prefix(keyword)?.split(['(', ':']).next()?;
        Some((name, docstring.contains("Wrong:")))
    });
    let to_trial = |(name, is_wrong): (&'static str, bool)| {
        let verdict = if is_wrong { "fails" } else { "passes" };
        let test = move || {
            let folder = Folder::with(format!("{source}\n{entry_point} = {name}\n"));
            if is_wrong {
                folder.expect(&[], 1, "Mistake:");
            } else {
                folder.expect(&["--runs", "500"], 0, "passed 500 random runs");
            }
        };
        trial(&format!("{name}_{verdict}"), test).with_ignored_flag(!QUICK_PROGRAMS.contains(&name))
    };
    programs.map(to_trial).collect()
}

/// A temporary folder with a student's `main.py`.
struct Folder(TempDir);

impl Folder {
    fn with(source: impl AsRef<[u8]>) -> Self {
        Self(tempfile::tempdir().unwrap()).and("main.py", source)
    }

    fn and(self, name: &str, source: impl AsRef<[u8]>) -> Self {
        fs::write(self.0.path().join(name), source).unwrap();
        self
    }

    fn command(&self) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_paxoscope"));
        command.current_dir(&self.0).args(["test", "main.py"]);
        command.env("XDG_DATA_HOME", self.0.path());
        command
    }

    /// Runs `paxoscope test --once`, and checks its exit code and a part of its output.
    #[track_caller]
    fn expect(&self, args: &[&str], code: i32, part: &str) -> &Self {
        expect(self.command().arg("--once").args(args), code, part);
        self
    }
}

#[track_caller]
fn expect(command: &mut Command, code: i32, part: &str) {
    let output = command.output().unwrap();
    let text = String::from_utf8_lossy(if code == 2 {
        &output.stderr
    } else {
        &output.stdout
    });
    assert_eq!(output.status.code(), Some(code), "{output:?}");
    assert!(text.contains(part), "expected {part:?} in:\n{text}");
}

/// Returns the acceptor template with `code` in place of its last line, which is line 23.
fn p2a_ending_with(code: &str) -> Folder {
    Folder::with(ACCEPTOR_TEMPLATE.replace("return ballot\n", &format!("{code}\n")))
}

fn both_templates_fail() {
    Folder::with(ACCEPTOR_TEMPLATE).expect(&[], 1, "Your acceptor lets two commands be chosen");
    Folder::with(LEADER_TEMPLATE).expect(&[], 1, "Your leader lets two commands be chosen");
}

fn a_counterexample_shows_the_line_and_the_printed_text() {
    let source = "def choose(wanted, accepted):\n print('hi\\x1b')\n return min(accepted)[1]\n";
    let folder = Folder::with(source);
    folder.expect(&[], 1, "on line 3\n       Printed:   hi\\u{1b}");
}

fn every_defined_role_is_tested() {
    let runs = ["--runs", "200"];
    Folder::with(format!("{ACCEPTORS}\nAcceptor = Paper\n{LEADER_TEMPLATE}"))
        .expect(&runs, 1, "Your leader lets")
        .expect(
            &["--runs", "9", "--role", "acceptor"],
            0,
            "Your acceptor passed",
        );
    Folder::with(format!("{ACCEPTOR_TEMPLATE}\n{CORRECT_LEADER}")).expect(
        &runs,
        1,
        "Your acceptor lets",
    );
}

fn a_missing_role_is_an_error() {
    Folder::with(CORRECT_LEADER).expect(
        &["--role", "acceptor"],
        2,
        "must define a class `Acceptor`",
    );
    Folder::with("").expect(&[], 2, "a class `Acceptor`, a function `choose`, or both");
}

fn a_silent_refusal_passes_with_a_remark() {
    let folder = Folder::with(format!("{ACCEPTORS}\nAcceptor = RefusesSilently\n"));
    folder.expect(
        &["--runs", "50"],
        0,
        "rejects lower ballots without replying",
    );
}

fn ordinary_python_passes() {
    let source = "\u{feff}from __future__ import annotations
import dataclasses, storage
assert __file__.endswith('main.py')

@dataclasses.dataclass
class Acceptor:
    disk: storage.Disk = dataclasses.field(default_factory=storage.Disk)
    def p1a(self, ballot):
        self.disk.promise = max(self.disk.promise, ballot)
        return self.disk.promise, self.disk.votes
    def p2a(self, ballot, slot, command):
        if ballot == self.disk.promise:
            self.disk.votes.add((ballot, slot, command))
        return self.disk.promise

if __name__ == '__main__':
    input()
";
    let storage = "class Disk:
    __slots__ = 'promise', 'votes'
    def __init__(self):
        self.promise, self.votes = (-1, -1), set()
";
    Folder::with(source.replace('\n', "\r\n"))
        .and("storage.py", storage)
        .and(
            "json.py",
            "raise ImportError('the driver must not import this')",
        )
        .expect(&["--runs", "50"], 0, "passed");
    let latin1 = [b"# coding: latin-1\n# caf\xe9\n", CORRECT_LEADER.as_bytes()].concat();
    Folder::with(latin1).expect(&["--runs", "50"], 0, "passed");
}

fn an_error_names_its_cause_and_line() {
    let cases = [
        ("return balot", "main.py: line 23, in p2a(("),
        ("return 1 // 0", "ZeroDivisionError"),
        (
            "return ballot)",
            "line 23, while loading the file: SyntaxError",
        ),
        ("return True", "it returned True; expected a ballot"),
        ("return input()", "input() can't be used"),
        ("exit()", "it called exit()"),
        ("import os; os._exit(7)", "ended unexpectedly"),
    ];
    for (code, message) in cases {
        p2a_ending_with(code).expect(&[], 2, message);
    }
}

fn an_error_in_an_imported_file_names_that_file() {
    p2a_ending_with("import helper")
        .and("helper.py", "\nraise ValueError('oops')\n")
        .expect(&[], 2, "line 2 of helper.py, in p2a(");
}

fn an_endless_loop_is_reported_with_its_line() {
    p2a_ending_with("while True: __import__('time').sleep(0.1)").expect(&[], 2, "line 23, in p2a(");
}

fn state_shared_between_acceptors_is_an_error() {
    let source = format!(
        "{ACCEPTORS}
class Acceptor(Paper):
    ballot_num, accepted = (-1, -1), []
    def __init__(self): pass
"
    );
    Folder::with(source).expect(&[], 2, "Keep all state in `self`");
}

fn a_slow_program_gets_no_verdict() {
    let source = CORRECT_LEADER.replace("return", "import time; time.sleep(0.1); return");
    Folder::with(source).expect(&["--time-limit", "1"], 2, "there is no verdict");
}

/// Runs `paxoscope test --once` with a driver that is given as Python `source`.
fn expect_of_driver(source: &str, code: i32, part: &str) {
    let folder = Folder::with("").and("driver.py", source);
    folder.expect(&["--", python().unwrap(), "driver.py"], code, part);
}

fn a_custom_driver_is_tested_like_python() {
    let source = "import json, sys
print(json.dumps({'roles': ['leader']}), flush=True)
for line in sys.stdin:
    results = [{'command': min(call['accepted'])[1]} for call in json.loads(line)['calls']]
    print(json.dumps({'results': results}), flush=True)
";
    expect_of_driver(source, 1, "is the highest ballot reported");
}

fn a_broken_driver_is_reported() {
    let greeting = r#"print('{"roles": ["leader"]}', flush=True); input(); "#;
    let cases = [
        (
            "print('{', end='', flush=True); input()",
            "the driver wrote `{` but no newline",
        ),
        (
            "print('hello')",
            "the driver wrote `hello`, which is not the expected JSON",
        ),
        (
            r#"print('{"results": []}')"#,
            "the driver returned 0 results",
        ),
        ("raise SystemExit('no compiler')", "no compiler"),
    ];
    for (source, message) in cases {
        expect_of_driver(&format!("{greeting}{source}"), 2, message);
    }
}

fn an_older_file_moved_into_place_is_tested_again() {
    let folder = Folder::with(LEADER_TEMPLATE).and("old.py", CORRECT_LEADER);
    let (old, main) = (
        folder.0.path().join("old.py"),
        folder.0.path().join("main.py"),
    );
    let an_hour_ago = SystemTime::now() - Duration::from_secs(3600);
    let file = File::options().write(true).open(&old).unwrap();
    file.set_modified(an_hour_ago).unwrap();
    drop(file);

    let mut command = folder.command();
    command.args(["--plain", "--runs", "50"]);
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let mut stdin = child.stdin.take().unwrap();
    let mut lines = BufReader::new(child.stdout.take().unwrap())
        .lines()
        .map(Result::unwrap);
    assert!(lines.any(|line| line.contains("two commands")));

    fs::rename(old, main).unwrap();
    // Plain mode shows the status after each line of input, and exits at the end of the input.
    thread::spawn(move || {
        for _ in 0..150 {
            thread::sleep(Duration::from_millis(200));
            let _ = writeln!(stdin);
        }
    });
    assert!(lines.any(|line| line.contains("Your leader passed")));
    child.kill().unwrap();
    child.wait().unwrap();
}

fn a_missing_python_is_not_blamed_on_the_file() {
    let folder = Folder::with(CORRECT_LEADER);
    let mut command = folder.command();
    command.arg("--once").env("PATH", folder.0.path());
    expect(
        &mut command,
        2,
        "paxoscope: Python 3.7 or newer is required",
    );
}
