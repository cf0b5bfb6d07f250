//! Narration of faults, timers and option changes.

use std::collections::BTreeSet;

use super::ViewOptions;
use super::actions::action_label;
use super::cluster_remarks::too_few_acceptors_hint;
use super::description::{StepDescription, first_fitting_narration, first_fitting_summary};
use super::phrases::{join_with_and, machines_with_is_or_are};
use super::view_options::HideableConcept;
use crate::protocol::{MessageKind, ProcessId, StableField};
use crate::sim::{Envelope, Machine, OptionChange, Partition, SetChange, Step, World};
use crate::wording::format_count;

/// Describes a step whose label says all there is to say.
pub(super) fn describe_with_action_label(
    view: &ViewOptions,
    step: &Step,
    summary: String,
) -> StepDescription {
    let text = step_action_label(view, step) + ".";
    StepDescription { text, summary }
}

fn step_action_label(view: &ViewOptions, step: &Step) -> String {
    action_label(view, &step.before.world, &step.action)
}

pub(super) fn describe_message_fault(
    view: &ViewOptions,
    step: &Step,
    envelope: &Envelope,
    verb: &str,
) -> StepDescription {
    let Envelope { from, to, message } = envelope;
    let kind = message.kind();
    let summary = first_fitting_summary([
        format!("{kind} from {from} to {to} is {verb}"),
        format!("{kind} to {to} is {verb}"),
    ]);
    describe_with_action_label(view, step, summary)
}

pub(super) fn describe_partition(
    view: &ViewOptions,
    step: &Step,
    partition: &Partition,
) -> StepDescription {
    let listing = format!("Partition: {partition}");
    let unspecific = "The network is partitioned".to_owned();
    let summary = match &partition.groups_by_size()[..] {
        [larger, smaller] => {
            let cut_off = format!("{} cut off", machines_with_is_or_are(smaller));
            let in_full = format!("{cut_off} from {}", join_with_and(larger));
            let is_split = partition_covers_cluster(&step.after.world, partition);
            first_fitting_summary([
                in_full,
                if is_split { cut_off } else { listing },
                unspecific,
            ])
        }
        _ => first_fitting_summary([listing, unspecific]),
    };
    let earlier = step.before.world.partition();
    if earlier.is_some_and(|earlier| !partition.cuts_all_links_of(earlier)) {
        let text = format!("This partition replaces the earlier one: {partition}.");
        return StepDescription { text, summary };
    }
    describe_with_action_label(view, step, summary)
}

/// Returns `true` if every process but the clients is on a side of `partition`.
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
    match change {
        OptionChange::Bugs(SetChange::Add(bug)) => {
            let description = describe_with_action_label(view, step, format!("Inject bug {bug}"));
            if bug.volatile_fields().is_empty() {
                return description;
            }
            description.with_sentence("Crash one to see the effect.")
        }
        OptionChange::Bugs(SetChange::Remove(bug)) => {
            describe_with_action_label(view, step, format!("Remove bug {bug}"))
        }
        _ => describe_with_action_label(view, step, format!("Set {change}")),
    }
}

pub(super) fn describe_crash(view: &ViewOptions, step: &Step, machine: Machine) -> StepDescription {
    let description = describe_with_action_label(view, step, format!("{machine} crashes"));
    match too_few_acceptors_hint(&step.after.world) {
        Some(hint)
            if machine.hosted_acceptor().is_some()
                && view.shows_concept(HideableConcept::Chosen) =>
        {
            description.with_sentence(&hint)
        }
        _ => description,
    }
}

pub(super) fn describe_restart(
    view: &ViewOptions,
    step: &Step,
    machine: Machine,
) -> StepDescription {
    let outcome = match step.started_election_ballot() {
        Some(ballot) => format!(
            ". {} starts an election with ballot {ballot}",
            ballot.leader
        ),
        None => recovered_state_clause(view, step, machine),
    };
    StepDescription {
        text: format!("{}{outcome}.", step_action_label(view, step)),
        summary: format!("{machine} restarts"),
    }
}

pub(super) fn describe_disk_wipe(
    view: &ViewOptions,
    step: &Step,
    machine: Machine,
) -> StepDescription {
    let label = step_action_label(view, step);
    StepDescription {
        text: format!("{label} and restarts with no ballot_num and no pvalues."),
        summary: format!("{machine} loses its disk"),
    }
}

/// Returns the clause that says how much of its durable state a restarted machine recovers.
///
/// It is empty if the machine has no disk, or if the learner is meant to find out what is missing.
fn recovered_state_clause(view: &ViewOptions, step: &Step, machine: Machine) -> String {
    let context = step.after.world.context();
    let fields = machine.processes().flat_map(required_stable_fields);
    let (kept, lost): (Vec<StableField>, Vec<StableField>) =
        fields.partition(|field| context.options.survives_crash(**field));
    // "A0 crashes and restarts" already has its "and".
    let and = if step.before.world.is_machine_up(machine) {
        ". It"
    } else {
        " and"
    };
    match machine {
        Machine::Process(ProcessId::Client(_)) => String::new(),
        Machine::Process(ProcessId::Acceptor(_)) if kept.is_empty() => {
            " with an empty disk".to_owned()
        }
        _ if view.conceals_bug(context) => String::new(),
        _ if !lost.is_empty() => ", but has lost state that was not on disk".to_owned(),
        Machine::Process(ProcessId::Leader(_)) => {
            format!("{and} recovers its ballot_num from disk")
        }
        _ => format!("{and} recovers its state from disk"),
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
        ProcessId::Acceptor(_) => &[
            StableField::AcceptorBallotNum,
            StableField::AcceptorAccepted,
        ],
    }
}

pub(super) fn describe_resend(
    view: &ViewOptions,
    step: &Step,
    process: ProcessId,
) -> StepDescription {
    let Some(first) = step.sent_messages().next() else {
        return StepDescription {
            text: format!("{process} has nothing to resend."),
            summary: format!("{process} has nothing to resend"),
        };
    };
    let count = format_count(step.sent_messages().count(), "message", "messages");
    // A replica may be asking for a missing decision for the first time.
    let is_learn = |envelope: &Envelope| envelope.message.kind() == MessageKind::Learn;
    let sends = if step.sent_messages().any(is_learn) {
        "sends"
    } else {
        "resends"
    };
    let summary = format!("{process} {sends} {count}");
    let counted = format!("{process} times out and {sends} {count}.");
    if step
        .sent_messages()
        .any(|other| other.message != first.message)
    {
        return StepDescription {
            text: counted,
            summary,
        };
    }
    let receivers: BTreeSet<ProcessId> = step.sent_messages().map(|envelope| envelope.to).collect();
    let group = format_count(receivers.len(), "node", "nodes");
    let receivers = view.process_list(receivers, &group);
    let label = view.message_notation(&first.message);
    let named = format!("{process} {sends} {label} to {receivers}.");
    let text = first_fitting_narration([named, counted]);
    StepDescription { text, summary }
}
