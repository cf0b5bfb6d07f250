//! Tracks whether saving is failing, and warns the user before they quit with unsaved work.

use std::collections::BTreeSet;

use crate::tui::app::effect::Effect;
use crate::tui::app::save_data::SaveFileKey;

/// The reason why saving fails, if it does.
///
/// While saving fails, an attempt to quit only shows a warning. A second attempt right after it
/// quits, and discards the unsaved work.
#[derive(Default)]
pub(crate) struct SaveStatus {
    error: Option<String>,
    /// The files whose latest version may not have been written: those that the front end last
    /// reported as unwritten, and those that the app has saved since that report.
    unwritten: BTreeSet<SaveFileKey>,
    /// The files that another window has removed since the app last saved them.
    removed: BTreeSet<SaveFileKey>,
    has_just_warned: bool,
}

impl SaveStatus {
    pub(crate) fn error(&self) -> Option<&str> {
        self.error.as_deref()
    }

    /// Returns why the latest version of `file` isn't stored, or `None` if it is.
    pub(crate) fn error_of(&self, file: &SaveFileKey) -> Option<&str> {
        if self.removed.contains(file) {
            return Some("it was removed elsewhere, and your next change will save it again");
        }
        self.error().filter(|_| self.unwritten.contains(file))
    }

    /// Records that the front end has been asked to write `file`.
    pub(crate) fn record_save(&mut self, file: SaveFileKey) {
        self.removed.remove(&file);
        self.unwritten.insert(file);
    }

    pub(crate) fn set_removed(&mut self, file: SaveFileKey, is_removed: bool) {
        if is_removed {
            self.removed.insert(file);
        } else {
            self.removed.remove(&file);
        }
    }

    /// Records that the front end has written everything but `files`. Returns `true` if that
    /// changes the result of [`Self::error_of`].
    pub(crate) fn set_unwritten(&mut self, files: BTreeSet<SaveFileKey>) -> bool {
        let has_changed = self.error.is_some() && self.unwritten != files;
        self.unwritten = files;
        has_changed
    }

    /// Returns the sentence that says where to find the run that has just been replaced. `run` is
    /// a phrase such as "earlier one".
    pub(crate) fn describe_replaced_run(&self, run: &str) -> String {
        match self.error {
            Some(_) => format!("Some work is not saved, so the {run} may be lost."),
            None => format!("The {run} is in Saved runs."),
        }
    }

    /// Returns the effect of an attempt to quit.
    pub(crate) const fn quit_effect(&self) -> Effect {
        if self.has_just_warned { Effect::Quit } else { Effect::RequestQuit }
    }

    /// Records that `error` has kept the program from quitting, and returns the warning.
    pub(crate) fn warn_before_quitting(&mut self, error: String) -> String {
        let warning = format!("Can't save: {error}. Quit again to exit anyway.");
        self.error = Some(error);
        self.has_just_warned = true;
        warning
    }

    /// Makes the next attempt to quit warn again.
    pub(crate) const fn forget_warning(&mut self) {
        self.has_just_warned = false;
    }

    /// Records a new save error. `None` means that all changes are now saved. Returns the notice to
    /// show, if any.
    pub(crate) fn update_error(&mut self, error: Option<String>) -> Option<String> {
        self.error = error;
        match &self.error {
            // Keep the current warning on screen, because it says how to quit without saving.
            Some(_) if self.has_just_warned => None,
            Some(error) => Some(format!("Can't save: {error}. Paxoscope will keep trying.")),
            None => {
                self.has_just_warned = false;
                // Don't claim that saving works again. The error may be gone only because the user
                // deleted the run that couldn't be saved.
                Some("Everything is saved now.".to_owned())
            }
        }
    }
}
