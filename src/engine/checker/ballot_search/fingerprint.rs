//! A *fingerprint* is a hash of the parts of a state that can affect the rest of a [`SortedRun`].
//! It plays the same role as a `VIEW` in the TLA+ model checker. The search uses it to skip runs
//! that are equivalent to an earlier one.
//!
//! In a sorted run, the ballots take turns in increasing order, and a ballot is live as long as its
//! messages may still be delivered. A fingerprint leaves out:
//!
//! - **The turns that are over**: their messages, scouts and commanders, and who voted in them.
//!   What remains of them is the acceptors' pvalues, and which commands were chosen and decided.
//! - **All but the highest pvalue of a set**, since `pmax` ignores the others. A leader with a bug
//!   may read them, so they are left out only in [`ProposalMode::Exhaustive`].
//! - **The exact values of ballots**, except those whose turns are still to come. Handlers only
//!   compare ballots, so their order is enough.
//! - **The proposals of a leader whose turn is over**, if it restarts before its next election.
//! - **The order in which commands were created.** It breaks a tie between two pvalues of one
//!   ballot, which only a bug can produce.
//! - **The names of the acceptors**, unless the goal or a partition tells them apart.
//!
//! That leaves finitely many fingerprints. Suppose that two runs have the same fingerprint, one in
//! the turn of ballot 1.0 and the other in the turn of 3.0. The first can do all that the second
//! can, since it has at least as many unused ballots ahead of it. The tests check this claim. Only
//! the 64-bit hash is stored, as in the breadth-first search.

use std::hash::{BuildHasher, Hash, Hasher};

use foldhash::quality::{FixedState, FoldHasher};
use itertools::Itertools;

use crate::engine::checker::query::Goal;
use crate::engine::protocol::{
    AcceptorId, AcceptorSet, Ballot, CommandId, CommandName, PValue, ProcessId, SharedSet, Slot,
};

use super::sorted_run::{ProposalMode, SortedRun};

impl SortedRun {
    /// Returns a hash of everything that the run's future depends on, except whose turn it is.
    pub fn fingerprint(&self) -> u64 {
        let canonical = Canonicalizer::new(self);
        let mut hasher = SymmetricHasher::new(self.world().acceptors().len());
        self.hash_search_position(&canonical, &mut hasher);
        self.hash_acceptors(&canonical, &mut hasher);
        self.hash_leaders(&canonical, &mut hasher);
        self.hash_history(&canonical, &mut hasher);
        self.hash_messages(&canonical, &mut hasher);
        hasher.finish()
    }

    fn hash_search_position(&self, canonical: &Canonicalizer<'_>, hasher: &mut SymmetricHasher) {
        hasher.add((self.pass().mode, self.budget, self.late_messages_left));
        hasher.add((self.is_turn_running, canonical.ballot_if_live(self.turn())));
        // With `AgreementViolated`, the search picks its proposals by the number of existing
        // commands, so that number must be hashed. No other goal depends on it.
        if self.pass_context.goal == Goal::AgreementViolated {
            hasher.add(self.world().context().commands.len());
        }
        for ballot in self.pass_context.goal.named_ballots() {
            hasher.add(canonical.ballot_if_live(Some(ballot)));
        }
    }

    fn hash_acceptors(&self, canonical: &Canonicalizer<'_>, hasher: &mut SymmetricHasher) {
        let world = self.world();
        for (id, acceptor) in world.cluster().acceptors().zip(world.acceptors()) {
            let wanted_vote = match &self.pass_context.goal {
                Goal::HighestPValues(wanted) => wanted.by_acceptor.get(&id),
                Goal::Predicate(_) | Goal::AgreementViolated => None,
            };
            // Two acceptors are interchangeable only if the goal wants the same vote from both, and
            // there is no partition.
            let identity = (wanted_vote, world.partition().map(|_| id));
            let ballot = canonical.ballot_if_live(acceptor.state.ballot_num);
            let accepted = canonical.pvalues(&acceptor.state.accepted);
            hasher.add_for_acceptor(id, (identity, acceptor.up, ballot, accepted));
        }
    }

    fn hash_leaders(&self, canonical: &Canonicalizer<'_>, hasher: &mut SymmetricHasher) {
        for process in self.world().leaders() {
            let leader = &process.state;
            let ballot = canonical.ballot_if_live(leader.has_scouted.then_some(leader.ballot_num));
            hasher.add(("leader", process.up, ballot.map(|ballot| (ballot, leader.active))));
            // In an exhaustive pass, a leader whose turn is over restarts before it acts again. The
            // restart erases its proposals, so they are left out of the hash.
            if ballot.is_some() || self.pass().mode != ProposalMode::Exhaustive {
                for (&slot, &command) in &leader.proposals {
                    hasher.add(("proposal", canonical.slot(slot), canonical.command(command)));
                }
            }
            for (&ballot, scout) in
                leader.scouts.iter().filter(|(ballot, _)| self.is_ballot_live(**ballot))
            {
                let key = ("scout", leader.id, canonical.ballot(ballot));
                hasher.add((key, canonical.pvalues(&scout.pvalues)));
                hasher.add_for_acceptors(scout.waitfor, key);
            }
            for (pvalue, commander) in &leader.commanders {
                if self.is_ballot_live(pvalue.ballot) {
                    let key = ("commander", leader.id, canonical.pvalue(pvalue));
                    hasher.add(key);
                    hasher.add_for_acceptors(commander.waitfor, key);
                }
            }
        }
    }

    fn hash_history(&self, canonical: &Canonicalizer<'_>, hasher: &mut SymmetricHasher) {
        let history = &self.state.history;
        for &slot in &self.pass().slots {
            for (pvalue, voters) in history.votes_in_slot(slot) {
                if self.is_ballot_live(pvalue.ballot) {
                    hasher.add_for_acceptors(voters, ("vote", canonical.pvalue(pvalue)));
                }
            }
            let chosen = history.chosen_commands_in_slot(slot).map(|(command, _)| command);
            for command in canonical.commands(chosen) {
                hasher.add(("chosen", canonical.slot(slot), command));
            }
            for command in canonical.commands(history.decided_commands_in_slot(slot)) {
                hasher.add(("decided", canonical.slot(slot), command));
            }
        }
    }

    fn hash_messages(&self, canonical: &Canonicalizer<'_>, hasher: &mut SymmetricHasher) {
        for (envelope, copies) in self.live_messages() {
            let message = &envelope.message;
            let content = (
                (message.kind(), copies),
                message.request_ballot().map(|ballot| canonical.ballot(ballot)),
                canonical.ballot_if_live(message.ballot()),
                message.slot().map(|slot| canonical.slot(slot)),
                message.command().map(|command| canonical.command(command)),
                message.reported_pvalues().map(|pvalues| canonical.pvalues(pvalues)),
            );
            match (envelope.from, envelope.to) {
                (ProcessId::Acceptor(id), leader) | (leader, ProcessId::Acceptor(id)) => {
                    hasher.add_for_acceptor(id, ("message", leader, content));
                }
                link => hasher.add(("message", link, content)),
            }
        }
    }

    /// Returns the ballots of all pvalues that a leader could act on, in order.
    pub(super) fn ballots_of_usable_pvalues(&self) -> Vec<Ballot> {
        let world = self.world();
        let accepted = world.acceptors().iter().map(|acceptor| &acceptor.state.accepted);
        let scouts = world.leaders().iter().flat_map(|leader| &leader.state.scouts);
        let live_scouts = scouts.filter(|(ballot, _)| self.is_ballot_live(**ballot));
        let in_scouts = live_scouts.map(|(_, scout)| &scout.pvalues);
        let in_messages =
            self.live_messages().filter_map(|(envelope, _)| envelope.message.reported_pvalues());
        let sets = accepted.chain(in_scouts).chain(in_messages);
        let pvalues = sets.flat_map(|set| self.usable_pvalues(set));
        let mut ballots: Vec<Ballot> = pvalues.map(|pvalue| pvalue.ballot).collect();
        ballots.sort_unstable();
        ballots.dedup();
        ballots
    }

    /// Returns the pvalues of `set` that a leader could act on.
    fn usable_pvalues<'a>(
        &self,
        set: &'a SharedSet<PValue>,
    ) -> impl Iterator<Item = &'a PValue> + use<'a> {
        // An exhaustive pass has only one slot, so the last pvalue is the one that `pmax` picks.
        let is_exhaustive = self.pass().mode == ProposalMode::Exhaustive;
        let count = if is_exhaustive { 1 } else { set.len() };
        set.iter().rev().take(count)
    }
}

/// What the fingerprint records about a ballot.
#[derive(Clone, Copy, Hash)]
enum CanonicalBallot {
    /// The ballot's turn is over, so only its position in [`Canonicalizer::ballots`] matters.
    PastWithRank(usize),
    /// It is the ballot's turn.
    Current,
    /// The ballot's turn is still to come, or a message may still be delivered after its turn.
    Exact(Ballot),
}

/// Reduces ballots, slots and commands to what matters, so that equivalent runs hash alike.
struct Canonicalizer<'a> {
    run: &'a SortedRun,
    /// The ballots of all usable pvalues, in order.
    ballots: Vec<Ballot>,
}

impl<'a> Canonicalizer<'a> {
    fn new(run: &'a SortedRun) -> Self {
        Self { run, ballots: run.ballots_of_usable_pvalues() }
    }

    fn ballot(&self, ballot: Ballot) -> CanonicalBallot {
        if !self.run.is_ballot_live(ballot) {
            CanonicalBallot::PastWithRank(self.ballots.partition_point(|&other| other < ballot))
        } else if self.run.is_turn_of(ballot) && self.run.late_messages_left == 0 {
            CanonicalBallot::Current
        } else {
            CanonicalBallot::Exact(ballot)
        }
    }

    /// Like [`Self::ballot`], but returns `None` if `ballot` is no longer live. Every message that
    /// can still arrive is for a higher ballot, so an acceptor that has adopted `ballot` behaves
    /// like one that has adopted none.
    fn ballot_if_live(&self, ballot: Option<Ballot>) -> Option<CanonicalBallot> {
        ballot.filter(|&ballot| self.run.is_ballot_live(ballot)).map(|ballot| self.ballot(ballot))
    }

    // A slot is hashed by its index in the pass, and the command that was chosen before the search
    // is hashed as `None`. This lets passes over different slots share work. For example, suppose
    // that A is chosen in slot 1 and B in slot 2. The pass over slot 2 can then skip the runs that
    // the pass over slot 1 has covered.
    fn slot(&self, slot: Slot) -> Option<usize> {
        self.run.pass().slots.iter().position(|&other| other == slot)
    }

    fn command(&self, command: CommandId) -> Option<CommandName> {
        (Some(command) != self.run.pass_context.chosen_at_start).then_some(command.name())
    }

    /// Returns `commands` in an order that doesn't depend on when they were created.
    fn commands(&self, commands: impl Iterator<Item = CommandId>) -> Vec<Option<CommandName>> {
        commands.map(|command| self.command(command)).sorted().collect()
    }

    fn pvalue(&self, pvalue: &PValue) -> impl Hash + Copy + use<> {
        let (slot, command) = (self.slot(pvalue.slot), self.command(pvalue.command));
        (self.ballot(pvalue.ballot), slot, command)
    }

    fn pvalues(&self, set: &SharedSet<PValue>) -> u64 {
        let mut hasher = new_hasher();
        for pvalue in self.run.usable_pvalues(set) {
            self.pvalue(pvalue).hash(&mut hasher);
        }
        hasher.finish()
    }
}

/// A hasher whose result does not change if two acceptors trade places.
struct SymmetricHasher {
    shared: FoldHasher<'static>,
    by_acceptor: Vec<FoldHasher<'static>>,
}

impl SymmetricHasher {
    fn new(acceptors: usize) -> Self {
        Self { shared: new_hasher(), by_acceptor: vec![new_hasher(); acceptors] }
    }

    fn add(&mut self, value: impl Hash) {
        value.hash(&mut self.shared);
    }

    fn add_for_acceptor(&mut self, acceptor: AcceptorId, value: impl Hash) {
        value.hash(&mut self.by_acceptor[usize::from(acceptor)]);
    }

    fn add_for_acceptors(&mut self, acceptors: AcceptorSet, value: impl Hash) {
        for acceptor in acceptors.iter() {
            self.add_for_acceptor(acceptor, &value);
        }
    }

    fn finish(mut self) -> u64 {
        let mut acceptors: Vec<u64> = self.by_acceptor.iter().map(Hasher::finish).collect();
        acceptors.sort_unstable();
        self.add(acceptors);
        self.shared.finish()
    }
}

fn new_hasher() -> FoldHasher<'static> {
    FixedState::default().build_hasher()
}
