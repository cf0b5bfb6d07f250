//! What the app asks of its caller, and what it tells the user.

use super::input::InputError;
use super::library::SaveData;

/// A side effect for the caller to perform, because it needs the file system or the terminal.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Effect {
    /// Replace the file of this work.
    Save(Box<SaveData>),
    /// Read the saved run with this file stem, and pass it to [`App::open_saved_run`].
    ///
    /// [`App::open_saved_run`]: crate::tui::app::App::open_saved_run
    OpenSavedRun(String),
    /// Delete the saved run with this file stem. Call [`App::confirm_run_deleted`] if that succeeds,
    /// and otherwise give the reason to [`App::notify`].
    ///
    /// [`App::confirm_run_deleted`]: crate::tui::app::App::confirm_run_deleted
    /// [`App::notify`]: crate::tui::app::App::notify
    DeleteSavedRun(String),
    /// Write the run to a file. Call [`App::name_run_after`] if that succeeds, or
    /// [`App::ask_to_replace`] if the file holds a run already, and report the result with
    /// [`App::notify`]. Never replace any other file: call [`App::ask_for_another_name`].
    ///
    /// [`App::name_run_after`]: crate::tui::app::App::name_run_after
    /// [`App::ask_to_replace`]: crate::tui::app::App::ask_to_replace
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
    /// Retry failed saves, pass what other windows have saved to [`App::adopt_save`], and pass the
    /// open lesson to [`App::reload_lesson`] if its file changed. Perform every [`Effect::Save`]
    /// first, or the work that is adopted would replace work that it doesn't include.
    ///
    /// [`App::adopt_save`]: crate::tui::app::App::adopt_save
    /// [`App::reload_lesson`]: crate::tui::app::App::reload_lesson
    PollFiles,
    /// The user wants to quit. Respond with [`Effect::Quit`], or call [`App::warn_before_quitting`].
    ///
    /// [`App::warn_before_quitting`]: crate::tui::app::App::warn_before_quitting
    RequestQuit,
    /// Draw a frame even though there was no input.
    Redraw,
    /// Redraw every cell, not only those that changed.
    RepaintAll,
    /// Suspend the process until the shell resumes it.
    Suspend,
    /// Exit the program.
    Quit,
}

/// The result of running a command: its reply, or why it was refused.
pub(super) type UpdateResult = Result<FollowUp, InputError>;

/// What a command leaves for the app to show or pass on.
pub(super) enum FollowUp {
    Nothing,
    /// Show this text until the next key. It writes a key as `<kbd>g</kbd>`, and must not name a bug
    /// that the page conceals (see `ViewOptions::hides_bug`).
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
