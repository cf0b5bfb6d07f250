//! Runs the app in a terminal or in line mode.
//!
//! The [`App`] does no I/O. It returns [`Effect`]s instead, and this module performs the effects
//! that need the file system, mostly through [`Storage`].

use std::process;
use std::process::ExitCode;
use std::time::Duration;

use itertools::{Itertools, chain};

use super::results::{print_results_on_exit, unix_time, unlisted_lesson_files};
use super::save_as::save_run_as;
use crate::cli::commands::speaker_notes::NotesPublisher;
use crate::cli::error::CliError;
use crate::cli::flags::DisplayFlags;
use crate::cli::output::print_error;
use crate::cli::storage::{DISK_TIMEOUT, Storage, failure_to};
use crate::cli::{file_io, plain, storage, terminal};
use crate::tui::app::{App, ContentLibrary, Effect, EffectOutcome, Session};

/// Runs the app until the user quits. Without a `session`, it starts on the home screen.
///
/// `load_error` says that a file failed to load. The caller has already printed the error, but the
/// full-screen interface hides that output, so `load_error` is also shown as a notice there.
pub(crate) fn run_app(
    library: ContentLibrary,
    session: Option<Session>,
    load_error: Option<String>,
    flags: &DisplayFlags,
) -> Result<ExitCode, CliError> {
    let settings = flags.launch_settings(
        new_window_id(),
        storage::random_number(),
        unlisted_lesson_files(&library),
    );
    let mut app = App::new(library, settings);
    let display = flags.display_options();
    app.set_ascii(display.is_ascii);
    let mut runner = EffectRunner {
        storage: Storage::open(storage::data_dir(), &mut app),
        // `--plain` can't redraw later, so it waits to learn whether a save has failed.
        poll_timeout: if flags.is_plain() { DISK_TIMEOUT } else { Duration::ZERO },
        notes: NotesPublisher::start(),
    };
    if let Some(session) = session {
        let save_effects = app.open(session);
        runner.perform_saves_now(&mut app, save_effects);
    }
    if let Some(error) = load_error.filter(|_| !flags.is_plain()) {
        let notice = chain([error.as_str()], app.notice()).join("\n");
        app.notify(notice);
    }
    runner.perform(&mut app, Effect::PollFiles);
    let run_effect = |app: &mut App, effect| runner.perform(app, effect);
    let outcome = if flags.is_plain() {
        plain::run(&mut app, display, run_effect).map(|()| ExitCode::SUCCESS)
    } else {
        terminal::run(&mut app, display, run_effect).map_err(CliError::Terminal)
    };
    let save_effects = app.take_effects_to_save_now();
    runner.perform_saves_now(&mut app, save_effects);
    let last_save = runner.storage.close();
    if let Err(error) = &last_save {
        let place = storage::data_dir().map(|dir| format!(" in {}", file_io::display_path(&dir)));
        let place = place.unwrap_or_default();
        print_error(&format!("your latest changes could not be saved{place}: {error}"));
    }
    let exit_code = outcome?;
    // While the app has a save error, its result screen says that results are printed on exit.
    // Print them in that case, even if the last save succeeded.
    let has_saving_failed = last_save.is_err() || app.save_error().is_some();
    print_results_on_exit(&app, has_saving_failed)?;
    Ok(exit_code)
}

/// Returns an id that distinguishes this process from others that share the data directory.
fn new_window_id() -> String {
    format!("{}-{}", storage::random_number(), process::id())
}

struct EffectRunner {
    storage: Storage,
    poll_timeout: Duration,
    notes: NotesPublisher,
}

impl EffectRunner {
    /// Performs `save_effects` at once, instead of adding them to the event loop's queue. If they
    /// were queued, an earlier `PollFiles` would run first, and could replace the unsaved work with
    /// another window's version.
    fn perform_saves_now(&mut self, app: &mut App, save_effects: Vec<Effect>) {
        for save in save_effects {
            self.perform(app, save);
        }
    }

    fn report(&mut self, app: &mut App, outcome: EffectOutcome) {
        let save_effects = app.handle_outcome(outcome);
        self.perform_saves_now(app, save_effects);
    }

    /// Performs `effect` and returns the effects that follow from it.
    fn perform(&mut self, app: &mut App, effect: Effect) -> Vec<Effect> {
        app.set_unix_time(unix_time());
        self.notes.publish(app);
        match effect {
            Effect::Save(data) => self.storage.save(*data),
            Effect::OpenSavedRun(file_stem) => {
                let save_effects = self.storage.open_run(app, &file_stem);
                self.perform_saves_now(app, save_effects);
            }
            Effect::DeleteSavedRun(file_stem) => {
                let outcome = match self.storage.delete_run(&file_stem) {
                    Ok(()) => EffectOutcome::RunDeleted(file_stem),
                    Err(error) => failure_to("delete this run", &error),
                };
                self.report(app, outcome);
            }
            Effect::WriteFile { path, contents, may_replace } => {
                let outcome = save_run_as(&app.settings().working_dir, path, contents, may_replace);
                self.report(app, outcome);
            }
            // Write everything now, because a suspended process may be killed without warning.
            Effect::Suspend => _ = self.storage.flush(),
            Effect::RequestQuit => match self.storage.flush() {
                Ok(()) => return vec![Effect::Quit],
                Err(error) => {
                    // An earlier poll may have an unread reply that says "saving works". Read it
                    // now, so that it can't clear the warning below.
                    self.storage.poll(app, Duration::ZERO);
                    self.report(app, EffectOutcome::QuitWouldLoseWork(error.to_string()));
                }
            },
            Effect::PollFiles => {
                if self.storage.poll(app, self.poll_timeout) {
                    return vec![Effect::Redraw];
                }
            }
            Effect::DeleteLesson(_)
            | Effect::ClaimLessonWork
            | Effect::Redraw
            | Effect::RepaintAll
            | Effect::Quit => {}
        }
        Vec::new()
    }
}
