//! `paxoscope check-log FILE...`: checks the event logs of a student's Paxos implementation.

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use crate::cli::error::{CliError, EXIT_INVALID_INPUT};
use crate::cli::file_io::FileKind;
use crate::cli::log_check::{LogError, check_log};
use crate::cli::output::{print_error, print_to_stderr};
use crate::cli::{file_io, output};

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Logs, one per run, with one JSON event per line; `-` reads standard input
    #[arg(required = true)]
    files: Vec<PathBuf>,
}

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
enum LogVerdict {
    Passed,
    Violation,
    /// The log can't be read, or is not in the log format.
    Unusable,
}

pub(crate) fn run(args: &Args) -> Result<ExitCode, CliError> {
    let verdicts =
        args.files.iter().map(|path| check_and_print(path)).collect::<Result<Vec<_>, _>>()?;
    let [passed, violations, unusable] =
        [LogVerdict::Passed, LogVerdict::Violation, LogVerdict::Unusable]
            .map(|kind| verdicts.iter().filter(|verdict| **verdict == kind).count());
    if verdicts.len() > 1 {
        output::print(&format!(
            "{} logs: {passed} passed, {violations} broke a rule, {unusable} could not be checked\n",
            verdicts.len()
        ))?;
    }
    Ok(match (violations, unusable) {
        (0, 0) => ExitCode::SUCCESS,
        (0, _) => ExitCode::from(EXIT_INVALID_INPUT),
        _ => ExitCode::FAILURE,
    })
}

fn check_and_print(path: &Path) -> Result<LogVerdict, CliError> {
    let name = file_io::display_path(path);
    let log = file_io::open_file_or_stdin(path).map_err(LogError::Io);
    match log.and_then(check_log) {
        Ok(summary) => {
            output::print(&format!("{name}: {summary}\n"))?;
            Ok(LogVerdict::Passed)
        }
        Err(LogError::Violation(_, diagnostic)) => {
            output::print(&format!("{}\n", diagnostic.render(&name)))?;
            Ok(LogVerdict::Violation)
        }
        Err(LogError::Unusable(diagnostic)) => {
            // Check whether the user passed a lesson or a run by mistake. That means reading the
            // input again, which is possible only for a regular file.
            let text = path.is_file().then(|| file_io::read_text(path).ok()).flatten();
            match file_io::reject_wrong_kind(path, &text.unwrap_or_default(), &[FileKind::Log]) {
                Ok(()) => print_to_stderr(&diagnostic.render(&name)),
                Err(error) => print_error(&error.to_string()),
            }
            Ok(LogVerdict::Unusable)
        }
        Err(LogError::Io(error)) => {
            print_error(&file_io::file_error(path, &error).to_string());
            Ok(LogVerdict::Unusable)
        }
    }
}
