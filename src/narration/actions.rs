//! Names for actions that have not happened yet. They do not reveal the outcome.

use crate::protocol::{ClientId, CommandId, Op, OptionChange, SetChange};
use crate::sim::{Action, Envelope, World};

use super::messages::quoted_label;
use super::phrases::{Phrases, monitored_leaders};
use super::view_options::ViewOptions;

/// Returns a sentence that names `action` without its outcome, for the "Next" line:
/// `A0 receives p2a(⟨0.1, 1, A⟩) from L1.`
///
/// `world` is the world before the action, which need not be enabled.
pub fn describe_action(view: &ViewOptions, world: &World, action: &Action) -> String {
    action_label(view, world, action) + "."
}

/// Like [`describe_action`], but without the final period, for menus and diagrams.
pub fn action_label(view: &ViewOptions, world: &World, action: &Action) -> String {
    let phrases = Phrases::new(view, world);
    let plain = view.is_plain_english();
    match action {
        Action::Deliver(Envelope { from, to, message }) => {
            let label = quoted_label(phrases, message);
            if from == to {
                return format!("{to} receives {label} from itself");
            }
            format!("{to} receives {label} from {from}")
        }
        Action::Drop(envelope) if plain => network_fault(phrases, "loses", envelope),
        Action::Drop(envelope) => network_fault(phrases, "drops", envelope),
        Action::Duplicate(envelope) => network_fault(phrases, "duplicates", envelope),
        Action::Request(client, op) => request(phrases, world, *client, op),
        Action::RetryRequest(_, command) if plain && phrases.is_person(*command) => {
            format!("{} asks again", phrases.command(*command))
        }
        Action::RetryRequest(client, command) => {
            format!("{client} resubmits {}", phrases.command(*command))
        }
        Action::StartElection(leader) => format!("{leader} starts an election"),
        Action::StartElectionWith(ballot) => {
            format!(
                "{} starts an election{}",
                ballot.leader,
                phrases.in_ballot(*ballot)
            )
        }
        Action::Propose(proposal) => {
            format!(
                "{} gets a proposal for slot {}",
                proposal.leader, proposal.slot
            )
        }
        Action::Timeout(leader) if plain => {
            format!(
                "{leader} gives up waiting for {}",
                monitored_leaders(world, *leader)
            )
        }
        Action::Timeout(leader) => {
            format!(
                "{leader} times out waiting for {}",
                monitored_leaders(world, *leader)
            )
        }
        Action::Ping(leader) if plain => {
            format!("{leader} checks on {}", monitored_leaders(world, *leader))
        }
        Action::Ping(leader) => format!("{leader} pings {}", monitored_leaders(world, *leader)),
        Action::Crash(machine) if plain => format!("{machine} fails"),
        Action::Crash(machine) => format!("{machine} crashes"),
        Action::Restart(machine) => match (plain, world.is_machine_up(*machine)) {
            (true, true) => format!("{machine} fails and comes back"),
            (true, false) => format!("{machine} comes back"),
            (false, true) => format!("{machine} crashes and restarts"),
            (false, false) => format!("{machine} restarts"),
        },
        Action::Wipe(machine) => format!("{machine} loses its disk"),
        Action::Resend(process) => format!("The resend timer of {process} fires"),
        Action::Partition(partition) if plain => format!("The network splits: {partition}"),
        Action::Partition(partition) => format!("The network is partitioned: {partition}"),
        Action::Heal if plain => "The network is reconnected".to_owned(),
        Action::Heal => "The partition heals".to_owned(),
        Action::SetOption(change) => option_change(*change),
    }
}

fn network_fault(phrases: Phrases<'_>, verb: &str, envelope: &Envelope) -> String {
    let Envelope { from, to, message } = envelope;
    let label = quoted_label(phrases, message);
    format!("The network {verb} {label} from {from} to {to}")
}

fn request(phrases: Phrases<'_>, world: &World, client: ClientId, op: &Op) -> String {
    let next = CommandId(world.context().commands.len() as u16);
    if phrases.view.is_plain_english() && phrases.is_person(next) {
        return format!("{} asks to be added", phrases.command(next));
    }
    format!("{client} submits {op}")
}

fn option_change(change: OptionChange) -> String {
    let (verb, rule) = match change {
        OptionChange::Bugs(SetChange::Add(bug)) => ("off", bug.violated_rule()),
        OptionChange::Bugs(SetChange::Remove(bug)) => ("on", bug.violated_rule()),
        OptionChange::Stable(SetChange::Remove(field)) => ("off", field.durability_rule()),
        OptionChange::Stable(SetChange::Add(field)) => ("on", field.durability_rule()),
        _ => return format!("Option set: {change}"),
    };
    format!("Rule turned {verb}: \"{rule}\"")
}
