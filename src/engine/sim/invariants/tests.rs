//! Tests that the monitor reports every invariant in the step that breaks it. Some invariants can't
//! be broken by any injectable bug, so the incorrect steps here are made by hand.

use super::{Monitor, Violation};
use crate::engine::protocol::{
    AcceptorBranch, AcceptorId, Ballot, ClientBranch, ClientId, CommandId, CommanderBranch,
    Configuration, HandlerBranch, HandlerOutput, Invariant, LeaderId, Message, Op, OpResult,
    PValue, ProcessId, ReplicaId, SharedSet, Slot,
};
use crate::engine::sim::{Action, Envelope, Event, Setup, State, World};

const A0: ProcessId = ProcessId::Acceptor(AcceptorId(0));
const A1: ProcessId = ProcessId::Acceptor(AcceptorId(1));
const L0: ProcessId = ProcessId::Leader(LeaderId(0));
const R0: ProcessId = ProcessId::Replica(ReplicaId(0));
const SLOT: Slot = Slot(1);
const B: CommandId = CommandId::with_default_name(1);

/// Returns a state in which command A is decided for slot 1 in ballot 0.0, and command B has been
/// requested. A writes a key, and B reads it.
fn correct_state() -> State {
    let mut state = State::new(&Setup::default()).unwrap();
    let (key, value) = ("k".to_owned(), "v".to_owned());
    let get = Action::Submit(ClientId(0), Op::Get { key: key.clone() });
    let put = Action::Submit(ClientId(0), Op::Put { key, value });
    state.apply(&put).unwrap();
    state.apply(&Action::StartElection(LeaderId(0))).unwrap();
    while let Some(envelope) = { state.world.deliverable_messages().next().cloned() } {
        state.apply(&Action::Deliver(envelope)).unwrap();
    }
    state.apply(&get).unwrap();
    state
}

/// A step that no handler would take.
struct IncorrectStep {
    after: World,
    events: Vec<Event>,
}

impl IncorrectStep {
    /// Breaks `invariant`, starting from [`correct_state`]. It may break others too.
    fn violate(&mut self, invariant: Invariant) {
        let replica = self.after.replicas[0].state_mut();
        let leader = self.after.leaders[0].state_mut();
        let acceptor = self.after.acceptors[0].state_mut();
        let ballot = leader.ballot_num;
        let higher = Ballot { seqnum: 1, ..ballot };
        let [b_in_same_ballot, b_in_higher_ballot] =
            [ballot, higher].map(|ballot| PValue { ballot, slot: SLOT, command: B });
        match invariant {
            Invariant::SameDecisions => replica.decisions.insert(SLOT, B),
            Invariant::NoGaps => replica.slot_out = replica.slot_out.next(),
            Invariant::PerformedInOrder => replica.log.push(B),
            Invariant::SlotOutGrows => replica.slot_out = SLOT,
            // The default window of 5 allows slots 2 to 6. A `slot_in` of 8 means that slot 7 has
            // been used.
            Invariant::WithinWindow => replica.slot_in = Slot(8),
            Invariant::BallotNeverDecreases => acceptor.ballot_num = None,
            Invariant::AcceptedIsKept => acceptor.accepted = SharedSet::new(),
            Invariant::AcceptsOnlyPromised | Invariant::ChosenStaysChosen => {
                self.vote(A0, b_in_higher_ballot);
            }
            Invariant::OneCommandPerBallot => self.vote(A0, b_in_same_ballot),
            Invariant::OneCommandChosen => {
                self.vote(A0, b_in_higher_ballot);
                self.vote(A1, b_in_higher_ballot);
            }
            Invariant::OneCommander => self.spawn_commander(b_in_same_ballot),
            Invariant::LeadersKeepChosen | Invariant::ProposalsAreSafe => {
                self.spawn_commander(b_in_higher_ballot);
            }
            Invariant::DecidedIsChosen => self.decide(B),
            Invariant::DecidedWasRequested => self.decide(CommandId::with_default_name(2)),
            Invariant::PromiseReportsVotes => {
                acceptor.ballot_num = Some(higher);
                let promise = Message::P1b {
                    ballot_num: Some(higher),
                    accepted: SharedSet::new(),
                    gc_slot: Slot(0),
                    request: higher,
                };
                self.send(A0, L0, promise);
            }
            Invariant::ReportedVotesAreReal => {
                let vote = Message::P2b { ballot_num: Some(ballot), request: b_in_same_ballot };
                self.send(A0, L0, vote);
            }
            Invariant::LeaderHasMajority => leader.ballot_num = higher,
            Invariant::BallotsUsedOnce => leader.ballot_num.leader = LeaderId(1),
            Invariant::NoBallotAhead => {
                let mut future_leader = leader.clone();
                future_leader.start_phase1(
                    &self.after.context,
                    higher,
                    &mut HandlerOutput::default(),
                );
                leader.scouts = future_leader.scouts;
            }
            Invariant::CollectedIsPerformed => acceptor.gc_slot = Slot(3),
            Invariant::ReadsAreFresh => self.receive_response(OpResult::Absent),
            Invariant::OneConfiguration => {
                let configuration = Configuration::Installed { first_slot: SLOT, command: B };
                let proposal = Message::Propose { slot: SLOT, command: B, configuration };
                self.send(R0, L0, proposal);
            }
        }
    }

    fn receive_response(&mut self, result: OpResult) {
        let client = self.after.clients[0].state_mut();
        client.responses.insert(B, result);
        let branch = ClientBranch::Response { command: B, first: true };
        self.events.push(Event::Executed { process: ClientId(0).into(), branch: branch.into() });
    }

    fn vote(&mut self, process: ProcessId, pvalue: PValue) {
        let branch = HandlerBranch::Acceptor(AcceptorBranch::P2aAccept { pvalue });
        self.events.push(Event::Executed { process, branch });
    }

    fn spawn_commander(&mut self, pvalue: PValue) {
        let branch = HandlerBranch::Commander(CommanderBranch::Spawn { pvalue });
        self.events.push(Event::Executed { process: L0, branch });
    }

    fn decide(&mut self, command: CommandId) {
        self.send(L0, R0, Message::Decision { slot: SLOT, command });
    }

    fn send(&mut self, from: ProcessId, to: ProcessId, message: Message) {
        let envelope = Envelope { from, to, message };
        self.after.network.add(envelope.clone());
        self.events.push(Event::Sent(envelope));
    }
}

/// Lets `tamper` make an incorrect step from `state`, and returns the violations that are new in
/// that step.
fn violations_after(state: &State, tamper: impl FnOnce(&mut IncorrectStep)) -> Vec<Violation> {
    let mut step = IncorrectStep { after: state.world.clone(), events: Vec::new() };
    tamper(&mut step);
    let mut monitor = Monitor::clone(&state.monitor);
    monitor.record_and_check_step(&state.world, &Action::Wait, &step.events, &step.after);
    monitor.new_violations()
}

#[test]
fn every_invariant_fires_in_the_step_that_breaks_it() {
    let state = correct_state();
    assert!(state.monitor.ever_violated_invariants().is_empty());
    for invariant in Invariant::ALL {
        let violations = violations_after(&state, |step| step.violate(invariant));
        assert!(
            violations.iter().map(Violation::invariant).any(|found| found == invariant),
            "{invariant} is not among {violations:?}"
        );
    }
}

#[test]
fn wrong_application_state_breaks_r3_even_if_the_log_is_right() {
    let violations = violations_after(&correct_state(), |step| {
        step.after.replicas[0].state_mut().app.clear();
    });
    assert!(matches!(violations[..], [Violation::WrongLog { .. }]), "{violations:?}");
}

#[test]
fn violation_of_the_window_names_the_slot_that_was_used() {
    let violations =
        violations_after(&correct_state(), |step| step.violate(Invariant::WithinWindow));
    let (replica, slot, slot_out) = (ReplicaId(0), Slot(7), Slot(2));
    assert_eq!(violations, [Violation::OutsideWindow { replica, slot, slot_out }]);
}

#[test]
fn unsafe_proposal_names_both_ballots() {
    let violations =
        violations_after(&correct_state(), |step| step.violate(Invariant::ProposalsAreSafe));
    let seqnums = violations.iter().find_map(|violation| match violation {
        Violation::UnsafeProposal { lower, higher } => {
            Some([lower, higher].map(|pvalue| pvalue.ballot.seqnum))
        }
        _ => None,
    });
    assert_eq!(seqnums, Some([0, 1]));
}
