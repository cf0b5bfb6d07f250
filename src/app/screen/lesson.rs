//! An open lesson: its compiled frames, which never change, and the learner's progress in them.

use std::ops::Range;
use std::sync::Arc;

use crate::app::direction::CycleDirection;
use crate::app::injection::{Injection, NodeOperation};
use crate::app::keymap::{Intent, KeyHint};
use crate::app::overlay::{Overlay, Picker, PickerEntry};
use crate::app::pickers::pseudocode_line_picker;
use crate::app::view_model::{PresentationMode, RunScene, RunViewModel};
use crate::app::{AppEvent, CloseReason, InputError, ScreenEvent, UpdateResult};
use crate::lesson::{
    FrameKind, FramePosition, LessonFrame, LessonProgress, QuizChoice, frames_with_learner_steps,
    lesson_frames,
};
use crate::sim::Action;
use crate::syntax::{FileError, Lesson, LinkedScreen};

use super::build_paxos::BuildPaxosScreen;
use super::run::RunScreen;
use super::task::TaskScreen;
use super::{ChoiceRow, Screen, ScreenHeading, TextPanel};

/// The learner's choice in a quiz, by index.
#[derive(Clone, Copy)]
enum QuizSelection {
    /// Selected, but not given as the answer.
    Highlighted(usize),
    /// Given as the answer.
    Picked(usize),
}

/// The learner's action lines on a screen that a lesson has opened.
pub(in crate::app) enum Attempt {
    /// Steps toward the goal of the frame's task. They are kept when the screen closes.
    Task(Vec<String>),
    /// Steps in a scratch copy of the frame's run. They are saved only while the screen is open.
    Experiment(Vec<String>),
}

/// An open lesson and its current frame.
#[derive(Clone)]
pub struct LessonScreen {
    frames: Arc<[LessonFrame]>,
    /// The learner's work, except for the [`Attempt`] that is open. Its position is that of the
    /// bookmark, if there is one.
    progress: LessonProgress,
    frame_index: usize,
    /// The frames of the current page as `progress` makes them look. Derived by `refresh_page`.
    page: Vec<LessonFrame>,
    choice: Option<QuizSelection>,
    /// Whether this is a single page from the FAQ, which closes at its end and is not saved.
    is_faq_answer: bool,
    /// The frame to return to after jumping to the first page.
    bookmark: Option<usize>,
}

impl LessonScreen {
    /// Opens `lesson` without any progress. Saving this screen discards the learner's earlier
    /// attempts, so use [`Self::resume`] unless it is only drawn or checked.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`] if any page cannot be run.
    pub fn new(lesson: &Arc<Lesson>) -> Result<Self, FileError> {
        Self::resume(lesson, None)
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
        let mut progress = progress.cloned().unwrap_or_default();
        progress.lesson.clone_from(&lesson.id);
        Ok(Self::from_frames(lesson_frames(lesson)?, progress))
    }

    /// Opens only `page` (1-based), skipping the frame that poses its question.
    pub(in crate::app) fn for_faq_answer(lesson: &Lesson, page: usize) -> Result<Self, FileError> {
        let mut frames = lesson_frames(&Arc::new(lesson.pruned_to_page(page - 1)))?;
        frames.retain(|frame| {
            frame.page == page && !(frame.page_spec().is_faq_entry() && frame.text.is_empty())
        });
        Ok(Self {
            is_faq_answer: true,
            ..Self::from_frames(frames, LessonProgress::default())
        })
    }

    fn from_frames(frames: Vec<LessonFrame>, progress: LessonProgress) -> Self {
        let FramePosition { page, offset } = progress.position.clone();
        let first = frames
            .iter()
            .position(|frame| frame.page_spec().title.as_str() == page);
        let mut screen = Self {
            frames: frames.into(),
            progress,
            frame_index: first.unwrap_or(0),
            page: Vec::new(),
            choice: None,
            is_faq_answer: false,
            bookmark: None,
        };
        let page = screen.page_range();
        screen.seek_to_frame(page.start + offset.min(page.len() - 1));
        screen
    }

    /// Returns all frames as the author wrote them.
    pub fn frames(&self) -> &[LessonFrame] {
        &self.frames
    }

    /// Returns the current frame, with the learner's steps if its page has a task.
    pub fn current_frame(&self) -> &LessonFrame {
        &self.page[self.page_offset()]
    }

    pub(in crate::app) const fn is_faq_answer(&self) -> bool {
        self.is_faq_answer
    }

    /// Returns the progress to save while `open_attempt` is on top of the lesson.
    pub(super) fn progress_with(&self, open_attempt: Option<Attempt>) -> LessonProgress {
        let mut progress = self.progress.clone();
        match (open_attempt, &self.current_frame().kind) {
            // These frames reopen with a screen of their own, not with an experiment.
            (Some(Attempt::Experiment(_)), FrameKind::Task(_) | FrameKind::OpenScreen(_))
            | (None, _) => {}
            (Some(Attempt::Task(lines) | Attempt::Experiment(lines)), _) => {
                progress.set_attempt(self.position(), lines);
            }
        }
        progress
    }

    /// Returns the index of the current frame.
    pub const fn frame_index(&self) -> usize {
        self.frame_index
    }

    /// Moves to frame `index`, clamped to the last frame.
    pub fn seek_to_frame(&mut self, index: usize) {
        self.frame_index = index.min(self.frames.len() - 1);
        self.choice = None;
        self.refresh_page();
        let page = self.current_frame().page;
        self.bookmark.take_if(|_| page > 1);
        if self.bookmark.is_none() {
            self.progress.position = self.position();
            self.progress.page_number = page;
            self.progress.is_finished |= self.frame_index + 1 == self.frames.len();
        }
    }

    /// Moves to `page` (1-based). Returns `false` if there is no such page.
    pub fn go_to_page(&mut self, page: usize) -> bool {
        let index = self.frames.iter().position(|frame| frame.page == page);
        self.seek_to_frame(index.unwrap_or(self.frame_index));
        index.is_some()
    }

    /// Shows the first page, and bookmarks the current frame until the user leaves that page.
    pub fn bookmark_and_show_first_page(&mut self) {
        if self.current_frame().page > 1 {
            self.bookmark = Some(self.frame_index);
            self.seek_to_frame(0);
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
        let selected = self.selected_choice();
        let was_picked = matches!(self.choice, Some(QuizSelection::Picked(_)));
        let revealed = match &frame.kind {
            FrameKind::Answer(choices) if !frame.is_poll() => correct_choice(choices),
            _ => None,
        };
        let markdown = match (&frame.kind, selected) {
            (FrameKind::Answer(choices), Some(index)) if selected == revealed => {
                let reason = &choices[index].feedback;
                if was_picked {
                    format!("Correct. {reason}")
                } else {
                    format!("The answer is choice {}. {reason}", index + 1)
                }
            }
            (FrameKind::Answer(choices), Some(index)) => choices[index].feedback.clone(),
            (FrameKind::Question(choices), Some(index)) if was_picked => {
                choices[index].feedback.clone()
            }
            _ => frame.text.clone(),
        };
        let labels = frame.choice_labels().into_iter().enumerate();
        let choices = labels.map(|(index, label)| ChoiceRow {
            text: label.to_owned(),
            is_selected: selected == Some(index),
            is_checked: revealed == Some(index),
        });
        TextPanel {
            markdown,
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
        let choice_count = self.current_frame().choice_labels().len();
        match (intent, kind) {
            (Intent::Step | Intent::Confirm, FrameKind::Question(_)) => match self.choice {
                None => Err(InputError::NoAnswerSelected),
                Some(QuizSelection::Highlighted(index)) => self.confirm_choice(index),
                Some(QuizSelection::Picked(_)) => self.go_to_next_frame(),
            },
            (Intent::Step | Intent::Confirm | Intent::Advance, FrameKind::Task(_)) => {
                self.go_to_frame_and_open_linked(self.page_range().end)
            }
            (Intent::Forward, FrameKind::Task(_)) => self.open_linked_screen(),
            (Intent::Step | Intent::Confirm | Intent::Advance | Intent::Forward, _) => {
                self.go_to_next_frame()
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
                self.go_to_page(self.frames[self.frames.len() - 1].page);
                self.open_linked_screen()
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
                RunScreen::open_bug_free_replay(&self.scratch_run_screen().run)
            }
            (Intent::Quit, _) => Ok(Some(AppEvent::CloseScreen(CloseReason::Closed))),
            _ => Err(InputError::Unsupported(intent)),
        }
    }

    pub(super) fn handle_event(&mut self, event: ScreenEvent) -> UpdateResult {
        let injection = match event {
            ScreenEvent::GoToFrame(index) => return self.go_to_frame_and_open_linked(index),
            ScreenEvent::Inject(injection) => injection,
            ScreenEvent::Deliver(envelope) => Injection::Actions(vec![Action::Deliver(envelope)]),
            ScreenEvent::GoTo(_) | ScreenEvent::RenameRun(_) => {
                return Err(InputError::UnsupportedEvent);
            }
        };
        self.scratch_run_screen().inject_and_open(&injection)
    }

    /// Returns a scratch copy of the frame's run. Except in the story, its view is unrestricted.
    fn scratch_run_screen(&self) -> RunScreen {
        let frame = self.current_frame();
        let mut view = frame.view.clone();
        if !view.framing.is_story() {
            view.reveal_everything();
        }
        RunScreen::new_scratch_copy(&frame.run, view)
    }

    /// Opens the screen that belongs on top of the current frame: its task, its linked screen, or
    /// the scratch run that was open when the user left the lesson.
    pub(in crate::app) fn open_linked_screen(&mut self) -> UpdateResult {
        let frame = self.current_frame();
        let screen = match &frame.kind {
            FrameKind::Task(task) => Screen::Task(Box::new(TaskScreen::new(task.clone(), frame))),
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
            _ => match self.progress.attempts.remove(&self.position()) {
                Some(lines) => self
                    .scratch_run_screen()
                    .with_replayed_attempt(&lines)
                    .into(),
                None => return Ok(None),
            },
        };
        Ok(Some(AppEvent::OpenScreen(screen)))
    }

    /// Resumes the lesson after the screen or menu on top of it has closed with `attempt`.
    pub(super) fn on_child_closed(
        &mut self,
        exit: CloseReason,
        attempt: Option<Attempt>,
    ) -> UpdateResult {
        if let Some(Attempt::Task(lines)) = attempt {
            return self.on_task_closed(exit, lines);
        }
        // A frame that stands for another screen is left along with it.
        match (&self.current_frame().kind, exit) {
            (FrameKind::OpenScreen(_), CloseReason::WentBack) => self.go_to_previous_frame(),
            (FrameKind::OpenScreen(_), _) => self.go_to_next_frame(),
            _ => Ok(None),
        }
    }

    fn on_task_closed(&mut self, exit: CloseReason, lines: Vec<String>) -> UpdateResult {
        let position = self.position();
        if exit == CloseReason::Solved {
            self.progress.attempts.remove(&position);
            self.progress.solutions.insert(position.page, lines);
            return self.go_to_next_frame();
        }
        self.progress.set_attempt(position, lines);
        self.refresh_page();
        if exit == CloseReason::WentBack {
            return self.go_to_previous_frame();
        }
        Ok(None)
    }

    fn go_to_frame_and_open_linked(&mut self, index: usize) -> UpdateResult {
        if index >= self.frames.len() && self.is_faq_answer {
            return Ok(Some(AppEvent::CloseScreen(CloseReason::Closed)));
        }
        if index >= self.frames.len() {
            return Err(InputError::AtLastPage);
        }
        self.seek_to_frame(index);
        self.open_linked_screen()
    }

    fn go_to_next_frame(&mut self) -> UpdateResult {
        self.go_to_frame_and_open_linked(self.frame_index + 1)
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
        self.seek_to_frame(previous);
        let frame = self.current_frame();
        let position = self.position();
        if !matches!(frame.kind, FrameKind::Task(_))
            || !self.progress.solutions.contains_key(&position.page)
        {
            return Ok(None);
        }
        // A solved task is undone move by move.
        let mut run = self.page[position.offset + 1].run.clone();
        run.undo();
        let lines = run.action_lines_since(self.frames[previous].run.step_number());
        self.progress.set_attempt(position, lines);
        self.go_to_frame_and_open_linked(previous)
    }

    fn refresh_page(&mut self) {
        let title = self.position().page;
        let page = &self.frames[self.page_range()];
        let is_task = |frame: &LessonFrame| matches!(frame.kind, FrameKind::Task(_));
        let solution = self.progress.solutions.get(&title);
        let attempt = page.iter().position(is_task).and_then(|offset| {
            let page = title.clone();
            self.progress.attempts.get(&FramePosition { page, offset })
        });
        let [solution, attempt] =
            [solution, attempt].map(|lines| lines.map_or(&[][..], Vec::as_slice));
        self.page = frames_with_learner_steps(page, solution, attempt);
    }

    /// Returns the indices of the current page's frames.
    fn page_range(&self) -> Range<usize> {
        let page = self.frames[self.frame_index].page;
        self.frames.partition_point(|frame| frame.page < page)
            ..self.frames.partition_point(|frame| frame.page <= page)
    }

    fn page_offset(&self) -> usize {
        self.frame_index - self.page_range().start
    }

    fn position(&self) -> FramePosition {
        FramePosition {
            page: self.frames[self.frame_index].page_spec().title.to_string(),
            offset: self.page_offset(),
        }
    }

    /// Returns the action that leads to the next frame, unless the class is asked to predict it.
    fn action_toward_next_frame(&self) -> Option<&Action> {
        let frame = self.current_frame();
        if matches!(frame.kind, FrameKind::Task(_) | FrameKind::Alternative(_)) {
            return None;
        }
        let next = self.page.get(self.page_offset() + 1);
        frame.first_action_toward(next.or(self.frames.get(self.frame_index + 1))?)
    }

    fn selected_choice(&self) -> Option<usize> {
        match (self.choice, &self.current_frame().kind) {
            (Some(QuizSelection::Highlighted(index) | QuizSelection::Picked(index)), _) => {
                Some(index)
            }
            (None, FrameKind::Answer(choices)) => correct_choice(choices),
            (None, FrameKind::Alternative(shown)) => *shown,
            (None, _) => None,
        }
    }

    fn cycle_selected_choice(&mut self, direction: CycleDirection) -> UpdateResult {
        let count = self.current_frame().choice_labels().len();
        let Some(index) = direction.next_selection(self.selected_choice(), count) else {
            return Ok(None);
        };
        if !self.is_awaiting_answer() {
            return self.confirm_choice(index);
        }
        self.choice = Some(QuizSelection::Highlighted(index));
        Ok(None)
    }

    /// Answers the question, shows the feedback on another answer, or shows an alternative.
    fn confirm_choice(&mut self, index: usize) -> UpdateResult {
        let frame = self.current_frame();
        let (result, choice) = match &frame.kind {
            FrameKind::Question(choices) if choices[index].is_correct || frame.is_poll() => {
                (self.go_to_next_frame(), QuizSelection::Picked(index))
            }
            FrameKind::Question(_) => (Ok(None), QuizSelection::Picked(index)),
            FrameKind::Alternative(_) => {
                let picked = self.page_range().find(|&frame| {
                    matches!(self.frames[frame].kind, FrameKind::Alternative(shown) if shown == Some(index))
                });
                return self.go_to_frame_and_open_linked(picked.unwrap_or(self.frame_index));
            }
            _ => (Ok(None), QuizSelection::Highlighted(index)),
        };
        self.choice = Some(choice);
        result
    }

    fn page_picker(&self) -> Picker {
        let mut entries = Vec::new();
        let mut index = 0;
        for page in self.frames.chunk_by(|frame, next| frame.page == next.page) {
            let label = format!("{} {}", page[0].page, page[0].page_spec().title);
            entries.push(PickerEntry::new(
                label,
                ScreenEvent::GoToFrame(index).into(),
            ));
            index += page.len();
        }
        Picker::new("Jump to a page", entries)
            .with_filter()
            .with_selected(self.current_frame().page - self.frames[0].page)
    }
}

fn correct_choice(choices: &[QuizChoice]) -> Option<usize> {
    choices.iter().position(|choice| choice.is_correct)
}
