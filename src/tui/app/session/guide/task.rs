//! A lesson's task, in which the student picks every step to reach a goal.
//!
//! After each move, a search looks for a solution. If the search finds that there is none, the
//! student is at a *dead end*, and the app tells them that they have made a mistake.

use itertools::Itertools;

use super::student_work::StudentWork;
use crate::engine::checker::BreadthFirstSearch;
use crate::engine::sim::{Action, ActionKind};
use crate::engine::timeline::RunTree;
use crate::lesson::{Help, Task, check_restarts_only_crashed};
use crate::tui::app::SEARCH_STEPS_PER_TIME_SLICE;
use crate::tui::app::input::InputError;
use crate::tui::scene::displayed_messages;

/// A task, the hints given for it, and whether it can still be solved.
///
/// The student's steps are kept in the [`StudentWork`], which is saved. Every change to them
/// restarts the search, so that `solvability` always describes the state on screen.
pub(super) struct OpenTask {
    task: Task,
    /// The index of the [lesson's frame](crate::lesson::LessonFrame) that poses the task.
    frame_index: usize,
    hints_given: usize,
    /// Whether the task opened with the student's earlier steps, and they haven't made or undone a
    /// move since.
    is_resumed: bool,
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

/// Which of the student's moves were undone when they asked for help. It is displayed as a notice.
#[derive(strum::Display)]
pub(super) enum Rewind {
    #[strum(to_string = "Your mistake has been undone.")]
    Mistake,
    #[strum(to_string = "No solution was found after your moves, so the task has started over.")]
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
            is_resumed: work.has_steps_in_task(frame_index),
            solvability: Solvability::Searching(Box::new(search)),
        })
    }

    pub(super) const fn is_resumed(&self) -> bool {
        self.is_resumed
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
        // Refuse a move that involves several different messages, such as `deliver all`. Choosing
        // their order is the student's job.
        if !actions.iter().filter_map(Action::envelope).all_equal() {
            return Err(InputError::SeveralMessagesInTask);
        }
        let before = run.step_number();
        for action in actions {
            check_restarts_only_crashed(&action, run.world())?;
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

    /// Handles Page Up by undoing a move, and recording that Page Down should redo it.
    pub(super) fn go_back(&mut self, work: &mut StudentWork) {
        let count = work.moves_to_retrace(self.frame_index);
        self.undo(work);
        work.set_moves_to_retrace(self.frame_index, count + 1);
    }

    /// Handles Page Down by redoing a move that Page Up has undone. If there is no such move,
    /// undoes the student's mistake or shows the next step of a solution.
    pub(super) fn redo_or_help(
        &mut self,
        work: &mut StudentWork,
    ) -> Result<Option<Rewind>, InputError> {
        if work.moves_to_retrace(self.frame_index) == 0 {
            return self.undo_mistake_or_show_step(work);
        }
        self.redo(work)?;
        Ok(None)
    }

    pub(super) fn redo(&mut self, work: &mut StudentWork) -> Result<(), InputError> {
        let mut run = self.attempt(work).clone();
        if !run.redo() {
            return Err(self.request_for_move(work));
        }
        let count = work.moves_to_retrace(self.frame_index);
        self.replace_attempt(work, run);
        work.set_moves_to_retrace(self.frame_index, count.saturating_sub(1));
        Ok(())
    }

    /// Returns the error for pressing Space or → with no message selected. The error asks the
    /// student to pick a message or make another move.
    fn request_for_move(&self, work: &StudentWork) -> InputError {
        let (run, view) = (self.attempt(work), &work.frame(self.frame_index).view);
        let has_message =
            displayed_messages(run, view).any(|message| !run.world().is_held(message));
        if has_message && self.task.allows_kind(run, ActionKind::Deliver) {
            return InputError::NoMessageSelected;
        }
        InputError::NoMoveMade(self.task.refusal_of_other_moves())
    }

    /// Shows the next hint. If the student is at a dead end, also undoes their mistake, because
    /// they couldn't follow the hint from there. Once all hints have been shown, calls
    /// [`Self::undo_mistake_or_show_step`] instead.
    pub(super) fn give_hint(
        &mut self,
        work: &mut StudentWork,
    ) -> Result<Option<Rewind>, InputError> {
        if !self.has_hint_left() {
            return self.undo_mistake_or_show_step(work);
        }
        work.record_help(self.frame_index, Help::Hint);
        self.hints_given += 1;
        Ok(self.undo_to_solvable_state(work))
    }

    /// Undoes the student's mistake if they are at a dead end, and otherwise takes the next step of
    /// a solution. If neither a mistake nor a solution can be found, restarts the task.
    fn undo_mistake_or_show_step(
        &mut self,
        work: &mut StudentWork,
    ) -> Result<Option<Rewind>, InputError> {
        if let Some(rewind) = self.undo_to_solvable_state(work) {
            return Ok(Some(rewind));
        }
        if let Some(action) = self.task.suggest_action(self.attempt(work)) {
            work.record_help(self.frame_index, Help::Solution);
            self.apply(work, vec![action])?;
            return Ok(None);
        }
        // The search may still be running. If finishing it reveals a mistake, stop here, so that
        // the user sees the explanation before another key press undoes the mistake.
        self.finish_search(work);
        if self.mistake().is_some() {
            return Ok(None);
        }
        self.replace_attempt(work, work.frame(self.frame_index).run.clone());
        Ok(Some(Rewind::AllMoves))
    }

    /// Handles Space while no message is selected: goes back to before the mistake. If there is no
    /// mistake, the error asks the student for a move.
    pub(super) fn undo_mistake(&mut self, work: &mut StudentWork) -> Result<(), InputError> {
        if self.mistake().is_none() {
            return Err(self.request_for_move(work));
        }
        self.undo_to_solvable_state(work);
        Ok(())
    }

    /// Gives the solution search one time slice.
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

    fn finish_search(&mut self, work: &mut StudentWork) {
        while self.is_searching() {
            self.advance_search(work);
        }
    }

    /// Undoes steps until the student is no longer at a dead end. Returns `None` if there was no
    /// mistake to undo.
    fn undo_to_solvable_state(&mut self, work: &mut StudentWork) -> Option<Rewind> {
        let mut rewind = None;
        while self.mistake().is_some() && work.has_steps_in_task(self.frame_index) {
            let mut run = self.attempt(work).clone();
            run.back();
            // Otherwise → would redo the mistake.
            run.clear_redo();
            self.replace_attempt(work, run);
            self.finish_search(work);
            rewind = Some(Rewind::Mistake);
        }
        rewind
    }

    fn attempt<'a>(&self, work: &'a StudentWork) -> &'a RunTree {
        work.run_for_frame(self.frame_index)
    }

    /// Makes `run` the student's attempt or, if it reaches the goal, their solution.
    fn replace_attempt(&mut self, work: &mut StudentWork, run: RunTree) {
        self.is_resumed = false;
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
