//! Tests of garbage collection (PMMC section 4.2). See also the random runs in
//! `reconfiguration.rs`.

use paxoscope::engine::protocol::{MessageKind, Slot};
use paxoscope::engine::sim::Invariant;

use super::run::Run;

/// Returns a run in which L0 leads and collects garbage.
fn collecting_run(cluster: &str) -> Run {
    let mut run = Run::new(&format!("cluster: ({cluster}), options: (garbage_collection: true)"));
    run.apply_and_deliver("elect L0");
    run
}

/// Returns the number of pvalues that each acceptor holds.
fn pvalue_counts(run: &Run) -> Vec<usize> {
    run.state.world.acceptors().iter().map(|acceptor| acceptor.state.accepted.len()).collect()
}

#[test]
fn performed_slots_leave_no_state_in_leaders_and_acceptors() {
    let mut run = collecting_run("");
    run.apply_and_deliver("put k A; put k B; put k C");
    assert_eq!(pvalue_counts(&run), [0, 0, 0]);
    for leader in run.state.world.leaders() {
        assert!(leader.state.proposals.is_empty());
    }
    assert_eq!(run.violated(), []);
}

#[test]
fn new_leader_does_not_propose_the_collected_slots_again() {
    let mut run = collecting_run("");
    run.apply_and_deliver("put k A; put k B; crash L0; restart L1");
    let sent_p2as = |run: &Run| run.state.history().sent_count(MessageKind::P2a);
    let before = sent_p2as(&run);
    run.apply_and_deliver("elect L1");
    assert_eq!(sent_p2as(&run), before);
    run.apply_and_deliver("put k C");
    assert_eq!(run.value_at(0), Some("C"));
    assert_eq!(run.violated(), []);
}

#[test]
fn collection_stops_while_one_of_two_replicas_is_down() {
    let mut run = collecting_run("");
    run.apply_and_deliver("crash R1; put k A; put k B");
    assert_eq!(pvalue_counts(&run), [2, 2, 2]);
    run.apply_and_deliver("restart R1; put k C");
    assert_eq!(pvalue_counts(&run), [3, 3, 3]);
    run.apply_and_deliver("resend R1");
    assert_eq!(pvalue_counts(&run), [0, 0, 0]);
}

#[test]
fn one_of_three_replicas_catches_up_from_its_peers() {
    let mut run = collecting_run("replicas: 3");
    run.apply_and_deliver("crash R2; put k A");
    assert_eq!(pvalue_counts(&run), [0, 0, 0]);
    let slot_out = |run: &Run| run.state.world.replicas()[2].state.slot_out;
    run.apply_and_deliver("restart R2; put k B");
    assert_eq!(slot_out(&run), Slot(1));
    run.apply_and_deliver("resend R2");
    assert_eq!(run.value_at(2), Some("B"));
    assert_eq!(run.violated(), []);
}

#[test]
fn collecting_is_unsafe_if_replicas_have_no_disk() {
    let mut run = Run::new(
        r#"cluster: (acceptors: 1, leaders: 1, replicas: 1), actions: ["propose L0 1 noop"],
        options: (garbage_collection: true,
            stable: ["acceptor.ballot_num", "acceptor.accepted", "leader.ballot_num"])"#,
    );
    run.apply("elect L0; deliver L0>A0; deliver A0>L0; deliver L0>A0; deliver A0>L0");
    run.apply("deliver L0>R0; restart R0; deliver R0>L0 progress");
    assert_eq!(run.violated(), [Invariant::CollectedIsPerformed]);
}
