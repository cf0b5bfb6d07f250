//! A read violates [`Invariant::ReadsAreFresh`] only if a client could tell that it is stale.

use paxoscope::engine::sim::Invariant;

use super::run::Run;

/// Returns a run in which both replicas have performed `put k old`, but only R0 has performed
/// `put k new`.
fn run_with_lagging_replica(bugs: &str) -> Run {
    let mut run = Run::new(&format!(
        "cluster: (acceptors: 1, leaders: 1, clients: 2), options: (bugs: [{bugs}])"
    ));
    run.apply_and_deliver("elect L0; put k old");
    run.apply("put k new; deliver C0>R0; deliver R0>L0; deliver L0>A0; deliver A0>L0");
    run.apply("deliver L0>R0");
    run
}

#[test]
fn old_value_is_stale_after_any_client_has_seen_the_write_complete() {
    let mut run = run_with_lagging_replica("local_reads");
    run.apply("deliver R0>C0; submit C1 get k; deliver C1>R1");
    assert_eq!(run.violated(), []);
    run.apply("deliver R1>C1 response(C, old)");
    assert_eq!(run.violated(), [Invariant::ReadsAreFresh]);
}

#[test]
fn read_that_overlaps_a_write_may_return_the_old_value() {
    let mut run = run_with_lagging_replica("local_reads");
    run.apply("submit C1 get k; deliver R0>C0; submit C1 C; deliver C1>R1");
    run.apply("deliver R1>C1 response(C, old)");
    assert_eq!(run.violated(), []);
}

#[test]
fn stale_response_is_harmless_if_the_client_ignores_it() {
    let mut run = run_with_lagging_replica("local_reads");
    run.apply("deliver R0>C0; submit C1 get k; deliver C1>R1; deliver C1>R0");
    run.apply("deliver R0>C1 response(C, new); deliver R1>C1 response(C, old)");
    assert_eq!(run.violated(), []);
}

#[test]
fn read_through_the_log_is_fresh_even_at_a_lagging_replica() {
    let mut run = run_with_lagging_replica("");
    run.apply("deliver R0>C0; submit C1 get k; drop C1>R0; deliver C1>R1");
    run.deliver_all();
    let responses = &run.state.world.clients()[1].state.responses;
    assert_eq!(responses.values().next().unwrap().to_string(), "new");
    assert_eq!(run.violated(), []);
}

#[test]
fn read_that_misses_a_completed_purchase_is_stale() {
    let mut run = Run::new("options: (bugs: [local_reads])");
    run.apply("elect L0; deliver all; partition R1; Buy seat Ann; deliver all; heal");
    run.apply("get seat; deliver C0>R1; deliver R1>C0");
    assert_eq!(run.violated(), [Invariant::ReadsAreFresh]);
}

#[test]
fn old_value_is_fresh_if_it_was_written_again() {
    let mut run = Run::new("");
    run.apply("elect L0; put k v; deliver all; put k v; deliver all; get k; deliver all");
    assert_eq!(run.violated(), []);
}
