//! The screens. Each is a state machine that handles [`Intent`]s and describes what to draw.

mod autoplay;
mod demo;
mod faq_answer;
mod free_play;
mod home;
mod interactive_run;
mod learner_work;
mod lesson;
mod sandbox;
mod scratch;
mod task;

use std::time::Duration;

use crate::lesson::LessonFrame;
use crate::narration::HideableConcept;
use crate::syntax::{LessonText, Scenario};
use crate::timeline::scenario_from_run;

use super::keymap::{Intent, KeyHint};
use super::library::ContentLibrary;
use super::overlay::DisplayPreferences;
use super::panel::PanelTab;
use super::save_data::{SaveData, SaveFileKey};
use super::view_model::{RunScene, RunViewModel};
use super::{CloseReason, InputError, ScreenEvent, UpdateResult};

pub use demo::DemoScreen;
pub use faq_answer::FaqAnswerScreen;
use free_play::FreePlay;
pub use home::{HomeItem, HomeScreen};
pub(super) use interactive_run::JumpDestination;
pub use lesson::LessonScreen;
use lesson::OpenAttempt;
pub use sandbox::SandboxScreen;
pub use scratch::ScratchScreen;
pub use task::TaskScreen;

/// A full-screen view. Screens are stacked, and `q` returns to the one below.
pub enum Screen {
    /// The main menu, at the bottom of the stack.
    Home(Box<HomeScreen>),
    /// A lesson or the slides.
    Lesson(Box<LessonScreen>),
    /// An answer from the FAQ.
    FaqAnswer(Box<FaqAnswerScreen>),
    /// The sandbox.
    Sandbox(Box<SandboxScreen>),
    /// Free play in a copy of the run on the screen below.
    Scratch(Box<ScratchScreen>),
    /// The playback of recorded steps.
    Demo(Box<DemoScreen>),
    /// An attempt at a lesson's task.
    Task(Box<TaskScreen>),
}

/// The left and right parts of the header line.
#[derive(Default)]
pub struct ScreenHeading {
    /// The title, at the left.
    pub title: String,
    /// The title of the lesson that the page belongs to, if any.
    pub lesson: String,
    /// The position within the lesson, at the right.
    pub position: String,
}

/// The text below the cluster, and the answers to pick from.
#[derive(Default)]
pub struct TextPanel {
    /// The text, in the Markdown subset of lessons.
    pub markdown: String,
    /// The numbered choices.
    pub choices: Vec<ChoiceRow>,
}

/// A choice of a quiz, or an alternative of a lesson page.
pub struct ChoiceRow {
    /// The text, in Markdown.
    pub text: String,
    /// Whether it is highlighted.
    pub is_selected: bool,
    /// Whether it is marked as the correct answer.
    pub is_checked: bool,
}

impl From<LessonScreen> for Screen {
    fn from(lesson: LessonScreen) -> Self {
        Self::Lesson(Box::new(lesson))
    }
}

impl From<SandboxScreen> for Screen {
    fn from(sandbox: SandboxScreen) -> Self {
        Self::Sandbox(Box::new(sandbox))
    }
}

impl From<ScratchScreen> for Screen {
    fn from(scratch: ScratchScreen) -> Self {
        Self::Scratch(Box::new(scratch))
    }
}

impl From<DemoScreen> for Screen {
    fn from(demo: DemoScreen) -> Self {
        Self::Demo(Box::new(demo))
    }
}

impl TextPanel {
    fn from_markdown(markdown: impl Into<String>) -> Self {
        Self {
            markdown: markdown.into(),
            choices: Vec::new(),
        }
    }
}

impl Screen {
    /// Returns the view model for the screen's run, if it has one, without the user's preferences.
    pub fn view_model(&self) -> Option<RunViewModel<'_>> {
        self.run_scene().map(RunViewModel::from)
    }

    pub(super) fn run_scene(&self) -> Option<RunScene<'_>> {
        match self {
            Self::Lesson(lesson) => Some(lesson.run_scene()),
            Self::FaqAnswer(answer) => Some(answer.page.run_scene()),
            Self::Sandbox(sandbox) => Some(sandbox.play.run_scene()),
            Self::Scratch(scratch) => Some(scratch.play.run_scene()),
            Self::Demo(demo) => Some(demo.run_scene()),
            Self::Task(task) => Some(task.run_scene()),
            Self::Home(_) => None,
        }
    }

    /// Returns the current frame of a lesson or an FAQ answer.
    pub fn lesson_frame(&self) -> Option<&LessonFrame> {
        match self {
            Self::Lesson(lesson) => Some(lesson.current_frame()),
            Self::FaqAnswer(answer) => Some(answer.page.current_frame()),
            _ => None,
        }
    }

    /// Returns the text of the header line.
    pub fn heading(&self) -> ScreenHeading {
        let titled = |title: &str| ScreenHeading {
            title: title.to_owned(),
            ..ScreenHeading::default()
        };
        match self {
            Self::Home(_) => titled("Paxoscope"),
            Self::Lesson(lesson) => lesson.heading(),
            Self::FaqAnswer(answer) => answer.heading(),
            Self::Sandbox(sandbox) => sandbox.play.heading(),
            Self::Scratch(scratch) => scratch.play.heading(),
            Self::Demo(demo) => demo.heading(),
            Self::Task(task) => task.heading(),
        }
    }

    /// Returns the text below the cluster, or `None` if the screen has no such panel.
    pub fn text_panel(&self) -> Option<TextPanel> {
        match self {
            Self::Lesson(lesson) => Some(lesson.text_panel()),
            Self::FaqAnswer(answer) => Some(answer.page.text_panel()),
            Self::Demo(demo) => Some(demo.text_panel()),
            Self::Task(task) => Some(task.text_panel()),
            Self::Home(_) | Self::Sandbox(_) | Self::Scratch(_) => None,
        }
    }

    /// Returns `true` if the user can inspect the screen's run in the panel and inject faults.
    pub const fn has_interactive_run(&self) -> bool {
        !matches!(self, Self::Home(_))
    }

    /// Returns the user's `preferences`, overridden where the screen needs to show more.
    pub(super) const fn effective_preferences(
        &self,
        preferences: DisplayPreferences,
    ) -> DisplayPreferences {
        match self {
            // A task's text may refer to any message.
            Self::Task(_) => DisplayPreferences {
                shows_stale_messages: true,
                shows_outcome: true,
                ..preferences
            },
            _ => preferences,
        }
    }

    /// Returns the panel tab that the screen's text is about, if any.
    pub(super) fn featured_panel_tab(&self) -> Option<PanelTab> {
        let page = self.lesson_frame()?.page_spec();
        page.shows_costs.then_some(PanelTab::Costs)
    }

    /// Returns the questions that the FAQ lists first.
    pub(super) fn related_questions(&self) -> &[LessonText] {
        match self.lesson_frame() {
            // Before a vote, the suggestions could give the answer away.
            Some(frame) if !frame.is_awaiting_answer() => &frame.page_spec().related_questions,
            _ => &[],
        }
    }

    /// Returns `true` for a task that doesn't show the rules, in which no bug can be injected.
    pub(super) fn forbids_bug_injection(&self) -> bool {
        matches!(self, Self::Task(task) if !task.run_scene().view.shows_concept(HideableConcept::Rules))
    }

    pub(super) fn is_in_timed_mode(&self) -> bool {
        self.free_play().is_some_and(FreePlay::is_timed)
    }

    /// Returns `true` if the screen is changing without input.
    pub(super) fn is_busy(&self) -> bool {
        match self {
            Self::Sandbox(sandbox) => sandbox.play.is_autoplaying(),
            Self::Scratch(scratch) => scratch.play.is_autoplaying(),
            Self::Demo(demo) => demo.is_autoplaying(),
            Self::Task(task) => task.is_checking_solvability(),
            Self::Home(_) | Self::Lesson(_) | Self::FaqAnswer(_) => false,
        }
    }

    /// Lets `elapsed` pass, which advances autoplay or a task's search for a solution.
    pub(super) fn tick(&mut self, elapsed: Duration) -> UpdateResult {
        match self {
            Self::Sandbox(sandbox) => return sandbox.play.tick_autoplay(elapsed),
            Self::Scratch(scratch) => return scratch.play.tick_autoplay(elapsed),
            Self::Demo(demo) => demo.tick_autoplay(elapsed),
            Self::Task(task) => task.advance_solvability_search(),
            Self::Home(_) | Self::Lesson(_) | Self::FaqAnswer(_) => {}
        }
        Ok(None)
    }

    /// Returns the free play of the sandbox or a scratch run.
    pub(super) fn free_play(&self) -> Option<&FreePlay> {
        match self {
            Self::Sandbox(sandbox) => Some(&sandbox.play),
            Self::Scratch(scratch) => Some(&scratch.play),
            _ => None,
        }
    }

    pub(super) fn free_play_mut(&mut self) -> Option<&mut FreePlay> {
        match self {
            Self::Sandbox(sandbox) => Some(&mut sandbox.play),
            Self::Scratch(scratch) => Some(&mut scratch.play),
            _ => None,
        }
    }

    /// Returns what this screen saves to the file `key`. `child` is the screen directly on top.
    pub(super) fn save_data(&self, key: SaveFileKey, child: Option<&Self>) -> Option<SaveData> {
        Some(match (self, key) {
            (Self::Sandbox(run), SaveFileKey::Run(stem)) => SaveData::Run(stem, run.to_scenario()),
            (Self::Lesson(lesson), _) => SaveData::LessonProgress(
                lesson.progress_to_save(child.and_then(Self::attempt_in_progress)),
            ),
            _ => return None,
        })
    }

    /// Returns the learner's steps on a task or a scratch run, for the lesson below it.
    pub(super) fn attempt_in_progress(&self) -> Option<OpenAttempt<'_>> {
        match self {
            Self::Task(task) => Some(OpenAttempt::Task(task.run_tree())),
            Self::Scratch(scratch) => Some(OpenAttempt::Experiment(scratch.play.interactive_run())),
            _ => None,
        }
    }

    pub(super) fn handle_intent(
        &mut self,
        intent: Intent,
        library: &ContentLibrary,
    ) -> UpdateResult {
        match self {
            Self::Home(home) => home.handle_intent(intent, library),
            Self::Lesson(lesson) => lesson.handle_intent(intent),
            Self::FaqAnswer(answer) => answer.page.handle_intent(intent),
            Self::Sandbox(sandbox) => sandbox.handle_intent(intent),
            Self::Scratch(scratch) => scratch.handle_intent(intent),
            Self::Demo(demo) => demo.handle_intent(intent),
            Self::Task(task) => task.handle_intent(intent),
        }
    }

    pub(super) fn handle_event(&mut self, event: ScreenEvent) -> UpdateResult {
        match self {
            Self::Lesson(lesson) => lesson.handle_event(event),
            Self::FaqAnswer(answer) => answer.page.handle_event(event),
            Self::Sandbox(sandbox) => sandbox.play.handle_event(event),
            Self::Scratch(scratch) => scratch.handle_event(event),
            Self::Demo(demo) => demo.handle_event(event),
            Self::Task(task) => task.handle_event(event),
            _ => Err(InputError::UnsupportedEvent),
        }
    }

    /// Starts the screen, which may open another one on top of it.
    pub(super) fn on_opened(&mut self) -> UpdateResult {
        match self {
            Self::Lesson(lesson) => lesson.open_screen_for_frame(),
            Self::FaqAnswer(answer) => answer.page.open_screen_for_frame(),
            _ => Ok(None),
        }
    }

    /// Resumes the screen after the screen or overlay on top of it has closed with `attempt`.
    pub(super) fn on_child_closed(
        &mut self,
        exit: CloseReason,
        attempt: Option<OpenAttempt<'_>>,
    ) -> UpdateResult {
        match self {
            Self::Lesson(lesson) => lesson.on_child_closed(exit, attempt),
            Self::FaqAnswer(answer) => answer.page.on_child_closed(exit, attempt),
            _ => Ok(None),
        }
    }

    /// Returns the screen's run as a scenario file, if it has one.
    pub fn to_scenario(&self) -> Option<Scenario> {
        if let Some(play) = self.free_play() {
            return Some(play.interactive_run().to_scenario());
        }
        if let Self::Demo(demo) = self {
            return Some(demo.run.to_scenario());
        }
        let model = self.view_model()?;
        Some(scenario_from_run(
            model.run,
            &self.heading().title,
            &model.view.command_labels,
        ))
    }

    /// Returns the rows of the key bar, each with its most important keys first.
    pub(super) fn key_hints(
        &self,
        below: Option<&Self>,
        library: &ContentLibrary,
    ) -> Vec<Vec<KeyHint>> {
        let return_label = match below {
            Some(Self::Lesson(_) | Self::FaqAnswer(_)) => "back to lesson",
            Some(Self::Task(_)) => "back to task",
            Some(Self::Demo(_)) => "back to demo",
            _ => "return",
        };
        let return_hint = KeyHint::labeled(Intent::Quit, return_label);
        let (mut hints, quit) = match self {
            Self::Sandbox(sandbox) if matches!(below, Some(Self::Home(_))) => {
                return sandbox.play.key_hints(KeyHint::new(Intent::Quit));
            }
            Self::Sandbox(sandbox) => return sandbox.play.key_hints(return_hint),
            Self::Scratch(scratch) => return scratch.play.key_hints(return_hint),
            Self::Demo(demo) => (demo.key_hints(), "return"),
            Self::Home(home) => (home.key_hints(library), "quit"),
            Self::Lesson(lesson) => (lesson.key_hints(), "home"),
            Self::FaqAnswer(answer) => (answer.page.key_hints(), "return"),
            Self::Task(task) => (task.key_hints(), "return"),
        };
        hints.extend([
            KeyHint::new(Intent::Help),
            KeyHint::labeled(Intent::Quit, quit),
        ]);
        vec![hints]
    }
}
