//! The results of handling an input. An [`Effect`] is I/O that the app asks its caller (the
//! terminal or the web page) to perform. A `FollowUp` is what the app itself still has to do after
//! it has run an app command.

use std::sync::Arc;

use super::input::InputError;
use super::save_data::SaveData;
use crate::lesson::format::Lesson;

/// A side effect for the caller to perform, because it needs the file system or the terminal.
///
/// The caller reports an [`EffectOutcome`] after deleting a run, after writing a file, and when a
/// request to quit fails.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Effect {
    /// Write this run or lesson progress to its file in the background. If that fails, the caller
    /// later sets the app's [`save_error`](super::App::save_error).
    Save(Box<SaveData>),
    /// Read the saved run with this file stem, and pass it to [`App::open_saved_run`].
    ///
    /// [`App::open_saved_run`]: crate::tui::app::App::open_saved_run
    OpenSavedRun(String),
    /// Delete the saved run with this file stem.
    DeleteSavedRun(String),
    /// Delete the stored copy of this lesson, which the app has removed from its library. This
    /// happens only in a browser, because in a terminal the user manages the lessons' files.
    DeleteLesson(Arc<Lesson>),
    /// Remember that the work in the open lesson is the current user's. This happens only in a
    /// browser, in response to [`App::set_work_in_doubt`](super::App::set_work_in_doubt).
    ClaimLessonWork,
    /// Write the run to a file that the user has named. An existing file may be replaced only if it
    /// contains a run.
    WriteFile {
        /// The path as the user typed it.
        path: String,
        /// The text to write.
        contents: String,
        /// Whether the user has agreed to replace an existing file.
        may_replace: bool,
    },
    /// Retry failed saves, and look for changed files. Pass the data that other Paxoscope windows
    /// have saved to [`App::receive_other_windows_data`]. If the open lesson's file has changed,
    /// pass the new version to [`App::reload_lesson`].
    ///
    /// Perform every [`Effect::Save`] before this effect. Otherwise, another window's progress
    /// would replace this window's unsaved work.
    ///
    /// [`App::receive_other_windows_data`]: crate::tui::app::App::receive_other_windows_data
    /// [`App::reload_lesson`]: crate::tui::app::App::reload_lesson
    PollFiles,
    /// Exit the program if all work can be saved. Otherwise, report
    /// [`EffectOutcome::QuitWouldLoseWork`].
    RequestQuit,
    /// Redraw the screen even though there was no input. Only the front end creates this effect.
    Redraw,
    /// Redraw every cell, not only those that changed.
    RepaintAll,
    /// Suspend the process until the shell resumes it.
    Suspend,
    /// Exit the program.
    Quit,
}

/// The result of performing an [`Effect`]. The caller passes it to
/// [`App::handle_outcome`](super::App::handle_outcome).
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum EffectOutcome {
    /// The saved run with this file stem is gone.
    RunDeleted(String),
    /// An [`Effect::WriteFile`] has succeeded.
    FileWritten {
        /// The path as the user typed it.
        path: String,
        /// A sentence that says where the run is now.
        notice: String,
    },
    /// Nothing was written, because the file already contains a run and the user has not agreed to
    /// replace it.
    FileHoldsRun {
        /// The path as the user typed it.
        path: String,
        /// The resolved path, for display.
        full_path: String,
    },
    /// Nothing was written, because the file must never be replaced.
    FileNotReplaceable {
        /// The path as the user typed it.
        path: String,
        /// The end of a sentence about the file, such as "is a lesson".
        reason: &'static str,
    },
    /// An [`Effect::RequestQuit`] was refused because some work can't be saved. The text is the
    /// error from saving.
    QuitWouldLoseWork(String),
    /// The effect has failed, and this sentence says why.
    Failed(String),
}

/// The result of running an app command in `App::update`. An error says why it was refused.
pub(super) type UpdateResult = Result<FollowUp, InputError>;

/// What the app has left to do after an app command has succeeded.
pub(super) enum FollowUp {
    Nothing,
    /// Show this text until the next key press. Mark any key in it with `<kbd>…</kbd>`, and don't
    /// name a bug that the lesson hides (see `ViewOptions::hides_enabled_bug`).
    Notice(String),
    Effect(Effect),
}

impl FollowUp {
    pub(super) fn notice(text: impl Into<String>) -> Self {
        Self::Notice(text.into())
    }

    pub(super) fn notice_if(condition: bool, text: impl Into<String>) -> Self {
        if condition { Self::notice(text) } else { Self::Nothing }
    }
}

impl From<Option<String>> for FollowUp {
    fn from(notice: Option<String>) -> Self {
        notice.map_or(Self::Nothing, Self::Notice)
    }
}
