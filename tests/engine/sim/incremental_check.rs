//! After a step, the [`Monitor`] checks only the invariants that the step could have affected. The
//! result must be the same as that of checking all invariants.

use std::collections::BTreeSet;

use paxoscope::engine::protocol::{
    Bug, ClientId, Cluster, Op, ProtocolOption, ProtocolOptions, StableField,
};
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::sim::{
    Action, Invariant, Machine, MembershipChange, Monitor, OptionChange, SetChange, Setup, State,
};

use crate::common::random_run::Schedule;
use crate::full_case_count;

const STEPS: usize = 500;

/// Returns a restart, a wipe, a reconfiguration or an option change, which may well be unsafe.
fn sabotage(state: &State, rng: &mut Rng) -> Action {
    let machines: Vec<_> = Machine::all(state.world.cluster()).collect();
    let bug = *rng.pick(Bug::ALL).unwrap();
    let field = *rng.pick(StableField::ALL).unwrap();
    let values: Vec<_> =
        ProtocolOption::selectable_during_run().flat_map(ProtocolOption::values).collect();
    Action::SetOption(match rng.next_below(15) {
        0 => OptionChange::Bugs(SetChange::Add(bug)),
        1 => OptionChange::Bugs(SetChange::Remove(bug)),
        2 | 3 => OptionChange::Stable(SetChange::Remove(field)),
        4 => OptionChange::Stable(SetChange::Add(field)),
        5..=7 => OptionChange::SetValue(*rng.pick(&values).unwrap()),
        8 | 9 => {
            let op = state.world.suggested_reconfiguration(MembershipChange::Grow);
            return Action::Submit(ClientId(0), op.unwrap_or(Op::Noop));
        }
        10 => return Action::Wipe(*rng.pick(&machines).unwrap()),
        _ => return Action::Restart(*rng.pick(&machines).unwrap()),
    })
}

/// Compares both checks after every step of a random run, and returns the violated invariants.
fn compare_in_random_run(seed: u64, bug: Bug, with_sabotage: bool) -> BTreeSet<Invariant> {
    let mut rng = Rng::new(!seed);
    let mut quorum = || with_sabotage.then(|| 1 + rng.next_below(3) as u32);
    let setup = Setup {
        cluster: Cluster {
            acceptors: if bug == Bug::HalfQuorum { 4 } else { 3 },
            standby: 1,
            ..Cluster::default()
        },
        options: ProtocolOptions {
            bugs: [bug].into(),
            window: 2,
            phase1_quorum: quorum(),
            phase2_quorum: quorum(),
            ..ProtocolOptions::default()
        },
        ..Setup::default()
    };
    let mut state = State::new(&setup).unwrap();
    let mut schedule = Schedule::new(seed, Schedule::tolerated_kinds());
    for step in 0..STEPS {
        let action = if with_sabotage && rng.next_below(8) == 0 {
            sabotage(&state, &mut rng)
        } else {
            schedule.next(&state.world).unwrap()
        };
        // Skip a sabotage that is not enabled, for example because its client is down.
        if state.apply(&action).is_err() {
            continue;
        }
        let mut fully_checked = Monitor::clone(&state.monitor);
        fully_checked.recheck_all_invariants(&state.world);
        assert!(
            *state.monitor == fully_checked,
            "{bug:?}, seed {seed}, step {step}, {action:?}:\nincremental: {:?}\nfull: {:?}",
            state.monitor.violations(),
            fully_checked.violations(),
        );
    }
    state.monitor.ever_violated_invariants().clone()
}

#[test]
fn incremental_check_agrees_with_full_check_under_faults_and_bugs() {
    let mut violated = BTreeSet::new();
    let mut seeds = Rng::new(crate::first_seed());
    for _ in 0..full_case_count(1) {
        for &bug in Bug::ALL {
            violated.extend(compare_in_random_run(seeds.next_u64(), bug, false));
            violated.extend(compare_in_random_run(seeds.next_u64(), bug, true));
        }
    }
    // The comparison proves little unless the runs violate many different invariants.
    crate::assert_default_seeds_cover(violated.len() >= 16, violated);
}
