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
    Ok(if has_broken_rule { with_advice(follow_up, workspace) } else { follow_up })
}

/// Adds advice to press `B` to the notice of `follow_up`, if there is a counterexample to suggest.
pub(super) fn with_advice(follow_up: FollowUp, workspace: &Workspace) -> FollowUp {
    let Some(advice) = counterexample_to_suggest(workspace).map(BrokenRule::advice) else {
        return follow_up;
    };
    match follow_up {
        FollowUp::Nothing => FollowUp::Notice(advice),
        FollowUp::Notice(text) => FollowUp::Notice(format!("{text} {advice}")),
        FollowUp::Effect(_) => follow_up,
    }
}

fn broken_rules(workspace: &Workspace) -> Result<Vec<BrokenRule>, InputError> {
    Ok(BrokenRule::all_in(workspace.session()?.run().get_or_replay()))
}
