//! The keys 1 to 9, each of which delivers a message that is drawn.

use std::collections::BTreeMap;

use crate::sim::Envelope;
use crate::timeline::{NodeId, RunTree};

/// The digits of the states of one run that have been on screen.
///
/// A waiting message keeps its digit, and a reply inherits that of its request. Other messages get
/// the lowest free digits. When those run out, the oldest message loses its digit to a new one.
#[derive(Debug, Default)]
pub(super) struct DigitKeys {
    visited: BTreeMap<NodeId, Holders>,
    /// The state that was numbered last, from which the next new state takes over its digits.
    latest: Option<NodeId>,
}

/// The holder of each digit in one state.
type Holders = [Option<Holder>; 9];

#[derive(Clone, Debug)]
struct Holder {
    envelope: Envelope,
    /// A message that is pushed off the screen can't be picked, but gets its digit back if it returns.
    is_drawn: bool,
}

impl DigitKeys {
    /// Returns `true` if the current state of `run` has its digits.
    pub(super) fn is_numbered(&self, run: &RunTree) -> bool {
        self.latest == Some(run.current_node_id())
    }

    /// Returns the digit of `envelope` in the state that was numbered last.
    pub(super) fn digit_of(&self, envelope: &Envelope) -> Option<u8> {
        let holders = self.visited.get(&self.latest?)?;
        let is_holder = |holder: &Holder| holder.is_drawn && holder.envelope == *envelope;
        let mut digits = (1..).zip(holders);
        digits.find_map(|(digit, holder)| holder.as_ref().is_some_and(is_holder).then_some(digit))
    }

    /// Gives digits to the deliverable messages that are `drawn` in the current state of `run`,
    /// oldest first. The `next` one to be delivered gets a digit in any case.
    pub(super) fn number(&mut self, run: &RunTree, drawn: &[&Envelope], next: Option<&Envelope>) {
        let node = run.current_node_id();
        let earlier = self
            .visited
            .get(&node)
            .or_else(|| self.visited.get(&self.latest?));
        let mut holders = earlier.cloned().unwrap_or_default();

        let mut numbered = drawn.to_vec();
        numbered.sort_by_key(|envelope| Some(*envelope) == next);
        let excess = numbered.len().saturating_sub(holders.len());
        let mut newcomers = drawn.to_vec();
        newcomers.retain(|envelope| numbered[excess..].contains(envelope));

        for holder in holders.iter_mut().flatten() {
            let index = newcomers
                .iter()
                .position(|envelope| **envelope == holder.envelope);
            holder.is_drawn = index.map(|index| newcomers.remove(index)).is_some();
        }
        for key in &mut holders {
            let is_gone =
                |holder: &mut Holder| run.world().check_deliverable(&holder.envelope).is_err();
            let Some(Holder {
                envelope: request, ..
            }) = key.take_if(is_gone)
            else {
                continue;
            };
            let is_reply = |reply: &&Envelope| (reply.from, reply.to) == (request.to, request.from);
            let reply = newcomers.iter().position(is_reply);
            *key = reply.map(|index| Holder::new(newcomers.remove(index)));
        }
        let mut spare: Vec<_> = holders.iter_mut().collect();
        spare.retain(|key| key.as_ref().is_none_or(|holder| !holder.is_drawn));
        spare.sort_by_key(|key| key.is_some());
        for (key, envelope) in spare.into_iter().zip(newcomers) {
            *key = Some(Holder::new(envelope));
        }
        self.visited.insert(node, holders);
        self.latest = Some(node);
    }
}

impl Holder {
    fn new(envelope: &Envelope) -> Self {
        Self {
            envelope: envelope.clone(),
            is_drawn: true,
        }
    }
}
