//! The messages to draw.

use std::time::Duration;

use crate::narration::SpoilerLevel;
use crate::sim::{Action, Envelope, MessageRelevance, World};
use crate::timeline::InFlightMessage;

use super::RunViewModel;
use super::scene::{PresentationMode, RunScene, UserViewState};

/// Number of oldest and of newest messages to draw. No screen fits more, and an election in a long
/// run can send thousands.
const MAX_MESSAGES_AT_EACH_END: usize = 90;

/// A message to draw.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct MessageView {
    /// The message with its sender and receiver.
    pub envelope: Envelope,
    /// The number of identical copies in flight.
    pub copies: u32,
    /// The digit that selects it.
    pub digit: Option<u8>,
    /// The step that sent it.
    pub sent_at_step: u32,
    /// Whether it is in flight, and whether it can be delivered.
    pub state: MessageState,
}

/// The state of a message, in descending order of display priority.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Debug)]
pub enum MessageState {
    /// The last step dropped it.
    JustDropped,
    /// It can be delivered.
    Deliverable,
    /// The last step delivered it.
    JustDelivered,
    /// Its receiver is down, or its link is cut.
    Held,
    /// It can be delivered, but would change nothing.
    Stale,
}

impl MessageView {
    /// Returns `true` unless the last step removed the message from the network.
    pub const fn is_in_flight(&self) -> bool {
        !matches!(
            self.state,
            MessageState::JustDropped | MessageState::JustDelivered
        )
    }

    fn in_flight(message: InFlightMessage<'_>, digit: Option<u8>, world: &World) -> Self {
        let envelope = message.envelope;
        let state = if world.is_held(envelope) {
            MessageState::Held
        } else if world.relevance_of(envelope) == MessageRelevance::Stale {
            MessageState::Stale
        } else {
            MessageState::Deliverable
        };
        Self {
            envelope: envelope.clone(),
            copies: world.network().copy_count(envelope),
            digit,
            sent_at_step: message.sent_at_step,
            state,
        }
    }

    fn unnumbered(envelope: &Envelope, state: MessageState) -> Self {
        Self {
            envelope: envelope.clone(),
            copies: 1,
            digit: None,
            sent_at_step: 0,
            state,
        }
    }
}

/// Returns the messages to draw, oldest first.
pub(super) fn visible_messages(scene: &RunScene<'_>, user: &UserViewState) -> Vec<MessageView> {
    let selected = scene.next_action.as_ref().and_then(Action::envelope);
    let is_new = |message: &MessageView| message.sent_at_step == scene.run.step_number();
    let mut messages = just_removed_messages(scene);
    messages.extend(visible_in_flight_messages(scene, selected));
    if matches!(scene.presentation, PresentationMode::Preview) {
        messages.retain(is_new);
    }

    // Until everything is revealed, the text may refer to any message.
    if user.hides_stale_messages
        && scene.presentation.is_interactive()
        && scene.presentation.spoiler_level() == SpoilerLevel::All
    {
        let is_stale = |message: &MessageView| match message.state {
            MessageState::Stale => true,
            MessageState::Held => {
                scene.run.world().relevance_of(&message.envelope) == MessageRelevance::Stale
            }
            MessageState::JustDropped | MessageState::Deliverable | MessageState::JustDelivered => {
                false
            }
        };
        messages.retain(|message| {
            !is_stale(message) || is_new(message) || Some(&message.envelope) == selected
        });
    }
    messages
}

impl RunViewModel<'_> {
    /// Returns the messages to draw, oldest first.
    pub fn messages(&self) -> &[MessageView] {
        &self.messages
    }

    /// Returns those of [`Self::messages`] that are still in the network.
    pub fn messages_in_flight(&self) -> impl Iterator<Item = &MessageView> {
        self.messages()
            .iter()
            .filter(|message| message.is_in_flight())
    }

    /// Returns the message that the next action targets.
    pub fn selected_message(&self) -> Option<&Envelope> {
        self.next_action().and_then(Action::envelope)
    }

    /// Returns `true` if the next action targets `message`.
    pub fn is_selected(&self, message: &MessageView) -> bool {
        message.is_in_flight() && self.selected_message() == Some(&message.envelope)
    }

    /// Returns `true` if a wire leads to `message`: it is the selected message, or part of the same
    /// broadcast. Without a selection, wires lead to the messages that the last step sent.
    pub fn should_draw_message_wire(&self, message: &MessageView) -> bool {
        if !message.is_in_flight() || message.state == MessageState::Held {
            return false;
        }
        let Envelope {
            from,
            message: payload,
            ..
        } = &message.envelope;
        match self.selected_message() {
            Some(selected) => selected.from == *from && selected.message == *payload,
            None => {
                self.presentation.shows_last_step(self.run, &self.view)
                    && message.sent_at_step == self.run.step_number()
            }
        }
    }

    /// Returns the `capacity` most relevant of the messages that satisfy `filter`, oldest first,
    /// and the others that are still in flight.
    pub fn shown_and_overflow_messages(
        &self,
        capacity: usize,
        filter: impl Fn(&Envelope) -> bool,
    ) -> (Vec<&MessageView>, Vec<&MessageView>) {
        let messages = self
            .messages()
            .iter()
            .filter(|message| filter(&message.envelope));
        let mut ranked: Vec<(usize, &MessageView)> = messages.enumerate().collect();
        ranked.sort_by_key(|(_, message)| {
            (
                !self.is_selected(message),
                message.state,
                message.digit.is_none(),
            )
        });
        let others = ranked.split_off(capacity.min(ranked.len()));
        ranked.sort_by_key(|(index, _)| *index);
        let shown = ranked.into_iter().map(|(_, message)| message);
        let others = others.into_iter().map(|(_, message)| message);
        (
            shown.collect(),
            others.filter(|message| message.is_in_flight()).collect(),
        )
    }

    /// Returns `true` if `envelope` is a rejection and may be labeled as one.
    pub fn is_marked_as_rejection(&self, envelope: &Envelope) -> bool {
        envelope.message.is_rejection() && self.spoiler_level() != SpoilerLevel::Nothing
    }

    /// Returns the virtual time until `message` arrives, or `None` outside timed mode.
    pub fn time_to_arrival(&self, message: &MessageView) -> Option<Duration> {
        let arrival = self.run.clock()?.arrival_time(&message.envelope)?;
        Some(arrival.saturating_sub(self.virtual_time()?))
    }
}

/// Returns the messages that the last step dropped or, in a lesson, delivered.
fn just_removed_messages(scene: &RunScene<'_>) -> Vec<MessageView> {
    let RunScene {
        run,
        view,
        presentation,
        ..
    } = scene;
    if !presentation.shows_last_step(run, view) {
        return Vec::new();
    }
    if let Some(Action::Deliver(envelope)) = run.last_action()
        && !presentation.is_interactive()
    {
        return vec![MessageView::unnumbered(
            envelope,
            MessageState::JustDelivered,
        )];
    }
    // A lesson may drop a whole broadcast in one frame.
    let max_steps = if presentation.is_interactive() {
        1
    } else {
        usize::MAX
    };
    let mut dropped = Vec::new();
    for (_, step) in run.past_steps_newest_first().take(max_steps) {
        let Action::Drop(envelope) = &step.action else {
            break;
        };
        if view.shows_message(envelope) {
            dropped.push(MessageView::unnumbered(envelope, MessageState::JustDropped));
        }
    }
    dropped.reverse();
    dropped
}

/// Returns the visible messages in flight. `selected` is included even if the list is truncated.
fn visible_in_flight_messages(
    scene: &RunScene<'_>,
    selected: Option<&Envelope>,
) -> Vec<MessageView> {
    let RunScene { run, view, .. } = scene;
    let is_displayed = |message: &InFlightMessage<'_>| {
        let to = message.envelope.to;
        view.shows_message(message.envelope) && (view.shows_process(to) || run.world().is_up(to))
    };
    let displayed: Vec<_> = run.messages_in_flight().filter(is_displayed).collect();
    let middle = MAX_MESSAGES_AT_EACH_END..displayed.len().saturating_sub(MAX_MESSAGES_AT_EACH_END);
    let mut messages = Vec::new();
    for (index, message) in displayed.into_iter().enumerate() {
        let digit = scene.digit_keys.digit_for_message(message.envelope);
        if digit.is_some() || !middle.contains(&index) {
            messages.push(MessageView::in_flight(message, digit, run.world()));
        }
    }
    if let Some(selected) = selected
        && view.shows_message(selected)
        && run.world().network().contains(selected)
        && !messages.iter().any(|message| message.envelope == *selected)
    {
        messages.push(MessageView {
            sent_at_step: run.step_number(),
            ..MessageView::unnumbered(selected, MessageState::Deliverable)
        });
    }
    messages
}
