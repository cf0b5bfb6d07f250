//! Stateright's search, to compare with.

#![allow(dead_code, clippy::unwrap_used, clippy::panic)]
use std::collections::BTreeSet;
use std::hash::{DefaultHasher, Hash, Hasher};

use paxoscope::checker::Budget;
use paxoscope::sim::{Action, ActionKind, Machine, Setup, World};
use stateright::{Checker, Model, Property};

/// Two leaders run for office with a command each for one slot, three acceptors, two replicas: 1,345,494 states.
pub(crate) const BIG: &str =
    "(format: 1, rules: (start: run, local: stepped), cluster: (clients: 0),
    proposals: [\"L0 1 put k A\", \"L1 1 put k B\"])";

/// How often each fault may still happen.
pub(crate) type Used = Vec<(ActionKind, Option<u8>)>;

/// What may happen besides deliveries: `drop,elect=2,crash=*`. A name alone means once, but `request` the whole workload.
pub(crate) fn budget(allow: &str) -> Used {
    let part = |item: &str| {
        let (name, times) = item
            .split_once('=')
            .unwrap_or((item, if item == "request" { "*" } else { "1" }));
        let fault = ActionKind::from_name(name).unwrap();
        (fault, times.parse().ok())
    };
    allow
        .split(',')
        .filter(|item| !item.is_empty())
        .map(part)
        .collect()
}

/// The same for a search.
pub(crate) fn faults(allow: &str) -> Budget {
    let mut faults = Budget::default();
    for (verb, times) in budget(allow) {
        faults = faults.with(verb, times);
    }
    faults
}

/// Everything that may happen in a world, by the slow way: what `enabled` lists and the budget allows.
pub(crate) fn possible(world: &World, left: &Used) -> Vec<(Action, Used)> {
    if left.is_empty() {
        // Nothing but deliveries: the other actions are not even listed, so that Stateright is not slowed down by them.
        let messages = world.network().distinct().map(|(envelope, _)| envelope);
        let deliverable = messages.filter(|envelope| world.can_deliver(envelope).is_ok());
        return deliverable
            .map(|envelope| (Action::Deliver(envelope.clone()), Vec::new()))
            .collect();
    }
    let restarts = left
        .iter()
        .any(|(fault, _)| matches!(fault, ActionKind::Crash | ActionKind::Restart));
    let ups = Machine::all(world.cluster())
        .filter(|machine| world.is_machine_up(*machine))
        .map(Action::Restart);
    let all = world.enabled().into_iter().chain(ups);
    all.filter_map(|action| {
        let fault = match &action {
            Action::Deliver(_) => return Some((action, left.clone())),
            Action::Restart(machine) if !world.is_machine_up(*machine) => {
                return restarts.then(|| (action, left.clone()));
            }
            other => other.kind(),
        };
        let mut after = left.clone();
        let (_, times) = after
            .iter_mut()
            .find(|(one, times)| *one == fault && *times != Some(0))?;
        *times = times.map(|times| times - 1);
        Some((action, after))
    })
    .collect()
}

/// How many states have no message in flight, and in how many of these no replica knows a decision.
pub(crate) fn ends(setup: &Setup) -> (usize, usize) {
    let name = |world: &World| {
        [0_u64, 1].map(|salt| {
            let mut hasher = DefaultHasher::new();
            (salt, world).hash(&mut hasher);
            hasher.finish()
        })
    };
    let mut level = vec![World::new(setup).unwrap()];
    let mut seen: BTreeSet<[u64; 2]> = level.iter().map(name).collect();
    let (mut all, mut undecided) = (0, 0);
    while let Some(world) = level.pop() {
        let possible = possible(&world, &Vec::new());
        if possible.is_empty() {
            all += 1;
            undecided += usize::from(
                world
                    .replicas()
                    .iter()
                    .all(|node| node.state.decisions.is_empty()),
            );
        }
        for (action, _) in possible {
            let mut after = world.clone();
            after.apply(&action).unwrap();
            if seen.insert(name(&after)) {
                level.push(after);
            }
        }
    }
    (all, undecided)
}

/// The world behind Stateright's model.
pub(crate) struct Cluster {
    pub(crate) setup: Setup,
    pub(crate) allow: String,
}

impl Model for Cluster {
    type State = (World, Used);
    type Action = (Action, Used);

    fn init_states(&self) -> Vec<Self::State> {
        vec![(World::new(&self.setup).unwrap(), budget(&self.allow))]
    }

    fn actions(&self, (world, left): &Self::State, actions: &mut Vec<Self::Action>) {
        actions.extend(possible(world, left));
    }

    fn next_state(
        &self,
        (world, _): &Self::State,
        (action, left): Self::Action,
    ) -> Option<Self::State> {
        let mut after = world.clone();
        after.apply(&action).ok()?;
        Some((after, left))
    }

    fn properties(&self) -> Vec<Property<Self>> {
        // Without any it would stop at once; this one always holds.
        vec![Property::always("visited", |_, _| true)]
    }
}

/// How many states Stateright counts, with one thread.
pub(crate) fn by_stateright(setup: &Setup, allow: &str) -> usize {
    let model = Cluster {
        setup: setup.clone(),
        allow: allow.to_owned(),
    };
    model
        .checker()
        .threads(1)
        .spawn_bfs()
        .join()
        .unique_state_count()
}
