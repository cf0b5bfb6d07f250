//! Finds the *marks* of a run: notable events, such as elections and crashes, that the user can
//! jump to from a list.

use crate::engine::protocol::{Ballot, PValue};
use crate::engine::sim::{ActionClass, Machine, Step};

/// A notable event and the step in which it happened.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TimelineMark {
    /// The number of the step, from 1.
    pub step: u32,
    /// The event.
    pub kind: MarkKind,
}

/// The kinds of notable event.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MarkKind {
    /// A leader started phase 1 with this ballot.
    Election(Ballot),
    /// A quorum accepted this pvalue, and its command had not been chosen for the slot before.
    Chosen(PValue),
    /// A machine crashed, or was restarted while it was up.
    Crash(Machine),
    /// Links were cut or slowed down.
    NetworkFault,
    /// An invariant became violated.
    Violation,
}

/// Returns the marks of `step`, which is step `number` of its run.
pub(super) fn marks_of(number: u32, step: &Step) -> impl Iterator<Item = TimelineMark> {
    let fault = match step.action.class() {
        ActionClass::Crash(machine) | ActionClass::Restart(machine) => {
            let was_up = step.before.world.is_machine_up(machine);
            was_up.then_some(MarkKind::Crash(machine))
        }
        ActionClass::LinkCut | ActionClass::Slowdown(_) => Some(MarkKind::NetworkFault),
        ActionClass::ProcessInitiative(_)
        | ActionClass::Retransmission(_)
        | ActionClass::Ping(_)
        | ActionClass::Delivery(_)
        | ActionClass::Loss(_)
        | ActionClass::Duplication(_)
        | ActionClass::NetworkRepair
        | ActionClass::OptionChangeOrWait => None,
    };
    let monitor = &step.after.monitor;
    let election = step.started_election_ballot().map(MarkKind::Election);
    let chosen = monitor.newly_chosen_pvalue().map(MarkKind::Chosen);
    let violation = (!monitor.new_violations().is_empty()).then_some(MarkKind::Violation);
    let kinds = [chosen, election, fault, violation].into_iter().flatten();
    kinds.map(move |kind| TimelineMark { step: number, kind })
}
