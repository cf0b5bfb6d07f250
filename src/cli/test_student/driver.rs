//! Calls a student's program through a driver process. `assets/student/help.txt` specifies the
//! protocol.

use std::collections::BTreeSet;
use std::mem;
use std::path::Path;
use std::process::{Command, Stdio};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::coursework::student_test::{
    AcceptorCall, AcceptorReply, AcceptorRequest, CallTrace, ChooseCall, ProgramError,
    StudentProgram, StudentRole, Traced,
};
use crate::protocol::{Ballot, CommandId, LeaderId, PValue, Slot};

use super::process::{LineProcess, MAX_LINE_BYTES, NoLine};

const PYTHON_DRIVER: &str = include_str!("../../../assets/student/driver.py");
/// Ways to start Python, in the order in which they are tried.
const PYTHON_COMMANDS: [&str; 3] = ["python3", "python", "py -3"];
/// Time between two checks for cancellation and for the time limit.
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// A driver that leaves a line unfinished for this long has forgotten the newline.
const MAX_PAUSE_IN_LINE: Duration = Duration::from_secs(3);
/// A driver that has been silent for this long when time is up is stuck rather than slow.
const MAX_SILENCE: Duration = Duration::from_secs(10);
const MAX_QUOTED_CHARS: usize = 120;

/// A running driver that has loaded the student's file.
pub(super) struct Driver {
    process: LineProcess,
    started: Instant,
    time_limit: Duration,
    canceled: Arc<AtomicBool>,
    /// Whether the next request must discard the acceptor objects.
    reset: bool,
    trace: bool,
}

impl Driver {
    /// Starts `command`, or else the Python driver, on `file`. Returns the driver and the roles
    /// that the file defines. Calls fail once `time_limit` has passed or `canceled` is set.
    pub(super) fn start(
        file: &Path,
        command: Option<&str>,
        time_limit: Duration,
        canceled: Arc<AtomicBool>,
    ) -> Result<(Self, BTreeSet<StudentRole>), ProgramError> {
        let mut command = match command {
            Some(line) => parse_command(line),
            None => python_driver()?,
        };
        let process = LineProcess::spawn(command.arg(file)).map_err(|error| {
            let program = command.get_program().display();
            ProgramError::Failed(format!("can't start the driver `{program}`: {error}"))
        })?;
        let mut driver = Self {
            process,
            started: Instant::now(),
            time_limit,
            canceled,
            reset: false,
            trace: false,
        };
        let greeting: Greeting = driver.receive()?;
        Ok((driver, greeting.roles))
    }

    /// Sends one batch of calls, and returns one result for each.
    fn exchange(&mut self, calls: Vec<Call>) -> Result<Vec<CallResult>, ProgramError> {
        let count = calls.len();
        if count == 0 {
            return Ok(Vec::new());
        }
        let request = Request {
            reset: mem::take(&mut self.reset),
            trace: self.trace,
            calls,
        };
        let line = serde_json::to_vec(&request).expect("a request has no maps or floats");
        self.process.write_line(line);
        let Response { results } = self.receive()?;
        if results.len() != count {
            let message = format!(
                "the driver returned {} results for {count} calls",
                results.len()
            );
            return Err(ProgramError::Failed(message));
        }
        Ok(results)
    }

    fn receive<T: DeserializeOwned>(&mut self) -> Result<T, ProgramError> {
        let line = self.read_line()?;
        serde_json::from_slice(&line).map_err(|error| {
            ProgramError::Failed(match serde_json::from_slice::<ErrorResponse>(&line) {
                Ok(response) => response.describe(),
                Err(_) => format!(
                    "the driver wrote `{}`, which is not the expected JSON ({error}); see \
                     `paxoscope test --help`",
                    quote(&line)
                ),
            })
        })
    }

    fn read_line(&mut self) -> Result<Vec<u8>, ProgramError> {
        let mut last_output = (Instant::now(), 0);
        loop {
            if self.canceled.load(Ordering::Relaxed) {
                return Err(ProgramError::Canceled);
            }
            let partial = self.process.partial_line();
            if partial.len() != last_output.1 {
                last_output = (Instant::now(), partial.len());
            }
            let silence = last_output.0.elapsed();
            if !partial.is_empty() && silence > MAX_PAUSE_IN_LINE {
                let message = format!("the driver wrote `{}` but no newline", quote(partial));
                return Err(ProgramError::Failed(message));
            }
            if self.started.elapsed() > self.time_limit {
                return Err(self.time_limit_error(silence));
            }
            let message = match self.process.read_line(POLL_INTERVAL) {
                Ok(line) => return Ok(line),
                Err(NoLine::Timeout) => continue,
                Err(NoLine::TooLong) => {
                    format!(
                        "the driver wrote over {} MiB but no newline",
                        MAX_LINE_BYTES >> 20
                    )
                }
                Err(NoLine::Closed) => {
                    format!(
                        "the program ended unexpectedly with {}",
                        self.process.describe_exit()
                    )
                }
            };
            return Err(ProgramError::Failed(message));
        }
    }

    fn time_limit_error(&self, silence: Duration) -> ProgramError {
        if silence < MAX_SILENCE {
            return ProgramError::TimeLimit(self.time_limit);
        }
        ProgramError::Failed(format!(
            "no reply for {} seconds. Either the code is very slow or stuck, or its driver doesn't \
             flush its output",
            silence.as_secs()
        ))
    }
}

impl StudentProgram for Driver {
    fn reset(&mut self, trace: bool) {
        self.reset = true;
        self.trace = trace;
    }

    fn call_acceptors(
        &mut self,
        calls: &[AcceptorCall],
    ) -> Result<Vec<Traced<Option<AcceptorReply>>>, ProgramError> {
        let results = self.exchange(calls.iter().map(Call::from).collect())?;
        results.into_iter().map(CallResult::into_reply).collect()
    }

    fn call_choose(
        &mut self,
        calls: &[ChooseCall],
    ) -> Result<Vec<Traced<CommandId>>, ProgramError> {
        let results = self.exchange(calls.iter().map(Call::from).collect())?;
        results.into_iter().map(CallResult::into_command).collect()
    }
}

fn parse_command(line: &str) -> Command {
    let mut words = line.split_whitespace();
    let mut command = Command::new(words.next().unwrap_or_default());
    command.args(words);
    command
}

fn python_driver() -> Result<Command, ProgramError> {
    // On Windows, `python3` may be a stub that starts but only points to the app store.
    let works = |line: &&str| {
        parse_command(line)
            .args([
                "-S",
                "-c",
                "import sys; sys.exit(sys.version_info < (3, 7))",
            ])
            .stdin(Stdio::null())
            .output()
            .is_ok_and(|output| output.status.success())
    };
    let line = PYTHON_COMMANDS.into_iter().find(works);
    let mut command = parse_command(line.ok_or(ProgramError::NoPython)?);
    // A fixed hash seed keeps the iteration order of sets the same from one test to the next.
    command
        .args(["-B", "-c", PYTHON_DRIVER])
        .env("PYTHONHASHSEED", "0");
    Ok(command)
}

/// Returns the beginning of `line` for an error message.
fn quote(line: &[u8]) -> String {
    let text = String::from_utf8_lossy(line);
    text.trim().chars().take(MAX_QUOTED_CHARS).collect()
}

/// `[round, leader]`
type JsonBallot = (i64, i64);

#[derive(Deserialize)]
struct Greeting {
    roles: BTreeSet<StudentRole>,
}

#[derive(Serialize)]
struct Request {
    reset: bool,
    trace: bool,
    calls: Vec<Call>,
}

#[derive(Serialize)]
#[serde(tag = "call", rename_all = "lowercase")]
enum Call {
    P1a {
        acceptor: usize,
        ballot: JsonBallot,
    },
    P2a {
        acceptor: usize,
        ballot: JsonBallot,
        slot: u32,
        command: String,
    },
    Choose {
        wanted: Option<String>,
        accepted: Vec<(JsonBallot, String)>,
    },
}

impl From<&AcceptorCall> for Call {
    fn from(call: &AcceptorCall) -> Self {
        let acceptor = call.object;
        let ballot = encode_ballot(call.request.ballot());
        match call.request {
            AcceptorRequest::P1a(_) => Self::P1a { acceptor, ballot },
            AcceptorRequest::P2a(pvalue) => Self::P2a {
                acceptor,
                ballot,
                slot: pvalue.slot.0,
                command: pvalue.command.to_string(),
            },
        }
    }
}

impl From<&ChooseCall> for Call {
    fn from(call: &ChooseCall) -> Self {
        let pair = |pvalue: &PValue| (encode_ballot(pvalue.ballot), pvalue.command.to_string());
        Self::Choose {
            wanted: call.wanted.map(|command| command.to_string()),
            accepted: call.accepted.iter().map(pair).collect(),
        }
    }
}

#[derive(Deserialize)]
struct Response {
    results: Vec<CallResult>,
}

#[derive(Deserialize, Default)]
#[serde(default, deny_unknown_fields)]
struct CallResult {
    ballot: Option<JsonBallot>,
    accepted: Vec<(JsonBallot, i64, String)>,
    command: String,
    line: Option<u32>,
    printed: String,
}

impl CallResult {
    fn into_reply(self) -> Result<Traced<Option<AcceptorReply>>, ProgramError> {
        let accepted = self.accepted.iter().map(decode_pvalue);
        let accepted = accepted.collect::<Result<_, _>>()?;
        let reply = self.ballot.map(|ballot| AcceptorReply {
            ballot_num: decode_ballot(ballot),
            accepted,
        });
        Ok((reply, self.into_trace()))
    }

    fn into_command(self) -> Result<Traced<CommandId>, ProgramError> {
        let command = self.command.parse().map_err(|_| {
            let returned = &self.command;
            ProgramError::Failed(format!(
                "choose returned '{returned}', which is not a command"
            ))
        })?;
        Ok((command, self.into_trace()))
    }

    fn into_trace(self) -> CallTrace {
        CallTrace {
            line: self.line,
            printed: self.printed,
        }
    }
}

#[derive(Deserialize)]
struct ErrorResponse {
    error: String,
    /// The imported file that `line` refers to, if it isn't the student's main file.
    file: Option<String>,
    line: Option<u32>,
}

impl ErrorResponse {
    fn describe(self) -> String {
        match (self.line, self.file) {
            (Some(line), Some(file)) => format!("line {line} of {file}, {}", self.error),
            (Some(line), None) => format!("line {line}, {}", self.error),
            (None, _) => self.error,
        }
    }
}

fn encode_ballot(ballot: Ballot) -> JsonBallot {
    (ballot.seqnum.into(), ballot.leader.0.into())
}

/// Returns `None` for a ballot that no leader can have, such as the initial `[-1, -1]`.
fn decode_ballot((round, leader): JsonBallot) -> Option<Ballot> {
    Some(Ballot {
        seqnum: round.try_into().ok()?,
        leader: LeaderId(leader.try_into().ok()?),
    })
}

fn decode_pvalue(
    (ballot, slot, command): &(JsonBallot, i64, String),
) -> Result<PValue, ProgramError> {
    let pvalue = || {
        Some(PValue {
            slot: Slot((*slot).try_into().ok()?),
            ballot: decode_ballot(*ballot)?,
            command: command.parse().ok()?,
        })
    };
    pvalue().ok_or_else(|| {
        ProgramError::Failed(format!(
            "p1a reported ({ballot:?}, {slot}, '{command}'), which no leader has sent; expected \
             the ballot, slot and command of an earlier p2a"
        ))
    })
}
