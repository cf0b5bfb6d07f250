//! Invariant violations in words: a short verdict for the top of the screen, and a full sentence.

use super::phrases::format_ballot_num;
use super::view_options::ViewOptions;
use crate::engine::protocol::{CommandId, Phase, ReplicaId, Slot};
use crate::engine::sim::{
    CommandConflict, ConflictKind, Detail, Invariant, State, Violation, World,
};
use crate::engine::wording::{comma_separated, format_count, join_with_and};

/// The verdict on a run's invariants.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SafetyStatus {
    /// No invariant has been violated so far.
    Holds,
    /// Two different commands have been chosen or decided for one slot.
    AgreementViolated(CommandConflict),
    /// Agreement holds, but another invariant is violated now. The field holds the first invariant
    /// that the run violated.
    InvariantViolated(Invariant),
    /// All invariants hold now, but this one was violated.
    ViolatedEarlier(Invariant),
}

impl SafetyStatus {
    /// Returns the most serious violation in the run up to `state`, or [`Self::Holds`].
    pub fn from_state(state: &State) -> Self {
        let violations = state.monitor.violations();
        let conflicts = violations.iter().filter_map(|violation| match violation {
            Violation::Conflict(conflict) => Some(*conflict),
            _ => None,
        });
        // Prefer to report that two commands were chosen or decided. A disagreement between
        // replicas is only a symptom of such a conflict.
        let is_between_replicas =
            |conflict: &CommandConflict| matches!(conflict.kind, ConflictKind::Learned(_));
        if let Some(conflict) = conflicts.min_by_key(is_between_replicas) {
            return Self::AgreementViolated(conflict);
        }
        // Report the first violation. Later violations follow from it, and may first appear in a
        // step that is itself correct.
        match state.monitor.first_violated_invariant() {
            None => Self::Holds,
            Some(first) if violations.is_empty() => Self::ViolatedEarlier(first),
            Some(first) => Self::InvariantViolated(first),
        }
    }

    /// Returns the verdict as one line, for the screen's header.
    pub fn label(self, view: &ViewOptions) -> String {
        match self {
            Self::Holds => "safe".to_owned(),
            Self::AgreementViolated(conflict) => {
                let names =
                    join_with_and(conflict.commands.map(|command| view.command_name(command)));
                let verb = match conflict.kind {
                    ConflictKind::Chosen => "chosen",
                    ConflictKind::Decided | ConflictKind::Learned(_) => "decided",
                };
                format!("SAFETY VIOLATION: {names} {verb} for slot {}", conflict.slot)
            }
            Self::InvariantViolated(invariant) => format!("violated: \"{invariant}\""),
            Self::ViolatedEarlier(invariant) => format!("violated earlier: \"{invariant}\""),
        }
    }

    /// Returns the verdict in two lengths: [`Self::label`], and a short form for a narrow header.
    pub(crate) fn wordings(self, view: &ViewOptions) -> [String; 2] {
        let short = match self {
            Self::Holds => "safe",
            Self::AgreementViolated(_) => "SAFETY VIOLATION",
            Self::InvariantViolated(_) => "invariant violated",
            Self::ViolatedEarlier(_) => "invariant violated earlier",
        };
        [self.label(view), short.to_owned()]
    }
}

/// Returns a sentence about `violation`, which occurred in `world`.
///
/// The sentence doesn't say who made a proposal. With a bug, that may not be the ballot's owner.
#[expect(clippy::too_many_lines, reason = "one exhaustive table")]
pub fn describe_violation(view: &ViewOptions, world: &World, violation: &Violation) -> String {
    let name = |command| view.command_name(command);
    let pvalue_text = |pvalue| view.pvalue_notation(pvalue);
    match *violation {
        Violation::Conflict(conflict) => describe_conflict(view, conflict),
        Violation::MissingDecision { replica, slot } => {
            format!("{replica} has moved past slot {slot} without knowing its decision.")
        }
        Violation::WrongLog { replica, ref performed, ref expected } => {
            describe_wrong_log(view, world, replica, performed, expected)
        }
        Violation::SlotOutDecreased { replica, from, to } => {
            format!("{replica} has lowered its slot_out from {from} to {to}.")
        }
        Violation::OutsideWindow { replica, slot, slot_out } => {
            format!(
                "{replica} has reached slot {slot}, \
                 outside the window that starts at slot {slot_out}."
            )
        }
        Violation::PromiseDecreased { acceptor, from: Some(ballot), to: None } => {
            format!("{acceptor} has forgotten that it promised ballot {ballot}.")
        }
        Violation::PromiseDecreased { acceptor, from, to } => {
            let [from, to] = [from, to].map(format_ballot_num);
            format!("The ballot_num of {acceptor} has dropped from {from} to {to}.")
        }
        Violation::VoteInOtherBallot { acceptor, vote, ballot_num } => {
            format!(
                "{acceptor} has accepted {} although its ballot_num is {}.",
                pvalue_text(vote),
                format_ballot_num(ballot_num)
            )
        }
        Violation::LostVote { acceptor, vote } => {
            format!("{acceptor} has forgotten that it accepted {}.", pvalue_text(vote))
        }
        Violation::TwoVotesInBallot(votes) => {
            format!(
                "Both {} have been accepted, in the same ballot.",
                join_with_and(votes.map(pvalue_text))
            )
        }
        Violation::VoteAgainstChosen { chosen, vote, voters } => {
            let (chosen, other) = (name(chosen), name(vote.command));
            let voters = join_with_and(voters.iter());
            format!(
                "{chosen} is chosen for slot {}, but {voters} accepted {other} in a higher ballot.",
                vote.slot
            )
        }
        Violation::RepeatedCommander(pvalue) => {
            format!("Two commanders have been started for {}.", pvalue_text(pvalue))
        }
        Violation::TwoProposalsInBallot(proposals) => {
            format!(
                "Both {} have been proposed, in the same ballot.",
                join_with_and(proposals.map(pvalue_text))
            )
        }
        Violation::ProposalAgainstChosen { chosen, proposal } => {
            let (chosen, other) = (name(chosen), name(proposal.command));
            let slot = proposal.slot;
            format!(
                "{chosen} is chosen for slot {slot}, but {other} is proposed in a higher ballot."
            )
        }
        Violation::DecidedButNotChosen { slot, command } => {
            let quorum = world.current_quorum(Phase::Two).noun();
            format!(
                "{} is decided for slot {slot}, but no {quorum} accepted it in one ballot.",
                name(command)
            )
        }
        Violation::DecidedButNotRequested { slot, command } => {
            format!("{} is decided for slot {slot}, but no client requested it.", name(command))
        }
        Violation::BrokenPromise { acceptor, promised, ballot_num } => {
            let [promised, ballot_num] = [promised, ballot_num].map(format_ballot_num);
            format!(
                "{acceptor} has sent a p1b for ballot {promised}, but its ballot_num is now {ballot_num}."
            )
        }
        Violation::InventedReport { acceptor, pvalue } => {
            format!("{acceptor} reports {} in a p1b, but never accepted it.", pvalue_text(pvalue))
        }
        Violation::UnreportedVote { acceptor, vote } => {
            let vote = pvalue_text(vote);
            if world.context().options.garbage_collection {
                return format!(
                    "{acceptor}'s p1b neither reports {vote} nor says that it was collected."
                );
            }
            format!("{acceptor} has sent a p1b that leaves out its vote for {vote}.")
        }
        Violation::InventedVote { acceptor, pvalue } => {
            format!("{acceptor} says that it accepted {}, but it never did.", pvalue_text(pvalue))
        }
        Violation::ActiveWithoutQuorum { leader, ballot, promises, needed } => {
            let acceptors = format_count(needed, "acceptor", "acceptors");
            format!(
                "To be active, {leader} needs {acceptors} at ballot {ballot} or higher, \
                 but has {promises}."
            )
        }
        Violation::BallotDecreased { leader, from, to } => {
            format!("The ballot_num of {leader} has dropped from {from} to {to}.")
        }
        Violation::ForeignBallot { leader, ballot } => {
            format!("{leader} is using ballot {ballot}, which belongs to {}.", ballot.leader)
        }
        Violation::ReusedBallot(ballot) => {
            format!("Ballot {ballot} has been used for more than one election.")
        }
        Violation::BallotAhead { leader, ahead, ballot_num } => {
            format!(
                "{leader} has a scout or commander for ballot {ahead}, \
                 but its ballot_num is {ballot_num}."
            )
        }
        Violation::UnsafeProposal { lower, higher } => {
            let [lower, higher] = [lower, higher].map(pvalue_text);
            format!("{higher} is proposed, but {lower} is chosen or still can be.")
        }
        Violation::StaleRead { client, read, ref result, write } => {
            let [read, write] = [read, write].map(name);
            let result = view.notation(Detail::Full).result(result);
            format!(
                "{client} reads the old value {result}, although {write} completed before {read} began."
            )
        }
        Violation::CollectedTooEarly { process, slot } => {
            format!("{process} collects slot {slot}, which no majority of replicas has performed.")
        }
        Violation::TwoConfigurations { slot, configurations } => {
            let members =
                |configuration| comma_separated(world.context().acceptors_of(configuration).iter());
            let [first, second] = configurations.map(members);
            format!("Slot {slot} is assigned to both {{{first}}} and {{{second}}}.")
        }
    }
}

/// Returns a slot that the [sentence](describe_violation) about `violation` names, if any.
pub(super) const fn slot_of_violation(violation: &Violation) -> Option<Slot> {
    match *violation {
        Violation::Conflict(CommandConflict { slot, .. })
        | Violation::MissingDecision { slot, .. }
        | Violation::OutsideWindow { slot, .. }
        | Violation::DecidedButNotChosen { slot, .. }
        | Violation::DecidedButNotRequested { slot, .. }
        | Violation::CollectedTooEarly { slot, .. }
        | Violation::TwoConfigurations { slot, .. } => Some(slot),
        Violation::VoteInOtherBallot { vote: pvalue, .. }
        | Violation::LostVote { vote: pvalue, .. }
        | Violation::TwoVotesInBallot([pvalue, _])
        | Violation::VoteAgainstChosen { vote: pvalue, .. }
        | Violation::RepeatedCommander(pvalue)
        | Violation::TwoProposalsInBallot([pvalue, _])
        | Violation::ProposalAgainstChosen { proposal: pvalue, .. }
        | Violation::InventedReport { pvalue, .. }
        | Violation::UnreportedVote { vote: pvalue, .. }
        | Violation::InventedVote { pvalue, .. }
        | Violation::UnsafeProposal { higher: pvalue, .. } => Some(pvalue.slot),
        Violation::WrongLog { .. }
        | Violation::SlotOutDecreased { .. }
        | Violation::PromiseDecreased { .. }
        | Violation::BrokenPromise { .. }
        | Violation::ActiveWithoutQuorum { .. }
        | Violation::BallotDecreased { .. }
        | Violation::ForeignBallot { .. }
        | Violation::ReusedBallot(_)
        | Violation::BallotAhead { .. }
        | Violation::StaleRead { .. } => None,
    }
}

/// Describes a replica that has applied the commands `performed` instead of `expected`.
fn describe_wrong_log(
    view: &ViewOptions,
    world: &World,
    replica: ReplicaId,
    performed: &[CommandId],
    expected: &[CommandId],
) -> String {
    let first_only_in = |log: &[CommandId], other_log: &[CommandId]| {
        let missing = log.iter().find(|command| !other_log.contains(command))?;
        Some(view.command_name(*missing))
    };
    let state = world.replica_state(replica);
    let first_slot = world.context().options.first_slot;
    let mut passed_slots = (first_slot.0..state.slot_out.0).map(Slot);
    if !passed_slots.all(|slot| state.decisions.contains_key(&slot)) {
        return format!("{replica} has forgotten decisions that it has performed.");
    }
    if let Some(name) = first_only_in(performed, expected) {
        return format!(
            "{replica} has forgotten its position in the log, and will perform {name} again."
        );
    }
    if let Some(name) = first_only_in(expected, performed) {
        return format!("{replica} has lost the effect of {name}, but has moved past its slot.");
    }
    let [performed, expected] = [performed, expected]
        .map(|log| comma_separated(log.iter().map(|&command| view.command_name(command))));
    format!("{replica} has performed [{performed}] instead of [{expected}].")
}

fn describe_conflict(view: &ViewOptions, conflict: CommandConflict) -> String {
    let CommandConflict { slot, commands, kind } = conflict;
    let headline = format!("Safety violation in slot {slot}");
    let [one, other] = commands.map(|command| view.command_name(command));
    match kind {
        ConflictKind::Chosen => format!("{headline}: both {one} and {other} are chosen."),
        ConflictKind::Decided => format!("{headline}: both {one} and {other} are decided."),
        ConflictKind::Learned([first, second]) => {
            format!("{headline}: {first} has {one}, but {second} has {other}.")
        }
    }
}
