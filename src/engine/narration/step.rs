//! Narration of steps, in the present tense.
//!
//! Each role's module turns a step into a [`StepDescription`], which holds its narration and a
//! short summary. The screen colors whole words, so a node name, ballot or command must never be
//! part of a longer word. No sentence begins with the article "A", which is also a command's name.

use std::fmt;

use super::actions::action_label;
use super::description::{SUMMARY_WIDTH, StepDescription};
use super::roles::{acceptor, client, leader, replica};
use super::view_options::{HideableConcept, ViewOptions};
use super::violation::slot_of_violation;
use super::{environment, garbage_collection};
use crate::engine::protocol::{ProcessId, Slot};
use crate::engine::sim::{Action, Envelope, NotEnabled, State, Step};
use crate::engine::wording::truncate;

/// The narration of a step, split into what happens and what correct Paxos would have done.
/// `Display` writes both parts.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StepNarration {
    /// What happens.
    pub text: String,
    /// What correct Paxos would have done instead. This is set only for the first step of a run
    /// that differs from correct Paxos, for example because of an injected bug.
    pub in_correct_paxos: Option<String>,
}

impl StepNarration {
    /// Returns the same narration as [`narrate_step`], but with its two parts kept separate.
    pub fn of(view: &ViewOptions, step: &Step) -> Self {
        let text = describe_step(view, step).text;
        Self { in_correct_paxos: describe_correct_step(view, step, &text), text }
    }
}

impl fmt::Display for StepNarration {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.in_correct_paxos {
            Some(correct) => write!(f, "{} In correct Paxos: {correct}", self.text),
            None => f.write_str(&self.text),
        }
    }
}

/// Returns what happens in `step`, most important fact first.
///
/// The text is never empty and nearly always fits in 72 columns. It may be longer the first time
/// that an injected bug changes a step, because it then also says what correct Paxos would have
/// done. That part is left out if it would repeat the narration, or if `view` hides which rules are
/// off.
pub fn narrate_step(view: &ViewOptions, step: &Step) -> String {
    StepNarration::of(view, step).to_string()
}

/// If `step` is the first to differ from correct Paxos, returns the narration that the correct step
/// would have had. Any leading sentences that it shares with the actual `narration` are left out.
fn describe_correct_step(view: &ViewOptions, step: &Step, narration: &str) -> Option<String> {
    if !view.shows_concept(HideableConcept::RuleChanges)
        || step.before.monitor.has_deviated_from_correct_paxos()
        || environment::resets_diskless_replica(step)
    {
        return None;
    }
    let correct = describe_step(view, &step.replay_without_bugs()?).text;
    (correct != narration).then(|| without_common_leading_sentences(&correct, narration).to_owned())
}

/// Returns `text` without the leading sentences that it shares with `other`.
fn without_common_leading_sentences<'a>(text: &'a str, other: &str) -> &'a str {
    let common_len: usize = text
        .split_inclusive(". ")
        .zip(other.split_inclusive(". "))
        .take_while(|(left, right)| left == right)
        .map(|(sentence, _)| sentence.len())
        .sum();
    &text[common_len..]
}

/// Summarizes `step` in at most 32 columns, such as `A2 adopts 0.0`.
pub fn summarize_step(view: &ViewOptions, step: &Step) -> String {
    truncate(&describe_step(view, step).summary, SUMMARY_WIDTH)
}

/// Returns the slot that `step` is about, if any. If the step violates an invariant in some slot,
/// this is that slot. Otherwise, if the step's narration names slots, this is one of them.
///
/// Unless the step's [`StepDescription`] has a slot, this is the slot of the
/// message that the step acts on, or else the highest slot in the messages that it sends.
pub(crate) fn slot_of_step(view: &ViewOptions, step: &Step) -> Option<Slot> {
    let slot_of = |Envelope { message, .. }: &Envelope| {
        message.slot().or_else(|| Some(message.reported_pvalues()?.last()?.slot))
    };
    let violated = step.after.monitor.new_violations().first().and_then(slot_of_violation);
    violated
        .or_else(|| describe_step(view, step).slot)
        .or_else(|| slot_of(step.action.envelope()?))
        .or_else(|| step.sent_messages().filter_map(slot_of).max())
}

/// Returns the narration that `action` would have in `state`, or why it is not enabled.
///
/// This applies the action to a copy of the state, so it costs as much as a step.
pub fn preview_action_narration(
    view: &ViewOptions,
    state: &State,
    action: &Action,
) -> StepNarration {
    let text = match state.step(action.clone()) {
        Ok(step) => return StepNarration::of(view, &step),
        Err(NotEnabled::ReceiverDown(process)) => {
            format!("The message can't be delivered while {process} is down.")
        }
        Err(NotEnabled::Partitioned { from, to }) => {
            format!("The message can't be delivered while {from} is cut off from {to}.")
        }
        Err(reason) => format!("That is not possible: {reason}."),
    };
    StepNarration { text, in_correct_paxos: None }
}

fn describe_step(view: &ViewOptions, step: &Step) -> StepDescription {
    let description = describe_without_garbage_collection(view, step);
    garbage_collection::add_to_description(view, step, description)
}

fn describe_without_garbage_collection(view: &ViewOptions, step: &Step) -> StepDescription {
    match &step.action {
        Action::Submit(id, _) | Action::Resubmit(id, _) => {
            client::describe_client_step(view, step, *id)
        }
        Action::StartElection(id) | Action::Timeout(id) | Action::Ping(id) => {
            leader::describe_leader_step(view, step, *id)
        }
        Action::StartElectionWith(ballot) => {
            leader::describe_leader_step(view, step, ballot.leader)
        }
        Action::Propose(proposal) => leader::describe_leader_step(view, step, proposal.leader),
        Action::Deliver(envelope) => match envelope.to {
            ProcessId::Client(id) => client::describe_client_step(view, step, id),
            ProcessId::Replica(id) => replica::describe_replica_step(view, step, id),
            ProcessId::Leader(id) => leader::describe_leader_step(view, step, id),
            ProcessId::Acceptor(id) => acceptor::describe_acceptor_step(view, step, id),
        },
        Action::Drop(envelope) => {
            environment::describe_message_fault(view, step, envelope, "dropped")
        }
        Action::Duplicate(envelope) => {
            environment::describe_message_fault(view, step, envelope, "duplicated")
        }
        Action::Restart(machine) => environment::describe_restart(view, step, *machine),
        Action::Wipe(machine) => environment::describe_disk_wipe(view, step, *machine),
        Action::Resend(process) => environment::describe_resend(view, step, *process),
        Action::ResendP1a(leader, acceptor) => {
            environment::describe_p1a_resend(step, *leader, *acceptor)
        }
        Action::Partition(partition) => environment::describe_partition(view, step, partition),
        Action::Heal => environment::describe_heal(view, step),
        Action::Crash(_) | Action::Slow(_) | Action::Wait => {
            let summary = action_label(view, &step.before.world, &step.action);
            environment::describe_action_only(view, step, summary)
        }
        Action::SetOption(change) => environment::describe_option_change(view, step, *change),
    }
}
