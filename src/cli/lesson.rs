//! `paxoscope lesson` and `slides`: the subcommands that open a lesson.

use std::process::ExitCode;

use crate::app::Session;
use crate::lesson::split_page_suffix;
use crate::syntax::strip_markdown;

use super::display_flags::DisplayFlags;
use super::output::{self, CliError};
use super::{interactive, load, speaker_notes};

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
    /// Show speaker notes for the slides or the lesson in another window
    #[arg(long)]
    notes: bool,
}

pub(crate) fn run_lesson_command(
    args: &LessonArgs,
    options: &DisplayFlags,
) -> Result<ExitCode, CliError> {
    let Some(name) = &args.name else {
        return list_lessons();
    };
    let (id, page) = split_page_suffix(name);
    open_lesson(id, page, options)
}

pub(crate) fn open_slides(args: &SlidesArgs, options: &DisplayFlags) -> Result<ExitCode, CliError> {
    if args.notes {
        return speaker_notes::run();
    }
    if let Ok(slide) = args.start.parse() {
        return open_lesson("slides", Some(slide), options);
    }
    let (deck, slide) = split_page_suffix(&args.start);
    open_lesson(deck, slide.or(Some(1)), options)
}

/// Opens a lesson at `page`, or at its saved position if `page` is `None`.
fn open_lesson(
    name: &str,
    page: Option<usize>,
    options: &DisplayFlags,
) -> Result<ExitCode, CliError> {
    let mut library = load::load_library();
    let lesson = load::find_or_load_lesson(&mut library, name)?;
    let mut session = Session::resume_lesson(&lesson, &library)?;
    if let Some(page) = page
        && !session.go_to_page(page)
    {
        return Err(load::no_such_page_error(&lesson, page));
    }
    interactive::run_app(library, Some(session), options)
}

/// Lists the lessons, and then the result of each one whose end the user has reached.
fn list_lessons() -> Result<ExitCode, CliError> {
    let library = load::load_library();
    let (mut list, mut results) = (String::new(), String::new());
    for lesson in library.menu_lessons() {
        let status = library.lesson_status(lesson);
        list += &format!("{:<18} {status:<13} {}\n", lesson.id, lesson.about);
        if let Some(progress) = library.lesson_progress(lesson)
            && progress.is_finished
            && lesson.exercises().next().is_some()
        {
            let details = progress.result_details(lesson).join("\n");
            let result = format!("{}\n{details}", progress.result_summary(lesson));
            results += &format!("\n{}\n", strip_markdown(&result));
        }
    }
    output::print(&(list + &results))?;
    Ok(ExitCode::SUCCESS)
}
