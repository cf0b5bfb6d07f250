//! The results of handling an input. An [`Effect`] is I/O that the app asks its caller (the
//! terminal or the web page) to perform. A `FollowUp` is what an app command leaves for the app
//! itself to do.

use super::input::InputError;
use super::library::SaveData;

/// A side effect for the caller to perform, because it needs the file system or the terminal.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Effect {
    /// Write this run or lesson progress to its file.
    Save(Box<SaveData>),
    /// Read the saved run with this file stem, and pass it to [`App::open_saved_run`].
    ///
    /// [`App::open_saved_run`]: crate::tui::app::App::open_saved_run
    OpenSavedRun(String),
    /// Delete the saved run with this file stem. Call [`App::on_run_deleted`] if that
    /// succeeds, and otherwise give the reason to [`App::notify`].
    ///
    /// [`App::on_run_deleted`]: crate::tui::app::App::on_run_deleted
    /// [`App::notify`]: crate::tui::app::App::notify
    DeleteSavedRun(String),
    /// Write the run to a file that the user has named, and report the result with [`App::notify`].
    ///
    /// - If the write succeeds, call [`App::on_run_written`].
    /// - If the file already holds a run, call [`App::ask_to_replace_file`] unless `may_replace`.
    /// - If it holds anything else, never replace it: call [`App::ask_for_another_name`].
    ///
    /// [`App::on_run_written`]: crate::tui::app::App::on_run_written
    /// [`App::ask_to_replace_file`]: crate::tui::app::App::ask_to_replace_file
    /// [`App::notify`]: crate::tui::app::App::notify
    /// [`App::ask_for_another_name`]: crate::tui::app::App::ask_for_another_name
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
    /// The user wants to quit. Go on as for [`Effect::Quit`] if all work is saved, and otherwise
    /// call [`App::warn_before_quitting`].
    ///
    /// [`App::warn_before_quitting`]: crate::tui::app::App::warn_before_quitting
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
