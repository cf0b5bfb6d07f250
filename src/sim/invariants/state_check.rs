//! Checks the invariants that constrain a single state.
//!
//! Each invariant is a method that returns `None` if it holds in one [`Scope`], and otherwise a
//! [`Violation`]. If you add one, or make one depend on more of the state, make sure
//! that [`super::incremental_check`] selects its scope whenever a step could affect it.

use std::collections::BTreeSet;

use crate::protocol::{
    Acceptor, AcceptorId, AppState, Ballot, CommandId, Configuration, Context, LeaderId, Message,
    PValue, Phase, ReplicaId, SharedMap, SharedSet, Slot,
};
use crate::sim::{History, World};

use super::{Conflict, ConflictKind, Invariant, Violation};

/// The process or slot for which an invariant is checked.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Scope {
    Replica(ReplicaId),
    Leader(LeaderId),
    Acceptor(AcceptorId),
    Slot(Slot),
}

/// The violations in one state.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Violations(SharedMap<Invariant, SharedMap<Scope, Violation>>);

impl Violations {
    pub(super) fn get(&self, invariant: Invariant, scope: Scope) -> Option<&Violation> {
        self.0.get(&invariant)?.get(&scope)
    }

    /// Replaces the violations in `scope` with `found`.
    pub(super) fn set(&mut self, scope: Scope, found: Vec<Violation>) {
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

    pub(super) fn has_any_in(&self, scope: Scope) -> bool {
        self.0.values().any(|scopes| scopes.contains_key(&scope))
    }

    pub(super) fn scopes(&self) -> impl Iterator<Item = Scope> {
        self.0.values().flat_map(|scopes| scopes.keys().copied())
    }

    /// Returns the violation of each invariant in its first scope.
    pub(super) fn first_of_each(&self) -> impl Iterator<Item = &Violation> {
        self.0.values().filter_map(|scopes| scopes.values().next())
    }
}

/// Returns `true` if R1 or D2 is violated in any slot.
pub(crate) fn violates_agreement(world: &World, history: &History) -> bool {
    let check = InvariantCheck::new(world, history);
    check.slots().into_iter().any(|slot| {
        let chosen = check.chosen(slot);
        check.one_command_chosen(slot, &chosen).is_some() || check.same_decisions(slot).is_some()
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
    pub(super) fn scopes(&self) -> BTreeSet<Scope> {
        let cluster = self.world.cluster();
        let mut scopes: BTreeSet<_> = self.slots().into_iter().map(Scope::Slot).collect();
        scopes.extend(cluster.replicas().map(Scope::Replica));
        scopes.extend(cluster.leaders().map(Scope::Leader));
        scopes.extend(cluster.acceptors().map(Scope::Acceptor));
        scopes
    }

    /// Returns the violations in `scope`, at most one per invariant.
    pub(super) fn check_scope(&self, scope: Scope) -> Vec<Violation> {
        let results = match scope {
            Scope::Replica(id) => vec![self.no_gaps(id), self.performed_in_order(id)],
            Scope::Leader(id) => vec![
                self.leader_has_majority(id),
                self.ballots_used_once(id),
                self.no_ballot_ahead(id),
            ],
            Scope::Acceptor(id) => vec![
                self.accepted_is_kept(id),
                self.promise_reports_votes(id),
                self.reported_votes_are_real(id),
            ],
            Scope::Slot(slot) => {
                let chosen = &self.chosen(slot);
                vec![
                    self.same_decisions(slot),
                    self.one_per_ballot(slot),
                    self.stays_chosen(slot, chosen),
                    self.one_commander(slot),
                    self.leaders_keep_chosen(slot, chosen),
                    self.decided_is_chosen(slot, chosen),
                    self.one_command_chosen(slot, chosen),
                    self.was_requested(slot),
                    self.proposals_are_safe(slot),
                    self.one_configuration(slot),
                ]
            }
        };
        results.into_iter().flatten().collect()
    }

    fn chosen(&self, slot: Slot) -> Vec<(CommandId, Ballot)> {
        self.history.chosen(slot).collect()
    }

    /// Returns the slots that appear in the history or in a replica's decisions.
    fn slots(&self) -> BTreeSet<Slot> {
        let mut slots: BTreeSet<Slot> = self.history.slots().collect();
        for replica in self.world.replicas() {
            slots.extend(replica.state.decisions.keys());
        }
        slots
    }

    fn same_decisions(&self, slot: Slot) -> Option<Violation> {
        let mut decisions =
            self.world.replicas().iter().filter_map(|replica| {
                Some((replica.state.id, *replica.state.decisions.get(&slot)?))
            });
        let (first, known) = decisions.next()?;
        let (second, other) = decisions.find(|(_, command)| *command != known)?;
        Some(Violation::Conflict(Conflict {
            slot,
            commands: [known, other],
            kind: ConflictKind::Learned([first, second]),
        }))
    }

    fn no_gaps(&self, id: ReplicaId) -> Option<Violation> {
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

    fn performed_in_order(&self, id: ReplicaId) -> Option<Violation> {
        let replica = &self.world.replica(id)?.state;
        let decided = replica
            .decisions
            .range(..replica.slot_out)
            .map(|(_, command)| *command);
        let (app, log) =
            perform_decisions(self.world.context(), AppState::new(), Vec::new(), decided);
        if replica.app == app && replica.log == log {
            return None;
        }
        Some(Violation::WrongLog {
            replica: id,
            performed: replica.log.clone(),
            expected: log,
        })
    }

    fn accepted_is_kept(&self, id: AcceptorId) -> Option<Violation> {
        let acceptor = &self.world.acceptor(id)?.state;
        let mut votes = self.history.votes_of(id);
        let lost = votes.find(|vote| !self.remembers(acceptor, vote))?;
        Some(Violation::LostVote {
            acceptor: id,
            vote: *lost,
        })
    }

    /// State reduction weakens A3: a pvalue with a higher ballot may take the place of a vote.
    pub(super) fn remembers(&self, acceptor: &Acceptor, vote: &PValue) -> bool {
        acceptor.accepted.contains(vote)
            || (self.history.has_discarded_pvalues() && covers(&acceptor.accepted, vote))
    }

    fn one_per_ballot(&self, slot: Slot) -> Option<Violation> {
        let votes = self.history.votes_in_slot(slot).map(|(vote, _)| vote);
        Some(Violation::TwoVotesInBallot(first_pair_with_same_ballot(
            votes,
        )?))
    }

    fn stays_chosen(&self, slot: Slot, chosen: &[(CommandId, Ballot)]) -> Option<Violation> {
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

    fn one_commander(&self, slot: Slot) -> Option<Violation> {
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

    fn leaders_keep_chosen(&self, slot: Slot, chosen: &[(CommandId, Ballot)]) -> Option<Violation> {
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

    fn decided_is_chosen(&self, slot: Slot, chosen: &[(CommandId, Ballot)]) -> Option<Violation> {
        let mut decided = self.history.decided(slot);
        let command = decided.find(|decided| chosen.iter().all(|(known, _)| known != decided))?;
        Some(Violation::DecidedButNotChosen { slot, command })
    }

    fn one_command_chosen(&self, slot: Slot, chosen: &[(CommandId, Ballot)]) -> Option<Violation> {
        let mut decided = self.history.decided(slot);
        let (commands, kind) = match *chosen {
            [(first, _), (second, _), ..] => ([first, second], ConflictKind::Chosen),
            _ => ([decided.next()?, decided.next()?], ConflictKind::Decided),
        };
        Some(Violation::Conflict(Conflict {
            slot,
            commands,
            kind,
        }))
    }

    fn was_requested(&self, slot: Slot) -> Option<Violation> {
        let context = self.world.context();
        let mut decided = self.history.decided(slot);
        let command = decided.find(|command| context.command(*command).is_none())?;
        Some(Violation::DecidedButNotRequested { slot, command })
    }

    fn promise_reports_votes(&self, id: AcceptorId) -> Option<Violation> {
        let mut sent = self.world.network().sent_by(id.into());
        sent.find_map(|(envelope, _)| self.false_promise(id, &envelope.message))
    }

    /// Returns the violation if `message` is a `p1b` that contradicts the acceptor's state or
    /// votes.
    fn false_promise(&self, id: AcceptorId, message: &Message) -> Option<Violation> {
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
        let vote = *votes.find(|vote| Some(vote.ballot) < promised && !covers(reported, vote))?;
        Some(Violation::UnreportedVote { acceptor, vote })
    }

    fn reported_votes_are_real(&self, id: AcceptorId) -> Option<Violation> {
        let mut sent = self.world.network().sent_by(id.into());
        sent.find_map(|(envelope, _)| self.false_vote(id, &envelope.message))
    }

    /// Returns the violation if `message` is a `p2b` that reports a vote that was never cast.
    pub(super) fn false_vote(&self, id: AcceptorId, message: &Message) -> Option<Violation> {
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

    fn leader_has_majority(&self, id: LeaderId) -> Option<Violation> {
        let leader = &self.world.leader(id)?.state;
        let ballot = leader.ballot_num;
        let quorum_size = self.world.context().quorum_size(Phase::One);
        let promises_in = |&configuration: &Configuration| {
            let members = self.world.context().acceptors_of(configuration).into_iter();
            members
                .filter(|&id| self.world.promised_ballot(id) >= Some(ballot))
                .count()
        };
        let fewest = leader
            .configurations
            .adopted()
            .iter()
            .map(promises_in)
            .min();
        let count = fewest.unwrap_or_else(|| promises_in(&Configuration::Initial));
        if !leader.active || count >= quorum_size {
            return None;
        }
        Some(Violation::ActiveWithoutQuorum {
            leader: id,
            ballot,
            promises: count,
            needed: quorum_size,
        })
    }

    fn ballots_used_once(&self, id: LeaderId) -> Option<Violation> {
        let ballot = self.world.leader(id)?.state.ballot_num;
        if ballot.leader != id {
            return Some(Violation::ForeignBallot { leader: id, ballot });
        }
        (self.history.scouts(ballot) > 1).then_some(Violation::ReusedBallot(ballot))
    }

    fn no_ballot_ahead(&self, id: LeaderId) -> Option<Violation> {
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

    fn proposals_are_safe(&self, slot: Slot) -> Option<Violation> {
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

    fn one_configuration(&self, slot: Slot) -> Option<Violation> {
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
    ctx: &Context,
    mut app: AppState,
    mut log: Vec<CommandId>,
    decided: impl IntoIterator<Item = CommandId>,
) -> (AppState, Vec<CommandId>) {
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
fn covers(reported: &SharedSet<PValue>, vote: &PValue) -> bool {
    // Pvalues are sorted by slot, then by ballot.
    let highest = reported.range(PValue::range_of(vote.slot)).next_back();
    reported.contains(vote) || highest.is_some_and(|highest| highest.ballot >= vote.ballot)
}
