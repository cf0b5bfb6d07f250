//! `paxoscope sandbox`: opens a new cluster or a saved run.

use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::value_parser;

use crate::app::{Layer, load_saved_run, new_sandbox};
use crate::protocol::Cluster;

use super::options::Options;
use super::output::{CliError, print_error};
use super::{input, interactive, load};

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Scenario or saved run to open; the file itself is never modified
    #[arg(conflicts_with_all = ["acceptors", "leaders", "replicas", "clients", "servers"])]
    file: Option<PathBuf>,
    /// Number of acceptors
    #[arg(long, value_name = "N", default_value_t = 3)]
    #[arg(value_parser = value_parser!(u8).range(1..=99))]
    acceptors: u8,
    /// Number of leaders
    #[arg(long, value_name = "N", default_value_t = 2)]
    #[arg(value_parser = value_parser!(u8).range(1..=99))]
    leaders: u8,
    /// Number of replicas
    #[arg(long, value_name = "N", default_value_t = 2)]
    #[arg(value_parser = value_parser!(u8).range(1..=99))]
    replicas: u8,
    /// Number of clients
    #[arg(long, value_name = "N", default_value_t = 2)]
    #[arg(value_parser = value_parser!(u8).range(0..=99))]
    clients: u8,
    /// Use N servers that each run a replica, leader and acceptor
    #[arg(long, value_name = "N", value_parser = value_parser!(u8).range(1..=99))]
    #[arg(conflicts_with_all = ["acceptors", "leaders", "replicas"])]
    servers: Option<u8>,
}

impl Args {
    fn cluster(&self) -> Cluster {
        if let Some(servers) = self.servers {
            return Cluster::colocated(servers, self.clients);
        }
        Cluster {
            acceptors: self.acceptors,
            leaders: self.leaders,
            replicas: self.replicas,
            clients: self.clients,
            ..Cluster::default()
        }
    }
}

pub(crate) fn run(args: Args, options: &Options) -> Result<ExitCode, CliError> {
    let layer = match args.file {
        Some(path) => open_run(&path)?,
        None => Layer::Run(new_sandbox(args.cluster())?),
    };
    interactive::run_app(load::load_home(), |app| app.open_layer(layer), options)
}

/// Loads a run up to its first invalid action, which is reported on standard error.
fn open_run(path: &Path) -> Result<Layer, CliError> {
    let text = input::read_text(path)?;
    let (screen, error) = load_saved_run(&input::display_name(path), &text)?;
    if let Some(error) = error {
        print_error(&error.to_string());
    }
    Ok(Layer::Run(screen))
}
