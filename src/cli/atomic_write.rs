//! Atomic file writes: the content goes to a temporary file, which is then renamed.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::Path;
use std::time::Duration;

use tempfile::{Builder, NamedTempFile};

const TEMP_PREFIX: &str = ".paxoscope-";
const TEMP_SUFFIX: &str = ".part";
/// No write takes this long, so an older temporary file belongs to no running process.
const MAX_TEMP_FILE_AGE: Duration = Duration::from_secs(3600);

/// The policy for a target file that already exists.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) enum IfExists {
    /// Leave the file alone and fail with [`io::ErrorKind::AlreadyExists`].
    Keep,
    /// Overwrite the file. Only for Paxoscope's own files, or after the user has agreed.
    Replace,
}

/// Writes `content` to `path`. Even after a crash, the file is never partly written.
pub(crate) fn write(path: &Path, content: impl AsRef<[u8]>, if_exists: IfExists) -> io::Result<()> {
    // Write through a symbolic link instead of replacing it.
    let target = fs::canonicalize(path).unwrap_or_else(|_| path.to_owned());
    let temp_file = write_temp_file(&target, content.as_ref())?;
    match if_exists {
        IfExists::Keep => temp_file.persist_noclobber(&target)?,
        IfExists::Replace => temp_file.persist(&target)?,
    };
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
fn write_temp_file(target: &Path, content: &[u8]) -> io::Result<NamedTempFile> {
    let dir = match target.parent() {
        Some(dir) if dir != Path::new("") => dir,
        _ => Path::new("."),
    };
    let mut builder = Builder::new();
    builder.prefix(TEMP_PREFIX).suffix(TEMP_SUFFIX);
    // Unlike `tempfile_in`, this obeys the umask, and leaves the temporary name out of errors.
    let file = builder.make_in(dir, |path| File::create_new(path))?;
    file.as_file().write_all(content)?;
    file.as_file().sync_data()?;
    Ok(file)
}
