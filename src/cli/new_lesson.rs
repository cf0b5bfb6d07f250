//! `paxoscope new-lesson`: creates a lesson file from a commented template.

use std::path::PathBuf;
use std::process::ExitCode;

use super::input;
use super::output::{CliError, print_to_stderr, write_new_file};

pub(crate) const TEMPLATE: &str = include_str!("../../assets/lesson-template.ron");

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// File to create, or `-` for standard output (never overwrites)
    file: PathBuf,
}

pub(crate) fn run(args: &Args) -> Result<ExitCode, CliError> {
    write_new_file(&args.file, TEMPLATE)?;
    if !input::is_stdio(&args.file) {
        let name = input::display_path(&args.file);
        let argument = input::quote_path_for_shell(&args.file);
        print_to_stderr(&format!(
            "Created {name}. Open it with `paxoscope lesson {argument}`."
        ));
    }
    Ok(ExitCode::SUCCESS)
}
