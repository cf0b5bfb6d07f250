//! Properties of random runs of correct Paxos: nothing panics, no invariant is violated, and every
//! action survives formatting and parsing.

use paxoscope::engine::protocol::{ClientId, Op};
use paxoscope::engine::sim::{Action, ClientRequest, Setup, State, World};
use paxoscope::engine::syntax::{format_action, parse_action};
use proptest::collection::vec;
use proptest::prelude::*;

use crate::common::random_run::Schedule;
use crate::common::strategies::{correct_setup, schedule_seed, unsampled_cases};

const STEPS: usize = 2_000;

fn operation() -> impl Strategy<Value = Op> {
    // The values include punctuation that the action language uses elsewhere.
    let (key, value) = ("k[0-2]", "v[0-9+(,]{0,4}");
    prop_oneof![
        Just(Op::Noop),
        key.prop_map(|key| Op::Get { key }),
        (key, value).prop_map(|(key, value)| Op::Put { key, value }),
        (key, value).prop_map(|(key, value)| Op::Append { key, value }),
    ]
}

fn setup_with_workload() -> impl Strategy<Value = Setup> {
    (correct_setup(), vec(operation(), 0..=12)).prop_map(|(mut setup, operations)| {
        let clients = (0..setup.cluster.clients).cycle().map(ClientId);
        setup.workload =
            clients.zip(operations).map(|(client, op)| ClientRequest { client, op }).collect();
        setup
    })
}

fn assert_round_trips(action: &Action, world: &World) {
    let text = format_action(action, world);
    assert_eq!(parse_action(&text, world).as_ref(), Ok(action), "{text}");
}

fn assert_enabled_actions_apply_and_round_trip(world: &World) {
    for action in world.enabled_actions() {
        assert_round_trips(&action, world);
        assert!(world.clone().apply(&action).is_ok(), "{action:?}");
    }
    let enabled = world.enabled_actions();
    for leader in world.cluster().leaders() {
        for action in [Action::StartElection, Action::Ping, Action::Timeout].map(|new| new(leader))
        {
            let is_accepted = world.clone().apply(&action).is_ok();
            assert_eq!(enabled.contains(&action), is_accepted, "{action:?}");
        }
    }
}

/// Returns settings under which the test fails if hardly any run makes progress.
fn config() -> ProptestConfig {
    let mut config = unsampled_cases(8);
    // Allow up to four rejected cases for each required case. Rejections are common, because a
    // single crash stops a run whose quorum needs all the acceptors.
    config.max_global_rejects = 4 * config.cases;
    config
}

proptest! {
    #![proptest_config(config())]

    #[test]
    fn random_runs_of_correct_variants_violate_no_invariant(
        setup in setup_with_workload(),
        seed in schedule_seed(),
    ) {
        let mut state = State::new(&setup).unwrap();
        let mut schedule = Schedule::new(seed, Schedule::tolerated_kinds());
        for step in 0..STEPS {
            let action = schedule.next(&state.world).unwrap();
            if step % 10 == 0 {
                assert_round_trips(&action, &state.world);
            }
            if step % 500 == 0 {
                assert_enabled_actions_apply_and_round_trip(&state.world);
            }
            state.apply(&action).unwrap();
            prop_assert_eq!(state.monitor.violations(), [], "step {}", step);
        }

        // Faults can prevent progress. A run that decides almost nothing doesn't count as a case.
        let second_slot = setup.options.first_slot.next();
        prop_assume!(state.history().decided_commands_in_slot(second_slot).next().is_some());
    }
}
