//! A state of a run, and the step from one state to the next.

use std::sync::Arc;

use super::invariants::violates_agreement;
use super::{
    Action, ClientRequest, Envelope, Event, History, Monitor, NotEnabled, Setup, SetupError, World,
};
use crate::engine::protocol::{
    AcceptorId, Ballot, CommanderBranch, HandlerBranch, LeaderBranch, Message, ProcessId,
    ScoutBranch,
};

/// A state of a run: the cluster, plus the votes, decisions and violations so far. Cloning is
/// cheap.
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

impl State {
    /// Returns the initial state of `setup`.
    ///
    /// # Errors
    ///
    /// Returns a [`SetupError`] if `setup` doesn't describe a valid cluster.
    pub fn new(setup: &Setup) -> Result<Self, SetupError> {
        let world = World::new(setup)?;
        let monitor = Arc::new(Monitor::new(&world));
        Ok(Self { world, monitor })
    }

    /// Applies `action`, checks the invariants, and returns the events in order.
    ///
    /// An invariant violation is not an error: it is recorded in the monitor.
    ///
    /// # Errors
    ///
    /// Returns [`NotEnabled`] if `action` can't be applied, for example because it delivers a
    /// message that is not in flight. The state is then unchanged.
    pub fn apply(&mut self, action: &Action) -> Result<Vec<Event>, NotEnabled> {
        let before = self.world.clone();
        let events = self.world.apply(action)?;
        Arc::make_mut(&mut self.monitor).record_and_check_step(
            &before,
            action,
            &events,
            &self.world,
        );
        Ok(events)
    }

    /// Applies `action` to a copy of this state, and returns both states as a [`Step`].
    ///
    /// # Errors
    ///
    /// Returns [`NotEnabled`] if `action` can't be applied.
    pub fn step(&self, action: Action) -> Result<Step, NotEnabled> {
        let mut after = self.clone();
        let events = after.apply(&action)?;
        Ok(Step { before: self.clone(), action, events, after })
    }

    /// Returns `true` if agreement is violated in any slot.
    ///
    /// That is, two different commands were chosen or two were decided (our invariant D2), or two
    /// replicas hold different decisions (the paper's invariant R1).
    pub fn violates_agreement(&self) -> bool {
        violates_agreement(&self.world, self.history())
    }

    /// Sets the workload: the requests that a breadth-first search may still submit.
    #[must_use]
    pub fn with_workload(mut self, requests: Vec<ClientRequest>) -> Self {
        (self.world.workload, self.world.next_workload_index) = (Arc::new(requests), 0);
        self
    }

    /// Returns the votes and decisions up to this state.
    pub fn history(&self) -> &History {
        self.monitor.history()
    }
}

impl Step {
    /// If this step delivers, drops or duplicates a `p1b` or a `p2b`, returns its sender and its
    /// `ballot_num`.
    pub(crate) fn acceptor_reply(&self) -> Option<(AcceptorId, Option<Ballot>)> {
        let envelope = self.action.envelope()?;
        let ProcessId::Acceptor(from) = envelope.from else {
            return None;
        };
        Some((from, envelope.message.ballot()))
    }

    /// Repeats this step as correct Paxos would take it: without injected bugs, with safe storage
    /// and quorums, and with a restart in place of a disk wipe. Returns `None` if the result is the
    /// same, or if correct Paxos can't take the step.
    pub fn replay_without_bugs(&self) -> Option<Self> {
        let (world, action) = (&self.before.world, &self.action);
        if !world.step_deviates_from_correct_paxos(action, &self.events, &self.after.world) {
            return None;
        }
        let before = State {
            world: world.with_correct_paxos_options(),
            monitor: Arc::clone(&self.before.monitor),
        };
        before.step(action.with_wipe_as_restart()).ok()
    }

    /// Returns the handler branches that ran, in order.
    pub fn handler_branches(&self) -> impl Iterator<Item = &HandlerBranch> {
        self.events.iter().filter_map(Event::handler_branch)
    }

    /// Returns the messages that were sent, in order, including those that were lost.
    pub fn sent_messages(&self) -> impl Iterator<Item = &Envelope> {
        self.events.iter().filter_map(Event::sent_message)
    }

    /// Returns the messages that were sent and not lost.
    pub fn messages_put_in_flight(&self) -> impl Iterator<Item = &Envelope> {
        self.events.iter().filter_map(Event::message_in_flight)
    }

    /// Returns the messages that were lost because their receiver was down or their link was cut.
    pub fn lost_messages(&self) -> impl Iterator<Item = &Envelope> {
        self.events.iter().filter_map(|event| match event {
            Event::Lost(envelope) => Some(envelope),
            Event::Sent(_) | Event::Executed { .. } => None,
        })
    }

    /// Returns `true` if a leader reacts to its preemption with another election, as in the paper's
    /// Figure 7.
    pub fn starts_election_on_preemption(&self) -> bool {
        matches!(self.action, Action::Deliver(_)) && self.started_election_ballot().is_some()
    }

    /// Returns `true` if a leader ignores a `p1b` or a `p2b` because its scout or commander has
    /// exited. An injected bug may make it count such a reply instead.
    pub(crate) fn ignores_late_reply(&self) -> bool {
        self.handler_branches().any(|branch| {
            matches!(
                branch,
                HandlerBranch::Scout(ScoutBranch::P1bWithoutScout { .. })
                    | HandlerBranch::Commander(CommanderBranch::P2bWithoutCommander { .. })
            )
        })
    }

    /// Returns `true` if an acceptor rejects a p2a only because it has not adopted that ballot yet.
    pub fn rejects_p2a_of_unadopted_ballot(&self) -> bool {
        self.sent_messages().any(|sent| {
            matches!(
                sent.message,
                Message::P2b { ballot_num, request: pvalue } if ballot_num < Some(pvalue.ballot)
            )
        })
    }

    /// Returns the ballot for which a leader started phase 1 in this step, if any.
    ///
    /// The ballot has not been adopted yet, and may never be.
    pub(crate) fn started_election_ballot(&self) -> Option<Ballot> {
        self.handler_branches().find_map(|branch| match branch {
            HandlerBranch::Leader(LeaderBranch::SpawnScout { ballot }) => Some(*ballot),
            _ => None,
        })
    }
}
