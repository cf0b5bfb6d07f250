//! Applies the settings that the user has confirmed in the options menu.

use crate::tui::app::availability::{current_options, unsafe_setting_to_demonstrate};
use crate::tui::app::effect::{FollowUp, UpdateResult};
use crate::tui::app::input::OptionsMenuValues;
use crate::tui::app::session::free_play::{FreePlay, UnsafeSetting, options, what_if};
use crate::tui::app::workspace::Workspace;

/// Applies `values` to the run. The cluster and the quorum sizes can't change in the middle of a
/// run, so changing them replaces the run with a [`what_if`].
pub(crate) fn apply(workspace: &mut Workspace, values: &OptionsMenuValues) -> UpdateResult {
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
    if starts_afresh {
        return Ok(FollowUp::notice(
            "A timed run can't be replayed in another cluster, so a new run has started.",
        ));
    }
    let is_unsafe =
        matches!(unsafe_setting_to_demonstrate(workspace), Ok(UnsafeSetting::UnsafeQuorums));
    let notice =
        "Press <kbd>B</kbd> to see how such quorums break Paxos, or <kbd>o</kbd> to change them.";
    Ok(FollowUp::notice_if(is_unsafe, notice))
}
