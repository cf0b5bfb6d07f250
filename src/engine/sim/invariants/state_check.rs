//! Checks the invariants that constrain a single state.
//!
//! Each invariant is a method that returns `None` if it holds in one [`InvariantScope`], and
//! otherwise a [`Violation`]. If you add an invariant, or make one depend on more of the state,
//! make sure that [`IncrementalCheck::scopes_to_recheck`] selects its scope whenever a step could
//! affect it.
//!
//! Each invariant has a label. R1, A1, C1 and so on are from *Paxos Made Moderately Complex*. The
//! labels that begin with D are for invariants that we derived.

use std::collections::BTreeSet;
use std::iter::zip;
use std::sync::Arc;

use itertools::Itertools;

use super::{CommandConflict, ConflictKind, Violation};
use crate::engine::protocol::{
    Acceptor, AcceptorId, Ballot, CommandId, Leader, LeaderId, Message, PValue, Phase, Replica,
    ReplicaId, SharedMap, SharedSet, Slot,
};
use crate::engine::sim::{Envelope, Event, History, World};

/// The process or slot for which an invariant is checked.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum InvariantScope {
    Replica(ReplicaId),
    Leader(LeaderId),
    Acceptor(AcceptorId),
    Slot(Slot),
}

/// The violations in one state, at most one per invariant and scope. A scope without violations has
/// no entry.
pub(super) type ViolationsByScope = SharedMap<InvariantScope, Vec<Violation>>;

/// Returns `true` if [`violates_agreement_in`] holds for any slot.
pub(crate) fn violates_agreement(world: &World, history: &History) -> bool {
    let slots = InvariantCheck::new(world, history).slots_to_check();
    let is_violated = |slot| violates_agreement_in(world, history, slot);
    slots.into_iter().any(is_violated)
}

/// Returns `true` if two commands are chosen for `slot` or sent in `decision` messages (invariant
/// D2), or if two replicas have recorded different decisions for it (R1).
pub(crate) fn violates_agreement_in(world: &World, history: &History, slot: Slot) -> bool {
    let check = InvariantCheck::new(world, history);
    let chosen = check.chosen_commands(slot);
    check.check_one_command_chosen(slot, &chosen).is_some()
        || check.check_same_decisions(slot).is_some()
}

/// Checks the invariants of one state.
#[derive(Clone, Copy)]
pub(super) struct InvariantCheck<'a> {
    pub(super) world: &'a World,
    pub(super) history: &'a History,
}

impl<'a> InvariantCheck<'a> {
    pub(super) fn new(world: &'a World, history: &'a History) -> Self {
        Self { world, history }
    }

    /// Returns every scope in which an invariant could be violated.
    pub(super) fn all_scopes(&self) -> BTreeSet<InvariantScope> {
        let cluster = self.world.cluster();
        let mut scopes: BTreeSet<_> =
            self.slots_to_check().into_iter().map(InvariantScope::Slot).collect();
        scopes.extend(cluster.replicas().map(InvariantScope::Replica));
        scopes.extend(cluster.leaders().map(InvariantScope::Leader));
        scopes.extend(cluster.acceptors().map(InvariantScope::Acceptor));
        scopes
    }

    /// Returns the violations in `scope`, at most one per invariant.
    pub(super) fn violations_in_scope(&self, scope: InvariantScope) -> Vec<Violation> {
        match scope {
            InvariantScope::Replica(id) => {
                self.check_newly_performed_slots(self.world.replica_state(id), &Replica::default())
            }
            InvariantScope::Leader(id) => {
                let leader = self.world.leader_state(id);
                self.check_leader(leader, leader.scouts.keys(), leader.commanders.keys())
            }
            InvariantScope::Acceptor(id) => {
                let replies = self.world.network().messages_from(id.into());
                self.check_acceptor(id, self.history.votes_of(id), replies)
            }
            InvariantScope::Slot(slot) => self.check_slot(slot),
        }
    }

    /// Checks the slots that `replica` has performed since it was in the state `earlier`.
    fn check_newly_performed_slots(&self, replica: &Replica, earlier: &Replica) -> Vec<Violation> {
        flatten_violations([
            self.check_no_decision_gaps(replica, earlier),
            self.check_performed_in_order(replica, earlier),
        ])
    }

    /// Checks `leader` itself and the given `scouts` and `commanders`. Any others are skipped.
    fn check_leader<'b>(
        &self,
        leader: &Leader,
        scouts: impl Iterator<Item = &'b Ballot>,
        commanders: impl Iterator<Item = &'b PValue>,
    ) -> Vec<Violation> {
        let ballots = scouts.chain(commanders.map(|pvalue| &pvalue.ballot));
        flatten_violations([
            self.check_leader_has_quorum(leader),
            self.check_ballots_used_once(leader),
            check_no_ballot_ahead(leader, ballots.copied()),
        ])
    }

    /// Checks the given `votes` and `replies` of an acceptor.
    fn check_acceptor<'b>(
        &self,
        id: AcceptorId,
        votes: impl Iterator<Item = &'b PValue>,
        replies: impl Iterator<Item = &'b Envelope>,
    ) -> Vec<Violation> {
        let (mut p1b_violation, mut p2b_violation) = (None, None);
        for Envelope { message, .. } in replies {
            p1b_violation = p1b_violation.or_else(|| self.check_p1b_is_truthful(id, message));
            p2b_violation = p2b_violation.or_else(|| self.check_p2b_is_truthful(id, message));
        }
        flatten_violations([self.check_accepted_is_kept(id, votes), p1b_violation, p2b_violation])
    }

    fn check_slot(&self, slot: Slot) -> Vec<Violation> {
        let chosen = &self.chosen_commands(slot);
        flatten_violations([
            self.check_same_decisions(slot),
            self.check_one_command_per_ballot(slot),
            self.check_no_vote_against_chosen(slot, chosen),
            self.check_one_commander_per_ballot(slot),
            self.check_leaders_keep_chosen(slot, chosen),
            self.check_decided_is_chosen(slot, chosen),
            self.check_one_command_chosen(slot, chosen),
            self.check_decided_was_requested(slot),
            self.check_proposals_are_safe(slot),
            self.check_one_configuration_per_slot(slot),
        ])
    }

    fn chosen_commands(&self, slot: Slot) -> Vec<(CommandId, Ballot)> {
        self.history.chosen_commands_in_slot(slot).collect()
    }

    /// Returns the slots that appear in the history or in a replica's decisions.
    fn slots_to_check(&self) -> BTreeSet<Slot> {
        let mut slots: BTreeSet<Slot> = self.history.used_slots().collect();
        for replica in self.world.replicas() {
            slots.extend(replica.state.decisions.keys());
        }
        slots
    }

    fn check_same_decisions(&self, slot: Slot) -> Option<Violation> {
        let mut decisions =
            self.world.replicas().iter().filter_map(|replica| {
                Some((replica.state.id, *replica.state.decisions.get(&slot)?))
            });
        let (first, first_command) = decisions.next()?;
        let (second, second_command) = decisions.find(|(_, command)| *command != first_command)?;
        Some(Violation::Conflict(CommandConflict {
            slot,
            commands: [first_command, second_command],
            kind: ConflictKind::Learned([first, second]),
        }))
    }

    fn check_no_decision_gaps(&self, replica: &Replica, earlier: &Replica) -> Option<Violation> {
        let first = earlier.slot_out.max(self.world.context().options.first_slot);
        let mut slots = (first.0..replica.slot_out.0).map(Slot);
        Some(Violation::MissingDecision {
            replica: replica.id,
            slot: slots.find(|slot| !replica.decisions.contains_key(slot))?,
        })
    }

    fn check_performed_in_order(&self, replica: &Replica, earlier: &Replica) -> Option<Violation> {
        let (mut app, mut log) = (earlier.app.clone(), earlier.log.clone());
        for (&slot, &id) in replica.decisions.range(earlier.slot_out..replica.slot_out) {
            if replica.decisions.first_slot_of(id) != Some(slot) {
                continue;
            }
            log.push(id);
            if let Some(command) = self.world.context().command(id) {
                command.op.perform(&mut app);
            }
        }
        if replica.app == app && replica.log == log {
            return None;
        }
        Some(Violation::WrongLog {
            replica: replica.id,
            performed: replica.log.to_vec(),
            expected: log.to_vec(),
        })
    }

    /// A3: the acceptor still has each of `votes` in `accepted`. Section 4 of the paper allows two
    /// exceptions: a vote may be garbage collected, and an acceptor may keep only its highest
    /// pvalue for each slot (state reduction).
    fn check_accepted_is_kept<'b>(
        &self,
        acceptor: AcceptorId,
        mut votes: impl Iterator<Item = &'b PValue>,
    ) -> Option<Violation> {
        let Acceptor { accepted, gc_slot, .. } = self.world.acceptor_state(acceptor);
        let is_kept = |vote: &PValue| {
            accepted.contains(vote)
                || vote.slot < *gc_slot
                || (self.history.has_discarded_pvalues()
                    && contains_or_supersedes_vote(accepted, vote))
        };
        let vote = *votes.find(|vote| !is_kept(vote))?;
        Some(Violation::LostVote { acceptor, vote })
    }

    fn check_one_command_per_ballot(&self, slot: Slot) -> Option<Violation> {
        let votes = self.history.votes_in_slot(slot).map(|(vote, _)| *vote);
        first_pair_with_same_ballot(votes).map(Violation::TwoVotesInBallot)
    }

    fn check_no_vote_against_chosen(
        &self,
        slot: Slot,
        chosen: &[(CommandId, Ballot)],
    ) -> Option<Violation> {
        chosen.iter().find_map(|&(chosen, ballot)| {
            let (&vote, voters) = self
                .history
                .votes_in_slot(slot)
                .find(|(vote, _)| vote.ballot > ballot && vote.command != chosen)?;
            Some(Violation::VoteAgainstChosen { chosen, vote, voters })
        })
    }

    fn check_one_commander_per_ballot(&self, slot: Slot) -> Option<Violation> {
        if let Some((pvalue, _)) =
            self.history.commander_counts_in_slot(slot).find(|(_, count)| *count > 1)
        {
            return Some(Violation::RepeatedCommander(*pvalue));
        }
        first_pair_with_same_ballot(self.history.proposals_in_slot(slot))
            .map(Violation::TwoProposalsInBallot)
    }

    /// C2: if a command is chosen in some ballot, no higher ballot proposes a different one.
    fn check_leaders_keep_chosen(
        &self,
        slot: Slot,
        chosen: &[(CommandId, Ballot)],
    ) -> Option<Violation> {
        chosen.iter().find_map(|&(chosen, ballot)| {
            let proposal = self
                .history
                .proposals_in_slot(slot)
                .find(|proposal| proposal.ballot > ballot && proposal.command != chosen)?;
            Some(Violation::ProposalAgainstChosen { chosen, proposal })
        })
    }

    fn check_decided_is_chosen(
        &self,
        slot: Slot,
        chosen: &[(CommandId, Ballot)],
    ) -> Option<Violation> {
        let command = self
            .history
            .decided_commands_in_slot(slot)
            .find(|decided| chosen.iter().all(|(command, _)| command != decided))?;
        Some(Violation::DecidedButNotChosen { slot, command })
    }

    /// D2: at most one command is chosen for `slot`, and at most one is decided.
    fn check_one_command_chosen(
        &self,
        slot: Slot,
        chosen: &[(CommandId, Ballot)],
    ) -> Option<Violation> {
        let mut decided = self.history.decided_commands_in_slot(slot);
        let (commands, kind) = match *chosen {
            [(first, _), (second, _), ..] => ([first, second], ConflictKind::Chosen),
            _ => ([decided.next()?, decided.next()?], ConflictKind::Decided),
        };
        Some(Violation::Conflict(CommandConflict { slot, commands, kind }))
    }

    fn check_decided_was_requested(&self, slot: Slot) -> Option<Violation> {
        let context = self.world.context();
        let command = self
            .history
            .decided_commands_in_slot(slot)
            .find(|command| context.command(*command).is_none())?;
        Some(Violation::DecidedButNotRequested { slot, command })
    }

    /// Returns the violation if `message` is a `p1b` that contradicts the acceptor's state or
    /// votes.
    fn check_p1b_is_truthful(&self, id: AcceptorId, message: &Message) -> Option<Violation> {
        let Message::P1b { ballot_num: promised, accepted: reported, gc_slot, .. } = message else {
            return None;
        };
        let (acceptor, promised) = (id, *promised);
        let ballot_num = self.world.promised_ballot(id);
        if promised > ballot_num {
            return Some(Violation::BrokenPromise { acceptor, promised, ballot_num });
        }
        let is_invented = |pvalue: &&PValue| !self.history.voters(pvalue).contains(id);
        if let Some(&pvalue) = reported.iter().find(is_invented) {
            return Some(Violation::InventedReport { acceptor, pvalue });
        }
        let vote =
            *self.history.votes_of(id).filter(|vote| vote.slot >= *gc_slot).find(|vote| {
                Some(vote.ballot) < promised && !contains_or_supersedes_vote(reported, vote)
            })?;
        Some(Violation::UnreportedVote { acceptor, vote })
    }

    /// Returns the violation if `message` is a `p2b` that reports a vote that was never cast.
    fn check_p2b_is_truthful(&self, id: AcceptorId, message: &Message) -> Option<Violation> {
        let Message::P2b { ballot_num, request: pvalue } = message else {
            return None;
        };
        if *ballot_num != Some(pvalue.ballot) || self.history.voters(pvalue).contains(id) {
            return None;
        }
        Some(Violation::InventedVote { acceptor: id, pvalue: *pvalue })
    }

    /// D6: if `leader` is active, a phase 1 quorum has promised its ballot or a higher one.
    fn check_leader_has_quorum(&self, leader: &Leader) -> Option<Violation> {
        let ballot = leader.ballot_num;
        let has_promised_ballot_or_higher =
            |acceptor| self.world.promised_ballot(acceptor) >= Some(ballot);
        let quorum = leader
            .active_configurations()
            .map(|configuration| self.world.context().quorum(Phase::One, configuration))
            .map(|quorum| quorum.with_replies_where(has_promised_ballot_or_higher))
            .find(|quorum| !quorum.is_reached())?;
        Some(Violation::ActiveWithoutQuorum {
            leader: leader.id,
            ballot,
            promises: quorum.replies().count(),
            needed: quorum.size(),
        })
    }

    /// D7: the leader's ballot carries its own id, and was used for at most one election.
    fn check_ballots_used_once(&self, leader: &Leader) -> Option<Violation> {
        let (id, ballot) = (leader.id, leader.ballot_num);
        if ballot.leader != id {
            return Some(Violation::ForeignBallot { leader: id, ballot });
        }
        (self.history.scout_count_for_ballot(ballot) > 1).then_some(Violation::ReusedBallot(ballot))
    }

    /// D9: no command is proposed while a lower ballot has chosen, or could still choose, another.
    fn check_proposals_are_safe(&self, slot: Slot) -> Option<Violation> {
        let proposals = || self.history.proposals_in_slot(slot);
        let overrides = |higher: &PValue, lower: &PValue| {
            higher.ballot > lower.ballot && higher.command != lower.command
        };
        // Dueling leaders can use thousands of ballots, too many to compare in pairs. It is enough
        // to compare each proposal with two others: the highest proposal, and the highest proposal
        // for a different command than that one.
        let highest = proposals().last()?;
        let highest_dissenting =
            proposals().filter(|proposal| proposal.command != highest.command).last()?;
        let lower = proposals().find(|lower| {
            (overrides(&highest, lower) || overrides(&highest_dissenting, lower))
                && self.could_be_chosen(lower)
        })?;
        let higher = proposals().find(|higher| overrides(higher, &lower))?;
        Some(Violation::UnsafeProposal { lower, higher })
    }

    /// Returns `true` if a quorum has accepted `pvalue` or could still do so.
    fn could_be_chosen(&self, pvalue: &PValue) -> bool {
        let voters = self.history.voters(pvalue);
        let may_vote = |acceptor| {
            voters.contains(acceptor) || self.world.promised_ballot(acceptor) <= Some(pvalue.ballot)
        };
        let quorum = self.history.quorum_for_slot(pvalue.slot);
        quorum.with_replies_where(may_vote).is_reached()
    }

    fn check_one_configuration_per_slot(&self, slot: Slot) -> Option<Violation> {
        let mut configurations = self.history.configurations_for_slot(slot);
        let configurations = [configurations.next()?, configurations.next()?];
        Some(Violation::TwoConfigurations { slot, configurations })
    }
}

fn flatten_violations<const N: usize>(results: [Option<Violation>; N]) -> Vec<Violation> {
    results.into_iter().flatten().collect()
}

/// D8: none of `ballots`, which belong to scouts and commanders, is higher than their leader's.
fn check_no_ballot_ahead(
    leader: &Leader,
    mut ballots: impl Iterator<Item = Ballot>,
) -> Option<Violation> {
    Some(Violation::BallotAhead {
        leader: leader.id,
        ahead: ballots.find(|ballot| *ballot > leader.ballot_num)?,
        ballot_num: leader.ballot_num,
    })
}

/// Returns the first two of `pvalues` that share a ballot. They must be sorted by ballot.
fn first_pair_with_same_ballot(pvalues: impl Iterator<Item = PValue>) -> Option<[PValue; 2]> {
    pvalues
        .tuple_windows()
        .map(|(first, second)| [first, second])
        .find(|[first, second]| first.ballot == second.ballot)
}

/// Returns `true` if `pvalues` contains `vote`, or another pvalue for the same slot with an equal
/// or higher ballot.
fn contains_or_supersedes_vote(pvalues: &SharedSet<PValue>, vote: &PValue) -> bool {
    // Pvalues are sorted by slot, then by ballot.
    let highest = pvalues.range(PValue::range_for_slot(vote.slot)).next_back();
    highest.is_some_and(|highest| highest.ballot >= vote.ballot)
}

/// Narrows down what has to be rechecked after a step, so that the cost doesn't grow with the run.
///
/// A slot is rechecked if the step changed it. For a process, only the changed part is checked at
/// first. The whole process is rechecked if that finds a violation, or if the process already had
/// one. Changes are found by comparing the two states, not by trusting the handlers, which may be
/// buggy. Comparing is cheap, because it skips the memory that both states share.
///
/// Use this only for a step that left the protocol options alone and passed [`super::step_check`].
/// Ballots then only grow, and a new vote can't contradict an earlier promise.
pub(super) struct IncrementalCheck<'a> {
    pub(super) before: InvariantCheck<'a>,
    pub(super) after: InvariantCheck<'a>,
    pub(super) events: &'a [Event],
}

impl IncrementalCheck<'_> {
    /// Returns the scopes in which the step may have caused or cleared a violation. `violations`
    /// are those from before the step.
    pub(super) fn scopes_to_recheck(
        &self,
        violations: &ViolationsByScope,
    ) -> BTreeSet<InvariantScope> {
        let (before, after) = (self.before.world, self.after.world);
        let slots = self.after.history.slots_changed_since(self.before.history);
        let mut scopes: BTreeSet<_> = slots.map(InvariantScope::Slot).collect();
        if self.may_clear_violations() {
            scopes.extend(violations.keys());
        }
        for (old, new) in zip(before.replicas(), after.replicas()) {
            let (old, new) = (&old.state, &new.state);
            if Arc::ptr_eq(old, new) {
                continue;
            }
            let slots = new.decisions.keys_changed_since(&old.decisions);
            scopes.extend(slots.copied().map(InvariantScope::Slot));
            let scope = InvariantScope::Replica(new.id);
            if violations.contains_key(&scope) || !self.is_safe_replica_change(old, new) {
                scopes.insert(scope);
            }
        }
        for (old, new) in zip(before.leaders(), after.leaders()) {
            let scope = InvariantScope::Leader(new.state.id);
            if violations.contains_key(&scope)
                || !self.is_safe_leader_change(&old.state, &new.state)
            {
                scopes.insert(scope);
            }
        }
        let new_votes = self.after.history.new_votes_since(self.before.history).collect_vec();
        let acceptors = zip(before.acceptors(), after.acceptors());
        for (id, (old, new)) in zip(after.cluster().acceptors(), acceptors) {
            let scope = InvariantScope::Acceptor(id);
            if violations.contains_key(&scope)
                || !self.is_safe_acceptor_change(id, &old.state, &new.state, &new_votes)
            {
                scopes.insert(scope);
            }
        }
        scopes
    }

    /// Returns `true` if the step may clear a violation in a slot that it didn't change. A new
    /// promise can clear an `UnsafeProposal`, because the acceptor can then no longer vote in the
    /// lower ballot.
    fn may_clear_violations(&self) -> bool {
        let (before, after) = (self.before.world, self.after.world);
        zip(before.acceptors(), after.acceptors())
            .any(|(old, new)| new.state.ballot_num > old.state.ballot_num)
    }

    fn is_safe_replica_change(&self, old: &Replica, new: &Replica) -> bool {
        let mut changed_slots = new.decisions.keys_changed_since(&old.decisions);
        let keeps_performed_slots =
            new.slot_out >= old.slot_out && changed_slots.all(|slot| *slot >= old.slot_out);
        keeps_performed_slots && self.after.check_newly_performed_slots(new, old).is_empty()
    }

    fn is_safe_leader_change(&self, old: &Leader, new: &Leader) -> bool {
        let scouts = new.scouts.keys_changed_since(&old.scouts);
        let commanders = new.commanders.keys_changed_since(&old.commanders);
        self.after.check_leader(new, scouts, commanders).is_empty()
    }

    fn is_safe_acceptor_change(
        &self,
        id: AcceptorId,
        old: &Acceptor,
        new: &Acceptor,
        new_votes: &[(AcceptorId, &PValue)],
    ) -> bool {
        let own_votes = new_votes.iter().filter(|(voter, _)| *voter == id).map(|(_, vote)| *vote);
        let votes = own_votes.chain(old.accepted.difference(&new.accepted));
        let sent = self.events.iter().filter_map(Event::sent_message);
        let replies = sent.filter(|envelope| envelope.from == id.into());
        new.gc_slot >= old.gc_slot && self.after.check_acceptor(id, votes, replies).is_empty()
    }
}
