//! Message labels in the view's wording.

use crate::protocol::{CommandId, Message, ProcessId};
use crate::sim::{Envelope, World};

use super::phrases::{Phrases, ReportedVotes};
use super::view_options::ViewOptions;

/// Returns the label of a message in flight: `p2a(⟨0.0, 1, A⟩)` in notation, and `accept Ann?` or
/// `refused, so L0 stops` in everyday words.
pub fn message_text(view: &ViewOptions, world: &World, envelope: &Envelope) -> String {
    let phrases = Phrases::new(view, world);
    if !view.is_plain_english() {
        return phrases.message(&envelope.message);
    }
    let label = plain_label(phrases, &envelope.message);
    if preempts_active_leader(world, envelope) {
        return format!("{label}, so {} stops", envelope.to);
    }
    label
}

/// Returns a message with its sender and receiver: `L0 asks A0: accept Ann?`
pub fn message_sentence(view: &ViewOptions, world: &World, envelope: &Envelope) -> String {
    let Envelope { from, to, message } = envelope;
    let verb = match message {
        Message::P1b { .. } | Message::P2b { .. } | Message::Pong { .. } => "answers",
        _ if message.is_retransmittable() => "asks",
        _ => "tells",
    };
    let label = message_text(view, world, envelope);
    format!("{from} {verb} {to}: {label}")
}

/// Returns `message` for use inside a sentence. Everyday words are set in quotes.
pub(super) fn quoted_label(phrases: Phrases<'_>, message: &Message) -> String {
    if phrases.view.is_plain_english() {
        format!("\"{}\"", plain_label(phrases, message))
    } else {
        phrases.message(message)
    }
}

fn plain_label(phrases: Phrases<'_>, message: &Message) -> String {
    let name = |command: &CommandId| phrases.command(*command);
    match message {
        Message::Request { command } => format!("add {}", name(command)),
        Message::Response { command, .. } => format!("{} is added", name(command)),
        Message::Propose { slot, command, .. } => format!("{} for slot {slot}?", name(command)),
        Message::Decision { slot, command } => format!("slot {slot} is {}", name(command)),
        Message::Learn { slot } => format!("what is slot {slot}?"),
        Message::Ping { .. } => "are you still there?".to_owned(),
        Message::Pong { .. } => "still here".to_owned(),
        Message::P1a { ballot } if phrases.shows_ballots() => format!("promise {ballot}?"),
        // The slides on single-decree Paxos use Lamport's name for it.
        Message::P1a { .. }
            if phrases.view.has_command_labels() && !phrases.is_person(CommandId(0)) =>
        {
            "prepare".to_owned()
        }
        Message::P1a { .. } => "promise?".to_owned(),
        Message::P1b { ballot_num, to, .. } if *ballot_num == Some(*to) => {
            promise_label(phrases, &ReportedVotes::in_message(message))
        }
        Message::P2a { pvalue } => {
            format!("accept {}?", phrases.proposal(pvalue.slot, pvalue.command))
        }
        Message::P2b { ballot_num, to } if *ballot_num == Some(to.ballot) => {
            format!("accepted {}", phrases.proposal(to.slot, to.command))
        }
        Message::P2b { ballot_num, to } if *ballot_num < Some(to.ballot) => {
            "refused: no promise".to_owned()
        }
        Message::P1b { .. } | Message::P2b { .. } => "refused".to_owned(),
        Message::Adopted { .. } => "elected".to_owned(),
        Message::Preempted {
            ballot: Some(ballot),
        } if phrases.shows_ballots() => format!("stop: {ballot} is higher"),
        Message::Preempted { .. } => "stop: an acceptor refused".to_owned(),
    }
}

fn promise_label(phrases: Phrases<'_>, reported: &ReportedVotes) -> String {
    if let [vote] = reported.latest_per_slot()[..] {
        let proposal = phrases.proposal(vote.slot, vote.command);
        if phrases.shows_ballots() {
            return format!("promised, has accepted {proposal} in {}", vote.ballot);
        }
        return format!("promised, has accepted {proposal}");
    }
    match reported.plain(phrases) {
        Some(votes) => format!("promised, reports {votes}"),
        None => "promised".to_owned(),
    }
}

/// Returns `true` if the message is a reply with a higher ballot that an active leader awaits.
fn preempts_active_leader(world: &World, envelope: &Envelope) -> bool {
    let ProcessId::Leader(id) = envelope.to else {
        return false;
    };
    let Some(process) = world.leader(id) else {
        return false;
    };
    let leader = &process.state;
    let is_awaited = match &envelope.message {
        Message::P1b { to, .. } => leader.scouts.contains_key(to),
        Message::P2b { to, .. } => leader.commanders.contains_key(to),
        _ => false,
    };
    let is_higher = envelope.message.ballot() > Some(leader.ballot_num);
    process.up && leader.active && is_awaited && is_higher
}
