//! Tests a file in the background whenever its content changes.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, channel};
use std::thread::{self, JoinHandle};
use std::time::Duration;

use crate::coursework::student_test::{ProgramError, TestProgress, TestStatus, TestVerdict};

const POLL_INTERVAL: Duration = Duration::from_millis(200);

/// A background thread that watches one file. Dropping it stops the thread and any running test.
pub(super) struct RetestWatcher {
    stop: Sender<()>,
    verdicts: Receiver<()>,
    thread: Option<JoinHandle<()>>,
}

impl RetestWatcher {
    /// Runs `test` now and after each change of `file`, and returns the statuses in order. `test`
    /// must return soon after its flag is set, which means that its result is out of date.
    pub(super) fn start<T>(file: PathBuf, test: T) -> (Self, Receiver<TestStatus>)
    where
        T: Fn(Arc<AtomicBool>, &mut dyn FnMut(TestProgress)) -> Result<TestVerdict, ProgramError>
            + Send
            + Sync
            + 'static,
    {
        let (stop, stopped) = channel();
        let (status_sender, statuses) = channel();
        let (verdict_sender, verdicts) = channel();
        // Sending fails only when the screen or the watcher is gone, and then no one is waiting.
        let report = move |status| _ = status_sender.send(status);
        let run_test = move |canceled: Arc<AtomicBool>| {
            report(TestStatus::Running(None));
            let mut on_progress = |progress| report(TestStatus::Running(Some(progress)));
            let verdict = test(Arc::clone(&canceled), &mut on_progress);
            if !canceled.load(Ordering::Relaxed) {
                report(verdict.into());
                let _ = verdict_sender.send(());
            }
        };
        let thread = Some(thread::spawn(move || {
            retest_on_change(&file, &stopped, &run_test);
        }));
        let watcher = Self {
            stop,
            verdicts,
            thread,
        };
        (watcher, statuses)
    }

    /// Blocks until a test has finished.
    pub(super) fn wait_for_first_verdict(&self) {
        let _ = self.verdicts.recv();
    }
}

impl Drop for RetestWatcher {
    fn drop(&mut self) {
        let _ = self.stop.send(());
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}

fn retest_on_change(
    file: &Path,
    stopped: &Receiver<()>,
    run_test: &(impl Fn(Arc<AtomicBool>) + Sync),
) {
    let mut keep_watching = true;
    while keep_watching {
        let content = fs::read(file).ok();
        let canceled = Arc::new(AtomicBool::new(false));
        thread::scope(|scope| {
            scope.spawn(|| run_test(Arc::clone(&canceled)));
            keep_watching = wait_for_change(file, content.as_deref(), stopped);
            canceled.store(true, Ordering::Relaxed);
        });
    }
}

/// Returns `true` once the content of `file` differs from `known`, or `false` when stopped.
///
/// Modification times would miss an older file that is moved into place.
fn wait_for_change(file: &Path, known: Option<&[u8]>, stopped: &Receiver<()>) -> bool {
    while stopped.recv_timeout(POLL_INTERVAL) == Err(RecvTimeoutError::Timeout) {
        if fs::read(file).ok().as_deref() != known {
            return true;
        }
    }
    false
}
