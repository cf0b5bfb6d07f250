//! `paxoscope own`: a program that can do harm is refuted, and one that is only different isn't.

use std::fs;
use std::path::Path;
use std::process::{Command, Output};

mod in_rust;

/// Whether programs in Python can be tried on this machine. If not, it says so.
fn has_python() -> bool {
    let is_there = Command::new("python3").arg("--version").output().is_ok();
    if !is_there {
        eprintln!("There is no python3: nothing was tried.");
    }
    is_there
}

/// What `--check` says of a file with this text.
fn check(folder: &Path, name: &str, text: &str, states: &str) -> Output {
    let file = folder.join(name);
    fs::write(&file, text).unwrap();
    let paxoscope = env!("CARGO_BIN_EXE_paxoscope");
    Command::new(paxoscope)
        .args(["own", "--check", "--states", states])
        .arg(file)
        .output()
        .unwrap()
}

/// Programs that students write, in one file.
struct Programs {
    text: &'static str,
    /// How each begins.
    keyword: &'static str,
    /// The name under which one is examined.
    role: &'static str,
}

const ACCEPTORS: Programs = Programs {
    text: include_str!("acceptors.py"),
    keyword: "class ",
    role: "Acceptor",
};

const LEADERS: Programs = Programs {
    text: include_str!("leaders.py"),
    keyword: "def ",
    role: "choose",
};

impl Programs {
    /// Their names, and whether each is wrong: its first line says so.
    fn list(&self) -> Vec<(&str, bool)> {
        let mut programs = Vec::new();
        let mut lines = self.text.lines();
        while let Some(line) = lines.next() {
            if let Some(rest) = line.strip_prefix(self.keyword) {
                let name = rest.split(['(', ':']).next().unwrap();
                let is_wrong = lines.next().unwrap().trim().starts_with("\"\"\"Wrong: ");
                programs.push((name, is_wrong));
            }
        }
        programs
    }

    fn are_judged_rightly(&self, programs: &[(&str, bool)]) {
        if !has_python() {
            return;
        }
        let folder = tempfile::tempdir().unwrap();
        for (name, is_wrong) in programs {
            assert!(self.list().contains(&(name, *is_wrong)), "{name}");
            let program = format!("{}\n\n{} = {name}\n", self.text, self.role);
            // What is right would be tried for long.
            let states = if *is_wrong { "100000" } else { "3000" };
            let said = check(folder.path(), &format!("{name}.py"), &program, states);
            let expected = i32::from(*is_wrong);
            assert_eq!(said.status.code(), Some(expected), "{name}: {said:?}");
            let said = String::from_utf8_lossy(&said.stdout);
            assert_eq!(said.contains("In the paper:"), *is_wrong, "{name}: {said}");
        }
    }
}

#[test]
fn a_wrong_program_is_refuted_and_one_that_only_differs_is_not() {
    ACCEPTORS.are_judged_rightly(&[
        ("AcceptsEverything", true),
        ("StartsAnew", true),
        ("PromisesOnce", true),
        ("KeepsADictionary", false),
    ]);
    LEADERS.are_judged_rightly(&[("own_first", true), ("first", true), ("highest", false)]);
}

#[test]
#[ignore = "minutes"]
fn all_programs_that_students_write() {
    for programs in [ACCEPTORS, LEADERS] {
        programs.are_judged_rightly(&programs.list());
    }
}

#[test]
fn what_is_no_program_gets_one_sentence() {
    if !has_python() {
        return;
    }
    let folder = tempfile::tempdir().unwrap();
    let acceptor = include_str!("../../../assets/own/acceptor.py");
    let cases = [
        (
            String::new(),
            "there must be a class Acceptor, or a function choose for a leader",
        ),
        (
            acceptor.replace("return ballot\n", "return balot\n"),
            "line 22: NameError: name 'balot' is not defined",
        ),
        (
            acceptor.replace("return ballot\n", "return True\n"),
            "what p2a returns must be a ballot, like (0, 1), and not True",
        ),
        (
            acceptor.replace("return ballot\n", "exit()\n"),
            "SystemExit",
        ),
        (
            acceptor.replace("return ballot\n", "import os; os._exit(1)\n"),
            "the program ended in p2a",
        ),
        (
            acceptor.replace("return ballot\n", "while True: pass\n"),
            "p2a doesn't end. Is there a loop?",
        ),
        (
            acceptor.replace(
                "return ballot\n",
                "import random; return (0, random.randrange(10**9))\n",
            ),
            "something else when it's called again",
        ),
    ];
    for (program, sentence) in cases {
        let said = check(folder.path(), "acceptor.py", &program, "3000");
        let error = String::from_utf8_lossy(&said.stderr);
        assert_eq!(said.status.code(), Some(2), "{said:?}");
        assert!(
            error.contains(sentence) && error.lines().count() == 1,
            "{error}"
        );
    }
}
