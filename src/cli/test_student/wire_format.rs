//! The JSON messages exchanged with a driver, as specified in `assets/student/help.txt`.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::coursework::student_test::{
    AcceptorCall, AcceptorReply, AcceptorRequest, CallTrace, ChooseCall, ProgramError, StudentRole,
    Traced,
};
use crate::protocol::{Ballot, CommandId, LeaderId, PValue, Slot};

/// `[round, leader]`
type JsonBallot = (i64, i64);

#[derive(Deserialize)]
pub(super) struct DriverGreeting {
    pub(super) roles: BTreeSet<StudentRole>,
}

#[derive(Serialize)]
pub(super) struct BatchRequest {
    pub(super) reset: bool,
    pub(super) trace: bool,
    pub(super) calls: Vec<JsonCall>,
}

#[derive(Serialize)]
#[serde(tag = "call", rename_all = "lowercase")]
pub(super) enum JsonCall {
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

impl From<&AcceptorCall> for JsonCall {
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

impl From<&ChooseCall> for JsonCall {
    fn from(call: &ChooseCall) -> Self {
        let pair = |pvalue: &PValue| (encode_ballot(pvalue.ballot), pvalue.command.to_string());
        Self::Choose {
            wanted: call.wanted.map(|command| command.to_string()),
            accepted: call.accepted.iter().map(pair).collect(),
        }
    }
}

#[derive(Deserialize)]
pub(super) struct BatchResponse {
    pub(super) results: Vec<CallResult>,
}

#[derive(Deserialize, Default)]
#[serde(default, deny_unknown_fields)]
pub(super) struct CallResult {
    ballot: Option<JsonBallot>,
    accepted: Vec<(JsonBallot, i64, String)>,
    command: String,
    line: Option<u32>,
    printed: String,
}

impl CallResult {
    pub(super) fn into_reply(self) -> Result<Traced<Option<AcceptorReply>>, ProgramError> {
        let accepted = self.accepted.iter().map(decode_pvalue);
        let accepted = accepted.collect::<Result<_, _>>()?;
        let reply = self.ballot.map(|ballot| AcceptorReply {
            ballot_num: decode_ballot(ballot),
            accepted,
        });
        Ok((reply, self.into_call_trace()))
    }

    pub(super) fn into_command(self) -> Result<Traced<CommandId>, ProgramError> {
        let command = self.command.parse().map_err(|_| {
            let returned = &self.command;
            ProgramError::Failed(format!(
                "choose returned '{returned}', which is not a command"
            ))
        })?;
        Ok((command, self.into_call_trace()))
    }

    fn into_call_trace(self) -> CallTrace {
        CallTrace {
            line: self.line,
            printed: self.printed,
        }
    }
}

#[derive(Deserialize)]
pub(super) struct ErrorResponse {
    error: String,
    /// The imported file that `line` refers to, if it isn't the student's main file.
    file: Option<String>,
    line: Option<u32>,
}

impl ErrorResponse {
    pub(super) fn describe(self) -> String {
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
