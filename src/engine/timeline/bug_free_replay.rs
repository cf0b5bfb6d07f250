//! Replays the first faulty step of a run with its bugs disabled, to show what correct Paxos does.
//!
//! A step is *faulty* if it deviates from correct Paxos, usually because of an injected [`Bug`].

use super::run_tree::RunTree;
use crate::engine::protocol::Bug;
use crate::engine::sim::{Action, OptionChange, SetChange, Step};

/// A run rewound to just before its first faulty step, with all bugs disabled.
///
/// Only the first faulty step can be replayed: after it, the cluster may be in a state that correct
/// Paxos never reaches.
#[derive(Clone, Debug)]
pub struct BugFreeReplayPlan {
    /// The rewound run.
    pub run: RunTree,
    /// The action of the faulty step. A crash is followed by a restart.
    pub actions: Vec<Action>,
    /// The rule of Paxos that the faulty step broke.
    pub restored_rule: &'static str,
}

impl BugFreeReplayPlan {
    /// Rewinds a copy of `faulty_run`. Returns `None` if all its steps follow correct Paxos, or
    /// if the cause can't be undone: a faulty initial state, or quorums that don't intersect.
    pub fn new(faulty_run: &RunTree) -> Option<Self> {
        let (faulty_node, faulty_step) = faulty_run
            .past_steps_newest_first()
            .take_while(|(_, step)| step.after.monitor.has_deviated())
            .find(|(_, step)| !step.before.monitor.has_deviated())?;
        let mut run = faulty_run.clone();
        run.jump(faulty_node);
        run.back();
        // If the preceding step enabled the bug, undo that step instead of disabling the bug.
        while matches!(run.last_action(), Some(Action::SetOption(_))) {
            run.back();
        }
        let correct = run.world().with_correct_paxos_options();
        for change in
            OptionChange::between(&run.world().context().options, &correct.context().options)
        {
            run.apply(Action::SetOption(change)).ok()?;
        }
        run.clear_redo();
        let mut actions = vec![faulty_step.action.to_tolerated()];
        if let Action::Crash(machine) = faulty_step.action {
            // Only a restart shows what survived the crash.
            actions.push(Action::Restart(machine));
        }
        Some(Self { run, actions, restored_rule: rule_broken_by_bug(faulty_step)? })
    }
}

fn rule_broken_by_bug(faulty_step: &Step) -> Option<&'static str> {
    if let Action::Wipe(_) = faulty_step.action {
        return Some(Bug::Amnesia.violated_rule());
    }
    let options = &faulty_step.before.world.context().options;
    if let Some(bug) =
        options.bugs.iter().copied().find(|&bug| deviates_with_only(bug, faulty_step))
    {
        return Some(bug.violated_rule());
    }
    if options.missing_stable_fields().next().is_some() {
        return Some("state that Paxos relies on is kept in stable storage");
    }
    // No bug causes the deviation on its own, so name the first enabled bug.
    options.bugs.first().map(|bug| bug.violated_rule())
}

/// Returns `true` if `step` would deviate from correct Paxos with `bug` as the only unsafe setting.
fn deviates_with_only(bug: Bug, step: &Step) -> bool {
    let mut before = step.before.world.with_correct_paxos_options();
    let enable = Action::SetOption(OptionChange::Bugs(SetChange::Add(bug)));
    if before.apply(&enable).is_err() {
        return false;
    }
    let mut after = before.clone();
    let events = after.apply(&step.action);
    events.is_ok_and(|events| before.step_deviates(&step.action, &events, &after))
}
