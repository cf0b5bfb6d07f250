//! The stored run that shows how a bug, or quorums that don't overlap, break Paxos.

use super::{FreePlay, Session};
use crate::narration::ViewOptions;
use crate::protocol::Bug;
use crate::syntax::{FileError, Scenario};
use crate::timeline::run_from_scenario;

/// A departure from correct Paxos that has a stored counterexample.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::app) enum Flaw {
    Bug(Bug),
    UnsafeQuorums,
}

impl Flaw {
    fn title(self) -> String {
        match self {
            Self::Bug(bug) => format!("Counterexample: {bug}"),
            // The header says "unsafe quorums" beside it.
            Self::UnsafeQuorums => "Counterexample".to_owned(),
        }
    }

    /// Returns the text of the scenario file.
    const fn counterexample(self) -> &'static str {
        match self {
            Self::Bug(bug) => bug.counterexample(),
            Self::UnsafeQuorums => {
                include_str!("../../../assets/counterexamples/unsafe_quorums.ron")
            }
        }
    }
}

impl Session {
    /// Creates an experiment that has all steps of the counterexample of `flaw` ahead.
    pub(in crate::app) fn counterexample(flaw: Flaw) -> Result<Self, FileError> {
        let (title, text) = (&flaw.title(), flaw.counterexample());
        let scenario = Scenario::parse(title, text)?;
        let mut run = run_from_scenario(&scenario).map_err(|it| it.to_file_error(title, text))?;
        if let Flaw::Bug(bug) = flaw {
            run.set_caption(run.current_node_id(), bug.help_text());
        }
        let play = FreePlay::answer(title, run, ViewOptions::default());
        Ok(Self {
            counterexample_of: Some(flaw),
            ..Self::from(play).saved_once_changed()
        })
    }

    /// Returns the flaw of the run that `B` demonstrates. A bug comes before the quorums.
    pub(in crate::app) fn flaw(&self) -> Option<Flaw> {
        let has_unsafe_quorums = !self.run().world().context().quorums_intersect();
        let bug = self.latest_bug().map(Flaw::Bug);
        bug.or(has_unsafe_quorums.then_some(Flaw::UnsafeQuorums))
    }

    /// Returns the enabled bug that was switched on last, or else one that the run started with.
    fn latest_bug(&self) -> Option<Bug> {
        let enabled = &self.run().world().context().options.bugs;
        let first = enabled.first().copied()?;
        let steps = self.run().past_steps_newest_first();
        let mut injected = steps.filter_map(|(_, step)| step.action.injected_bug());
        injected.find(|bug| enabled.contains(bug)).or(Some(first))
    }
}
