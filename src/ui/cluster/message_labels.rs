//! Which messages there are, and how each one is written: in full, with its sender.

use crate::app::RunViewModel;
use crate::narration::{Concept, SpoilerLevel, message_text};
use crate::protocol::{self, MessageKind, ProcessId};
use crate::sim::format::ballot_num;
use crate::sim::{Action, Envelope, Relevance};
use crate::timeline::{InFlightMessage, RunTree};

use super::box_layout::BoxLayout;

/// What became of a message.
pub(super) enum DeliveryStatus {
    /// The last step lost it.
    Lost,
    /// The last step delivered it.
    Arrived,
    InFlight(InFlightMessage),
}

/// A message that belongs in the picture.
pub(super) struct MessageLabel {
    pub(super) envelope: Envelope,
    pub(super) fate: DeliveryStatus,
}

impl MessageLabel {
    /// `L0→A2 p2a(⟨0.0, 1, A⟩)`, and for a place with fewer columns the same without the end at which it stands.
    pub(super) fn texts(&self, picture: &RunViewModel<'_>, place: &BoxLayout) -> [String; 2] {
        let mut said = words(picture, &self.envelope);
        if is_refusal(picture, &self.envelope) {
            said += " refuses";
        }
        if let DeliveryStatus::InFlight(message) = &self.fate
            && message.copies > 1
        {
            said += &format!(" ×{}", message.copies);
        }
        let fate = self.fate_in_words(picture);
        if is_nameless(picture, &self.envelope) {
            let text = format!("{fate}{said}");
            return [text.clone(), text];
        }
        let Envelope { from, to, .. } = &self.envelope;
        let other_end = if place.shown.runs(*to) {
            format!("{from} ")
        } else {
            format!("to {to}: ")
        };
        [
            format!("{fate}{from}→{to} {said}"),
            format!("{fate}{other_end}{said}"),
        ]
    }

    fn fate_in_words(&self, picture: &RunViewModel<'_>) -> &'static str {
        let Envelope { from, to, .. } = &self.envelope;
        match &self.fate {
            DeliveryStatus::Lost => "lost: ",
            // Whether its receiver is down, one sees at the box.
            DeliveryStatus::InFlight(_) if !picture.state().world.are_connected(*from, *to) => {
                "waits: "
            }
            _ => "",
        }
    }

    /// `from A1: p1b(0.1, [])`, in the frame of its receiver.
    pub(super) fn arrived_text(&self, picture: &RunViewModel<'_>) -> String {
        let from = self.envelope.from;
        let words = words(picture, &self.envelope);
        if is_nameless(picture, &self.envelope) {
            format!("got: {words}")
        } else if is_refusal(picture, &self.envelope) {
            format!("{from} refuses: {words}")
        } else {
            format!("from {from}: {words}")
        }
    }
}

/// Whether it's the message of somebody who buys: they are named by what they want.
fn is_nameless(picture: &RunViewModel<'_>, envelope: &Envelope) -> bool {
    matches!(envelope.endpoints().0, ProcessId::Client(_)) && picture.view.has_command_labels()
}

/// Whether one process tells two others the same.
pub(super) fn says_same(one: &Envelope, other: &Envelope) -> bool {
    one.from == other.from && one.message == other.message
}

/// Whether an acceptor says no, and the paper's notation doesn't: only its ballot tells a refusal from a promise.
fn is_refusal(picture: &RunViewModel<'_>, envelope: &Envelope) -> bool {
    if picture.view.is_plain_english() || picture.spoiler_level == SpoilerLevel::Nothing {
        return false;
    }
    let said = &envelope.message;
    let is_answer = matches!(said.kind(), MessageKind::P1b | MessageKind::P2b);
    is_answer && said.ballot() != said.request_ballot()
}

/// What it says, in everyday words with its ballot.
fn words(picture: &RunViewModel<'_>, envelope: &Envelope) -> String {
    let view = &picture.view;
    let world = &picture.state().world;
    let said = &envelope.message;
    // On the slides the words have it.
    if !view.is_plain_english() || !view.shows(Concept::Ballots) || said.request_ballot().is_none()
    {
        return message_text(view, world, envelope);
    }
    let mut view = view.clone();
    if !matches!(said, protocol::Message::P1b { .. }) {
        view.hide(Concept::Ballots);
    }
    let words = message_text(&view, world, envelope);
    let ballot = ballot_num(said.ballot());
    if let Some(accepted) = words.strip_prefix("promised, has ") {
        // It names other ballots, too.
        return format!("promised {ballot}, {accepted}");
    }
    if said.ballot() != said.request_ballot() {
        // It's what the acceptor has promised, and not what it refuses.
        return format!("{words}: {ballot}");
    }
    format!("{words} {ballot}")
}

/// The messages that the last step lost, the one that arrived, and those in flight.
pub(super) fn all(picture: &RunViewModel<'_>) -> Vec<MessageLabel> {
    let mut all = Vec::new();
    if picture.shows_last_step && picture.animated_message().is_none() {
        for lost in just_lost(picture.run) {
            all.push(MessageLabel {
                envelope: lost.clone(),
                fate: DeliveryStatus::Lost,
            });
        }
        if let Some(arrived) = just_arrived(picture) {
            all.push(MessageLabel {
                envelope: arrived.clone(),
                fate: DeliveryStatus::Arrived,
            });
        }
    }
    for message in in_flight(picture) {
        all.push(MessageLabel {
            envelope: message.envelope.clone(),
            fate: DeliveryStatus::InFlight(message),
        });
    }
    all
}

/// The messages on their way. While one flies its answer isn't there yet.
fn in_flight(picture: &RunViewModel<'_>) -> Vec<InFlightMessage> {
    let mut in_flight = picture.messages.clone();
    in_flight.retain(|message| !picture.hides_message(message));
    let Some((flying, _)) = picture.animated_message() else {
        return in_flight;
    };
    let network = picture.state().world.network();
    in_flight.retain(|message| network.contains(&message.envelope));
    // Only other copies of it are among them.
    if !in_flight.iter().any(|message| message.envelope == *flying) {
        in_flight.push(InFlightMessage {
            envelope: flying.clone(),
            copies: 1,
            sent_at_step: 0,
            relevance: Relevance::Live,
            is_held: false,
            digit: None,
        });
    }
    in_flight
}

/// The message that the last step lost, and those of the same question that were lost right before it.
fn just_lost(session: &RunTree) -> Vec<&Envelope> {
    let mut all: Vec<&Envelope> = Vec::new();
    for (_, step) in session.past_steps() {
        let Action::Drop(lost) = &step.action else {
            break;
        };
        if let Some(last) = all.first()
            && (last.from, last.message.kind()) != (lost.from, lost.message.kind())
        {
            break;
        }
        all.push(lost);
    }
    all
}

/// The message that the last step delivered, if that step is worth showing. It stands where lines begin, so it must be their cause.
fn just_arrived<'a>(picture: &RunViewModel<'a>) -> Option<&'a Envelope> {
    match picture.run.last_action()? {
        Action::Deliver(arrived)
            if picture.previous_world().is_some() && !has_older_line(picture, arrived.to) =>
        {
            Some(arrived)
        }
        _ => None,
    }
}

/// Whether a line leads from this process to a message that it sent before the last step.
fn has_older_line(picture: &RunViewModel<'_>, process: ProcessId) -> bool {
    let Some(marked) = picture.selected_message() else {
        return false;
    };
    for message in &picture.messages {
        if message.envelope == *marked {
            return marked.from == process && message.sent_at_step < picture.run.step_number();
        }
    }
    false
}
