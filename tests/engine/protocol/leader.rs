//! Corner cases of the leader that take several steps to reach. `handler_cases.txt` covers the
//! individual branches of its handlers.

use super::run::Run;

#[test]
fn next_ballot_beats_the_highest_rejection_even_if_a_lower_one_came_last() {
    let mut run = Run::new("");
    run.apply("elect L0; deliver all; propose L0 1 A; propose L0 2 B");
    run.apply("elect L1; deliver L1>A0; elect L1 5; deliver L1>A1 p1a(5.1)");
    run.apply("phase2 L0 1 A1; phase2 L0 2 A0; elect L0");
    assert_eq!(run.state.world.leaders()[0].state.ballot_num.to_string(), "6.0");
}

#[test]
fn preempted_commander_leaves_no_decision_to_learn() {
    let mut run = Run::new("");
    run.apply("elect L0; deliver all; elect L1; deliver all");
    run.apply("put k v; deliver C0>R0; deliver R0>L0; phase2 L0 A0");
    run.apply("resend R0; deliver R0>L0 learn");
    assert!(run.try_apply("deliver L0>R0 decision").is_err());
    assert_eq!(run.violated(), []);
}

#[test]
fn scout_of_an_earlier_ballot_still_resends_its_p1a() {
    let mut run = Run::new("");
    run.apply("elect L0; drop L0>A0; elect L0; resend L0");
    assert_eq!(run.try_apply("deliver L0>A0 p1a(0.0)"), Ok(()));
}

#[test]
fn commander_keeps_waiting_after_a_reply_from_a_lower_ballot() {
    let mut run = Run::new("");
    run.apply("elect L0; deliver all; elect L1; phase1 L1 A0 A1");
    run.apply("propose L1 1 put k v; phase2 L1 A2; deliver all");
    assert_eq!(run.value_at(0), Some("v"));
}
