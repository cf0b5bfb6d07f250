//! What else can happen, and what would follow from it.

use std::collections::BTreeSet;

use crate::narration::{Concept, ViewOptions};
use crate::protocol::{ClientId, CommandId, LeaderId, OptionChange, SetChange};
use crate::sim::format::ballot_num;
use crate::sim::{Action, Envelope, Partition, State, World};

use super::phrases::{Tense, in_tense};
use super::{faults, forecast, sentences};

/// An action as an entry of the list "What if…": "L0's message to A1 is lost", "L0 comes back",
/// "Cleo asks, too".
pub fn action_label(view: &ViewOptions, world: &World, action: &Action) -> String {
    match action {
        Action::Deliver(message) => format!("{} arrives", named(view, message)),
        Action::Drop(message) => format!("{} is lost", named(view, message)),
        Action::Duplicate(message) => format!("{} arrives twice", named(view, message)),
        Action::Request(client, _) => next_request(view, world, *client),
        Action::RetryRequest(client, command) => {
            format!("{client} asks again for {}", view.command_name(*command))
        }
        Action::StartElection(leader) => format!("{leader} starts an election"),
        Action::Timeout(leader) => match rival(world, *leader) {
            Some(rival) => format!("{leader} gives up on {rival}"),
            None => format!("{leader} starts an election"),
        },
        Action::Ping(leader) => match rival(world, *leader) {
            Some(rival) => format!("{leader} pings {rival}"),
            None => format!("{leader} pings its rival"),
        },
        Action::Crash(machine) => format!("{machine} fails"),
        Action::Restart(machine) if world.is_machine_up(*machine) => format!("{machine} restarts"),
        Action::Restart(machine) => format!("{machine} comes back"),
        Action::Resend(process) => format!("{process}'s timer fires"),
        Action::Partition(partition) => cut_off(view, partition),
        Action::Heal => "The network is whole again".to_owned(),
        Action::SetOption(OptionChange::Bugs(SetChange::Add(bug))) => {
            format!("Rule off: {}", bug.violated_rule())
        }
        Action::SetOption(change) => faults::rule(*change).trim_end_matches('.').to_owned(),
    }
}

/// `L0's message to A1`; on slides, where a process may have sent two to the same one,
/// `L0's p2a(0.1) to A1`.
fn named(view: &ViewOptions, envelope: &Envelope) -> String {
    let Envelope { from, to, message } = envelope;
    if view.is_plain_english()
        || !view.shows(Concept::Ballots)
        || message.request_ballot().is_none()
    {
        return format!("{from}'s message to {to}");
    }
    let ballot = ballot_num(message.ballot());
    format!("{from}'s {}({ballot}) to {to}", message.kind())
}

fn next_request(view: &ViewOptions, world: &World, client: ClientId) -> String {
    let next = world.context().commands.len();
    let too = if next == 0 { "" } else { ", too" };
    match view.command_labels.get(next) {
        Some(name) => format!("{name} asks{too}"),
        None => format!("{client} asks for {}{too}", CommandId(next as u16)),
    }
}

/// The leader that preempted this one.
fn rival(world: &World, leader: LeaderId) -> Option<LeaderId> {
    let rival = world.leader(leader)?.state.preempted_by?;
    Some(rival.leader)
}

fn cut_off(view: &ViewOptions, partition: &Partition) -> String {
    let groups = partition.groupings().into_iter().flatten();
    let Some(fewest) = groups.min_by_key(BTreeSet::len) else {
        return String::new();
    };
    let names = faults::names(view, &fewest);
    match fewest.len() {
        1 => format!("{names} is cut off"),
        _ => format!("{names} are cut off"),
    }
}

/// What would follow from such an action, in the present tense.
pub fn forecast_action(view: &ViewOptions, state: &State, action: &Action) -> String {
    if let Action::Deliver(envelope) = action {
        return forecast(view, state, envelope);
    }
    if let Action::StartElection(leader) = action
        && state.world.leader(*leader).is_none()
    {
        return format!("{leader} takes over: it asks the acceptors to promise.");
    }
    let step = match state.step(action.clone()) {
        Ok(step) => step,
        Err(refusal) => return format!("This can't happen: {refusal}."),
    };
    match action {
        Action::Drop(_) => "It never arrives.".to_owned(),
        Action::Duplicate(_) => "One more copy of it is on its way.".to_owned(),
        _ => in_tense(Tense::Present, &sentences(view, &step)),
    }
}
