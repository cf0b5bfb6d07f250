//! `paxoscope simulate` reports its progress, even if the simulation would never finish.

use std::fs;
use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};

use tempfile::tempdir;

use crate::common::pty::{PROGRAM, Terminal};

/// A scenario so large that even its first virtual millisecond takes long to simulate.
const HUGE: &str = r#"(format: 1, timetable: ["at 0s with delay=1 service=0 disk=0", "at 3600s"],
    cluster: (acceptors: 99, leaders: 99, replicas: 99, clients: 99))"#;

#[test]
fn progress_moves_within_one_virtual_instant_and_ctrl_c_stops_it() {
    let data = tempdir().unwrap();
    let file = data.path().join("huge.ron");
    fs::write(&file, HUGE).unwrap();
    let mut terminal = Terminal::start(data.path(), &["simulate", file.to_str().unwrap()]);
    terminal.wait_for("Simulated 0.00");
    let first = terminal.contents();
    terminal.wait_until("the next report", |terminal| terminal.contents() != first);
    terminal.type_keys("\x03");
    assert_ne!(terminal.wait_for_end(), 0);
}

#[test]
fn progress_is_logged_if_standard_error_is_not_a_terminal() {
    let data = tempdir().unwrap();
    let file = data.path().join("huge.ron");
    fs::write(&file, HUGE).unwrap();
    let mut child =
        Command::new(PROGRAM).arg("simulate").arg(file).stderr(Stdio::piped()).spawn().unwrap();
    let mut log = BufReader::new(child.stderr.take().unwrap()).lines();
    let first_line = log.next();
    child.kill().unwrap();
    child.wait().unwrap();
    assert!(first_line.unwrap().unwrap().starts_with("Simulated 0.00"));
}
