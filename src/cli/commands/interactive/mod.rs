//! The interactive subcommands: `sandbox`, `slides` and `lesson`. Each turns its arguments into a
//! [`Session`], and passes it to [`run_app`].

mod effect_runner;
mod results;
mod save_as;

use std::path::PathBuf;
use std::process::ExitCode;

pub(crate) use effect_runner::run_app;
use itertools::chain;
use results::results_to_hand_in;

use super::speaker_notes;
use crate::cli::error::CliError;
use crate::cli::file_io::FileKind;
use crate::cli::flags::{ClusterArgs, DisplayFlags};
use crate::cli::output::print_error;
use crate::cli::{file_io, load, output};
use crate::tui::app::Session;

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
    session.go_to_named_page(&lesson, page)?;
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
