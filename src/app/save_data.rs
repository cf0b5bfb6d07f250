//! What is saved of somebody's work. Another window may have saved more of the same since this one looked, so it's added to
//! what is there, and never written over it. A file to which one only appends would need no merging, but a saved run is a
//! scenario that each command opens, and a progress file can be deleted to begin a lesson again.

use crate::coursework::exam::PracticeHistory;
use crate::lesson::Progress;
use crate::syntax::Scenario;

use super::DEFAULT_RUN_TITLE;

/// A part of somebody's work that is saved by itself.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum SaveData {
    /// A run, and the name of its file.
    Run(String, Scenario),
    /// How far a lesson is.
    LessonProgress(Progress),
    /// The answers to exam questions.
    ExamPractice(PracticeHistory),
}

impl SaveData {
    /// Whether both are saved in the same place.
    pub(super) fn has_same_file(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Run(file, _), Self::Run(other, _)) => file == other,
            (Self::LessonProgress(progress), Self::LessonProgress(other)) => {
                progress.lesson == other.lesson
            }
            (Self::ExamPractice(_), Self::ExamPractice(_)) => true,
            _ => false,
        }
    }

    /// The text to save where nothing is saved.
    pub fn to_ron(&self) -> String {
        match self {
            Self::Run(_, run) => run.to_ron(),
            Self::LessonProgress(progress) => progress.to_ron(),
            Self::ExamPractice(practice) => practice.to_ron(),
        }
    }

    /// The text to save where this one is saved: it has all of both. `None` if that text is something else, or of another
    /// version of the program.
    pub fn merged_with(&self, saved: &str) -> Option<String> {
        let all = match self {
            Self::Run(file, run) => {
                let saved = Scenario::parse(file, saved).ok()?;
                if saved.setup != run.setup {
                    return None;
                }
                let mut all = run.merged_with(&saved);
                if all.title == DEFAULT_RUN_TITLE {
                    all.title = saved.title;
                }
                Self::Run(file.clone(), all)
            }
            Self::LessonProgress(progress) => {
                let mut all = progress.clone();
                all.merge(Progress::parse(&progress.lesson, saved).ok()?);
                Self::LessonProgress(all)
            }
            Self::ExamPractice(practice) => {
                let mut all = practice.clone();
                all.merge(PracticeHistory::parse(saved)?);
                Self::ExamPractice(all)
            }
        };
        Some(all.to_ron())
    }
}
