//! Sets of acceptors, and the quorums among them.

use std::{fmt, iter};

use super::process_id::AcceptorId;

/// A set of acceptors, stored as a bit mask. It ignores ids above 127, which no cluster has.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub struct AcceptorSet(u128);

impl AcceptorSet {
    /// Adds `acceptor`.
    pub fn insert(&mut self, acceptor: AcceptorId) {
        self.0 |= bit(acceptor);
    }

    /// Removes `acceptor`, if it is in the set.
    pub fn remove(&mut self, acceptor: AcceptorId) {
        self.0 &= !bit(acceptor);
    }

    /// Returns `true` if `acceptor` is in the set.
    pub fn contains(self, acceptor: AcceptorId) -> bool {
        self.0 & bit(acceptor) != 0
    }

    /// Returns the number of acceptors in the set.
    pub const fn count(self) -> usize {
        self.0.count_ones() as usize
    }

    /// Returns the acceptors in order.
    pub fn iter(mut self) -> impl Iterator<Item = AcceptorId> {
        iter::from_fn(move || {
            let first = AcceptorId(self.0.trailing_zeros() as u8);
            let has_more = self.0 != 0;
            self.remove(first);
            has_more.then_some(first)
        })
    }

    /// Returns the acceptors for which `keep` returns `true`.
    #[must_use]
    pub fn filter(self, keep: impl Fn(AcceptorId) -> bool) -> Self {
        self.iter().filter(|&acceptor| keep(acceptor)).collect()
    }
}

fn bit(acceptor: AcceptorId) -> u128 {
    1_u128.checked_shl(acceptor.0.into()).unwrap_or(0)
}

impl FromIterator<AcceptorId> for AcceptorSet {
    fn from_iter<I: IntoIterator<Item = AcceptorId>>(acceptors: I) -> Self {
        Self(acceptors.into_iter().fold(0, |mask, id| mask | bit(id)))
    }
}

impl fmt::Debug for AcceptorSet {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_set().entries(self.iter()).finish()
    }
}

/// A count of replies toward a quorum: who is asked, how many must reply, and who has.
///
/// [`super::ProtocolContext::quorum`] returns a `QuorumTally` in which nobody has replied yet.
#[derive(Clone, Copy, PartialEq, Eq, Hash, Debug, Default)]
pub struct QuorumTally {
    members: AcceptorSet,
    size: usize,
    replies: AcceptorSet,
}

impl QuorumTally {
    /// Creates an empty tally that needs `size` replies from the `members`.
    pub const fn new(members: AcceptorSet, size: usize) -> Self {
        Self { members, size, replies: AcceptorSet(0) }
    }

    /// Creates an empty tally that needs replies from more than half of the `members`.
    pub const fn majority(members: AcceptorSet) -> Self {
        Self::new(members, members.count() / 2 + 1)
    }

    /// Returns this tally with its replies replaced by `acceptors`. Non-members are ignored.
    #[must_use]
    pub const fn with_replies(mut self, acceptors: AcceptorSet) -> Self {
        self.replies = AcceptorSet(self.members.0 & acceptors.0);
        self
    }

    /// Like [`Self::with_replies`], with the members for which `has_replied` returns `true`.
    #[must_use]
    pub(crate) fn with_replies_where(self, has_replied: impl Fn(AcceptorId) -> bool) -> Self {
        self.with_replies(self.members.filter(has_replied))
    }

    /// Returns the tally after all members but `waitfor` have replied.
    #[must_use]
    pub(crate) const fn with_replies_from_all_except(self, waitfor: AcceptorSet) -> Self {
        self.with_replies(AcceptorSet(!waitfor.0))
    }

    /// Returns the acceptors that are asked.
    pub const fn members(self) -> AcceptorSet {
        self.members
    }

    /// Returns the number of replies that make a quorum.
    pub const fn size(self) -> usize {
        self.size
    }

    /// Returns how many members need not reply: 2 if the quorum is 3 of 5.
    pub(crate) const fn spare_member_count(self) -> usize {
        self.members.count().saturating_sub(self.size)
    }

    /// Returns the members that have replied.
    pub const fn replies(self) -> AcceptorSet {
        self.replies
    }

    /// Returns the members that have not replied.
    pub const fn waitfor(self) -> AcceptorSet {
        AcceptorSet(self.members.0 & !self.replies.0)
    }

    /// Returns the number of replies that are still needed.
    pub const fn missing_reply_count(self) -> usize {
        self.size.saturating_sub(self.replies.count())
    }

    /// Returns `true` if enough members have replied. For a majority, this is the paper's
    /// `|waitfor| < |acceptors| / 2`.
    pub const fn is_reached(self) -> bool {
        self.missing_reply_count() == 0
    }

    /// Returns `true` if the quorum size is a bare majority of the members, such as 3 of 5.
    pub(crate) const fn needs_bare_majority(self) -> bool {
        self.size == Self::majority(self.members).size
    }

    /// Returns the word for this quorum in a sentence: "majority" if it is one, or else "quorum".
    pub(crate) const fn noun(self) -> &'static str {
        if self.needs_bare_majority() { "majority" } else { "quorum" }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn acceptors(ids: &[u8]) -> AcceptorSet {
        ids.iter().copied().map(AcceptorId).collect()
    }

    #[test]
    fn majority_agrees_with_the_waitfor_condition_of_figure_6() {
        for count in 1..=6 {
            let members: AcceptorSet = (0..count).map(AcceptorId).collect();
            for waiting in 0..=count {
                let waitfor = members.filter(|id| id.0 < waiting);
                let quorum = QuorumTally::majority(members).with_replies_from_all_except(waitfor);
                assert_eq!(quorum.is_reached(), 2 * waiting < count);
                assert_eq!(quorum.waitfor(), waitfor);
            }
        }
    }

    #[test]
    fn only_members_count() {
        let quorum =
            QuorumTally::majority(acceptors(&[1, 2, 98])).with_replies(acceptors(&[0, 98]));
        assert_eq!(quorum.replies(), acceptors(&[98]));
        assert_eq!(quorum.missing_reply_count(), 1);
    }
}
