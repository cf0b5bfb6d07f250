//! Random runs: a [`Schedule`] draws what happens next, and a [`Plan`] plays whole runs, which end
//! when an invariant breaks.
// A benchmark uses only a part of it.
#![allow(dead_code)]

use std::collections::BTreeSet;

use paxoscope::protocol::{CommandId, LeaderId, Op};
use paxoscope::sim::rng::Rng;
use paxoscope::sim::{
    Action, ActionKind, ClientRequest, Envelope, Machine, Partition, Setup, State, World,
};

/// How many of a thousand steps are of each kind, about. Messages must disappear faster than
/// duplicates and resends add new ones.
const WEIGHTS: [(ActionKind, usize); 11] = [
    (ActionKind::Deliver, 800),
    (ActionKind::Request, 30),
    (ActionKind::Elect, 20),
    (ActionKind::Timeout, 10),
    (ActionKind::Restart, 15),
    (ActionKind::Heal, 10),
    (ActionKind::Drop, 60),
    (ActionKind::Duplicate, 25),
    (ActionKind::Crash, 10),
    (ActionKind::Partition, 5),
    (ActionKind::Resend, 15),
];

/// With more distinct messages in flight than this, no action is drawn that adds messages, except
/// deliveries.
const CROWDED: usize = 120;

/// Verbs whose actions add messages.
const ADDING: [ActionKind; 5] = [
    ActionKind::Request,
    ActionKind::Elect,
    ActionKind::Timeout,
    ActionKind::Duplicate,
    ActionKind::Resend,
];

/// A command that a client waits for: the first of the first client that waits.
pub(crate) fn unanswered(world: &World) -> Option<CommandId> {
    world
        .clients()
        .iter()
        .find_map(|node| node.state.pending.iter().next().copied())
}

/// A random schedule. The same seed gives the same one.
#[derive(Clone, Debug)]
pub(crate) struct Schedule {
    rng: Rng,
    weights: Vec<(ActionKind, usize)>,
    /// How many requests it has made up, and how many it may.
    requests: usize,
    most_requests: usize,
}

impl Schedule {
    /// The faults that a run may have. Elections, timeouts and requests happen in any case.
    pub(crate) const FAULTS: [ActionKind; 5] = [
        ActionKind::Drop,
        ActionKind::Duplicate,
        ActionKind::Crash,
        ActionKind::Partition,
        ActionKind::Resend,
    ];

    /// A run with these faults. After the workload it makes up requests, so that there is always
    /// something to decide.
    pub(crate) fn new(seed: u64, faults: impl IntoIterator<Item = ActionKind>) -> Self {
        let faults: Vec<ActionKind> = faults.into_iter().collect();
        let may_happen =
            |(verb, _): &(ActionKind, usize)| !Self::FAULTS.contains(verb) || faults.contains(verb);
        let weights = WEIGHTS.into_iter().filter(may_happen).collect();
        Self {
            rng: Rng::new(seed),
            weights,
            requests: 0,
            most_requests: usize::MAX,
        }
    }

    /// Makes up at most this many requests after the workload.
    #[must_use]
    pub(crate) fn with_most_requests(self, most_requests: usize) -> Self {
        Self {
            most_requests,
            ..self
        }
    }

    /// The next action; `None` if nothing can happen.
    pub(crate) fn next(&mut self, world: &World) -> Option<Action> {
        let is_crowded = world.network().distinct().len() > CROWDED;
        // If a kind is impossible now, another one is drawn. If none is found, the first that is
        // possible is taken.
        for _ in 0..16 {
            let verb = self.verb();
            if is_crowded && ADDING.contains(&verb) {
                continue;
            }
            if let Some(action) = self.action(verb, world) {
                return Some(action);
            }
        }
        (0..self.weights.len()).find_map(|at| self.action(self.weights[at].0, world))
    }

    /// The same without faults; `None` if every request is answered.
    fn next_fair(&mut self, world: &World) -> Option<Action> {
        let next = world
            .next_workload_request()
            .map(|next| Action::Request(next.client, next.op.clone()));
        if next.is_none() && unanswered(world).is_none() {
            return None;
        }
        let request =
            next.filter(|_| self.rng.below(20) == 0 || world.deliverable().next().is_none());
        let next = request.or_else(|| self.action(ActionKind::Deliver, world));
        next.or_else(|| {
            Some(Action::StartElection(LeaderId(
                self.rng.below(world.leaders().len()) as u8,
            )))
        })
    }

    fn verb(&mut self) -> ActionKind {
        let total: usize = self.weights.iter().map(|(_, weight)| weight).sum();
        let mut rest = self.rng.below(total);
        for (verb, weight) in &self.weights {
            if rest < *weight {
                return *verb;
            }
            rest -= weight;
        }
        ActionKind::Deliver
    }

    fn action(&mut self, verb: ActionKind, world: &World) -> Option<Action> {
        let can_lose = |envelope: &Envelope| world.can_drop(envelope).is_ok();
        match verb {
            ActionKind::Deliver => self
                .message(world, |envelope| world.can_deliver(envelope).is_ok())
                .map(Action::Deliver),
            ActionKind::Drop => self.message(world, can_lose).map(Action::Drop),
            ActionKind::Duplicate => self.message(world, can_lose).map(Action::Duplicate),
            ActionKind::Request => self.request(world),
            ActionKind::Partition => self.partition(world).map(Action::Partition),
            ActionKind::Heal => world.partition().map(|_| Action::Heal),
            _ => {
                let mut all = world.enabled_of_kind(verb);
                // Only those that are down come back: a crash is another fault.
                all.retain(|action| !matches!(action, Action::Restart(machine) if world.is_machine_up(*machine)));
                self.rng.pick(&all).cloned()
            }
        }
    }

    fn message(
        &mut self,
        world: &World,
        is_possible: impl Fn(&Envelope) -> bool,
    ) -> Option<Envelope> {
        let count = world.network().distinct().len();
        let start = self.rng.below(count);
        let from_start = world
            .network()
            .distinct()
            .skip(start)
            .chain(world.network().distinct().take(start));
        from_start
            .map(|(envelope, _)| envelope)
            .find(|envelope| is_possible(envelope))
            .cloned()
    }

    fn request(&mut self, world: &World) -> Option<Action> {
        if let Some(next) = world.next_workload_request() {
            return world
                .is_up(next.client.into())
                .then(|| Action::Request(next.client, next.op.clone()));
        }
        if self.requests >= self.most_requests {
            return None;
        }
        let up: Vec<_> = world
            .cluster()
            .clients()
            .filter(|id| world.is_up((*id).into()))
            .collect();
        let client = *self.rng.pick(&up)?;
        self.requests += 1;
        let key = format!("k{}", self.rng.below(3) + 1);
        let value = format!("v{}", self.requests);
        Some(Action::Request(client, Op::Put { key, value }))
    }

    /// Each machine goes to one of two groups, or to none.
    fn partition(&mut self, world: &World) -> Option<Partition> {
        let mut groups = [BTreeSet::new(), BTreeSet::new()];
        for machine in Machine::all(world.cluster()) {
            if let Some(group) = groups.get_mut(self.rng.below(3)) {
                group.insert(machine);
            }
        }
        Partition::new(groups)
    }
}

/// What the random runs are like.
pub(crate) struct Plan {
    /// How each run begins.
    pub(crate) setup: Setup,
    /// The most steps of a run.
    pub(crate) steps: usize,
    /// The faults that may happen in a run that isn't fair.
    pub(crate) faults: Vec<ActionKind>,
    /// Whether nothing fails, and a leader runs for office only when nothing else can happen. Then
    /// every request must be answered, and the run ends when all are.
    pub(crate) is_fair: bool,
}

impl Plan {
    /// Plays the run of this seed. Returns its actions, and the state after them.
    pub(crate) fn play(&self, seed: u64) -> (Vec<Action>, State) {
        let mut state = State::new(&self.setup).unwrap();
        let mut schedule = Schedule::new(seed, self.faults.iter().copied());
        let mut actions = Vec::new();
        while actions.len() < self.steps && state.monitor.violations().is_empty() {
            let next = if self.is_fair {
                schedule.next_fair(&state.world)
            } else {
                schedule.next(&state.world)
            };
            let Some(action) = next else { break };
            state.apply(&action).unwrap();
            actions.push(action);
        }
        (actions, state)
    }
}

/// This many requests, for a fair run whose setup has none.
pub(crate) fn requests(setup: &Setup, count: usize) -> Vec<ClientRequest> {
    let clients: Vec<_> = setup.cluster.clients().collect();
    let op = |number| Op::Put {
        key: "k1".into(),
        value: format!("v{number}"),
    };
    clients
        .iter()
        .cycle()
        .zip(1..=count)
        .map(|(client, number)| ClientRequest {
            client: *client,
            op: op(number),
        })
        .collect()
}
