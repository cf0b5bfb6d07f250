//! The record of a run, from which it can be replayed without the student's program.

use std::collections::BTreeMap;

use crate::protocol::{AcceptorId, Ballot, CommandId, LeaderId, PValue, Slot};
use crate::sim::process_override::{AcceptorReply, AcceptorRequest};
use crate::sim::{Action, Envelope, Event, NotEnabled, World};

use super::program::{CallTrace, ChooseCall};
use super::schedule::Schedule;

/// The property that a run violates.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum TestFailure {
    /// Two commands are chosen for one slot, in this order.
    Disagreement(PValue, PValue),
    /// An uncontested ballot is not adopted.
    NotAdopted(Ballot),
    /// A proposal of an uncontested ballot is not accepted by a majority.
    NotChosen(PValue),
}

impl TestFailure {
    /// Returns `true` if this violates safety rather than progress.
    pub fn violates_agreement(self) -> bool {
        matches!(self, Self::Disagreement(..))
    }
}

/// The result of running a schedule.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct ExecutedSchedule {
    /// The events that were executed. Execution stops early if agreement is violated.
    pub(super) schedule: Schedule,
    pub(super) steps: Vec<RecordedStep>,
    pub(super) failure: Option<TestFailure>,
}

/// One step of the simulator, with whatever the student's code returned during it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum RecordedStep {
    /// An action that the simulator handles on its own.
    Plain(Action),
    /// A leader starts phase 1, with new proposals.
    Election {
        ballot: Ballot,
        proposals: BTreeMap<Slot, CommandId>,
    },
    /// The student's acceptor handles a p1a or p2a.
    AcceptorCall(AcceptorCallRecord),
    /// A promise completes a majority, and the student's `choose` picks a command for each
    /// reported slot.
    ChooseCalls {
        leader: LeaderId,
        promise: Envelope,
        results: Vec<ChooseCallRecord>,
    },
}

impl RecordedStep {
    pub(super) fn action(&self) -> Action {
        match self {
            Self::Plain(action) => action.clone(),
            Self::Election { ballot, .. } => Action::StartElectionWith(*ballot),
            Self::AcceptorCall(call) => Action::Deliver(call.delivery.envelope()),
            Self::ChooseCalls { promise, .. } => Action::Deliver(promise.clone()),
        }
    }

    /// Takes the step. The search and the replay both go through here.
    pub(super) fn apply_to(&self, world: &mut World) -> Result<Vec<Event>, NotEnabled> {
        match self {
            Self::Plain(action) => world.apply(action),
            Self::Election { ballot, proposals } => {
                world.start_election_with_proposals(*ballot, proposals)
            }
            Self::AcceptorCall(AcceptorCallRecord {
                delivery, reply, ..
            }) => {
                world.deliver_overriding_reply(delivery.acceptor, delivery.request, reply.as_ref())
            }
            Self::ChooseCalls {
                leader,
                promise,
                results,
            } => {
                let pick =
                    |pick: &ChooseCallRecord| (pick.call.highest_pvalue().slot, pick.command);
                world.deliver_overriding_pmax(*leader, promise, &results.iter().map(pick).collect())
            }
        }
    }
}

/// The arrival of a p1a or p2a.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(super) struct AcceptorRequestDelivery {
    pub(super) acceptor: AcceptorId,
    pub(super) request: AcceptorRequest,
    /// Whether a running scout receives the promise, if the acceptor makes one.
    pub(super) promise_reaches_scout: bool,
}

impl AcceptorRequestDelivery {
    pub(super) fn envelope(self) -> Envelope {
        self.request.envelope_to(self.acceptor)
    }
}

/// A call to `p1a` or `p2a`, with its return value.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct AcceptorCallRecord {
    pub(super) delivery: AcceptorRequestDelivery,
    pub(super) reply: Option<AcceptorReply>,
    pub(super) trace: CallTrace,
}

impl AcceptorCallRecord {
    /// Returns `true` if the acceptor promised or accepted.
    pub(super) fn is_granted(&self) -> bool {
        self.delivery.request.is_granted_by(self.reply.as_ref())
    }
}

/// A call to `choose`, with its return value.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct ChooseCallRecord {
    pub(super) call: ChooseCall,
    pub(super) command: CommandId,
    pub(super) trace: CallTrace,
}
