//! `paxoscope new-lesson`: creates a lesson file from a template, another lesson or a run. It can
//! also write a lesson's copy for students.

use std::io;
use std::io::{IsTerminal, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use itertools::Itertools;

use super::check::{LESSON_TEMPLATE, check_lesson_fits_screen};
use crate::cli::error::CliError;
use crate::cli::file_io::write_new_file;
use crate::cli::output::{print, print_to_stderr};
use crate::cli::{file_io, load, storage};
use crate::engine::syntax::FieldPath;
use crate::lesson::format::{Lesson, source_for_students};
use crate::lesson::{Recording, built_in_lessons, validated_frames};
use crate::tui::app::{DEFAULT_RUN_TITLE, Session};

/// The name of a lesson that is written to standard output.
const DEFAULT_NAME: &str = "my-lesson";
/// How many characters of the file name go into a lesson's id. Users type the id, so it should be
/// short.
const MAX_FILE_NAME_CHARS_IN_ID: usize = 20;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// File to create, or `-` for standard output (never overwrites)
    file: PathBuf,
    /// Saved run to turn into a lesson, with pages for its captions and milestones;
    /// or a lesson to copy, such as `slides` [default: a commented template]
    #[arg(long, value_name = "RUN.ron|LESSON", verbatim_doc_comment)]
    from: Option<String>,
    /// Make the copy that you hand to your students: keep the lesson's id, and leave
    /// out its comments, its speaker notes and the text of its hidden pages
    #[arg(long, requires = "from", verbatim_doc_comment)]
    for_students: bool,
}

pub(crate) fn run(args: &Args) -> Result<ExitCode, CliError> {
    match &args.from {
        Some(from) if args.for_students => write_copy_for_students(from, &args.file)?,
        Some(_) | None => write_new_lesson(args)?,
    }
    Ok(ExitCode::SUCCESS)
}

/// Writes the [copy for students](source_for_students) of the lesson `from` to `file`.
fn write_copy_for_students(from: &str, file: &Path) -> Result<(), CliError> {
    let session = load::load_run_or_lesson(from)?;
    let Some(lesson) = session.frame().map(|frame| &frame.lesson) else {
        let name = file_io::display_path(Path::new(from));
        return Err(CliError::Usage(format!("--for-students needs a lesson, but {name} is a run")));
    };
    // Refuse a built-in lesson, because its copy would open under another id.
    if built_in_lessons().contains(lesson) {
        let message = format!("`{}` is built in, so your students already have it", lesson.id);
        return Err(CliError::Usage(message));
    }
    let text = source_for_students(lesson).map_err(|error| CliError::Usage(error.to_string()))?;
    if !file_io::is_stdio(file) {
        write_new_file(file, &text)?;
        let name = file_io::display_path(file);
        print_to_stderr(&format!("Created {name}, a copy without your notes. Post that file."));
    } else if io::stdout().is_terminal() {
        print(&text)?;
    } else {
        // Write the copy directly, because `print` would escape its tabs and carriage returns.
        io::stdout().write_all(text.as_bytes())?;
    }
    Ok(())
}

fn write_new_lesson(args: &Args) -> Result<(), CliError> {
    let name = match args.file.file_stem() {
        Some(stem) if !file_io::is_stdio(&args.file) => file_io::display_path(Path::new(stem)),
        Some(_) | None => DEFAULT_NAME.to_owned(),
    };
    let id = new_lesson_id(&name);
    let text = match &args.from {
        None => copy_with_id(&Lesson::parse("the template", LESSON_TEMPLATE)?, &id),
        Some(from) => {
            let session = load::load_run_or_lesson(from)?;
            // Only a lesson's session has a guide.
            match session.guide() {
                Some(guide) => copy_with_id(&guide.frame().lesson, &id),
                None => lesson_from_run(&session, from, &id, &name)?,
            }
        }
    };
    write_new_file(&args.file, &text)?;
    if !file_io::is_stdio(&args.file) {
        let name = file_io::display_path(&args.file);
        let argument = file_io::quote_path_for_shell(&args.file);
        print_to_stderr(&format!("Created {name}. Present it with `paxoscope slides {argument}`."));
    }
    Ok(())
}

/// Returns a new lesson id, which consists of the words of `name` and a random suffix that makes it
/// unique.
fn new_lesson_id(name: &str) -> String {
    let name: String = name.to_lowercase().chars().take(MAX_FILE_NAME_CHARS_IN_ID).collect();
    let words = name
        .split(|char: char| !char.is_ascii_alphanumeric())
        .filter(|word| !word.is_empty())
        .join("-");
    let prefix = if words.is_empty() { "lesson" } else { &words };
    format!("{prefix}-{:06x}", storage::random_number() & 0xff_ffff)
}

/// Returns the source text of `lesson`, with its id replaced by `id`.
fn copy_with_id(lesson: &Lesson, id: &str) -> String {
    let source = lesson.source();
    // Start the search at the `id` field, because a title or a comment may also contain the old id.
    let field = FieldPath::ROOT.join_field("id").position_in(source);
    let offset = field.map_or(0, |position| position.byte_offset_in(source));
    let (before, rest) = source.split_at(offset);
    before.to_owned() + &rest.replacen(&format!("{:?}", lesson.id), &format!("{id:?}"), 1)
}

/// Returns a lesson made from the run in `session`, which was loaded from `file`. Warns if a page's
/// text is too long.
fn lesson_from_run(
    session: &Session,
    file: &str,
    id: &str,
    default_title: &str,
) -> Result<String, CliError> {
    let title = match session.free_play().map(|play| play.title()) {
        None | Some("" | DEFAULT_RUN_TITLE) => default_title,
        Some(title) => title,
    };
    let refusal = |reason: &str| {
        let name = file_io::display_path(Path::new(file));
        CliError::Usage(format!("can't make a lesson from {name}: {reason}"))
    };
    let recording = Recording { id, title, run: session.run().get_or_replay() };
    if let Some(step) = recording.step_of_overlong_caption() {
        return Err(refusal(&format!(
            "the caption of step {step} is too long for a page; shorten it, or spread it over \
             several steps"
        )));
    }
    let source = recording.to_lesson_source();
    let (frames, _) =
        validated_frames("the lesson", &source).map_err(|errors| refusal(&errors[0].message))?;
    if let Err(error) = check_lesson_fits_screen(&frames) {
        print_to_stderr(&format!("warning: {}", error.message));
    }
    Ok(source)
}
