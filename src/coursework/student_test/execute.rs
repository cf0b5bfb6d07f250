//! Runs schedules against a program, and checks agreement and progress.
//!
//! This model of leaders and scouts is much smaller and faster than the simulator. Runs advance in
//! lockstep, so that one round trip to the program serves a whole batch of them.

use std::collections::{BTreeMap, BTreeSet};

use crate::protocol::{AcceptorId, Ballot, CommandId, LeaderId, PValue, Slot};

use super::program::{
    AcceptorCall, AcceptorReply, AcceptorRequest, CallTrace, ChooseCall, ProgramError,
    ReferenceProgram, StudentProgram, StudentRole, TraceMode, Traced,
};
use super::schedule::{Event, EventKind, Schedule};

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
    /// One entry for each event of `schedule`.
    pub(super) outcomes: Vec<Outcome>,
    pub(super) failure: Option<TestFailure>,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum Outcome {
    Election {
        /// Whether a restart made the leader forget any proposals.
        restarted: bool,
        /// All of the leader's proposals.
        proposals: BTreeMap<Slot, CommandId>,
    },
    Delivery(AcceptorCallRecord),
}

/// A call to an acceptor, with its reply and its consequences.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct AcceptorCallRecord {
    pub(super) acceptor: AcceptorId,
    pub(super) request: AcceptorRequest,
    pub(super) reply: Option<AcceptorReply>,
    pub(super) trace: CallTrace,
    /// Whether the reply is a promise that a scout received.
    pub(super) reaches_scout: bool,
    /// The calls of `choose`, if this promise completed a majority.
    pub(super) choose_results: Vec<ChooseResult>,
}

impl AcceptorCallRecord {
    /// Returns `true` if the acceptor promised or accepted.
    pub(super) fn is_granted(&self) -> bool {
        let ballot_num = self.reply.as_ref().and_then(|reply| reply.ballot_num);
        ballot_num == Some(self.request.ballot())
    }
}

/// A call to `choose`, with its return value.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct ChooseResult {
    pub(super) call: ChooseCall,
    pub(super) command: CommandId,
    pub(super) trace: CallTrace,
}

/// The program under test and its role. The paper's implementation plays the other role.
pub(super) struct ProgramUnderTest<'a> {
    pub(super) program: &'a mut dyn StudentProgram,
    pub(super) role: StudentRole,
}

impl ProgramUnderTest<'_> {
    /// Runs each of `schedules` on new acceptor objects.
    pub(super) fn run_schedules(
        &mut self,
        schedules: &[Schedule],
        tracing: TraceMode,
    ) -> Result<Vec<ExecutedSchedule>, ProgramError> {
        self.program.reset(tracing);
        let mut paper = ReferenceProgram::default();
        let (acceptors, leader): (&mut dyn StudentProgram, &mut dyn StudentProgram) =
            match self.role {
                StudentRole::Acceptor => (self.program, &mut paper),
                StudentRole::Leader => (&mut paper, self.program),
            };

        let mut runs = Vec::new();
        let mut objects = 0;
        for schedule in schedules {
            runs.push(ScheduleRunner::new(schedule, objects));
            objects += usize::from(schedule.acceptors);
        }
        while runs.iter().any(|run| !run.remaining.is_empty()) {
            let calls: Vec<_> = runs
                .iter()
                .flat_map(ScheduleRunner::pending_acceptor_calls)
                .collect();
            let mut replies = acceptors.call_acceptors(&calls)?.into_iter();
            for run in &mut runs {
                run.apply_acceptor_replies(&mut replies);
            }
            let calls: Vec<_> = runs
                .iter()
                .flat_map(ScheduleRunner::pending_choose_calls)
                .cloned()
                .collect();
            let mut commands = leader.call_choose(&calls)?.into_iter();
            for run in &mut runs {
                run.apply_choose_results(&mut commands);
            }
        }
        Ok(runs
            .into_iter()
            .map(ScheduleRunner::into_executed_schedule)
            .collect())
    }
}

#[derive(Default)]
struct Leader {
    proposals: BTreeMap<Slot, CommandId>,
    scout: Option<Scout>,
}

struct Scout {
    ballot: Ballot,
    promised: BTreeSet<AcceptorId>,
    pvalues: BTreeSet<PValue>,
}

/// A ballot that a majority has promised, and whose leader is waiting for `choose`.
struct Adoption {
    ballot: Ballot,
    /// Index of the outcome that completed the majority.
    outcome: usize,
    calls: Vec<ChooseCall>,
}

struct ScheduleRunner<'a> {
    schedule: &'a Schedule,
    remaining: &'a [Event],
    /// The object id of acceptor 0.
    first_object: usize,
    leaders: BTreeMap<LeaderId, Leader>,
    adoption: Option<Adoption>,
    /// The p2a messages that each adopted ballot has sent.
    proposed: BTreeMap<Ballot, BTreeMap<Slot, CommandId>>,
    votes: BTreeSet<(PValue, AcceptorId)>,
    /// The first pvalue that was chosen in each slot.
    chosen: BTreeMap<Slot, PValue>,
    events: Vec<Event>,
    outcomes: Vec<Outcome>,
    failure: Option<TestFailure>,
}

impl<'a> ScheduleRunner<'a> {
    fn new(schedule: &'a Schedule, first_object: usize) -> Self {
        Self {
            schedule,
            remaining: &schedule.events,
            first_object,
            leaders: BTreeMap::new(),
            adoption: None,
            proposed: BTreeMap::new(),
            votes: BTreeSet::new(),
            chosen: BTreeMap::new(),
            events: Vec::new(),
            outcomes: Vec::new(),
            failure: None,
        }
    }

    /// Returns the next events whose calls are known in advance. They end with the p1a messages
    /// of one ballot, since the replies to those determine the p2a messages that follow.
    fn next_event_batch(&self) -> &'a [Event] {
        let same_segment = |event: &Event, next: &Event| {
            !event.is_p1a() || next.is_p1a() && next.ballot == event.ballot
        };
        let mut segments = self.remaining.chunk_by(same_segment);
        segments.next().unwrap_or_default()
    }

    /// Returns the message that `event` delivers, or `None` if there is no such message.
    fn request_for_event(&self, event: &Event) -> Option<(AcceptorId, AcceptorRequest)> {
        let ballot = event.ballot;
        match event.kind {
            EventKind::Elect { .. } => None,
            EventKind::P1a { acceptor, .. } => Some((acceptor, AcceptorRequest::P1a(ballot))),
            EventKind::P2a { acceptor, slot } => {
                let command = *self.proposed.get(&ballot)?.get(&slot)?;
                let pvalue = PValue {
                    slot,
                    ballot,
                    command,
                };
                Some((acceptor, AcceptorRequest::P2a(pvalue)))
            }
        }
    }

    fn pending_acceptor_calls(&self) -> impl Iterator<Item = AcceptorCall> {
        self.next_event_batch().iter().filter_map(|event| {
            let (acceptor, request) = self.request_for_event(event)?;
            let object = self.first_object + usize::from(acceptor);
            Some(AcceptorCall { object, request })
        })
    }

    /// Applies the current segment, taking one of `replies` for each of its calls.
    fn apply_acceptor_replies(
        &mut self,
        replies: &mut impl Iterator<Item = Traced<Option<AcceptorReply>>>,
    ) {
        let segment = self.next_event_batch();
        self.remaining = &self.remaining[segment.len()..];
        for event in segment {
            let delivery = self.request_for_event(event).map(|(acceptor, request)| {
                let (reply, trace) = replies.next().expect("one result per call");
                AcceptorCallRecord {
                    acceptor,
                    request,
                    reply,
                    trace,
                    reaches_scout: false,
                    choose_results: Vec::new(),
                }
            });
            // After a failure the replies are still taken, because those of other runs come next.
            if self.failure.is_none() {
                self.apply_event(event, delivery);
            }
        }
        if self.failure.is_some() {
            self.remaining = &[];
        }
    }

    /// Applies an election or a `delivery`. A p2a that was never sent has none, and is skipped.
    fn apply_event(&mut self, event: &Event, delivery: Option<AcceptorCallRecord>) {
        let outcome = if let EventKind::Elect {
            restart, proposals, ..
        } = &event.kind
        {
            self.start_election(event.ballot, *restart, proposals)
        } else if let Some(delivery) = delivery {
            self.handle_acceptor_reply(&event.kind, delivery)
        } else {
            return;
        };
        self.events.push(event.clone());
        self.outcomes.push(outcome);
    }

    fn start_election(
        &mut self,
        ballot: Ballot,
        restart: bool,
        new: &BTreeMap<Slot, CommandId>,
    ) -> Outcome {
        let leader = self.leaders.entry(ballot.leader).or_default();
        let restarted = restart && !leader.proposals.is_empty();
        if restarted {
            leader.proposals.clear();
        }
        for (&slot, &command) in new {
            leader.proposals.entry(slot).or_insert(command);
        }
        leader.scout = Some(Scout {
            ballot,
            promised: BTreeSet::new(),
            pvalues: BTreeSet::new(),
        });
        Outcome::Election {
            restarted,
            proposals: leader.proposals.clone(),
        }
    }

    fn handle_acceptor_reply(
        &mut self,
        kind: &EventKind,
        mut delivery: AcceptorCallRecord,
    ) -> Outcome {
        let reply_lost = matches!(kind, EventKind::P1a { reply_lost, .. } if *reply_lost);
        if delivery.is_granted() && !reply_lost {
            match delivery.request {
                AcceptorRequest::P1a(_) => {
                    delivery.reaches_scout = self.deliver_promise_to_scout(&delivery);
                }
                AcceptorRequest::P2a(pvalue) => self.count_vote(pvalue, delivery.acceptor),
            }
        }
        Outcome::Delivery(delivery)
    }

    /// Passes a promise to its scout. Returns `false` if that scout is no longer running.
    fn deliver_promise_to_scout(&mut self, promise: &AcceptorCallRecord) -> bool {
        let ballot = promise.request.ballot();
        let leader = self.leaders.entry(ballot.leader).or_default();
        let Some(mut scout) = leader.scout.take_if(|scout| scout.ballot == ballot) else {
            return false;
        };
        scout.promised.insert(promise.acceptor);
        let reported = promise.reply.iter().flat_map(|reply| &reply.accepted);
        scout.pvalues.extend(reported);
        if scout.promised.len() < self.schedule.majority_size() {
            leader.scout = Some(scout);
            return true;
        }

        let pvalues = Vec::from_iter(scout.pvalues);
        let calls = pvalues.chunk_by(|a, b| a.slot == b.slot).map(|reported| {
            let mut accepted = reported.to_vec();
            accepted.sort_by_key(|pvalue| self.schedule.pvalue_sort_key(pvalue.ballot));
            let wanted = leader.proposals.get(&reported[0].slot).copied();
            ChooseCall { wanted, accepted }
        });
        self.adoption = Some(Adoption {
            ballot,
            outcome: self.outcomes.len(),
            calls: calls.collect(),
        });
        true
    }

    fn pending_choose_calls(&self) -> impl Iterator<Item = &ChooseCall> {
        self.adoption.iter().flat_map(|adoption| &adoption.calls)
    }

    /// Sends the p2a messages of a newly adopted ballot, taking one of `commands` for each of its
    /// calls of `choose`.
    fn apply_choose_results(&mut self, commands: &mut impl Iterator<Item = Traced<CommandId>>) {
        let Some(adoption) = self.adoption.take() else {
            return;
        };
        let leader = self.leaders.entry(adoption.ballot.leader).or_default();
        for (call, (command, trace)) in adoption.calls.into_iter().zip(commands) {
            leader.proposals.insert(call.highest_pvalue().slot, command);
            if let Outcome::Delivery(delivery) = &mut self.outcomes[adoption.outcome] {
                delivery.choose_results.push(ChooseResult {
                    call,
                    command,
                    trace,
                });
            }
        }
        let proposals = leader.proposals.clone();
        self.proposed.insert(adoption.ballot, proposals);
    }

    fn count_vote(&mut self, pvalue: PValue, acceptor: AcceptorId) {
        self.votes.insert((pvalue, acceptor));
        if !self.is_chosen(pvalue) {
            return;
        }
        let first = *self.chosen.entry(pvalue.slot).or_insert(pvalue);
        if first.command != pvalue.command {
            self.failure = Some(TestFailure::Disagreement(first, pvalue));
        }
    }

    fn is_chosen(&self, pvalue: PValue) -> bool {
        let voters = (pvalue, AcceptorId(0))..=(pvalue, AcceptorId(u8::MAX));
        self.votes.range(voters).count() >= self.schedule.majority_size()
    }

    fn find_progress_failure(&self) -> Option<TestFailure> {
        let (ballot, slots) = self.schedule.uncontested_ballot_and_slots()?;
        let Some(proposals) = self.proposed.get(&ballot) else {
            return Some(TestFailure::NotAdopted(ballot));
        };
        let mut pvalues = proposals.iter().map(|(&slot, &command)| PValue {
            slot,
            ballot,
            command,
        });
        let stuck = pvalues.find(|pvalue| slots.contains(&pvalue.slot) && !self.is_chosen(*pvalue));
        stuck.map(TestFailure::NotChosen)
    }

    fn into_executed_schedule(self) -> ExecutedSchedule {
        ExecutedSchedule {
            failure: self.failure.or_else(|| self.find_progress_failure()),
            schedule: Schedule {
                events: self.events,
                ..*self.schedule
            },
            outcomes: self.outcomes,
        }
    }
}
