//! A lesson's *task*, in which the student picks every step to reach a goal. After each move, a
//! search looks for a solution. If there is none, the student is at a *dead end*, and is told of
//! their mistake.

use itertools::Itertools;

use super::student_work::StudentWork;
use crate::engine::checker::BreadthFirstSearch;
use crate::engine::sim::Action;
use crate::engine::timeline::RunTree;
use crate::lesson::{Help, Task};
use crate::tui::app::SEARCH_STEPS_PER_TIME_SLICE;
use crate::tui::app::input::InputError;

/// Rewinding from a dead end searches for a solution after each step back. Limiting the calls of
/// [`OpenTask::advance_search`] keeps each search to a fraction of a second.
const MAX_SEARCH_SLICES_PER_REWOUND_STEP: usize = 50;

/// A task, the hints given for it, and whether it can still be solved.
///
/// The student's steps are kept in the [`StudentWork`], which is saved. Every change to them
/// restarts the search, so that `solvability` is always about the state on screen.
pub(super) struct OpenTask {
    task: Task,
    /// The index of the [lesson's frame](crate::lesson::LessonFrame) that poses the task.
    frame_index: usize,
    hints_given: usize,
    solvability: Solvability,
}

/// Whether the goal can be reached from the current state.
enum Solvability {
    Searching(Box<BreadthFirstSearch>),
    /// The search found a solution, or gave up.
    MayBeSolvable,
    DeadEnd {
        reason: String,
    },
    Solved,
}

/// What a request for help has taken back of the student's moves. It is displayed as a notice.
#[derive(strum::Display)]
pub(super) enum Rewind {
    #[strum(to_string = "Your mistake has been undone.")]
    Mistake,
    #[strum(to_string = "No solution is known from where you were, so the task has started over.")]
    AllMoves,
}

impl OpenTask {
    /// Opens the task of frame `frame_index` where the student left it, if that frame has a task.
    pub(super) fn on_frame(work: &StudentWork, frame_index: usize) -> Option<Self> {
        let task = work.frame(frame_index).task()?;
        let search = task.new_solution_search(work.run_for_frame(frame_index));
        Some(Self {
            task: task.clone(),
            frame_index,
            hints_given: 0,
            solvability: Solvability::Searching(Box::new(search)),
        })
    }

    pub(super) const fn is_searching(&self) -> bool {
        matches!(self.solvability, Solvability::Searching(_))
    }

    pub(super) const fn is_solved(&self) -> bool {
        matches!(self.solvability, Solvability::Solved)
    }

    /// Returns why the task can no longer be solved, if the student is at a dead end.
    pub(super) fn mistake(&self) -> Option<&str> {
        match &self.solvability {
            Solvability::DeadEnd { reason } => Some(reason),
            Solvability::Searching(_) | Solvability::MayBeSolvable | Solvability::Solved => None,
        }
    }

    pub(super) fn latest_hint(&self) -> Option<&str> {
        self.task.hints[..self.hints_given].last().map(String::as_str)
    }

    pub(super) const fn has_hint_left(&self) -> bool {
        self.hints_given < self.task.hints.len()
    }

    pub(super) fn shows_hint_or_mistake(&self) -> bool {
        self.hints_given > 0 || self.mistake().is_some()
    }

    /// Applies `actions` as one move, if the task allows them.
    pub(super) fn apply(
        &mut self,
        work: &mut StudentWork,
        actions: Vec<Action>,
    ) -> Result<(), InputError> {
        let mut run = self.attempt(work).clone();
        self.task.check_allowed(&run, &actions)?;
        // A line such as `deliver all` would pick the order, which is the student's job.
        if !actions.iter().filter_map(Action::envelope).all_equal() {
            return Err(InputError::SeveralMessagesInTask);
        }
        let before = run.step_number();
        for action in actions {
            run.apply(action)?;
        }
        run.group_steps_since(before);
        self.replace_attempt(work, run);
        Ok(())
    }

    pub(super) fn undo(&mut self, work: &mut StudentWork) {
        let mut run = self.attempt(work).clone();
        run.undo();
        self.replace_attempt(work, run);
    }

    pub(super) fn redo(&mut self, work: &mut StudentWork) -> Result<(), InputError> {
        let mut run = self.attempt(work).clone();
        // With nothing to redo, → would deliver the selected message, so ask for a selection.
        if !run.redo() {
            return Err(InputError::NoMessageSelected);
        }
        self.replace_attempt(work, run);
        Ok(())
    }

    pub(super) fn restart(&mut self, work: &mut StudentWork) {
        let mut run = self.attempt(work).clone();
        run.jump_to_step(work.frame(self.frame_index).run.step_number());
        self.replace_attempt(work, run);
    }

    /// Rewinds from a dead end, where no hint could be followed, and shows the next hint. Once all
    /// hints have been shown, takes a step of a solution instead.
    pub(super) fn give_hint(
        &mut self,
        work: &mut StudentWork,
    ) -> Result<Option<Rewind>, InputError> {
        if !self.has_hint_left() {
            return self.take_solution_step(work);
        }
        work.record_help(self.frame_index, Help::Hint);
        self.hints_given += 1;
        Ok(self.undo_to_solvable_state(work))
    }

    /// Rewinds from a dead end, if necessary, and then takes the next step of a solution. If it
    /// still finds no solution, restarts the task.
    pub(super) fn take_solution_step(
        &mut self,
        work: &mut StudentWork,
    ) -> Result<Option<Rewind>, InputError> {
        work.record_help(self.frame_index, Help::Solution);
        let rewind = self.undo_to_solvable_state(work);
        let mut attempt_fully_redone = self.attempt(work).clone();
        attempt_fully_redone.jump_to_end();
        if self.task.is_solved(&attempt_fully_redone) {
            self.redo(work)?;
            return Ok(rewind);
        }
        let Some(action) = self.task.suggest_action(self.attempt(work)) else {
            self.restart(work);
            return Ok(Some(Rewind::AllMoves));
        };
        self.apply(work, vec![action])?;
        Ok(rewind)
    }

    /// Handles Space while no message is selected: goes back to before the mistake. If there is no
    /// mistake, the error asks the student to select a message.
    pub(super) fn undo_mistake(&mut self, work: &mut StudentWork) -> Result<(), InputError> {
        if self.mistake().is_none() {
            return Err(InputError::NoMessageSelected);
        }
        self.undo_to_solvable_state(work);
        Ok(())
    }

    /// Runs the search for a solution for one time slice.
    pub(super) fn advance_search(&mut self, work: &mut StudentWork) {
        let Solvability::Searching(search) = &mut self.solvability else {
            return;
        };
        let Some(outcome) = search.advance(SEARCH_STEPS_PER_TIME_SLICE) else {
            return;
        };
        let run = work.run_for_frame(self.frame_index);
        self.solvability = match self.task.dead_end_reason(run, outcome) {
            Some(reason) => {
                work.record_help(self.frame_index, Help::Correction);
                Solvability::DeadEnd { reason }
            }
            None => Solvability::MayBeSolvable,
        };
    }

    /// Returns `None` if there is no mistake to undo.
    fn undo_to_solvable_state(&mut self, work: &mut StudentWork) -> Option<Rewind> {
        let mut rewind = None;
        while self.mistake().is_some() && work.has_steps_in_task(self.frame_index) {
            let mut run = self.attempt(work).clone();
            run.back();
            // Otherwise → would redo the mistake.
            run.clear_redo();
            self.replace_attempt(work, run);
            for _ in 0..MAX_SEARCH_SLICES_PER_REWOUND_STEP {
                self.advance_search(work);
            }
            rewind = Some(Rewind::Mistake);
        }
        rewind
    }

    fn attempt<'a>(&self, work: &'a StudentWork) -> &'a RunTree {
        work.run_for_frame(self.frame_index)
    }

    /// Makes `run` the student's attempt or, if it reaches the goal, their solution.
    fn replace_attempt(&mut self, work: &mut StudentWork, run: RunTree) {
        if self.task.is_solved(&run) {
            self.solvability = Solvability::Solved;
            work.set_solution(self.frame_index, run);
        } else {
            self.solvability =
                Solvability::Searching(Box::new(self.task.new_solution_search(&run)));
            work.set_attempt(self.frame_index, run);
        }
    }
}
