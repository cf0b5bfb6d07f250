//! Recommends the `B` key right after the user has broken a rule of Paxos.

use itertools::Itertools;

use crate::tui::app::availability::counterexample_to_suggest;
use crate::tui::app::effect::{FollowUp, UpdateResult};
use crate::tui::app::input::InputError;
use crate::tui::app::session::free_play::BrokenRule;
use crate::tui::app::workspace::Workspace;

/// Calls `change`. If the change breaks a rule, adds advice to press `B` to its notice.
pub(super) fn recommend_counterexample_after(
    workspace: &mut Workspace,
    change: impl FnOnce(&mut Workspace) -> UpdateResult,
) -> UpdateResult {
    let before = broken_rules(workspace)?.into_iter().counts();
    let follow_up = change(workspace)?;
    let after = broken_rules(workspace)?.into_iter().counts();
    // Compare counts, because a second wipe breaks the same rule again.
    let has_broken_rule = after.iter().any(|(rule, count)| before.get(rule) < Some(count));
    let Some(rule) = counterexample_to_suggest(workspace).filter(|_| has_broken_rule) else {
        return Ok(follow_up);
    };
    Ok(match follow_up {
        FollowUp::Nothing => FollowUp::Notice(rule.advice()),
        FollowUp::Notice(text) => FollowUp::Notice(format!("{text} {}", rule.advice())),
        FollowUp::Effect(_) => follow_up,
    })
}

fn broken_rules(workspace: &Workspace) -> Result<Vec<BrokenRule>, InputError> {
    Ok(BrokenRule::all_in(workspace.session()?.run().get_or_replay()))
}
