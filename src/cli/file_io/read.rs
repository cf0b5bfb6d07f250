//! Reads a file or standard input as text.

use std::fs::File;
use std::io;
use std::io::{BufRead, BufReader, Read};
use std::path::Path;

use super::path::{display_path, file_error, is_stdio};
use crate::engine::syntax::{FileError, TextPosition};

const MAX_FILE_MEGABYTES: u64 = 64;
const MAX_FILE_BYTES: u64 = MAX_FILE_MEGABYTES << 20;

/// Opens a file for reading, or standard input if `path` is `-`.
pub(crate) fn open_file_or_stdin(path: &Path) -> io::Result<Box<dyn BufRead>> {
    if is_stdio(path) {
        return Ok(Box::new(io::stdin().lock()));
    }
    Ok(Box::new(BufReader::new(File::open(path)?)))
}

/// Reads a text file, or standard input if `path` is `-`.
///
/// # Errors
///
/// Fails if the file can't be read, is larger than 64 MB, or isn't UTF-8.
pub(crate) fn read_text(path: &Path) -> Result<String, FileError> {
    let name = display_path(path);
    let mut bytes = Vec::new();
    // Reading stops just past the limit, so that an endless input can't exhaust memory.
    open_file_or_stdin(path)
        .and_then(|file| file.take(MAX_FILE_BYTES + 1).read_to_end(&mut bytes))
        .map_err(|error| file_error(path, &error))?;
    if bytes.len() as u64 > MAX_FILE_BYTES {
        let message = format!("the file is too large: the limit is {MAX_FILE_MEGABYTES} MB");
        return Err(FileError::new(&name, None, message));
    }
    String::from_utf8(bytes).map_err(|error| {
        let valid_len = error.utf8_error().valid_up_to();
        let valid = String::from_utf8_lossy(&error.as_bytes()[..valid_len]);
        let position = TextPosition::from_byte_offset(&valid, valid_len);
        FileError::new(&name, Some(position), "the file is not text: expected UTF-8")
    })
}
