//! Random runs. A [`Schedule`] picks one action at a time, and a [`RandomRunner`] executes whole
//! runs.
//!
//! The *workload* is the list of client requests in a run's [`Setup`]. An action is *enabled* if it
//! can be taken in the current state.

use std::collections::BTreeSet;

use paxoscope::engine::protocol::{CommandId, LeaderId, Op, ProtocolOption};
use paxoscope::engine::sim::rng::Rng;
use paxoscope::engine::sim::{
    Action, ActionKind, ClientRequest, CommandArgument, DirectProposal, Envelope, Machine,
    OptionChange, Partition, Setup, State, World,
};

/// Returns the relative frequency of `kind`. Deliveries and drops must outweigh duplicates and
/// resends, or the network would fill up.
const fn weight(kind: ActionKind) -> usize {
    match kind {
        ActionKind::Deliver => 800,
        ActionKind::Drop => 60,
        ActionKind::Submit => 30,
        ActionKind::Duplicate => 25,
        ActionKind::Elect => 20,
        ActionKind::Restart | ActionKind::Resend => 15,
        ActionKind::Crash | ActionKind::Heal | ActionKind::Ping | ActionKind::Timeout => 10,
        ActionKind::Partition | ActionKind::Propose | ActionKind::Option => 5,
        ActionKind::Wipe | ActionKind::Slow | ActionKind::Wait => 2,
    }
}

/// The kinds of action that every schedule includes.
const BASIC_KINDS: [ActionKind; 6] = [
    ActionKind::Deliver,
    ActionKind::Submit,
    ActionKind::Elect,
    ActionKind::Timeout,
    ActionKind::Restart,
    ActionKind::Heal,
];

/// If more distinct messages than this are in flight, the schedule avoids
/// [`KINDS_THAT_ADD_MESSAGES`].
const CONGESTION_LIMIT: usize = 120;

/// How many kinds of action are drawn at random before falling back to the first enabled kind.
const MAX_DRAWS: usize = 16;

const KINDS_THAT_ADD_MESSAGES: [ActionKind; 7] = [
    ActionKind::Submit,
    ActionKind::Propose,
    ActionKind::Ping,
    ActionKind::Elect,
    ActionKind::Timeout,
    ActionKind::Duplicate,
    ActionKind::Resend,
];

/// Returns a command that is still waiting for a response, if there is one.
pub(crate) fn pending_command(world: &World) -> Option<CommandId> {
    world.clients().iter().find_map(|client| client.state.pending.iter().next().copied())
}

/// A source of random enabled actions, determined by its seed.
#[derive(Clone, Debug)]
pub(crate) struct Schedule {
    rng: Rng,
    weights: Vec<(ActionKind, usize)>,
    /// The number of requests generated so far, in addition to the workload.
    generated_requests: usize,
    max_generated_requests: usize,
}

impl Schedule {
    /// Network faults, crashes, and the retransmissions that repair them.
    pub(crate) const FAULTS: [ActionKind; 5] = [
        ActionKind::Drop,
        ActionKind::Duplicate,
        ActionKind::Crash,
        ActionKind::Partition,
        ActionKind::Resend,
    ];

    /// Returns every kind of action except wiping a disk, which Paxos does not tolerate.
    pub(crate) fn tolerated_kinds() -> Vec<ActionKind> {
        ActionKind::ALL.iter().copied().filter(|kind| *kind != ActionKind::Wipe).collect()
    }

    /// Creates a schedule that takes the [`BASIC_KINDS`] of action and the `extra_kinds`.
    ///
    /// Once the workload is used up, it generates further requests so that the run never goes idle.
    pub(crate) fn new(seed: u64, extra_kinds: impl IntoIterator<Item = ActionKind>) -> Self {
        let optional = extra_kinds.into_iter().filter(|kind| !BASIC_KINDS.contains(kind));
        let kinds = BASIC_KINDS.into_iter().chain(optional);
        let weights = kinds.map(|kind| (kind, weight(kind))).collect();
        Self {
            rng: Rng::new(seed),
            weights,
            generated_requests: 0,
            max_generated_requests: usize::MAX,
        }
    }

    /// Limits the number of requests that are generated after the workload.
    #[must_use]
    pub(crate) fn with_max_requests(mut self, limit: usize) -> Self {
        self.max_generated_requests = limit;
        self
    }

    /// Returns a random enabled action, or `None` if there is none.
    pub(crate) fn next(&mut self, world: &World) -> Option<Action> {
        let is_congested = world.network().messages_with_copy_counts().len() > CONGESTION_LIMIT;
        for _ in 0..MAX_DRAWS {
            let kind = self.random_kind();
            if is_congested && KINDS_THAT_ADD_MESSAGES.contains(&kind) {
                continue;
            }
            if let Some(action) = self.random_action(kind, world) {
                return Some(action);
            }
        }
        (0..self.weights.len()).find_map(|index| {
            let (kind, _) = self.weights[index];
            self.random_action(kind, world)
        })
    }

    /// Returns a workload request or a delivery, or an election if neither is possible. Returns
    /// `None` once every request of the workload has its response.
    fn next_fair(&mut self, world: &World) -> Option<Action> {
        let request = world
            .next_workload_request()
            .map(|request| Action::Submit(request.client, request.op.clone()));
        if request.is_none() && pending_command(world).is_none() {
            return None;
        }
        if request.is_some()
            && (self.rng.next_below(20) == 0 || world.deliverable_messages().next().is_none())
        {
            return request;
        }
        self.random_action(ActionKind::Deliver, world).or_else(|| {
            let leader = LeaderId(self.rng.next_below(world.leaders().len()) as u8);
            Some(Action::StartElection(leader))
        })
    }

    fn random_kind(&mut self) -> ActionKind {
        let total: usize = self.weights.iter().map(|(_, weight)| weight).sum();
        let mut remaining = self.rng.next_below(total);
        for &(kind, weight) in &self.weights {
            if remaining < weight {
                return kind;
            }
            remaining -= weight;
        }
        unreachable!("the draw is below the sum of the weights")
    }

    fn random_action(&mut self, kind: ActionKind, world: &World) -> Option<Action> {
        let can_deliver = |envelope: &Envelope| world.check_deliverable(envelope).is_ok();
        let can_drop = |envelope: &Envelope| world.check_droppable(envelope).is_ok();
        match kind {
            ActionKind::Deliver => self.random_message(world, can_deliver).map(Action::Deliver),
            ActionKind::Drop => self.random_message(world, can_drop).map(Action::Drop),
            ActionKind::Duplicate => self.random_message(world, can_drop).map(Action::Duplicate),
            ActionKind::Submit => self.random_request(world),
            ActionKind::Partition => self.random_partition(world).map(Action::Partition),
            ActionKind::Heal => world.has_network_fault().then_some(Action::Heal),
            ActionKind::Wait => Some(Action::Wait),
            ActionKind::Slow => {
                self.pick_enabled(world, Machine::all(world.cluster()).map(Action::Slow))
            }
            ActionKind::Propose => self.random_proposal(world),
            ActionKind::Option => self.random_option_change(world),
            ActionKind::Wipe => {
                self.pick_enabled(world, Machine::all(world.cluster()).map(Action::Wipe))
            }
            _ => {
                let mut candidates = world.enabled_actions_of_kind(kind);
                // Restarting a running machine crashes it first, and this schedule may not allow
                // crashes.
                candidates.retain(|action| match action {
                    Action::Restart(machine) => !world.is_machine_up(*machine),
                    _ => true,
                });
                self.rng.pick(&candidates).cloned()
            }
        }
    }

    /// Picks one of `actions`, and returns it if it is enabled.
    fn pick_enabled(
        &mut self,
        world: &World,
        actions: impl Iterator<Item = Action>,
    ) -> Option<Action> {
        let action = self.rng.pick(&actions.collect::<Vec<_>>()).cloned()?;
        world.clone().apply(&action).is_ok().then_some(action)
    }

    /// Hands a leader a new command for a slot that is probably contested.
    fn random_proposal(&mut self, world: &World) -> Option<Action> {
        let slot = self.rng.pick(world.replicas())?.state.slot_out;
        let proposals = world.cluster().leaders().map(|leader| {
            Action::Propose(DirectProposal {
                leader,
                slot,
                command: CommandArgument::New(Op::Noop),
            })
        });
        self.pick_enabled(world, proposals)
    }

    /// Switches to another correct variant of the protocol.
    fn random_option_change(&mut self, world: &World) -> Option<Action> {
        let values = ProtocolOption::selectable_during_run().flat_map(ProtocolOption::values);
        let windows = (1..=5).map(OptionChange::Window);
        let changes = values.map(OptionChange::SetValue).chain(windows);
        self.pick_enabled(world, changes.map(Action::SetOption))
    }

    fn random_message(
        &mut self,
        world: &World,
        is_eligible: impl Fn(&Envelope) -> bool,
    ) -> Option<Envelope> {
        let count = world.network().messages_with_copy_counts().len();
        let start = self.rng.next_below(count);
        let rotated = world
            .network()
            .messages_with_copy_counts()
            .skip(start)
            .chain(world.network().messages_with_copy_counts().take(start));
        rotated.map(|(envelope, _)| envelope).find(|envelope| is_eligible(envelope)).cloned()
    }

    fn random_request(&mut self, world: &World) -> Option<Action> {
        if let Some(next) = world.next_workload_request() {
            return world
                .is_up(next.client.into())
                .then(|| Action::Submit(next.client, next.op.clone()));
        }
        if self.generated_requests >= self.max_generated_requests {
            return None;
        }
        let running: Vec<_> =
            world.cluster().clients().filter(|id| world.is_up((*id).into())).collect();
        let client = *self.rng.pick(&running)?;
        self.generated_requests += 1;
        let key = format!("k{}", self.rng.next_below(3) + 1);
        let value = format!("v{}", self.generated_requests);
        let op = match self.generated_requests % 4 {
            0 => Op::Get { key },
            _ => Op::Put { key, value },
        };
        Some(Action::Submit(client, op))
    }

    /// Assigns each machine to one of two groups, or leaves it connected to both.
    fn random_partition(&mut self, world: &World) -> Option<Partition> {
        let mut groups = [BTreeSet::new(), BTreeSet::new()];
        for machine in Machine::all(world.cluster()) {
            if let Some(group) = groups.get_mut(self.rng.next_below(3)) {
                group.insert(machine);
            }
        }
        match self.rng.next_below(4) {
            0 => Partition::one_way(&groups[0], &groups[1]),
            _ => Partition::new(groups),
        }
    }
}

/// Executes random runs of one setup.
pub(crate) struct RandomRunner {
    pub(crate) setup: Setup,
    pub(crate) max_steps: usize,
    /// The faults to inject. Fair runs ignore this.
    pub(crate) faults: Vec<ActionKind>,
    /// Whether runs are fair: nothing fails, elections start only when no other action is possible,
    /// and a run ends once every request has its response.
    pub(crate) is_fair: bool,
}

impl RandomRunner {
    /// Executes the run for `seed`, and returns its actions and its final state. The run stops
    /// early if an invariant is violated.
    pub(crate) fn run(&self, seed: u64) -> (Vec<Action>, State) {
        let mut state = State::new(&self.setup).unwrap();
        let mut schedule = Schedule::new(seed, self.faults.iter().copied());
        let mut actions = Vec::new();
        while actions.len() < self.max_steps && state.monitor.violations().is_empty() {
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

/// Returns a workload of `count` writes to one key, submitted by the clients in turn.
pub(crate) fn put_workload(setup: &Setup, count: usize) -> Vec<ClientRequest> {
    let clients: Vec<_> = setup.cluster.clients().collect();
    let put = |number| Op::Put { key: "k1".into(), value: format!("v{number}") };
    clients
        .iter()
        .cycle()
        .zip(1..=count)
        .map(|(&client, number)| ClientRequest { client, op: put(number) })
        .collect()
}
