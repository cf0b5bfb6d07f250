//! The messages in flight, in the order in which they stand between the boxes: that is how a picture numbers them.

use std::collections::BTreeMap;

use crate::narration::ViewOptions;
use crate::sim::{Envelope, Relevance};

use super::{InFlightMessage, NodeId, RunTree};

/// The message that each digit delivers, from `1` on.
pub type MessageDigits<'a> = [Option<&'a Envelope>; 9];

impl RunTree {
    /// The messages in flight: first those between clients and replicas, then those between replicas and leaders, and so on, as
    /// the eye goes. At each door stands first one message of each sender. More of them follow, the newest last.
    pub fn in_flight(&self) -> &[InFlightMessage] {
        self.in_flight_at(self.current())
    }

    /// The message that each digit delivers. It keeps its digit while it's in flight. New ones get the lowest that are free, as the
    /// eye goes. If all are taken, a late message gives its digit away, and others wait. What was sent before this step counts
    /// as new.
    pub fn digits(&self, view: &ViewOptions, first: u32) -> MessageDigits<'_> {
        let first = self.ancestor_at_step(self.current(), first);
        let mut digits = [None; 9];
        assign_digits(self.in_flight_at(first), view, &mut digits);
        for node in self.path(first, self.current()) {
            assign_digits(self.in_flight_at(node), view, &mut digits);
        }
        digits
    }

    fn in_flight_at(&self, node: NodeId) -> &[InFlightMessage] {
        self.node(node)
            .messages
            .get_or_init(|| self.find_messages(node))
    }

    fn find_messages(&self, node: NodeId) -> Vec<InFlightMessage> {
        let sent = self.sent_at(node);
        let world = &self.state_at(node).world;
        let mut messages = Vec::new();
        for (envelope, copies) in world.network().distinct() {
            messages.push(InFlightMessage {
                envelope: envelope.clone(),
                copies,
                sent_at_step: sent.get(envelope).copied().unwrap_or_default(),
                relevance: world.relevance_of(envelope),
            });
        }
        messages.sort_by_key(|message| (message.envelope.display_order(), message.sent_at_step));
        // Each sender's first message stands before anybody's second.
        let mut places = Vec::new();
        let mut last_place = None;
        let mut nth = 0;
        for message in messages {
            let place = message.envelope.display_order();
            nth = if last_place == Some(place) {
                nth + 1
            } else {
                0
            };
            last_place = Some(place);
            let [column, door, sender] = place;
            places.push(((column, door, nth, sender), message));
        }
        places.sort_by_key(|(place, _)| *place);
        places.into_iter().map(|(_, message)| message).collect()
    }

    /// The step that last sent each message in flight at this node. Those that were there before step 1 are left out.
    fn sent_at(&self, node: NodeId) -> BTreeMap<&Envelope, u32> {
        let network = self.state_at(node).world.network();
        let mut sent = BTreeMap::new();
        for (node, step) in self.steps_before(node) {
            for envelope in step.sent().filter(|envelope| network.contains(envelope)) {
                sent.entry(envelope).or_insert(self.node(node).step_number);
            }
            if sent.len() == network.distinct().len() {
                break;
            }
        }
        sent
    }
}

/// Lets each digit keep its message while it's in flight, and gives new ones a digit.
fn assign_digits<'a>(
    messages: &'a [InFlightMessage],
    view: &ViewOptions,
    digits: &mut MessageDigits<'a>,
) {
    for digit in &mut *digits {
        digit.take_if(|envelope| usefulness(messages, envelope).is_none());
    }
    for message in messages {
        let envelope = &message.envelope;
        if digits.contains(&Some(envelope)) || !view.shows_message(envelope) {
            continue;
        }
        let mut free = digits.iter().position(Option::is_none);
        if free.is_none() && message.relevance != Relevance::Stale {
            let mut taken = digits.iter().flatten();
            free = taken.position(|taken| usefulness(messages, taken) == Some(Relevance::Stale));
            if free.is_none() {
                // Nor can those that follow get one.
                return;
            }
        }
        if let Some(free) = free {
            digits[free] = Some(envelope);
        }
    }
}

/// When a message changes something; `None` if it isn't in flight.
fn usefulness(messages: &[InFlightMessage], envelope: &Envelope) -> Option<Relevance> {
    let mut messages = messages.iter();
    let message = messages.find(|message| message.envelope == *envelope)?;
    Some(message.relevance)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::Setup;
    use crate::syntax::parse_action;

    /// Each message as `L0>A1 p2a`.
    fn messages(tree: &RunTree) -> Vec<String> {
        let text = |one: InFlightMessage| {
            let Envelope { from, to, message } = one.envelope;
            format!("{from}>{to} {}", message.kind().name())
        };
        tree.in_flight().iter().cloned().map(text).collect()
    }

    fn play(tree: &mut RunTree, actions: &str) {
        for line in actions.split(", ") {
            tree.apply(parse_action(line, tree.world()).unwrap())
                .unwrap();
        }
    }

    #[test]
    fn a_message_waits_at_its_receivers_door() {
        let mut tree = RunTree::new(Setup::default()).unwrap();
        play(&mut tree, "elect L0, elect L1");
        let asked = [
            "L0>A0 p1a",
            "L1>A0 p1a",
            "L0>A1 p1a",
            "L1>A1 p1a",
            "L0>A2 p1a",
            "L1>A2 p1a",
        ];
        assert_eq!(messages(&tree), asked);
        play(&mut tree, "deliver L0>A1");
        assert_eq!(messages(&tree)[0], "A1>L0 p1b");
    }

    #[test]
    fn of_a_pair_the_newest_comes_last_and_may_come_too_early() {
        let mut tree = RunTree::new(Setup::default()).unwrap();
        play(
            &mut tree,
            "request C0 put k Ann, deliver C0>R0, deliver R0>L0, elect L0, deliver L0>A0, deliver L0>A1",
        );
        play(&mut tree, "deliver A0>L0, deliver A1>L0");
        let to_a2: Vec<String> = messages(&tree)
            .into_iter()
            .filter(|text| text.contains("A2"))
            .collect();
        assert_eq!(to_a2, ["L0>A2 p1a", "L0>A2 p2a"], "A2 must promise first");
        assert_eq!(tree.in_flight().last().unwrap().relevance, Relevance::Early);
    }

    #[test]
    fn a_message_keeps_its_digit_and_a_new_one_gets_the_lowest_that_is_free() {
        let mut tree = RunTree::new(Setup::default()).unwrap();
        let digits = |tree: &RunTree| {
            let text = |one: &Envelope| format!("{}>{}", one.from, one.to);
            tree.digits(&ViewOptions::default(), 0)
                .map(|one| one.map(text).unwrap_or_default())
                .join(" ")
        };
        play(&mut tree, "elect L0, elect L1");
        assert_eq!(digits(&tree).trim(), "L0>A0 L0>A1 L0>A2 L1>A0 L1>A1 L1>A2");
        play(&mut tree, "deliver L0>A1");
        assert_eq!(digits(&tree).trim(), "L0>A0 A1>L0 L0>A2 L1>A0 L1>A1 L1>A2");
    }
}
