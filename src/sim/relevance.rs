//! What a message can still change.

use std::sync::Arc;

use crate::protocol::{Message, Slot};

use super::{AnyProcess, Envelope, Event, ProcessInput, ProcessRef, World};

/// When a message changes something.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Relevance {
    /// If it arrives now.
    Live,
    /// Not now: the acceptor hasn't promised its ballot yet, or the replica doesn't know the slot yet.
    Early,
    /// It comes too late, unless its receiver fails and forgets something.
    Stale,
}

impl World {
    /// When a message changes something.
    pub fn relevance_of(&self, envelope: &Envelope) -> Relevance {
        if !self.has_no_effect(envelope) {
            Relevance::Live
        } else if self.is_early(envelope) {
            Relevance::Early
        } else {
            Relevance::Stale
        }
    }

    /// Whether its receiver can't do anything with it yet.
    fn is_early(&self, envelope: &Envelope) -> bool {
        match (self.process(envelope.to), &envelope.message) {
            (Some(ProcessRef::Acceptor(node)), Message::P2a { pvalue }) => {
                node.state.ballot_num < Some(pvalue.ballot)
            }
            (Some(ProcessRef::Replica(node)), Message::Learn { slot }) => {
                !node.state.decisions.contains_key(slot)
            }
            _ => false,
        }
    }

    /// What a message would make of its receiver, and what would happen.
    fn simulate_delivery(
        &self,
        receiver: ProcessRef<'_>,
        envelope: &Envelope,
    ) -> (AnyProcess, Vec<Event>) {
        let input = ProcessInput::Receive {
            from: envelope.from,
            message: &envelope.message,
        };
        receiver
            .to_owned()
            .handle(self.context(), envelope.to, &input)
    }

    /// Whether a message can't change anything if it arrives now: its receiver stays as it is, and whatever it answers is
    /// useless, too. A refusal that stops a leader is of use, and so is what leads to one.
    pub fn has_no_effect(&self, envelope: &Envelope) -> bool {
        match (self.process(envelope.to), &envelope.message) {
            (None, _) => true,
            (_, Message::Propose { slot, .. }) if self.is_decided_at_all_replicas(*slot) => true,
            // What a leader makes of a pong is a matter of time, which its state doesn't have.
            (Some(ProcessRef::Leader(node)), Message::Pong { ballot }) => !node
                .state
                .monitored_ballots(self.context())
                .contains(ballot),
            (Some(receiver), _) => {
                let before = receiver.to_owned();
                let (after, events) = self.simulate_delivery(receiver, envelope);
                let is_same =
                    after == before || without_old_scouts(after) == without_old_scouts(before);
                is_same && events.iter().all(|event| self.event_has_no_effect(event))
            }
        }
    }

    /// Whether every replica knows the decision of this slot.
    fn is_decided_at_all_replicas(&self, slot: Slot) -> bool {
        let mut replicas = self.replicas.iter();
        replicas.all(|node| node.state.decisions.contains_key(&slot))
    }

    /// Whether nothing comes of what happened.
    fn event_has_no_effect(&self, event: &Event) -> bool {
        match event {
            Event::Sent(answer) => self.has_no_effect(answer),
            _ => true,
        }
    }
}

/// A scout of an older ballot can't get its leader elected any more, so what it counts is of no use.
fn without_old_scouts(mut process: AnyProcess) -> AnyProcess {
    if let AnyProcess::Leader(node) = &mut process {
        let leader = Arc::make_mut(&mut node.state);
        leader
            .scouts
            .retain(|ballot, _| *ballot >= leader.ballot_num);
    }
    process
}
