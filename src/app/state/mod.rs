//! The application state, and the accessors that the widgets use.

mod input;
mod run_intents;
mod saving;
mod screen_stack;
mod update;

use std::path::PathBuf;
use std::time::Duration;

use super::keymap::KeyHint;
use super::library::ContentLibrary;
use super::narration_lines::{StatusLine, StatusLineTopic, narration_lines};
use super::overlay::{DisplayPreferences, Overlay};
use super::panel::{PanelSize, PanelState, PanelTab};
use super::save_data::Document;
use super::screen::Screen;
use super::view_model::{RunViewModel, UserViewState};
use screen_stack::ScreenStack;

pub use saving::ResumedLesson;

/// Duration of the animation that draws the next message's wire after a step.
const STEP_ANIMATION: Duration = Duration::from_millis(250);
/// Interval between periodic saves, and between [`Effect::PollFiles`] effects.
const FILE_POLL_INTERVAL: Duration = Duration::from_secs(1);

/// A side effect for the caller to perform, because it needs the file system or the terminal.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Effect {
    /// Merge this into the user's saved work.
    Save(Box<Document>),
    /// Write a file, and report the result in [`App::notice`].
    WriteFile {
        /// The path as the user typed it.
        path: String,
        /// The text to write.
        contents: String,
    },
    /// Retry failed saves, and pass the open lesson to [`App::reload_lesson`] if its file changed.
    PollFiles,
    /// The user wants to quit. Respond with [`Effect::Quit`], or warn about unsaved work.
    RequestQuit,
    /// Draw a frame even though there was no input.
    Redraw,
    /// Redraw every cell, not only those that changed.
    RepaintAll,
    /// Suspend the process until the shell resumes it.
    Suspend,
    /// Exit the program.
    Quit,
}

/// Settings from the command line.
#[derive(Clone, Debug, Default)]
pub struct LaunchSettings {
    /// Turns the step animation off.
    pub no_animation: bool,
    /// Whether the program captures the mouse instead of leaving it to the terminal.
    pub mouse_enabled: bool,
    /// A prefix, unique to this window, for the file names of saved runs.
    pub window_id: String,
    /// The base directory for user-supplied file names.
    pub working_dir: PathBuf,
}

/// The whole state of the user interface.
pub struct App {
    /// The lessons, saved runs and progress.
    pub library: ContentLibrary,
    /// The settings from the command line.
    pub settings: LaunchSettings,
    /// A message that is shown until the next key press.
    pub notice: Option<String>,
    /// The error message, if saving is currently failing.
    pub save_error: Option<String>,
    screens: ScreenStack,
    overlay: Option<Overlay>,
    panel: PanelState,
    preferences: DisplayPreferences,
    /// The lines entered on the command line, oldest first.
    command_history: Vec<String>,
    is_screen_blanked: bool,
    trailing_key: Option<input::KeyToIgnore>,
    /// The time since the app was created.
    uptime: Duration,
    animation_start: Option<Duration>,
    last_file_poll: Duration,
    /// The number of run files that this window has named.
    run_file_count: usize,
    /// The effects of the current input, which the caller has yet to receive.
    effects: Vec<Effect>,
}

impl App {
    /// Creates an app that shows the home screen.
    pub fn new(library: ContentLibrary, settings: LaunchSettings) -> Self {
        Self {
            library,
            settings,
            notice: None,
            save_error: None,
            screens: ScreenStack::new(),
            overlay: None,
            panel: PanelState::default(),
            preferences: DisplayPreferences::default(),
            command_history: Vec::new(),
            is_screen_blanked: false,
            trailing_key: None,
            uptime: Duration::ZERO,
            animation_start: None,
            last_file_poll: Duration::ZERO,
            run_file_count: 0,
            effects: Vec::new(),
        }
    }

    /// Creates an app that shows `screen` exactly as it is, for drawing a figure.
    pub fn with_screen(screen: impl Into<Screen>) -> Self {
        let mut app = Self::new(ContentLibrary::default(), LaunchSettings::default());
        _ = app.run_input_handler(|app| {
            app.screens.push(screen.into(), None);
            Ok(None)
        });
        app
    }

    /// Returns the screen on top.
    pub fn top_screen(&self) -> &Screen {
        self.screens.top()
    }

    /// Returns the screen on top.
    pub fn top_screen_mut(&mut self) -> &mut Screen {
        self.screens.top_mut()
    }

    /// Returns all open screens, the home screen first.
    pub fn screens(&self) -> impl DoubleEndedIterator<Item = &Screen> {
        self.screens.iter()
    }

    /// Returns the screen of the current activity, such as the lesson below a task, or `None` on
    /// the home screen.
    pub fn activity_screen(&self) -> Option<&Screen> {
        Some(&self.screens.top_activity()?.owner)
    }

    /// Returns the open menu or prompt.
    pub const fn overlay(&self) -> Option<&Overlay> {
        self.overlay.as_ref()
    }

    /// Returns `true` if the presenter has blanked the screen.
    pub const fn is_screen_blanked(&self) -> bool {
        self.is_screen_blanked
    }

    /// Returns the state of the panel.
    pub const fn panel_state(&self) -> &PanelState {
        &self.panel
    }

    /// Sets the panel's scroll offset to the one that was drawn, so that scrolling past the end
    /// doesn't accumulate.
    pub const fn set_panel_scroll(&mut self, offset: isize) {
        self.panel.scroll = offset;
    }

    /// Returns the panel's effective tab and size. Unless the user has opened the panel, the screen
    /// may open a tab of its own.
    pub fn effective_panel_tab_and_size(&self) -> (PanelTab, PanelSize) {
        match (self.panel.size, self.top_screen().featured_panel_tab()) {
            (PanelSize::Automatic, Some(tab)) => (tab, PanelSize::Open),
            _ => (self.panel.tab, self.panel.size),
        }
    }

    /// Returns the view model for the current run, with the user's preferences and any open prompt
    /// applied.
    pub fn view_model(&self) -> Option<RunViewModel<'_>> {
        let preferences = self.top_screen().effective_preferences(self.preferences);
        let user = UserViewState {
            hides_stale_messages: !preferences.shows_stale_messages,
            prompt: match &self.overlay {
                Some(Overlay::Prompt(prompt)) => Some(prompt.targets_to_highlight()),
                _ => None,
            },
            animation_progress: self.animation_start.map(|start| {
                self.uptime
                    .saturating_sub(start)
                    .div_duration_f32(STEP_ANIMATION)
            }),
        };
        Some(RunViewModel::new(self.top_screen().run_scene()?, user))
    }

    /// Returns the status lines below the cluster, in order. `model` is [`Self::view_model`].
    pub fn status_lines(&self, model: Option<&RunViewModel<'_>>) -> Vec<StatusLine> {
        let explanation = self
            .overlay
            .as_ref()
            .map(Overlay::explanation_lines)
            .unwrap_or_default();
        let screen = self.top_screen();
        let mut lines = match model {
            _ if !explanation.is_empty() => explanation
                .into_iter()
                .map(|text| StatusLine::new(StatusLineTopic::Explanation, text))
                .collect(),
            Some(model) => {
                let preferences = screen.effective_preferences(self.preferences);
                narration_lines(model, preferences.shows_outcome)
            }
            None => Vec::new(),
        };
        lines.extend(
            self.notice
                .iter()
                .map(|notice| StatusLine::new(StatusLineTopic::Notice, notice)),
        );
        lines
    }

    /// Returns the rows of the key bar, each with its most important keys first.
    pub fn key_hints(&self) -> Vec<Vec<KeyHint>> {
        match &self.overlay {
            Some(overlay) => vec![overlay.key_hints()],
            None => {
                let below = self.screens().nth_back(1);
                self.top_screen().key_hints(below, &self.library)
            }
        }
    }

    /// Returns `true` if the screen is updating without input, so that [`Self::tick`] must be
    /// called every frame.
    pub fn needs_frequent_ticks(&self) -> bool {
        let is_busy = match &self.overlay {
            Some(overlay) => overlay.is_busy(),
            None => self.top_screen().is_busy(),
        };
        is_busy || self.animation_start.is_some()
    }

    /// Advances time by `elapsed`, which drives autoplay, searches and the autosave of long runs.
    #[must_use]
    pub fn tick(&mut self, elapsed: Duration) -> Vec<Effect> {
        self.uptime += elapsed;
        let uptime = self.uptime;
        self.animation_start
            .take_if(|start| uptime.saturating_sub(*start) >= STEP_ANIMATION);
        // An open overlay pauses the screen.
        let result = match &mut self.overlay {
            Some(overlay) => Ok(overlay.tick()),
            None => self.top_screen_mut().tick(elapsed),
        };
        self.apply_event_chain(result);
        if uptime.saturating_sub(self.last_file_poll) >= FILE_POLL_INTERVAL {
            self.last_file_poll = uptime;
            self.save_activity_if_changed();
            self.effects.push(Effect::PollFiles);
        }
        self.take_effects()
    }

    fn take_effects(&mut self) -> Vec<Effect> {
        std::mem::take(&mut self.effects)
    }
}
