//! Calls a student's program through a driver process.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};
use std::{io, mem};

use serde::de::DeserializeOwned;

use crate::coursework::student_test::{
    AcceptorCall, AcceptorReply, ChooseCall, ProgramError, StudentProgram, StudentRole, TraceMode,
    Traced,
};
use crate::protocol::CommandId;

use super::process::{LineProcess, MAX_LINE_BYTES, ReadLineError};
use super::wire_format::{
    BatchRequest, BatchResponse, CallResult, DriverGreeting, ErrorResponse, JsonCall,
};

const PYTHON_DRIVER: &str = include_str!("../../../assets/student/driver.py");
/// Ways to start Python, in the order in which they are tried.
const PYTHON_COMMANDS: [(&str, &[&str]); 3] = [("python3", &[]), ("python", &[]), ("py", &["-3"])];
/// Interval between checks for cancellation and for the time limit.
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// A driver that leaves a line unfinished for this long has forgotten the newline.
const MAX_PAUSE_IN_LINE: Duration = Duration::from_secs(3);
/// A driver that has been silent for this long when time is up is stuck rather than slow.
const MAX_SILENCE: Duration = Duration::from_secs(10);
const MAX_QUOTED_CHARS: usize = 120;

/// A way in which a driver can fail, or break its protocol.
#[derive(Debug, thiserror::Error)]
enum DriverError {
    #[error("can't start the driver `{program}`: {source}")]
    Spawn { program: String, source: io::Error },
    #[error("the driver returned {results} results for {calls} calls")]
    WrongResultCount { results: usize, calls: usize },
    #[error(
        "the driver wrote `{line}`, which is not the expected JSON ({source}); see \
         `paxoscope test --help`"
    )]
    InvalidJson {
        line: String,
        source: serde_json::Error,
    },
    #[error("the driver wrote `{0}` but no newline")]
    UnfinishedLine(String),
    #[error("the driver wrote over {} MiB but no newline", MAX_LINE_BYTES >> 20)]
    LineTooLong,
    #[error("the program ended unexpectedly with {0}")]
    Exited(String),
    #[error(
        "no reply for {} seconds. Either the code is very slow or stuck, or the driver isn't \
         flushing its output",
        .0.as_secs()
    )]
    Unresponsive(Duration),
}

impl From<DriverError> for ProgramError {
    fn from(error: DriverError) -> Self {
        Self::Failed(error.to_string())
    }
}

/// A running driver that has loaded the student's file.
pub(super) struct Driver {
    process: LineProcess,
    started: Instant,
    time_limit: Duration,
    canceled: Arc<AtomicBool>,
    /// Whether the next request must discard the acceptor objects.
    needs_reset: bool,
    tracing: TraceMode,
}

impl Driver {
    /// Starts `command` on `file`, or the Python driver if `command` is empty. Returns the driver
    /// and the roles that the file defines. Calls fail once `time_limit` has passed or `canceled`
    /// is set.
    pub(super) fn start(
        file: &Path,
        command: &[OsString],
        time_limit: Duration,
        canceled: Arc<AtomicBool>,
    ) -> Result<(Self, BTreeSet<StudentRole>), ProgramError> {
        let mut command = match command {
            [] => python_driver_command()?,
            [program, arguments @ ..] => {
                let mut command = Command::new(program);
                command.args(arguments);
                command
            }
        };
        let process = LineProcess::spawn(command.arg(file)).map_err(|source| {
            let program = command.get_program().display().to_string();
            DriverError::Spawn { program, source }
        })?;
        let mut driver = Self {
            process,
            started: Instant::now(),
            time_limit,
            canceled,
            needs_reset: false,
            tracing: TraceMode::Off,
        };
        let greeting: DriverGreeting = driver.read_json()?;
        Ok((driver, greeting.roles))
    }

    /// Sends one batch of calls, and returns one result for each.
    fn call_batch(&mut self, calls: Vec<JsonCall>) -> Result<Vec<CallResult>, ProgramError> {
        let count = calls.len();
        if count == 0 {
            return Ok(Vec::new());
        }
        let request = BatchRequest {
            reset: mem::take(&mut self.needs_reset),
            trace: self.tracing == TraceMode::On,
            calls,
        };
        let line = serde_json::to_vec(&request).expect("a request has no maps or floats");
        self.process.write_line(line);
        let BatchResponse { results } = self.read_json()?;
        if results.len() != count {
            let (results, calls) = (results.len(), count);
            return Err(DriverError::WrongResultCount { results, calls }.into());
        }
        Ok(results)
    }

    fn read_json<T: DeserializeOwned>(&mut self) -> Result<T, ProgramError> {
        let line = self.read_line()?;
        serde_json::from_slice(&line).map_err(|source| {
            if let Ok(response) = serde_json::from_slice::<ErrorResponse>(&line) {
                return ProgramError::Failed(response.describe());
            }
            let line = excerpt_for_error(&line);
            DriverError::InvalidJson { line, source }.into()
        })
    }

    fn read_line(&mut self) -> Result<Vec<u8>, ProgramError> {
        let mut last_output_at = Instant::now();
        loop {
            self.check_canceled_or_timed_out(last_output_at.elapsed())?;
            let length_before = self.process.partial_line().len();
            match self.process.read_line(POLL_INTERVAL) {
                Ok(line) => return Ok(line),
                Err(ReadLineError::Timeout) => {}
                Err(ReadLineError::TooLong) => return Err(DriverError::LineTooLong.into()),
                Err(ReadLineError::Closed) => {
                    return Err(DriverError::Exited(self.process.kill_and_describe_exit()).into());
                }
            }
            if self.process.partial_line().len() > length_before {
                last_output_at = Instant::now();
            }
        }
    }

    /// Fails if there is no point in waiting for a driver that has been quiet for `silence`.
    fn check_canceled_or_timed_out(&self, silence: Duration) -> Result<(), ProgramError> {
        if self.canceled.load(Ordering::Relaxed) {
            return Err(ProgramError::Canceled);
        }
        let partial = self.process.partial_line();
        if !partial.is_empty() && silence > MAX_PAUSE_IN_LINE {
            return Err(DriverError::UnfinishedLine(excerpt_for_error(partial)).into());
        }
        if self.started.elapsed() <= self.time_limit {
            return Ok(());
        }
        if silence >= MAX_SILENCE {
            return Err(DriverError::Unresponsive(silence).into());
        }
        Err(ProgramError::TimeLimit(self.time_limit))
    }
}

impl StudentProgram for Driver {
    fn reset(&mut self, tracing: TraceMode) {
        self.needs_reset = true;
        self.tracing = tracing;
    }

    fn call_acceptors(
        &mut self,
        calls: &[AcceptorCall],
    ) -> Result<Vec<Traced<Option<AcceptorReply>>>, ProgramError> {
        let results = self.call_batch(calls.iter().map(JsonCall::from).collect())?;
        results.into_iter().map(CallResult::into_reply).collect()
    }

    fn call_choose(
        &mut self,
        calls: &[ChooseCall],
    ) -> Result<Vec<Traced<CommandId>>, ProgramError> {
        let results = self.call_batch(calls.iter().map(JsonCall::from).collect())?;
        results.into_iter().map(CallResult::into_command).collect()
    }
}

fn python_driver_command() -> Result<Command, ProgramError> {
    // On Windows, `python3` may be a stub that starts but only points to the app store.
    let works = |(program, arguments): &(&str, &[&str])| {
        Command::new(program)
            .args(*arguments)
            .args([
                "-S",
                "-c",
                "import sys; sys.exit(sys.version_info < (3, 7))",
            ])
            .stdin(Stdio::null())
            .output()
            .is_ok_and(|output| output.status.success())
    };
    let python = PYTHON_COMMANDS.into_iter().find(works);
    let (program, arguments) = python.ok_or(ProgramError::NoPython)?;
    let mut command = Command::new(program);
    // A fixed hash seed keeps the iteration order of sets the same from one test to the next.
    command
        .args(arguments)
        .args(["-B", "-c", PYTHON_DRIVER])
        .env("PYTHONHASHSEED", "0");
    Ok(command)
}

/// Returns the beginning of `line` for an error message.
fn excerpt_for_error(line: &[u8]) -> String {
    let text = String::from_utf8_lossy(line);
    text.trim().chars().take(MAX_QUOTED_CHARS).collect()
}
