//! What a rule is for: the first step that broke it, taken again with the rule in.

use crate::protocol::{OptionChange, SetChange, StableField};
use crate::sim::{Action, World};

use super::RunTree;

/// A run just before the first step that broke a rule, with all rules in.
#[derive(Clone, Debug)]
pub struct FixedReplay {
    /// The run.
    pub run: RunTree,
    /// The step that broke the rule, and what shows the difference.
    pub actions: Vec<Action>,
    /// What the rule says: "an acceptor forgets nothing".
    pub restored_rule: &'static str,
}

impl FixedReplay {
    /// Later steps rest on the first one that broke a rule: behind it the cluster may be where Paxos never leads. `None` if no
    /// step broke one.
    pub fn new(harm: &RunTree) -> Option<Self> {
        let (after, step) = harm.first_faulty_step()?;
        let mistake = step.action.clone();
        let mut run = harm.clone();
        run.jump(after);
        run.back();
        let broken = &run.world().context().config.bugs;
        let rule = broken.first().map_or("", |bug| bug.violated_rule());
        // It may have been taken out right before.
        while matches!(run.last_action(), Some(Action::SetOption(_))) {
            run.back();
        }
        for repair in actions_to_disable_bugs(run.world()) {
            // A rule can be changed at any time.
            let _ = run.apply(repair);
        }
        run.clear_redo();
        let mut steps = vec![mistake];
        if let Action::Crash(machine) = steps[0] {
            // What a process kept shows when it comes back.
            steps.push(Action::Restart(machine));
        }
        Some(Self {
            run,
            actions: steps,
            restored_rule: rule,
        })
    }
}

/// What puts all rules back in.
fn actions_to_disable_bugs(world: &World) -> Vec<Action> {
    let rules = &world.context().config;
    let mut repairs = Vec::new();
    for bug in &rules.bugs {
        let change = OptionChange::Bugs(SetChange::Remove(*bug));
        repairs.push(Action::SetOption(change));
    }
    for field in StableField::ALL {
        if !rules.stable.contains(&field) {
            let change = OptionChange::Stable(SetChange::Add(field));
            repairs.push(Action::SetOption(change));
        }
    }
    repairs
}
