//! Classifies a rejection by whether it can still preempt its leader. A message's label and the
//! leader's tally both use the result, so that they show a rejection in the same color.

use std::fmt;

use crate::engine::protocol::{Ballot, ProcessId};
use crate::engine::sim::{Envelope, Step, World};

/// How a rejection is marked. `Display` gives the note that follows the message.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug)]
pub enum Rejection {
    /// The reply rejects this ballot and carries a higher one, so it can preempt the leader. It is
    /// drawn in red.
    Preempting(Ballot),
    /// The reply rejects this ballot but carries a lower one, because the acceptor has missed or
    /// forgotten the p1a. It can't preempt the leader, so it is drawn in gray.
    LowerBallot(Ballot),
    /// The reply comes too late to preempt the leader. Either the scout or commander has exited, or
    /// the leader already knows of a ballot that is at least as high. It is drawn in gray.
    Late,
    /// The reply was delivered after its scout or commander had exited. It is drawn in gray.
    Ignored,
}

impl Rejection {
    /// Returns how to mark `envelope`, which is in flight in `world`, or `None` if it isn't a
    /// rejection.
    pub(super) fn in_flight(world: &World, envelope: &Envelope) -> Option<Self> {
        let message = &envelope.message;
        let rejected = message.request_ballot().filter(|_| message.is_rejection())?;
        let ProcessId::Leader(id) = envelope.to else {
            return None;
        };
        // Check whether the leader already knows of a higher ballot. If several slots are open,
        // each commander gets a rejection, but only the first rejection preempts the leader.
        let leader = world.leader_state(id);
        // Ignore `preempted_by` while the leader is active. A late `adopted` can activate a
        // preempted leader, which then has to be preempted again.
        let highest_known =
            leader.preempted_by.filter(|_| !leader.active).max(Some(leader.ballot_num));
        let is_old_news = Some(rejected) < highest_known && message.ballot() <= highest_known;
        Some(if is_old_news || world.is_late_reply(envelope) {
            Self::Late
        } else if message.ballot() < Some(rejected) {
            Self::LowerBallot(rejected)
        } else {
            Self::Preempting(rejected)
        })
    }

    /// Like [`Self::in_flight`], for a message that `step` sends, delivers or loses.
    pub(super) fn in_step(step: &Step, envelope: &Envelope) -> Option<Self> {
        let in_flight = Self::in_flight(&step.before.world, envelope)?;
        Some(if step.ignores_late_reply() { Self::Ignored } else { in_flight })
    }

    /// Returns `true` if the rejection can preempt the leader.
    pub const fn can_preempt(self) -> bool {
        matches!(self, Self::Preempting(_))
    }

    /// Returns `true` if the rejection comes too late to preempt the leader.
    pub const fn is_late(self) -> bool {
        matches!(self, Self::Late | Self::Ignored)
    }
}

impl fmt::Display for Rejection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Preempting(ballot) | Self::LowerBallot(ballot) => write!(f, "rejects {ballot}"),
            Self::Late => f.write_str("late"),
            Self::Ignored => f.write_str("late, ignored"),
        }
    }
}
