//! Lets the user choose which message to deliver next, in place of the program's suggestion.

use crate::engine::sim::{Action, Envelope};
use crate::tui::app::cycle::CycleDirection;
use crate::tui::app::input::InputError;
use crate::tui::scene::{SceneInput, Selection, displayed_messages, messages_by_box};

/// The message that is selected with the arrow keys, and whether the user is choosing steps by
/// hand.
///
/// A change to the run may remove the selected message, so the session clears the selection on each
/// such change.
///
/// Choosing a message sets `is_choosing_by_hand`, and so does unfolding the dots with an arrow key.
/// It stays set until the user lets the program pick a step again. While it is set, messages get
/// labels even if there are so many that they would normally be drawn as dots.
#[derive(Default)]
pub(crate) struct MessageSelector {
    /// The delivery of the selected message.
    selected: Option<Action>,
    is_choosing_by_hand: bool,
}

impl MessageSelector {
    pub(crate) fn selected(&self) -> Option<&Envelope> {
        self.selected.as_ref()?.envelope()
    }

    pub(crate) fn select(&mut self, envelope: Envelope) {
        self.selected = Some(Action::Deliver(envelope));
        self.is_choosing_by_hand = true;
    }

    pub(crate) fn deselect(&mut self) {
        self.selected = None;
    }

    pub(crate) const fn is_choosing_by_hand(&self) -> bool {
        self.is_choosing_by_hand
    }

    pub(crate) const fn set_choosing_by_hand(&mut self, is_choosing_by_hand: bool) {
        self.is_choosing_by_hand = is_choosing_by_hand;
    }

    /// Returns `input` with the selected message as its next step.
    pub(crate) fn applied_to<'a>(&'a self, input: &SceneInput<'a>) -> SceneInput<'a> {
        SceneInput {
            next_action: self.selected.as_ref().or(input.next_action),
            selection: self.selected().map(|envelope| Selection::Message(Some(envelope))),
            is_choosing_messages: self.is_choosing_by_hand,
            ..*input
        }
    }
}

/// Returns the message on screen that is labeled with `digit`, the key that delivers it.
pub(crate) fn message_with_digit(
    scene_input: &SceneInput<'_>,
    digit: u8,
) -> Result<Envelope, InputError> {
    let SceneInput { run, view, .. } = *scene_input;
    displayed_messages(run.get_or_replay(), view)
        .find(|envelope| run.get_or_replay().digits().of(envelope) == Some(digit))
        .cloned()
        .ok_or(InputError::NoMessageWithDigit((b'0' + digit).into()))
}

/// Returns the message on screen before or after the one that Space would deliver.
pub(crate) fn neighbor_of_next_message(
    scene_input: &SceneInput<'_>,
    direction: CycleDirection,
) -> Result<Envelope, InputError> {
    let (messages, next) = (messages_by_box(scene_input), scene_input.next_message());
    let position = messages.iter().position(|&message| Some(message) == next);
    let index = direction
        .next_selection(position, messages.len())
        .ok_or_else(|| InputError::no_message_on_screen(scene_input.run.world()))?;
    Ok(messages[index].clone())
}
