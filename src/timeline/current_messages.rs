//! The messages in flight in the current state, and their digits.

use crate::narration::ViewOptions;
use crate::sim::Envelope;

use super::in_flight::{InFlightMessage, sort_for_display};
use super::message_queue::{DIGIT_COUNT, MessageQueue};
use super::node::{NodeId, ROOT};
use super::tree::RunTree;

/// The message that each digit selects, starting with 1.
pub type MessagesByDigitKey<'a> = [Option<&'a Envelope>; DIGIT_COUNT];

impl RunTree {
    /// Returns the messages in flight: live, early, stale and then held ones, each group oldest
    /// first. A message that has just become stale may still be listed among the live ones.
    ///
    /// Up to nine deliverable messages have a digit. A message keeps its digit while it is
    /// deliverable, and new ones get the lowest free digits. A stale message gets a digit only if
    /// one is free, and loses it if a message that isn't stale would otherwise have none.
    ///
    /// The iterator is lazy: the cost depends only on how many messages the caller takes.
    pub fn messages_in_flight(&self) -> impl DoubleEndedIterator<Item = InFlightMessage> {
        self.message_queue(self.current_node_id())
            .messages(self.world())
    }

    /// Returns the messages that have a digit, in the order of their digits.
    pub fn numbered_messages(&self) -> impl Iterator<Item = InFlightMessage> {
        let queue = self.message_queue(self.current_node_id());
        let holders = queue.messages_by_digit_key().into_iter().flatten();
        holders.map(|envelope| queue.in_flight_message(envelope, self.world()))
    }

    /// Returns the message that has `digit`, from 1 to 9.
    pub fn message_for_digit_key(&self, digit: u8) -> Option<&Envelope> {
        let digits = self
            .message_queue(self.current_node_id())
            .messages_by_digit_key();
        *digits.get(usize::from(digit.checked_sub(1)?))?
    }

    /// Returns the oldest deliverable message that would have an effect now.
    pub fn oldest_live_message(&self) -> Option<&Envelope> {
        self.message_queue(self.current_node_id())
            .oldest_live(self.world())
    }

    /// Returns the newest deliverable message that would have an effect now. Of the messages sent
    /// in one step, it is the first. Messages from crashed senders come last.
    pub fn newest_live_message(&self) -> Option<&Envelope> {
        self.message_queue(self.current_node_id())
            .newest_live(self.world())
    }

    /// Returns all messages in flight, sorted by column and receiver as in the cluster diagram.
    ///
    /// The first call in a state takes time proportional to their number. Use [`Self::messages_in_flight`]
    /// where there may be thousands.
    pub fn messages_in_display_order(&self) -> &[InFlightMessage] {
        self.in_flight_cache.get_or_init(|| {
            let mut messages: Vec<_> = self.messages_in_flight().collect();
            messages
                .sort_by(|a, b| (a.sent_at_step, &a.envelope).cmp(&(b.sent_at_step, &b.envelope)));
            sort_for_display(messages, |message| &message.envelope)
        })
    }

    /// Returns the digit assignment for a page that shows only the messages in `view` and renumbers
    /// them at `first_step`.
    ///
    /// If that differs from the numbering of [`Self::messages_in_flight`], this takes time proportional to
    /// the number of steps since `first_step`.
    pub fn messages_by_digit_key(
        &self,
        view: &ViewOptions,
        first_step: u32,
    ) -> MessagesByDigitKey<'_> {
        let mut processes = self.world().cluster().processes();
        let shows_all =
            view.hidden_messages.is_empty() && processes.all(|id| view.shows_process(id));
        if first_step == 0 && shows_all {
            return self
                .message_queue(self.current_node_id())
                .messages_by_digit_key();
        }
        let is_shown = |envelope: &Envelope| view.shows_message(envelope);
        let first = self.ancestor_at_step(self.current_node_id(), first_step);
        let mut queue = MessageQueue::new(&self.state_at_node(first).world, is_shown);
        for (node, step) in self.steps_between(first, self.current_node_id()) {
            queue = queue.after_step(self.step_number_of(node), step, is_shown);
        }
        let network = self.world().network();
        queue
            .messages_by_digit_key()
            .map(|holder| network.stored_envelope(holder?))
    }

    /// Returns the queue of `node`. Queues are computed on first use, since most runs (those of
    /// lesson checks and exam questions, for example) are never displayed.
    pub(super) fn message_queue(&self, node: NodeId) -> &MessageQueue {
        let has_queue = |node| node == ROOT || self.node(node).message_queue.get().is_some();
        let mut known = node;
        while !has_queue(known) {
            known = self.node(known).parent;
        }
        let initial = || MessageQueue::new(&self.state_at_node(ROOT).world, |_| true);
        let mut queue = self.node(known).message_queue.get_or_init(initial);
        for (id, step) in self.steps_between(known, node) {
            let node = self.node(id);
            let next = || queue.after_step(node.step_number, step, |_| true);
            queue = node.message_queue.get_or_init(next);
        }
        queue
    }
}
