//! The invariants catch injected bugs in random runs, and are right in some scripted corner cases.
//! For random runs of correct Paxos, see `properties.rs`.

use paxoscope::engine::protocol::{Bug, Cluster, LeaderId, Op, ProtocolOptions, Slot};
use paxoscope::engine::sim::{Action, CommandArgument, DirectProposal, Invariant, Setup, State};

use crate::common::random_run::Schedule;
use crate::engine::protocol::run::Run;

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

#[test]
fn leader_needs_only_the_phase_1_quorum_to_be_active() {
    let mut run = Run::new("options: (phase1_quorum: 1, phase2_quorum: 3)");
    run.apply("elect L0; phase1 L0 A0");
    assert!(run.state.world.leaders()[0].state.active);
    assert_eq!(run.violated(), []);
}

#[test]
fn lost_vote_is_noticed_in_the_first_slot_that_is_not_collected() {
    let mut run = Run::new("options: (first_slot: 0, bugs: [forget_accepted])");
    run.apply("propose L0 0 A; elect L0; phase1 L0 A0 A1; phase2 L0 A0; restart A0");
    assert_eq!(run.violated(), [Invariant::AcceptedIsKept]);
}

#[test]
fn promise_in_flight_need_not_report_a_later_vote_in_its_own_ballot() {
    let mut run = Run::new("");
    run.apply("propose L0 1 A; elect L0; deliver L0>A2 p1a; phase1 L0 A0 A1; deliver L0>A2 p2a");
    // A changed option makes the monitor check the whole state again.
    run.apply("option window 3");
    assert_eq!(run.violated(), []);
}

#[test]
fn proposal_against_a_chosen_command_is_not_excused_by_a_later_correct_one() {
    let mut run = Run::new("options: (bugs: [ignore_pvalues])");
    run.apply("propose L0 1 A; elect L0; phase1 L0 A0 A1; phase2 L0 A0 A1");
    run.apply("propose L1 1 B; elect L1; phase1 L1 A0 A1");
    run.apply("elect L0 2; phase1 L0 A0 A1");
    let violations = run.state.monitor.violations();
    assert!(
        violations.iter().any(|violation| violation.invariant() == Invariant::ProposalsAreSafe)
    );
}

#[test]
fn shrinking_the_window_does_not_blame_earlier_proposals() {
    let mut run = Run::new("");
    run.apply("put a 1; deliver C0>R0; put b 2; deliver C0>R0; option window 1");
    run.apply("put c 3; deliver C0>R0");
    assert_eq!(run.violated(), []);
}
