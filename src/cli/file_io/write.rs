//! Writes a file without leaving it incomplete, and without overwriting the user's work.

use std::fs::File;
use std::io::{ErrorKind, Write};
use std::path::Path;
use std::time::Duration;
use std::{fs, io};

use tempfile::{Builder, NamedTempFile, PathPersistError, TempPath};

use super::checksum::has_valid_checksum;
use super::path::{canonical_path, file_error, is_stdio, lowercase_extension, parent_dir};
use super::read::read_text_or_io_error;
use crate::cli::error::CliError;
use crate::cli::output::print;

const TEMP_PREFIX: &str = ".paxoscope-";
const TEMP_SUFFIX: &str = ".part";
/// The age at which a temporary file is considered abandoned. No write takes this long.
const MAX_TEMP_FILE_AGE: Duration = Duration::from_secs(3600);

#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum IfExists {
    /// Leave the file alone and fail with [`io::ErrorKind::AlreadyExists`].
    Fail,
    /// Overwrite the file unless it is read-only, and keep its permissions. Use this only for
    /// Paxoscope's own files, for unedited handouts and figures, or after the user has
    /// confirmed.
    Replace,
}

/// Writes `content` to `path`. Even after a crash, the file is never partly written, provided that
/// the file system supports syncing. On some file systems, a crash can leave a new file empty (see
/// [`reserve_name_and_persist`]).
pub(crate) fn write_atomically(
    path: &Path,
    content: impl AsRef<[u8]>,
    if_exists: IfExists,
) -> io::Result<()> {
    // Write through a symbolic link instead of replacing it.
    let target = canonical_path(path);
    let temp_file = write_temp_file(&target, content.as_ref())?;
    match if_exists {
        IfExists::Fail => persist_as_new_file(temp_file, &target)?,
        IfExists::Replace => {
            inherit_permissions(&temp_file, &target)?;
            temp_file.persist(&target)?;
        }
    }
    Ok(())
}

/// Renames `temp_file` to `target`, and fails if `target` exists.
fn persist_as_new_file(temp_file: TempPath, target: &Path) -> io::Result<()> {
    let Err(PathPersistError { error, path }) = temp_file.persist_noclobber(target) else {
        return Ok(());
    };
    // `persist_noclobber` needs a special kind of rename or a hard link, and a file system such as
    // exFAT may have neither. Linux reports the lack of hard links as `EPERM`.
    if is_unsupported(&error) || has_unix_code(&error, &[libc::EPERM]) {
        return reserve_name_and_persist(path, target);
    }
    Err(error)
}

/// Creates an empty file at `target`, which fails if `target` exists. Then replaces that file with
/// `temp_file`. A crash between the two steps leaves the empty file behind.
fn reserve_name_and_persist(temp_file: TempPath, target: &Path) -> io::Result<()> {
    File::create_new(target)?;
    if let Err(failure) = temp_file.persist(target) {
        let _ = fs::remove_file(target);
        return Err(failure.error);
    }
    Ok(())
}

/// Returns `true` if a sync or a rename failed because the file system doesn't support it.
fn is_unsupported(error: &io::Error) -> bool {
    // `ENOTSUP` equals `EOPNOTSUPP` on Linux, but not on macOS. There, a USB drive or a WebDAV
    // share may answer a sync with `ENOTTY`.
    has_unix_code(
        error,
        &[libc::ENOTSUP, libc::EOPNOTSUPP, libc::ENOSYS, libc::EINVAL, libc::ENOTTY],
    )
}

fn has_unix_code(error: &io::Error, codes: &[i32]) -> bool {
    cfg!(unix) && error.raw_os_error().is_some_and(|code| codes.contains(&code))
}

/// Copies the permissions of the file `replaced` to `file`. Does nothing if `replaced` doesn't
/// exist, and fails if it is read-only.
fn inherit_permissions(file: &Path, replaced: &Path) -> io::Result<()> {
    let Ok(metadata) = fs::metadata(replaced) else {
        return Ok(());
    };
    if metadata.permissions().readonly() {
        let message = "the file is read-only";
        return Err(io::Error::new(ErrorKind::PermissionDenied, message));
    }
    // Ignore a failure, so that saving also works on a file system without permissions.
    let _ = fs::set_permissions(file, metadata.permissions());
    Ok(())
}

/// Deletes the temporary files that killed processes have left in `dir`, ignoring errors.
pub(crate) fn remove_old_temp_files(dir: &Path) {
    for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
        let name = entry.file_name();
        let name = name.to_string_lossy();
        let modified = entry.metadata().and_then(|metadata| metadata.modified());
        let age = modified.ok().and_then(|time| time.elapsed().ok());
        if name.starts_with(TEMP_PREFIX)
            && name.ends_with(TEMP_SUFFIX)
            && age > Some(MAX_TEMP_FILE_AGE)
        {
            let _ = fs::remove_file(entry.path());
        }
    }
}

/// Writes a temporary file next to `target`, since a rename can't cross file systems.
fn write_temp_file(target: &Path, content: &[u8]) -> io::Result<TempPath> {
    let mut builder = Builder::new();
    builder.prefix(TEMP_PREFIX).suffix(TEMP_SUFFIX);
    // Unlike `tempfile_in`, this call respects the umask and keeps the temporary file's name out of
    // error messages.
    let file = builder.make_in(parent_dir(target), |path| File::create_new(path))?;
    file.as_file().write_all(content)?;
    let sync_result = file.as_file().sync_data();
    close_if_complete(file, content, sync_result)
}

/// Closes `file`, and fails unless it is known to hold `content`.
///
/// A successful sync proves that. A file system that can't sync, such as some network shares, may
/// report a failed write only when the file is closed. Rust discards that error, so the file is
/// read back instead.
fn close_if_complete(
    file: NamedTempFile,
    content: &[u8],
    sync_result: io::Result<()>,
) -> io::Result<TempPath> {
    let path = file.into_temp_path();
    match sync_result {
        Ok(()) => Ok(path),
        Err(error) if !is_unsupported(&error) => Err(error),
        Err(_) if fs::read(&path)? == content => Ok(path),
        Err(_) => Err(io::Error::other("the disk didn't store the whole file")),
    }
}

/// Fails if `path` exists. Call this before slow work, so that the user doesn't wait for that work
/// only to see [`write_new_file`] fail.
pub(crate) fn reject_existing_file(path: &Path) -> Result<(), CliError> {
    if !is_stdio(path) && path.exists() {
        return Err(file_error(path, &ErrorKind::AlreadyExists.into()).into());
    }
    Ok(())
}

/// Writes `text` to a new file, or to standard output if `path` is `-`.
///
/// # Errors
///
/// Fails if the file already exists or can't be written.
pub(crate) fn write_new_file(path: &Path, text: &str) -> Result<(), CliError> {
    if is_stdio(path) {
        return print(text);
    }
    write_atomically(path, text, IfExists::Fail).map_err(|error| file_error(path, &error).into())
}

/// Like [`write_new_file`], but succeeds if the file already holds `text`. Also replaces a file that
/// is empty, or whose [checksum](super::checksum) shows that it is an unedited figure or handout.
///
/// If `path` is a symbolic link, its target is replaced only if both have the same extension.
///
/// # Errors
///
/// Fails if any other file exists at `path`, or if the file can't be written.
pub(crate) fn write_or_replace_output(path: &Path, text: &str) -> Result<(), CliError> {
    if is_stdio(path) || !path.is_file() {
        return write_new_file(path, text);
    }
    let old = read_text_or_io_error(path).map_err(|error| file_error(path, &error))?;
    let keeps_extension = lowercase_extension(path) == lowercase_extension(&canonical_path(path));
    let outcome = match old {
        Ok(old) if old.lines().eq(text.lines()) => Ok(()),
        Ok(old) if keeps_extension && (old.is_empty() || has_valid_checksum(&old)) => {
            write_atomically(path, text, IfExists::Replace)
        }
        Ok(_) | Err(_) => Err(io::Error::other(
            "the file already exists, and may hold your own work; use another name, or delete the \
             file first",
        )),
    };
    outcome.map_err(|error| file_error(path, &error).into())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fallback_rename_creates_a_file_but_never_replaces_one() -> io::Result<()> {
        let dir = tempfile::tempdir()?;
        let target = dir.path().join("figure.svg");
        reserve_name_and_persist(write_temp_file(&target, b"first")?, &target)?;
        let second = reserve_name_and_persist(write_temp_file(&target, b"second")?, &target);
        assert_eq!(second.map_err(|error| error.kind()), Err(ErrorKind::AlreadyExists));
        assert_eq!(fs::read_to_string(&target)?, "first");
        assert_eq!(fs::read_dir(dir.path())?.count(), 1);
        Ok(())
    }

    #[cfg(unix)]
    #[test]
    fn file_that_could_not_be_synced_is_kept_only_if_syncing_is_unsupported_and_it_is_complete()
    -> io::Result<()> {
        for (code, stored, is_kept) in [
            (libc::ENOTTY, "whole", true),
            (libc::ENOTSUP, "whole", true),
            (libc::ENOTSUP, "who", false),
            (libc::EIO, "whole", false),
        ] {
            let mut file = NamedTempFile::new()?;
            file.write_all(stored.as_bytes())?;
            let path = file.path().to_owned();
            let closed = close_if_complete(file, b"whole", Err(io::Error::from_raw_os_error(code)));
            assert_eq!((closed.is_ok(), path.exists()), (is_kept, is_kept), "{code}, {stored}");
        }
        Ok(())
    }

    #[test]
    fn failed_fallback_rename_leaves_no_empty_file() -> io::Result<()> {
        let dir = tempfile::tempdir()?;
        let target = dir.path().join("figure.svg");
        let temp_file = write_temp_file(&target, b"text")?;
        fs::remove_file(&temp_file)?;
        assert!(reserve_name_and_persist(temp_file, &target).is_err());
        assert!(!target.exists());
        Ok(())
    }
}
