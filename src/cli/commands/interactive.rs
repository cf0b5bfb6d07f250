//! The interactive subcommands: `sandbox`, `slides` and `lesson`.
//!
//! The [`App`] does no I/O. It returns [`Effect`]s instead, and this module performs the effects
//! that need the file system, mostly through [`Storage`].

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::{Arc, mpsc};
use std::time::{Duration, SystemTime};
use std::{env, io, process, thread};

use itertools::{Itertools, chain};

use super::speaker_notes;
use super::speaker_notes::NotesPublisher;
use crate::cli::error::CliError;
use crate::cli::file_io::{FileKind, IfExists};
use crate::cli::flags::{ClusterArgs, DisplayFlags};
use crate::cli::output::print_error;
use crate::cli::storage::{DISK_TIMEOUT, Storage};
use crate::cli::terminal;
use crate::cli::{file_io, load, output, plain, storage};
use crate::engine::syntax::Scenario;
use crate::lesson::format::{Lesson, is_lesson_source};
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
    let settings = flags.launch_settings(new_window_id(), unlisted_lesson_files(&library));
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

/// Returns the lesson files in `library` that are outside the data directory, such as a homework
/// assignment. [`list_lessons`] can't show their results, because it doesn't know about them.
fn unlisted_lesson_files(library: &ContentLibrary) -> Vec<String> {
    let listed = storage::user_lesson_files();
    let is_listed = |file: &str| listed.iter().any(|path| file_io::display_path(path) == file);
    let files = library.custom_lessons().iter().map(|lesson| lesson.file.clone());
    files.filter(|file| !is_listed(file)).collect()
}

/// Prints the student's results for the [`unlisted_lesson_files`], which [`list_lessons`] can't
/// show. If saving has failed, prints the results for all lessons.
fn print_results_on_exit(app: &App, has_saving_failed: bool) -> Result<(), CliError> {
    let library = app.workspace().library();
    let files = &app.settings().unlisted_lesson_files;
    let lessons =
        library.menu_lessons().filter(|lesson| has_saving_failed || files.contains(&lesson.file));
    output::print(&results_to_hand_in(library, lessons))
}

/// Returns the student's results in `lessons`. Lessons with the same id share one record of
/// progress, so only the first of them gets a result.
fn results_to_hand_in<'a>(
    library: &ContentLibrary,
    lessons: impl Iterator<Item = &'a Arc<Lesson>>,
) -> String {
    let lessons = lessons.unique_by(|lesson| &lesson.id);
    lessons.filter_map(|lesson| result_to_hand_in(library, lesson)).join("")
}

/// Returns the student's result in `lesson`, preceded by a blank line. Returns `None` if the lesson
/// has no exercises, or if the student hasn't reached its end.
fn result_to_hand_in(library: &ContentLibrary, lesson: &Lesson) -> Option<String> {
    let progress = library.lesson_progress(lesson)?;
    let has_result = progress.has_reached_end && lesson.exercises().next().is_some();
    has_result.then(|| format!("\n{}", progress.result_report(lesson)))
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
        let since_epoch = SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default();
        app.set_unix_time(since_epoch.as_secs());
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
            Effect::Redraw | Effect::RepaintAll | Effect::Quit => {}
        }
        Vec::new()
    }
}

/// Returns the outcome for an operation that failed or timed out. `attempt` describes the
/// operation, as in "delete this run".
fn failure_to(attempt: &str, error: &io::Error) -> EffectOutcome {
    if error.kind() == io::ErrorKind::TimedOut {
        return EffectOutcome::Failed(format!("Still trying to {attempt}: {error}."));
    }
    EffectOutcome::Failed(format!("Can't {attempt}: {error}."))
}

/// Writes a run to the file `name`, which is relative to `working_dir`.
fn save_run_as(working_dir: &Path, name: String, text: String, may_replace: bool) -> EffectOutcome {
    let path = match (Path::new(&name).strip_prefix("~"), env::home_dir()) {
        (Ok(rest), Some(home)) => home.join(rest),
        _ => working_dir.join(&name),
    };
    let shown_path = file_io::display_path(&path);
    // Write on a new thread, because the storage thread may be blocked on the data directory's
    // disk. The user can then still save the run to another disk.
    let (sender, reply) = mpsc::channel();
    let write = move || sender.send(write_run_file(name, &path, &text, may_replace));
    let thread = thread::Builder::new().spawn(write);
    let outcome = thread.and_then(|_| storage::wait_for_disk(&reply, DISK_TIMEOUT));
    outcome.unwrap_or_else(|error| failure_to(&format!("save to {shown_path}"), &error))
}

/// Writes `text` to `path`, which the user has typed as `name`.
fn write_run_file(
    name: String,
    path: &Path,
    text: &str,
    may_replace: bool,
) -> io::Result<EffectOutcome> {
    if let Some(reason) = reason_not_to_replace(path) {
        return Ok(EffectOutcome::FileNotReplaceable { path: name, reason });
    }
    let full_path = file_io::display_path(path);
    let if_exists = if may_replace {
        IfExists::Replace
    } else if path.is_file() {
        return Ok(EffectOutcome::FileHoldsRun { path: name, full_path });
    } else {
        IfExists::Fail
    };
    let describe = |error| io::Error::other(file_io::describe_io_error(path, &error));
    file_io::write_atomically(path, text, if_exists).map_err(describe)?;
    Ok(EffectOutcome::FileWritten { path: name, notice: format!("Saved this run to {full_path}.") })
}

/// Returns why `path` must not be overwritten, if it is an existing file that doesn't hold a run.
fn reason_not_to_replace(path: &Path) -> Option<&'static str> {
    if !path.is_file() {
        return None;
    }
    match file_io::read_text(path) {
        Ok(text) if Scenario::parse("", &text).is_ok() => None,
        Ok(text) if is_lesson_source(&text) => Some("is a lesson, and can't be replaced by a run"),
        Ok(_) | Err(_) => Some("already exists, and is not a saved run"),
    }
}

#[derive(clap::Args, Debug)]
pub(crate) struct SandboxArgs {
    /// Scenario or saved run to open; it changes only if you save over it
    #[arg(conflicts_with = "ClusterArgs")]
    file: Option<PathBuf>,
    #[command(flatten)]
    cluster: ClusterArgs,
}

pub(crate) fn run_sandbox(args: &SandboxArgs, flags: &DisplayFlags) -> Result<ExitCode, CliError> {
    let (session, run_error) = match &args.file {
        Some(path) => {
            let text = file_io::read_text_of_kind(path, &[FileKind::Run])?;
            Session::from_scenario_text(&file_io::display_path(path), &text)?
        }
        None => (Session::sandbox(args.cluster.cluster())?, None),
    };
    let (library, library_error) = load::load_library();
    // The run opens up to its first invalid action.
    let run_error = run_error.map(|error| error.to_string());
    if let Some(error) = &run_error {
        print_error(error);
    }
    let errors = chain(library_error, run_error).reduce(|first, next| format!("{first}\n{next}"));
    run_app(library, Some(session), errors, flags)
}

#[derive(clap::Args, Debug)]
pub(crate) struct LessonArgs {
    /// Lesson to open; add /5 to start at page 5. Omit it to list the lessons and your results
    #[arg(value_name = "ID|FILE")]
    name: Option<String>,
}

#[derive(clap::Args, Debug)]
pub(crate) struct SlidesArgs {
    /// Slide to start at, or your own deck, such as mine.ron or mine.ron/5
    #[arg(value_name = "SLIDE|FILE", default_value = "1")]
    start: String,
    /// Show speaker notes for the slides or lesson that another window has open
    #[arg(long, conflicts_with = "start")]
    notes: bool,
}

pub(crate) fn run_lesson(args: &LessonArgs, flags: &DisplayFlags) -> Result<ExitCode, CliError> {
    let Some(name) = &args.name else {
        return list_lessons();
    };
    let (id, page) = load::split_name_and_page(name);
    open_lesson(id, page, flags)
}

pub(crate) fn run_slides(args: &SlidesArgs, flags: &DisplayFlags) -> Result<ExitCode, CliError> {
    if args.notes {
        return speaker_notes::run();
    }
    if let Ok(slide) = args.start.parse() {
        return open_lesson("slides", Some(slide), flags);
    }
    let (deck, slide) = load::split_name_and_page(&args.start);
    open_lesson(deck, slide.or(Some(1)), flags)
}

/// Opens a lesson at `page`, or at its saved position if `page` is `None`.
fn open_lesson(
    name: &str,
    page: Option<usize>,
    flags: &DisplayFlags,
) -> Result<ExitCode, CliError> {
    let (mut library, load_error) = load::load_library();
    let lesson = load::find_or_load_lesson(&mut library, name)?;
    let mut session = Session::resume_lesson(&lesson, &library)?;
    load::go_to_page(&mut session, &lesson, page)?;
    run_app(library, Some(session), load_error, flags)
}

/// Lists the lessons, and then the student's result in each finished lesson that has exercises.
fn list_lessons() -> Result<ExitCode, CliError> {
    let (library, _) = load::load_library();
    let mut list = String::new();
    let id_width = library.menu_lessons().map(|lesson| lesson.id.len()).max().unwrap_or_default();
    let mut heading = None;
    for lesson in library.menu_lessons() {
        let (group, status) = (library.lesson_group(lesson), library.lesson_status(lesson));
        if heading.replace(group) != Some(group) {
            list += &format!("{group}\n");
        }
        list += &format!("  {:<id_width$} {status:<13} {}\n", lesson.id, lesson.title);
    }
    output::print(&(list + &results_to_hand_in(&library, library.menu_lessons())))?;
    for clash in library.duplicate_id_warnings() {
        output::print_to_stderr(&format!("warning: {clash}"));
    }
    Ok(ExitCode::SUCCESS)
}
