//! Assigns the keyboard's number keys, 1 to 9, to the messages in flight.
//!
//! A message's *digit* is the number key that delivers it. The screen shows the digit beside the
//! message.
//!
//! A *bundle* is a set of messages that differ only in their slot and command. For example, the p2a
//! messages that a new leader sends to one acceptor are a bundle. A bundle usually shares one
//! digit, which delivers its messages one at a time, oldest first. [`Digits`] has the exact rules.

use std::sync::Arc;

use itertools::{Itertools, chain};

use crate::engine::protocol::{Ballot, MessageKind, ProcessId};
use crate::engine::sim::Envelope;

/// Identifies a bundle by what its messages have in common.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct Bundle {
    sender_and_receiver: [ProcessId; 2],
    kind: MessageKind,
    /// The message's own ballot, and the ballot of the request that it makes or answers. They
    /// differ only in a rejection.
    ballots: [Option<Ballot>; 2],
}

impl Bundle {
    /// Returns the bundle of `envelope`, or `None` if its message names no slot.
    pub fn of(envelope: &Envelope) -> Option<Self> {
        let message = &envelope.message;
        message.slot().map(|_| Self {
            sender_and_receiver: [envelope.from, envelope.to],
            kind: message.kind(),
            ballots: [message.ballot(), message.request_ballot()],
        })
    }
}

/// The position of a message in the order of sending. Older messages sort first.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug, Default)]
pub(super) struct SendOrder {
    /// The step that sent the message.
    pub(super) step: u32,
    /// The message's position among the messages of that step.
    pub(super) index: u32,
}

/// A deliverable message that may get a digit.
pub(super) struct Candidate<'a> {
    pub(super) envelope: &'a Arc<Envelope>,
    pub(super) order: SendOrder,
    /// Whether the latest step sent the message.
    pub(super) is_new: bool,
}

/// The message that each of the keys 1 to 9 delivers.
///
/// - In a [`Bundle`], only the oldest deliverable message has a digit.
/// - As an exception, a newly sent message gets its own digit if it is one of only two messages in
///   its bundle. It loses the digit if the bundle grows to three, or if a crash or partition blocks
///   its delivery.
/// - When a message loses its digit, usually by being delivered, the digit passes to the next
///   message of the bundle. If the bundle has no next message, the digit passes to the
///   receiver's reply, so that pressing the same key again delivers that reply.
/// - If all nine digits are in use, further messages wait for a free digit.
#[derive(Clone, Debug, Default)]
pub struct Digits {
    envelopes: [Option<Arc<Envelope>>; 9],
}

impl Digits {
    /// Returns the digit of `envelope`, from 1 to 9, or `None` if it has none.
    pub fn of(&self, envelope: &Envelope) -> Option<u8> {
        let index = self.envelopes().iter().position(|owner| *owner == Some(envelope))?;
        Some(index as u8 + 1)
    }

    /// Returns the messages that the keys 1 to 9 deliver, with `None` for an unused key.
    pub(crate) fn envelopes(&self) -> [Option<&Envelope>; 9] {
        self.envelopes.each_ref().map(Option::as_deref)
    }

    /// Reassigns the digits after a step. `bundles` lists the deliverable messages of each bundle,
    /// oldest first. The messages that belong to no bundle are listed under `None`.
    pub(super) fn update<'a>(
        &mut self,
        bundles: impl Iterator<Item = (Option<Bundle>, impl Iterator<Item = Candidate<'a>>)>,
    ) {
        let mut eligible = Vec::new();
        for (bundle, messages) in bundles {
            match bundle {
                Some(_) => eligible.extend(self.eligible_in_bundle(messages)),
                None => eligible.extend(messages),
            }
        }
        eligible.sort_by_key(|message| message.order);
        let is_eligible =
            |owner: &Arc<Envelope>| eligible.iter().any(|message| message.envelope == owner);
        for index in 0..self.envelopes.len() {
            if let Some(old_owner) = self.envelopes[index].take_if(|owner| !is_eligible(owner)) {
                self.envelopes[index] = self.successor_of(&old_owner, &eligible);
            }
        }
        for Candidate { envelope, .. } in eligible {
            let Some(free) = self.envelopes.iter().position(Option::is_none) else {
                return;
            };
            if !self.has_digit(envelope) {
                self.envelopes[free] = Some(Arc::clone(envelope));
            }
        }
    }

    fn has_digit(&self, envelope: &Envelope) -> bool {
        self.of(envelope).is_some()
    }

    /// Returns the messages of one bundle that may have a digit of their own.
    fn eligible_in_bundle<'a>(
        &self,
        mut oldest_first: impl Iterator<Item = Candidate<'a>>,
    ) -> impl Iterator<Item = Candidate<'a>> {
        let first = oldest_first.next();
        let only_other = oldest_first.exactly_one().ok();
        chain(first, only_other.filter(|second| second.is_new || self.has_digit(second.envelope)))
    }

    /// Returns the message that takes over the digit of `old_owner`.
    fn successor_of(
        &self,
        old_owner: &Envelope,
        messages: &[Candidate<'_>],
    ) -> Option<Arc<Envelope>> {
        let bundle = Bundle::of(old_owner);
        // `messages` is sorted oldest first, and the reply has only just been sent. The search
        // therefore finds the bundle's next message, if there is one, before it reaches the reply.
        let successor = messages.iter().find(|&&Candidate { envelope, is_new, .. }| {
            let is_same_bundle = bundle.is_some() && Bundle::of(envelope) == bundle;
            let is_reply = is_new && (envelope.from, envelope.to) == (old_owner.to, old_owner.from);
            (is_same_bundle || is_reply) && !self.has_digit(envelope)
        })?;
        Some(Arc::clone(successor.envelope))
    }
}
