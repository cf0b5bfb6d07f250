//! `paxoscope new-lesson FILE`: a commented lesson to begin with.

use std::path::PathBuf;
use std::process::ExitCode;

use super::input;
use super::output::{CliError, print_error, write_new_file};

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Where to; a file that is there is never overwritten
    file: PathBuf,
}

/// The lesson that it writes.
pub(crate) const TEMPLATE: &str = include_str!("../../assets/lesson-template.ron");

pub(crate) fn run(args: &Args) -> Result<ExitCode, CliError> {
    write_new_file(&args.file, TEMPLATE)?;
    if args.file.as_os_str() != input::STDIO_PATH {
        let (name, file) = (
            input::display_name(&args.file),
            input::shell_argument(&args.file),
        );
        print_error(&format!("wrote {name}; `paxoscope check {file}` plays it"));
    }
    Ok(ExitCode::SUCCESS)
}
