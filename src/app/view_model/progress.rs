//! The progress of the run: the last step, the votes and the chosen commands.

use crate::narration::{
    HideableConcept, VoteTable, describe_violation, join_with_and, narrate_step,
};
use crate::protocol::{MessageKind, PValue, Slot};
use crate::sim::{Action, ProcessField, Step, Violation};

use super::RunViewModel;

impl RunViewModel<'_> {
    /// Returns the narration of the last step, unless the view hides that step.
    pub fn last_step_narration(&self) -> Option<String> {
        let step = self.narrated_step()?;
        let is_hidden = match &step.action {
            Action::SetOption(_) => {
                !self.is_interactive() && !self.view.shows_concept(HideableConcept::Rules)
            }
            action => action.envelope().is_some_and(|envelope| {
                self.view.hidden_messages.contains(&envelope.message.kind())
            }),
        };
        (!is_hidden).then(|| narrate_step(self.view, step))
    }

    /// Describes the invariant that the last step violated, if the view may mention it.
    pub fn describe_new_violation(&self) -> Option<String> {
        self.describe_violations_of(self.narrated_step()?)
            .into_iter()
            .next()
    }

    /// Describes each invariant that `step` violated and that the view may mention.
    pub fn describe_violations_of(&self, step: &Step) -> Vec<String> {
        let shows_all = self.narrates_details();
        let violations = step.after.monitor.new_violations();
        violations
            .iter()
            .filter(move |violation| shows_all || matches!(violation, Violation::Conflict(_)))
            .map(|violation| describe_violation(self.view, &step.after.world, violation))
            .collect()
    }

    /// Returns the pvalue that became chosen in the last step, if the view may reveal it.
    pub fn newly_chosen_pvalue(&self) -> Option<PValue> {
        let vote = self.narrated_step()?.after.monitor.newly_chosen_pvalue();
        vote.filter(|_| self.view.shows_concept(HideableConcept::Chosen))
    }

    /// Returns a headline such as `slot 1: A is chosen` for the slot that was chosen last.
    pub fn chosen_headline(&self) -> Option<String> {
        let vote = self
            .run
            .quorum_completing_votes()
            .next()
            .filter(|_| self.view.shows_concept(HideableConcept::Chosen))?;
        let chosen = self.run.history().chosen_commands_in_slot(vote.slot);
        let names: Vec<String> = chosen
            .map(|(command, _)| self.view.command_name(command))
            .collect();
        let verb = if names.len() > 1 { "are" } else { "is" };
        Some(format!(
            "slot {}: {} {verb} chosen",
            vote.slot,
            join_with_and(&names)
        ))
    }

    /// Returns the votes for the slot of the last or the next message, or else for the newest slot.
    ///
    /// Returns `None` before phase 2 has begun, and if the view hides what acceptors accept.
    pub fn focused_slot_vote_table(&self) -> Option<VoteTable> {
        let mut acceptors = self.world().cluster().acceptors();
        let shows_accepted =
            acceptors.any(|id| self.view.shows_field(id.into(), ProcessField::Accepted));
        if !self.shows_votes()
            || !shows_accepted
            || self.view.hidden_messages.contains(&MessageKind::P2a)
        {
            return None;
        }
        let messages = [
            self.run.last_action().and_then(Action::envelope),
            self.selected_message(),
        ];
        let message_slots = messages
            .into_iter()
            .flatten()
            .filter_map(|envelope| envelope.message.slot());
        let slots = message_slots.chain(self.run.history().last_slot());
        // In a lesson, the votes of another slot would mislead.
        let candidates = if self.is_interactive() { usize::MAX } else { 1 };
        slots
            .take(candidates)
            .map(|slot: Slot| VoteTable::new(self.state(), slot))
            .find(|table| !table.rows.is_empty())
    }
}
