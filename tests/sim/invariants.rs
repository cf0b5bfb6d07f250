//! The invariants over random schedules: each deliberate bug breaks something. That correct
//! variants break none, `properties` shows.

use paxoscope::protocol::{Bug, Cluster, Op, ProtocolConfig, Slot};
use paxoscope::sim::{Action, ActionKind, InitialCommand, InitialProposal, Setup, State};

use crate::common::random_run::Schedule;

fn run(setup: &Setup, seed: u64, steps: usize, faults: &[ActionKind], mut see: impl FnMut(&State)) {
    let mut state = State::new(setup).unwrap();
    let mut schedule = Schedule::new(seed, faults.iter().copied());
    for _ in 0..steps {
        let Some(action) = schedule.next(&state.world) else {
            return;
        };
        state
            .apply(&action)
            .unwrap_or_else(|refusal| panic!("{action:?}: {refusal}"));
        see(&state);
    }
}

/// Settings in which a bug shows within a random run.
fn broken_variants() -> Vec<Setup> {
    let with = |rules: ProtocolConfig, cluster: Cluster| Setup {
        cluster,
        config: rules,
        ..Setup::default()
    };
    Bug::ALL
        .iter()
        .map(|&bug| {
            let acceptors = if bug == Bug::HalfQuorum { 4 } else { 3 };
            let rules = ProtocolConfig {
                bugs: [bug].into(),
                ..ProtocolConfig::default()
            };
            with(
                rules,
                Cluster {
                    acceptors,
                    leaders: 3,
                    ..Cluster::default()
                },
            )
        })
        .collect()
}

#[test]
fn random_schedules_find_most_bugs_that_break_safety() {
    // Two break liveness only; the others need more acceptors, or two different values met in one
    // order, as fixed schedules show.
    let not_found = [
        Bug::NoRepropose,
        Bug::KeepFirstAccepted,
        Bug::PmaxFirst,
        Bug::PmaxMostReported,
        Bug::ReconfigureAtOnce,
    ];
    let can_be_found = |setup: &Setup| !not_found.iter().any(|bug| setup.config.has_bug(*bug));
    for setup in broken_variants().into_iter().filter(can_be_found) {
        let is_found = (0..60).any(|seed| {
            let mut is_broken = false;
            run(&setup, seed, 600, ActionKind::ALL, |state| {
                is_broken |= !state.monitor.violations().is_empty();
            });
            is_broken
        });
        assert!(is_found, "{:?}", setup.config);
    }
}

#[test]
fn a_proposal_that_lies_at_a_leader_was_asked_for() {
    let proposals = vec![InitialProposal {
        leader: paxoscope::protocol::LeaderId(0),
        slot: Slot(1),
        command: InitialCommand::New(Op::Noop),
    }];
    let cluster = Cluster {
        acceptors: 1,
        leaders: 1,
        replicas: 1,
        clients: 0,
        ..Cluster::default()
    };
    let setup = Setup {
        cluster,
        proposals,
        ..Setup::default()
    };
    let mut state = State::new(&setup).unwrap();
    let mut next = Some(Action::StartElection(paxoscope::protocol::LeaderId(0)));
    while let Some(action) = next {
        state.apply(&action).unwrap();
        assert_eq!(state.monitor.violations(), []);
        next = state
            .world
            .network()
            .all_copies()
            .next()
            .cloned()
            .map(Action::Deliver);
    }
    assert_eq!(state.world.replicas()[0].state.log.len(), 1);
}
