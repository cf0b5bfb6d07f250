//! `paxoscope handout`: printable lessons and reference sheets.

mod lesson;
mod reference_sheets;

use std::path::PathBuf;
use std::process::ExitCode;

use self::lesson::write_lesson_handout;
use self::reference_sheets::{
    LOG_FORMAT, LOG_FORMAT_NAME, PSEUDOCODE_NAME, pseudocode_handout,
    with_reference_sheet_suggestion, write_reference_sheet,
};
use crate::cli::error::CliError;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Lesson id or file to print as HTML, with answers and speaker notes.
    /// Two special names print a reference sheet as Markdown instead:
    ///   pseudocode  the pseudocode of all roles, with a lesson for each line
    ///   log-format  the log format that `check-log` reads, with logging helpers
    #[arg(value_name = "LESSON", verbatim_doc_comment)]
    name: String,
    /// Omit speaker notes, answers to questions, and hints and solutions for tasks
    #[arg(long)]
    no_answers: bool,
    /// File to write, or `-` for standard output. An .html file that this command
    /// wrote earlier is replaced, unless you have edited it
    #[arg(short, long, value_name = "FILE", default_value = "-", verbatim_doc_comment)]
    output: PathBuf,
}

pub(crate) fn run(args: &Args) -> Result<ExitCode, CliError> {
    match args.name.as_str() {
        PSEUDOCODE_NAME => write_reference_sheet(&args.output, &pseudocode_handout())?,
        LOG_FORMAT_NAME => write_reference_sheet(&args.output, LOG_FORMAT)?,
        _ => write_lesson_handout(args).map_err(with_reference_sheet_suggestion)?,
    }
    Ok(ExitCode::SUCCESS)
}
