//! What acceptors do: promise, accept, refuse.

use crate::narration::Concept;
use crate::protocol::{AcceptorId, Ballot, HandlerBranch, Message, P2aRule, PValue, Phase};

use super::phrases::{Phrases, number};
use crate::sim::Step;

pub(super) fn acted(words: Phrases<'_>, step: &Step, id: AcceptorId) -> String {
    let Some(reason) = step.branches().next() else {
        return format!("{id} ~ignore the message.");
    };
    match *reason {
        HandlerBranch::P1aAdopt { ballot, before } if before != Some(ballot) => {
            promised(words, step, id, ballot)
        }
        HandlerBranch::P1aAdopt { ballot, .. } => promised_again(words, step, id, ballot),
        HandlerBranch::P1aReject { ballot, ballot_num } if ballot_num == Some(ballot) => {
            promised_again(words, step, id, ballot)
        }
        HandlerBranch::P1aReject {
            ballot,
            ballot_num: Some(higher),
        } => {
            let why = words.has_promised("it", higher, ballot.leader);
            if words.view.shows(Concept::Ballots) {
                format!("{id} ~refuse to promise {ballot}: {why}.")
            } else {
                format!("{id} ~refuse {}: {why}.", ballot.leader)
            }
        }
        HandlerBranch::P2aAccept { pvalue, before } => accepted(words, step, id, pvalue, before),
        HandlerBranch::P2aReject { pvalue, ballot_num } => {
            refused(words, step, id, pvalue, ballot_num)
        }
        _ => format!("{id} ~ignore the message."),
    }
}

fn promised(words: Phrases<'_>, step: &Step, id: AcceptorId, ballot: Ballot) -> String {
    let report = report(words, step);
    if !words.view.shows(Concept::Ballots) {
        return format!("{id} ~promise to obey {}{report}.", ballot.leader);
    }
    let context = step.after.world.context();
    let accepts_only_this =
        context.config.p2a == P2aRule::Equal && words.view.may_claim_promises_hold(context);
    if accepts_only_this && report.is_empty() {
        return format!("{id} ~promise {ballot}: it accepts only in {ballot} now.");
    }
    format!("{id} ~promise {ballot}{report}.")
}

fn promised_again(words: Phrases<'_>, step: &Step, id: AcceptorId, ballot: Ballot) -> String {
    let report = report(words, step);
    if words.view.shows(Concept::Ballots) {
        format!("{id} ~repeat its promise of {ballot}{report}.")
    } else {
        format!("{id} ~repeat its promise to {}{report}.", ballot.leader)
    }
}

/// ` and reported that it had accepted Ann`; nothing if it has accepted nothing.
fn report(words: Phrases<'_>, step: &Step) -> String {
    for sent in step.sent() {
        if let Message::P1b { accepted, .. } = &sent.message
            && !accepted.is_empty()
        {
            let accepted = words.accepted(accepted);
            return format!(" and ~report that it ~have accepted {accepted}");
        }
    }
    String::new()
}

fn accepted(
    words: Phrases<'_>,
    step: &Step,
    id: AcceptorId,
    pvalue: PValue,
    ballot_before: Option<Ballot>,
) -> String {
    let what = words.commands(&[(pvalue.slot, pvalue.command)]);
    let Some(before) = step.before.world.acceptor(id) else {
        return String::new();
    };
    let Some(after) = step.after.world.acceptor(id) else {
        return String::new();
    };
    if before.state.accepted.contains(&pvalue) {
        return format!("{id} ~answer again: it has accepted {what} already.");
    }
    // With the rule `at_least` a vote can be a promise, too.
    let promises = match after.state.ballot_num {
        Some(ballot) if Some(ballot) != ballot_before && words.view.shows(Concept::Ballots) => {
            format!("~promise {ballot} and ")
        }
        _ => String::new(),
    };
    let chosen = chosen(words, step, pvalue);
    let accepts = format!("{id} {promises}~accept {what}.{chosen}");
    if after.state.accepted.contains(&pvalue) {
        return accepts;
    }
    format!(
        "{accepts} It keeps nothing of slot {}, which is forgotten.",
        pvalue.slot
    )
}

/// That the command is chosen now, if it was this acceptor that completed a majority.
fn chosen(words: Phrases<'_>, step: &Step, pvalue: PValue) -> String {
    if step.after.monitor.newly_chosen() != Some(pvalue) || !words.view.shows(Concept::Chosen) {
        return String::new();
    }
    let accepts = match step.after.world.context().quorum_size(Phase::Two) {
        1 => "one accept".to_owned(),
        more => format!("{} accepts", number(more)),
    };
    let in_ballot = if words.view.shows(Concept::Ballots) {
        format!(" in ballot {},", pvalue.ballot)
    } else {
        String::new()
    };
    let command = words.command(pvalue.command);
    // Another slot than the first was just named.
    let for_slot = if pvalue.slot == words.first_slot {
        format!(" for slot {}", pvalue.slot)
    } else {
        String::new()
    };
    format!(" With {accepts}{in_ballot} {command} is chosen{for_slot}.")
}

fn refused(
    words: Phrases<'_>,
    step: &Step,
    id: AcceptorId,
    pvalue: PValue,
    ballot_num: Option<Ballot>,
) -> String {
    let what = words.commands(&[(pvalue.slot, pvalue.command)]);
    let refuses = format!("{id} ~refuse {what}");
    let ballot = pvalue.ballot;
    let asker = match step.action.message() {
        Some(envelope) => envelope.from.to_string(),
        None => String::new(),
    };
    let has_ballots = words.view.shows(Concept::Ballots);
    if let Some(higher) = ballot_num
        && higher > ballot
    {
        if has_ballots {
            return format!(
                "{refuses}: {asker} asked in {ballot}, but {id} has promised {higher}."
            );
        }
        let why = words.has_promised("it", higher, ballot.leader);
        return format!("{refuses}: {why}.");
    }
    if step.before.history().promises(ballot).contains(id) {
        return format!("{refuses}: it has forgotten its promise.");
    }
    if has_ballots {
        return format!("{refuses}: it hasn't promised {ballot} yet.");
    }
    format!("{refuses}: it hasn't promised to obey {asker}'s election yet.")
}
