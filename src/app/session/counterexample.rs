//! The stored run that shows how a bug breaks Paxos.

use super::{FreePlay, Session};
use crate::narration::ViewOptions;
use crate::protocol::Bug;
use crate::syntax::{FileError, Scenario};
use crate::timeline::run_from_scenario;

impl Session {
    /// Creates an experiment that has all steps of the counterexample of `bug` ahead.
    pub(in crate::app) fn counterexample(bug: Bug) -> Result<Self, FileError> {
        let (file, text) = (bug.name(), bug.counterexample());
        let scenario = Scenario::parse(file, text)?;
        let mut run = run_from_scenario(&scenario).map_err(|it| it.to_file_error(file, text))?;
        run.set_caption(run.current_node_id(), bug.help_text());
        let play = FreePlay::answer(&title(bug), run, ViewOptions::default());
        Ok(Self::from(play).saved_once_changed())
    }

    /// Goes by the title, which survives saving. A run that the user has renamed is their own.
    pub(in crate::app) fn is_counterexample_of(&self, bug: Bug) -> bool {
        self.free_play()
            .is_some_and(|play| play.title == title(bug))
    }

    /// Returns the enabled bug that was switched on last, or else one that the run started with.
    pub(in crate::app) fn latest_bug(&self) -> Option<Bug> {
        let enabled = &self.run().world().context().options.bugs;
        let first = enabled.first().copied()?;
        let steps = self.run().past_steps_newest_first();
        let mut injected = steps.filter_map(|(_, step)| step.action.injected_bug());
        injected.find(|bug| enabled.contains(bug)).or(Some(first))
    }
}

fn title(bug: Bug) -> String {
    format!("Counterexample: {bug}")
}
