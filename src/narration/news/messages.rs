//! What messages say, in a few words.

use crate::narration::{Concept, ViewOptions};
use crate::protocol::{Message, PValue, ProcessId};
use crate::sim::{Envelope, World};

use super::phrases::{Phrases, latest};

/// What a message says: `p2a(0.0, 1, A)`, or in a few everyday words "accept Ann?", "promised, has
/// accepted Ann", "refused, so L0 stops".
pub fn message_text(view: &ViewOptions, world: &World, envelope: &Envelope) -> String {
    if !view.is_plain_english() {
        return view.notation(world, &envelope.message);
    }
    let said = said(view, world, &envelope.message);
    if stops_leader(world, envelope) {
        format!("{said}, so {} stops", envelope.to)
    } else {
        said
    }
}

/// A message with its sender and its receiver: "L0 asks A0: accept Ann?", "A0 answers L0: accepted
/// Ann".
pub fn message_sentence(view: &ViewOptions, world: &World, envelope: &Envelope) -> String {
    let Envelope { from, to, message } = envelope;
    let verb = match message {
        Message::P1b { .. } | Message::P2b { .. } | Message::Pong { .. } => "answers",
        _ if message.is_retransmittable() => "asks",
        _ => "tells",
    };
    let words = message_text(view, world, envelope);
    format!("{from} {verb} {to}: {words}")
}

/// What a message says in everyday words, without what it does to the leader that gets it.
pub(super) fn said(view: &ViewOptions, world: &World, message: &Message) -> String {
    let words = Phrases::new(view, world);
    match message {
        Message::Request { command } => format!("add {}", words.command(*command)),
        Message::Response { command, .. } => format!("{} is added", words.command(*command)),
        Message::Propose { slot, command, .. } => {
            format!("{} in slot {slot}?", words.command(*command))
        }
        Message::Decision { slot, command } => {
            format!("slot {slot} is {}", words.command(*command))
        }
        Message::Learn { slot } => format!("what is slot {slot}?"),
        Message::Ping { .. } => "are you still there?".to_owned(),
        Message::Pong { .. } => "still there".to_owned(),
        // Whoever gives commands letters in everyday words speaks of the first Paxos.
        Message::P1a { .. }
            if view
                .command_labels
                .first()
                .is_some_and(|label| label == "A") =>
        {
            "prepare".to_owned()
        }
        Message::P1a { ballot } if view.shows(Concept::Ballots) => format!("promise {ballot}?"),
        Message::P1a { .. } => "promise?".to_owned(),
        Message::P1b {
            ballot_num,
            accepted,
            to,
        } if *ballot_num == Some(*to) => {
            let reported = latest(accepted);
            match reported.len() {
                0 => "promised".to_owned(),
                1 | 2 => {
                    let reported = reported.iter().map(|pvalue| reported_words(words, pvalue));
                    let reported: Vec<String> = reported.collect();
                    format!("promised, has accepted {}", reported.join(", "))
                }
                many => format!("promised, has accepted in {many} slots"),
            }
        }
        Message::P2a { pvalue } => {
            let command = words.commands(&[(pvalue.slot, pvalue.command)]);
            format!("accept {command}?")
        }
        Message::P2b { ballot_num, to } if *ballot_num == Some(to.ballot) => {
            let command = words.commands(&[(to.slot, to.command)]);
            format!("accepted {command}")
        }
        Message::P2b { ballot_num, to } if *ballot_num < Some(to.ballot) => {
            "refused: no promise".to_owned()
        }
        Message::P1b { .. } | Message::P2b { .. } => "refused".to_owned(),
        Message::Adopted { .. } => "elected".to_owned(),
        Message::Preempted {
            ballot: Some(ballot),
        } if view.shows(Concept::Ballots) => {
            format!("stop: {ballot} is higher")
        }
        Message::Preempted { .. } => "stop: an acceptor refused".to_owned(),
    }
}

/// `Ann in 0.0`, `Bob in 0.0 for slot 2`
fn reported_words(words: Phrases<'_>, accepted: &PValue) -> String {
    let command = words.command(accepted.command);
    let in_ballot = words.in_ballot(accepted.ballot);
    let for_slot = words.in_slot(accepted.slot).replace(" in ", " for ");
    format!("{command}{in_ballot}{for_slot}")
}

/// A refusal stops a leader only if it names a higher ballot than the leader's, and the leader
/// waits for this answer.
fn stops_leader(world: &World, envelope: &Envelope) -> bool {
    let ProcessId::Leader(id) = envelope.to else {
        return false;
    };
    let Some(node) = world.leader(id) else {
        return false;
    };
    let leader = &node.state;
    let waits_for_it = match &envelope.message {
        Message::P1b { to, .. } => leader.scouts.contains_key(to),
        Message::P2b { to, .. } => leader.commanders.contains_key(to),
        _ => false,
    };
    let is_higher = envelope.message.ballot() > Some(leader.ballot_num);
    node.up && leader.active && waits_for_it && is_higher
}
