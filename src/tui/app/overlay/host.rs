//! Holds the open [`Overlay`], and the state that outlives an overlay, such as the command history.

use super::picker::PickerPosition;
use super::search::SearchResult;
use super::{CommandLine, LinePurpose, Overlay, Picker};
use crate::engine::sim::State;
use crate::tui::app::input::{AppCommand, ClickTarget, InputDevice, InputError, Key, KeyHint};
use crate::tui::scene::Scene;

/// The open overlay, if there is one.
///
/// An overlay closes as soon as it returns an app command, even if that command then fails. If the
/// overlay itself rejects an input, it stays open so that the user can correct the input.
#[derive(Default)]
pub(crate) struct OverlayHost {
    open: Option<Overlay>,
    /// If the open task forbids every choice in this overlay, the explanation to show. The overlay
    /// opens anyway, so that it consumes the next key. Otherwise, typing `d 3` would deliver
    /// message 3.
    refusal: Option<String>,
    /// The lines entered on the command line, oldest first.
    command_history: Vec<String>,
    /// Where the user was in the list of saved runs when they last asked to delete a run.
    position_in_saved_runs: PickerPosition,
}

impl OverlayHost {
    pub(crate) const fn current(&self) -> Option<&Overlay> {
        self.open.as_ref()
    }

    pub(crate) const fn picker_mut(&mut self) -> Option<&mut Picker> {
        match &mut self.open {
            Some(Overlay::Picker(picker)) => Some(picker),
            Some(_) | None => None,
        }
    }

    pub(crate) fn command_history(&self) -> &[String] {
        &self.command_history
    }

    pub(crate) fn open(&mut self, overlay: impl Into<Overlay>) {
        self.open = Some(overlay.into());
        self.refusal = None;
    }

    /// Opens `overlay`, and shows the `reason` why the current task forbids every choice in it.
    ///
    /// The overlay opens anyway, so that it consumes the next key. Otherwise, in a task that
    /// forbids drops, the `2` of `d 2` would deliver message 2.
    pub(crate) fn open_refused(&mut self, overlay: Overlay, reason: &InputError) {
        self.open(overlay);
        self.refusal = Some(reason.to_string());
    }

    fn refusal(&self) -> Option<&String> {
        // Hide the refusal while the help covers the overlay that it applies to.
        self.refusal.as_ref().filter(|_| !matches!(self.open, Some(Overlay::Help(_))))
    }

    /// Returns the [explanation](Overlay::explanation_lines) of the open overlay, if any. If the
    /// task forbids the overlay's move, returns the refusal instead.
    pub(crate) fn explanation_lines(
        &self,
        device: InputDevice,
        is_in_browser: bool,
        scene: Option<&Scene<'_>>,
    ) -> Vec<String> {
        let Some(overlay) = &self.open else {
            return Vec::new();
        };
        if let Some(refusal) = self.refusal() {
            return vec![refusal.clone()];
        }
        overlay.explanation_lines(device, is_in_browser, scene)
    }

    /// Returns the keys of the open overlay, or `None` if there is none.
    pub(crate) fn key_hints(&self, device: InputDevice) -> Option<Vec<KeyHint>> {
        let mut hints = self.open.as_ref()?.key_hints(device);
        if self.refusal().is_some() {
            hints.retain(|hint| hint.command == AppCommand::Cancel);
        }
        Some(hints)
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
        if result.is_err() && self.refusal().is_some() {
            // Tell the user to close the overlay, because the task would refuse even a corrected
            // input.
            return Err(InputError::OverlayIsOpen);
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
        // Don't pass `Cancel` on to the app. The overlay was closed above, so the app would apply
        // `Cancel` to the panel and close that too.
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

    /// Submits `text`, a `reach` question for the model checker, as if the user had typed it. If
    /// the question is invalid, the command line stays open so that the user can correct it.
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
