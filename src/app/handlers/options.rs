//! Applies the options menu: to the run on screen or, for another cluster, to a replay of that run.

use crate::app::availability::{current_options, flaw_to_demonstrate};
use crate::app::effect::{Outcome, Reply};
use crate::app::input::{InputError, OptionsMenuValues};
use crate::app::session::free_play::{Flaw, FreePlay, options, what_if};
use crate::app::workspace::Workspace;

/// Applies the options to the run. A different cluster or quorum size replaces the session.
pub(crate) fn apply(workspace: &mut Workspace, values: &OptionsMenuValues) -> Outcome {
    let current = current_options(workspace, values.shows_outcome)?;
    if !values.needs_another_run_than(&current) {
        workspace.change_run_or_fork(|play| options::apply(play, values))?;
        return Ok(Reply::Done);
    }
    replace_with_what_if(workspace, values)?;
    if current.is_timed {
        return Ok(Reply::notice(
            "A timed run can't be replayed in another cluster, so this one starts afresh.",
        ));
    }
    let is_unsafe = matches!(flaw_to_demonstrate(workspace), Ok(Flaw::UnsafeQuorums));
    let notice =
        "Press <kbd>B</kbd> to see how such quorums break Paxos, or <kbd>o</kbd> to change them.";
    Ok(Reply::notice_if(is_unsafe, notice))
}

fn replace_with_what_if(
    workspace: &mut Workspace,
    values: &OptionsMenuValues,
) -> Result<(), InputError> {
    let other = workspace.change_run_or_fork(|play| what_if::replay(play, values))?;
    let has_steps = other.run().step_count() > 0;
    // A generated run, such as a search result, has no file or page to be opened from again.
    if workspace
        .session()?
        .free_play()
        .is_some_and(FreePlay::is_generated)
    {
        workspace.mark_unsaved();
    }
    workspace.replace(other.into());
    if has_steps {
        workspace.mark_unsaved();
    }
    Ok(())
}
