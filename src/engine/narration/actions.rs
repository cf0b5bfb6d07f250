//! Describes an action that has not happened yet, without revealing its outcome.

use super::phrases::{NARRATION_WIDTH, machines_with_is_or_are, monitored_leader_names};
use super::view_options::ViewOptions;
use crate::engine::protocol::{OnPreempted, StableField};
use crate::engine::sim::{
    Action, Detail, ElectionReason, Envelope, Machine, OptionChange, Partition, SetChange, World,
};
use crate::engine::wording::{first_that_fits, join_with_and};

/// Returns a sentence that announces `action` as the next step:
/// `A0 receives p2a(⟨0.1, 1, A⟩) from L1.`
///
/// `world` is the world before the action. The action need not be enabled in it.
pub fn describe_upcoming_action(view: &ViewOptions, world: &World, action: &Action) -> String {
    let reason = match *action {
        Action::StartElection(leader) => ElectionReason::find(world, leader),
        _ => None,
    };
    let because = match reason {
        Some(ElectionReason::First) => " because no leader is active",
        Some(ElectionReason::OnlyLeader) => " because there is no other leader",
        None => "",
    };
    format!("{}{because}.", action_label(view, world, action))
}

/// Like [`describe_upcoming_action`], but without a reason or the final period.
pub(super) fn action_label(view: &ViewOptions, world: &World, action: &Action) -> String {
    match action {
        Action::Deliver(Envelope { from, to, message }) => {
            let label = view.message_notation(message);
            if from == to {
                return format!("{to} receives {label} from itself");
            }
            format!("{to} receives {label} from {from}")
        }
        Action::Drop(envelope) => network_fault_label(view, "drops", envelope),
        Action::Duplicate(envelope) => network_fault_label(view, "duplicates", envelope),
        Action::Submit(client, op) => {
            format!("{client} submits a command: {}", view.notation(Detail::Full).op(op))
        }
        Action::Resubmit(client, command) => {
            format!("{client} resubmits {}", view.command_name(*command))
        }
        Action::StartElection(leader) => format!("{leader} starts an election"),
        Action::StartElectionWith(requested) => {
            let ballot = world.context().ballot_subject_to_bugs(*requested);
            format!("{} starts an election with ballot {ballot}", requested.leader)
        }
        Action::Propose(proposal) => {
            format!("{} gets a proposal for slot {}", proposal.leader, proposal.slot)
        }
        Action::Timeout(leader) => {
            format!("{leader} times out waiting for {}", monitored_leader_names(world, *leader))
        }
        Action::Ping(leader) => {
            format!("{leader} pings {}", monitored_leader_names(world, *leader))
        }
        Action::Crash(machine) => format!("{machine} crashes"),
        Action::Restart(machine) if world.is_machine_up(*machine) => {
            format!("{machine} crashes and restarts")
        }
        Action::Restart(machine) => format!("{machine} restarts"),
        Action::Wipe(machine) => {
            let acceptor = machine.hosted_acceptor().map_or(*machine, Machine::from);
            format!("{acceptor} loses its disk")
        }
        Action::Resend(process) => format!("The timer at {process} fires"),
        Action::ResendP1a(leader, acceptor) => {
            format!("{leader} resends its p1a, so that {acceptor} can vote from now on")
        }
        Action::Partition(partition) => match restored_links(world, partition) {
            Some(links) => restored_links_label(&links),
            None => partition_label(partition),
        },
        Action::Slow(machine) => format!("{machine} becomes slow"),
        Action::Heal if !world.has_slow_machine() => "The partition heals".to_owned(),
        Action::Heal if world.partition().is_none() => "The slow nodes recover".to_owned(),
        Action::Heal => "The partition heals, and the slow nodes recover".to_owned(),
        Action::Wait => "Time passes".to_owned(),
        Action::SetOption(change) => option_change_label(world, *change),
    }
}

fn network_fault_label(view: &ViewOptions, verb: &str, envelope: &Envelope) -> String {
    let Envelope { from, to, message } = envelope;
    let labels = Detail::ON_SCREEN.into_iter().map(|detail| view.notation(detail).message(message));
    let wordings = labels.map(|label| format!("The network {verb} {label} from {from} to {to}"));
    first_that_fits(NARRATION_WIDTH - ".".len(), wordings)
}

/// Returns the links that `partition` restores in `world`. Returns `None` if it restores no links,
/// or if it also cuts new ones.
pub(super) fn restored_links(world: &World, partition: &Partition) -> Option<Partition> {
    world.partition()?.links_restored_by(partition)
}

fn restored_links_label(links: &Partition) -> String {
    let [larger, smaller] = &links.groups_by_size()[..] else {
        return "Some links are restored".to_owned();
    };
    format!("{} reconnected to {}", machines_with_is_or_are(smaller), join_with_and(larger))
}

fn partition_label(partition: &Partition) -> String {
    if let ([], [[senders, receivers]]) =
        (&partition.two_way_cuts()[..], &partition.one_way_cuts()[..])
    {
        let (senders, receivers) = (join_with_and(senders), join_with_and(receivers));
        return format!("The links from {senders} to {receivers} are cut in one direction");
    }
    let [larger, smaller] = &partition.groups_by_size()[..] else {
        return format!("The network is partitioned: {partition}");
    };
    format!("{} partitioned from {}", machines_with_is_or_are(smaller), join_with_and(larger))
}

fn option_change_label(world: &World, change: OptionChange) -> String {
    let old = &world.context().options;
    let mut new = old.clone();
    change.apply_to(&mut new);
    match change {
        OptionChange::SetValue(_) if new.on_preempted != old.on_preempted => {
            let reaction = match new.on_preempted {
                OnPreempted::Wait => "stays passive",
                OnPreempted::Rescout => "retries at once",
            };
            format!("From now on, a preempted leader {reaction}")
        }
        OptionChange::SetValue(value) => {
            format!("The option {} is now {value}", value.option().name)
        }
        OptionChange::Window(slots) => format!("The window is now {slots}"),
        OptionChange::Bugs(SetChange::Add(bug)) => {
            let (first_letter, rest) = bug.help_text().trim_end_matches('.').split_at(1);
            format!("From now on, {}{rest}", first_letter.to_lowercase())
        }
        OptionChange::Stable(SetChange::Remove(field)) => {
            format!("From now on, a crash erases {}", field.name_with_owner())
        }
        OptionChange::Bugs(SetChange::Remove(bug)) => {
            format!("Once again, {}", bug.violated_rule())
        }
        OptionChange::Stable(SetChange::Add(field))
            if StableField::STORED_BY_DEFAULT.contains(&field) =>
        {
            format!("Once again, {}", field.durability_rule())
        }
        OptionChange::Stable(SetChange::Add(field)) => {
            format!("From now on, {} survives a crash", field.name_with_owner())
        }
    }
}
