//! `paxoscope check-log FILE`: checks the event log of a student's Paxos implementation.

use std::path::PathBuf;
use std::process::ExitCode;

use crate::log_check::{LogError, check_log};

use super::input;
use super::output::{self, CliError, EXIT_INVALID_INPUT, print_to_stderr};

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// The log, with one JSON event per line; `-` reads standard input
    file: PathBuf,
}

pub(crate) fn run(args: &Args) -> Result<ExitCode, CliError> {
    let name = input::display_path(&args.file);
    let log = input::open(&args.file).map_err(LogError::Io);
    match log.and_then(check_log) {
        Ok(summary) => {
            output::print(&format!("{name}: {summary}\n"))?;
            if let Some(warning) = summary.warning {
                print_to_stderr(&format!("warning: {warning}"));
            }
            Ok(ExitCode::SUCCESS)
        }
        Err(LogError::Violation(_, diagnostic)) => {
            output::print(&format!("{}\n", diagnostic.render(&name)))?;
            Ok(ExitCode::FAILURE)
        }
        Err(LogError::Unusable(diagnostic)) => {
            print_to_stderr(&diagnostic.render(&name));
            Ok(ExitCode::from(EXIT_INVALID_INPUT))
        }
        Err(LogError::Io(error)) => Err(input::file_error(&args.file, &error).into()),
    }
}
