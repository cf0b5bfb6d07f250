//! Holds the open [`Overlay`] (a menu or prompt), and what overlays remember between uses.

use super::picker::PickerPosition;
use super::reachability_search::SearchResult;
use super::{CommandLine, LinePurpose, Overlay, Picker};
use crate::engine::sim::State;
use crate::tui::app::input::{AppCommand, ClickTarget, InputError, Key};

/// The open overlay, if there is one.
///
/// An overlay closes as soon as it yields an app command, even one that then fails. It stays open
/// after an error of its own, so that the user can correct their input. The exception is a prompt
/// for one target that refuses a digit or Enter, which end a name. Another Enter would pick the
/// suggested target in place of the mistyped one.
#[derive(Default)]
pub(crate) struct OverlayHost {
    open: Option<Overlay>,
    /// The lines entered on the command line, oldest first.
    command_history: Vec<String>,
    /// The filter and selected row of the list of saved runs when the user asked to delete a run.
    position_in_saved_runs: PickerPosition,
}

impl OverlayHost {
    pub(crate) const fn current(&self) -> Option<&Overlay> {
        self.open.as_ref()
    }

    pub(crate) fn command_history(&self) -> &[String] {
        &self.command_history
    }

    pub(crate) fn open(&mut self, overlay: impl Into<Overlay>) {
        self.open = Some(overlay.into());
    }

    pub(crate) fn close(&mut self) {
        self.open = None;
    }

    /// Reopens the list `saved_runs` as it was when the user asked to delete a run.
    pub(crate) fn return_to_saved_runs(&mut self, saved_runs: Picker) {
        self.open(saved_runs.with_position(&self.position_in_saved_runs));
    }

    /// Passes `key` to the open overlay. Returns an app command if the user has now chosen one.
    pub(crate) fn handle_key(&mut self, key: Key) -> Result<Option<AppCommand>, InputError> {
        let Some(overlay) = &mut self.open else {
            return Ok(None);
        };
        let result = overlay.handle_key(key);
        if let (Overlay::TargetPrompt(prompt), Key::Char('0'..='9') | Key::Enter, Err(_)) =
            (overlay, key, &result)
            && !prompt.takes_several_names()
        {
            self.close();
        }
        let Some(command) = result? else {
            return Ok(None);
        };
        match (self.open.take(), &command) {
            (Some(Overlay::CommandLine(line)), _) if key == Key::Enter => {
                line.add_to_history(&mut self.command_history);
            }
            (Some(Overlay::Picker(list)), AppCommand::AskToDeleteRun(_)) => {
                self.position_in_saved_runs = list.position();
            }
            _ => {}
        }
        // `Cancel` has closed the overlay. If it were passed on, it would close the side panel too.
        Ok(Some(command).filter(|command| *command != AppCommand::Cancel))
    }

    /// Passes a click to the open overlay. Returns an app command if the user has now chosen one.
    pub(crate) fn handle_click(
        &mut self,
        target: &ClickTarget,
    ) -> Result<Option<AppCommand>, InputError> {
        let Some(overlay) = &mut self.open else {
            return Ok(None);
        };
        let command = overlay.handle_click(target)?;
        if command.is_some() {
            self.close();
        }
        Ok(command)
    }

    /// Submits `text`, a `reach` question for the model checker, as if the user had typed it. If it
    /// has an error, the command line stays open with `text` in it.
    pub(crate) fn enter_reach_question(
        &mut self,
        text: &str,
        state: &State,
    ) -> Result<Option<AppCommand>, InputError> {
        let purpose = LinePurpose::Reach(text.to_owned());
        self.open(CommandLine::new(purpose, state, &self.command_history));
        self.set_input_text(text);
        self.handle_key(Key::Enter)
    }

    /// Inserts `text` into the line that is being typed, if there is one.
    pub(crate) fn paste(&mut self, text: &str) {
        if let Some(overlay) = &mut self.open {
            overlay.paste(text);
        }
    }

    /// Replaces the line that is being typed, if there is one.
    pub(crate) fn set_input_text(&mut self, text: &str) {
        if let Some(overlay) = &mut self.open {
            overlay.edit_input(|input| input.set_text(text));
        }
    }

    /// Gives the model checker one time slice, if it is searching. Returns its result once it is
    /// done.
    pub(crate) fn advance_search(&mut self) -> Option<SearchResult> {
        let Some(Overlay::Search(search)) = &mut self.open else {
            return None;
        };
        let result = search.run_time_slice()?;
        self.close();
        Some(result)
    }
}
