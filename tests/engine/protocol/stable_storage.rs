//! The consequences of losing each of a replica's or leader's stable fields in a crash.
//!
//! An acceptor's fields are covered by `amnesia`, `forget_accepted` and `forget_ballot` in
//! `bugs.rs`.

use paxoscope::engine::protocol::{Acceptor, MessageKind, ServerId, StableField};
use paxoscope::engine::sim::{Action, Invariant, Machine};

use super::run::Run;

/// Starts a run in which the `volatile` fields do not survive a crash, and performs command A,
/// which appends `A` to the key `k`.
fn after_first_command(volatile: &[StableField], replicas: u8) -> Run {
    let mut run = Run::new(&format!(
        "cluster: (acceptors: 1, leaders: 1, replicas: {replicas}),
         options: (duplicate_request: answer)"
    ));
    for field in volatile {
        run.apply(&format!("option stable -{field}"));
    }
    run.apply("elect L0");
    request(&mut run, "append k A");
    assert_eq!(run.value_at(0), Some("A"));
    assert_eq!(run.violated(), []);
    run
}

fn request(run: &mut Run, command: &str) {
    run.apply(&format!("submit C0 {command}"));
    run.deliver_all();
}

fn responses_sent(run: &Run) -> u64 {
    run.state.history().sent_count(MessageKind::Response)
}

#[test]
fn restarts_are_harmless_when_all_fields_are_stable() {
    let mut run = after_first_command(&[], 1);
    run.apply("restart R0");
    request(&mut run, "A");
    assert_eq!((run.value_at(0), responses_sent(&run)), (Some("A"), 2));

    request(&mut run, "append k B");
    run.apply("restart L0");
    assert!(!run.state.world.leaders()[0].state.active);
    run.apply("elect L0");
    let ballot = run.state.world.leaders()[0].state.ballot_num;
    assert_eq!(ballot.to_string(), "1.0");
    run.deliver_all();
    request(&mut run, "append k C");
    assert_eq!(run.value_at(0), Some("ABC"));
    assert_eq!(run.violated(), []);
}

#[test]
fn replica_that_loses_everything_catches_up_safely() {
    let volatile = [
        StableField::ReplicaDecisions,
        StableField::ReplicaApp,
        StableField::ReplicaSlotOut,
        StableField::ReplicaResults,
    ];
    let mut run = after_first_command(&volatile, 2);
    run.apply("restart R0");
    assert_eq!((run.value_at(0), responses_sent(&run)), (None, 2));

    // The next decision reveals the gap, and R1 still has the missing decision.
    request(&mut run, "append k B");
    run.apply("resend R0");
    run.deliver_all();
    assert_eq!(run.value_at(0), Some("AB"));
    assert_eq!(responses_sent(&run), 5, "R0 responds to A a second time");
    assert_eq!(run.violated(), []);
}

#[test]
fn losing_decisions_but_not_state_performs_a_command_twice() {
    let volatile = [StableField::ReplicaDecisions, StableField::ReplicaResults];
    let mut run = after_first_command(&volatile, 1);
    run.apply("restart R0");
    request(&mut run, "A");
    assert_eq!(run.value_at(0), Some("AA"));
    let expected = [Invariant::NoGaps, Invariant::PerformedInOrder];
    assert_eq!(run.violated(), expected);
}

#[test]
fn losing_only_slot_out_performs_every_command_twice() {
    let mut run = after_first_command(&[StableField::ReplicaSlotOut], 1);
    run.apply("restart R0");
    assert_eq!(run.violated(), [Invariant::PerformedInOrder]);
    request(&mut run, "append k B");
    assert_eq!(run.value_at(0), Some("AAB"));
}

#[test]
fn losing_only_the_state_loses_performed_commands() {
    let mut run = after_first_command(&[StableField::ReplicaApp], 1);
    run.apply("restart R0");
    request(&mut run, "append k B");
    assert_eq!(run.value_at(0), Some("B"));
    assert_eq!(run.violated(), [Invariant::PerformedInOrder]);
}

#[test]
fn retried_request_goes_unanswered_if_cached_results_are_lost() {
    for (volatile, responses) in [(vec![], 2), (vec![StableField::ReplicaResults], 1)] {
        let mut run = after_first_command(&volatile, 1);
        run.apply("restart R0");
        request(&mut run, "A");
        assert_eq!(responses_sent(&run), responses);
        assert_eq!(run.value_at(0), Some("A"));
        assert_eq!(run.violated(), []);
    }
}

#[test]
fn leader_that_loses_its_ballot_reuses_it() {
    let mut run = after_first_command(&[StableField::LeaderBallotNum], 1);
    run.apply("restart L0");
    assert_eq!(run.violated(), []);
    run.apply("elect L0");
    assert_eq!(run.violated(), [Invariant::BallotsUsedOnce]);
}

#[test]
fn wipe_of_a_server_erases_only_its_acceptor() {
    let mut restarted = Run::new("cluster: (servers: 3)");
    restarted.apply("elect L0; put k v");
    restarted.deliver_all();
    let mut wiped = restarted.state.clone();
    restarted.apply("restart S0");
    wiped.apply(&Action::Wipe(Machine::Server(ServerId(0)))).unwrap();

    let (wiped, restarted) = (&wiped.world, &restarted.state.world);
    assert_eq!(*wiped.acceptors()[0].state, Acceptor::default());
    assert_ne!(wiped.acceptors()[0], restarted.acceptors()[0]);
    assert_eq!(wiped.leaders(), restarted.leaders());
    assert_eq!(wiped.replicas(), restarted.replicas());
}
