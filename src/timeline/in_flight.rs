//! A message in flight, as the user interface lists it.

use std::collections::BTreeMap;

use crate::sim::{Envelope, MessageRelevance};

/// A message in flight, together with any identical copies of it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct InFlightMessage {
    /// The message with its sender and receiver.
    pub envelope: Envelope,
    /// Number of copies in flight, at least 1.
    pub copies: u32,
    /// The step that sent the newest copy, or 0 if it was in flight in the initial state.
    pub sent_at_step: u32,
    /// Whether delivering it would have an effect.
    pub relevance: MessageRelevance,
    /// Whether it can't be delivered now, because its receiver is down or its link is cut.
    pub is_held: bool,
    /// The key that selects it, from 1 to 9. See [`RunTree::messages_in_flight`](super::RunTree::messages_in_flight).
    pub digit: Option<u8>,
}

/// Sorts `messages` by column and receiver, as the cluster diagram shows them.
///
/// At each receiver, every sender's first message comes before any sender's second. Messages on the
/// same link keep their order.
pub(super) fn sort_for_display<T>(messages: Vec<T>, envelope: impl Fn(&T) -> &Envelope) -> Vec<T> {
    let mut link_lengths = BTreeMap::new();
    let mut keyed = Vec::new();
    for message in messages {
        let link @ [column, receiver, sender] = envelope(&message).display_sort_key();
        let position: &mut u32 = link_lengths.entry(link).or_default();
        keyed.push(((column, receiver, *position, sender), message));
        *position += 1;
    }
    keyed.sort_by_key(|(key, _)| *key);
    keyed.into_iter().map(|(_, message)| message).collect()
}
