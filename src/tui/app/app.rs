//! The [`App`], which turns each input into an [`AppCommand`] and runs it in `App::update`.
//!
//! The app's main parts are a stack of [sessions](Session), an optional [overlay](Overlay), and the
//! [notice](super::notice) about the last input.
//!
//! The app's methods are in the modules below, which are the only ones that can see its fields.

mod accessors;
mod events;
mod front_end;
mod update;
mod whose_work;

use std::path::PathBuf;

use self::whose_work::WorkQuestion;
use super::animation::Animator;
use super::home::Home;
use super::input::{InputDevice, TypoGuard};
use super::library::ContentLibrary;
use super::notice::Notice;
use super::overlay::OverlayHost;
use super::panel::PanelState;
use super::session::Session;
use super::workspace::Workspace;
use crate::lesson::format::Lesson;

/// The program that passes input to the app, and shows its screen.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Default)]
pub enum FrontEnd {
    /// The full-screen interface in a terminal.
    #[default]
    Terminal,
    /// `--plain`, where Ctrl-C ends the program without printing a result.
    LineMode,
    /// The web page, which has no way to quit.
    Browser,
}

/// Settings that the front end provides at launch.
#[derive(Clone, Debug, Default)]
pub struct LaunchSettings {
    /// Turns the step animation off.
    pub no_animation: bool,
    /// Whether the program captures the mouse instead of leaving it to the terminal.
    pub mouse_enabled: bool,
    /// Where the app runs.
    pub front_end: FrontEnd,
    /// A prefix for the file names of saved runs. It is unique to this window, that is, to this
    /// running instance of Paxoscope.
    pub window_id: String,
    /// A random number, from which the [codes](crate::lesson::ResultCode) of students' work are
    /// made. The app has no source of randomness of its own.
    pub random_seed: u64,
    /// The base directory for user-supplied file names.
    pub working_dir: PathBuf,
    /// The [files](Lesson::file) of the lessons that `paxoscope lesson` doesn't list. Their results
    /// are printed when the program quits.
    pub unlisted_lesson_files: Vec<String>,
}

impl LaunchSettings {
    fn is_in_browser(&self) -> bool {
        self.front_end == FrontEnd::Browser
    }

    /// Returns the sentence that says how to hand in the result of `lesson`.
    fn how_to_hand_in(&self, lesson: &Lesson, is_saved: bool) -> String {
        let (quit, quit_paxoscope) = match self.front_end {
            FrontEnd::Terminal => ("quit", "quit Paxoscope"),
            FrontEnd::LineMode => ("type `quit`", "type `quit`"),
            FrontEnd::Browser => {
                return "To hand in this result, press “Copy result” and send it to your lecturer."
                    .to_owned();
            }
        };
        if !is_saved {
            format!(
                "This result isn't saved. To hand it in, {quit} and copy what Paxoscope prints."
            )
        } else if self.unlisted_lesson_files.contains(&lesson.file) {
            format!("To hand in this result, {quit_paxoscope} and copy what it prints.")
        } else {
            format!(
                "To hand in this result, {quit}, run `paxoscope lesson`, and copy it from there."
            )
        }
    }
}

/// The whole state of the user interface. The default shows the home screen.
///
/// Most input passes through `handle_input`, which clears the previous input's notice and
/// animation, and saves what has changed.
#[derive(Default)]
pub struct App {
    settings: LaunchSettings,
    input_device: InputDevice,
    /// Whether the screen is drawn with ASCII characters only.
    is_ascii: bool,
    workspace: Workspace,
    home: Home,
    overlays: OverlayHost,
    work_question: WorkQuestion,
    panel: PanelState,
    notice: Notice,
    animator: Animator,
    typo_guard: TypoGuard,
    /// Whether the "Next:" line says what the step will lead to. The options menu sets this.
    shows_outcome: bool,
    is_screen_blanked: bool,
}

impl App {
    /// Creates an app that shows the home screen.
    pub fn new(library: ContentLibrary, settings: LaunchSettings) -> Self {
        Self {
            workspace: Workspace::new(library, settings.window_id.clone(), settings.random_seed),
            settings,
            ..Self::default()
        }
    }

    /// Creates an app that shows `session`, with the default library and settings.
    pub fn showing(session: Session) -> Self {
        let mut app = Self::default();
        _ = app.open(session);
        app
    }
}
