//! The contents of the files that the app saves, and the keys that identify those files.

use crate::engine::syntax::{FileError, Scenario};
use crate::lesson::LessonProgress;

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
    /// The maximum length, in steps, of a run that is saved after every key press. Saving a longer
    /// run would delay the next key, so such a run is saved twice a second instead.
    pub const MAX_STEPS_TO_SAVE_AT_ONCE: usize = 1000;

    /// Sets the save time of a run to `unix_time`. Does nothing for lesson progress.
    pub(super) fn set_time(&mut self, unix_time: u64) {
        if let Self::Run(_, scenario) = self
            && let Some(autosave) = &mut scenario.autosave
        {
            autosave.time = unix_time;
        }
    }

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
    /// Fails if `text` is malformed. The caller must then keep a copy before overwriting the file,
    /// because another version of Paxoscope may be able to read it.
    pub fn parse(&self, text: &str) -> Result<SaveData, FileError> {
        Ok(match self {
            Self::Run(stem) => SaveData::Run(stem.clone(), Scenario::parse(stem, text)?),
            Self::LessonProgress(id) => SaveData::LessonProgress(LessonProgress::parse(id, text)?),
        })
    }
}
