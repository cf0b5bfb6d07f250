//! Examines paths, and names them in messages.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::{fs, io};

use crate::engine::syntax::{FileError, escape_unprintable};

/// Returns `true` if `path` is `-`, which stands for standard input or standard output.
pub(crate) fn is_stdio(path: &Path) -> bool {
    path.as_os_str() == "-"
}

/// Returns the absolute path with all links resolved, or `path` itself if the file doesn't exist.
pub(crate) fn canonical_path(path: &Path) -> PathBuf {
    fs::canonicalize(path).unwrap_or_else(|_| path.to_owned())
}

/// Returns the directory that contains the file `path`.
pub(crate) fn parent_dir(path: &Path) -> &Path {
    match path.parent() {
        Some(dir) if dir != Path::new("") => dir,
        _ => Path::new("."),
    }
}

/// Returns the extension of `path` in lowercase, without the dot.
pub(crate) fn lowercase_extension(path: &Path) -> Option<String> {
    Some(path.extension()?.to_string_lossy().to_lowercase())
}

/// Returns `path` as it appears in messages, with control characters escaped.
pub(crate) fn display_path(path: &Path) -> String {
    if is_stdio(path) {
        return "standard input".to_owned();
    }
    escape_unprintable(&path.display().to_string())
}

/// Formats `path` for a command line that we suggest to the user. The path is quoted if it contains
/// spaces or other special characters.
pub(crate) fn quote_path_for_shell(path: &Path) -> String {
    let name = escape_unprintable(&path.display().to_string());
    let is_plain = |char: char| {
        char.is_alphanumeric() || "-_.:".contains(char) || std::path::is_separator(char)
    };
    if name.chars().all(is_plain) {
        return name;
    }
    // Prefer double quotes, which also work on Windows. Use single quotes if the name has a
    // character that a Unix shell interprets inside double quotes, as in `$week`.
    if cfg!(unix) && name.contains(['$', '`', '"', '!', '\\']) {
        return format!("'{}'", name.replace('\'', r"'\''"));
    }
    format!("\"{name}\"")
}

/// Converts an I/O error into one that names the file.
pub(crate) fn file_error(path: &Path, error: &io::Error) -> FileError {
    let message = describe_io_error(path, error);
    FileError::new(&display_path(path), None, message)
}

/// Explains why `path` can't be read or written, without naming the file.
pub(crate) fn describe_io_error(path: &Path, error: &io::Error) -> String {
    match error.kind() {
        _ if path.is_dir() => "this is a directory: expected a file".to_owned(),
        ErrorKind::NotFound => "no such file or directory".to_owned(),
        ErrorKind::AlreadyExists => "the file already exists; use another name".to_owned(),
        _ => error.to_string(),
    }
}
