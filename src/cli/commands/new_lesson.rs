//! `paxoscope new-lesson`: creates a lesson file from a template, a built-in lesson or a run.

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use itertools::Itertools;

use super::check::{LESSON_TEMPLATE, check_lesson_fits_screen};
use crate::cli::file_io::{CliError, FileKind, print_to_stderr, write_new_file};
use crate::cli::{file_io, storage};
use crate::engine::syntax::{Scenario, is_lesson_source};
use crate::engine::timeline::run_from_scenario;
use crate::lesson::{Recording, built_in_sources, parse_and_validate};
use crate::tui::app::DEFAULT_RUN_TITLE;

/// The id in the template. It is also the name of a lesson that is written to standard output.
const DEFAULT_NAME: &str = "my-lesson";
/// Keeps a lesson's id short, because users type it.
const MAX_FILE_NAME_CHARS_IN_ID: usize = 20;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// File to create, or `-` for standard output (never overwrites)
    file: PathBuf,
    /// Saved run to make a lesson of, with a page per caption or else per milestone;
    /// or a built-in lesson to copy, such as `slides` [default: a commented template]
    #[arg(long, value_name = "RUN.ron|LESSON", verbatim_doc_comment)]
    from: Option<PathBuf>,
}

pub(crate) fn run(args: &Args) -> Result<ExitCode, CliError> {
    let name = match args.file.file_stem() {
        Some(stem) if !file_io::is_stdio(&args.file) => file_io::display_path(Path::new(stem)),
        Some(_) | None => DEFAULT_NAME.to_owned(),
    };
    let id = new_lesson_id(&name);
    let text = match &args.from {
        None => replace_id(LESSON_TEMPLATE, DEFAULT_NAME, &id),
        Some(from) => match built_in_sources().iter().find(|source| from == Path::new(source.id)) {
            Some(source) => replace_id(source.text, source.id, &id),
            None => lesson_from_run(from, &id, &name)?,
        },
    };
    write_new_file(&args.file, &text)?;
    if !file_io::is_stdio(&args.file) {
        let name = file_io::display_path(&args.file);
        let argument = file_io::quote_path_for_shell(&args.file);
        print_to_stderr(&format!("Created {name}. Present it with `paxoscope slides {argument}`."));
    }
    Ok(ExitCode::SUCCESS)
}

/// Returns an id that no other lesson has: the words of `name`, and a random number.
fn new_lesson_id(name: &str) -> String {
    let name: String = name.to_lowercase().chars().take(MAX_FILE_NAME_CHARS_IN_ID).collect();
    let words = name
        .split(|char: char| !char.is_ascii_alphanumeric())
        .filter(|word| !word.is_empty())
        .join("-");
    let prefix = if words.is_empty() { "lesson" } else { &words };
    format!("{prefix}-{:06x}", storage::random_number() & 0xff_ffff)
}

fn replace_id(source: &str, old: &str, new: &str) -> String {
    source.replacen(&format!("id: {old:?}"), &format!("id: {new:?}"), 1)
}

/// Returns a lesson made from the saved run at `path`. Warns if a page's text is too long.
fn lesson_from_run(path: &Path, id: &str, default_title: &str) -> Result<String, CliError> {
    let name = file_io::display_path(path);
    let refuse =
        |reason: &str| CliError::Usage(format!("can't make a lesson from {name}: {reason}"));
    if !path.exists() && !file_io::is_stdio(path) {
        return Err(refuse(
            "expected a saved run, such as run.ron, or a built-in lesson, such as `slides`",
        ));
    }
    let text = file_io::read_text_of_kind(path, &[FileKind::Lesson, FileKind::Run])?;
    if is_lesson_source(&text) {
        return Err(refuse("it is a lesson already, so you can simply copy the file"));
    }
    let scenario = Scenario::parse(&name, &text)?;
    let run = run_from_scenario(&scenario).map_err(|error| error.to_file_error(&name, &text))?;
    let title = match scenario.title.as_str() {
        "" | DEFAULT_RUN_TITLE => default_title,
        title => title,
    };
    let source = Recording { id, title, run: &run }.to_lesson_source();
    let (lesson, _) =
        parse_and_validate("the lesson", &source).map_err(|errors| refuse(&errors[0].message))?;
    if let Err(error) = check_lesson_fits_screen(lesson) {
        print_to_stderr(&format!("warning: {}", error.message));
    }
    Ok(source)
}
