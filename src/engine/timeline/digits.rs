//! The digits that pick messages, and the bundles of messages that share one.

use std::sync::Arc;

use rustc_hash::FxHashMap;

use crate::engine::protocol::{Ballot, MessageKind, ProcessId};
use crate::engine::sim::Envelope;

/// What messages have in common if they differ only in their slot and its command, like the p2a
/// messages that a new leader sends to one acceptor.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub struct Bundle {
    ends: [ProcessId; 2],
    kind: MessageKind,
    ballots: [Option<Ballot>; 2],
}

impl Bundle {
    /// Returns the bundle of `envelope`, or `None` if its message names no slot.
    pub fn of(envelope: &Envelope) -> Option<Self> {
        let message = &envelope.message;
        message.slot().map(|_| Self {
            ends: [envelope.from, envelope.to],
            kind: message.kind(),
            ballots: [message.ballot(), message.request_ballot()],
        })
    }
}

/// The message that each of the keys 1 to 9 delivers.
///
/// Only the oldest deliverable message of a [`Bundle`] has a digit. The exception is a message that is
/// sent as the second of a pair, until a third joins them or it is held. When a message is gone, its
/// digit passes to the next of its bundle, or else to its reply. If all nine are in use, a message has
/// to wait for one.
#[derive(Clone, Debug, Default)]
pub struct Digits([Option<Arc<Envelope>>; 9]);

impl Digits {
    /// Returns the digit of `envelope`, from 1 to 9, or `None` if it has none.
    pub fn of(&self, envelope: &Envelope) -> Option<u8> {
        let index = self.holders().iter().position(|it| *it == Some(envelope))?;
        Some(index as u8 + 1)
    }

    /// Returns the message of each digit, in order.
    pub fn holders(&self) -> [Option<&Envelope>; 9] {
        self.0.each_ref().map(Option::as_deref)
    }

    /// Deals the digits to the deliverable `messages`. They come oldest first, each with a flag that
    /// says whether it has just been sent.
    pub(super) fn update(&mut self, mut messages: Vec<(&Arc<Envelope>, bool)>) {
        self.retain_those_due_a_digit(&mut messages);
        for index in 0..self.0.len() {
            let is_due = |holder: &Arc<Envelope>| messages.iter().any(|(it, _)| *it == holder);
            if let Some(gone) = self.0[index].take_if(|holder| !is_due(holder)) {
                self.0[index] = self.heir_of(&gone, &messages);
            }
        }
        for (envelope, _) in messages {
            let Some(free) = self.0.iter().position(Option::is_none) else {
                return;
            };
            if self.of(envelope).is_none() {
                self.0[free] = Some(Arc::clone(envelope));
            }
        }
    }

    fn retain_those_due_a_digit(&self, messages: &mut Vec<(&Arc<Envelope>, bool)>) {
        let mut oldest_and_sizes = FxHashMap::default();
        for &(envelope, _) in messages.iter() {
            if let Some(bundle) = Bundle::of(envelope) {
                oldest_and_sizes.entry(bundle).or_insert((envelope, 0)).1 += 1;
            }
        }
        messages.retain(|&(envelope, is_new)| {
            let Some((oldest, size)) = Bundle::of(envelope).map(|it| oldest_and_sizes[&it]) else {
                return true;
            };
            envelope == oldest || size == 2 && (is_new || self.of(envelope).is_some())
        });
    }

    fn heir_of(
        &self,
        gone: &Envelope,
        messages: &[(&Arc<Envelope>, bool)],
    ) -> Option<Arc<Envelope>> {
        let is_sibling = |it| Bundle::of(gone).is_some() && Bundle::of(it) == Bundle::of(gone);
        let is_reply = |it: &Envelope| (it.from, it.to) == (gone.to, gone.from);
        // The rest of the bundle is older than the reply, and so comes first.
        let mut heirs =
            messages.iter().filter(|(it, is_new)| is_sibling(it) || *is_new && is_reply(it));
        let (heir, _) = heirs.find(|(it, _)| self.of(it).is_none())?;
        Some(Arc::clone(heir))
    }
}
