//! The keys 1 to 9, each of which selects a message in flight.

use std::collections::BTreeMap;

use crate::narration::ViewOptions;
use crate::sim::{Envelope, MessageRelevance, World};

use super::message_queue::MessageQueue;
use super::tree::NodeId;

/// Maximum number of states that are numbered at once. After a longer jump to a new state, the
/// numbering starts afresh this many steps earlier.
const MAX_REPLAYED_STATES: usize = 100;

/// The message that each digit selects in one state.
///
/// Only deliverable messages have a digit. A message keeps its digit from step to step, and new
/// ones get the lowest free digits, oldest first if there are too few. A stale message gets a digit
/// only if one is free, and loses it if a message that isn't stale would otherwise have none.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct DigitKeys([Option<Envelope>; 9]);

impl DigitKeys {
    /// Returns the digit that selects `envelope`, from 1 to 9.
    pub fn digit_of(&self, envelope: &Envelope) -> Option<u8> {
        let mut digits = (1..).zip(&self.0);
        digits.find_map(|(digit, holder)| (holder.as_ref() == Some(envelope)).then_some(digit))
    }

    /// Updates the digits for the next state, which has `world` and `queue`.
    fn reassign(&mut self, queue: &MessageQueue, world: &World, view: &ViewOptions) {
        let deliverable = || {
            let envelopes = queue.oldest_first().map(|message| message.envelope);
            envelopes.filter(|envelope| !world.is_held(envelope))
        };
        let is_stale =
            |envelope: &Envelope| world.relevance_of(envelope) == MessageRelevance::Stale;
        for key in &mut self.0 {
            key.take_if(|holder| !deliverable().any(|envelope| envelope == holder));
        }
        let free_count = self.0.iter().filter(|key| key.is_none()).count();
        let stale_keys: Vec<_> = (0..self.0.len())
            .filter(|&index| self.0[index].as_ref().is_some_and(is_stale))
            .collect();

        let waiting =
            || deliverable().filter(|&it| view.shows_message(it) && self.digit_of(it).is_none());
        let mut newcomers: Vec<_> = waiting()
            .filter(|envelope| !is_stale(envelope))
            .take(free_count + stale_keys.len())
            .collect();
        let spare_count = free_count.saturating_sub(newcomers.len());
        newcomers.extend(waiting().filter(|it| is_stale(it)).take(spare_count));

        let missing_count = newcomers.len().saturating_sub(free_count);
        for &index in &stale_keys[..missing_count] {
            self.0[index] = None;
        }
        let free_keys = self.0.iter_mut().filter(|key| key.is_none());
        for (key, envelope) in free_keys.zip(in_display_order(newcomers)) {
            *key = Some(envelope.clone());
        }
    }
}

/// The digits of the states that have been displayed in one view.
#[derive(Clone, Debug, Default)]
pub(super) struct DigitKeyCache {
    view: ViewOptions,
    by_node: BTreeMap<NodeId, DigitKeys>,
}

impl DigitKeyCache {
    /// Returns the digits of the first of `states`, which is followed by its ancestors.
    pub(super) fn get_or_assign<'a>(
        &mut self,
        view: &ViewOptions,
        states: impl Iterator<Item = (NodeId, &'a MessageQueue, &'a World)>,
    ) -> DigitKeys {
        if self.view != *view {
            self.view.clone_from(view);
            self.by_node.clear();
        }
        let mut digits = DigitKeys::default();
        let mut unnumbered = Vec::new();
        for state @ (node, ..) in states.take(MAX_REPLAYED_STATES) {
            if let Some(known) = self.by_node.get(&node) {
                digits.clone_from(known);
                break;
            }
            unnumbered.push(state);
        }
        for (node, queue, world) in unnumbered.into_iter().rev() {
            digits.reassign(queue, world, view);
            self.by_node.insert(node, digits.clone());
        }
        digits
    }
}

/// Sorts `envelopes` by column and receiver, as the cluster diagram shows them.
///
/// At each receiver, every sender's first message comes before any sender's second. Messages on the
/// same link keep their order.
fn in_display_order(envelopes: Vec<&Envelope>) -> impl Iterator<Item = &Envelope> {
    let mut link_lengths = BTreeMap::new();
    let mut sorted = BTreeMap::new();
    for envelope in envelopes {
        let link @ [column, receiver, sender] = envelope.display_sort_key();
        let position: &mut u32 = link_lengths.entry(link).or_default();
        sorted.insert((column, receiver, *position, sender), envelope);
        *position += 1;
    }
    sorted.into_values()
}
