//! Narration of faults, timers and option changes.

use std::collections::BTreeSet;

use crate::narration::actions::{action_label, separation};
use crate::narration::hints::too_few_acceptors;
use crate::narration::messages::quoted_label;
use crate::narration::phrases::{Phrases, join_with_and};
use crate::narration::visibility::Concept;
use crate::protocol::{OptionChange, ProcessId, SetChange, StableField};
use crate::sim::format::pluralize;
use crate::sim::{Envelope, Machine, Partition, Step};

use super::{Description, fit_line, fit_summary};

/// Describes a step whose label says all there is to say.
pub(super) fn labeled(phrases: Phrases<'_>, step: &Step, summary: String) -> Description {
    same_in_both(label(phrases, step) + ".", summary)
}

/// Returns the action's label, which is already in the view's wording.
fn label(phrases: Phrases<'_>, step: &Step) -> String {
    action_label(phrases.view, &step.before.world, &step.action)
}

fn same_in_both(text: String, summary: String) -> Description {
    Description {
        notation: text.clone(),
        plain: text,
        summary,
    }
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
    let world = &step.after.world;
    let unspecific = "The network is partitioned".to_owned();
    let splits_cluster = world.cluster().processes().all(|process| {
        let is_listed = partition
            .machines()
            .iter()
            .any(|machine| machine.hosts(process));
        is_listed || matches!(process, ProcessId::Client(_))
    });
    let summary = match &partition.groups_by_size()[..] {
        [larger, smaller] => fit_summary([
            separation(smaller, "cut off", larger),
            if splits_cluster {
                let verb = if smaller.len() == 1 { "is" } else { "are" };
                format!("{} {verb} cut off", join_with_and(smaller))
            } else {
                format!("Partition: {partition}")
            },
            unspecific,
        ]),
        _ => fit_summary([format!("Partition: {partition}"), unspecific]),
    };
    labeled(phrases, step, summary)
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
            description.and("Try it.", "Try it.")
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
            description.and(&hint, &hint)
        }
        _ => description,
    }
}

pub(super) fn restart(phrases: Phrases<'_>, step: &Step, machine: Machine) -> Description {
    let label = label(phrases, step);
    let summary = format!("{machine} restarts");
    if let Some(ballot) = step.started_election() {
        let election = format!("{} starts an election", ballot.leader);
        let with_ballot = phrases.with_ballot(ballot);
        return Description {
            notation: format!("{label}. {election} with ballot {ballot}."),
            plain: format!("{label}. {election}{with_ballot}."),
            summary,
        };
    }
    // "A0 crashes and restarts" already has its "and".
    let and = if step.before.world.is_machine_up(machine) {
        ". It"
    } else {
        " and"
    };
    let (notation, plain) = match recovery(phrases, step, machine) {
        Recovery::Complete => (
            format!("{and} recovers its state from disk"),
            " with everything it saved on disk".to_owned(),
        ),
        Recovery::BallotOnly => (
            format!("{and} recovers its ballot_num from disk"),
            String::new(),
        ),
        Recovery::Partial => (
            ", but has lost state that was not on disk".to_owned(),
            ", but has forgotten what it didn't save".to_owned(),
        ),
        Recovery::EmptyDisk => (
            " with an empty disk".to_owned(),
            " without its disk".to_owned(),
        ),
        Recovery::Unmentioned => (String::new(), String::new()),
    };
    Description {
        notation: format!("{label}{notation}."),
        plain: format!("{label}{plain}."),
        summary,
    }
}

pub(super) fn wipe(phrases: Phrases<'_>, step: &Step, machine: Machine) -> Description {
    let label = label(phrases, step);
    Description {
        notation: format!("{label} and restarts with no ballot_num and no pvalues."),
        plain: format!("{label} and comes back without its promises and votes."),
        summary: format!("{machine} loses its disk"),
    }
}

/// The portion of its durable state that a restarted machine recovers.
enum Recovery {
    Complete,
    /// All that a leader keeps.
    BallotOnly,
    Partial,
    EmptyDisk,
    /// The machine has no disk, or the learner is meant to find out what it lacks.
    Unmentioned,
}

fn recovery(phrases: Phrases<'_>, step: &Step, machine: Machine) -> Recovery {
    let context = step.after.world.context();
    let fields: Vec<StableField> = machine
        .processes()
        .flat_map(durable_fields)
        .copied()
        .collect();
    let is_stable = |field: &StableField| context.config.is_stable(*field);
    if fields.is_empty() {
        return Recovery::Unmentioned;
    }
    let is_acceptor = matches!(machine, Machine::Process(ProcessId::Acceptor(_)));
    if is_acceptor && !fields.iter().any(is_stable) {
        return Recovery::EmptyDisk;
    }
    if phrases.view.conceals_bug(context) {
        return Recovery::Unmentioned;
    }
    if !fields.iter().all(is_stable) {
        return Recovery::Partial;
    }
    match machine {
        Machine::Process(ProcessId::Leader(_)) => Recovery::BallotOnly,
        _ => Recovery::Complete,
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
            notation: format!("{process} has nothing to resend."),
            plain: format!("{process} has nothing to send again."),
            summary: format!("{process} has nothing to resend"),
        };
    };
    let count = pluralize(step.sent().count(), "message", "messages");
    let summary = format!("{process} resends {count}");
    let counted = format!("{process} times out and resends {count}.");
    if step.sent().any(|other| other.message != first.message) {
        return same_in_both(counted, summary);
    }
    let receivers: BTreeSet<ProcessId> = step.sent().map(|envelope| envelope.to).collect();
    let group = pluralize(receivers.len(), "node", "nodes");
    let receivers = phrases.processes(receivers, &group);
    let label = quoted_label(phrases, &first.message);
    let named = format!("{process} resends {label} to {receivers}.");
    same_in_both(fit_line([named, counted]), summary)
}
