//! Determines whether delivering a message would have any effect.

use crate::protocol::interceptors::Injectable;
use crate::protocol::{Leader, Message, Slot};
use crate::sim::process::effects_to_events;
use crate::sim::{Envelope, Event, Process, ProcessRef};

use super::World;

/// Whether delivering a message would have an effect.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum MessageRelevance {
    /// It would have an effect now.
    Live,
    /// It may have an effect later: the acceptor has not adopted its ballot yet, or the receiver
    /// does not know the slot's decision yet.
    Early,
    /// It has no effect, and normally never will unless a crash makes a process forget something.
    Stale,
}

impl World {
    /// Returns the relevance of `envelope`, by simulating its delivery and that of the replies.
    pub fn relevance_of(&self, envelope: &Envelope) -> MessageRelevance {
        if !self.delivery_has_no_effect(envelope) {
            MessageRelevance::Live
        } else if self.is_message_early(envelope) {
            MessageRelevance::Early
        } else {
            MessageRelevance::Stale
        }
    }

    fn is_message_early(&self, envelope: &Envelope) -> bool {
        match (self.process(envelope.to), &envelope.message) {
            (Some(ProcessRef::Acceptor(found)), Message::P2a { pvalue }) => {
                found.state.ballot_num < Some(pvalue.ballot)
            }
            (Some(ProcessRef::Replica(found)), Message::Learn { slot }) => {
                !found.state.decisions.contains_key(slot)
            }
            (Some(ProcessRef::Leader(found)), Message::Learn { slot }) => {
                found.state.active && !found.state.decisions.contains_key(slot)
            }
            _ => false,
        }
    }

    /// Returns `true` if delivering `envelope` now would leave its receiver unchanged, and the same
    /// is true of every reply.
    ///
    /// A request that is rejected does have an effect if the rejection would preempt its leader.
    pub(crate) fn delivery_has_no_effect(&self, envelope: &Envelope) -> bool {
        match (self.process(envelope.to), &envelope.message) {
            (None, _) => true,
            (_, Message::Propose { slot, .. }) if self.is_decided_at_all_replicas(*slot) => true,
            // A pong only resets a timer, which is not part of the leader's state.
            (Some(ProcessRef::Leader(found)), Message::Pong { ballot }) => !found
                .state
                .monitored_ballots(self.context())
                .contains(ballot),
            (Some(ProcessRef::Leader(leader)), _) => {
                self.receiver_ignores_message(leader, envelope, equal_ignoring_old_scouts)
            }
            (Some(ProcessRef::Client(client)), _) => {
                self.receiver_ignores_message(client, envelope, PartialEq::eq)
            }
            (Some(ProcessRef::Replica(replica)), _) => {
                self.receiver_ignores_message(replica, envelope, PartialEq::eq)
            }
            (Some(ProcessRef::Acceptor(acceptor)), _) => {
                self.receiver_ignores_message(acceptor, envelope, PartialEq::eq)
            }
        }
    }

    /// Delivers `envelope` to a copy of `receiver`. Returns `true` if its state `is_same` as before
    /// and no reply has an effect.
    fn receiver_ignores_message<R: Injectable>(
        &self,
        receiver: &Process<R>,
        envelope: &Envelope,
        is_same: fn(&R, &R) -> bool,
    ) -> bool {
        let mut after = receiver.clone();
        let effects = after.receive(self.context(), envelope.from, &envelope.message);
        let events = effects_to_events(envelope.to, effects);
        let mut replies = events.iter().filter_map(Event::sent_message);
        is_same(&receiver.state, &after.state)
            && replies.all(|reply| self.delivery_has_no_effect(reply))
    }

    fn is_decided_at_all_replicas(&self, slot: Slot) -> bool {
        let mut replicas = self.replicas.iter();
        replicas.all(|found| found.state.decisions.contains_key(&slot))
    }
}

/// Compares two states of a leader, except for the scouts of its earlier ballots. Those can no
/// longer make it active, so their progress doesn't count as an effect.
fn equal_ignoring_old_scouts(before: &Leader, after: &Leader) -> bool {
    let without_old_scouts = |leader: &Leader| {
        let mut copy = leader.clone();
        copy.scouts.retain(|ballot, _| *ballot >= leader.ballot_num);
        copy
    };
    before == after || without_old_scouts(before) == without_old_scouts(after)
}
