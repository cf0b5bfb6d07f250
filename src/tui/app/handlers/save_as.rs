//! Writing the run to a file that the user has named. Automatic saves are the workspace's job.

use std::path::Path;

use crate::engine::syntax::Scenario;
use crate::tui::app::effect::{Effect, FollowUp, UpdateResult};
use crate::tui::app::workspace::Workspace;

/// Returns the effect that writes the run to the file `name.ron`, with `name` as its title.
pub(crate) fn request_write(workspace: &Workspace, name: &str, may_replace: bool) -> UpdateResult {
    let path = format!("{}.ron", name.strip_suffix(".ron").unwrap_or(name));
    let scenario = Scenario { title: title_for_file(&path), ..workspace.session()?.to_scenario() };
    Ok(FollowUp::Effect(Effect::WriteFile { path, contents: scenario.to_ron(), may_replace }))
}

pub(crate) fn title_for_file(path: &str) -> String {
    Path::new(path).file_stem().unwrap_or_default().to_string_lossy().into_owned()
}
