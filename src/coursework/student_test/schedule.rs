//! A test case: the elections and deliveries of one run.

use std::collections::{BTreeMap, BTreeSet};

use crate::protocol::{AcceptorId, Ballot, Cluster, CommandId, Slot};
use crate::sim::Setup;

/// The inputs of a run. They don't depend on the student's code, so a schedule can be edited and
/// run again. A message that no event delivers is lost.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Schedule {
    pub(super) acceptors: u8,
    pub(super) events: Vec<Event>,
}

/// The start of a ballot's election, or the delivery of one of its messages.
#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) struct Event {
    pub(super) ballot: Ballot,
    pub(super) kind: EventKind,
}

#[derive(Clone, PartialEq, Eq, Debug)]
pub(super) enum EventKind {
    /// The ballot's leader starts phase 1.
    Elect {
        /// Whether the leader restarts first, which makes it forget its proposals.
        restart: bool,
        /// New proposals. The leader ignores those for slots in which it already has one.
        proposals: BTreeMap<Slot, CommandId>,
        /// Sort key of this ballot's pvalues in the lists that `choose` receives.
        report_order: usize,
    },
    /// A p1a arrives. A promise goes straight back to the scout unless `reply_lost` is set:
    /// delaying it would be the same as delaying the p2a messages that follow.
    P1a {
        acceptor: AcceptorId,
        reply_lost: bool,
    },
    /// A p2a arrives, provided that the leader has sent one for this slot.
    P2a { acceptor: AcceptorId, slot: Slot },
}

impl Event {
    pub(super) fn is_election(&self) -> bool {
        matches!(self.kind, EventKind::Elect { .. })
    }

    /// Returns `true` if both events deliver a copy of one message.
    pub(super) fn delivers_same_message(&self, other: &Self) -> bool {
        let p2a_slot = |event: &Self| match event.kind {
            EventKind::P2a { slot, .. } => Some(slot),
            _ => None,
        };
        self.ballot == other.ballot
            && self.acceptor() == other.acceptor()
            && p2a_slot(self) == p2a_slot(other)
    }

    /// Returns the receiver, if this is a delivery.
    pub(super) fn acceptor(&self) -> Option<AcceptorId> {
        match self.kind {
            EventKind::Elect { .. } => None,
            EventKind::P1a { acceptor, .. } | EventKind::P2a { acceptor, .. } => Some(acceptor),
        }
    }
}

impl Schedule {
    /// Returns the setup of a cluster that has every process that the events refer to.
    pub(super) fn setup(&self) -> Setup {
        let leaders = self.ballots().map(|ballot| ballot.leader.0 + 1);
        Setup {
            cluster: Cluster {
                acceptors: self.acceptors,
                leaders: leaders.max().unwrap_or(1),
                replicas: 1,
                clients: 0,
                ..Cluster::default()
            },
            ..Setup::default()
        }
    }

    /// Returns every proposal as the index of its election, its slot and its command.
    pub(super) fn proposals(&self) -> impl Iterator<Item = (usize, Slot, CommandId)> {
        self.events.iter().enumerate().flat_map(|(index, event)| {
            let proposals = match &event.kind {
                EventKind::Elect { proposals, .. } => Some(proposals),
                _ => None,
            };
            let proposals = proposals.into_iter().flatten();
            proposals.map(move |(&slot, &command)| (index, slot, command))
        })
    }

    /// Returns the ballots in the order of their elections.
    pub(super) fn ballots(&self) -> impl Iterator<Item = Ballot> {
        let elections = self.events.iter().filter(|event| event.is_election());
        elections.map(|event| event.ballot)
    }

    /// Returns the sort key of the pvalues of `ballot`, or `None` if it has no election.
    pub(super) fn pvalue_sort_key(&self, ballot: Ballot) -> Option<usize> {
        self.events.iter().find_map(|event| match event.kind {
            EventKind::Elect { report_order, .. } if event.ballot == ballot => Some(report_order),
            _ => None,
        })
    }

    /// Returns `true` if every leader's ballots increase, and no message arrives before the
    /// election of its ballot.
    pub(super) fn is_valid(&self) -> bool {
        let mut started: Vec<Ballot> = Vec::new();
        for event in &self.events {
            let ballot = event.ballot;
            if event.is_election() {
                let supersedes = |old: &Ballot| old.leader == ballot.leader && *old >= ballot;
                if started.iter().any(supersedes) {
                    return false;
                }
                started.push(ballot);
            } else if !started.contains(&ballot) {
                return false;
            }
        }
        true
    }

    /// Returns the last ballot if Paxos guarantees that it is adopted, along with the slots in
    /// which its proposals must then be chosen.
    ///
    /// That is the case if its round is higher than all others, nothing else happens after its
    /// election, and a majority receives first its p1a and then its p2a.
    pub(super) fn guaranteed_ballot_and_slots(&self) -> Option<(Ballot, BTreeSet<Slot>)> {
        let start = self.events.iter().rposition(Event::is_election)?;
        let ballot = self.events[start].ballot;
        let (earlier, later) = (&self.events[..start], &self.events[start + 1..]);
        if earlier.iter().any(|old| old.ballot.seqnum >= ballot.seqnum)
            || later.iter().any(|event| event.ballot != ballot)
        {
            return None;
        }

        let mut quorum = BTreeSet::new();
        let mut receivers: BTreeMap<Slot, BTreeSet<AcceptorId>> = BTreeMap::new();
        for event in later {
            match event.kind {
                EventKind::P1a {
                    acceptor,
                    reply_lost: false,
                } if receivers.is_empty() => quorum.insert(acceptor),
                EventKind::P2a { acceptor, slot } => {
                    receivers.entry(slot).or_default().insert(acceptor)
                }
                _ => return None,
            };
        }
        receivers.retain(|_, receivers| receivers.is_superset(&quorum));
        let is_majority = quorum.len() > usize::from(self.acceptors) / 2;
        is_majority.then(|| (ballot, receivers.into_keys().collect()))
    }
}
