//! The user's work in its saved form.
//!
//! Another window may have saved to the same file in the meantime, so new data is always merged
//! with the existing file instead of overwriting it.

use crate::coursework::exam::PracticeHistory;
use crate::lesson::LessonProgress;
use crate::syntax::Scenario;

/// The title of a run that the user has not named.
pub const DEFAULT_RUN_TITLE: &str = "Sandbox";

/// The contents of one saved file.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SaveData {
    /// A run, with its file stem.
    Run(String, Scenario),
    /// The progress in one lesson.
    LessonProgress {
        /// The progress to save.
        progress: LessonProgress,
        /// The progress that this window last loaded or saved, if any.
        base: Option<LessonProgress>,
    },
    /// The answers to exam questions.
    ExamPractice(PracticeHistory),
}

/// Identifies a saved file.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SaveFileKey {
    /// The run with this file stem.
    Run(String),
    /// The progress in the lesson with this id.
    LessonProgress(String),
    /// The exam history.
    ExamPractice,
}

impl SaveData {
    /// The number of actions up to which a run is saved after every key press.
    pub const MAX_IMMEDIATE_ACTIONS: usize = 1000;

    /// Returns `true` for a run that takes too long to save between two key presses.
    pub fn is_large(&self) -> bool {
        let Self::Run(_, run) = self else {
            return false;
        };
        let in_branches: usize = run.branches.iter().map(|branch| branch.actions.len()).sum();
        run.actions.len() + in_branches > Self::MAX_IMMEDIATE_ACTIONS
    }

    /// Returns the key of the file that stores this data.
    pub fn file_key(&self) -> SaveFileKey {
        match self {
            Self::Run(file, _) => SaveFileKey::Run(file.clone()),
            Self::LessonProgress { progress, .. } => {
                SaveFileKey::LessonProgress(progress.lesson.clone())
            }
            Self::ExamPractice(_) => SaveFileKey::ExamPractice,
        }
    }

    /// Serializes the data as the contents of a new file.
    pub fn to_ron(&self) -> String {
        match self {
            Self::Run(_, run) => run.to_ron(),
            Self::LessonProgress { progress, .. } => progress.to_ron(),
            Self::ExamPractice(history) => history.to_ron(),
        }
    }

    /// Merges this data with `saved`, the contents of the existing file, and serializes the result.
    ///
    /// Returns `None` if `saved` doesn't parse, or is a run of a different cluster.
    pub fn to_ron_merged_with(&self, saved: &str) -> Option<String> {
        match self {
            Self::Run(file, run) => {
                let saved = Scenario::parse(file, saved)
                    .ok()
                    .filter(|saved| saved.setup == run.setup)?;
                let mut merged = run.merged_with_runs_of(&saved);
                if merged.title == DEFAULT_RUN_TITLE {
                    merged.title = saved.title;
                }
                Some(merged.to_ron())
            }
            Self::LessonProgress { progress, base } => {
                let saved = LessonProgress::parse(&progress.lesson, saved).ok()?;
                Some(progress.merged_with(saved, base.as_ref()).to_ron())
            }
            Self::ExamPractice(history) => {
                let mut merged = history.clone();
                merged.merge(PracticeHistory::parse(saved)?);
                Some(merged.to_ron())
            }
        }
    }
}
