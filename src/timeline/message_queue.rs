//! The messages in flight, in the order in which they were sent.
//!
//! The network is an unordered multiset, so a message's age is tracked here. Each state's queue is
//! derived from the previous one and shares most of its memory.

use std::collections::BTreeSet;
use std::sync::Arc;

use imbl::OrdMap;

use crate::sim::{Envelope, MessageRelevance, Step, World};

/// Number of newest messages that are listed even if they are stale.
const RECENT_MESSAGE_COUNT: usize = 128;

/// Number of steps between two removals of the stale messages that are not recent.
const PRUNING_INTERVAL: u32 = 64;

/// A message in flight, standing for all its identical copies.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct InFlightMessage<'a> {
    /// The message with its sender and receiver.
    pub envelope: &'a Envelope,
    /// The step that sent the newest copy, or 0 if it was in flight in the initial state.
    pub sent_at_step: u32,
}

/// The distinct messages in flight, keyed by the step that sent them and their order within it.
#[derive(Clone, Debug, Default)]
pub(super) struct MessageQueue(OrdMap<(u32, usize), Arc<Envelope>>);

impl MessageQueue {
    /// Returns the queue of an initial state.
    pub(super) fn new(world: &World) -> Self {
        let mut queue = Self::default();
        queue.push_messages(0, world.network().all_copies());
        queue
    }

    /// Returns the queue after `step`, which is step `number` of its run.
    pub(super) fn after_step(&self, number: u32, step: &Step) -> Self {
        let world = &step.after.world;
        let target = step.action.envelope();
        let resent: BTreeSet<_> = step.sent_messages().collect();
        let mut next = self.without(|envelope| {
            // An action on one message removes no other, which saves a lookup for each of them.
            let may_be_gone = target.is_none_or(|target| target == envelope);
            resent.contains(envelope) || may_be_gone && !world.network().contains(envelope)
        });
        next.push_messages(number, step.sent_messages());
        if number.is_multiple_of(PRUNING_INTERVAL) {
            next.remove_old_stale_messages(world);
        }
        next
    }

    pub(super) fn oldest_first(&self) -> impl DoubleEndedIterator<Item = InFlightMessage<'_>> {
        self.0
            .iter()
            .map(|(&(sent_at_step, _), envelope)| InFlightMessage {
                envelope,
                sent_at_step,
            })
    }

    fn push_messages<'a>(&mut self, step: u32, sent: impl Iterator<Item = &'a Envelope>) {
        let mut seen = BTreeSet::new();
        for (index, envelope) in sent.filter(|envelope| seen.insert(*envelope)).enumerate() {
            self.0.insert((step, index), Arc::new(envelope.clone()));
        }
    }

    fn without(&self, is_removed: impl Fn(&Envelope) -> bool) -> Self {
        let mut rest = self.clone();
        for (key, _) in self.0.iter().filter(|(_, envelope)| is_removed(envelope)) {
            rest.0.remove(key);
        }
        rest
    }

    /// Nothing delivers stale messages, so a long run has thousands, and every search for a live
    /// message would have to simulate the delivery of each.
    fn remove_old_stale_messages(&mut self, world: &World) {
        let all = self.0.clone();
        for (key, envelope) in all.iter().rev().skip(RECENT_MESSAGE_COUNT) {
            if !world.is_held(envelope) && world.relevance_of(envelope) == MessageRelevance::Stale {
                self.0.remove(key);
            }
        }
    }
}
