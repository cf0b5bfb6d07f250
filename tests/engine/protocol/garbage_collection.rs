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

#[test]
fn losing_vote_in_a_collected_slot_is_not_proposed_again() {
    let mut run = collecting_run("replicas: 1");
    run.apply("propose L0 1 A; phase2 L0 A0");
    run.apply("propose L1 1 B; elect L1; phase1 L1 A1 A2; phase2 L1 A1 A2");
    run.apply("deliver L1>R0; deliver R0>L1; deliver L1>A1 collect");
    // A1 has forgotten B, which is chosen, so the only reported vote is the one for A.
    run.apply("elect L0 2; phase1 L0 A0 A1; deliver all");
    assert_eq!(run.violated(), []);
}

#[test]
fn late_progress_report_does_not_hold_back_collection() {
    let mut run = collecting_run("");
    run.apply("propose L0 1 A; phase2 L0 A0 A1; deliver L0>R0; deliver L0>R1");
    run.apply("propose L0 2 B; phase2 L0 2 A0 A1; deliver L0>R0; deliver L0>R1");
    run.apply("deliver R0>L0 progress(3); deliver R0>L0 progress(2); deliver R1>L0 progress(3)");
    assert!(run.state.world.leaders()[0].state.proposals.is_empty());
}

#[test]
fn leader_keeps_the_decision_of_the_first_slot_that_is_not_collected() {
    let mut run = collecting_run("replicas: 1, leaders: 1");
    run.apply("put k A; deliver C0>R0; deliver R0>L0; put k B; deliver C0>R0; deliver R0>L0");
    run.apply("phase2 L0 A0 A1; drop L0>R0 decision(2, B); deliver all");
    run.apply("resend R0; deliver all");
    assert_eq!(run.value_at(0), Some("B"));
}

#[test]
fn late_collect_does_not_lower_an_acceptors_gc_slot() {
    let mut run = collecting_run("replicas: 1");
    run.apply("propose L0 1 A; phase2 L0 A0 A1; deliver L0>R0; deliver R0>L0");
    run.apply("propose L0 2 B; phase2 L0 2 A0 A1; deliver L0>R0; deliver R0>L0");
    run.apply("deliver L0>A0 collect(3); deliver L0>A0 collect(2)");
    assert_eq!(run.state.world.acceptors()[0].state.gc_slot, Slot(3));
}

#[test]
fn acceptor_that_a_reconfiguration_has_added_collects_too() {
    let mut run = collecting_run("standby: 1");
    run.apply("option window 1; reconfigure A3; deliver all; put k v; deliver all");
    assert_eq!(run.state.world.acceptors()[3].state.gc_slot, Slot(3));
}
