//! The user's work in its saved form.
//!
//! Another window may have saved to the same file in the meantime, so new data is always merged
//! with the existing file instead of overwriting it.

use crate::lesson::LessonProgress;
use crate::syntax::Scenario;

/// The title of a run that the user has not named.
pub const DEFAULT_RUN_TITLE: &str = "Sandbox";

/// This window's version of one saved file, and the version that it derives from.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Document {
    /// The progress that this window last loaded or saved. Runs only accumulate,
    /// so they are merged without a base.
    base: Option<LessonProgress>,
    current: SaveData,
}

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
    /// The number of actions up to which a run is saved after every key press.
    pub const MAX_IMMEDIATE_ACTIONS: usize = 1000;

    /// Returns `true` for a run that takes too long to save between two key presses.
    pub fn is_large(&self) -> bool {
        matches!(self, Self::Run(_, run) if run.action_count() > Self::MAX_IMMEDIATE_ACTIONS)
    }

    /// Returns the key of the file that stores this data.
    pub fn file_key(&self) -> SaveFileKey {
        match self {
            Self::Run(file, _) => SaveFileKey::Run(file.clone()),
            Self::LessonProgress(progress) => SaveFileKey::LessonProgress(progress.lesson.clone()),
        }
    }

    /// Serializes the data as the contents of a new file.
    pub fn to_ron(&self) -> String {
        match self {
            Self::Run(_, run) => run.to_ron(),
            Self::LessonProgress(progress) => progress.to_ron(),
        }
    }
}

impl Document {
    /// Creates a document whose `current` version derives from `base`, if it is a lesson's.
    pub const fn new(base: Option<LessonProgress>, current: SaveData) -> Self {
        Self { base, current }
    }

    /// Returns the progress that this window last loaded or saved.
    pub const fn base_progress(&self) -> Option<&LessonProgress> {
        self.base.as_ref()
    }

    /// Returns this window's version.
    pub const fn current(&self) -> &SaveData {
        &self.current
    }

    /// Returns the key of the document's file.
    pub fn key(&self) -> SaveFileKey {
        self.current.file_key()
    }

    /// Makes `data` the current version. If that is a change, returns the document to save.
    pub(super) fn update_if_changed(&mut self, data: SaveData) -> Option<Self> {
        if data == self.current {
            return None;
        }
        let base = self.base.take();
        if let SaveData::LessonProgress(progress) = &data {
            self.base = Some(progress.clone());
        }
        self.current = data.clone();
        Some(Self::new(base, data))
    }

    /// Combines two unwritten saves of one file. The result has the changes of both.
    #[must_use]
    pub fn followed_by(self, newer: Self) -> Self {
        Self::new(self.base, newer.current)
    }

    /// Merges this document with `saved`, the contents of its file, and serializes the result.
    ///
    /// Returns `None` if `saved` doesn't parse, or is a run of a different cluster.
    pub fn to_ron_merged_with(&self, saved: &str) -> Option<String> {
        match &self.current {
            SaveData::Run(file, run) => {
                let saved = Scenario::parse(file, saved)
                    .ok()
                    .filter(|saved| saved.setup == run.setup)?;
                let mut merged = run.merged_with_runs_of(&saved);
                if merged.title == DEFAULT_RUN_TITLE {
                    merged.title = saved.title;
                }
                Some(merged.to_ron())
            }
            SaveData::LessonProgress(progress) => {
                let saved = LessonProgress::parse(&progress.lesson, saved).ok()?;
                Some(progress.merged_with(saved, self.base_progress()).to_ron())
            }
        }
    }
}
