//! Decides which messages of a [`ClusterPicture`] get a wire or a tag. The
//! [`picture`](super::picture) module defines both terms.

use super::picture::{ClusterPicture, MessageState, MessageView, NodeBadge, Prominence, Stroke};

impl ClusterPicture<'_> {
    /// Returns how to draw the wire of `message` if there is room, or `None` if it gets no wire.
    pub fn stroke(&self, message: &MessageView<'_>) -> Option<Stroke> {
        if self.is_timed_autoplay {
            return None;
        }
        let is_pointed_out =
            message.is_subject_of_picture || message.prominence <= Prominence::Highlighted;
        match message.state {
            MessageState::JustDelivered => Some(Stroke::Dashed),
            // Draw no wire from a crashed sender, because a solid line would make it look alive.
            MessageState::Deliverable if self.is_sender_down(message) => None,
            MessageState::Deliverable if is_pointed_out => Some(Stroke::Heavy),
            MessageState::Deliverable => Some(Stroke::Thin),
            MessageState::LinkCut | MessageState::ReceiverDown | MessageState::JustLost => None,
        }
    }

    /// Returns the words that follow the label of `message`, if any.
    pub fn tag(&self, message: &MessageView<'_>) -> Option<&'static str> {
        let tags_next_message = self.shows_digits && !self.has_selection;
        // Use "in flight" only if a single message is in flight. With several, a tag on one of them
        // would suggest that the others are not in flight.
        let is_only_message_in_flight =
            || self.messages.iter().filter(|message| message.is_in_flight()).count() == 1;
        let is_highlighted_by_page =
            !self.mode.is_interactive() && message.prominence == Prominence::Highlighted;
        match message.state {
            // A rejection gets no tag, because "rejects 0.1 delivered" would sound like both a
            // failure and a success.
            MessageState::JustDelivered if !message.is_rejection() => Some("delivered"),
            MessageState::Deliverable if message.is_next && tags_next_message => Some("next"),
            MessageState::Deliverable if is_highlighted_by_page && is_only_message_in_flight() => {
                Some("in flight")
            }
            _ => None,
        }
    }

    /// Returns `true` if `message` comes from a box that is marked as crashed.
    pub fn is_sender_down(&self, message: &MessageView<'_>) -> bool {
        let sender = message.envelope.from;
        self.node(sender).is_some_and(|node| node.badge == Some(NodeBadge::Crashed))
            || self.clients.iter().any(|client| client.name.process == sender && !client.is_up)
    }
}
