//! The messages in flight: a sorted multiset. There is no age and no order between them: any may be next.

use std::collections::BTreeMap;
use std::iter::repeat_n;
use std::sync::Arc;

use crate::protocol::{
    AcceptorId, ClientId, Cluster, CommandId, LeaderId, Message, ProcessId, ReplicaId,
};

use super::Machine;

/// A message on its way.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
#[allow(missing_docs)]
pub struct Envelope {
    pub from: ProcessId,
    pub to: ProcessId,
    pub message: Message,
}

impl Envelope {
    /// Its two processes in their fixed order, whichever of them sent it: a question and its answer have the same.
    pub fn endpoints(&self) -> (ProcessId, ProcessId) {
        (self.from.min(self.to), self.from.max(self.to))
    }

    /// Where it stands between the boxes, sorted as the eye goes: in which column, at whose door, and the process at its other
    /// end. It waits at its receiver's door; clients have none.
    pub fn display_order(&self) -> [ProcessId; 3] {
        let (left, right) = self.endpoints();
        let column = match right {
            ProcessId::Client(_) => right,
            ProcessId::Replica(_) => ReplicaId(0).into(),
            ProcessId::Leader(_) => LeaderId(0).into(),
            ProcessId::Acceptor(_) => AcceptorId(0).into(),
        };
        if matches!(left, ProcessId::Client(_)) {
            [column, right, left]
        } else {
            [column, self.to, self.from]
        }
    }

    /// Whether it stays inside a machine. Then it can't be lost, doubled or cut off, and costs nothing.
    pub fn is_local(&self, cluster: Cluster) -> bool {
        Machine::hosting(self.from, cluster) == Machine::hosting(self.to, cluster)
    }
}

/// All messages in flight. Equal messages are interchangeable, so only their number is kept.
#[derive(Clone, PartialEq, Eq, Hash, Debug, Default)]
pub struct Network {
    /// Shared between worlds as long as it is the same.
    copies: Arc<BTreeMap<Envelope, u32>>,
}

impl Network {
    /// Puts one more copy in flight.
    pub fn add(&mut self, envelope: Envelope) {
        let copies = Arc::make_mut(&mut self.copies).entry(envelope).or_default();
        *copies = copies.saturating_add(1);
    }

    /// Takes one copy out; false if there was none.
    pub fn remove_one(&mut self, envelope: &Envelope) -> bool {
        let all = Arc::make_mut(&mut self.copies);
        match all.get_mut(envelope) {
            None => false,
            Some(1) => all.remove(envelope).is_some(),
            Some(copies) => {
                *copies -= 1;
                true
            }
        }
    }

    /// Whether a copy is in flight.
    pub fn contains(&self, envelope: &Envelope) -> bool {
        self.copies.contains_key(envelope)
    }

    /// Returns the network's own copy of `envelope`, if it is in flight.
    pub fn get(&self, envelope: &Envelope) -> Option<&Envelope> {
        self.copies
            .get_key_value(envelope)
            .map(|(stored, _)| stored)
    }

    /// Returns the number of copies of `envelope` in flight.
    pub fn copies(&self, envelope: &Envelope) -> u32 {
        self.copies.get(envelope).copied().unwrap_or(0)
    }

    /// The distinct messages with how many copies of each, in order.
    pub fn distinct(&self) -> impl ExactSizeIterator<Item = (&Envelope, u32)> {
        let copies = self.copies.iter();
        copies.map(|(envelope, copies)| (envelope, *copies))
    }

    /// Every message, equal ones as often as they are in flight.
    pub fn all_copies(&self) -> impl Iterator<Item = &Envelope> {
        let copies = self.copies.iter();
        copies.flat_map(|(envelope, copies)| repeat_n(envelope, *copies as usize))
    }

    /// The distinct messages from this process, in order.
    pub fn sent_by(&self, from: ProcessId) -> impl Iterator<Item = (&Envelope, u32)> {
        let first = Envelope {
            from,
            to: ClientId(0).into(),
            message: Message::Request {
                command: CommandId(0),
            },
        };
        let copies = self.copies.range(first..);
        copies
            .map(|(envelope, copies)| (envelope, *copies))
            .take_while(move |(envelope, _)| envelope.from == from)
    }

    /// Keeps only the messages for which this holds.
    pub fn retain(&mut self, mut keep: impl FnMut(&Envelope) -> bool) {
        Arc::make_mut(&mut self.copies).retain(|envelope, _| keep(envelope));
    }
}
