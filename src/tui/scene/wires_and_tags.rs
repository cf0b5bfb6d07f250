//! Decides which messages of a [`ClusterPicture`] get a wire (a line from the sender to the
//! receiver) or a tag (a word after the label, such as "next").

use itertools::Itertools;

use super::picture::{
    ClusterPicture, MessageState, MessageView, NodeBadge, Prominence, WireKind, WireView,
};
use crate::engine::narration::ProcessGroup;

impl ClusterPicture<'_> {
    /// Returns the wires, the most important first. Each is drawn if nothing is in its way.
    pub fn wires(&self) -> Vec<WireView<'_>> {
        use WireKind::{Broadcast, CenteredBroadcast, Delivered, InFlight, Unobtrusive};
        if self.is_timed_autoplay {
            return Vec::new();
        }
        let labels = self.messages.iter().filter(|message| message.has_own_label());
        // A solid line from a crashed sender would make it look alive.
        let from_live_senders = labels.clone().filter(|message| !self.is_sender_down(message));
        let matching = |test: fn(&MessageView<'_>) -> bool| {
            from_live_senders.clone().filter(move |message| test(message))
        };
        let sole_match = |test| Vec::from_iter(matching(test).exactly_one().ok());

        let delivered = labels.clone().filter(|message| message.is_just_delivered());
        let mut wires = vec![
            (Delivered, delivered.collect()),
            (
                InFlight,
                sole_match(|message| message.is_subject_of_picture && message.is_in_flight()),
            ),
        ];
        if self.is_broadcast {
            let broadcast = matching(|message| {
                message.is_just_sent && message.prominence != Prominence::PreferablyDot
            })
            .collect_vec();
            wires.push((CenteredBroadcast, broadcast.clone()));
            wires.push((Broadcast, broadcast));
        }
        let highlighted = sole_match(|message| {
            message.prominence == Prominence::Highlighted && message.is_deliverable()
        });
        wires.push((InFlight, highlighted));
        for role in ProcessGroup::ALL {
            let waiting = matching(|message| message.is_deliverable());
            let in_lane = waiting.filter(|message| role_below(message) == Some(role));
            wires.push((Unobtrusive, in_lane.collect()));
        }
        let wires = wires.into_iter().filter(|(_, messages)| !messages.is_empty());
        wires.map(|(kind, messages)| WireView { kind, messages }).collect()
    }

    /// Returns the words that follow the label of `message`, if any.
    pub fn tag(&self, message: &MessageView<'_>) -> Option<&'static str> {
        let tags_next_message = self.shows_digits && !self.has_selection;
        // With several messages, "in flight" on one would suggest that the others are not.
        let is_only_message_in_flight =
            || self.messages.iter().filter(|message| message.is_in_flight()).count() == 1;
        let is_highlighted_by_page =
            !self.is_interactive && message.prominence == Prominence::Highlighted;
        match message.state {
            // "rejects 0.1 delivered" would sound like both a failure and a success.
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

/// Returns the role of the boxes below the lane that `message` crosses.
fn role_below(message: &MessageView<'_>) -> Option<ProcessGroup> {
    ProcessGroup::of_process(message.envelope.from)
        .max(ProcessGroup::of_process(message.envelope.to))
}
