//! Runs the program as somebody does who types its name.

#![allow(dead_code, clippy::unwrap_used)]

use std::io::Write;
use std::path::Path;
use std::process::{Command, Stdio};

/// What it said, and its exit code.
#[derive(PartialEq, Eq, Debug)]
pub(crate) struct Said {
    pub(crate) code: Option<i32>,
    pub(crate) out: String,
    pub(crate) err: String,
}

pub(crate) fn paxoscope(directory: &Path, arguments: &[&str]) -> Said {
    with_stdin(directory, arguments, b"")
}

pub(crate) fn with_stdin(directory: &Path, arguments: &[&str], input: &[u8]) -> Said {
    let mut command = Command::new(env!("CARGO_BIN_EXE_paxoscope"));
    command.current_dir(directory).args(arguments);
    // Nothing of the user who runs the tests is read or written.
    command
        .env("XDG_DATA_HOME", directory.join(".data"))
        .env("XDG_CONFIG_HOME", directory.join(".config"));
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    // It may end before it has read anything.
    let _ = child.stdin.take().unwrap().write_all(input);
    let output = child.wait_with_output().unwrap();
    let text = |bytes| String::from_utf8(bytes).unwrap();
    Said {
        code: output.status.code(),
        out: text(output.stdout),
        err: text(output.stderr),
    }
}
