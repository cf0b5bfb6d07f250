//! Narration of faults, timers and option changes.

use std::collections::BTreeSet;

use crate::narration::actions::action_label;
use crate::narration::hints::too_few_acceptors;
use crate::narration::messages::quoted_label;
use crate::narration::phrases::{Phrases, join_with_and, subject_and_verb};
use crate::narration::visibility::Concept;
use crate::protocol::{OptionChange, ProcessId, SetChange, StableField};
use crate::sim::format::pluralize;
use crate::sim::{Envelope, Machine, Partition, Step, World};

use super::{Description, fit_line, fit_summary};

/// Describes a step whose label says all there is to say.
pub(super) fn labeled(phrases: Phrases<'_>, step: &Step, summary: String) -> Description {
    let text = label(phrases, step) + ".";
    Description { text, summary }
}

/// Returns the action's label, which is already in the view's wording.
fn label(phrases: Phrases<'_>, step: &Step) -> String {
    action_label(phrases.view, &step.before.world, &step.action)
}

pub(super) fn message_fault(
    phrases: Phrases<'_>,
    step: &Step,
    envelope: &Envelope,
    verb: &str,
) -> Description {
    let Envelope { from, to, message } = envelope;
    let kind = message.kind();
    let summary = fit_summary([
        format!("{kind} from {from} to {to} is {verb}"),
        format!("{kind} to {to} is {verb}"),
    ]);
    labeled(phrases, step, summary)
}

pub(super) fn partition(phrases: Phrases<'_>, step: &Step, partition: &Partition) -> Description {
    let listing = format!("Partition: {partition}");
    let unspecific = "The network is partitioned".to_owned();
    let summary = match &partition.groups_by_size()[..] {
        [larger, smaller] => {
            let cut_off = format!("{} cut off", subject_and_verb(smaller));
            let in_full = format!("{cut_off} from {}", join_with_and(larger));
            let is_split = splits_cluster(&step.after.world, partition);
            fit_summary([
                in_full,
                if is_split { cut_off } else { listing },
                unspecific,
            ])
        }
        _ => fit_summary([listing, unspecific]),
    };
    labeled(phrases, step, summary)
}

/// Returns `true` if every process but the clients is on a side of `partition`.
fn splits_cluster(world: &World, partition: &Partition) -> bool {
    let machines = partition.machines();
    world.cluster().processes().all(|process| {
        matches!(process, ProcessId::Client(_))
            || machines.iter().any(|machine| machine.hosts(process))
    })
}

fn hosts_acceptor(machine: Machine) -> bool {
    let mut processes = machine.processes();
    processes.any(|process| matches!(process, ProcessId::Acceptor(_)))
}

pub(super) fn option_change(
    phrases: Phrases<'_>,
    step: &Step,
    change: OptionChange,
) -> Description {
    match change {
        OptionChange::Bugs(SetChange::Add(bug)) => {
            let description = labeled(phrases, step, format!("Inject bug {bug}"));
            if bug.volatile_fields().is_empty() {
                return description;
            }
            description.and("Try it.")
        }
        OptionChange::Bugs(SetChange::Remove(bug)) => {
            labeled(phrases, step, format!("Remove bug {bug}"))
        }
        _ => labeled(phrases, step, format!("Set {change}")),
    }
}

pub(super) fn crash(phrases: Phrases<'_>, step: &Step, machine: Machine) -> Description {
    let description = labeled(phrases, step, format!("{machine} crashes"));
    match too_few_acceptors(&step.after.world) {
        Some(hint) if hosts_acceptor(machine) && phrases.view.shows(Concept::Chosen) => {
            description.and(&hint)
        }
        _ => description,
    }
}

pub(super) fn restart(phrases: Phrases<'_>, step: &Step, machine: Machine) -> Description {
    let outcome = match step.started_election() {
        Some(ballot) => format!(
            ". {} starts an election{}",
            ballot.leader,
            phrases.with_ballot(ballot)
        ),
        None => recovery(phrases, step, machine),
    };
    Description {
        text: format!("{}{outcome}.", label(phrases, step)),
        summary: format!("{machine} restarts"),
    }
}

pub(super) fn wipe(phrases: Phrases<'_>, step: &Step, machine: Machine) -> Description {
    let label = label(phrases, step);
    Description {
        text: phrases.worded(
            format!("{label} and restarts with no ballot_num and no pvalues."),
            format!("{label} and comes back without its promises and votes."),
        ),
        summary: format!("{machine} loses its disk"),
    }
}

/// Returns the clause that says how much of its durable state a restarted machine recovers.
///
/// It is empty if the machine has no disk, or if the learner is meant to find out what is missing.
fn recovery(phrases: Phrases<'_>, step: &Step, machine: Machine) -> String {
    let context = step.after.world.context();
    let fields = machine.processes().flat_map(durable_fields);
    let (kept, lost): (Vec<StableField>, Vec<StableField>) =
        fields.partition(|field| context.config.is_stable(**field));
    // "A0 crashes and restarts" already has its "and".
    let and = if step.before.world.is_machine_up(machine) {
        ". It"
    } else {
        " and"
    };
    match machine {
        Machine::Process(ProcessId::Client(_)) => String::new(),
        Machine::Process(ProcessId::Acceptor(_)) if kept.is_empty() => phrases
            .worded(" with an empty disk", " without its disk")
            .to_owned(),
        _ if phrases.view.conceals_bug(context) => String::new(),
        _ if !lost.is_empty() => phrases
            .worded(
                ", but has lost state that was not on disk",
                ", but has forgotten what it didn't save",
            )
            .to_owned(),
        Machine::Process(ProcessId::Leader(_)) => phrases.worded(
            format!("{and} recovers its ballot_num from disk"),
            String::new(),
        ),
        _ => phrases.worded(
            format!("{and} recovers its state from disk"),
            " with everything it saved on disk".to_owned(),
        ),
    }
}

/// Returns the fields that `process` keeps on disk in correct Paxos.
const fn durable_fields(process: ProcessId) -> &'static [StableField] {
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

pub(super) fn resend(phrases: Phrases<'_>, step: &Step, process: ProcessId) -> Description {
    let Some(first) = step.sent().next() else {
        return Description {
            text: phrases.worded(
                format!("{process} has nothing to resend."),
                format!("{process} has nothing to send again."),
            ),
            summary: format!("{process} has nothing to resend"),
        };
    };
    let count = pluralize(step.sent().count(), "message", "messages");
    let summary = format!("{process} resends {count}");
    let counted = format!("{process} times out and resends {count}.");
    if step.sent().any(|other| other.message != first.message) {
        return Description {
            text: counted,
            summary,
        };
    }
    let receivers: BTreeSet<ProcessId> = step.sent().map(|envelope| envelope.to).collect();
    let group = pluralize(receivers.len(), "node", "nodes");
    let receivers = phrases.processes(receivers, &group);
    let label = quoted_label(phrases, &first.message);
    let named = format!("{process} resends {label} to {receivers}.");
    let text = fit_line([named, counted]);
    Description { text, summary }
}
