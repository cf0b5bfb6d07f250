//! Notable steps of a run, for drawing a timeline.

use crate::protocol::{Ballot, PValue};
use crate::sim::{Action, Machine, Step};

/// A notable event and the step in which it happened.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TimelineMark {
    /// The number of the step, from 1.
    pub step: u32,
    /// The event.
    pub kind: MarkKind,
}

/// The kinds of events that are marked on a timeline.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum MarkKind {
    /// A leader started phase 1 with this ballot.
    Election(Ballot),
    /// A quorum accepted this pvalue, and its command was not chosen for the slot before.
    Chosen(PValue),
    /// A machine crashed, or was restarted while it was up.
    Crash(Machine),
    /// The network was partitioned.
    Partition,
    /// An invariant became violated.
    Violation,
}

/// Returns the marks of `step`, which is step `number` of its run.
pub(super) fn marks_of(number: u32, step: &Step) -> impl Iterator<Item = TimelineMark> {
    let fault = match step.action {
        Action::Crash(machine) | Action::Restart(machine) | Action::Wipe(machine)
            if step.before.world.is_machine_up(machine) =>
        {
            Some(MarkKind::Crash(machine))
        }
        Action::Partition(_) => Some(MarkKind::Partition),
        _ => None,
    };
    let monitor = &step.after.monitor;
    let election = step.started_election_ballot().map(MarkKind::Election);
    let chosen = monitor.newly_chosen_pvalue().map(MarkKind::Chosen);
    let violation = (!monitor.new_violations().is_empty()).then_some(MarkKind::Violation);
    let kinds = [fault, election, chosen, violation].into_iter().flatten();
    kinds.map(move |kind| TimelineMark { step: number, kind })
}
