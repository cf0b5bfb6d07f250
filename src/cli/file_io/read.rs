//! Reads a file or standard input as text.

use std::fs::File;
use std::io;
use std::io::{BufRead, BufReader, Read};
use std::path::Path;

use encoding_rs_io::DecodeReaderBytesBuilder;

use super::path::{display_path, file_error, is_stdio};
use crate::engine::syntax::{FileError, TextPosition};

const MAX_FILE_MEBIBYTES: u64 = 64;
const MAX_FILE_BYTES: u64 = MAX_FILE_MEBIBYTES << 20;

/// Opens a file for reading, or standard input if `path` is `-`.
///
/// The reader removes a byte order mark. If the mark says that the file is in UTF-16, the reader
/// converts the file to UTF-8. It returns all other bytes as they are, even if they are not UTF-8.
pub(crate) fn open_file_or_stdin(path: &Path) -> io::Result<Box<dyn BufRead>> {
    let bytes: Box<dyn Read> =
        if is_stdio(path) { Box::new(io::stdin().lock()) } else { Box::new(File::open(path)?) };
    let decoded = DecodeReaderBytesBuilder::new().utf8_passthru(true).strip_bom(true).build(bytes);
    Ok(Box::new(BufReader::new(decoded)))
}

/// Reads a text file, or standard input if `path` is `-`.
///
/// # Errors
///
/// Fails if the file can't be read, is larger than 64 MiB, or is in neither UTF-8 nor UTF-16.
pub(crate) fn read_text(path: &Path) -> Result<String, FileError> {
    read_text_or_io_error(path).map_err(|error| file_error(path, &error))?
}

/// Like [`read_text`], but tells the two kinds of failure apart. The outer error means that the
/// file can't be read, and the inner error means that its contents are refused.
pub(crate) fn read_text_or_io_error(path: &Path) -> io::Result<Result<String, FileError>> {
    Ok(read_up_to_limit(path)?.and_then(|bytes| {
        String::from_utf8(bytes).map_err(|error| {
            let valid = error.as_bytes().utf8_chunks().next().map_or("", |chunk| chunk.valid());
            let position = TextPosition::from_byte_offset(valid, valid.len());
            let message = "this is not UTF-8 text; save the file as UTF-8";
            FileError::new(&display_path(path), Some(position), message)
        })
    }))
}

/// Like [`read_text`], but accepts bytes that are not UTF-8.
pub(crate) fn read_bytes(path: &Path) -> Result<Vec<u8>, FileError> {
    read_up_to_limit(path).map_err(|error| file_error(path, &error))?
}

fn read_up_to_limit(path: &Path) -> io::Result<Result<Vec<u8>, FileError>> {
    let mut bytes = Vec::new();
    // Reading stops just past the limit, so that an endless input can't exhaust memory.
    open_file_or_stdin(path)?.take(MAX_FILE_BYTES + 1).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > MAX_FILE_BYTES {
        let message = format!("the file is too large: the limit is {MAX_FILE_MEBIBYTES} MiB");
        return Ok(Err(FileError::new(&display_path(path), None, message)));
    }
    Ok(Ok(bytes))
}
