//! Formats in-flight messages, and finds the message that the user means by a description such as
//! `L0>A1 p1a`.

use itertools::Itertools;

use super::error::{ActionError, quote_user_input};
use super::lexer::{Lexer, parse_existing_node};
use crate::engine::protocol::{Message, MessageKind, ProcessId};
use crate::engine::sim::{BallotNum, Envelope, Machine, World, message_tokens};

/// Maximum number of candidate messages listed in an error.
const MAX_LISTED_MESSAGES: usize = 6;

/// The maximum number of pvalues that an action lists, unless they are needed to tell two messages
/// apart. A `p1b` can carry thousands, and a saved run would otherwise repeat them in each election.
const MAX_LISTED_PVALUES: usize = 3;

/// The explanation for a missing message, used if the sender can't reach the receiver.
pub(super) const WHY_LOST: &str =
    "a message is lost if it is sent to a crashed node or over a cut link";

/// Formats a message as it is typed in an action, such as `p1a(0.0)`, without sender or receiver.
///
/// A `p2b` does not normally show its command. If that would make two messages on the same link
/// look identical, the command is added: `p2b(0.0, 1, for A)`. A `p1b` or an `adopted` with many
/// pvalues shows only its ballot, as in `p1b(7.1)`, if that identifies it on its link.
pub fn format_message(envelope: &Envelope, world: &World) -> String {
    if let Some(text) = format_without_pvalues(envelope, world) {
        return text;
    }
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

/// Formats a message that has more than [`MAX_LISTED_PVALUES`] as just its kind and its ballot.
/// Returns `None` for any other message, or if that text would also match another one on the link.
fn format_without_pvalues(envelope: &Envelope, world: &World) -> Option<String> {
    let message = &envelope.message;
    message.reported_pvalues().filter(|pvalues| pvalues.len() > MAX_LISTED_PVALUES)?;
    let (kind, ballot) = (message.kind(), message.ballot()?);
    let is_lookalike = |other: &Message| {
        other.kind() == kind && other.ballot() == Some(ballot) && other != message
    };
    let lookalike = world.network().find_on_link(envelope.from, envelope.to, is_lookalike);
    lookalike.is_none().then(|| format!("{kind}({ballot})"))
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
    if candidates.len() == 1
        || candidates.iter().copied().map(format_message_unambiguously).all_equal()
    {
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
    for envelope in envelopes.filter(|envelope| may_match(&typed, &envelope.message)) {
        // If at most a kind and a ballot were typed, the pvalues needn't be formatted.
        if let (Some(_), Some(ballot), ..=2) =
            (envelope.message.reported_pvalues(), envelope.message.ballot(), typed.len())
        {
            if typed.get(1).is_none_or(|typed| abbreviates(typed, &ballot.to_string())) {
                prefix_matches.push(envelope);
            }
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

/// Returns `false` if the kind, the round, the slot or the command of `message` rules out that it
/// matches the `typed` tokens. A link can hold thousands of messages, and this check is much faster
/// than formatting each of them.
fn may_match(typed: &[String], message: &Message) -> bool {
    let [kind, fields @ ..] = typed else {
        return true;
    };
    let differs = |field: Option<&str>, number: Option<u32>| {
        field.zip(number).is_some_and(|(field, number)| field.parse() != Ok(number))
    };
    let field = |index: usize| fields.get(index).map(String::as_str);
    // The slot follows the ballot, if the message has a field for one.
    let slot = || field(usize::from(message.request_ballot().is_some()));
    let round = || field(0)?.split('.').next();
    let is_other_command = || match message {
        Message::Request { command } | Message::Response { command, .. } => {
            field(0).is_some_and(|name| name != command.name().as_str())
        }
        _ => false,
    };
    kind == message.kind().name()
        && !differs(slot(), message.slot().map(|slot| slot.0))
        && !differs(round(), message.ballot().map(|ballot| ballot.seqnum))
        && !is_other_command()
}

/// Returns `true` if a message's `tokens` begin with the `typed` ones.
fn is_abbreviation_of(typed: &[String], tokens: &[String]) -> bool {
    typed.len() <= tokens.len()
        && typed.iter().zip(tokens).all(|(typed, token)| abbreviates(typed, token))
}

/// Returns `true` if `typed` stands for `token`. A ballot may be typed without its leader: `5`
/// stands for `5.1`.
fn abbreviates(typed: &str, token: &str) -> bool {
    typed == token || token.split('.').next() == Some(typed)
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
