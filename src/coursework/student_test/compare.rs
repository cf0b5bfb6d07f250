//! Compares the return values of a student's code with those of the paper's algorithm.
//!
//! The comparison only explains a failure; it never decides the verdict. Calls and return values
//! are formatted as Python, so that students recognize them.

use std::collections::BTreeMap;

use crate::protocol::{
    Acceptor, AcceptorId, Ballot, CommandId, Effects, PValue, ProtocolContext, Role,
};
use crate::sim::process_override::{AcceptorReply, AcceptorRequest};

use super::record::{AcceptorCallRecord, ChooseCallRecord, RecordedStep, TestFailure};
use super::report::{ReportLine, report_call};

/// Compares `call`, which follows the steps `earlier`, with the paper's acceptor.
pub(super) fn compare_acceptor_with_paper(
    call: &AcceptorCallRecord,
    earlier: &[RecordedStep],
    failure: TestFailure,
    ctx: &ProtocolContext,
) -> Vec<ReportLine> {
    let request = call.delivery.request;
    let history = AcceptorHistory::new(call.delivery.acceptor, earlier);
    let mistake = match failure {
        TestFailure::Disagreement(..) => history.describe_safety_mistake(call),
        TestFailure::NotAdopted(ballot) => {
            describe_needless_refusal(call, AcceptorRequest::P1a(ballot))
        }
        TestFailure::NotChosen(pvalue) => {
            describe_needless_refusal(call, AcceptorRequest::P2a(pvalue))
        }
    };
    let returned = python_reply(request, call.reply.as_ref());
    let mut expected = python_reply(request, Some(&history.expected_reply(ctx, request)));
    let accepts_higher = matches!(request, AcceptorRequest::P2a(_))
        && call.is_granted()
        && Some(request.ballot()) > history.promised();
    if accepts_higher {
        expected += "; accepting is also safe if it raises the promise";
    }
    report_call(
        &python_call(request),
        &returned,
        &expected,
        &call.trace,
        mistake,
    )
}

/// The promises and votes that one acceptor has made, according to its replies.
#[derive(Debug, Default)]
struct AcceptorHistory {
    id: AcceptorId,
    /// The request with the highest ballot that it granted, and the step at which it did.
    highest: Option<(AcceptorRequest, u32)>,
    /// Its votes, each with the step at which it was first cast.
    votes: BTreeMap<PValue, u32>,
    /// All requests that it has handled, by step.
    requests: BTreeMap<u32, AcceptorRequest>,
}

impl AcceptorHistory {
    fn new(id: AcceptorId, steps: &[RecordedStep]) -> Self {
        let mut history = Self {
            id,
            ..Self::default()
        };
        for (step, recorded) in (1..).zip(steps) {
            if let RecordedStep::AcceptorCall(call) = recorded
                && call.delivery.acceptor == id
            {
                history.record(call, step);
            }
        }
        history
    }

    fn record(&mut self, call: &AcceptorCallRecord, step: u32) {
        let request = call.delivery.request;
        self.requests.insert(step, request);
        if !call.is_granted() {
            return;
        }
        if Some(request.ballot()) > self.promised() {
            self.highest = Some((request, step));
        }
        if let AcceptorRequest::P2a(pvalue) = request {
            self.votes.entry(pvalue).or_insert(step);
        }
    }

    fn promised(&self) -> Option<Ballot> {
        self.highest.map(|(request, _)| request.ballot())
    }

    /// Asks the paper's acceptor, which replies with its state, after the same promises and votes.
    fn expected_reply(&self, ctx: &ProtocolContext, request: AcceptorRequest) -> AcceptorReply {
        let mut paper = Acceptor {
            ballot_num: self.promised(),
            accepted: self.votes.keys().copied().collect(),
        };
        let request = request.envelope_to(self.id);
        paper.handle(ctx, request.from, &request.message, &mut Effects::default());
        AcceptorReply {
            ballot_num: paper.ballot_num,
            accepted: paper.accepted.iter().copied().collect(),
        }
    }

    fn describe_safety_mistake(&self, call: &AcceptorCallRecord) -> Option<String> {
        let reply = call.reply.as_ref().filter(|_| call.is_granted())?;
        let broken_promise = self.describe_broken_promise(call.delivery.request);
        if broken_promise.is_some() || !call.delivery.promise_reaches_scout {
            return broken_promise;
        }
        self.describe_invented_vote(&reply.accepted)
            .or_else(|| self.describe_missing_vote(&reply.accepted))
    }

    fn describe_broken_promise(&self, granted: AcceptorRequest) -> Option<String> {
        let (id, (earlier, step)) = (self.id, self.highest?);
        let (lower, higher) = (granted.ballot(), earlier.ballot());
        if lower >= higher {
            return None;
        }
        let did = match granted {
            AcceptorRequest::P1a(_) => format!("{id} promises ballot {lower}"),
            AcceptorRequest::P2a(_) => format!("{id} accepts in ballot {lower}"),
        };
        Some(match earlier {
            AcceptorRequest::P1a(_) => format!(
                "{did}, but it promised the higher ballot {higher} at step {step}. It must reject \
                 lower ballots from then on."
            ),
            AcceptorRequest::P2a(_) => format!(
                "{did}, but it accepted in the higher ballot {higher} at step {step}. It should \
                 have either rejected that p2a or raised its promise to {higher}."
            ),
        })
    }

    fn describe_invented_vote(&self, reported: &[PValue]) -> Option<String> {
        let invented = reported
            .iter()
            .find(|vote| !self.votes.contains_key(vote))?;
        let (id, vote) = (self.id, describe_vote(*invented));
        Some(format!("{id} reports {vote}, which it never accepted."))
    }

    /// Only the highest ballot of each slot matters to a leader (PMMC §4.1).
    fn describe_missing_vote(&self, reported: &[PValue]) -> Option<String> {
        let mut highest_by_slot = BTreeMap::new();
        for (&vote, &step) in &self.votes {
            highest_by_slot.insert(vote.slot, (vote, step));
        }
        let mut highest = highest_by_slot.into_values();
        let (missing, step) = highest.find(|(vote, _)| !reported.contains(vote))?;
        let (id, vote) = (self.id, describe_vote(missing));
        let later: Vec<_> = self
            .requests
            .range(step + 1..)
            .map(|(step, request)| format!("{} at step {step}", python_call(*request)))
            .collect();
        let cause = if later.is_empty() {
            "Either p2a didn't store it, or p1a leaves it out.".to_owned()
        } else {
            format!(
                "Either p2a didn't store it, or a later call dropped it: {}, or this p1a.",
                later.join(", ")
            )
        };
        Some(format!(
            "{id} accepted {vote} at step {step}, but doesn't report it. {cause}"
        ))
    }
}

/// Describes the mistake if `call` rejects `blocked`, a request that the paper's acceptor
/// always grants.
fn describe_needless_refusal(
    call: &AcceptorCallRecord,
    blocked: AcceptorRequest,
) -> Option<String> {
    if call.delivery.request != blocked || call.is_granted() {
        return None;
    }
    let (id, ballot) = (call.delivery.acceptor, blocked.ballot());
    let duty = match blocked {
        AcceptorRequest::P1a(_) => "promise it".to_owned(),
        AcceptorRequest::P2a(pvalue) => {
            format!("accept {} for slot {}", pvalue.command, pvalue.slot)
        }
    };
    Some(format!(
        "{ballot} is the highest ballot so far, so {id} must {duty} and return that ballot. Any \
         other reply counts as a rejection."
    ))
}

/// Compares a call of `choose` with the paper's `pmax`.
pub(super) fn compare_choose_with_pmax(pick: &ChooseCallRecord) -> Vec<ReportLine> {
    let PValue {
        ballot,
        command,
        slot,
    } = pick.call.highest_pvalue();
    let pair = |vote: &PValue| {
        format!(
            "({}, {})",
            python_ballot(Some(vote.ballot)),
            python_command(vote.command)
        )
    };
    let accepted: Vec<_> = pick.call.accepted.iter().map(pair).collect();
    let wanted = pick.call.wanted.map_or("None".to_owned(), python_command);
    let mistake = format!(
        "{ballot} is the highest ballot reported for slot {slot}, so {command} may already be \
         chosen. The leader must propose {command}, not {}.",
        pick.command
    );
    report_call(
        &format!("choose({wanted}, [{}])", accepted.join(", ")),
        &python_command(pick.command),
        &python_command(command),
        &pick.trace,
        (pick.command != command).then_some(mistake),
    )
}

/// Formats a pvalue as "A for slot 1 in ballot 0.1".
pub(super) fn describe_vote(vote: PValue) -> String {
    let PValue {
        slot,
        ballot,
        command,
    } = vote;
    format!("{command} for slot {slot} in ballot {ballot}")
}

fn python_call(request: AcceptorRequest) -> String {
    match request {
        AcceptorRequest::P1a(ballot) => format!("p1a({})", python_ballot(Some(ballot))),
        AcceptorRequest::P2a(pvalue) => format!("p2a{}", python_pvalue(&pvalue)),
    }
}

fn python_reply(request: AcceptorRequest, reply: Option<&AcceptorReply>) -> String {
    let Some(reply) = reply else {
        return "None".to_owned();
    };
    let ballot = python_ballot(reply.ballot_num);
    if matches!(request, AcceptorRequest::P2a(_)) {
        return ballot;
    }
    // The order carries no meaning, and sorting makes two lists easy to compare.
    let mut accepted = reply.accepted.clone();
    accepted.sort_unstable();
    accepted.dedup();
    let accepted: Vec<_> = accepted.iter().map(python_pvalue).collect();
    format!("({ballot}, [{}])", accepted.join(", "))
}

fn python_pvalue(pvalue: &PValue) -> String {
    let ballot = python_ballot(Some(pvalue.ballot));
    format!(
        "({ballot}, {}, {})",
        pvalue.slot,
        python_command(pvalue.command)
    )
}

fn python_ballot(ballot: Option<Ballot>) -> String {
    match ballot {
        Some(ballot) => format!("({}, {})", ballot.seqnum, ballot.leader.0),
        None => "(-1, -1)".to_owned(),
    }
}

fn python_command(command: CommandId) -> String {
    format!("'{command}'")
}
