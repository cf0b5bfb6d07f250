//! The invariants as functions, each over as little as it needs: a replica, a leader, an acceptor or a slot in a state, or a
//! step. What they return says where the invariant does not hold.

use std::collections::{BTreeMap, BTreeSet};

use crate::protocol::{
    AcceptorId, AppState, Ballot, CommandId, Configuration, Context, HandlerBranch, LeaderId,
    Message, PValue, Phase, ProcessId, Replica, ReplicaId, SharedSet, Slot, StableField,
};

use super::format::ballot_num;
use super::history::pvalues_in_slot;
use super::{Event, History, Invariant, Violation, World, comma_separated};

/// What an invariant about states is judged on.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub(super) enum Scope {
    Replica(ReplicaId),
    Leader(LeaderId),
    Acceptor(AcceptorId),
    Slot(Slot),
}

/// Whatever does not hold in a state, where, and why.
pub(super) type Violations = BTreeMap<(Invariant, Scope), String>;

/// A state: the world, and what was ever voted and decided.
#[derive(Clone, Copy)]
pub(super) struct InvariantCheck<'a> {
    pub(super) world: &'a World,
    pub(super) history: &'a History,
}

impl InvariantCheck<'_> {
    /// Judges all invariants about states.
    pub(super) fn check_all(&self) -> Violations {
        let cluster = self.world.cluster();
        let mut broken = Violations::new();
        for id in cluster.replicas() {
            add(&mut broken, Scope::Replica(id), self.check_replica(id));
        }
        for id in cluster.leaders() {
            add(&mut broken, Scope::Leader(id), self.check_leader(id));
        }
        for id in cluster.acceptors() {
            add(&mut broken, Scope::Acceptor(id), self.check_acceptor(id));
        }
        for slot in self.slots() {
            add(&mut broken, Scope::Slot(slot), self.check_slot(slot));
        }
        broken
    }

    fn check_replica(&self, id: ReplicaId) -> [(Invariant, Option<String>); 2] {
        [
            (Invariant::NoHoles, self.no_holes(id)),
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
            (Invariant::PromiseTellsPast, self.promise_tells_past(id)),
            (Invariant::AnswersAreTrue, self.answers_are_true(id)),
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
            (Invariant::AsksAreSafe, self.asks_are_safe(slot)),
            (Invariant::OneConfiguration, self.one_configuration(slot)),
        ]
    }

    /// Whether a slot has got two commands.
    pub(super) fn violates_agreement(&self) -> bool {
        let mut slots = self.slots().into_iter();
        slots.any(|slot| {
            let chosen = self.chosen(slot);
            self.one_command_chosen(slot, &chosen).is_some() || self.same_decisions(slot).is_some()
        })
    }

    /// The commands that a majority accepted for a slot, each with its lowest ballot.
    fn chosen(&self, slot: Slot) -> Vec<(CommandId, Ballot)> {
        self.history.chosen(slot).collect()
    }

    /// Every slot that anybody knows of.
    fn slots(&self) -> BTreeSet<Slot> {
        let mut slots: BTreeSet<Slot> = self.history.slots().collect();
        for replica in self.world.replicas() {
            slots.extend(replica.state.decisions.keys());
        }
        slots
    }

    fn same_decisions(&self, slot: Slot) -> Option<String> {
        let mut first: Option<(ReplicaId, CommandId)> = None;
        for node in self.world.replicas() {
            let replica = &node.state;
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

    fn no_holes(&self, id: ReplicaId) -> Option<String> {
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
        let (app, log) = performed(self.world.context(), replica);
        if replica.app == app && replica.log == log {
            return None;
        }
        let expected = comma_separated(&log);
        let log = comma_separated(&replica.log);
        Some(format!("{id} performed [{log}] instead of [{expected}]"))
    }

    fn accepted_is_kept(&self, id: AcceptorId) -> Option<String> {
        let accepted = &self.world.acceptor(id)?.state.accepted;
        let mut votes = self.history.votes_of(id);
        // State reduction weakens A3: a pvalue with a higher ballot may take the place of a vote.
        let is_reduced = self.history.has_discarded_pvalues();
        let is_kept =
            |vote: &PValue| accepted.contains(vote) || (is_reduced && covers(accepted, vote));
        let lost = votes.find(|vote| !is_kept(vote))?;
        Some(format!("{id} accepted {lost} and no longer has it"))
    }

    fn one_per_ballot(&self, slot: Slot) -> Option<String> {
        let votes = self.history.votes_in_slot(slot).map(|(vote, _)| vote);
        let (one, other) = same_ballot(votes)?;
        Some(format!(
            "under ballot {} both {} and {} were accepted for slot {slot}",
            one.ballot, one.command, other.command
        ))
    }

    fn stays_chosen(&self, slot: Slot, chosen: &[(CommandId, Ballot)]) -> Option<String> {
        for (chosen, ballot) in chosen {
            for (vote, voters) in self.history.votes_in_slot(slot) {
                if vote.ballot > *ballot && vote.command != *chosen {
                    let who: Vec<String> = voters.iter().map(|id| id.to_string()).collect();
                    return Some(format!(
                        "{chosen} is chosen for slot {slot}, but {} accepted {}",
                        who.join(" and "),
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
        let (one, other) = same_ballot(started)?;
        Some(format!(
            "under ballot {} commanders were started for both {} and {} in slot {slot}",
            one.ballot, one.command, other.command
        ))
    }

    fn leaders_keep_chosen(&self, slot: Slot, chosen: &[(CommandId, Ballot)]) -> Option<String> {
        for (chosen, ballot) in chosen {
            for (started, _) in self.history.commanders_in_slot(slot) {
                if started.ballot > *ballot && started.command != *chosen {
                    return Some(format!(
                        "{chosen} is chosen for slot {slot}, but {} asks for {}",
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
        if let [(one, under), (other, under_other), ..] = chosen {
            return Some(format!(
                "slot {slot}: a majority accepted {one} under {under}, and a majority {other} under {under_other}"
            ));
        }
        let decided = self.history.decided(slot);
        let decided: Vec<String> = decided.map(|command| command.to_string()).collect();
        if decided.len() < 2 {
            return None;
        }
        let commands = decided.join(" and to be ");
        Some(format!("slot {slot} was said to be {commands}"))
    }

    fn was_requested(&self, slot: Slot) -> Option<String> {
        let context = self.world.context();
        let mut decided = self.history.decided(slot);
        let command = decided.find(|command| context.command(*command).is_none())?;
        Some(format!(
            "slot {slot} was decided as {command}, which nobody asked for"
        ))
    }

    fn promise_tells_past(&self, id: AcceptorId) -> Option<String> {
        let mut sent = self.world.network().sent_by(id.into());
        sent.find_map(|(envelope, _)| self.wrong_promise(id, &envelope.message))
    }

    /// What is wrong with an answer to a `p1a`.
    fn wrong_promise(&self, id: AcceptorId, message: &Message) -> Option<String> {
        let Message::P1b {
            ballot_num: promised,
            accepted: told,
            ..
        } = message
        else {
            return None;
        };
        let wrong = |what: String| {
            let ballot = ballot_num(*promised);
            Some(format!("{id} answered with ballot_num {ballot}{what}"))
        };
        let current = self.world.acceptor(id)?.state.ballot_num;
        if *promised > current {
            let current = ballot_num(current);
            return wrong(format!(", but its ballot_num is {current} now"));
        }
        for pvalue in told.iter() {
            if !self.history.voters(pvalue).contains(id) {
                return wrong(format!(" and {pvalue}, which it never accepted"));
            }
        }
        for vote in self.history.votes_of(id) {
            if Some(vote.ballot) < *promised && !covers(told, vote) {
                return wrong(format!(", and did not tell of its vote for {vote}"));
            }
        }
        None
    }

    fn answers_are_true(&self, id: AcceptorId) -> Option<String> {
        for (envelope, _) in self.world.network().sent_by(id.into()) {
            if let Message::P2b { ballot_num, to } = &envelope.message
                && *ballot_num == Some(to.ballot)
                && !self.history.voters(to).contains(id)
            {
                return Some(format!("{id} says it accepted {to}, but never did"));
            }
        }
        None
    }

    fn leader_has_majority(&self, id: LeaderId) -> Option<String> {
        let leader = &self.world.leader(id)?.state;
        let ballot = leader.ballot_num;
        let majority = self.world.context().quorum_size(Phase::One);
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
        if !leader.active || count >= majority {
            return None;
        }
        Some(format!(
            "{id} is active with {ballot}: it needs {majority} acceptors with that or a higher one, and has {count}"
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
            "{id} has ballot_num {current} but a scout or commander of {ahead}"
        ))
    }

    fn asks_are_safe(&self, slot: Slot) -> Option<String> {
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

    /// Whether a majority voted for this pvalue or still could.
    fn could_be_chosen(&self, pvalue: &PValue) -> bool {
        let voters = self.history.voters(pvalue);
        let context = self.world.context();
        let configuration = self.history.configurations_of(pvalue.slot).next();
        let acceptors = context.acceptors_of(configuration.unwrap_or_default());
        let could = acceptors.into_iter().filter(|&id| {
            voters.contains(id) || self.world.promised_ballot(id) <= Some(pvalue.ballot)
        });
        could.count() >= context.quorum_size(Phase::Two)
    }

    fn one_configuration(&self, slot: Slot) -> Option<String> {
        let mut configurations = self.history.configurations_of(slot);
        let [one, other] = [configurations.next()?, configurations.next()?]
            .map(|each| comma_separated(self.world.context().acceptors_of(each)));
        Some(format!(
            "slot {slot} is assigned to both {{{one}}} and {{{other}}}"
        ))
    }
}

/// Takes in what was judged in one scope.
fn add<const N: usize>(
    broken: &mut Violations,
    scope: Scope,
    judged: [(Invariant, Option<String>); N],
) {
    for (invariant, why) in judged {
        if let Some(why) = why {
            broken.insert((invariant, scope), why);
        }
    }
}

/// The first two pvalues of one ballot, if there are any. They must be sorted by ballot.
fn same_ballot<'a>(pvalues: impl Iterator<Item = &'a PValue>) -> Option<(&'a PValue, &'a PValue)> {
    let mut before: Option<&PValue> = None;
    for pvalue in pvalues {
        if let Some(before) = before
            && before.ballot == pvalue.ballot
        {
            return Some((before, pvalue));
        }
        before = Some(pvalue);
    }
    None
}

/// What a replica's state and log must be: each command that was decided below `slot_out` is performed once.
fn performed(ctx: &Context, replica: &Replica) -> (AppState, Vec<CommandId>) {
    let mut app = AppState::new();
    let mut log = Vec::new();
    for (_, &id) in replica.decisions.range(..replica.slot_out) {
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

/// Whether the pvalues of an answer cover a vote: by itself, or by one of a higher ballot for the same slot.
fn covers(told: &SharedSet<PValue>, vote: &PValue) -> bool {
    // Sorted by slot, then ballot: the last of the slot has its highest ballot.
    let highest = told.range(pvalues_in_slot(vote.slot)).next_back();
    told.contains(vote) || highest.is_some_and(|highest| highest.ballot >= vote.ballot)
}

/// The invariants about steps that this one broke.
pub(super) fn check_step(before: &World, after: &World, events: &[Event]) -> Vec<Violation> {
    let mut broken = Vec::new();
    for (old, new) in before.replicas().iter().zip(after.replicas()) {
        broken.extend(check_replica_step(&old.state, &new.state, after.context()));
    }
    for (old, new) in before.leaders().iter().zip(after.leaders()) {
        let id = new.state.id;
        let old = old.state.ballot_num;
        let new = new.state.ballot_num;
        if new < old {
            let why = format!("{id}'s ballot_num went from {old} to {new}");
            broken.push(violation(Invariant::BallotsUsedOnce, why));
        }
    }
    let acceptors = before.acceptors().iter().zip(after.acceptors());
    for (id, (old, new)) in after.cluster().acceptors().zip(acceptors) {
        let old = old.state.ballot_num;
        let new = new.state.ballot_num;
        if new < old {
            let old = ballot_num(old);
            let new = ballot_num(new);
            let why = format!("{id}'s ballot_num went from {old} to {new}");
            broken.push(violation(Invariant::BallotNeverFalls, why));
        }
    }
    for event in events {
        if let Event::Executed {
            process,
            branch: reason,
        } = event
            && let ProcessId::Acceptor(id) = process
            && let HandlerBranch::P2aAccept { pvalue, .. } = reason
        {
            let current = after.acceptors()[usize::from(*id)].state.ballot_num;
            if current != Some(pvalue.ballot) {
                let current = ballot_num(current);
                let why = format!("{id} accepted {pvalue} with ballot_num {current}");
                broken.push(violation(Invariant::AcceptsOnlyPromised, why));
            }
        }
    }
    broken
}

/// What is broken by how a replica changed in a step.
fn check_replica_step(old: &Replica, new: &Replica, ctx: &Context) -> Vec<Violation> {
    let mut broken = Vec::new();
    let id = new.id;
    let slot_in = new.slot_in;
    let slot_out = new.slot_out;
    // A replica may forget its log: it learns it again.
    if slot_out < old.slot_out && ctx.config.is_stable(StableField::ReplicaSlotOut) {
        let why = format!("{id}'s slot_out went from {} to {slot_out}", old.slot_out);
        broken.push(violation(Invariant::SlotOutGrows, why));
    }
    let window = ctx.config.window;
    if slot_in > old.slot_in && slot_in.0 > slot_out.0.saturating_add(window) {
        let why = format!("{id} has slot_in {slot_in} with slot_out {slot_out}, window {window}");
        broken.push(violation(Invariant::WithinWindow, why));
    }
    broken
}

fn violation(invariant: Invariant, why: String) -> Violation {
    Violation {
        invariant,
        description: why,
    }
}
