//! Unix signal handling and job control. On other platforms no signal is ever reported.
//!
//! Handlers only set flags, which the event loop polls. If the loop doesn't exit soon after a
//! termination signal, a watchdog thread ends the program.

use std::io;
use std::process::ExitCode;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicI32, Ordering};

pub(super) use platform::{has_job_control, is_in_background};

const SIGHUP: i32 = 1;

/// Flags that record the signals received so far.
#[derive(Default)]
pub(super) struct Signals {
    /// The termination signal received, or 0 if there was none.
    termination: Arc<AtomicI32>,
    suspend_requested: Arc<AtomicBool>,
    resumed: Arc<AtomicBool>,
}

impl Signals {
    /// Installs the signal handlers. Call this before entering raw mode.
    pub(super) fn listen() -> io::Result<Self> {
        let signals = Self::default();
        platform::listen(&signals)?;
        Ok(signals)
    }

    /// Returns the exit code for the termination signal received, if any.
    ///
    /// A closed terminal counts as `SIGHUP` even if no signal arrived, because a process outside
    /// the terminal's session doesn't receive that signal.
    pub(super) fn exit_code(&self) -> Option<ExitCode> {
        let is_closed = || cfg!(unix) && crossterm::terminal::window_size().is_err();
        let signal = match self.termination.load(Ordering::SeqCst) {
            0 => is_closed().then_some(SIGHUP)?,
            signal => signal,
        };
        // By convention, a process that is ended by a signal exits with 128 plus the signal number.
        Some(ExitCode::from(128 + signal as u8))
    }

    /// Returns `true` if `SIGTSTP` was received since the last call.
    pub(super) fn take_suspend_request(&self) -> bool {
        self.suspend_requested.swap(false, Ordering::SeqCst)
    }

    /// Returns `true` if the process was resumed since the last call, in which case another program
    /// may have used the terminal.
    pub(super) fn take_resumed(&self) -> bool {
        self.resumed.swap(false, Ordering::SeqCst)
    }

    /// Suspends the process group, and returns when the shell resumes it.
    pub(super) fn suspend(&self) -> io::Result<()> {
        platform::suspend()?;
        self.resumed.store(true, Ordering::SeqCst);
        Ok(())
    }
}

#[cfg(unix)]
mod platform {
    use std::sync::Arc;
    use std::sync::atomic::Ordering;
    use std::time::Duration;
    use std::{io, thread};

    use rustix::process::{Signal, getpgrp, getsid, kill_current_process_group};
    use rustix::termios::tcgetpgrp;
    use signal_hook::consts::{SIGCONT, SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGTSTP, SIGXFSZ};
    use signal_hook::flag;

    /// Time allowed for saving and exiting after a signal, before the watchdog forces an exit.
    const SHUTDOWN_GRACE_PERIOD: Duration = Duration::from_secs(5);
    /// Time allowed for restoring the terminal during a forced exit.
    const RESTORE_TIMEOUT: Duration = Duration::from_millis(200);

    pub(super) fn listen(signals: &super::Signals) -> io::Result<()> {
        flag::register(SIGTSTP, Arc::clone(&signals.suspend_requested))?;
        flag::register(SIGCONT, Arc::clone(&signals.resumed))?;
        // Catch `SIGXFSZ` with a flag that is never read. By default, a write past the file size
        // limit would kill the process and leave the terminal in raw mode. With a handler, the write
        // fails with an error that the app reports.
        flag::register(SIGXFSZ, Arc::default())?;
        let mut received = signal_hook::iterator::Signals::new([SIGTERM, SIGHUP, SIGINT, SIGQUIT])?;
        let termination = Arc::clone(&signals.termination);
        let watchdog = move || {
            if let Some(signal) = received.forever().next() {
                termination.store(signal, Ordering::SeqCst);
                thread::sleep(SHUTDOWN_GRACE_PERIOD);
                force_exit(signal);
            }
        };
        thread::Builder::new().spawn(watchdog).map(drop)
    }

    fn force_exit(signal: i32) {
        // Output may be blocked, so write from another thread and don't wait for it.
        thread::spawn(crate::cli::terminal::restore_terminal);
        thread::sleep(RESTORE_TIMEOUT);
        let _ = crossterm::terminal::disable_raw_mode();
        std::process::exit(128 + signal);
    }

    pub(super) fn suspend() -> io::Result<()> {
        Ok(kill_current_process_group(Signal::STOP)?)
    }

    /// Returns `true` if another process group is in the foreground. Accessing the terminal would
    /// then suspend this process (`SIGTTIN` or `SIGTTOU`), even while it is trying to exit.
    pub(crate) fn is_in_background() -> bool {
        tcgetpgrp(io::stdin()).is_ok_and(|foreground| foreground != getpgrp())
    }

    /// Returns `true` if there is a shell that could resume this process after a suspend.
    pub(crate) fn has_job_control() -> bool {
        getsid(None).is_ok_and(|session| session != getpgrp())
    }
}

#[cfg(not(unix))]
mod platform {
    use std::io;

    #[allow(clippy::unnecessary_wraps, reason = "matches the Unix signature")]
    pub(super) fn listen(_signals: &super::Signals) -> io::Result<()> {
        Ok(())
    }

    pub(super) fn suspend() -> io::Result<()> {
        Err(io::ErrorKind::Unsupported.into())
    }

    pub(crate) fn is_in_background() -> bool {
        false
    }

    pub(crate) fn has_job_control() -> bool {
        false
    }
}
