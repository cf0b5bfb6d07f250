//! Checks the invariants that constrain a single state.
//!
//! Each invariant is a method that returns `None` if it holds in one [`InvariantScope`], and otherwise a
//! [`Violation`]. If you add one, or make one depend on more of the state, make sure
//! that [`super::incremental_check`] selects its scope whenever a step could affect it.

use std::collections::BTreeSet;

use crate::protocol::{
    Acceptor, AcceptorId, Ballot, CommandId, KeyValueStore, LeaderId, Message, PValue, Phase,
    ProtocolContext, ReplicaId, SharedMap, SharedSet, Slot,
};
use crate::sim::{History, World};

use super::{CommandConflict, ConflictKind, Invariant, Violation};

/// The process or slot for which an invariant is checked.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum InvariantScope {
    Replica(ReplicaId),
    Leader(LeaderId),
    Acceptor(AcceptorId),
    Slot(Slot),
}

/// The violations in one state.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Violations(SharedMap<Invariant, SharedMap<InvariantScope, Violation>>);

impl Violations {
    pub(super) fn get(&self, invariant: Invariant, scope: InvariantScope) -> Option<&Violation> {
        self.0.get(&invariant)?.get(&scope)
    }

    /// Replaces the violations in `scope` with `found`.
    pub(super) fn replace_in_scope(&mut self, scope: InvariantScope, found: Vec<Violation>) {
        let violated = self
            .0
            .iter()
            .filter(|(_, scopes)| scopes.contains_key(&scope));
        let outdated: Vec<Invariant> = violated.map(|(invariant, _)| *invariant).collect();
        for invariant in outdated {
            self.0.entry(invariant).or_default().remove(&scope);
        }
        for violation in found {
            let scopes = self.0.entry(violation.invariant()).or_default();
            scopes.insert(scope, violation);
        }
    }

    pub(super) fn has_any_in(&self, scope: InvariantScope) -> bool {
        self.0.values().any(|scopes| scopes.contains_key(&scope))
    }

    pub(super) fn violated_scopes(&self) -> impl Iterator<Item = InvariantScope> {
        self.0.values().flat_map(|scopes| scopes.keys().copied())
    }

    /// Returns the violation of each invariant in its first scope.
    pub(super) fn first_per_invariant(&self) -> impl Iterator<Item = &Violation> {
        self.0.values().filter_map(|scopes| scopes.values().next())
    }
}

/// Returns `true` if R1 or D2 is violated in any slot.
pub(crate) fn violates_agreement(world: &World, history: &History) -> bool {
    let check = InvariantCheck::new(world, history);
    check.slots_to_check().into_iter().any(|slot| {
        let chosen = check.chosen_commands(slot);
        check.check_one_command_chosen(slot, &chosen).is_some()
            || check.check_same_decisions(slot).is_some()
    })
}

/// A state whose invariants can be checked.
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
        let mut scopes: BTreeSet<_> = self
            .slots_to_check()
            .into_iter()
            .map(InvariantScope::Slot)
            .collect();
        scopes.extend(cluster.replicas().map(InvariantScope::Replica));
        scopes.extend(cluster.leaders().map(InvariantScope::Leader));
        scopes.extend(cluster.acceptors().map(InvariantScope::Acceptor));
        scopes
    }

    /// Returns the violations in `scope`, at most one per invariant.
    pub(super) fn check_scope(&self, scope: InvariantScope) -> Vec<Violation> {
        let results = match scope {
            InvariantScope::Replica(id) => vec![
                self.check_no_decision_gaps(id),
                self.check_performed_in_order(id),
            ],
            InvariantScope::Leader(id) => vec![
                self.check_leader_has_majority(id),
                self.check_ballots_used_once(id),
                self.check_no_ballot_ahead_of_leader(id),
            ],
            InvariantScope::Acceptor(id) => vec![
                self.check_accepted_is_kept(id),
                self.check_promise_reports_votes(id),
                self.check_reported_votes_are_real(id),
            ],
            InvariantScope::Slot(slot) => {
                let chosen = &self.chosen_commands(slot);
                vec![
                    self.check_same_decisions(slot),
                    self.check_one_command_per_ballot(slot),
                    self.check_chosen_stays_chosen(slot, chosen),
                    self.check_one_commander_per_ballot(slot),
                    self.check_leaders_keep_chosen(slot, chosen),
                    self.check_decided_is_chosen(slot, chosen),
                    self.check_one_command_chosen(slot, chosen),
                    self.check_decided_was_requested(slot),
                    self.check_proposals_are_safe(slot),
                    self.check_one_configuration_per_slot(slot),
                ]
            }
        };
        results.into_iter().flatten().collect()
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
        let (first, known) = decisions.next()?;
        let (second, other) = decisions.find(|(_, command)| *command != known)?;
        Some(Violation::Conflict(CommandConflict {
            slot,
            commands: [known, other],
            kind: ConflictKind::Learned([first, second]),
        }))
    }

    fn check_no_decision_gaps(&self, id: ReplicaId) -> Option<Violation> {
        let replica = &self.world.replica(id)?.state;
        let slot_out = replica.slot_out;
        let mut slot = self.world.context().config.first_slot;
        while slot < slot_out {
            if !replica.decisions.contains_key(&slot) {
                return Some(Violation::MissingDecision { replica: id, slot });
            }
            slot = slot.next();
        }
        None
    }

    fn check_performed_in_order(&self, id: ReplicaId) -> Option<Violation> {
        let replica = &self.world.replica(id)?.state;
        let decided = replica
            .decisions
            .range(..replica.slot_out)
            .map(|(_, command)| *command);
        let (app, log) = perform_decisions(
            self.world.context(),
            KeyValueStore::new(),
            Vec::new(),
            decided,
        );
        if replica.app == app && replica.log == log {
            return None;
        }
        Some(Violation::WrongLog {
            replica: id,
            performed: replica.log.clone(),
            expected: log,
        })
    }

    fn check_accepted_is_kept(&self, id: AcceptorId) -> Option<Violation> {
        let acceptor = &self.world.acceptor(id)?.state;
        let mut votes = self.history.votes_of(id);
        let lost = votes.find(|vote| !self.acceptor_remembers_vote(acceptor, vote))?;
        Some(Violation::LostVote {
            acceptor: id,
            vote: *lost,
        })
    }

    /// State reduction weakens A3: a pvalue with a higher ballot may take the place of a vote.
    pub(super) fn acceptor_remembers_vote(&self, acceptor: &Acceptor, vote: &PValue) -> bool {
        acceptor.accepted.contains(vote)
            || (self.history.has_discarded_pvalues()
                && contains_or_supersedes_vote(&acceptor.accepted, vote))
    }

    fn check_one_command_per_ballot(&self, slot: Slot) -> Option<Violation> {
        let votes = self.history.votes_in_slot(slot).map(|(vote, _)| vote);
        Some(Violation::TwoVotesInBallot(first_pair_with_same_ballot(
            votes,
        )?))
    }

    fn check_chosen_stays_chosen(
        &self,
        slot: Slot,
        chosen: &[(CommandId, Ballot)],
    ) -> Option<Violation> {
        for (chosen, ballot) in chosen {
            for (vote, voters) in self.history.votes_in_slot(slot) {
                if vote.ballot > *ballot && vote.command != *chosen {
                    return Some(Violation::VoteAgainstChosen {
                        chosen: *chosen,
                        vote: *vote,
                        voters,
                    });
                }
            }
        }
        None
    }

    fn check_one_commander_per_ballot(&self, slot: Slot) -> Option<Violation> {
        for (pvalue, count) in self.history.commanders_in_slot(slot) {
            if count > 1 {
                return Some(Violation::RepeatedCommander(*pvalue));
            }
        }
        let started = self
            .history
            .commanders_in_slot(slot)
            .map(|(pvalue, _)| pvalue);
        Some(Violation::TwoProposalsInBallot(
            first_pair_with_same_ballot(started)?,
        ))
    }

    fn check_leaders_keep_chosen(
        &self,
        slot: Slot,
        chosen: &[(CommandId, Ballot)],
    ) -> Option<Violation> {
        for (chosen, ballot) in chosen {
            for (started, _) in self.history.commanders_in_slot(slot) {
                if started.ballot > *ballot && started.command != *chosen {
                    return Some(Violation::ProposalAgainstChosen {
                        chosen: *chosen,
                        proposal: *started,
                    });
                }
            }
        }
        None
    }

    fn check_decided_is_chosen(
        &self,
        slot: Slot,
        chosen: &[(CommandId, Ballot)],
    ) -> Option<Violation> {
        let mut decided = self.history.decided_commands_in_slot(slot);
        let command = decided.find(|decided| chosen.iter().all(|(known, _)| known != decided))?;
        Some(Violation::DecidedButNotChosen { slot, command })
    }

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
        Some(Violation::Conflict(CommandConflict {
            slot,
            commands,
            kind,
        }))
    }

    fn check_decided_was_requested(&self, slot: Slot) -> Option<Violation> {
        let context = self.world.context();
        let mut decided = self.history.decided_commands_in_slot(slot);
        let command = decided.find(|command| context.command(*command).is_none())?;
        Some(Violation::DecidedButNotRequested { slot, command })
    }

    fn check_promise_reports_votes(&self, id: AcceptorId) -> Option<Violation> {
        let mut sent = self.world.network().sent_by(id.into());
        sent.find_map(|(envelope, _)| self.check_p1b_is_truthful(id, &envelope.message))
    }

    /// Returns the violation if `message` is a `p1b` that contradicts the acceptor's state or
    /// votes.
    fn check_p1b_is_truthful(&self, id: AcceptorId, message: &Message) -> Option<Violation> {
        let Message::P1b {
            ballot_num: promised,
            accepted: reported,
            ..
        } = message
        else {
            return None;
        };
        let (acceptor, promised) = (id, *promised);
        let ballot_num = self.world.acceptor(id)?.state.ballot_num;
        if promised > ballot_num {
            return Some(Violation::BrokenPromise {
                acceptor,
                promised,
                ballot_num,
            });
        }
        let is_invented = |pvalue: &&PValue| !self.history.voters(pvalue).contains(id);
        if let Some(&pvalue) = reported.iter().find(is_invented) {
            return Some(Violation::InventedReport { acceptor, pvalue });
        }
        let mut votes = self.history.votes_of(id);
        let vote = *votes.find(|vote| {
            Some(vote.ballot) < promised && !contains_or_supersedes_vote(reported, vote)
        })?;
        Some(Violation::UnreportedVote { acceptor, vote })
    }

    fn check_reported_votes_are_real(&self, id: AcceptorId) -> Option<Violation> {
        let mut sent = self.world.network().sent_by(id.into());
        sent.find_map(|(envelope, _)| self.check_p2b_is_truthful(id, &envelope.message))
    }

    /// Returns the violation if `message` is a `p2b` that reports a vote that was never cast.
    pub(super) fn check_p2b_is_truthful(
        &self,
        id: AcceptorId,
        message: &Message,
    ) -> Option<Violation> {
        let Message::P2b { ballot_num, to } = message else {
            return None;
        };
        if *ballot_num != Some(to.ballot) || self.history.voters(to).contains(id) {
            return None;
        }
        Some(Violation::InventedVote {
            acceptor: id,
            pvalue: *to,
        })
    }

    fn check_leader_has_majority(&self, id: LeaderId) -> Option<Violation> {
        let leader = &self.world.leader(id)?.state;
        let ballot = leader.ballot_num;
        let quorum_size = self.world.context().quorum_size(Phase::One);
        let promises_in = |configuration| {
            let members = self.world.context().acceptors_of(configuration).into_iter();
            members
                .filter(|&id| self.world.promised_ballot(id) >= Some(ballot))
                .count()
        };
        let count = leader.active_configurations().map(promises_in).min()?;
        if count >= quorum_size {
            return None;
        }
        Some(Violation::ActiveWithoutQuorum {
            leader: id,
            ballot,
            promises: count,
            needed: quorum_size,
        })
    }

    fn check_ballots_used_once(&self, id: LeaderId) -> Option<Violation> {
        let ballot = self.world.leader(id)?.state.ballot_num;
        if ballot.leader != id {
            return Some(Violation::ForeignBallot { leader: id, ballot });
        }
        (self.history.scout_count_for_ballot(ballot) > 1).then_some(Violation::ReusedBallot(ballot))
    }

    fn check_no_ballot_ahead_of_leader(&self, id: LeaderId) -> Option<Violation> {
        let leader = &self.world.leader(id)?.state;
        let current = leader.ballot_num;
        let scouts = leader.scouts.keys().copied();
        let commanders = leader.commanders.keys().map(|pvalue| pvalue.ballot);
        let ahead = scouts.chain(commanders).find(|ballot| *ballot > current)?;
        Some(Violation::BallotAhead {
            leader: id,
            ahead,
            ballot_num: current,
        })
    }

    fn check_proposals_are_safe(&self, slot: Slot) -> Option<Violation> {
        for (lower, _) in self.history.commanders_in_slot(slot) {
            for (higher, _) in self.history.commanders_in_slot(slot) {
                if higher.ballot > lower.ballot
                    && higher.command != lower.command
                    && self.could_be_chosen(lower)
                {
                    return Some(Violation::UnsafeProposal {
                        lower: *lower,
                        higher: *higher,
                    });
                }
            }
        }
        None
    }

    /// Returns `true` if a quorum has accepted `pvalue` or could still do so.
    fn could_be_chosen(&self, pvalue: &PValue) -> bool {
        let voters = self.history.voters(pvalue);
        let context = self.world.context();
        let configuration = self.history.configurations_of(pvalue.slot).next();
        let acceptors = context.acceptors_of(configuration.unwrap_or_default());
        let possible_voters = acceptors.into_iter().filter(|&id| {
            voters.contains(id) || self.world.promised_ballot(id) <= Some(pvalue.ballot)
        });
        possible_voters.count() >= context.quorum_size(Phase::Two)
    }

    fn check_one_configuration_per_slot(&self, slot: Slot) -> Option<Violation> {
        let mut configurations = self.history.configurations_of(slot);
        let configurations = [configurations.next()?, configurations.next()?];
        Some(Violation::TwoConfigurations {
            slot,
            configurations,
        })
    }
}

/// Returns the first two of `pvalues` that share a ballot. They must be sorted by ballot.
fn first_pair_with_same_ballot<'a>(
    pvalues: impl Iterator<Item = &'a PValue>,
) -> Option<[PValue; 2]> {
    let mut previous: Option<&PValue> = None;
    for pvalue in pvalues {
        if let Some(previous) = previous
            && previous.ballot == pvalue.ballot
        {
            return Some([*previous, *pvalue]);
        }
        previous = Some(pvalue);
    }
    None
}

/// Returns `app` and `log` after performing each of the `decided` commands that is not yet in
/// `log`.
pub(super) fn perform_decisions(
    ctx: &ProtocolContext,
    mut app: KeyValueStore,
    mut log: Vec<CommandId>,
    decided: impl IntoIterator<Item = CommandId>,
) -> (KeyValueStore, Vec<CommandId>) {
    for id in decided {
        if log.contains(&id) {
            continue;
        }
        log.push(id);
        if let Some(command) = ctx.command(id) {
            command.op.perform(&mut app);
        }
    }
    (app, log)
}

/// Returns `true` if `reported` contains `vote`, or a pvalue for its slot with a ballot at least as
/// high.
fn contains_or_supersedes_vote(reported: &SharedSet<PValue>, vote: &PValue) -> bool {
    // Pvalues are sorted by slot, then by ballot.
    let highest = reported
        .range(PValue::range_for_slot(vote.slot))
        .next_back();
    reported.contains(vote) || highest.is_some_and(|highest| highest.ballot >= vote.ballot)
}
