//! Replays a run in another cluster, or with other quorum sizes.
//!
//! The same actions happen in the same order, except for those of processes that no longer exist.
//! Two kinds of step are added:
//!
//! - An added process shares the fate of its [twin](Twins). It is on the same side of a partition,
//!   and its messages are delivered or dropped together with the twin's.
//! - A leader that had a quorum gets one before the run goes on: from replies that would have come
//!   later anyway, or else from the new acceptors. If it can't, the replay stops there.
//!
//! Nothing follows the last step, so its quorum may fall short. That is what the user asked about.

use std::cmp::max_by_key;
use std::collections::{BTreeMap, BTreeSet};
use std::iter::once;
use std::ops::ControlFlow;

use itertools::{Itertools, iproduct};

use super::plan::Plan;
use super::run_tree::RunTree;
use super::templates::Twins;
use crate::engine::protocol::{
    AcceptorId, Ballot, Cluster, CommandName, Message, MessageKind, PhaseRequest, ProcessId,
    Quorum, Slot,
};
use crate::engine::sim::{Action, Envelope, Setup, SetupError, Step, World};

/// The result of replaying a run up to its current step.
#[derive(Clone)]
pub struct Replay {
    /// The new run, at the step that corresponds to the current one of the original.
    pub run: RunTree,
    /// The steps that make up for the `shortfall`, and then those that the original has ahead.
    pub plan: Plan,
    /// For each step of the original that was repeated or left out, the number of steps that come
    /// before it in the new run. If the replay has stopped early, the later steps are missing.
    pub steps_before: Vec<u32>,
    /// The processes that no longer exist, and whose steps were therefore left out.
    pub left_out: BTreeSet<ProcessId>,
    /// The quorum at which the replay has stopped. If it hasn't stopped early, this is the one that
    /// the last step counts toward, provided that the original reached it or needed another size.
    pub missing_quorum: Option<MissingQuorum>,
}

/// A leader that is still waiting for replies.
#[derive(Clone, Copy, Debug)]
pub struct MissingQuorum {
    /// What it is waiting for.
    pub round_trip: RoundTrip,
    /// The replies that it has, and the number that it needs.
    pub quorum: Quorum,
}

/// The work of one scout or commander: a request to the acceptors, and their replies.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub struct RoundTrip {
    /// The ballot of the request.
    pub ballot: Ballot,
    /// The slot of a commander, or `None` in phase 1.
    pub slot: Option<Slot>,
}

/// Identifies a request or a reply without its contents, which depend on the cluster.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Leg {
    acceptor: AcceptorId,
    round_trip: RoundTrip,
    kind: MessageKind,
}

impl Replay {
    /// Replays the current branch of `original`, starting from `setup`. The new run has no clock
    /// and no captions.
    ///
    /// # Errors
    ///
    /// Returns a [`SetupError`] if `setup` is invalid.
    pub fn new(original: &RunTree, setup: &Setup) -> Result<Self, SetupError> {
        let setup = &Setup { names: first_names(original, setup.cluster), ..setup.clone() };
        let replay = Self::attempt(original, setup, true)?;
        if replay.reaches_step(original.branch_length()) {
            return Ok(replay);
        }
        // With four acceptors, say, a quorum may need the very message whose twin was dropped.
        let luckier = Self::attempt(original, setup, false)?;
        Ok(max_by_key(luckier, replay, |it| it.steps_before.len()))
    }

    /// Returns `true` unless the replay has stopped before step `number` of the original.
    pub fn reaches_step(&self, number: u32) -> bool {
        self.steps_before.len() >= number as usize
    }

    fn attempt(original: &RunTree, setup: &Setup, shares_drops: bool) -> Result<Self, SetupError> {
        let steps = original.steps_to_node(original.branch_end());
        let (past, future) = steps.split_at(original.step_number() as usize);
        let deliveries = steps.iter().enumerate();
        let deliveries = deliveries.filter_map(|(index, it)| Some((Leg::delivered_by(it)?, index)));
        let mut replayer = Replayer {
            replay: Self {
                run: RunTree::new(setup.clone())?,
                plan: Plan::default(),
                steps_before: Vec::new(),
                left_out: BTreeSet::new(),
                missing_quorum: None,
            },
            twins: Twins::new(original.setup().cluster, setup.cluster, &steps),
            shares_drops,
            surplus_replies: Vec::new(),
            last_delivery: deliveries.collect(),
        };
        if past.iter().try_for_each(|step| replayer.take(step)).is_continue() {
            replayer.plan_ahead(future);
            if let Some(last) = past.last() {
                replayer.compare_open_quorum(last);
            }
        }
        Ok(replayer.replay)
    }
}

/// Returns the names with which each command of `original` keeps its own in `cluster`, even if an
/// earlier one is left out.
fn first_names(original: &RunTree, cluster: Cluster) -> Vec<CommandName> {
    let mut steps = original.steps_to_node(original.branch_end());
    steps.retain(|step| matches!(step.action, Action::Propose(_) | Action::Submit(..)));
    let carries_over =
        |step: &&Step| step.action.actors().into_iter().all(|it| cluster.contains(it));
    if steps.iter().all(carries_over) {
        return original.setup().names.clone();
    }
    steps.retain(|step| step.action.proposed_name().is_none());
    let kept = steps.into_iter().filter(carries_over);
    kept.filter_map(|step| step.before.world.context().unused_names().next()).collect()
}

/// A [`Replay`] in progress.
#[derive(Clone)]
struct Replayer {
    replay: Replay,
    twins: Twins,
    /// Whether an added process loses a message if its twin does.
    shares_drops: bool,
    /// The deliveries of the added acceptors' replies that the last step's quorum didn't need.
    surplus_replies: Vec<Action>,
    /// The index of the last step of the original that delivers each message.
    last_delivery: BTreeMap<Leg, usize>,
}

impl Replayer {
    /// Takes `step` of the original, with the added steps that go before it.
    fn take(&mut self, step: &Step) -> ControlFlow<()> {
        for delivery in std::mem::take(&mut self.surplus_replies) {
            _ = self.apply(delivery);
        }
        self.complete_quorum()?;
        let steps_before = self.replay.run.step_number();
        // The twins go first, so that the replay ends on a step that the user knows.
        self.repeat_for_twins(step);
        self.repeat(step)?;
        self.replay.steps_before.push(steps_before);
        let Some(leg) = Leg::delivered_by(step) else {
            return ControlFlow::Continue(());
        };
        if leg.round_trip.is_completed_by(step) {
            self.replay.missing_quorum = leg.round_trip.missing_quorum_in(self.replay.run.world());
        }
        ControlFlow::Continue(())
    }

    /// Takes the `future` steps of the original on a copy, and makes them the plan.
    fn plan_ahead(&mut self, future: &[&Step]) {
        let mut ahead = self.clone();
        _ = future.iter().try_for_each(|step| ahead.take(step));
        _ = ahead.complete_quorum();
        let position = self.replay.run.step_number() as usize;
        self.replay.plan = Plan::queued(ahead.replay.run.actions().split_off(position));
        self.replay.steps_before = ahead.replay.steps_before;
    }

    /// Reports a quorum that neither run has reached with the reply of `last`, if its size differs.
    fn compare_open_quorum(&mut self, last: &Step) {
        let reply = Leg::delivered_by(last).filter(|leg| leg.is_reply());
        let worlds = [&last.after.world, self.replay.run.world()];
        if let [Some(old), Some(new)] =
            worlds.map(|world| reply?.round_trip.missing_quorum_in(world))
            && old.quorum.size() != new.quorum.size()
        {
            self.replay.missing_quorum = Some(new);
        }
    }

    /// Makes up for the shortfall, if there is one.
    fn complete_quorum(&mut self) -> ControlFlow<()> {
        while let Some(MissingQuorum { round_trip, .. }) = self.replay.missing_quorum {
            let may_help =
                |leg: Leg| self.twins.is_added(leg.acceptor) || self.is_delivered_later(leg);
            let Some(envelope) = self.next_message(round_trip, may_help) else {
                return ControlFlow::Break(());
            };
            self.apply(Action::Deliver(envelope))?;
            self.replay.missing_quorum = round_trip.missing_quorum_in(self.replay.run.world());
        }
        ControlFlow::Continue(())
    }

    /// Applies the action of `step`, unless its process or its message doesn't exist in this run.
    fn repeat(&mut self, step: &Step) -> ControlFlow<()> {
        let world = self.replay.run.world();
        let mut action = step.action.clone();
        let receiver = action.envelope().map(|envelope| envelope.to);
        let mut processes = step.action.involved_processes().chain(receiver);
        if let Some(removed) = processes.find(|process| !world.cluster().contains(*process)) {
            self.replay.left_out.insert(removed);
            return ControlFlow::Continue(());
        }
        if let Action::Partition(partition) = &action
            && world.cluster().is_colocated == step.before.world.cluster().is_colocated
        {
            let twin_of = |machine| self.twins.of_machine(machine, &step.before.world);
            action = partition
                .extended_to(world.cluster(), twin_of)
                .map_or(Action::Heal, Action::Partition);
        }
        // A step can't use a command whose creation was left out.
        if let Action::Resubmit(_, command) = &mut action {
            let Some(id) = world.context().command_named(command.name()) else {
                return ControlFlow::Break(());
            };
            *command = id;
        }
        if let Some(name) = action.proposed_name()
            && step.before.world.context().command_named(name).is_some()
            && world.context().command_named(name).is_none()
        {
            return ControlFlow::Break(());
        }
        if action == Action::Heal && !world.has_network_fault() {
            return ControlFlow::Continue(());
        }
        if let Action::Deliver(envelope) | Action::Drop(envelope) | Action::Duplicate(envelope) =
            &mut action
            && !world.network().contains(envelope)
        {
            let matches = |other: &Message| is_counterpart(other, &envelope.message);
            match world.network().find_on_link(envelope.from, envelope.to, matches) {
                Some(counterpart) => *envelope = counterpart.clone(),
                // A quorum has not needed it, or has needed it earlier.
                None if Leg::of(envelope).is_some() => return ControlFlow::Continue(()),
                None => return ControlFlow::Break(()),
            }
        }
        self.apply(action)
    }

    /// Does to the added processes what `step` does to their twins, as far as that is possible.
    fn repeat_for_twins(&mut self, step: &Step) {
        let twin_of = |process| self.twins.of(process, &step.before.world);
        let actions: Vec<_> = match &step.action {
            Action::Deliver(it) => self.twin_messages(it, twin_of).map(Action::Deliver).collect(),
            Action::Duplicate(it) => {
                self.twin_messages(it, twin_of).map(Action::Duplicate).collect()
            }
            Action::Drop(it) if self.shares_drops => {
                self.twin_messages(it, twin_of).map(Action::Drop).collect()
            }
            // That is how a replica catches up.
            &Action::Resend(replica @ ProcessId::Replica(_)) => {
                let twins = self.twins.added().filter(|&it| twin_of(it) == replica);
                twins.map(Action::Resend).collect()
            }
            &Action::ResendP1a(leader, acceptor) => {
                let acceptors = self.replay.run.world().cluster().acceptors();
                let twins =
                    acceptors.filter(|&it| it != acceptor && twin_of(it.into()) == acceptor.into());
                twins.map(|it| Action::ResendP1a(leader, it)).collect()
            }
            _ => Vec::new(),
        };
        // The reply that completes a quorum in the original does so here too.
        let round_trip = Leg::delivered_by(step).map(|leg| leg.round_trip);
        let completed = round_trip.filter(|it| it.is_completed_by(step));
        for action in actions {
            let missing_quorum =
                completed.and_then(|it| it.missing_quorum_in(self.replay.run.world()));
            if missing_quorum.is_some_and(|it| it.quorum.missing() == 1) {
                self.surplus_replies.push(action);
            } else {
                _ = self.apply(action);
            }
        }
    }

    /// Returns the messages in flight that are to the added processes what `original` is to their twins.
    fn twin_messages(
        &self,
        original: &Envelope,
        twin_of: impl Fn(ProcessId) -> ProcessId,
    ) -> impl Iterator<Item = Envelope> {
        let with_twins = |end| {
            let twins = self.twins.added().filter(|&it| twin_of(it) == end);
            once(end).chain(twins).collect_vec()
        };
        let links = iproduct!(with_twins(original.from), with_twins(original.to)).skip(1);
        let network = self.replay.run.world().network();
        links.filter_map(|(from, to)| {
            let same = network.find_on_link(from, to, |it| *it == original.message);
            same.or_else(|| {
                network.find_on_link(from, to, |it| is_counterpart(it, &original.message))
            })
            .cloned()
        })
    }

    /// Returns the next message of `round_trip`, or of its ballot's phase 1, that `is_allowed`. A
    /// rejection is never added, because it could preempt a leader that carries on in the original.
    fn next_message(
        &self,
        round_trip: RoundTrip,
        is_allowed: impl Fn(Leg) -> bool,
    ) -> Option<Envelope> {
        let phase1 = RoundTrip { slot: None, ..round_trip };
        let messages = self.replay.run.world().deliverable_messages();
        let (_, envelope) = messages
            .filter(|envelope| !envelope.message.is_rejection())
            .filter_map(|envelope| Some((Leg::of(envelope)?, envelope)))
            .filter(|(leg, _)| [phase1, round_trip].contains(&leg.round_trip) && is_allowed(*leg))
            .min_by_key(|(leg, _)| *leg)?;
        Some(envelope.clone())
    }

    fn apply(&mut self, action: Action) -> ControlFlow<()> {
        match self.replay.run.apply(action) {
            Ok(()) => ControlFlow::Continue(()),
            Err(_) => ControlFlow::Break(()),
        }
    }

    fn is_delivered_later(&self, leg: Leg) -> bool {
        let next_index = self.replay.steps_before.len();
        let last = self.last_delivery.get(&leg);
        last.is_some_and(|index| *index >= next_index)
    }
}

/// Returns `true` if two messages differ at most in the contents that depend on the cluster.
fn is_counterpart(one: &Message, other: &Message) -> bool {
    let outline = |it: &Message| (it.kind(), it.request_ballot(), it.slot());
    let is_about_votes = one.request_ballot().is_some() || one.kind() == MessageKind::Decision;
    // Where a command is left out, the later ones have other ids.
    outline(one) == outline(other) && (is_about_votes || one.to_string() == other.to_string())
}

impl Leg {
    /// Returns `None` unless `envelope` is a message of phase 1 or phase 2.
    fn of(envelope: &Envelope) -> Option<Self> {
        let (ballot, slot) = match envelope.message.phase_request()? {
            PhaseRequest::P1a(ballot) => (ballot, None),
            PhaseRequest::P2a(pvalue) => (pvalue.ballot, Some(pvalue.slot)),
        };
        let ((ProcessId::Acceptor(acceptor), _) | (_, ProcessId::Acceptor(acceptor))) =
            (envelope.from, envelope.to)
        else {
            return None;
        };
        Some(Self {
            acceptor,
            round_trip: RoundTrip { ballot, slot },
            kind: envelope.message.kind(),
        })
    }

    fn is_reply(self) -> bool {
        matches!(self.kind, MessageKind::P1b | MessageKind::P2b)
    }

    fn delivered_by(step: &Step) -> Option<Self> {
        let Action::Deliver(envelope) = &step.action else {
            return None;
        };
        Self::of(envelope)
    }
}

impl RoundTrip {
    /// Returns `None` if the leader is not waiting for the replies of this round trip.
    fn missing_quorum_in(self, world: &World) -> Option<MissingQuorum> {
        let leader = &world.leader(self.ballot.leader)?.state;
        let quorum = match self.slot {
            None => leader.scouts.get(&self.ballot)?.quorum(world.context()),
            Some(slot) => {
                let mut commanders = leader.commanders.iter();
                let (_, commander) = commanders
                    .find(|(pvalue, _)| (pvalue.ballot, pvalue.slot) == (self.ballot, slot))?;
                commander.quorum(world.context())
            }
        };
        Some(MissingQuorum { round_trip: self, quorum })
    }

    /// Returns `true` if `step`, which delivers one of its messages, gives the leader its quorum.
    fn is_completed_by(self, step: &Step) -> bool {
        let reply = step.action.envelope();
        let is_rejection = reply.is_some_and(|reply| reply.message.is_rejection());
        let was_waiting = self.missing_quorum_in(&step.before.world).is_some();
        was_waiting && !is_rejection && self.missing_quorum_in(&step.after.world).is_none()
    }
}
