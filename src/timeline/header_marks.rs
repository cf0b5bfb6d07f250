//! The steps that are marked on the timeline in the header, and listed in the jump list.

use std::ops::RangeInclusive;

use imbl::OrdMap;

use crate::protocol::{Ballot, PValue};
use crate::sim::{ActionClass, Machine, Step};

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
    /// Links were cut or slowed down.
    NetworkFault,
    /// An invariant became violated.
    Violation,
}

impl MarkKind {
    /// Returns the importance of the mark, from 0 (the lowest) to 3.
    pub const fn priority(self) -> usize {
        match self {
            Self::Chosen(_) => 0,
            Self::Election(_) => 1,
            Self::Crash(_) | Self::NetworkFault => 2,
            Self::Violation => 3,
        }
    }
}

/// The marks of a run, keyed by priority and step. A step has at most one mark of each priority.
#[derive(Clone, Debug, Default)]
pub(super) struct Marks(OrdMap<(usize, u32), MarkKind>);

impl Marks {
    /// Returns these marks and those of `step`, which is step `number` of its run.
    pub(super) fn with_marks_of_step(&self, number: u32, step: &Step) -> Self {
        let mut marks = self.0.clone();
        marks.extend(marks_of(step).map(|kind| ((kind.priority(), number), kind)));
        Self(marks)
    }

    /// Returns the marks in `steps`, by descending priority and then by step.
    pub(super) fn by_priority_in(
        &self,
        steps: RangeInclusive<u32>,
    ) -> impl DoubleEndedIterator<Item = TimelineMark> {
        let (first, last) = steps.into_inner();
        (0..=MarkKind::Violation.priority())
            .rev()
            .flat_map(move |priority| self.0.range((priority, first)..=(priority, last)))
            .map(|(&(_, step), &kind)| TimelineMark { step, kind })
    }
}

fn marks_of(step: &Step) -> impl Iterator<Item = MarkKind> {
    let fault = match step.action.class() {
        ActionClass::Crash(machine) | ActionClass::Restart(machine) => {
            let was_up = step.before.world.is_machine_up(machine);
            was_up.then_some(MarkKind::Crash(machine))
        }
        ActionClass::LinkCut | ActionClass::Slowdown(_) => Some(MarkKind::NetworkFault),
        ActionClass::Initiative(_)
        | ActionClass::Retransmission(_)
        | ActionClass::Ping(_)
        | ActionClass::Delivery(_)
        | ActionClass::Loss(_)
        | ActionClass::Duplication(_)
        | ActionClass::NetworkRepair
        | ActionClass::Bookkeeping => None,
    };
    let monitor = &step.after.monitor;
    let election = step.started_election_ballot().map(MarkKind::Election);
    let chosen = monitor.newly_chosen_pvalue().map(MarkKind::Chosen);
    let violation = (!monitor.new_violations().is_empty()).then_some(MarkKind::Violation);
    [fault, election, chosen, violation].into_iter().flatten()
}
