//! Names for actions that have not happened yet. They do not reveal the outcome.

use crate::protocol::{ClientId, CommandId, Op, StableField};
use crate::sim::{Action, Envelope, OptionChange, Partition, SetChange, World};

use super::messages::label_for_sentence;
use super::phrases::{
    PhraseFormatter, join_with_and, machines_with_is_or_are, monitored_leader_names,
};
use super::view_options::ViewOptions;

/// Returns a sentence that names `action` without its outcome, for the "Next" line:
/// `A0 receives p2a(⟨0.1, 1, A⟩) from L1.`
///
/// `world` is the world before the action, which need not be enabled.
pub fn describe_action(view: &ViewOptions, world: &World, action: &Action) -> String {
    action_label(view, world, action) + "."
}

/// Like [`describe_action`], but without the final period.
pub(super) fn action_label(view: &ViewOptions, world: &World, action: &Action) -> String {
    let phrases = PhraseFormatter::new(view, world);
    let plain = view.is_plain_english();
    let crashes = phrases.notation_or_words("crashes", "fails");
    let restarts = phrases.notation_or_words("restarts", "comes back");
    match action {
        Action::Deliver(Envelope { from, to, message }) => {
            let label = label_for_sentence(phrases, message);
            if from == to {
                return format!("{to} receives {label} from itself");
            }
            format!("{to} receives {label} from {from}")
        }
        Action::Drop(Envelope { from, to, message }) if !world.is_up(*to) => {
            let label = label_for_sentence(phrases, message);
            let noun = phrases.notation_or_words("", "message ");
            format!("The {noun}{label} from {from} is lost because {to} is down")
        }
        Action::Drop(Envelope { from, to, message }) if plain => {
            let label = label_for_sentence(phrases, message);
            format!("The message {label} from {from} to {to} is lost")
        }
        Action::Drop(envelope) => network_fault_label(phrases, "drops", envelope),
        Action::Duplicate(envelope) => network_fault_label(phrases, "duplicates", envelope),
        Action::Request(client, op) => request_label(phrases, world, *client, op),
        Action::RetryRequest(_, command)
            if plain && phrases.is_command_story_character(*command) =>
        {
            format!("{} asks again", phrases.command_name(*command))
        }
        Action::RetryRequest(client, command) => {
            format!("{client} resubmits {}", phrases.command_name(*command))
        }
        Action::StartElection(leader) => format!("{leader} starts an election"),
        Action::StartElectionWith(ballot) => {
            format!(
                "{} starts an election{}",
                ballot.leader,
                phrases.with_ballot_phrase(*ballot)
            )
        }
        Action::Propose(proposal) => {
            format!(
                "{} gets a proposal for slot {}",
                proposal.leader, proposal.slot
            )
        }
        Action::Timeout(leader) => {
            let times_out = phrases.notation_or_words("times out", "gives up");
            format!(
                "{leader} {times_out} waiting for {}",
                monitored_leader_names(world, *leader)
            )
        }
        Action::Ping(leader) => {
            let pings = phrases.notation_or_words("pings", "checks on");
            format!(
                "{leader} {pings} {}",
                monitored_leader_names(world, *leader)
            )
        }
        Action::Crash(machine) => format!("{machine} {crashes}"),
        Action::Restart(machine) if world.is_machine_up(*machine) => {
            format!("{machine} {crashes} and {restarts}")
        }
        Action::Restart(machine) => format!("{machine} {restarts}"),
        Action::Wipe(machine) => format!("{machine} loses its disk"),
        Action::Resend(process) => format!("The resend timer fires at {process}"),
        Action::Partition(partition) => partition_label(phrases, partition),
        Action::Heal if plain => "The network is reconnected".to_owned(),
        Action::Heal => "The partition heals".to_owned(),
        Action::SetOption(change) => option_change_label(*change),
    }
}

fn network_fault_label(phrases: PhraseFormatter<'_>, verb: &str, envelope: &Envelope) -> String {
    let Envelope { from, to, message } = envelope;
    let label = label_for_sentence(phrases, message);
    format!("The network {verb} {label} from {from} to {to}")
}

fn request_label(phrases: PhraseFormatter<'_>, world: &World, client: ClientId, op: &Op) -> String {
    let next = CommandId(world.context().commands.len() as u16);
    if phrases.view.is_plain_english() && phrases.is_command_story_character(next) {
        return format!("{} sends a request", phrases.command_name(next));
    }
    format!("{client} submits a command: {op}")
}

fn partition_label(phrases: PhraseFormatter<'_>, partition: &Partition) -> String {
    let [larger, smaller] = &partition.groups_by_size()[..] else {
        let splits = phrases.notation_or_words("is partitioned", "splits");
        return format!("The network {splits}: {partition}");
    };
    let separated = phrases.notation_or_words("partitioned", "cut off");
    format!(
        "{} {separated} from {}",
        machines_with_is_or_are(smaller),
        join_with_and(larger)
    )
}

fn option_change_label(change: OptionChange) -> String {
    match change {
        OptionChange::Bugs(SetChange::Add(bug)) => {
            let (initial, rest) = bug.help_text().trim_end_matches('.').split_at(1);
            format!("From now on, {}{rest}", initial.to_lowercase())
        }
        OptionChange::Stable(SetChange::Remove(field)) => {
            format!("From now on, a crash erases {}", field.name_with_owner())
        }
        OptionChange::Bugs(SetChange::Remove(bug)) => {
            format!("Once again, {}", bug.violated_rule())
        }
        OptionChange::Stable(SetChange::Add(field)) if StableField::REQUIRED.contains(&field) => {
            format!("Once again, {}", field.durability_rule())
        }
        _ => format!("The option \"{change}\" takes effect"),
    }
}
