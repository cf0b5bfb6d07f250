//! Notable steps of a run, for drawing a timeline.

use std::ops::RangeInclusive;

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

impl MarkKind {
    /// Returns the importance of the mark, from 0 (the lowest) to 3.
    pub const fn priority(self) -> usize {
        match self {
            Self::Chosen(_) => 0,
            Self::Election(_) => 1,
            Self::Crash(_) | Self::Partition => 2,
            Self::Violation => 3,
        }
    }
}

/// The marks of a branch, in one list per priority. Each list is sorted by step.
#[derive(Clone, Debug, Default)]
pub(super) struct MarksByPriority([Vec<TimelineMark>; 4]);

impl MarksByPriority {
    /// Appends the marks of `step`, which is step `number` of its run.
    pub(super) fn add_step(&mut self, number: u32, step: &Step) {
        for kind in marks_of(step) {
            self.0[kind.priority()].push(TimelineMark { step: number, kind });
        }
    }

    pub(super) fn remove_after(&mut self, step: u32) {
        for marks in &mut self.0 {
            marks.truncate(marks.partition_point(|mark| mark.step <= step));
        }
    }

    /// Returns the part of each list that lies in `steps`, lowest priority first.
    pub(super) fn lists_in(&self, steps: RangeInclusive<u32>) -> [&[TimelineMark]; 4] {
        self.0.each_ref().map(|marks| {
            let rest = &marks[marks.partition_point(|mark| mark.step < *steps.start())..];
            &rest[..rest.partition_point(|mark| mark.step <= *steps.end())]
        })
    }
}

fn marks_of(step: &Step) -> impl Iterator<Item = MarkKind> {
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
    [fault, election, chosen, violation].into_iter().flatten()
}
