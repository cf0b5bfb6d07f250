//! Narration of what the environment does to the processes: faults, timers and option changes.

use itertools::Itertools;

use super::HideableConcept;
use super::ViewOptions;
use super::actions::{action_label, restored_links};
use super::description::{StepDescription, first_fitting_narration, first_fitting_summary};
use super::phrases::{machines_with_is_or_are, slot_list};
use crate::engine::protocol::{
    AcceptorId, LeaderId, MessageKind, OnPreempted, ProcessId, ProtocolOptions, StableField,
};
use crate::engine::sim::{
    Action, Envelope, Machine, OptionChange, Partition, SetChange, Step, World,
};
use crate::engine::wording::{format_count, join_with_and};

/// Describes a step whose narration only names its action, as in `A0 crashes.`
pub(super) fn describe_action_only(
    view: &ViewOptions,
    step: &Step,
    summary: String,
) -> StepDescription {
    let text = step_action_label(view, step) + ".";
    StepDescription::new(text, summary)
}

fn step_action_label(view: &ViewOptions, step: &Step) -> String {
    action_label(view, &step.before.world, &step.action)
}

pub(super) fn describe_heal(view: &ViewOptions, step: &Step) -> StepDescription {
    let summary =
        first_fitting_summary([step_action_label(view, step), "The network heals".to_owned()]);
    describe_action_only(view, step, summary)
}

pub(super) fn describe_message_fault(
    view: &ViewOptions,
    step: &Step,
    envelope: &Envelope,
    participle: &str,
) -> StepDescription {
    let Envelope { from, to, message } = envelope;
    let kind = message.kind();
    let summary = first_fitting_summary([
        format!("{kind} from {from} to {to} is {participle}"),
        format!("{kind} to {to} is {participle}"),
    ]);
    describe_action_only(view, step, summary)
}

pub(super) fn describe_partition(
    view: &ViewOptions,
    step: &Step,
    partition: &Partition,
) -> StepDescription {
    if restored_links(&step.before.world, partition).is_some() {
        let label = step_action_label(view, step);
        let summary = first_fitting_summary([label, "Some links are restored".to_owned()]);
        return describe_action_only(view, step, summary);
    }
    let all_groups = format!("Partition: {partition}");
    let fallback = "The network is partitioned".to_owned();
    let summary = match &partition.groups_by_size()[..] {
        [larger, smaller] => {
            let cut_off = format!("{} cut off", machines_with_is_or_are(smaller));
            let in_full = format!("{cut_off} from {}", join_with_and(larger));
            let covers_cluster = partition_covers_cluster(&step.after.world, partition);
            first_fitting_summary([
                in_full,
                if covers_cluster { cut_off } else { all_groups },
                fallback,
            ])
        }
        _ => first_fitting_summary([all_groups, fallback]),
    };
    let earlier = step.before.world.partition();
    if earlier.is_some_and(|earlier| !partition.cuts_all_links_of(earlier)) {
        let text = format!("This partition replaces the earlier one: {partition}.");
        return StepDescription::new(text, summary);
    }
    describe_action_only(view, step, summary)
}

/// Returns `true` if `partition` cuts at least one link of every replica, leader and acceptor.
fn partition_covers_cluster(world: &World, partition: &Partition) -> bool {
    let machines = partition.machines_with_cut_links();
    world.cluster().processes().all(|process| {
        matches!(process, ProcessId::Client(_))
            || machines.iter().any(|machine| machine.hosts(process))
    })
}

pub(super) fn describe_option_change(
    view: &ViewOptions,
    step: &Step,
    change: OptionChange,
) -> StepDescription {
    // A lesson may inject a bug for the student to find. That step still appears in the list of
    // events, so its summary must not name the bug.
    if !view.shows_concept(HideableConcept::RuleChanges) {
        return describe_action_only(view, step, "The rules change".to_owned());
    }
    let description = describe_action_only(view, step, summarize_option_change(change));
    if let OptionChange::Bugs(SetChange::Add(bug)) = change
        && !bug.fields_lost_in_crash().is_empty()
    {
        return description.with_sentence("Crash one to see the effect.");
    }
    description
}

/// Returns `change` in a few words, such as `Inject bug amnesia` or `Stay passive`.
pub(crate) fn summarize_option_change(change: OptionChange) -> String {
    let switches_away_from = |on_preempted| {
        let mut options = ProtocolOptions { on_preempted, ..ProtocolOptions::default() };
        change.apply_to(&mut options);
        options.on_preempted != on_preempted
    };
    match change {
        OptionChange::SetValue(_) if switches_away_from(OnPreempted::Wait) => {
            "Retry at once".to_owned()
        }
        OptionChange::SetValue(_) if switches_away_from(OnPreempted::Rescout) => {
            "Stay passive".to_owned()
        }
        OptionChange::Bugs(SetChange::Add(bug)) => format!("Inject bug {bug}"),
        OptionChange::Bugs(SetChange::Remove(bug)) => format!("Remove bug {bug}"),
        OptionChange::SetValue(_) | OptionChange::Window(_) | OptionChange::Stable(_) => {
            format!("Set {change}")
        }
    }
}

pub(super) fn describe_restart(
    view: &ViewOptions,
    step: &Step,
    machine: Machine,
) -> StepDescription {
    let leader = machine.processes().find(|process| matches!(process, ProcessId::Leader(_)));
    let outcome = match leader.zip(step.started_election_ballot()) {
        Some((leader, ballot)) => format!(". {leader} starts an election with ballot {ballot}"),
        None => recovered_state_clause(view, step, machine),
    };
    StepDescription::new(
        format!("{}{outcome}.", step_action_label(view, step)),
        format!("{machine} restarts"),
    )
}

pub(super) fn describe_disk_wipe(
    view: &ViewOptions,
    step: &Step,
    machine: Machine,
) -> StepDescription {
    let label = step_action_label(view, step);
    let outcome = match machine {
        Machine::Process(_) => " and restarts with no ballot_num and no pvalues".to_owned(),
        Machine::Server(_) => format!(", with its ballot_num and pvalues. {machine} restarts"),
    };
    StepDescription::new(format!("{label}{outcome}."), label)
}

/// Returns the clause that says how much of its durable state a restarted machine recovers.
///
/// It is empty if the machine has no disk, or if the student is meant to find out what is missing.
fn recovered_state_clause(view: &ViewOptions, step: &Step, machine: Machine) -> String {
    let context = step.after.world.context();
    let fields = machine.processes().flat_map(required_stable_fields);
    let (kept, lost): (Vec<StableField>, Vec<StableField>) =
        fields.partition(|field| context.options.survives_crash(**field));
    // If the machine was up, start a new sentence, to avoid "A0 crashes and restarts and recovers".
    let connector = if step.before.world.is_machine_up(machine) { ". It" } else { " and" };
    match machine {
        Machine::Process(ProcessId::Client(_)) => String::new(),
        Machine::Process(ProcessId::Acceptor(_)) if kept.is_empty() => {
            " with an empty disk".to_owned()
        }
        _ if view.hides_enabled_bug(context) => String::new(),
        _ if resets_diskless_replica(step) => " with an empty log, which it can rebuild".to_owned(),
        _ if !lost.is_empty() => ", but has lost state that was not on disk".to_owned(),
        Machine::Process(ProcessId::Leader(_)) => {
            format!("{connector} recovers its ballot_num from disk")
        }
        _ => format!("{connector} recovers its state from disk"),
    }
}

/// Returns the fields that `process` keeps on disk in correct Paxos.
const fn required_stable_fields(process: ProcessId) -> &'static [StableField] {
    match process {
        ProcessId::Client(_) => &[],
        ProcessId::Replica(_) => &[
            StableField::ReplicaDecisions,
            StableField::ReplicaApp,
            StableField::ReplicaSlotOut,
            StableField::ReplicaResults,
        ],
        ProcessId::Leader(_) => &[StableField::LeaderBallotNum],
        ProcessId::Acceptor(_) => &[StableField::AcceptorBallotNum, StableField::AcceptorAccepted],
    }
}

/// Returns `true` if `step` resets a replica that keeps nothing on disk. Paxos tolerates that,
/// because the replica can learn every decision again, unless old slots are garbage collected.
pub(super) fn resets_diskless_replica(step: &Step) -> bool {
    let (Action::Crash(Machine::Process(process)) | Action::Restart(Machine::Process(process))) =
        step.action
    else {
        return false;
    };
    let options = &step.after.world.context().options;
    let is_diskless =
        !required_stable_fields(process).iter().any(|&field| options.survives_crash(field));
    matches!(process, ProcessId::Replica(_)) && is_diskless && !options.garbage_collection
}

/// Says whose retransmission timer has fired, and what that process sends again.
pub(super) fn describe_resend(
    view: &ViewOptions,
    step: &Step,
    process: ProcessId,
) -> StepDescription {
    let sent: Vec<&Envelope> = step.sent_messages().collect();
    if sent.is_empty() {
        return StepDescription::new(
            format!("{process} has nothing to resend."),
            format!("{process} has nothing to resend"),
        );
    }
    if let ProcessId::Replica(_) = process {
        return describe_replica_resend(process, &sent);
    }
    let count = format_count(sent.len(), "message", "messages");
    let summary = format!("{process} resends {count}");
    let with_count = format!("The timer at {process} fires. It resends {count}.");
    let Ok(message) = sent.iter().map(|envelope| &envelope.message).all_equal_value() else {
        return StepDescription::new(with_count, summary);
    };
    let node_count = format_count(sent.len(), "node", "nodes");
    let receivers = view.process_list(sent.iter().map(|envelope| envelope.to), &node_count);
    let label = view.message_notation(message);
    let text = first_fitting_narration([
        format!("The timer at {process} fires. It resends {label} to {receivers}."),
        with_count,
    ]);
    StepDescription::new(text, summary)
}

/// Describes a replica's retransmission, in which it repeats its proposals and asks for missing
/// decisions.
fn describe_replica_resend(replica: ProcessId, sent: &[&Envelope]) -> StepDescription {
    let missing = slot_list(sent.iter().filter_map(|envelope| envelope.message.slot()));
    let is_proposal = |envelope: &&Envelope| envelope.message.kind() == MessageKind::Propose;
    let request = if sent.iter().any(is_proposal) {
        "proposes again and asks about"
    } else {
        "asks what was decided in"
    };
    StepDescription::new(
        first_fitting_narration(
            [request, "asks about"]
                .map(|request| format!("The timer at {replica} fires. It {request} {missing}.")),
        ),
        format!("{replica} asks about {missing}"),
    )
}

pub(super) fn describe_p1a_resend(
    step: &Step,
    leader: LeaderId,
    acceptor: AcceptorId,
) -> StepDescription {
    let world = &step.before.world;
    let ballot = world.leader_state(leader).ballot_num;
    let reason = if world.promised_ballot(acceptor) < Some(ballot) {
        ", which has not adopted that ballot yet"
    } else {
        ""
    };
    StepDescription::new(
        format!("{leader} resends p1a({ballot}) to {acceptor}{reason}."),
        format!("{leader} resends its p1a to {acceptor}"),
    )
}
