//! Replays a failing run in the simulator, with the student's recorded return values.

use std::collections::BTreeMap;

use crate::protocol::{
    Acceptor, AcceptorId, Ballot, Cluster, Command, CommandId, Leader, LeaderId, Message, Op,
    PValue, Slot,
};
use crate::sim::{Action, Envelope, ProcessOverride, Setup, State, Step};
use crate::timeline::RunTree;

use super::compare::{AcceptorHistory, CallComparison, compare_choose_with_pmax, describe_vote};
use super::execute::{AcceptorCallRecord, ExecutedSchedule, Outcome, TestFailure};
use super::program::{AcceptorRequest, StudentRole};

/// The description of one step of the simulator.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct StepNote {
    pub(super) event: String,
    /// The calls of the student's code during the step.
    pub(super) calls: Vec<CallComparison>,
}

/// Returns `execution` as a run of the simulator, and a note for each of its steps.
pub(super) fn replay_in_simulator(
    role: StudentRole,
    execution: &ExecutedSchedule,
    failure: TestFailure,
) -> (RunTree, Vec<StepNote>) {
    let setup = simulator_setup(execution);
    let mut replay = CounterexampleReplay {
        role,
        failure,
        state: start_state(&setup, execution),
        acceptor_histories: BTreeMap::new(),
        steps: Vec::new(),
        notes: Vec::new(),
    };
    let events = execution.schedule.events.iter().zip(&execution.outcomes);
    for (index, (event, outcome)) in events.enumerate() {
        match outcome {
            Outcome::Election {
                restarted,
                proposals,
            } => replay.elect(event.ballot, *restarted, proposals),
            Outcome::Delivery(delivery) => {
                replay.deliver(delivery, &execution.outcomes[index + 1..]);
            }
        }
    }
    let run = RunTree::from_steps(setup, replay.steps).expect("the cluster size is valid");
    (run, replay.notes)
}

fn simulator_setup(execution: &ExecutedSchedule) -> Setup {
    let leaders = execution
        .schedule
        .ballots()
        .map(|ballot| ballot.leader.0 + 1);
    Setup {
        cluster: Cluster {
            acceptors: execution.schedule.acceptors,
            leaders: leaders.max().unwrap_or(1),
            replicas: 1,
            clients: 0,
            ..Cluster::default()
        },
        ..Setup::default()
    }
}

/// Returns the state before step 1, with every proposed command in the command table.
fn start_state(setup: &Setup, execution: &ExecutedSchedule) -> State {
    let proposed = execution
        .outcomes
        .iter()
        .filter_map(|outcome| match outcome {
            Outcome::Election { proposals, .. } => proposals.values().max(),
            Outcome::Delivery(_) => None,
        });
    let mut state = State::new(setup).expect("the cluster size is valid");
    for number in 1..=proposed.max().map_or(0, |last| last.0 + 1) {
        let op = Op::Put {
            key: "k1".to_owned(),
            value: format!("v{number}"),
        };
        state.world.add_command(Command { client: None, op });
    }
    state
}

struct CounterexampleReplay {
    role: StudentRole,
    failure: TestFailure,
    state: State,
    acceptor_histories: BTreeMap<AcceptorId, AcceptorHistory>,
    steps: Vec<Step>,
    notes: Vec<StepNote>,
}

impl CounterexampleReplay {
    fn elect(&mut self, ballot: Ballot, restarted: bool, proposals: &BTreeMap<Slot, CommandId>) {
        let id = ballot.leader;
        if restarted {
            self.apply_action(Action::Restart(id.into()), None);
            self.add_step_note(
                format!("{id} restarts and forgets its proposals."),
                Vec::new(),
            );
        }
        let mut leader = self.cloned_leader(id);
        leader.proposals = proposals
            .iter()
            .map(|(slot, command)| (*slot, *command))
            .collect();
        self.apply_action(
            Action::StartElectionWith(ballot),
            Some(ProcessOverride::Leader(leader)),
        );
        let intention = if proposals.is_empty() {
            "It has nothing to propose.".to_owned()
        } else {
            format!(
                "It wants to propose {}.",
                describe_proposals(proposals.iter())
            )
        };
        self.add_step_note(
            format!("{id} starts ballot {ballot}. {intention}"),
            Vec::new(),
        );
    }

    /// Delivers a p1a or p2a, and the promise if it reaches its scout. `later` is the rest of the
    /// run.
    fn deliver(&mut self, delivery: &AcceptorCallRecord, later: &[Outcome]) {
        let (id, request) = (delivery.acceptor, delivery.request);
        let leader = request.ballot().leader;
        let message = match request {
            AcceptorRequest::P1a(ballot) => Message::P1a { ballot },
            AcceptorRequest::P2a(pvalue) => Message::P2a { pvalue },
        };
        let kind = message.kind();
        let envelope = Envelope {
            from: leader.into(),
            to: id.into(),
            message,
        };
        let is_repeat = |outcome: &Outcome| match outcome {
            Outcome::Delivery(other) => other.acceptor == id && other.request == request,
            Outcome::Election { .. } => false,
        };
        if later.iter().any(is_repeat) {
            self.apply_action(Action::Duplicate(envelope.clone()), None);
            self.add_step_note(
                format!("The network duplicates {leader}'s {kind} to {id}."),
                Vec::new(),
            );
        }

        let is_student = self.role == StudentRole::Acceptor;
        let substitution = is_student.then(|| self.acceptor_substitution(delivery));
        let was_chosen = self.is_chosen(request);
        self.apply_action(Action::Deliver(envelope), substitution);
        let mut calls = Vec::new();
        if is_student {
            let commitments = self.acceptor_histories.entry(id).or_default();
            calls.push(commitments.compare_and_record(
                delivery,
                self.steps.len() as u32,
                self.failure,
            ));
        }
        let becomes_chosen = !was_chosen && self.is_chosen(request);
        self.add_step_note(describe_delivery(delivery, becomes_chosen), calls);

        if delivery.reaches_scout {
            self.deliver_promise(delivery);
        }
    }

    /// Returns the acceptor's recorded reply, and a state that shows what it last returned.
    fn acceptor_substitution(&self, delivery: &AcceptorCallRecord) -> ProcessOverride {
        let process = self.state.world.acceptor(delivery.acceptor);
        let mut state = Acceptor::clone(&process.expect("the cluster has this acceptor").state);
        let Some(reply) = &delivery.reply else {
            return ProcessOverride::Acceptor { state, reply: None };
        };
        let ballot_num = reply.ballot_num;
        state.ballot_num = ballot_num;
        let reply = Some(match delivery.request {
            AcceptorRequest::P1a(to) => {
                state.accepted = reply.accepted.iter().copied().collect();
                let accepted = state.accepted.clone();
                Message::P1b {
                    ballot_num,
                    accepted,
                    to,
                }
            }
            AcceptorRequest::P2a(to) => Message::P2b { ballot_num, to },
        });
        ProcessOverride::Acceptor { state, reply }
    }

    /// Delivers the p1b that the previous step sent.
    fn deliver_promise(&mut self, delivery: &AcceptorCallRecord) {
        let promise = self
            .steps
            .last()
            .and_then(|step| step.sent_messages().next());
        let promise = promise.expect("the acceptor has just replied").clone();
        let ballot = delivery.request.ballot();
        let is_student = self.role == StudentRole::Leader;
        let picks = if is_student {
            &delivery.choose_results[..]
        } else {
            &[]
        };

        // `pmax` takes the pvalue with the highest ballot, so a pick in the scout's own ballot wins.
        let mut leader = self.cloned_leader(ballot.leader);
        let scout = leader
            .scouts
            .get_mut(&ballot)
            .expect("the scout is running");
        scout.pvalues.extend(picks.iter().map(|pick| PValue {
            slot: pick.call.highest_pvalue().slot,
            ballot,
            command: pick.command,
        }));
        self.apply_action(
            Action::Deliver(promise),
            Some(ProcessOverride::Leader(leader)),
        );

        let leader = self.cloned_leader(ballot.leader);
        let received = format!("{} receives {}'s promise", leader.id, delivery.acceptor);
        let event = if leader.active {
            let proposals = describe_proposals(leader.proposals.iter());
            format!("{received} and has a majority. It proposes {proposals}.")
        } else {
            format!("{received}.")
        };
        self.add_step_note(event, picks.iter().map(compare_choose_with_pmax).collect());
    }

    fn cloned_leader(&self, id: LeaderId) -> Leader {
        let process = self.state.world.leader(id);
        Leader::clone(&process.expect("the cluster has this leader").state)
    }

    fn is_chosen(&self, request: AcceptorRequest) -> bool {
        matches!(request, AcceptorRequest::P2a(pvalue) if self.state.history().is_chosen(&pvalue))
    }

    fn apply_action(&mut self, action: Action, substitution: Option<ProcessOverride>) {
        let step = match substitution {
            Some(substitution) => self.state.step_with_override(action, substitution),
            None => self.state.step(action),
        };
        let step = step.expect("the simulator allows whatever the tester's model does");
        self.state = step.after.clone();
        self.steps.push(step);
    }

    fn add_step_note(&mut self, event: String, calls: Vec<CallComparison>) {
        self.notes.push(StepNote { event, calls });
    }
}

fn describe_delivery(delivery: &AcceptorCallRecord, becomes_chosen: bool) -> String {
    let id = delivery.acceptor;
    match (delivery.request, delivery.is_granted()) {
        (AcceptorRequest::P1a(ballot), true) => format!("{id} promises ballot {ballot}."),
        (AcceptorRequest::P1a(ballot), false) => format!("{id} doesn't promise ballot {ballot}."),
        (AcceptorRequest::P2a(pvalue), true) if becomes_chosen => {
            let vote = describe_vote(pvalue);
            format!(
                "{id} accepts {vote}. That is a majority, so {} is chosen.",
                pvalue.command
            )
        }
        (AcceptorRequest::P2a(pvalue), true) => format!("{id} accepts {}.", describe_vote(pvalue)),
        (AcceptorRequest::P2a(pvalue), false) => {
            format!("{id} doesn't accept {}.", describe_vote(pvalue))
        }
    }
}

fn describe_proposals<'a>(proposals: impl Iterator<Item = (&'a Slot, &'a CommandId)>) -> String {
    let describe = |(slot, command)| format!("{command} for slot {slot}");
    let proposals: Vec<_> = proposals.map(describe).collect();
    if proposals.is_empty() {
        return "nothing".to_owned();
    }
    proposals.join(", ")
}
