//! The contents of two grids. The *log grid* has a row per replica and a column per slot. The *vote
//! grid* covers one slot, and has a row per pvalue and a column per acceptor:
//!
//! ```text
//! Slot 2: accepted by ───
//!       A0 A1 A2
//! 0.0 B ✓  ·  ·
//! not chosen
//! ```

use std::collections::BTreeSet;

use super::{HideableConcept, ProofBallots, ViewOptions};
use crate::engine::protocol::{AcceptorId, AcceptorSet, CommandId, PValue, Replica, Slot};
use crate::engine::sim::{History, State};

/// The pvalues of one slot, each with the acceptors that have ever accepted it.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct VoteGrid {
    /// The slot.
    pub slot: Slot,
    /// The acceptor of each column.
    pub acceptors: Vec<AcceptorId>,
    /// Whether the grid is captioned "not chosen".
    pub shows_not_chosen_caption: bool,
    /// One row per pvalue that has a vote, highest ballot first.
    pub rows: Vec<PValueVoteRow>,
    /// The marks that illustrate the safety proof. `None` unless the view names the proof's ballots
    /// and the leader of ballot m has proposed a command for this slot.
    pub proof: Option<ProofMarks>,
}

/// The marks for the two majorities of the safety proof: the acceptors that voted in ballot m, and
/// those that promised ballot n. Either majority may still be incomplete.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct ProofMarks {
    /// The ballots m and n.
    pub ballots: ProofBallots,
    /// The acceptors that have ever promised n.
    pub promised_n: AcceptorSet,
    /// The acceptors that have both promised n and voted in m.
    pub overlap: AcceptorSet,
}

impl ProofMarks {
    fn new(view: &ViewOptions, history: &History, slot: Slot) -> Option<Self> {
        let ballots = view.proof?;
        if !history.proposals_in_slot(slot).any(|pvalue| pvalue.ballot == ballots.m) {
            return None;
        }
        let promised_n = ballots.n.map(|n| history.acceptors_that_promised(n)).unwrap_or_default();
        let overlap = promised_n.filter(|id| {
            history
                .votes_in_slot(slot)
                .any(|(pvalue, voters)| pvalue.ballot == ballots.m && voters.contains(id))
        });
        Some(Self { ballots, promised_n, overlap })
    }
}

/// The votes for one pvalue.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct PValueVoteRow {
    /// The pvalue.
    pub pvalue: PValue,
    /// Its ballot and command: `0.1 A`.
    pub label: String,
    /// Whether each acceptor has accepted it, indexed by acceptor.
    pub accepted_by: Vec<bool>,
    /// The acceptors whose vote for the pvalue is only hypothetical: the user's question to the
    /// model checker requires the vote, but it has not been cast.
    pub hypothetical_voters: AcceptorSet,
    /// Whether this row's hypothetical votes are what makes the user's question impossible.
    pub is_impossible: bool,
    /// Whether each acceptor has promised a higher ballot. All are `false` if the view hides
    /// promises.
    pub promised_higher_by: Vec<bool>,
    /// Whether a quorum has accepted the pvalue. Hypothetical voters count. Always `false` if the
    /// view hides what is chosen.
    pub is_chosen: bool,
}

impl VoteGrid {
    /// Returns the grid for `slot`. The cost depends only on the number of ballots in that slot.
    pub fn new(view: &ViewOptions, state: &State, slot: Slot) -> Self {
        Self::with_hypothetical_votes(view, state, slot, &[])
    }

    /// Like [`Self::new`], but adds the `hypothetical` votes for `slot`, which the model checker
    /// has found to be unreachable from `state`.
    pub(crate) fn with_hypothetical_votes(
        view: &ViewOptions,
        state: &State,
        slot: Slot,
        hypothetical: &[(PValue, AcceptorId)],
    ) -> Self {
        let (world, history) = (&state.world, state.history());
        let acceptors: Vec<_> = world.cluster().acceptors().collect();
        let shows_chosen = view.shows_concept(HideableConcept::Chosen);
        let shows_promises = view.shows_concept(HideableConcept::PromisesInVoteGrid);
        let row_of = |pvalue: PValue| {
            let voters = history.voters(&pvalue);
            let is_hypothetical =
                |&id: &AcceptorId| hypothetical.contains(&(pvalue, id)) && !voters.contains(id);
            let hypothetical_voters: AcceptorSet =
                acceptors.iter().copied().filter(is_hypothetical).collect();
            let is_chosen = if hypothetical_voters.count() == 0 {
                history.is_pvalue_chosen(&pvalue)
            } else {
                let has_voted = |id| voters.contains(id) || hypothetical_voters.contains(id);
                history.quorum_for_slot(slot).with_replies_where(has_voted).is_reached()
            };
            let has_promised_higher =
                |&id| shows_promises && world.promised_ballot(id) > Some(pvalue.ballot);
            PValueVoteRow {
                pvalue,
                label: format!("{} {}", pvalue.ballot, view.command_name(pvalue.command)),
                accepted_by: acceptors.iter().map(|&id| voters.contains(id)).collect(),
                hypothetical_voters,
                is_impossible: false,
                promised_higher_by: acceptors.iter().map(has_promised_higher).collect(),
                is_chosen: shows_chosen && is_chosen,
            }
        };
        let mut pvalues: BTreeSet<PValue> =
            history.votes_in_slot(slot).map(|(pvalue, _)| *pvalue).collect();
        pvalues.extend(hypothetical.iter().map(|(pvalue, _)| pvalue));
        let rows: Vec<_> = pvalues.into_iter().rev().map(row_of).collect();
        Self {
            slot,
            acceptors,
            shows_not_chosen_caption: shows_chosen && rows.iter().all(|row| !row.is_chosen),
            rows,
            proof: ProofMarks::new(view, history, slot),
        }
    }

    /// Returns `true` if any of the votes is only hypothetical.
    pub(crate) fn has_hypothetical_votes(&self) -> bool {
        self.rows.iter().any(|row| row.hypothetical_voters.count() > 0)
    }
}

/// A range of slots, with each replica's state and the chosen command for each slot.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct LogGrid {
    /// The slot of each column.
    pub slots: Vec<Slot>,
    /// The chosen commands of each column. There is more than one only if agreement is violated.
    pub chosen: Vec<Vec<CommandId>>,
    /// One row per replica, with one cell per slot.
    pub rows: Vec<Vec<LogCell>>,
}

/// The state of one slot at one replica.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum LogCell {
    /// The replica has neither a proposal nor a decision.
    Empty,
    /// It has proposed this command and knows no decision.
    Proposed(CommandId),
    /// It knows the decision, but is waiting for an earlier slot.
    Decided(CommandId),
    /// It performed this command, but then lost its `slot_out` in a crash, so it will do so again.
    ToPerformAgain(CommandId),
    /// It has performed this command.
    Performed(CommandId),
    /// It has skipped this command, which is also in an earlier slot.
    Skipped(CommandId),
}

impl LogCell {
    /// Returns what a legend says about the cell, or `None` if it needs no explanation.
    pub(crate) const fn legend_text(self) -> Option<&'static str> {
        match self {
            Self::Proposed(_) => Some("proposed"),
            Self::Decided(_) => Some("behind a gap"),
            Self::ToPerformAgain(_) => Some("to perform again"),
            Self::Skipped(_) => Some("skipped"),
            Self::Empty | Self::Performed(_) => None,
        }
    }
}

impl LogGrid {
    /// Returns the grid of `columns` slots starting at `first_slot`.
    pub fn new(state: &State, first_slot: Slot, columns: usize) -> Self {
        let slots: Vec<Slot> = (first_slot.0..=u32::MAX).take(columns).map(Slot).collect();
        let chosen_in = |slot: &Slot| {
            state.history().chosen_commands_in_slot(*slot).map(|(command, _)| command).collect()
        };
        let history = state.history();
        let row_of =
            |replica| slots.iter().map(|slot| replica_log_cell(replica, *slot, history)).collect();
        Self {
            chosen: slots.iter().map(chosen_in).collect(),
            rows: state.world.replicas().iter().map(|replica| row_of(&replica.state)).collect(),
            slots,
        }
    }

    /// Returns a grid of `columns` slots that follows the last slot in use, but never scrolls past
    /// the lowest slot that a running replica has yet to perform. If a `slot` is given, the grid
    /// then scrolls just far enough to include it.
    pub fn including(state: &State, slot: Option<Slot>, columns: usize) -> Self {
        let first_slot = state.world.context().options.first_slot;
        let replicas = state.world.replicas();
        let next_proposal_slots = replicas.iter().map(|replica| replica.state.slot_in);
        let after_last_vote = state.history().last_used_slot().map(Slot::next);
        let first_unused = next_proposal_slots.chain(after_last_vote).fold(first_slot, Slot::max);

        let width = u32::try_from(columns.max(1)).unwrap_or(u32::MAX);
        let running = replicas.iter().filter(|replica| replica.up);
        let slot_outs = running.map(|replica| replica.state.slot_out);
        let mut start = slot_outs.fold(Slot(first_unused.0.saturating_sub(width)), Slot::min);
        if let Some(slot) = slot {
            start = start.clamp(Slot(slot.0.saturating_sub(width - 1)), slot);
        }
        Self::new(state, start.max(first_slot), columns)
    }
}

fn replica_log_cell(replica: &Replica, slot: Slot, history: &History) -> LogCell {
    // A replica performs a decision as soon as it knows the decisions of all earlier slots. If it
    // knows them and `slot_out` has still not passed `slot`, a crash must have reset `slot_out`.
    let has_no_gap = || {
        (replica.slot_out.0..slot.0).all(|earlier| replica.decisions.contains_key(&Slot(earlier)))
    };
    match (replica.decisions.get(&slot), replica.proposals.get(&slot)) {
        (Some(command), _) if slot < replica.slot_out && history.has_skipped(replica.id, slot) => {
            LogCell::Skipped(*command)
        }
        (Some(command), _) if slot < replica.slot_out => LogCell::Performed(*command),
        (Some(command), _) if has_no_gap() => LogCell::ToPerformAgain(*command),
        (Some(command), _) => LogCell::Decided(*command),
        (None, Some(command)) => LogCell::Proposed(*command),
        (None, None) => LogCell::Empty,
    }
}
