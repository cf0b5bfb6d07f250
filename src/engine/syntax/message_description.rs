//! Formats in-flight messages, and finds the message that the user means by a description such as
//! `L0>A1 p1a`.

use itertools::Itertools;

use super::error::{ActionError, quote_user_input};
use super::lexer::{Lexer, parse_existing_node};
use crate::engine::protocol::{Message, MessageKind, ProcessId, Slot};
use crate::engine::sim::{BallotNum, Envelope, Machine, World, message_tokens};

/// Maximum number of candidate messages listed in an error.
const MAX_LISTED_MESSAGES: usize = 6;

/// The explanation for a missing message, used if the sender can't reach the receiver.
pub(super) const WHY_LOST: &str =
    "a message is lost if it is sent to a crashed node or over a cut link";

/// Formats a message as it is typed in an action, such as `p1a(0.0)`, without sender or receiver.
///
/// A `p2b` does not normally show its command. If that would make two messages on the same link
/// look identical, the command is added: `p2b(0.0, 1, for A)`.
pub fn format_message(envelope: &Envelope, world: &World) -> String {
    let text = envelope.message.to_string();
    let is_ambiguous = matches!(envelope.message, Message::P2b { .. })
        && world
            .network()
            .messages_on_link(envelope.from, envelope.to)
            .filter(|other| other.message.slot() == envelope.message.slot())
            .any(|other| other != envelope && other.message.to_string() == text);
    if is_ambiguous {
        return format_message_unambiguously(envelope);
    }
    text
}

/// Formats a message, always including the command of a `p2b`.
fn format_message_unambiguously(envelope: &Envelope) -> String {
    let text = envelope.message.to_string();
    match (&envelope.message, text.strip_suffix(')')) {
        (Message::P2b { request, .. }, Some(fields)) => {
            format!("{fields}, for {})", request.command)
        }
        _ => text,
    }
}

/// Formats a message with its sender and receiver: `L0>A1 p1a(0.0)`.
pub(super) fn format_envelope(envelope: &Envelope, world: &World) -> String {
    let Envelope { from, to, .. } = envelope;
    format!("{from}>{to} {}", format_message(envelope, world))
}

/// Parses `L0>A1 p1a(0.0)`, or any prefix of it that identifies exactly one in-flight message.
pub(super) fn parse_in_flight_envelope(
    lexer: &mut Lexer<'_>,
    world: &World,
) -> Result<Envelope, ActionError> {
    let from = parse_sender_or_receiver(lexer, world, "a sender and a receiver, such as `L0>A1`")?;
    if !(lexer.eat("→") || lexer.eat("->") || lexer.eat(">")) {
        let expected = format!("`>` and a receiver, as in `{from}>A1`");
        return Err(ActionError::unexpected(lexer.rest(), &expected));
    }
    let to = parse_sender_or_receiver(lexer, world, "a receiver after `>`")?;
    let description = lexer.take_while(|_| true);

    let in_flight =
        links_between(from, to).flat_map(|(from, to)| world.network().messages_on_link(from, to));
    let candidates = matching_envelopes(in_flight, description)?;
    let Some(&first) = candidates.first() else {
        return Err(not_in_flight_error(world, from, to, description));
    };
    let first_text = format_message_unambiguously(first);
    let is_unique =
        candidates.iter().all(|other| format_message_unambiguously(other) == first_text);
    if is_unique {
        return Ok(first.clone());
    }
    let texts = candidates.iter().map(|other| format_message(other, world));
    let message = format!(
        "{} messages from {from} to {to} match; specify one of {}",
        candidates.len(),
        format_quoted_list(&texts.collect::<Vec<_>>())
    );
    Err(ActionError::new(message))
}

/// Returns every `(sender, receiver)` pair of processes from the [`Machine`] `from` to the machine
/// `to`.
fn links_between(from: Machine, to: Machine) -> impl Iterator<Item = (ProcessId, ProcessId)> {
    from.processes().flat_map(move |sender| to.processes().map(move |receiver| (sender, receiver)))
}

/// Parses the name of a process or server that exists in `world`.
fn parse_sender_or_receiver(
    lexer: &mut Lexer<'_>,
    world: &World,
    expected: &str,
) -> Result<Machine, ActionError> {
    let token = lexer.take_while(char::is_alphanumeric);
    if token.is_empty() {
        return Err(ActionError::unexpected(lexer.rest(), expected));
    }
    parse_existing_node(token, world, expected)
}

/// Returns the messages that equal `description`, or if there are none, those that start with it.
fn matching_envelopes<'a>(
    envelopes: impl Iterator<Item = &'a Envelope>,
    description: &str,
) -> Result<Vec<&'a Envelope>, ActionError> {
    let tokenize = |text: &str| -> Vec<String> { message_tokens(text).map(String::from).collect() };
    let mut typed = tokenize(description);
    if let Some(kind) = typed.first_mut() {
        kind.make_ascii_lowercase();
        if kind.parse::<MessageKind>().is_err() {
            let kinds = MessageKind::ALL.iter().map(|kind| kind.name());
            return Err(ActionError::unknown_name("message", kind, kinds));
        }
    }
    // Accept `none` as a ballot, because the screen shows the initial `ballot_num` that way. The
    // formatted messages that are compared below write it as `0`. But `0` also abbreviates the
    // ballot `0.1`, so messages that do have a ballot must be filtered out.
    let mut wants_no_ballot = false;
    if let Some(ballot) = typed.get_mut(1).filter(|field| *field == "none") {
        *ballot = BallotNum(None).to_string();
        wants_no_ballot = true;
    }
    let envelopes =
        envelopes.filter(|envelope| !wants_no_ballot || envelope.message.ballot().is_none());
    let mut exact_matches = Vec::new();
    let mut prefix_matches = Vec::new();
    // After an election, a link can hold a message for each of a thousand slots. Formatting them
    // all is slow, so skip those with the wrong slot. If the user typed a slot, it is one of the
    // two fields after the message's kind.
    let typed_slots = typed
        .get(1..3)
        .map(|fields| fields.iter().filter_map(|field| field.parse().ok()).collect::<Vec<Slot>>());
    for envelope in envelopes {
        if let (Some(typed_slots), Some(slot)) = (&typed_slots, envelope.message.slot())
            && !typed_slots.contains(&slot)
        {
            continue;
        }
        let long_form = tokenize(&format_message_unambiguously(envelope));
        if long_form == typed || tokenize(&envelope.message.to_string()) == typed {
            exact_matches.push(envelope);
        } else if is_abbreviation_of(&typed, &long_form) {
            prefix_matches.push(envelope);
        }
    }
    if exact_matches.is_empty() {
        return Ok(prefix_matches);
    }
    Ok(exact_matches)
}

/// Returns `true` if a message's `tokens` begin with the `typed` ones. A ballot may be typed
/// without its leader: `5` matches `5.1`.
fn is_abbreviation_of(typed: &[String], tokens: &[String]) -> bool {
    typed.len() <= tokens.len()
        && typed
            .iter()
            .zip(tokens)
            .all(|(typed, token)| typed == token || token.split('.').next() == Some(typed))
}

/// Reports that nothing matches, and lists the messages with the same sender or receiver.
fn not_in_flight_error(
    world: &World,
    from: Machine,
    to: Machine,
    description: &str,
) -> ActionError {
    let wanted = match description {
        "" => "message".to_owned(),
        text => quote_user_input(text),
    };
    let similar_messages: Vec<String> = world
        .network()
        .messages_with_copy_counts()
        .filter(|(envelope, _)| from.hosts(envelope.from) || to.hosts(envelope.to))
        .map(|(envelope, _)| format_envelope(envelope, world))
        .collect();
    let mut message = format!("no {wanted} is in flight from {from} to {to}");
    if !links_between(from, to).any(|(from, to)| world.can_send(from, to)) {
        message.push_str(&format!(": {WHY_LOST}"));
    } else if !similar_messages.is_empty() {
        message.push_str(&format!("; try {}", format_quoted_list(&similar_messages)));
    }
    ActionError::new(message)
}

fn format_quoted_list(texts: &[String]) -> String {
    let list = texts.iter().take(MAX_LISTED_MESSAGES).map(|text| quote_user_input(text)).join(", ");
    match texts.len().saturating_sub(MAX_LISTED_MESSAGES) {
        0 => list,
        omitted => format!("{list} or {omitted} more"),
    }
}
