//! The paths in the user's data directory, and how to tell that a file has changed.
//!
//! ```text
//! paxoscope/runs/STEM.ron            a saved run
//! paxoscope/progress/lesson-ID.ron   the student's page, answers and solutions in one lesson
//! paxoscope/lessons/NAME.ron         a lesson that the user has added
//! ```

use std::path::{Path, PathBuf};
use std::time::SystemTime;
use std::{env, fs};

use etcetera::BaseStrategy;
use etcetera::base_strategy::choose_native_strategy;
use itertools::Itertools;

use crate::cli::file_io::lowercase_extension;

pub(super) const RUNS_DIR: &str = "runs";
pub(super) const PROGRESS_DIR: &str = "progress";
const LESSONS_DIR: &str = "lessons";

/// A file's modification time and length. A different stamp means that the file has changed.
pub(super) type FileStamp = (SystemTime, u64);

/// Returns Paxoscope's data directory, or `None` if the user has no home directory.
///
/// `XDG_DATA_HOME` overrides the platform's convention, on every platform.
pub(crate) fn data_dir() -> Option<PathBuf> {
    let base = match env::var_os("XDG_DATA_HOME").map(PathBuf::from) {
        Some(dir) if dir.is_absolute() => dir,
        _ => choose_native_strategy().ok()?.data_dir(),
    };
    Some(base.join("paxoscope"))
}

/// Returns the paths of the user's own lessons, sorted by name.
pub(crate) fn user_lesson_files() -> Vec<PathBuf> {
    data_dir().map_or_else(Vec::new, |dir| ron_files_in(&dir.join(LESSONS_DIR)))
}

/// Returns the paths of the RON files in `dir`, sorted by name.
pub(crate) fn ron_files_in(dir: &Path) -> Vec<PathBuf> {
    files_in(dir, |extension| extension == "ron")
}

fn files_in(dir: &Path, is_wanted_extension: fn(&str) -> bool) -> Vec<PathBuf> {
    let Ok(entries) = fs::read_dir(dir) else {
        return Vec::new();
    };
    entries
        .flatten()
        .map(|entry| entry.path())
        .filter(|path| {
            lowercase_extension(path).is_some_and(|extension| is_wanted_extension(&extension))
        })
        // Reading a named pipe could block forever.
        .filter(|path| path.is_file())
        .sorted()
        .collect()
}

pub(super) fn read_file_stamp(path: &Path) -> Option<FileStamp> {
    let metadata = fs::metadata(path).ok()?;
    Some((metadata.modified().ok()?, metadata.len()))
}

pub(super) fn pair_with_file_stamp(path: String) -> Option<(String, FileStamp)> {
    let stamp = read_file_stamp(Path::new(&path))?;
    Some((path, stamp))
}

/// Returns `true` if `path` doesn't exist, and `false` if it does or if that can't be determined.
pub(super) fn is_missing(path: &Path) -> bool {
    path.try_exists().is_ok_and(|exists| !exists)
}

pub(super) fn file_stem(path: &Path) -> String {
    let stem = path.file_stem().unwrap_or_default();
    stem.to_string_lossy().into_owned()
}

pub(super) fn progress_file_name(lesson_id: &str) -> String {
    format!("lesson-{lesson_id}.ron")
}

/// Returns the [backups](unused_backup_path) in `dir`, sorted by name.
pub(super) fn backups_in(dir: &Path) -> Vec<PathBuf> {
    files_in(dir, |extension| extension.trim_end_matches(char::is_numeric) == "old")
}

/// Returns `path` with the extension `.old`, or with `.old2`, `.old3` and so on if that file
/// already exists.
pub(super) fn unused_backup_path(path: &Path) -> PathBuf {
    let mut backup = path.with_extension("old");
    let mut number = 1;
    while backup.exists() {
        number += 1;
        backup = path.with_extension(format!("old{number}"));
    }
    backup
}
