//! The board: who accepted what in one slot, ballot by ballot.

use std::collections::BTreeSet;

use crate::protocol::{PValue, Phase, Slot};
use crate::sim::{History, State};

/// Who accepted what in one slot.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct VoteTable {
    /// The slot.
    pub slot: Slot,
    /// One for each ballot in which a leader asked for a command, the highest first.
    pub rows: Vec<VoteRow>,
}

/// What a leader asked for in a ballot.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct VoteRow {
    /// The ballot and the command.
    pub pvalue: PValue,
    /// Whether each acceptor has accepted it.
    pub accepted_by: Vec<bool>,
    /// Whether enough have.
    pub is_chosen: bool,
}

impl VoteTable {
    /// The board of a slot.
    pub fn new(state: &State, slot: Slot) -> Self {
        let history = state.history();
        let mut asked: BTreeSet<PValue> = BTreeSet::new();
        asked.extend(history.votes_in_slot(slot).map(|(pvalue, _)| *pvalue));
        asked.extend(history.commanders_in_slot(slot).map(|(pvalue, _)| *pvalue));
        let enough = state.world.context().quorum_size(Phase::Two);
        let mut rows = Vec::new();
        for asked in asked.into_iter().rev() {
            let voters = history.voters(&asked);
            let acceptors = state.world.cluster().acceptors();
            rows.push(VoteRow {
                pvalue: asked,
                accepted_by: acceptors.map(|id| voters.contains(id)).collect(),
                is_chosen: voters.count() >= enough,
            });
        }
        Self { slot, rows }
    }

    /// The slots in which a leader has asked for a command.
    pub fn proposed_slots(history: &History) -> impl DoubleEndedIterator<Item = Slot> {
        let slots = history.slots();
        slots.filter(|slot| history.commanders_in_slot(*slot).next().is_some())
    }
}
