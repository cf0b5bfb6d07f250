//! The monitor that checks each [`Invariant`], and the ways in which one can be violated.
//!
//! A *state invariant* constrains a single state ("no two replicas know different decisions for a
//! slot"). A *step invariant* constrains a change ("an acceptor's `ballot_num` never decreases").

mod state_check;
mod step_check;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};

use state_check::{IncrementalCheck, InvariantCheck, InvariantScope, ViolationsByScope};
pub(crate) use state_check::{violates_agreement, violates_agreement_in};
use step_check::{PrecedingWrites, check_step};

use super::{Action, Event, History, World};
pub use crate::engine::protocol::Invariant;
use crate::engine::protocol::{
    AcceptorBranch, AcceptorId, AcceptorSet, Ballot, ClientId, CommandId, Configuration,
    HandlerBranch, LeaderBranch, LeaderId, OpResult, PValue, ProcessId, ReplicaId, Slot,
};
use crate::engine::sim::ActionKind;

/// A counterexample to an [`Invariant`].
///
/// [`describe_violation`](crate::engine::narration::describe_violation) puts it into words.
#[derive(Clone, PartialEq, Eq, Debug)]
#[expect(missing_docs, reason = "the comment on each variant covers its fields")]
pub enum Violation {
    /// Two different commands are chosen, decided or learned for one slot.
    Conflict(CommandConflict),
    /// A replica has no decision for a slot below its `slot_out`.
    MissingDecision { replica: ReplicaId, slot: Slot },
    /// A replica's state is not the result of performing its decisions in order.
    WrongLog { replica: ReplicaId, performed: Vec<CommandId>, expected: Vec<CommandId> },
    /// A step lowered a replica's `slot_out`.
    SlotOutDecreased { replica: ReplicaId, from: Slot, to: Slot },
    /// A replica's `slot_in` moved past `slot`, which is outside its window.
    OutsideWindow { replica: ReplicaId, slot: Slot, slot_out: Slot },
    /// A step lowered an acceptor's `ballot_num`.
    PromiseDecreased { acceptor: AcceptorId, from: Option<Ballot>, to: Option<Ballot> },
    /// An acceptor accepted a pvalue whose ballot is not its `ballot_num`.
    VoteInOtherBallot { acceptor: AcceptorId, vote: PValue, ballot_num: Option<Ballot> },
    /// An acceptor no longer has a pvalue that it accepted.
    LostVote { acceptor: AcceptorId, vote: PValue },
    /// Two accepted pvalues differ only in their command.
    TwoVotesInBallot([PValue; 2]),
    /// A command is chosen, and another was accepted in a higher ballot.
    VoteAgainstChosen { chosen: CommandId, vote: PValue, voters: AcceptorSet },
    /// More than one commander was started for a pvalue.
    RepeatedCommander(PValue),
    /// Commanders were started for two pvalues that differ only in their command.
    TwoProposalsInBallot([PValue; 2]),
    /// A command is chosen, and another was proposed in a higher ballot.
    ProposalAgainstChosen { chosen: CommandId, proposal: PValue },
    /// A decision was sent for a command that is not chosen.
    DecidedButNotChosen { slot: Slot, command: CommandId },
    /// A decision was sent for a command that no client requested.
    DecidedButNotRequested { slot: Slot, command: CommandId },
    /// A `p1b` in flight has a higher ballot than its sender's `ballot_num`.
    BrokenPromise { acceptor: AcceptorId, promised: Option<Ballot>, ballot_num: Option<Ballot> },
    /// A `p1b` reports a pvalue that its sender never accepted.
    InventedReport { acceptor: AcceptorId, pvalue: PValue },
    /// A `p1b` leaves out a vote that its sender cast in a ballot below the promised one.
    UnreportedVote { acceptor: AcceptorId, vote: PValue },
    /// A `p2b` reports a vote that was never cast.
    InventedVote { acceptor: AcceptorId, pvalue: PValue },
    /// Too few acceptors have promised an active leader's ballot or a higher one.
    ActiveWithoutQuorum { leader: LeaderId, ballot: Ballot, promises: usize, needed: usize },
    /// A step lowered a leader's `ballot_num`.
    BallotDecreased { leader: LeaderId, from: Ballot, to: Ballot },
    /// A leader uses another leader's ballot.
    ForeignBallot { leader: LeaderId, ballot: Ballot },
    /// More than one scout was started for a ballot.
    ReusedBallot(Ballot),
    /// A scout or commander has a ballot above its leader's.
    BallotAhead { leader: LeaderId, ahead: Ballot, ballot_num: Ballot },
    /// `higher` was proposed although `lower` is chosen, or could still be chosen. `lower` has the
    /// same slot, a lower ballot and a different command.
    UnsafeProposal { lower: PValue, higher: PValue },
    /// Replicas have assigned a slot to different configurations.
    TwoConfigurations { slot: Slot, configurations: [Configuration; 2] },
    /// A process has garbage collected a slot that no majority of the replicas has performed.
    CollectedTooEarly { process: ProcessId, slot: Slot },
    /// A client's `read` returned a value from before `write`, which had already completed.
    StaleRead { client: ClientId, read: CommandId, result: OpResult, write: CommandId },
}

impl Violation {
    /// Returns the invariant that is violated.
    pub const fn invariant(&self) -> Invariant {
        match self {
            Self::Conflict(conflict) => conflict.invariant(),
            Self::MissingDecision { .. } => Invariant::NoGaps,
            Self::WrongLog { .. } => Invariant::PerformedInOrder,
            Self::SlotOutDecreased { .. } => Invariant::SlotOutGrows,
            Self::OutsideWindow { .. } => Invariant::WithinWindow,
            Self::PromiseDecreased { .. } => Invariant::BallotNeverDecreases,
            Self::VoteInOtherBallot { .. } => Invariant::AcceptsOnlyPromised,
            Self::LostVote { .. } => Invariant::AcceptedIsKept,
            Self::TwoVotesInBallot(_) => Invariant::OneCommandPerBallot,
            Self::VoteAgainstChosen { .. } => Invariant::ChosenStaysChosen,
            Self::RepeatedCommander(_) | Self::TwoProposalsInBallot(_) => Invariant::OneCommander,
            Self::ProposalAgainstChosen { .. } => Invariant::LeadersKeepChosen,
            Self::DecidedButNotChosen { .. } => Invariant::DecidedIsChosen,
            Self::DecidedButNotRequested { .. } => Invariant::DecidedWasRequested,
            Self::BrokenPromise { .. }
            | Self::InventedReport { .. }
            | Self::UnreportedVote { .. } => Invariant::PromiseReportsVotes,
            Self::InventedVote { .. } => Invariant::ReportedVotesAreReal,
            Self::ActiveWithoutQuorum { .. } => Invariant::LeaderHasMajority,
            Self::BallotDecreased { .. } | Self::ForeignBallot { .. } | Self::ReusedBallot(_) => {
                Invariant::BallotsUsedOnce
            }
            Self::BallotAhead { .. } => Invariant::NoBallotAhead,
            Self::UnsafeProposal { .. } => Invariant::ProposalsAreSafe,
            Self::TwoConfigurations { .. } => Invariant::OneConfiguration,
            Self::CollectedTooEarly { .. } => Invariant::CollectedIsPerformed,
            Self::StaleRead { .. } => Invariant::ReadsAreFresh,
        }
    }
}

/// Two different commands in one slot.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct CommandConflict {
    /// The slot.
    pub slot: Slot,
    /// The commands.
    pub commands: [CommandId; 2],
    /// Whether both commands are chosen, both decided, or both learned.
    pub kind: ConflictKind,
}

/// How far both commands of a [`CommandConflict`] have gotten: chosen, decided or learned.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum ConflictKind {
    /// A quorum accepted each command.
    Chosen,
    /// A decision was sent for each command.
    Decided,
    /// The first replica has learned the first command, and the second replica the second.
    Learned([ReplicaId; 2]),
}

impl CommandConflict {
    /// Returns the invariant that is violated.
    pub const fn invariant(self) -> Invariant {
        match self.kind {
            ConflictKind::Chosen | ConflictKind::Decided => Invariant::OneCommandChosen,
            ConflictKind::Learned(_) => Invariant::SameDecisions,
        }
    }
}

/// The [`History`] of a run and its invariant violations.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Monitor {
    history: History,
    /// For each `get`, the last write to the same key that completed before the `get` was
    /// submitted. Used to detect stale reads.
    preceding_writes: PrecedingWrites,
    /// The violations of state invariants in the current state.
    state_violations: ViolationsByScope,
    /// The subset of `state_violations` that began with the last step.
    new_state_violations: Vec<Violation>,
    /// The violations of step invariants by the last step.
    step_violations: Vec<Violation>,
    ever_violated_invariants: BTreeSet<Invariant>,
    first_violated_invariant: Option<Invariant>,
    newly_chosen_pvalue: Option<PValue>,
    has_deviated_from_correct_paxos: bool,
    elections_without_progress: usize,
    /// The leader that started the latest election counted in `elections_without_progress`.
    last_candidate: Option<ProcessId>,
}

impl Monitor {
    /// Creates the monitor of a run that starts in `world`, and checks that state.
    pub(crate) fn new(world: &World) -> Self {
        let mut monitor = Self {
            history: History::new(world),
            preceding_writes: PrecedingWrites::default(),
            state_violations: ViolationsByScope::default(),
            new_state_violations: Vec::new(),
            step_violations: Vec::new(),
            ever_violated_invariants: BTreeSet::new(),
            first_violated_invariant: None,
            newly_chosen_pvalue: None,
            has_deviated_from_correct_paxos: world.start_deviates_from_correct_paxos(),
            elections_without_progress: 0,
            last_candidate: None,
        };
        monitor.recheck_all_invariants(world);
        monitor.first_violated_invariant = monitor.ever_violated_invariants.first().copied();
        monitor
    }

    /// Returns the votes and decisions so far.
    pub fn history(&self) -> &History {
        &self.history
    }

    /// Returns the pvalue that was accepted in the last step, if that vote completed the first
    /// quorum for its command and slot.
    pub fn newly_chosen_pvalue(&self) -> Option<PValue> {
        self.newly_chosen_pvalue
    }

    /// Returns `true` if the initial state or any step so far differs from that of correct Paxos.
    /// Enabling a bug is not enough: it must have had an effect.
    pub fn has_deviated_from_correct_paxos(&self) -> bool {
        self.has_deviated_from_correct_paxos
    }

    /// Returns the invariants that have been violated at any point of the run so far.
    pub fn ever_violated_invariants(&self) -> &BTreeSet<Invariant> {
        &self.ever_violated_invariants
    }

    /// Returns the first invariant that the run violated. That is the likely cause of later
    /// violations.
    ///
    /// The choice is reset if an option changes while all invariants hold, because the user may be
    /// trying another bug. From then until the next violation, the result is the first element of
    /// [`Self::ever_violated_invariants`].
    pub fn first_violated_invariant(&self) -> Option<Invariant> {
        let earlier = self.ever_violated_invariants.first().copied();
        self.first_violated_invariant.or(earlier)
    }

    /// Returns one violation for each invariant that the current state or the last step violates,
    /// in the order of [`Invariant::ALL`].
    pub fn violations(&self) -> Vec<Violation> {
        self.first_violation_per_invariant(self.all_state_violations())
    }

    /// Returns the violations of the current state: at most one per invariant for each slot and
    /// each process.
    pub fn all_state_violations(&self) -> impl Iterator<Item = &Violation> {
        self.state_violations.values().flatten()
    }

    /// Like [`Self::violations`], but returns only the violations that began with the last step.
    ///
    /// A violation of [`Invariant::OneCommandChosen`] comes first, since others often follow from
    /// it.
    pub fn new_violations(&self) -> Vec<Violation> {
        let mut violations = self.first_violation_per_invariant(self.new_state_violations.iter());
        violations.sort_by_key(|violation| violation.invariant() != Invariant::OneCommandChosen);
        violations
    }

    /// Records a step, and checks the invariants that it may have affected.
    pub(crate) fn record_and_check_step(
        &mut self,
        before: &World,
        action: &Action,
        events: &[Event],
        after: &World,
    ) {
        self.has_deviated_from_correct_paxos = self.has_deviated_from_correct_paxos
            || before.step_deviates_from_correct_paxos(action, events, after);

        let old_history = self.history.clone();
        self.history.record_events(after.context(), events);
        self.newly_chosen_pvalue = events.iter().find_map(accepted_pvalue).filter(|vote| {
            self.history.is_command_chosen_for_slot(*vote)
                && !old_history.is_command_chosen_for_slot(*vote)
        });

        self.update_election_count(action, events);

        // The user may have switched to another bug, so don't blame new violations on the old one.
        if matches!(action, Action::SetOption(_)) && self.state_violations.is_empty() {
            self.first_violated_invariant = None;
        }
        self.step_violations = check_step(before, after, events);
        let stale_read = self.preceding_writes.record_and_check_step(before, events, after);
        self.step_violations.extend(stale_read);
        let violated = self.step_violations.iter().map(Violation::invariant);
        self.ever_violated_invariants.extend(violated);

        self.new_state_violations.clear();
        if matches!(action, Action::SetOption(_)) || !self.step_violations.is_empty() {
            self.recheck_all_invariants(after);
        } else {
            let check = IncrementalCheck {
                before: InvariantCheck::new(before, &old_history),
                after: InvariantCheck::new(after, &self.history),
                events,
            };
            let scopes = check.scopes_to_recheck(&self.state_violations);
            self.check_scopes(after, scopes);
        }
        if self.first_violated_invariant.is_none()
            && let Some(violation) = self.violations().first()
        {
            self.first_violated_invariant = Some(violation.invariant());
        }
    }

    /// Returns the number of elections since a command was last chosen, or since the last crash,
    /// partition, restart, heal or change of an option. Consecutive elections of one leader count
    /// as one.
    pub fn elections_without_progress(&self) -> usize {
        self.elections_without_progress
    }

    fn update_election_count(&mut self, action: &Action, events: &[Event]) {
        use ActionKind::{Crash, Heal, Option, Partition, Restart};
        let resets_count = matches!(action.kind(), Crash | Restart | Partition | Heal | Option);
        if resets_count || self.newly_chosen_pvalue.is_some() {
            (self.elections_without_progress, self.last_candidate) = (0, None);
        }
        let (count, last_candidate) = (self.elections_without_progress, self.last_candidate);
        for event in events {
            if let Event::Executed { process, branch } = event
                && let HandlerBranch::Leader(LeaderBranch::SpawnScout { .. }) = branch
                && last_candidate != Some(*process)
            {
                (self.elections_without_progress, self.last_candidate) =
                    (count + 1, Some(*process));
            }
        }
    }

    /// Checks the state invariants for every process and every slot of `world`.
    ///
    /// Most steps recheck only what they could have affected. The full check runs at the start,
    /// when an option changes, and when a step invariant is violated. Tests also call it to verify
    /// that the partial checks miss nothing.
    pub fn recheck_all_invariants(&mut self, world: &World) {
        let mut scopes = InvariantCheck::new(world, &self.history).all_scopes();
        scopes.extend(self.state_violations.keys());
        self.check_scopes(world, scopes);
    }

    fn check_scopes(&mut self, world: &World, scopes: BTreeSet<InvariantScope>) {
        let check = InvariantCheck::new(world, &self.history);
        for scope in scopes {
            let found = check.violations_in_scope(scope);
            let earlier = self.state_violations.get(&scope);
            for violation in &found {
                let invariant = violation.invariant();
                let is_ongoing =
                    earlier.into_iter().flatten().any(|old| old.invariant() == invariant);
                if !is_ongoing {
                    self.new_state_violations.push(violation.clone());
                    self.ever_violated_invariants.insert(invariant);
                }
            }
            if !found.is_empty() {
                self.state_violations.insert(scope, found);
            } else if earlier.is_some() {
                self.state_violations.remove(&scope);
            }
        }
    }

    /// Returns the first violation of each invariant, preferring `step_violations`.
    fn first_violation_per_invariant<'a>(
        &'a self,
        state_violations: impl Iterator<Item = &'a Violation>,
    ) -> Vec<Violation> {
        let mut first = BTreeMap::new();
        for violation in self.step_violations.iter().chain(state_violations) {
            first.entry(violation.invariant()).or_insert(violation);
        }
        first.into_values().cloned().collect()
    }
}

fn accepted_pvalue(event: &Event) -> Option<PValue> {
    match event.handler_branch()? {
        HandlerBranch::Acceptor(AcceptorBranch::P2aAccept { pvalue }) => Some(*pvalue),
        _ => None,
    }
}
