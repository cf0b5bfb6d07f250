//! Notes that tell the user which messages were lost because of a crash or a partition.
//!
//! A message is lost if it is sent to a crashed machine or over a cut link. A message that was
//! already in flight is not lost: it waits for the restart or the heal.

use itertools::Itertools;

use super::description::first_fitting_narration;
use crate::engine::sim::{ActionClass, Envelope, Machine, Step};
use crate::engine::wording::{format_count, join_with_and};

/// Returns a note on lost messages if the last step is a restart, a heal, or the first step of the
/// run to lose a message.
///
/// `steps` is the run so far, newest step first.
pub fn loss_note<'a>(mut steps: impl Iterator<Item = &'a Step>) -> Option<String> {
    let last = steps.next()?;
    match last.action.class() {
        ActionClass::Restart(machine) => missed_while_down_note(machine, steps),
        ActionClass::NetworkRepair => lost_in_partition_note(steps),
        ActionClass::ProcessInitiative(_)
        | ActionClass::Retransmission(_)
        | ActionClass::Ping(_)
        | ActionClass::Delivery(_) => first_loss_note(last, steps),
        ActionClass::Loss(_)
        | ActionClass::Duplication(_)
        | ActionClass::Crash(_)
        | ActionClass::LinkCut
        | ActionClass::Slowdown(_)
        | ActionClass::OptionChangeOrWait => None,
    }
}

fn first_loss_note<'a>(last: &Step, mut earlier: impl Iterator<Item = &'a Step>) -> Option<String> {
    let Envelope { to, message, .. } = last.lost_messages().next()?;
    if earlier.any(|step| step.lost_messages().next().is_some()) {
        return None;
    }
    let (world, kind) = (&last.after.world, message.kind());
    // Name the receiver, because the step may send the same message to others, who do get it.
    let loss = if world.is_up(*to) {
        format!("The {kind} to {to} is lost on a cut link.")
    } else {
        format!("{to} is down, so the {kind} to {to} is lost.")
    };
    if world.network().all_copies().any(|envelope| envelope.to == *to && world.is_held(envelope)) {
        return Some(first_fitting_narration([
            format!("{loss} Older messages to {to} are held."),
            format!("{loss} Older messages are held."),
        ]));
    }
    Some(loss)
}

fn missed_while_down_note<'a>(
    machine: Machine,
    earlier: impl Iterator<Item = &'a Step>,
) -> Option<String> {
    let outage = earlier.take_while(|step| !step.after.world.is_machine_up(machine));
    let lost = outage.flat_map(Step::lost_messages);
    let kinds =
        lost.filter(|envelope| machine.hosts(envelope.to)).map(|envelope| envelope.message.kind());
    let counts = kinds.sorted().dedup_with_count().collect_vec();
    let total: usize = counts.iter().map(|(count, _)| count).sum();
    if total == 0 {
        return None;
    }
    let by_kind = counts.iter().map(|&(count, kind)| {
        format_count(count, &format!("{kind} message"), &format!("{kind} messages"))
    });
    let wordings = [join_with_and(by_kind), format_count(total, "message", "messages")];
    Some(first_fitting_narration(
        wordings.map(|missed| format!("While it was down, {machine} missed {missed}.")),
    ))
}

fn lost_in_partition_note<'a>(earlier: impl Iterator<Item = &'a Step>) -> Option<String> {
    let partitioned = earlier.take_while(|step| step.after.world.partition().is_some());
    let lost_on_cut_links = |step: &Step| {
        let is_cut =
            |envelope: &&Envelope| !step.after.world.is_link_intact(envelope.from, envelope.to);
        step.lost_messages().filter(is_cut).count()
    };
    let lost = match partitioned.map(lost_on_cut_links).sum() {
        0_usize => return None,
        1 => "1 message was".to_owned(),
        count => format!("{count} messages were"),
    };
    Some(format!("{lost} lost on cut links. Timers resend unanswered requests."))
}
