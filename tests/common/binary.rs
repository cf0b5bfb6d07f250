//! Runs the `paxoscope` executable without a terminal.

#![allow(dead_code, clippy::unwrap_used)]

use std::io::Write;
use std::path::Path;
use std::process::{Command, Stdio};

/// The exit code, standard output and standard error of a finished process.
#[derive(PartialEq, Eq, Debug)]
pub(crate) struct ProcessOutput {
    pub(crate) code: Option<i32>,
    pub(crate) out: String,
    pub(crate) err: String,
}

/// Runs the executable in `directory` with an empty standard input, and waits for it to exit.
pub(crate) fn paxoscope(directory: &Path, arguments: &[&str]) -> ProcessOutput {
    with_stdin(directory, arguments, b"")
}

/// Like [`paxoscope`], but writes `input` to the standard input.
pub(crate) fn with_stdin(directory: &Path, arguments: &[&str], input: &[u8]) -> ProcessOutput {
    let mut command = Command::new(env!("CARGO_BIN_EXE_paxoscope"));
    command.current_dir(directory).args(arguments);
    // Keep the tests away from the developer's own data directory.
    command
        .env("XDG_DATA_HOME", directory.join(".data"))
        .env("XDG_CONFIG_HOME", directory.join(".config"));
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .unwrap();
    // The process may exit without reading its input.
    let _ = child.stdin.take().unwrap().write_all(input);
    let output = child.wait_with_output().unwrap();
    let text = |bytes| String::from_utf8(bytes).unwrap();
    ProcessOutput { code: output.status.code(), out: text(output.stdout), err: text(output.stderr) }
}
