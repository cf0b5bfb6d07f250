//! Help with a task: hints, the solution, and the way out of a dead end.

use super::task::TaskAttempt;
use super::{RunMode, RunScreen};
use crate::app::UpdateResult;

/// Bounds the search after each undone step of a task to a fraction of a second.
const MAX_SLICES_PER_UNDO: usize = 50;

impl RunScreen {
    pub(super) fn hint(&mut self) -> UpdateResult {
        let has_hint = match &mut self.mode {
            RunMode::Task(attempt) => attempt.give_hint(),
            _ => false,
        };
        if has_hint {
            Ok(None)
        } else {
            self.show_solution_step()
        }
    }

    /// Takes the next step of a solution. If none leads on from here, starts the task over.
    pub(super) fn show_solution_step(&mut self) -> UpdateResult {
        self.undo_to_solvable_state();
        let Some(attempt) = self.attempt() else {
            return Ok(None);
        };
        let mut recorded = self.run.clone();
        recorded.jump_to_end();
        if attempt.task.is_solved(&recorded) {
            return self.navigate(|run| _ = run.redo());
        }
        match attempt.task.suggest_action(&self.run) {
            Some(action) => self.take(&action),
            None => self.reset(),
        }
    }

    /// Goes back to the last state from which the task can be solved.
    pub(super) fn undo_to_solvable_state(&mut self) {
        while self.attempt().is_some_and(TaskAttempt::is_at_dead_end) && self.run.back() {
            self.refresh();
            if let RunMode::Task(attempt) = &mut self.mode {
                for _ in 0..MAX_SLICES_PER_UNDO {
                    attempt.advance_search(&self.run);
                }
            }
            // Forward must not repeat the mistake.
            self.run.clear_redo();
        }
    }
}
