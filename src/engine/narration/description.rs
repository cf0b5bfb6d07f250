//! Each step has a narration and a short summary. This module has the helpers that all roles use to
//! write them.

use super::ViewOptions;
use super::phrases::NARRATION_WIDTH;
use crate::engine::protocol::{CommandId, ProcessId, Slot};
use crate::engine::wording::first_that_fits;

/// Maximum width of a step's summary, in columns.
pub const SUMMARY_WIDTH: usize = 32;

/// Describes the reply to `learn`, which asks a replica or a leader for the decision of `slot`.
pub(super) fn describe_reply_to_learn(
    view: &ViewOptions,
    id: ProcessId,
    slot: Slot,
    decision: Option<CommandId>,
) -> StepDescription {
    let Some(command) = decision else {
        return StepDescription::new(
            format!("{id} has no decision for slot {slot} and does not reply."),
            format!("{id} has no decision to send"),
        );
    };
    let name = view.command_name(command);
    StepDescription::new(
        format!("{id} replies with decision({slot}, {name})."),
        format!("{id} sends decision({slot}, {name})"),
    )
}

/// The narration and the summary of one step.
pub(super) struct StepDescription {
    /// The narration, in full sentences.
    pub(super) text: String,
    /// A line for the screen's list of events, without a period.
    pub(super) summary: String,
    /// The slot that the text is about. `None` leaves the choice to
    /// [`slot_of_step`](super::slot_of_step), which takes the slot from the step's messages.
    pub(super) slot: Option<Slot>,
}

impl StepDescription {
    pub(super) const fn new(text: String, summary: String) -> Self {
        Self { text, summary, slot: None }
    }

    /// Describes a step in which `process` receives a message and does nothing worth narrating.
    pub(super) fn for_ignored_message(process: impl Into<ProcessId>) -> Self {
        let process = process.into();
        Self::new(format!("{process} ignores the message."), format!("{process} ignores a message"))
    }

    /// Records that the text is about `slot`.
    pub(super) fn about(self, slot: impl Into<Option<Slot>>) -> Self {
        Self { slot: slot.into(), ..self }
    }

    /// Appends `sentence` to the text.
    pub(super) fn with_sentence(mut self, sentence: &str) -> Self {
        self.text = format!("{} {sentence}", self.text);
        self
    }
}

/// Returns the first of `candidates` that fits the narration line, or else the last.
pub(super) fn first_fitting_narration(candidates: impl IntoIterator<Item = String>) -> String {
    first_that_fits(NARRATION_WIDTH, candidates)
}

/// Returns the first of `candidates` that fits the event list, or else the last.
pub(super) fn first_fitting_summary(candidates: impl IntoIterator<Item = String>) -> String {
    first_that_fits(SUMMARY_WIDTH, candidates)
}

/// Joins two clauses into a sentence, with "because" if the line has room and a colon otherwise.
pub(super) fn join_effect_and_cause(effect: &str, cause: &str) -> String {
    first_fitting_narration([format!("{effect} because {cause}."), format!("{effect}: {cause}.")])
}
