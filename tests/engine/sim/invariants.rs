//! The invariants catch injected bugs in random runs. For correct Paxos, see `properties.rs`.

use paxoscope::engine::protocol::{Bug, Cluster, LeaderId, Op, ProtocolOptions, Slot};
use paxoscope::engine::sim::{Action, CommandArgument, DirectProposal, Setup, State};

use crate::common::random_run::Schedule;

/// Returns `true` if a random run with faults violates an invariant within 600 steps.
fn run_finds_violation(setup: &Setup, seed: u64) -> bool {
    let mut state = State::new(setup).unwrap();
    let mut schedule = Schedule::new(seed, Schedule::FAULTS);
    for _ in 0..600 {
        let Some(action) = schedule.next(&state.world) else {
            break;
        };
        state.apply(&action).unwrap_or_else(|error| panic!("{action:?}: {error}"));
        if !state.monitor.violations().is_empty() {
            return true;
        }
    }
    false
}

/// Returns a setup for each bug, with a cluster in which the bug can show.
fn buggy_setups() -> Vec<Setup> {
    let setup_with =
        |options: ProtocolOptions, cluster: Cluster| Setup { cluster, options, ..Setup::default() };
    Bug::ALL
        .iter()
        .map(|&bug| {
            let acceptors = if bug == Bug::HalfQuorum { 4 } else { 3 };
            let options = ProtocolOptions {
                bugs: [bug].into(),
                garbage_collection: bug == Bug::HideGcSlot,
                ..ProtocolOptions::default()
            };
            setup_with(options, Cluster { acceptors, leaders: 3, ..Cluster::default() })
        })
        .collect()
}

#[test]
fn random_schedules_find_most_bugs_that_break_safety() {
    // The first two only break liveness. The others need a larger cluster or a specific schedule,
    // which the tests of the individual bugs provide.
    let not_found = [
        Bug::NoRepropose,
        Bug::KeepFirstAccepted,
        Bug::PmaxFirst,
        Bug::ReconfigureAtOnce,
        Bug::OldQuorumSize,
    ];
    let can_be_found = |setup: &Setup| !not_found.iter().any(|bug| setup.options.has_bug(*bug));
    for setup in buggy_setups().into_iter().filter(can_be_found) {
        let is_found = (0..60).any(|seed| run_finds_violation(&setup, seed));
        assert!(is_found, "{:?}", setup.options);
    }
}

#[test]
fn proposal_without_a_client_request_violates_no_invariant() {
    let proposal = DirectProposal {
        leader: LeaderId(0),
        slot: Slot(1),
        command: CommandArgument::New(Op::Noop),
    };
    let cluster =
        Cluster { acceptors: 1, leaders: 1, replicas: 1, clients: 0, ..Cluster::default() };
    let setup = Setup { cluster, ..Setup::default() };
    let mut state = State::new(&setup).unwrap();
    state.apply(&Action::Propose(proposal)).unwrap();
    let mut next = Some(Action::StartElection(LeaderId(0)));
    while let Some(action) = next {
        state.apply(&action).unwrap();
        assert_eq!(state.monitor.violations(), []);
        next = state.world.network().all_copies().next().cloned().map(Action::Deliver);
    }
    assert_eq!(state.world.replicas()[0].state.log.len(), 1);
}
