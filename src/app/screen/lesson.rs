//! An open lesson: the frame on screen, the quiz selection, and the learner's attempts.

use std::collections::BTreeMap;
use std::sync::Arc;

use crate::app::direction::CycleDirection;
use crate::app::injection::NodeOperation;
use crate::app::keymap::{Intent, KeyHint};
use crate::app::overlay::{Overlay, Picker, PickerEntry};
use crate::app::pickers::pseudocode_line_picker;
use crate::app::view_model::{PresentationMode, RunScene, RunViewModel};
use crate::app::{AppEvent, CloseReason, InputError, UpdateResult};
use crate::lesson::{
    FrameKind, FramePosition, LessonFrame, LessonProgress, QuizChoice, bug_free_replay_frames,
    lesson_frames,
};
use crate::narration::VisibleItems;
use crate::sim::Action;
use crate::syntax::{FileError, Lesson, LinkedScreen};

use super::build_paxos::BuildPaxosScreen;
use super::run::RunScreen;
use super::task::TaskScreen;
use super::{ChoiceRow, Screen, ScreenHeading, TextPanel};

/// The learner's choice in a quiz, by index.
#[derive(Clone, Copy)]
enum QuizSelection {
    /// Selected with the arrows, but not confirmed.
    Highlighted(usize),
    /// Given as the answer, so that its feedback is shown.
    Picked(usize),
}

/// An open lesson and its current frame.
#[derive(Clone)]
pub struct LessonScreen {
    frames: Vec<LessonFrame>,
    frame_index: usize,
    choice: Option<QuizSelection>,
    /// Whether this is a single page from the FAQ, which closes at its end and is not saved.
    is_faq_answer: bool,
    /// Whether the screen or menu on top was opened by the current frame, not by the user.
    is_showing_linked_screen: bool,
    /// The steps of unfinished tasks and scratch runs, to be replayed when their frame is shown.
    attempts: BTreeMap<FramePosition, Vec<String>>,
    /// The frame to return to after jumping to the first page.
    bookmark: Option<usize>,
    /// The steps that solved each task, by page title.
    solutions: BTreeMap<String, Vec<String>>,
}

impl LessonScreen {
    /// Opens `lesson` at its first frame.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`] if any page cannot be run.
    pub fn new(lesson: &Arc<Lesson>) -> Result<Self, FileError> {
        Ok(Self {
            frames: lesson_frames(lesson)?,
            frame_index: 0,
            choice: None,
            is_faq_answer: false,
            is_showing_linked_screen: false,
            attempts: BTreeMap::new(),
            bookmark: None,
            solutions: BTreeMap::new(),
        })
    }

    /// Resumes `lesson` from `progress`. Progress that no longer matches the lesson is ignored.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`] if any page cannot be run.
    pub fn resume(
        lesson: &Arc<Lesson>,
        progress: Option<&LessonProgress>,
    ) -> Result<Self, FileError> {
        let mut screen = Self::new(lesson)?;
        let Some(progress) = progress else {
            return Ok(screen);
        };
        for (page, lines) in &progress.solutions {
            screen.restore_task_solution(page, lines);
        }
        let first = screen
            .frames
            .iter()
            .position(|frame| frame.page_spec().title.as_str() == progress.position.page);
        let page = screen.page_frame_range(first.unwrap_or(0));
        screen.frame_index = (page.end - 1).min(page.start + progress.position.offset);
        screen.attempts.clone_from(&progress.attempts);
        Ok(screen)
    }

    /// Opens only `page` (1-based), skipping the frame that poses its question.
    pub(in crate::app) fn for_faq_answer(lesson: &Lesson, page: usize) -> Result<Self, FileError> {
        let mut screen = Self::new(&Arc::new(lesson.pruned_to_page(page - 1)))?;
        screen.frames.retain(|frame| {
            frame.page == page && !(frame.page_spec().is_faq_entry() && frame.text.is_empty())
        });
        screen.is_faq_answer = true;
        Ok(screen)
    }

    /// Returns all frames.
    pub fn frames(&self) -> &[LessonFrame] {
        &self.frames
    }

    /// Returns the current frame.
    pub fn current_frame(&self) -> &LessonFrame {
        &self.frames[self.frame_index]
    }

    /// Returns the index of the current frame.
    pub const fn frame_index(&self) -> usize {
        self.frame_index
    }

    /// Moves to frame `index`, clamped to the last frame.
    pub fn seek_to_frame(&mut self, index: usize) {
        self.set_frame(index.min(self.frames.len() - 1));
    }

    /// Moves to `page` (1-based). Returns `false` if there is no such page.
    pub fn go_to_page(&mut self, page: usize) -> bool {
        let index = self.frames.iter().position(|frame| frame.page == page);
        self.frame_index = index.unwrap_or(self.frame_index);
        index.is_some()
    }

    /// Shows the first page, and bookmarks the current frame until the user leaves that page.
    pub fn bookmark_and_show_first_page(&mut self) {
        if self.current_frame().page > 1 {
            self.bookmark = Some(self.frame_index);
            self.set_frame(0);
        }
    }

    /// Returns `true` if the frame poses a question that has not been answered.
    pub(in crate::app) fn is_awaiting_answer(&self) -> bool {
        matches!(self.current_frame().kind, FrameKind::Question(_))
    }

    /// Returns the view model for printing the current frame.
    pub fn handout_view_model(&self) -> RunViewModel<'_> {
        RunViewModel::from(RunScene {
            presentation: PresentationMode::Handout(self.current_frame()),
            ..self.run_scene()
        })
    }

    pub(super) fn run_scene(&self) -> RunScene<'_> {
        let frame = self.current_frame();
        RunScene {
            run: &frame.run,
            view: frame.view.clone(),
            next_action: self.action_toward_next_frame().cloned(),
            presentation: PresentationMode::Lesson(frame),
        }
    }

    /// Returns the text of the current frame, with its choices.
    pub fn text_panel(&self) -> TextPanel {
        let frame = self.current_frame();
        let (markdown, selected) = match &frame.kind {
            FrameKind::Question(choices) => match self.choice {
                Some(QuizSelection::Picked(index)) => (&choices[index].feedback, Some(index)),
                Some(QuizSelection::Highlighted(index)) => (&frame.text, Some(index)),
                None => (&frame.text, None),
            },
            FrameKind::Answer(choices) => {
                let index = self.choice_index_to_explain(choices);
                (&choices[index].feedback, Some(index))
            }
            FrameKind::Alternative(shown) => (&frame.text, *shown),
            _ => (&frame.text, None),
        };
        let reveals_answer = matches!(frame.kind, FrameKind::Answer(_)) && !frame.is_poll();
        let texts: Vec<(&str, bool)> = match &frame.kind {
            FrameKind::Question(choices) | FrameKind::Answer(choices) => choices
                .iter()
                .map(|choice| (choice.text.as_str(), choice.is_correct))
                .collect(),
            FrameKind::Alternative(_) => frame
                .page_spec()
                .alternatives()
                .iter()
                .map(|alternative| (alternative.name.as_str(), false))
                .collect(),
            _ => Vec::new(),
        };
        let choices = texts
            .into_iter()
            .enumerate()
            .map(|(index, (text, is_correct))| ChoiceRow {
                text: text.to_owned(),
                is_selected: selected == Some(index),
                is_checked: reveals_answer && is_correct,
            });
        TextPanel {
            markdown: markdown.clone(),
            choices: choices.collect(),
        }
    }

    pub(super) fn heading(&self) -> ScreenHeading {
        let frame = self.current_frame();
        let lesson = &frame.lesson;
        ScreenHeading {
            title: frame.page_spec().title.to_string(),
            lesson: lesson.title.to_string(),
            position: if self.is_faq_answer {
                String::new()
            } else {
                format!("{} of {}", frame.page, lesson.pages.len())
            },
        }
    }

    pub(super) const fn quit_label(&self) -> &'static str {
        if self.is_faq_answer { "return" } else { "home" }
    }

    pub(super) fn key_hints(&self) -> Vec<KeyHint> {
        let frame = self.current_frame();
        let step = |label: &str| KeyHint::labeled(Intent::Step, label);
        let mut hints = match &frame.kind {
            FrameKind::Question(choices) => match self.choice {
                Some(QuizSelection::Picked(_)) => vec![
                    step("show the answer"),
                    KeyHint::for_digit_range(choices.len(), "try again"),
                ],
                Some(QuizSelection::Highlighted(_)) => {
                    vec![step("answer"), KeyHint::new(Intent::Up)]
                }
                None => vec![
                    KeyHint::for_digit_range(choices.len(), "answer"),
                    KeyHint::labeled(Intent::Advance, "show the answer"),
                ],
            },
            FrameKind::Answer(choices) => vec![
                step("next"),
                KeyHint::for_digit_range(choices.len(), "other answers"),
            ],
            FrameKind::Alternative(_) => vec![
                step("next"),
                KeyHint::for_digit_range(frame.page_spec().alternatives().len(), "compare"),
            ],
            FrameKind::Task(_) => vec![
                step("skip"),
                KeyHint::labeled(Intent::Forward, "do the task"),
            ],
            _ if self.frame_index + 1 == self.frames.len() => {
                vec![step("done").available_if(self.is_faq_answer)]
            }
            _ => vec![step(frame.next_label.as_deref().unwrap_or(
                match self.action_toward_next_frame() {
                    Some(Action::Deliver(_)) => "deliver",
                    _ => "next",
                },
            ))],
        };
        if let Some(index) = self.bookmark {
            hints.push(KeyHint::labeled(
                Intent::Reset,
                format!("resume at page {}", self.frames[index].page),
            ));
        }
        let others = [
            Intent::Back,
            Intent::FaultMenu,
            Intent::Faq,
            Intent::Jump,
            Intent::NextPanel,
        ];
        hints.extend(others.map(KeyHint::new));
        hints.extend(
            [NodeOperation::Crash, NodeOperation::Preempt]
                .map(|operation| KeyHint::new(Intent::OnNode(operation))),
        );
        hints.push(KeyHint::new(Intent::Wording));
        hints
    }

    pub(super) fn handle_intent(&mut self, intent: Intent) -> UpdateResult {
        let kind = &self.current_frame().kind;
        let choice_count = self.text_panel().choices.len();
        match (intent, kind) {
            (Intent::Step | Intent::Confirm, FrameKind::Question(_)) => match self.choice {
                None => Err(InputError::NoAnswerSelected),
                Some(QuizSelection::Highlighted(index)) => self.confirm_choice(index),
                Some(QuizSelection::Picked(_)) => {
                    self.go_to_frame_and_open_linked(self.frame_index + 1)
                }
            },
            (Intent::Step | Intent::Confirm | Intent::Advance, FrameKind::Task(_)) => {
                self.go_to_frame_and_open_linked(self.page_frame_range(self.frame_index).end)
            }
            (Intent::Forward, FrameKind::Task(_)) => self.open_linked_screen(),
            (Intent::Step | Intent::Confirm | Intent::Advance | Intent::Forward, _) => {
                self.go_to_frame_and_open_linked(self.frame_index + 1)
            }
            (Intent::Back | Intent::Retreat, _) => self.go_to_previous_frame(),
            (Intent::Digit(digit), _) if usize::from(digit) <= choice_count => {
                self.confirm_choice(usize::from(digit) - 1)
            }
            (Intent::Up, _) if choice_count > 0 => {
                self.cycle_selected_choice(CycleDirection::Previous)
            }
            (Intent::Down, _) if choice_count > 0 => {
                self.cycle_selected_choice(CycleDirection::Next)
            }
            (Intent::Reset | Intent::First, _) => match self.bookmark {
                Some(index) if intent == Intent::Reset => self.go_to_frame_and_open_linked(index),
                _ => {
                    self.bookmark_and_show_first_page();
                    Ok(None)
                }
            },
            (Intent::Last, _) => {
                self.go_to_frame_and_open_linked(self.page_frame_range(self.frames.len() - 1).start)
            }
            (Intent::Jump, _) => Ok(Some(AppEvent::OpenOverlay(Overlay::Picker(
                self.page_picker(),
            )))),
            (Intent::Autoplay, _) => Ok(Some(AppEvent::OpenScreen(
                self.scratch_run_screen().with_autoplay().into(),
            ))),
            (Intent::Timed, _) => Ok(Some(AppEvent::OpenScreen(
                self.scratch_run_screen().with_timed_autoplay()?.into(),
            ))),
            (Intent::ReplayWithoutBug, _) => {
                let replay = RunScreen::new_bug_free_replay(&self.scratch_run_screen().run)?;
                Ok(Some(AppEvent::OpenScreen(replay.into())))
            }
            (Intent::Quit, _) => Ok(Some(AppEvent::CloseScreen(CloseReason::Closed))),
            _ => Err(InputError::Unsupported(intent)),
        }
    }

    /// Returns a scratch copy of the frame's run. Except in the story, its view is unrestricted.
    pub(super) fn scratch_run_screen(&self) -> RunScreen {
        let frame = self.current_frame();
        let mut view = frame.view.clone();
        if !view.framing.is_story() {
            view.visible = VisibleItems::All;
            view.hidden_messages.clear();
        }
        RunScreen::new_scratch_copy(&frame.run, view)
    }

    /// Opens the screen that belongs on top of the current frame: its task, its linked screen, or
    /// the scratch run that was open when the user left the lesson.
    pub(in crate::app) fn open_linked_screen(&mut self) -> UpdateResult {
        let attempt = match self.bookmark {
            Some(_) => Vec::new(),
            None => self
                .attempts
                .remove(&self.frame_position(self.frame_index))
                .unwrap_or_default(),
        };
        let frame = &self.frames[self.frame_index];
        self.is_showing_linked_screen =
            matches!(frame.kind, FrameKind::Task(_) | FrameKind::OpenScreen(_));
        let screen = match &frame.kind {
            FrameKind::Task(task) => {
                Screen::Task(Box::new(TaskScreen::new(task.clone(), frame, &attempt)))
            }
            FrameKind::OpenScreen(LinkedScreen::Pseudocode) => {
                let list = Overlay::Picker(pseudocode_line_picker(&frame.run));
                return Ok(Some(AppEvent::OpenOverlay(list)));
            }
            FrameKind::OpenScreen(LinkedScreen::Build) => {
                Screen::BuildPaxos(BuildPaxosScreen::default())
            }
            FrameKind::OpenScreen(LinkedScreen::Timed) => {
                self.scratch_run_screen().with_timed_autoplay()?.into()
            }
            FrameKind::OpenScreen(LinkedScreen::Costs) => {
                // The panel is part of this frame, not something that closes.
                self.is_showing_linked_screen = false;
                return Ok(None);
            }
            _ if attempt.is_empty() => return Ok(None),
            _ => self
                .scratch_run_screen()
                .with_replayed_attempt(&attempt)
                .into(),
        };
        Ok(Some(AppEvent::OpenScreen(screen)))
    }

    /// Returns the steps on `screen` that belong to the current frame. On a task's frame, those of a
    /// scratch run must not replace the attempt at the task.
    fn attempt_lines_from_screen(&self, screen: &Screen) -> Option<Vec<String>> {
        let is_at_task = matches!(self.current_frame().kind, FrameKind::Task(_));
        match screen {
            Screen::Task(task) => task.run.user_action_lines(),
            Screen::Run(scratch) if !is_at_task => scratch.run.user_action_lines(),
            _ => None,
        }
    }

    /// Stores the attempt if `closed` is a task. A scratch run is discarded.
    pub(in crate::app) fn store_task_attempt(&mut self, closed: &Screen) {
        let mut attempt = self.attempt_lines_from_screen(closed);
        if let Screen::Task(task) = closed {
            self.frames[self.frame_index].run = task.run_tree().clone();
        } else if let Some(lines) = &mut attempt {
            // An empty attempt, unlike a missing one, replaces the one in the saved file.
            lines.clear();
        }
        if let Some(lines) = attempt {
            self.attempts
                .insert(self.frame_position(self.frame_index), lines);
        }
    }

    /// Resumes the lesson after the screen or menu on top of it closes.
    pub(in crate::app) fn on_child_closed(&mut self, exit: CloseReason) -> UpdateResult {
        let was_linked = std::mem::take(&mut self.is_showing_linked_screen);
        match (exit, &self.current_frame().kind) {
            (CloseReason::Solved, _) => {
                self.record_task_solution(self.frame_index);
                self.go_to_frame_and_open_linked(self.frame_index + 1)
            }
            (CloseReason::WentBack, _) if was_linked => self.go_to_previous_frame(),
            (CloseReason::Closed, FrameKind::OpenScreen(_)) if was_linked => {
                self.go_to_frame_and_open_linked(self.frame_index + 1)
            }
            _ => Ok(None),
        }
    }

    /// Returns the progress to save, including the steps taken on the screen `on_top`.
    pub(in crate::app) fn progress_to_save(
        &self,
        on_top: Option<&Screen>,
    ) -> Option<LessonProgress> {
        if self.is_faq_answer {
            return None;
        }
        let index = self.bookmark.unwrap_or(self.frame_index);
        let position = self.frame_position(index);
        let attempt = on_top
            .filter(|_| self.bookmark.is_none())
            .and_then(|screen| self.attempt_lines_from_screen(screen));
        let mut attempts = self.attempts.clone();
        attempts.extend(attempt.map(|lines| (position.clone(), lines)));
        Some(LessonProgress {
            lesson: self.frames[index].lesson.id.clone(),
            position,
            page_number: self.frames[index].page,
            is_finished: index + 1 == self.frames.len(),
            solutions: self.solutions.clone(),
            attempts,
            ..LessonProgress::default()
        })
    }

    pub(in crate::app) fn go_to_frame_and_open_linked(&mut self, index: usize) -> UpdateResult {
        if index >= self.frames.len() && self.is_faq_answer {
            return Ok(Some(AppEvent::CloseScreen(CloseReason::Closed)));
        }
        if index >= self.frames.len() {
            return Err(InputError::AtLastPage);
        }
        self.set_frame(index);
        if self.is_at_solved_task() {
            let first_step = self.current_frame().start_step_number();
            self.frames[index].run.jump_to_step(first_step);
        }
        self.open_linked_screen()
    }

    fn set_frame(&mut self, index: usize) {
        self.frame_index = index;
        self.choice = None;
        if self.current_frame().page > 1 {
            self.bookmark = None;
        }
    }

    fn go_to_previous_frame(&mut self) -> UpdateResult {
        let is_page_frame = |frame: &LessonFrame| !matches!(frame.kind, FrameKind::OpenScreen(_));
        let Some(previous) = self.frames[..self.frame_index]
            .iter()
            .rposition(is_page_frame)
        else {
            if self.is_faq_answer {
                return Ok(Some(AppEvent::CloseScreen(CloseReason::WentBack)));
            }
            return Err(InputError::AtFirstPage);
        };
        self.set_frame(previous);
        if !self.is_at_solved_task() {
            return Ok(None);
        }
        // A solved task is undone move by move.
        self.frames[previous].run.undo();
        self.open_linked_screen()
    }

    fn is_at_solved_task(&self) -> bool {
        let frame = self.current_frame();
        matches!(&frame.kind, FrameKind::Task(task) if task.is_solved(&frame.run))
    }

    /// Returns the indices of all frames on the same page as frame `index`.
    fn page_frame_range(&self, index: usize) -> std::ops::Range<usize> {
        let page = self.frames[index].page;
        self.frames.partition_point(|frame| frame.page < page)
            ..self.frames.partition_point(|frame| frame.page <= page)
    }

    fn frame_position(&self, index: usize) -> FramePosition {
        FramePosition {
            page: self.frames[index].page_spec().title.to_string(),
            offset: index - self.page_frame_range(index).start,
        }
    }

    /// Returns the action that leads to the next frame, unless the class is asked to predict it.
    fn action_toward_next_frame(&self) -> Option<&Action> {
        let frame = self.current_frame();
        if matches!(frame.kind, FrameKind::Task(_) | FrameKind::Alternative(_)) {
            return None;
        }
        frame.first_action_toward(self.frames.get(self.frame_index + 1)?)
    }

    fn choice_index_to_explain(&self, choices: &[QuizChoice]) -> usize {
        if let Some(QuizSelection::Picked(index)) = self.choice {
            return index;
        }
        let correct = choices.iter().position(|choice| choice.is_correct);
        correct.unwrap_or(0)
    }

    fn cycle_selected_choice(&mut self, direction: CycleDirection) -> UpdateResult {
        let choices = self.text_panel().choices;
        let selected = choices.iter().position(|choice| choice.is_selected);
        let Some(index) = direction.next_selection(selected, choices.len()) else {
            return Ok(None);
        };
        if !self.is_awaiting_answer() {
            return self.confirm_choice(index);
        }
        self.choice = Some(QuizSelection::Highlighted(index));
        Ok(None)
    }

    /// Returns the index of the first frame that shows `alternative` of the current page.
    fn frame_of_alternative(&self, alternative: usize) -> Option<usize> {
        let mut indexes = self.page_frame_range(self.frame_index);
        indexes.find(|&index| match self.frames[index].kind {
            FrameKind::Alternative(shown) => shown == Some(alternative),
            _ => false,
        })
    }

    /// Answers the question, shows the feedback on another answer, or shows an alternative.
    fn confirm_choice(&mut self, index: usize) -> UpdateResult {
        let frame = self.current_frame();
        let result = match &frame.kind {
            FrameKind::Question(choices) if choices[index].is_correct || frame.is_poll() => {
                self.go_to_frame_and_open_linked(self.frame_index + 1)
            }
            FrameKind::Alternative(_) => {
                let picked = self.frame_of_alternative(index);
                return self.go_to_frame_and_open_linked(picked.unwrap_or(self.frame_index));
            }
            _ => Ok(None),
        };
        self.choice = Some(QuizSelection::Picked(index));
        result
    }

    fn restore_task_solution(&mut self, page: &str, lines: &[String]) {
        let is_task = |frame: &LessonFrame| {
            matches!(frame.kind, FrameKind::Task(_)) && frame.page_spec().title.as_str() == page
        };
        let Some(index) = self.frames.iter().position(is_task) else {
            return;
        };
        let mut run = self.frames[index].run.clone();
        if lines.iter().all(|line| run.apply_line(line).is_ok()) {
            self.frames[index].run = run;
            self.record_task_solution(index);
        }
    }

    /// Makes the frames after task `index` show the learner's solution instead of the author's.
    fn record_task_solution(&mut self, index: usize) {
        self.attempts.remove(&self.frame_position(index));
        let task = &self.frames[index];
        let run = task.run.clone();
        self.solutions.insert(
            task.page_spec().title.to_string(),
            run.action_lines_since(task.start_step_number()),
        );
        let solved = index + 1;
        self.frames[solved].run = run;
        if self.frames[solved]
            .page_spec()
            .task()
            .is_some_and(|task| task.replay_without_bug)
        {
            let replay = bug_free_replay_frames(&self.frames[solved]);
            self.frames
                .splice(solved + 1..self.page_frame_range(solved).end, replay);
        }
    }

    fn page_picker(&self) -> Picker {
        let first_frames =
            (0..self.frames.len()).filter(|index| self.page_frame_range(*index).start == *index);
        let first_frames: Vec<usize> = first_frames.collect();
        let selected = first_frames.partition_point(|index| *index <= self.frame_index) - 1;
        let entries = first_frames.into_iter().map(|index| {
            let frame = &self.frames[index];
            PickerEntry::new(
                format!("{} {}", frame.page, frame.page_spec().title),
                AppEvent::GoToFrame(index),
            )
        });
        Picker::new("Jump to a page", entries.collect())
            .with_filter()
            .with_selected(selected)
    }
}
