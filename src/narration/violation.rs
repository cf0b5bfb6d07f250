//! Reports of invariant violations, for the header and for the narration.

use std::fmt;

use crate::protocol::{CommandId, ReplicaId, Slot};
use crate::sim::format::sentence;
use crate::sim::{Invariant, State, Violation};

use super::phrases::{Phrases, join_with_and};
use super::view_options::ViewOptions;

/// The verdict on a run's invariants, for the header. It displays as one line.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SafetyStatus {
    /// No invariant has been violated so far.
    Holds,
    /// A slot has two commands. The text says which: `A and B chosen for slot 1 (D2)`.
    AgreementViolated(String),
    /// Another invariant is violated in this state or by the last step.
    InvariantViolated(Invariant),
    /// All invariants hold now, but this one did not at an earlier step.
    ViolatedEarlier(Invariant),
}

impl fmt::Display for SafetyStatus {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Holds => f.write_str("invariants hold"),
            Self::AgreementViolated(conflict) => write!(f, "SAFETY VIOLATION: {conflict}"),
            Self::InvariantViolated(invariant) => {
                write!(f, "invariant violated: {invariant} ({})", invariant.code())
            }
            Self::ViolatedEarlier(invariant) => {
                write!(f, "violated earlier: {invariant} ({})", invariant.code())
            }
        }
    }
}

/// Returns the most serious violation in the run up to `state`, or [`SafetyStatus::Holds`].
pub fn safety_status(view: &ViewOptions, state: &State) -> SafetyStatus {
    let mut violations = state.monitor.violations();
    // Two chosen commands are the cause, and replicas that disagree are the effect.
    violations.sort_by_key(|violation| violation.invariant != Invariant::OneCommandChosen);
    for violation in &violations {
        if let Some(conflict) = Conflict::find(state, violation) {
            let code = violation.invariant.code();
            return SafetyStatus::AgreementViolated(format!(
                "{} ({code})",
                conflict.headline(view)
            ));
        }
    }
    if let Some(violation) = violations.first() {
        return SafetyStatus::InvariantViolated(violation.invariant);
    }
    match state.monitor.ever_violated().first() {
        Some(invariant) => SafetyStatus::ViolatedEarlier(*invariant),
        None => SafetyStatus::Holds,
    }
}

/// Returns a sentence about `violation`, which must be one of the violations of `state`.
///
/// In the story, a conflict between two people over the first slot is a seat that is sold twice.
pub fn describe_violation(view: &ViewOptions, state: &State, violation: &Violation) -> String {
    let Some(conflict) = Conflict::find(state, violation) else {
        return sentence(&view.substitute_labels(&violation.description));
    };
    let phrases = Phrases::new(view, &state.world);
    let slot = conflict.slot;
    let is_seat = view.is_plain_english()
        && slot == phrases.first_slot
        && conflict
            .commands
            .iter()
            .all(|command| phrases.is_person(*command));
    let headline = if is_seat {
        format!("Seat {slot} is sold twice")
    } else {
        format!("Safety violation in slot {slot}")
    };
    let [first_command, second_command] =
        conflict.commands.map(|command| view.command_name(command));
    match conflict.evidence {
        Evidence::Chosen => {
            format!("{headline}: both {first_command} and {second_command} are chosen.")
        }
        Evidence::Decided => {
            format!("{headline}: both {first_command} and {second_command} are decided.")
        }
        Evidence::Replicas([first, second]) => {
            format!("{headline}: {first} has {first_command}, but {second} has {second_command}.")
        }
    }
}

/// Two different commands in one slot.
struct Conflict {
    slot: Slot,
    commands: [CommandId; 2],
    evidence: Evidence,
}

enum Evidence {
    /// A quorum accepted each command.
    Chosen,
    /// A decision was sent for each command.
    Decided,
    /// These replicas hold the two commands, in order.
    Replicas([ReplicaId; 2]),
}

impl Conflict {
    /// Returns the conflict behind `violation`, or `None` if it is not about agreement.
    fn find(state: &State, violation: &Violation) -> Option<Self> {
        let slot = state.monitor.first_violated_slot(violation.invariant)?;
        match violation.invariant {
            Invariant::OneCommandChosen => Self::in_history(state, slot),
            Invariant::SameDecisions => Self::between_replicas(state, slot),
            _ => None,
        }
    }

    fn in_history(state: &State, slot: Slot) -> Option<Self> {
        let history = state.history();
        let chosen = history.chosen(slot).map(|(command, _)| command);
        let (commands, evidence) = match first_two(chosen) {
            Some(commands) => (commands, Evidence::Chosen),
            None => (first_two(history.decided(slot))?, Evidence::Decided),
        };
        Some(Self {
            slot,
            commands,
            evidence,
        })
    }

    fn between_replicas(state: &State, slot: Slot) -> Option<Self> {
        let mut decisions = state.world.replicas().iter().filter_map(|replica| {
            let command = replica.state.decisions.get(&slot)?;
            Some((replica.state.id, *command))
        });
        let (first, first_command) = decisions.next()?;
        let (second, second_command) = decisions.find(|(_, command)| *command != first_command)?;
        Some(Self {
            slot,
            commands: [first_command, second_command],
            evidence: Evidence::Replicas([first, second]),
        })
    }

    fn headline(&self, view: &ViewOptions) -> String {
        let commands = join_with_and(self.commands.map(|command| view.command_name(command)));
        let verb = match self.evidence {
            Evidence::Chosen => "chosen",
            Evidence::Decided | Evidence::Replicas(_) => "decided",
        };
        format!("{commands} {verb} for slot {}", self.slot)
    }
}

fn first_two(mut commands: impl Iterator<Item = CommandId>) -> Option<[CommandId; 2]> {
    Some([commands.next()?, commands.next()?])
}
