//! What happens around the processes: messages are lost, processes fail and come back, the network
//! is cut.

use std::collections::BTreeSet;

use crate::narration::{Concept, ViewOptions};
use crate::protocol::{AcceptorId, Bug, Message, OptionChange, Phase, ProcessId, SetChange};
use crate::sim::{Envelope, Machine, World};

use super::messages::said;
use super::phrases::{Phrases, join_with_and};
use super::{Step, leader};

pub(super) fn lost(words: Phrases<'_>, after: &World, envelope: &Envelope) -> String {
    let Envelope { from, to, .. } = envelope;
    let text = quoted(words.view, after, &envelope.message);
    format!("Lost: {text} from {from} to {to}.")
}

pub(super) fn doubled(words: Phrases<'_>, after: &World, envelope: &Envelope) -> String {
    let Envelope { from, to, .. } = envelope;
    format!(
        "One more copy: {} from {from} to {to}.",
        quoted(words.view, after, &envelope.message)
    )
}

/// What a message says, as on its arrow: `"accept Ann?"` or `p2a(0.1, 1, A)`.
fn quoted(view: &ViewOptions, world: &World, message: &Message) -> String {
    if view.is_plain_english() {
        format!("\"{}\"", said(view, world, message))
    } else {
        view.notation(world, message).replace(['⟨', '⟩'], "")
    }
}

pub(super) fn failed(words: Phrases<'_>, after: &World, machine: Machine) -> String {
    format!("{machine} ~fail.{}", too_few_left(words, after, machine))
}

/// That no majority of the acceptors is left.
fn too_few_left(words: Phrases<'_>, after: &World, failed: Machine) -> String {
    let mut failed = failed.processes();
    let has_acceptor = failed.any(|process| matches!(process, ProcessId::Acceptor(_)));
    if !has_acceptor || !words.view.shows(Concept::Chosen) {
        return String::new();
    }
    let mut up: Vec<AcceptorId> = after.cluster().acceptors().collect();
    up.retain(|id| after.is_up((*id).into()));
    if up.len() >= after.context().quorum_size(Phase::Two) {
        return String::new();
    }
    // Where all must accept, even a majority is too few.
    let is_majority = 2 * up.len() > after.cluster().acceptors.into();
    let lacks = if is_majority {
        "too few"
    } else {
        "no majority"
    };
    match up.len() {
        0 => " No acceptor is left.".to_owned(),
        1 => format!(" Only {} is left: that is {lacks}.", join_with_and(up)),
        _ => format!(" Only {} are left: that is {lacks}.", join_with_and(up)),
    }
}

pub(super) fn is_back(words: Phrases<'_>, step: &Step, machine: Machine) -> String {
    let back = if step.before.world.is_machine_up(machine) {
        "~fail and ~come back"
    } else {
        "~come back"
    };
    let after = &step.after.world;
    let has = match machine {
        Machine::Process(ProcessId::Acceptor(id)) => still_has(words, after, id),
        _ => ".".to_owned(),
    };
    let election = leader::new_election(words, step);
    format!("{machine} {back}{has}{election}")
}

/// `, with ballot_num 0.1.`: the end of the sentence about an acceptor that comes back.
fn still_has(words: Phrases<'_>, after: &World, id: AcceptorId) -> String {
    if after.context().config.has_bug(Bug::Amnesia) {
        return " without its disk.".to_owned();
    }
    match acceptor_has(words, after, id).as_str() {
        "" => ".".to_owned(),
        known => format!(", with {known}."),
    }
}

/// `ballot_num 0.1 and Ann accepted`
fn acceptor_has(words: Phrases<'_>, after: &World, id: AcceptorId) -> String {
    let Some(acceptor) = after.acceptor(id) else {
        return String::new();
    };
    let mut has = Vec::new();
    if let Some(promised) = acceptor.state.ballot_num
        && words.view.shows(Concept::Ballots)
    {
        has.push(format!("ballot_num {promised}"));
    }
    let accepted = words.accepted(&acceptor.state.accepted);
    if !accepted.is_empty() {
        has.push(format!("{accepted} accepted"));
    }
    join_with_and(has)
}

/// The machines of a group that are shown, and clients, which have no box: `A0 and L0`.
pub(super) fn names(view: &ViewOptions, group: &BTreeSet<Machine>) -> String {
    let mut names = BTreeSet::new();
    for machine in group {
        if is_client(*machine) || view.shows_machine(*machine) {
            names.insert(machine.to_string());
        }
    }
    join_with_and(names)
}

fn is_client(machine: Machine) -> bool {
    matches!(machine, Machine::Process(ProcessId::Client(_)))
}

pub(super) fn rule(change: OptionChange) -> String {
    match change {
        OptionChange::Bugs(SetChange::Add(bug)) => {
            let missing = is_missing(bug.violated_rule());
            if bug.volatile_fields().is_empty() {
                return missing;
            }
            format!("{missing} Let one fail, and come back.")
        }
        OptionChange::Stable(SetChange::Remove(field)) => is_missing(field.durability_rule()),
        OptionChange::Bugs(SetChange::Remove(bug)) => is_in_again(bug.violated_rule()),
        OptionChange::Stable(SetChange::Add(field)) => is_in_again(field.durability_rule()),
        _ => format!("The rules have changed: {change}."),
    }
}

fn is_missing(rule: &str) -> String {
    format!("This rule is missing now: \"{rule}\".")
}

fn is_in_again(rule: &str) -> String {
    format!("This rule is back: \"{rule}\".")
}

pub(super) fn asked_again(words: Phrases<'_>, step: &Step, process: ProcessId) -> String {
    let mut asked = BTreeSet::new();
    for envelope in step.sent() {
        if envelope.message.is_retransmittable() {
            asked.insert(envelope.to);
        }
    }
    match words.shown(asked).as_str() {
        "" => format!("{process}'s timer ~fire."),
        asked => format!("{process}'s timer ~fire: it ~ask {asked}."),
    }
}
