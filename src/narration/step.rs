//! Narration of steps, in the present tense.
//!
//! Each role's module turns a step into a [`Description`], which holds its narration and its event
//! summary. Node names, ballots and commands are always separate words, so that the
//! screen can color them, and no sentence begins with the article "A".

mod acceptor;
mod client;
mod environment;
mod leader;
mod reconfiguration;
mod replica;

use unicode_width::UnicodeWidthStr;

use crate::protocol::ProcessId;
use crate::sim::{Action, NotEnabled, State, Step};

use super::phrases::{NARRATION_WIDTH, Phrases, fit};
use super::view_options::ViewOptions;
use super::visibility::Concept;

/// Maximum width of an event summary, in columns.
pub const SUMMARY_WIDTH: usize = 32;

/// Returns what happens in `step`, most important fact first, for the "Last" line.
///
/// The text is never empty and nearly always fits [`NARRATION_WIDTH`]. The exception is the first
/// step that an injected bug changes: there it goes on to say what correct Paxos would have done,
/// unless the view hides [`Concept::Rules`].
pub fn narrate(view: &ViewOptions, step: &Step) -> String {
    let actual = describe(view, step).text;
    if !view.shows(Concept::Rules) || step.before.monitor.has_deviated() {
        return actual;
    }
    let Some(correct_step) = step.replay_without_bugs() else {
        return actual;
    };
    let correct = describe(view, &correct_step).text;
    if correct == actual {
        return actual;
    }
    let difference = without_common_sentences(&correct, &actual);
    format!("{actual} In correct Paxos: {difference}")
}

/// Returns `text` without the leading sentences that it shares with `other`.
fn without_common_sentences<'a>(text: &'a str, other: &str) -> &'a str {
    let common_len: usize = text
        .split_inclusive(". ")
        .zip(other.split_inclusive(". "))
        .take_while(|(left, right)| left == right)
        .map(|(sentence, _)| sentence.len())
        .sum();
    &text[common_len..]
}

/// Summarizes `step` in at most [`SUMMARY_WIDTH`] columns, such as `A2 adopts 0.0`.
pub fn summarize(view: &ViewOptions, step: &Step) -> String {
    let mut summary = describe(view, step).summary;
    if summary.width() <= SUMMARY_WIDTH {
        return summary;
    }
    while summary.width() >= SUMMARY_WIDTH {
        summary.pop();
    }
    summary + "…"
}

/// Returns the narration that `action` would have in `state`, or why it is not enabled.
///
/// This applies the action to a copy of the state, so it costs as much as a step.
pub fn forecast_action(view: &ViewOptions, state: &State, action: &Action) -> String {
    if let Action::StartElection(leader) = action
        && state.world.leader(*leader).is_none()
    {
        // A lesson adds a leader to the cluster when it is first told to run.
        return format!("{leader} joins and starts an election.");
    }
    match state.step(action.clone()) {
        Ok(step) => narrate(view, &step),
        Err(NotEnabled::ReceiverDown(process)) => {
            format!("The message can't be delivered while {process} is down.")
        }
        Err(NotEnabled::Partitioned { from, to }) => {
            format!("The message can't be delivered while {from} is cut off from {to}.")
        }
        Err(reason) => format!("That is not possible: {reason}."),
    }
}

fn describe(view: &ViewOptions, step: &Step) -> Description {
    let phrases = Phrases::new(view, &step.after.world);
    if let Some(description) = reconfiguration::describe(phrases, step) {
        return description;
    }
    match &step.action {
        Action::Request(id, _) | Action::RetryRequest(id, _) => {
            client::describe(phrases, step, *id)
        }
        Action::StartElection(id) | Action::Timeout(id) | Action::Ping(id) => {
            leader::describe(phrases, step, *id)
        }
        Action::StartElectionWith(ballot) => leader::describe(phrases, step, ballot.leader),
        Action::Propose(proposal) => leader::describe(phrases, step, proposal.leader),
        Action::Deliver(envelope) => match envelope.to {
            ProcessId::Client(id) => client::describe(phrases, step, id),
            ProcessId::Replica(id) => replica::describe(phrases, step, id),
            ProcessId::Leader(id) => leader::describe(phrases, step, id),
            ProcessId::Acceptor(id) => acceptor::describe(phrases, step, id),
        },
        Action::Drop(envelope) => environment::message_fault(phrases, step, envelope, "dropped"),
        Action::Duplicate(envelope) => {
            environment::message_fault(phrases, step, envelope, "duplicated")
        }
        Action::Crash(machine) => environment::crash(phrases, step, *machine),
        Action::Restart(machine) => environment::restart(phrases, step, *machine),
        Action::Wipe(machine) => environment::wipe(phrases, step, *machine),
        Action::Resend(process) => environment::resend(phrases, step, *process),
        Action::Partition(partition) => environment::partition(phrases, step, partition),
        Action::Heal => environment::labeled(phrases, step, "The partition heals".to_owned()),
        Action::SetOption(change) => environment::option_change(phrases, step, *change),
    }
}

/// The texts for one step.
struct Description {
    /// Full sentences, in the view's wording.
    text: String,
    /// A line for the event list, in notation and without a period.
    summary: String,
}

impl Description {
    /// Describes a step in which `process` runs no branch that has a sentence of its own.
    fn ignored(process: impl Into<ProcessId>) -> Self {
        let process = process.into();
        Self {
            text: format!("{process} ignores the message."),
            summary: format!("{process} ignores a message"),
        }
    }

    /// Appends `sentence` to the text.
    fn and(mut self, sentence: &str) -> Self {
        self.text = format!("{} {sentence}", self.text);
        self
    }
}

/// Returns the first of `candidates` that fits the narration line, or else the last.
fn fit_line<const N: usize>(candidates: [String; N]) -> String {
    fit(NARRATION_WIDTH, candidates)
}

/// Returns the first of `candidates` that fits the event list, or else the last.
fn fit_summary<const N: usize>(candidates: [String; N]) -> String {
    fit(SUMMARY_WIDTH, candidates)
}

/// Joins two clauses into a sentence, with "because" if the line has room and a colon otherwise.
fn because(effect: &str, cause: &str) -> String {
    fit_line([
        format!("{effect} because {cause}."),
        format!("{effect}: {cause}."),
    ])
}
