//! Finds the *jump targets* of a run: notable events, such as elections and crashes, that the user
//! can jump to from a list.

use crate::engine::narration::Milestone;
use crate::engine::protocol::{Ballot, PValue};
use crate::engine::sim::{ActionClass, Machine, Step};

/// A notable event and the step in which it happened.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct JumpTarget {
    /// The 1-based number of the step.
    pub step: u32,
    /// The event.
    pub kind: JumpTargetKind,
}

/// The kinds of notable event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum JumpTargetKind {
    /// A leader started phase 1 with this ballot.
    Election(Ballot),
    /// The leader of this ballot became active.
    Win(Ballot),
    /// The leader of this ballot learned of a higher one, and abandoned its own ballot.
    Preemption(Ballot),
    /// A quorum accepted this pvalue, and its command had not been chosen for the slot before.
    Chosen(PValue),
    /// A machine crashed, or was restarted while it was up.
    Crash(Machine),
    /// A machine was restarted.
    Restart(Machine),
    /// Links were cut or slowed down.
    NetworkFault,
    /// An invariant became violated.
    Violation,
}

/// Returns the jump targets of `step`, which is step `number` of its run.
pub(super) fn jump_targets_of(number: u32, step: &Step) -> impl Iterator<Item = JumpTarget> {
    let fault = match step.action.class() {
        ActionClass::Crash(machine) | ActionClass::Restart(machine) => {
            let was_up = step.before.world.is_machine_up(machine);
            was_up.then_some(JumpTargetKind::Crash(machine))
        }
        ActionClass::LinkCut | ActionClass::Slowdown(_) => Some(JumpTargetKind::NetworkFault),
        ActionClass::ProcessInitiative(_)
        | ActionClass::Retransmission(_)
        | ActionClass::Ping(_)
        | ActionClass::Delivery(_)
        | ActionClass::Loss(_)
        | ActionClass::Duplication(_)
        | ActionClass::NetworkRepair
        | ActionClass::OptionChangeOrWait => None,
    };
    let restart = match step.action.class() {
        ActionClass::Restart(machine) => Some(JumpTargetKind::Restart(machine)),
        _ => None,
    };
    let result = match Milestone::election_result(step) {
        Some(Milestone::Elected(ballot)) => Some(JumpTargetKind::Win(ballot)),
        Some(Milestone::Preempted(ballot)) => Some(JumpTargetKind::Preemption(ballot)),
        _ => None,
    };
    let monitor = &step.after.monitor;
    let election = step.started_election_ballot().map(JumpTargetKind::Election);
    let chosen = monitor.newly_chosen_pvalue().map(JumpTargetKind::Chosen);
    let violation = (!monitor.new_violations().is_empty()).then_some(JumpTargetKind::Violation);
    let kinds = [chosen, result, fault, restart, election, violation].into_iter().flatten();
    kinds.map(move |kind| JumpTarget { step: number, kind })
}
