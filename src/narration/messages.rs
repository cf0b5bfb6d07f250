//! Message labels in the view's wording.

use crate::protocol::{CommandId, Message, PValue, ProcessId};
use crate::sim::format::format_count;
use crate::sim::{Envelope, World};

use super::notation::{LabelLength, message_in_notation};
use super::phrases::{PhraseFormatter, ReportedVotesSummary};
use super::view_options::ViewOptions;

/// Returns the label of a message in flight: `p2a(⟨0.0, 1, A⟩)` in notation, and `accept Ann?` or
/// `refused, so L0 stops` in everyday words.
pub fn message_label_in_view(
    view: &ViewOptions,
    world: &World,
    envelope: &Envelope,
    length: LabelLength,
) -> String {
    let phrases = PhraseFormatter::new(view, world);
    if !view.is_plain_english() {
        return message_in_notation(view, &envelope.message, length);
    }
    let label = plain_english_label(phrases, &envelope.message, length);
    if length == LabelLength::Full && preempts_active_leader(world, envelope) {
        return format!("{label}, so {} stops", envelope.to);
    }
    label
}

/// Returns `message` for use inside a sentence. Everyday words are set in quotes.
pub(super) fn label_for_sentence(phrases: PhraseFormatter<'_>, message: &Message) -> String {
    if phrases.view.is_plain_english() {
        format!(
            "\"{}\"",
            plain_english_label(phrases, message, LabelLength::Full)
        )
    } else {
        phrases.message_notation(message)
    }
}

fn plain_english_label(
    phrases: PhraseFormatter<'_>,
    message: &Message,
    length: LabelLength,
) -> String {
    let name = |command: &CommandId| phrases.command_name(*command);
    let proposal = |pvalue: &PValue| match length {
        LabelLength::Minimal => name(&pvalue.command),
        _ => phrases.proposal_phrase(pvalue.slot, pvalue.command),
    };
    match message {
        Message::Request { command } => format!("add {}", name(command)),
        Message::Response { command, .. } => format!("{} is added", name(command)),
        Message::Propose { slot, command, .. } => format!("{} for slot {slot}?", name(command)),
        Message::Decision { slot, command } => format!("{} gets slot {slot}", name(command)),
        Message::Learn { slot } => format!("what is in slot {slot}?"),
        Message::Ping { .. } => "are you still there?".to_owned(),
        Message::Pong { .. } => "still here".to_owned(),
        Message::P1a { ballot } if phrases.shows_ballots() => format!("promise {ballot}?"),
        Message::P1a { .. } => "promise?".to_owned(),
        Message::P1b { ballot_num, to, .. } if *ballot_num == Some(*to) => {
            promise_label(phrases, &ReportedVotesSummary::from_p1b(message), length)
        }
        Message::P2a { pvalue } => {
            format!("accept {}?", proposal(pvalue))
        }
        Message::P2b { ballot_num, to } if *ballot_num == Some(to.ballot) => {
            format!("accepted {}", proposal(to))
        }
        Message::P2b { ballot_num, to }
            if *ballot_num < Some(to.ballot) && length == LabelLength::Full =>
        {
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

fn promise_label(
    phrases: PhraseFormatter<'_>,
    reported: &ReportedVotesSummary,
    length: LabelLength,
) -> String {
    let Some(votes) = reported.format_plain_english(phrases) else {
        return "promised".to_owned();
    };
    match (length, &reported.highest_pvalue_per_slot()[..]) {
        (LabelLength::Full, [vote]) => {
            let proposal = phrases.proposal_phrase(vote.slot, vote.command);
            format!(
                "promised, voted for {proposal}{}",
                phrases.in_ballot_suffix(vote.ballot)
            )
        }
        (LabelLength::Compact, [vote]) if phrases.shows_ballots() => {
            format!(
                "promised ({} in {})",
                phrases.command_name(vote.command),
                vote.ballot
            )
        }
        (_, [vote]) => format!("promised ({})", phrases.command_name(vote.command)),
        (LabelLength::Full, _) => format!("promised, reports {votes}"),
        _ => format!(
            "promised ({})",
            format_count(reported.count(), "vote", "votes")
        ),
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
