//! The lines of narration below the cluster.

use StatusLineTopic::{Caption, Chosen, Explanation, Last, Next, Note, Violation};
use itertools::{Itertools, chain};

use super::history::RunHistory;
use super::moment::Moment;
use crate::narration::{
    HideableConcept, describe_action, lagging_replica_remark, loss_remark, narrate_step,
    outdated_leaders, pending_configuration_remark, preview_action_narration, repair_advice,
    reproposal_remark, standstill_reason, takeover_remark, timed_stall_hint,
};
use crate::protocol::CommandId;
use crate::sim::{Action, Step};

const FIRST_STEP_ADVICE: &str =
    "The cluster has just started. Press <kbd>Space</kbd> to take a step.";

const FULL_RUN_ADVICE: &str =
    "This run is full. Press <kbd>z</kbd> to go on in a fresh run with the same settings.";

const RETRY_AT_ONCE_REMARK: &str =
    "Preempted leaders retry at once, as in the PMMC paper. <kbd>D</kbd> ends the duel.";

const NEW_BRANCH_REMARK: &str =
    "This starts a new branch. The earlier one is in the jump list (<kbd>j</kbd>).";

const NEW_COMMAND_REMARK: &str =
    "The old leader needs a command to propose before it can be rejected.";

const MISSED_P1A_REMARK: &str =
    "Lamport's acceptor would vote without the p1a. Try :option p2a at_least";

/// A line of status text below the cluster.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct StatusLine {
    /// The kind of line, which determines its label and style.
    pub kind: StatusLineTopic,
    /// The text, without its label. A scene writes a key as `<kbd>g</kbd>`, for the app to name.
    pub text: String,
}

/// The kind of a [`StatusLine`].
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum StatusLineTopic {
    /// The last step.
    Last,
    /// The last step, which made this command chosen.
    Chosen(CommandId),
    /// The invariant that the last step violated.
    Violation,
    /// The step that Space takes.
    Next,
    /// A note about the state, such as the lack of a quorum.
    Note,
    /// The caption of the current step.
    Caption,
    /// The explanation of an open menu or prompt, or of a stall. It is always shown in full.
    Explanation,
    /// Feedback on the last key press.
    Notice,
}

impl StatusLineTopic {
    /// Returns `true` if the line tells of the last step.
    pub const fn is_last_step(self) -> bool {
        matches!(self, Self::Last | Self::Chosen(_) | Self::Violation)
    }

    /// Returns the label that prefixes the line, or an empty string.
    pub const fn label(self) -> &'static str {
        match self {
            Self::Last | Self::Chosen(_) | Self::Violation => "Last:",
            Self::Next => "Next:",
            Self::Note => "Note:",
            Self::Caption | Self::Explanation | Self::Notice => "",
        }
    }
}

impl StatusLine {
    pub(crate) fn new(kind: StatusLineTopic, text: impl Into<String>) -> Self {
        Self {
            kind,
            text: text.into(),
        }
    }
}

/// What the narration adds to the last and the next step.
#[derive(Clone, Copy)]
pub(super) struct Commentary {
    /// What the next step will lead to.
    pub(super) outcome: bool,
    /// Why the run has come to a halt, and who is no longer in charge.
    pub(super) stalls: bool,
    /// Remarks on the cluster.
    pub(super) notes: bool,
}

/// Returns the caption, the narration of `step` and, on a page that `has_plot`, the reason for a stall.
pub(super) fn page_lines(
    moment: &Moment<'_>,
    history: &RunHistory<'_>,
    step: Option<&Step>,
    has_plot: bool,
) -> Vec<StatusLine> {
    let shows_rules = moment.view.shows_concept(HideableConcept::Rules);
    let step = step.filter(|step| shows_rules || !matches!(step.action, Action::SetOption(_)));
    let mut lines = caption_and_last_step(history, step);
    if has_plot {
        lines.extend(stall_hint(moment).map(|hint| StatusLine::new(Note, hint)));
    }
    lines
}

/// Returns the caption, the narration of `step`, the Next line and a note.
pub(super) fn interactive_lines(
    moment: &Moment<'_>,
    history: &RunHistory<'_>,
    step: Option<&Step>,
    commentary: Commentary,
) -> Vec<StatusLine> {
    let mut lines = caption_and_last_step(history, step);
    if commentary.notes && moment.run.step_number() == 0 {
        lines.push(StatusLine::new(Last, FIRST_STEP_ADVICE));
    }
    if moment.run.is_full() && moment.run.steps_ahead() == 0 {
        lines.push(StatusLine::new(Explanation, FULL_RUN_ADVICE));
        return lines;
    }
    let (view, world) = (&moment.view.marking_commands(), moment.run.world());
    if let Some(action) = moment.next_action {
        let text = match action
            .envelope()
            .map(|envelope| world.check_deliverable(envelope))
        {
            Some(Err(obstacle)) if matches!(action, Action::Deliver(_)) => obstacle.to_string(),
            _ if commentary.outcome => preview_action_narration(view, moment.run.state(), action),
            _ => describe_action(view, world, action),
        };
        lines.push(StatusLine::new(Next, text));
    }
    if let Some(explanation) = stall_explanation(moment).filter(|_| commentary.stalls) {
        lines.push(StatusLine::new(Explanation, explanation));
    } else if commentary.notes {
        let note = note_on_the_cluster(moment)
            .or_else(|| remark_on_outdated_leader(moment).filter(|_| commentary.stalls));
        lines.extend(note.map(|it| StatusLine::new(Note, it)));
    }
    if moment.run.has_just_branched() {
        lines.push(StatusLine::new(Note, NEW_BRANCH_REMARK));
    }
    lines
}

/// Returns why the run has come to a halt, if it has.
fn stall_hint(moment: &Moment<'_>) -> Option<String> {
    match moment.run.clock().zip(moment.now) {
        Some((clock, now)) => timed_stall_hint(moment.run.state(), clock, now),
        None if moment.next_action.is_some() => None,
        None => standstill_reason(moment.run.state()),
    }
}

/// Returns why the run has come to a halt, if it has, and what would help.
fn stall_explanation(moment: &Moment<'_>) -> Option<String> {
    let Some(hint) = stall_hint(moment) else {
        let mut outdated = outdated_leaders(moment.run.world());
        let id = outdated.next().filter(|_| moment.next_action.is_none())?.id;
        return Some(format!(
            "{id} still thinks it is active. Only a rejected p2a will tell it otherwise."
        ));
    };
    Some(
        chain(
            [hint],
            repair_advice(moment.run.state(), moment.run.clock()),
        )
        .join(" "),
    )
}

fn note_on_the_cluster(moment: &Moment<'_>) -> Option<String> {
    let (view, world) = (&moment.view.marking_commands(), moment.run.world());
    remark_on_last_step(moment)
        .or_else(|| pending_configuration_remark(view, world))
        .or_else(|| lagging_replica_remark(world))
}

fn remark_on_outdated_leader(moment: &Moment<'_>) -> Option<String> {
    outdated_leaders(moment.run.world()).next()?;
    let is_new_command = matches!(moment.run.last_action()?, Action::Submit(..));
    is_new_command.then(|| NEW_COMMAND_REMARK.to_owned())
}

fn remark_on_last_step(moment: &Moment<'_>) -> Option<String> {
    let step = moment.run.last_step()?;
    if step.retries_at_once() {
        return Some(RETRY_AT_ONCE_REMARK.to_owned());
    }
    if step.rejects_higher_p2a() {
        return Some(MISSED_P1A_REMARK.to_owned());
    }
    let steps = moment.run.past_steps_newest_first().map(|(_, step)| step);
    let view = &moment.view.marking_commands();
    let remarks = [
        takeover_remark(view, step),
        loss_remark(steps),
        reproposal_remark(view, step),
    ];
    remarks
        .into_iter()
        .flatten()
        .reduce(|text, next| format!("{text} {next}"))
}

fn caption_and_last_step(history: &RunHistory<'_>, step: Option<&Step>) -> Vec<StatusLine> {
    let caption = history.run.caption().map(|it| StatusLine::new(Caption, it));
    chain(caption, step.and_then(|it| last_step_line(history, it))).collect()
}

fn last_step_line(history: &RunHistory<'_>, step: &Step) -> Option<StatusLine> {
    let view = &history.view.marking_commands();
    if let Some(violation) = history.describe_violations_of(step).first() {
        return Some(StatusLine::new(Violation, violation));
    }
    let message = step.action.envelope().map(|it| it.message.kind());
    if message.is_some_and(|kind| view.hidden_messages.contains(&kind)) {
        return None;
    }
    let kind = match step.after.monitor.newly_chosen_pvalue() {
        Some(vote) if view.shows_concept(HideableConcept::Chosen) => Chosen(vote.command),
        Some(_) | None => Last,
    };
    Some(StatusLine::new(kind, narrate_step(view, step)))
}
