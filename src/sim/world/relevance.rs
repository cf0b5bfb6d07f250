//! Determines whether delivering a message would have any effect.

use std::sync::Arc;

use crate::protocol::{Message, Slot};
use crate::sim::{AnyProcess, Envelope, Event, ProcessInput, ProcessRef};

use super::World;

/// Whether delivering a message would have an effect.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum Relevance {
    /// It would have an effect now.
    Live,
    /// It may have an effect later: the acceptor has not adopted its ballot yet, or the replica
    /// does not know the slot's decision yet.
    Early,
    /// It has no effect, and normally never will unless a crash makes a process forget something.
    Stale,
}

impl World {
    /// Returns the relevance of `envelope`, by simulating its delivery and that of the replies.
    pub fn relevance_of(&self, envelope: &Envelope) -> Relevance {
        if !self.has_no_effect(envelope) {
            Relevance::Live
        } else if self.is_early(envelope) {
            Relevance::Early
        } else {
            Relevance::Stale
        }
    }

    fn is_early(&self, envelope: &Envelope) -> bool {
        match (self.process(envelope.to), &envelope.message) {
            (Some(ProcessRef::Acceptor(found)), Message::P2a { pvalue }) => {
                found.state.ballot_num < Some(pvalue.ballot)
            }
            (Some(ProcessRef::Replica(found)), Message::Learn { slot }) => {
                !found.state.decisions.contains_key(slot)
            }
            _ => false,
        }
    }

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

    /// Returns `true` if delivering `envelope` now would leave its receiver unchanged, and the same
    /// is true of every reply.
    ///
    /// A request that is rejected does have an effect if the rejection would preempt its leader.
    pub fn has_no_effect(&self, envelope: &Envelope) -> bool {
        match (self.process(envelope.to), &envelope.message) {
            (None, _) => true,
            (_, Message::Propose { slot, .. }) if self.is_decided_at_all_replicas(*slot) => true,
            // A pong only resets a timer, which is not part of the leader's state.
            (Some(ProcessRef::Leader(found)), Message::Pong { ballot }) => !found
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

    fn is_decided_at_all_replicas(&self, slot: Slot) -> bool {
        let mut replicas = self.replicas.iter();
        replicas.all(|found| found.state.decisions.contains_key(&slot))
    }

    fn event_has_no_effect(&self, event: &Event) -> bool {
        match event {
            Event::Sent(reply) => self.has_no_effect(reply),
            _ => true,
        }
    }
}

/// Removes the scouts of a leader's earlier ballots. They can no longer make it active, so their
/// progress doesn't count as an effect.
fn without_old_scouts(mut process: AnyProcess) -> AnyProcess {
    if let AnyProcess::Leader(found) = &mut process {
        let leader = Arc::make_mut(&mut found.state);
        leader
            .scouts
            .retain(|ballot, _| *ballot >= leader.ballot_num);
    }
    process
}
