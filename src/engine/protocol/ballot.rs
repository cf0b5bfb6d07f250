//! Ballots, slots and pvalues (section 2 of the PMMC paper).

use std::collections::BTreeMap;
use std::fmt;
use std::num::ParseIntError;
use std::ops::RangeInclusive;
use std::str::FromStr;

use serde::de::{Error as _, Unexpected};
use serde::{Deserialize, Deserializer, Serialize};

use super::collections::SharedSet;
use super::command::CommandId;
use super::process_id::{LeaderId, ParseNameError, parse_canonical_number};

/// A ballot number, written `seqnum.leader`: `0.1` is the first ballot of leader 1.
///
/// Ballots are ordered by `seqnum`, then by `leader`, so no two leaders share one. The paper's ⊥ is
/// `None` in an `Option<Ballot>`, which sorts below every ballot.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default)]
pub struct Ballot {
    /// The round number.
    pub seqnum: u32,
    /// The leader that owns the ballot.
    pub leader: LeaderId,
}

impl Ballot {
    /// Returns the first ballot of `leader`: `(0, λ)`.
    pub const fn initial(leader: LeaderId) -> Self {
        Self { seqnum: 0, leader }
    }
}

/// A position in the replicated log.
#[derive(
    Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug, Default, Serialize, Deserialize,
)]
#[serde(transparent)]
pub struct Slot(pub u32);

impl Slot {
    /// Returns the following slot, saturating at `u32::MAX`.
    #[must_use]
    pub fn next(self) -> Self {
        self.plus(1)
    }

    /// Returns the slot `count` slots later, saturating at `u32::MAX`.
    #[must_use]
    pub fn plus(self, count: u32) -> Self {
        Self(self.0.saturating_add(count))
    }
}

impl fmt::Display for Slot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// The triple `⟨ballot, slot, command⟩` that acceptors vote for.
///
/// Pvalues are ordered by slot, then by ballot, so those of one slot are adjacent in a set.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Debug)]
pub struct PValue {
    /// The slot that the command is proposed for.
    pub slot: Slot,
    /// The ballot in which it is proposed.
    pub ballot: Ballot,
    /// The proposed command.
    pub command: CommandId,
}

impl PValue {
    /// Returns the range that contains exactly the pvalues of `slot`.
    pub fn range_for_slot(slot: Slot) -> RangeInclusive<Self> {
        let bound = |seqnum, leader, command| Self {
            slot,
            ballot: Ballot { seqnum, leader: LeaderId(leader) },
            command,
        };
        bound(0, 0, CommandId::MIN)..=bound(u32::MAX, u8::MAX, CommandId::MAX)
    }
}

/// Returns the pvalue with the highest ballot for each slot: the paper's `pmax`.
///
/// The result is unique because a ballot has at most one command per slot (invariant A4).
pub fn pmax(pvalues: &SharedSet<PValue>) -> BTreeMap<Slot, PValue> {
    // The pvalues of a slot are in ballot order, and the last one wins.
    pvalues.iter().map(|pvalue| (pvalue.slot, *pvalue)).collect()
}

impl<'de> Deserialize<'de> for Ballot {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let text = String::deserialize(deserializer)?;
        text.parse().map_err(|_| {
            D::Error::invalid_value(Unexpected::Str(&text), &"a ballot such as \"0.1\"")
        })
    }
}

impl FromStr for Ballot {
    type Err = ParseNameError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let error = ParseNameError { example: "0.1" };
        let (seqnum, leader) = text.split_once('.').ok_or(error)?;
        Ok(Self {
            seqnum: parse_canonical_number(seqnum).ok_or(error)?,
            leader: LeaderId(parse_canonical_number(leader).ok_or(error)?),
        })
    }
}

impl FromStr for Slot {
    type Err = ParseIntError;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        text.parse().map(Self)
    }
}

impl fmt::Display for Ballot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.seqnum, self.leader.0)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pvalue(seqnum: u32, leader: u8, slot: u32, command: u16) -> PValue {
        PValue {
            slot: Slot(slot),
            ballot: Ballot { seqnum, leader: LeaderId(leader) },
            command: CommandId::with_default_name(command),
        }
    }

    #[test]
    fn pmax_takes_the_highest_ballot_of_each_slot() {
        let pvalues = SharedSet::from_iter([
            pvalue(0, 0, 1, 0),
            pvalue(0, 1, 1, 1),
            pvalue(0, 0, 2, 1),
            pvalue(1, 0, 2, 2),
        ]);
        let expected =
            BTreeMap::from([(Slot(1), pvalue(0, 1, 1, 1)), (Slot(2), pvalue(1, 0, 2, 2))]);
        assert_eq!(pmax(&pvalues), expected);
    }
}
