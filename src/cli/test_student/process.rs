//! Somebody's program as a process that answers lines of JSON. It may do what it likes: whoever asks never waits for long.

use std::io::{BufRead, BufReader, Write};
use std::path::Path;
use std::process::{Child, ChildStdin, Command, Stdio};
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError, TryLockError};
use std::thread;
use std::time::{Duration, Instant};

use rustc_hash::FxHashMap;
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};

use crate::protocol::{
    Acceptor, Ballot, Choice, CommandId, LeaderId, Message, PValue, Program, Slot, Turn,
};
use crate::syntax::escape_unprintable;

use super::super::input;

/// Lets us ask a Python file.
const DRIVER: &str = include_str!("../../../assets/own/driver.py");
/// A program that thinks longer has failed.
const PATIENCE: Duration = Duration::from_secs(3);
/// So long the screen may stand still.
const BLINK: Duration = Duration::from_millis(50);

/// A program that runs, and all that it has answered.
pub(super) struct Running {
    /// When its file was saved: `14:03:59`.
    pub(super) saved: String,
    /// Whether it says what leaders ask for, and doesn't play the acceptors.
    pub(super) leads: bool,
    name: String,
    known: Mutex<Known>,
    process: Mutex<Process>,
}

/// A search asks the same a hundred thousand times.
#[derive(Default)]
struct Known {
    turns: FxHashMap<(u32, Message), Turn>,
    choices: FxHashMap<(Option<CommandId>, Vec<PValue>), Choice>,
    fault: Option<String>,
}

struct Process {
    child: Child,
    questions: ChildStdin,
    answers: Receiver<String>,
    /// How many questions it hasn't answered yet.
    unanswered: usize,
}

impl Drop for Process {
    fn drop(&mut self) {
        // It may have ended.
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// How a search asks a program, or the screen.
#[derive(Clone)]
pub(super) struct Asking {
    running: Arc<Running>,
    patience: Duration,
}

/// A ballot in JSON. Below all others is `[-1, -1]`.
type Pair = (i64, i64);
type Triples = Vec<(Pair, u32, String)>;

/// Any answer can be this instead.
#[derive(Deserialize)]
struct Fault {
    fault: String,
    line: Option<usize>,
}

#[derive(Deserialize)]
struct Hello {
    plays: Role,
    #[serde(default)]
    saved: String,
}

#[derive(Deserialize, PartialEq, Eq)]
#[serde(rename_all = "lowercase")]
enum Role {
    Acceptor,
    Leader,
}

/// An acceptor's answer, and what it remembers.
#[derive(Deserialize)]
struct TurnAnswer {
    acceptor: u32,
    ballot_num: Pair,
    accepted: Triples,
    says: Option<Pair>,
    #[serde(default)]
    reports: Triples,
    #[serde(default)]
    printed: String,
}

#[derive(Deserialize)]
struct ChoiceAnswer {
    command: String,
    #[serde(default)]
    printed: String,
}

impl Running {
    /// Starts it. `driver` is a command that asks the file; without one it's a file in Python.
    pub(super) fn start(file: &Path, driver: Option<&str>) -> Result<Arc<Self>, String> {
        let name = input::display_name(file);
        let mut words = driver.unwrap_or("python3").split_whitespace();
        let program = words.next().unwrap_or("python3");
        let mut command = Command::new(program);
        command.args(words);
        if driver.is_none() {
            command.args(["-B", "-c", DRIVER]);
        }
        let mut child = command
            .arg(file)
            .env("PYTHONHASHSEED", "0")
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()
            .map_err(|why| format!("{program} can't be started: {why}."))?;
        let (Some(questions), Some(answers)) = (child.stdin.take(), child.stdout.take()) else {
            return Err(format!("{program} can't be asked."));
        };
        let (sender, receiver) = channel();
        thread::spawn(move || {
            for line in BufReader::new(answers).lines().map_while(Result::ok) {
                if sender.send(line).is_err() {
                    break;
                }
            }
        });
        let mut process = Process {
            child,
            questions,
            answers: receiver,
            unanswered: 1,
        };
        let hello = process.next_answer(Instant::now() + PATIENCE);
        let hello: Hello = read(&name, "the file", hello)?;
        Ok(Arc::new(Self {
            saved: escape_unprintable(&hello.saved),
            name,
            leads: hello.plays == Role::Leader,
            known: Mutex::default(),
            process: Mutex::new(process),
        }))
    }

    /// For a search, which has time.
    pub(super) fn patiently(self: &Arc<Self>) -> Asking {
        Asking {
            running: Arc::clone(self),
            patience: PATIENCE,
        }
    }

    /// For the screen, which stands still while it asks.
    pub(super) fn quickly(self: &Arc<Self>) -> Asking {
        Asking {
            running: Arc::clone(self),
            patience: BLINK,
        }
    }

    /// How the program failed.
    pub(super) fn fault(&self) -> Option<String> {
        self.known().fault.clone()
    }

    fn known(&self) -> MutexGuard<'_, Known> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// The process, once nobody else asks it.
    fn process(&self, until: Instant) -> Option<MutexGuard<'_, Process>> {
        loop {
            match self.process.try_lock() {
                Ok(process) => return Some(process),
                Err(TryLockError::Poisoned(_)) => return None,
                Err(TryLockError::WouldBlock) if Instant::now() > until => return None,
                Err(TryLockError::WouldBlock) => thread::sleep(Duration::from_millis(1)),
            }
        }
    }
}

impl Process {
    /// The answer to the newest question. Who asked before may not have waited for theirs.
    fn next_answer(&mut self, until: Instant) -> Result<String, RecvTimeoutError> {
        loop {
            let left = until.saturating_duration_since(Instant::now());
            let answer = self.answers.recv_timeout(left)?;
            self.unanswered -= 1;
            if self.unanswered == 0 {
                return Ok(answer);
            }
        }
    }
}

/// What was answered when this was asked, or how the program failed.
fn read<T: DeserializeOwned>(
    name: &str,
    asked: &str,
    answer: Result<String, RecvTimeoutError>,
) -> Result<T, String> {
    let line = match answer {
        Ok(line) => line,
        Err(RecvTimeoutError::Timeout) => {
            return Err(format!("{name}: {asked} doesn't end. Is there a loop?"));
        }
        Err(RecvTimeoutError::Disconnected) => {
            return Err(format!("{name}: the program ended in {asked}."));
        }
    };
    if let Ok(Fault { fault, line }) = serde_json::from_str(&line) {
        let place = line.map_or(String::new(), |line| format!(", line {line}"));
        return Err(escape_unprintable(&format!("{name}{place}: {fault}.")));
    }
    serde_json::from_str(&line).map_err(|why| {
        escape_unprintable(&format!(
            "{name}: the answer to {asked} isn't as expected ({why}): {line}"
        ))
    })
}

impl Asking {
    /// Asks, and waits for the answer. If a patient one waits in vain, the program has failed.
    fn ask<T: DeserializeOwned>(&self, asked: &str, question: &Value) -> Option<T> {
        if self.running.known().fault.is_some() {
            return None;
        }
        let until = Instant::now() + self.patience;
        let mut process = self.running.process(until)?;
        process.unanswered += 1;
        // If it has ended, it answers nothing.
        let _ = writeln!(process.questions, "{question}");
        let answer = process.next_answer(until);
        if answer == Err(RecvTimeoutError::Timeout) && self.patience < PATIENCE {
            return None;
        }
        match read(&self.running.name, asked, answer) {
            Ok(answer) => Some(answer),
            Err(fault) => {
                let _ = process.child.kill();
                self.running.known().fault = Some(fault);
                None
            }
        }
    }
}

impl Program for Asking {
    fn leads(&self) -> bool {
        self.running.leads
    }

    fn handle(&self, acceptor: &Acceptor, message: &Message) -> Option<Turn> {
        let key = (acceptor.number, message.clone());
        if let Some(known) = self.running.known().turns.get(&key) {
            return Some(known.clone());
        }
        let number = acceptor.number;
        let answer = match message {
            Message::P1a { ballot } => {
                let question = json!({"ask": "p1a", "acceptor": number, "ballot": pair(*ballot)});
                self.ask("p1a", &question)
            }
            Message::P2a { pvalue } => {
                let question = json!({
                    "ask": "p2a",
                    "acceptor": number,
                    "ballot": pair(pvalue.ballot),
                    "slot": pvalue.slot,
                    "command": pvalue.command.to_string(),
                });
                self.ask("p2a", &question)
            }
            _ => None,
        };
        let Some(turn) = turn(answer?, message) else {
            let fault = "ballots and commands must be those that came in a question";
            self.running.known().fault = Some(format!("{}: {fault}.", self.running.name));
            return None;
        };
        self.running.known().turns.insert(key, turn.clone());
        Some(turn)
    }

    fn choose(&self, wanted: Option<CommandId>, accepted: &[PValue]) -> Option<Choice> {
        let key = (wanted, accepted.to_vec());
        if let Some(known) = self.running.known().choices.get(&key) {
            return Some(known.clone());
        }
        let accepted: Vec<_> = accepted
            .iter()
            .map(|pvalue| (pair(pvalue.ballot), pvalue.command.to_string()))
            .collect();
        let wanted = wanted.map(|command| command.to_string());
        let question = json!({"ask": "choose", "wanted": wanted, "accepted": accepted});
        let answer: ChoiceAnswer = self.ask("choose", &question)?;
        let choice = Choice {
            command: answer.command.parse().ok()?,
            printed: answer.printed,
        };
        self.running.known().choices.insert(key, choice.clone());
        Some(choice)
    }

    fn fault(&self) -> Option<String> {
        self.running.fault()
    }
}

fn turn(answer: TurnAnswer, message: &Message) -> Option<Turn> {
    let says = answer.says.map(ballot);
    let reply = match (says, message) {
        (None, _) => None,
        (Some(ballot_num), Message::P2a { pvalue }) => Some(Message::P2b {
            ballot_num,
            to: *pvalue,
        }),
        (Some(ballot_num), _) => Some(Message::P1b {
            ballot_num,
            accepted: Arc::new(pvalues(answer.reports)?),
            to: message.ballot()?,
        }),
    };
    Some(Turn {
        acceptor: Acceptor {
            ballot_num: ballot(answer.ballot_num),
            accepted: Arc::new(pvalues(answer.accepted)?),
            number: answer.acceptor,
        },
        answer: reply,
        printed: answer.printed,
    })
}

fn pair(ballot: Ballot) -> (u32, u8) {
    (ballot.seqnum, ballot.leader.0)
}

fn ballot((round, leader): Pair) -> Option<Ballot> {
    Some(Ballot {
        seqnum: round.try_into().ok()?,
        leader: LeaderId(leader.try_into().ok()?),
    })
}

fn pvalues<Set: FromIterator<PValue>>(triples: Triples) -> Option<Set> {
    let pvalue = |(pair, slot, command): (Pair, u32, String)| {
        Some(PValue {
            slot: Slot(slot),
            ballot: ballot(pair)?,
            command: command.parse().ok()?,
        })
    };
    triples.into_iter().map(pvalue).collect()
}
