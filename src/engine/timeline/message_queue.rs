//! Tracks the age of the messages in flight, and picks the one to deliver by default.
//!
//! The network itself is an unordered multiset. Each state's queue is derived from the previous
//! state's queue, and shares most of its memory. A message is deliverable unless its receiver is
//! down or its link is cut.

use std::collections::BTreeSet;
use std::sync::Arc;

use imbl::OrdMap;
use itertools::Itertools;
use rustc_hash::FxHashMap;

use super::digits::{Bundle, Candidate, Digits, SendOrder};
use super::rows::LabelRows;
use crate::engine::protocol::{Message, OnPreempted, ProcessId};
use crate::engine::sim::{Action, Envelope, Step, World, in_order_to_ask};

/// A message in flight. Identical copies count as one message.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct InFlightMessage<'a> {
    /// The message with its sender and receiver.
    pub envelope: &'a Envelope,
    /// The step that sent the newest copy, or 0 if it was in flight in the initial state.
    pub sent_at_step: u32,
}

/// The distinct messages in flight.
#[derive(Clone, Debug, Default)]
pub(super) struct MessageQueue {
    /// Sorted by [bundle](super::digits), and oldest first within each bundle. In a duel, most
    /// messages wait in a few long bundles, and only the three oldest of each affect the digits.
    messages: OrdMap<(Option<Bundle>, SendOrder), Arc<Envelope>>,
    /// The [digits](super::digits) of the messages.
    pub(super) digits: Digits,
    /// The row on screen of each message that has a digit.
    pub(super) rows: LabelRows,
}

/// The priority of a link from one process to another. Earlier variants are delivered first. All
/// messages on a link share its priority, so they stay in order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum LinkPriority {
    /// From an acceptor to a leader whose election is under way.
    ElectionReply,
    /// From a leader whose election is under way to an acceptor.
    ElectionRequest,
    /// A link that carries a rejection. It comes early, so that a preemption happens right after
    /// the step that caused it.
    Rejection,
    Ordinary,
    /// An ordinary request to an acceptor. It comes late, so that the reply to one request is
    /// delivered before the next request. That keeps few messages in flight.
    ToAcceptor,
    /// A link with messages that are left over from an election. It comes last, so that those
    /// messages aren't delivered between the end of the election and the winner's phase 2.
    Leftover,
}

impl LinkPriority {
    fn of(from: ProcessId, to: ProcessId, world: &World) -> Self {
        let (leader, is_request) = match (from, to) {
            (ProcessId::Leader(id), ProcessId::Acceptor(_)) => (world.leader_state(id), true),
            (ProcessId::Acceptor(_), ProcessId::Leader(id)) => (world.leader_state(id), false),
            _ => return Self::Ordinary,
        };
        let carries = |matches: fn(&Message) -> bool| {
            world.network().find_on_link(from, to, matches).is_some()
        };
        let carries_phase1 =
            carries(|message| matches!(message, Message::P1a { .. } | Message::P1b { .. }));
        let is_duel = world.context().options.on_preempted == OnPreempted::Rescout;
        // In a duel, a link keeps the priority of an election for as long as it carries a p1a or a
        // p1b, even if the leader has already won.
        if leader.is_scouting() || is_duel && carries_phase1 {
            return if is_request { Self::ElectionRequest } else { Self::ElectionReply };
        }
        // In a duel, rejections get no special priority. If they did, the first rejection would
        // start a new election at once, and the old ballot's remaining requests would be rejected
        // in the middle of that election. With equal priorities, those requests are delivered
        // before the first rejection, because they are older.
        if !is_duel && carries(Message::is_rejection) {
            return Self::Rejection;
        }

        // The *successor* is the leader that has taken over from `leader`, if any. Only an active
        // leader counts, because a leader that is still in phase 1 may never win. For example, a
        // partition may cut it off.
        let active = world.cluster().leaders().filter(|&id| world.leader_state(id).active);
        let successor = world.current_leader_among(active).filter(|other| other.id != leader.id);
        // While the successor is in phase 2, the messages of the other leaders wait. A duel is the
        // exception, because it continues only if the loser is rejected before the winner has
        // collected its votes.
        let waits_for_successor =
            !is_duel && successor.is_some_and(|successor| !successor.commanders.is_empty());
        if waits_for_successor || is_request && carries_phase1 {
            return Self::Leftover;
        }
        // Don't delay the requests of a leader that has been replaced but is still active. During
        // the delay, that leader would receive more proposals, and would pile up p2a messages that
        // can't succeed.
        let is_outdated = leader.active && successor.is_some();
        if is_request && !is_outdated { Self::ToAcceptor } else { Self::Ordinary }
    }
}

impl MessageQueue {
    /// Returns the queue of an initial state.
    pub(super) fn new(world: &World) -> Self {
        let mut queue = Self::default();
        queue.push_messages(0, world.network().all_copies());
        queue.reassign_digits(world, |_| true);
        queue
    }

    /// Returns the queue after `step`, which is step `number` of its run. Only messages that
    /// satisfy `is_shown` get a digit.
    pub(super) fn after_step(
        &self,
        number: u32,
        step: &Step,
        is_shown: impl Fn(&Envelope) -> bool,
    ) -> Self {
        let (before, after) = (step.before.world.network(), step.after.world.network());
        // Looking up every message in the network is slow, and only a machine that loses its memory
        // can remove messages that the action doesn't name.
        let erases_memory =
            matches!(step.action, Action::Crash(_) | Action::Restart(_) | Action::Wipe(_));
        let may_be_gone = if erases_memory {
            before.messages_with_copy_counts().map(|(envelope, _)| envelope).collect()
        } else {
            Vec::from_iter(step.action.envelope())
        };
        let gone = may_be_gone.into_iter().filter(|envelope| !after.contains(envelope));
        let resent = step.messages_put_in_flight().filter(|envelope| before.contains(envelope));
        let mut next = self.without(&gone.chain(resent).collect());
        next.push_messages(number, step.messages_put_in_flight());
        next.update_digits(&step.after.world, is_shown, |order| order.step == number);
        next
    }

    /// Returns a copy of the queue that lacks the `removed` messages.
    fn without(&self, removed: &BTreeSet<&Envelope>) -> Self {
        let bundles: BTreeSet<_> = removed.iter().copied().map(Bundle::of).collect();
        let mut queue = self.clone();
        for bundle in bundles {
            let matches = self
                .messages
                .range((bundle, SendOrder::default())..)
                .take_while(|((other, _), _)| *other == bundle)
                .filter(|(_, envelope)| removed.contains(envelope.as_ref()));
            // A step usually removes one of the oldest messages, so stop once all have been found.
            for (key, _) in matches.take(removed.len()) {
                queue.messages.remove(key);
            }
        }
        queue
    }

    pub(super) fn oldest_first(&self) -> impl DoubleEndedIterator<Item = InFlightMessage<'_>> {
        self.messages
            .iter()
            .sorted_by_key(|((_, order), _)| order)
            .map(|((_, order), envelope)| InFlightMessage { envelope, sent_at_step: order.step })
    }

    /// Returns the oldest deliverable message of the most urgent [`LinkPriority`]. Messages to or
    /// from a slowed-down node come after the others, and messages from a node that has crashed
    /// come last. The `p1a` messages of one broadcast may be delivered out of order: see
    /// [`next_p1a_of_oldest_broadcast`].
    pub(super) fn next_to_deliver(&self, world: &World) -> Option<&Envelope> {
        let deliverable = self
            .oldest_first()
            .map(|sent| sent.envelope)
            .filter(|envelope| !world.is_held(envelope));
        // Compute each link's priority only once. It depends on all of the link's messages, and
        // there may be hundreds of them.
        let mut priorities = FxHashMap::default();
        let most_urgent = deliverable.min_set_by_key(|&&Envelope { from, to, .. }| {
            let is_slow = world.is_slow(from) || world.is_slow(to);
            let priority =
                priorities.entry((from, to)).or_insert_with(|| LinkPriority::of(from, to, world));
            (!world.is_up(from), is_slow, *priority)
        });
        next_p1a_of_oldest_broadcast(&most_urgent, world).or(most_urgent.first().copied())
    }

    fn push_messages<'a>(&mut self, step: u32, sent: impl Iterator<Item = &'a Envelope>) {
        let mut seen = BTreeSet::new();
        for (index, envelope) in (0..).zip(sent.filter(|envelope| seen.insert(*envelope))) {
            let key = (Bundle::of(envelope), SendOrder { step, index });
            self.messages.insert(key, Arc::new(envelope.clone()));
        }
    }

    /// Gives an unused digit to each deliverable message that should have one but doesn't.
    pub(super) fn assign_free_digits(&mut self, world: &World) {
        self.update_digits(world, |_| true, |_| false);
    }

    /// Clears all digits, and assigns new ones to the deliverable messages that satisfy `is_shown`.
    /// The oldest message gets digit 1.
    pub(super) fn reassign_digits(&mut self, world: &World, is_shown: impl Fn(&Envelope) -> bool) {
        (self.digits, self.rows) = Default::default();
        self.update_digits(world, is_shown, |_| true);
    }

    /// Updates the digits and their rows. Only deliverable messages that satisfy `is_shown` get a
    /// digit. `is_new` says which messages count as just sent.
    fn update_digits(
        &mut self,
        world: &World,
        is_shown: impl Fn(&Envelope) -> bool,
        is_new: impl Fn(SendOrder) -> bool,
    ) {
        let bundles = self.messages.iter().chunk_by(|((bundle, _), _)| bundle);
        self.digits.update(bundles.into_iter().map(|(bundle, messages)| {
            let candidates = messages
                .filter(|(_, envelope)| is_shown(envelope) && !world.is_held(envelope))
                .map(|(&(_, order), envelope)| Candidate {
                    envelope,
                    order,
                    is_new: is_new(order),
                });
            (*bundle, candidates)
        }));
        self.rows = self.rows.updated_for(&self.digits);
    }
}

/// If `oldest_first` begins with the `p1a` messages of a running scout, returns the one to deliver
/// next, in the order of [`in_order_to_ask`].
///
/// Only the `p1a` messages at the front of the list are considered. If a later `p1a` could move
/// ahead of other messages, each ballot in a duel would overtake the previous one, and the third
/// acceptor would starve.
fn next_p1a_of_oldest_broadcast<'a>(
    oldest_first: &[&'a Envelope],
    world: &World,
) -> Option<&'a Envelope> {
    let request @ Message::P1a { ballot } = &oldest_first.first()?.message else {
        return None;
    };
    let scout = world.leader_state(ballot.leader).scouts.get(ballot)?;
    let p1a_to = |acceptor| {
        let mut broadcast = oldest_first.iter().take_while(|envelope| envelope.message == *request);
        broadcast.find(|envelope| envelope.to == ProcessId::Acceptor(acceptor)).copied()
    };
    let receivers = scout.waitfor.iter().filter(|&acceptor| p1a_to(acceptor).is_some());
    p1a_to(in_order_to_ask(world, scout, receivers).next()?)
}
