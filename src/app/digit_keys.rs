//! The keys 1 to 9, each of which selects a message in flight.

use std::cell::RefCell;
use std::collections::BTreeMap;

use crate::narration::ViewOptions;
use crate::sim::{Envelope, MessageRelevance, World};
use crate::timeline::{NodeId, RunTree};

/// Maximum number of states that are numbered at once. After a longer jump to a new state, the
/// numbering starts afresh this many steps earlier.
const MAX_REPLAYED_STATES: usize = 100;

/// The message that each digit selects in one state.
///
/// Only deliverable messages have a digit. A message keeps its digit from step to step, and a
/// reply takes over the digit of the message that it answers. Other new messages get the lowest
/// free digits, oldest first if there are too few. A stale message gets a digit only if one is
/// free, and loses it if a message that isn't stale would otherwise have none.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct DigitKeys([Option<Envelope>; 9]);

impl DigitKeys {
    /// Numbers the messages that `view` shows in the current state of `run`. This replays the
    /// numbering of the preceding states; use a [`DigitKeyCache`] for a run that changes.
    pub fn new(run: &RunTree, view: &ViewOptions) -> Self {
        DigitKeyCache::default().get_or_assign(run, view)
    }

    /// Returns the digit that selects `envelope`, from 1 to 9.
    pub fn digit_for_message(&self, envelope: &Envelope) -> Option<u8> {
        let mut digits = (1..).zip(&self.0);
        digits.find_map(|(digit, holder)| (holder.as_ref() == Some(envelope)).then_some(digit))
    }

    /// Updates the digits for the next state, which has `world` and the messages `in_flight`,
    /// oldest first.
    fn reassign(&mut self, in_flight: &[&Envelope], world: &World, view: &ViewOptions) {
        let deliverable = || in_flight.iter().copied().filter(|it| !world.is_held(it));
        let is_stale =
            |envelope: &Envelope| world.relevance_of(envelope) == MessageRelevance::Stale;
        let is_gone = |holder: &mut Envelope| !deliverable().any(|envelope| envelope == holder);
        let released = self.0.each_mut().map(|key| key.take_if(is_gone));
        let free_count = self.0.iter().filter(|key| key.is_none()).count();
        let stale_keys: Vec<_> = (0..self.0.len())
            .filter(|&index| self.0[index].as_ref().is_some_and(is_stale))
            .collect();

        let waiting = || {
            deliverable()
                .filter(|&it| view.shows_message(it) && self.digit_for_message(it).is_none())
        };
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
        for (key, request) in self.0.iter_mut().zip(released) {
            let Some(request) = request else { continue };
            let is_reply = |it: &&Envelope| (it.from, it.to) == (request.to, request.from);
            if let Some(index) = newcomers.iter().position(is_reply) {
                *key = Some(newcomers.remove(index).clone());
            }
        }
        let free_keys = self.0.iter_mut().filter(|key| key.is_none());
        for (key, envelope) in free_keys.zip(envelopes_in_display_order(newcomers)) {
            *key = Some(envelope.clone());
        }
    }
}

/// The digits of the states of one [`RunTree`] that have been displayed so far.
///
/// A state's digits follow from those of its parent, so a step numbers only one new state, and
/// going back shows the same digits as before. They are assigned on first display, because most
/// states of a long run are never displayed.
#[derive(Debug, Default)]
pub struct DigitKeyCache(RefCell<NumberedStates>);

#[derive(Debug, Default)]
struct NumberedStates {
    view: ViewOptions,
    by_node: BTreeMap<NodeId, DigitKeys>,
}

impl DigitKeyCache {
    /// Returns the digits of the current state of `run`, which must be the same tree in every call.
    /// A different `view` starts the numbering afresh.
    pub fn get_or_assign(&self, run: &RunTree, view: &ViewOptions) -> DigitKeys {
        let mut numbered = self.0.borrow_mut();
        if numbered.view != *view {
            numbered.view.clone_from(view);
            numbered.by_node.clear();
        }
        let mut digits = DigitKeys::default();
        let mut unnumbered = Vec::new();
        for (node, state) in run.states_newest_first().take(MAX_REPLAYED_STATES) {
            if let Some(known) = numbered.by_node.get(&node) {
                digits.clone_from(known);
                break;
            }
            unnumbered.push((node, &state.world));
        }
        for (node, world) in unnumbered.into_iter().rev() {
            let messages = run.messages_in_flight_at_node(node);
            let in_flight: Vec<_> = messages.map(|message| message.envelope).collect();
            digits.reassign(&in_flight, world, view);
            numbered.by_node.insert(node, digits.clone());
        }
        digits
    }
}

/// Sorts `envelopes` by column and receiver, as the cluster diagram shows them.
///
/// At each receiver, every sender's first message comes before any sender's second. Messages on the
/// same link keep their order.
fn envelopes_in_display_order(envelopes: Vec<&Envelope>) -> impl Iterator<Item = &Envelope> {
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
