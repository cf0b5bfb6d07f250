//! Tracks whether saving is failing, and warns the user before they quit with unsaved work.

use crate::tui::app::effect::Effect;

/// The reason why saving fails, if it does.
///
/// While saving fails, an attempt to quit only shows a warning. A second attempt right after it
/// quits, and discards the unsaved work.
#[derive(Default)]
pub(crate) struct SaveStatus {
    error: Option<String>,
    has_just_warned: bool,
}

impl SaveStatus {
    pub(crate) fn error(&self) -> Option<&str> {
        self.error.as_deref()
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
