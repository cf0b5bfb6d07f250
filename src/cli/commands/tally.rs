//! `paxoscope tally PATH...`: counts the results that students have handed in.

use std::io;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use itertools::Itertools;
use walkdir::WalkDir;

use crate::cli::error::{CliError, EXIT_INVALID_INPUT};
use crate::cli::file_io::{canonical_path, display_path, file_error, read_text};
use crate::cli::output::{print, print_error};
use crate::cli::tally::Tally;
use crate::engine::syntax::FileError;
use crate::engine::wording::format_count;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Text, CSV or HTML files, or folders of them; `-` reads standard input
    #[arg(required = true, value_name = "PATH")]
    paths: Vec<PathBuf>,
}

pub(crate) fn run(args: &Args) -> Result<ExitCode, CliError> {
    let (files, mut errors): (Vec<_>, Vec<_>) =
        args.paths.iter().flat_map(|path| files_in(path)).partition_result();
    let mut tally = Tally::default();
    let (mut result_count, mut file_count, mut notes) = (0, 0, String::new());
    // A file counts once, even if it is named twice or a link leads to it.
    for path in files.iter().unique_by(|path| canonical_path(path)) {
        match read_text(path).map(|text| tally.add(&text)) {
            Ok(0) => notes += &format!("Found no result in {}\n", display_path(path)),
            Ok(count) => (result_count, file_count) = (result_count + count, file_count + 1),
            Err(error) => errors.push(error),
        }
    }
    let results = format_count(result_count, "result", "results");
    let files = format_count(file_count, "file", "files");
    print(&format!("{tally}Counted {results} in {files}.\n{notes}"))?;
    // The errors come last, so that a long tally doesn't push them off the screen.
    for error in &errors {
        print_error(&format!("not counted: {error}"));
    }
    let is_complete = errors.is_empty() && result_count > 0;
    Ok(if is_complete { ExitCode::SUCCESS } else { ExitCode::from(EXIT_INVALID_INPUT) })
}

/// Returns the files in the folder `path` and its subfolders, or `path` itself if it is no folder.
fn files_in(path: &Path) -> Vec<Result<PathBuf, FileError>> {
    if !path.is_dir() {
        return vec![Ok(path.to_owned())];
    }
    let entries = WalkDir::new(path).follow_links(true).sort_by_file_name().into_iter();
    let files = entries.filter_ok(|entry| !entry.file_type().is_dir());
    let locate = |error: walkdir::Error| {
        let place = error.path().unwrap_or(path).to_owned();
        file_error(&place, &io::Error::from(error))
    };
    files.map(|entry| entry.map(walkdir::DirEntry::into_path).map_err(locate)).collect()
}
