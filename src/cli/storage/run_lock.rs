//! The lock that lets only one [window](crate::cli::storage) at a time write a saved run.

use std::fs;
use std::fs::{File, TryLockError};
use std::path::{Path, PathBuf};

const EXTENSION: &str = "lock";

/// A lock on the file `NAME.lock` next to the run `NAME.ron`. Dropping it deletes the lock file.
/// The run's own file can't serve as the lock, because every save replaces that file.
pub(super) struct RunLock {
    file: File,
    path: PathBuf,
}

impl RunLock {
    /// Takes the lock of the run in `run_file` without waiting.
    ///
    /// # Errors
    ///
    /// Returns [`TryLockError::WouldBlock`] if another window holds the lock, and any other error
    /// if the file can't be created or the file system has no locks.
    pub(super) fn acquire(run_file: &Path) -> Result<Self, TryLockError> {
        let path = run_file.with_extension(EXTENSION);
        let file = File::create(&path).map_err(TryLockError::Error)?;
        file.try_lock()?;
        // A nonzero length means that the previous holder has deleted this file: see `drop`.
        let is_deleted = file.metadata().is_ok_and(|metadata| metadata.len() > 0);
        if is_deleted {
            return Err(TryLockError::WouldBlock);
        }
        Ok(Self { file, path })
    }

    /// Returns `true` if the lock file still exists. If someone has removed it, the lock no longer
    /// works.
    pub(super) fn file_still_exists(&self) -> bool {
        self.path.exists()
    }

    /// Deletes the lock files that killed processes have left in `dir`, ignoring errors.
    pub(super) fn remove_stale_files_in(dir: &Path) {
        for entry in fs::read_dir(dir).into_iter().flatten().flatten() {
            let path = entry.path();
            if path.extension().is_some_and(|extension| extension == EXTENSION) && path.is_file() {
                drop(Self::acquire(&path));
            }
        }
    }
}

impl Drop for RunLock {
    fn drop(&mut self) {
        // Delete the lock file, and then mark it as deleted by giving it a nonzero length. Another
        // window may have opened the file just before the deletion. Without the mark, that window
        // could lock the deleted file while a third window locks a new file at the same path.
        if fs::remove_file(&self.path).is_ok() {
            let _ = self.file.set_len(1);
        }
    }
}
