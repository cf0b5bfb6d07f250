//! The user's work in its saved form. A save replaces the whole file; nothing is ever merged.

use crate::lesson::LessonProgress;
use crate::syntax::{FileError, Scenario};

/// The title of a run that the user has not named.
pub const DEFAULT_RUN_TITLE: &str = "Sandbox";

/// Begins the file stem of an experiment, which the sandbox doesn't resume.
pub(super) const EXPERIMENT_PREFIX: &str = "experiment-";

/// The contents of one saved file.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SaveData {
    /// A run, with its file stem.
    Run(String, Scenario),
    /// The progress in one lesson.
    LessonProgress(LessonProgress),
}

/// Identifies a saved file.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum SaveFileKey {
    /// The run with this file stem.
    Run(String),
    /// The progress in the lesson with this id.
    LessonProgress(String),
}

impl SaveData {
    /// The number of steps up to which a run is saved after every key press. A longer run would
    /// delay the next key, and is saved once a second.
    pub const MAX_IMMEDIATE_STEPS: usize = 1000;

    /// Returns the key of the file that stores this data.
    pub fn file_key(&self) -> SaveFileKey {
        match self {
            Self::Run(stem, _) => SaveFileKey::Run(stem.clone()),
            Self::LessonProgress(progress) => SaveFileKey::LessonProgress(progress.lesson.clone()),
        }
    }

    /// Serializes the data as the contents of its file.
    pub fn to_ron(&self) -> String {
        match self {
            Self::Run(_, run) => run.to_ron(),
            Self::LessonProgress(progress) => progress.to_ron(),
        }
    }
}

impl SaveFileKey {
    /// Parses `text` as the contents of this file.
    ///
    /// # Errors
    ///
    /// Fails if `text` is malformed. The file must then be set aside before it is written, because
    /// another version of Paxoscope may be able to read it.
    pub fn parse(&self, text: &str) -> Result<SaveData, FileError> {
        Ok(match self {
            Self::Run(stem) => SaveData::Run(stem.clone(), Scenario::parse(stem, text)?),
            Self::LessonProgress(id) => SaveData::LessonProgress(LessonProgress::parse(id, text)?),
        })
    }
}
