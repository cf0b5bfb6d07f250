//! `paxoscope check-log FILE`: checks the event log of a student's Paxos implementation.

use std::fs::File;
use std::io::{self, BufReader, ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use crate::coursework::log_check::{LogError, LogSummary, check_log};

use super::input;
use super::output::{CliError, sanitized_stdout};

const EXIT_VIOLATION: u8 = 1;
const EXIT_UNUSABLE: u8 = 2;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// The log, with one JSON event per line; `-` reads standard input
    file: PathBuf,
}

pub(crate) fn run(args: &Args) -> Result<ExitCode, CliError> {
    let name = input::display_name(&args.file);
    match check_file(&args.file) {
        Ok(summary) => {
            print_verdict(&format!("{name}: {summary}"))?;
            if let Some(warning) = summary.warning {
                print_to_stderr(&format!("warning: {warning}"));
            }
            Ok(ExitCode::SUCCESS)
        }
        Err(LogError::Violation(_, diagnostic)) => {
            print_verdict(&diagnostic.render(&name))?;
            Ok(ExitCode::from(EXIT_VIOLATION))
        }
        Err(LogError::Unusable(diagnostic)) => {
            print_to_stderr(&diagnostic.render(&name));
            Ok(ExitCode::from(EXIT_UNUSABLE))
        }
        Err(LogError::Io(error)) => Err(input::file_error(&args.file, &error).into()),
    }
}

fn check_file(path: &Path) -> Result<LogSummary, LogError> {
    if path.as_os_str() == "-" {
        return check_log(io::stdin().lock());
    }
    check_log(BufReader::new(File::open(path)?))
}

/// Ignores a closed pipe, so that `check-log run.log | head -1` keeps its exit code.
fn print_verdict(text: &str) -> io::Result<()> {
    match writeln!(sanitized_stdout(), "{text}") {
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(()),
        result => result,
    }
}

fn print_to_stderr(text: &str) {
    // There is nowhere left to report a failure.
    let _ = writeln!(io::stderr(), "{text}");
}
