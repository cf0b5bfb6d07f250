//! The votes in one slot: ballots down, acceptors across.

use std::collections::BTreeSet;

use crate::protocol::{PValue, Slot};
use crate::sim::State;

/// The pvalues of one slot, each with the acceptors that have ever accepted it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct VoteTable {
    /// The slot.
    pub slot: Slot,
    /// One row per pvalue that a leader has proposed, highest ballot first.
    pub rows: Vec<PValueVoteRow>,
}

/// The votes for one pvalue.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PValueVoteRow {
    /// The pvalue.
    pub pvalue: PValue,
    /// Whether each acceptor has accepted it, indexed by acceptor.
    pub accepted_by: Vec<bool>,
    /// Whether a quorum has accepted it.
    pub is_chosen: bool,
}

impl VoteTable {
    /// Returns the table for `slot`. The cost depends only on the number of ballots in that slot.
    pub fn new(state: &State, slot: Slot) -> Self {
        let history = state.history();
        let voted = history.votes_in_slot(slot).map(|(pvalue, _)| *pvalue);
        let proposed = history
            .commander_counts_in_slot(slot)
            .map(|(pvalue, _)| *pvalue);
        let pvalues: BTreeSet<PValue> = voted.chain(proposed).collect();
        let row_of = |pvalue| {
            let voters = history.voters(&pvalue);
            let acceptors = state.world.cluster().acceptors();
            PValueVoteRow {
                pvalue,
                accepted_by: acceptors.map(|id| voters.contains(id)).collect(),
                is_chosen: history.is_pvalue_chosen(&pvalue),
            }
        };
        let rows = pvalues.into_iter().rev().map(row_of).collect();
        Self { slot, rows }
    }
}
