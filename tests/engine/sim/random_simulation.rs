//! Safety and liveness of the correct protocol variants in many random runs.

use std::sync::atomic::{AtomicUsize, Ordering};

use paxoscope::engine::protocol::{
    Cluster, LeaderId, OnDuplicateRequest, OnLowerP2b, OnPreempted, P2aRule, ProtocolOptions,
};
use paxoscope::engine::sim::{Action, ActionKind, Machine, Setup, World};
use strum::VariantArray;

use crate::common::random_run::{RandomRunner, Schedule, pending_command, put_workload};
use crate::scaled_case_count;

/// Returns clusters of 1 to 5 acceptors with every combination of three protocol options.
fn variants() -> Vec<Setup> {
    let mut variants = Vec::new();
    for acceptors in 1..=5 {
        let cluster = Cluster { acceptors, leaders: 2 + acceptors % 2, ..Cluster::default() };
        for (&p2a, &lower_p2b) in P2aRule::VARIANTS
            .iter()
            .flat_map(|p2a| OnLowerP2b::VARIANTS.iter().map(move |lower| (p2a, lower)))
        {
            for &on_preempted in OnPreempted::VARIANTS {
                let options =
                    ProtocolOptions { p2a, lower_p2b, on_preempted, ..ProtocolOptions::default() };
                variants.push(Setup { cluster, options, ..Setup::default() });
            }
        }
    }
    variants
}

#[test]
fn random_schedule_takes_every_kind_of_action_that_it_is_given() {
    let mut missing = ActionKind::ALL.to_vec();
    for seed in crate::seeds(10) {
        let mut world = World::new(&Setup::default()).unwrap();
        let mut schedule = Schedule::new(seed, ActionKind::ALL.iter().copied());
        for _ in 0..500 {
            let action = schedule.next(&world).unwrap();
            world.apply(&action).unwrap();
            missing.retain(|kind| *kind != action.kind());
        }
    }
    crate::assert_default_seeds_cover(missing.is_empty(), missing);
}

/// Checks 50 runs of 2,000 steps, with every action but a wipe, for each of the 40 variants:
/// `cargo test --release random_simulation -- --ignored`.
#[test]
#[ignore = "takes a minute even with --release"]
fn correct_variants_violate_no_invariant_in_many_runs() {
    let seeds = scaled_case_count(50);
    let (variants, next) = (variants(), AtomicUsize::new(0));
    let work = || {
        let mut steps = 0;
        while let Some(setup) = variants.get(next.fetch_add(1, Ordering::Relaxed)) {
            let runner = RandomRunner {
                setup: setup.clone(),
                max_steps: 2_000,
                faults: Schedule::tolerated_kinds(),
                is_fair: false,
            };
            for seed in crate::seeds(seeds) {
                let (actions, end) = runner.run(seed);
                assert_eq!(
                    end.monitor.violations(),
                    [],
                    "seed {seed} of {:?} {:?}",
                    setup.cluster,
                    setup.options
                );
                steps += actions.len();
            }
        }
        steps
    };
    let threads = std::thread::available_parallelism().map_or(1, usize::from);
    let steps: usize = std::thread::scope(|scope| {
        let workers: Vec<_> = (0..threads).map(|_| scope.spawn(work)).collect();
        workers.into_iter().map(|worker| worker.join().unwrap()).sum()
    });
    println!("{} variants x {seeds} seeds: {steps} steps, no invariant violated", variants.len());
    assert_eq!(steps as u64, 2_000 * seeds * variants.len() as u64);
}

/// After the faults, the test repairs the cluster, fires the retransmission timers, and elects L0.
#[test]
fn correct_variants_answer_every_request_when_faults_stop() {
    // Leaders that retry at once may duel forever.
    let waiting =
        variants().into_iter().filter(|setup| setup.options.on_preempted == OnPreempted::Wait);
    for (seed, mut setup) in (0..).zip(waiting) {
        setup.workload = put_workload(&setup, 10);
        // In the paper, a client whose responses were all lost never gets another.
        setup.options.duplicate_request = OnDuplicateRequest::Answer;
        let runner = RandomRunner {
            setup,
            max_steps: 300,
            // Some options give up liveness, and nobody retransmits a direct proposal.
            faults: [&Schedule::FAULTS[..], &[ActionKind::Ping]].concat(),
            is_fair: false,
        };
        let (_, mut state) = runner.run(seed);
        let _ = state.apply(&Action::Heal);
        for machine in Machine::all(state.world.cluster()).collect::<Vec<_>>() {
            if !state.world.is_machine_up(machine) {
                state.apply(&Action::Restart(machine)).unwrap();
            }
        }
        for round in 0.. {
            loop {
                let next = state.world.deliverable_messages().next().cloned();
                let Some(envelope) = next else { break };
                state.apply(&Action::Deliver(envelope)).unwrap();
            }
            if pending_command(&state.world).is_none() {
                break;
            }
            assert!(
                round < 20,
                "seed {seed} of {:?}: {:?} was never answered",
                runner.setup,
                pending_command(&state.world)
            );
            let processes = state.world.cluster().processes().map(Action::Resend);
            for action in processes.chain([Action::StartElection(LeaderId(0))]) {
                let _ = state.apply(&action);
            }
        }
        let violated = state.monitor.ever_violated_invariants();
        assert!(violated.is_empty(), "seed {seed} of {:?}: {violated:?}", runner.setup);
    }
}
