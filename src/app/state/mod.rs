//! The application state, and what the widgets can ask of it.

mod input;
mod saving;
mod transitions;

use std::path::PathBuf;
use std::time::Duration;

use crate::lesson::FrameKind;
use crate::narration::SpoilerLevel;
use crate::protocol::ProcessId;
use crate::sim::Envelope;
use crate::syntax::LinkedScreen;

use super::key::Key;
use super::keymap::KeyHint;
use super::library::Library;
use super::overlay::{Overlay, Preferences};
use super::panel::{Panel, PanelSize, PanelTab};
use super::save_data::SaveData;
use super::screen::{RunMode, Screen, Transition};
use super::status::{StatusKind, StatusLine, narration_lines};
use super::view_model::RunViewModel;

/// The time that the wire of the next message takes to grow after a step.
const STEP_ANIMATION: Duration = Duration::from_millis(250);
/// The time between two [`Effect::PollFiles`].
const FILE_POLL_INTERVAL: Duration = Duration::from_secs(1);

/// A request to the caller, for something that needs files or the terminal.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Effect {
    /// Merge this into the user's saved work.
    Save(Box<SaveData>),
    /// Write the text (second) to the file that the user named (first), and report the result in
    /// [`App::notice`].
    WriteFile(String, String),
    /// Retry failed saves, and pass the open lesson to [`App::reload_lesson`] if its file changed.
    PollFiles,
    /// The user wants to quit. Answer with [`Effect::Quit`], or warn about unsaved work.
    RequestQuit,
    /// Draw a frame, although there was no input.
    Redraw,
    /// Redraw every cell, not only those that changed.
    RepaintAll,
    /// Stop the process until the shell continues it.
    Suspend,
    /// End the program.
    Quit,
}

/// The thing under a mouse click or a tap.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum ClickTarget {
    /// Something that stands for a key press.
    Key(Key),
    /// A row of the open menu, counted from 0.
    Row(usize),
    /// A tab of the panel.
    Tab(PanelTab),
    /// A message in flight.
    Message(Envelope),
    /// The box of a process.
    Node(ProcessId),
}

/// Settings from the command line.
#[derive(Clone, Debug, Default)]
pub struct Settings {
    /// Turns the step animation off.
    pub no_animation: bool,
    /// Whether the program, rather than the terminal, handles the mouse.
    pub mouse_enabled: bool,
    /// A prefix for the names of saved runs that no other window uses.
    pub window_id: String,
    /// The directory in which the files that the user names are written.
    pub working_dir: PathBuf,
}

/// The whole state of the user interface.
pub struct App {
    /// The lessons, saved runs and progress.
    pub library: Library,
    /// The settings from the command line.
    pub settings: Settings,
    /// A sentence that is shown until the next key.
    pub notice: Option<String>,
    /// The reason why saving fails at the moment.
    pub save_error: Option<String>,
    /// The open screens. The first is the home screen, which is never closed.
    screens: Vec<Screen>,
    overlay: Option<Overlay>,
    panel: Panel,
    preferences: Preferences,
    /// The lines entered on the command line, oldest first.
    command_history: Vec<String>,
    is_blank: bool,
    trailing_key: Option<input::TrailingKey>,
    /// The time since the app was created.
    uptime: Duration,
    animation_start: Option<Duration>,
    last_file_poll: Duration,
    saving: saving::SaveState,
}

impl App {
    /// Creates an app that shows the home screen.
    pub fn new(library: Library, settings: Settings) -> Self {
        Self {
            library,
            settings,
            notice: None,
            save_error: None,
            screens: vec![Screen::Home(Box::default())],
            overlay: None,
            panel: Panel::default(),
            preferences: Preferences::default(),
            command_history: Vec::new(),
            is_blank: false,
            trailing_key: None,
            uptime: Duration::ZERO,
            animation_start: None,
            last_file_poll: Duration::ZERO,
            saving: saving::SaveState::default(),
        }
    }

    /// Creates an app that shows `screen` exactly as it is, for drawing a figure.
    pub fn showing(screen: impl Into<Screen>) -> Self {
        let mut app = Self::new(Library::default(), Settings::default());
        app.screens.push(screen.into());
        app.show_costs_in_timed_mode();
        app
    }

    /// Returns the screen on top.
    pub fn screen(&self) -> &Screen {
        &self.screens[self.screens.len() - 1]
    }

    /// Returns the screen on top.
    pub fn screen_mut(&mut self) -> &mut Screen {
        let top = self.screens.len() - 1;
        &mut self.screens[top]
    }

    /// Returns all open screens, the home screen first.
    pub fn screens(&self) -> &[Screen] {
        &self.screens
    }

    /// Returns the open menu or prompt.
    pub const fn overlay(&self) -> Option<&Overlay> {
        self.overlay.as_ref()
    }

    /// Returns `true` if the presenter has blanked the screen.
    pub const fn is_blank(&self) -> bool {
        self.is_blank
    }

    /// Returns the state of the panel.
    pub const fn panel(&self) -> &Panel {
        &self.panel
    }

    /// Returns the tab and size in which the panel is shown. A lesson page may call for the costs.
    pub fn panel_request(&self) -> (PanelTab, PanelSize) {
        match self.screen() {
            Screen::Lesson(lesson)
                if self.panel.size == PanelSize::Automatic
                    && matches!(
                        lesson.current_frame().kind,
                        FrameKind::OpenScreen(LinkedScreen::Costs)
                    ) =>
            {
                (PanelTab::Costs, PanelSize::Open)
            }
            _ => (self.panel.tab, self.panel.size),
        }
    }

    /// Returns the run on screen, with the user's preferences and the open prompt applied.
    pub fn view_model(&self) -> Option<RunViewModel<'_>> {
        let mut model = self.screen().view_model()?;
        model.view.wording_override = self.preferences.wording.or(model.view.wording_override);
        // In a lesson or a task, the text may refer to any message.
        if model.is_interactive
            && model.spoiler_level == SpoilerLevel::All
            && !self.is_in_task()
            && !self.preferences.shows_stale_messages
        {
            model.hide_stale_messages();
        }
        if let Some(Overlay::Prompt(prompt)) = &self.overlay {
            prompt.mark_targets(&mut model);
        }
        model.animation_progress = self.animation_start.map(|start| {
            self.uptime
                .saturating_sub(start)
                .div_duration_f32(STEP_ANIMATION)
        });
        Some(model)
    }

    /// Returns the sentences below the cluster, in order. `model` is [`Self::view_model`].
    pub fn status_lines(&self, model: Option<&RunViewModel<'_>>) -> Vec<StatusLine> {
        let explanation = self
            .overlay
            .as_ref()
            .map(Overlay::explanation)
            .unwrap_or_default();
        let mut lines = match (self.screen(), model) {
            _ if !explanation.is_empty() => explanation
                .into_iter()
                .map(|text| StatusLine::new(StatusKind::Explanation, text))
                .collect(),
            (Screen::StudentTest(test), _) => {
                vec![StatusLine::new(StatusKind::Notice, test.headline())]
            }
            (_, Some(model)) => {
                narration_lines(model, self.preferences.shows_outcome || self.is_in_task())
            }
            (_, None) => Vec::new(),
        };
        lines.extend(
            self.notice
                .iter()
                .map(|notice| StatusLine::new(StatusKind::Notice, notice)),
        );
        lines
    }

    /// Returns the rows of the key bar, each with its most important keys first.
    pub fn key_hints(&self) -> Vec<Vec<KeyHint>> {
        match &self.overlay {
            Some(overlay) => vec![overlay.key_hints()],
            None => self.screen().key_hints(&self.library),
        }
    }

    /// Returns `true` if the screen changes without input, so that [`Self::tick`] is needed for
    /// every frame.
    pub fn needs_frequent_ticks(&self) -> bool {
        self.animation_start.is_some()
            || match (&self.overlay, self.screen()) {
                (Some(Overlay::Search(search)), _) => search.is_running(),
                (None, Screen::Run(run)) => run.is_busy(),
                (_, Screen::StudentTest(test)) => test.is_running(),
                _ => false,
            }
    }

    /// Lets `elapsed` pass. Autoplay and searches advance, and long runs are saved.
    pub fn tick(&mut self, elapsed: Duration) -> Vec<Effect> {
        self.uptime += elapsed;
        let uptime = self.uptime;
        self.animation_start
            .take_if(|start| uptime.saturating_sub(*start) >= STEP_ANIMATION);
        let top = self.screens.len() - 1;
        let mut effects = Vec::new();
        let transition = match (&mut self.overlay, &mut self.screens[top]) {
            (Some(Overlay::Search(search)), _) => match search.run_slice() {
                Some(found) => {
                    self.overlay = None;
                    Transition::Push(
                        super::screen::RunScreen::demo(
                            &found.title,
                            found.run,
                            found.view,
                            found.conclusion,
                        )
                        .into(),
                    )
                }
                None => Transition::Stay,
            },
            (None, Screen::Run(run)) => run.tick(elapsed),
            (_, Screen::StudentTest(test)) => {
                if test.receive_updates() {
                    effects.push(Effect::Redraw);
                }
                Transition::Stay
            }
            _ => Transition::Stay,
        };
        effects.extend(self.apply(transition));
        effects.extend(self.save_run_if_due());
        if uptime.saturating_sub(self.last_file_poll) >= FILE_POLL_INTERVAL {
            self.last_file_poll = uptime;
            effects.push(Effect::PollFiles);
        }
        effects
    }

    fn is_in_task(&self) -> bool {
        matches!(self.screen(), Screen::Run(run) if matches!(run.mode(), RunMode::Task(_)))
    }
}
