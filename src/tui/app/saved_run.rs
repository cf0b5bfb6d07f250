//! An entry in the list of saved runs.

use crate::engine::protocol::Cluster;
use crate::engine::syntax::Scenario;
use crate::engine::wording::format_count;

/// The title of a run that the user has not named.
pub const DEFAULT_RUN_TITLE: &str = "Sandbox";

/// A run in the data directory.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct SavedRun {
    /// The name of its file, without directory or extension.
    pub file_stem: String,
    /// Its title.
    pub title: String,
    /// The size of its cluster.
    pub cluster: Cluster,
    /// The step at which the user left off.
    pub step: u32,
    /// A summary of that step, or an empty string if there is none.
    pub last_step: String,
    /// The time of its last save in seconds since the Unix epoch, or `None` if its file doesn't
    /// record one.
    pub saved_at: Option<u64>,
    /// The number of actions in all its branches.
    pub action_count: usize,
    /// The captions that have been attached to its steps.
    pub captions: Vec<String>,
    /// Whether it is an [experiment](super::Session), such as a copy of a lesson's run or a
    /// counterexample.
    pub is_experiment: bool,
    /// Whether the program has prepared its steps and captions, as in a counterexample.
    pub is_prepared: bool,
    /// Whether its file can't be read. It is listed anyway, so that opening it shows the error.
    pub is_unreadable: bool,
}

impl SavedRun {
    /// Reads only as much of `text`, the run `file_stem`, as the list of saved runs needs.
    pub fn parse(file_stem: &str, text: &str) -> Self {
        match Scenario::parse_summary_fields(file_stem, text) {
            Ok(summary) => Self::new(file_stem.to_owned(), &summary),
            Err(_) => Self::unreadable(file_stem),
        }
    }

    /// Creates an entry for the file `file_stem`. `scenario` need not include its actions, so
    /// [`Scenario::parse_summary_fields`] is enough.
    pub(super) fn new(file_stem: String, scenario: &Scenario) -> Self {
        let autosave = scenario.autosave.as_deref();
        let experiment = autosave.and_then(|saved| saved.experiment.as_ref());
        Self {
            file_stem,
            title: scenario.title.clone(),
            cluster: scenario.cluster,
            step: scenario.saved_position.unwrap_or_default().step,
            last_step: autosave.map_or_else(String::new, |saved| saved.last_step.clone()),
            saved_at: autosave.map(|saved| saved.time),
            action_count: scenario.action_count().max(autosave.map_or(0, |saved| saved.steps)),
            is_experiment: experiment.is_some(),
            is_prepared: experiment.is_some_and(|saved| saved.is_prepared),
            captions: scenario.captions.iter().map(|caption| caption.text.clone()).collect(),
            is_unreadable: false,
        }
    }

    pub(super) fn unreadable(file_stem: &str) -> Self {
        let title = format!("Unreadable file: {file_stem}");
        Self { file_stem: file_stem.to_owned(), title, is_unreadable: true, ..Self::default() }
    }

    /// Returns the run's label for a list: its title, followed by a summary of its last step.
    ///
    /// A run without a title of its own is described by its last step and the size of its cluster.
    /// Most runs have the same size, so the size comes last, where a narrow list may cut it off.
    pub(super) fn label(&self) -> String {
        let acceptors = format_count(self.cluster.acceptors, "acceptor", "acceptors");
        let leaders = format_count(self.cluster.leaders, "leader", "leaders");
        match (self.title.as_str(), self.last_step.as_str()) {
            ("" | DEFAULT_RUN_TITLE, "") => format!("{acceptors}, {leaders}"),
            ("" | DEFAULT_RUN_TITLE, last_step) => format!("{last_step} ({acceptors}, {leaders})"),
            (title, "") => title.to_owned(),
            (title, last_step) => format!("{title}: {last_step}"),
        }
    }
}
