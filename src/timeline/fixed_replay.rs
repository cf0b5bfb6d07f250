//! Replays the first faulty step of a run with its bugs disabled, to show what correct Paxos does.

use crate::protocol::{Bug, OptionChange, SetChange, StableField};
use crate::sim::{Action, World};

use super::tree::RunTree;

/// A run rewound to just before its first faulty step, with all bugs disabled.
///
/// Only the first faulty step can be replayed: after it, the cluster may be in a state that correct
/// Paxos never reaches.
#[derive(Clone, Debug)]
pub struct FixedReplay {
    /// The rewound run.
    pub run: RunTree,
    /// The action of the faulty step, followed by any action needed to see the difference.
    pub actions: Vec<Action>,
    /// The Paxos rule that the bug violated, or an empty string if no bug was enabled.
    pub restored_rule: &'static str,
}

impl FixedReplay {
    /// Rewinds a copy of `faulty_run`. Returns `None` if all its steps follow correct Paxos.
    pub fn new(faulty_run: &RunTree) -> Option<Self> {
        let (faulty_node, faulty_step) = faulty_run.first_faulty_step()?;
        let mut run = faulty_run.clone();
        run.jump(faulty_node);
        run.back();
        let bug = match faulty_step.action {
            Action::Wipe(_) => Some(Bug::Amnesia),
            _ => run.world().context().config.bugs.first().copied(),
        };
        let restored_rule = bug.map_or("", Bug::violated_rule);
        // If the bug was enabled just before, go back further instead of disabling it again.
        while matches!(run.last_action(), Some(Action::SetOption(_))) {
            run.back();
        }
        for action in actions_to_disable_bugs(run.world()) {
            run.apply(action).ok()?;
        }
        run.clear_redo();
        let mut actions = vec![faulty_step.action.with_disk_intact()];
        if let Action::Crash(machine) = faulty_step.action {
            // Only a restart shows what survived the crash.
            actions.push(Action::Restart(machine));
        }
        Some(Self {
            run,
            actions,
            restored_rule,
        })
    }
}

/// Returns the actions that disable every bug and put every field back in stable storage.
fn actions_to_disable_bugs(world: &World) -> Vec<Action> {
    let config = &world.context().config;
    let mut actions = Vec::new();
    for bug in &config.bugs {
        let change = OptionChange::Bugs(SetChange::Remove(*bug));
        actions.push(Action::SetOption(change));
    }
    for field in StableField::ALL {
        if !config.stable.contains(&field) {
            let change = OptionChange::Stable(SetChange::Add(field));
            actions.push(Action::SetOption(change));
        }
    }
    actions
}
