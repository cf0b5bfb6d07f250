//! Writing the run to a file that the user has named. Automatic saves are the workspace's job.

use std::path::Path;

use crate::engine::syntax::{Scenario, has_ron_extension};
use crate::tui::app::effect::{Effect, FollowUp, UpdateResult};
use crate::tui::app::workspace::Workspace;

/// Returns the effect that writes the run to the file `name.ron`, with `name` as its title.
pub(crate) fn request_write(workspace: &Workspace, name: &str, may_replace: bool) -> UpdateResult {
    let path = if has_ron_extension(name) { name.to_owned() } else { format!("{name}.ron") };
    let scenario = Scenario { title: title_for_file(&path), ..workspace.session()?.to_scenario() };
    Ok(FollowUp::Effect(Effect::WriteFile { path, contents: scenario.to_ron(), may_replace }))
}

/// Records that the run has been written to the file `path`. If the user has undone a change, adds
/// a warning to `notice` that a replay of the file will leave that change out.
pub(crate) fn finish_write(workspace: &mut Workspace, path: &str, notice: &str) -> UpdateResult {
    let session = workspace.session_mut()?;
    if session.free_play().is_some() {
        session.change_free_play(|play| {
            play.set_written(path, title_for_file(path));
            Ok(())
        })?;
    }
    if !session.run().get_or_replay().has_undone_change() {
        return Ok(FollowUp::notice(notice));
    }
    Ok(FollowUp::Notice(format!(
        "{notice} A replay of this file will leave out the change that you undid. To include it, \
         press <kbd>End</kbd>, then <kbd>Home</kbd>, and save again."
    )))
}

fn title_for_file(path: &str) -> String {
    Path::new(path).file_stem().unwrap_or_default().to_string_lossy().into_owned()
}
