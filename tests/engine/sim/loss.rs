//! Crashes and partitions lose messages, and the timers make up for them.

use std::time::Duration;

use paxoscope::engine::protocol::{Cluster, CommandId, OnDuplicateRequest, ProcessId};
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::sim::{
    Action, CommandSubmissionMode, Machine, Partition, Setup, TimingSettings, World,
};
use paxoscope::engine::timeline::{RunTree, next_timed_action, suggested_action};

use super::default_schedule::{follow_schedule, response_count};
use super::minority_crashes::varied_setup;

fn run_after(script: &str) -> RunTree {
    let mut setup = Setup::default();
    setup.cluster.clients = 2;
    setup.options.duplicate_request = OnDuplicateRequest::Answer;
    let mut run = RunTree::new(setup).unwrap();
    run.apply_line(script).unwrap();
    run
}

/// Takes the next step of the clock, or of the default schedule if the run has no clock. Returns
/// `false` if there is no step to take.
fn take_step(run: &mut RunTree) -> bool {
    let next = match run.clock() {
        Some(_) => next_timed_action(run),
        None => suggested_action(run, CommandSubmissionMode::Continuous)
            .map(|action| (Duration::ZERO, action)),
    };
    next.is_some_and(|(time, action)| run.apply_at_time(time, action).is_ok())
}

fn take_steps(run: &mut RunTree, count: usize) {
    for _ in 0..count {
        take_step(run);
    }
}

fn messages_to(run: &RunTree, receiver: &str) -> Vec<String> {
    let receiver: ProcessId = receiver.parse().unwrap();
    run.messages_in_flight()
        .map(|message| message.envelope)
        .filter(|envelope| envelope.to == receiver)
        .map(|envelope| envelope.message.to_string())
        .collect()
}

#[test]
fn outage_loses_new_messages_but_only_delays_those_already_in_flight() {
    let outages =
        [("crash A2", "restart A2"), ("partition A2", "heal"), ("partition L0 L1 > A2", "heal")];
    for ((fault, repair), is_timed) in itertools::iproduct!(outages, [false, true]) {
        let mut run = run_after("elect L0");
        run.set_timing(is_timed.then(TimingSettings::default)).unwrap();
        run.apply_line(fault).unwrap();
        take_steps(&mut run, 150);
        assert!(response_count(run.world()) > 1, "{fault}");
        assert_eq!(messages_to(&run, "A2"), ["p1a(0.0)"], "{fault}");

        run.apply_line(repair).unwrap();
        take_steps(&mut run, 100);
        let acceptor = &run.world().acceptors()[2].state;
        assert_eq!(acceptor.ballot_num.unwrap().to_string(), "0.0");
        assert!(acceptor.accepted.iter().all(|pvalue| pvalue.slot.0 > 2), "{fault}");
    }
}

#[test]
fn resending_to_a_crashed_acceptor_adds_no_copy_to_the_network() {
    let run = run_after("elect L0; crash A2; resend L0");
    let lost: Vec<_> = run.last_step().unwrap().lost_messages().collect();
    assert_eq!(lost.len(), 1);
    assert_eq!(run.world().network().copy_count(lost[0]), 1);
}

#[test]
fn new_leader_finds_the_votes_as_they_were_at_the_crash() {
    let mut run = run_after(
        "elect L0; deliver all; put k a; deliver C0>R0; drop C0>R1; drop R0>L1; deliver R0>L0; \
         deliver L0>A0; crash L0",
    );
    let at_crash = run.world().clone();
    let is_elected = |world: &World| world.leaders()[1].state.active;
    let steps = follow_schedule(&mut run, CommandSubmissionMode::Manual, is_elected);
    assert_eq!(steps[..2], ["ping L1", "timeout L1"]);
    for (now, then) in run.world().acceptors().iter().zip(at_crash.acceptors()) {
        assert_eq!(now.state.accepted, then.state.accepted);
    }
    follow_schedule(&mut run, CommandSubmissionMode::Manual, |_| false);
    assert_eq!(messages_to(&run, "A2"), [""; 0]);
}

#[test]
fn majority_keeps_serving_although_a_client_waits_on_the_other_side() {
    let mut run = run_after("elect L0; deliver all; partition C0 R0 L0 A0 | C1 R1 L1 A1 A2");
    take_steps(&mut run, 300);
    assert!(response_count(run.world()) > 10);
    assert!(run.messages_in_flight().count() < 6);
}

#[test]
fn replica_that_has_missed_decisions_gets_no_command_decided_twice() {
    let mut run = run_after("elect L0; deliver all; crash R1; put k a; put k b; deliver all");
    run.apply_line("restart R1").unwrap();
    take_steps(&mut run, 150);
    let replica = &run.world().replicas()[1].state;
    assert!(replica.log.len() > 4);
    assert_eq!(replica.decisions.len(), replica.log.len());
}

/// Returns `true` if a replica, a leader and a majority of the acceptors are up.
fn is_tolerated(world: &World) -> bool {
    let acceptors = world.current_acceptors();
    world.replicas().iter().any(|node| node.up)
        && world.leaders().iter().any(|node| node.up)
        && 2 * acceptors.filter(|id| world.is_up(id.into())).count() > acceptors.count()
}

/// Returns a crash that Paxos tolerates, a restart, a partition or a heal.
fn random_fault(rng: &mut Rng, world: &World) -> Option<Action> {
    let is_server = |machine: &Machine| !matches!(machine, Machine::Process(ProcessId::Client(_)));
    let servers: Vec<_> = Machine::all(world.cluster()).filter(is_server).collect();
    let machine = *rng.pick(&servers)?;
    let action = match rng.next_below(5) {
        0 => Action::Heal,
        1 => {
            let (left, right) = Machine::all(world.cluster()).partition(|_| rng.next_below(3) == 0);
            Action::Partition(Partition::new([left, right])?)
        }
        _ if world.is_machine_up(machine) => Action::Crash(machine),
        _ => Action::Restart(machine),
    };
    let mut after = world.clone();
    (after.apply(&action).is_ok() && is_tolerated(&after)).then_some(action)
}

/// Injects random faults, and then heals the network without restarting any node. Every command
/// must be answered, and performed by every replica that is up.
///
/// Returns the number of messages that were lost.
fn check_every_command_is_performed(seed: u64, is_timed: bool) -> usize {
    let rng = &mut Rng::new(seed);
    let mut setup = varied_setup(rng);
    // A lagging replica can't learn a garbage-collected slot if the replicas that have it are down.
    setup.options.garbage_collection = false;
    setup.cluster = Cluster { standby: 0, ..setup.cluster };
    let mut run = RunTree::new(setup).unwrap();
    let settings = TimingSettings { seed, ..TimingSettings::default() };
    run.set_timing(is_timed.then_some(settings)).unwrap();
    for _ in 0..12 {
        take_steps(&mut run, rng.next_below(40));
        if let Some(fault) = random_fault(rng, run.world()) {
            run.apply(fault).unwrap();
        }
    }
    if run.world().has_network_fault() {
        run.apply(Action::Heal).unwrap();
    }

    let submitted = run.world().context().commands.len() as u16;
    let is_done = |world: &World| {
        let replicas = || world.replicas().iter().filter(|node| node.up);
        (0..submitted).map(CommandId::with_default_name).all(|command| {
            world.clients().iter().any(|client| client.state.responses.contains_key(&command))
                && replicas().all(|replica| replica.state.results.contains_key(&command))
        })
    };
    let limit = run.step_number() + 10_000;
    while !is_done(run.world()) {
        let goes_on = take_step(&mut run) && run.step_number() < limit;
        assert!(goes_on, "seed {seed}, timed: {is_timed}");
    }
    assert!(run.state().monitor.ever_violated_invariants().is_empty());
    run.past_steps_newest_first().flat_map(|(_, step)| step.lost_messages()).count()
}

#[test]
fn every_command_is_performed_after_tolerated_crashes_and_healed_partitions() {
    for is_timed in [false, true] {
        let rounds = crate::scaled_case_count(25);
        let lost: usize =
            crate::seeds(rounds).map(|seed| check_every_command_is_performed(seed, is_timed)).sum();
        assert!(lost as u64 > 10 * rounds, "{lost}");
    }
}
