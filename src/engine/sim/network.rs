//! The messages in flight. Any of them may be delivered next, no matter when it was sent.

use std::iter::repeat_n;
use std::sync::Arc;

use super::Machine;
use crate::engine::protocol::{ClientId, Cluster, CommandId, Message, ProcessId, SharedMap};

/// A message with its sender and receiver.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Envelope {
    /// The sender.
    pub from: ProcessId,
    /// The receiver.
    pub to: ProcessId,
    /// The message.
    pub message: Message,
}

impl Envelope {
    /// Returns `true` if the message stays within one machine. A local message takes no time, can't
    /// be dropped or duplicated, and is not affected by partitions.
    pub(crate) fn is_local(&self, cluster: Cluster) -> bool {
        Machine::hosting(self.from, cluster) == Machine::hosting(self.to, cluster)
    }
}

/// The multiset of messages in flight. Cloning is cheap.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Network {
    /// The map is a persistent tree, so every step copies a few of its nodes. Putting the envelopes
    /// in an `Arc` keeps those nodes small.
    copy_counts: SharedMap<Arc<Envelope>, u32>,
}

impl Network {
    /// Adds one copy of `envelope`.
    pub fn add(&mut self, envelope: Envelope) {
        let copies = self.copy_counts.entry(Arc::new(envelope)).or_default();
        *copies = copies.saturating_add(1);
    }

    /// Removes one copy of `envelope`, if there is one.
    pub(crate) fn remove_one(&mut self, envelope: &Envelope) {
        match self.copy_count(envelope) {
            0 => {}
            1 => _ = self.copy_counts.remove(envelope),
            _ => self.copy_counts[envelope] -= 1,
        }
    }

    /// Returns `true` if at least one copy of `envelope` is in flight.
    pub fn contains(&self, envelope: &Envelope) -> bool {
        self.copy_counts.contains_key(envelope)
    }

    /// Returns the number of copies of `envelope` in flight.
    pub fn copy_count(&self, envelope: &Envelope) -> u32 {
        self.copy_counts.get(envelope).copied().unwrap_or(0)
    }

    /// Returns the distinct messages in sorted order, each with its number of copies.
    pub fn messages_with_copy_counts(&self) -> impl ExactSizeIterator<Item = (&Envelope, u32)> {
        self.copy_counts.iter().map(|(envelope, copies)| (envelope.as_ref(), *copies))
    }

    /// Returns the messages in sorted order, once per copy.
    pub fn all_copies(&self) -> impl Iterator<Item = &Envelope> {
        self.copy_counts
            .iter()
            .flat_map(|(envelope, copies)| repeat_n(envelope.as_ref(), *copies as usize))
    }

    /// Returns the distinct messages sent by `from`, in sorted order.
    pub fn messages_from(&self, from: ProcessId) -> impl Iterator<Item = &Envelope> {
        let lowest_id = ClientId(0).into();
        self.iter_starting_at_link(from, lowest_id)
            .take_while(move |envelope| envelope.from == from)
    }

    /// Returns the distinct messages from `from` to `to`, in sorted order.
    pub(crate) fn messages_on_link(
        &self,
        from: ProcessId,
        to: ProcessId,
    ) -> impl Iterator<Item = &Envelope> {
        self.iter_starting_at_link(from, to)
            .take_while(move |envelope| envelope.from == from && envelope.to == to)
    }

    /// Returns the first message from `from` to `to` for which `matches` returns `true`.
    pub(crate) fn find_on_link(
        &self,
        from: impl Into<ProcessId>,
        to: impl Into<ProcessId>,
        matches: impl Fn(&Message) -> bool,
    ) -> Option<&Envelope> {
        self.messages_on_link(from.into(), to.into()).find(|envelope| matches(&envelope.message))
    }

    fn iter_starting_at_link(
        &self,
        from: ProcessId,
        to: ProcessId,
    ) -> impl Iterator<Item = &Envelope> {
        // The message that sorts before all others.
        let message = Message::Request { command: CommandId::MIN };
        self.copy_counts
            .range(Envelope { from, to, message }..)
            .map(|(envelope, _)| envelope.as_ref())
    }

    /// Removes all copies of the messages for which `keep` returns `false`.
    pub fn retain(&mut self, mut keep: impl FnMut(&Envelope) -> bool) {
        self.copy_counts.retain(|envelope, _| keep(envelope));
    }
}
