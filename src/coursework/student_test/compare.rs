//! Compares the return values of a student's code with those of the paper's algorithm.
//!
//! The comparison only explains a failure; it never decides the verdict. Calls and return values
//! are formatted as Python, so that students recognize them.

use std::collections::BTreeMap;

use crate::protocol::{AcceptorId, Ballot, CommandId, PValue};

use super::execute::{AcceptorCallRecord, ChooseResult, TestFailure};
use super::program::{AcceptorReply, AcceptorRequest, CallTrace};

/// A call to the student's code, with its actual and expected results.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct CallComparison {
    /// The call, such as `p1a((0, 1))`.
    pub call: String,
    /// The value that the student's code returned.
    pub returned: String,
    /// The expected value: what the paper's code returns after the same promises and votes.
    pub expected: String,
    /// An explanation of the difference, if the student's code follows a known variant of Paxos.
    pub remark: Option<&'static str>,
    /// The line that the call returned from, and its captured output.
    pub trace: CallTrace,
    /// The reason the returned value is wrong, or `None` if it is acceptable.
    pub mistake: Option<String>,
}

/// The promises and votes that one acceptor has made, according to its replies.
#[derive(Debug, Default)]
pub(super) struct AcceptorHistory {
    /// The request with the highest ballot that it granted, and the step at which it did.
    highest: Option<(AcceptorRequest, u32)>,
    /// Its votes, each with the step at which it was first cast.
    votes: BTreeMap<PValue, u32>,
    /// All requests that it has handled, by step.
    requests: BTreeMap<u32, AcceptorRequest>,
}

impl AcceptorHistory {
    /// Compares `delivery` with the paper's acceptor, and records what it commits to.
    pub(super) fn compare_and_record(
        &mut self,
        delivery: &AcceptorCallRecord,
        step: u32,
        failure: TestFailure,
    ) -> CallComparison {
        let request = delivery.request;
        let mistake = match failure {
            TestFailure::Disagreement(..) => self.describe_safety_mistake(delivery),
            TestFailure::NotAdopted(ballot) => {
                describe_needless_refusal(delivery, AcceptorRequest::P1a(ballot))
            }
            TestFailure::NotChosen(pvalue) => {
                describe_needless_refusal(delivery, AcceptorRequest::P2a(pvalue))
            }
        };
        let accepts_higher = matches!(request, AcceptorRequest::P2a(_))
            && delivery.is_granted()
            && Some(request.ballot()) > self.promised();
        let comparison = CallComparison {
            call: python_call(request),
            returned: python_reply(request, delivery.reply.as_ref()),
            expected: python_reply(request, Some(&self.expected_reply(request))),
            remark: accepts_higher.then_some("accepting is also safe if it raises the promise"),
            trace: delivery.trace.clone(),
            mistake,
        };
        self.requests.insert(step, request);
        if delivery.is_granted() {
            self.record_granted_request(request, step);
        }
        comparison
    }

    fn promised(&self) -> Option<Ballot> {
        self.highest.map(|(request, _)| request.ballot())
    }

    fn record_granted_request(&mut self, granted: AcceptorRequest, step: u32) {
        if Some(granted.ballot()) > self.promised() {
            self.highest = Some((granted, step));
        }
        if let AcceptorRequest::P2a(pvalue) = granted {
            self.votes.entry(pvalue).or_insert(step);
        }
    }

    fn expected_reply(&self, request: AcceptorRequest) -> AcceptorReply {
        match request {
            AcceptorRequest::P1a(ballot) => AcceptorReply {
                ballot_num: self.promised().max(Some(ballot)),
                accepted: self.votes.keys().copied().collect(),
            },
            AcceptorRequest::P2a(_) => AcceptorReply {
                ballot_num: self.promised(),
                accepted: Vec::new(),
            },
        }
    }

    fn describe_safety_mistake(&self, delivery: &AcceptorCallRecord) -> Option<String> {
        let reply = delivery.reply.as_ref().filter(|_| delivery.is_granted())?;
        let id = delivery.acceptor;
        let broken_promise = self.describe_broken_promise(id, delivery.request);
        if broken_promise.is_some() || !delivery.reaches_scout {
            return broken_promise;
        }
        self.describe_invented_vote(id, &reply.accepted)
            .or_else(|| self.describe_missing_vote(id, &reply.accepted))
    }

    fn describe_broken_promise(&self, id: AcceptorId, granted: AcceptorRequest) -> Option<String> {
        let (earlier, step) = self.highest?;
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

    fn describe_invented_vote(&self, id: AcceptorId, reported: &[PValue]) -> Option<String> {
        let invented = reported
            .iter()
            .find(|vote| !self.votes.contains_key(vote))?;
        let vote = describe_vote(*invented);
        Some(format!("{id} reports {vote}, which it never accepted."))
    }

    /// Only the highest ballot of each slot matters to a leader (PMMC §4.1).
    fn describe_missing_vote(&self, id: AcceptorId, reported: &[PValue]) -> Option<String> {
        let mut highest_by_slot = BTreeMap::new();
        for (&vote, &step) in &self.votes {
            highest_by_slot.insert(vote.slot, (vote, step));
        }
        let mut highest = highest_by_slot.into_values();
        let (missing, step) = highest.find(|(vote, _)| !reported.contains(vote))?;
        let vote = describe_vote(missing);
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

/// Describes the mistake if `delivery` rejects `blocked`, a request that the paper's acceptor
/// always grants.
fn describe_needless_refusal(
    delivery: &AcceptorCallRecord,
    blocked: AcceptorRequest,
) -> Option<String> {
    if delivery.request != blocked || delivery.is_granted() {
        return None;
    }
    let (id, ballot) = (delivery.acceptor, blocked.ballot());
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
pub(super) fn compare_choose_with_pmax(pick: &ChooseResult) -> CallComparison {
    let highest = pick.call.highest_pvalue();
    let PValue {
        ballot,
        command,
        slot,
    } = highest;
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
    CallComparison {
        call: format!("choose({wanted}, [{}])", accepted.join(", ")),
        returned: python_command(pick.command),
        expected: python_command(command),
        remark: None,
        trace: pick.trace.clone(),
        mistake: (pick.command != command).then_some(mistake),
    }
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
