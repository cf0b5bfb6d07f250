//! A moment of a run, and the step to the next one.

use std::sync::Arc;

use crate::protocol::{Ballot, HandlerBranch, Leader, ProcessId, StableField};

use super::invariant_check::InvariantCheck;
use super::{
    Action, ClientRequest, Envelope, Event, History, Monitor, NotEnabled, Setup, SetupError, World,
};

/// A moment of a run: the cluster, and what is remembered of how it got there.
#[derive(Clone, PartialEq, Eq, Debug)]
#[allow(missing_docs)]
pub struct State {
    pub world: World,
    pub monitor: Arc<Monitor>,
}

/// The only thing that happens: an action leads from one state to the next.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Step {
    /// The state before it.
    pub before: State,
    /// What was done.
    pub action: Action,
    /// What happened, in order.
    pub events: Vec<Event>,
    /// The state after it.
    pub after: State,
}

/// A cluster of which nothing is remembered.
impl From<World> for State {
    fn from(world: World) -> Self {
        Self {
            monitor: Arc::new(Monitor::new(&world)),
            world,
        }
    }
}

impl State {
    /// The state before step 1. It fails if there can be no such cluster.
    pub fn new(setup: &Setup) -> Result<Self, SetupError> {
        World::new(setup).map(Self::from)
    }

    /// Takes a step from here. An action that is not possible is refused with why.
    pub fn step(&self, action: Action) -> Result<Step, NotEnabled> {
        let mut after = self.clone();
        let events = after.apply(&action)?;
        let mut step = Step {
            before: self.clone(),
            action,
            events,
            after,
        };
        // A rule that is off may have changed nothing.
        Arc::make_mut(&mut step.after.monitor).followed_correct_paxos =
            self.monitor.followed_correct_paxos && step.replay_without_bugs().is_none();
        Ok(step)
    }

    /// The same for whoever needs no state twice: this state becomes the next one.
    pub fn apply(&mut self, action: &Action) -> Result<Vec<Event>, NotEnabled> {
        let before = self.world.clone();
        let events = self.world.apply(action)?;
        Arc::make_mut(&mut self.monitor).observe(&before, &self.world, &events);
        Ok(events)
    }

    /// The same for searches and runs by chance, which take millions of steps: what was accepted and decided is remembered, and
    /// no invariant is judged.
    pub fn apply_unmonitored(&mut self, action: &Action) -> Result<Vec<Event>, NotEnabled> {
        let events = self.world.apply(action)?;
        Arc::make_mut(&mut self.monitor).record_unchecked(&events);
        Ok(events)
    }

    /// Whether a slot has got two commands.
    pub fn violates_agreement(&self) -> bool {
        InvariantCheck {
            world: &self.world,
            history: self.history(),
        }
        .violates_agreement()
    }

    /// The same state with these requests ahead: what a search may request.
    #[must_use]
    pub fn with_workload(mut self, requests: Vec<ClientRequest>) -> Self {
        (self.world.workload, self.world.requests_issued) = (Arc::new(requests), 0);
        self
    }

    /// How much there is of what grows in a run: commands, ballots, and messages in flight.
    pub(crate) fn size(&self) -> usize {
        let commands = self.world.context().commands.len();
        let in_flight = self.world.network().distinct().len();
        commands + in_flight + self.history().size()
    }

    /// What was ever accepted and decided up to here.
    pub fn history(&self) -> &History {
        self.monitor.history()
    }
}

impl Step {
    /// The leader that handles a message in it, before and after.
    pub fn leader_before_and_after(&self) -> Option<[&Leader; 2]> {
        let ProcessId::Leader(id) = self.action.message()?.to else {
            return None;
        };
        Some([
            &self.before.world.leader(id)?.state,
            &self.after.world.leader(id)?.state,
        ])
    }

    /// The same step with all rules of Paxos in; `None` if it is no different.
    pub fn replay_without_bugs(&self) -> Option<Self> {
        let mut before = self.before.clone();
        let context = Arc::make_mut(&mut before.world.context);
        if context.is_correct_paxos() {
            return None;
        }
        context.config.bugs.clear();
        context.config.stable = StableField::ALL.into();
        // Those that promise don't always share an acceptor with those that accept: any majorities do.
        if !context.is_correct_paxos() {
            (context.config.phase1_quorum, context.config.phase2_quorum) = (None, None);
        }
        let right = before.step(self.action.clone()).ok()?;
        let [right_world, world] = [&right, self].map(|step| step.after.world.without_reports());
        let is_same = right.branches().eq(self.branches())
            && right.sent().eq(self.sent())
            && right_world.processes().eq(world.processes());
        (!is_same).then_some(right)
    }

    /// The rules of the protocol that ran in it, in order.
    pub fn branches(&self) -> impl Iterator<Item = &HandlerBranch> {
        self.events.iter().filter_map(Event::branch)
    }

    /// The messages that were sent in it, in order.
    pub fn sent(&self) -> impl Iterator<Item = &Envelope> {
        self.events.iter().filter_map(|event| match event {
            Event::Sent(envelope) => Some(envelope),
            _ => None,
        })
    }

    /// The ballot of the election that a leader started in it.
    pub(crate) fn started_election(&self) -> Option<Ballot> {
        self.branches().find_map(|reason| match reason {
            HandlerBranch::SpawnScout { ballot } => Some(*ballot),
            _ => None,
        })
    }
}
