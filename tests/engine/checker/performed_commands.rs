//! In some states, the model checker concludes without a search that a performed command can't be
//! chosen for another slot. Random runs with faults must never contradict that verdict.

use paxoscope::engine::checker::Goal;
use paxoscope::engine::protocol::{CommandId, Slot};
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::sim::{Action, Pattern, Predicate, State, World};
use paxoscope::engine::syntax::Scenario;

use super::stateright_model::{Allowance, parse_allowance};
use crate::{reduced_in_debug_build, scaled_case_count};

/// The verdict must hold however often these actions occur.
const UNLIMITED_FAULTS: &str = "duplicate=*,crash=*,restart=*,resend=*";

/// Returns the goals that are ruled out without a search, because their command has been performed.
fn goals_with_performed_commands(state: &State) -> Vec<Goal> {
    let mut goals = Vec::new();
    for command in state.world.context().command_ids().map(CommandId::name) {
        let chosen = |slot| Predicate::Chosen(Pattern::Exact(Slot(slot)), Pattern::Exact(command));
        goals.extend([1, 2, 3].map(chosen).map(Goal::Predicate));
    }
    goals.retain(|goal| goal.command_never_proposed_again(state).is_some());
    goals
}

/// Picks a delivery or, one time in `fault_one_in`, an action of a random kind from `allowance`.
fn random_action(
    rng: &mut Rng,
    world: &World,
    allowance: &mut Allowance,
    fault_one_in: usize,
) -> Option<Action> {
    let deliverable: Vec<_> = world.deliverable_messages().collect();
    if rng.next_below(fault_one_in) > 0 && !deliverable.is_empty() {
        return rng.pick(&deliverable).map(|envelope| Action::Deliver((*envelope).clone()));
    }
    let index = rng.next_below(allowance.len());
    let (kind, limit) = &mut allowance[index];
    let action =
        rng.pick(&world.enabled_actions_of_kind(*kind)).filter(|_| *limit != Some(0))?.clone();
    *limit = limit.map(|limit| limit - 1);
    Some(action)
}

#[test]
fn performed_command_is_never_chosen_for_another_slot() {
    let text = r#"(format: 1, cluster: (acceptors: 1), options: (duplicate_request: answer),
        workload: ["C0 put k A", "C0 put k B"])"#;
    let setup = Scenario::parse("performed", text).unwrap().setup().unwrap();
    let faults = parse_allowance(&format!("{UNLIMITED_FAULTS},submit,elect=*"));
    let mut ruled_out_count = 0;
    for seed in crate::seeds(scaled_case_count(30)) {
        let rng = &mut Rng::new(seed);
        let mut state = State::new(&setup).unwrap();
        let mut allowance = parse_allowance("submit,elect=2,duplicate,resend");
        let mut goals: Vec<Goal> = Vec::new();
        for step in 0..200 {
            if step == 100 {
                allowance.clone_from(&faults);
            }
            if let Some(action) = random_action(rng, &state.world, &mut allowance, 5) {
                state.apply(&action).unwrap();
            }
            let reached = goals.iter().find(|goal| goal.is_reached_in(&state));
            assert_eq!(reached, None, "seed {seed}");
            let mut new_goals = goals_with_performed_commands(&state);
            new_goals.retain(|goal| !goals.contains(goal));
            goals.extend(new_goals);
        }
        ruled_out_count += goals.len();
    }
    assert!(
        ruled_out_count > reduced_in_debug_build(30),
        "only {ruled_out_count} goals were ruled out"
    );
}
