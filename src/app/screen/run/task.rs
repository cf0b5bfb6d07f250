//! A learner's attempt at a task of a lesson.

use crate::app::overlay::STEPS_PER_SLICE;
use crate::checker::BreadthFirstSearch;
use crate::lesson::Task;
use crate::sim::Action;
use crate::timeline::RunTree;

/// The state of a task attempt: the hints given so far, and a search that checks whether the task
/// is still solvable.
pub struct TaskAttempt {
    pub(super) task: Task,
    instructions: String,
    hints_given: usize,
    /// The reason why the goal is no longer reachable.
    dead_end: Option<String>,
    search: Option<BreadthFirstSearch>,
}

impl TaskAttempt {
    pub(super) const fn new(task: Task, instructions: String) -> Self {
        Self {
            task,
            instructions,
            hints_given: 0,
            dead_end: None,
            search: None,
        }
    }

    pub(super) const fn is_at_dead_end(&self) -> bool {
        self.dead_end.is_some()
    }

    pub(super) const fn is_searching(&self) -> bool {
        self.search.is_some()
    }

    /// Returns `true` if message outcomes may be shown, which is after a hint or at a dead end.
    pub(super) const fn reveals_outcomes(&self) -> bool {
        self.hints_given > 0 || self.is_at_dead_end()
    }

    /// Returns `true` if the task allows all of `actions` and they involve at most one message.
    pub(super) fn allows(&self, run: &RunTree, actions: &[Action]) -> bool {
        let message = actions.first().and_then(Action::message);
        actions.iter().all(|action| {
            action.message() == message && self.task.check_allowed(run, action).is_ok()
        })
    }

    /// Starts a search that checks whether the task is solvable from the current state of `run`.
    pub(super) fn restart_search(&mut self, run: &RunTree) {
        self.dead_end = None;
        self.search = Some(self.task.search_for_solution(run));
    }

    /// Runs the solvability search for one time slice.
    pub(super) fn advance_search(&mut self, run: &RunTree) {
        let outcome = self
            .search
            .as_mut()
            .and_then(|search| search.advance(STEPS_PER_SLICE));
        if let Some(outcome) = outcome {
            self.dead_end = self.task.dead_end_reason(run, outcome);
            self.search = None;
        }
    }

    /// Reveals the next hint. Returns `false` if there is none left.
    pub(super) fn give_hint(&mut self) -> bool {
        let has_more = self.hints_given < self.task.hints.len();
        self.hints_given += usize::from(has_more);
        has_more
    }

    /// Returns the instructions or the reason for the dead end, after the latest hint.
    pub(super) fn markdown(&self) -> String {
        let text = self.dead_end.as_ref().unwrap_or(&self.instructions);
        match self.task.hints[..self.hints_given].last() {
            Some(hint) => format!("**Hint:** {hint}\n\n{text}"),
            None => text.clone(),
        }
    }
}
