//! Faults on purpose, in debug builds only: tests see how the real program ends. `PAXOSCOPE_TEST_FAULT` says what goes
//! wrong at the next key.

use std::{env, io, thread};

/// Fails as asked: `error`, `panic`, `thread` (another thread panics) or `hang`.
#[allow(clippy::panic)]
pub(super) fn inject_failure() -> io::Result<()> {
    match env::var("PAXOSCOPE_TEST_FAULT").as_deref() {
        Ok("error") => return Err(io::Error::other("an error on purpose")),
        Ok("panic") => panic!("a panic on purpose"),
        Ok("thread") => drop(thread::spawn(|| panic!("a panic on purpose"))),
        Ok("hang") => loop {
            thread::park();
        },
        _ => {}
    }
    Ok(())
}
