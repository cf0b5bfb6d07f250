//! The [`Guide`]: the student's place in a lesson, and the moves that change it.
//!
//! Each page of a lesson has one or more [frames](LessonFrame). A page may pose a question, or a
//! task in which the student picks the steps. If the lesson is graded, it ends with an extra frame,
//! the *result*, which lists how the student did on each question and task.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use super::choice::{ChoiceState, quiz_choices, revealed_choice};
use super::result::ResultTexts;
use super::student_work::StudentWork;
use super::task::OpenTask;
use crate::engine::sim::Action;
use crate::lesson::format::Lesson;
use crate::lesson::{
    ExerciseContents, FrameKind, Help, LessonFrame, LessonProgress, MatchedProgress, PlottedRun,
    ResultCode, ShownRun,
};
use crate::tui::app::cycle::CycleDirection;
use crate::tui::app::input::{AppCommand, InputError, Menu, Move};
use crate::tui::scene::{SceneInput, ScreenKind};

/// The student's position and work in a lesson. A guide supplies the text and the next step of its
/// [session](crate::tui::app::Session).
///
/// `choice_state`, `task`, `plot` and `result` belong to the current frame. `go_to_frame` is the
/// only way to change frames, and it resets all four.
pub struct Guide {
    work: StudentWork,
    after_last_frame: AfterLastFrame,
    frame_index: usize,
    /// Whether the student has ever reached the last frame.
    has_reached_end: bool,
    /// Whether the student jumped to this page from the result. If so, finishing the page returns
    /// to the result.
    came_from_result: bool,
    /// The wrong choices that have been picked since this page was opened, by index.
    wrong_picks: BTreeSet<usize>,
    choice_state: ChoiceState,
    task: Option<OpenTask>,
    plot: Option<PlottedRun>,
    result: Option<ResultTexts>,
}

/// What follows the last frame.
pub(crate) enum AfterLastFrame {
    /// Nothing.
    Stay,
    /// Space opens this lesson.
    OpenNextLesson(Arc<Lesson>),
    /// The session closes, as an FAQ entry does. Going back from the first frame closes it too.
    CloseSession,
}

/// What is on screen.
impl Guide {
    /// Creates a guide at the first of `frames`, which must not be empty.
    pub(crate) fn new(frames: Vec<LessonFrame>, after_last_frame: AfterLastFrame) -> Self {
        let mut guide = Self {
            work: StudentWork::new(frames),
            after_last_frame,
            frame_index: 0,
            has_reached_end: false,
            came_from_result: false,
            wrong_picks: BTreeSet::new(),
            choice_state: ChoiceState::Untouched,
            task: None,
            plot: None,
            result: None,
        };
        guide.go_to_frame(0);
        guide
    }

    /// Returns all frames as the author wrote them.
    pub fn frames(&self) -> &[LessonFrame] {
        self.work.frames()
    }

    /// Returns the current frame. After a solved task, the frame shows the student's own solution.
    pub fn frame(&self) -> &LessonFrame {
        self.work.frame(self.frame_index)
    }

    /// Returns the index of the current frame.
    pub const fn frame_index(&self) -> usize {
        self.frame_index
    }

    pub(super) const fn work(&self) -> &StudentWork {
        &self.work
    }

    pub(crate) const fn after_last_frame(&self) -> &AfterLastFrame {
        &self.after_last_frame
    }

    /// Returns the run to show. In a task, it includes the student's steps.
    pub(crate) fn run(&self) -> ShownRun<'_> {
        match &self.plot {
            Some(plot) => ShownRun::Plotted(plot),
            None => ShownRun::Recorded(self.work.run_for_frame(self.frame_index)),
        }
    }

    pub(crate) fn scene_input(&self) -> SceneInput<'_> {
        let frame = self.frame();
        let screen = match &self.task {
            Some(task) => ScreenKind::Task {
                frame,
                shows_hint_or_mistake: task.shows_hint_or_mistake(),
                is_resumed: task.is_resumed(),
            },
            None => ScreenKind::Page(frame),
        };
        SceneInput {
            screen,
            next_action: self.action_toward_next_frame(),
            ..SceneInput::new(self.run(), &frame.view)
        }
    }

    /// Returns the action that leads to the next frame. Returns `None` in a task.
    fn action_toward_next_frame(&self) -> Option<&Action> {
        let next =
            self.next_frame().filter(|next| self.task.is_none() && !next.shows_student_result())?;
        self.frame().first_action_toward(next)
    }

    /// Returns the text to hand in, if the result is on screen. It is the
    /// [report](LessonProgress::result_report), followed by the work's code and `unix_time`.
    pub fn result_to_hand_in(&self, unix_time: u64) -> Option<String> {
        let report = self.result()?.report.clone();
        Some(report + &self.work.code().map(|code| code.result_line(unix_time)).unwrap_or_default())
    }

    /// Returns `true` if `movement` would give a hint, or show an answer or a step of a solution.
    pub fn gives_help(&self, movement: Move) -> bool {
        let is_question = self.frame().is_awaiting_answer();
        match movement {
            Move::Hint => self.task.is_some(),
            Move::ClickerNext => self.task.is_some() || is_question,
            Move::Step => is_question && matches!(self.choice_state, ChoiceState::Picked(_)),
            _ => false,
        }
    }

    pub(super) const fn result(&self) -> Option<&ResultTexts> {
        self.result.as_ref()
    }

    /// Returns `true` if the student has been to their result, and needs a shortcut back to it.
    /// They need none if the result is on screen or comes next, or if they have only clicked
    /// through the lesson.
    pub(crate) fn needs_shortcut_to_result(&self) -> bool {
        self.has_reached_end
            && self.result_index().is_some_and(|result| result > self.next_frame_index())
            && !self.progress().is_only_clicked_through(&self.frame().lesson)
    }

    /// Returns `true` if [`Self::tick`] has anything to advance.
    pub(crate) fn changes_without_input(&self) -> bool {
        self.plot.as_ref().is_some_and(PlottedRun::is_playing)
            || self.task.as_ref().is_some_and(OpenTask::is_searching)
    }

    /// Advances a plot's animation, and the search that checks whether the task is still solvable.
    pub(crate) fn tick(&mut self, elapsed: Duration) {
        if let Some(task) = &mut self.task {
            task.advance_search(&mut self.work);
        }
        if let Some(plot) = &mut self.plot {
            plot.advance(elapsed);
        }
    }
}

/// Finding the next and previous frames.
impl Guide {
    /// Returns the frame that follows this one, or `None` at the end.
    pub(crate) fn next_frame(&self) -> Option<&LessonFrame> {
        (!self.is_at_last_frame()).then(|| self.work.frame(self.next_frame_index()))
    }

    /// Returns `true` if a page or the result follows this page.
    pub(crate) fn has_next_page(&self) -> bool {
        self.next_page_start() < self.frames().len()
    }

    /// Returns `true` if there is a frame or a step to go back to, or if going back closes the
    /// guide.
    pub(crate) fn can_go_back(&self) -> bool {
        !self.is_at_start() || self.is_closed_by(Move::Back)
    }

    /// Returns the index of the first frame of `page` (1-based), if there is such a page. If the
    /// author has hidden that page, a nearby visible page is used instead.
    pub(crate) fn first_frame_of_page(&self, page: usize) -> Option<usize> {
        let page = self.frame().lesson.shown_page_near(page)?;
        self.frames().iter().position(|frame| frame.page == page)
    }

    fn is_at_start(&self) -> bool {
        self.frame_index == 0 && !self.has_steps_in_task()
    }

    fn is_at_last_frame(&self) -> bool {
        self.frame_index + 1 == self.frames().len()
    }

    /// Returns the index of the result's frame, if the lesson has one.
    fn result_index(&self) -> Option<usize> {
        self.frames().iter().rposition(LessonFrame::shows_student_result)
    }

    /// Returns the index of the frame to show after the current page. That frame may be the result.
    fn next_page_start(&self) -> usize {
        let end = self.work.page_frame_range(self.frame_index).end;
        let result = self.result_index();
        match result.filter(|index| *index > self.frame_index) {
            Some(result) if self.came_from_result => result,
            Some(result) => result.min(end),
            None => end,
        }
    }

    fn next_frame_index(&self) -> usize {
        let (next, page) = (self.frame_index + 1, self.work.page_frame_range(self.frame_index));
        if page.contains(&next) {
            return next;
        }
        self.next_page_start()
    }

    fn previous_frame_index(&self) -> Result<usize, InputError> {
        self.frame_index.checked_sub(1).ok_or(InputError::AtFirstPage)
    }

    /// Returns `true` if `movement` leads past either end of an FAQ entry, which closes it.
    fn is_closed_by(&self, movement: Move) -> bool {
        let is_past_end = movement.is_forward() && self.is_at_last_frame()
            || movement.is_backward() && self.is_at_start();
        is_past_end && matches!(self.after_last_frame, AfterLastFrame::CloseSession)
    }

    /// Returns the next lesson, if pressing Space now would open it.
    fn next_lesson(&self) -> Option<&Arc<Lesson>> {
        match &self.after_last_frame {
            AfterLastFrame::OpenNextLesson(lesson)
                if self.is_at_last_frame() && !self.is_result_row_selected() =>
            {
                Some(lesson)
            }
            AfterLastFrame::OpenNextLesson(_)
            | AfterLastFrame::Stay
            | AfterLastFrame::CloseSession => None,
        }
    }
}

/// Moving from frame to frame.
impl Guide {
    /// Returns the app command that `movement` translates to, such as opening the next lesson.
    /// Returns `None` if the move stays within this lesson.
    pub(crate) fn command_for_move(
        &self,
        movement: Move,
    ) -> Result<Option<AppCommand>, InputError> {
        let frame = self.frame();
        Ok(match (movement, self.next_lesson()) {
            (Move::Confirm, _)
                if frame.page_spec().lists_pseudocode && !frame.shows_student_result() =>
            {
                Some(Menu::Pseudocode.into())
            }
            (Move::Step | Move::Confirm, Some(lesson)) => {
                Some(AppCommand::NextLesson(Arc::clone(lesson)))
            }
            // Refuse a digit right after a task is solved. One extra key press would otherwise open
            // an experiment, which hides the text that explains the solution.
            (Move::Digit(_), _) if frame.shows_solved_task() => {
                return Err(InputError::TaskIsFinished);
            }
            (Move::Digit(_), _) if self.choice_texts().is_empty() => Some(AppCommand::ShowDigits),
            (Move::StartOver, _) if frame.shows_student_result() => {
                Some(AppCommand::AskToEraseLessonWork)
            }
            _ if self.is_closed_by(movement) => Some(AppCommand::Quit),
            _ => None,
        })
    }

    /// Carries out `movement`, and returns the notice to show, if any. If `animates_plots` is set
    /// and the move advances to a frame with a plot, starts the plot's animation.
    pub(crate) fn handle_move(
        &mut self,
        movement: Move,
        animates_plots: bool,
    ) -> Result<Option<String>, InputError> {
        if let Some(plot) = &mut self.plot {
            plot.skip_to_end();
        }
        let next_frame = self.frame_index + 1;
        let rewind = match movement {
            Move::ClickerNext if self.task.is_some() => self.change_task(OpenTask::redo_or_help)?,
            Move::Hint if self.task.is_some() => self.change_task(OpenTask::give_hint)?,
            _ => {
                self.move_within_lesson(movement)?;
                None
            }
        };
        if animates_plots
            && self.frame_index == next_frame
            && let Some(plot) = &mut self.plot
        {
            plot.start_playing();
        }
        Ok(rewind.map(|rewind| rewind.to_string()))
    }

    fn move_within_lesson(&mut self, movement: Move) -> Result<(), InputError> {
        let is_task = self.task.is_some();
        let takes_choice = self.frame().is_awaiting_answer() || self.is_result_row_selected();
        match movement {
            Move::Step | Move::Confirm if is_task => self.change_task(OpenTask::undo_mistake),
            Move::Forward if is_task => self.change_task(OpenTask::redo),
            Move::Step | Move::Confirm if takes_choice => self.confirm_choice(),
            // Don't let → reveal an answer. The key also turns pages, so it is easy to press it
            // once too often.
            Move::Forward if self.would_spoil_question() => Err(InputError::NoAnswerSelected),
            Move::Step | Move::Confirm | Move::ClickerNext | Move::Forward => {
                self.advance_to(self.next_frame_index())
            }
            Move::Back | Move::ClickerBack => self.go_back(movement),
            Move::NextMilestone => self.advance_to(self.next_page_start()),
            Move::PreviousMilestone => self.go_to_start_of_page(self.previous_frame_index()?),
            Move::StartOver => self.start_page_over(),
            Move::First if self.frame_index == 0 => Err(InputError::AtFirstPage),
            Move::First => self.go_to_start_of_page(0),
            Move::Last if !self.has_next_page() => Err(InputError::AtLastPage),
            Move::Last => match self.result_index() {
                Some(result) => self.advance_to(result),
                None => self.go_to_start_of_page(self.frames().len() - 1),
            },
            Move::Digit(digit) => self.choose_digit(digit),
            Move::Up => self.highlight_neighbor(CycleDirection::Previous),
            Move::Down => self.highlight_neighbor(CycleDirection::Next),
            Move::Hint => Err(InputError::Unsupported(movement.into())),
        }
    }

    /// Moves to frame `index`, clamped to the last frame.
    pub(crate) fn go_to_frame(&mut self, index: usize) {
        let page = self.work.page_frame_range(self.frame_index);
        if !page.contains(&index) {
            self.came_from_result = false;
            self.wrong_picks.clear();
        }
        self.frame_index = index.min(self.frames().len() - 1);
        self.has_reached_end |= self.is_at_last_frame();
        if matches!(self.frame().kind, FrameKind::Answer(_)) {
            self.work.record_help(self.frame_index, Help::Solution);
        }
        self.choice_state = ChoiceState::Untouched;
        self.task = OpenTask::on_frame(&self.work, self.frame_index);
        self.plot = self.frame().timed_part.as_ref().map(PlottedRun::at_end_of);
        let result = || ResultTexts::new(&self.progress(), &self.frame().lesson);
        self.result = self.frame().shows_student_result().then(result);
    }

    fn advance_to(&mut self, index: usize) -> Result<(), InputError> {
        if index >= self.frames().len() {
            return Err(InputError::AtLastPage);
        }
        self.go_to_frame(index);
        Ok(())
    }

    fn go_to_start_of_page(&mut self, frame_index: usize) -> Result<(), InputError> {
        self.advance_to(self.work.page_frame_range(frame_index).start)
    }

    /// Resets the current page to its initial state. This doesn't change the student's result.
    fn start_page_over(&mut self) -> Result<(), InputError> {
        for index in self.work.page_frame_range(self.frame_index) {
            self.work.rewind_attempt(index);
        }
        self.wrong_picks.clear();
        self.go_to_start_of_page(self.frame_index)
    }

    /// Takes back the student's last move in a task. If there is no such move, goes to the previous
    /// frame.
    fn go_back(&mut self, movement: Move) -> Result<(), InputError> {
        if !self.has_steps_in_task() {
            let previous = self.work.frame_without_spoiler(self.previous_frame_index()?);
            let Some(solution) = self.work.solution(previous).cloned() else {
                self.go_to_frame(previous);
                return Ok(());
            };
            // Going back into a solved task takes back the last move of the student's solution.
            self.work.set_attempt(previous, solution);
            self.go_to_frame(previous);
        }
        self.change_task(|task, work| {
            if movement == Move::ClickerBack {
                task.go_back(work);
            } else {
                task.undo(work);
            }
            Ok(())
        })
    }
}

/// Picking a choice in a question or in the result.
impl Guide {
    pub(crate) const fn choice_state(&self) -> ChoiceState {
        self.choice_state
    }

    pub(super) const fn wrong_picks(&self) -> &BTreeSet<usize> {
        &self.wrong_picks
    }

    /// Returns the numbered choices of the current frame, in Markdown.
    pub(super) fn choice_texts(&self) -> Vec<String> {
        match &self.result {
            Some(result) => result.rows.clone(),
            None => quiz_choices(self.frame()).iter().map(|choice| choice.text.clone()).collect(),
        }
    }

    /// Returns `true` if the student has selected one of the questions and tasks that the result
    /// lists.
    pub(crate) fn is_result_row_selected(&self) -> bool {
        self.frame().shows_student_result() && self.choice_state != ChoiceState::Untouched
    }

    /// Returns `true` if advancing would reveal an answer that the student hasn't seen yet. Returns
    /// `false` if they have just picked a choice, because the answer is then no longer a spoiler.
    fn would_spoil_question(&self) -> bool {
        self.frame().is_awaiting_answer()
            && !matches!(self.choice_state, ChoiceState::Picked(_))
            && self.work.frame_without_spoiler(self.frame_index + 1) == self.frame_index
    }

    /// Picks the choice with `digit`. If the answer is already revealed, only highlights the
    /// choice, which shows its feedback.
    fn choose_digit(&mut self, digit: u8) -> Result<(), InputError> {
        let index = usize::from(digit) - 1;
        if index >= self.choice_texts().len() {
            return Err(InputError::NoSuchChoice(digit));
        }
        match revealed_choice(self.frame()) {
            Some(_) => self.choice_state = ChoiceState::Highlighted(index),
            None => self.pick(index),
        }
        Ok(())
    }

    fn highlight_neighbor(&mut self, direction: CycleDirection) -> Result<(), InputError> {
        let selected = self.choice_state.selected(self.frame());
        let index = direction.next_selection(selected, self.choice_texts().len());
        self.choice_state =
            ChoiceState::Highlighted(index.ok_or(InputError::KeyMistakenForPageTurn)?);
        Ok(())
    }

    /// Picks the highlighted choice. If a wrong choice was just picked, reveals the answer instead.
    fn confirm_choice(&mut self) -> Result<(), InputError> {
        match self.choice_state {
            ChoiceState::Untouched => return Err(InputError::NoAnswerSelected),
            ChoiceState::Highlighted(index) => self.pick(index),
            ChoiceState::Picked(_) => self.go_to_frame(self.frame_index + 1),
        }
        Ok(())
    }

    fn pick(&mut self, index: usize) {
        if self.frame().shows_student_result() {
            return self.revisit_exercise(index);
        }
        let choice = quiz_choices(self.frame())[index].clone();
        let is_correct = choice.is_correct;
        self.work.record_answer(self.frame_index, choice);
        if is_correct {
            self.go_to_frame(self.frame_index + 1);
        } else {
            self.wrong_picks.insert(index);
        }
        self.choice_state = ChoiceState::Picked(index);
    }

    /// Goes to the question or task that the result lists at `index`.
    fn revisit_exercise(&mut self, index: usize) {
        let exercise = self.frame().lesson.exercises().nth(index);
        let frame = exercise.and_then(|(page, _)| self.first_frame_of_page(page));
        self.go_to_frame(frame.unwrap_or(0));
        self.came_from_result = true;
    }
}

/// Tasks.
impl Guide {
    /// Returns `true` if the student has taken steps in the open task.
    pub fn has_steps_in_task(&self) -> bool {
        self.work.has_steps_in_task(self.frame_index)
    }

    /// Returns `true` if the student has gone back with Page Up, so that Page Down would redo a
    /// move.
    pub(crate) fn has_move_to_retrace(&self) -> bool {
        self.work.moves_to_retrace(self.frame_index) > 0
    }

    /// Returns the reason why the open task can no longer be solved, if the student has made a
    /// mistake.
    pub(crate) fn mistake(&self) -> Option<&str> {
        self.task.as_ref()?.mistake()
    }

    pub(super) fn latest_hint(&self) -> Option<&str> {
        self.task.as_ref()?.latest_hint()
    }

    /// Returns `true` if the open task has a hint that hasn't been shown.
    pub(crate) fn has_hint_left(&self) -> bool {
        self.task.as_ref().is_some_and(OpenTask::has_hint_left)
    }

    /// Applies `actions`, if the open task allows them. One undo reverts them all.
    pub(crate) fn apply_in_task(&mut self, actions: Vec<Action>) -> Result<(), InputError> {
        self.change_task(|task, work| task.apply(work, actions))
    }

    /// Applies `change` to the open task, if there is one. If the change solves the task, goes to
    /// the next frame.
    fn change_task<T: Default>(
        &mut self,
        change: impl FnOnce(&mut OpenTask, &mut StudentWork) -> Result<T, InputError>,
    ) -> Result<T, InputError> {
        let Some(task) = &mut self.task else {
            return Ok(T::default());
        };
        let outcome = change(task, &mut self.work)?;
        if task.is_solved() {
            self.go_to_frame(self.frame_index + 1);
        }
        Ok(outcome)
    }
}

/// Saving.
impl Guide {
    pub(crate) fn progress(&self) -> LessonProgress {
        LessonProgress {
            has_reached_end: self.has_reached_end,
            ..self.work.to_progress(self.frame_index)
        }
    }

    /// If the student has done any work and it has no code yet, gives it a `new_code`.
    pub(crate) fn give_work_a_code(&mut self, new_code: impl FnOnce() -> ResultCode) {
        if self.work.code().is_none() && self.progress().has_work() {
            self.work.set_code(new_code());
        }
    }

    /// Resumes from `progress`. Steps that an edit to the lesson has invalidated are set aside.
    pub(crate) fn restore(&mut self, progress: &LessonProgress) {
        let lesson = &self.frame().lesson;
        let matched = MatchedProgress::new(progress, &ExerciseContents::all_in(lesson));
        let page = matched.progress.page_index_in(lesson) + 1;
        self.work.restore(matched);
        self.has_reached_end |= progress.has_reached_end;
        let frames = self.work.page_frame_range(self.first_frame_of_page(page).unwrap_or(0));
        let index = frames.start + progress.frame.min(frames.len() - 1);
        self.go_to_frame(self.work.frame_without_spoiler(index));
    }

    /// Loads the work that another Paxoscope window has `saved`, and stays on the same frame.
    /// Returns `true` if that work differs from this window's.
    pub(crate) fn load_progress_of_other_window(&mut self, saved: &LessonProgress) -> bool {
        let own = self.progress();
        // If the other window has erased the student's work, erase it here too and go to the start.
        // The current frame may reveal an answer, so staying on it would immediately mark that
        // answer as seen again.
        if own.has_work() && !saved.has_work() {
            self.erase_work();
            return true;
        }
        let adopted = LessonProgress {
            page: own.page.clone(),
            page_number: own.page_number,
            frame: own.frame,
            ..saved.matched_to(&own.exercises)
        };
        let has_changed = adopted != own;
        if has_changed {
            self.restore(&adopted);
        }
        has_changed
    }

    /// Erases the student's work, and goes to the first frame.
    pub(crate) fn erase_work(&mut self) {
        self.work.clear();
        self.wrong_picks.clear();
        (self.has_reached_end, self.came_from_result) = (false, false);
        self.go_to_frame(0);
    }

    /// Returns a notice if [`Self::restore`] has found that an edit affects the student's work.
    pub(crate) fn edit_notice(&self) -> Option<String> {
        self.work.edit_notice()
    }
}
