//! Moving through a run: taking steps, selecting messages, and going back.

use std::time::Duration;

use crate::app::keymap::{Intent, move_selection};
use crate::app::view_model::MessageState;
use crate::app::{AppEvent, Exit, InputError, UpdateResult};
use crate::narration::{Concept, Framing, stuck_hint, summarize};
use crate::sim::{Action, Envelope, NotEnabled, Workload};
use crate::timeline::{NodeId, RunTree};

use super::task::TaskAttempt;
use super::{RunMode, RunScreen};

impl RunScreen {
    /// Returns the action that Space applies unless the user selects a message.
    pub(super) fn default_action(&self) -> Option<Action> {
        if self.attempt().is_some() || self.is_demo_over() {
            return None;
        }
        if let Some(action) = self
            .queued
            .front()
            .or(self.run.next_action_skipping_undone())
        {
            return Some(action.clone());
        }
        if self.run.clock().is_some() {
            return self.run.next_timed().map(|(_, action)| action);
        }
        let workload = match self.mode {
            RunMode::Sandbox => Workload::Continuous,
            _ => Workload::Manual,
        };
        if self.view.framing == Framing::TicketOffices {
            // The story has no leaders yet, so only the buyers' requests are delivered.
            let mut deliverable = self.run.world().deliverable();
            return deliverable
                .find(|envelope| {
                    self.view.shows_message(envelope) && envelope.message.slot().is_none()
                })
                .cloned()
                .map(Action::Deliver);
        }
        self.run.suggested_action(workload)
    }

    pub(super) fn step(&mut self) -> UpdateResult {
        if self.attempt().is_some_and(TaskAttempt::is_at_dead_end) {
            self.undo_to_solvable_state();
            return Ok(None);
        }
        if let Some(action) = self.next_action.clone() {
            return self.take(&action);
        }
        let hint = stuck_hint(self.run.world());
        match self.mode {
            RunMode::Task(_) => Err(InputError::NoMessageSelected),
            RunMode::Sandbox => Err(InputError::NoNextAction { hint }),
            RunMode::Scratch | RunMode::Demo { .. } => {
                Ok(Some(AppEvent::CloseScreen(Exit::Closed)))
            }
        }
    }

    /// Applies one action as the next step of the run.
    pub(super) fn take(&mut self, action: &Action) -> UpdateResult {
        if let Some(Err(error)) = self
            .attempt()
            .map(|attempt| attempt.task.check_allowed(&self.run, action))
        {
            return Err(error.into());
        }
        let rest_of_queue = (self.queued.pop_front().as_ref() == Some(action))
            .then(|| std::mem::take(&mut self.queued));
        let is_due = rest_of_queue.is_none()
            && self.run.next_action() != Some(action)
            && self.run.next_timed().is_some_and(|(_, due)| due == *action);
        let result = if is_due {
            self.run.step_timed().map(|_| self.forget_steps_ahead())
        } else {
            self.apply(action)
        };
        self.queued = rest_of_queue.unwrap_or_default();
        self.finish(result)
    }

    pub(super) fn apply(&mut self, action: &Action) -> Result<(), NotEnabled> {
        let is_recorded = self.run.next_action() == Some(action);
        let starts_branch = !is_recorded && self.run.steps_ahead() > 0;
        match self.now().filter(|_| !is_recorded) {
            Some(now) => self.run.apply_at(now, action.clone())?,
            None => self.run.apply(action.clone())?,
        }
        self.autoplay.waited = Duration::ZERO;
        if !is_recorded {
            self.forget_steps_ahead();
        }
        if !is_recorded && matches!(self.mode, RunMode::Demo { .. }) {
            self.mode = RunMode::Scratch;
        }
        if starts_branch && let Some(step) = self.run.last_step() {
            let name = summarize(&self.view, step);
            self.run.set_branch_name(self.run.current(), &name);
        }
        if self
            .run
            .last_step()
            .is_some_and(|step| step.started_election().is_some())
        {
            // From now on, one command can be accepted in two ballots.
            self.view.reveal(Concept::Ballots);
        }
        if matches!(self.mode, RunMode::Scratch) {
            self.reveal(action);
        }
        Ok(())
    }

    /// A new step may coincide with one of an earlier run, whose continuation must not come back.
    fn forget_steps_ahead(&mut self) {
        if matches!(self.mode, RunMode::Sandbox) {
            self.run.clear_redo();
        }
    }

    /// Makes the processes and the kind of message that `action` involves visible.
    fn reveal(&mut self, action: &Action) {
        if self.view.framing == Framing::TicketOffices {
            return;
        }
        for process in action.involved_processes() {
            self.view.reveal_process(process);
        }
        if let Some(envelope) = action.message() {
            self.view.hidden_messages.remove(&envelope.message.kind());
        }
    }

    pub(super) fn finish(&mut self, result: Result<(), NotEnabled>) -> UpdateResult {
        if result.is_err() {
            self.queued.clear();
        }
        self.refresh();
        match result {
            Err(error) => Err(error.into()),
            Ok(())
                if self
                    .attempt()
                    .is_some_and(|attempt| attempt.task.is_solved(&self.run)) =>
            {
                Ok(Some(AppEvent::CloseScreen(Exit::Solved)))
            }
            Ok(()) => Ok(None),
        }
    }

    /// Updates everything that depends on the current state.
    pub(super) fn refresh(&mut self) {
        self.has_unsaved_changes = true;
        self.autoplay.waited = Duration::ZERO;
        if let RunMode::Task(attempt) = &mut self.mode {
            attempt.restart_search(&self.run);
        }
        self.next_action = self.default_action();
        if let (RunMode::Scratch, Some(action)) = (&self.mode, self.next_action.clone()) {
            self.reveal(&action);
        }
    }

    pub(super) fn navigate(&mut self, movement: impl FnOnce(&mut RunTree)) -> UpdateResult {
        movement(&mut self.run);
        self.queued.clear();
        self.finish(Ok(()))
    }

    pub(in crate::app) fn go_to_step(&mut self, step: u32) -> UpdateResult {
        let (step, last) = (step.max(self.first_step), self.run.branch_length());
        if step > last {
            return Err(InputError::NoSuchStep { step, last });
        }
        self.navigate(|run| run.jump_to_step(step))
    }

    pub(in crate::app) fn go_to_node(&mut self, node: NodeId) -> UpdateResult {
        self.navigate(|run| run.jump(node))
    }

    pub(super) fn back(&mut self) -> UpdateResult {
        if !self.has_progressed() {
            return match self.mode {
                RunMode::Sandbox => Err(InputError::AtFirstStep),
                _ => Ok(Some(AppEvent::CloseScreen(Exit::WentBack))),
            };
        }
        let result = self.navigate(|run| _ = run.undo());
        if matches!(self.mode, RunMode::Scratch) && !self.has_progressed() {
            return Ok(Some(AppEvent::CloseScreen(Exit::WentBack)));
        }
        result
    }

    /// Returns to the first step. Space then starts afresh instead of repeating the recorded steps.
    pub(super) fn reset(&mut self) -> UpdateResult {
        let first_step = self.first_step;
        if !matches!(self.mode, RunMode::Sandbox) {
            return self.go_to_step(first_step);
        }
        let timing = self.run.clock().map(|clock| clock.settings().clone());
        self.run.jump_to_start();
        self.run.clear_redo();
        self.set_timing(timing)?;
        Ok(Some(AppEvent::Notify(
            "Reset to step 0. The earlier run is in the jump list (j).".to_owned(),
        )))
    }

    pub(super) fn deliver_digit(&mut self, digit: u8) -> UpdateResult {
        let model = self.view_model();
        match model
            .messages()
            .iter()
            .find(|message| message.digit == Some(digit))
        {
            Some(message) => self.take(&Action::Deliver(message.envelope.clone())),
            None => Err(InputError::NoSuchDigit((b'0' + digit).into())),
        }
    }

    pub(in crate::app) fn deliver(&mut self, envelope: Envelope) -> UpdateResult {
        self.autoplay.is_playing = false;
        self.take(&Action::Deliver(envelope))
    }

    pub(super) fn select_message(&mut self, intent: Intent) -> UpdateResult {
        let model = self.view_model();
        let mut messages: Vec<_> = model
            .messages()
            .iter()
            .filter(|message| message.is_in_flight())
            .collect();
        messages.sort_by_key(|message| {
            (
                message.state != MessageState::Deliverable,
                message.digit.is_none(),
                message.digit,
            )
        });
        let selected = messages
            .iter()
            .position(|message| model.is_selected(message));
        let Some(index) = move_selection(selected, messages.len(), intent) else {
            return Err(InputError::NoMessageInFlight);
        };
        self.next_action = Some(Action::Deliver(messages[index].envelope.clone()));
        Ok(None)
    }
}
