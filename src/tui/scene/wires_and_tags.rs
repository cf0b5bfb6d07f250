//! The wires and the tags of a [`ClusterPicture`], which point out a few of its messages. Both follow from
//! the messages' states and prominence.

use itertools::Itertools;

use super::picture::{
    ClusterPicture, MessageState, MessageView, NodeBadge, Prominence, WireKind, WireView,
};

impl ClusterPicture<'_> {
    /// Returns the wires, the most important first. Each is drawn if nothing is in its way.
    pub fn wires(&self) -> Vec<WireView<'_>> {
        use WireKind::{Background, CenteredFan, Fan, Focus, Trail};
        let labels = self.messages.iter().filter(|message| message.has_label());
        // A solid line from a crashed sender would make it look alive.
        let live = labels.clone().filter(|message| !self.is_sender_down(message));
        let all =
            |test: fn(&MessageView<'_>) -> bool| live.clone().filter(move |message| test(message));
        let only = |test| Vec::from_iter(all(test).exactly_one().ok());

        let delivered = labels.clone().filter(|message| message.is_just_delivered());
        let mut wires = vec![
            (Trail, delivered.collect()),
            (Focus, only(|message| message.is_subject && message.is_in_flight())),
        ];
        if self.is_broadcast {
            let broadcast =
                all(|message| message.is_new && message.prominence != Prominence::Minor)
                    .collect_vec();
            if !self.is_interactive && !self.shows_digits {
                wires.push((CenteredFan, broadcast.clone()));
            }
            wires.push((Fan, broadcast));
        }
        let highlighted = only(|message| {
            message.prominence == Prominence::Highlighted && message.is_deliverable()
        });
        wires.push((Focus, highlighted));
        if !self.is_interactive {
            // Otherwise the one message of a page would seem to float.
            wires.push((Background, only(|message| message.is_deliverable())));
        }
        let wires = wires.into_iter().filter(|(_, branches)| !branches.is_empty());
        wires.map(|(kind, messages)| WireView { kind, messages }).collect()
    }

    /// Returns the words that follow the label of `message`, if any.
    pub fn tag(&self, message: &MessageView<'_>) -> Option<&'static str> {
        let offers_next = self.shows_digits && !self.has_selection;
        // With several messages, "in flight" on one would suggest that the others are not.
        let is_alone =
            || self.messages.iter().filter(|message| message.is_in_flight()).count() == 1;
        let is_on_show = !self.is_interactive && message.prominence == Prominence::Highlighted;
        match message.state {
            // "rejects 0.1 delivered" would sound like both a failure and a success.
            MessageState::JustDelivered if !message.is_rejection() => Some("delivered"),
            MessageState::Deliverable if message.is_next && offers_next => Some("next"),
            MessageState::Deliverable if is_on_show && is_alone() => Some("in flight"),
            _ => None,
        }
    }

    /// Returns `true` if `message` comes from a box that is marked as crashed.
    pub fn is_sender_down(&self, message: &MessageView<'_>) -> bool {
        let sender = self.node(message.envelope.from);
        sender.is_some_and(|node| node.badge == Some(NodeBadge::Crashed))
    }
}
