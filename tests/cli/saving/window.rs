//! A process that a test drives, and the files that it saves.

use std::fs;
use std::io::{BufRead, BufReader, Write};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdout, Command, Stdio};

use paxoscope::engine::syntax::Scenario;
use paxoscope::engine::timeline::{RunTree, run_from_scenario};
use paxoscope::lesson::LessonProgress;

pub(super) const PROGRAM: &str = env!("CARGO_BIN_EXE_paxoscope");
pub(super) const PROGRESS_FILE: &str = "paxoscope/progress/lesson-own.ron";

/// Two tasks, each solved in one step, and a page after them.
pub(super) const LESSON: &str = r#"Lesson(format: 1, id: "own", title: "Own", setup: ["elect L0"], pages: [
    Page(title: "First", kind: Task(goal: BallotNum("A0", "0.0"), solution: ["deliver L0>A0 p1a"])),
    Page(title: "Second", kind: Task(goal: BallotNum("A1", "0.0"), solution: ["deliver L0>A1 p1a"])),
    Page(title: "Third", say: "Words."),
])"#;

/// A running Paxoscope. Dropping it kills the process.
pub(super) struct Window {
    pub(super) process: Child,
    pub(super) output: BufReader<ChildStdout>,
    /// The response to the last line.
    pub(super) screen: String,
}

impl Window {
    /// Starts in `dir`, which is also the home and the data directory.
    pub(super) fn open(dir: &Path, args: &[&str]) -> Self {
        Self::spawn(Command::new(PROGRAM), dir, args)
    }

    /// Like [`Self::open`], but simulates a full disk: the process can create files, but can't
    /// write to them.
    #[cfg(unix)]
    pub(super) fn on_full_disk(dir: &Path, args: &[&str]) -> Self {
        let mut shell = Command::new("sh");
        shell.args(["-c", "trap '' XFSZ; ulimit -f 0; exec \"$0\" \"$@\"", PROGRAM]);
        Self::spawn(shell, dir, args)
    }

    fn spawn(mut command: Command, dir: &Path, args: &[&str]) -> Self {
        fs::write(dir.join("own.ron"), LESSON).unwrap();
        let mut process = command
            .arg("--plain")
            .args(args)
            .current_dir(dir)
            .envs([("XDG_DATA_HOME", dir), ("HOME", dir), ("USERPROFILE", dir)])
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        let mut window = Self {
            output: BufReader::new(process.stdout.take().unwrap()),
            process,
            screen: String::new(),
        };
        window.read_until_prompt();
        window
    }

    fn read_until_prompt(&mut self) {
        let mut bytes = Vec::new();
        while !bytes.ends_with(b"\n> ") {
            let length = self.output.read_until(b' ', &mut bytes).unwrap();
            assert!(length > 0, "the window closed:\n{}", String::from_utf8_lossy(&bytes));
        }
        self.screen = String::from_utf8(bytes).unwrap();
    }

    pub(super) fn send(&mut self, lines: &[&str]) -> &str {
        for line in lines {
            writeln!(self.process.stdin.as_ref().unwrap(), "{line}").unwrap();
            self.read_until_prompt();
        }
        &self.screen
    }

    pub(super) fn go_home(&mut self) {
        while !self.send(&["esc"]).contains("Saved runs: ") {
            self.send(&["q"]);
        }
    }

    pub(super) fn open_saved_runs(&mut self) -> &str {
        self.go_home();
        let line = self.screen.lines().find(|line| line.contains("Saved runs"));
        let menu_key = line.unwrap().matches(char::is_numeric).next().unwrap().to_owned();
        self.send(&[&menu_key])
    }

    /// Opens the saved run that is named `title`, and returns the window.
    pub(super) fn with_run(dir: &Path, title: &str) -> Self {
        let mut window = Self::open(dir, &[]);
        window.open_saved_runs();
        window.send(&[title]);
        window
    }

    pub(super) fn caption(&self) -> Option<&str> {
        self.screen.lines().find_map(|line| line.strip_prefix("Caption: "))
    }
}

impl Drop for Window {
    fn drop(&mut self) {
        _ = self.process.kill();
        _ = self.process.wait();
    }
}

pub(super) fn solved_tasks(dir: &Path) -> Vec<String> {
    let text = fs::read_to_string(dir.join(PROGRESS_FILE)).unwrap();
    let progress = LessonProgress::parse("own", &text).unwrap();
    progress.solutions.into_keys().collect()
}

pub(super) fn load_run(path: &Path) -> RunTree {
    let scenario = Scenario::parse("run", &fs::read_to_string(path).unwrap()).unwrap();
    run_from_scenario(&scenario).unwrap()
}

/// Returns the actions of every branch of every saved run.
pub(super) fn saved_branches(dir: &Path) -> Vec<Vec<String>> {
    let mut branches = Vec::new();
    for entry in fs::read_dir(dir.join("paxoscope/runs")).unwrap() {
        let path = entry.unwrap().path();
        if path.extension().is_some_and(|extension| extension == "ron") {
            let mut run = load_run(&path);
            for branch in run.branches() {
                run.jump(branch.end);
                branches.push(run.action_lines_after_step(0));
            }
        }
    }
    branches
}

pub(super) fn first_run_file(dir: &Path) -> PathBuf {
    fs::read_dir(dir.join("paxoscope/runs"))
        .unwrap()
        .map(|entry| entry.unwrap().path())
        .find(|path| path.extension().unwrap() == "ron")
        .unwrap()
}
