//! Replays the first incorrect step of a run with all bugs off, to show what correct Paxos does.
//!
//! A step is *incorrect* if it deviates from correct Paxos, usually because of an injected [`Bug`].

use super::run_tree::RunTree;
use crate::engine::protocol::Bug;
use crate::engine::sim::{Action, OptionChange, SetChange, Step};

/// A run rewound to just before its first incorrect step, with all bugs disabled.
///
/// Only the first incorrect step can be replayed: after it, the cluster may be in a state that
/// correct Paxos never reaches.
#[derive(Clone, Debug)]
pub struct BugFreeReplayPlan {
    /// The rewound run.
    pub run: RunTree,
    /// The action of the incorrect step, plus a restart if that action is a crash.
    pub actions: Vec<Action>,
    /// The rule of Paxos that the incorrect step broke, and that the replay obeys.
    pub restored_rule: &'static str,
}

impl BugFreeReplayPlan {
    /// Rewinds a copy of `incorrect_run`. Returns `None` if all of its steps follow correct Paxos.
    /// Also returns `None` if rewinding can't remove the cause, because the initial state is
    /// already incorrect or the quorums don't intersect.
    pub fn new(incorrect_run: &RunTree) -> Option<Self> {
        let (incorrect_node, incorrect_step) = incorrect_run
            .past_steps_newest_first()
            .take_while(|(_, step)| step.after.monitor.has_deviated_from_correct_paxos())
            .find(|(_, step)| !step.before.monitor.has_deviated_from_correct_paxos())?;
        let mut run = incorrect_run.clone();
        run.jump(incorrect_node);
        run.back();
        // Undo any option changes just before the step too, since they may have enabled the bug.
        while matches!(run.last_action(), Some(Action::SetOption(_))) {
            run.back();
        }
        let correct_world = run.world().with_correct_paxos_options();
        for change in
            OptionChange::between(&run.world().context().options, &correct_world.context().options)
        {
            run.apply(Action::SetOption(change)).ok()?;
        }
        // Correct Paxos never loses stable storage, so a disk wipe becomes a plain restart.
        let mut actions = vec![incorrect_step.action.with_wipe_as_restart()];
        if let Action::Crash(machine) = incorrect_step.action {
            // Only a restart shows what survived the crash.
            actions.push(Action::Restart(machine));
        }
        Some(Self { run, actions, restored_rule: rule_broken_by(incorrect_step)? })
    }
}

fn rule_broken_by(incorrect_step: &Step) -> Option<&'static str> {
    if let Action::Wipe(_) = incorrect_step.action {
        return Some(Bug::Amnesia.violated_rule());
    }
    let options = &incorrect_step.before.world.context().options;
    if let Some(bug) =
        options.bugs.iter().copied().find(|&bug| deviates_with_only(bug, incorrect_step))
    {
        return Some(bug.violated_rule());
    }
    if options.missing_stable_fields().next().is_some() {
        return Some("state that Paxos relies on is kept in stable storage");
    }
    // No bug causes the deviation on its own, so name the first enabled bug.
    options.bugs.first().map(|bug| bug.violated_rule())
}

/// Returns `true` if `bug` alone, with all other options correct, makes `step` incorrect.
fn deviates_with_only(bug: Bug, step: &Step) -> bool {
    let mut before = step.before.world.with_correct_paxos_options();
    let enable = Action::SetOption(OptionChange::Bugs(SetChange::Add(bug)));
    if before.apply(&enable).is_err() {
        return false;
    }
    let mut after = before.clone();
    let events = after.apply(&step.action);
    events
        .is_ok_and(|events| before.step_deviates_from_correct_paxos(&step.action, &events, &after))
}
