//! Applies the settings that the user has confirmed in the options menu.

use super::advice::recommend_counterexample_after;
use crate::tui::app::availability::current_options;
use crate::tui::app::effect::{FollowUp, UpdateResult};
use crate::tui::app::input::OptionsMenuValues;
use crate::tui::app::session::free_play::{FreePlay, options, what_if};
use crate::tui::app::workspace::Workspace;

/// Applies `values` to the run, and recommends `B` if they break a rule of Paxos.
pub(crate) fn apply(workspace: &mut Workspace, values: &OptionsMenuValues) -> UpdateResult {
    recommend_counterexample_after(workspace, |workspace| change_or_replace_run(workspace, values))
}

/// Applies `values` to the run. The cluster and the quorum sizes can't change in the middle of a
/// run, so changing them replaces the run with a [`what_if`].
fn change_or_replace_run(workspace: &mut Workspace, values: &OptionsMenuValues) -> UpdateResult {
    let current = current_options(workspace, values.shows_outcome)?;
    if *values == current {
        return Ok(FollowUp::Nothing);
    }
    if !values.differs_in_cluster_or_quorums(&current) {
        let change = |play: &mut FreePlay| options::apply(play, values).map(|()| FollowUp::Nothing);
        if values.is_timed {
            return workspace.change_run_with_rival(change);
        }
        return workspace.change_run_or_fork(change);
    }
    let starts_afresh = workspace.session()?.run().get_or_replay().is_timed_anywhere();
    let replay = workspace.change_run_or_fork(|play| what_if::replay(play, values))?;
    workspace.replace_with_what_if(replay.into());
    let notice = "A timed run can't be replayed in another cluster, so a new run has started.";
    Ok(FollowUp::notice_if(starts_afresh, notice))
}
