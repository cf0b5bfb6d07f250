//! A state of a run, and the step from one state to the next.

use std::sync::Arc;

use crate::protocol::{Ballot, HandlerBranch, Leader, ProcessId, StableField};

use super::invariants::InvariantCheck;
use super::{
    Action, ClientRequest, Envelope, Event, History, Monitor, NotEnabled, Setup, SetupError, World,
};

/// A state of a run: the cluster, and what has been observed on the way to it. Cloning is cheap.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct State {
    /// The processes and the network.
    pub world: World,
    /// The history of the run and its invariant violations.
    pub monitor: Arc<Monitor>,
}

/// A transition between two states.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Step {
    /// The state before the step.
    pub before: State,
    /// The action that was applied.
    pub action: Action,
    /// The events, in order.
    pub events: Vec<Event>,
    /// The resulting state.
    pub after: State,
}

/// Treats the world as the initial state of a run, with no history.
impl From<World> for State {
    fn from(world: World) -> Self {
        Self {
            monitor: Arc::new(Monitor::new(&world)),
            world,
        }
    }
}

impl State {
    /// Returns the initial state of `setup`.
    ///
    /// # Errors
    ///
    /// Returns a [`SetupError`] if `setup` doesn't describe a valid cluster.
    pub fn new(setup: &Setup) -> Result<Self, SetupError> {
        World::new(setup).map(Self::from)
    }

    /// Applies `action` to a copy of this state and returns the resulting [`Step`].
    ///
    /// An invariant violation is not an error: it is recorded in the new state's monitor.
    ///
    /// # Errors
    ///
    /// Returns [`NotEnabled`] if `action` can't be applied, for example because it delivers a
    /// message that is not in flight.
    pub fn step(&self, action: Action) -> Result<Step, NotEnabled> {
        let mut after = self.clone();
        let events = after.apply_and_check(&action)?;
        let mut step = Step {
            before: self.clone(),
            action,
            events,
            after,
        };
        // An enabled bug may not have affected this step.
        Arc::make_mut(&mut step.after.monitor).followed_correct_paxos =
            self.monitor.followed_correct_paxos && step.replay_without_bugs().is_none();
        Ok(step)
    }

    /// Applies `action` in place, checks the invariants, and returns the events in order.
    ///
    /// Use [`Self::step`] if you also need the previous state.
    ///
    /// # Errors
    ///
    /// Returns [`NotEnabled`] if `action` can't be applied. The state is then unchanged.
    pub fn apply(&mut self, action: &Action) -> Result<Vec<Event>, NotEnabled> {
        if self.monitor.followed_correct_paxos
            && (!self.world.context().is_correct_paxos() || matches!(action, Action::Wipe(_)))
        {
            // It takes a whole `Step` to tell whether a bug has had an effect.
            let step = self.step(action.clone())?;
            *self = step.after;
            return Ok(step.events);
        }
        self.apply_and_check(action)
    }

    /// Applies `action` and checks the invariants, but does not compare it with correct Paxos.
    fn apply_and_check(&mut self, action: &Action) -> Result<Vec<Event>, NotEnabled> {
        let before = self.world.clone();
        let events = self.world.apply(action)?;
        Arc::make_mut(&mut self.monitor).observe(&before, &self.world, &events);
        Ok(events)
    }

    /// Applies `action` in place without checking invariants.
    ///
    /// This is the fast path for searches and random walks. It still updates the [`History`], so
    /// goals about chosen and decided commands can be evaluated.
    ///
    /// # Errors
    ///
    /// Returns [`NotEnabled`] if `action` can't be applied. The state is then unchanged.
    pub fn apply_unmonitored(&mut self, action: &Action) -> Result<Vec<Event>, NotEnabled> {
        let events = self.world.apply(action)?;
        Arc::make_mut(&mut self.monitor).record_unchecked(&events);
        Ok(events)
    }

    /// Returns `true` if agreement is violated in any slot.
    ///
    /// That is, two different commands were chosen or two were decided (D2), or two replicas hold
    /// different decisions (the paper's invariant R1).
    pub fn violates_agreement(&self) -> bool {
        InvariantCheck::new(&self.world, self.history()).violates_agreement()
    }

    /// Checks the state invariants for every process and every slot, and updates the monitor.
    ///
    /// This is needed only after [`Self::apply_unmonitored`]. The other ways to take a step check
    /// just what it could have affected, and also the invariants about the step itself.
    pub fn check_all_invariants(&mut self) {
        Arc::make_mut(&mut self.monitor).check_all(&self.world);
    }

    /// Replaces the remaining workload, from which searches take their requests, with `requests`.
    #[must_use]
    pub fn with_workload(mut self, requests: Vec<ClientRequest>) -> Self {
        (self.world.workload, self.world.requests_issued) = (Arc::new(requests), 0);
        self
    }

    /// Returns the votes and decisions up to this state.
    pub fn history(&self) -> &History {
        self.monitor.history()
    }
}

impl Step {
    /// If the action concerns a message to a leader, returns that leader before and after the step.
    pub fn leader_before_and_after(&self) -> Option<[&Leader; 2]> {
        let ProcessId::Leader(id) = self.action.message()?.to else {
            return None;
        };
        Some([
            &self.before.world.leader(id)?.state,
            &self.after.world.leader(id)?.state,
        ])
    }

    /// Returns the step that correct Paxos would take from the same state, or `None` if it is no
    /// different or the action is not enabled there.
    pub fn replay_without_bugs(&self) -> Option<Self> {
        let mut before = self.before.clone();
        let context = Arc::make_mut(&mut before.world.context);
        if context.is_correct_paxos() && !matches!(self.action, Action::Wipe(_)) {
            return None;
        }
        context.config.bugs.clear();
        context.config.stable = StableField::ALL.into();
        // The quorums don't intersect, so fall back to majorities.
        if !context.is_correct_paxos() {
            (context.config.phase1_quorum, context.config.phase2_quorum) = (None, None);
        }
        let correct = before.step(self.action.with_disk_intact()).ok()?;
        let [correct_world, world] =
            [&correct, self].map(|step| step.after.world.without_reports());
        let is_same = correct.branches().eq(self.branches())
            && correct.sent().eq(self.sent())
            && correct_world.processes().eq(world.processes());
        (!is_same).then_some(correct)
    }

    /// Returns the handler branches that ran, in order.
    pub fn branches(&self) -> impl Iterator<Item = &HandlerBranch> {
        self.events.iter().filter_map(Event::branch)
    }

    /// Returns the messages that were sent, in order.
    pub fn sent(&self) -> impl Iterator<Item = &Envelope> {
        self.events.iter().filter_map(|event| match event {
            Event::Sent(envelope) => Some(envelope),
            _ => None,
        })
    }

    /// Returns the ballot for which a leader started phase 1 in this step, if any.
    ///
    /// The ballot has not been adopted yet, and may never be.
    pub(crate) fn started_election(&self) -> Option<Ballot> {
        self.branches().find_map(|branch| match branch {
            HandlerBranch::SpawnScout { ballot } => Some(*ballot),
            _ => None,
        })
    }
}
