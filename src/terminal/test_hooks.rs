//! Failure injection for tests of how the program exits. Compiled only into debug builds.

use std::{env, io, thread};

/// Injects the failure selected by `PAXOSCOPE_TEST_FAULT`: `error`, `panic`, `thread` (a panic in
/// another thread) or `hang`.
#[allow(clippy::panic)]
pub(super) fn inject_failure() -> io::Result<()> {
    match env::var("PAXOSCOPE_TEST_FAULT").as_deref() {
        Ok("error") => return Err(io::Error::other("injected error")),
        Ok("panic") => panic!("injected panic"),
        Ok("thread") => drop(thread::spawn(|| panic!("injected panic"))),
        Ok("hang") => loop {
            thread::park();
        },
        _ => {}
    }
    Ok(())
}
