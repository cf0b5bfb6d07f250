//! State reduction (PMMC section 4.1): an acceptor keeps only its last pvalue in each slot.

use paxoscope::engine::protocol::Bug;
use paxoscope::engine::sim::Invariant;

use super::run::{Run, load_counterexample};

fn pvalues_at_first_acceptor(run: &Run) -> Vec<String> {
    let accepted = &run.state.world.acceptors()[0].state.accepted;
    accepted.iter().map(ToString::to_string).collect()
}

fn elect(run: &mut Run, leader: &str) {
    run.apply(&format!("elect {leader}"));
    run.deliver_all();
}

#[test]
fn acceptor_keeps_one_pvalue_per_slot() {
    let mut run = Run::new(
        r#"options: (state_reduction: true), actions: ["propose L0 1 put k A", "propose L0 2 put k B"]"#,
    );
    elect(&mut run, "L0");
    elect(&mut run, "L1");
    assert_eq!(pvalues_at_first_acceptor(&run), ["(0.1, 1, A)", "(0.1, 2, B)"]);
    assert_eq!(run.violated(), []);
}

#[test]
fn switching_state_reduction_during_a_run_violates_no_invariant() {
    let mut run = Run::new(r#"actions: ["propose L0 1 put k A"]"#);
    elect(&mut run, "L0");
    elect(&mut run, "L1");
    run.apply("option state_reduction true");
    elect(&mut run, "L1");
    assert_eq!(pvalues_at_first_acceptor(&run), ["(1.1, 1, A)"]);
    run.apply("option state_reduction false");
    elect(&mut run, "L1");
    assert_eq!(pvalues_at_first_acceptor(&run), ["(1.1, 1, A)", "(2.1, 1, A)"]);
    assert_eq!(run.violated(), []);
}

#[test]
fn accept_no_raise_keeps_agreement_without_state_reduction() {
    let mut scenario = load_counterexample(Bug::AcceptNoRaise);
    scenario.options.state_reduction = false;
    // Stop once L2 is elected. A1 has reported both pvalues, so L2 proposes B.
    scenario.actions.truncate(21);
    let mut run = Run::from_scenario(&scenario);
    run.apply("deliver L2>A0 p2a(0.2, 1, B); deliver L2>A1 p2a(0.2, 1, B)");
    run.deliver_all();
    assert!(run.violated().contains(&Invariant::AcceptsOnlyPromised));
    assert!(!run.state.violates_agreement());
}
