//! The error type of the subcommands, and the exit code for a failed subcommand.

use std::io;

use crate::engine::sim::SetupError;
use crate::engine::syntax::FileError;
use crate::tui::app::NoSuchPage;

/// Exit code for invalid usage, and for a file that can't be read or written.
pub(crate) const EXIT_INVALID_INPUT: u8 = 2;

/// The reason a subcommand failed.
#[derive(Debug, thiserror::Error)]
pub(crate) enum CliError {
    /// The arguments parsed, but ask for something impossible.
    #[error("{0}")]
    Usage(String),
    /// No lesson has the id `name`. `suggestion` is a similar name that is valid.
    #[error("there is no lesson `{name}`; {}", advice_on_unknown_lesson(.suggestion.as_deref()))]
    NoSuchLesson { name: String, suggestion: Option<String> },
    #[error(transparent)]
    NoSuchPage(#[from] NoSuchPage),
    /// A file can't be read or written, or is invalid.
    #[error(transparent)]
    File(#[from] FileError),
    #[error(transparent)]
    Setup(#[from] SetupError),
    /// The terminal is missing, or an operation on it failed.
    #[error("can't use the terminal: {0}")]
    Terminal(io::Error),
    #[error("can't read the input: {0}")]
    Input(io::Error),
    #[error("can't write the output: {0}")]
    Output(#[from] io::Error),
}

fn advice_on_unknown_lesson(suggestion: Option<&str>) -> String {
    match suggestion {
        Some(name) => format!("did you mean `{name}`?"),
        None => "run `paxoscope lesson` to list them".to_owned(),
    }
}
