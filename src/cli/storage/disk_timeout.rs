//! Limits how long the app waits for a disk that doesn't respond.

use std::io;
use std::io::ErrorKind;
use std::sync::mpsc::Receiver;
use std::time::Duration;

use crate::tui::app::EffectOutcome;

/// How long the app waits for the disk before it tells the user.
pub(crate) const DISK_TIMEOUT: Duration = Duration::from_millis(1500);

pub(super) fn disk_timeout_error() -> io::Error {
    io::Error::new(ErrorKind::TimedOut, "the disk is not responding")
}

/// Waits for another thread to send the result of its I/O.
///
/// # Errors
///
/// Fails if that I/O fails, or takes longer than `timeout`. The I/O continues after a timeout.
pub(crate) fn wait_for_disk<T>(
    reply: &Receiver<io::Result<T>>,
    timeout: Duration,
) -> io::Result<T> {
    reply.recv_timeout(timeout).map_err(|_| disk_timeout_error())?
}

/// Returns the outcome for an operation that failed or timed out. `attempt` describes the
/// operation, as in "delete this run".
pub(crate) fn failure_to(attempt: &str, error: &io::Error) -> EffectOutcome {
    if error.kind() == ErrorKind::TimedOut {
        return EffectOutcome::Failed(format!("Still trying to {attempt}: {error}."));
    }
    EffectOutcome::Failed(format!("Can't {attempt}: {error}."))
}
