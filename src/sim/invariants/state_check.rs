//! Checks the invariants that constrain a single state.
//!
//! Each invariant is a method that returns `None` if it holds in one [`Scope`], and otherwise a
//! description of the violation. If you add one, or make one depend on more of the state, make sure
//! that [`super::incremental_check`] selects its scope whenever a step could affect it.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::protocol::{
    Acceptor, AcceptorId, AppState, Ballot, CommandId, Configuration, Context, LeaderId, Message,
    PValue, Phase, ReplicaId, SharedMap, SharedSet, Slot,
};
use crate::sim::format::{ballot_num, comma_separated};
use crate::sim::{History, World};

use super::Invariant;

/// The process or slot for which an invariant is checked.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Scope {
    Replica(ReplicaId),
    Leader(LeaderId),
    Acceptor(AcceptorId),
    Slot(Slot),
}

/// The violations in one state, each with its description.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub(super) struct Violations(SharedMap<Invariant, SharedMap<Scope, Arc<str>>>);

impl Violations {
    pub(super) fn get(&self, invariant: Invariant, scope: Scope) -> Option<&str> {
        self.0.get(&invariant)?.get(&scope).map(Arc::as_ref)
    }

    /// Records the result of a check: `None` means that `invariant` holds in `scope`.
    pub(super) fn set(&mut self, invariant: Invariant, scope: Scope, description: Option<String>) {
        if self.get(invariant, scope) == description.as_deref() {
            return;
        }
        let scopes = self.0.entry(invariant).or_default();
        match description {
            Some(description) => scopes.insert(scope, description.into()),
            None => scopes.remove(&scope),
        };
    }

    pub(super) fn has_any_in(&self, scope: Scope) -> bool {
        self.0.values().any(|scopes| scopes.contains_key(&scope))
    }

    pub(super) fn scopes(&self) -> impl Iterator<Item = Scope> {
        self.0.values().flat_map(|scopes| scopes.keys().copied())
    }

    pub(super) fn first_scope(&self, invariant: Invariant) -> Option<Scope> {
        let (scope, _) = self.0.get(&invariant)?.first_key_value()?;
        Some(*scope)
    }

    /// Returns each violated invariant with its description in the first scope.
    pub(super) fn first_of_each(&self) -> impl Iterator<Item = (Invariant, &str)> {
        self.0.iter().filter_map(|(invariant, scopes)| {
            let (_, description) = scopes.first_key_value()?;
            Some((*invariant, description.as_ref()))
        })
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

    /// Returns each invariant of `scope`, with a description if it is violated.
    pub(super) fn check_scope(&self, scope: Scope) -> Vec<(Invariant, Option<String>)> {
        match scope {
            Scope::Replica(id) => self.check_replica(id).into(),
            Scope::Leader(id) => self.check_leader(id).into(),
            Scope::Acceptor(id) => self.check_acceptor(id).into(),
            Scope::Slot(slot) => self.check_slot(slot).into(),
        }
    }

    fn check_replica(&self, id: ReplicaId) -> [(Invariant, Option<String>); 2] {
        [
            (Invariant::NoGaps, self.no_gaps(id)),
            (Invariant::PerformedInOrder, self.performed_in_order(id)),
        ]
    }

    fn check_leader(&self, id: LeaderId) -> [(Invariant, Option<String>); 3] {
        [
            (Invariant::LeaderHasMajority, self.leader_has_majority(id)),
            (Invariant::BallotsUsedOnce, self.ballots_used_once(id)),
            (Invariant::NoBallotAhead, self.no_ballot_ahead(id)),
        ]
    }

    fn check_acceptor(&self, id: AcceptorId) -> [(Invariant, Option<String>); 3] {
        [
            (Invariant::AcceptedIsKept, self.accepted_is_kept(id)),
            (
                Invariant::PromiseReportsVotes,
                self.promise_reports_votes(id),
            ),
            (
                Invariant::ReportedVotesAreReal,
                self.reported_votes_are_real(id),
            ),
        ]
    }

    fn check_slot(&self, slot: Slot) -> [(Invariant, Option<String>); 10] {
        let chosen = &self.chosen(slot);
        [
            (Invariant::SameDecisions, self.same_decisions(slot)),
            (Invariant::OneCommandPerBallot, self.one_per_ballot(slot)),
            (
                Invariant::ChosenStaysChosen,
                self.stays_chosen(slot, chosen),
            ),
            (Invariant::OneCommander, self.one_commander(slot)),
            (
                Invariant::LeadersKeepChosen,
                self.leaders_keep_chosen(slot, chosen),
            ),
            (
                Invariant::DecidedIsChosen,
                self.decided_is_chosen(slot, chosen),
            ),
            (
                Invariant::OneCommandChosen,
                self.one_command_chosen(slot, chosen),
            ),
            (Invariant::DecidedWasRequested, self.was_requested(slot)),
            (Invariant::ProposalsAreSafe, self.proposals_are_safe(slot)),
            (Invariant::OneConfiguration, self.one_configuration(slot)),
        ]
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

    fn same_decisions(&self, slot: Slot) -> Option<String> {
        let mut first: Option<(ReplicaId, CommandId)> = None;
        for process in self.world.replicas() {
            let replica = &process.state;
            let Some(&command) = replica.decisions.get(&slot) else {
                continue;
            };
            let (other, known) = *first.get_or_insert((replica.id, command));
            if known != command {
                return Some(format!(
                    "slot {slot} is {known} at {other} but {command} at {}",
                    replica.id
                ));
            }
        }
        None
    }

    fn no_gaps(&self, id: ReplicaId) -> Option<String> {
        let replica = &self.world.replica(id)?.state;
        let slot_out = replica.slot_out;
        let mut slot = self.world.context().config.first_slot;
        while slot < slot_out {
            if !replica.decisions.contains_key(&slot) {
                return Some(format!(
                    "{id} has slot_out {slot_out} but does not know the decision of slot {slot}"
                ));
            }
            slot = slot.next();
        }
        None
    }

    fn performed_in_order(&self, id: ReplicaId) -> Option<String> {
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
        let expected = comma_separated(&log);
        let log = comma_separated(&replica.log);
        Some(format!("{id} performed [{log}] instead of [{expected}]"))
    }

    fn accepted_is_kept(&self, id: AcceptorId) -> Option<String> {
        let acceptor = &self.world.acceptor(id)?.state;
        let mut votes = self.history.votes_of(id);
        let lost = votes.find(|vote| !self.remembers(acceptor, vote))?;
        Some(format!("{id} accepted {lost} and no longer has it"))
    }

    /// State reduction weakens A3: a pvalue with a higher ballot may take the place of a vote.
    pub(super) fn remembers(&self, acceptor: &Acceptor, vote: &PValue) -> bool {
        acceptor.accepted.contains(vote)
            || (self.history.has_discarded_pvalues() && covers(&acceptor.accepted, vote))
    }

    fn one_per_ballot(&self, slot: Slot) -> Option<String> {
        let votes = self.history.votes_in_slot(slot).map(|(vote, _)| vote);
        let (first, second) = first_pair_with_same_ballot(votes)?;
        Some(format!(
            "under ballot {} both {} and {} were accepted for slot {slot}",
            first.ballot, first.command, second.command
        ))
    }

    fn stays_chosen(&self, slot: Slot, chosen: &[(CommandId, Ballot)]) -> Option<String> {
        for (chosen, ballot) in chosen {
            for (vote, voters) in self.history.votes_in_slot(slot) {
                if vote.ballot > *ballot && vote.command != *chosen {
                    let voters: Vec<String> = voters.iter().map(|id| id.to_string()).collect();
                    return Some(format!(
                        "{chosen} is chosen for slot {slot}, but {} accepted {}",
                        voters.join(" and "),
                        vote.command
                    ));
                }
            }
        }
        None
    }

    fn one_commander(&self, slot: Slot) -> Option<String> {
        for (pvalue, count) in self.history.commanders_in_slot(slot) {
            if count > 1 {
                return Some(format!("two commanders were started for {pvalue}"));
            }
        }
        let started = self
            .history
            .commanders_in_slot(slot)
            .map(|(pvalue, _)| pvalue);
        let (first, second) = first_pair_with_same_ballot(started)?;
        Some(format!(
            "in ballot {}, commanders were started for both {} and {} in slot {slot}",
            first.ballot, first.command, second.command
        ))
    }

    fn leaders_keep_chosen(&self, slot: Slot, chosen: &[(CommandId, Ballot)]) -> Option<String> {
        for (chosen, ballot) in chosen {
            for (started, _) in self.history.commanders_in_slot(slot) {
                if started.ballot > *ballot && started.command != *chosen {
                    return Some(format!(
                        "{chosen} is chosen for slot {slot}, but {} proposes {}",
                        started.ballot.leader, started.command
                    ));
                }
            }
        }
        None
    }

    fn decided_is_chosen(&self, slot: Slot, chosen: &[(CommandId, Ballot)]) -> Option<String> {
        let mut decided = self.history.decided(slot);
        let command = decided.find(|decided| chosen.iter().all(|(known, _)| known != decided))?;
        Some(format!(
            "{command} is decided for slot {slot}, but no majority accepted {command} in one ballot"
        ))
    }

    fn one_command_chosen(&self, slot: Slot, chosen: &[(CommandId, Ballot)]) -> Option<String> {
        if let [(first, first_ballot), (second, second_ballot), ..] = chosen {
            return Some(format!(
                "slot {slot}: a majority accepted {first} under {first_ballot}, and a majority {second} under {second_ballot}"
            ));
        }
        let decided = self.history.decided(slot);
        let decided: Vec<String> = decided.map(|command| command.to_string()).collect();
        if decided.len() < 2 {
            return None;
        }
        let commands = decided.join(" and as ");
        Some(format!("slot {slot} was decided as {commands}"))
    }

    fn was_requested(&self, slot: Slot) -> Option<String> {
        let context = self.world.context();
        let mut decided = self.history.decided(slot);
        let command = decided.find(|command| context.command(*command).is_none())?;
        Some(format!(
            "slot {slot} was decided as {command}, which was never requested"
        ))
    }

    fn promise_reports_votes(&self, id: AcceptorId) -> Option<String> {
        let mut sent = self.world.network().sent_by(id.into());
        sent.find_map(|(envelope, _)| self.false_promise(id, &envelope.message))
    }

    /// Describes the violation if `message` is a `p1b` that contradicts the acceptor's state or
    /// votes.
    fn false_promise(&self, id: AcceptorId, message: &Message) -> Option<String> {
        let Message::P1b {
            ballot_num: promised,
            accepted: reported,
            ..
        } = message
        else {
            return None;
        };
        let describe = |problem: String| {
            let ballot = ballot_num(*promised);
            Some(format!("{id} answered with ballot_num {ballot}{problem}"))
        };
        let current = self.world.acceptor(id)?.state.ballot_num;
        if *promised > current {
            let current = ballot_num(current);
            return describe(format!(", but its ballot_num is {current} now"));
        }
        for pvalue in reported {
            if !self.history.voters(pvalue).contains(id) {
                return describe(format!(" and {pvalue}, which it never accepted"));
            }
        }
        for vote in self.history.votes_of(id) {
            if Some(vote.ballot) < *promised && !covers(reported, vote) {
                return describe(format!(", and did not report its vote for {vote}"));
            }
        }
        None
    }

    fn reported_votes_are_real(&self, id: AcceptorId) -> Option<String> {
        let mut sent = self.world.network().sent_by(id.into());
        sent.find_map(|(envelope, _)| self.false_vote(id, &envelope.message))
    }

    /// Describes the violation if `message` is a `p2b` that reports a vote that was never cast.
    pub(super) fn false_vote(&self, id: AcceptorId, message: &Message) -> Option<String> {
        let Message::P2b { ballot_num, to } = message else {
            return None;
        };
        if *ballot_num != Some(to.ballot) || self.history.voters(to).contains(id) {
            return None;
        }
        Some(format!("{id} says it accepted {to}, but never did"))
    }

    fn leader_has_majority(&self, id: LeaderId) -> Option<String> {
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
        Some(format!(
            "{id} is active, but only {count} of the required {quorum_size} acceptors have adopted {ballot} or higher"
        ))
    }

    fn ballots_used_once(&self, id: LeaderId) -> Option<String> {
        let ballot = self.world.leader(id)?.state.ballot_num;
        let owner = ballot.leader;
        let scouts = self.history.scouts(ballot);
        if owner != id {
            Some(format!(
                "{id} runs with ballot {ballot}, which belongs to {owner}"
            ))
        } else if scouts > 1 {
            Some(format!(
                "{scouts} scouts were started with the same ballot {ballot}"
            ))
        } else {
            None
        }
    }

    fn no_ballot_ahead(&self, id: LeaderId) -> Option<String> {
        let leader = &self.world.leader(id)?.state;
        let current = leader.ballot_num;
        let scouts = leader.scouts.keys().copied();
        let commanders = leader.commanders.keys().map(|pvalue| pvalue.ballot);
        let ahead = scouts.chain(commanders).find(|ballot| *ballot > current)?;
        Some(format!(
            "{id} has a scout or commander for ballot {ahead}, but its ballot_num is {current}"
        ))
    }

    fn proposals_are_safe(&self, slot: Slot) -> Option<String> {
        for (lower, _) in self.history.commanders_in_slot(slot) {
            for (higher, _) in self.history.commanders_in_slot(slot) {
                if higher.ballot > lower.ballot
                    && higher.command != lower.command
                    && self.could_be_chosen(lower)
                {
                    return Some(format!(
                        "{lower} is chosen or can still be, but a commander of {higher} was started"
                    ));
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

    fn one_configuration(&self, slot: Slot) -> Option<String> {
        let mut configurations = self.history.configurations_of(slot);
        let [first, second] = [configurations.next()?, configurations.next()?]
            .map(|configuration| comma_separated(self.world.context().acceptors_of(configuration)));
        Some(format!(
            "slot {slot} is assigned to both {{{first}}} and {{{second}}}"
        ))
    }
}

/// Returns the first two of `pvalues` that share a ballot. They must be sorted by ballot.
fn first_pair_with_same_ballot<'a>(
    pvalues: impl Iterator<Item = &'a PValue>,
) -> Option<(&'a PValue, &'a PValue)> {
    let mut previous: Option<&PValue> = None;
    for pvalue in pvalues {
        if let Some(previous) = previous
            && previous.ballot == pvalue.ballot
        {
            return Some((previous, pvalue));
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
