//! Signals: they set flags, which the loop looks at. A program that hangs is ended without the loop.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicI32, Ordering};

/// What a closed terminal sends, though not to every program.
const SIGHUP: i32 = 1;

/// The signals that were received.
#[derive(Default)]
pub(super) struct Signals {
    termination_signal: Arc<AtomicI32>,
    take_suspend_request: Arc<AtomicBool>,
    take_resumed: Arc<AtomicBool>,
}

impl Signals {
    /// Begins to listen. Call this before the terminal is taken.
    pub(super) fn listen() -> io::Result<Self> {
        let signals = Self::default();
        #[cfg(unix)]
        unix::listen(&signals)?;
        Ok(signals)
    }

    /// The signal that asked the program to end. A closed terminal counts as one.
    pub(super) fn termination_signal(&self) -> Option<i32> {
        let signal = self.termination_signal.load(Ordering::SeqCst);
        let is_closed = || cfg!(unix) && crossterm::terminal::window_size().is_err();
        if signal == 0 {
            is_closed().then_some(SIGHUP)
        } else {
            Some(signal)
        }
    }

    /// Whether the program was asked to stop until it's continued. This is true once for each request.
    pub(super) fn take_suspend_request(&self) -> bool {
        self.take_suspend_request.swap(false, Ordering::SeqCst)
    }

    /// Whether the program was continued: others may have used the terminal. This is true once each time.
    pub(super) fn take_resumed(&self) -> bool {
        self.take_resumed.swap(false, Ordering::SeqCst)
    }

    /// Whether the terminal belongs to another program. A program that takes it all the same is stopped, also while ending.
    pub(super) fn is_in_background() -> bool {
        #[cfg(unix)]
        return unix::is_in_background();
        #[cfg(not(unix))]
        false
    }

    /// Stops the program, and what was started together with it, until the shell continues them.
    pub(super) fn suspend(&self) -> io::Result<()> {
        #[cfg(unix)]
        unix::stop()?;
        self.take_resumed.store(true, Ordering::SeqCst);
        Ok(())
    }
}

/// Whether a shell could continue the program. None can if the program is all that runs in the terminal.
pub(super) fn has_job_control() -> bool {
    #[cfg(unix)]
    return unix::has_shell();
    #[cfg(not(unix))]
    false
}

#[cfg(unix)]
mod unix {
    use std::io;
    use std::sync::Arc;
    use std::sync::atomic::Ordering;
    use std::thread;
    use std::time::Duration;

    use rustix::process::{Signal, getpgrp, getsid, kill_current_process_group};
    use rustix::termios::tcgetpgrp;
    use signal_hook::consts::{SIGCONT, SIGHUP, SIGINT, SIGQUIT, SIGTERM, SIGTSTP};
    use signal_hook::flag;

    /// How long the program may take to save and to end after a signal. Then it's ended, whatever it does.
    const SHUTDOWN_GRACE_PERIOD: Duration = Duration::from_secs(5);

    pub(super) fn listen(signals: &super::Signals) -> io::Result<()> {
        flag::register(SIGTSTP, Arc::clone(&signals.take_suspend_request))?;
        flag::register(SIGCONT, Arc::clone(&signals.take_resumed))?;
        let mut received = signal_hook::iterator::Signals::new([SIGTERM, SIGHUP, SIGINT, SIGQUIT])?;
        let ended = Arc::clone(&signals.termination_signal);
        let wait = move || {
            if let Some(signal) = received.forever().next() {
                ended.store(signal, Ordering::SeqCst);
                thread::sleep(SHUTDOWN_GRACE_PERIOD);
                force_exit(signal);
            }
        };
        thread::Builder::new().spawn(wait).map(drop)
    }

    /// Ends a program that hangs. Its output may be blocked, so this doesn't wait for it.
    fn force_exit(signal: i32) {
        thread::spawn(crate::terminal::restore_terminal);
        thread::sleep(Duration::from_millis(200));
        let _ = crossterm::terminal::disable_raw_mode();
        std::process::exit(128 + signal);
    }

    pub(super) fn stop() -> io::Result<()> {
        Ok(kill_current_process_group(Signal::STOP)?)
    }

    pub(super) fn is_in_background() -> bool {
        tcgetpgrp(std::io::stdin()).is_ok_and(|in_front| in_front != getpgrp())
    }

    pub(super) fn has_shell() -> bool {
        getsid(None).is_ok_and(|session| session != getpgrp())
    }
}
