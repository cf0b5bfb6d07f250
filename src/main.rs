//! The `paxoscope` executable, a thin wrapper around [`paxoscope::cli`].

use std::process::ExitCode;

fn main() -> ExitCode {
    paxoscope::cli::main()
}
