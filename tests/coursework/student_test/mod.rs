//! The tester, its counterexamples and its screen, with student programs written in Rust. The
//! tests that need Python are in `python.rs`.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::mpsc::channel;

use paxoscope::app::StudentTestScreen;
use paxoscope::coursework::student_test::{
    AcceptorCall, AcceptorReply, AcceptorRequest, CallTrace, ChooseCall, ProgramError,
    ReportLineKind, StudentCounterexample, StudentProgram, StudentRole, TestFailure, TestPlan,
    TestStatus, TestVerdict, TraceMode, Traced, test_program,
};
use paxoscope::protocol::{
    AcceptorId, Ballot, CommandId, HandlerBranch, LeaderBranch, LeaderId, PValue,
};

use crate::common::screen::Session;

/// The state of an acceptor happens to have the same two fields as its reply.
type Acceptor = AcceptorReply;

/// A program whose handlers return the ballot of the reply.
#[derive(Clone)]
struct Program {
    p1a: fn(&mut Acceptor, Ballot) -> Option<Ballot>,
    p2a: fn(&mut Acceptor, PValue) -> Option<Ballot>,
    choose: fn(&ChooseCall) -> CommandId,
    objects: BTreeMap<usize, Acceptor>,
}

const CORRECT: Program = Program {
    p1a: |acceptor, ballot| {
        acceptor.ballot_num = acceptor.ballot_num.max(Some(ballot));
        acceptor.ballot_num
    },
    p2a: |acceptor, pvalue| {
        if acceptor.ballot_num == Some(pvalue.ballot) {
            acceptor.accepted.push(pvalue);
        }
        acceptor.ballot_num
    },
    choose: |call| call.accepted.iter().max().unwrap().command,
    objects: BTreeMap::new(),
};

fn accepts_everything() -> Program {
    let p2a = |acceptor: &mut Acceptor, pvalue: PValue| {
        acceptor.accepted.push(pvalue);
        Some(pvalue.ballot)
    };
    Program { p2a, ..CORRECT }
}

impl StudentProgram for Program {
    fn reset(&mut self, _tracing: TraceMode) {
        self.objects.clear();
    }

    fn call_acceptors(
        &mut self,
        calls: &[AcceptorCall],
    ) -> Result<Vec<Traced<Option<AcceptorReply>>>, ProgramError> {
        let reply = |call: &AcceptorCall| {
            let acceptor = self.objects.entry(call.object).or_default();
            let (ballot_num, accepted) = match call.request {
                AcceptorRequest::P1a(ballot) => {
                    ((self.p1a)(acceptor, ballot), acceptor.accepted.clone())
                }
                AcceptorRequest::P2a(pvalue) => ((self.p2a)(acceptor, pvalue), Vec::new()),
            };
            (
                Some(AcceptorReply {
                    ballot_num,
                    accepted,
                }),
                CallTrace::default(),
            )
        };
        Ok(calls.iter().map(reply).collect())
    }

    fn call_choose(
        &mut self,
        calls: &[ChooseCall],
    ) -> Result<Vec<Traced<CommandId>>, ProgramError> {
        let choose = |call| ((self.choose)(call), CallTrace::default());
        Ok(calls.iter().map(choose).collect())
    }
}

/// Tests both roles of `program`.
fn test(mut program: Program, seed: u64, runs: usize) -> TestStatus {
    let roles = BTreeSet::from([StudentRole::Acceptor, StudentRole::Leader]);
    test_program(&mut program, &TestPlan { roles, seed, runs }, &mut |_| ()).into()
}

/// Returns the counterexample, after checking that the simulator agrees with it.
fn counterexample(program: Program, seed: u64) -> StudentCounterexample {
    let status = test(program, seed, 500);
    let TestStatus::Finished(TestVerdict::Failed(found)) = status else {
        panic!("expected a failure: {}", status.headline());
    };
    let last = found.run_tree().last_step().unwrap();
    assert!(!last.before.violates_agreement(), "{found}");
    assert_eq!(
        last.after.violates_agreement(),
        found.failure().violates_agreement(),
        "{found}"
    );
    assert_eq!(found.run_tree().step_number(), found.step_count());
    assert!(found.step_count() <= 30, "{found}");
    *found
}

fn first_mistake(found: &StudentCounterexample) -> String {
    let lines = found.report_lines_for_step(found.mistake_steps().next().unwrap());
    let kinds: Vec<_> = lines.iter().map(|line| line.kind).collect();
    assert_eq!(
        kinds[1..],
        [
            ReportLineKind::Student,
            ReportLineKind::Paper,
            ReportLineKind::Mistake
        ]
    );
    lines[3].text.clone()
}

#[test]
fn passing_verdict_reports_the_run_count_and_does_not_claim_a_proof() {
    let status = test(CORRECT, 1, 300);
    assert_eq!(
        status.headline(),
        "Your acceptor and your leader each passed 300 random runs."
    );
    assert!(status.details()[0].contains("Testing is not a proof"));
}

#[test]
fn seed_determines_the_counterexample() {
    let [first, again] = [7, 7].map(|seed| counterexample(accepts_everything(), seed).to_string());
    assert_eq!(first, again);
}

#[test]
fn broken_promise_is_reported_as_the_mistake() {
    let found = counterexample(accepts_everything(), 1);
    assert_eq!(found.role(), StudentRole::Acceptor);
    assert!(
        first_mistake(&found).contains("but it promised the higher ballot"),
        "{found}"
    );
    assert!(found.is_student_acceptor(AcceptorId(0).into()));
    assert!(!found.is_student_acceptor(LeaderId(0).into()));
}

#[test]
fn vote_that_does_not_raise_the_promise_is_reported_as_the_mistake() {
    let p2a = |acceptor: &mut Acceptor, pvalue: PValue| {
        if acceptor.ballot_num > Some(pvalue.ballot) {
            return acceptor.ballot_num;
        }
        acceptor.accepted.retain(|old| old.slot != pvalue.slot);
        acceptor.accepted.push(pvalue);
        Some(pvalue.ballot)
    };
    let found = counterexample(Program { p2a, ..CORRECT }, 1);
    assert!(
        first_mistake(&found).contains("or raised its promise"),
        "{found}"
    );
}

#[test]
fn vote_lost_to_a_duplicate_p2a_is_reported_as_the_mistake() {
    let p2a = |acceptor: &mut Acceptor, pvalue: PValue| {
        if acceptor.accepted.contains(&pvalue) {
            acceptor.accepted.clear();
            return acceptor.ballot_num;
        }
        (CORRECT.p2a)(acceptor, pvalue)
    };
    let found = counterexample(Program { p2a, ..CORRECT }, 1);
    assert!(
        found.to_string().contains("The network duplicates"),
        "{found}"
    );
    assert!(
        first_mistake(&found).contains("but doesn't report it"),
        "{found}"
    );
}

#[test]
fn leader_that_relies_on_the_order_of_reports_fails() {
    let first: fn(&ChooseCall) -> CommandId = |call| call.accepted[0].command;
    let last: fn(&ChooseCall) -> CommandId = |call| call.accepted.last().unwrap().command;
    for choose in [first, last] {
        let found = counterexample(Program { choose, ..CORRECT }, 1);
        assert_eq!(found.role(), StudentRole::Leader);
        assert!(
            first_mistake(&found).contains("is the highest ballot reported"),
            "{found}"
        );
    }
}

#[test]
fn leader_proposes_what_choose_returns_without_running_pmax() {
    let choose = |call: &ChooseCall| call.wanted.unwrap_or(call.accepted[0].command);
    let found = counterexample(Program { choose, ..CORRECT }, 1);
    let mut run = found.run_tree().clone();
    let mistake = found.mistake_steps().next().unwrap();
    while run.step_number() > mistake && run.back() {}

    let step = run.last_step().unwrap();
    let [before, after] = step.receiving_leader_before_and_after().unwrap();
    assert!(after.active, "{found}");
    assert_eq!(after.proposals, before.proposals, "{found}");
    let is_pmax = |branch: &_| matches!(branch, &HandlerBranch::Leader(LeaderBranch::Pmax { .. }));
    assert!(!step.handler_branches().any(is_pmax), "{found}");
}

#[test]
fn acceptor_that_never_promises_makes_no_progress() {
    let p1a = |_: &mut Acceptor, _| None;
    let found = counterexample(Program { p1a, ..CORRECT }, 1);
    assert!(matches!(found.failure(), TestFailure::NotAdopted(_)));
    assert_eq!(found.step_count(), 3, "{found}");
}

#[test]
fn acceptor_that_ignores_slot_2_makes_no_progress() {
    let p2a = |acceptor: &mut Acceptor, pvalue: PValue| {
        (CORRECT.p2a)(acceptor, pvalue).filter(|_| pvalue.slot.0 != 2)
    };
    let found = counterexample(Program { p2a, ..CORRECT }, 1);
    assert!(matches!(found.failure(), TestFailure::NotChosen(pvalue) if pvalue.slot.0 == 2));
    assert!(first_mistake(&found).contains("for slot 2"), "{found}");
}

#[test]
fn screen_opens_at_the_mistake_and_steps_to_the_violation() {
    let (sender, updates) = channel();
    sender.send(test(accepts_everything(), 1, 500)).unwrap();
    let test_screen = StudentTestScreen::new("acceptor.py".to_owned(), false, updates);
    let mut screen = Session::of(test_screen);
    screen.shows("Mistake:").shows("last returned");
    for _ in 0..30 {
        screen.press("right");
    }
    screen.shows("Agreement is violated");

    sender.send(TestStatus::Running(None)).unwrap();
    sender.send(test(CORRECT, 1, 10)).unwrap();
    screen.wait(500);
    screen.shows("passed 10 random runs");
}

#[test]
fn help_describes_the_test_screen() {
    let (_sender, updates) = channel();
    let test_screen = StudentTestScreen::new("acceptor.py".to_owned(), false, updates);
    Session::of(test_screen)
        .press("?")
        .shows("Edit your file in another window")
        .shows("j: next mistake");
}
