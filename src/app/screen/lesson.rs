//! An open lesson: paging through its frames, and opening the screens that they link to.

use std::sync::Arc;

use crate::app::digit_keys::DigitKeys;
use crate::app::direction::CycleDirection;
use crate::app::injection::{Injection, NodeOperation};
use crate::app::keymap::{Intent, KeyHint};
use crate::app::overlay::{Overlay, Picker, PickerEntry};
use crate::app::pickers::pseudocode_line_picker;
use crate::app::view_model::{PresentationMode, RunScene, RunViewModel};
use crate::app::{AppEvent, CloseReason, InputError, ScreenEvent, UpdateResult};
use crate::lesson::{FrameKind, LessonFrame, LessonProgress, QuizChoice, lesson_frames};
use crate::sim::Action;
use crate::syntax::{FileError, Lesson, LinkedScreen};
use crate::timeline::RunTree;

use super::interactive_run::InteractiveRun;
use super::learner_work::LearnerWork;
use super::scratch::ScratchScreen;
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

/// What happens when the user moves past the first or the last frame.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum BoundaryBehavior {
    /// The screen stays open, and says that there are no more pages.
    Stay,
    /// The screen closes.
    Close,
}

/// The learner's run on a screen that a lesson has opened.
#[derive(Clone, Copy)]
pub(in crate::app) enum OpenAttempt<'a> {
    /// An attempt at the frame's task. It is kept when the screen closes.
    Task(&'a RunTree),
    /// A scratch copy of the frame's run. It is saved only while the screen is open.
    Experiment(&'a InteractiveRun),
}

/// An open lesson and its current frame.
#[derive(Clone)]
pub struct LessonScreen {
    work: LearnerWork,
    frame_index: usize,
    /// The digits of the current frame, for prompts and handouts.
    digit_keys: DigitKeys,
    /// Whether the learner has ever reached the last frame.
    is_finished: bool,
    choice: Option<QuizSelection>,
    /// The frame to return to after jumping to the first page.
    bookmark: Option<usize>,
    end_behavior: BoundaryBehavior,
}

impl LessonScreen {
    /// Opens `lesson` without any progress.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`] if any page cannot be run.
    pub fn new(lesson: &Arc<Lesson>) -> Result<Self, FileError> {
        Ok(Self::from_frames(
            lesson_frames(lesson)?,
            BoundaryBehavior::Stay,
        ))
    }

    /// Resumes `lesson` from `progress`. Work that no longer fits the lesson is set aside.
    ///
    /// # Errors
    ///
    /// Returns a [`FileError`] if any page cannot be run.
    pub(in crate::app) fn from_saved_progress(
        lesson: &Arc<Lesson>,
        progress: Option<&LessonProgress>,
    ) -> Result<Self, FileError> {
        let mut screen = Self::new(lesson)?;
        let Some(progress) = progress else {
            return Ok(screen);
        };
        screen.work.restore(progress);
        screen.is_finished |= progress.is_finished;
        if let Some(page) = screen.work.page_range_by_title(&progress.position.page) {
            screen.seek_to_frame(page.start + progress.position.offset.min(page.len() - 1));
        }
        Ok(screen)
    }

    pub(super) fn from_frames(frames: Vec<LessonFrame>, end_behavior: BoundaryBehavior) -> Self {
        Self {
            is_finished: frames.len() == 1,
            digit_keys: DigitKeys::new(&frames[0].run, &frames[0].view),
            work: LearnerWork::new(frames),
            frame_index: 0,
            choice: None,
            bookmark: None,
            end_behavior,
        }
    }

    /// Returns all frames as the author wrote them.
    pub fn frames(&self) -> &[LessonFrame] {
        self.work.authored_frames()
    }

    /// Returns the current frame, which shows the learner's solution if it follows a solved task.
    pub fn current_frame(&self) -> &LessonFrame {
        self.work.frame(self.frame_index)
    }

    /// Returns the progress to save while `open` is on top of the lesson.
    pub(in crate::app) fn progress_to_save(&self, open: Option<OpenAttempt<'_>>) -> LessonProgress {
        let mut progress = LessonProgress {
            is_finished: self.is_finished,
            ..self
                .work
                .to_progress(self.bookmark.unwrap_or(self.frame_index))
        };
        let frame = self.current_frame();
        let lines = match (open, &frame.kind) {
            // These frames reopen with a screen of their own, not with an experiment.
            (Some(OpenAttempt::Experiment(_)), FrameKind::Task(_) | FrameKind::OpenScreen(_))
            | (None, _) => return progress,
            (Some(OpenAttempt::Task(run)), _) => {
                run.action_lines_after_step(frame.run.step_number())
            }
            (Some(OpenAttempt::Experiment(run)), _) => run.user_action_lines(),
        };
        progress.set_attempt(self.work.position_of_frame(self.frame_index), lines);
        progress
    }

    /// Returns the index of the current frame.
    pub const fn frame_index(&self) -> usize {
        self.frame_index
    }

    /// Moves to frame `index`, clamped to the last frame.
    pub fn seek_to_frame(&mut self, index: usize) {
        self.frame_index = index.min(self.frames().len() - 1);
        let run = self.work.run_for_frame(self.frame_index);
        self.digit_keys = DigitKeys::new(run, &self.current_frame().view);
        self.choice = None;
        self.is_finished |= self.is_at_last_frame();
        if self.current_frame().page > 1 {
            self.bookmark = None;
        }
    }

    /// Moves to `page` (1-based). Returns `false` if there is no such page.
    pub fn go_to_page(&mut self, page: usize) -> bool {
        let index = self.frames().iter().position(|frame| frame.page == page);
        self.seek_to_frame(index.unwrap_or(self.frame_index));
        index.is_some()
    }

    /// Shows the first page, and bookmarks the current frame until the user leaves that page.
    pub(in crate::app) fn bookmark_and_show_first_page(&mut self) {
        if self.current_frame().page > 1 {
            self.bookmark = Some(self.frame_index);
            self.seek_to_frame(0);
        }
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
            run: self.work.run_for_frame(self.frame_index),
            view: frame.view.clone(),
            digit_keys: self.digit_keys.clone(),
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
            FrameKind::Answer(choices) => correct_choice(choices),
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
            position: format!("{} of {}", frame.page, lesson.pages.len()),
        }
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
            FrameKind::Task(_) => vec![
                step("skip"),
                KeyHint::labeled(Intent::Forward, "do the task"),
            ],
            _ if self.is_at_last_frame() => {
                vec![step("done").available_if(self.end_behavior == BoundaryBehavior::Close)]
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
                format!("resume at page {}", self.frames()[index].page),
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
                self.go_to_frame_and_open_linked(self.work.page_frame_range(self.frame_index).end)
            }
            (Intent::Forward, FrameKind::Task(_)) => self.open_screen_for_frame(),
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
                self.go_to_page(self.frames()[self.frames().len() - 1].page);
                self.open_screen_for_frame()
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
        self.scratch_run_screen()
            .open_after_event(ScreenEvent::Inject(injection))
    }

    fn scratch_run_screen(&self) -> ScratchScreen {
        self.work.scratch_screen(self.frame_index)
    }

    /// Opens the screen that belongs on top of the current frame: its task, its linked screen, or
    /// the scratch run that was open when the user left the lesson.
    pub(super) fn open_screen_for_frame(&mut self) -> UpdateResult {
        let frame = self.current_frame();
        let screen = match &frame.kind {
            FrameKind::Task(task) => {
                let run = self.work.run_for_frame(self.frame_index).clone();
                Screen::Task(Box::new(TaskScreen::new(task.clone(), frame, run)))
            }
            FrameKind::OpenScreen(LinkedScreen::Pseudocode) => {
                let list = Overlay::Picker(pseudocode_line_picker(&frame.run));
                return Ok(Some(AppEvent::OpenOverlay(list)));
            }
            FrameKind::OpenScreen(LinkedScreen::Timed) => {
                self.scratch_run_screen().with_timed_autoplay()?.into()
            }
            _ => match self.work.take_experiment(self.frame_index) {
                Some(run) => self.scratch_run_screen().with_run_replaced(run).into(),
                None => return Ok(None),
            },
        };
        Ok(Some(AppEvent::OpenScreen(screen)))
    }

    /// Resumes the lesson after the screen or menu on top of it has closed with `attempt`.
    pub(super) fn on_child_closed(
        &mut self,
        exit: CloseReason,
        attempt: Option<OpenAttempt<'_>>,
    ) -> UpdateResult {
        if let Some(OpenAttempt::Task(run)) = attempt {
            return self.on_task_closed(exit, run.clone());
        }
        // A frame that stands for another screen is left along with it.
        match (&self.current_frame().kind, exit) {
            (FrameKind::OpenScreen(_), CloseReason::WentBack) => self.go_to_previous_frame(),
            (FrameKind::OpenScreen(_), _) => self.go_to_next_frame(),
            _ => Ok(None),
        }
    }

    fn on_task_closed(&mut self, exit: CloseReason, run: RunTree) -> UpdateResult {
        if exit == CloseReason::Solved {
            self.work.set_solution(self.frame_index, run);
            return self.go_to_next_frame();
        }
        self.work.set_task_attempt(self.frame_index, run);
        if exit == CloseReason::WentBack {
            return self.go_to_previous_frame();
        }
        Ok(None)
    }

    fn go_to_frame_and_open_linked(&mut self, index: usize) -> UpdateResult {
        if index >= self.frames().len() {
            return match self.end_behavior {
                BoundaryBehavior::Stay => Err(InputError::AtLastPage),
                BoundaryBehavior::Close => Ok(Some(AppEvent::CloseScreen(CloseReason::Closed))),
            };
        }
        self.seek_to_frame(index);
        self.open_screen_for_frame()
    }

    fn go_to_next_frame(&mut self) -> UpdateResult {
        self.go_to_frame_and_open_linked(self.frame_index + 1)
    }

    fn go_to_previous_frame(&mut self) -> UpdateResult {
        let is_page_frame = |frame: &LessonFrame| !matches!(frame.kind, FrameKind::OpenScreen(_));
        let earlier = &self.frames()[..self.frame_index];
        let Some(previous) = earlier.iter().rposition(is_page_frame) else {
            return match self.end_behavior {
                BoundaryBehavior::Stay => Err(InputError::AtFirstPage),
                BoundaryBehavior::Close => Ok(Some(AppEvent::CloseScreen(CloseReason::WentBack))),
            };
        };
        self.seek_to_frame(previous);
        let Some(mut run) = self.work.solution(previous).cloned() else {
            return Ok(None);
        };
        // A solved task is undone move by move.
        run.undo();
        self.work.set_task_attempt(previous, run);
        self.open_screen_for_frame()
    }

    fn is_at_last_frame(&self) -> bool {
        self.frame_index + 1 == self.frames().len()
    }

    /// Returns the action that leads to the next frame, unless the class is asked to predict it.
    fn action_toward_next_frame(&self) -> Option<&Action> {
        let frame = self.current_frame();
        let is_prediction = matches!(frame.kind, FrameKind::Task(_));
        if is_prediction || self.is_at_last_frame() {
            return None;
        }
        frame.first_action_toward(self.work.frame(self.frame_index + 1))
    }

    fn selected_choice(&self) -> Option<usize> {
        match (self.choice, &self.current_frame().kind) {
            (Some(QuizSelection::Highlighted(index) | QuizSelection::Picked(index)), _) => {
                Some(index)
            }
            (None, FrameKind::Answer(choices)) => correct_choice(choices),
            (None, _) => None,
        }
    }

    fn cycle_selected_choice(&mut self, direction: CycleDirection) -> UpdateResult {
        let count = self.current_frame().choice_labels().len();
        let Some(index) = direction.next_selection(self.selected_choice(), count) else {
            return Ok(None);
        };
        if !self.current_frame().is_awaiting_answer() {
            return self.confirm_choice(index);
        }
        self.choice = Some(QuizSelection::Highlighted(index));
        Ok(None)
    }

    /// Answers the question, or shows the feedback on another answer.
    fn confirm_choice(&mut self, index: usize) -> UpdateResult {
        let frame = self.current_frame();
        let (result, choice) = match &frame.kind {
            FrameKind::Question(choices) if choices[index].is_correct => {
                (self.go_to_next_frame(), QuizSelection::Picked(index))
            }
            FrameKind::Question(_) => (Ok(None), QuizSelection::Picked(index)),
            _ => (Ok(None), QuizSelection::Highlighted(index)),
        };
        self.choice = Some(choice);
        result
    }

    fn page_picker(&self) -> Picker {
        let mut entries = Vec::new();
        let mut index = 0;
        for page in self
            .frames()
            .chunk_by(|frame, next| frame.page == next.page)
        {
            let label = format!("{} {}", page[0].page, page[0].page_spec().title);
            entries.push(PickerEntry::new(
                label,
                ScreenEvent::GoToFrame(index).into(),
            ));
            index += page.len();
        }
        Picker::new("Jump to a page", entries)
            .with_filtering_enabled()
            .with_selected(self.current_frame().page - self.frames()[0].page)
    }
}

fn correct_choice(choices: &[QuizChoice]) -> Option<usize> {
    choices.iter().position(|choice| choice.is_correct)
}
