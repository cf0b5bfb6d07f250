//! `paxoscope build-paxos`: opens the Build Paxos exercise.

use std::process::ExitCode;

use crate::app::{BuildPaxosScreen, Screen};

use super::display_flags::DisplayFlags;
use super::output::CliError;
use super::{interactive, load};

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Starting variant of each rule, one digit per rule (3233322 is Paxos)
    #[arg(default_value = "1111111")]
    rules: BuildPaxosScreen,
}

pub(crate) fn run(args: &Args, options: &DisplayFlags) -> Result<ExitCode, CliError> {
    let screen = Screen::BuildPaxos(args.rules);
    interactive::run_app(
        load::load_library(),
        |app| app.open_screen_with_effects(screen),
        options,
    )
}
