//! `paxoscope sandbox`: opens a new cluster or a saved run.

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use crate::app::Session;

use super::cluster_args::ClusterArgs;
use super::display_flags::DisplayFlags;
use super::output::{CliError, print_error};
use super::{input, interactive, load};

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Scenario or saved run to open; the file itself is never modified
    #[arg(conflicts_with = "ClusterArgs")]
    file: Option<PathBuf>,
    #[command(flatten)]
    cluster: ClusterArgs,
}

pub(crate) fn run(args: &Args, options: &DisplayFlags) -> Result<ExitCode, CliError> {
    let session = match &args.file {
        Some(path) => load_sandbox_from_file(path)?,
        None => Session::sandbox(args.cluster.cluster())?,
    };
    interactive::run_app(load::load_library(), Some(session), options)
}

/// Loads a run up to its first invalid action, which is reported on standard error.
fn load_sandbox_from_file(path: &Path) -> Result<Session, CliError> {
    let text = input::read_text(path)?;
    let (session, error) = Session::from_scenario_text(&input::display_path(path), &text)?;
    if let Some(error) = error {
        print_error(&error.to_string());
    }
    Ok(session)
}
