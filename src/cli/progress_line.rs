//! Progress messages for subcommands that can take a long time.

use std::fmt::Display;
use std::io::{self, IsTerminal, Write};
use std::time::{Duration, Instant};

const TERMINAL_INTERVAL: Duration = Duration::from_millis(500);
const LOG_INTERVAL: Duration = Duration::from_secs(3);

/// Reports progress on standard error, ignoring write errors.
///
/// On a terminal, each message replaces the previous one, and the last is erased on drop.
pub(super) struct ProgressLine {
    is_terminal: bool,
    updated_at: Instant,
    /// Width of the message on the terminal, in columns.
    width: usize,
}

impl ProgressLine {
    pub(super) fn new() -> Self {
        Self {
            is_terminal: io::stderr().is_terminal(),
            updated_at: Instant::now(),
            width: 0,
        }
    }

    /// Shows `message`, unless the previous one is too recent. A quick command prints nothing.
    pub(super) fn update(&mut self, message: impl Display) {
        let interval = if self.is_terminal {
            TERMINAL_INTERVAL
        } else {
            LOG_INTERVAL
        };
        if self.updated_at.elapsed() < interval {
            return;
        }
        self.updated_at = Instant::now();
        if self.is_terminal {
            self.overwrite(&message.to_string());
        } else {
            let _ = writeln!(io::stderr(), "{message}");
        }
    }

    fn overwrite(&mut self, message: &str) {
        let _ = write!(io::stderr(), "{message:0$}\r", self.width);
        self.width = message.len();
    }
}

impl Drop for ProgressLine {
    fn drop(&mut self) {
        if self.width > 0 {
            self.overwrite("");
        }
    }
}
