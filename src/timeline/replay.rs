//! Replays a run in another cluster, or with other quorum sizes.
//!
//! The same actions happen in the same order, except for those of processes that no longer exist.
//! Two kinds of delivery are added:
//!
//! - A message that has reached every running acceptor also reaches the new ones.
//! - A leader that had a quorum gets one before the run goes on: from replies that would have come
//!   later anyway, or else from the new acceptors. If it can't, the replay stops there.
//!
//! Nothing follows the last step, so its quorum may fall short. That is what the user asked about.
//!
//! If the original loses messages, the new acceptors are left with some that it never delivers. Those
//! that can no longer count are dropped, so that they don't bury the ones that matter.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use super::run_tree::RunTree;
use crate::protocol::{
    AcceptorId, AcceptorSet, Ballot, Cluster, LeaderId, Message, MessageKind, ProcessId, Quorum,
    Slot,
};
use crate::sim::{Action, Envelope, Setup, SetupError, Step, World};

/// The result of replaying a run up to its current step.
pub struct Replay {
    /// The new run, at the step that corresponds to the last one of the original. Any steps ahead
    /// make up for the `shortfall`.
    pub run: RunTree,
    /// For each step of the original that was repeated or left out, the number of steps that come
    /// before it in the new run. If the replay has stopped early, the later steps are missing.
    pub steps_before: Vec<u32>,
    /// The new acceptors that completed an earlier quorum, each with the last leader that it helped.
    pub helpers: BTreeMap<AcceptorId, LeaderId>,
    /// The processes that no longer exist, and whose steps were therefore left out.
    pub left_out: BTreeSet<ProcessId>,
    /// The quorum at which the replay has stopped. If it hasn't stopped early, this is the one that
    /// the last step counts toward, provided that the original reached it or needed another size.
    pub shortfall: Option<Shortfall>,
}

/// A leader that is still waiting for replies.
#[derive(Clone, Copy, Debug)]
pub struct Shortfall {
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
    /// Replays the steps that lead to the current state of `original`, starting from `setup`. The
    /// new run has no clock and no captions.
    ///
    /// # Errors
    ///
    /// Returns a [`SetupError`] if `setup` is invalid.
    pub fn new(original: &RunTree, setup: Setup) -> Result<Self, SetupError> {
        let steps = original.steps_to_node(original.current_node_id());
        let deliveries = steps.iter().enumerate();
        let deliveries = deliveries.filter_map(|(index, it)| Some((Leg::delivered_by(it)?, index)));
        let new_ids = original.setup().cluster.acceptors..setup.cluster.acceptors;
        let mut replayer = Replayer {
            new_acceptors: new_ids.map(AcceptorId).collect(),
            replay: Self {
                run: RunTree::new(setup)?,
                steps_before: Vec::new(),
                helpers: BTreeMap::new(),
                left_out: BTreeSet::new(),
                shortfall: None,
            },
            original_cluster: original.setup().cluster,
            last_delivery: deliveries.collect(),
            delivered: BTreeMap::new(),
        };
        let flow = steps.iter().try_for_each(|step| replayer.take(step));
        if let (ControlFlow::Continue(()), Some(last)) = (flow, steps.last()) {
            replayer.queue_missing_replies();
            replayer.compare_open_quorum(last);
        }
        Ok(replayer.replay)
    }
}

/// A [`Replay`] in progress.
struct Replayer {
    replay: Replay,
    original_cluster: Cluster,
    /// The acceptors that only the new initial configuration has. They may have been standbys.
    new_acceptors: AcceptorSet,
    /// The index of the last step of the original that delivers each message.
    last_delivery: BTreeMap<Leg, usize>,
    /// The acceptors whose request or reply the original has delivered so far.
    delivered: BTreeMap<(RoundTrip, MessageKind), AcceptorSet>,
}

impl Replayer {
    /// Takes `step` of the original, with the deliveries that go before and after it.
    fn take(&mut self, step: &Step) -> ControlFlow<()> {
        self.complete_quorum()?;
        let steps_before = self.replay.run.step_number();
        self.repeat(step)?;
        self.replay.steps_before.push(steps_before);
        let Some(leg) = Leg::delivered_by(step) else {
            return ControlFlow::Continue(());
        };
        self.include_new_acceptors(leg, &step.after.world)?;
        if leg.round_trip.is_completed_by(step) {
            self.replay.shortfall = leg.round_trip.shortfall_in(self.replay.run.world());
        }
        ControlFlow::Continue(())
    }

    /// Records the deliveries that make up for the shortfall as the steps ahead. The default schedule
    /// could pick an acceptor that has helped a rival.
    fn queue_missing_replies(&mut self) {
        let (helpers, shortfall) = (self.replay.helpers.clone(), self.replay.shortfall);
        let end = self.replay.run.current_node_id();
        _ = self.complete_quorum();
        self.replay.run.jump(end);
        (self.replay.helpers, self.replay.shortfall) = (helpers, shortfall);
    }

    /// Reports a quorum that neither run has reached with the reply of `last`, if its size differs.
    fn compare_open_quorum(&mut self, last: &Step) {
        let reply = Leg::delivered_by(last).filter(|leg| leg.is_reply());
        let worlds = [&last.after.world, self.replay.run.world()];
        if let [Some(old), Some(new)] = worlds.map(|world| reply?.round_trip.shortfall_in(world))
            && old.quorum.size() != new.quorum.size()
        {
            self.replay.shortfall = Some(new);
        }
    }

    /// Makes up for the shortfall, if there is one.
    fn complete_quorum(&mut self) -> ControlFlow<()> {
        let mut helpers = Vec::new();
        while let Some(Shortfall { round_trip, .. }) = self.replay.shortfall {
            let may_help = |leg: Leg| self.is_new(leg.acceptor) || self.is_delivered_later(leg);
            let Some((leg, envelope)) = self.next_message(round_trip, may_help) else {
                return ControlFlow::Break(());
            };
            self.apply(Action::Deliver(envelope))?;
            if leg.is_reply() && leg.round_trip == round_trip && self.is_new(leg.acceptor) {
                helpers.push((leg.acceptor, round_trip.ballot.leader));
            }
            self.replay.shortfall = round_trip.shortfall_in(self.replay.run.world());
        }
        self.replay.helpers.extend(helpers);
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
        // A partition doesn't say on which side the new processes are.
        if matches!(action, Action::Partition(_)) && world.cluster() != self.original_cluster {
            return ControlFlow::Break(());
        }
        if let Action::Deliver(envelope) | Action::Drop(envelope) | Action::Duplicate(envelope) =
            &mut action
            && !world.network().contains(envelope)
            && let Some(leg) = Leg::of(envelope)
        {
            let mut in_flight = world.network().sent_by(envelope.from);
            match in_flight.find(|other| Leg::of(other) == Some(leg)) {
                Some(counterpart) => *envelope = counterpart.clone(),
                None => return ControlFlow::Continue(()),
            }
        }
        // The drops come first, so that the replay doesn't end on one that the user didn't make.
        self.drop_stale_messages(&step.before.world)?;
        self.apply(action)
    }

    /// Drops the added acceptors' messages that can no longer count, unless `original` still has a
    /// message of the same round trip in flight. Rejections are kept, because otherwise the replay of
    /// a run without losses would contain drops.
    fn drop_stale_messages(&mut self, original: &World) -> ControlFlow<()> {
        let world = self.replay.run.world();
        let in_flight = original.network().all_copies().filter_map(Leg::of);
        let under_way: BTreeSet<_> = in_flight.map(|leg| leg.round_trip).collect();
        let is_stale = |leg: Leg| {
            let is_added = !self.original_cluster.contains(leg.acceptor.into());
            is_added && !under_way.contains(&leg.round_trip) && !leg.can_count_in(world)
        };
        let stale = world
            .network()
            .all_copies()
            .filter(|envelope| !envelope.message.is_rejection())
            .filter(|envelope| Leg::of(envelope).is_some_and(is_stale))
            .filter(|envelope| world.check_droppable(envelope).is_ok());
        let drops: Vec<_> = stale.cloned().map(Action::Drop).collect();
        drops.into_iter().try_for_each(|drop| self.apply(drop))
    }

    /// Takes note that the original has delivered `leg`, and is now at `world`. Once that is true of
    /// every running acceptor, the new ones catch up.
    fn include_new_acceptors(&mut self, leg: Leg, world: &World) -> ControlFlow<()> {
        let delivered = self
            .delivered
            .entry((leg.round_trip, leg.kind))
            .or_default();
        delivered.insert(leg.acceptor);
        let mut acceptors = (0..self.original_cluster.acceptors).map(AcceptorId);
        if acceptors.any(|id| world.is_up(id.into()) && !delivered.contains(id)) {
            return ControlFlow::Continue(());
        }
        // The kinds are in the order of the protocol, so no new acceptor gets ahead of the others.
        let new_acceptors = self.new_acceptors;
        let is_behind = |it: Leg| new_acceptors.contains(it.acceptor) && it.kind <= leg.kind;
        while let Some((_, envelope)) = self.next_message(leg.round_trip, is_behind) {
            self.apply(Action::Deliver(envelope))?;
        }
        ControlFlow::Continue(())
    }

    /// Returns the next message of `round_trip`, or of its ballot's phase 1, that `is_allowed`. A
    /// rejection is never added, because it could preempt a leader that carries on in the original.
    fn next_message(
        &self,
        round_trip: RoundTrip,
        is_allowed: impl Fn(Leg) -> bool,
    ) -> Option<(Leg, Envelope)> {
        let phase1 = RoundTrip {
            slot: None,
            ..round_trip
        };
        // Quorums that overlap more than they must would make the larger cluster look safer.
        let has_helped_rival = |acceptor| {
            let leader = self.replay.helpers.get(&acceptor);
            leader.is_some_and(|leader| *leader != round_trip.ballot.leader)
        };
        let messages = self.replay.run.world().deliverable_messages();
        let (leg, envelope) = messages
            .filter(|envelope| !envelope.message.is_rejection())
            .filter_map(|envelope| Some((Leg::of(envelope)?, envelope)))
            .filter(|(leg, _)| [phase1, round_trip].contains(&leg.round_trip) && is_allowed(*leg))
            .min_by_key(|(leg, _)| (has_helped_rival(leg.acceptor), *leg))?;
        Some((leg, envelope.clone()))
    }

    fn apply(&mut self, action: Action) -> ControlFlow<()> {
        match self.replay.run.apply(action) {
            Ok(()) => ControlFlow::Continue(()),
            Err(_) => ControlFlow::Break(()),
        }
    }

    fn is_new(&self, acceptor: AcceptorId) -> bool {
        self.new_acceptors.contains(acceptor)
    }

    fn is_delivered_later(&self, leg: Leg) -> bool {
        let next_index = self.replay.steps_before.len();
        let last = self.last_delivery.get(&leg);
        last.is_some_and(|index| *index >= next_index)
    }
}

impl Leg {
    /// Returns `None` unless `envelope` is a message of phase 1 or phase 2.
    fn of(envelope: &Envelope) -> Option<Self> {
        let (ballot, slot) = match envelope.message {
            Message::P1a { ballot } | Message::P1b { to: ballot, .. } => (ballot, None),
            Message::P2a { pvalue } | Message::P2b { to: pvalue, .. } => {
                (pvalue.ballot, Some(pvalue.slot))
            }
            Message::Request { .. }
            | Message::Response { .. }
            | Message::Propose { .. }
            | Message::Decision { .. }
            | Message::Learn { .. }
            | Message::Ping { .. }
            | Message::Pong { .. }
            | Message::Adopted { .. }
            | Message::Preempted { .. }
            | Message::Progress { .. }
            | Message::Collect { .. } => return None,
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

    /// Returns `false` for a reply that no leader is waiting for. If `world` runs correct Paxos, it
    /// also returns `false` for a request to an acceptor that has adopted a higher ballot.
    fn can_count_in(self, world: &World) -> bool {
        if self.is_reply() {
            return self.round_trip.shortfall_in(world).is_some();
        }
        let is_overtaken = world.promised_ballot(self.acceptor) > Some(self.round_trip.ballot);
        !is_overtaken || !world.context().is_correct_paxos()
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
    fn shortfall_in(self, world: &World) -> Option<Shortfall> {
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
        Some(Shortfall {
            round_trip: self,
            quorum,
        })
    }

    /// Returns `true` if `step`, which delivers one of its messages, gives the leader its quorum.
    fn is_completed_by(self, step: &Step) -> bool {
        let reply = step.action.envelope();
        let is_rejection = reply.is_some_and(|reply| reply.message.is_rejection());
        let was_waiting = self.shortfall_in(&step.before.world).is_some();
        was_waiting && !is_rejection && self.shortfall_in(&step.after.world).is_none()
    }
}
