//! Runs schedules in the simulator, and checks agreement and progress.
//!
//! A run pauses whenever it needs the student's code, so that one round trip to the program serves
//! a whole batch of runs.

use std::collections::BTreeMap;

use crate::protocol::{Ballot, CommandId, Effects, Leader, LeaderId, Message, PValue, Role, Slot};
use crate::sim::process_override::AcceptorRequest;
use crate::sim::{self, Action, Envelope, History, NotEnabled, World};

use super::program::{
    AcceptorCall, ChooseCall, ProgramError, StudentProgram, StudentRole, TraceMode,
};
use super::record::{
    AcceptorCallRecord, AcceptorRequestDelivery, ChooseCallRecord, ExecutedSchedule, RecordedStep,
    TestFailure,
};
use super::schedule::{Event, EventKind, Schedule};

/// The program under test and its role. The simulator plays the other role.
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
        let mut runs: Vec<_> = schedules.iter().map(Run::new).collect();
        while !runs.iter().all(Run::is_finished) {
            match self.role {
                StudentRole::Acceptor => self.make_next_acceptor_calls(&mut runs)?,
                StudentRole::Leader => self.make_next_choose_calls(&mut runs)?,
            }
        }
        Ok(runs.into_iter().map(Run::into_executed_schedule).collect())
    }

    fn make_next_acceptor_calls(&mut self, runs: &mut [Run<'_>]) -> Result<(), ProgramError> {
        let mut paused = Vec::new();
        let mut calls = Vec::new();
        let mut first_object = 0;
        for run in runs {
            let acceptors = usize::from(run.schedule.acceptors);
            if let Some(delivery) = run.advance_to_next_delivery()? {
                calls.push(AcceptorCall {
                    object: first_object + usize::from(delivery.acceptor),
                    request: delivery.request,
                });
                paused.push((run, delivery));
            }
            first_object += acceptors;
        }
        let replies = self.program.call_acceptors(&calls)?;
        for ((run, delivery), (reply, trace)) in paused.into_iter().zip(replies) {
            let call = RecordedStep::AcceptorCall(AcceptorCallRecord {
                delivery,
                reply,
                trace,
            });
            if let Some(promise) = run.deliver(delivery, call)? {
                run.apply(RecordedStep::Plain(Action::Deliver(promise)))?;
            }
        }
        Ok(())
    }

    fn make_next_choose_calls(&mut self, runs: &mut [Run<'_>]) -> Result<(), ProgramError> {
        let mut paused = Vec::new();
        let mut calls = Vec::new();
        for run in runs {
            if let Some(adoption) = run.advance_to_adoption()? {
                calls.extend_from_slice(&adoption.calls);
                paused.push((run, adoption));
            }
        }
        let mut commands = self.program.call_choose(&calls)?.into_iter();
        for (run, adoption) in paused {
            let answered = adoption.calls.into_iter().zip(&mut commands);
            let results = answered.map(|(call, (command, trace))| ChooseCallRecord {
                call,
                command,
                trace,
            });
            run.apply(RecordedStep::ChooseCalls {
                leader: adoption.leader,
                promise: adoption.promise,
                results: results.collect(),
            })?;
        }
        Ok(())
    }
}

/// A promise that will complete a majority, and the calls of `choose` that its leader then makes.
struct PendingAdoption {
    leader: LeaderId,
    promise: Envelope,
    calls: Vec<ChooseCall>,
}

/// A schedule that is being executed. For speed, it has a history but no monitor.
struct Run<'a> {
    schedule: &'a Schedule,
    remaining: &'a [Event],
    world: World,
    history: History,
    executed: Vec<Event>,
    steps: Vec<RecordedStep>,
    disagreement: Option<TestFailure>,
}

impl<'a> Run<'a> {
    fn new(schedule: &'a Schedule) -> Self {
        let world = World::new(&schedule.setup()).expect("a schedule's cluster is valid");
        Self {
            schedule,
            remaining: &schedule.events,
            history: History::new(world.context()),
            world,
            executed: Vec::new(),
            steps: Vec::new(),
            disagreement: None,
        }
    }

    fn is_finished(&self) -> bool {
        self.remaining.is_empty()
    }

    /// Executes events until a p1a or p2a is about to arrive, or the run ends.
    fn advance_to_next_delivery(&mut self) -> Result<Option<AcceptorRequestDelivery>, NotEnabled> {
        while let Some(event) = self.remaining.split_off_first() {
            if let EventKind::Elect {
                restart, proposals, ..
            } = &event.kind
            {
                self.executed.push(event.clone());
                self.start_election(event.ballot, *restart, proposals)?;
            } else if let Some(delivery) = self.delivery_for(event) {
                self.executed.push(event.clone());
                if (self.remaining.iter()).any(|later| later.delivers_same_message(event)) {
                    self.apply(RecordedStep::Plain(Action::Duplicate(delivery.envelope())))?;
                }
                return Ok(Some(delivery));
            }
        }
        Ok(None)
    }

    /// Executes events with the paper's acceptors until a leader needs `choose`, or the run ends.
    fn advance_to_adoption(&mut self) -> Result<Option<PendingAdoption>, NotEnabled> {
        while let Some(delivery) = self.advance_to_next_delivery()? {
            let step = RecordedStep::Plain(Action::Deliver(delivery.envelope()));
            let Some(promise) = self.deliver(delivery, step)? else {
                continue;
            };
            let leader = delivery.request.ballot().leader;
            let calls = self.choose_calls_for_promise(leader, &promise);
            if !calls.is_empty() {
                return Ok(Some(PendingAdoption {
                    leader,
                    promise,
                    calls,
                }));
            }
            self.apply(RecordedStep::Plain(Action::Deliver(promise)))?;
        }
        Ok(None)
    }

    fn start_election(
        &mut self,
        ballot: Ballot,
        restart: bool,
        proposals: &BTreeMap<Slot, CommandId>,
    ) -> Result<(), NotEnabled> {
        if restart && !self.leader_state(ballot.leader).proposals.is_empty() {
            self.apply(RecordedStep::Plain(Action::Restart(ballot.leader.into())))?;
        }
        let proposals = proposals.clone();
        self.apply(RecordedStep::Election { ballot, proposals })?;
        Ok(())
    }

    /// Returns the delivery that `event` asks for, or `None` if no such message has been sent.
    fn delivery_for(&self, event: &Event) -> Option<AcceptorRequestDelivery> {
        let ballot = event.ballot;
        match event.kind {
            EventKind::Elect { .. } => None,
            EventKind::P1a {
                acceptor,
                reply_lost,
            } => {
                let leader = self.leader_state(ballot.leader);
                Some(AcceptorRequestDelivery {
                    acceptor,
                    request: AcceptorRequest::P1a(ballot),
                    promise_reaches_scout: !reply_lost
                        && leader.ballot_num == ballot
                        && leader.is_scouting(),
                })
            }
            EventKind::P2a { acceptor, slot } => {
                let mut sent = self.history.commander_counts_in_slot(slot);
                let (&pvalue, _) = sent.find(|(pvalue, _)| pvalue.ballot == ballot)?;
                Some(AcceptorRequestDelivery {
                    acceptor,
                    request: AcceptorRequest::P2a(pvalue),
                    promise_reaches_scout: false,
                })
            }
        }
    }

    /// Applies `step`, which carries out `delivery`. Returns the promise that is to be delivered
    /// next, if any. All other replies are lost.
    fn deliver(
        &mut self,
        delivery: AcceptorRequestDelivery,
        step: RecordedStep,
    ) -> Result<Option<Envelope>, NotEnabled> {
        let events = self.apply(step)?;
        if let AcceptorRequest::P2a(vote) = delivery.request {
            self.stop_if_agreement_is_violated(vote);
        }
        let ballot = Some(delivery.request.ballot());
        let mut replies = events.iter().filter_map(sim::Event::sent_message);
        let promise = replies.find(|reply| reply.message.ballot() == ballot);
        Ok(promise.filter(|_| delivery.promise_reaches_scout).cloned())
    }

    /// Returns a call for each slot that the scout reports on receiving `promise`.
    fn choose_calls_for_promise(&self, leader: LeaderId, promise: &Envelope) -> Vec<ChooseCall> {
        let mut leader = self.leader_state(leader).clone();
        let mut effects = Effects::default();
        let ctx = self.world.context();
        leader.handle(ctx, promise.from, &promise.message, &mut effects);
        let Some((_, Message::Adopted { pvalues, .. })) = effects.sent.last() else {
            return Vec::new();
        };
        let pvalues: Vec<_> = pvalues.iter().copied().collect();
        let calls = pvalues.chunk_by(|a, b| a.slot == b.slot).map(|reported| {
            let mut accepted = reported.to_vec();
            accepted.sort_by_key(|pvalue| self.schedule.pvalue_sort_key(pvalue.ballot));
            let wanted = leader.proposals.get(&reported[0].slot).copied();
            ChooseCall { wanted, accepted }
        });
        calls.collect()
    }

    fn apply(&mut self, step: RecordedStep) -> Result<Vec<sim::Event>, NotEnabled> {
        let events = step.apply_to(&mut self.world)?;
        self.history.record_events(&events);
        self.steps.push(step);
        Ok(events)
    }

    fn leader_state(&self, id: LeaderId) -> &Leader {
        &self.world.leaders()[usize::from(id)].state
    }

    fn stop_if_agreement_is_violated(&mut self, vote: PValue) {
        if !self.history.is_pvalue_chosen(&vote) {
            return;
        }
        let mut chosen = self.history.chosen_commands_in_slot(vote.slot);
        if let Some((command, ballot)) = chosen.find(|(command, _)| *command != vote.command) {
            let first = PValue {
                ballot,
                command,
                ..vote
            };
            self.disagreement = Some(TestFailure::Disagreement(first, vote));
            self.remaining = &[];
        }
    }

    fn find_progress_failure(&self) -> Option<TestFailure> {
        let (ballot, slots) = self.schedule.guaranteed_ballot_and_slots()?;
        let leader = self.leader_state(ballot.leader);
        if !leader.active {
            return Some(TestFailure::NotAdopted(ballot));
        }
        let mut proposed = leader.commanders.keys().copied();
        let stuck = proposed.find(|pvalue| {
            pvalue.ballot == ballot
                && slots.contains(&pvalue.slot)
                && !self.history.is_pvalue_chosen(pvalue)
        });
        stuck.map(TestFailure::NotChosen)
    }

    fn into_executed_schedule(self) -> ExecutedSchedule {
        ExecutedSchedule {
            failure: self.disagreement.or_else(|| self.find_progress_failure()),
            schedule: Schedule {
                events: self.executed,
                ..*self.schedule
            },
            steps: self.steps,
        }
    }
}
