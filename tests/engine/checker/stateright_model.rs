//! A naive model of the cluster, used as an oracle for the checker. It shares only the simulator
//! with the code under test, and prunes nothing.

use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash, Hasher};

use paxoscope::engine::checker::Budget;
use paxoscope::engine::sim::{Action, ActionKind, World};
use stateright::{Checker, Model, Property};

/// The oracle's version of a [`Budget`]: how often each kind of action may occur, or `None` for no
/// limit. Deliveries are always allowed.
pub(crate) type Allowance = Vec<(ActionKind, Option<u8>)>;

/// Parses a list such as `drop,elect=2,crash=*`.
///
/// A bare name means once, except that `submit` means the whole workload.
pub(crate) fn parse_allowance(text: &str) -> Allowance {
    let parse_entry = |entry: &str| {
        let (name, limit) = match entry.split_once('=') {
            Some((name, limit)) => (name, limit.parse().ok()),
            None if entry == "submit" => (entry, None),
            None => (entry, Some(1)),
        };
        (name.parse::<ActionKind>().unwrap(), limit)
    };
    text.split(',').filter(|entry| !entry.is_empty()).map(parse_entry).collect()
}

/// Parses a [`Budget`] in the syntax of [`parse_allowance`].
pub(crate) fn parse_budget(text: &str) -> Budget {
    parse_allowance(text)
        .into_iter()
        .fold(Budget::default(), |budget, (kind, limit)| budget.with_limit(kind, limit))
}

/// Returns each enabled action that `allowance` permits, with the allowance left after it.
pub(crate) fn allowed_actions(world: &World, allowance: &Allowance) -> Vec<(Action, Allowance)> {
    if allowance.is_empty() {
        // Listing every enabled action would dominate the running time of the large searches.
        let deliveries = world.deliverable_messages().cloned().map(Action::Deliver);
        return deliveries.map(|action| (action, Vec::new())).collect();
    }
    world
        .enabled_actions()
        .into_iter()
        .filter_map(|action| spend(allowance, &action).map(|left| (action, left)))
        .collect()
}

/// Returns the allowance left after `action`, or `None` if it is not permitted.
fn spend(allowance: &Allowance, action: &Action) -> Option<Allowance> {
    let mut left = allowance.clone();
    if action.kind() != ActionKind::Deliver {
        let (_, limit) =
            left.iter_mut().find(|(kind, limit)| *kind == action.kind() && *limit != Some(0))?;
        *limit = limit.map(|count| count - 1);
    }
    Some(left)
}

/// Counts the reachable states with no deliverable message, and those among them with no decision.
pub(super) fn count_quiescent_states(start: &World) -> (usize, usize) {
    let fingerprint = |world: &World| {
        [0_u64, 1].map(|salt| {
            let mut hasher = DefaultHasher::new();
            (salt, world).hash(&mut hasher);
            hasher.finish()
        })
    };
    let mut stack = vec![start.clone()];
    let mut visited: BTreeSet<[u64; 2]> = stack.iter().map(fingerprint).collect();
    let (mut quiescent, mut undecided) = (0, 0);
    while let Some(world) = stack.pop() {
        let deliveries = allowed_actions(&world, &Vec::new());
        if deliveries.is_empty() {
            quiescent += 1;
            undecided += usize::from(
                world.replicas().iter().all(|replica| replica.state.decisions.is_empty()),
            );
        }
        for (action, _) in deliveries {
            let mut next = world.clone();
            next.apply(&action).unwrap();
            if visited.insert(fingerprint(&next)) {
                stack.push(next);
            }
        }
    }
    (quiescent, undecided)
}

struct ClusterModel {
    start: World,
    allowance: Allowance,
}

impl Model for ClusterModel {
    type State = (World, Allowance);
    type Action = (Action, Allowance);

    fn init_states(&self) -> Vec<Self::State> {
        vec![(self.start.clone(), self.allowance.clone())]
    }

    fn actions(&self, (world, allowance): &Self::State, actions: &mut Vec<Self::Action>) {
        actions.extend(allowed_actions(world, allowance));
    }

    fn next_state(
        &self,
        (world, _): &Self::State,
        (action, allowance): Self::Action,
    ) -> Option<Self::State> {
        let mut next = world.clone();
        next.apply(&action).ok()?;
        Some((next, allowance))
    }

    fn properties(&self) -> Vec<Property<Self>> {
        // Stateright stops as soon as no property is left to check.
        vec![Property::always("true", |_, _| true)]
    }
}

/// Returns the number of distinct states that Stateright reaches from `start`.
pub(super) fn stateright_state_count(start: &World, allowance: &str) -> usize {
    let model = ClusterModel { start: start.clone(), allowance: parse_allowance(allowance) };
    let checker = model.checker().threads(1).spawn_bfs().join();
    checker.unique_state_count()
}
