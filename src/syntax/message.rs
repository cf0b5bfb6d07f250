//! Messages of the action language: printed, and found again among those in flight.

use crate::protocol::{Message, MessageKind, ProcessId};
use crate::sim::{Envelope, World, message_tokens};

use super::error::{ActionError, quote};
use super::lexer::{Lexer, Token};
use super::option_change::unknown_name_error;

/// The most messages that an error lists.
const MAX_LISTED_MESSAGES: usize = 6;

/// A message as the action language writes it in this world. Where two different messages between
/// the same two would read the same (answers to two commanders of one ballot and slot), it says
/// for which command: `p2b(0.0, 1, for A)`.
pub fn format_message(envelope: &Envelope, world: &World) -> String {
    let text = envelope.message.to_string();
    if !matches!(envelope.message, Message::P2b { .. }) {
        return text;
    }
    for (other, _) in world.network().distinct() {
        let is_between_same = other.from == envelope.from && other.to == envelope.to;
        if is_between_same && other != envelope && other.message.to_string() == text {
            return format_unambiguous(envelope);
        }
    }
    text
}

/// The text that always says for which command a p2b is.
fn format_unambiguous(envelope: &Envelope) -> String {
    let plain = envelope.message.to_string();
    match (&envelope.message, plain.strip_suffix(')')) {
        (Message::P2b { to, .. }, Some(open)) => format!("{open}, for {})", to.command),
        _ => plain,
    }
}

/// A whole `L0>A1 p1a(0.0)`.
pub(crate) fn format_envelope(envelope: &Envelope, world: &World) -> String {
    let Envelope { from, to, .. } = envelope;
    format!("{from}>{to} {}", format_message(envelope, world))
}

/// Reads `L0>A1 p1a(0.0)`, or less of it, and finds the one message in flight that it means.
pub(crate) fn parse_envelope(
    lexer: &mut Lexer<'_>,
    world: &World,
) -> Result<Envelope, ActionError> {
    let from = parse_endpoint(
        lexer,
        world,
        "the sender and the receiver first, like `L0>A1 p1a(0.0)`",
    )?;
    if !(lexer.eat("→") || lexer.eat("->") || lexer.eat(">")) {
        let expected = format!("`>` and the receiver, like `{from}>A1`");
        return Err(lexer.take_rest().unexpected(&expected));
    }
    let to = parse_endpoint(lexer, world, "the receiver after `>`")?;
    let wanted = lexer.take_rest();

    let in_flight = world.network().distinct().map(|(envelope, _)| envelope);
    let mut between: Vec<&Envelope> = in_flight.collect();
    between.retain(|envelope| envelope.from == from && envelope.to == to);
    let found = matching_envelopes(&between, wanted)?;
    let Some(first) = found.first() else {
        return Err(not_in_flight_error(world, from, to, wanted));
    };
    if found
        .iter()
        .all(|other| format_unambiguous(other) == format_unambiguous(first))
    {
        return Ok(Envelope::clone(first));
    }
    let count = found.len();
    let texts = found.iter().map(|envelope| format_message(envelope, world));
    let texts = format_quoted_list(texts.collect());
    let what =
        format!("{count} different messages from {from} to {to} match; write which: {texts}");
    Err(ActionError::new(wanted.column, what))
}

fn parse_endpoint(
    lexer: &mut Lexer<'_>,
    world: &World,
    expected: &str,
) -> Result<ProcessId, ActionError> {
    let token = lexer.take_while(char::is_alphanumeric);
    if token.text.is_empty() {
        return Err(lexer.take_rest().unexpected(expected));
    }
    let process = parse_process(token, expected)?;
    world
        .check_exists(process)
        .map_err(|error| ActionError::new(token.column, error.to_string()))?;
    Ok(process)
}

/// The messages that this text means: those that read like it, or else those that begin so.
/// Without a text all do.
fn matching_envelopes<'a>(
    between: &[&'a Envelope],
    wanted: Token<'_>,
) -> Result<Vec<&'a Envelope>, ActionError> {
    let typed: Vec<&str> = message_tokens(wanted.text).collect();
    if let Some(name) = typed.first()
        && name.parse::<MessageKind>().is_err()
    {
        let kinds: Vec<&str> = MessageKind::ALL.iter().map(|kind| kind.name()).collect();
        let name = Token {
            text: name,
            column: wanted.column,
        };
        return Err(unknown_name_error("message", name, &kinds));
    }
    let mut alike = Vec::new();
    let mut begin_alike = Vec::new();
    for envelope in between {
        let full = format_unambiguous(envelope);
        let full: Vec<&str> = message_tokens(&full).collect();
        if full == typed || message_tokens(&envelope.message.to_string()).eq(typed.iter().copied())
        {
            alike.push(*envelope);
        }
        if full.starts_with(&typed) {
            begin_alike.push(*envelope);
        }
    }
    if alike.is_empty() {
        return Ok(begin_alike);
    }
    Ok(alike)
}

/// No message in flight between these two is the one that was typed.
fn not_in_flight_error(
    world: &World,
    from: ProcessId,
    to: ProcessId,
    wanted: Token<'_>,
) -> ActionError {
    let mut near = Vec::new();
    for (envelope, _) in world.network().distinct() {
        if envelope.from == from || envelope.to == to {
            near.push(format_envelope(envelope, world));
        }
    }
    let name = match wanted.text {
        "" => "a message".to_owned(),
        text => quote(text),
    };
    let near = if near.is_empty() {
        "nothing".to_owned()
    } else {
        format_quoted_list(near)
    };
    let what = format!(
        "{name} from {from} to {to} is not in flight; in flight from {from} or to {to}: {near}"
    );
    ActionError::new(wanted.column, what)
}

/// The first few of them, in quotes.
fn format_quoted_list(mut texts: Vec<String>) -> String {
    let others = texts.len().saturating_sub(MAX_LISTED_MESSAGES);
    texts.truncate(MAX_LISTED_MESSAGES);
    let mut list: Vec<String> = texts.iter().map(|text| quote(text)).collect();
    if others > 0 {
        list.push(format!("and {others} more"));
    }
    list.join(", ")
}

/// Reads a process's name. Whether it is part of the cluster is not asked here.
pub(crate) fn parse_process(token: Token<'_>, expected: &str) -> Result<ProcessId, ActionError> {
    token.text.parse().map_err(|_| token.unexpected(expected))
}
