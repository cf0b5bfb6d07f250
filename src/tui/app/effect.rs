//! The results of handling an input. An [`Effect`] is I/O that the app asks its caller (the
//! terminal or the web page) to perform. A `FollowUp` is what an app command leaves for the app
//! itself to do.

use super::input::InputError;
use super::library::SaveData;

/// A side effect for the caller to perform, because it needs the file system or the terminal.
/// Deleting, writing and quitting end in an [`EffectOutcome`], which the caller reports to the app.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Effect {
    /// Write this run or lesson progress to its file, in the background. A failure is found later,
    /// and becomes the app's [`save_error`](super::App::save_error).
    Save(Box<SaveData>),
    /// Read the saved run with this file stem, and pass it to [`App::open_saved_run`].
    ///
    /// [`App::open_saved_run`]: crate::tui::app::App::open_saved_run
    OpenSavedRun(String),
    /// Delete the saved run with this file stem.
    DeleteSavedRun(String),
    /// Write the run to a file that the user has named. Only a run may be replaced.
    WriteFile {
        /// The path as the user typed it.
        path: String,
        /// The text to write.
        contents: String,
        /// Whether the user has agreed to replace an existing file.
        may_replace: bool,
    },
    /// Retry failed saves, pass what other Paxoscope windows have saved to
    /// [`App::receive_other_windows_data`], and pass the open lesson to [`App::reload_lesson`] if
    /// its file changed. Perform every [`Effect::Save`] first, or another window's progress would
    /// replace this one's unsaved work.
    ///
    /// [`App::receive_other_windows_data`]: crate::tui::app::App::receive_other_windows_data
    /// [`App::reload_lesson`]: crate::tui::app::App::reload_lesson
    PollFiles,
    /// Go on as for [`Effect::Quit`], provided that all work is saved.
    RequestQuit,
    /// Redraw the screen even though there was no input. The front end creates this, not the app.
    Redraw,
    /// Redraw every cell, not only those that changed.
    RepaintAll,
    /// Suspend the process until the shell resumes it.
    Suspend,
    /// Exit the program.
    Quit,
}

/// What became of an [`Effect`], for [`App::handle_outcome`](super::App::handle_outcome).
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
    /// Nothing was written: the file holds a run, and the user has yet to agree to replace it.
    FileHoldsRun {
        /// The path as the user typed it.
        path: String,
        /// The path that it stands for.
        full_path: String,
    },
    /// Nothing was written, because the file must never be replaced.
    FileNotReplaceable {
        /// The path as the user typed it.
        path: String,
        /// The end of a sentence about the file, such as "is a lesson".
        reason: &'static str,
    },
    /// An [`Effect::RequestQuit`] has found work that can't be saved, because of this error.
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
