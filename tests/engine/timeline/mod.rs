//! Tests of [`RunTree`], which records a run with all its branches.

mod bug_free_replay;
mod message_order;
mod navigation;
mod saving;
mod undo_groups;

use paxoscope::engine::sim::{Envelope, Setup};
use paxoscope::engine::timeline::RunTree;

use crate::common::random_run::Schedule;

/// Returns a run of the default cluster after the comma-separated `actions`.
pub(crate) fn run_after(actions: &str) -> RunTree {
    let mut run = RunTree::new(Setup::default()).unwrap();
    apply_all(&mut run, actions);
    run
}

pub(crate) fn apply_all(run: &mut RunTree, actions: &str) {
    for line in actions.split(", ").filter(|line| !line.is_empty()) {
        run.apply_line(line).unwrap_or_else(|error| panic!("{line}: {error}"));
    }
}

pub(crate) fn schedule_with_faults(seed: u64) -> Schedule {
    Schedule::new(seed, Schedule::FAULTS)
}

pub(crate) fn apply_random_action(run: &mut RunTree, schedule: &mut Schedule) {
    let action = schedule.next(run.world()).unwrap();
    run.apply(action).unwrap();
}

/// Returns the sender and the recipient, as in `L0>A1`.
pub(crate) fn link(envelope: &Envelope) -> String {
    format!("{}>{}", envelope.from, envelope.to)
}
